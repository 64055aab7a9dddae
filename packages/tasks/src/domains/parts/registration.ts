/** PT-1: registers parts and their revisions. */
import { InputError, op } from "@touchmark/client";
import { formatUnit, partLabel, partUnitOf } from "@touchmark/client/text";
import { encode, type Id, must } from "@touchmark/core";
import {
  bills,
  currencies,
  designVersions,
  PART_NAME_BYTES_MAX,
  PART_NUMBER_BYTES_MAX,
  PART_REVISION_BYTES_MAX,
  PARTS_PER_OPERATION_MAX,
  type Part,
  partSchema,
  versionsOfLine,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { correctionReasonField } from "../../fields/production.ts";
import { quotedTitle, requireOwnDesign } from "../../records/design-lookup.ts";
import { batchesOf, OPERATION_BYTES_MAX } from "../../runtime/batches.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { type Run, storageName } from "../../runtime/run.ts";
import { readConfidential, storeConfidential } from "../../shared/files/confidential.ts";
import { OWN_PART, ownPartField, partReport, partTextField } from "./part-fields.ts";
import { readPartPage, requirePart } from "./part-page.ts";

interface RegistrationOptions {
  /** A part has no price, so the default is the network's first currency. */
  readonly currency?: string | undefined;
  /** Moves the names into one confidential document. */
  readonly hidesNames?: boolean | undefined;
}

async function hideNames(client: TaskClient, run: Run, parts: readonly Part[]): Promise<readonly Part[]> {
  const names = Object.fromEntries(parts.map((it) => [partLabel(it), it.name]));
  const { digest } = await storeConfidential(client, run, names, []);
  return parts.map((it) => ({ ...it, name: "", hiddenName: digest }));
}

export async function defaultCurrency(client: TaskClient): Promise<string> {
  const { items } = await client.api.list(currencies, { limit: 1, signal: client.signal });
  return (await client.currency(items[0]?.id)).code;
}

/** Registers any number of parts, as steps of `run`. Returns their versions in the same order. */
export async function registerParts(
  client: TaskClient,
  run: Run,
  parts: readonly Part[],
  options: RegistrationOptions = {},
): Promise<readonly Id<"vers">[]> {
  const currency = options.currency ?? (await defaultCurrency(client));
  const stored = options.hidesNames === true ? await hideNames(client, run, parts) : parts;
  const largest = stored.reduce((max, it) => Math.max(max, encode(partSchema, it).length), 1);
  const batchSize = Math.min(PARTS_PER_OPERATION_MAX, Math.floor(OPERATION_BYTES_MAX / largest));
  const versions: Id<"vers">[] = [];
  for (const batch of batchesOf(stored, batchSize)) {
    const receipt = await run.submit(`register parts ${storageName(batch)}`, () =>
      op("part.register", { parts: batch, currency }),
    );
    versions.push(...receipt.eventsOf("part.registered").map((it) => it.version));
  }
  return versions;
}

const REVISION = partTextField("Revision", "The revision's name, such as B", PART_REVISION_BYTES_MAX);
const NAME = partTextField("Name", "What the part is", PART_NAME_BYTES_MAX).optional();

function publicName({ name, hiddenName }: Part): string | undefined {
  return hiddenName === undefined ? name : undefined;
}

export const createPart = task({
  name: "part.create",
  operations: ["part.register"],
  audience: ["designer", "maker", "supplier"],
  title: "New part",
  summary: "Register a part under your own number",
  details: "A part needs no file and is not listed in the catalogue. Its number cannot change.",
  examples: ['BRK-100 --revision A --name "Shelf bracket" --as mia', "PAINT-RED --unit litres --as mia"],
  input: {
    number: partTextField(
      "Part number",
      "Your own number, such as BRK-100",
      PART_NUMBER_BYTES_MAX,
    ).positional(),
    revision: REVISION.optional(),
    name: NAME,
    unit: field.text("Unit", "The unit of its quantities, such as pcs, kg, m or litres").default("pcs"),
    isDivisible: field.flag("Divisible", "Allow stock in fractions of a piece").flag("divisible"),
    hidesName: field
      .flag("Hide the name", "Encrypt the name, so that validators cannot read it")
      .flag("hide-name"),
    currency: field
      .currency("For fees, such as those of warranties. The default is the network's first")
      .optional(),
  },
  async execute(client, { number, revision = "", name = "", currency, ...input }, run) {
    const part = { number, revision, name, unit: partUnitOf(input.unit, input.isDivisible) };
    const [version] = await registerParts(client, run, [part], {
      currency,
      hidesNames: input.hidesName && name !== "",
    });
    return { part: must(version, "the new part") };
  },
  report: async ({ client, result: { part: version } }) =>
    partReport(version, `Registered the part ${await quotedTitle(client, version)}.`),
  output: (out) => ({ part: out.id("Part", "vers", (it) => it.report.part) }),
});

async function requirePartName(
  client: TaskClient,
  part: Part,
  file: Id<"file"> | undefined,
): Promise<string> {
  if (part.hiddenName === undefined) return part.name;
  const name = file && (await readConfidential(client, file))[partLabel(part)];
  if (name === undefined) throw new InputError("the part's hidden name cannot be read", "Enter the name.");
  return name;
}

/** The ledger would refuse a bill with a retired part only after the revision has been registered. */
async function billToCopy(client: TaskClient, id: Id<"vers">) {
  const bill = await client.get(bills, id);
  for (const part of bill?.lines.flatMap(versionsOfLine) ?? []) {
    if ((await client.require(designVersions, part)).status === "RETIRED") {
      throw new InputError(
        `the bill contains ${await quotedTitle(client, part)}, which is retired`,
        "Start the revision without a bill, and then set one.",
        "WRONG_STATUS",
      );
    }
  }
  return bill;
}

export const correctPart = task({
  name: "part.correct",
  operations: ["part.correct"],
  audience: ["designer", "maker", "supplier"],
  title: "Correct the name or unit",
  summary: "Rename your part, or change its unit",
  details:
    "Passports also keep the name at production. A hidden name stays hidden. The unit can change until the part is used, shared or mapped.",
  examples: ['WIRE-2 --name "Copper wire" --unit m --reason "Typing error" --as mia'],
  input: {
    part: OWN_PART,
    reason: correctionReasonField,
    name: NAME,
    unit: field.text("Unit", "The unit of its quantities, such as pcs, kg, m or litres").optional(),
    isDivisible: field
      .flag("Divisible", "With a unit, allow stock in fractions of a piece")
      .flag("divisible"),
  },
  corrects: ["part.registered", "part.corrected"],
  initial: {
    from: "part",
    isEdit: true,
    together: ["unit", "isDivisible"],
    removalAdvice: { unit: "Every part needs a unit, such as pcs." },
    async read(client, id) {
      const part = await requirePart(client, id);
      const unit = formatUnit(part.unit);
      const isDivisible = partUnitOf(unit, false) !== part.unit;
      return { name: publicName(part), unit, isDivisible: isDivisible ? "true" : undefined };
    },
  },
  async execute(client, { part: version, reason, ...input }, run) {
    if ((input.name ?? input.unit) === undefined) {
      throw new InputError("there is nothing to change", "Give a name or a unit.");
    }
    const { part } = await client.require(designVersions, version);
    if (part === undefined) {
      throw new InputError("this is a design, not a part", "Revise the design instead.", "WRONG_STATUS");
    }
    const renamed = { ...part, name: input.name ?? part.name };
    const [hidden] = part.hiddenName && input.name ? await hideNames(client, run, [renamed]) : [];
    const { name, hiddenName } = hidden ?? renamed;
    const unit = input.unit === undefined ? part.unit : partUnitOf(input.unit, input.isDivisible);
    await run.submit("correct", () => op("part.correct", { version, reason, name, unit, hiddenName }));
  },
  report: ({ input }) => partReport(input.part, "Corrected the part."),
  output: (out) => ({ part: out.id("Part", "vers", (it) => it.report.part) }),
});

export const revisePart = task({
  name: "part.revise",
  operations: ["part.register", "part.setBill"],
  audience: ["designer", "maker", "supplier"],
  title: "New revision",
  summary: "Register a new revision of your part",
  details:
    "The revision keeps the unit and, by default, the name and the bill. Share and map it again where needed. The part number alone then refers to this revision.",
  examples: ["BRK-100 B --as mia"],
  input: {
    part: OWN_PART,
    revision: REVISION.positional(),
    name: NAME,
    omitsBill: field.flag("Start without a bill", "Do not copy the bill").flag("without-bill"),
  },
  initial: {
    from: "part",
    read: async (client, id) => ({ name: publicName(await requirePart(client, id)) }),
  },
  async execute(client, input, run) {
    const { part, version: previous, nameFile } = await readPartPage(client, input.part);
    await requireOwnDesign(client, previous.design);

    const bill = input.omitsBill ? undefined : await billToCopy(client, input.part);
    const revised = {
      ...part,
      revision: input.revision,
      name: input.name ?? (await requirePartName(client, part, nameFile)),
    };

    const options = { currency: previous.currency, hidesNames: part.hiddenName !== undefined };
    const version = must((await registerParts(client, run, [revised], options))[0], "the new revision");
    if (bill !== undefined) {
      await run.submit("copy bill", () => op("part.setBill", { version, lines: bill.lines }));
    }
    return { part: version };
  },
  report: async ({ client, result: { part: version } }) =>
    partReport(version, `Registered the revision ${await quotedTitle(client, version)}.`),
  output: (out) => ({ part: out.id("Part", "vers", (it) => it.report.part) }),
});

export const retirePart = task({
  name: "part.retire",
  operations: ["design.retire"],
  audience: ["designer", "maker", "supplier"],
  title: "Retire",
  summary: "Stop new production of a revision of your part",
  examples: ["BRK-100@A --as mia"],
  input: { part: ownPartField((it) => it.status !== "RETIRED") },
  execute: (client, { part: version }, run) =>
    run.submitOnly(async () => {
      const notes = ["This cannot be undone. Existing stock and orders are not affected."];
      await client.confirm({
        title: `Retire ${partLabel(await requirePart(client, version))}`,
        lines: [],
        notes,
      });
      return op("design.retire", { version });
    }),
  report: ({ shown }) => `Retired ${shown.part}.`,
});
