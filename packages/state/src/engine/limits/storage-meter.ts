/** L-55, L-56: charges the bytes of one transaction to its sender's budgets and state quota. */
import { encodeTo, type Nanos, Writer } from "@touchmark/core";
import type { Overlay } from "../../store/overlay.ts";
import { Refusal } from "../refusal.ts";
import type { Named, Registry } from "../registry.ts";
import type { Transaction } from "../transaction.ts";
import {
  type Allowance,
  allowanceOf,
  type Budget,
  budgetUsage,
  chargeAllowance,
  chargeBudget,
  LEVEL_MAX,
  levelAt,
  selectBudgets,
  stateUsage,
  storageLimitOf,
} from "./budgets.ts";
import { isEssential } from "./essential-operations.ts";
import type { Charged } from "./quota.ts";

/** The index stores events and records a second time, as text and with several keys. */
const INDEXED_BYTES_FACTOR = 8;

const writer = new Writer();

export class StorageMeter {
  private readonly overlay: Overlay;
  private readonly registry: Registry;
  private readonly transaction: Transaction;
  private readonly payer: Charged;
  private readonly now: Nanos;
  private readonly allowance: Allowance;
  /** Undefined if the budgets are used up. */
  private readonly budgets: readonly Budget[] | undefined;
  private bytes: number;

  constructor(
    { overlay, registry }: { readonly overlay: Overlay; readonly registry: Registry },
    transaction: Transaction,
    payer: Charged,
    now: Nanos,
  ) {
    this.overlay = overlay;
    this.registry = registry;
    this.transaction = transaction;
    this.payer = payer;
    this.now = now;
    this.allowance = allowanceOf(overlay, payer, transaction.sender);
    this.budgets = selectBudgets(
      this.allowance,
      (it) => this.isAvailable(it),
      () => isEssential(registry, transaction),
    );
    this.bytes = transaction.bytes + this.allowance.overhead;
  }

  /** L-3: refuses a transaction whose budgets are used up. */
  checkBudget(): Refusal | undefined {
    return this.budgets === undefined ? new Refusal("DAILY_BUDGET", {}) : undefined;
  }

  /** Counts the writes since `mark`, the events and the new timers, unless they exceed the state quota. */
  addResults(mark: number, events: readonly Named[], timers: number): Refusal | undefined {
    const { overlay, registry } = this;
    // A timer is removed when it runs, and no transaction would get its bytes back.
    const growth = overlay.growthSince(mark, registry.timerSpace);
    const refusal = growth === 0 ? undefined : this.addState(growth);
    if (refusal !== undefined) return refusal;
    writer.reset();
    for (const event of events) encodeTo(writer, registry.eventSchema, event);
    this.bytes +=
      INDEXED_BYTES_FACTOR * (writer.offset + Math.max(0, growth)) + timers * this.allowance.overhead;
    return undefined;
  }

  /** Charges the transaction, even if it was refused, because nodes store it all the same. */
  finish(): void {
    const budgets = this.budgets ?? this.allowance.regular;
    for (const budget of budgets) chargeBudget(this.overlay, budget, this.bytes, this.now);
    chargeAllowance(this.overlay, this.payer, budgets, this.bytes);
    this.overlay.commit();
  }

  private addState(growth: number): Refusal | undefined {
    const { overlay, allowance } = this;
    const key = { account: this.payer?.account };
    const used = overlay.get(stateUsage, key) ?? 0;
    const max = storageLimitOf(overlay, key.account, "stateQuotaMiB");
    if (growth > 0 && used + growth > max) {
      // L-57: above the quota, the reserve limits how fast essential transactions add state.
      if (!isEssential(this.registry, this.transaction) || !this.isAvailable(allowance.reserve))
        return new Refusal("STATE_QUOTA", { used, max });
      chargeBudget(overlay, allowance.reserve, growth, this.now);
    }
    if (used + growth > 0) overlay.put(stateUsage, key, used + growth);
    else overlay.remove(stateUsage, key);
    return undefined;
  }

  private isAvailable({ id }: Budget): boolean {
    return levelAt(this.overlay.get(budgetUsage, id), this.now) <= LEVEL_MAX;
  }
}
