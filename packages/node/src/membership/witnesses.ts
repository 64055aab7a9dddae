/**
 * N-64: retired keys can sign any history. A node that is behind a change of the validator set therefore asks its
 * configured peers (its "witnesses") whether each certificate is part of their chain.
 */
import { type Chain, type FinalityCertificate, finalDigest, type PeerKey } from "@touchmark/consensus";
import {
  binary,
  bytesToKey,
  DIGEST_BYTES,
  decode,
  Epoch,
  encode,
  equalBytes,
  Height,
  isRejection,
  list,
  tuple,
  type ValueOf,
  variant,
} from "@touchmark/core";
import type { ChainReader } from "../execution/chain-reader.ts";

export const CONFIRM_REQUEST = "confirm";

const CLAIMS_PER_REQUEST = 64;
/** The certificates of one sender that may wait. A snapshot has up to 129. */
const WAITING_MAX = 256;
/** A sole witness could stall the node by denying real certificates. */
const VOTERS_MIN = 2;
const REQUEST_TIMEOUT_MS = 5_000;
/** Long enough to reach a peer whose key has changed, which takes two dials. */
const GRACE_PERIOD_MS = 5_000;

const claim = tuple({ validatorsSince: Epoch.schema, height: Height.schema, digest: binary(DIGEST_BYTES) });
type Claim = ValueOf<typeof claim>;
const answer = variant({ yes: [1, {}], no: [2, {}], pruned: [3, { head: Height.schema }] });
type Answer = ValueOf<typeof answer>;
export const confirmRequest = list(claim, 1, CLAIMS_PER_REQUEST);
export const confirmResponse = list(answer, 1, CLAIMS_PER_REQUEST);

interface Question {
  readonly claim: Claim;
  /** The witnesses that have yet to answer. */
  readonly awaited: Set<string>;
  voters: number;
  confirmations: number;
  resolve(isConfirmed: boolean): void;
}

interface WitnessesOptions {
  readonly chain: Chain;
  readonly reader: Pick<ChainReader, "finality" | "first" | "setChanges">;
  height(): Height;
  /** One key for each configured peer. */
  keys(): readonly PeerKey[];
  isUp(peer: PeerKey): boolean;
  request(peer: PeerKey, name: string, body: Uint8Array, timeoutMs: number): Promise<Uint8Array>;
  /** Whether a peer has proved that the validator set changed in this epoch or a later one. */
  isRetired(epoch: Epoch): boolean;
  /** Whether this node would adopt a snapshot of this height. */
  canSkipTo(height: Height): boolean;
}

export class Witnesses {
  private readonly options: WitnessesOptions;
  private readonly questions = new Set<Question>();
  private readonly waitingBySender = new Map<string, number>();
  /** The witnesses with a request in flight. */
  private readonly busy = new Set<string>();
  private readonly responded = new Set<string>();
  private readonly informed = Promise.withResolvers<void>();
  private hasWaited = false;
  private graceTimer: NodeJS.Timeout | undefined;
  /** Until then, the witnesses that are not connected count too, because an attacker may connect first. */
  private isGraceOver = false;

  constructor(options: WitnessesOptions) {
    this.options = options;
  }

  /** Whether the witnesses have had the chance to prove a change of the set. */
  private get isInformed(): boolean {
    return this.hasWaited || this.options.keys().length === 0;
  }

  peerUp(): void {
    this.graceTimer ??= setTimeout(() => {
      this.isGraceOver = true;
      this.stopWaiting();
    }, GRACE_PERIOD_MS).unref();
  }

  /** The peer has supplied all the set changes that it knows. */
  changesReceived(peer: PeerKey): void {
    if (this.isGraceOver || !this.options.keys().some((it) => equalBytes(it, peer))) return;
    this.responded.add(bytesToKey(peer));
    if (this.support(() => true)) this.stopWaiting();
  }

  /** Whether more than a third of the witnesses have supplied their changes and agree, or the wait is over. */
  support(agrees: (witness: PeerKey) => boolean): boolean {
    const keys = this.options.keys();
    const agreeing = keys.filter((it) => this.responded.has(bytesToKey(it)) && agrees(it));
    return this.isGraceOver || keys.length === 0 || 3 * agreeing.length > keys.length;
  }

  private stopWaiting(): void {
    this.hasWaited = true;
    this.informed.resolve();
  }

  /** Whether the signatures of this epoch's validators need no confirmation. */
  trusts(epoch: Epoch): boolean {
    return this.isInformed && !this.options.isRetired(epoch);
  }

  /** Resolves to whether the replica may see these certificates, which were verified from `epoch`. */
  async confirm(from: PeerKey, epoch: Epoch, certificates: readonly FinalityCertificate[]): Promise<boolean> {
    try {
      if (this.addWaiting(from, certificates.length) > WAITING_MAX) return false;
      if (!this.isInformed) await this.informed.promise;
      if (this.trusts(epoch)) return true;
      const keys = this.options.keys().filter((it) => !this.isGraceOver || this.options.isUp(it));
      const results = certificates.map((it) => this.enqueue(it, keys));
      for (const key of keys) void this.ask(key);
      return (await Promise.all(results)).every(Boolean);
    } finally {
      this.addWaiting(from, -certificates.length);
    }
  }

  private addWaiting(from: PeerKey, count: number): number {
    const total = (this.waitingBySender.get(bytesToKey(from)) ?? 0) + count;
    if (total === 0) this.waitingBySender.delete(bytesToKey(from));
    else this.waitingBySender.set(bytesToKey(from), total);
    return total;
  }

  private enqueue(finality: FinalityCertificate, keys: readonly PeerKey[]): Promise<boolean> {
    const { validatorsSince, height } = finality;
    return new Promise((resolve) => {
      const question = {
        claim: { validatorsSince, height, digest: finalDigest(this.options.chain, finality) },
        awaited: new Set(keys.map(bytesToKey)),
        voters: keys.length,
        confirmations: 0,
        resolve,
      };
      this.questions.add(question);
      this.evaluate(question);
    });
  }

  private async ask(witness: PeerKey): Promise<void> {
    const name = bytesToKey(witness);
    if (this.busy.has(name)) return;
    const batch = [...this.questions].filter((it) => it.awaited.has(name)).slice(0, CLAIMS_PER_REQUEST);
    if (batch.length === 0) return;

    this.busy.add(name);
    const claims = batch.map((it) => it.claim);
    const response = await this.options
      .request(witness, CONFIRM_REQUEST, encode(confirmRequest, claims), REQUEST_TIMEOUT_MS)
      .catch(() => new Uint8Array());
    const answers = decode(confirmResponse, response);

    for (const [index, question] of batch.entries()) {
      const given = isRejection(answers) ? undefined : answers[index];
      question.awaited.delete(name);
      if (given?.kind === "yes") question.confirmations++;
      // A node that cannot use a snapshot instead must rely on the peers that still have the block.
      if (given?.kind === "pruned" && !this.options.canSkipTo(given.head)) question.voters--;
      this.evaluate(question);
    }

    this.busy.delete(name);
    void this.ask(witness);
  }

  /** Decides as early as possible, so that a silent witness delays nothing. */
  private evaluate(question: Question): void {
    const { voters, confirmations, awaited } = question;
    const isConfirmed = voters < VOTERS_MIN || 3 * confirmations > voters;
    if (!isConfirmed && 3 * (confirmations + awaited.size) > voters) return;
    this.questions.delete(question);
    question.resolve(isConfirmed);
  }

  async serve(body: Uint8Array): Promise<Uint8Array> {
    const claims = decode(confirmRequest, body);
    if (isRejection(claims)) throw new Error("malformed request");
    return encode(confirmResponse, await Promise.all(claims.map((it) => this.answerTo(it))));
  }

  private async answerTo({ validatorsSince, height, digest }: Claim): Promise<Answer> {
    const { chain, reader } = this.options;
    const own = await reader.finality(height);
    if (own?.height === height) return { kind: equalBytes(finalDigest(chain, own), digest) ? "yes" : "no" };
    // The signers are still current here, so this node would accept the certificate itself.
    if ((await reader.setChanges(validatorsSince, 1))?.length === 0) return { kind: "yes" };
    return height < reader.first ? { kind: "pruned", head: this.options.height() } : { kind: "no" };
  }
}
