/**
 * N-86: the validator set that a light client trusts. It starts from a trust point.
 *
 * - A finality certificate is valid if a quorum of distinct trusted validators signed it.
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
  type SetChange,
  setFingerprint,
  type VerifyCode,
} from "@touchmark/consensus";
import {
  type Digest,
  Epoch,
  encode,
  equalBytes,
  type Hasher,
  type Height,
  isRejection,
  MILLISECOND,
  Nanos,
  type Result,
  reject,
  type SignatureVerifier,
} from "@touchmark/core";
import { type ProofCode, type StateProof, toStateRoot, verifyProof } from "@touchmark/state";
import { ClientError } from "../errors.ts";
import type { TrustPoint, TrustState } from "./trust-point.ts";

export interface LightCrypto {
  readonly hasher: Hasher;
  readonly verifier: SignatureVerifier;
  /** Overrides the clock, in milliseconds since 1970. */
  readonly now?: (() => number) | undefined;
}

export type LightCode =
  | VerifyCode
  | ProofCode
  /** The certificate predates the trusted set. */
  | "FINALITY_OLD"
  /** The certificate does not end its epoch, or names another set. */
  | "SET_MISMATCH"
  /** The certificate's height or state root does not match the response. */
  | "FINALITY_MISMATCH";

/** A node's unverified claim that a key has this value, or has none. */
export interface EntryClaim {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
  readonly height: Height;
  readonly stateRoot: Uint8Array;
  readonly proof: StateProof;
  readonly finality: FinalityCertificate;
}

/** How many verified certificates are compared with later ones. */
const RECENT_MAX = 64;

export function dateOf(time: Nanos): string {
  return new Date(Number(time / MILLISECOND)).toISOString().replace(/\.\d+Z$/, "Z");
}

export class TrustedSet {
  private readonly crypto: LightCrypto;
  private readonly start: TrustPoint;
  private readonly chain: Chain;
  private state: TrustState;
  /** The latest valid certificates by height. Consecutive proofs usually share one, and signatures are slow. */
  private readonly recent = new Map<Height, FinalityCertificate>();

  constructor(start: TrustPoint, crypto: LightCrypto) {
    const { chainId, epoch, validators, expiry, forks = [] } = start;
    this.start = start;
    this.crypto = crypto;
    this.chain = { chainId, hasher: crypto.hasher, forks };
    const confirmedAt = expiry?.confirmedAt ?? Nanos.min;
    this.state = { epoch, validators, confirmedAt, latest: undefined, conflict: undefined };
    this.load();
  }

  /** The starting point, with the newest verified set. */
  get trusted(): TrustPoint {
    const { epoch, validators, confirmedAt } = this.state;
    const { expiry } = this.start;
    return { ...this.start, epoch, validators, ...(expiry && { expiry: { ...expiry, confirmedAt } }) };
  }

  get fingerprint(): Digest {
    return setFingerprint(this.chain, this.state.validators);
  }

  /** The highest certificate verified so far. */
  get latest(): FinalityCertificate | undefined {
    return this.state.latest;
  }

  get now(): Nanos {
    return Nanos.of(BigInt(Math.trunc(this.crypto.now?.() ?? Date.now())) * MILLISECOND);
  }

  /** The time since the set was last known to be current. */
  get age(): bigint {
    return this.now - this.state.confirmedAt;
  }

  /** N-157: whether the set's keys may have been retired and leaked since it was last known to be current. */
  get isExpired(): boolean {
    const isOld = () => this.start.expiry !== undefined && this.age > this.start.expiry.period;
    // Another client may have confirmed the set meanwhile.
    if (isOld()) this.load();
    return isOld();
  }

  /** Throws TRUST_EXPIRED. Call it after verifying `subject`, because the error says that its signatures match. */
  requireUnexpired(subject: string): void {
    if (!this.isExpired) return;
    const since = dateOf(this.state.confirmedAt);
    const detail = `the signatures match, but the validators were last confirmed on ${since}, and their keys may have leaked since`;
    throw new ClientError("TRUST_EXPIRED", subject, detail);
  }

  /** Checks that a quorum of the trusted set signed the certificate. Throws TRUST_CONFLICT. */
  verifyFinality(finality: FinalityCertificate): Result<true, LightCode> {
    const { epoch: since, validators, conflict, latest } = this.state;
    if (conflict !== undefined) throw this.conflictError(conflict);
    if (finality.epoch < since) return reject("FINALITY_OLD", { epoch: finality.epoch, since });
    const { height } = finality;
    const known = this.recent.get(height);
    if (known && equalBytes(encode(finalityCertificate, known), encode(finalityCertificate, finality)))
      return true;
    const committeeOf = (epoch: Epoch) => new Committee(epoch, validators);
    const messages = new MessageVerifier(this.chain, committeeOf, this.crypto.verifier);
    const verified = messages.verify({ kind: "finality", finality });
    if (isRejection<VerifyCode>(verified)) return verified;
    for (const other of [known, latest]) if (other !== undefined) this.compare(other, finality);
    this.recent.set(height, finality);
    for (const old of this.recent.keys()) if (this.recent.size > RECENT_MAX) this.recent.delete(old);
    if (height > (latest?.height ?? 0)) this.update({ latest: finality });
    return true;
  }

  /** Advances to the next validator set. A rejected change has no effect. */
  follow({ finality, validators }: SetChange): Result<true, LightCode> {
    const { epoch } = finality;
    if (!namesNextSet(this.chain, finality, validators)) return reject("SET_MISMATCH", { epoch });
    const verified = this.verifyFinality(finality);
    if (isRejection<LightCode>(verified)) return verified;
    const { latest } = this.state;
    // K-7: a recovery retires the keys that signed `latest`, so they cannot have signed it afterwards.
    if (finality.recovery !== undefined && latest !== undefined && latest.height > finality.height)
      this.stop([latest, finality]);
    this.recent.clear();
    this.update({ epoch: Epoch.of(epoch + 1), validators });
    return true;
  }

  /** Verifies an inclusion or absence proof against a final state root. */
  verifyEntry(claim: EntryClaim): Result<true, LightCode> {
    const { key, value, height, stateRoot, proof, finality } = claim;
    if (finality.height !== height || !equalBytes(finality.stateRoot, stateRoot))
      return reject("FINALITY_MISMATCH", { height });
    const verified = this.verifyFinality(finality);
    if (isRejection<LightCode>(verified)) return verified;
    const proven = verifyProof(this.crypto.hasher, toStateRoot(finality.stateRoot), { key, value }, proof);
    return isRejection<ProofCode>(proven) ? proven : true;
  }

  /** Renews the trust, because the set has certified a block with this time. An expired set cannot do that. */
  confirm(blockTime: Nanos): void {
    const { now } = this;
    const confirmedAt = blockTime < now ? blockTime : now;
    if (confirmedAt > this.state.confirmedAt && !this.isExpired) this.update({ confirmedAt });
  }

  /** N-157: trusts a set that the witnesses report. What this client has verified before must agree with it. */
  adoptWitnessed({ epoch, validators }: Pick<TrustPoint, "epoch" | "validators">): void {
    this.recent.clear();
    this.update({ epoch, validators, confirmedAt: this.now });
  }

  /** N-157: trusts a set that the user has checked, and forgets everything verified before. */
  adoptCheckpoint(
    { epoch, validators }: Pick<TrustPoint, "epoch" | "validators">,
    latest: FinalityCertificate,
  ): void {
    this.recent.clear();
    this.state = { epoch, validators, confirmedAt: this.now, latest, conflict: undefined };
    this.start.store?.save(this.state);
  }

  /** A copy whose results are not stored. Its trust does not expire. */
  detached(): TrustedSet {
    const { chainId, forks } = this.start;
    const { epoch, validators } = this.state;
    const copy = new TrustedSet({ chainId, epoch, validators, forks }, this.crypto);
    copy.state = this.state;
    return copy;
  }

  /** N-159: stops this client, and every later one with the same store, if the certificates contradict each other. */
  private compare(a: FinalityCertificate, b: FinalityCertificate): void {
    const [lower, higher] = a.height <= b.height ? [a, b] : [b, a];
    const firstEpochAfter = lower.epoch + (lower.nextValidatorsHash === undefined ? 0 : 1);
    const isConsistent =
      a.height === b.height
        ? equalBytes(finalDigest(this.chain, a), finalDigest(this.chain, b))
        : higher.epoch >= firstEpochAfter;
    if (!isConsistent) this.stop([a, b]);
  }

  private stop(conflict: readonly FinalityCertificate[]): never {
    // An expired set proves nothing, so its keys must not be able to stop the client.
    if (!this.isExpired) {
      this.state = { ...this.state, conflict };
      this.start.store?.save(this.state);
    }
    throw this.conflictError(conflict);
  }

  private conflictError(conflict: readonly FinalityCertificate[]): ClientError {
    const heights = [...new Set(conflict.map((it) => it.height))].sort((a, b) => a - b).join(" and ");
    const detail = conflict.some((it) => it.recovery !== undefined)
      ? `a recovery omits a block that this client has verified (height ${heights})`
      : `the validators have signed two different histories (height ${heights})`;
    return new ClientError("TRUST_CONFLICT", this.start.chainId, detail);
  }

  /** Takes over what other clients have verified. */
  private load(): void {
    const stored = this.start.store?.load();
    const { state } = this;
    if (stored === undefined || stored.epoch < state.epoch) return;
    const isHigher = (stored.latest?.height ?? 0) > (state.latest?.height ?? 0);
    if (stored.epoch > state.epoch) this.recent.clear();
    this.state = {
      ...stored,
      confirmedAt: stored.confirmedAt > state.confirmedAt ? stored.confirmedAt : state.confirmedAt,
      latest: isHigher ? stored.latest : state.latest,
      conflict: stored.conflict ?? state.conflict,
    };
  }

  private update(changes: Partial<TrustState>): void {
    this.state = { ...this.state, ...changes };
    const { store, expiry } = this.start;
    // Whatever an expired set signs may be forged, so it must not outlive this client.
    if (store === undefined || (expiry !== undefined && this.age > expiry.period)) return;
    const stored = store.load();
    if (stored?.conflict !== undefined || (stored?.epoch ?? 0) > this.state.epoch) return;
    const { latest, confirmedAt } = this.state;
    if (stored?.latest !== undefined && latest !== undefined) this.compare(stored.latest, latest);
    store.save({
      ...this.state,
      confirmedAt:
        stored !== undefined && stored.confirmedAt > confirmedAt ? stored.confirmedAt : confirmedAt,
      latest: (stored?.latest?.height ?? 0) > (latest?.height ?? 0) ? stored?.latest : latest,
    });
  }
}
