import {
  describeGoods,
  findUpheldChallenge,
  type Id,
  needsLicenceGrant,
  type OrderPage,
  type OrderParty,
  partyIn,
  readOrderPage,
  type WorkflowClient,
} from "@touchmark/client";

/** An order as one viewer sees it. */
export interface OrderView extends OrderPage {
  readonly id: Id<"ordr">;
  readonly title: string;
  /** Undefined if the viewer has no part in the order. */
  readonly party: OrderParty | undefined;
  /** F-7: the viewer is the maker, and can cancel without a penalty. */
  readonly canLeave: boolean;
  /** The viewer is the maker, and must get a licence from the design's owner. */
  readonly lacksLicence: boolean;
}

export async function readOrderView(
  client: WorkflowClient,
  id: Id<"ordr">,
  viewer: Id<"acct"> | undefined,
): Promise<OrderView> {
  const page = await readOrderPage(client, id);
  const { order } = page;
  const party = partyIn(order, viewer);
  const isUnstarted = party === "maker" && (order.status === "PLACED" || order.status === "ACCEPTED");
  const [title, challenge, lacksLicence] = await Promise.all([
    describeGoods(client, order.terms),
    isUnstarted && order.status === "ACCEPTED" ? findUpheldChallenge(client, order) : undefined,
    isUnstarted && order.licence === undefined && needsLicenceGrant(client, order.terms, id),
  ]);
  return { ...page, id, title, party, canLeave: challenge !== undefined, lacksLicence };
}

export function isBuyerOrMaker({ party }: OrderView): boolean {
  return party === "buyer" || party === "maker";
}
