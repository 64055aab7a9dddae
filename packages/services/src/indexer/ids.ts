/** The index stores ids as text, whose prefix is the kind of the record. */
import { assert, bytesToKey, type Id, type IdKind, idFromText, idToText, isRejection } from "@touchmark/core";
import { catalog, derived, type Entity } from "@touchmark/state";

export type IndexedEntity = Entity<Id<IdKind>> & { readonly idKind: IdKind };

/** Every kind of record that has an id, by the prefix of its ids. */
export const indexedEntities: () => ReadonlyMap<IdKind, IndexedEntity> = derived(
  () =>
    new Map(
      catalog.entities
        .filter((it): it is IndexedEntity => it.idKind !== undefined)
        .map((it) => [it.idKind, it]),
    ),
);

/** The kind that an id's text names. An id is Bech32m, whose separator "1" never occurs in the data after it. */
export function kindPrefixOf(text: string): string {
  return text.slice(0, text.lastIndexOf("1"));
}

const CACHED_TEXTS_MAX = 16_384;
const cachedTexts = new Map<string, { readonly kind: IdKind; readonly text: string }>();

/** Like `idToText`. Events and rows repeat the same ids, and the checksum is slow to compute. */
export function idText<Kind extends IdKind>(kind: Kind, id: Id<Kind>): string {
  const key = bytesToKey(id);
  const cached = cachedTexts.get(key);
  // An event can carry an unchecked id that has the same bytes as a record of another kind.
  if (cached?.kind === kind) return cached.text;
  if (cachedTexts.size === CACHED_TEXTS_MAX) cachedTexts.clear();
  const text = idToText(kind, id);
  cachedTexts.set(key, { kind, text });
  return text;
}

export function accountText(id: Id<"acct">): string {
  return idText("acct", id);
}

export function versionText(id: Id<"vers">): string {
  return idText("vers", id);
}

/** Parses an id that the indexer wrote. */
export function storedId<Kind extends IdKind>(kind: Kind, text: string): Id<Kind> {
  const id = idFromText(kind, text);
  assert(!isRejection(id), `the index holds an invalid ${kind} id`);
  return id;
}
