import { idToText } from "@touchmark/core";
import { jobs, lots, machines, participants } from "@touchmark/state";
import { accountText } from "../ids.ts";
import { lotMarkRows } from "../mark-rows.ts";
import { orderParties, type RowRule, rowRule } from "../row-rule.ts";

export const PRODUCTION_ROWS: readonly RowRule[] = [
  rowRule(
    "mach",
    machines,
    ({ owner, kind, model, serial, region: stated, tags, status }, { state, text }) => {
      const region = (stated || (state.get(participants, owner)?.country ?? "")).toUpperCase();
      const country = region.split("-")[0];
      return {
        name: serial,
        details: {
          machines: [{ id: text, owner: accountText(owner), kind, model, region, country, status }],
          machine_tags: tags.map((tag) => ({ machine: text, tag: tag.toLowerCase() })),
        },
      };
    },
  ),
  rowRule("lot", lots, (lot, { state, id, text }) => ({
    name: lot.class,
    details: {
      lot_parents: lot.parents.map((it) => ({ lot: text, parent: idToText("lot", it) })),
      ...lotMarkRows(state, id, lot),
    },
  })),
  rowRule("job", jobs, ({ version, order, lots: used, royaltyHold }, { state, text }) => ({
    version,
    held: { jobRoyalties: royaltyHold },
    parties: orderParties(state, order),
    details: { job_lots: used.map(({ lot }) => ({ job: text, lot: idToText("lot", lot) })) },
  })),
];
