/**
 * L-31: salted digests. A plain digest of an amount hides nothing, because an attacker can try every amount.
 * A salt derived from the ledger secret prevents that. A reader that may see the content also receives its
 * salt, and can then check the digest without the secret.
 */
import type { Digest } from "@touchmark/core";
import { type ChainHasher, chainDigestOfParts, type SaltSource } from "./module.ts";

/** The domain of the salt, for each kind of content. */
const SALT_TYPES = { event: "event-salt", refusal: "refusal-salt" } as const;
type ContentType = keyof typeof SALT_TYPES;

/**
 * The salt of `content`. `type` names the kind of content, and `cause` is the txid or timer id that produced
 * it. The salt depends on the content, so revealing it does not help to guess any other content.
 */
export function saltOf(chain: SaltSource, type: ContentType, cause: Digest, content: Uint8Array): Digest {
  // The secret comes last, which rules out length extension.
  return chainDigestOfParts(chain, SALT_TYPES[type], [cause, content, chain.secret]);
}

/** Commits to `content` without revealing it. */
export function saltedDigest(
  chain: ChainHasher,
  type: ContentType,
  salt: Digest,
  content: Uint8Array,
): Digest {
  return chainDigestOfParts(chain, type, [salt, content]);
}

/** `event` is in its receipt encoding: its number, then its fields (W-7). */
export function eventSalt(chain: SaltSource, cause: Digest, event: Uint8Array): Digest {
  return saltOf(chain, "event", cause, event);
}

export function eventDigest(chain: ChainHasher, salt: Digest, event: Uint8Array): Digest {
  return saltedDigest(chain, "event", salt, event);
}
