/** Remanufacturing licences, remanufacture, reconditioning, repair and recycling (RM-1 to RM-3, RM-8). */

import { type FileInput } from "@touchmark/client/files";
import { durationInWords, formatMeasurement, type NamedMeasurement, quantityIn, shortId, timeToText } from "@touchmark/client/text";
import { InputError, op } from "@touchmark/client";
import { type LaterLife, readLaterLife } from "@touchmark/client/light";
import { addNanos, Duration, durationToText, equalBytes, type Id, idToText } from "@touchmark/core";
import { designVersions, type Licence, licences, type MaterialQuantity, type Price, type PublicUnit, publicUnits, remanufactureQuotaAt, servicePlans, type Unit, unitMaterials, units, type WarrantyTerms, warrantyTermRange } from "@touchmark/state";
import { type DocumentResult, submitWithDocument } from "../files/documents.ts";
import { isUsableLicence } from "../files/file-access.ts";
import { chooseInstrument, compareWithTolerances, formatTolerance } from "../production/inspections.ts";
import { requireActingAs, requireOwnRole } from "../records/checks.ts";
import { requireLive } from "../records/live-units.ts";
import { participantName } from "../records/names.ts";
import { findRelated } from "../records/related.ts";
import { type SummaryLine, type WorkflowClient } from "../runtime/client.ts";
import { chooseArbiters } from "../trade/order-terms.ts";

/** Like the passport's, with participants as names. */
export async function laterLifeOf(client: WorkflowClient, unit: Id<"unit">): Promise<LaterLife<string>> {
  return await readLaterLife(
    (space, key) => client.get(space, key),
    (id) => participantName(client, id),
    unit,
  );
}

/** The unit, which the caller must own and hold. `verb` says what the caller wants to do with it. */
export async function requireInHand(client: WorkflowClient, id: Id<"unit">, verb: string): Promise<Unit> {
  const unit = await requireLive(client, id);
  const { serial, owner, custodian, offer } = unit;
  await requireActingAs(client, [owner], `${verb} ${serial}`);
  const isOffered = offer !== undefined && offer.until >= client.now();
  if (custodian === undefined || !equalBytes(custodian, await client.me()))
    throw new InputError(
      `you own ${serial}, but do not hold it`,
      `Its holder must transfer custody to you. Then run \`touchmark unit accept ${shortId("unit", id)}\`.`,
      "CUSTODY_MISMATCH",
    );
  if (!isOffered) return unit;
  const advice = `Cancel the offer with \`touchmark unit rescind ${shortId("unit", id)}\`.`;
  throw new InputError(`${serial} is on offer`, advice, "WRONG_STATUS");
}

export interface WarrantyInput {
  /** The default is the full term for a remanufacture, half of it for reconditioning and a quarter for a repair. */
  readonly term?: Duration | undefined;
  /** The defaults are the first independent arbiters on the ledger's list. */
  readonly arbiter?: Id<"acct"> | undefined;
  readonly backupArbiter?: Id<"acct"> | undefined;
  /** The arbiter's fee. The default is none. */
  readonly fee?: Price;
}

interface WorkInput {
  readonly unit: Id<"unit">;
  readonly warranty?: WarrantyInput | undefined;
  /** The report on the work. Anyone can read it, like the label. */
  readonly document?: FileInput | undefined;
}

type Work = "remanufactured" | "reconditioned" | "repaired";

async function warrantyTermsOf(
  client: WorkflowClient,
  { version }: PublicUnit,
  work: Work,
  { term: chosen, fee, ...named }: WarrantyInput = {},
): Promise<WarrantyTerms> {
  const full =
    (await client.get(servicePlans, version))?.warranty ?? (await client.parameter("defaultWarranty"));
  const { min, max } = warrantyTermRange(work, full);
  const term = chosen ?? { remanufactured: min, reconditioned: max, repaired: Duration.of(max / 2n) }[work];
  if (term < min || term > max)
    throw new InputError(
      `a ${work} unit of this design cannot have a warranty of ${durationInWords(term)}`,
      term < min
        ? `Give --warranty ${durationToText(min)} or more.`
        : `Give --warranty ${durationToText(max)} or less.`,
      "WARRANTY_TERM",
    );
  return { term, fee, ...(await chooseArbiters(client, { maker: await client.me(), ...named })) };
}

async function warrantyLines(client: WorkflowClient, terms: WarrantyTerms): Promise<readonly SummaryLine[]> {
  const { term, arbiter, backupArbiter, fee } = terms;
  const names = await Promise.all([arbiter, backupArbiter].map((it) => participantName(client, it)));
  return [
    { label: "You owe a warranty of", value: durationInWords(term) },
    { label: "Arbiters", value: names.join(", ") },
    {
      label: "Arbiter's fee",
      value: fee === undefined ? "none" : await client.money(fee.amount, fee.currency),
    },
  ];
}

/** The caller's licence for the version that has quota left and the lowest royalty. */
async function chooseLicence(client: WorkflowClient, version: Id<"vers">) {
  const [me, now] = [await client.me(), client.now()];
  const fits = (it: Licence) =>
    it.remanufacture !== undefined && equalBytes(it.version, version) && isUsableLicence(it, me, now);
  const held = (await findRelated(client, licences, idToText("acct", me), fits)).flatMap(
    ({ id, record: { remanufacture: terms } }) =>
      terms === undefined ? [] : [{ id, ...terms, ...remanufactureQuotaAt(terms, now) }],
  );
  const [chosen] = held.filter((it) => it.used < it.quota).sort((a, b) => a.royalty - b.royalty);
  if (chosen !== undefined) return chosen;
  const grant = `\`touchmark licence grant-remanufacture ${shortId("vers", version)} --to ${shortId("acct", me)} --qty N\``;
  const [renewal] = held.map((it) => addNanos(it.periodStart, it.period)).sort((a, b) => Number(a - b));
  if (renewal === undefined)
    throw new InputError(
      "you have no licence to remanufacture this design",
      `Its owner can run ${grant}.`,
      "LICENCE_MISMATCH",
    );
  throw new InputError(
    "your remanufacturing quota for this period is used up",
    `It renews at ${timeToText(renewal)}. The design's owner can also run ${grant}.`,
    "REMANUFACTURE_QUOTA",
  );
}

export interface RemanufactureInput extends WorkInput {
  /** One for each characteristic of the design. */
  readonly measurements: readonly NamedMeasurement[];
  /** The default is the caller's only calibrated instrument. */
  readonly instrument?: Id<"mach"> | undefined;
}

export async function remanufactureUnit(
  client: WorkflowClient,
  input: RemanufactureInput,
): Promise<DocumentResult> {
  const { file } = await submitWithDocument(client, "unit.remanufacture", input, async (digest) => {
    const unit = await requireInHand(client, input.unit, "remanufacture");
    await requireOwnRole(client, "maker");
    const { characteristics } = await client.require(designVersions, unit.version);
    const results = compareWithTolerances(characteristics, input.measurements);
    const failed = results.find((it) => !it.isWithin);
    if (failed !== undefined)
      throw new InputError(
        `${failed.code} is ${formatMeasurement(failed.value, failed.unit)}, outside the original tolerance of ${formatTolerance(failed)}`,
        `Rework the unit and measure it again, or run \`touchmark unit recondition ${shortId("unit", input.unit)}\`.`,
        "OUT_OF_SPECIFICATION",
      );
    const [{ id: licence, royalty, currency }, instrument, warranty] = await Promise.all([
      chooseLicence(client, unit.version),
      chooseInstrument(client, input.instrument),
      warrantyTermsOf(client, unit, "remanufactured", input.warranty),
    ]);
    const lines = [
      { label: "You pay a royalty of", value: await client.money(royalty, currency) },
      ...(await warrantyLines(client, warranty)),
    ];
    await client.confirm({ title: `Remanufacture ${unit.serial}`, lines });
    const values = results.map(({ code, value }) => ({ code, value }));
    return {
      readers: "public",
      ops: op("unit.remanufacture", { unit: input.unit, licence, instrument, values, digest, warranty }),
    };
  });
  return { file };
}

/** Labels a unit as reconditioned or repaired. The caller is its owner, or an authorised service organisation. */
export async function refurbishUnit(
  client: WorkflowClient,
  input: WorkInput & { readonly work: Exclude<Work, "remanufactured"> },
): Promise<DocumentResult> {
  const { unit: id, work } = input;
  const { file } = await submitWithDocument(client, "unit.refurbish", input, async (digest) => {
    // A service organisation may not read the unit's private record.
    const unit = (await client.get(publicUnits, id)) ?? (await client.require(units, id));
    const warranty = await warrantyTermsOf(client, unit, work, input.warranty);
    const notes = ["The passport will show this work permanently."];
    await client.confirm({
      title: `Label ${unit.serial} as ${work}`,
      lines: await warrantyLines(client, warranty),
      notes,
    });
    return { readers: "public", ops: op("unit.refurbish", { unit: id, work, digest, warranty }) };
  });
  return { file };
}

/** RM-7: the most of each material that recycling the unit can yield. */
export async function recyclableMaterial(
  client: WorkflowClient,
  unit: Id<"unit">,
): Promise<readonly MaterialQuantity[]> {
  await client.require(units, unit);
  return ((await client.get(unitMaterials, unit)) ?? []).filter((it) => it.quantity > 0);
}

export interface RecycleInput {
  readonly unit: Id<"unit">;
  /** The quantity recovered, by material class. A material that is left out was not recovered. */
  readonly yields: readonly NamedMeasurement[];
  /** For example a weighing ticket. Only the caller can read it until it grants access. */
  readonly document?: FileInput | undefined;
}

/** Retires a unit, and returns one new lot per yield. */
export async function recycleUnit(
  client: WorkflowClient,
  input: RecycleInput,
): Promise<DocumentResult & { readonly lots: readonly Id<"lot">[] }> {
  const { receipt, file } = await submitWithDocument(client, "unit.recycle", input, async (digest) => {
    const { serial, children } = await requireInHand(client, input.unit, "recycle");
    await requireOwnRole(client, "supplier");
    if (children.length > 0)
      throw new InputError(
        `${serial} still has installed parts`,
        "Take each out with `touchmark unit remove`.",
        "UNIT_HAS_PARTS",
      );
    const shares = await recyclableMaterial(client, input.unit);
    const limits = shares
      .map((it) => `--yield ${it.class}=${formatMeasurement(it.quantity, it.in)}`)
      .join(" ");
    const yields = input.yields.map(({ name, measurement }) => {
      const share = shares.find((it) => it.class === name);
      const quantity = share && quantityIn(measurement, share.in);
      if (share !== undefined && quantity !== undefined && quantity <= share.quantity)
        return { ...share, quantity };
      const advice =
        limits === ""
          ? "It has no recorded material, so leave out --yield."
          : `It can yield at most: ${limits}`;
      throw new InputError(`${serial} does not contain that much ${name}`, advice, "YIELD_EXCEEDS_SHARE");
    });
    const lines = shares.map((share) => ({
      label: `${share.class} recovered, of ${formatMeasurement(share.quantity, share.in)}`,
      value: formatMeasurement(yields.find((it) => it.class === share.class)?.quantity ?? 0, share.in),
    }));
    await client.confirm({
      title: `Recycle ${serial}`,
      lines,
      notes: ["The unit is retired. This cannot be undone."],
    });
    return { readers: [], ops: op("unit.recycle", { unit: input.unit, yields, digest }) };
  });
  return { lots: receipt.ids("lot", "lot.registered", "lot"), file };
}
