import { DAY, type Id, must } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import type { Op } from "../../../src/ledger/ledger.ts";
import type { ReceiptDifference } from "../../../src/modules/purchasing/receipts.ts";
import {
  isGoingBack,
  purchaseOrders,
  shipmentPrices,
  shipments,
  totalPrice,
} from "../../../src/modules/purchasing/records.ts";
import { type DespatchItem, loggerReadingDigest } from "../../../src/modules/purchasing/shipments.ts";
import { creditRecords } from "../../../src/records/finance.ts";
import { lots, type Positions } from "../../../src/records/materials.ts";
import type { LedgerOptions } from "../../support/ledger.ts";
import { amount } from "../../support/money.ts";
import { digestOf, keyOf, signerOf } from "../../support/parties.ts";
import { idIn, plantRole, quantity } from "../certification/world.ts";
import { FabricationFixture } from "../fabrication/fabrication-fixture.ts";

export type Changes<Kind> = Partial<Extract<Op, { kind: Kind }>>;

export const OUTSIDE = {
  supplier: undefined,
  outsideSupplier: digestOf("Acme"),
  payment: { kind: "outside" },
} as const;
export const LOGGED = {
  logger: { key: keyOf("logger"), limits: [{ measure: "temperature C", min: 2_000, max: 8_000 }] },
};

export function difference(
  counts: { missing?: number; damaged?: number; rejected?: number },
  positions?: Positions,
): ReceiptDifference {
  const { missing = 0, damaged = 0, rejected = 0 } = counts;
  return {
    item: 0,
    missing: quantity(missing),
    damaged: quantity(damaged),
    rejected: quantity(rejected),
    positions,
  };
}

/** Mia has 1,000 serialised pieces of her part. By default, Cy orders 100 at half a cent, and pays at receipt. */
export class PurchasingFixture extends FabricationFixture {
  readonly part: Id<"vers">;
  readonly pieces: Id<"lot">;
  private references = 0;

  constructor(options: LedgerOptions = {}) {
    super(options);
    for (const name of ["Moe", "Max"]) plantRole(this.ledger, name, "carrier");
    const parts = [{ number: "R100K", revision: "", name: "", unit: "pcs" }];
    this.part = idIn(
      this.send("Mia", { kind: "part.register", parts, currency: "EUR" }),
      "part.registered",
      "vers",
      "version",
    );
    const serials = { kind: "pattern", prefix: "R", start: 1, digits: 4, suffix: "" };
    const pieces = { seed: digestOf("seed"), root: digestOf("root"), serials };
    const rows = [{ version: this.part, quantity: 1_000, number: "", pieces, isQuarantined: false }];
    this.pieces = idIn(this.send("Mia", { kind: "lot.import", rows }), "batch.made", "lot", "lot");
  }

  line(count = 100, cents = 1, per = 2) {
    const price = { amount: amount(cents), per };
    return {
      version: this.part,
      quantity: quantity(count),
      dueAt: this.after(DAY),
      price,
      received: quantity(0),
    };
  }

  createOp(changes: Changes<"purchase.create"> = {}): Op {
    return {
      kind: "purchase.create",
      reference: `PO-${++this.references}`,
      supplier: this.ledger.id("Mia"),
      outsideSupplier: undefined,
      currency: "EUR",
      payment: { kind: "receipt" },
      hiddenPrices: undefined,
      lines: [this.line()],
      ...changes,
    };
  }

  placed(changes: Changes<"purchase.create"> = {}, by = "Cy"): Id<"pord"> {
    return idIn(this.send(by, this.createOp(changes)), "purchase.created", "pord", "purchase");
  }

  confirmed(changes: Changes<"purchase.create"> = {}): Id<"pord"> {
    const purchase = this.placed(changes);
    this.mustSend("Mia", { kind: "purchase.confirm", purchase });
    return purchase;
  }

  proposeOp(purchase: Id<"pord">, line = this.line(200), revision = this.purchase(purchase).revision): Op {
    return {
      kind: "purchase.propose",
      purchase,
      revision,
      change: { lines: [line], hiddenPrices: undefined },
    };
  }

  /** Returns the operation that agrees to the proposal. */
  proposed(by: string, purchase: Id<"pord">, line = this.line(200)) {
    this.mustSend(by, this.proposeOp(purchase, line));
    return { kind: "purchase.agree", purchase, revision: this.purchase(purchase).revision } as const;
  }

  portion(count: number, lot = this.pieces, positions?: Positions): DespatchItem {
    return { kind: "lot", lot, quantity: quantity(count), positions, line: undefined };
  }

  /** With an order, the item fills its first line. */
  despatchOp(goods: DespatchItem | Id<"unit"> | number, changes: Changes<"shipment.despatch"> = {}): Op {
    const named = goods instanceof Uint8Array ? ({ kind: "unit", unit: goods } as const) : goods;
    const item = typeof named === "number" ? this.portion(named) : named;
    return {
      kind: "shipment.despatch",
      reference: `DN-${++this.references}`,
      receiver: this.ledger.id("Cy"),
      order: undefined,
      packingList: undefined,
      ssccs: [],
      logger: undefined,
      until: this.after(DAY),
      items: [{ ...item, line: changes.order && 0 }],
      ...changes,
    };
  }

  despatched(...args: Parameters<PurchasingFixture["despatchOp"]>): Id<"ship"> {
    return idIn(this.send("Mia", this.despatchOp(...args)), "shipment.despatched", "ship", "shipment");
  }

  /** Repeats the credit of a return. */
  receiveOp(shipment: Id<"ship">, ...differences: readonly ReceiptDifference[]) {
    const record = this.view.get(shipments, shipment);
    const credit = record && isGoingBack(record) ? this.view.get(shipmentPrices, shipment) : undefined;
    return { kind: "shipment.receive", shipment, differences, price: credit && totalPrice(credit) } as const;
  }

  deliveryOp(purchase: Id<"pord">, count: number, line = 0): Op {
    return {
      kind: "purchase.receive",
      purchase,
      deliveries: [{ line, quantity: quantity(count), number: "", bestBefore: undefined }],
    };
  }

  handOver(shipment: Id<"ship">, from: string, to: string): string {
    return this.trySend(from, { kind: "shipment.handOver", shipment, carrier: this.ledger.id(to) });
  }

  breachOp(shipment: Id<"ship">, value = 8_001, device = "logger", at = this.ledger.now) {
    const reading = { shipment, measure: "temperature C", value, at };
    const signature = signerOf(device).sign(loggerReadingDigest(this.ledger.chain, reading));
    return { kind: "shipment.reportBreach", ...reading, signature } as const;
  }

  breached(): Id<"ship"> {
    const shipment = this.despatched(10, LOGGED);
    this.mustSend("Cy", this.breachOp(shipment));
    return shipment;
  }

  failOp() {
    return {
      kind: "batch.inspect",
      batch: this.pieces,
      result: { kind: "stated", verdict: "FAIL" },
      digest: digestOf("report"),
    };
  }

  /** Cy sends the operation just after the batch has failed, before the failure can spread. */
  sendDuringFailure(op: Named) {
    this.mustSend("Mia", this.failOp());
    return this.ledger.sendAny({ by: "Cy", ops: [op], time: this.after(1n) });
  }

  markBuyerOverdue(): void {
    this.ledger.plant(creditRecords, this.ledger.id("Cy"), { defaults: 1, overdue: 1 });
  }

  purchase(id: Id<"pord">) {
    return must(this.ledger.view.get(purchaseOrders, id), "the order");
  }

  /** The first item's lot as it was shipped, and the receiver's lot. */
  lotsOf(shipment: Id<"ship">) {
    const { view } = this.ledger;
    const { goods, receipt } = must(view.get(shipments, shipment)?.items[0], "an item");
    const id = must(goods.kind === "lot" ? goods.id : undefined, "a lot");
    return { id, shipped: view.get(lots, id), received: receipt?.lot && view.get(lots, receipt.lot) };
  }
}
