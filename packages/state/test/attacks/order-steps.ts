/** The steps of proposals, disputes and rulings, for tests that change an order between them. */
import { equalBytes, type Id } from "@touchmark/core";
import { PAY_IN_FULL } from "../../src/modules/trade/orders/outcome.ts";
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

export function dispute(deal: Case): Case {
  deal.it.mustSend("Cy", { kind: "order.dispute", order: deal.order, digest });
  return deal;
}

/** The arbiter signs a ruling on what it sees now. The returned function executes it. The maker pays the fee. */
export function signRuling(deal: Case, change: Partial<Ruling> = {}): () => void {
  const { order, it } = deal;
  const { received } = recordOf(deal);
  const ruling = { ...PAY_IN_FULL, ...change };
  return () => it.mustSend("Arb", { kind: "order.rule", order, ruling, digest, received });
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
