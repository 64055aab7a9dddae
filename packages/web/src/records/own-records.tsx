/** Lists of a participant's own records. The node chooses which records a list has. */
import { equalBytes, type Id } from "@touchmark/core";
import type { Me } from "../account/account.ts";

export const INCOMPLETE = "There are more records than this page can list. The CLI lists them all.";

export function ListingNote({ isComplete }: { readonly isComplete: boolean }) {
  return (
    <p class="muted small">
      The server reports this list. Your browser checks a record when you open it. {!isComplete && INCOMPLETE}
    </p>
  );
}

export function isMe(me: Me | undefined, party: Id<"acct"> | undefined): boolean {
  return me !== undefined && party !== undefined && equalBytes(party, me.id);
}
