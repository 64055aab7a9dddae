/** N-40: the records and indexes that are written with each block, and deleted with it. */
import type { LaneBatch } from "@touchmark/consensus";
import { bytesToKey, type Height, must, type Shape, type Txid, toId } from "@touchmark/core";
import {
  type AppliedBlock,
  ENTITIES,
  type Engine,
  isLinked,
  type Named,
  type Receipt,
  receiptSchema,
  registry,
  type Write,
} from "@touchmark/state";
import { toValidatorKeys } from "./chain-genesis.ts";
import {
  type BlockRecord,
  chunkKeys,
  chunkWrites,
  decodeRecord,
  type LaneTimestamp,
  type LinkAudience,
  type RecordSource,
  readItems,
  readRecord,
  recordWrite,
  tableKey,
  tables,
} from "./tables.ts";

export const receiptRecord = { name: "receipt", value: receiptSchema(registry) };

/** The writes for an executed block and its indexes. */
export function blockWrites(
  block: BlockRecord,
  bodies: readonly Uint8Array[],
  { receipts, encodedReceipts, receiptDigests, head }: AppliedBlock,
): readonly Write[] {
  const { height } = block;
  return [
    recordWrite(tables.blocks, height, block),
    recordWrite(tables.heads, height, head),
    recordWrite(tables.receiptDigests, height, receiptDigests),
    ...chunkWrites(tables.bodies, height, bodies),
    ...chunkWrites(tables.receipts, height, encodedReceipts),
    ...locationWrites(block, receipts),
    ...threadWrites(height, receipts),
    ...linkWrites(receipts),
  ];
}

/** The fields of an outcome record that consensus needs: the next timer and the validator sets. */
export function consensusFieldsOf(state: ReturnType<Engine["consensusState"]>) {
  return {
    nextTimerDue: state.nextTimerDue,
    validators: toValidatorKeys(state.validators),
    nextValidators: state.nextValidators && toValidatorKeys(state.nextValidators),
    joiners: toValidatorKeys(state.joiners),
    suspends: state.suspends,
    suspended: toValidatorKeys(state.suspended),
  };
}

function locationWrites(
  { height, transactions }: BlockRecord,
  receipts: readonly Receipt[],
): readonly Write[] {
  let index = 0;
  return receipts.flatMap((receipt, at) => {
    if (receipt.kind !== "transaction") return [];
    const { txid, time } = must(transactions[index], "the transaction of a receipt");
    return [recordWrite(tables.locations, txid, { height, index: index++, receipt: at, time })];
  });
}

/** U-1: an event with a `unit` field belongs to that unit's digital thread. */
function threadWrites(height: Height, receipts: readonly Receipt[]): readonly Write[] {
  let index = 0;
  return receipts.flatMap(({ events }, receipt) =>
    events.flatMap(({ unit }, at) => {
      const eventIndex = index++;
      if (!(unit instanceof Uint8Array)) return [];
      return [
        recordWrite(tables.threads, { unit: toId("unit", unit), height, index: eventIndex }, { receipt, at }),
      ];
    }),
  );
}

/** Indexes each lane's timestamp for each transaction. If a lane gave two, the earlier counts (O-1). */
export function timestampWrites(height: Height, batches: readonly LaneBatch[]): readonly Write[] {
  const byTxid = new Map<string, { readonly txid: Txid; readonly byLane: Map<string, LaneTimestamp> }>();
  for (const { lane, sightings } of batches) {
    const laneKey = bytesToKey(lane);
    for (const { txid, timestamp } of sightings) {
      const key = bytesToKey(txid);
      const known = byTxid.get(key) ?? { txid, byLane: new Map() };
      byTxid.set(key, known);
      const before = known.byLane.get(laneKey);
      if (before === undefined || timestamp < before.timestamp)
        known.byLane.set(laneKey, { lane, timestamp });
    }
  }
  return [...byTxid.values()].map(({ txid, byLane }) =>
    recordWrite(tables.timestamps, { txid, height }, [...byLane.values()]),
  );
}

/** N-49: deletes a height, except for a certificate that proves a validator set change (N-86). */
export function pruneWrites(source: RecordSource, height: Height): readonly Write[] {
  const epoch = readRecord(source, tables.outcomes, height)?.epoch;
  const endsSet = epoch !== undefined && readRecord(source, tables.setChanges, epoch)?.height === height;
  const agreed = [...(endsSet ? [] : [tableKey(tables.finalities, height)]), ...archivedKeys(source, height)];
  return [...rollbackWrites(source, height), ...agreed.map((key) => ({ key, value: undefined }))];
}

/** N-111: deletes a height's block, receipts and indexes, but keeps its certificate and archived batches. */
export function rollbackWrites(source: RecordSource, height: Height): readonly Write[] {
  const block = readRecord(source, tables.blocks, height);
  const outcome = readRecord(source, tables.outcomes, height);
  if (block === undefined || outcome === undefined) return [];
  const receipts = [...readItems(source, tables.receipts, height, outcome.receipts)].map((bytes) =>
    decodeRecord(receiptRecord, bytes, source.path),
  );
  return [
    tableKey(tables.blocks, height),
    tableKey(tables.outcomes, height),
    tableKey(tables.heads, height),
    tableKey(tables.receiptDigests, height),
    ...chunkKeys(tables.bodies, height, block.transactions.length),
    ...chunkKeys(tables.receipts, height, receipts.length),
    ...[...locationWrites(block, receipts), ...threadWrites(height, receipts)].map(({ key }) => key),
  ].map((key) => ({ key, value: undefined }));
}

/** Each batch is covered by exactly one cut, so it is deleted with that cut's height. */
function archivedKeys(source: RecordSource, height: Height): readonly Uint8Array[] {
  const digests = readRecord(source, tables.archived, height)?.batches;
  if (digests === undefined) return [];
  const batches = digests.flatMap((digest) => readRecord(source, tables.batches, digest) ?? []);
  return [
    tableKey(tables.archived, height),
    ...digests.map((digest) => tableKey(tables.batches, digest)),
    ...timestampWrites(height, batches).map(({ key }) => key),
  ];
}

// N-48: a secondary index built from events. An event that mentions an entity and another id links the two.
// This finds an account's orders, for example, without scanning all orders.

const LINK_INDEXES = new Map(ENTITIES.filter(isLinked).map((it) => [it.idKind, it.linkIndex]));

export interface Link {
  /** The id, of any kind, that the entity is linked to. */
  readonly of: Uint8Array;
  /** The number that stands for the entity's kind in the index (`linkIndex`). */
  readonly kind: number;
  readonly audience: LinkAudience;
  readonly entity: Uint8Array;
}

interface FoundId {
  readonly kind: string;
  readonly id: Uint8Array;
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}

/** Yields every id in a value, guided by its shape. */
export function* idsIn(shape: Shape, value: unknown): Iterable<FoundId> {
  if (shape.kind === "id" && value instanceof Uint8Array) yield { kind: shape.of, id: value };
  else if (shape.kind === "optional" && value !== undefined) yield* idsIn(shape.of, value);
  else if (shape.kind === "list" && Array.isArray(value)) for (const it of value) yield* idsIn(shape.of, it);
  else if (shape.kind === "tuple" && isRecord(value))
    for (const [name, of] of Object.entries(shape.fields)) yield* idsIn(of, value[name]);
  else if (shape.kind === "variant" && isRecord(value))
    for (const [name, of] of Object.entries(shape.kinds[String(value["kind"])] ?? {}))
      yield* idsIn(of, value[name]);
}

const EVENTS = new Map(registry.events.map((it) => [it.name, it]));

/** Links each entity in a top-level field of an event to every other id in that event. */
function linksOf(events: Iterable<Named>): readonly Link[] {
  const links = new Map<string, Link>();
  for (const event of events) {
    const { visibility, fields: schemas } = must(EVENTS.get(event.kind), "the definition of an event");
    const audience = visibility === "public" || visibility === "members" ? visibility : "private";
    const fields = Object.entries(schemas);
    const ids = fields.flatMap(([name, { shape }]) => [...idsIn(shape, event[name])]);
    for (const [name, { shape }] of fields) {
      const { kind, id: entity } = [...idsIn(shape, event[name])][0] ?? {};
      const linked = LINK_INDEXES.get(kind ?? "");
      if (linked === undefined || entity === undefined || shape.kind === "list") continue;
      for (const { id: of } of ids) {
        if (of !== entity)
          links.set(`${bytesToKey(of)}${bytesToKey(entity)}${audience}`, {
            of,
            kind: linked,
            audience,
            entity,
          });
      }
    }
  }
  return [...links.values()];
}

export function linkWrites(receipts: readonly Receipt[]): readonly Write[] {
  return linksOf(receipts.flatMap((it) => it.events)).map((it) => recordWrite(tables.links, it, it.entity));
}
