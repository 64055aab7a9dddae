/** A validator's real mempool, consensus loop, WAL and executor on one thread, with storage in memory. */

import {
  defaultParams,
  laneBatch,
  type PeerKey,
  type ValidatorKey,
  type VerificationResult,
} from "@touchmark/consensus";
import { encode, equalBytes, MILLISECOND, must, Nanos, type Signer } from "@touchmark/core";
import type { Clock } from "@touchmark/node/clock/clock";
import { ConsensusLoop } from "@touchmark/node/consensus/loop";
import type { ExecutorPort, LoopListener } from "@touchmark/node/consensus/ports";
import { BlockExecutor } from "@touchmark/node/execution/block-executor";
import { laneHeaderOf } from "@touchmark/node/execution/lane-history";
import { pruningOf } from "@touchmark/node/execution/pruner";
import { SenderCache } from "@touchmark/node/execution/sender-cache";
import { NodeMempool } from "@touchmark/node/mempool/node-mempool";
import type { BufferedWrites, DurableStore } from "@touchmark/node/storage/buffered-store";
import type { DiskFile, OpenMode } from "@touchmark/node/storage/disk";
import { Wal } from "@touchmark/node/storage/wal/wal";
import { transactionVerifierOf } from "@touchmark/node/verify/verify-transaction";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { budgetLevel, MemoryStore, refundedBytes, toMetadata, viewOf, type Write } from "@touchmark/state";
import { flushedWrites } from "../../../packages/node/test/storage/flushed-writes.ts";
import { SimulatedDisk } from "../../../packages/node/test/storage/simulated-disk.ts";
import { count } from "../../../packages/state/test/costs/work-counts.ts";

export const PARAMS = defaultParams(4);
const LINK_DELAY_MS = 1;
/** The simulated disk copies a file on each write, so small files are faster. */
const SEGMENT_BYTES = 64 * 1024;

export const clock: Clock = { now: () => Nanos.of(BigInt(Date.now()) * MILLISECOND) };

const ignore = (): void => undefined;

function unexpected(...details: readonly unknown[]): never {
  throw new Error("a network without faults must not make this call", { cause: details });
}

class CountedDatabase extends MemoryStore implements DurableStore {
  readonly path = "/chain";
  readonly isWriting = false;
  readonly finishWrite = ignore;

  override get(key: Uint8Array): Uint8Array | undefined {
    count("Database reads");
    const value = super.get(key);
    if (value === undefined) count("Database reads, absent keys");
    return value;
  }

  startWrite(unbuffered: readonly Write[], _syncFirst: readonly string[], buffered?: BufferedWrites): void {
    const batch = flushedWrites(unbuffered, buffered);
    count("Database writes", batch.length);
    for (const { key, value } of batch) count("Database writes, bytes", key.length + (value?.length ?? 0));
    this.write(batch);
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}

class CountedDisk extends SimulatedDisk {
  override open(path: string, mode: OpenMode): DiskFile {
    const file = super.open(path, mode);
    return {
      ...file,
      write(bytes, position) {
        if (/\b(?:blocks|lanes)\b/.test(path)) count("Block history, bytes", bytes.length);
        file.write(bytes, position);
      },
    };
  }
}

export class CountedValidator {
  readonly mempool: NodeMempool;
  readonly loop: ConsensusLoop;
  readonly executor: BlockExecutor;
  private readonly key: ValidatorKey;
  private readonly senders: SenderCache;
  private readonly all: readonly CountedValidator[];

  /** `all` must hold the four validators before any of them starts. */
  static async open(genesis: Uint8Array, signer: Signer, all: readonly CountedValidator[]) {
    const [database, disk] = [new CountedDatabase(), new CountedDisk()];
    const files = { segmentBytes: SEGMENT_BYTES, sync: true, ...pruningOf(0, false, PARAMS.retainedHeights) };
    // Without a cache, each block reads and writes its tree pages, as it does on a large state.
    const options = { ...files, path: database.path, genesis, treeCacheBytes: 0 };
    const executor = await BlockExecutor.open(nodeLedger, options, { database, disk });
    const { chain } = executor.start;
    const wal = await Wal.open({
      path: "/wal",
      chain,
      disk,
      segmentBytes: SEGMENT_BYTES,
      onFailure: unexpected,
    });
    return new CountedValidator(executor, wal, signer, all);
  }

  private constructor(executor: BlockExecutor, wal: Wal, signer: Signer, all: readonly CountedValidator[]) {
    const { chain, genesis } = executor.start;
    this.executor = executor;
    this.all = all;
    this.key = must(
      genesis.validators.find((it) => equalBytes(it, signer.publicKey)),
      "a validator",
    );
    this.senders = new SenderCache(viewOf(executor.store.state.store));
    this.mempool = this.createMempool(wal);
    const { core } = this.mempool;
    this.loop = new ConsensusLoop({ chain, params: PARAMS, genesis, signer }, this.key, {
      clock,
      wal,
      executor: this.executorPort(),
      mempool: {
        restore: () => new Set(),
        bodyOf: (txid) => core.bodyOf(txid),
        isWithinBudget: (txid) => core.isWithinBudget(txid),
        fetch: unexpected,
        release: (txids) => core.release(txids),
        dropped: (refs) => core.dropped(refs),
      },
      peers: { send: (to, bytes) => this.send(to, bytes, (peer) => peer.loop.receive(this.key, bytes)) },
      verifier: chain.verifier,
      verifierPool: { verifyMessage: unexpected },
      listener: this.listener(),
    });
  }

  private send(to: PeerKey, bytes: Uint8Array, receive: (peer: CountedValidator) => void): void {
    const peer = must(
      this.all.find((it) => equalBytes(it.key, to)),
      "a peer",
    );
    count("Messages");
    count("Messages, bytes", bytes.length);
    setTimeout(() => receive(peer), LINK_DELAY_MS);
  }

  private listener(): LoopListener {
    const { core } = this.mempool;
    return {
      ...{ event: ignore, pong: ignore, sighted: ignore },
      ...{ rejected: unexpected, fault: unexpected, evidence: unexpected },
      ...{ signerFailed: unexpected, halted: unexpected },
      sent: (kind, recipients) => count(`Messages: ${kind}`, recipients),
      delivered: (block) => core.ordered(block.height, block.transactions),
      executed: (report) => core.executed(report.height),
      final: () => count("Blocks"),
    };
  }

  private createMempool(wal: Wal): NodeMempool {
    const { start, store } = this.executor;
    const { chainId, hasher } = start.chain;
    const verify = (body: Uint8Array): VerificationResult => {
      const result = transactionVerifierOf(nodeLedger, chainId)(body);
      return typeof result === "string"
        ? unexpected(result)
        : { metadata: toMetadata(result), code: undefined };
    };
    return new NodeMempool({
      registry: nodeLedger.registry,
      ...{ chainId, params: PARAMS, hasher, clock, wal },
      verifier: {
        size: 1,
        verifyInline: () => undefined,
        verifyTransactions: (bodies) => Promise.resolve(bodies.map(verify)),
      },
      peers: {
        ...{ request: unexpected, pause: unexpected, resume: unexpected, fault: unexpected },
        others: start.genesis.validators.filter((it) => it !== this.key),
        send: (to, frame) => {
          count("Messages: bodies");
          this.send(to, frame, (peer) => peer.mempool.receiveBundle(this.key, frame));
        },
      },
      blocks: { bodyOf: (txid) => store.coveredBody(txid) },
      stages: { begin: ignore, passed: ignore, forget: ignore },
      ledger: {
        allowanceOf: (sender) => this.senders.allowanceOf(sender),
        refundedBytes: (budget) => refundedBytes(viewOf(store.state.store), budget),
        budgetLevel: (budget) => budgetLevel(viewOf(store.state.store), budget, clock.now()),
      },
      step: (input) => this.loop.step(input),
      isReplicaRunning: () => this.loop.isRunning,
    });
  }

  /** Like the executor thread, this handles requests later and in order. */
  private executorPort(): ExecutorPort {
    const { executor, senders } = this;
    const { store } = executor;
    return {
      ...{ adopt: unexpected, archiveBodies: unexpected, readArchive: unexpected },
      execute: (block, bodies) =>
        setImmediate(() => {
          const { outcome, admissionChanges } = executor.execute(block, bodies, block.isCheckpoint);
          senders.invalidate(admissionChanges);
          this.loop.executed({ ...outcome, sendersChanged: admissionChanges.length > 0, writeMs: 0 });
        }),
      speculate: (block, bodies) =>
        setImmediate(() => {
          const { height, blockHash } = block;
          const stateRoot = executor.speculate(block, bodies);
          if (stateRoot !== undefined) this.loop.step({ kind: "speculated", height, blockHash, stateRoot });
        }),
      final: (_, finality) => setImmediate(() => store.storeFinality(finality)),
      archive(block) {
        const batches = block.batches.map((it) => encode(laneBatch, it));
        setImmediate(() => store.archive(laneHeaderOf(block), batches));
      },
      allowPruning: ignore,
      whenDurable: (run) => setImmediate(run),
      accepts: (sender) => senders.allowanceOf(sender) !== undefined,
    };
  }
}
