import { type Id, idToText } from "@touchmark/core";
import {
  batches,
  jobs,
  type Lot,
  lotProducers,
  lots,
  machines,
  participants,
  programmes,
  type StateView,
} from "@touchmark/state";
import { accountText } from "../ids.ts";
import { lotMarkRows } from "../mark-rows.ts";
import { type Listing, orderParties, type RowRule, rowRule } from "../row-rule.ts";
import { nameKey } from "../terms.ts";

/** The batch number, or else the material. */
export function lotName(state: StateView, lot: Lot): string {
  const batch = lot.batch && state.get(batches, lot.batch);
  return batch?.number || lot.class;
}

function stockRows(state: StateView, id: string, lot: Lot) {
  const { owner, status } = lot;
  if (status === "EXHAUSTED" || status === "WITHDRAWN") return [];
  const version = lot.version && idToText("vers", lot.version);
  return [{ id, owner: accountText(owner), version, name_key: nameKey(lotName(state, lot)), status }];
}

/** N-174: a lot's producers and certifier know it after a sale, but not the lots that its buyer derives from it. */
function lotListing(state: StateView, id: Id<"lot">, lot: Lot): Listing {
  const responsible = lot.parents.length === 0 && {
    producer: state.get(lotProducers, id),
    maker: state.get(batches, id)?.maker,
    certifier: lot.programme && state.get(programmes, lot.programme)?.certifier,
  };
  return {
    words: [lot.class],
    readers: { suppliers: undefined },
    byLabel: { parties: { ...responsible }, version: lot.batch && state.get(batches, lot.batch)?.version },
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
        listing: { words: [model] },
        details: {
          machines: [{ id: text, owner: accountText(owner), kind, model, region, country, status }],
          machine_tags: tags.map((tag) => ({ machine: text, tag: tag.toLowerCase() })),
        },
      };
    },
  ),
  rowRule("lot", lots, (lot, { state, id, text }) => ({
    name: lotName(state, lot),
    version: lot.version,
    listing: lotListing(state, id, lot),
    details: {
      lot_parents: lot.parents.map((it) => ({ lot: text, parent: idToText("lot", it) })),
      stock: stockRows(state, text, lot),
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
