/** P-16: how long clients wait after a leader fails, and how often a slow network changes its view. */
import { bytesToKey } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { TOUCHMARK } from "../../src/index.ts";
import { parseScenario } from "../../src/scenario/parse.ts";
import { ScenarioRun } from "../../src/scenario/run.ts";
import type { Scenario } from "../../src/scenario/scenario.ts";
import { ScenarioError } from "../../src/scenario/tokens.ts";
import type { RunEvent, RunListener } from "../../src/world/events.ts";

const NANOS_PER_SECOND = 1e9;
const VALIDATORS = 4;
/** In seconds: one default view timeout, and the time to change the view and order a block. */
const SHORT_PAUSE = 1.2;

function parse(...lines: readonly string[]): Scenario {
  const scenario = parseScenario([`validators ${VALIDATORS}`, ...lines].join("\n"));
  if (scenario instanceof ScenarioError) throw scenario;
  return scenario;
}

/** Runs a scenario in parts, so that a fault can depend on the current leader. */
class ObservedRun implements RunListener {
  readonly kinds: RunListener["kinds"] = new Set(["submitted", "delivered", "signed"]);
  /** For each delivered transaction, the seconds since its submission. */
  readonly waits: number[] = [];
  /** The highest view that has started. */
  view = 0;
  private readonly submittedAt = new Map<string, bigint>();
  private readonly run: ScenarioRun;

  constructor(...settings: readonly string[]) {
    this.run = new ScenarioRun(parse(...settings), { protocol: TOUCHMARK, listeners: [this] });
    this.execute("run 3 s");
  }

  observe(event: RunEvent): void {
    if (event.kind === "submitted") this.submittedAt.set(bytesToKey(event.txid), event.at);
    if (event.kind === "delivered") {
      for (const { txid } of event.block.transactions) this.onDelivered(bytesToKey(txid), event.at);
    }
    if (event.kind === "signed" && event.message.kind === "newView") {
      this.view = Math.max(this.view, event.message.view);
    }
  }

  private onDelivered(txid: string, at: bigint): void {
    const since = this.submittedAt.get(txid);
    if (since === undefined) return;

    this.submittedAt.delete(txid);
    this.waits.push(Number(at - since) / NANOS_PER_SECOND);
  }

  execute(...lines: readonly string[]): void {
    const unmet = parse(...lines).steps.filter((it) => !this.run.execute(it));
    expect(unmet.map((it) => it.text)).toEqual([]);
  }

  /** Applies a fault to the current leader until a payment is delivered. `LEADER` stands for its number. */
  failLeader(fault: string, repair: string): void {
    const leader = String(this.view % VALIDATORS);
    const other = (this.view + 1) % VALIDATORS;
    const name = `Payment${this.waits.length}`;

    this.execute(
      fault.replaceAll("LEADER", leader),
      `submit ${name} to ${other}, expect delivered ${name} at ${other} within 60 s`,
      "run 2 s",
      repair.replaceAll("LEADER", leader),
    );
  }

  get longestWait(): number {
    return Math.max(...this.waits);
  }
}

describe("a leader that fails", () => {
  const FAULTS = [
    ["is cut off", "drop everything from LEADER, drop everything to LEADER", "heal"],
    // TCP delivers the messages of a short partition late, so the leader then takes part in the view change.
    ["gets its messages late", "hold everything from LEADER, hold everything to LEADER", "heal"],
    ["freezes", "slow host 60000 times at LEADER", "slow host 1 times at LEADER"],
    ["crashes", "crash LEADER", "restart LEADER"],
  ] as const;

  test.each(FAULTS)("P-16 if the leader %s every 10 s, each pause is one timeout", (_name, fault, repair) => {
    const run = new ObservedRun();
    for (let round = 0; round < 6; round++) {
      run.failLeader(fault, repair);
      run.execute("run 7 s");
    }

    expect(run.view).toBe(6);
    expect(run.longestWait).toBeLessThan(SHORT_PAUSE);
  });

  test("P-16 if the leader only stops proposing, the next pause is longer, but not after two minutes", () => {
    const run = new ObservedRun();
    for (const healthyTime of ["10 s", "250 s", "0 s"]) {
      run.failLeader("drop preprepare from LEADER", "heal");
      run.execute(`run ${healthyTime}`);
    }

    expect(run.waits.map(Math.round)).toEqual([1, 2, 1]);
  });
});

describe("a slow network", () => {
  /** Each run lasts just over six minutes, and the delays may halve once in two minutes. */
  const HALVINGS = 3;

  test("P-16 with 400 ms for each message, the view changes at most once in two minutes after the first", () => {
    const run = new ObservedRun("links 400 ms");
    run.execute("submit 18 A to 1 every 20 s, run 365 s, expect delivered A");

    expect(run.view).toBeLessThanOrEqual(1 + HALVINGS);
  });

  test("P-16 if every fifth block is slow, the view changes at most once in two minutes after the first two", () => {
    const run = new ObservedRun();
    for (let round = 0; round < 12; round++) {
      run.execute(
        "delay everything by 500 ms",
        `submit Slow${round} to 1, expect delivered Slow${round} within 20 s`,
        "heal, run 2 s",
        "submit 4 Quick to 1 every 5 s, run 25 s",
      );
    }

    expect(run.view).toBeLessThanOrEqual(2 + HALVINGS);
  });
});

describe("a Byzantine leader", () => {
  /** Host 0 leads the first view of each epoch, and never proposes. */
  function attackedRun(attack: string, ...settings: readonly string[]): ObservedRun {
    const run = new ObservedRun("byzantine 0, set epochHeights 5", ...settings);
    run.execute(
      "drop preprepare from 0",
      attack,
      "submit 15 A to 2 3 every 4 s valid 240 s, run 60 s",
      "expect delivered A within 60 s",
    );
    return run;
  }

  const LAGGING_LANES = ["drop batch from 0", "drop batch from 0 to 2", "delay batch from 0 by 3 s"];

  test.each(LAGGING_LANES)("P-16 delays no transaction further if its lane lags (%s)", (attack) => {
    const withCurrentLane = attackedRun("");

    expect(attackedRun(attack).longestWait).toBeLessThan(withCurrentLane.longestWait + 0.1);
  });

  test.each(LAGGING_LANES)("P-16 cannot stop a slow network with a lane that lags (%s)", (attack) => {
    expect(attackedRun(attack, "links 600 ms").waits).toHaveLength(15);
  });
});
