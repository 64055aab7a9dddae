import { type Id, idToText } from "@touchmark/core";
import { jobPeriods, jobs, lots, machines, participants, type StateView, units } from "@touchmark/state";
import { accountText } from "../ids.ts";
import { markRows } from "../recalls/rows.ts";
import { orderParties, type RowRule, rowRule, toMilliseconds } from "../row-rule.ts";

function workOf(state: StateView, job: Id<"job">, maker: Id<"acct">) {
  const period = state.get(jobPeriods, job);
  const [from, until] = period === undefined ? [] : [period.from, period.to].map(toMilliseconds);
  return { maker: accountText(maker), worked_from: from, worked_until: until };
}

function recycledUnit(state: StateView, id: Id<"unit">) {
  const unit = state.get(units, id);
  return {
    unit: idToText("unit", id),
    job: unit && idToText("job", unit.job),
    version: unit && idToText("vers", unit.version),
  };
}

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
      ...(recycledFrom && { recycled_lots: [{ lot: text, ...recycledUnit(state, recycledFrom) }] }),
      ...markRows(state, { kind: "lot", id }, text),
    },
  })),
  rowRule(
    "job",
    jobs,
    ({ version, order, lots: used, royaltyHold, machine, maker }, { state, id, text }) => ({
      version,
      held: { jobRoyalties: royaltyHold },
      parties: orderParties(state, order),
      details: {
        job_lots: used.map(({ lot }) => ({ job: text, lot: idToText("lot", lot) })),
        ...(machine && {
          job_machines: [{ job: text, machine: idToText("mach", machine), ...workOf(state, id, maker) }],
        }),
        ...markRows(state, { kind: "job", id }, text),
      },
    }),
  ),
];
