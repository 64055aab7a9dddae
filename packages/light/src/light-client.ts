import { isValidatorKey, setFingerprint } from "@touchmark/consensus";
import {
  bytesToKey,
  type Digest,
  decode,
  Epoch,
  equalBytes,
  fromJson,
  type Hasher,
  type Id,
  isRegistrableKey,
  isRejection,
  MILLISECOND,
  must,
  type Nanos,
  portableHasher,
  portableVerifier,
} from "@touchmark/core";
import {
  genesisSchema,
  type Keyspace,
  type LedgerHead,
  ledgerHead,
  SINGLETON_KEY,
  storeKey,
  verifyGenesis,
} from "@touchmark/engine";
import { ClientError } from "./errors.ts";
import { requireGenesisFormat } from "./genesis-format.ts";
import type { ProofResponse, SetChangesResponse } from "./responses.ts";
import { fetchSetChanges, followSetChanges, type LightSource } from "./set-changes.ts";
import type { EpochSet, TrustPoint, Witnesses } from "./trust-point.ts";
import { type LightCrypto, TrustedSet } from "./trusted-set.ts";
import { collectAnswers, distinctWitnesses, isNodeFailure, type WitnessConnector } from "./witnesses.ts";

/** A verified entry of a final state. */
export interface Proven<V> {
  /** Undefined if the entry does not exist. That is proven too, except for blinded keys other than balances (T-19). */
  readonly value: V | undefined;
  readonly height: number;
  /** A proven consensus time that the chain had reached at `height`. The state is no older than this. */
  readonly time: Nanos;
}

export type Viewer = () => Promise<Id<"acct"> | undefined>;

export interface LightOptions extends Partial<LightCrypto> {
  /** Reject state older than this. The default is 3 minutes. */
  readonly maxAgeMs?: number | undefined;
  /** Finds the participant that reads, if there is one. N-161: an entry can show more to its parties. */
  readonly viewer?: Viewer | undefined;
  /** Connects to a witness. Required if the trust point has witnesses. */
  readonly witnessAt?: WitnessConnector | undefined;
}

export interface ReadOptions {
  /** Reject state below this height, for example the height of the caller's own transaction. */
  readonly minHeight?: number | undefined;
}

export const PORTABLE_CRYPTO: LightCrypto = { hasher: portableHasher, verifier: portableVerifier };

/** Stops a malicious node from serving validator set changes forever. */
const CHANGES_MAX = 100_000;

/** An idle chain makes a block every 60 seconds. The rest allows for a leader change and for clock error. */
const MAX_AGE_MS = 180_000;

export const HEAD_KEY = storeKey(ledgerHead, SINGLETON_KEY);

/** L-1021: the validators have signed these bytes, so if they do not decode, a later ledger version wrote them. */
export function decodeEntry<K, V>(space: Keyspace<K, V>, proven: Uint8Array): V {
  const value = decode(space.value, proven);
  if (!isRejection(value)) return value;
  throw new ClientError("CLIENT_OUTDATED", space.name, `the record has an unknown format (${value})`);
}

/** L-20: derives the initial trust point from parsed genesis.json. */
export function trustGenesis(json: unknown, crypto: LightCrypto = PORTABLE_CRYPTO): TrustPoint {
  requireGenesisFormat(json);
  const genesis = fromJson(genesisSchema, json);
  if (isRejection(genesis)) throw new ClientError("GENESIS_INVALID", "genesis", `${genesis}`);
  const start = verifyGenesis({ isRegistrableKey, ...crypto }, genesis);
  if (isRejection(start)) throw new ClientError("GENESIS_INVALID", "genesis", `${start}`);
  const { chainId, validators, time: confirmedAt, trustPeriod: period } = start;
  const expiry = { confirmedAt, period };
  return { chainId, epoch: Epoch.of(0), validators: validators.filter(isValidatorKey), expiry };
}

/**
 * N-87: reads verified state through an untrusted node.
 *
 * N-150: an old proof stays valid, so a node could replay it. The client therefore proves the time of a recent
 * block first, and then accepts no state below the highest height that it has proven.
 */
export class LightClient {
  private readonly source: LightSource;
  private readonly hasher: Hasher;
  private readonly options: LightOptions;
  private readonly set: TrustedSet;
  /** Shared by concurrent reads. */
  private renewal: Promise<void> | undefined;
  private readonly maxAgeMs: number;
  private readonly now: () => number;
  /** The highest height and the latest block time proven so far. */
  private height = 0;
  private time: Nanos | undefined;

  constructor(source: LightSource, trusted: TrustPoint, options: LightOptions = {}) {
    const { hasher = portableHasher, verifier = portableVerifier } = options;
    this.source = source;
    this.hasher = hasher;
    this.options = options;
    this.set = new TrustedSet(trusted, { hasher, verifier, now: options.now });
    this.maxAgeMs = options.maxAgeMs ?? MAX_AGE_MS;
    this.now = options.now ?? (() => Date.now());
  }

  /** The trust point with the newest verified set. */
  get trusted(): TrustPoint {
    return this.set.trusted;
  }

  get viewer(): Viewer | undefined {
    return this.options.viewer;
  }

  /** The highest height proven so far. No read returns an older state. */
  get provenHeight(): number {
    return this.height;
  }

  /** Identifies the trusted validator set, for `acceptCheckpoint` on another computer. */
  get fingerprint(): Digest {
    return this.set.fingerprint;
  }

  /** The context needed to compute this chain's digests. */
  get chain(): { readonly chainId: string; readonly hasher: Hasher } {
    return { chainId: this.set.chain.chainId, hasher: this.hasher };
  }

  /** Follows the validator set changes up to the given epoch, or up to the present. */
  async followSet(until: Epoch = Epoch.max): Promise<void> {
    await this.followPages(until, (from) => this.source.setChanges(from));
  }

  private async followPages(until: Epoch, read: (from: Epoch) => Promise<SetChangesResponse>): Promise<void> {
    for (let count = 0; count < CHANGES_MAX;) {
      const from = this.trusted.epoch;
      const { items } = await read(from);
      const followed = followSetChanges(this.set, items, until);
      if (isRejection(followed)) throw this.unproven(`${followed}`);
      if (this.trusted.epoch === from) return;
      count += items.length;
    }
    throw this.unproven("too many validator set changes");
  }

  /**
   * N-157: trusts the validator set with this fingerprint from now on. The user must have received the
   * fingerprint recently, from a source other than the node. This also ends a conflict, and accepts a fork.
   * It needs the node only if the set has changed.
   */
  async acceptCheckpoint(fingerprint: Uint8Array): Promise<void> {
    const matches = (it: EpochSet) =>
      equalBytes(setFingerprint(this.chain, it.epoch, it.validators), fingerprint);
    const { state } = this.set;
    const found = matches(state) ? state : (await this.claimedSets()).find(matches);
    if (found === undefined) throw this.unproven("it has no current validator set with this fingerprint");
    this.set.reset(found);
    this.height = 0;
    this.time = undefined;
  }

  /** The fingerprint of the set that the node presents as current. Only the node's own operator can rely on it. */
  async claimedFingerprint(): Promise<Digest> {
    const { epoch, validators } = (await this.claimedSets()).at(-1) ?? this.trusted;
    return setFingerprint(this.chain, epoch, validators);
  }

  /** The unverified sets that follow the trusted one. */
  private async claimedSets(): Promise<readonly EpochSet[]> {
    const since = this.trusted.epoch;
    return (await fetchSetChanges(this.source, Epoch.max, since))
      .filter((it) => it.finality.epoch >= since)
      .map(({ finality, validators }) => ({ epoch: Epoch.of(finality.epoch + 1), validators }));
  }

  /** Reads and verifies one state entry. Throws UNPROVEN if the proof does not verify, and STALE if it is old. */
  async read<K, V>(space: Keyspace<K, V>, key: K, options: ReadOptions = {}): Promise<Proven<V>> {
    const proven = await this.readEntry(storeKey(space, key), options);
    return { ...proven, value: proven.value && this.decode(space, proven.value) };
  }

  /** Like `read`, but takes an encoded key and returns the encoded value. */
  async readEntry(key: Uint8Array, { minHeight = 0 }: ReadOptions = {}): Promise<Proven<Uint8Array>> {
    const time = await this.readTime();
    const lowest = Math.max(minHeight, this.height);
    const response = await this.source.proof(key, { minHeight: lowest });
    await this.verify(key, response);
    this.advance(response.height, lowest);
    return { value: response.value, height: response.height, time };
  }

  /** The time of a recent block. It needs a request only every few minutes, which also renews the trust. */
  async readTime(): Promise<Nanos> {
    const known = this.time;
    return known !== undefined && this.isFresh(known) ? known : (await this.readHead()).header.time;
  }

  /** Reads and verifies the ledger head, which holds the height, hash and time of the latest final block. */
  async readHead(): Promise<LedgerHead> {
    const lowest = this.height;
    const head = await this.verifyHead(await this.source.proof(HEAD_KEY, { minHeight: lowest }));
    const { height, time } = head.header;
    this.requireFresh(time);
    this.advance(height, lowest);
    if (this.time === undefined || time > this.time) this.time = time;
    return head;
  }

  /** Verifies a proof of the ledger head, of any age. What it says about past blocks never changes. */
  async verifyHead(response: ProofResponse): Promise<LedgerHead> {
    await this.verify(HEAD_KEY, response);
    if (response.value === undefined) throw this.unproven("the state has no ledger head");
    const head = this.decode(ledgerHead, response.value);
    this.set.confirm(head.header.time);
    return head;
  }

  /** Throws STALE if a block with this time is older than the maximum age. */
  requireFresh(time: Nanos): void {
    if (this.isFresh(time)) return;
    const age = Math.round(this.ageMs(time) / 1_000);
    const max = Math.round(this.maxAgeMs / 1_000);
    throw this.stale(`its latest block is ${age} s old, and the maximum is ${max} s`);
  }

  isFresh(time: Nanos): boolean {
    return this.ageMs(time) <= this.maxAgeMs;
  }

  private ageMs(time: Nanos): number {
    return this.now() - Number(time / MILLISECOND);
  }

  /** `lowest` dates from before the request, because concurrent reads may finish in any order. */
  private advance(height: number, lowest: number): void {
    if (height < lowest) throw this.stale(`got height ${height}, expected at least ${lowest}`);
    this.height = Math.max(this.height, height);
  }

  /** Verifies the proof of an entry, of any age. T-19: it accepts the node's word that a blinded key is absent. */
  async verify(key: Uint8Array, response: ProofResponse): Promise<void> {
    // A checkpoint comes from another node, so its failure must not count against the sender of the proof.
    this.renewal ??= renewTrust(this.set, this.options).finally(() => {
      this.renewal = undefined;
    });
    await this.renewal;

    try {
      await this.verifyProof(key, response);
    } catch (error) {
      if (error instanceof ClientError && error.code === "UNPROVEN") this.source.onUnproven?.(response);
      throw error;
    }
  }

  private async verifyProof(key: Uint8Array, response: ProofResponse): Promise<void> {
    if (!equalBytes(response.key, key)) throw this.unproven("got the proof of a different entry");
    let verified = this.set.verifyEntry(response);
    // Ask for set changes only if they are needed. A node that started from a snapshot may lack the oldest.
    if (isRejection(verified) && response.finality.epoch > this.trusted.epoch) {
      const { source } = this;
      const read = (from: Epoch) => source.setChangesFor?.(response, from) ?? source.setChanges(from);
      await this.followPages(response.finality.epoch, read);
      verified = this.set.verifyEntry(response);
    }
    if (!isRejection(verified) || verified.code === "PROOF_BLINDED") return;
    if (verified.code !== "FINALITY_OLD") throw this.unproven(`${verified}`);
    throw this.stale("its state is signed by validators that have since been replaced");
  }

  /** Decodes a value from `readEntry`. */
  decode<K, V>(space: Keyspace<K, V>, bytes: Uint8Array): V {
    return decodeEntry(space, bytes);
  }

  private stale(detail: string): ClientError {
    return new ClientError("STALE", this.source.url, detail);
  }

  /** The error for a response of this node that fails verification. */
  unproven(detail: string): ClientError {
    return new ClientError("UNPROVEN", this.source.url, detail);
  }
}

/**
 * N-157: call this before verifying a file. It asks the witnesses or reads a checkpoint, if either is due. Without
 * the witnesses, a file still verifies until the trust expires. The trust point must have a store.
 */
export async function refreshTrust(trusted: TrustPoint, options: LightOptions = {}): Promise<void> {
  const set = new TrustedSet(trusted, { ...PORTABLE_CRYPTO, ...options });
  await renewTrust(set, options).catch((error: unknown) => {
    if (set.isExpired || !(error instanceof ClientError && error.code === "WITNESSES_DISAGREE")) throw error;
  });
}

async function renewTrust(set: TrustedSet, options: LightOptions): Promise<void> {
  const { witnesses, readCheckpoint } = set.trusted;
  if (readCheckpoint !== undefined && set.isExpired) {
    const checkpoint = await readCheckpoint();
    if (checkpoint !== undefined) set.renew(checkpoint);
  }
  if (witnesses !== undefined && set.needsWitnesses && set.state.conflict === undefined) {
    await askWitnesses(set, witnesses, options);
  }
}

/** The largest group is first. */
function groupBySet(reports: readonly TrustedSet[]): readonly (readonly TrustedSet[])[] {
  const groups = Map.groupBy(reports, (it) => bytesToKey(it.fingerprint));
  return [...groups.values()].sort((a, b) => b.length - a.length);
}

/** N-157: each witness must lead from the trusted set to a recent block, and enough must reach the same set. */
async function askWitnesses(set: TrustedSet, witnesses: Witnesses, options: LightOptions): Promise<void> {
  const { quorum } = witnesses;
  const urls = distinctWitnesses(witnesses);
  const witnessAt = must(options.witnessAt, "the option witnessAt, because the trust point has witnesses");

  const failures: string[] = [];
  const ask = async (url: string, signal: AbortSignal): Promise<readonly TrustedSet[]> => {
    const copy = set.detached();
    const isTrusted = !set.isExpired;
    const reported = new TrustedSet(copy, { ...PORTABLE_CRYPTO, ...options });
    try {
      await new LightClient(witnessAt(url, signal), copy, options).readHead();
      return [reported];
    } catch (error) {
      if (!isNodeFailure(error)) throw error;

      // An expired set proves nothing, so its keys must not be able to stop the client.
      const { conflict } = reported.state;
      if (conflict !== undefined && isTrusted) set.stop(conflict);
      failures.push(`${url}: ${error.code}`);
      return [];
    }
  };
  const answers = await collectAnswers(witnesses, ask, (it) => groupBySet(it.flat())[0]?.length ?? 0);

  const [agreeing = [], rivals = []] = groupBySet(answers.flat());
  const [first] = agreeing;
  const isUndecided = agreeing.length < quorum || rivals.length >= quorum;
  if (first === undefined || isUndecided) {
    const counts = `${agreeing.length} of ${urls.length} report the same validators, and ${quorum} must`;
    const others = rivals.length === 0 ? [] : [`${rivals.length} report other validators`];
    const detail = [counts, ...others, ...failures].join("; ");
    throw new ClientError("WITNESSES_DISAGREE", set.chain.chainId, detail);
  }

  set.renew({ ...first.state, confirmedAt: set.now });
  // N-159: this compares the witnesses' certificates with each other, and with those of the node.
  for (const { state } of agreeing) {
    if (state.latest !== undefined) set.verifyFinality(state.latest);
  }
}
