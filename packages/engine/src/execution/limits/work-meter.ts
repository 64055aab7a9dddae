/** L-9: counts the work of a transaction or timer in the ports that handlers use, so no module can omit it. */
import type { Hasher, Schema } from "@touchmark/core";
import type { Chain } from "../module.ts";
import { Refusal } from "../refusal.ts";

/**
 * The work of each step, in points. A point takes about a microsecond, including the later encoding and hashing of
 * records and events. These numbers decide receipts. Check them with `pnpm bench costs` (ADR 125).
 */
const PRICES = {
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
  /** The bytes that add one point. */
  readBytes: 128,
  writeBytes: 32,
  hashBytes: 128,
  transactionBytes: 32,
  /** The steps of a search in memory that add one point. */
  searchSteps: 8,
  /** A transfer takes just under one quota unit. */
  pointsPerUnit: 64,
  /** L-24: in quota units. The dry run and the verification happen even if the operation is never reached. */
  chipOperationUnits: 10,
  /** A record that cannot exceed this size has a flat price, so a transfer measures no record. */
  smallRecordBytes: 4_096,
  /** L-55: the index stores events and records a second time, as text and with several keys. */
  indexedBytesFactor: 8,
};

export class WorkMeter {
  readonly prices = PRICES;
  private points = 0;
  private allowance = Number.POSITIVE_INFINITY;

  isPricedBySize(schema: Schema<unknown>): boolean {
    return schema.maxBytes > this.prices.smallRecordBytes;
  }

  /** The quota units for decoding a transaction, which is done even if it never runs. */
  costOfBytes(bytes: number): number {
    return Math.ceil(bytes / (this.prices.transactionBytes * this.prices.pointsPerUnit));
  }

  /** Starts a transaction of this size, which may use `allowance` quota units. */
  start(allowance = Number.POSITIVE_INFINITY, bytes = 0): void {
    this.allowance = allowance;
    this.points = Math.floor(bytes / this.prices.transactionBytes);
  }

  /** The quota units used so far, including work that was rolled back. */
  get cost(): number {
    return Math.min(this.allowance, Math.ceil(this.points / this.prices.pointsPerUnit));
  }

  /** Defined from the moment that the allowance has ended. */
  get refusal(): Refusal | undefined {
    const { points, allowance } = this;
    return points > allowance * this.prices.pointsPerUnit ? new Refusal("QUOTA", { allowance }) : undefined;
  }

  charge(points: number): void {
    this.points += points;
    const { refusal } = this;
    if (refusal !== undefined) throw refusal;
  }

  /** `bytes` is 0 for a record with a flat price. */
  chargeRead(bytes: number): void {
    this.charge(this.prices.read + Math.floor(bytes / this.prices.readBytes));
  }

  /** `bytes` is 0 for a record with a flat price. */
  chargeWrite(bytes: number): void {
    this.charge(this.prices.write + Math.floor(bytes / this.prices.writeBytes));
  }
}

const HASH_PAIR_BYTES = 64;

/** The chain as handlers see it. Each call is charged before it starts, whatever the host has cached. */
export function meteredChain(chain: Chain, meter: WorkMeter): Chain {
  const charged = (points: number): Chain => {
    meter.charge(points);
    return chain;
  };
  const hashWork = ({ length }: Uint8Array) =>
    meter.prices.hash + Math.floor(length / meter.prices.hashBytes);
  const hasher: Hasher = {
    sha256: (bytes) => charged(hashWork(bytes)).hasher.sha256(bytes),
    sha256Pairs: (level, digests) =>
      charged(meter.prices.hash * Math.ceil(level.length / HASH_PAIR_BYTES)).hasher.sha256Pairs(
        level,
        digests,
      ),
  };
  // Each port is named, so that a new one does not compile until it has a price.
  return {
    chainId: chain.chainId,
    secret: chain.secret,
    hasher,
    verifier: {
      verify: (item) => charged(meter.prices.signature + hashWork(item.message)).verifier.verify(item),
      verifyBatch(items) {
        for (const { message } of items) meter.charge(meter.prices.signature + hashWork(message));
        return chain.verifier.verifyBatch(items);
      },
    },
    isRegistrableKey: (algorithm, key) => charged(meter.prices.signature).isRegistrableKey(algorithm, key),
    certificates: {
      isSigned(set, certificate) {
        const signatures = certificate.signers.length + (certificate.recovery?.keys.length ?? 0);
        meter.charge(meter.prices.certificate + meter.prices.signature * signatures);
        return chain.certificates.isSigned(set, certificate);
      },
      isNextSet: (...args) => charged(meter.prices.certificate).certificates.isNextSet(...args),
      omitsParent: (...args) => charged(meter.prices.certificate).certificates.omitsParent(...args),
    },
  };
}
