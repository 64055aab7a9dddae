import type { Id } from "@touchmark/core";
import {
  canTakeStep,
  type OrderAction,
  outcomeWithoutRuling,
  type Settlement,
  settlementOf,
} from "@touchmark/state";
import { readShownProcess, sealsOnUnits, type TaskClient, withProvenState } from "@touchmark/tasks/internal";
import {
  describeGoods,
  needsLicenceGrant,
  type OrderPage,
  type OrderParty,
  type OrderPayout,
  partyIn,
  readOrderPage,
  type ShownOrder,
  settlementPayouts,
} from "@touchmark/tasks/internal/trade";

export interface ExpectedOutcome {
  readonly settlement: Settlement;
  readonly payouts: readonly OrderPayout[];
}

/** An order as one viewer sees it. */
export interface OrderView extends ShownOrder {
  /** Undefined if the viewer has no part in the order. */
  readonly party: OrderParty | undefined;
  /** The viewer is the maker, and must get a licence from the design's owner. */
  readonly lacksLicence: boolean;
  /** The viewer is the buyer, has all units, and could pay without scanning their seals. */
  readonly canSkipScans: boolean;
  /** What the order pays if nobody acts. Present during a notice, a dispute or a ruling. */
  readonly expected: ExpectedOutcome | undefined;
  /** Whether the viewer can take the action now. */
  readonly can: (action: OrderAction) => boolean;
}

function expectedSettlement({ order, nextSteps }: OrderPage): Settlement | undefined {
  if (nextSteps?.otherwise.kind === "settle") return nextSteps.otherwise.settlement;
  // The deadline only changes the arbiter, but the parties also need to know what happens if none rules.
  return nextSteps && order.dispute && settlementOf(order, outcomeWithoutRuling(order), nextSteps.until);
}

export async function readOrderView(
  client: TaskClient,
  id: Id<"ordr">,
  viewer: Id<"acct"> | undefined,
): Promise<OrderView> {
  const page = await readOrderPage(client, id);
  const { order } = page;
  const party = partyIn(order, viewer);
  const isUnstarted = party === "maker" && (order.status === "PLACED" || order.status === "ACCEPTED");
  const can = (action: OrderAction) =>
    viewer !== undefined && canTakeStep(page.nextSteps?.steps ?? [], action, viewer);
  const settlement = expectedSettlement(page);
  const hasAllUnits = can("confirm") && order.received.length === order.units.length;
  const [title, seals, lacksLicence, process, expected] = await Promise.all([
    describeGoods(client, order.terms),
    hasAllUnits ? sealsOnUnits(client, order.units) : [],
    isUnstarted && order.licence === undefined && needsLicenceGrant(client, order.terms, id),
    readShownProcess(client, order),
    settlement &&
      withProvenState(client, (state) => ({
        settlement,
        payouts: settlementPayouts(state, order, settlement),
      })),
  ]);
  return {
    ...page,
    id,
    title,
    party,
    process,
    lacksLicence,
    expected,
    can,
    canSkipScans: seals.length > 0,
  };
}

export function isBuyerOrMaker({ party }: OrderView): boolean {
  return party === "buyer" || party === "maker";
}
