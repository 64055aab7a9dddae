/**
 * A random walk over all machines: everybody does whatever the state allows, and much of what it doesn't, through the
 * engine as a node runs it. Behind every block all that must hold is looked at, and the oracle is asked.
 *
 * Everything follows from the seed: what is drawn, when, by whom, which blocks it is in, when the engine is restarted,
 * how much it caches and how many timers a block may run.
 */
import {
  AssertionFailed,
  addNanos,
  bytesToHex,
  DAY,
  Epoch,
  encode,
  HOUR,
  isRejection,
  MINUTE,
  must,
  Nanos,
  Prng,
  SECOND,
} from "@touchmark/core";
import { type AppliedBlock, BLOCK_TIMERS_MAX, type BlockInput } from "../../src/engine/engine.ts";
import type { GenesisBody } from "../../src/engine/genesis.ts";
import type { Receipt } from "../../src/engine/receipt.ts";
import type { Named, Registry } from "../../src/engine/registry.ts";
import { decodeTransaction, type Envelope, type Transaction } from "../../src/engine/transaction.ts";
import { readValidatorSet } from "../../src/engine/validators.ts";
import { proposals } from "../../src/records/governance.ts";
import type { Role } from "../../src/records/identity.ts";
import { genesisBodyOf } from "../support/genesis.ts";
import { type Coverage, noteBlock, noteRefused, noteTaken } from "../support/transition-table.ts";
import { drawTransaction, PRELUDE, repeated } from "./draw.ts";
import { type Flaw, NO_FLAW } from "./flaws/flaw.ts";
import { type LedgerSettings, type Ordered, WalkLedger } from "./ledger.ts";
import { lifecycleViolations } from "./lifecycles.ts";
import { tryMalformed } from "./malformed.ts";
import { Oracle } from "./oracle/oracle.ts";
import { Threads } from "./threads.ts";
import { type Violation, violationsNamed, violationsOf } from "./violations.ts";
import { VoteCount } from "./votes.ts";
import { isSame, World } from "./world.ts";

export interface WalkOptions {
  readonly ops: number;
  /** A negative control: the ledger with a guard left out. */
  readonly flaw?: Flaw | undefined;
  /** L-12: how much the engine caches, where the seed doesn't say it. */
  readonly cacheSize?: number;
  /** Takes the blocks down instead of judging them. */
  readonly recorder?: Recorder;
}

/** For a history that others run again: on one ledger, whatever the seed. */
export interface Recorder {
  readonly genesis: Partial<GenesisBody>;
  readonly blocks: number;
  /** The longest from one transaction or block to the next, where it isn't the walk's own pace. */
  readonly longestStep: Nanos | undefined;
  note(block: BlockInput, applied: AppliedBlock): void;
}

export interface WalkResult {
  readonly seed: number;
  readonly ops: number;
  readonly blocks: number;
  readonly transactions: number;
  readonly timers: number;
  readonly coverage: Coverage;
  /** What was wrong behind the first block behind which something was. */
  readonly violations: readonly Violation[];
  /** The state's root behind the last block: two runs of one seed have the same. */
  readonly root: string;
}

/** Bytes that are no transaction, in the table of transitions. */
export const MALFORMED = "(malformed)";

/** The root of all leaves is built anew every so many blocks. */
const FRESH_ROOT_EVERY = 20;
const REMEMBERED = 40;

/** Between blocks: much happens within hours, and then for days little does. */
const BUSY_STEPS: readonly bigint[] = [1n, SECOND, SECOND, MINUTE, 10n * MINUTE, HOUR, 2n * HOUR];
const IDLE_STEPS: readonly bigint[] = [HOUR, 6n * HOUR, DAY, DAY, 3n * DAY, 10n * DAY];
const PACE_CHANGES = 0.08;

export const SELF_REGISTRATION = { number: 6, value: { kind: "number", value: 1 } } as const;
export const SMALL_QUOTAS = [
  { number: 4, value: { kind: "number", value: 100 } },
  { number: 5, value: { kind: "number", value: 6 } },
  { number: 7, value: { kind: "number", value: 100 } },
] as const;

/** Small money in walks: else nobody could afford to report a seal. */
const REPORT_BOND = { number: 122, value: { kind: "number", value: 3 } } as const;

/** Roles that nobody has in the stories' genesis, and without which some machines would stand still. */
const MORE_ROLES: Readonly<Record<string, readonly Role[]>> = {
  Aud: ["sealVerifier"],
  Ivo: ["sealVerifier"],
  Moe: ["carrier"],
  Cy: ["financier"],
  // Orders are placed on, when some of the arbiters are suspended or voted out.
  Std: ["arbiter"],
  Sue: ["arbiter"],
  Max: ["arbiter"],
};

function people(): Pick<GenesisBody, "participants" | "arbiters"> {
  const participants = genesisBodyOf().participants.map((it) => ({
    ...it,
    roles: [...it.roles, ...(MORE_ROLES[it.name ?? ""] ?? [])],
  }));
  const arbiters = participants.filter((it) => it.roles.includes("arbiter")).map((it) => it.key);
  return { participants, arbiters };
}

function settingsOf(seed: number, { registry, createEngine }: Flaw): LedgerSettings {
  const prng = new Prng(seed).fork("settings");
  const parameters = [
    REPORT_BOND,
    ...(prng.chance(0.8) ? [SELF_REGISTRATION] : []),
    ...(prng.chance(0.6) ? SMALL_QUOTAS : []),
  ];
  return {
    genesis: { ...people(), parameters },
    registry,
    createEngine,
    cacheSize: prng.pick([undefined, undefined, 0, 10, 200]),
    blockTimersMax: prng.pick([undefined, undefined, undefined, undefined, 2, 1, 0]),
  };
}

/** An assertion that doesn't hold stops a node: here it is a violation like others. */
function attempt(run: () => readonly Violation[]): readonly Violation[] {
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
  private readonly ledger: WalkLedger;
  private readonly world: World;
  private readonly oracle: Oracle;
  private readonly votes: VoteCount;
  private readonly threads: Threads;
  private epoch = 0;
  private ops = 0;
  private transactions = 0;
  private timers = 0;
  private prelude = 0;
  private isBusy = true;
  /** The last transaction, if it was not a repetition. */
  private flood: Envelope | undefined;
  /** The last transactions, to be sent again. */
  private readonly sent: Ordered[] = [];
  /** L-4: sender and stamp of everything that was taken. */
  private readonly taken = new Set<string>();
  private readonly faults: Violation[] = [];

  constructor(seed: number, { flaw = NO_FLAW, cacheSize, recorder }: WalkOptions) {
    this.registry = flaw.registry;
    this.recorder = recorder;
    const drawn = settingsOf(seed, flaw);
    const settings = {
      ...drawn,
      ...(cacheSize === undefined ? {} : { cacheSize }),
      ...(recorder === undefined ? {} : { genesis: recorder.genesis, blockTimersMax: undefined }),
    };
    this.prng = new Prng(seed).fork("walk");
    this.ledger = new WalkLedger(settings);
    const { store, chain, now } = this.ledger;
    this.world = new World(this.prng, store, chain, now);
    this.world.theme = seed;
    const blockTimersMax = settings.blockTimersMax ?? BLOCK_TIMERS_MAX;
    this.votes = new VoteCount(store);
    this.threads = new Threads(this.registry, chain.chainId);
    this.oracle = new Oracle({ chainId: chain.chainId, genesis: store, blockTimersMax });
  }

  run(seed: number, ops: number): WalkResult {
    let violations: readonly Violation[] = [];
    while (this.ops < ops && violations.length === 0) violations = attempt(() => this.block(ops));
    if (violations.length === 0) violations = this.rootViolations();
    const { coverage, ledger, transactions, timers } = this;
    const root = bytesToHex(ledger.root);
    return { seed, ops: this.ops, blocks: ledger.height, transactions, timers, coverage, violations, root };
  }

  record({ blocks }: Recorder): void {
    while (this.ledger.height < blocks) this.block(Number.POSITIVE_INFINITY);
  }

  /** One block, and what is wrong behind it. */
  private block(most: number): readonly Violation[] {
    const { ledger, prng, world } = this;
    if (prng.chance(0.03)) ledger.restart();
    if (prng.chance(0.15)) this.epoch++;
    world.height = ledger.height + 1;
    world.epoch = this.epoch;
    const ordered: { readonly ordered: Ordered; readonly transaction: Transaction }[] = [];
    const count = prng.between(0, 8);
    let time = this.begin();
    for (let i = 0; i < count && this.ops < most; i++) {
      world.now = time;
      const drawn = this.draw(time, most - this.ops);
      if (drawn === undefined) continue;
      ordered.push(drawn);
      time = this.next(time);
    }
    const last = ordered.at(-1)?.ordered.time ?? time;
    const horizon = addNanos(last, Nanos.of(prng.pick([0n, 1n, this.recorder?.longestStep ?? MINUTE])));
    return this.execute(ordered, horizon);
  }

  private nextDue(after: Nanos): Nanos | undefined {
    return this.ledger.store.all(this.registry.timerSpace).find(([{ due }]) => due > after)?.[0].due;
  }

  /** The time of the block's first transaction: soon, or much later, or just where a timer is due. */
  private begin(): Nanos {
    const { prng, ledger } = this;
    const soonest = addNanos(ledger.now, Nanos.of(1n));
    if (this.recorder?.longestStep !== undefined) return this.soon(soonest, this.recorder.longestStep);
    // What a walk begins with comes before it is due again.
    if (this.prelude < PRELUDE.length) return addNanos(soonest, SECOND);
    if (prng.chance(PACE_CHANGES)) this.isBusy = prng.chance(0.6);
    const due = this.nextDue(soonest);
    if (due !== undefined && (due - soonest < DAY || !this.isBusy) && prng.chance(0.25))
      return this.beside(due, soonest);
    return addNanos(soonest, Nanos.of(prng.pick(this.isBusy ? BUSY_STEPS : IDLE_STEPS)));
  }

  private soon(time: Nanos, longest: Nanos): Nanos {
    return addNanos(time, Nanos.of(BigInt(this.prng.below(Number(longest)))));
  }

  /** A timer's time, or a nanosecond before or behind it. */
  private beside(due: Nanos, soonest: Nanos): Nanos {
    const time = Nanos.of(due + BigInt(this.prng.between(-1, 1)));
    return time < soonest ? soonest : time;
  }

  /** The time of the next transaction in the block. */
  private next(time: Nanos): Nanos {
    const { prng } = this;
    if (prng.chance(0.3)) return time;
    if (this.recorder?.longestStep !== undefined) return this.soon(time, this.recorder.longestStep);
    const due = this.nextDue(time);
    if (due !== undefined && due - time < HOUR && prng.chance(0.5)) return this.beside(due, time);
    return addNanos(time, Nanos.of(prng.pick([1n, 1n, BigInt(prng.below(1_000_000_000)), 20n * SECOND])));
  }

  private draw(time: Nanos, left: number): { ordered: Ordered; transaction: Transaction } | undefined {
    const { prng, world, registry } = this;
    if (this.sent.length > 0 && prng.chance(0.012)) return this.again(time);
    const kind = PRELUDE[this.prelude];
    this.prelude++;
    const more = this.flood === undefined ? undefined : repeated(world, this.flood);
    const envelope = more ?? drawTransaction(world, registry, left, kind);
    this.flood = more === undefined ? envelope : undefined;
    this.ops += envelope.ops.length;
    const bytes = encode(this.ledger.envelope, envelope);
    return prng.chance(0.03) ? this.malformed(time, bytes) : this.decoded(time, bytes);
  }

  /** L-4: the very same bytes once more. */
  private again(time: Nanos): { ordered: Ordered; transaction: Transaction } {
    const { bytes } = this.prng.pick(this.sent);
    this.ops++;
    return this.decoded(time, bytes);
  }

  private malformed(time: Nanos, good: Uint8Array) {
    const { prng, ledger, coverage } = this;
    const { code, bytes, violation } = tryMalformed(prng, ledger.envelope, ledger.chain.hasher, good);
    if (violation !== undefined) this.faults.push(...violationsNamed("decoding", [violation]));
    if (code !== undefined) noteRefused(coverage, MALFORMED, code);
    else noteTaken(coverage, MALFORMED);
    return code === undefined && violation === undefined ? this.decoded(time, bytes) : undefined;
  }

  private decoded(time: Nanos, bytes: Uint8Array): { ordered: Ordered; transaction: Transaction } {
    const { envelope, chain } = this.ledger;
    const transaction = decodeTransaction(envelope, chain.hasher, bytes);
    if (isRejection(transaction)) throw new Error(`a drawn transaction doesn't decode: ${transaction.code}`);
    const ordered = { txid: transaction.txid, time, bytes };
    this.sent.push(ordered);
    if (this.sent.length > REMEMBERED) this.sent.shift();
    return { ordered, transaction };
  }

  private execute(
    drawn: readonly { readonly ordered: Ordered; readonly transaction: Transaction }[],
    horizon: Nanos,
  ): readonly Violation[] {
    const { ledger, oracle, registry, faults } = this;
    const { block, applied, changes } = ledger.block(
      Epoch.of(this.epoch),
      drawn.map((it) => it.ordered),
      horizon,
    );
    if (this.recorder !== undefined) {
      this.recorder.note(block, applied);
      return [];
    }
    const { receipts, height } = applied;
    this.noteReceipts(receipts, drawn);
    const transactions = drawn.map(({ transaction, ordered: { time } }) => ({ transaction, time }));
    const disagreements = [
      ...oracle.observe({ height, horizon, transactions, receipts }),
      ...oracle.compare(ledger.store),
    ];
    return [
      ...faults.splice(0),
      ...violationsOf(ledger.store, registry),
      ...violationsNamed("lifecycle", lifecycleViolations(changes)),
      ...violationsNamed("oracle", disagreements),
      ...violationsNamed("votes", this.votes.note(receipts, readValidatorSet(ledger.store.view).current)),
      ...violationsNamed("threads", this.threads.note(receipts, ledger.store)),
      ...(height % FRESH_ROOT_EVERY === 0 ? this.rootViolations() : []),
    ];
  }

  /** T-3: the tree that was changed block by block is the tree of the leaves. */
  private rootViolations(): readonly Violation[] {
    const [root, fresh] = [this.ledger.root, this.ledger.freshRoot()];
    return isSame(root, fresh)
      ? []
      : violationsNamed("root", [`${bytesToHex(root)} is ${bytesToHex(fresh)}`]);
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
      for (const event of receipt.events) this.noteEvent(event);
    }
    if (left.next().done !== true)
      this.faults.push(...violationsNamed("receipts", ["a transaction has none"]));
  }

  private noteTransaction({ sender, at }: Transaction, { refusal }: Receipt): void {
    this.transactions++;
    if (refusal !== undefined) return;
    // L-4: whatever became of the replay mark meanwhile.
    const mark = `${bytesToHex(sender)} ${at}`;
    if (this.taken.has(mark)) this.faults.push(...violationsNamed("replay", [`${mark} was taken twice`]));
    this.taken.add(mark);
  }

  private noteTimer({ timer, refusal }: Extract<Receipt, { kind: "timer" }>): void {
    this.timers++;
    if (refusal === undefined) return;
    // L-10: a timer never refuses.
    this.faults.push(...violationsNamed("timers", [`${timer.kind} was refused: ${refusal.code}`]));
  }

  /** What proposals came to, by their kind. */
  private noteEvent(event: Named): void {
    const isOver =
      event.kind === "proposal.executed" ||
      event.kind === "proposal.failed" ||
      event.kind === "proposal.vetoed";
    if (!isOver) return;
    const id = event["proposal"];
    const found = this.ledger.store.all(proposals).find(([it]) => id instanceof Uint8Array && isSame(it, id));
    const name = `proposal: ${must(found, "a proposal")[1].action.kind}`;
    if (event.kind === "proposal.executed") noteTaken(this.coverage, name);
    else
      noteRefused(this.coverage, name, event.kind === "proposal.vetoed" ? "VETOED" : String(event["code"]));
  }
}

/** The walk of this seed. */
export function walk(seed: number, options: WalkOptions): WalkResult {
  return new Walk(seed, options).run(seed, options.ops);
}

/** L-1: the blocks of this seed, for others to run. */
export function record(seed: number, recorder: Recorder): void {
  new Walk(seed, { ops: 0, recorder }).record(recorder);
}
