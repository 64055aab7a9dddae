/** State queries for the ledger routes: pages, filtered entity lists and reads at a past height. */

import { PAGE_MAX } from "@touchmark/client";
import {
  assert,
  bytesToHex,
  concatBytes,
  decode,
  encode,
  fromBech32m,
  type Height,
  hexToBytes,
  ID_BYTES,
  type Id,
  type IdKind,
  isRejection,
  type Schema,
  toId,
} from "@touchmark/core";
import { type Keyspace, type LinkedEntity, storeKey } from "@touchmark/state";
import type { ChainReader } from "../execution/chain-reader.ts";
import { firstKeyOf } from "../storage/level-store.ts";
import { integerParameter, optionalHeight, textParameter } from "./parameters.ts";
import { type ApiCode, Problem } from "./problems.ts";

const NUMBER_BYTES = 2;

export interface EntryPage<K, V> {
  readonly items: readonly { readonly id: K; readonly record: V }[];
  readonly next: string | undefined;
}

export const pageLimit = integerParameter("Maximum number of items to return, from 1 to 1000.", {
  min: 1,
  max: PAGE_MAX,
  defaultValue: 100,
});

export const pageQuery = {
  after: textParameter("The `next` value of the previous page.", /^(?:[0-9a-f]{2}){1,256}$/),
  limit: pageLimit,
} as const;

export interface PageQuery {
  /** The `next` cursor of the previous page. */
  readonly after: string | undefined;
  readonly limit: number;
  /** Only return entries whose encoded key starts with these bytes. */
  readonly keyPrefix?: Uint8Array;
}

/** Decodes data that this node wrote. A failure means that the database is corrupt. */
function decodeStored<T>(schema: Schema<T>, bytes: Uint8Array): T {
  const value = decode(schema, bytes);
  assert(!isRejection(value), "a stored state entry must decode");
  return value;
}

/** One page of a keyspace, ordered by store key. The order is stable but has no meaning. */
export async function entryPage<K, V>(
  chain: ChainReader,
  space: Keyspace<K, V>,
  { after, limit, keyPrefix = new Uint8Array() }: PageQuery,
): Promise<EntryPage<K, V>> {
  const number = firstKeyOf(space.number);
  const afterKey = after === undefined ? undefined : hexToBytes(after);
  if (after !== undefined && afterKey === undefined)
    throw new Problem("PARAMETER_INVALID", "`after` must be the `next` value of the previous page.");
  const found = await chain.entries({
    prefix: concatBytes(number, keyPrefix),
    after: afterKey && concatBytes(number, afterKey),
    limit: limit + 1,
  });
  const page = found.slice(0, limit);
  const last = page.at(-1);
  return {
    items: page.map(({ key, value }) => ({
      id: decodeStored(space.key, key.subarray(NUMBER_BYTES)),
      record: decodeStored(space.value, value),
    })),
    next:
      found.length > limit && last !== undefined ? bytesToHex(last.key.subarray(NUMBER_BYTES)) : undefined,
  };
}

export interface EntityQuery extends PageQuery {
  /** Only return entities linked to this id, which can be of any kind. */
  readonly of: string | undefined;
  readonly status: string | undefined;
}

type EntityPage = EntryPage<Id<IdKind>, unknown>;

function statusOf(record: unknown): unknown {
  return typeof record === "object" && record !== null && "status" in record ? record.status : undefined;
}

/**
 * N-48: One page of entities. A status filter scans at most PAGE_MAX entities, so a page can be short or
 * empty and still have a `next` cursor.
 */
export async function entityPage(
  chain: ChainReader,
  entity: LinkedEntity,
  { of, status, after, limit }: EntityQuery,
): Promise<EntityPage> {
  const query = { after, limit: status === undefined ? limit : PAGE_MAX };
  const page =
    of === undefined ? await entryPage(chain, entity, query) : await linkedPage(chain, entity, of, query);
  const found = page.items.filter(({ record }) => status === undefined || statusOf(record) === status);
  const items = found.slice(0, limit);
  const last = items.at(-1);
  return { items, next: found.length > limit && last ? cursorOf(entity, last) : page.next };
}

function cursorOf(entity: LinkedEntity, { id }: EntityPage["items"][number]): string {
  return bytesToHex(encode(entity.key, id));
}

async function linkedPage(
  chain: ChainReader,
  entity: LinkedEntity,
  text: string,
  { after, limit }: PageQuery,
): Promise<EntityPage> {
  const of = fromBech32m(text);
  if (isRejection(of) || of.bytes.length !== ID_BYTES)
    throw new Problem("PARAMETER_INVALID", "`of` must be a valid id.");
  const afterId = after === undefined ? undefined : idFromCursor(entity, after);
  const found = await chain.linked(
    { of: of.bytes, kind: entity.linkIndex },
    { after: afterId, limit: limit + 1 },
  );
  const items = found.slice(0, limit).flatMap((bytes) => {
    const id = toId(entity.idKind, bytes);
    const record = chain.view.get(entity, id);
    return record === undefined ? [] : [{ id, record }];
  });
  const last = items.at(-1);
  return { items, next: found.length > limit && last ? cursorOf(entity, last) : undefined };
}

function idFromCursor(entity: LinkedEntity, after: string): Id<IdKind> {
  const bytes = hexToBytes(after);
  const id = bytes && decode(entity.key, bytes);
  if (id === undefined || isRejection(id))
    throw new Problem("PARAMETER_INVALID", "`after` must be the `next` value of the previous page.");
  return id;
}

/** N-115: The `height` query parameter of routes that return a single record. */
export const asOf = {
  height: optionalHeight("Return the state after this height. Defaults to the latest state."),
};
export const AS_OF_PROBLEMS = ["HEIGHT_NOT_FOUND", "STATE_PRUNED"] as const satisfies readonly ApiCode[];

export interface AsOf {
  readonly height: Height | undefined;
}

/** Reads a record from the latest state, or from the state after `height`. */
export async function recordAt<K, V>(
  chain: ChainReader,
  space: Keyspace<K, V>,
  key: K,
  { height }: AsOf,
): Promise<V | undefined> {
  if (height === undefined) return chain.view.get(space, key);
  const { earliestState } = chain;
  if (height > chain.height) throw new Problem("HEIGHT_NOT_FOUND", `The latest height is ${chain.height}.`);
  if (earliestState === undefined || height < earliestState) throw new Problem("STATE_PRUNED");
  const bytes = await chain.entryAt(storeKey(space, key), height);
  return bytes && decodeStored(space.value, bytes);
}
