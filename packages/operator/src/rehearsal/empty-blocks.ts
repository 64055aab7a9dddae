/** The steps of a rehearsal that execute blocks without transactions on the copy. */
import {
  addNanos,
  assert,
  bytesToHex,
  DAY,
  Duration,
  encode,
  Height,
  type Nanos,
  u64ToBytes,
} from "@touchmark/core";
import { reportProgress } from "@touchmark/node/runtime/progress";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import {
  type AppliedBlock,
  CHAIN_PARAMETERS,
  type Chain,
  Engine,
  type Keyspace,
  parameters,
  readValidatorSet,
  SINGLETON_KEY,
  type StateStore,
  storeKey,
  versions,
  versionsIn,
  versionsOf,
  viewOf,
} from "@touchmark/state";
import type { RehearsalReport } from "./report.ts";

/** Some timers set themselves again for ever, so the rehearsal ends after this many days, or this many timers. */
const DAYS_MAX = 3_650n;
const TIMERS_PER_RECORD_MAX = 100;

export class EmptyBlocks {
  /** The time of the last block. */
  now: Nanos;
  private readonly chain: Chain;
  private readonly state: StateStore;
  private readonly report: RehearsalReport;
  private timers = 0;

  constructor(chain: Chain, state: StateStore, now: Nanos, report: RehearsalReport) {
    this.chain = chain;
    this.state = state;
    this.now = now;
    this.report = report;
  }

  /** Starts the version at once, as if every validator were ready. Any other scheduled upgrade is dropped. */
  activate(version: number): void {
    const view = viewOf(this.state.store);
    const before = versionsOf(view);
    const upgrade = { kind: "ledger", version } as const;
    const forced = { upgrade, time: this.now, ready: readValidatorSet(view).members, isConfirmed: true };
    const scheduled = before.active < version ? forced : undefined;
    this.force(versions, SINGLETON_KEY, { ...before, scheduled });
    assert(
      versionsIn(view, this.nextBlock()).active === version,
      "no upgrade can start while a vote on the schedule is executing, or without a quorum. Try again later",
    );
    this.apply(this.startEngine());
    if (scheduled !== undefined) this.report.steps.push(`Activated ledger version ${version}.`);
  }

  runTimers(records: number): void {
    // L-54: a day without a block would otherwise be an outage, which postpones the deadlines.
    const { number, max } = CHAIN_PARAMETERS.outageGap;
    this.force(parameters, number, { kind: "duration", value: max });

    const engine = this.startEngine();
    const start = this.now;
    const end = addNanos(start, Duration.of(DAYS_MAX * DAY));
    let due = engine.consensusState().nextTimerDue;
    while (due !== undefined && due <= end && this.timers < records * TIMERS_PER_RECORD_MAX) {
      if (due > this.now) this.now = addNanos(due, Duration.of(DAY));
      due = this.apply(engine).nextTimerDue;
      reportProgress("Running timers", this.timers);
    }

    const rest = due === undefined ? "None is left." : "Later ones did not run.";
    this.report.steps.push(`Ran ${this.timers} timers of the next ${(this.now - start) / DAY} days. ${rest}`);
  }

  /** A running engine would not notice the write. */
  private force<K, V>(space: Keyspace<K, V>, key: K, value: NoInfer<V>): void {
    const writes = [{ key: storeKey(space, key), value: encode(space.value, value) }];
    this.state.commitment.update(writes);
    this.state.store.write(writes);
  }

  private startEngine(): Engine {
    const { store: reader, commitment, recentList } = this.state;
    const { chain } = this;
    return new Engine({ ledger: nodeLedger, chain, reader, commitment, recentList, containsFaults: true });
  }

  private nextBlock() {
    const height = Height.of(this.state.head.height + 1);
    const { epoch } = readValidatorSet(viewOf(this.state.store));
    const blockHash = this.chain.hasher.sha256(u64ToBytes(BigInt(height)));
    return { height, epoch, blockHash, timersUntil: this.now, transactions: [] };
  }

  private apply(engine: Engine): AppliedBlock {
    const { report } = this;
    const applied = engine.applyBlock(this.nextBlock());
    this.state.write(applied);
    this.timers += applied.receipts.length;
    for (const { handler, cause, error } of applied.faults) {
      report.add("failure", `the timer ${handler} has a fault`, `timer ${bytesToHex(cause)}: ${error}`);
    }
    for (const receipt of applied.receipts) {
      if (receipt.kind !== "timer") continue;
      const { timer, refusal, events, id } = receipt;
      const code = refusal?.code ?? events.find((it) => it.kind === "proposal.failed")?.["code"];
      if (code !== undefined && code !== "HANDLER_FAULT") {
        report.add("warning", `the timer ${timer.kind} is refused with ${code}`, `timer ${bytesToHex(id)}`);
      }
    }
    return applied;
  }
}
