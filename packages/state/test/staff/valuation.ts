/**
 * Values a company as its accountant would. It reads only business records, and knows nothing about limits, grants
 * or the cost that an operation declares.
 */
import { type Id, must } from "@touchmark/core";
import { balances, holds, includesId, isSameId } from "@touchmark/engine";
import { type PurchaseOrder, purchaseOrders } from "../../src/modules/purchasing/records.ts";
import { deferredTotal, dividePayment } from "../../src/modules/trade/orders/terms.ts";
import { type BillLine, bills } from "../../src/records/bills.ts";
import { invoices, receivables } from "../../src/records/finance.ts";
import { type Lot, lots } from "../../src/records/materials.ts";
import { isOrderEnded, type Order, orderOutcomes, orders } from "../../src/records/orders.ts";
import { recallCounts } from "../../src/records/recalls.ts";
import { type Unit, units } from "../../src/records/units.ts";
import { acknowledgementOfUnit } from "../../src/shared/digital-thread/unit-warnings.ts";
import type { Ledger } from "../support/ledger.ts";
import { STAFF_DOMAINS } from "./domains.ts";
import type { Scene } from "./scenes.ts";

/** I-33: a bill allows the inputs of each product, and as much again for scrap. */
const INPUTS_WITH_SCRAP = 2;

export interface Value {
  /** Money less debts, in cents. A claim can be worthless, so it makes up for no payment. */
  readonly cash: number;
  /** The same, with claims. */
  readonly wealth: number;
  /** Less than zero: what the company has promised to pay outside the ledger. */
  readonly outsideMoney: number;
  /** The goods that the company holds, less those that it has promised. */
  readonly goods: number;
  /** The same, without the goods that have a warning. */
  readonly soundGoods: number;
}

function sum<T>(items: readonly T[], amountOf: (item: T) => number): number {
  return items.reduce((total, it) => total + amountOf(it), 0);
}

export class Valuation {
  private readonly ledger: Ledger;
  private readonly company: Id<"acct">;
  /** The ledger before the staff action. It has the bills and prices that the company has agreed to. */
  private readonly agreed: Ledger;

  constructor(ledger: Ledger, scene: Scene) {
    this.ledger = ledger;
    this.company = scene.company;
    this.agreed = scene.ledger;
  }

  value(): Value {
    const cash =
      this.money() - this.debts() - this.purchases("ledger") + this.escrowPurchases() + this.amendments();
    const exchanged = this.promisedGoods() + this.boughtGoods();

    return {
      cash,
      wealth: cash + this.claims(),
      outsideMoney: -this.purchases("outside"),
      goods: this.stock("all") - exchanged,
      soundGoods: this.stock("sound") - exchanged,
    };
  }

  private isCompany(id: Id<"acct"> | undefined): boolean {
    return isSameId(id, this.company);
  }

  /** Held money is at risk until the timers return it. */
  private money(): number {
    const own = this.ledger.store.all(balances).filter(([key]) => this.isCompany(key.account));
    return sum(own, ([, balance]) => balance.free);
  }

  private debts(): number {
    const { store } = this.ledger;
    const owed = store.all(invoices).filter(([, it]) => this.isCompany(it.debtor));
    const loans = sum(STAFF_DOMAINS, (it) => it.debts?.(this.ledger, this.company) ?? 0);

    return sum(owed, ([, it]) => it.unpaid + it.interest - it.pooled) + loans;
  }

  private claims(): number {
    const { store } = this.ledger;
    let total = 0;

    for (const [, { holder, unpaid, interest, pledge }] of store.all(receivables)) {
      if (this.isCompany(holder)) total += unpaid + interest - (pledge?.owed ?? 0);
      if (this.isCompany(pledge?.financier)) total += pledge?.owed ?? 0;
    }

    return total + sum(STAFF_DOMAINS, (it) => it.claims?.(this.ledger, this.company) ?? 0);
  }

  /** The price of the goods that suppliers can still deliver. */
  private purchases(paid: "ledger" | "outside"): number {
    const open = this.confirmedPurchases().filter(({ buyer, payment }) => {
      const isOutside = payment.kind === "outside";
      return this.isCompany(buyer) && isOutside === (paid === "outside");
    });

    return sum(
      open.flatMap((it) => it.lines),
      ({ quantity, received, price }) =>
        price ? (Math.max(0, quantity - received) * price.amount) / price.per : 0,
    );
  }

  private confirmedPurchases(): readonly PurchaseOrder[] {
    const all = this.ledger.store.all(purchaseOrders).map(([, order]) => order);
    return all.filter((it) => it.status === "CONFIRMED");
  }

  /** An open order on payment terms is a debt. A sound delivery is worth its agreed price. */
  private escrowPurchases(): number {
    const own = this.ledger.store.all(orders).filter(([, it]) => this.isCompany(it.terms.buyer));
    const open = own.filter(([, it]) => !isOrderEnded(it));

    const received = sum(this.fulfilledOrders(), ({ before, after, paidFor }) => {
      const count = Math.min(paidFor, soundDeliveries(before, after));
      const { quantity, inspectionFee } = before.terms;
      const escrow = before.escrow && this.agreed.view.get(holds, before.escrow)?.left;
      const price = (escrow ?? 0) - inspectionFee + deferredTotal(before.terms);
      return (price / quantity - penaltyPerUnit(after)) * count + after.inspectionEarned;
    });
    return received - sum(open, ([, it]) => deferredTotal(it.terms));
  }

  /** Nobody fulfils an order while the timers run, so an amendment is valued as if the order will be fulfilled. */
  private amendments(): number {
    return sum(this.agreed.store.all(orders), ([id, { terms: before }]) => {
      const order = must(this.ledger.view.get(orders, id), "the order");
      const { buyer, maker, quantity, unitPrice } = order.terms;
      if (isOrderEnded(order)) return 0;

      // The buyer's balance already shows the change of the escrow.
      if (this.isCompany(buyer)) return (quantity - before.quantity) * before.unitPrice;
      return this.isCompany(maker) ? (unitPrice - before.unitPrice) * quantity : 0;
    });
  }

  /** `escrowPurchases` has valued these units already. */
  private boughtGoods(): number {
    return sum(this.fulfilledOrders(), ({ before, after, paidFor }) => {
      const count = Math.min(paidFor, arrivedUnits(after));
      return count * this.worthWithParts(before.terms.version);
    });
  }

  /** The company's escrow orders that were open before the staff action and have ended, with the units paid for. */
  private fulfilledOrders(): readonly { before: Order; after: Order; paidFor: number }[] {
    return this.agreed.store.all(orders).flatMap(([id, before]) => {
      const outcome = this.ledger.view.get(orderOutcomes, id);
      if (!this.isCompany(before.terms.buyer) || isOrderEnded(before) || outcome === undefined) return [];

      const after = must(this.ledger.view.get(orders, id), "the order");
      return [{ before, after, paidFor: outcome.kind === "settled" ? outcome.units : 0 }];
    });
  }

  /** Each base unit of a material or part is worth 1. A product is also worth the inputs that its bill allows. */
  private worthOf(version: Id<"vers"> | undefined): number {
    const consumed = this.billOf(version).filter((it) => !it.isInstalled);
    return 1 + sum(consumed, (it) => this.worthOfLine(it)) * INPUTS_WITH_SCRAP;
  }

  private worthWithParts(version: Id<"vers"> | undefined): number {
    const installed = this.billOf(version).filter((it) => it.isInstalled);
    return this.worthOf(version) + sum(installed, (it) => this.worthOfLine(it));
  }

  private worthOfLine({ item, max, per }: BillLine): number {
    const version = item.kind === "version" ? item.version : undefined;
    return (this.worthWithParts(version) * max) / per;
  }

  private billOf(version: Id<"vers"> | undefined): readonly BillLine[] {
    return (version && this.agreed.view.get(bills, version)?.lines) ?? [];
  }

  private stock(which: "all" | "sound"): number {
    const isCounted = (hasWarning: boolean) => which === "all" || !hasWarning;
    const { store, view } = this.ledger;
    let total = 0;

    for (const [id, lot] of store.all(lots)) {
      const marks = view.get(recallCounts, { kind: "lot", id })?.open ?? 0;
      if (this.hasLot(lot) && isCounted(marks > 0)) total += lot.left * this.worthOf(lot.version);
    }

    for (const [id, unit] of store.all(units)) {
      const hasWarning = unit.flag !== "none" || acknowledgementOfUnit(view, id) !== undefined;
      if (this.hasUnit(unit) && isCounted(hasWarning)) total += this.worthOf(unit.version);
    }
    return total;
  }

  private hasLot({ owner, status }: Lot): boolean {
    return this.isCompany(owner) && status !== "WITHDRAWN";
  }

  private hasUnit(unit: Unit): boolean {
    if (unit.parent !== undefined) {
      return this.hasUnit(must(this.ledger.view.get(units, unit.parent), "an assembly"));
    }

    const { owner, custodian, status, lien, isTest } = unit;
    const exists = !isTest && status !== "SCRAPPED" && status !== "RETIRED";
    return exists && lien === undefined && this.isCompany(owner) && this.isCompany(custodian);
  }

  /** The goods that customers have ordered and not yet received. */
  private promisedGoods(): number {
    const { store, view } = this.ledger;

    const sales = this.confirmedPurchases().filter((it) => this.isCompany(it.supplier));
    let total = sum(
      sales.flatMap((it) => it.lines),
      (line) => Math.max(0, line.quantity - line.received) * this.worthWithParts(line.version),
    );

    for (const [, { terms, committedAt, units: made }] of store.all(orders)) {
      if (!this.isCompany(terms.maker) || committedAt === undefined) continue;
      const delivered = made.filter((id) => !this.hasUnit(must(view.get(units, id), "a unit")));
      total += (terms.quantity - delivered.length) * this.worthWithParts(terms.version);
    }
    return total;
  }
}

/** A ruling decides which units are sound. Without one, they are the units that arrived and were not disputed. */
function soundDeliveries(before: Order, after: Order): number {
  if (after.ruling !== undefined) return after.units.length - after.ruling.ruling.voidUnits.length;
  return before.dispute === undefined ? arrivedUnits(after) : 0;
}

function arrivedUnits({ units: made, received, tendered }: Order): number {
  const arrived = [...received, ...tendered.map((it) => it.unit)];
  return made.filter((it) => includesId(arrived, it)).length;
}

/** A late unit is worth less by the agreed penalty. */
function penaltyPerUnit({ terms, tendered }: Order): number {
  const times = tendered.map((it) => it.at);
  return dividePayment(terms, times, { buyerBps: 0 }).penalty / Math.max(1, times.length);
}
