/** One transaction, or one timer, from its checks to its receipt. */
import {
  addNanos,
  assert,
  type Epoch,
  type Height,
  isRejection,
  must,
  type Nanos,
  type SignedItem,
  subtractNanos,
} from "@touchmark/core";
import type { Overlay } from "../store/overlay.ts";
import { type Actor, payerOf, refusalFor, resolveActor } from "./actor.ts";
import { COMMON_CODES, type RefusalCode } from "./codes.ts";
import { RunContext } from "./context.ts";
import type { Chain, Operation, TimerDefinition } from "./module.ts";
import { type Receipt, toRefusalRecord } from "./receipt.ts";
import { type Charged, COST_MAX, type RecentBlocks } from "./recent.ts";
import { Refusal, refuse } from "./refusal.ts";
import type { Named, Registry, TimerKey } from "./registry.ts";
import type { TimerQueue } from "./timers.ts";
import type { Transaction } from "./transaction.ts";
import { isWithdrawn, versionAt } from "./versions.ts";

interface RunnerParts {
  readonly overlay: Overlay;
  readonly registry: Registry;
  readonly context: RunContext;
  readonly recent: RecentBlocks;
  readonly timers: TimerQueue;
}

/** L-9: to check a chip's signature takes as long as ten transfers. */
const HEARING_COST = 10;

function leastCost({ verifiesChip: hearsChip }: Operation): number {
  return hearsChip === true ? HEARING_COST : 1;
}

/** L-9: an event goes into a receipt, most into the thread of a unit too: so many take as long as a transfer. */
const EVENTS_FOR_ONE = 8;

export function costOfEvents({ length }: readonly unknown[]): number {
  return Math.floor(length / EVENTS_FOR_ONE);
}

/** L-9: to look at so many leaves takes as long as a transfer, at the least. */
const READS_FOR_ONE = 16;

const NOTHING: readonly SignedItem[] = [];

/** L-24: runs operations up to their first signature, and takes back what they did. */
class Rehearsal {
  readonly context: RunContext;
  private asked: SignedItem[] = [];

  constructor({ overlay, registry, context }: RunnerParts) {
    const verify = (item: SignedItem): never => {
      this.asked.push(item);
      return refuse("PROOF_INVALID");
    };
    const chain: Chain = {
      ...context.chain,
      verifier: { verify, verifyBatch: (items) => Uint8Array.from(items, verify) },
    };
    this.context = new RunContext(overlay, registry, chain);
  }

  of(operation: Operation, op: Named, opIndex: number): readonly SignedItem[] {
    const { context } = this;
    this.asked = [];
    context.beginOperation(opIndex, operation.events);
    context.attempt(() => operation.run(context, op), "dryRun");
    return this.asked;
  }
}

const COMMON: ReadonlySet<RefusalCode> = new Set(COMMON_CODES);

export class Runner {
  private readonly parts: RunnerParts;
  private readonly rehearsal: Rehearsal;
  private version = 1;

  constructor(parts: RunnerParts) {
    this.parts = parts;
    this.rehearsal = new Rehearsal(parts);
  }

  beginBlock(height: Height, epoch: Epoch): void {
    const { context, overlay } = this.parts;
    for (const it of [context, this.rehearsal.context]) {
      it.height = height;
      it.epoch = epoch;
    }
    // L-18: one version for the whole block.
    this.version = versionAt(overlay, height);
  }

  /** How many leaves the last transaction or timer has asked for. */
  get reads(): number {
    return this.parts.context.reads;
  }

  runTransaction(transaction: Transaction, time: Nanos): Receipt {
    const { context, overlay, recent } = this.parts;
    const { txid, sender, at, validUntil, ops } = transaction;
    // L-3: another chain's transaction was never meant for this one: it costs its sender nothing here.
    if (transaction.chainId !== context.chain.chainId)
      return failed(transaction, time, new Refusal("WRONG_CHAIN", {}));
    recent.advance(time);
    const charged = payerOf(overlay, sender);
    const actor = this.admit(transaction, time, charged);
    const isBarred = actor instanceof Refusal;
    const receipt = isBarred
      ? failed(transaction, time, actor)
      : this.runOperations(transaction, time, actor);
    // L-9: what it has done counts, also where all of that was taken back; one that the quota refused costs nothing.
    const looked = Math.floor(this.reads / READS_FOR_ONE);
    const done = isBarred ? 0 : Math.max(context.cost, costOfEvents(context.events), looked);
    const asked = receipt.refusal === undefined ? 0 : this.leastCostOf(ops);
    const cost = Math.min(COST_MAX, Math.max(done, asked));
    const isOverQuota = isBarred && actor.code === "QUOTA";
    // L-4: failed ones leave their mark too.
    const spent = isOverQuota ? 0 : cost;
    recent.add(context.height, { txid, sender, at, validUntil, charged, cost: spent, time });
    return receipt;
  }

  /** L-24: the signatures of chips that it would have checked if it were its turn. Nothing changes by that. */
  rehearse(transaction: Transaction, time: Nanos): readonly SignedItem[] {
    const { context, overlay, registry } = this.parts;
    const { ops, sender, txid, chainId } = transaction;
    const isHeard = ops.some((op) => registry.operation(op.kind).verifiesChip === true);
    if (!isHeard || chainId !== context.chain.chainId) return NOTHING;
    // Who is let in by no quota, as that stands before its turn, has nothing checked either.
    const actor = this.admit(transaction, time, payerOf(overlay, sender));
    if (actor instanceof Refusal) return NOTHING;
    this.rehearsal.context.begin(txid, time, actor);
    return ops.flatMap((op, opIndex) => {
      const operation = registry.operation(op.kind);
      const isNext = operation.verifiesChip === true && this.barred(operation, op, actor) === undefined;
      return isNext ? this.rehearsal.of(operation, op, opIndex) : NOTHING;
    });
  }

  /** L-3: the checks before any operation runs, in this order: the first that fails gives the code. */
  private admit(transaction: Transaction, now: Nanos, charged: Charged): Actor | Refusal {
    const { context, overlay, recent } = this.parts;
    const { sender, at, validUntil, ops } = transaction;
    if (recent.isUsed(sender, at)) return new Refusal("REPLAYED", { at });
    if (now < subtractNanos(at, context.parameter("skew"))) return new Refusal("NOT_YET_VALID", { at });
    if (validUntil > addNanos(at, context.parameter("window")))
      return new Refusal("VALID_TOO_LONG", { validUntil });
    if (now > validUntil) return new Refusal("EXPIRED", { validUntil });
    const actor = resolveActor(overlay, now, sender, transaction.for);
    if (isRejection(actor)) return new Refusal(actor.code, {});
    const most = context.parameter(charged === undefined ? "strangerOps" : "quotaOps");
    const used = recent.spent(charged);
    return used + this.leastCostOf(ops) > most ? new Refusal("QUOTA", { used, most }) : actor;
  }

  /** L-9: before it is known what they make. */
  private leastCostOf(ops: readonly Named[]): number {
    return ops.reduce((sum, { kind }) => sum + leastCost(this.parts.registry.operation(kind)), 0);
  }

  /** L-5: all operations, or none. */
  private runOperations(transaction: Transaction, time: Nanos, actor: Actor): Receipt {
    const { context, overlay } = this.parts;
    const { txid, ops } = transaction;
    const mark = overlay.mark();
    context.begin(txid, time, actor);
    for (const [opIndex, op] of ops.entries()) {
      const refusal = this.runOperation(op, opIndex, actor);
      if (refusal === undefined) continue;
      overlay.revert(mark);
      return failed(transaction, time, refusal, opIndex);
    }
    overlay.commit();
    this.settleTimers();
    return { kind: "transaction", txid, time, refusal: undefined, events: context.events };
  }

  private runOperation(op: Named, opIndex: number, actor: Actor): Refusal | undefined {
    const { context, registry } = this.parts;
    const operation = registry.operation(op.kind);
    const barred = this.barred(operation, op, actor);
    if (barred !== undefined) return new Refusal(barred, {});
    context.beginOperation(opIndex, operation.events);
    const refusal = attempt(operation, () => operation.run(context, op));
    context.endOperation(leastCost(operation));
    return refusal;
  }

  private barred(operation: Operation, op: Named, actor: Actor): RefusalCode | undefined {
    const { overlay } = this.parts;
    if (operation.since > this.version) return "KIND_NOT_ACTIVE";
    // L-18: nobody can be locked in by a withdrawal.
    if (operation.alwaysAllowed !== true && isWithdrawn(overlay, operation.number)) return "KIND_WITHDRAWN";
    return refusalFor(overlay, actor, operation, op);
  }

  /** L-10: its leaf goes, whatever it comes to; if it refuses, that is its receipt, and the block goes on. */
  runTimer(key: TimerKey): Receipt {
    const { context, overlay, registry, timers } = this.parts;
    const value = must(overlay.get(registry.timerSpace, key), "the leaf of a timer that is due");
    overlay.remove(registry.timerSpace, key);
    timers.removed();
    const definition = registry.timer(value.kind);
    const mark = overlay.mark();
    context.begin(key.id, key.due, undefined);
    context.beginOperation(0, definition.events);
    const refusal = attempt(definition, () => definition.run(context, value));
    if (refusal === undefined) this.settleTimers();
    else overlay.revert(mark);
    overlay.commit();
    const { id, due } = key;
    if (refusal === undefined) {
      return { kind: "timer", id, due, timer: value, refusal: undefined, events: context.events };
    }
    return { kind: "timer", id, due, timer: value, refusal: toRefusalRecord(refusal, undefined), events: [] };
  }

  private settleTimers(): void {
    const { context, timers } = this.parts;
    const { set, removed } = context.takeTimerChanges();
    for (const key of set) timers.push(key);
    for (let i = 0; i < removed; i++) timers.removed();
  }
}

/** L-6: what it threw, if that is a refusal; anything else is a bug and goes on its way. */
function attempt(
  { name, codes }: Pick<Operation | TimerDefinition, "name" | "codes">,
  run: () => void,
): Refusal | undefined {
  try {
    run();
    return undefined;
  } catch (thrown) {
    if (!(thrown instanceof Refusal)) throw thrown;
    assert(COMMON.has(thrown.code) || codes.includes(thrown.code), `${name} declares ${thrown.code}`);
    return thrown;
  }
}

function failed(transaction: Transaction, time: Nanos, refusal: Refusal, opIndex?: number): Receipt {
  const { txid } = transaction;
  return { kind: "transaction", txid, time, refusal: toRefusalRecord(refusal, opIndex), events: [] };
}
