/** The steps that only a rate-card order has: its maker checks the file, and marks the order as made without a job. */

import { InputError, op } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { orders } from "@touchmark/state";
import {
  checkPurchasePrice,
  describeSize,
  isPurchase,
  measureOrderedFile,
  type PurchaseOrder,
  readOrderedPart,
} from "../pricing/price-check.ts";
import { JOB_OPTIONS } from "../production/job-plans.ts";
import { acknowledgeLots } from "../production/lot-recalls.ts";
import { nextSerials, serialPrefixOf, usedSerialCheck } from "../production/serials.ts";
import { task } from "../reads/task.ts";
import { versionTitle } from "../records/design-metadata.ts";
import type { TaskClient } from "../runtime/client.ts";
import { suggest } from "../runtime/task.ts";
import { orderField, orderOutput, orderReport, requireOrderFor } from "../trade/order-checks.ts";
import { describeGoods } from "../trade/order-summary.ts";
import { licenseOrder, unplannedUnits } from "../trade/orders.ts";
import { mayLeavePurchase, whyJobIsRequired } from "../trade/rate-card-orders.ts";
import { declaredMaterial, MATERIAL_FIELDS } from "./declared-material.ts";

const purchaseField = orderField(["make"], { where: isPurchase }).positional();

async function requirePurchase(client: TaskClient, id: Id<"ordr">): Promise<PurchaseOrder> {
  const order = await requireOrderFor(client, id, "make");
  if (isPurchase(order)) return order;
  throw new InputError(`order ${shortId("ordr", id)} was not placed in the shop`, "", "WRONG_STATUS", {
    fix: suggest("order.show", idToText("ordr", id)),
  });
}

const VOLUME_UNVERIFIED =
  "Its volume could not be verified, so the price may be too low. Compare the volume with your slicer's estimate before you make the part.";

export const checkPurchaseFile = task({
  name: "order.check-file",
  operations: ["file.request"],
  audience: ["maker"],
  title: "Check the file",
  summary: "Measure the file of an order that you have accepted, and check its price",
  details: "The file is downloaded and measured on this computer, in the unit that the price was based on.",
  examples: ['"Wheel hub" --as mia'],
  input: { order: purchaseField },
  async execute(client, { order: id }, run) {
    const order = await requirePurchase(client, id);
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
      suggest(
        warning !== undefined && isOpen ? "order.leave" : "order.mark-made",
        idToText("ordr", input.order),
      ),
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

export const markPurchaseMade = task({
  name: "order.mark-made",
  operations: ["job.declare", "licence.take", "order.useLicence"],
  audience: ["maker"],
  title: "Mark as made",
  summary: "Declare that you have made the units of an order on your rate card",
  details:
    "Each unit gets a serial number and a passport, which says that no machine reported it. The lot is recorded, so that its recall reaches the buyer. To record the machine too, run a job instead.",
  examples: ['"Wheel hub" --as mia'],
  inbox: ["shop.make"],
  input: { order: purchaseField, ...MATERIAL_FIELDS, passport: JOB_OPTIONS.passport },
  fixes: { JOB_REQUIRED: "production.job.start" },
  async execute(client, { order: id, passport, ...material }, run) {
    const receipt = await run.submit("declare", async () => {
      const record = await requirePurchase(client, id);
      await licenseOrder(client, run, id);
      const order = await client.require(orders, id);
      const reason = await whyJobIsRequired(client, order);
      if (reason !== undefined) {
        throw new InputError(
          `the order needs a job on a registered machine, because ${reason}`,
          "",
          "JOB_REQUIRED",
        );
      }
      const count = await unplannedUnits(client, order);
      if (count === 0) {
        throw new InputError("open jobs already cover every unit", "Finish or cancel them.", "WRONG_STATUS", {
          fix: suggest("production.job.finish", idToText("ordr", id)),
        });
      }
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
