/** Infers the quantity, machine, settings, licence and material of a new job. */

import { type FieldsOf, InputError } from "@touchmark/client";
import { parseMeasurement, quantityIn, shortId } from "@touchmark/client/text";
import {
  Amount,
  addNanos,
  DAY,
  type Digest,
  Duration,
  equalBytes,
  type Id,
  idToText,
  toDigest,
} from "@touchmark/core";
import {
  certificates,
  designVersions,
  JOB_PASSPORTS,
  kitSettings,
  kits,
  type Licence,
  type LotQuantities,
  licences,
  lots,
  type Machine,
  machines,
  materialsOf,
  type Order,
  STOCK_PIECES_MAX,
  standards,
  unitOfVersion,
} from "@touchmark/state";
import { field } from "../fields/field.ts";
import { machineField, measurementField } from "../fields/production.ts";
import { despiteWarningsField } from "../fields/warnings.ts";
import { dueLines } from "../payments/sales.ts";
import { readBillLines } from "../records/bill-lines.ts";
import { requireOwnRole } from "../records/checks.ts";
import { versionTitle } from "../records/design-metadata.ts";
import { hasPartConsent } from "../records/part-lookup.ts";
import { findMine, onlyChoice } from "../records/related.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Input } from "../runtime/field.ts";
import { suggest } from "../runtime/task.ts";
import { termsDigest } from "../runtime/terms.ts";
import { requireOrderFor } from "../trade/order-checks.ts";
import { unplannedUnits } from "../trade/orders.ts";
import { digestField } from "./digest-field.ts";
import { lotsToReserve } from "./job-lots.ts";
import { acknowledgeLots } from "./lot-recalls.ts";
import { openLotsField } from "./stock-changes.ts";

export const JOB_OPTIONS = {
  type: field
    .choice(
      "Type",
      "Makes a design without an order. Stock costs its royalties, and a test proves machine settings for a kit",
      ["stock", "test"],
      { isFlags: true },
    )
    .optional(),
  quantity: field
    .integer("Units to make", "Leave it out for what the order still needs, or 1", 1, STOCK_PIECES_MAX)
    .optional(),
  amount: measurementField("Amount to make", "For a part that is not counted in pieces, such as 25kg")
    .optional()
    .under("Details")
    .onlyIf("type", "stock"),
  spare: field
    .integer("Spare pieces", "Also reserve material for this many failed pieces", 0, STOCK_PIECES_MAX)
    .optional(),
  passport: field
    .choice(
      "Passport",
      "An open one shows materials and measurements to anyone with the label. A detailed one adds the materials' certificates, with the quantity per piece. Leave it out for open if the design is listed",
      JOB_PASSPORTS,
    )
    .optional()
    .under("Details"),
  machine: machineField({ hint: "Leave it out for your only machine that fits" })
    .optional()
    .under("Machine and material"),
  lots: openLotsField(
    "A batch or lot to use. Leave it out for the lots that expire first. If the design lists no materials, all of it is reserved",
  )
    .optional()
    .flag("lot")
    .under("Machine and material"),
  acknowledgeWarnings: despiteWarningsField.under("Machine and material"),
  settings: digestField(
    "Machine settings",
    "Only the digest is recorded. Leave it out for those of the order's kit",
  ).under("Details"),
  licence: field
    .record(licences, {
      hint: "Leave it out for one of yours, or a new one",
      where: (it, { isMe }) => isMe(it.grantee) && it.status === "ACTIVE",
    })
    .optional()
    .under("Details")
    .onlyIf("type", "stock", "test"),
  due: field
    .deadline("Due", "When an unfinished job ends. Leave it out for when the order becomes overdue, or 30d")
    .optional()
    .under("Details"),
};

export type JobOptions = Input<typeof JOB_OPTIONS>;

/** A design also needs the job's type. */
export type JobTarget = { readonly order: Id<"ordr"> } | { readonly version: Id<"vers"> };

/** The fields of `job.open`. A stock job's licence is undefined if `takesLicence` is set. */
export type JobPlan = FieldsOf<"job.open"> & { readonly takesLicence: boolean };

const DEFAULT_DUE = Duration.of(30n * DAY);
const DIGEST_BYTES = 32;

async function chooseMachine(
  client: TaskClient,
  id: Id<"mach"> | undefined,
  version: Id<"vers">,
  model: string | undefined,
): Promise<Id<"mach">> {
  const me = await client.me();
  const fits = (it: Machine) =>
    equalBytes(it.owner, me) &&
    it.kind === "fabricator" &&
    it.status === "ACTIVE" &&
    it.model === (model ?? it.model);
  const owned =
    id === undefined
      ? await findMine(client, machines, fits)
      : [{ id, record: await client.require(machines, id) }];
  const fitting = owned.filter((it) => fits(it.record));
  const materials = materialsOf(await readBillLines(client, version));
  const tagged = fitting.filter(({ record }) =>
    materials.every((it) => record.tags.includes(`material:${it.class}`)),
  );
  const chosen = onlyChoice(
    tagged.length > 0 ? tagged : fitting,
    { plural: "machines", by: "its serial number" },
    ({ record }) => `${record.serial}  ${record.model}`,
  );
  if (chosen !== undefined) return chosen.id;
  const wanted = `active fabricator${model === undefined ? "" : ` of the kit's model, ${model}`}`;
  throw new InputError(
    id === undefined ? `you have no ${wanted}` : `that machine is not your own ${wanted}`,
    "Register a machine.",
    "MACHINE_UNSUITABLE",
    { fix: suggest("production.machine.create") },
  );
}

function reserveMaterial(
  client: TaskClient,
  input: JobOptions,
  version: Id<"vers">,
  quantity: number,
  order?: Order,
) {
  return lotsToReserve(client, version, quantity + (input.spare ?? 0), input.lots, order);
}

/** A digest that no kit has. Anyone could publish a kit for a fixed one, and charge its fee. */
function unpublishedSettings(): Digest {
  return toDigest(crypto.getRandomValues(new Uint8Array(DIGEST_BYTES)));
}

/** Only a warning, because a lot can still be certified before the order ships. */
async function warnOfUncertified(
  client: TaskClient,
  reserved: LotQuantities,
  required: readonly Id<"stnd">[],
) {
  for (const { lot } of reserved) {
    const issued = await Promise.all(
      (await client.require(lots, lot)).certificates.map((it) => client.require(certificates, it)),
    );
    const missing = required.find((id) => !issued.some((it) => equalBytes(it.standard, id) && !it.revokedBy));
    const code = missing && (await client.require(standards, missing)).code;
    if (code !== undefined) {
      client.warn(`The job cannot use lot ${shortId("lot", lot)} until it has a ${code} certificate.`);
    }
  }
}

async function planForOrder(client: TaskClient, input: JobOptions, id: Id<"ordr">): Promise<JobPlan> {
  const order = await requireOrderFor(client, id, "make");
  const { terms } = order;
  const missing = await unplannedUnits(client, order);
  const quantity = input.quantity ?? missing;
  if (quantity === 0 || quantity > missing) {
    throw new InputError(
      missing === 0
        ? "a job is already making the order's units"
        : `the order needs ${missing} more, not ${quantity}`,
      missing === 0 ? "" : "Leave out the number of units.",
      "QUANTITY_EXCEEDED",
      { fix: missing === 0 ? suggest("production.job.finish", idToText("ordr", id)) : undefined },
    );
  }
  const kit = terms.kit && (await client.require(kits, terms.kit));
  const licence = order.licence && (await client.require(licences, order.licence));
  const latest = client.after(Duration.of((await client.parameter("deadlineMax")) / 2n));
  const failsAt = addNanos(terms.dueAt, terms.lateMax);
  const defaultDue = failsAt < latest ? failsAt : latest;
  const reserved = await reserveMaterial(client, input, terms.version, quantity, order);
  if (terms.lotStandards.length > 0) await warnOfUncertified(client, reserved, terms.lotStandards);
  return {
    purpose: { kind: "order", order: id },
    machine: await chooseMachine(client, input.machine ?? licence?.machine, terms.version, kit?.machineModel),
    lots: reserved,
    acknowledged: await acknowledgeLots(client, reserved, input.acknowledgeWarnings === true),
    quantity,
    settingsDigest: input.settings ?? kit?.settingsDigest ?? unpublishedSettings(),
    dueBy: input.due === undefined ? defaultDue : client.after(input.due),
    takesLicence: false,
  };
}

/** The caller's licence that covers the job and expires first. */
async function findLicence(client: TaskClient, version: Id<"vers">, covers: (licence: Licence) => boolean) {
  const found = await findMine(
    client,
    licences,
    (it, me) =>
      equalBytes(it.grantee, me) &&
      equalBytes(it.version, version) &&
      it.status === "ACTIVE" &&
      it.order === undefined &&
      covers(it),
  );
  return found.toSorted((a, b) => Number(a.record.until - b.record.until))[0]?.id;
}

interface LicenceNeed {
  readonly kind: "stock" | "test";
  readonly quantity: number;
  readonly machine?: Id<"mach">;
}

/** The consent of a part's owner replaces a licence. */
export async function chooseLicence(
  client: TaskClient,
  id: Id<"vers">,
  { kind, quantity, machine }: LicenceNeed,
  chosen?: Id<"licn">,
) {
  const version = await client.require(designVersions, id);
  const covers = (it: Licence) =>
    (it.machine === undefined || (machine !== undefined && equalBytes(it.machine, machine))) &&
    (kind === "test" ? it.testLeft : it.quota - it.used - it.reserved) >= quantity;
  const needsLicence = version.policy !== "open" && !(await hasPartConsent(client, id, await client.me()));
  const licence = needsLicence ? (chosen ?? (await findLicence(client, id, covers))) : undefined;
  const takesLicence = needsLicence && licence === undefined;
  if (takesLicence && (kind === "test" || version.policy !== "licensed")) {
    throw new InputError(
      `you have no licence for ${quantity} ${kind === "test" ? "test units" : "units"} of this design`,
      version.part ? "Ask the part's owner to let you make it." : "Ask its owner to grant you one.",
      "LICENCE_GRANT_REQUIRED",
    );
  }
  return { licence, takesLicence };
}

async function planWithoutOrder(
  client: TaskClient,
  input: JobOptions,
  kind: "stock" | "test",
  id: Id<"vers">,
): Promise<JobPlan> {
  const { settings: settingsDigest = unpublishedSettings(), due = DEFAULT_DUE } = input;
  const version = await client.require(designVersions, id);
  if (version.part === undefined) await requireOwnRole(client, "maker");
  const quantity = quantityIn(
    input.amount ?? parseMeasurement(`${input.quantity ?? 1}`),
    unitOfVersion(version),
  );
  const published =
    kind === "stock" ? await client.get(kitSettings, { version: id, settingsDigest }) : undefined;
  const record = published && (await client.require(kits, published));
  const kit = published && record?.status === "LIVE" ? { id: published, ...record } : undefined;
  const machine = await chooseMachine(client, input.machine, id, kit?.machineModel);
  const { licence, takesLicence } = await chooseLicence(
    client,
    id,
    { kind, quantity, machine },
    input.licence,
  );
  const reserved = await reserveMaterial(client, input, id, quantity);
  const acknowledged = await acknowledgeLots(client, reserved, input.acknowledgeWarnings === true);
  const lines =
    kind === "test" ? [] : await dueLines(client, { ...version, fee: kit?.fee ?? Amount.of(0) }, quantity);
  const notes = ["The money is held now and paid as units are made. The rest is returned when the job ends."];
  const title = `Make ${quantity} × ${await versionTitle(client, id)} for stock`;
  const maxPerUnit = Amount.of(version.price + (kit?.fee ?? 0));
  if (lines.length > 0) await client.confirm({ title, lines, notes, terms: termsDigest(id, maxPerUnit) });
  const purpose =
    kind === "test"
      ? { kind, version: id, licence }
      : { kind, version: id, licence, kit: kit?.id, maxPerUnit };
  return {
    purpose,
    machine,
    lots: reserved,
    acknowledged,
    quantity,
    settingsDigest,
    dueBy: client.after(due),
    takesLicence,
  };
}

/** Checks the request, and asks for confirmation if the job holds money. */
export function planJob(client: TaskClient, target: JobTarget, input: JobOptions): Promise<JobPlan> {
  const { type, licence } = input;
  if ("version" in target && type !== undefined) return planWithoutOrder(client, input, type, target.version);
  if ("order" in target && type === undefined && licence === undefined) {
    return planForOrder(client, input, target.order);
  }
  throw new InputError(
    "the job's type does not fit its order or design",
    "A job without an order needs a type. An order's job takes no type and no licence.",
  );
}
