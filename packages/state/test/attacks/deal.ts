import { DAY, type Id, must, Nanos } from "@touchmark/core";
import type { Ruling, Terms } from "../../src/records/orders.ts";
import { reputationOf } from "../../src/shared/reputation/counters.ts";
import { idIn, plantRole } from "../modules/certification/world.ts";
import type { FabricationFixture } from "../modules/fabrication/fabrication-fixture.ts";
import { moneyOf, type OrderCase } from "../modules/orders/notices.ts";
import type { Ledger } from "../support/ledger.ts";
import { amount } from "../support/money.ts";

export const NOTICE = 14n * DAY;
export const REVIEW_WINDOW = 2n * DAY;
export const PRICE = 2_000;
/** What Mia earns for a unit: its price, less a royalty of 100 and 30 for the fund. */
export const SHARE = 1_870;
export const ARBITER_FEE = 200;
/** What Cy receives if Mia defaults. */
export const COMPENSATION = 300;
/** An honest ruling for a maker that was obstructed. */
export const MAKER_NOT_AT_FAULT: Partial<Ruling> = { feeOnBuyerBps: 10_000, waivedBps: 10_000 };

/** Two units, due in 20 days, with 10 days of grace and a penalty of 1% a day. Ivo is the inspector. */
export function dealTerms(it: FabricationFixture): Terms {
  const money = { unitPrice: amount(PRICE), arbiterFee: amount(ARBITER_FEE) };
  const penalty = { lateBpsPerDay: 100, lateCapBps: 1_000 };
  const bond = amount(ARBITER_FEE + COMPENSATION);
  return { ...it.terms(), ...money, ...penalty, bond, requiresInspection: false };
}

/** An order that Mia has accepted from Cy. Every step uses the real operations. Moe can be its carrier. */
export class Deal<Fixture extends FabricationFixture> implements OrderCase {
  readonly it: Fixture;
  readonly ledger: Ledger;
  readonly order: Id<"ordr">;
  private readonly initialMoney: ReadonlyMap<string, number>;

  constructor(it: Fixture, changes: Partial<Terms> = {}, licence?: Id<"licn">) {
    this.it = it;
    this.ledger = it.ledger;
    this.initialMoney = new Map(["Cy", "Mia"].map((name) => [name, moneyOf(it.ledger, name)]));
    plantRole(it.ledger, "Moe", "carrier");
    const agreement = { ...dealTerms(it), ...changes };
    const placed = it.mustSend("Cy", { ...agreement, kind: "order.place", agreement });
    this.order = idIn(placed, "order.placed", "ordr", "order");
    it.mustSend("Mia", { kind: "order.accept", order: this.order, licence });
  }

  get status(): string {
    return this.it.order(this.order).status;
  }

  get units(): readonly Id<"unit">[] {
    return this.it.order(this.order).units;
  }

  get first(): Id<"unit"> {
    return must(this.units[0], "a unit");
  }

  get lateOrders(): number {
    return reputationOf(this.ledger.view, this.ledger.id("Mia"), "maker").late;
  }

  /** What each participant has gained since before the order, including money on hold. */
  gains(...names: readonly string[]): readonly number[] {
    return names.map((name) => moneyOf(this.ledger, name) - (this.initialMoney.get(name) ?? 0));
  }

  make(count = 2): this {
    const { it, order } = this;
    it.produce(it.running({ kind: "order", order }, { quantity: count }), count);
    return this;
  }

  /** Ivo records one verdict for each unit. */
  inspect(...verdicts: readonly ("PASS" | "FAIL")[]): this {
    const { it } = this;
    const values = verdicts.map((verdict) => (verdict === "PASS" ? 100 : 0));
    it.mustSend("Ivo", ...this.units.map((unit, at) => it.inspectOp(unit, values[at], it.gauge)));
    return this;
  }

  ship(): this {
    this.it.mustSend("Mia", { kind: "order.ship", order: this.order });
    return this;
  }

  offer(from: string, to: string, units = this.units): this {
    const terms = { what: "custody", to: this.ledger.id(to), until: this.it.after(90n * DAY) };
    this.it.mustSend(from, ...units.map((unit) => this.it.offerOp(unit, terms)));
    return this;
  }

  accept(by: string, units = this.units): this {
    this.it.mustSend(by, ...units.map((unit) => this.it.acceptOp(unit, { what: "custody" })));
    return this;
  }

  hand(from: string, to: string, units = this.units): this {
    return this.offer(from, to, units).accept(to, units);
  }

  /** Cy refuses the units that are offered to it. */
  refuse(units = this.units): this {
    this.it.mustSend("Cy", ...units.map((unit) => ({ kind: "unit.rescind", unit })));
    return this;
  }

  /** Waits until this long before the order's current deadline. */
  waitUntilLeft(duration: bigint): this {
    this.ledger.block([], Nanos.of(must(this.it.order(this.order).until, "a deadline") - duration));
    return this;
  }
}
