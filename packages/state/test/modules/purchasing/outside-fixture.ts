import { type Id, must } from "@touchmark/core";
import { lots, type Positions } from "../../../src/records/materials.ts";
import { deliveryLinks } from "../../../src/records/partners.ts";
import type { LedgerOptions } from "../../support/ledger.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn } from "../certification/world.ts";
import { PurchasingFixture } from "./purchasing-fixture.ts";

export const ADD_PARTNER = {
  kind: "partner.record",
  fingerprint: digestOf("list"),
  partners: [{ reference: digestOf("Nord"), details: Uint8Array.of(1) }],
  copies: [],
} as const;

/** Mia has one outside customer. A delivery's token is the digest of its reference. */
export class OutsideFixture extends PurchasingFixture {
  constructor(options: LedgerOptions = {}) {
    super(options);
    this.mustSend("Mia", ADD_PARTNER);
  }

  sendOp(quantity: number, { reference = "D1", lot = this.pieces } = {}, positions?: Positions) {
    return {
      kind: "delivery.send",
      reference,
      partner: digestOf("Nord"),
      token: digestOf(reference),
      items: [{ lot, quantity, positions }],
    };
  }

  delivered(...args: Parameters<OutsideFixture["sendOp"]>): Id<"lot"> {
    return idIn(this.send("Mia", this.sendOp(...args)), "delivery.sent", "lot", "lot");
  }

  /** Sue writes blocked goods off, and delivers the lot that restores them. */
  deliverBlocked() {
    const goods = { lot: this.register(10, { programme: this.programme() }), quantity: 10 };
    this.mustSend("Cert", { kind: "lot.block", lot: goods.lot, reason: digestOf("report") });
    this.mustSend("Sue", ADD_PARTNER, { kind: "lot.lose", ...goods });
    const restored = this.send("Sue", { kind: "lot.restore", ...goods, reason: "Found" });
    return this.send("Sue", this.sendOp(1, { lot: idIn(restored, "lot.restored", "lot", "into") }));
  }

  backOp(lot: Id<"lot">, quantity: number, positions?: Positions) {
    return { kind: "delivery.takeBack", items: [{ lot, quantity, positions }], reason: "Wrong size" };
  }

  lotRecord(id: Id<"lot">) {
    return must(this.ledger.view.get(lots, id), "the lot");
  }

  note(token = "D1") {
    return this.ledger.view.get(deliveryLinks, digestOf(token))?.note;
  }
}
