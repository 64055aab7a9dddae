import { DAY, type Digest, Duration, type Id, must, ZERO_DIGEST } from "@touchmark/core";
import { canRead, type Keyspace } from "@touchmark/engine";
import { plantAccount } from "@touchmark/engine/testing";
import type { Op } from "../../../src/ledger/ledger.ts";
import { rateCards } from "../../../src/modules/shop/records.ts";
import { seenUnits } from "../../../src/modules/trade/orders/outcome.ts";
import { designVersions } from "../../../src/records/designs.ts";
import type { Ruling } from "../../../src/records/orders.ts";
import { amount } from "../../support/money.ts";
import { digestOf, keyOf } from "../../support/parties.ts";
import { idIn } from "../certification/world.ts";
import { OrderFixture } from "../orders/order-fixture.ts";

type OpOf<Kind extends Op["kind"]> = Extract<Op, { kind: Kind }>;
export type CardChange = Partial<OpOf<"rateCard.set">>;
export type BuyChange = Partial<OpOf<"order.buy">>;

export const NO_RULING: Ruling = { voidUnits: [], buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 };
export const ADDRESS = digestOf("salted address");

export function days(count: number): Duration {
  return Duration.of(BigInt(count) * DAY);
}

/**
 * Mia's rate card, and Cy as an admitted customer. The default order is for 2 units at 20.00 with a royalty of
 * 3.49 each, 5.00 shipping and 19% tax: 53.55 in all.
 */
export class PurchaseFixture extends OrderFixture {
  readonly card: Id<"card">;
  private files = 0;

  constructor(options: ConstructorParameters<typeof OrderFixture>[0] = {}) {
    super(options);
    plantAccount(this.ledger, this.ledger.id("Cy"), { status: "ADMITTED", memberSince: undefined });
    this.mustSend("Sue", { kind: "custodian.setKey", key: keyOf("Sue") });
    this.card = idIn(this.mustSend("Mia", this.cardOp()), "rateCard.published", "card", "card");
  }

  cardOp(change: CardChange = {}, terms: Partial<OpOf<"rateCard.set">["terms"]> = {}): OpOf<"rateCard.set"> {
    return {
      kind: "rateCard.set",
      card: undefined,
      process: "FDM printing",
      currency: "EUR",
      materials: [{ name: "PLA", colours: ["black", "red"], pricePerCm3: amount(12) }],
      buildVolume: { x: 250, y: 210, z: 220 },
      ...{
        setupFee: amount(300),
        minPrice: amount(1_001),
        pricePerBoxLitre: amount(0),
        pricePer100Cm2: amount(0),
      },
      discounts: [{ minQuantity: 10, bps: 1_000 }],
      leadTime: days(5),
      zones: [{ countries: ["DE", "AT"], price: amount(500), transitTime: days(3) }],
      taxBps: 1_900,
      location: { town: "Leipzig", country: "DE", latitude: 5_134, longitude: 1_237 },
      terms: {
        ...{
          acceptWithin: days(2),
          lateMax: days(10),
          lateBpsPerDay: 100,
          lateCapBps: 1_000,
          window: days(14),
        },
        ...{ arbiter: this.ledger.id("Arb") },
        ...{ bond: amount(1_000), arbiterFee: amount(600), termsDigest: ZERO_DIGEST },
        ...terms,
      },
      ...change,
    };
  }

  revise(...change: Parameters<PurchaseFixture["cardOp"]>): void {
    this.mustSend("Mia", { ...this.cardOp(...change), card: this.card });
  }

  buyOp(change: BuyChange = {}): OpOf<"order.buy"> {
    const { revision } = must(this.ledger.view.get(rateCards, this.card), "the card");
    return {
      kind: "order.buy",
      ...{ card: this.card, revision, version: this.version, quantity: 2, material: "PLA", colour: "red" },
      ...{ country: "AT", addressDigest: ADDRESS, maxDuesPerUnit: amount(349) },
      ...{ unitPrice: amount(2_000), shipping: amount(500), tax: amount(855) },
      ...change,
    };
  }

  buy(change: BuyChange = {}): Id<"ordr"> {
    return idIn(this.mustSend("Cy", this.buyOp(change)), "order.placed", "ordr", "order");
  }

  bought(change: BuyChange = {}): Id<"ordr"> {
    const order = this.buy(change);
    this.mustSend("Mia", { kind: "order.accept", order, licence: undefined });
    return order;
  }

  ship(order: Id<"ordr">): Id<"ordr"> {
    this.makeAll(order);
    this.mustSend("Mia", { kind: "order.ship", order });
    return order;
  }

  /** An order whose units the buyer has received. */
  received(change: BuyChange = {}): Id<"ordr"> {
    const order = this.ship(this.bought(change));
    this.take(order, this.terms(order).quantity);
    return order;
  }

  /** Disputes a delivered order, and applies the arbiter's ruling. */
  rule(order: Id<"ordr">, change: Partial<Ruling>): void {
    const [ruling, digest] = [{ ...NO_RULING, ...change }, digestOf("why")];
    this.mustSend("Cy", { kind: "order.dispute", order, digest });
    this.mustSend("Arb", { kind: "order.rule", order, ruling, digest, ...seenUnits(this.order(order)) });
    this.mustSend("Cy", { kind: "order.approve", order, proposal: { kind: "settle", ruling } });
  }

  agree(order: Id<"ordr">, change: OpOf<"order.propose">["proposal"]): void {
    const proposal = this.withFacts(order, change);
    this.mustSend("Mia", { kind: "order.propose", order, proposal });
    this.mustSend("Cy", { kind: "order.approve", order, proposal });
  }

  amendQuantity(order: Id<"ordr">, quantity: number): void {
    const { unitPrice, dueAt, lateMax, inspectionFee, configDigest } = this.terms(order);
    this.agree(order, {
      kind: "amend",
      terms: { quantity, unitPrice, dueAt, lateMax, inspectionFee, configDigest },
    });
  }

  /** Stores an encrypted file or, without `plainDigest`, a public one. */
  store(by: string, plainDigest: Digest | undefined): Id<"file"> {
    return idIn(this.mustSend(by, this.storeOp(by, plainDigest)), "file.registered", "file", "file");
  }

  storeOp(by: string, plainDigest: Digest | undefined): OpOf<"file.register"> {
    const encrypted = Uint8Array.of(1);
    const share = { custodian: this.ledger.id("Sue"), key: keyOf("Sue"), encrypted, digest: ZERO_DIGEST };
    const custody = { threshold: 1, shares: [share], ownerCopies: [{ key: keyOf(by), encrypted }] };
    const stored = { size: 4_321, mediaType: "model/stl", digest: digestOf(`ciphertext ${this.files++}`) };
    const encryption = plainDigest && { plainDigest, ...custody };
    return { kind: "file.register", ...stored, encryption };
  }

  part(by = "Cy", content = digestOf("bracket")) {
    const file = this.store(by, content);
    const receipt = this.mustSend(by, { kind: "design.registerPart", file, currency: "EUR" });
    const version = idIn(receipt, "design.partRegistered", "vers", "version");
    return { file, version, record: must(this.ledger.view.get(designVersions, version), "the part") };
  }

  canRead<K, V>(name: string, space: Keyspace<K, V>, key: K): boolean {
    const { ledger } = this;
    return canRead({ id: ledger.id(name), state: ledger.view, now: ledger.now }, space, key);
  }
}
