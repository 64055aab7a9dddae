import {
  type Block,
  batchDigest,
  blockHash,
  type Chain,
  type Cut,
  cutDigest,
  DEFAULT_SETTINGS,
  defaultParams,
  type ExecutionResult,
  type FinalityCertificate,
  isValidatorKey,
  type LaneBatch,
  type Message,
  type Params,
  type ReplicaEvent,
  roundRobin,
  type Tip,
  type ValidatorIndex,
  type ValidatorKey,
  type Vote,
} from "@touchmark/consensus";
import {
  bytesToKey,
  type Digest,
  Duration,
  Epoch,
  Height,
  must,
  Nanos,
  Prng,
  portableHasher,
  Seq,
  type Txid,
  toDigest,
  toTxid,
  utf8ToBytes,
  View,
  ZERO_DIGEST,
} from "@touchmark/core";
import { Checker } from "../../src/checker/checker.ts";
import {
  PROPERTY_NAMES,
  type ProgressBound,
  type PropertyName,
  type RunSetup,
  type Violation,
} from "../../src/checker/property.ts";
import type { RunEvent } from "../../src/world/events.ts";
import { createSender, type SenderKind } from "../../src/world/transactions.ts";

const START = 1_000_000_000_000n;
export const chain: Chain = { chainId: "checker-test", hasher: portableHasher };

/** The time this many milliseconds after genesis. */
export function ms(milliseconds: number): Nanos {
  return Nanos.of(START + BigInt(Math.round(milliseconds * 1e6)));
}

export function duration(milliseconds: number): Duration {
  return Duration.of(BigInt(milliseconds) * 1_000_000n);
}

export function digest(name: string): Digest {
  return portableHasher.sha256(utf8ToBytes(name));
}

export function txid(name: string): Txid {
  return toTxid(digest(`transaction ${name}`));
}

function keyOf(host: number): ValidatorKey {
  const key = new Uint8Array(32).fill(host + 1);
  return must(isValidatorKey(key) ? key : undefined, "key");
}

/** A fake signature: the public key followed by the message. */
function sign(publicKey: Uint8Array, message: Uint8Array): Uint8Array {
  return new Uint8Array([...toDigest(publicKey), ...toDigest(message)]);
}

function laterOf(a: Nanos, b: Nanos): Nanos {
  return a > b ? a : b;
}

export interface BatchOptions {
  readonly seq?: number;
  readonly prev?: Digest;
  /** Set to false to skip the automatic arrival events. */
  readonly arrives?: boolean;
  readonly at?: Nanos;
  /** Set to false to create a fork that later cuts do not include. */
  readonly isTip?: boolean;
}

/** Builds the signed batches of each host's lane. */
export class LaneWriter {
  private readonly keys: readonly ValidatorKey[];
  private readonly lanes: readonly LaneBatch[][];

  constructor(keys: readonly ValidatorKey[]) {
    this.keys = keys;
    this.lanes = keys.map(() => []);
  }

  /** Builds the lane's next batch. `sightings` maps transaction names to timestamps. */
  make(
    lane: number,
    head: Nanos,
    sightings: Readonly<Record<string, Nanos>> = {},
    options: BatchOptions = {},
  ): LaneBatch {
    const sent = must(this.lanes[lane], "lane");
    const key = must(this.keys[lane], "key");
    const before = sent.at(-1);
    const { seq = (before?.seq ?? 0) + 1, prev, isTip = true } = options;
    const body = {
      epoch: Epoch.of(0),
      lane: key,
      seq: Seq.of(seq),
      prev: prev ?? (before === undefined ? ZERO_DIGEST : batchDigest(chain, before)),
      head,
      sightings: Object.entries(sightings).map(([name, timestamp]) => ({ txid: txid(name), timestamp })),
    };
    const batch = { ...body, signature: sign(key, batchDigest(chain, body)) };
    if (isTip) sent.push(batch);
    return batch;
  }

  /** The tip at a sequence number, or at the newest batch. 0 is the start of the lane. */
  tipOf(lane: number, seq: number | undefined): Tip {
    const sent = must(this.lanes[lane], "lane");
    const batch = seq === undefined ? sent.at(-1) : sent.find((it) => it.seq === seq);
    if (batch === undefined) return { seq: Seq.of(0), digest: ZERO_DIGEST };
    return { seq: batch.seq, digest: batchDigest(chain, batch) };
  }
}

/** Distributes over the union, so that each kind keeps its own fields. */
type Bare<Event> = Event extends RunEvent ? Omit<Event, "at" | "host"> : never;

export interface BuildOptions {
  readonly n?: number;
  /** The Byzantine hosts. */
  readonly byzantine?: readonly number[];
  /** The number of joiners, numbered after the validators. */
  readonly joiners?: number;
  readonly params?: Partial<Params>;
  readonly healedAt?: Nanos;
  readonly delayMax?: Duration;
  readonly clockErrorMax?: Duration;
  readonly progress?: ProgressBound;
}

/** A transaction in a block. */
export type BlockEntry = readonly [name: string, time: Nanos, expired?: boolean];

export interface BlockOptions {
  readonly horizon: Nanos;
  readonly order?: readonly BlockEntry[];
  /** The tip of each lane, by sequence number. Defaults to the lane's newest batch. */
  readonly tips?: readonly number[];
  readonly joinerTips?: readonly number[];
  readonly epoch?: number;
  readonly timersUntil?: Nanos;
  /** The hosts that deliver the block. Defaults to all correct hosts. */
  readonly by?: readonly number[];
  readonly at?: Nanos;
}

/** Builds a run's event stream by hand. Host i is validator i, and all clocks are exact. */
export class RunBuilder {
  readonly setup: RunSetup;
  readonly events: RunEvent[] = [];
  readonly keys: readonly ValidatorKey[];
  readonly correct: readonly number[];
  readonly lanes: LaneWriter;
  private readonly heights: Block[] = [];
  private set: readonly number[];
  private endTime: Nanos = ms(0);

  constructor(options: BuildOptions = {}) {
    const {
      n = 4,
      byzantine = [],
      joiners = 0,
      params = {},
      healedAt,
      clockErrorMax = Duration.of(0n),
    } = options;
    const hosts = Array.from({ length: n + joiners }, (_, i) => i);
    this.keys = hosts.map(keyOf);
    this.correct = hosts.filter((i) => !byzantine.includes(i));
    this.lanes = new LaneWriter(this.keys);
    this.set = hosts.slice(0, n);
    this.setup = {
      electionAt: () => roundRobin,
      chain,
      params: { ...defaultParams(n), ...params },
      genesis: {
        digest: digest("genesis"),
        time: ms(0),
        stateRoot: digest("state"),
        validators: this.keys.slice(0, n),
      },
      validators: hosts.map((i) => ({ key: keyOf(i), correct: !byzantine.includes(i) })),
      verifier: {
        verify: ({ publicKey, message, signature }) =>
          bytesToKey(signature) === bytesToKey(sign(publicKey, message)),
        verifyBatch: () => new Uint8Array(0),
      },
      healedAt,
      clockErrorMax,
      ...(options.delayMax === undefined ? {} : { delayMax: options.delayMax }),
      ...(options.progress === undefined ? {} : { progress: options.progress }),
    };
    for (const i of hosts) this.start(i, i < n ? "genesis" : "joiner");
  }

  get blocks(): readonly Block[] {
    return this.heights;
  }

  push(at: Nanos, host: number, event: Bare<RunEvent>): this {
    if (at > this.endTime) this.endTime = at;
    // The compiler cannot tell that the spread preserves the union member.
    this.events.push({ at, host, ...event } as RunEvent);
    return this;
  }

  start(host: number, how: "genesis" | "restart" | "wiped" | "joiner", at = ms(0)): this {
    const correct = this.correct.includes(host);
    return this.push(at, host, { kind: "started", key: keyOf(host), correct, how });
  }

  crash(host: number, at: Nanos): this {
    return this.push(at, host, { kind: "crashed" });
  }

  halt(host: number): this {
    return this.push(this.endTime, host, { kind: "halted", diagnosis: "its WAL contradicts its peers" });
  }

  submit(name: string, options: { validUntil?: Nanos; bytes?: number; sender?: SenderKind } = {}): this {
    const { validUntil = ms(60_000), bytes = 200 } = options;
    const sender = createSender(new Prng(0), options.sender ?? "known", 0);
    return this.push(ms(0), -1, { kind: "submitted", txid: txid(name), sender, validUntil, bytes });
  }

  arrive(host: number, name: string, clock: Nanos, at = clock): this {
    return this.push(at, host, { kind: "arrived", txid: txid(name), clock });
  }

  replicaEvent(host: number, replicaEvent: ReplicaEvent, at = this.endTime): this {
    return this.push(at, host, { kind: "replicaEvent", replicaEvent });
  }

  send(host: number, message: Message, at = this.endTime): this {
    for (const to of this.keys.keys()) this.push(at, host, { kind: "sent", message, to });
    return this;
  }

  receive(host: number, message: Message, at = this.endTime): this {
    return this.push(at, host, { kind: "received", message, from: 0, rejection: undefined });
  }

  /** Records an arrival for each sighting, then broadcasts the batch. */
  batch(
    lane: number,
    head: Nanos,
    sightings: Readonly<Record<string, Nanos>> = {},
    options: BatchOptions = {},
  ): this {
    if (options.arrives !== false) {
      for (const [name, timestamp] of Object.entries(sightings)) this.arrive(lane, name, timestamp);
    }
    const batch = this.lanes.make(lane, head, sightings, options);
    return this.send(lane, { kind: "batch", batch }, options.at ?? head);
  }

  /** Sends the same sightings in every lane, with lane i running i ms later than lane 0. */
  batches(head: number, sightings: Readonly<Record<string, number>> = {}): this {
    for (const lane of this.set) {
      const timestamps = Object.entries(sightings).map(([name, timestamp]) => [name, ms(timestamp + lane)]);
      this.batch(lane, ms(head + lane), Object.fromEntries(timestamps));
    }
    return this;
  }

  /** Builds the next block without delivering it. */
  makeBlock(options: BlockOptions): Block {
    const before = this.heights.at(-1);
    const epoch = Epoch.of(options.epoch ?? before?.epoch ?? 0);
    const { genesis } = this.setup;
    const { horizon, order = [], tips = [], joinerTips = [] } = options;
    const joiners = joinerTips.map((seq, i) =>
      this.lanes.tipOf(this.keys.length - joinerTips.length + i, seq),
    );
    const cut: Cut = {
      height: Height.of(this.heights.length + 1),
      parent: before?.digest ?? genesis.digest,
      horizon,
      tips: [...this.set.map((lane, i) => this.lanes.tipOf(lane, tips[i])), ...joiners],
    };
    const transactions = order.map(([name, time, expired = false]) => ({ txid: txid(name), time, expired }));
    const blockDigest = cutDigest(chain, epoch, cut);
    const parentBlockHash = before?.blockHash ?? genesis.digest;
    const last = transactions.at(-1)?.time ?? horizon;
    return {
      epoch,
      height: cut.height,
      cut,
      digest: blockDigest,
      parentBlockHash,
      blockHash: blockHash(chain, epoch, blockDigest, parentBlockHash, transactions),
      horizon,
      timersUntil: options.timersUntil ?? laterOf(last, horizon),
      isCheckpoint: false,
      transactions,
    };
  }

  deliver(block: Block, host: number, at = block.horizon): this {
    return this.push(at, host, { kind: "delivered", block });
  }

  /** Builds the next block and delivers it. */
  block(options: BlockOptions): this {
    const block = this.makeBlock(options);
    this.heights.push(block);
    for (const host of options.by ?? this.correct)
      this.deliver(block, host, options.at ?? laterOf(block.horizon, this.endTime));
    return this;
  }

  /** Records the execution result of the last height on every correct host. */
  executed(overrides: Partial<ExecutionResult>): this {
    const executed: ExecutionResult = {
      height: Height.of(this.heights.length),
      stateRoot: digest("state"),
      nextTimerDue: undefined,
      nextValidators: undefined,
      nextSettings: DEFAULT_SETTINGS,
      joiners: [],
      suspends: false,
      suspended: [],
      admission: { accepts: () => true },
      ...overrides,
    };
    for (const host of this.correct) this.push(this.endTime, host, { kind: "executed", executed });
    return this;
  }

  /** Sets the validators of the next epoch. */
  changeSet(hosts: readonly number[]): this {
    this.set = hosts;
    return this;
  }

  finality(block: Block, change: Partial<FinalityCertificate> = {}): FinalityCertificate {
    const { epoch, height, digest: blockDigest, blockHash: hash } = block;
    const roots = {
      stateRoot: digest("state"),
      validatorsSince: epoch,
      nextValidatorsHash: digest("set"),
      liveHash: undefined,
    };
    return { epoch, height, digest: blockDigest, blockHash: hash, ...roots, signers: [], ...change };
  }

  final(host: number, finality: FinalityCertificate): this {
    return this.push(this.endTime, host, { kind: "final", height: finality.height, finality });
  }

  vote(kind: Vote["kind"], host: number, value: string, height = 1, view = 0): Message {
    return {
      kind,
      ...this.at(view),
      height: Height.of(height),
      digest: digest(value),
      ...this.by(host),
    };
  }

  at(view: number, epoch = 0): { readonly epoch: Epoch; readonly view: View } {
    return { epoch: Epoch.of(epoch), view: View.of(view) };
  }

  by(host: number): { readonly validator: ValidatorIndex; readonly signature: Uint8Array } {
    return { validator: host as ValidatorIndex, signature: new Uint8Array(64) };
  }

  /** These runs deliver blocks without any votes, so `voting` is checked only on request. */
  checker(names: readonly PropertyName[] = PROPERTY_NAMES.filter((it) => it !== "voting")): Checker {
    return new Checker(this.setup, names);
  }

  violations(names?: readonly PropertyName[], at = this.endTime): readonly Violation[] {
    const checker = this.checker(names);
    for (const event of this.events) checker.observe(event);
    return checker.finish({ at });
  }

  /** The names of the violated properties. */
  violated(at = this.endTime): readonly string[] {
    return [...new Set(this.violations(undefined, at).map((it) => it.property))];
  }
}

/** A valid run: four correct validators and one block with A and B. */
export function goodRun(options: BuildOptions = {}): RunBuilder {
  return new RunBuilder(options)
    .submit("A")
    .submit("B")
    .batches(30, { A: 10, B: 20 })
    .block({
      horizon: ms(31),
      order: [
        ["A", ms(11)],
        ["B", ms(21)],
      ],
    });
}
