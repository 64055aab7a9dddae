import {
  type ArchivedBlock,
  type Block,
  DEFAULT_SETTINGS,
  type FinalityCertificate,
  type PeerKey,
  type TransactionMetadata,
  type ValidatorKey,
  type WalEntry,
  type WalRecord,
} from "@touchmark/consensus";
import {
  bytesToKey,
  type Digest,
  Epoch,
  type Hasher,
  Nanos,
  type Txid,
  toDigest,
  toTxid,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import type { Clock } from "../../src/clock/clock.ts";
import type {
  ExecutedReport,
  ExecutorPort,
  MempoolPort,
  SpeculatedReport,
  WalPort,
} from "../../src/consensus/ports.ts";

const NANOS_PER_MS = 1_000_000n;

/** A monotonic clock, which is enough when all nodes run in one process. */
export const processClock: Clock = {
  now: () =>
    Nanos.of(
      BigInt(Math.round(performance.timeOrigin)) * NANOS_PER_MS + BigInt(Math.round(performance.now() * 1e6)),
    ),
};

/** An in-memory WAL. Records become durable in the next event loop iteration, and a crash loses the rest. */
export class MemoryWal implements WalPort {
  readonly durable: WalRecord[];
  readonly bodies: Uint8Array[] = [];
  private pending: WalRecord[] = [];
  private waiting: (() => void)[] = [];
  private base = 0;
  private isCrashed = false;

  constructor(records: readonly WalRecord[] = []) {
    this.durable = [...records];
  }

  append(record: WalRecord): number {
    this.pending.push(record);
    this.schedule();
    return this.base + this.durable.length + this.pending.length - 1;
  }

  readonly storeChunks = (): void => undefined;

  storeBody(bytes: Uint8Array): void {
    this.bodies.push(bytes);
  }

  whenDurable(run: () => void): void {
    this.waiting.push(run);
    this.schedule();
  }

  truncateBefore(position: number): void {
    this.durable.splice(0, position - this.base);
    this.base = Math.max(this.base, position);
  }

  crash(): void {
    this.isCrashed = true;
    this.pending = [];
    this.waiting = [];
  }

  private schedule(): void {
    if (this.waiting.length + this.pending.length > 1) return;
    setImmediate(() => {
      if (this.isCrashed) return;
      const { pending, waiting } = this;
      this.pending = [];
      this.waiting = [];
      this.durable.push(...pending);
      for (const run of waiting) run();
    });
  }
}

/** An executor whose state root is a hash of everything that it has executed. */
export class HashExecutor implements ExecutorPort {
  readonly roots: Digest[];
  onExecuted: (report: ExecutedReport) => void = () => undefined;
  onSpeculated: (report: SpeculatedReport) => void = () => undefined;
  private readonly validators: readonly ValidatorKey[];
  private readonly reports = new Map<number, ExecutedReport>();

  constructor(validators: readonly ValidatorKey[], genesisRoot: Digest) {
    this.validators = validators;
    this.roots = [genesisRoot];
  }

  get height(): number {
    return this.roots.length - 1;
  }

  /** Never prunes. */
  archiveBodies(): void {}

  allowPruning(): void {}

  execute(block: Block, bodies: readonly Uint8Array[]): void {
    setImmediate(() => this.run(block, bodies));
  }

  speculate({ height, blockHash }: Block, bodies: readonly Uint8Array[]): void {
    setImmediate(() => {
      if (height === this.roots.length)
        this.onSpeculated({ height, blockHash, stateRoot: this.nextRoot(blockHash, bodies) });
    });
  }

  private nextRoot(blockHash: Digest, bodies: readonly Uint8Array[]): Digest {
    return hashOf(nativeHasher, [this.roots.at(-1) ?? blockHash, blockHash, ...bodies]);
  }

  private run({ height, epoch, blockHash }: Block, bodies: readonly Uint8Array[]): void {
    if (height === this.roots.length) {
      this.roots.push(this.nextRoot(blockHash, bodies));
      const stateRoot = this.roots[height] ?? blockHash;
      const defaults = {
        nextTimerDue: undefined,
        nextValidators: undefined,
        nextSettings: DEFAULT_SETTINGS,
        joiners: [],
        suspends: false,
        suspended: [],
      };
      const { validators } = this;
      this.reports.set(height, {
        ...defaults,
        height,
        epoch: Epoch.of(epoch),
        stateRoot,
        validators,
        sendersChanged: false,
        writeMs: 0,
      });
    }
    const report = this.reports.get(height);
    if (report !== undefined) this.onExecuted(report);
  }

  adopt({ height }: FinalityCertificate): void {
    const report = this.reports.get(height);
    if (report !== undefined) setImmediate(() => this.onExecuted(report));
  }

  final(): void {}

  archive(_block: ArchivedBlock): void {}

  whenDurable(run: () => void): void {
    setImmediate(run);
  }

  readArchive(): Promise<readonly Uint8Array[]> {
    return Promise.resolve([]);
  }

  accepts(): boolean {
    return true;
  }
}

function hashOf(hasher: Hasher, parts: readonly Uint8Array[]): Digest {
  const bytes = Buffer.concat(parts);
  return toDigest(new Uint8Array(hasher.sha256(bytes)));
}

/** An in-memory mempool that does not verify transactions. */
export class FakeMempool implements MempoolPort {
  readonly stored = new Map<string, Uint8Array>();
  readonly released = new Set<string>();
  onFetch: (txids: readonly Txid[]) => void = () => undefined;

  restore(_records: readonly WalEntry[]): ReadonlySet<string> {
    return new Set();
  }

  bodyOf(txid: Txid): Uint8Array | undefined {
    return this.stored.get(bytesToKey(txid));
  }

  isWithinBudget(): boolean {
    return true;
  }

  fetch(txids: readonly Txid[], _from: readonly PeerKey[]): void {
    setImmediate(() => this.onFetch(txids));
  }

  release(txids: readonly Txid[]): void {
    for (const txid of txids) this.released.add(bytesToKey(txid));
  }

  dropped(_refs: readonly number[]): void {}
}

export function metadataOf(bytes: Uint8Array, validUntil: Nanos): TransactionMetadata {
  return {
    txid: toTxid(nativeHasher.sha256(bytes)),
    sender: new Uint8Array(32),
    validUntil,
    bytes: bytes.length,
  };
}
