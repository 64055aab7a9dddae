import { DAY, Duration, HOUR, type Id, must, toId, ZERO_DIGEST } from "@touchmark/core";
import type { Receipt } from "@touchmark/engine";
import { expect } from "vitest";
import type { Op } from "../../../src/ledger/ledger.ts";
import {
  type BillLines,
  installedLine,
  type PartCount,
  SUB_ORDERS_MAX,
  subOrders,
} from "../../../src/records/bills.ts";
import { type Order, orders } from "../../../src/records/orders.ts";
import { units } from "../../../src/records/units.ts";
import { billViolations } from "../../invariants/bills.ts";
import { orderViolations } from "../../invariants/orders.ts";
import { codeOf, type LedgerOptions } from "../../support/ledger.ts";
import { amount, expectMoneyConserved } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn } from "../certification/world.ts";
import { DesignFixture, type Draft } from "../designs/design-fixture.ts";
import { machineRegistration } from "../identity/world.ts";

type Agreement = Extract<Op, { kind: "order.place" }>["agreement"];

type JobOpen = Extract<Op, { kind: "job.open" }>;
type Purpose = JobOpen["purpose"];

export const BOND = 100;

/** How Mia buys parts from Max, for one of her orders. */
export type SubOrderKind = "order.place" | "offer.take" | "rfq.publish";

/** Ada's `wheel` needs one of Ben's `hub` and two of his `clip`. Cy orders it from Mia, who has a printer. */
export class BillFixture extends DesignFixture {
  readonly hub = this.part();
  readonly clip = this.part();
  readonly wheel: Id<"vers">;
  private readonly printer: Id<"mach">;
  private serials = 0;

  constructor(options: LedgerOptions = {}) {
    super(options);
    this.wheel = this.assembly([
      { version: this.hub, quantity: 1 },
      { version: this.clip, quantity: 2 },
    ]);
    const registration = {
      ...machineRegistration(this.ledger, "Mia", "printer"),
      type: "fabricator",
    } as const;
    this.printer = idIn(this.send("Mia", registration), "machine.registered", "mach", "machine");
    this.send("Cy", {
      kind: "pay.transfer",
      to: this.ledger.id("Max"),
      currency: "EUR",
      amount: amount(5_000),
    });
  }

  send(by: string, ...ops: readonly Op[]): Receipt {
    const receipt = this.ledger.send(by, ...ops);
    expect(codeOf(receipt), `${by}: ${ops.map((it) => it.kind).join()}`).toBe("ok");
    return receipt;
  }

  part(draft: Draft = {}): Id<"vers"> {
    return this.register("Ben", { policy: "open", ...draft });
  }

  /** A version with a part number, whose bill can still be set. */
  numberedPart(owner = "Mia", unit = "pcs"): Id<"vers"> {
    const parts = [{ number: `P-${this.serials++}`, revision: "", name: "", unit }];
    return idIn(
      this.send(owner, { kind: "part.register", parts, currency: "EUR" }),
      "part.registered",
      "vers",
      "version",
    );
  }

  setBill(version: Id<"vers">, lines: BillLines, by = "Mia"): string {
    return this.code(by, { kind: "part.setBill", version, lines });
  }

  assembly(parts: readonly PartCount[]): Id<"vers"> {
    return this.register("Ada", { policy: "open", bill: parts.map(installedLine) });
  }

  agreement(version: Id<"vers">, quantity: number, changes: Partial<Agreement> = {}): Agreement {
    return {
      ...{
        version,
        quantity,
        currency: "EUR",
        inspectionFee: amount(0),
        inspector: undefined,
        carrier: undefined,
      },
      ...{
        lateMax: Duration.of(DAY),
        lateBpsPerDay: 0,
        lateCapBps: 0,
        window: Duration.of(3n * DAY),
      },
      ...{ requiresSeal: false, requiresInspection: false, activation: "buyer" },
      ...{ lotStandards: [], unitStandards: [], bond: amount(BOND), arbiterFee: amount(10) },
      ...{ arbiter: this.ledger.id("Arb") },
      ...{ termsDigest: ZERO_DIGEST, jurisdiction: "", market: "", configDigest: undefined },
      ...changes,
    };
  }

  placeOp(maker: string, agreement: Agreement) {
    const dates = { acceptBy: this.after(DAY), dueAt: this.after(10n * DAY) };
    const price = { kit: undefined, unitPrice: amount(500) };
    return { kind: "order.place", maker: this.ledger.id(maker), agreement, ...price, ...dates } as const;
  }

  /** Cy's order with Mia, which she has accepted. */
  accepted(version = this.wheel, quantity = 1, changes: Partial<Agreement> = {}): Id<"ordr"> {
    const placed = this.send("Cy", this.placeOp("Mia", this.agreement(version, quantity, changes)));
    const order = idIn(placed, "order.placed", "ordr", "order");
    this.send("Mia", { kind: "order.accept", order, licence: undefined });
    return order;
  }

  subOrderOp(kind: SubOrderKind, parent: Id<"ordr">, version: Id<"vers">, quantity: number): Op {
    const agreement = this.agreement(version, quantity);
    if (kind === "order.place") return { ...this.placeOp("Max", agreement), parent };
    if (kind === "offer.take")
      return { kind, offer: this.offer(agreement), quantity, configDigest: undefined, parent };
    const anyMaker = { role: undefined, model: undefined, minCompleted: 0, maxDisputedBps: 10_000 };
    return {
      ...{ kind, agreement, parent, maxUnitPrice: amount(500), chooseBy: undefined },
      ...{ closesAt: this.after(HOUR), dueAt: this.after(5n * DAY) },
      eligibility: { ...anyMaker, standards: [], tags: [], regions: [], invited: [] },
      bidding: { kind: "open", tick: amount(1), softClose: undefined },
    };
  }

  private offer(agreement: Agreement): Id<"offr"> {
    const receipt = this.send("Max", {
      ...{
        kind: "offer.publish",
        agreement,
        kit: undefined,
        licence: undefined,
        machineModel: "P",
        region: "",
      },
      ...{
        unitPrice: amount(500),
        leadTime: Duration.of(5n * DAY),
        quantity: 99,
        firm: true,
        maxOrders: 3,
        until: this.after(DAY),
      },
    });
    return idIn(receipt, "offer.published", "offr", "offer");
  }

  /** Plants a full list of sub-orders that have ended. */
  fillSubOrders(parent: Id<"ordr">): void {
    const placed = this.send("Mia", this.subOrderOp("order.place", parent, this.hub, 1));
    const order = idIn(placed, "order.placed", "ordr", "order");
    this.send("Mia", { kind: "order.withdraw", order });
    const entry = { version: this.hub, rfq: undefined, order };
    this.ledger.plant(subOrders, parent, new Array<typeof entry>(SUB_ORDERS_MAX).fill(entry));
  }

  openOp(purpose: Purpose, quantity: number, lots: JobOpen["lots"]): Op {
    const settings = { lots, quantity, settingsDigest: digestOf("settings"), dueBy: this.after(30n * DAY) };
    return { kind: "job.open", purpose, machine: this.printer, ...settings };
  }

  openJob(purpose: Purpose, quantity: number, lots: JobOpen["lots"] = []): Id<"job"> {
    const opened = this.send("Mia", this.openOp(purpose, quantity, lots));
    return idIn(opened, "job.opened", "job", "job");
  }

  private run(purpose: Purpose, version: Id<"vers">, quantity: number, deviation?: string) {
    const job = this.openJob(purpose, quantity);
    this.send("printer", { kind: "job.start", job, content: this.version(version).contentDigest });
    const made = Array.from({ length: quantity }, () => ({
      serial: `S-${this.serials++}`,
      fingerprints: [],
      bestBefore: undefined,
    }));
    const { events } = this.send(
      "Mia",
      { kind: "job.produce", job, units: made, scrap: 0, consumed: [], deviation },
      { kind: "job.close", job },
    );
    return events.flatMap(({ kind, unit }) =>
      kind === "unit.made" && unit instanceof Uint8Array ? [toId("unit", unit)] : [],
    );
  }

  /** A LIVE unit of Mia's. */
  stock(version: Id<"vers">, deviation?: string): Id<"unit"> {
    const purpose = {
      kind: "stock",
      version,
      kit: undefined,
      licence: undefined,
      maxPerUnit: undefined,
    } as const;
    return must(this.run(purpose, version, 1, deviation)[0], "a unit");
  }

  /** Makes units of the order, without parts, and returns the last one. */
  make(order: Id<"ordr">, quantity = this.order(order).terms.quantity): Id<"unit"> {
    const { version } = this.order(order).terms;
    return must(this.run({ kind: "order", order }, version, quantity).at(-1), "a unit");
  }

  installOp(unit: Id<"unit">, into: Id<"unit">) {
    return { kind: "unit.install", unit, into, slot: `slot ${this.serials++}` } as const;
  }

  /** Installs a new unit of each version, and returns these parts. */
  fit(into: Id<"unit">, ...versions: readonly Id<"vers">[]): readonly Id<"unit">[] {
    const parts = versions.map((it) => this.stock(it));
    for (const part of parts) this.send("Mia", this.installOp(part, into));
    return parts;
  }

  /** Marks a unit as failed. Its design has no tolerances, so no inspection could. */
  fail(unit: Id<"unit">): void {
    this.ledger.plant(units, unit, { ...must(this.ledger.view.get(units, unit), "a unit"), quality: "FAIL" });
  }

  order(id: Id<"ordr">): Order {
    return must(this.ledger.view.get(orders, id), "an order");
  }

  expectLedgerInvariants(): void {
    expectMoneyConserved(this.ledger);
    expect([...orderViolations(this.ledger.store), ...billViolations(this.ledger.store)]).toEqual([]);
    const timers = this.ledger.blocks.flatMap((it) => it.receipts).filter((it) => it.kind === "timer");
    expect(timers.filter((it) => it.refusal !== undefined)).toEqual([]);
  }
}
