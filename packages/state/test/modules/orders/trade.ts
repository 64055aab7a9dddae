import { addNanos, DAY, type Id, must, Nanos, toId, ZERO_DIGEST } from "@touchmark/core";
import { expect } from "vitest";
import type { Receipt } from "../../../src/engine/receipt.ts";
import type { Named } from "../../../src/engine/registry.ts";
import type { Op } from "../../../src/modules/all.ts";
import { designs, designVersions, type Version } from "../../../src/modules/designs/records.ts";
import { type Kit, kits } from "../../../src/modules/kits/records.ts";
import { type Licence, licences } from "../../../src/modules/licences/records.ts";
import { orderViolations } from "../../../src/modules/orders/invariants.ts";
import { type Order, orders, type Terms } from "../../../src/modules/orders/records.ts";
import { codeOf, type Ledger, type LedgerOptions } from "../../support/ledger.ts";
import { amount, expectMoneyConserved, free, fundedLedger, held } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn, plantRole } from "../certification/certified.ts";
import { WORKSHOP } from "./workshop.ts";

const D1 = toId("vers", digestOf("Ada's D1").slice(0, 20));
const D2 = toId("vers", digestOf("Ben's D2").slice(0, 20));
const KIT = toId("kit", digestOf("Otto's kit").slice(0, 20));

type Agreement = Extract<Op, { kind: "order.place" }>["agreement"];
type Placing = Partial<Agreement & Omit<Extract<Op, { kind: "order.place" }>, "kind" | "agreement">>;

/**
 * Cy, who buys, Mia, who makes, and all whom they need: the terms and prices of 2b §13, but for what a test says otherwise.
 */
export class Trade {
  readonly ledger: Ledger;
  readonly version = D2;
  readonly kit = KIT;

  constructor({
    cash = 30_000,
    mias = 2_000,
    ...options
  }: LedgerOptions & { readonly cash?: number; readonly mias?: number } = {}) {
    this.ledger = fundedLedger({ Cy: cash, Mia: mias, Max: 2_000 }, { registry: WORKSHOP, ...options });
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
      status: "LIVE",
      ...change,
    });
  }

  /** The design that orders are of, as this one's. */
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
      testJob: toId("job", KIT),
      currency: "EUR",
      fee: amount(80),
      feeSeq: 1,
      publishedAt: this.ledger.now,
      used: 0,
      status: "LIVE",
      ...change,
    });
  }

  /** Mia's, for so many units of the version that orders are of. */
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
      scrapLeft: 0,
      testLeft: 0,
      wrappedKey: undefined,
      until: this.after(30n * DAY),
      status: "ACTIVE",
      ...change,
    });
    return id;
  }

  after(duration: bigint): Nanos {
    return addNanos(this.ledger.now, Nanos.of(duration));
  }

  agreement(change: Partial<Agreement> = {}): Agreement {
    const { ledger } = this;
    return {
      version: D2,
      currency: "EUR",
      qty: 3,
      inspectionFee: amount(1_200),
      inspector: ledger.id("Ivo"),
      lines: [],
      carrier: undefined,
      lateMax: Nanos.of(10n * DAY),
      lateBpsPerDay: 100,
      lateCapBps: 1_000,
      window: Nanos.of(2n * DAY),
      releaseSeal: false,
      releaseInspection: true,
      releaseCertificates: false,
      lotStandards: [],
      unitStandards: [],
      activation: "inspector",
      bond: amount(1_000),
      arbiter: ledger.id("Arb"),
      backupArbiter: ledger.id("Backup"),
      arbiterFee: amount(600),
      configDigest: undefined,
      termsDigest: ZERO_DIGEST,
      jurisdiction: "DE",
      market: "EU",
      ...change,
    };
  }

  placeOf(change: Placing = {}): Extract<Op, { kind: "order.place" }> {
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

  /** Sends it, and expects it to be taken. */
  must(by: string, ...ops: readonly (Op | Named)[]): Receipt {
    const receipt = this.send(by, ...ops);
    expect(codeOf(receipt), `${by}: ${ops.map((it) => it.kind).join()}`).toBe("ok");
    return receipt;
  }

  place(change: Placing = {}): Id<"ordr"> {
    return idIn(this.must("Cy", this.placeOf(change)), "order.placed", "ordr", "order");
  }

  accepted(change: Placing = {}): Id<"ordr"> {
    const order = this.place(change);
    this.must("Mia", { kind: "order.accept", order, licence: undefined });
    return order;
  }

  offerOf(
    change: Partial<Extract<Op, { kind: "offer.publish" }>> = {},
  ): Extract<Op, { kind: "offer.publish" }> {
    const { qty: _, configDigest: __, ...agreement } = this.agreement();
    return {
      kind: "offer.publish",
      agreement,
      kit: KIT,
      licence: undefined,
      machineModel: "printer",
      region: "EU",
      unitPrice: amount(4_999),
      leadTime: Nanos.of(10n * DAY),
      qty: 5,
      firm: true,
      until: this.after(20n * DAY),
      ...change,
    };
  }

  offer(change: Parameters<Trade["offerOf"]>[0] = {}): Id<"offr"> {
    return idIn(this.must("Mia", this.offerOf(change)), "offer.published", "offr", "offer");
  }

  /** All units made, and each with this verdict. */
  ready(change: Placing = {}, verdicts: readonly ("PASS" | "FAIL")[] = []): Id<"ordr"> {
    const order = this.accepted(change);
    this.makeAll(order);
    for (const [i, unit] of this.order(order).units.entries())
      this.must("Ivo", { kind: "workshop.inspect", order, unit, verdict: verdicts[i] ?? "PASS" });
    return order;
  }

  makeAll(order: Id<"ordr">): void {
    const { qty } = this.order(order).terms;
    this.must("Mia", { kind: "workshop.open", order, qty }, { kind: "workshop.make", order, count: qty });
  }

  shipped(change: Placing = {}): Id<"ordr"> {
    const order = this.ready(change);
    this.must("Mia", { kind: "order.ship", order });
    return order;
  }

  /** The buyer takes so many of the units that it hasn't got. */
  take(order: Id<"ordr">, count: number): void {
    const { units, received } = this.order(order);
    for (const unit of units.slice(received.length, received.length + count))
      this.must("Cy", { kind: "workshop.take", order, unit });
  }

  /** Delivered by the carrier's word, so that nothing settles it by itself. */
  delivered(change: Placing = {}): Id<"ordr"> {
    const order = this.shipped({ carrier: this.ledger.id("Moe"), ...change });
    for (const unit of this.order(order).units) this.must("Moe", { kind: "workshop.take", order, unit });
    this.must("Moe", { kind: "order.deliver", order });
    return order;
  }

  disputed(change: Placing = {}): Id<"ordr"> {
    const order = this.delivered(change);
    this.must("Cy", { kind: "order.dispute", order, digest: digestOf("why") });
    return order;
  }

  order(id: Id<"ordr">): Order {
    return must(this.ledger.view.get(orders, id), "an order");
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

  /** Everything that must hold in every state, and no timer refused. */
  expectSound(): void {
    expectMoneyConserved(this.ledger);
    expect(orderViolations(this.ledger.store)).toEqual([]);
    const timers = this.ledger.blocks.flatMap((it) => it.receipts).filter((it) => it.kind === "timer");
    expect(timers.filter((it) => it.refusal !== undefined)).toEqual([]);
  }
}
