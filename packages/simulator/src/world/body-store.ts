/**
 * Runs the node's mempool on a simulated host. This file models only its surroundings: the time that
 * verification takes, paused streams, the block store and clients that retry.
 */
import {
  type IncomingTransaction,
  Mempool,
  type MempoolInput,
  type MempoolPorts,
  type Params,
  type PeerKey,
  type VerificationResult,
  type WalRecord,
} from "@touchmark/consensus";
import type { Height, Prng, Txid } from "@touchmark/core";
import { MILLIS, type SimTime, toDuration } from "./time.ts";
import type { SimTransaction, TransactionRegistry } from "./transactions.ts";

export interface BodyTiming {
  /** Minimum time to verify the format and signatures of a group of transactions. */
  readonly checkMin: SimTime;
  /** Maximum additional verification time. */
  readonly checkSpread: SimTime;
}

export interface BodyStorePorts
  extends Pick<MempoolPorts<SimTransaction>, "now" | "step" | "accepts" | "whenDurable"> {
  readonly pool: TransactionRegistry;
  readonly prng: Prng;
  elapsed(): SimTime;
  /** Runs after a delay, unless the host crashes first. */
  after(delay: SimTime, run: () => void): void;
  /** The transaction is about to get a timestamp (S-1). */
  arrived(txid: Txid): void;
  gossip(transaction: SimTransaction): void;
  request(peer: PeerKey, transaction: SimTransaction): void;
}

export type BodyOrigin = "bundle" | "fetched";

/** How long a client waits after "busy" before it submits the transaction again. */
const CLIENT_RETRY_AFTER = 200 * MILLIS;

function incoming(body: SimTransaction): IncomingTransaction<SimTransaction> {
  const { txid, sender, bytes } = body.metadata;
  return { txid, sender, bytes, body };
}

function verify({ isInvalid, metadata }: SimTransaction): VerificationResult {
  return isInvalid ? { metadata: undefined, code: "BAD_SIGNATURE" } : { metadata, code: undefined };
}

export class BodyStore {
  /** Replaced at each start of the host. */
  mempool: Mempool<SimTransaction>;
  private readonly params: Params;
  private readonly ports: BodyStorePorts;
  private readonly timing: BodyTiming;
  /** A planted fault sets this to false, so the replica learns of a body only after verification. */
  private readonly timestampsArrival: boolean;
  /** S-1: the bodies that wait in the streams of paused peers. */
  private readonly paused = new Map<PeerKey, SimTransaction[]>();
  private readonly retrying = new Set<SimTransaction>();
  /** The heights of delivered bodies, which stay available to peers that are catching up (Y-1). */
  private readonly inBlocks = new Map<SimTransaction, Height>();

  constructor(params: Params, ports: BodyStorePorts, timing: BodyTiming, timestampsArrival: boolean) {
    this.params = params;
    this.ports = ports;
    this.timing = timing;
    this.timestampsArrival = timestampsArrival;
    this.mempool = this.createMempool();
  }

  holds({ metadata }: SimTransaction): boolean {
    return this.mempool.bodyOf(metadata.txid) !== undefined;
  }

  /** Whether the body is queued, being verified or stored, or its client is about to retry. */
  expects(transaction: SimTransaction): boolean {
    return this.mempool.has(transaction.metadata.txid) || this.retrying.has(transaction);
  }

  serves(transaction: SimTransaction): boolean {
    return this.holds(transaction) || this.inBlocks.has(transaction);
  }

  /** Submits as a client that retries for as long as the transaction is valid. */
  submit(transaction: SimTransaction): void {
    const { ports, retrying } = this;
    this.mempool.submit([incoming(transaction)], "client", ([result]) => {
      if (result?.status !== "busy" || transaction.metadata.validUntil <= ports.now()) return;
      retrying.add(transaction);
      ports.after(CLIENT_RETRY_AFTER, () => {
        retrying.delete(transaction);
        this.submit(transaction);
      });
    });
  }

  receive(from: PeerKey, transaction: SimTransaction, origin: BodyOrigin): void {
    const stream = this.paused.get(from);
    if (origin === "fetched") this.mempool.receiveRequested(from, [incoming(transaction)]);
    else if (stream === undefined) this.mempool.receiveBundle(from, [incoming(transaction)]);
    else stream.push(transaction);
  }

  delivered(height: Height, transactions: readonly { readonly txid: Txid }[]): void {
    this.mempool.ordered(height, transactions);
    for (const { txid } of transactions) {
      const transaction = this.ports.pool.find(txid);
      if (transaction !== undefined) this.inBlocks.set(transaction, height);
    }
  }

  crash(): void {
    this.mempool = this.createMempool();
    this.paused.clear();
    this.retrying.clear();
  }

  /** Recovers the bodies in the WAL. The blocks above the recovered state were not durable. */
  restore(records: readonly WalRecord[], stateHeight: Height): void {
    for (const [transaction, height] of this.inBlocks)
      if (height > stateHeight) this.inBlocks.delete(transaction);
    for (const record of records) {
      const transaction = record.kind === "body" ? this.ports.pool.find(record.transaction.txid) : undefined;
      if (transaction === undefined) continue;
      this.mempool.restore(transaction.metadata.txid, transaction, transaction.metadata.bytes);
    }
  }

  private step(input: MempoolInput): void {
    const { step } = this.ports;
    if (this.timestampsArrival) step(input);
    else if (input.kind === "checked") {
      step({ kind: "arrived", refs: input.bodies.map(({ ref }) => ref) });
      step(input);
    }
  }

  private resume(peer: PeerKey): void {
    this.ports.after(0, () => {
      const stream = this.paused.get(peer) ?? [];
      this.paused.delete(peer);
      for (const transaction of stream) this.receive(peer, transaction, "bundle");
    });
  }

  private createMempool(): Mempool<SimTransaction> {
    const { ports, timing, paused } = this;
    const { now, accepts, whenDurable } = ports;
    return new Mempool<SimTransaction>(this.params, {
      now,
      accepts,
      whenDurable,
      // The model ledger has no storage budgets.
      budgets: { check: () => undefined, charge: () => ({ status: "charged", refund: () => undefined }) },
      elapsed: () => toDuration(ports.elapsed()),
      after: (delay, run) => ports.after(Number(delay), run),
      step: (input) => this.step(input),
      verify(bodies, onResults) {
        const sample = ports.prng.fraction();
        const delay = timing.checkMin + Math.ceil(timing.checkSpread * sample * sample * sample);
        ports.after(delay, () => onResults(bodies.map(verify)));
      },
      // The simulated WAL holds a body whenever it holds the replica's record of it.
      storeBody: () => undefined,
      gossip(bodies) {
        for (const body of bodies) ports.gossip(body);
      },
      request(peer, txids) {
        // A Byzantine lane can sight txids that do not exist.
        for (const body of txids.flatMap((txid) => ports.pool.find(txid) ?? [])) ports.request(peer, body);
      },
      pause: (peer) => paused.set(peer, paused.get(peer) ?? []),
      resume: (peer) => this.resume(peer),
      invalid: () => undefined,
      trace(txid, stage) {
        if (stage === "timestamped") ports.arrived(txid);
      },
    });
  }
}
