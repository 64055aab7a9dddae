import {
  bytesToHex,
  decode,
  encode,
  fromBech32m,
  hexToBytes,
  ID_BYTES,
  type Id,
  type IdKind,
  isRejection,
  toId,
} from "@touchmark/core";
import type { Keyspace } from "@touchmark/state";
import type { LinkedKind } from "../execution/links.ts";
import { type LeafPage, leafPage } from "./leaf-pages.ts";
import { PAGE_MAX } from "./limits.ts";
import type { ChainReads } from "./ports.ts";
import { Problem } from "./problems.ts";

export interface Entities<Kind extends IdKind, V> {
  readonly kind: Kind;
  readonly space: Keyspace<Id<Kind>, V>;
}

export interface EntityAsk {
  /** An id of any kind, as text: only what has to do with it. */
  readonly of: string | undefined;
  readonly status: string | undefined;
  readonly after: string | undefined;
  readonly limit: number;
}

type Item<Kind extends IdKind, V> = LeafPage<Id<Kind>, V>["items"][number];

function statusOf(record: unknown): unknown {
  return typeof record === "object" && record !== null && "status" in record ? record.status : undefined;
}

/**
 * N-48: a page of things. With a status, at most PAGE_MAX are looked at: a page may then have few items, or none, and
 * go on all the same.
 */
export async function entityPage<Kind extends LinkedKind, V>(
  chain: ChainReads,
  entities: Entities<Kind, V>,
  { of, status, after, limit }: EntityAsk,
): Promise<LeafPage<Id<Kind>, V>> {
  const ask = { after, limit: status === undefined ? limit : PAGE_MAX };
  const page =
    of === undefined
      ? await leafPage(chain, entities.space, ask)
      : await linkedPage(chain, entities, of, ask);
  const found = page.items.filter(({ record }) => status === undefined || statusOf(record) === status);
  const items = found.slice(0, limit);
  const last = items.at(-1);
  return { items, next: found.length > limit && last ? cursorOf(entities, last) : page.next };
}

function cursorOf<Kind extends IdKind, V>({ space }: Entities<Kind, V>, { id }: Item<Kind, V>): string {
  return bytesToHex(encode(space.key, id));
}

async function linkedPage<Kind extends LinkedKind, V>(
  chain: ChainReads,
  entities: Entities<Kind, V>,
  text: string,
  { after, limit }: Pick<EntityAsk, "after" | "limit">,
): Promise<LeafPage<Id<Kind>, V>> {
  const { kind, space } = entities;
  const of = fromBech32m(text);
  if (isRejection(of) || of.bytes.length !== ID_BYTES) throw new Problem("PARAMETER_INVALID", "of is an id");
  const behind = after === undefined ? undefined : idAt(entities, after);
  const found = await chain.linked({ of: of.bytes, kind }, { after: behind, limit: limit + 1 });
  const items = found.slice(0, limit).flatMap((bytes) => {
    const id = toId(kind, bytes);
    const record = chain.view.get(space, id);
    return record === undefined ? [] : [{ id, record }];
  });
  const last = items.at(-1);
  return { items, next: found.length > limit && last ? cursorOf(entities, last) : undefined };
}

function idAt<Kind extends IdKind, V>({ space }: Entities<Kind, V>, after: string): Id<Kind> {
  const bytes = hexToBytes(after);
  const id = bytes && decode(space.key, bytes);
  if (id === undefined || isRejection(id))
    throw new Problem("PARAMETER_INVALID", "after is the `next` of a page");
  return id;
}
