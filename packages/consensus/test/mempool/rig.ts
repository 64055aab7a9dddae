import { bytesToKey, Height, MILLISECOND, MINUTE, must, Nanos, type Txid, toTxid } from "@touchmark/core";
import { Mempool } from "../../src/mempool/mempool.ts";
import type {
  Charge,
  Denial,
  IncomingTransaction,
  MempoolInput,
  MempoolPorts,
  SubmitResult,
  VerificationResult,
} from "../../src/mempool/ports.ts";
import type { TransactionMetadata } from "../../src/protocol/block.ts";
import { isValidatorKey } from "../../src/protocol/committee.ts";
import { defaultParams, type Params } from "../../src/protocol/params.ts";
import type { PeerKey } from "../../src/state/io.ts";

const START = 1_790_000_000_000_000_000n;
const VERIFY_MS = 0.0625;
const SYNC_MS = 2;
/** Senders from this number on are unknown to the ledger. */
export const UNKNOWN = 1_000_000;

export interface TestBody {
  readonly metadata: TransactionMetadata;
  readonly sender: number;
  readonly isForged: boolean;
}

export type TestTransaction = IncomingTransaction<TestBody>;

function bytesOf(number: number): Uint8Array {
  const bytes = new Uint8Array(32);
  for (let at = 0; at < 4; at++) bytes[at] = number >>> (8 * at);
  return bytes;
}

function peerOf(number: number): PeerKey {
  const key = bytesOf(number);
  if (!isValidatorKey(key)) throw new Error("a validator key must have 32 bytes");
  return key;
}

export const EVE = peerOf(1);
export const BOB = peerOf(2);

function verify({ isForged, metadata }: TestBody): VerificationResult {
  return isForged ? { metadata: undefined, code: "BAD_SIGNATURE" } : { metadata, code: undefined };
}

/** A mempool on a simulated clock, with one verifier and a WAL. Times are in milliseconds. */
export class Rig {
  readonly mempool: Mempool<TestBody>;
  now = 0;
  /** The verified transactions that are not in a block yet, oldest first. */
  readonly unordered: { readonly txid: Txid; readonly at: number }[] = [];
  /** The transactions in the order of their timestamps. */
  readonly timestamped: TestBody[] = [];
  readonly stored: TestBody[] = [];
  /** The number of transactions that each sender may send, and has been charged for. */
  budget = { client: Number.POSITIVE_INFINITY, peer: Number.POSITIVE_INFINITY };
  readonly charged = new Map<number, number>();
  readonly bundles: { readonly at: number; readonly size: number }[] = [];
  readonly requested: Txid[] = [];
  readonly paused = new Set<PeerKey>();
  readonly blamed: PeerKey[] = [];
  /** The longest time between a timestamp and the end of its verification. */
  verificationMax = 0;
  onStep: (input: MempoolInput) => void = () => undefined;
  private readonly events: { readonly at: number; readonly run: () => void }[] = [];
  private readonly knownSenders = new Set<string>();
  private verifierFreeAt = 0;
  private created = 0;
  private height = 0;

  constructor(params: Partial<Params> = {}) {
    this.mempool = new Mempool({ ...defaultParams(4), ...params }, this.createPorts());
  }

  create(sender: number, { bytes = 200, isForged = false } = {}): TestTransaction {
    const [txid, key] = [toTxid(bytesOf(++this.created)), bytesOf(sender)];
    if (sender < UNKNOWN) this.knownSenders.add(bytesToKey(key));
    const metadata = { txid, sender: key, validUntil: Nanos.of(START + MINUTE), bytes };
    return { txid, sender: key, bytes, body: { metadata, sender, isForged } };
  }

  createMany(count: number, senderOf: (index: number) => number, options = {}): readonly TestTransaction[] {
    return Array.from({ length: count }, (_, index) => this.create(senderOf(index), options));
  }

  /** Returns an array that receives the statuses once the mempool responds. */
  submit(transactions: readonly TestTransaction[], client = "a"): readonly SubmitResult["status"][] {
    const statuses: SubmitResult["status"][] = [];
    this.mempool.submit(transactions, client, (results) => statuses.push(...results.map((it) => it.status)));
    return statuses;
  }

  /** Orders and executes up to `count` transactions that are at least `latency` old. Returns how many. */
  executeBlock(count: number, latency = 0): number {
    const due = this.unordered.findLastIndex((it) => this.now - it.at >= latency) + 1;
    const block = this.unordered.splice(0, Math.min(count, due));
    const height = Height.of(++this.height);
    this.mempool.ordered(height, block);
    this.mempool.executed(height);
    return block.length;
  }

  after(delay: number, run: () => void): void {
    const at = this.now + delay;
    this.events.splice(this.events.findLastIndex((it) => it.at <= at) + 1, 0, { at, run });
  }

  every(interval: number, run: () => void): void {
    this.after(interval, () => {
      run();
      this.every(interval, run);
    });
  }

  run(duration: number): void {
    const until = this.now + duration;
    while ((this.events[0]?.at ?? Number.POSITIVE_INFINITY) <= until) {
      const event = must(this.events.shift(), "the next event");
      this.now = event.at;
      event.run();
    }
    this.now = until;
  }

  private denialOf({ sender }: TestBody, source: "client" | "peer"): Denial | undefined {
    const used = this.charged.get(sender) ?? 0;
    return used < this.budget[source] ? undefined : { status: "rejected", code: "BUDGET_EXCEEDED" };
  }

  private charge(body: TestBody, source: "client" | "peer"): Charge | Denial {
    const add = (count: number) =>
      this.charged.set(body.sender, (this.charged.get(body.sender) ?? 0) + count);
    const denial = this.denialOf(body, source);
    if (denial === undefined) add(1);
    return denial ?? { status: "charged", refund: () => add(-1) };
  }

  private step(input: MempoolInput): void {
    for (const { transaction } of input.kind === "checked" ? input.bodies : [])
      if (transaction !== undefined) this.unordered.push({ txid: transaction.txid, at: this.now });
    this.onStep(input);
  }

  private createPorts(): MempoolPorts<TestBody> {
    const toNanos = (ms: number) => BigInt(Math.round(ms * Number(MILLISECOND)));
    return {
      now: () => Nanos.of(START + toNanos(this.now)),
      elapsed: () => toNanos(this.now),
      after: (delay, run) => this.after(Number(delay) / Number(MILLISECOND), run),
      step: (input) => this.step(input),
      accepts: (sender) => this.knownSenders.has(bytesToKey(sender)),
      verify: (bodies, onResults) => {
        this.timestamped.push(...bodies);
        this.verifierFreeAt = Math.max(this.verifierFreeAt, this.now) + VERIFY_MS * bodies.length;
        this.verificationMax = Math.max(this.verificationMax, this.verifierFreeAt - this.now);
        this.after(this.verifierFreeAt - this.now, () => onResults(bodies.map(verify)));
      },
      budgets: {
        check: (body) => this.denialOf(body, "client"),
        charge: (body, source) => this.charge(body, source),
      },
      storeBody: (body) => this.stored.push(body),
      whenDurable: (run) => this.after(SYNC_MS, run),
      gossip: ({ length }) => this.bundles.push({ at: this.now, size: length }),
      request: (_, txids) => this.requested.push(...txids),
      pause: (peer) => this.paused.add(peer),
      resume: (peer) => this.paused.delete(peer),
      invalid: (peer) => this.blamed.push(peer),
      trace: () => undefined,
    };
  }
}
