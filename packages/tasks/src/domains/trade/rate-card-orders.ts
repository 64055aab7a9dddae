/** What the order tasks do differently for an order on a rate card. */

import { InputError } from "@touchmark/client";
import { durationInWords } from "@touchmark/client/text";
import type { Id } from "@touchmark/core";
import {
  accessTerms,
  chargesOf,
  designVersions,
  jobRequirement,
  makerShare,
  type Order,
  type Terms,
} from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { withProvenState } from "../../runtime/proven-state.ts";
import { formatDeadline, moneyLine } from "../../runtime/summary.ts";
import { termsDigest } from "../../runtime/terms.ts";
import { type AddressReading, readAddress } from "../../shared/messages/order-details.ts";
import {
  checkPurchasePrice,
  describeSize,
  type PurchaseOrder,
  readOrderedPart,
} from "../../shared/pricing/price-check.ts";
import { describeGoods } from "./order-summary.ts";

/** J-7: why the order needs a job on a registered machine. Undefined if its maker can mark it as made. */
export function whyJobIsRequired(client: TaskClient, order: Order): Promise<string | undefined> {
  // The file of a buyer's own part is private until the order is accepted.
  return withProvenState(client, (state) => jobRequirement(state, order), { isDenialAbsent: true });
}

/** What the maker receives if it ships on time, with shipping and the tax that it must pass on. */
export function makerReceipts(terms: Terms): number {
  const { shipping, tax } = chargesOf(terms);
  return makerShare(terms) + shipping + tax;
}

/** What a maker should know before it accepts. Undefined if the buyer has sent a valid address. */
export function addressWarning({ status }: AddressReading): string | undefined {
  if (status === "missing") return "The buyer has not sent a delivery address yet.";
  return status === "mismatch"
    ? "The buyer sent another address than the one that it ordered with."
    : undefined;
}

const ADDRESS_UNREADABLE =
  "This key cannot read or check the delivery address. Get it from the holder of the company's key, or a colleague who was invited with their own account.";

/** Shows the price that the rate card gives, and where the parcel goes. */
export async function confirmPurchaseAcceptance(
  client: TaskClient,
  id: Id<"ordr">,
  order: PurchaseOrder,
  licenceNotes: readonly string[],
): Promise<void> {
  const { terms, purchase } = order;
  const { currency } = terms;

  const [{ size }, address, jobReason] = await Promise.all([
    readOrderedPart(client, id, order),
    readAddress(client, id).catch((error: unknown) =>
      error instanceof InputError && error.code === "NO_MESSAGE_KEY" ? undefined : Promise.reject(error),
    ),
    whyJobIsRequired(client, order),
  ]);

  const { ordered, expected, warning } = await checkPurchasePrice(client, order, size);
  const warnings = [warning, address ? addressWarning(address) : ADDRESS_UNREADABLE].filter(
    (it) => it !== undefined,
  );
  for (const it of warnings) client.warn(it);

  const checkTerm = durationInWords(await client.parameter("fileCheckTerm"));
  await client.confirm({
    terms: termsDigest(id),
    title: `Make ${await describeGoods(client, terms)} in ${purchase.colour} ${purchase.material}`,
    lines: [
      ...(size === undefined ? [] : [{ label: "Stated size", value: describeSize(size) }]),
      {
        label: "Ship to",
        value: address && "town" in address ? `${address.town}, ${address.country}` : purchase.country,
      },
      await moneyLine(client, "The buyer's price", ordered, currency),
      ...(expected === undefined
        ? []
        : [await moneyLine(client, "Your rate card's price", expected, currency)]),
      await moneyLine(client, "You receive, with shipping and tax", makerReceipts(terms), currency),
      await moneyLine(client, "Your deposit, held until the order ends", terms.bond, currency),
    ],
    notes: [
      ...warnings,
      `Ship by ${formatDeadline(terms.dueAt)}. If the file is not as stated, you can cancel without penalty within ${checkTerm}.`,
      ...(jobReason === undefined
        ? []
        : [`You will need a job on a registered machine, because ${jobReason}.`]),
      ...(await fileNotes(client, order, licenceNotes)),
    ],
  });
}

/** What getting the design's file takes. An order for the buyer's own part grants access itself. */
async function fileNotes(
  client: TaskClient,
  { terms: { version } }: Order,
  licenceNotes: readonly string[],
): Promise<readonly string[]> {
  if ((await client.require(designVersions, version)).status === "UNLISTED") return [];
  const fee = (await getIfReadable(client, accessTerms, { kind: "version", id: version }))?.fee;
  return [
    ...licenceNotes,
    ...(fee
      ? [`Your first download of this design costs you ${await client.money(fee.amount, fee.currency)}.`]
      : []),
  ];
}

/** whether the maker can still cancel without penalty. */
export function mayLeavePurchase({ status, purchase }: Order, client: TaskClient): boolean {
  return status === "ACCEPTED" && purchase?.checkUntil !== undefined && client.now() <= purchase.checkUntil;
}
