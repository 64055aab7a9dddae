/**
 * A random walk sends valid and invalid transactions to all modules through the real engine. After every
 * block it checks the invariants.
 *
 * The seed determines everything: operations, senders, times, block boundaries, engine restarts, the cache
 * size and the timer limit per block.
 */

import {
  AssertionFailed,
  addNanos,
  bytesToHex,
  DAY,
  Duration,
  Epoch,
  encode,
  Height,
  HOUR,
  isRejection,
  MINUTE,
  must,
  Nanos,
  Prng,
  SECOND,
  type Txid,
} from "@touchmark/core";
import {
  type AppliedBlock,
  type BlockInput,
  ChangeList,
  decodeTransaction,
  type Envelope,
  entrySalt,
  envelopeSchema,
  type GenesisBody,
  type Named,
  positionOf,
  proposals,
  type Receipt,
  type Registry,
  type Role,
  readValidatorSet,
  StateTree,
  type Transaction,
  valueHashOf,
} from "@touchmark/engine";
import { allEntries, DecodedStore } from "@touchmark/engine/testing";
import { catalog } from "../../src/records/all.ts";
import { channelGenesisOf } from "../support/channel-genesis.ts";
import { genesisBodyOf } from "../support/genesis.ts";
import { cachedInitialState, chainOf } from "../support/ledger.ts";
import { type EngineSettings, MerkleLedger } from "../support/merkle-ledger.ts";
import { digestOf } from "../support/parties.ts";
import { type Coverage, noteBlock, noteRefused, noteTaken } from "../support/transition-table.ts";
import { DigitalThreadChecker } from "./digital-threads.ts";
import { disputeStepOf } from "./dispute-steps.ts";
import { drawTransaction, PRELUDE, repeatFlood } from "./generator.ts";
import { type Violation, violationsNamed, violationsOf } from "./invariants.ts";
import { lifecycleViolations } from "./lifecycles.ts";
import { tryMalformed } from "./malformed.ts";
import { mayBeAltered } from "./mutations.ts";
import { NO_PLANTED_FAULT, type PlantedFault } from "./planted-faults/planting.ts";
import { secretAt } from "./secrets.ts";
import { FOCUSED, type Focus, isChannelWalk } from "./themes/all.ts";
import { VoteChecker } from "./votes.ts";
import { isSame, World } from "./world.ts";

interface LedgerSettings extends EngineSettings {
  readonly genesis: Partial<GenesisBody>;
}

/** A transaction with its consensus timestamp. */
interface OrderedTransaction {
  readonly txid: Txid;
  readonly time: Nanos;
  readonly bytes: Uint8Array;
}

export interface WalkOptions {
  readonly ops: number;
  /** Replaces the seed's theme with the operations of one module and those that it depends on. */
  readonly focus?: Focus | undefined;
  readonly plantedFault?: PlantedFault | undefined;
  /** L-12: overrides the cache size drawn from the seed. */
  readonly cacheSize?: number;
  /** Records the blocks instead of checking them. */
  readonly recorder?: Recorder;
}

/** Collects blocks for other tests to replay. The genesis is fixed and does not depend on the seed. */
export interface Recorder {
  readonly genesis: Partial<GenesisBody>;
  readonly blocks: number;
  readonly focus?: Focus;
  /** The maximum gap between transactions or blocks. Undefined uses the walk's normal gaps. */
  readonly maxStep: Nanos | undefined;
  onBlock(block: BlockInput, applied: AppliedBlock): void;
}

export interface WalkResult {
  readonly seed: number;
  readonly ops: number;
  readonly blocks: number;
  readonly transactions: number;
  readonly timers: number;
  readonly coverage: Coverage;
  /** The violations after the first block that had any. */
  readonly violations: readonly Violation[];
  /** The state root after the last block. */
  readonly root: string;
}

/** The coverage table's row for corrupted transaction bytes. */
export const MALFORMED = "(malformed)";

/** Blocks between full recomputations of the state root. */
const FRESH_ROOT_EVERY = 20;
const REPLAY_CANDIDATES = 40;

/** Gaps between blocks. A walk alternates between busy and idle periods. */
const BUSY_STEPS: readonly bigint[] = [1n, SECOND, SECOND, MINUTE, 10n * MINUTE, HOUR, 2n * HOUR];
const IDLE_STEPS: readonly bigint[] = [HOUR, 6n * HOUR, DAY, DAY, 3n * DAY, 10n * DAY];
const PERIOD_CHANGE_CHANCE = 0.08;

export const SELF_REGISTRATION = { number: 6, value: { kind: "number", value: 1 } } as const;
export const SMALL_QUOTAS = [
  { number: 4, value: { kind: "number", value: 100 } },
  { number: 5, value: { kind: "number", value: 6 } },
  { number: 7, value: { kind: "number", value: 100 } },
] as const;

/** Lowered so that participants can afford to report a seal. */
export const REPORT_BOND = { number: 122, value: { kind: "number", value: 3 } } as const;

/** Lowered so that makers can afford to answer a claim. */
export const WARRANTY_FEE = { number: 244, value: { kind: "number", value: 3 } } as const;

/** Roles added to the standard test genesis so that every module can be exercised. */
const EXTRA_ROLES: Readonly<Record<string, readonly Role[]>> = {
  Aud: ["sealVerifier"],
  Ivo: ["sealVerifier"],
  Moe: ["carrier"],
  Cy: ["financier"],
  Ben: ["financier"],
  // Spare arbiters, so that orders can still be placed after some are suspended or removed.
  Std: ["arbiter"],
  Sue: ["arbiter"],
  Max: ["arbiter"],
};

function genesisParticipants(): Pick<GenesisBody, "participants" | "arbiters"> {
  const participants = genesisBodyOf().participants.map((it) => ({
    ...it,
    roles: [...it.roles, ...(EXTRA_ROLES[it.name ?? ""] ?? [])],
  }));
  const arbiters = participants.filter((it) => it.roles.includes("arbiter")).map((it) => it.key);
  return { participants, arbiters };
}

export function settingsOf(seed: number, { registry, createEngine }: PlantedFault): LedgerSettings {
  const prng = new Prng(seed).fork("settings");
  const parameters = [
    REPORT_BOND,
    WARRANTY_FEE,
    ...(prng.chance(0.8) ? [SELF_REGISTRATION] : []),
    ...(prng.chance(0.6) ? SMALL_QUOTAS : []),
  ];
  const cacheSize = prng.pick([undefined, undefined, 0, 10, 200]);
  const blockTimersMax = prng.pick([undefined, undefined, undefined, undefined, 2, 1, 0]);
  return {
    genesis: { ...genesisParticipants(), parameters, ...(isChannelWalk(seed) && channelGenesisOf()) },
    registry,
    createEngine,
    cacheSize,
    blockTimersMax,
  };
}

/** Reports a failed engine assertion, which would halt a node, as a violation. */
export function catchAssertion(run: () => readonly Violation[]): readonly Violation[] {
  try {
    return run();
  } catch (error) {
    if (!(error instanceof AssertionFailed)) throw error;
    return violationsNamed("assertion", [error.stack ?? error.message]);
  }
}

class Walk {
  readonly coverage: Coverage = new Map();
  private readonly registry: Registry;
  private readonly recorder: Recorder | undefined;
  private readonly prng: Prng;
  private readonly ledger: MerkleLedger<DecodedStore>;
  private readonly envelope: ReturnType<typeof envelopeSchema>;
  private readonly world: World;
  private readonly votes: VoteChecker;
  private readonly threads: DigitalThreadChecker;
  private now: Nanos;
  private epoch = 0;
  private ops = 0;
  private transactions = 0;
  private timers = 0;
  private prelude = 0;
  private isBusy = true;
  /** The last transaction, unless it was itself a repeated flood. */
  private flood: Envelope | undefined;
  /** Recent transactions, for replay attempts. */
  private readonly sent: OrderedTransaction[] = [];
  /** L-4: the sender and timestamp of every successful transaction. */
  private readonly succeeded = new Set<string>();
  private readonly pendingViolations: Violation[] = [];

  constructor(seed: number, { plantedFault = NO_PLANTED_FAULT, cacheSize, recorder, focus }: WalkOptions) {
    this.registry = plantedFault.registry;
    this.recorder = recorder;
    const drawn = settingsOf(seed, plantedFault);
    const settings = {
      ...drawn,
      ...(cacheSize === undefined ? {} : { cacheSize }),
      ...(recorder === undefined ? {} : { genesis: recorder.genesis, blockTimersMax: undefined }),
    };
    this.prng = new Prng(seed).fork("walk");
    const { chainId, writes, time: now } = cachedInitialState(settings.genesis);
    const [store, chain] = [new DecodedStore(), chainOf(chainId)];
    this.ledger = new MerkleLedger({ ...settings, chain, store, writes });
    this.envelope = envelopeSchema(this.registry);
    this.now = now;
    this.world = new World(this.prng, store, chain, now);
    this.world.theme = seed;
    const focusName = focus ?? recorder?.focus;
    this.world.focus = focusName && FOCUSED[focusName];
    this.votes = new VoteChecker(store);
    this.threads = new DigitalThreadChecker(this.registry, chain);
  }

  run(seed: number, ops: number): WalkResult {
    let violations: readonly Violation[] = [];
    while (this.ops < ops && violations.length === 0) violations = catchAssertion(() => this.block(ops));
    if (violations.length === 0) violations = this.rootViolations();
    const { coverage, ledger, transactions, timers } = this;
    const { root } = ledger;
    return { seed, ops: this.ops, blocks: ledger.height, transactions, timers, coverage, violations, root };
  }

  record({ blocks }: Recorder): void {
    while (this.ledger.height < blocks) this.block(Number.POSITIVE_INFINITY);
  }

  /** Generates and executes one block, and returns its violations. */
  private block(maxOps: number): readonly Violation[] {
    const { ledger, prng, world } = this;
    if (prng.chance(0.03)) ledger.restart();
    if (prng.chance(0.15)) this.epoch++;
    world.height = ledger.height + 1;
    world.epoch = this.epoch;
    const ordered: { readonly ordered: OrderedTransaction; readonly transaction: Transaction }[] = [];
    const count = prng.between(0, 8);
    let time = this.firstTime();
    for (let i = 0; i < count && this.ops < maxOps; i++) {
      world.now = time;
      const drawn = this.draw(time, maxOps - this.ops);
      if (drawn === undefined) continue;
      ordered.push(drawn);
      time = this.nextTime(time);
    }
    const last = ordered.at(-1)?.ordered.time ?? time;
    const horizon = addNanos(last, Duration.of(prng.pick([0n, 1n, this.recorder?.maxStep ?? MINUTE])));
    return this.execute(ordered, horizon);
  }

  private nextDue(after: Nanos): Nanos | undefined {
    return this.ledger.store.all(this.registry.timerSpace).find(([{ due }]) => due > after)?.[0].due;
  }

  /** Draws the time of the block's first transaction: soon, much later, or right at a timer's due time. */
  private firstTime(): Nanos {
    const { prng } = this;
    const soonest = addNanos(this.now, Duration.of(1n));
    if (this.recorder?.maxStep !== undefined) return this.soon(soonest, this.recorder.maxStep);
    // Run the prelude quickly, before anything it creates expires.
    if (this.prelude < PRELUDE.length) return addNanos(soonest, SECOND);
    if (prng.chance(PERIOD_CHANGE_CHANCE)) this.isBusy = prng.chance(0.6);
    const due = this.nextDue(soonest);
    if (due !== undefined && (due - soonest < DAY || !this.isBusy) && prng.chance(0.25))
      return this.around(due, soonest);
    return addNanos(soonest, Duration.of(prng.pick(this.isBusy ? BUSY_STEPS : IDLE_STEPS)));
  }

  private soon(time: Nanos, maxStep: Nanos): Nanos {
    return addNanos(time, Duration.of(BigInt(this.prng.below(Number(maxStep)))));
  }

  /** The due time, or one nanosecond before or after it. */
  private around(due: Nanos, soonest: Nanos): Nanos {
    const time = Nanos.of(due + BigInt(this.prng.between(-1, 1)));
    return time < soonest ? soonest : time;
  }

  /** The time of the next transaction in the block. */
  private nextTime(time: Nanos): Nanos {
    const { prng } = this;
    if (prng.chance(0.3)) return time;
    if (this.recorder?.maxStep !== undefined) return this.soon(time, this.recorder.maxStep);
    const due = this.nextDue(time);
    if (due !== undefined && due - time < HOUR && prng.chance(0.5)) return this.around(due, time);
    return addNanos(time, Duration.of(prng.pick([1n, 1n, BigInt(prng.below(1_000_000_000)), 20n * SECOND])));
  }

  private draw(
    time: Nanos,
    left: number,
  ): { ordered: OrderedTransaction; transaction: Transaction } | undefined {
    const { prng, world, registry } = this;
    if (this.sent.length > 0 && prng.chance(0.012)) return this.replay(time);
    const kind = PRELUDE[this.prelude];
    this.prelude++;
    const repetition = this.flood === undefined ? undefined : repeatFlood(world, this.flood);
    const envelope = repetition ?? drawTransaction(world, registry, left, kind);
    this.flood = repetition === undefined ? envelope : undefined;
    this.ops += envelope.ops.length;
    const bytes = encode(this.envelope, envelope);
    const isMalformed = prng.chance(0.03) && envelope.ops.every(mayBeAltered);
    return isMalformed ? this.malformed(time, bytes) : this.decoded(time, bytes);
  }

  /** L-4: resends the exact bytes of a recent transaction. */
  private replay(time: Nanos): { ordered: OrderedTransaction; transaction: Transaction } {
    const { bytes } = this.prng.pick(this.sent);
    this.ops++;
    return this.decoded(time, bytes);
  }

  private malformed(time: Nanos, valid: Uint8Array) {
    const { prng, ledger, coverage } = this;
    const { code, bytes, violation } = tryMalformed(prng, this.envelope, ledger.chain.hasher, valid);
    if (violation !== undefined) this.pendingViolations.push(...violationsNamed("decoding", [violation]));
    if (code !== undefined) noteRefused(coverage, MALFORMED, code);
    else noteTaken(coverage, MALFORMED);
    return code === undefined && violation === undefined ? this.decoded(time, bytes) : undefined;
  }

  private decoded(time: Nanos, bytes: Uint8Array): { ordered: OrderedTransaction; transaction: Transaction } {
    const transaction = decodeTransaction(this.envelope, this.ledger.chain.hasher, bytes);
    if (isRejection(transaction))
      throw new Error(`a generated transaction failed to decode: ${transaction.code}`);
    const ordered = { txid: transaction.txid, time, bytes };
    this.sent.push(ordered);
    if (this.sent.length > REPLAY_CANDIDATES) this.sent.shift();
    return { ordered, transaction };
  }

  private execute(
    drawn: readonly { readonly ordered: OrderedTransaction; readonly transaction: Transaction }[],
    horizon: Nanos,
  ): readonly Violation[] {
    const { ledger, registry, pendingViolations } = this;
    const height = Height.of(ledger.height + 1);
    const block = {
      height,
      epoch: Epoch.of(this.epoch),
      blockHash: digestOf(`block ${height}`),
      timersUntil: horizon,
      transactions: drawn.map(({ ordered: { txid, time, bytes } }) => ({ txid, time, body: bytes })),
    };
    const applied = ledger.engine.applyBlock(block);
    const changes = applied.writes.map((write) => ({ write, before: ledger.store.get(write.key) }));
    ledger.state.write(applied);
    this.now = horizon;
    if (this.recorder !== undefined) {
      this.recorder.onBlock(block, applied);
      return [];
    }
    const { receipts } = applied;
    this.noteReceipts(receipts, drawn);
    return [
      ...pendingViolations.splice(0),
      ...violationsOf(ledger.store, registry),
      ...violationsNamed("lifecycle", lifecycleViolations(changes)),
      ...violationsNamed("votes", this.votes.observe(receipts, readValidatorSet(ledger.store.view).current)),
      ...violationsNamed("threads", this.threads.observe(applied, ledger.store)),
      ...(height % FRESH_ROOT_EVERY === 0 ? this.rootViolations() : []),
    ];
  }

  /** T-3: the incrementally updated tree has the same root as one built from scratch. */
  private rootViolations(): readonly Violation[] {
    const { chain, store, height, root } = this.ledger;
    const { hasher, chainId } = chain;
    const keying = { hasher, secret: secretAt(chainId, store, height) };
    const leaves = new ChangeList();
    for (const { key, value } of allEntries(catalog, store))
      leaves.put(positionOf(keying, key), valueHashOf(hasher, entrySalt(keying, key, value), value));
    const fresh = bytesToHex(StateTree.fromLeaves(hasher, leaves).root);
    return root === fresh ? [] : violationsNamed("root", [`state root is ${root}, expected ${fresh}`]);
  }

  private noteReceipts(
    receipts: readonly Receipt[],
    drawn: readonly { readonly transaction: Transaction }[],
  ): void {
    noteBlock(
      this.coverage,
      receipts,
      drawn.map((it) => it.transaction.ops),
    );
    const left = drawn.values();
    for (const receipt of receipts) {
      if (receipt.kind === "timer") this.noteTimer(receipt);
      else this.noteTransaction(must(left.next().value, "a transaction").transaction, receipt);
      for (const event of receipt.events) {
        this.noteEvent(event);
        const step = disputeStepOf(this.ledger.store, receipt, event);
        if (step !== undefined) noteTaken(this.coverage, step);
      }
    }
    if (left.next().done !== true)
      this.pendingViolations.push(...violationsNamed("receipts", ["a transaction has no receipt"]));
  }

  private noteTransaction({ sender, at }: Transaction, { refusal }: Receipt): void {
    this.transactions++;
    if (refusal !== undefined) return;
    // L-4: a sender and timestamp never succeed twice, even after the engine drops the replay mark.
    const mark = `${bytesToHex(sender)} ${at}`;
    if (this.succeeded.has(mark))
      this.pendingViolations.push(...violationsNamed("replay", [`${mark} succeeded twice`]));
    this.succeeded.add(mark);
  }

  private noteTimer({ timer, refusal }: Extract<Receipt, { kind: "timer" }>): void {
    this.timers++;
    if (refusal === undefined) return;
    // L-10: a timer is never refused.
    this.pendingViolations.push(...violationsNamed("timers", [`${timer.kind} was refused: ${refusal.code}`]));
  }

  /** Adds the result of each finished proposal to the coverage table, by action kind. */
  private noteEvent(event: Named): void {
    const isFinished =
      event.kind === "proposal.executed" ||
      event.kind === "proposal.failed" ||
      event.kind === "proposal.vetoed";
    if (!isFinished) return;
    const id = event["proposal"];
    const found = this.ledger.store.all(proposals).find(([it]) => id instanceof Uint8Array && isSame(it, id));
    const name = `proposal: ${must(found, "a proposal")[1].action.kind}`;
    if (event.kind === "proposal.executed") noteTaken(this.coverage, name);
    else
      noteRefused(this.coverage, name, event.kind === "proposal.vetoed" ? "VETOED" : String(event["code"]));
  }
}

export function walk(seed: number, options: WalkOptions): WalkResult {
  return new Walk(seed, options).run(seed, options.ops);
}

/** L-1: generates the blocks for this seed and passes them to the recorder. */
export function record(seed: number, recorder: Recorder): void {
  new Walk(seed, { ops: 0, recorder }).record(recorder);
}
