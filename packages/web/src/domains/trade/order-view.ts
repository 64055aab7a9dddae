import type { Id } from "@touchmark/core";
import { canTakeStep, type OrderAction } from "@touchmark/state";
import { readShownProcess, sealsOnUnits, type TaskClient } from "@touchmark/tasks/internal";
import {
  describeGoods,
  needsLicenceGrant,
  type OrderParty,
  partyIn,
  readOrderPage,
  type ShownOrder,
} from "@touchmark/tasks/internal/trade";

/** An order as one viewer sees it. */
export interface OrderView extends ShownOrder {
  /** Undefined if the viewer has no part in the order. */
  readonly party: OrderParty | undefined;
  /** The viewer is the maker, and must get a licence from the design's owner. */
  readonly lacksLicence: boolean;
  /** The viewer is the buyer, has all units, and could pay without scanning their seals. */
  readonly canSkipScans: boolean;
  /** Whether the viewer can take the action now. */
  readonly can: (action: OrderAction) => boolean;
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
  const hasAllUnits = can("confirm") && order.received.length === order.units.length;

  const [title, seals, lacksLicence, process] = await Promise.all([
    describeGoods(client, order.terms),
    hasAllUnits ? sealsOnUnits(client, order.units) : [],
    isUnstarted && order.licence === undefined && needsLicenceGrant(client, order.terms, id),
    readShownProcess(client, order),
  ]);
  return { ...page, id, title, party, process, lacksLicence, can, canSkipScans: seals.length > 0 };
}

export function isBuyerOrMaker({ party }: OrderView): boolean {
  return party === "buyer" || party === "maker";
}
