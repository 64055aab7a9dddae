import { DAY, type Id, must } from "@touchmark/core";
import { chargedTotal, creditNotes, receiptCharges } from "../../../src/modules/purchasing/credit-records.ts";
import { lineAmount } from "../../../src/modules/purchasing/records.ts";
import { invoices } from "../../../src/records/finance.ts";
import { amount } from "../../support/money.ts";
import { idIn, quantity } from "../certification/world.ts";
import { NET_60 } from "../orders/payment-terms.ts";
import { type Changes, difference, PurchasingFixture } from "./purchasing-fixture.ts";

export const ON_TERMS = { payment: { kind: "invoice", terms: NET_60 } } as const;

/** By default, Mia has delivered 100 pieces at 10 cents to Cy. */
export class ReturnFixture extends PurchasingFixture {
  private returns = 0;

  delivery(changes: Changes<"purchase.create"> = {}, missing = 0) {
    const order = this.confirmed({ lines: [this.line(100, 10, 1)], ...changes });
    const shipment = this.despatched(100, { order });
    this.mustSend("Cy", this.receiveOp(shipment, difference({ missing })));
    return { order, shipment, lot: this.lotsOf(shipment).id };
  }

  /** The first item at its original price, if the receipt charged an amount. */
  private creditFor(shipment: Id<"ship">, count: number) {
    const lines = this.view.get(receiptCharges, shipment)?.lines ?? [];
    return chargedTotal(lines) > 0 ? amount(lineAmount(lines[0]?.price, count)) : undefined;
  }

  /** The changes for `adjustOp` that state this credit. */
  stating(count: number, cents: number | undefined) {
    const credit = cents === undefined ? undefined : amount(cents);
    return { items: [{ item: 0, lot: undefined, quantity: quantity(count), credit }] };
  }

  adjustOp(shipment: Id<"ship">, count: number, changes: Changes<"shipment.adjust"> = {}, lot?: Id<"lot">) {
    const terms = {
      purpose: "return",
      reference: `RMA-${++this.returns}`,
      reason: "Cracked",
      reopens: false,
    } as const;
    const credit = changes.purpose === "raise" ? undefined : this.creditFor(shipment, count);
    const items = [{ item: 0, lot, quantity: quantity(count), credit }];
    return {
      kind: "shipment.adjust",
      shipment,
      ...terms,
      until: this.after(DAY),
      items,
      ...changes,
    } as const;
  }

  adjustment(...args: Parameters<ReturnFixture["adjustOp"]>): Id<"ship"> {
    const op = this.adjustOp(...args);
    return idIn(
      this.send(op.purpose === "raise" ? "Mia" : "Cy", op),
      "shipment.despatched",
      "ship",
      "shipment",
    );
  }

  /** Mia accepts the return. */
  creditNote(back: Id<"ship">) {
    const id = idIn(this.send("Mia", this.receiveOp(back)), "credit.issued", "crdn", "credit");
    return { id, ...must(this.ledger.view.get(creditNotes, id), "the credit note") };
  }

  creditOp(shipment: Id<"ship">, count: number, kind: "price" | "goods" = "price") {
    const basis =
      kind === "price"
        ? { kind, amount: amount(count) }
        : { kind, items: [{ item: 0, quantity: quantity(count), credit: this.creditFor(shipment, count) }] };
    return { kind: "credit.issue", shipment, reference: "CN-1", reason: "Late", basis } as const;
  }

  invoiceOf(shipment: Id<"ship">) {
    const { view } = this.ledger;
    const id = must(view.get(receiptCharges, shipment)?.invoice, "the invoice's id");
    return { id, ...must(view.get(invoices, id), "the invoice") };
  }
}
