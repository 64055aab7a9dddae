/** What an order's page shows about its advance. All of it is proven. */

import { shortId } from "@touchmark/client/text";
import {
  type Advance,
  advances,
  earnedUnder,
  needsConsent,
  type Order,
  type OrderProposal,
} from "@touchmark/state";
import { type Found, participantName } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { withProvenState } from "../runtime/proven-state.ts";

/** Only the maker and the financier can read an advance. The order's other parties learn that there is one. */
export async function readAdvanceOf(
  client: TaskClient,
  { advance: id }: Order,
): Promise<Found<"advn", Advance> | undefined> {
  const record = id && (await getIfReadable(client, advances, id));
  return id && record && { id, record };
}

export async function describeAdvance(client: TaskClient, advance: Advance): Promise<string> {
  const { status, currency, shortfall } = advance;
  const financier = await participantName(client, advance.financier);
  const amount = await client.money(advance.amount, currency);
  const repayment = await client.money(advance.repayment, currency);
  if (status === "REQUESTED" || status === "CANCELLED") {
    return `The maker asked ${financier} for ${amount}, against ${repayment} of its share.`;
  }
  const lent = `${financier} advanced ${amount}`;
  if (status === "FUNDED") return `${lent}, and receives the first ${repayment} of the maker's share.`;
  if (shortfall === undefined) return `${lent}, and was repaid ${repayment}.`;
  return `${lent}. What the order did not repay is owed under invoice ${shortId("inv", shortfall)}.`;
}

/** FI-13: says so if the pending proposal waits for the financier, or may do so as far as the caller can tell. */
export async function consentNotes(
  client: TaskClient,
  order: Order,
  proposal: OrderProposal,
): Promise<readonly string[]> {
  if (order.advance === undefined) return [];
  if (order.proposal?.hasConsent === true) return ["The maker's financier has consented."];
  if ((await readAdvanceOf(client, order)) === undefined) {
    return ["The maker has asked for an advance, so this may need its financier's consent."];
  }
  const earned = earnedUnder(order, proposal, client.now());
  const isNeeded = await withProvenState(client, (state) => needsConsent(state, order, earned));
  return isNeeded ? ["This needs the consent of the maker's financier."] : [];
}
