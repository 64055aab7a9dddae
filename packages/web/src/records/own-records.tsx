/** Lists of a participant's own records. The node chooses which records a list has. */
import { equalBytes, type Id, type IdKind } from "@touchmark/core";
import type { ListedEntity } from "@touchmark/state";
import { findRelated } from "@touchmark/tasks";
import type { Me } from "../account/account.ts";
import { useLiveRead } from "../account/reads.tsx";

/** Proves each record that fits, so that a node cannot make the user hand over one under another's name. */
export function useProven<Kind extends IdKind, V>(
  entity: ListedEntity<Id<Kind>, V>,
  me: Me,
  fits: (record: V) => boolean,
) {
  return useLiveRead((client) => findRelated(client, entity, me.idText, fits), [entity]);
}

export const INCOMPLETE = "There are more records than this page can list. The CLI lists them all.";

export function ListingNote({ isComplete }: { readonly isComplete: boolean }) {
  return (
    <p class="muted small">
      This list comes from the node without proofs. Each record's page verifies it.{" "}
      {!isComplete && INCOMPLETE}
    </p>
  );
}

export function isMe(me: Me | undefined, party: Id<"acct"> | undefined): boolean {
  return me !== undefined && party !== undefined && equalBytes(party, me.id);
}
