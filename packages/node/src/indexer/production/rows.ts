import { idToText } from "@touchmark/core";
import { jobs, lots, machines, participants } from "@touchmark/state";
import { accountText } from "../ids.ts";
import { markRows } from "../recalls/rows.ts";
import type { RowRule } from "../row-rule.ts";
import { orderParties, rowRule } from "../row-rule.ts";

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
  rowRule("lot", lots, ({ class: name, parents, recycledFrom }, { state, id, text }) => ({
    name,
    details: {
      lot_parents: parents.map((it) => ({ lot: text, parent: idToText("lot", it) })),
      ...(recycledFrom && { recycled_lots: [{ lot: text, unit: idToText("unit", recycledFrom) }] }),
      ...markRows(state, { kind: "lot", id }, text),
    },
  })),
  rowRule("job", jobs, ({ version, order, lots: used, royaltyHold, machine }, { state, id, text }) => ({
    version,
    held: { jobRoyalties: royaltyHold },
    parties: orderParties(state, order),
    details: {
      job_lots: used.map(({ lot }) => ({ job: text, lot: idToText("lot", lot) })),
      ...(machine && { job_machines: [{ job: text, machine: idToText("mach", machine) }] }),
      ...markRows(state, { kind: "job", id }, text),
    },
  })),
];
