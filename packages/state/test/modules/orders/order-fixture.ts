import { addNanos, DAY, Duration, type Id, must, Nanos, toId, ZERO_DIGEST } from "@touchmark/core";
import type { Named, Receipt } from "@touchmark/engine";
import { expect } from "vitest";
import type { Op } from "../../../src/ledger/ledger.ts";
import { designs, designVersions, type Version } from "../../../src/records/designs.ts";
import { type Kit, kits } from "../../../src/records/kits.ts";
import { type Licence, licences } from "../../../src/records/licences.ts";
import { type Order, type OrderProposal, orders, type Terms } from "../../../src/records/orders.ts";
import { orderViolations } from "../../invariants/orders.ts";
import { codeOf, type Ledger, type LedgerOptions } from "../../support/ledger.ts";
import { amount, expectMoneyConserved, free, fundedLedger, held } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn, plantRole } from "../certification/world.ts";
import { orderStubRegistry } from "./stubs.ts";

export const D1 = toId("vers", digestOf("Ada's D1").slice(0, 20));
const D2 = toId("vers", digestOf("Ben's D2").slice(0, 20));
const KIT = toId("kit", digestOf("Otto's kit").slice(0, 20));

type Agreement = Extract<Op, { kind: "order.place" }>["agreement"];
type PlaceOptions = Partial<Agreement & Omit<Extract<Op, { kind: "order.place" }>, "kind" | "agreement">>;

/**
 * A test ledger with buyer Cy, maker Mia and the other parties of an order. The default terms and prices are
 * those of the worked example in settlement.test.ts.
 */
export class OrderFixture {
  readonly ledger: Ledger;
  readonly version = D2;
  readonly kit = KIT;

  constructor({
    buyerCash = 30_000,
    makerCash = 2_000,
    ...options
  }: LedgerOptions & { readonly buyerCash?: number; readonly makerCash?: number } = {}) {
    this.ledger = fundedLedger(
      { Cy: buyerCash, Mia: makerCash, Max: 2_000 },
      { registry: orderStubRegistry, ...options },
    );
    plantRole(this.ledger, "Moe", "carrier");
    this.plantVersion(D1, "Ada", [{ version: D1, amount: 199 }]);
    this.plantVersion(D2, "Ben", [
      { version: D1, amount: 116 },
      { version: D2, amount: 233 },
    ]);
    this.plantKit({});
  }

  plantVersion(
    id: Id<"vers">,
    author: string,
    table: readonly { version: Id<"vers">; amount: number }[],
    change: Partial<Version> = {},
  ): void {
    const rows = table.map((it) => ({ version: it.version, amount: amount(it.amount) }));
    this.ledger.plant(designVersions, id, {
      design: toId("dsgn", id),
      seq: 1,
      previous: undefined,
      contentDigest: digestOf(author),
      claimedAt: this.ledger.now,
      mediaType: "model/3mf",
      representations: [],
      metaDigest: ZERO_DIGEST,
      processDigest: undefined,
      requiredSteps: [],
      policy: "open",
      termsCode: "CC-BY",
      termsDigest: ZERO_DIGEST,
      authors: [{ payee: this.ledger.id(author), bps: 10_000 }],
      parents: [],
      remix: "open",
      remixBps: 3333,
      remixFloor: amount(0),
      minIn: amount(0),
      currency: "EUR",
      price: amount(table.reduce((sum, it) => sum + it.amount, 0)),
      priceSeq: 1,
      table: rows,
      depth: table.length - 1,
      materials: [],
      characteristics: [],
      dismissals: 0,
      wrongful: false,
      unconfirmedAuthors: [],
      confirmedAuthors: [],
      status: "LIVE",
      ...change,
    });
  }

  /** Plants the ordered design with the given owner. */
  plantDesign(owner: string): void {
    const record = { owner: this.ledger.id(owner), head: D2, seq: 1, current: 1, offer: undefined };
    this.ledger.plant(designs, toId("dsgn", D2), record);
  }

  plantKit(change: Partial<Kit>): void {
    this.ledger.plant(kits, KIT, {
      author: this.ledger.id("Otto"),
      version: D2,
      machineModel: "printer",
      settingsDigest: ZERO_DIGEST,
      reportDigest: ZERO_DIGEST,
      currency: "EUR",
      fee: amount(80),
      feeSeq: 1,
      publishedAt: this.ledger.now,
      status: "LIVE",
      ...change,
    });
  }

  /** Plants a licence for Mia on the ordered version. */
  plantLicence(quota: number, change: Partial<Licence> = {}): Id<"licn"> {
    const { ledger } = this;
    const id = toId("licn", KIT);
    ledger.plant(licences, id, {
      subject: { kind: "version", id: D2 },
      version: D2,
      grantor: ledger.id("Ben"),
      grantee: ledger.id("Mia"),
      taken: false,
      machine: undefined,
      order: undefined,
      quota,
      used: 0,
      reserved: 0,
      grantedAt: this.ledger.now,
      scrapLeft: 0,
      testLeft: 0,
      until: this.after(30n * DAY),
      status: "ACTIVE",
      ...change,
    });
    return id;
  }

  after(duration: bigint): Nanos {
    return addNanos(this.ledger.now, Duration.of(duration));
  }

  agreement(change: Partial<Agreement> = {}): Agreement {
    const { ledger } = this;
    return {
      version: D2,
      currency: "EUR",
      quantity: 3,
      inspectionFee: amount(1_200),
      inspector: ledger.id("Ivo"),
      carrier: undefined,
      lateMax: Duration.of(10n * DAY),
      lateBpsPerDay: 100,
      lateCapBps: 1_000,
      window: Duration.of(2n * DAY),
      requiresSeal: false,
      requiresInspection: true,
      lotStandards: [],
      unitStandards: [],
      activation: "inspector",
      bond: amount(1_000),
      arbiter: ledger.id("Arb"),
      arbiterFee: amount(600),
      configDigest: undefined,
      termsDigest: ZERO_DIGEST,
      jurisdiction: "DE",
      market: "EU",
      ...change,
    };
  }

  placeOp(change: PlaceOptions = {}): Extract<Op, { kind: "order.place" }> {
    const { maker, kit, unitPrice, acceptBy, dueAt, ...agreement } = change;
    return {
      kind: "order.place",
      maker: maker ?? this.ledger.id("Mia"),
      agreement: this.agreement(agreement),
      kit: "kit" in change ? kit : KIT,
      unitPrice: unitPrice ?? amount(4_999),
      acceptBy: acceptBy ?? this.after(DAY),
      dueAt: dueAt ?? this.after(10n * DAY),
    };
  }

  send(by: string, ...ops: readonly (Op | Named)[]): Receipt {
    return this.ledger.sendAny({ by, ops });
  }

  code(by: string, ...ops: readonly (Op | Named)[]): string {
    return codeOf(this.send(by, ...ops));
  }

  codeAt(time: bigint, by: string, ...ops: readonly (Op | Named)[]): string {
    return codeOf(this.ledger.sendAny({ by, ops, time: Nanos.of(time) }));
  }

  /** Sends the operations and expects them to succeed. */
  mustSend(by: string, ...ops: readonly (Op | Named)[]): Receipt {
    const receipt = this.send(by, ...ops);
    expect(codeOf(receipt), `${by}: ${ops.map((it) => it.kind).join()}`).toBe("ok");
    return receipt;
  }

  place(change: PlaceOptions = {}): Id<"ordr"> {
    return idIn(this.mustSend("Cy", this.placeOp(change)), "order.placed", "ordr", "order");
  }

  accepted(change: PlaceOptions = {}): Id<"ordr"> {
    const order = this.place(change);
    this.mustSend("Mia", { kind: "order.accept", order, licence: undefined });
    return order;
  }

  offerOp(
    change: Partial<Extract<Op, { kind: "offer.publish" }>> = {},
  ): Extract<Op, { kind: "offer.publish" }> {
    const { quantity: _, configDigest: __, ...agreement } = this.agreement();
    return {
      kind: "offer.publish",
      agreement,
      kit: KIT,
      licence: undefined,
      machineModel: "printer",
      region: "EU",
      unitPrice: amount(4_999),
      leadTime: Duration.of(10n * DAY),
      quantity: 5,
      firm: true,
      maxOrders: 2,
      until: this.after(20n * DAY),
      ...change,
    };
  }

  offer(change: Parameters<OrderFixture["offerOp"]>[0] = {}): Id<"offr"> {
    return idIn(this.mustSend("Mia", this.offerOp(change)), "offer.published", "offr", "offer");
  }

  /** An order with all units made and inspected. Verdicts default to PASS. */
  ready(change: PlaceOptions = {}, verdicts: readonly ("PASS" | "FAIL")[] = []): Id<"ordr"> {
    const order = this.accepted(change);
    this.makeAll(order);
    for (const [i, unit] of this.order(order).units.entries())
      this.mustSend("Ivo", { kind: "stub.inspect", order, unit, verdict: verdicts[i] ?? "PASS" });
    return order;
  }

  makeAll(order: Id<"ordr">): void {
    const { quantity } = this.order(order).terms;
    this.mustSend(
      "Mia",
      { kind: "stub.open", order, quantity },
      { kind: "stub.make", order, count: quantity },
    );
  }

  shipped(change: PlaceOptions = {}): Id<"ordr"> {
    const order = this.ready(change);
    this.mustSend("Mia", { kind: "order.ship", order });
    return order;
  }

  /** The buyer accepts custody of the next `count` units. */
  take(order: Id<"ordr">, count: number): void {
    const { units, received } = this.order(order);
    for (const unit of units.slice(received.length, received.length + count))
      this.mustSend("Cy", { kind: "stub.take", order, unit });
  }

  /** Delivered by the carrier's report, so the full notice applies. */
  delivered(change: PlaceOptions = {}): Id<"ordr"> {
    const order = this.shipped({ carrier: this.ledger.id("Moe"), ...change });
    for (const unit of this.order(order).units) this.mustSend("Moe", { kind: "stub.take", order, unit });
    this.mustSend("Moe", { kind: "order.deliver", order });
    return order;
  }

  disputed(change: PlaceOptions = {}): Id<"ordr"> {
    const order = this.delivered(change);
    this.mustSend("Cy", { kind: "order.dispute", order, digest: digestOf("why") });
    return order;
  }

  order(id: Id<"ordr">): Order {
    return must(this.ledger.view.get(orders, id), "an order");
  }

  /** the proposal as a client sends it now, with the inspector's earnings and the handovers if it ends the order. */
  withFacts(id: Id<"ordr">, proposal: OrderProposal): OrderProposal {
    if (proposal.kind === "amend") return proposal;

    const { inspectionEarned, handovers } = this.order(id);
    return {
      ...proposal,
      ...(inspectionEarned > 0 && { inspectionEarned }),
      ...(handovers && { handovers }),
    };
  }

  terms(id: Id<"ordr">): Terms {
    return this.order(id).terms;
  }

  free(...names: readonly string[]): readonly number[] {
    return names.map((name) => free(this.ledger, name));
  }

  held(...names: readonly string[]): readonly number[] {
    return names.map((name) => held(this.ledger, name));
  }

  /** Checks the invariants and that no timer was refused. */
  expectInvariants(): void {
    expectMoneyConserved(this.ledger);
    expect(orderViolations(this.ledger.store)).toEqual([]);
    const timers = this.ledger.blocks.flatMap((it) => it.receipts).filter((it) => it.kind === "timer");
    expect(timers.filter((it) => it.refusal !== undefined)).toEqual([]);
  }
}
