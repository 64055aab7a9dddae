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
import type { Resources } from "./resources.ts";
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
  /** If the host models its threads, they replace `BodyTiming`. */
  readonly resources: Resources | undefined;
  elapsed(): SimTime;
  /** Runs after a delay, unless the host crashes first. */
  after(delay: SimTime, run: () => void): void;
  /** Returns a function that does nothing once the host has crashed. */
  unlessStopped(run: () => void): () => void;
  /** The transaction is about to get a timestamp (S-1). */
  arrived(txid: Txid): void;
  gossip(bodies: readonly SimTransaction[]): void;
  request(peer: PeerKey, bodies: readonly SimTransaction[]): void;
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
  /** S-1: the bundles that wait in the streams of paused peers. */
  private readonly paused = new Map<PeerKey, (readonly SimTransaction[])[]>();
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

  /** Submits as a client that retries for as long as the transactions are valid. */
  submit(transactions: readonly SimTransaction[]): void {
    const { ports, retrying } = this;
    this.mempool.submit(transactions.map(incoming), "client", (results) => {
      const busy = transactions.filter(
        (it, at) => results[at]?.status === "busy" && it.metadata.validUntil > ports.now(),
      );
      if (busy.length === 0) return;
      for (const it of busy) retrying.add(it);
      ports.after(CLIENT_RETRY_AFTER, () => {
        for (const it of busy) retrying.delete(it);
        this.submit(busy);
      });
    });
  }

  receive(from: PeerKey, bodies: readonly SimTransaction[], origin: BodyOrigin): void {
    const stream = this.paused.get(from);
    if (origin === "fetched") this.mempool.receiveRequested(from, bodies.map(incoming));
    else if (stream === undefined) this.mempool.receiveBundle(from, bodies.map(incoming));
    else stream.push(bodies);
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
    for (const [transaction, height] of this.inBlocks) {
      if (height > stateHeight) this.inBlocks.delete(transaction);
    }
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
      for (const bodies of stream) this.receive(peer, bodies, "bundle");
    });
  }

  private createMempool(): Mempool<SimTransaction> {
    const { ports, timing, paused } = this;
    const { now, accepts, whenDurable, resources } = ports;
    // Separate packets let a random fault lose or delay each body. A real node sends them together.
    const toBundles = (bodies: readonly SimTransaction[]) =>
      resources === undefined ? bodies.map((it) => [it]) : [bodies];
    const mempoolPorts: MempoolPorts<SimTransaction> = {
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
        const report = () => onResults(bodies.map(verify));
        if (resources === undefined) ports.after(delay, report);
        else resources.verifyTransfers(bodies.length, ports.unlessStopped(report));
      },
      // The simulated WAL holds a body whenever it holds the replica's record of it.
      storeBody: () => undefined,
      gossip(bodies) {
        for (const bundle of toBundles(bodies)) ports.gossip(bundle);
      },
      request(peer, txids) {
        // A Byzantine lane can sight txids that do not exist.
        const bodies = txids.flatMap((txid) => ports.pool.find(txid) ?? []);
        for (const bundle of toBundles(bodies)) ports.request(peer, bundle);
      },
      pause: (peer) => paused.set(peer, paused.get(peer) ?? []),
      resume: (peer) => this.resume(peer),
      invalid: () => undefined,
      trace(txid, stage) {
        if (stage === "timestamped") ports.arrived(txid);
      },
    };
    return new Mempool(this.params, mempoolPorts, resources?.verifiers.length);
  }
}
