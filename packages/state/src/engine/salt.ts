/**
 * L-31: salted digests. A plain digest of an amount hides nothing, because an attacker can try every amount.
 * A salt derived from the ledger secret prevents that. A reader that may see the content also receives its
 * salt, and can then check the digest without the secret.
 */
import type { Digest } from "@touchmark/core";
import { type Chain, type ChainHasher, chainDigest } from "./module.ts";

export type SaltSource = Pick<Chain, "chainId" | "hasher" | "secret">;

/** Holds the usual short preimage. Allocating one would cost as much as hashing it. */
const SCRATCH = new Uint8Array(1_024);
const NO_BYTES = new Uint8Array();

/** The result is valid only until the next call. */
function join(first: Uint8Array, second: Uint8Array, third: Uint8Array = NO_BYTES): Uint8Array {
  const length = first.length + second.length + third.length;
  const joined = length > SCRATCH.length ? new Uint8Array(length) : SCRATCH.subarray(0, length);
  joined.set(first);
  joined.set(second, first.length);
  joined.set(third, first.length + second.length);
  return joined;
}

/**
 * The salt of `content`. `type` names the kind of content, and `cause` is the txid or timer id that produced
 * it. The salt depends on the content, so revealing it does not help to guess any other content.
 */
export function saltOf(chain: SaltSource, type: string, cause: Digest, content: Uint8Array): Digest {
  // The secret comes last, which rules out length extension.
  return chainDigest(chain, `${type}-salt`, join(cause, content, chain.secret));
}

/** Commits to `content` without revealing it. */
export function saltedDigest(chain: ChainHasher, type: string, salt: Digest, content: Uint8Array): Digest {
  return chainDigest(chain, type, join(salt, content));
}

/** `event` is in its receipt encoding: its number, then its fields (W-7). */
export function eventSalt(chain: SaltSource, cause: Digest, event: Uint8Array): Digest {
  return saltOf(chain, "event", cause, event);
}

export function eventDigest(chain: ChainHasher, salt: Digest, event: Uint8Array): Digest {
  return saltedDigest(chain, "event", salt, event);
}
