import { chainSpace } from "../../../src/engine/genesis.ts";
import type { Receipt } from "../../../src/engine/receipt.ts";
import type { Named } from "../../../src/engine/registry.ts";
import type { Transaction } from "../../../src/engine/transaction.ts";
import type { Op } from "../../../src/modules/all.ts";
import type { Action } from "../../../src/records/governance-actions.ts";
import { keys, participants, type Scope } from "../../../src/records/identity.ts";
import { parameters } from "../../../src/records/parameters.ts";
import { currencies } from "../../../src/records/payments.ts";
import { actionEffect } from "./actions.ts";
import { type Alarm, Book, Deed, isBefore, isTimerKind, TIMERS, type Told } from "./book.ts";
import { differences } from "./compare.ts";
import { designEffect, ringContest, ringDesignOffer } from "./designs.ts";
import { follow, SURPRISING } from "./follow.ts";
import { costOfEvents, Gate, leastCostOf } from "./gate.ts";
import { goodsEffect, ringOffer } from "./goods.ts";
import { endTask, jobEffect } from "./jobs.ts";
import { type Effect, moneyEffect, ringHold } from "./money.ts";
import { show } from "./names.ts";
import type { Leaves, ObservedBlock } from "./observed-block.ts";
import { People } from "./people.ts";
import { programmeEffect, ringProgramme } from "./programmes.ts";
import { Terms } from "./terms.ts";
import { isJudged } from "./unknown.ts";

type TransactionReceipt = Extract<Receipt, { kind: "transaction" }>;
type TimerReceipt = Extract<Receipt, { kind: "timer" }>;

export interface OracleFacts {
  readonly chainId: string;
  /** The state: behind genesis now, and behind each block when that is observed. */
  readonly genesis: Leaves;
  /** L-11 */
  readonly blockTimersMax: number;
}

/** L-18: what the suspended keep. */
const EXIT_SET: ReadonlySet<string> = new Set([
  "participant.object",
  "pay.post",
  "pay.void",
  "pay.redeem",
  "currency.honour",
  "proposal.open",
  "proposal.vote",
  "order.decline",
  "order.withdraw",
  "order.deliver",
  "order.confirm",
  "order.dispute",
  "order.rule",
  "order.approve",
  "job.abort",
  "unit.accept",
  "unit.rescind",
  "unit.scrap",
  "unit.release",
  "proposal.memberVote",
  "validator.ready",
  "validator.rotate",
]);

/** What isn't known any more behind an operation whose money follows from its events. */
const SURE: ReadonlySet<string> = new Set();
const UNSURE: ReadonlySet<string> = new Set([
  "INSUFFICIENT_FUNDS",
  "SPENDING_LIMIT",
  "OVERFLOW",
  "NOT_FOUND",
]);

/** Only followed: whether they are refused is no question here. */
const BELIEVED: ReadonlySet<string> = new Set(["participant.close", "session.grant", "delegation.offer"]);

/** L-8: what a scope says of money. */
function limited(deed: Deed, scope: string, limits: Scope["limits"]): Effect {
  const left = new Map(limits.map((it) => [it.currency, BigInt(it.left)]));
  return () => void deed.book.limits.set(scope, left);
}

/** L-9: one, or one for each thing that it makes: of several only lots are made at once. */
function costOf(op: Op): bigint {
  return op.kind === "lot.split" ? BigInt(op.quantities.length) : leastCostOf(op.kind);
}

/** Events of what is modelled here. */
const MODELLED = /^(?:pay|currency|lot|programme|fund)\./;

/**
 * Money, lots, capacity, quotas and the order of timers once more, slowly: Maps that are searched from end to end, and
 * no code of the ledger's. It is shown what was ordered and what came of it. Of everything within its domain it says
 * whether that was right; of rights, roles and votes it believes the receipt.
 */
export class Oracle {
  private book: Book;
  private readonly people = new People();
  private readonly terms = new Terms();
  private readonly gate: Gate;
  private readonly actions = new Map<string, Action>();
  private readonly leaves: Leaves;
  private readonly timersMax: number;
  private faults: string[] = [];
  /** Whether the last block ended before all its timers had run. */
  private isBehind = false;
  private horizon = 0n;

  constructor({ chainId, genesis, blockTimersMax }: OracleFacts) {
    const term = (name: string) => this.terms.of(name);
    const fund = [...genesis.all(chainSpace)].map(([, it]) => show(it.fund))[0] ?? "";
    this.book = new Book(chainId, fund);
    this.gate = new Gate(chainId, term);
    this.timersMax = blockTimersMax;
    this.leaves = genesis;
    for (const [id, { key, recoveryKey }] of genesis.all(participants)) {
      this.people.add(show(id), show(key), recoveryKey && show(recoveryKey));
      this.book.participants.add(show(id));
    }
    for (const [key, { kind }] of genesis.all(keys)) if (kind === "validator") this.people.addIdle(show(key));
    for (const [code, it] of genesis.all(currencies)) {
      const none = { supply: 0n, attested: 0n, attestedUntil: 0n, paused: false };
      const [issuer, attestor, decimals] = [show(it.issuer), show(it.attestor), BigInt(it.decimals)];
      this.book.coins.set(code, { issuer, attestor, decimals, ...none });
    }
    for (const [number, { value }] of genesis.all(parameters)) this.terms.set(number, BigInt(value));
    this.people.setFund(fund);
  }

  /** Where the state behind the last observed block isn't what it should be. */
  compare(leaves: Leaves): readonly string[] {
    return differences(this.book, leaves, this.isBehind ? undefined : this.horizon);
  }

  /** What the block shows that can't be. Each block once, in order. */
  observe({ height, horizon, transactions, receipts }: ObservedBlock): readonly string[] {
    this.faults = [];
    let [clock, timers, count] = [0n, 0, 0];
    let last: Pick<Alarm, "due" | "id"> | undefined;
    for (const receipt of receipts) {
      const next = transactions[count];
      if (receipt.kind === "timer") {
        const key = { due: receipt.due, id: show(receipt.id) };
        // L-10: among themselves by due time, then by id; after what came up to then, before what came later.
        this.need(last === undefined || isBefore(last, key), "L-10 timers out of order", receipt);
        this.need(count === 0 || key.due >= clock, "L-10 a timer late", receipt);
        this.need(
          key.due <= horizon && (next === undefined || key.due < next.time),
          "L-10 a timer early",
          receipt,
        );
        last = key;
        this.need(timers < this.timersMax, "L-11 a timer too many", receipt);
        timers += Math.max(1, Number(costOfEvents(receipt.events)));
        this.runTimer(receipt);
        continue;
      }
      if (next === undefined) {
        this.fault("a receipt of nothing that was ordered");
        continue;
      }
      if (timers < this.timersMax) this.needQuiet(next.time - 1n);
      count++;
      clock = next.time;
      this.need(show(receipt.txid) === show(next.transaction.txid), "a receipt out of order", receipt);
      this.need(receipt.time === next.time, "a receipt of another time", receipt);
      this.runTransaction(next.transaction, receipt);
    }
    if (count < transactions.length) this.fault("a transaction without receipt");
    this.isBehind = timers >= this.timersMax;
    this.horizon = horizon > clock ? horizon : clock;
    if (!this.isBehind) this.needQuiet(horizon);
    this.gate.endBlock(transactions.at(-1)?.time, this.horizon);
    return this.faults.map((it) => `height ${height}: ${it}`);
  }

  private fault(text: string): void {
    this.faults.push(text);
  }

  private need(holds: boolean, what: string, receipt: Receipt): void {
    if (holds) return;
    const name = receipt.kind === "timer" ? `${receipt.timer.kind} due ${receipt.due}` : show(receipt.txid);
    this.fault(`${what}: ${name}`);
  }

  /** L-10: nothing that is known here waits up to this time. */
  private needQuiet(until: bigint): void {
    const next = this.book.nextAlarm();
    if (next !== undefined && next.due <= until)
      this.fault(`L-10 ${next.kind} of ${next.entity}, due ${next.due}, hasn't run by ${until}`);
  }

  private deedOf(at: {
    acting: string | undefined;
    scope?: string | undefined;
    now: bigint;
    cause: string;
    opIndex: number;
  }): Deed {
    return new Deed(this.book, { scope: undefined, ...at, term: (name) => this.terms.of(name) });
  }

  private noteEvents(events: readonly Named[], now: bigint): void {
    for (const event of events) {
      this.people.note(event, now, this.terms.of("rotationObjection"));
      if (event.kind === "participant.registered") this.book.participants.add(show(event["participant"]));
      if (event.kind === "unit.offered")
        this.book.unitOffers.set(show(event["unit"]), { by: show(event["by"]), to: show(event["to"]) });
      this.noteKit(event);
      if (event.kind === "proposal.opened")
        this.actions.set(show(event["proposal"]), event["action"] as Action);
      if (event.kind !== "parameter.set") continue;
      const { value } = event["value"] as { readonly value: number | bigint };
      this.terms.set(Number(event["parameter"]), BigInt(value));
    }
  }

  /** D-9: whose it is, and what it costs now. */
  private noteKit(event: Named): void {
    if (event.kind !== "kit.published" && event.kind !== "kit.repriced") return;
    const kit = show(event["kit"]);
    const author = event.kind === "kit.published" ? show(event["author"]) : this.book.kits.get(kit)?.author;
    if (author !== undefined) this.book.kits.set(kit, { author, fee: BigInt(show(event["fee"])) });
  }

  private needTold(name: string, told: readonly Told[], events: readonly Named[]): void {
    const actual = events.filter((it) => MODELLED.test(it.kind)).map(show);
    const wanted = told.map(show);
    if (actual.join("\n") === wanted.join("\n")) return;
    this.fault(`${name}: it says\n  ${actual.join("\n  ")}\nand should say\n  ${wanted.join("\n  ")}`);
  }

  private runTransaction(transaction: Transaction, { refusal, events, time }: TransactionReceipt): void {
    const { sender, ops } = transaction;
    const owner = this.people.ownerOf(show(sender));
    const early = refusal?.opIndex === undefined ? refusal?.code : undefined;
    const actsFor = transaction.for && show(transaction.for);
    const barred = this.people.refusal(show(sender), actsFor, time);
    const wanted = this.gate.judge(transaction, time, this.people.payerOf(show(sender)), barred);
    const cause = show(transaction.txid);
    const isAsWanted =
      wanted === early || (early === "QUOTA" && wanted === undefined && this.gate.mayBeOver());
    if (!isAsWanted) this.fault(`${cause}: ${early ?? "let in"} and should be ${wanted ?? "let in"}`);
    if (early !== undefined) return;
    // What has just come in may already be named by the operations behind it.
    for (const it of events)
      if (/^(?:participant.registered|standard.published)$/.test(it.kind)) this.noteEvents([it], time);
    const before = this.book.copy();
    const acting = actsFor ?? owner;
    const scope = this.people.scopeOf(show(sender), actsFor);
    const isSuspended =
      acting !== undefined && this.people.isSuspended(acting) && !this.people.isCold(show(sender));
    const told: Told[] = [];
    for (const [opIndex, named] of ops.entries()) {
      const op = named as Op;
      const deed = this.deedOf({ acting, scope, now: time, cause, opIndex });
      deed.need(!isSuspended || EXIT_SET.has(op.kind), "SUSPENDED");
      const code = refusal?.opIndex === opIndex ? refusal.code : undefined;
      const isUnsure = ops.slice(0, opIndex).some((it) => SURPRISING.test(it.kind));
      this.runOperation(deed, op, code, `${cause} ${opIndex} ${op.kind}`, isUnsure ? UNSURE : SURE);
      told.push(...deed.told);
      if (code !== undefined) break;
    }
    if (refusal !== undefined) {
      this.gate.failed();
      this.book = before;
      return;
    }
    const cost = ops.reduce((sum, it) => sum + costOf(it as Op), 0n);
    const ofEvents = costOfEvents(events);
    const isPayment = ops.every((it) => it.kind.startsWith("pay."));
    this.gate.succeeded(cost > ofEvents ? cost : ofEvents, isPayment);
    const at = ops.findIndex((it) => SURPRISING.test(it.kind));
    const follower = this.deedOf({ acting, scope, now: time, cause, opIndex: Math.max(at, 0) });
    this.follow(follower, events, ops as readonly Op[]);
    this.needTold(cause, [...told, ...follower.told], events);
    this.noteEvents(events, time);
  }

  private effectOf(deed: Deed, op: Op): Effect | "other" {
    if (op.kind === "proposal.open") {
      const effect = actionEffect(deed, op.action);
      return effect === "other" ? "other" : () => undefined;
    }
    if (op.kind === "participant.close") return () => void deed.book.closed.add(deed.acting ?? "");
    if (op.kind === "session.grant") return limited(deed, deed.newId("sess"), op.limits);
    if (op.kind === "delegation.offer") return limited(deed, `${deed.acting} ${show(op.to)}`, op.limits);
    for (const effect of [
      moneyEffect(deed, op),
      goodsEffect(deed, op, this.people.bodies),
      programmeEffect(deed, op, this.people.bodies),
      designEffect(deed, op),
      jobEffect(deed, op),
    ])
      if (effect !== "other") return effect;
    return "other";
  }

  /** One operation that was refused with this code, or taken. */
  private runOperation(
    deed: Deed,
    op: Op,
    code: string | undefined,
    name: string,
    unsure: ReadonlySet<string>,
  ): void {
    const effect = this.effectOf(deed, op);
    const isOther = effect === "other" || BELIEVED.has(op.kind);
    if (code === undefined) {
      // L-7: a key that the state doesn't know can only register.
      deed.need(deed.acting !== undefined || op.kind === "participant.register", "NOT_PERMITTED");
      if (deed.isGoodBut(unsure)) {
        if (effect !== "other") effect?.();
      } else this.fault(`${name}: taken, and should be ${deed.shown}`);
      return;
    }
    if (unsure.has(code)) return;
    if ((code === "SUSPENDED" || (!isOther && isJudged(op.kind, code))) && !deed.has(code))
      this.fault(`${name}: refused with ${code}, and should be ${deed.shown || "taken"}`);
  }

  private runTimer(receipt: TimerReceipt): void {
    const { timer, due, events, id } = receipt;
    this.need(receipt.refusal === undefined, "L-10 a timer refused", receipt);
    const deed = this.deedOf({ acting: undefined, now: due, cause: show(id), opIndex: 0 });
    const next = this.book.nextAlarm();
    const isFirst = next === undefined || !isBefore(next, { due, id: show(id) });
    if (!isTimerKind(timer.kind)) {
      this.need(isFirst, `L-10 ${next?.kind} of ${next?.entity} should come before`, receipt);
      if (timer.kind === "participant.previousKeyExpires")
        this.people.previousKeyExpires(show(timer["participant"]));
      if (timer.kind === "proposal.executes") this.runAction(deed, show(timer["proposal"]), events);
      this.follow(deed, events, []);
      this.needTold(`${timer.kind} due ${due}`, deed.told, events);
      this.noteEvents(events, due);
      return;
    }
    const entity = show(timer[TIMERS[timer.kind].field]);
    const alarm = this.book.alarms.get(`${timer.kind} ${entity}`);
    this.need(
      alarm !== undefined && alarm.due === due && alarm.id === show(id),
      "L-10 nobody set it",
      receipt,
    );
    this.need(isFirst, `L-10 ${next?.kind} of ${next?.entity} should come before`, receipt);
    this.book.stopAlarm(timer.kind, entity);
    this.ring(deed, timer.kind, entity);
    this.follow(deed, events, []);
    this.need(deed.isGood(), `what it was for isn't there`, receipt);
    this.needTold(`${timer.kind} due ${due}`, deed.told, events);
  }

  private follow(deed: Deed, events: readonly Named[], ops: readonly Op[]): void {
    const faults: string[] = [];
    follow({ deed, events, ops, leaves: this.leaves, fund: this.book.fund, faults });
    for (const it of faults) this.fault(it);
  }

  private ring(deed: Deed, kind: keyof typeof TIMERS, entity: string): void {
    if (kind === "lot.offerExpires") ringOffer(deed, entity);
    else if (kind === "design.offerExpires") ringDesignOffer(deed, entity);
    else if (kind === "design.contestLapses") ringContest(deed, entity);
    else if (kind === "job.overdue") endTask(deed, entity);
    else if (kind === "programme.lapses" || kind === "programme.ends") ringProgramme(deed, kind, entity);
    else ringHold(deed, kind, entity);
  }

  /** What was voted for takes effect, or doesn't. */
  private runAction(deed: Deed, proposal: string, events: readonly Named[]): void {
    const action = this.actions.get(proposal);
    const end = events.at(-1);
    if (action === undefined || end === undefined) return this.fault(`proposal ${proposal} was never opened`);
    const effect = actionEffect(deed, action);
    const code = String(end["code"]);
    if (effect === "other" || end.kind === "proposal.vetoed") return;
    if (end.kind === "proposal.executed") {
      if (deed.isGood()) effect?.();
      else this.fault(`proposal ${proposal} (${action.kind}): executed, and should be ${deed.shown}`);
    } else if (isJudged("proposal.executes", code) && !deed.has(code))
      this.fault(
        `proposal ${proposal} (${action.kind}): failed with ${code}, and should be ${deed.shown || "done"}`,
      );
  }
}
