/** Lists of a participant's own records. They are the node's word, and every action proves its records again. */
import { equalBytes, type Id, type ListedEntity } from "@touchmark/client";
import { type Me, useClient } from "../account/account.ts";
import { useLoad } from "../network/use-load.ts";
import { readListing } from "../records/listing.ts";

/** The records that mention the participant. */
export function useLinked<K, V>(entity: ListedEntity<K, V>, me: Me) {
  const client = useClient();
  return useLoad(() => readListing(client.api, entity, { of: me.idText }), [client, entity], { live: true });
}

export function ListingNote({ isComplete }: { readonly isComplete: boolean }) {
  return (
    <p class="muted small">
      This list comes from the node without proofs. Each action verifies its records before you sign.
      {!isComplete && " You have more records than this page can list. The CLI lists them all."}
    </p>
  );
}

export function isMe(me: Me, party: Id<"acct"> | undefined): boolean {
  return party !== undefined && equalBytes(party, me.id);
}
