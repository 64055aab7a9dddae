import { Quantity } from "@touchmark/core";
import { installedLine, partLine } from "../../src/records/bills.ts";
import { BillFixture, type SubOrderKind } from "../modules/bills/bill-fixture.ts";
import { type Case, casesOf } from "./cases.ts";

function tooLarge({ hub, clip }: BillFixture) {
  return { bill: [hub, clip].map((version) => installedLine({ version, quantity: 9 })) };
}

function invalid({ hub }: BillFixture) {
  return { bill: [{ ...installedLine({ version: hub, quantity: 1 }), per: 2 }] };
}

function subOrderCases(kind: SubOrderKind) {
  return {
    NOT_IN_BILL: (it: BillFixture) => it.code("Mia", it.subOrderOp(kind, it.accepted(), it.wheel, 1)),
    PARTS_ALREADY_ORDERED: (it: BillFixture) =>
      it.code("Mia", it.subOrderOp(kind, it.accepted(), it.clip, 3)),
    LIST_FULL: (it: BillFixture) => {
      const parent = it.accepted();
      it.fillSubOrders(parent);
      it.code("Mia", it.subOrderOp(kind, parent, it.clip, 1));
    },
  };
}

export const BILLS: readonly Case[] = casesOf((options) => new BillFixture(options), {
  "design.register": {
    BILL_LINE_INVALID: (it) => it.code("Ada", it.registerOp("Ada", invalid(it))),
    BILL_TOO_LARGE: (it) => it.code("Ada", it.registerOp("Ada", tooLarge(it))),
  },
  "part.setBill": {
    ok: (it) => it.setBill(it.numberedPart(), [partLine(it.hub, 1)]),
    INVALID_BOUNDS: (it) => it.setBill(it.numberedPart(), [{ ...partLine(it.hub, 1), min: Quantity.of(2) }]),
    BILL_LINE_INVALID: (it) => it.setBill(it.numberedPart(), invalid(it).bill),
    BILL_TOO_LARGE: (it) => it.setBill(it.numberedPart(), tooLarge(it).bill),
    BILL_FIXED: (it) => {
      const part = it.numberedPart();
      it.stock(part);
      it.setBill(part, []);
    },
  },
  "design.revise": {
    BILL_LINE_INVALID: (it) => it.code("Ada", it.reviseOp("Ada", it.designOf(it.wheel), invalid(it))),
    BILL_TOO_LARGE: (it) => it.code("Ada", it.reviseOp("Ada", it.designOf(it.wheel), tooLarge(it))),
  },
  "order.place": subOrderCases("order.place"),
  "offer.take": subOrderCases("offer.take"),
  "rfq.publish": subOrderCases("rfq.publish"),
  "unit.install": {
    SUBASSEMBLY_INCOMPLETE: (it) => {
      const axle = it.stock(it.assembly([{ version: it.wheel, quantity: 2 }]));
      it.code("Mia", it.installOp(it.stock(it.wheel), axle));
    },
  },
});
