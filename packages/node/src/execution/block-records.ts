/** N-40: the index entries that are written with each block, and deleted with it. */
import { bytesToKey, concatBytes, type Height, must, type Shape } from "@touchmark/core";
import {
  derived,
  ENTITIES,
  type Engine,
  isLinked,
  type Named,
  type Receipt,
  registry,
  type Write,
} from "@touchmark/state";
import type { BlockHistory } from "./block-history.ts";
import { toValidatorKeys } from "./chain-genesis.ts";
import {
  type BlockRecord,
  LINK_AUDIENCES,
  type LinkAudience,
  type RecordSource,
  readRecord,
  tableKey,
  tables,
} from "./tables.ts";
import { locationKey, locationWrites } from "./transaction-index.ts";

/** The index entries of a block's transactions and events. */
export function indexWrites(block: BlockRecord, receipts: readonly Receipt[]): readonly Write[] {
  return locationWrites(block, receipts).concat(linkWrites(receipts));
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

/** N-49: deletes a block, and its certificate unless that proves a validator set change (N-86). */
export function pruneWrites(source: RecordSource, blocks: BlockHistory, height: Height): readonly Write[] {
  const epoch = blocks.outcome(height)?.epoch;
  const endsSet = epoch !== undefined && readRecord(source, tables.setChanges, epoch)?.height === height;
  const certificate = endsSet ? [] : [{ key: tableKey(tables.finalities, height), value: undefined }];
  return [...rollbackWrites(blocks, height), ...certificate];
}

/** Deletes a block's index entries. Its records stay in their segment, where nothing refers to them. */
export function rollbackWrites(blocks: BlockHistory, height: Height): readonly Write[] {
  const block = blocks.block(height);
  if (block === undefined) return [];
  return [
    tableKey(tables.blockIndex, height),
    ...block.transactions.map(({ txid }) => locationKey(txid)),
  ].map((key) => ({ key, value: undefined }));
}

// N-48: a secondary index built from events. An event that mentions an entity and another id links the two.
// This finds an account's orders, for example, without scanning all orders.

const linkedEntities = derived(() => new Map(ENTITIES.filter(isLinked).map((it) => [it.idKind, it])));

export interface Link {
  /** The id, of any kind, that the entity is linked to. */
  readonly of: Uint8Array;
  /** The number that stands for the entity's kind in the index (`linkIndex`). */
  readonly kind: number;
  readonly audience: LinkAudience;
  readonly entity: Uint8Array;
}

/** Ids are hashes, so nobody can create a record whose id shares this many bytes with another party's. */
const LINKED_ID_BYTES = 12;
const NO_VALUE = new Uint8Array();

/** The key ends with the entity's id. */
export function linkKey({ of, kind, audience, entity }: Link): Uint8Array {
  const group = Uint8Array.of(kind >> 8, kind & 255, LINK_AUDIENCES.indexOf(audience));
  return tableKey(tables.links, concatBytes(of.subarray(0, LINKED_ID_BYTES), group, entity));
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

const eventsByName = derived(() => new Map(registry.events.map((it) => [it.name, it])));

/** Whether a value of this shape can contain the id of a linked entity. */
function mayLink(shape: Shape): boolean {
  if (shape.kind === "id") return linkedEntities().has(shape.of);
  if (shape.kind === "optional" || shape.kind === "list") return mayLink(shape.of);
  if (shape.kind === "tuple") return Object.values(shape.fields).some(mayLink);
  return shape.kind === "variant" && Object.values(shape.kinds).some((it) => Object.values(it).some(mayLink));
}

/** Other events, such as those of transfers, are skipped without a look at their fields. */
const linkingEvents = derived(
  () =>
    new Set<string>(
      registry.events
        .filter((it) => Object.values(it.fields).some(({ shape }) => mayLink(shape)))
        .map((it) => it.name),
    ),
);

/** Links each entity in a top-level field of an event to every other id in that event. */
function linksOf(events: Iterable<Named>): readonly Link[] {
  const links = new Map<string, Link>();
  for (const event of events) {
    const { visibility, fields: schemas } = must(
      eventsByName().get(event.kind),
      "the definition of an event",
    );
    const ofEvent = visibility === "public" || visibility === "members" ? visibility : "private";
    const fields = Object.entries(schemas);
    const ids = fields.flatMap(([name, { shape }]) => [...idsIn(shape, event[name])]);
    for (const [name, { shape }] of fields) {
      const { kind, id: entity } = [...idsIn(shape, event[name])][0] ?? {};
      const linked = linkedEntities().get(kind ?? "");
      if (linked === undefined || entity === undefined || shape.kind === "list") continue;
      // A list of private entities reads the links of every audience, so one link is enough.
      const audience = typeof linked.visibility === "string" ? ofEvent : "private";
      for (const { id: of } of ids) {
        if (of !== entity)
          links.set(`${bytesToKey(of)}${bytesToKey(entity)}${audience}`, {
            of,
            kind: linked.linkIndex,
            audience,
            entity,
          });
      }
    }
  }
  return [...links.values()];
}

export function linkWrites(receipts: readonly Receipt[]): readonly Write[] {
  const linking: Named[] = [];
  const kinds = linkingEvents();
  for (const { events } of receipts) for (const it of events) if (kinds.has(it.kind)) linking.push(it);
  return linksOf(linking).map((it) => ({ key: linkKey(it), value: NO_VALUE }));
}
