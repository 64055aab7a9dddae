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

const ACCOUNT_TEXTS_MAX = 8_192;
const accountTexts = new Map<string, string>();

/** Cached, because most rows name the same few accounts, and the checksum is slow to compute. */
export function accountText(id: Id<"acct">): string {
  const key = bytesToKey(id);
  let text = accountTexts.get(key);
  if (text === undefined) {
    if (accountTexts.size === ACCOUNT_TEXTS_MAX) accountTexts.clear();
    text = idToText("acct", id);
    accountTexts.set(key, text);
  }
  return text;
}

/** Parses an id that the indexer wrote. */
export function storedId<Kind extends IdKind>(kind: Kind, text: string): Id<Kind> {
  const id = idFromText(kind, text);
  assert(!isRejection(id), `the index holds an invalid ${kind} id`);
  return id;
}
