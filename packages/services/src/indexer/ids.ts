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

const CACHED_TEXTS_MAX = 8_192;

/** Most rows name the same few accounts and versions, and the checksum is slow to compute. */
function cachedText<Kind extends IdKind>(kind: Kind): (id: Id<Kind>) => string {
  const texts = new Map<string, string>();
  return (id) => {
    const key = bytesToKey(id);
    let text = texts.get(key);
    if (text === undefined) {
      if (texts.size === CACHED_TEXTS_MAX) texts.clear();
      text = idToText(kind, id);
      texts.set(key, text);
    }
    return text;
  };
}

export const accountText = cachedText("acct");
export const versionText = cachedText("vers");

/** Parses an id that the indexer wrote. */
export function storedId<Kind extends IdKind>(kind: Kind, text: string): Id<Kind> {
  const id = idFromText(kind, text);
  assert(!isRejection(id), `the index holds an invalid ${kind} id`);
  return id;
}
