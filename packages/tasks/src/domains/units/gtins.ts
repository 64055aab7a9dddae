/** Gives units and lots their GTINs. */

import { InputError, op, type Suggestion } from "@touchmark/client";
import { findCompanyPrefix, lotGtin, unitGtin } from "@touchmark/client/light";
import { parseGtin, requireGs1Text, serialAfter, shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { gtinAuthorizations, JOB_UNITS_MAX, jobs, type Lot, lots, units } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import type { RecordOptions } from "../../fields/records.ts";
import { isInService, selectedUnits, unitFields, unitsFields, wherePrivate } from "../../fields/units.ts";
import { participantName, resolve } from "../../records/names.ts";
import { namedUnits, resolveAnyLot } from "../../records/production-names.ts";
import { findRelated } from "../../records/related.ts";
import { batchesOf } from "../../runtime/batches.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { Field } from "../../runtime/field.ts";
import { suggest } from "../../runtime/task-runner.ts";

const gtinText = field.text("GTIN", "8, 12, 13 or 14 digits").positional();
/** The value has 14 digits, also if the caller passes fewer. */
const GTIN_FIELD = new Field<string>(
  { ...gtinText.kind, prepare: async (it) => parseGtin(it) },
  gtinText.options,
);

async function requireRightToAssign(client: TaskClient, gtin: string): Promise<void> {
  const brand = (await findCompanyPrefix(client, gtin))?.holder;
  const manufacturer = await client.me();
  if (brand === undefined) {
    throw new InputError(
      `GTIN ${gtin} is not under a confirmed company prefix`,
      "A registrar can confirm one.",
      "PREFIX_UNCONFIRMED",
      { fix: { ...suggest("unit.gtin.confirm-prefix"), by: "A registrar" } },
    );
  }
  if (equalBytes(brand, manufacturer)) return;
  if ((await client.get(gtinAuthorizations, { brand, gtin, manufacturer })) !== undefined) return;
  const [brandName, name] = await Promise.all([brand, manufacturer].map((it) => participantName(client, it)));
  throw new InputError(
    `GTIN ${gtin} belongs to ${brandName}`,
    `${brandName} can let you use it.`,
    "GTIN_NOT_AUTHORIZED",
    {
      fix: { ...suggest("unit.gtin.authorize", undefined, { gtin, manufacturer: `${name}` }), by: brandName },
    },
  );
}

const AUTHORIZATION_FIELDS = {
  gtin: GTIN_FIELD,
  manufacturer: field.participant("Manufacturer", "The contract manufacturer").positional(),
};

export const authorizeGtin = task({
  name: "unit.gtin.authorize",
  operations: ["gtin.authorize"],
  title: "Authorise a manufacturer",
  summary: "Let a contract manufacturer assign one of your GTINs",
  examples: ["9521234000013 max --as mia"],
  input: AUTHORIZATION_FIELDS,
  execute: (_, input, run) => run.submitOnly(() => op("gtin.authorize", input)),
  fixes: { PREFIX_UNCONFIRMED: { task: "unit.gtin.confirm-prefix", by: "A registrar" } },
  report: ({ shown: { manufacturer } }) => `${manufacturer} can now assign the GTIN.`,
  output: (out) => ({ gtin: out.text("GTIN", (it) => it.input.gtin) }),
});

export const deauthorizeGtin = task({
  name: "unit.gtin.deauthorize",
  operations: ["gtin.deauthorize"],
  title: "End an authorisation",
  summary: "Stop a manufacturer from assigning one of your GTINs",
  details: "The units and lots that it has assigned keep the GTIN.",
  examples: ["9521234000013 max --as mia"],
  input: AUTHORIZATION_FIELDS,
  execute: (_, input, run) => run.submitOnly(() => op("gtin.deauthorize", input)),
  report: ({ shown: { manufacturer } }) => `${manufacturer} can no longer assign the GTIN.`,
  output: (out) => ({ gtin: out.text("GTIN", (it) => it.input.gtin) }),
});

/** The job's units that are in service and that the caller may read, ordered by their maker's serial number. */
async function unitsOfJob(client: TaskClient, job: Id<"job">): Promise<readonly Id<"unit">[]> {
  const found = await findRelated(
    client,
    units,
    idToText("job", job),
    (it) => equalBytes(it.job, job) && it.status !== "SCRAPPED" && it.status !== "RETIRED",
  );
  if (found.length === 0) {
    throw new InputError(
      `job ${shortId("job", job)} has no units that you can read`,
      "Its maker must finish the job first. Name units that you have sold by their serial numbers.",
      "NOT_FOUND",
    );
  }
  const { compare } = new Intl.Collator("en", { numeric: true });
  return found.toSorted((a, b) => compare(a.record.serial, b.record.serial)).map((it) => it.id);
}

function alreadyAssigned(id: string, gtin: string, number: string, fix: Suggestion): InputError {
  const advice = "If that is wrong, its brand can remove it.";
  return new InputError(`${id} already has the GTIN ${gtin}/${number}`, advice, "GTIN_ALREADY_ASSIGNED", {
    fix: { ...fix, by: "The brand" },
  });
}

async function planUnit(client: TaskClient, gtin: string, unit: Id<"unit">, chosen: string | undefined) {
  const current = await unitGtin(client, unit);
  if (current?.gtin === gtin && current.serial === (chosen ?? current.serial)) {
    return { unit, serial: current.serial, isAssigned: true };
  }
  if (current !== undefined) {
    throw alreadyAssigned(
      shortId("unit", unit),
      current.gtin,
      current.serial,
      suggest("unit.gtin.unassign", idToText("unit", unit)),
    );
  }
  const serial = chosen ?? (await client.require(namedUnits, unit)).serial;
  requireGs1Text("serial number", serial);
  return { unit, serial, isAssigned: false };
}

export const assignUnitGtins = task({
  name: "unit.gtin.assign",
  operations: ["gtin.assignUnits"],
  title: "Assign a GTIN",
  summary: "Give units that you made or own a GTIN",
  details:
    "The GTIN must be under your company prefix, or its brand must have authorised you. Units that already have it are skipped.",
  examples: [
    '9521234000020 --job "Wheel hub" --as mia',
    "9521234000020 WHEEL-HUB-1 --serial SN0001 --as mia",
  ],
  input: {
    gtin: GTIN_FIELD,
    ...unitsFields({
      where: wherePrivate(
        async (it, { client, isMe }, id) =>
          (isMe(it.maker) || isMe(it.owner)) && isInService(it) && !(await unitGtin(client, id)),
      ),
    }),
    job: field
      .record(jobs, {
        hint: "Use all units of this job, by its design's title or id",
        where: (it, { isMe }) => isMe(it.maker) && it.type !== "test",
      })
      .optional()
      .hiddenBy("units", "order"),
    serial: field
      .text(
        "First serial number",
        "The first unit's serial number, which counts up. Leave it out to use the maker's",
      )
      .optional(),
  },
  async execute(client, input, run) {
    const { gtin, job, serial: first } = input;
    if ([input.units, job, input.order].filter((it) => it !== undefined).length !== 1) {
      throw new InputError("name the units, their job or their order", "Give exactly one of them.");
    }

    const ids = job === undefined ? await selectedUnits(client, input, run) : await unitsOfJob(client, job);
    await requireRightToAssign(client, gtin);
    const planned: Awaited<ReturnType<typeof planUnit>>[] = [];
    for (const [at, unit] of ids.entries()) {
      planned.push(await planUnit(client, gtin, unit, first && serialAfter(first, at)));
    }

    for (const batch of batchesOf(planned, JOB_UNITS_MAX)) {
      const step = `assign ${batch.map((it) => it.serial).join(" ")}`;
      const missing = batch.filter((it) => !it.isAssigned).map(({ unit, serial }) => ({ unit, serial }));
      if (missing.length > 0 || (await run.isSigned(step))) {
        await run.submit(step, () => op("gtin.assignUnits", { gtin, units: missing }));
      }
    }
    return { gtin, serials: planned.map((it) => it.serial) };
  },
  report: ({ result: { gtin, serials } }) => ({
    message: `${serials.length === 1 ? "1 unit has" : `${serials.length} units have`} the GTIN.`,
    next: [suggest("unit.show", `${gtin}/${serials[0]}`)],
  }),
  output: (out) => ({
    gtin: out.text("GTIN", (it) => it.result.gtin),
    serials: out.texts("Serials", (it) => it.result.serials),
  }),
});

function lotField(where: NonNullable<RecordOptions<"lot", Lot>["where"]>) {
  return field
    .record(lots, {
      hint: "The lot's material, id or GTIN/BATCH",
      where,
      // A supplier can no longer read a lot that it has sold, but can still name it by its id.
      async find(text, { client }) {
        if (text.startsWith("lot1") || text.includes("/")) return await resolveAnyLot(client, text);
        const me = await client.me();
        return await resolve(client, lots, text, {
          // A supplier keeps an empty lot for each lot of material that it has sold.
          where: (it) => equalBytes(it.owner, me) && (it.left > 0 || it.batch !== undefined),
          that: "of yours",
        });
      },
    })
    .positional();
}

export const assignLotGtin = task({
  name: "unit.gtin.assign-lot",
  operations: ["gtin.assignLot"],
  title: "Assign a GTIN to a lot",
  summary: "Give a lot that you supplied or own a GTIN",
  examples: ["9525678000028 PETG --batch 2027-03 --as sue"],
  input: {
    gtin: GTIN_FIELD,
    lot: lotField(
      async (it, { client, isMe }, id) =>
        isMe(it.owner) && it.status !== "WITHDRAWN" && !(await lotGtin(client, id)),
    ),
    batchNumber: field.text("Batch number", "The batch number, up to 20 characters").flag("batch"),
  },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { lot, gtin, batchNumber: batch } = input;
      requireGs1Text("batch number", batch);
      await requireRightToAssign(client, gtin);
      const current = await lotGtin(client, lot);
      if (current === undefined) return op("gtin.assignLot", { lot, gtin, batch });
      throw alreadyAssigned(
        shortId("lot", lot),
        current.gtin,
        current.batch,
        suggest("unit.gtin.unassign-lot", idToText("lot", lot)),
      );
    }),
  report: ({ input: { lot } }) => ({
    message: "The lot has the GTIN.",
    next: [suggest("production.lot.show", idToText("lot", lot))],
  }),
  output: (out) => ({
    gtin: out.text("GTIN", (it) => it.input.gtin),
    batchNumber: out.text("Batch", (it) => it.input.batchNumber),
  }),
});

export const unassignUnitGtin = task({
  name: "unit.gtin.unassign",
  operations: ["gtin.unassignUnit"],
  title: "Remove the GTIN",
  summary: "Remove your GTIN from a unit",
  details: "Labels with the GTIN and this serial number stop resolving, until you assign it again.",
  examples: ["9521234000020/WHEEL-HUB-1 --as mia"],
  input: unitFields({
    async where(_, { client, isMe }, id) {
      const label = await unitGtin(client, id);
      return isMe(label && (await findCompanyPrefix(client, label.gtin))?.holder);
    },
  }),
  execute: (_, { unit }, run) => run.submitOnly(() => op("gtin.unassignUnit", { unit })),
  report: ({ shown }) => `Removed the GTIN of ${shown.unit}.`,
});

export const unassignLotGtin = task({
  name: "unit.gtin.unassign-lot",
  operations: ["gtin.unassignLot"],
  title: "Remove the GTIN of a lot",
  summary: "Remove your GTIN from a lot",
  examples: ["9525678000028/2027-03 --as sue"],
  input: {
    lot: lotField(async (_, { client, isMe }, id) => {
      const label = await lotGtin(client, id);
      return isMe(label && (await findCompanyPrefix(client, label.gtin))?.holder);
    }),
  },
  execute: (_, input, run) => run.submitOnly(() => op("gtin.unassignLot", input)),
  report: "Removed the lot's GTIN.",
});
