/**
 * N-86: the validator set that a light client trusts. It starts from a trust point.
 *
 * - A finality certificate is valid if a quorum of distinct trusted validators signed it, and it names no later set.
 * - A set change is valid if a valid certificate ends its epoch and contains the hash of the new set.
 * - A state entry is valid if its proof leads to the state root in a valid certificate.
 *
 * A set stays trusted in later epochs until a change replaces it, or until the trust expires (N-157).
 */

import {
  type Chain,
  Committee,
  type FinalityCertificate,
  finalDigest,
  finalityCertificate,
  MessageVerifier,
  namesNextSet,
  omitsParent,
  type SetChange,
  setFingerprint,
  type VerifyCode,
} from "@touchmark/consensus";
import {
  concatBytes,
  DAY,
  type Digest,
  Epoch,
  encode,
  equalBytes,
  type Hasher,
  type Height,
  isRejection,
  type KeyCheck,
  MILLISECOND,
  MINUTE,
  Nanos,
  type Result,
  reject,
  type SignatureVerifier,
} from "@touchmark/core";
import { type ProofCode, type StateProof, toStateRoot, verifyEntryProof } from "@touchmark/engine";
import { ClientError } from "./errors.ts";
import { timeToText } from "./text.ts";
import {
  type Checkpoint,
  type EpochSet,
  memoryTrustStore,
  type TrustPoint,
  type TrustState,
  type TrustStore,
} from "./trust-point.ts";

export interface LightCrypto {
  readonly hasher: Hasher;
  readonly verifier: SignatureVerifier;
  /** Overrides the check of the keys in a genesis. */
  readonly isRegistrableKey?: KeyCheck;
  /** Overrides the clock, in milliseconds since 1970. */
  readonly now?: (() => number) | undefined;
}

export type LightCode =
  | VerifyCode
  | ProofCode
  /** The certificate predates the trusted set. */
  | "FINALITY_OLD"
  /** The certificate does not end its epoch, names another set, or keeps the set. */
  | "SET_MISMATCH"
  /** The certificate's height or state root does not match the response. */
  | "FINALITY_MISMATCH";

/** A node's unverified claim that a key has this value, or has none. */
interface EntryClaim {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
  readonly height: Height;
  readonly stateRoot: Uint8Array;
  readonly proof: StateProof;
  readonly finality: FinalityCertificate;
}

/** How many verified certificates are compared with later ones. */
const RECENT_MAX = 64;

/** N-157: how often a client asks its witnesses. The blocks of a node cannot postpone this. */
const WITNESS_INTERVAL = DAY;

/** A smaller renewal is not worth a write to the store. */
const RENEWAL_MIN = MINUTE;

/** Every check reads the store, so that it applies what other clients and processes have verified. */
export class TrustedSet {
  readonly chain: Chain;
  private readonly crypto: LightCrypto;
  private readonly start: TrustPoint;
  private readonly initial: TrustState;
  private readonly store: TrustStore;
  /** The latest valid certificates by height. Consecutive proofs usually share one, and signatures are slow. */
  private readonly recent = new Map<Height, FinalityCertificate>();
  /** The state in which `recent` was verified. */
  private recentState: TrustState;

  constructor(start: TrustPoint, crypto: LightCrypto) {
    const { chainId, epoch, validators, expiry, forks = [], store = memoryTrustStore() } = start;
    this.start = start;
    this.crypto = crypto;
    this.store = store;
    this.chain = { chainId, hasher: crypto.hasher, forks };
    const confirmedAt = expiry?.confirmedAt ?? Nanos.min;
    this.initial = {
      epoch,
      validators,
      confirmedAt,
      witnessedAt: undefined,
      latest: undefined,
      conflict: undefined,
    };
    this.recentState = this.initial;
  }

  /** The stored state, unless the trust point has a newer set, or is more recent than an expired state. */
  get state(): TrustState {
    const stored = this.store.load();
    const { initial } = this;
    if (stored === undefined || stored.epoch < initial.epoch) return initial;
    return stored.confirmedAt < initial.confirmedAt && this.hasExpired(stored) ? initial : stored;
  }

  /** The starting point, with the newest verified set. */
  get trusted(): TrustPoint {
    const { epoch, validators, confirmedAt } = this.state;
    const { start } = this;
    const { expiry, firstSet = { epoch: start.epoch, validators: start.validators } } = start;

    return {
      ...start,
      epoch,
      validators,
      ...(expiry && { expiry: { ...expiry, confirmedAt } }),
      ...(firstSet.epoch < epoch && { firstSet }),
    };
  }

  get fingerprint(): Digest {
    const { epoch, validators } = this.state;
    return setFingerprint(this.chain, epoch, validators);
  }

  get now(): Nanos {
    return Nanos.of(BigInt(Math.trunc(this.crypto.now?.() ?? Date.now())) * MILLISECOND);
  }

  /** N-157: whether the set's keys may have been retired and leaked since it was last known to be current. */
  get isExpired(): boolean {
    return this.hasExpired(this.state);
  }

  get needsWitnesses(): boolean {
    const { witnessedAt } = this.state;
    return witnessedAt === undefined || !this.isWithin(WITNESS_INTERVAL, witnessedAt) || this.isExpired;
  }

  private hasExpired({ confirmedAt }: Checkpoint): boolean {
    const { expiry } = this.start;
    return expiry !== undefined && !this.isWithin(expiry.period, confirmedAt);
  }

  /** A time far in the future does not count, because a clock that was reset would otherwise prevent expiry. */
  private isWithin(period: bigint, time: Nanos): boolean {
    const age = this.now - time;
    return -period <= age && age <= period;
  }

  /** Checks that a quorum of the trusted set signed the certificate. Throws TRUST_CONFLICT or TRUST_EXPIRED. */
  verifyFinality(finality: FinalityCertificate): Result<true, LightCode> {
    const { state, recentState } = this;
    const { epoch: since, validators, conflict, latest } = state;
    if (conflict !== undefined) throw this.conflictError(conflict);
    if (this.hasExpired(state)) {
      const detail = `they were last confirmed on ${timeToText(state.confirmedAt)}, so no signature was checked`;
      throw new ClientError("TRUST_EXPIRED", this.chain.chainId, detail);
    }

    const hasSetChanged = since !== recentState.epoch || state.witnessedAt !== recentState.witnessedAt;
    if (hasSetChanged) this.recent.clear();
    this.recentState = state;

    if (finality.epoch < since) return reject("FINALITY_OLD", { epoch: finality.epoch, since });
    const { height } = finality;
    const known = this.recent.get(height);
    if (known && equalBytes(encode(finalityCertificate, known), encode(finalityCertificate, finality))) {
      return true;
    }

    const committeeOf = () => new Committee(since, validators);
    const messages = new MessageVerifier(this.chain, committeeOf, this.crypto.verifier);
    const verified = messages.verify({ kind: "finality", finality });
    if (isRejection<VerifyCode>(verified)) return verified;

    if (known !== undefined) this.compare(known, finality);
    if (latest !== undefined) this.compare(latest, finality);

    this.recent.set(height, finality);
    for (const old of this.recent.keys()) {
      if (this.recent.size > RECENT_MAX) this.recent.delete(old);
    }
    if (height > (latest?.height ?? 0)) this.update({ latest: finality });
    return true;
  }

  /** Advances to the next validator set. A rejected change has no effect. */
  follow({ finality, validators }: SetChange): Result<true, LightCode> {
    const { epoch } = finality;
    if (!namesNextSet(this.chain, finality, validators)) return reject("SET_MISMATCH", { epoch });
    const verified = this.verifyFinality(finality);
    if (isRejection<LightCode>(verified)) return verified;

    const { latest, validators: before } = this.state;
    // All clients must agree on a set's first epoch, because its fingerprint covers that epoch.
    if (equalBytes(concatBytes(...before), concatBytes(...validators))) {
      return reject("SET_MISMATCH", { epoch });
    }

    // K-7: a recovery retires the keys that signed `latest`, so they cannot have signed it afterwards.
    if (finality.recovery !== undefined && latest !== undefined && latest.height > finality.height) {
      this.stop([latest, finality]);
    }

    this.update({ epoch: Epoch.of(epoch + 1), validators });
    return true;
  }

  /** Verifies an inclusion or absence proof against a final state root. */
  verifyEntry(claim: EntryClaim): Result<true, LightCode> {
    const { key, value, height, stateRoot, proof, finality } = claim;
    if (finality.height !== height || !equalBytes(finality.stateRoot, stateRoot)) {
      return reject("FINALITY_MISMATCH", { height });
    }
    const verified = this.verifyFinality(finality);
    if (isRejection<LightCode>(verified)) return verified;
    return verifyEntryProof(this.crypto.hasher, toStateRoot(finality.stateRoot), { key, value }, proof);
  }

  /** Renews the trust, because the set has certified a block with this time. An expired set cannot do that. */
  confirm(blockTime: Nanos): void {
    const { now } = this;
    const confirmedAt = blockTime < now ? blockTime : now;
    if (confirmedAt > this.state.confirmedAt + RENEWAL_MIN && !this.isExpired) this.update({ confirmedAt });
  }

  /** N-157: trusts a set that the witnesses or an anchor report, unless the client knows a newer one. */
  renew(checkpoint: Checkpoint): void {
    const { epoch, validators, confirmedAt } = checkpoint;
    if (!this.hasExpired(checkpoint)) {
      this.update({ epoch, validators, confirmedAt, witnessedAt: confirmedAt });
    }
  }

  /** N-157: trusts a set that the user has checked, and forgets the certificates verified before. */
  reset({ epoch, validators }: EpochSet): void {
    const { now } = this;
    this.update({
      epoch,
      validators,
      confirmedAt: now,
      witnessedAt: now,
      latest: undefined,
      conflict: undefined,
    });
  }

  /** A trust point with a copy of the state. It does not expire, so nothing that it verifies is trusted. */
  detached(): TrustPoint {
    const { state, start } = this;
    const { epoch, validators } = state;
    return { chainId: start.chainId, forks: start.forks, epoch, validators, store: memoryTrustStore(state) };
  }

  private compare(a: FinalityCertificate, b: FinalityCertificate): void {
    const [lower, higher] = a.height <= b.height ? [a, b] : [b, a];
    const firstEpochAfter = lower.epoch + (lower.nextValidatorsHash === undefined ? 0 : 1);
    const isOmitted = higher.height === lower.height + 1 && omitsParent(this.chain, higher, lower.blockHash);
    const isConsistent =
      a.height === b.height
        ? equalBytes(finalDigest(this.chain, a), finalDigest(this.chain, b))
        : higher.epoch >= firstEpochAfter && !isOmitted;
    if (!isConsistent) this.stop([a, b]);
  }

  /** N-159: stops every client of this store, because the certificates contradict each other. */
  stop(conflict: readonly FinalityCertificate[]): never {
    this.update({ conflict });
    throw this.conflictError(conflict);
  }

  private conflictError(conflict: readonly FinalityCertificate[]): ClientError {
    const heights = [...new Set(conflict.map((it) => it.height))].sort((a, b) => a - b).join(" and ");
    const detail = conflict.some((it) => it.recovery !== undefined)
      ? `a recovery omits a block that this client has verified (height ${heights})`
      : `the validators have signed two different histories (height ${heights})`;
    return new ClientError("TRUST_CONFLICT", this.start.chainId, detail);
  }

  /** Never returns to an older set. Another client may have followed a change meanwhile. */
  private update(changes: Partial<TrustState>): void {
    const { state } = this;
    const next = { ...state, ...changes };
    if (next.epoch >= state.epoch) this.store.save(next);
  }
}
