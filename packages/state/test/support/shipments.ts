/** Shipments of one lot without an order. */
import { Amount, bytesToHex, DAY, type Id, must, Nanos, Quantity } from "@touchmark/core";
import { expect } from "vitest";
import { lots } from "../../src/records/materials.ts";
import { recallCounts } from "../../src/records/recalls.ts";
import { idIn } from "../modules/certification/world.ts";
import { codeOf, type Ledger } from "./ledger.ts";

const ZERO = Quantity.of(0);

/** Despatches all that is left of the lot. */
export function lotDespatchOp(ledger: Ledger, lot: Id<"lot">, to: string, cents?: number) {
  const quantity = must(ledger.view.get(lots, lot), "a lot").left;
  return {
    kind: "shipment.despatch",
    reference: bytesToHex(lot),
    receiver: ledger.id(to),
    order: undefined,
    packingList: undefined,
    ssccs: [],
    logger: undefined,
    until: Nanos.of(ledger.now + DAY),
    items: [{ kind: "lot", lot, quantity, line: undefined }],
    price: cents === undefined ? undefined : { currency: "EUR", amounts: [Amount.of(cents)] },
  } as const;
}

interface Acceptance {
  readonly cents?: number | undefined;
  readonly rejected?: number;
  readonly acknowledged?: number | undefined;
}

export function lotReceiptOp(shipment: Id<"ship">, { cents, rejected = 0, acknowledged }: Acceptance = {}) {
  const shortfall = { missing: ZERO, damaged: ZERO, rejected: Quantity.of(rejected) };
  return {
    kind: "shipment.receive",
    shipment,
    differences: [{ item: 0, ...shortfall, positions: undefined, acknowledged }],
    price: cents === undefined ? undefined : { currency: "EUR", amount: Amount.of(cents) },
  } as const;
}

/** Returns the shipment, and the new lot that is in transit. */
export function despatchLot(ledger: Ledger, lot: Id<"lot">, from: string, to: string, cents?: number) {
  const receipt = ledger.send(from, lotDespatchOp(ledger, lot, to, cents));
  return {
    shipment: idIn(receipt, "shipment.despatched", "ship", "shipment"),
    lot: idIn(receipt, "lot.split", "lot", "part"),
  };
}

/** The receiver pays nothing, and acknowledges any warnings. Returns its new lot. */
export function shipLot(ledger: Ledger, source: Id<"lot">, from: string, to: string): Id<"lot"> {
  const { shipment, lot } = despatchLot(ledger, source, from, to);
  const acknowledged = ledger.view.get(recallCounts, { kind: "lot", id: lot })?.added;
  expect(codeOf(ledger.send(to, lotReceiptOp(shipment, { acknowledged })))).toBe("ok");
  return lot;
}
