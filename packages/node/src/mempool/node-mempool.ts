/**
 * N-61: runs the mempool on a real clock, WAL and network, and handles its wire formats. A "body" is a
 * transaction's signed bytes, and a "bundle" is a list of bodies sent to a peer.
 */
import {
  type IncomingTransaction,
  Mempool,
  type MempoolInput,
  type MempoolPorts,
  type Params,
  type PeerKey,
  type SubmitResult,
  type VerificationResult,
  type WalEntry,
} from "@touchmark/consensus";
import {
  bytesToKey,
  decode,
  encode,
  type Hasher,
  isRejection,
  MILLISECOND,
  type Txid,
  toTxid,
} from "@touchmark/core";
import { type Registry, senderOf, transactionPrefix } from "@touchmark/engine";
import type { Clock } from "../clock/clock.ts";
import {
  type BlockBodies,
  type BodyWal,
  bodiesRequest,
  bundle,
  type HashedTransaction,
  type MempoolPeers,
  type StageTracker,
  type TransactionVerifier,
} from "./ports.ts";
import { type BudgetLedger, SenderBudgets } from "./sender-budgets.ts";

export interface NodeMempoolOptions {
  readonly chainId: string;
  readonly registry: Registry;
  readonly params: Params;
  readonly hasher: Hasher;
  readonly clock: Clock;
  readonly wal: BodyWal;
  readonly verifier: TransactionVerifier;
  readonly peers: MempoolPeers;
  readonly blocks: BlockBodies;
  readonly stages: StageTracker;
  readonly ledger: BudgetLedger;
  /** Passes an input to the replica and performs the resulting effects. */
  step(input: MempoolInput): void;
  /** False once the replica has stopped or halted. It then ignores its inputs. */
  isReplicaRunning(): boolean;
}

/** N-56: the codes that count against a peer. It may run a newer version or be ahead, so no others do. */
const PENALISED_CODES: ReadonlySet<string> = new Set(["BAD_SIGNATURE", "WRONG_CHAIN"]);
/** Maximum size of a response to a request for bodies. */
const RESPONSE_BYTES_MAX = 4 * 1024 * 1024;

export class NodeMempool {
  /** The replica's effects and events go directly to this. */
  readonly core: Mempool<Uint8Array>;
  private readonly options: NodeMempoolOptions;
  private readonly chainPrefix: Uint8Array;
  private isStopped = false;
  /** False while results are being processed, so that a chain of inline checks cannot block the event loop. */
  private mayVerifyInline = false;

  constructor(options: NodeMempoolOptions) {
    this.options = options;
    this.chainPrefix = transactionPrefix(options.chainId);
    this.core = new Mempool(options.params, this.createPorts(), options.verifier.size);
  }

  stop(): void {
    this.isStopped = true;
  }

  /**
   * Loads the bodies that the WAL records refer to, and returns the keys of those that are missing. A record
   * can outlive a body that is no longer needed, such as an expired one. The WAL itself detects lost bodies
   * (N-31).
   */
  restore(records: readonly WalEntry[], recovered: ReadonlyMap<string, Uint8Array>): ReadonlySet<string> {
    const missing = new Set<string>();
    for (const record of records) {
      if (record.kind !== "body") continue;
      const { txid } = record.transaction;
      const key = bytesToKey(txid);
      const bytes = recovered.get(key) ?? this.options.blocks.bodyOf(txid);
      if (bytes === undefined) missing.add(key);
      else this.core.restore(txid, bytes, bytes.length);
    }
    return missing;
  }

  /** Submits the transactions that the follower `from` forwarded (N-67), or else this node's own. */
  submit(transactions: readonly Uint8Array[], from?: PeerKey): Promise<readonly SubmitResult[]> {
    const hashed = transactions.map((bytes) => ({ bytes, txid: this.txidOf(bytes) }));
    return this.submitHashed(hashed, from === undefined ? "" : bytesToKey(from));
  }

  /** Submits a client's transactions. Clients with different names take turns (N-410). */
  submitHashed(transactions: readonly HashedTransaction[], client: string): Promise<readonly SubmitResult[]> {
    const incoming = transactions.map(({ bytes, txid }) => this.readHeader(bytes, txid));
    return new Promise((resolve) => this.core.submit(incoming, client, (it) => resolve(this.confirm(it))));
  }

  /** N-412: a stopped replica writes no record for a body, and a restart discards a body without one. */
  private confirm(results: readonly SubmitResult[]): readonly SubmitResult[] {
    if (this.options.isReplicaRunning()) return results;
    return results.map((it) => (it.status === "received" ? { status: "busy" } : it));
  }

  /** S-2 (c): handles a frame of the content stream. Returns false if it is not a valid bundle. */
  receiveBundle(from: PeerKey, frame: Uint8Array): boolean {
    const bodies = decode(bundle, frame);
    if (isRejection(bodies)) return false;
    this.core.receiveBundle(from, this.readHeaders(from, bodies));
    return true;
  }

  /** N-423: receives the bodies of a final block. Their senders may be unknown to this node's state. */
  receiveFinal(from: PeerKey, bodies: readonly Uint8Array[]): void {
    this.core.receiveRequested(from, this.readHeaders(from, bodies));
  }

  /** S-2 (d): serves a peer's request for bodies. Returns undefined if the request is malformed. */
  serveBodies(body: Uint8Array): Uint8Array | undefined {
    const txids = decode(bodiesRequest, body);
    if (isRejection(txids)) return undefined;
    const bodies: Uint8Array[] = [];
    let size = 0;
    for (const txid of txids) {
      const bytes = this.bodyOf(txid) ?? this.options.blocks.bodyOf(txid);
      if (bytes === undefined) continue;
      size += bytes.length;
      if (size > RESPONSE_BYTES_MAX) break;
      bodies.push(bytes);
    }
    return encode(bundle, bodies);
  }

  bodyOf(txid: Txid): Uint8Array | undefined {
    return this.core.bodyOf(txid);
  }

  private async request(peer: PeerKey, txids: readonly Txid[]): Promise<void> {
    const { peers } = this.options;
    // Failures are ignored: the replica retries with the next peer.
    const response = await peers.request(peer, encode(bodiesRequest, txids)).catch(() => undefined);
    if (response === undefined) return;
    const bodies = decode(bundle, response);
    if (isRejection(bodies)) {
      peers.fault(peer, "MALFORMED");
      return;
    }
    const wanted = new Set(txids.map(bytesToKey));
    const requested = this.readHeaders(peer, bodies).filter(({ txid }) => wanted.has(bytesToKey(txid)));
    this.core.receiveRequested(peer, requested);
  }

  private txidOf(bytes: Uint8Array): Txid {
    return toTxid(this.options.hasher.sha256(bytes));
  }

  /** Returns a rejection code if the bytes cannot be a transaction of this chain. */
  private readHeader(body: Uint8Array, txid: Txid): IncomingTransaction<Uint8Array> | string {
    if (body.length > this.options.params.transactionBytesMax) return "TRANSACTION_TOO_LONG";
    const sender = senderOf(this.chainPrefix, body);
    return sender === undefined ? "NO_TRANSACTION" : { txid, sender, bytes: body.length, body };
  }

  private readHeaders(from: PeerKey, bodies: readonly Uint8Array[]): IncomingTransaction<Uint8Array>[] {
    const transactions: IncomingTransaction<Uint8Array>[] = [];
    for (const body of bodies) {
      const transaction = this.readHeader(body, this.txidOf(body));
      if (typeof transaction === "string") this.options.peers.fault(from, "TRANSACTION");
      else transactions.push(transaction);
    }
    return transactions;
  }

  private after(delay: bigint, run: () => void): void {
    const runUnlessStopped = (): void => {
      if (this.isStopped) return;
      this.mayVerifyInline = true;
      run();
      this.mayVerifyInline = false;
    };
    if (delay === 0n) setImmediate(runUnlessStopped);
    else setTimeout(runUnlessStopped, Number(delay / MILLISECOND) + 1).unref();
  }

  private async verify(
    bodies: readonly Uint8Array[],
    onResults: (results: readonly VerificationResult[]) => void,
  ): Promise<void> {
    const { verifier } = this.options;
    const inline = this.mayVerifyInline ? verifier.verifyInline(bodies) : undefined;
    const results = await (inline === undefined
      ? verifier.verifyTransactions(bodies)
      : Promise.resolve(inline));
    if (!this.isStopped) onResults(results);
  }

  private createPorts(): MempoolPorts<Uint8Array> {
    const { chainId, registry, params, clock, wal, peers, stages, ledger, step } = this.options;
    const clocks = { now: () => clock.now(), elapsed: () => process.hrtime.bigint() };
    return {
      ...clocks,
      step,
      accepts: (sender) => ledger.allowanceOf(sender) !== undefined,
      budgets: new SenderBudgets({ chainId, registry, params, ledger, ...clocks }),
      after: (delay, run) => this.after(delay, run),
      verify: (bodies, onResults) => void this.verify(bodies, onResults),
      storeBody: (body) => wal.storeBody(body),
      // A batch or a vote soon causes a write. Another one would delay it.
      whenDurable: (run) => wal.afterNextWrite(run),
      gossip(bodies) {
        const frame = encode(bundle, bodies);
        for (const peer of peers.others) peers.send(peer, frame);
      },
      request: (peer, txids) => void this.request(peer, txids),
      pause: (peer) => peers.pause(peer),
      resume: (peer) => peers.resume(peer),
      invalid(peer, code) {
        if (PENALISED_CODES.has(code)) peers.fault(peer, "TRANSACTION");
      },
      trace(txid, stage) {
        if (stage === "queued") stages.begin(txid);
        else if (stage === "removed") stages.forget(txid);
        else stages.passed(txid, stage === "timestamped" ? "arrive" : "verify");
      },
    };
  }
}
