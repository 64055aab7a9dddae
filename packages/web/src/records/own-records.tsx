/** Lists of a participant's own records. The node chooses which records a list has. */
import { equalBytes, type Id, type IdKind } from "@touchmark/core";
import type { ListedEntity } from "@touchmark/state";
import { findRelated } from "@touchmark/tasks";
import { type Me, useClient } from "../account/account.ts";
import { useLoad } from "../network/use-load.ts";
import { readListing } from "./listing.ts";

/** The records that mention the participant, without proofs. */
export function useLinked<K, V>(entity: ListedEntity<K, V>, me: Me) {
  const client = useClient();
  return useLoad(() => readListing(client.api, entity, { of: me.idText }), [client, entity], { live: true });
}

/** Proves each record that fits, so that a node cannot make the user hand over one under another's name. */
export function useProven<Kind extends IdKind, V>(
  entity: ListedEntity<Id<Kind>, V>,
  me: Me,
  fits: (record: V) => boolean,
) {
  const client = useClient();
  return useLoad(() => findRelated(client, entity, me.idText, fits), [client, entity], { live: true });
}

export const INCOMPLETE = "You have more records than this page can list. The CLI lists them all.";

export function ListingNote({ isComplete }: { readonly isComplete: boolean }) {
  return <p class="muted small">This list comes from the node without proofs. {!isComplete && INCOMPLETE}</p>;
}

export function isMe(me: Me, party: Id<"acct"> | undefined): boolean {
  return party !== undefined && equalBytes(party, me.id);
}
