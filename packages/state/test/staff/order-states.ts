/** Cy's order of two units from Mia, at 1,000 EUR each, in each state in which the two can agree on something. */
import { DAY, type Id } from "@touchmark/core";
import { BPS, type Named } from "@touchmark/engine";
import { PAY_IN_FULL, seenUnits } from "../../src/modules/trade/orders/outcome.ts";
import type { Ruling } from "../../src/records/orders.ts";
import { idIn } from "../modules/certification/world.ts";
import { FabricationFixture } from "../modules/fabrication/fabrication-fixture.ts";
import { digestOf } from "../support/parties.ts";

export const UNIT_PRICE = 100_000;
export const ARBITER_FEE = 10_000;
/** The part of the bond that the maker can forfeit. */
export const BOND = 30_000;

const CASH = 1_000_000;
const DUE_IN = 14n * DAY;
const LATE_MAX = 7n * DAY;

export class Deal extends FabricationFixture {
  readonly id: Id<"ordr">;

  constructor(changes: object = {}) {
    super();
    const reserves = { amount: 1e9, until: this.after(30n * DAY), digest: digestOf("reserves") };
    this.mustSend("Att", { kind: "currency.attest", currency: "EUR", ...reserves });
    for (const name of ["Cy", "Mia", "Max"]) {
      this.mustSend("Iss", {
        kind: "currency.mint",
        currency: "EUR",
        to: this.ledger.id(name),
        amount: CASH,
      });
    }

    const agreement = {
      ...this.terms(),
      requiresInspection: false,
      lateMax: LATE_MAX,
      lateBpsPerDay: 100,
      lateCapBps: 1_000,
      bond: BOND + ARBITER_FEE,
      arbiterFee: ARBITER_FEE,
      ...changes,
    };
    const dates = { acceptBy: this.after(DAY), dueAt: this.after(DUE_IN) };
    const place = { kind: "order.place", maker: this.ledger.id("Mia"), agreement, unitPrice: UNIT_PRICE };

    this.id = idIn(this.mustSend("Cy", { ...place, ...dates }), "order.placed", "ordr", "order");
    this.mustSend("Mia", { kind: "order.accept", order: this.id });
  }

  get units(): readonly Id<"unit">[] {
    return this.order(this.id).units;
  }

  make(count = 2): this {
    this.produce(this.running({ kind: "order", order: this.id }), count);
    return this;
  }

  /** The maker gives the buyer custody without shipping the order. */
  handOver(): this {
    for (const unit of this.units) this.mustSend("Mia", this.offerOp(unit, { what: "custody" }));
    return this.receive();
  }

  ship(): this {
    this.mustSend("Mia", { kind: "order.ship", order: this.id });
    return this;
  }

  receive(count = 2): this {
    for (const unit of this.units.slice(0, count))
      this.mustSend("Cy", this.acceptOp(unit, { what: "custody" }));
    return this;
  }

  late(): this {
    this.ledger.wait(DUE_IN + DAY);
    return this;
  }

  overdue(): this {
    this.ledger.wait(DUE_IN + LATE_MAX + DAY);
    return this;
  }

  dispute(): this {
    this.mustSend("Cy", { kind: "order.dispute", order: this.id, digest: digestOf("complaint") });
    return this;
  }

  /** By default, the buyer pays nothing and gets the bond. */
  rule(changes: Partial<Ruling> = { voidUnits: this.units, bondBps: BPS }): this {
    const ruling = { ...PAY_IN_FULL, ...changes };
    this.mustSend("Arb", {
      kind: "order.rule",
      order: this.id,
      ruling,
      digest: digestOf("reasons"),
      ...seenUnits(this.order(this.id)),
    });
    return this;
  }

  settlement(changes: Partial<Ruling> = {}): Named {
    return {
      kind: "settle",
      ruling: { ...PAY_IN_FULL, ...changes },
      handovers: this.order(this.id).handovers,
    };
  }

  cancellation(): Named {
    return { kind: "cancel", handovers: this.order(this.id).handovers };
  }

  amendment(changes: object): Named {
    return { kind: "amend", terms: { ...this.order(this.id).terms, ...changes } };
  }

  op(kind: "order.propose" | "order.approve", proposal: Named): Named {
    return { kind, order: this.id, proposal };
  }
}

/** Nobody ships while the timers run. Before shipping, a bond or a penalty would therefore look certain. */
export const LENIENT = { bond: ARBITER_FEE, lateBpsPerDay: 0, lateCapBps: 0 };
const ON_TERMS = { paymentTerms: { period: 30n * DAY, lateInterest: { bpsPerYear: 0, capBps: 0 } } };

export const ORDER_STATES: Readonly<Record<string, () => Deal>> = {
  accepted: () => new Deal(LENIENT),
  "half made and handed over": () => new Deal(LENIENT).make(1).handOver(),
  ready: () => new Deal(LENIENT).make(),
  "ready and handed over": () => new Deal(LENIENT).make().handOver(),
  "shipped late": () => new Deal().make().late().ship(),
  delivered: () => new Deal().make().ship().receive(),
  "delivered late on payment terms": () => new Deal(ON_TERMS).make().late().ship().receive(),
  overdue: () => new Deal().overdue(),
  "overdue and disputed": () => new Deal().make().overdue().dispute(),
  "half received and disputed": () => new Deal().make().late().ship().receive(1).dispute(),
  "ruled for the buyer": () => new Deal().make().ship().dispute().rule(),
  "ruled for the maker": () => new Deal().make().ship().receive().dispute().rule({ feeOnBuyerBps: BPS }),
};
