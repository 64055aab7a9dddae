/** The steps of proposals, disputes and rulings, for tests that change an order between them. */
import { equalBytes, type Id } from "@touchmark/core";
import { PAY_IN_FULL, seenUnits } from "../../src/modules/trade/orders/outcome.ts";
import type { OrderProposal, Ruling } from "../../src/records/orders.ts";
import { FabricationFixture } from "../modules/fabrication/fabrication-fixture.ts";
import { recordOf } from "../modules/orders/notices.ts";
import { digestOf } from "../support/parties.ts";
import { Deal } from "./deal.ts";

export type Case = Deal<FabricationFixture>;

export const digest = digestOf("why");

export function propose({ it, order }: Case, by: string, proposal: OrderProposal): string {
  return it.trySend(by, { kind: "order.propose", order, proposal });
}

export function approve({ it, order }: Case, by: string, proposal: OrderProposal): string {
  return it.trySend(by, { kind: "order.approve", order, proposal });
}

export function shipped(): Case {
  return new Deal(new FabricationFixture()).make().ship();
}

/** The carrier Moe has reported the delivery, so both units are tendered. It still holds them. */
export function deliveredByCarrier(): Case {
  const it = new FabricationFixture();
  const deal = new Deal(it, { carrier: it.ledger.id("Moe") }).make().ship();
  deal.accept("Moe");
  it.mustSend("Moe", { kind: "order.deliver", order: deal.order });
  return deal;
}

/** A proposal to settle, as a client states it now. */
export function settlement(deal: Case, change: Partial<Ruling> = {}): OrderProposal {
  return { kind: "settle", ruling: { ...PAY_IN_FULL, ...change }, handovers: recordOf(deal).handovers };
}

export function dispute(deal: Case): Case {
  deal.it.mustSend("Cy", { kind: "order.dispute", order: deal.order, digest });
  return deal;
}

/** The arbiter signs a ruling on what it sees now. The returned function executes it. The maker pays the fee. */
export function signRuling(deal: Case, change: Partial<Ruling> = {}): () => void {
  const { order, it } = deal;
  const seen = seenUnits(recordOf(deal));
  const ruling = { ...PAY_IN_FULL, ...change };
  return () => it.mustSend("Arb", { kind: "order.rule", order, ruling, digest, ...seen });
}

/** Each unit's status, owner and custodian. */
export function unitStates({ it, ledger, units }: Case): readonly string[] {
  const nameOf = (id: Id<"acct"> | undefined) =>
    ["Cy", "Mia"].find((name) => id !== undefined && equalBytes(ledger.id(name), id));
  return units.map((id) => {
    const { status, owner, custodian } = it.unit(id);
    return `${status} ${nameOf(owner)} ${nameOf(custodian)}`;
  });
}
