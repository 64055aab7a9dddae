/** The index stores ids as text, whose prefix is the kind of the record. */
import { assert, bytesToKey, type Id, type IdKind, idFromText, idToText, isRejection } from "@touchmark/core";
import { derived, ENTITIES, type Entity } from "@touchmark/state";

export type IndexedEntity = Entity<Id<IdKind>> & { readonly idKind: IdKind };

/** Every kind of record that has an id, by the prefix of its ids. */
export const indexedEntities: () => ReadonlyMap<IdKind, IndexedEntity> = derived(
  () =>
    new Map(
      ENTITIES.filter((it): it is IndexedEntity => it.idKind !== undefined).map((it) => [it.idKind, it]),
    ),
);

/** For each kind of id. */
const CACHED_TEXTS_MAX = 4_096;
const cachedTexts = new Map<IdKind, Map<string, string>>();

/** Like `idToText`. Events and rows repeat the same ids, and the checksum is slow to compute. */
export function idText<Kind extends IdKind>(kind: Kind, id: Id<Kind>): string {
  let texts = cachedTexts.get(kind);
  if (texts === undefined || texts.size === CACHED_TEXTS_MAX) {
    texts = new Map();
    cachedTexts.set(kind, texts);
  }
  const key = bytesToKey(id);
  let text = texts.get(key);
  if (text === undefined) {
    text = idToText(kind, id);
    texts.set(key, text);
  }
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
