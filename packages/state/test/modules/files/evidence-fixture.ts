import { must } from "@touchmark/core";
import { orders } from "../../../src/records/orders.ts";
import { digestOf } from "../../support/parties.ts";
import { FabricationFixture } from "../fabrication/fabrication-fixture.ts";
import type { FileFixture } from "./file-fixture.ts";

/** Plants a disputed order with Mia as its maker and Ada as its arbiter. */
export function evidenceOp(it: FileFixture, buyer = "Cy", custody = it.custody(2)) {
  const source = new FabricationFixture();
  const parties = { buyer: it.ledger.id(buyer), maker: it.ledger.id("Mia"), arbiter: it.ledger.id("Ada") };
  const order = source.plantOrder({ status: "DISPUTED" });
  const record = must(source.view.get(orders, order), "an order");
  it.ledger.plant(orders, order, { ...record, terms: { ...record.terms, ...parties } });
  return { ...it.storeOp(digestOf("evidence"), custody), kind: "file.registerEvidence", order } as const;
}
