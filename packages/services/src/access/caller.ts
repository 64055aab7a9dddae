import type { Id } from "@touchmark/core";

/** N-172: The value of `api.access`. In `members` mode, what a request may read depends on its caller. */
export type AccessMode = "public" | "members";

/** The identity behind a request. An operator is the holder of one of this node's API keys. */
export type Caller =
  | { readonly kind: "anonymous" }
  /** N-255: a page of another site. It reads only public data, in both modes. */
  | { readonly kind: "unlistedOrigin" }
  | { readonly kind: "member"; readonly participant: Id<"acct"> }
  /** N-491: on a channel, a key that may submit but not read private records, such as a recovery key. */
  | { readonly kind: "limited"; readonly participant: Id<"acct"> }
  /** N-557: a machine's key. The participant is the machine's owner. */
  | { readonly kind: "machine"; readonly participant: Id<"acct">; readonly machine: Id<"mach"> }
  | { readonly kind: "operator" };

export const ANONYMOUS: Caller = { kind: "anonymous" };
export const UNLISTED_ORIGIN: Caller = { kind: "unlistedOrigin" };
