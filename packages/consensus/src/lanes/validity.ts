import type { Params } from "../params.ts";

/** What of the parameters says how long a transaction may and must stay valid. */
export type Validity = Pick<Params, "ttl" | "leastValidity">;

/** How many lanes carry a transaction, and how many of them may be faulty. */
export interface Carried {
  readonly carriers: number;
  readonly f: number;
}

const BY_NOBODY: Carried = { carriers: 0, f: 0 };

/**
 * S-2 (a): whether a transaction that is stamped at a time may enter a lane, as far as its validity goes. What expires
 * in too few lanes is never ordered, so it costs nobody anything, and yet takes room there for a TTL (S-6). So it must
 * have time to be shared; the less, the more lanes carry it already, and none where f + 1 do. Each step is longer than
 * a batch and its content take: so where a correct lane takes one, the next one does too, unless hostile lanes carry
 * it that others aren't shown; and each of those pays for no more than one place in a correct lane.
 */
export function mayBeSighted(
  validUntil: bigint,
  timestamp: bigint,
  { ttl, leastValidity }: Validity,
  { carriers, f }: Carried = BY_NOBODY,
): boolean {
  if (validUntil > timestamp + ttl) return false;
  const steps = BigInt(Math.max(0, f + 1 - carriers));
  return timestamp + (leastValidity * steps) / BigInt(f + 1) < validUntil;
}
