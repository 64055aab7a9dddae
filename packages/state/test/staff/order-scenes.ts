/** Each party of an order proposes, approves or consents to each kind of proposal, in each state of the order. */
import { BPS, type Named } from "@touchmark/engine";
import type { Ledger } from "../support/ledger.ts";
import { type Deal, ORDER_STATES, UNIT_PRICE } from "./order-states.ts";
import { copyOf, type NamedScene, type Scene } from "./scenes.ts";

const SIDES = [
  { side: "buyer", own: "Cy", other: "Mia" },
  { side: "maker", own: "Mia", other: "Cy" },
] as const;

export function proposalsOf(deal: Deal): readonly (readonly [string, Named])[] {
  const { units } = deal;

  return Object.entries({
    "the best settlement for the maker": deal.settlement({ waivedBps: BPS, feeOnBuyerBps: BPS }),
    "the best settlement for the buyer": deal.settlement({ buyerBps: BPS, bondBps: BPS }),
    "a settlement that voids every unit": deal.settlement({ voidUnits: units }),
    "a settlement that voids the first unit": deal.settlement({ voidUnits: units.slice(0, 1) }),
    "a cancellation": deal.cancellation(),
    "a higher price": deal.amendment({ unitPrice: 2 * UNIT_PRICE }),
    "a lower price": deal.amendment({ unitPrice: UNIT_PRICE / 10 }),
    "fewer units at a higher price": deal.amendment({ quantity: 1, unitPrice: 2 * UNIT_PRICE }),
    "fewer units with a higher inspection fee": deal.amendment({ quantity: 1, inspectionFee: UNIT_PRICE }),
  });
}

/** A copy of the ledger after the operation. Undefined if the order's state does not allow it. */
export function after(ledger: Ledger, by: string, op: Named): Ledger | undefined {
  const copy = copyOf(ledger);
  return copy.sendAny({ by, ops: [op] }).refusal === undefined ? copy : undefined;
}

function scene(ledger: Ledger, company: string, op: Named): Scene {
  return { ledger, company: ledger.id(company), ops: [op] };
}

function* agreements(state: string, deal: Deal): Iterable<NamedScene> {
  for (const [what, proposal] of proposalsOf(deal)) {
    const propose = deal.op("order.propose", proposal);
    const approve = deal.op("order.approve", proposal);

    for (const { side, own, other } of SIDES) {
      const proposed = after(deal.ledger, other, propose);
      if (proposed === undefined || after(proposed, own, approve) === undefined) continue;

      yield [`${state}: the ${side} proposes ${what}`, scene(deal.ledger, own, propose)];
      yield [`${state}: the ${side} approves ${what}`, scene(proposed, own, approve)];
    }
  }
}

export function* orderScenes(): Iterable<NamedScene> {
  for (const [state, build] of Object.entries(ORDER_STATES)) yield* agreements(state, build());
}
