/** L-9: counts the work of a transaction or timer in the ports that handlers use, so no module can omit it. */
import type { Hasher, Schema } from "@touchmark/core";
import type { Chain } from "../module.ts";
import { Refusal } from "../refusal.ts";

/**
 * The work of each step, in points. A point takes about a microsecond, including the later encoding and hashing of
 * records and events. These numbers decide receipts. Check them with `pnpm bench costs` (ADR 125).
 */
export const WORK = {
  read: 2,
  write: 10,
  /** Deriving, measuring and storing the public copy of a record. */
  projection: 20,
  event: 8,
  hash: 3,
  /** Storing and queueing a timer, and a share of its run. */
  timer: 32,
  /** Verifying a signature, or checking a new public key. */
  signature: 160,
  /** Decoding and hashing a certificate or a validator set. */
  certificate: 64,
} as const;

/** The bytes that add one point. */
const BYTES_PER_POINT = { read: 128, write: 32, hash: 128, transaction: 32 } as const;

/** The steps of a search in memory that add one point. */
export const STEPS_PER_POINT = 8;

/** A transfer takes just under one quota unit. */
const POINTS_PER_UNIT = 64;

/** A record that cannot exceed this size has a flat price, so a transfer measures no record. */
const SMALL_RECORD_BYTES_MAX = 4_096;

export function isPricedBySize({ maxBytes }: Schema<unknown>): boolean {
  return maxBytes > SMALL_RECORD_BYTES_MAX;
}

/** The quota units for decoding a transaction, which is done even if it never runs. */
export function costOfBytes(bytes: number): number {
  return Math.ceil(bytes / (BYTES_PER_POINT.transaction * POINTS_PER_UNIT));
}

export class WorkMeter {
  private points = 0;
  private allowance = Number.POSITIVE_INFINITY;

  /** Starts a transaction of this size, which may use `allowance` quota units. */
  start(allowance = Number.POSITIVE_INFINITY, bytes = 0): void {
    this.allowance = allowance;
    this.points = Math.floor(bytes / BYTES_PER_POINT.transaction);
  }

  /** The quota units used so far, including work that was rolled back. */
  get cost(): number {
    return Math.min(this.allowance, Math.ceil(this.points / POINTS_PER_UNIT));
  }

  /** Defined from the moment that the allowance has ended. */
  get refusal(): Refusal | undefined {
    const { points, allowance } = this;
    return points > allowance * POINTS_PER_UNIT ? new Refusal("QUOTA", { allowance }) : undefined;
  }

  charge(points: number): void {
    this.points += points;
    const { refusal } = this;
    if (refusal !== undefined) throw refusal;
  }

  /** `bytes` is 0 for a record with a flat price. */
  chargeRecord(step: "read" | "write", bytes: number): void {
    this.charge(WORK[step] + Math.floor(bytes / BYTES_PER_POINT[step]));
  }
}

const HASH_PAIR_BYTES = 64;

/** The chain as handlers see it. Each call is charged before it starts, whatever the host has cached. */
export function meteredChain(chain: Chain, meter: WorkMeter): Chain {
  const charged = (points: number): Chain => {
    meter.charge(points);
    return chain;
  };
  const hashWork = ({ length }: Uint8Array) => WORK.hash + Math.floor(length / BYTES_PER_POINT.hash);
  const hasher: Hasher = {
    sha256: (bytes) => charged(hashWork(bytes)).hasher.sha256(bytes),
    sha256Pairs: (level, digests) =>
      charged(WORK.hash * Math.ceil(level.length / HASH_PAIR_BYTES)).hasher.sha256Pairs(level, digests),
  };
  // Each port is named, so that a new one does not compile until it has a price.
  return {
    chainId: chain.chainId,
    secret: chain.secret,
    hasher,
    verifier: {
      verify: (item) => charged(WORK.signature + hashWork(item.message)).verifier.verify(item),
      verifyBatch(items) {
        for (const { message } of items) meter.charge(WORK.signature + hashWork(message));
        return chain.verifier.verifyBatch(items);
      },
    },
    isRegistrableKey: (algorithm, key) => charged(WORK.signature).isRegistrableKey(algorithm, key),
    certificates: {
      isSigned(set, certificate) {
        const signatures = certificate.signers.length + (certificate.recovery?.keys.length ?? 0);
        meter.charge(WORK.certificate + WORK.signature * signatures);
        return chain.certificates.isSigned(set, certificate);
      },
      isNextSet: (...args) => charged(WORK.certificate).certificates.isNextSet(...args),
      omitsParent: (...args) => charged(WORK.certificate).certificates.omitsParent(...args),
    },
  };
}
