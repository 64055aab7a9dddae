import type { Id } from "@touchmark/core";
import {
  batches,
  isEvent,
  isImplicitJob,
  jobs,
  type Lot,
  lotProducers,
  lots,
  machines,
  type Named,
  participants,
  programmes,
  type StateView,
} from "@touchmark/state";
import { eventRows } from "../../indexer/event-rule.ts";
import { accountText, idText, versionText } from "../../indexer/ids.ts";
import { type Listing, orderParties, type RowRule, rowRule } from "../../indexer/row-rule.ts";
import { nameKey } from "../../indexer/terms.ts";
import { batchKeyOf, isEntry } from "./batch-lots.ts";

/** The batch number, or else the material. */
export function lotName(state: StateView, lot: Lot): string {
  const batch = lot.batch && state.get(batches, lot.batch);
  return batch?.number || lot.class;
}

function stockRows(state: StateView, id: Id<"lot">, text: string, lot: Lot) {
  const { owner, status } = lot;
  const row = { id: text, owner: accountText(owner), batch_key: batchKeyOf(state, owner, id) };
  const version = lot.version && versionText(lot.version);
  const isEmpty = status === "EXHAUSTED" || status === "WITHDRAWN";
  return {
    stock: isEmpty ? [] : [{ ...row, version, name_key: nameKey(lotName(state, lot)), status }],
    batch_entries: isEntry(state, id, lot) ? [row] : [],
  };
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
  rowRule("lot", lots, (lot, { state, id, text }) => {
    const rows = stockRows(state, id, text, lot);
    return {
      name: lotName(state, lot),
      version: lot.version,
      listing: lotListing(state, id, lot),
      parties: {
        // With this role, a list of batches need not read the empty lot that each delivery leaves.
        batchOwner: rows.stock.length + rows.batch_entries.length > 0 ? lot.owner : undefined,
      },
      details: {
        lot_parents: lot.parents.map((it) => ({ lot: text, parent: idText("lot", it) })),
        ...rows,
      },
    };
  }),
  rowRule("job", jobs, ({ version, order, lots: used, royaltyHold, ...job }, { state, text }) => ({
    version,
    listing: { isHidden: isImplicitJob(job) },
    held: { jobRoyalties: royaltyHold },
    parties: orderParties(state, order),
    details: { job_lots: used.map(({ lot }) => ({ job: text, lot: idText("lot", lot) })) },
  })),
];

/** The columns of `transfers`, if the event gives a lot or a unit a new owner. */
function transferOf(event: Named) {
  if (isEvent(event, "shipment.itemReceived") && event.lot !== undefined) {
    return {
      record: idText("lot", event.lot),
      seller: accountText(event.sender),
      buyer: accountText(event.receiver),
    };
  }
  if (!isEvent(event, "unit.accepted")) return undefined;
  const parties = { seller: accountText(event.from), buyer: accountText(event.to) };
  return event.what === "custody" ? undefined : { record: idText("unit", event.unit), ...parties };
}

export const transferRows = eventRows(
  ["shipment.itemReceived", "unit.accepted"],
  (event, { height, position }) => {
    const transfer = transferOf(event);
    return transfer === undefined ? [] : [{ height, position, ...transfer }];
  },
);
