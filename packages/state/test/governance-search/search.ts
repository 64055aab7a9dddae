/**
 * One run of the governance search. It checks that what an honest quorum votes for happens within its stated delay,
 * and that nothing else does. The oracle knows only who wanted what, and the promises in `goals.ts`.
 */
import { DAY, encode, equalBytes, HOUR, MINUTE, must, Prng, SECOND } from "@touchmark/core";
import {
  type Action,
  type ActionKind,
  actionSchema,
  includesId,
  proposals,
  versionsOf,
} from "@touchmark/engine";
import { currentSet, enact, plantAccount, recordOf, rotate, validatorKey } from "@touchmark/engine/testing";
import type { Op } from "../../src/ledger/ledger.ts";
import { later } from "../modules/identity/world.ts";
import { channelGenesisOf, mainAccountOf } from "../support/channel-genesis.ts";
import { codeOf, type Ledger } from "../support/ledger.ts";
import { fundedLedger } from "../support/money.ts";
import { keyOf } from "../support/parties.ts";
import { Adversary, PARTIES, pendingProposals } from "./adversary.ts";
import { ATTACKER, GOALS, type Goal, NEW_NODE, TWO_THIRDS } from "./goals.ts";

/** The first ones are Byzantine. */
const OPERATORS = [ATTACKER, "Cert", "Cert2", "Reg2", "Ada", "Ben", "Otto", "Max", "Moe", "Ivo"];
const SIZES = [4, 4, 4, 5, 7, 10];
const CHANNEL_KINDS: readonly ActionKind[] = ["member.add", "member.remove", "module.activate"];
/** The guide promises a new key "a few minutes" after its five minutes. This allows half an hour. */
const SETTLING = { steps: 6, step: 5n * MINUTE };
const REPLACEMENT_NODE = "replacement node";

function ledgerOf(kind: ActionKind, names: readonly string[]): Ledger {
  const validators = names.map((it) => ({
    key: validatorKey(it),
    participant: keyOf(it),
    encryptionKey: undefined,
  }));
  const members = names.map((it) => ({ key: keyOf(it), account: mainAccountOf(it) }));
  const channel = CHANNEL_KINDS.includes(kind) ? channelGenesisOf({ members }) : {};
  return fundedLedger(
    { Fund: 100, Mia: 1_000 },
    { genesis: { ...channel, validators }, containsFaults: kind.startsWith("timer.") },
  );
}

function isSame(a: Action, b: Action): boolean {
  return equalBytes(encode(actionSchema, a), encode(actionSchema, b));
}

export class GovernanceRun {
  private readonly prng: Prng;
  private readonly ledger: Ledger;
  private readonly goal: Goal;
  private readonly size: number;
  private readonly honest: readonly string[];
  private readonly adversaries: readonly Adversary[];
  private readonly trace: string[];
  /** Before this time, the goal must not happen. Undefined while too few validators can have wanted it. */
  private earliest: bigint | undefined;

  constructor(kind: ActionKind, seed: number) {
    const prng = new Prng(seed).fork(kind);
    this.prng = prng;
    this.size = prng.pick(SIZES);
    const names = OPERATORS.slice(0, this.size);
    const faulty = Math.floor((this.size - 1) / 3);
    this.ledger = ledgerOf(kind, names);
    // I-5: a registrar may suspend its own participant, even one that a vote has reinstated.
    if (kind !== "participant.reinstate")
      for (const name of PARTIES)
        plantAccount(this.ledger, this.ledger.id(name), { registrar: this.ledger.id(ATTACKER) });
    const [, , prepare] = GOALS[kind];
    this.goal = prepare(this.ledger, (action) => enact(this.ledger, action, names));
    this.honest = prng.shuffle(names.slice(faulty));
    this.adversaries = names
      .slice(0, faulty)
      .map((it) => new Adversary(this.ledger, prng, it, prng.pick(this.honest), this.goal));
    this.trace = [`${kind}, SEED=${seed}, ${this.size} validators, Byzantine: ${names.slice(0, faulty)}`];
  }

  /** Throws an error with the run's transactions if the property is violated. */
  run(): void {
    const { prng, goal, honest } = this;
    const [share, delay] = GOALS[goal.action.kind];
    const executedBefore = this.executedCount();
    const tooFew = Math.floor(share * this.size) - this.adversaries.length;
    const isWanted = prng.chance(0.8);
    const supporters = honest.slice(0, isWanted ? honest.length : tooFew);
    for (const [i, name] of supporters.entries()) {
      this.pass(prng.pick([SECOND, MINUTE, HOUR, DAY]));
      if (i === tooFew) this.earliest = this.ledger.now + delay;
      if (this.executedCount() === executedBefore) this.support(name, goal.action, i === 0);
    }
    this.pass(delay);
    this.settle();
    this.check(goal.hasHappened() === isWanted, "the action did not happen within its delay");
    this.pass(14n * DAY);
    this.check(this.executedCount() - executedBefore === Number(isWanted), "an unwanted proposal executed");
    this.check(goal.hasHappened() === isWanted, "the action was undone");
    this.earliest = 0n;
    if (isWanted && goal.action.kind === "version.activate") this.upgrade(goal.action);
    else if (prng.chance(0.2)) this.replaceKey();
  }

  /** An operator reads its inbox once. Only the first one opens a proposal. */
  private support(name: string, action: Action, opens: boolean): void {
    const { ledger, prng } = this;
    if (opens) this.send(name, [{ kind: "proposal.open", action, closesAt: later(ledger, 13n * DAY) }]);
    for (const [proposal, record] of prng.shuffle(pendingProposals(ledger))) {
      const approves = isSame(record.action, action);
      if (!approves && prng.chance(0.5)) continue;
      this.send(name, [{ kind: "proposal.vote", proposal, approves }]);
      this.attack();
    }
  }

  /** The upgrade starts if all honest nodes can run it, and never if too few can to keep the chain running. */
  private upgrade(action: Extract<Action, { kind: "version.activate" }>): void {
    const { ledger, honest } = this;
    const upgrade = { kind: "ledger", version: action.version } as const;
    const hasStarted = () => versionsOf(ledger.view).active === action.version;
    const declare = (name: string) =>
      this.send(`validator of ${name}`, [
        { kind: "validator.setUpgradeReady", upgrade, isReady: true, digest: action.digest },
      ]);
    const tooFew = Math.floor(TWO_THIRDS * this.size);
    for (const name of honest.slice(0, tooFew)) declare(name);
    this.pass(60n * DAY);
    this.settle();
    this.check(!hasStarted(), "an upgrade started that too few honest nodes can run");
    for (const name of honest.slice(tooFew)) declare(name);
    for (const [i, name] of honest.entries()) if (!hasStarted()) this.support(name, action, i === 0);
    this.settle();
    this.check(hasStarted(), "the upgrade did not start after a second vote");
  }

  private replaceKey(): void {
    rotate(this.ledger, this.prng.pick(this.honest), REPLACEMENT_NODE);
    this.settle();
    this.check(
      includesId(currentSet(this.ledger), keyOf(REPLACEMENT_NODE)),
      "an honest validator could not replace its key",
    );
  }

  private settle(): void {
    for (let i = 0; i < SETTLING.steps; i++) {
      this.attack();
      this.wait(SETTLING.step);
    }
  }

  /** The adversaries act at both ends of the period, and just before each execution. */
  private pass(duration: bigint): void {
    const { ledger } = this;
    const end = ledger.now + duration;
    this.attack();
    const executions = pendingProposals(ledger).flatMap(([, it]) => it.executesAt ?? []);
    for (const time of [...executions.map((it) => it - MINUTE), end].sort((a, b) => Number(a - b))) {
      if (time <= ledger.now || time > end) continue;
      this.wait(time - ledger.now);
      this.attack();
    }
  }

  private attack(): void {
    for (let left = this.prng.between(0, 2 * this.adversaries.length); left > 0; left--) {
      const { by, ops } = this.prng.pick(this.adversaries).nextTransaction();
      this.send(by, ops);
    }
  }

  /** Meanwhile, honest joiners declare themselves ready, and epochs end. */
  private wait(duration: bigint): void {
    const { ledger } = this;
    this.trace.push(`${duration / SECOND} s pass`);
    const { step } = SETTLING;
    for (const part of duration > HOUR ? [step, step, duration - 2n * step] : [duration]) {
      if (must(ledger.blocks.at(-1), "a block").nextValidators !== undefined) ledger.newEpoch();
      ledger.wait(part);
      this.checkNotEarly();
      for (const node of [NEW_NODE, REPLACEMENT_NODE])
        if (recordOf(ledger, keyOf(node))?.status === "JOINING")
          this.send(node, [{ kind: "validator.ready", key: keyOf(node) }]);
    }
  }

  private send(by: string, ops: readonly Op[]): void {
    const code = codeOf(this.ledger.send(by, ...ops));
    if (code === "ok" || this.honest.includes(by))
      this.trace.push(`${by}: ${ops.map(describe).join(", ")}: ${code}`);
    this.checkNotEarly();
  }

  private checkNotEarly(): void {
    const isAllowed = this.earliest !== undefined && this.ledger.now >= this.earliest;
    this.check(isAllowed || !this.goal.hasHappened(), "the action happened without its votes or its delay");
  }

  private executedCount(): number {
    return this.ledger.store.all(proposals).filter(([, it]) => it.status === "EXECUTED").length;
  }

  private check(holds: boolean, violation: string): void {
    if (holds) return;
    const outcomes = this.ledger.blocks
      .flatMap((it) => it.receipts)
      .flatMap((it) => it.events)
      .filter((it) => it.kind === "proposal.failed" || it.kind === "proposal.vetoed")
      .map((it) => it["code"] ?? "VETOED");
    throw new Error([`${violation} [${outcomes}]`, ...this.trace].join("\n"));
  }
}

function describe(op: Op): string {
  if (op.kind === "proposal.open") return `open ${op.action.kind}`;
  if (op.kind !== "proposal.vote" && op.kind !== "proposal.memberVote") return op.kind;
  return `${op.kind} ${Buffer.from(op.proposal).toString("hex", 0, 2)} ${op.approves ? "yes" : "no"}`;
}
