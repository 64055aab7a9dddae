/** The short path of a rate-card order: the maker accepts it, marks it as made and ships it, and the buyer receives it. */

import { InputError, op } from "@touchmark/client";
import { durationInWords, shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import {
  chargesOf,
  designVersions,
  escrowTotal,
  files,
  jobRequirement,
  makerShare,
  type Order,
  orders,
  type Terms,
} from "@touchmark/state";
import { field } from "../fields/field.ts";
import { ensureMessageKey, managedAccountOf, refuseManagedAccount } from "../messages/keys.ts";
import { type AddressReading, readAddress, sendTracking, trackingBody } from "../messages/order-details.ts";
import { requireFunds } from "../payments/payments.ts";
import { JOB_OPTIONS } from "../production/job-plans.ts";
import { acknowledgeLots } from "../production/lot-recalls.ts";
import { nextSerials, serialPrefixOf, usedSerialCheck } from "../production/serials.ts";
import { task } from "../reads/task.ts";
import { versionFiles, versionTitle } from "../records/design-metadata.ts";
import type { TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { withProvenState } from "../runtime/proven-state.ts";
import { formatDeadline, moneyLine } from "../runtime/summary.ts";
import { suggest } from "../runtime/task.ts";
import { termsDigest } from "../runtime/terms.ts";
import {
  ORDER_ACTIONS,
  type OrderAction,
  orderField,
  orderOutput,
  orderReport,
  requireOrderFor,
} from "../trade/order-checks.ts";
import { receiveOrder, shipOrder } from "../trade/order-delivery.ts";
import { disputeOrder } from "../trade/order-disputes.ts";
import { describeGoods } from "../trade/order-summary.ts";
import { licenceNotes, licenseOrder, unplannedUnits } from "../trade/orders.ts";
import { declaredMaterial, MATERIAL_FIELDS } from "./declared-material.ts";
import {
  checkPurchasePrice,
  describeSize,
  isPurchase,
  measureOrderedFile,
  type PurchaseOrder,
  readOrderedPart,
} from "./price-check.ts";

const MAKE: OrderAction = { by: ["maker"], in: ["ACCEPTED", "MAKING"] };
const UPDATE_TRACKING: OrderAction = { by: ["maker"], in: ["READY", "SHIPPED"] };

function purchaseField(
  action: OrderAction,
  where: (order: PurchaseOrder, client: TaskClient) => boolean = () => true,
) {
  return orderField(action, { where: (it, { client }) => isPurchase(it) && where(it, client) }).positional();
}

async function requirePurchase(
  client: TaskClient,
  id: Id<"ordr">,
  action: OrderAction,
): Promise<PurchaseOrder> {
  const order = await requireOrderFor(client, id, action);
  if (isPurchase(order)) return order;
  throw new InputError(`order ${shortId("ordr", id)} was not placed in the shop`, "", "WRONG_STATUS", {
    fix: suggest("order.show", idToText("ordr", id)),
  });
}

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
  "A managed account cannot read or check the delivery address. Get it from the holder of the company's key, or a colleague who was invited with their own account.";

async function confirmAcceptance(client: TaskClient, id: Id<"ordr">, order: PurchaseOrder): Promise<void> {
  const { terms, purchase } = order;
  const { currency } = terms;
  const isManaged = (await managedAccountOf(client)) !== undefined;
  const [{ size }, address, jobReason] = await Promise.all([
    readOrderedPart(client, id, order),
    readAddress(client, id).catch((error: unknown) =>
      isManaged && error instanceof InputError && error.code === "NO_MESSAGE_KEY"
        ? undefined
        : Promise.reject(error),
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
      ...(await fileNotes(client, order)),
    ],
  });
}

/** What getting the design's file takes. An order for the buyer's own part grants access itself. */
async function fileNotes(client: TaskClient, { terms: { version } }: Order): Promise<readonly string[]> {
  if ((await client.require(designVersions, version)).status === "UNLISTED") return [];
  const content = (await versionFiles(client, version)).find((it) => it.role === "content");
  const fee = content && (await getIfReadable(client, files, content.file))?.fee;
  return [
    ...(await licenceNotes(client, version)),
    ...(fee
      ? [`Your first download of this design costs you ${await client.money(fee.amount, fee.currency)}.`]
      : []),
  ];
}

export const acceptPurchase = task({
  name: "shop.accept",
  operations: ["order.accept", "licence.take", "order.useLicence"],
  audience: ["maker"],
  title: "Accept the order",
  summary: "Accept an order on your rate card",
  details:
    "You first see the price that your card gives for the part. If the design needs a licence, one is taken for you. Afterwards you can read the delivery address and download the file.",
  examples: ['"Wheel hub" --as mia'],
  inbox: ["shop.accept"],
  input: { order: purchaseField(ORDER_ACTIONS.accept) },
  async execute(client, { order: id }, run) {
    await run.submit("accept", async () => {
      const order = await requirePurchase(client, id, ORDER_ACTIONS.accept);
      await requireFunds(client, order.terms.bond, order.terms.currency);
      await ensureMessageKey(client, run);
      await confirmAcceptance(client, id, order);
      return op("order.accept", { order: id, licence: undefined });
    });
    await licenseOrder(client, run, id);
  },
  report: ({ client, input }) => orderReport(client, input.order, "Accepted the order."),
  output: (out) => orderOutput(out),
});

const VOLUME_UNVERIFIED =
  "Its volume could not be verified, so the price may be too low. Compare the volume with your slicer's estimate before you make the part.";

export const checkPurchaseFile = task({
  name: "shop.check-file",
  operations: ["file.request"],
  audience: ["maker"],
  title: "Check the file",
  summary: "Measure the file of an order that you have accepted, and check its price",
  details: "The file is downloaded and measured on this computer, in the unit that the price was based on.",
  examples: ['"Wheel hub" --as mia'],
  input: { order: purchaseField(MAKE) },
  async execute(client, { order: id }, run) {
    const order = await requirePurchase(client, id, MAKE);
    const part = await readOrderedPart(client, id, order);
    const { geometry, isVolumeVerified } = await measureOrderedFile(client, run, id, part);
    const price = await checkPurchasePrice(client, order, geometry);
    const warning = price.warning ?? (isVolumeVerified ? undefined : VOLUME_UNVERIFIED);
    return { geometry, mayLeave: mayLeavePurchase(order, client), ...price, warning };
  },
  report: ({ input, result: { geometry, warning, mayLeave: isOpen } }) => ({
    message: [
      `The part measures ${describeSize(geometry)}.`,
      ...(geometry.isWatertight ? [] : ["Its surface has holes."]),
      warning ?? "The price matches your rate card.",
    ].join(" "),
    next: [
      suggest(warning !== undefined && isOpen ? "shop.leave" : "shop.made", idToText("ordr", input.order)),
    ],
  }),
  output: (out) => ({
    width: out.number("Width", (it) => it.result.geometry.dimensions.width),
    depth: out.number("Depth", (it) => it.result.geometry.dimensions.depth),
    height: out.number("Height", (it) => it.result.geometry.dimensions.height),
    volume: out.number("Volume", (it) => it.result.geometry.volume),
    isPriceCovered: out.flag("Is price covered", (it) => it.result.warning === undefined),
  }),
});

/** whether the maker can still cancel without penalty. */
export function mayLeavePurchase(
  { status, purchase: { checkUntil } }: PurchaseOrder,
  client: TaskClient,
): boolean {
  return status === "ACCEPTED" && checkUntil !== undefined && client.now() <= checkUntil;
}

export const leavePurchase = task({
  name: "shop.leave",
  operations: ["order.leaveAfterCheck"],
  audience: ["maker"],
  title: "Cancel without penalty",
  summary: "Cancel an order soon after accepting it, because its file is not as stated",
  details: "The buyer is refunded, and you get your deposit back. Your public record counts the order.",
  examples: ['"Wheel hub" --as mia'],
  input: { order: purchaseField(ORDER_ACTIONS.leave, mayLeavePurchase) },
  fixes: { DEADLINE_PASSED: "order.propose" },
  execute: (client, { order: id }, run) =>
    run.submitOnly(async () => {
      const { terms } = await requirePurchase(client, id, ORDER_ACTIONS.leave);
      const { currency } = terms;
      await client.confirm({
        title: `Cancel the order for ${await describeGoods(client, terms)}`,
        lines: [
          await moneyLine(client, "Refund to the buyer", escrowTotal(terms) + terms.arbiterFee, currency),
          await moneyLine(client, "Your deposit, returned", terms.bond, currency),
        ],
        notes: [
          "Anyone can see how many orders you have cancelled in this way. An access fee is not refunded.",
        ],
      });
      return op("order.leaveAfterCheck", { order: id });
    }),
  report: ({ client, input }) =>
    orderReport(client, input.order, "Cancelled the order. The buyer was refunded."),
  output: (out) => orderOutput(out),
});

export const markPurchaseMade = task({
  name: "shop.made",
  operations: ["job.declare", "licence.take", "order.useLicence"],
  audience: ["maker"],
  title: "Mark as made",
  summary: "Declare that you have made the units of an order on your rate card",
  details:
    "Each unit gets a serial number and a passport, which says that no machine reported it. The lot is recorded, so that its recall reaches the buyer. To record the machine too, run a job instead.",
  examples: ['"Wheel hub" --as mia'],
  inbox: ["shop.make"],
  input: { order: purchaseField(MAKE), ...MATERIAL_FIELDS, passport: JOB_OPTIONS.passport },
  fixes: { JOB_REQUIRED: "production.job.start" },
  async execute(client, { order: id, passport, ...material }, run) {
    const receipt = await run.submit("declare", async () => {
      const record = await requirePurchase(client, id, MAKE);
      await licenseOrder(client, run, id);
      const order = await client.require(orders, id);
      const reason = await whyJobIsRequired(client, order);
      if (reason !== undefined)
        throw new InputError(
          `the order needs a job on a registered machine, because ${reason}`,
          "",
          "JOB_REQUIRED",
        );
      const count = await unplannedUnits(client, order);
      if (count === 0)
        throw new InputError("open jobs already cover every unit", "Finish or cancel them.", "WRONG_STATUS", {
          fix: suggest("production.job.finish", idToText("ordr", id)),
        });
      const { maker, version } = order.terms;
      const isUsed = usedSerialCheck(client, maker, version);
      const serials = await nextSerials(serialPrefixOf(await versionTitle(client, version)), count, isUsed);
      const { consumed, text } = await declaredMaterial(client, { id, record }, material, count);
      const acknowledged = await acknowledgeLots(client, consumed, material.acknowledgeWarnings);
      await client.confirm({
        title: `Mark ${await describeGoods(client, { version, quantity: count })} as made`,
        lines: [{ label: "Material", value: text }],
        notes: ["Each one gets a serial number and a passport, which says that you declared it as made."],
      });
      return op("job.declare", {
        output: { kind: "units", order: id, serials },
        consumed,
        acknowledged,
        passport,
      });
    });
    return { units: receipt.eventsOf("unit.made").map(({ unit, serial }) => ({ unit, serial })) };
  },
  report: ({ client, input }) => orderReport(client, input.order, "Marked the order as made."),
  output: (out) => ({
    ...orderOutput(out),
    units: out.table(
      "Units",
      (it) => it.result.units,
      (row) => ({
        serial: row.text("Serial", (it) => it.serial),
        unit: row.id("Unit", "unit", (it) => it.unit),
      }),
    ),
  }),
});

export const shipPurchase = task({
  name: "shop.ship",
  operations: ["order.ship"],
  audience: ["maker"],
  title: "Mark as shipped",
  summary: "Tell the buyer that the parcel is on its way",
  details:
    "The tracking details go to the buyer in an encrypted message, and are not on the ledger. For an order that has shipped, this only corrects them.",
  examples: ['"Wheel hub" --carrier DHL --tracking 00340434161094042557 --as mia'],
  inbox: ["shop.ship"],
  input: {
    order: purchaseField(UPDATE_TRACKING),
    carrier: field.text("Carrier", "Such as DHL", { bytesMax: 64 }).optional(),
    number: field.text("Tracking number", undefined, { bytesMax: 64 }).optional().flag("tracking"),
    link: field.text("Tracking link", "It starts with https://").optional(),
  },
  async execute(client, { order: id, carrier, number = "", link }, run) {
    if (carrier === undefined && (number !== "" || link !== undefined))
      throw new InputError("the tracking details have no carrier", "Name the carrier, such as DHL.");
    const tracking = carrier === undefined ? undefined : trackingBody({ carrier, number, link });
    if (tracking !== undefined) await refuseManagedAccount(client, "send tracking details");
    const { shippedAt } = await client.require(orders, id);
    const isCorrection = shippedAt !== undefined && tracking !== undefined && !(await run.hasEffects());
    if (isCorrection) {
      await requirePurchase(client, id, UPDATE_TRACKING);
      client.stopDryRunBefore("sending the tracking details");
    } else await shipOrder.execute(client, { order: id }, run);
    if (tracking !== undefined) await sendTracking(client, id, tracking);
    return { isCorrection };
  },
  report: ({ client, input, result }) =>
    orderReport(
      client,
      input.order,
      result.isCorrection ? "Sent the tracking details." : "Marked the order as shipped.",
    ),
  output: (out) => orderOutput(out),
});

export const receivePurchase = task({
  name: "shop.receive",
  operations: ["order.confirm", "unit.accept", "seal.prove"],
  audience: ["participant"],
  title: "I received it",
  summary: "Confirm that your order has arrived, which pays the maker",
  details: "If you do nothing, the maker is paid at the deadline that the order shows.",
  examples: ['"Wheel hub" --as cy'],
  inbox: ["shop.receive"],
  usesChips: true,
  input: {
    order: purchaseField(ORDER_ACTIONS.receive),
    acknowledgeWarnings: receiveOrder.input.acknowledgeWarnings,
  },
  execute: (client, input, run) => receiveOrder.execute(client, { ...input, isCustodyOnly: false }, run),
  report: ({ client, input, result }) =>
    orderReport(
      client,
      input.order,
      result.status === "DISPUTED"
        ? "Thank you. Your payment stays in escrow until an arbiter has decided."
        : "Thank you. The maker has been paid.",
    ),
  output: (out) => orderOutput(out),
});

export const reportPurchaseProblem = task({
  name: "shop.report",
  operations: ["order.dispute", "order.note"],
  audience: ["participant"],
  title: "Report a problem",
  summary: "Stop the payment for an order that is lost, damaged or wrong, and let an arbiter decide",
  details:
    "A message to the maker is often quicker. You and the maker can still agree on a refund afterwards.",
  examples: ['"Wheel hub" --reason "The parcel never arrived" --as cy'],
  inbox: ["shop.receive"],
  input: { ...disputeOrder.input, order: purchaseField(ORDER_ACTIONS.receive) },
  execute: disputeOrder.execute,
  report: ({ client, input }) =>
    orderReport(client, input.order, "Reported the problem. The maker is not paid until it is resolved."),
  output: (out) => orderOutput(out),
});
