/** N-40: the index entries that are written with each block, and deleted with it. */
import { type FieldShapes, type Height, ID_BYTES, type Shape } from "@touchmark/core";
import {
  type Engine,
  isLinked,
  type Ledger,
  listAudienceOf,
  type Named,
  type Receipt,
  type Write,
} from "@touchmark/engine";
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
export function indexWrites(
  ledger: Ledger,
  block: BlockRecord,
  receipts: readonly Receipt[],
): readonly Write[] {
  return locationWrites(block, receipts).concat(linkWrites(ledger, receipts));
}

/** The fields of an outcome record that consensus needs: the next timer, the validator sets and the settings. */
export function consensusFieldsOf(state: ReturnType<Engine["consensusState"]>) {
  return {
    nextTimerDue: state.nextTimerDue,
    validators: toValidatorKeys(state.validators),
    nextValidators: state.nextValidators && toValidatorKeys(state.nextValidators),
    nextSettings: state.nextSettings,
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
// This finds an account's records of one kind, for example, without scanning all of that kind.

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
/** The kind and the audience. */
const GROUP_BYTES = 3;
const LINK_BYTES = LINKED_ID_BYTES + GROUP_BYTES + ID_BYTES;
/** Filling in a copy is much faster than encoding each key. */
const BLANK_LINK_KEY = tableKey(tables.links, new Uint8Array(LINK_BYTES));
const NO_VALUE = new Uint8Array();

/** The key ends with the entity's id. */
export function linkKey({ of, kind, audience, entity }: Link): Uint8Array {
  const key = BLANK_LINK_KEY.slice();
  const start = key.length - LINK_BYTES;
  const group = start + LINKED_ID_BYTES;
  // The later parts overwrite the end of this id.
  key.set(of, start);
  key[group] = kind >> 8;
  key[group + 1] = kind & 255;
  key[group + 2] = LINK_AUDIENCES.indexOf(audience);
  key.set(entity, key.length - ID_BYTES);
  return key;
}

interface FoundId {
  readonly kind: string;
  readonly id: Uint8Array;
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}

/** Appends every id in a value to `found`, guided by its shape. */
export function idsIn(shape: Shape, value: unknown, found: FoundId[] = []): readonly FoundId[] {
  if (shape.kind === "id" && value instanceof Uint8Array) found.push({ kind: shape.of, id: value });
  else if (shape.kind === "optional" && value !== undefined) idsIn(shape.of, value, found);
  else if (shape.kind === "list" && Array.isArray(value)) for (const it of value) idsIn(shape.of, it, found);
  else if ((shape.kind === "tuple" || shape.kind === "variant") && isRecord(value)) {
    const fields = shape.kind === "tuple" ? shape.fields : shape.kinds[String(value["kind"])];
    for (const [name, of] of fieldsWithIds(fields ?? {})) idsIn(of, value[name], found);
  }
  return found;
}

/** The kinds of id that a value of this shape can contain. */
function idKindsOf(shape: Shape): readonly string[] {
  if (shape.kind === "id") return [shape.of];
  if (shape.kind === "optional" || shape.kind === "list") return idKindsOf(shape.of);
  if (shape.kind === "tuple") return Object.values(shape.fields).flatMap(idKindsOf);
  if (shape.kind !== "variant") return [];
  return Object.values(shape.kinds).flatMap((it) => Object.values(it).flatMap(idKindsOf));
}

type FieldList = readonly (readonly [name: string, shape: Shape])[];
const cachedFields = new WeakMap<FieldShapes, FieldList>();

/** The fields that can contain an id. */
export function fieldsWithIds(fields: FieldShapes): FieldList {
  let found = cachedFields.get(fields);
  if (found === undefined) {
    found = Object.entries(fields).filter(([, it]) => idKindsOf(it).length > 0);
    cachedFields.set(fields, found);
  }
  return found;
}

/** Only the events that can name a linked entity. Others, such as transfers, are then skipped at once. */
function linkRulesOf({ catalog, registry }: Ledger) {
  const entities = new Map(catalog.entities.filter(isLinked).map((it) => [it.idKind, it]));
  const events = new Map<string, { readonly audience: LinkAudience; readonly fields: FieldList }>();
  for (const { name, visibility, fields: schemas } of registry.events) {
    const shapes = Object.entries(schemas).map(([field, { shape }]) => [field, shape] as const);
    const fields = shapes.filter(([, it]) => idKindsOf(it).length > 0);
    const audience = listAudienceOf(visibility) ?? "private";
    if (fields.flatMap(([, it]) => idKindsOf(it)).some((it) => entities.has(it))) {
      events.set(name, { audience, fields });
    }
  }
  return { entities, events };
}

type LinkRules = ReturnType<typeof linkRulesOf>;

/** By the list of events, which is replaced when the custom modules change. */
const cachedRules = new WeakMap<object, LinkRules>();

/** Links each entity in a top-level field of an event to every other id in that event. */
function addLinks(rules: LinkRules, links: Link[], event: Named): void {
  const definition = rules.events.get(event.kind);
  if (definition === undefined) return;
  const ids: FoundId[] = [];
  const topLevel: FoundId[] = [];
  for (const [name, shape] of definition.fields) {
    const start = ids.length;
    const first = idsIn(shape, event[name], ids)[start];
    if (first !== undefined && shape.kind !== "list") topLevel.push(first);
  }
  for (const { kind, id: entity } of topLevel) {
    const linked = rules.entities.get(kind);
    if (linked === undefined) continue;
    // A list of private entities reads the links of every audience, so one link is enough.
    const audience = listAudienceOf(linked.visibility) === undefined ? "private" : definition.audience;
    for (const { id: of } of ids) {
      if (of !== entity) links.push({ of, kind: linked.linkIndex, audience, entity });
    }
  }
}

/** A link can occur several times. Writing it again costs less than finding the duplicates. */
export function linksOf(ledger: Ledger, receipts: readonly Receipt[]): readonly Link[] {
  const rules = cachedRules.get(ledger.registry.events) ?? linkRulesOf(ledger);
  cachedRules.set(ledger.registry.events, rules);
  const links: Link[] = [];
  for (const { events } of receipts) for (const event of events) addLinks(rules, links, event);
  return links;
}

export function linkWrites(ledger: Ledger, receipts: readonly Receipt[]): readonly Write[] {
  return linksOf(ledger, receipts).map((it) => ({ key: linkKey(it), value: NO_VALUE }));
}
