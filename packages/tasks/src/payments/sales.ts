/** Summaries of the payments for units outside an order. */

import { durationInWords } from "@touchmark/client/text";
import type { Id } from "@touchmark/core";
import type { Job, Op } from "@touchmark/state";
import { versionTitle } from "../records/design-metadata.ts";
import { participantName } from "../records/names.ts";
import type { SummaryLine, TaskClient } from "../runtime/client.ts";
import { termsDigest } from "../runtime/terms.ts";

/** Asks the recipient of an offer to agree to its price, core deposit and warnings, if it has any. Returns `acceptance`. */
export async function confirmPurchase(
  client: TaskClient,
  goods: string,
  seller: Id<"acct">,
  acceptance: Extract<Op, { kind: "unit.accept" }>,
): Promise<Op> {
  const { price, acknowledged, coreCharge: charge } = acceptance;
  const isFree = price === undefined && charge === undefined;
  if (isFree && acknowledged === undefined) return acceptance;
  const name = await participantName(client, seller);
  const lines: SummaryLine[] = [];
  for (const [label, it] of [
    [`You pay ${name}`, price],
    ["Held as a core deposit", charge],
  ] as const) {
    if (it !== undefined) lines.push({ label, value: await client.money(it.amount, it.currency) });
  }
  const note =
    charge &&
    `${name} keeps the deposit unless you return a used unit of this design within ${durationInWords(charge.term)}.`;
  const terms = termsDigest(seller, acceptance);
  await client.confirm({
    title: `${isFree ? "Accept" : "Buy"} ${goods} from ${name}`,
    lines,
    terms,
    ...(note && { notes: [note] }),
  });
  return acceptance;
}

/** What a maker owes for units that no order pays for. Empty if that is nothing. */
export async function dueLines(
  client: TaskClient,
  { table, fee, currency }: Pick<Job, "table" | "fee" | "currency">,
  quantity: number,
): Promise<readonly SummaryLine[]> {
  const dues: (readonly [label: string, perUnit: number])[] = [];
  for (const { version, amount } of table) {
    dues.push([`Royalty for ${await versionTitle(client, version)}`, amount]);
  }
  dues.push(["Kit fee", fee], ["You pay", dues.reduce((sum: number, [, amount]) => sum + amount, fee)]);
  const lines: SummaryLine[] = [];
  for (const [label, amount] of dues) {
    if (amount > 0) lines.push({ label, value: await client.money(amount * quantity, currency) });
  }
  return lines;
}
