/** L-55, L-56: charges the bytes of one transaction to its sender's budgets and state quota. */

import { type Id, type Nanos, SECOND } from "@touchmark/core";
import { perCatalog } from "../../records/catalog.ts";
import { accountUsage, usageOf } from "../../records/identity.ts";
import { accountCurrencies, balances, supplies } from "../../records/payments.ts";
import type { Overlay } from "../../store/overlay.ts";
import type { Named } from "../named.ts";
import type { EncodedEvents } from "../receipt.ts";
import { Refusal } from "../refusal.ts";
import type { Ledger, Registry } from "../registry.ts";
import type { Transaction } from "../transaction.ts";
import {
  type Allowance,
  allowanceOf,
  type Budget,
  type BudgetCheck,
  budgetLevel,
  budgetWait,
  CLIENT_LEVEL_MAX,
  chargeAllowance,
  chargeBudget,
  isSharedByCustomers,
  LEVEL_MAX,
  mayUseReserve,
  overflowBudgetOf,
  regularBudgets,
  selectBudgets,
  stateUsage,
  storageLimitOf,
} from "./budgets.ts";
import { reserveShareOf } from "./essential-operations.ts";
import { chargeImport, importRefunds, refundedBytes } from "./import-allowance.ts";
import type { Charged } from "./quota.ts";
import type { WorkMeter } from "./work-meter.ts";

/**
 * L-94: a number's encoding grows with its value, so a sender could measure another participant's balance or
 * counts from its own usage. The numbers of accounts and currencies bound these entries.
 */
const UNCOUNTED: ReadonlySet<number> = new Set(
  [balances, accountCurrencies, supplies, accountUsage].map((it) => it.number),
);

const eventCopiesOf = perCatalog(
  ({ manifests }) => new Set(manifests.flatMap((it) => it.eventCopies ?? []).map((it) => it.number)),
);

interface MeterDependencies {
  readonly overlay: Overlay;
  readonly ledger: Ledger;
  readonly context: { readonly work: WorkMeter };
}

export class StorageMeter {
  private readonly overlay: Overlay;
  private readonly registry: Registry;
  private readonly eventCopies: ReadonlySet<number>;
  private readonly check: BudgetCheck;
  private readonly payer: Charged;
  private readonly indexedBytesFactor: number;
  private readonly now: Nanos;
  private readonly allowance: Allowance;
  /** Undefined if the budgets are used up. */
  private budgets: readonly Budget[] | undefined;
  private bytes: number;
  /** L-100: the company that imports, and its open objects before the transaction. */
  private importer: { readonly account: Id<"acct">; readonly openObjects: number } | undefined;

  constructor(
    { overlay, ledger: { catalog, registry }, context }: MeterDependencies,
    transaction: Transaction,
    payer: Charged,
    now: Nanos,
  ) {
    this.overlay = overlay;
    this.registry = registry;
    this.eventCopies = eventCopiesOf(catalog);
    this.payer = payer;
    this.indexedBytesFactor = context.work.prices.indexedBytesFactor;
    this.now = now;
    this.allowance = allowanceOf(overlay, payer, transaction.sender);
    this.check = {
      levelMax: LEVEL_MAX,
      levelOf: (it) => budgetLevel(overlay, it, now),
      reserveShare: () => reserveShareOf(registry, transaction),
    };
    this.budgets = selectBudgets(this.allowance, this.check);
    this.bytes = transaction.bytes + this.allowance.overhead;
  }

  /** L-3: refuses a transaction whose budgets are used up. */
  checkBudget(): Refusal | undefined {
    if (this.budgets !== undefined) return undefined;
    const wait = budgetWait(this.allowance, { ...this.check, levelMax: CLIENT_LEVEL_MAX });
    return new Refusal("DAILY_BUDGET", { waitSeconds: Number(wait / SECOND) });
  }

  /** Call it before the operations run for `account`. */
  start(ops: readonly Named[], account: Id<"acct"> | undefined): void {
    // A machine's routine uploads must not use up its owner's allowance.
    if (account === undefined || this.payer?.by === "machine") return;
    if (ops.every((it) => this.registry.operation(it.kind).isImport)) {
      this.importer = { account, openObjects: usageOf(this.overlay, account).openObjects };
    }
  }

  /**
   * Counts the writes since `mark`, the events and the new timers, unless they exceed a limit. The state that staff
   * add counts against their `company`.
   */
  addResults(mark: number, events: EncodedEvents, timers: number, company?: Id<"acct">): Refusal | undefined {
    const { overlay, registry } = this;
    // A timer is removed when it runs, and no transaction would get its bytes back.
    const growth = overlay.growthSince(mark, (it) => it !== registry.timerSpace.number && !UNCOUNTED.has(it));
    const refusal = growth === 0 ? undefined : this.addState(growth, company ?? this.payer?.account);
    if (refusal !== undefined) return refusal;

    const eventBytes = events.reduce((sum, it) => sum + it.bytes.length, 0);
    const copies = growth > 0 ? overlay.growthSince(mark, (it) => this.eventCopies.has(it)) : 0;
    const indexed = this.indexedBytesFactor * (eventBytes + Math.max(0, growth - copies));
    const bytes = this.bytes + indexed + timers * this.allowance.overhead;
    if (this.payFromImportAllowance(bytes)) return undefined;

    const shared = overflowBudgetOf(overlay, this.payer, bytes);
    if (shared !== undefined && this.budgets?.some(isSharedByCustomers) === false) {
      const wait = this.check.levelOf(shared) - LEVEL_MAX;
      if (wait > 0n) return new Refusal("DAILY_BUDGET", { waitSeconds: Number(wait / SECOND) });
      this.budgets = [...this.budgets, shared];
    }

    this.bytes = bytes;
    return undefined;
  }

  /** Charges the transaction, even if it was refused, because nodes store it all the same. */
  finish(): void {
    const budgets = this.budgets ?? regularBudgets(this.allowance, this.check);
    if (this.bytes > 0) {
      for (const budget of budgets) chargeBudget(this.overlay, budget, this.bytes, this.now);
      chargeAllowance(this.overlay, this.payer, budgets, this.bytes);
    }
    this.overlay.commit();
  }

  private payFromImportAllowance(bytes: number): boolean {
    const { overlay, importer, budgets = [] } = this;
    if (importer === undefined) return false;
    const objects = Math.max(0, usageOf(overlay, importer.account).openObjects - importer.openObjects);
    if (!chargeImport(overlay, importer.account, { bytes, objects }, this.now)) return false;
    for (const it of budgets) overlay.put(importRefunds, it.id, refundedBytes(overlay, it) + this.bytes);
    this.bytes = 0;
    return true;
  }

  private addState(growth: number, account: Id<"acct"> | undefined): Refusal | undefined {
    const { overlay, allowance } = this;
    const key = { account };
    const used = overlay.get(stateUsage, key) ?? 0;
    const max = storageLimitOf(overlay, key.account, "stateQuotaMiB");
    if (growth > 0 && used + growth > max) {
      // L-57: above the quota, the reserve limits how fast essential transactions add state.
      if (!mayUseReserve(allowance, this.check)) return new Refusal("STATE_QUOTA", { used, max });
      chargeBudget(overlay, allowance.reserve, growth, this.now);
    }
    if (used + growth > 0) overlay.put(stateUsage, key, used + growth);
    else overlay.remove(stateUsage, key);
    return undefined;
  }
}
