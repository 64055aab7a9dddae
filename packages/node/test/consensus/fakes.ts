import type {
  ArchivedBlock,
  Block,
  DurableRecord,
  FinalityCertificate,
  LogRecord,
  PeerKey,
  TransactionFacts,
  ValidatorKey,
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
import type { ContentPort, ExecutedReport, ExecutorPort, LogPort } from "../../src/consensus/ports.ts";

const WALL = 1_000_000n;

/** The machine's time; monotonic is enough where all nodes are in one process. */
export const processClock: Clock = {
  now: () =>
    Nanos.of(BigInt(Math.round(performance.timeOrigin)) * WALL + BigInt(Math.round(performance.now() * 1e6))),
};

/** A log in memory that is durable a turn later; what isn't durable yet is lost in a crash. */
export class MemoryLog implements LogPort {
  readonly durable: DurableRecord[];
  private pending: DurableRecord[] = [];
  private waiting: (() => void)[] = [];
  private base = 0;
  private isCrashed = false;

  constructor(found: readonly DurableRecord[] = []) {
    this.durable = [...found];
  }

  append(record: DurableRecord): number {
    this.pending.push(record);
    this.schedule();
    return this.base + this.durable.length + this.pending.length - 1;
  }

  whenDurable(run: () => void): void {
    this.waiting.push(run);
    this.schedule();
  }

  truncateBefore(place: number): void {
    this.durable.splice(0, place - this.base);
    this.base = Math.max(this.base, place);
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

/** A state that is the hash of everything executed. */
export class HashExecutor implements ExecutorPort {
  readonly roots: Digest[];
  onExecuted: (report: ExecutedReport) => void = () => undefined;
  private readonly validators: readonly ValidatorKey[];
  private readonly answers = new Map<number, ExecutedReport>();

  constructor(validators: readonly ValidatorKey[], genesisRoot: Digest) {
    this.validators = validators;
    this.roots = [genesisRoot];
  }

  get height(): number {
    return this.roots.length - 1;
  }

  /** It keeps every height. */
  settled(): void {}

  execute(block: Block, contents: readonly Uint8Array[]): void {
    setImmediate(() => this.run(block, contents));
  }

  private run({ height, epoch, blockHash }: Block, contents: readonly Uint8Array[]): void {
    if (height === this.roots.length) {
      const parts = [this.roots[height - 1] ?? blockHash, blockHash, ...contents];
      this.roots.push(hashOf(nativeHasher, parts));
      const stateRoot = this.roots[height] ?? blockHash;
      const nothing = {
        nextTimerDue: undefined,
        nextValidators: undefined,
        joiners: [],
        suspends: false,
        suspended: [],
      };
      const { validators } = this;
      this.answers.set(height, {
        ...nothing,
        height,
        epoch: Epoch.of(epoch),
        stateRoot,
        validators,
        sendersChanged: false,
        writeMs: 0,
      });
    }
    const answer = this.answers.get(height);
    if (answer !== undefined) this.onExecuted(answer);
  }

  adopt({ height }: FinalityCertificate): void {
    const answer = this.answers.get(height);
    if (answer !== undefined) setImmediate(() => this.onExecuted(answer));
  }

  final(): void {}

  archive(_block: ArchivedBlock): void {}

  whenDurable(run: () => void): void {
    setImmediate(run);
  }

  answer(): Promise<readonly Uint8Array[]> {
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

/** Contents without verification: what is given to one is given to all of them at once. */
export class MemoryContent implements ContentPort {
  readonly held = new Map<string, Uint8Array>();
  readonly released = new Set<string>();
  onFetch: (txids: readonly Txid[]) => void = () => undefined;

  restore(_records: readonly LogRecord[]): ReadonlySet<string> {
    return new Set();
  }

  contentOf(txid: Txid): Uint8Array | undefined {
    return this.held.get(bytesToKey(txid));
  }

  fetch(txids: readonly Txid[], _from: readonly PeerKey[]): void {
    setImmediate(() => this.onFetch(txids));
  }

  release(txids: readonly Txid[]): void {
    for (const txid of txids) this.released.add(bytesToKey(txid));
  }

  dropped(_refs: readonly number[]): void {}
}

export function factsOf(bytes: Uint8Array, validUntil: Nanos): TransactionFacts {
  return {
    txid: toTxid(nativeHasher.sha256(bytes)),
    sender: new Uint8Array(32),
    validUntil,
    bytes: bytes.length,
  };
}
