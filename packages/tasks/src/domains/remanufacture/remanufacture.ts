/** Remanufacturing licences, remanufacture, reconditioning, repair and recycling (RM-1 to RM-3, RM-8). */

import { InputError, op } from "@touchmark/client";
import {
  durationInWords,
  formatMeasurement,
  formatQuantity,
  formatTimestamp,
  quantityIn,
} from "@touchmark/client/text";
import { Amount, addNanos, Duration, durationToText, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  designVersions,
  type Licence,
  licences,
  type MaterialQuantity,
  type PublicUnit,
  type Role,
  remanufactureQuotaAt,
  servicePlans,
  type Unit,
  unitMaterials,
  units,
  type WarrantyTerms,
  warrantyTermRange,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { machineField, measurementsField } from "../../fields/production.ts";
import { ROWS } from "../../fields/rows.ts";
import { priceField } from "../../fields/transfer.ts";
import { isSellable, unitFields, wherePrivate } from "../../fields/units.ts";
import { viewerHasRole } from "../../records/checks.ts";
import { requireLive } from "../../records/live-units.ts";
import { participantName } from "../../records/names.ts";
import { namedUnits } from "../../records/production-names.ts";
import { findRelated } from "../../records/related.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Values, Viewer } from "../../runtime/field.ts";
import type { SummaryLine } from "../../runtime/summary.ts";
import { type AnyTask, suggest } from "../../runtime/task-runner.ts";
import { termsDigest } from "../../runtime/terms.ts";
import { submitWithDocument } from "../../shared/files/documents.ts";
import { isUsableLicence } from "../../shared/files/file-access.ts";
import { fileOutput } from "../../shared/files/notes.ts";
import { chooseInstrument, compareWithTolerances, formatTolerance } from "../production/inspections.ts";
import { chooseArbiter } from "../trade/arbiters.ts";

/** The fields for a unit that the viewer owns and holds, and on which its role lets it work. */
function unitInHandFields(role: Role) {
  const isInHand = (it: Unit, { isMe }: Viewer) =>
    isSellable(it) && isMe(it.owner) && isMe(it.custodian) && it.offer === undefined;
  return unitFields({
    where: wherePrivate((it, viewer) => isInHand(it, viewer) && viewerHasRole(viewer, role)),
  });
}

function workFields(defaultTerm: string) {
  return {
    warranty: field
      .duration("Warranty", `The warranty that you give. The default is ${defaultTerm}`)
      .optional(),
    report: field.file("Report", "The report on the work. Anyone can read it").optional(),
    arbiter: field
      .participant(
        "Arbiter",
        "Rules on disputed claims. The default is the first independent arbiter",
        "arbiter",
      )
      .optional()
      .under("Disputes"),
    arbiterFee: priceField(
      "Arbiter's fee",
      "What the loser of a dispute pays the arbiter. The default is the network's minimum",
    ).under("Disputes"),
  };
}

type Work = "remanufactured" | "reconditioned" | "repaired";

async function chooseWarrantyTerms(
  client: TaskClient,
  { version }: PublicUnit,
  work: Work,
  { warranty: chosen, arbiterFee, arbiter }: Values<ReturnType<typeof workFields>>,
): Promise<WarrantyTerms> {
  const full =
    (await client.get(servicePlans, version))?.warranty ?? (await client.parameter("defaultWarranty"));
  const { min, max } = warrantyTermRange(work, full);
  const term = chosen ?? { remanufactured: min, reconditioned: max, repaired: Duration.of(max / 2n) }[work];
  if (term < min || term > max) {
    throw new InputError(
      `a ${work} unit of this design cannot have a warranty of ${durationInWords(term)}`,
      term < min
        ? `Give a warranty of ${durationToText(min)} or more.`
        : `Give a warranty of ${durationToText(max)} or less.`,
      "WARRANTY_TERM",
    );
  }

  const fee = arbiterFee ?? {
    currency: (await client.require(designVersions, version)).currency,
    amount: Amount.of(await client.parameter("arbiterFeeMin")),
  };
  return {
    term,
    fee: fee.amount === 0 ? undefined : fee,
    arbiter: arbiter ?? (await chooseArbiter(client, [await client.me()])),
  };
}

async function warrantyLines(client: TaskClient, terms: WarrantyTerms): Promise<readonly SummaryLine[]> {
  const { term, arbiter, fee } = terms;
  return [
    { label: "You owe a warranty of", value: durationInWords(term) },
    { label: "Arbiter", value: await participantName(client, arbiter) },
    {
      label: "Arbiter's fee",
      value: fee === undefined ? "none" : await client.money(fee.amount, fee.currency),
    },
  ];
}

/** The caller's licence for the version that has quota left and the lowest royalty. */
async function chooseLicence(client: TaskClient, version: Id<"vers">) {
  const me = await client.me();
  const now = client.now();
  const fits = (it: Licence) =>
    it.remanufacture !== undefined && equalBytes(it.version, version) && isUsableLicence(it, me, now);
  const found = await findRelated(client, licences, idToText("acct", me), fits);
  const held = found.flatMap(({ id, record: { remanufacture: terms } }) =>
    terms === undefined ? [] : [{ id, ...terms, ...remanufactureQuotaAt(terms, now) }],
  );

  const [chosen] = held.filter((it) => it.used < it.quota).sort((a, b) => a.royalty - b.royalty);
  if (chosen !== undefined) return chosen;

  const grant = suggest("design.licence.grant-remanufacture", idToText("vers", version));
  const fix = { ...grant, by: "The design's owner" };
  const [renewal] = held.map((it) => addNanos(it.periodStart, it.period)).sort((a, b) => Number(a - b));
  if (renewal === undefined) {
    throw new InputError(
      "you have no licence to remanufacture this design",
      "Its owner can grant one.",
      "LICENCE_MISMATCH",
      { fix },
    );
  }
  throw new InputError(
    "your remanufacturing quota for this period is used up",
    `It renews at ${formatTimestamp(renewal)}. The design's owner can also grant another licence.`,
    "REMANUFACTURE_QUOTA",
    { fix },
  );
}

export const remanufactureUnit = task({
  name: "unit.remanufacture",
  operations: ["unit.remanufacture"],
  audience: ["maker"],
  title: "Remanufacture",
  summary: "Record that you restored a used unit to its original specification",
  details:
    "You must own and hold the unit, and have a remanufacturing licence. You pay its royalty and owe a new warranty.",
  examples: ["WHEEL-HUB-1 --measure width=40.02mm --as mia"],
  input: {
    ...unitInHandFields("maker"),
    measurements: measurementsField(
      "Measurements",
      "A measured value with its unit, for each characteristic",
    ),
    instrument: machineField({
      label: "Instrument",
      hint: "The default is your only calibrated instrument",
    }).optional(),
    ...workFields("the design's full term"),
  },
  execute: (client, input, run) =>
    submitWithDocument(client, run, input.report, async (digest) => {
      const unit = await requireLive(client, input.unit);
      const { characteristics } = await client.require(designVersions, unit.version);
      const results = compareWithTolerances(characteristics, input.measurements ?? []);
      const failed = results.find((it) => !it.isWithin);
      if (failed !== undefined) {
        throw new InputError(
          `${failed.code} is ${formatQuantity(failed.value, failed.unit)}, outside the original tolerance of ${formatTolerance(failed)}`,
          "Rework the unit and measure it again, or label it as reconditioned.",
          "OUT_OF_SPECIFICATION",
          { fix: suggest("unit.recondition", idToText("unit", input.unit)) },
        );
      }

      const [{ id: licence, royalty, currency }, instrument, warranty] = await Promise.all([
        chooseLicence(client, unit.version),
        chooseInstrument(client, input.instrument),
        chooseWarrantyTerms(client, unit, "remanufactured", input),
      ]);

      const lines = [
        { label: "You pay a royalty of", value: await client.money(royalty, currency) },
        ...(await warrantyLines(client, warranty)),
      ];
      await client.confirm({
        title: `Remanufacture ${unit.serial}`,
        lines,
        terms: termsDigest(licence, royalty),
      });

      const values = results.map(({ code, value }) => ({ code, value }));
      return {
        readers: "public",
        ops: op("unit.remanufacture", { unit: input.unit, licence, instrument, values, digest, warranty }),
      };
    }),
  report: ({ input, shown }) => ({
    message: `Remanufactured ${shown.unit}.`,
    next: [suggest("unit.transfer", idToText("unit", input.unit))],
  }),
  output: (out) => fileOutput(out),
});

function refurbishment(
  work: Exclude<Work, "remanufactured">,
  defaultTerm: string,
  help: Pick<AnyTask, "name" | "title" | "summary">,
) {
  return task({
    ...help,
    operations: ["unit.refurbish"],
    details: `The passport labels it as ${work}, and you owe a warranty of at most half the design's term. You must own the unit, or have its owner's authorisation to service it.`,
    examples: ["WHEEL-HUB-1 --warranty 90d --as mia"],
    input: { ...unitInHandFields("maker"), ...workFields(defaultTerm) },
    execute: (client, { unit: id, ...input }, run) =>
      submitWithDocument(client, run, input.report, async (digest) => {
        // A service organisation may not read the unit's private record.
        const unit = await client.require(namedUnits, id);
        const warranty = await chooseWarrantyTerms(client, unit, work, input);
        const notes = ["The passport will show this work permanently."];
        await client.confirm({
          title: `Label ${unit.serial} as ${work}`,
          lines: await warrantyLines(client, warranty),
          notes,
        });
        return { readers: "public", ops: op("unit.refurbish", { unit: id, work, digest, warranty }) };
      }),
    report: ({ input, shown }) => ({
      message: `${shown.unit} is labelled as ${work}.`,
      next: [suggest("unit.show", idToText("unit", input.unit))],
    }),
    output: (out) => fileOutput(out),
  });
}

export const reconditionUnit = refurbishment("reconditioned", "half of the design's term", {
  name: "unit.recondition",
  title: "Recondition",
  summary: "Record that you returned a used unit to working order",
});

export const repairUnit = refurbishment("repaired", "a quarter of the design's term", {
  name: "unit.repair",
  title: "Repair",
  summary: "Record that you fixed a fault of a unit",
});

/** RM-7: the most of each material that recycling the unit can yield. */
export async function recyclableMaterial(
  client: TaskClient,
  unit: Id<"unit">,
): Promise<readonly MaterialQuantity[]> {
  await client.require(units, unit);
  return ((await client.get(unitMaterials, unit)) ?? []).filter((it) => it.quantity > 0);
}

function yieldAdvice(shares: readonly MaterialQuantity[]): string {
  if (shares.length === 0) return "It has no recorded material, so it yields nothing.";

  const limits = shares.map((it) => `${it.class}=${formatMeasurement(it.quantity, it.in)}`).join(", ");
  return `It can yield at most: ${limits}`;
}

export const recycleUnit = task({
  name: "unit.recycle",
  operations: ["unit.recycle"],
  audience: ["supplier"],
  title: "Recycle",
  summary: "Retire a unit, and register the material recovered from it",
  details:
    "You must be a supplier, and own and hold the unit. It can yield at most its own share of the material that its batch consumed.",
  examples: ["WHEEL-HUB-1 --yield PLA=15g --as sue"],
  input: {
    ...unitInHandFields("supplier"),
    yields: measurementsField(
      "Recovered material",
      "A material and the quantity recovered, which becomes a lot",
    )
      .inForm(ROWS.material)
      .flag("yield"),
    report: field.file("Report", "For example a weighing ticket. It is stored encrypted").optional(),
  },
  async execute(client, input, run) {
    const { receipt, file } = await submitWithDocument(client, run, input.report, async (digest) => {
      const { serial } = await requireLive(client, input.unit);
      const shares = await recyclableMaterial(client, input.unit);
      const yields = (input.yields ?? []).map(({ name, measurement }) => {
        const share = shares.find((it) => it.class === name);
        const quantity = share && quantityIn(measurement, share.in);
        if (share === undefined || quantity === undefined || quantity > share.quantity) {
          throw new InputError(
            `${serial} does not contain that much ${name}`,
            yieldAdvice(shares),
            "YIELD_EXCEEDS_SHARE",
          );
        }
        return { ...share, quantity };
      });

      const lines = shares.map((share) => ({
        label: `${share.class} recovered, of ${formatQuantity(share.quantity, share.in)}`,
        value: formatQuantity(yields.find((it) => it.class === share.class)?.quantity ?? 0, share.in),
      }));
      await client.confirm({
        title: `Recycle ${serial}`,
        lines,
        notes: ["The unit is retired. This cannot be undone."],
      });

      return { readers: [], ops: op("unit.recycle", { unit: input.unit, yields, digest }) };
    });
    return { lots: receipt.eventsOf("lot.registered").map((it) => it.lot), file };
  },
  report({ shown, result }) {
    const lots = result.lots.map((it) => idToText("lot", it));
    return {
      message: `Recycled ${shown.unit}.`,
      next: lots.map((it) => suggest("production.lot.show", it)),
    };
  },
  output: (out) => ({ lots: out.ids("Lots", "lot", (it) => it.result.lots), ...fileOutput(out) }),
});
