/** The index stores ids as text, whose prefix is the kind of the record. */
import { assert, type Id, type IdKind, idFromText, idToText, isRejection } from "@touchmark/core";
import { derived, ENTITIES, type Entity } from "@touchmark/state";

export type IndexedEntity = Entity<Id<IdKind>> & { readonly idKind: IdKind };

/** Every kind of record that has an id, by the prefix of its ids. */
export const indexedEntities: () => ReadonlyMap<IdKind, IndexedEntity> = derived(
  () =>
    new Map(
      ENTITIES.filter((it): it is IndexedEntity => it.idKind !== undefined).map((it) => [it.idKind, it]),
    ),
);

export function accountText(id: Id<"acct">): string {
  return idToText("acct", id);
}

/** Parses an id that the indexer wrote. */
export function storedId<Kind extends IdKind>(kind: Kind, text: string): Id<Kind> {
  const id = idFromText(kind, text);
  assert(!isRejection(id), `the index holds an invalid ${kind} id`);
  return id;
}
