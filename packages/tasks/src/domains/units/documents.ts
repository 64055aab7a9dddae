/** The documents in a unit's digital thread: rework, concessions, notes and fingerprints. */

import { InputError, op } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import {
  designs,
  designVersions,
  hasRole,
  orders,
  type PublicUnit,
  participants,
  publicUnits,
  type Unit,
  units,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { isAtRest, isInService, topUnitOf, unitFields, wherePrivate } from "../../fields/units.ts";
import { requireActingAs } from "../../records/checks.ts";
import { ownerOf } from "../../records/design-lookup.ts";
import { readOutermost } from "../../records/live-units.ts";
import { partChangesOf } from "../../records/production-names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Viewer } from "../../runtime/field.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { submitWithDocument } from "../../shared/files/documents.ts";
import { fileOutput, noteDocument, noteFields } from "../../shared/files/notes.ts";

/** The design's owner, the maker and the buyer, who decide about a unit that failed inspection. */
async function partiesToUnit(
  client: TaskClient,
  { version, maker, order }: Pick<Unit, "version" | "maker"> & Partial<Pick<Unit, "order">>,
): Promise<readonly (Id<"acct"> | undefined)[]> {
  const { design } = await client.require(designVersions, version);
  const { owner } = await client.require(designs, design);
  return [owner, maker, order && (await client.require(orders, order)).terms.buyer];
}

async function requireFailed(client: TaskClient, id: Id<"unit">) {
  const unit = await client.get(publicUnits, id);
  if (unit?.quality === "FAIL") return unit;
  const name = unit?.serial ?? shortId("unit", id);
  throw new InputError(`${name} has not failed an inspection`, "Check the serial number.", "WRONG_STATUS");
}

export const reworkUnit = task({
  name: "unit.rework",
  operations: ["unit.rework"],
  title: "Record rework",
  summary: "Record the rework of a unit that failed inspection",
  details: "The buyer and the design's owner can read the description.",
  examples: ['WHEEL-HUB-1 --note "Reamed the bore" --as mia'],
  input: {
    ...unitFields({
      where: wherePrivate(
        (it, { client, isMe }) =>
          it.quality === "FAIL" &&
          isInService(it) &&
          (isMe(it.owner) || (isMe(it.maker) && isMe(it.custodian))) &&
          isAtRest(client, it),
      ),
    }),
    ...noteFields("What was done"),
  },
  execute: (client, input, run) =>
    submitWithDocument(client, run, noteDocument(input), async (digest) => {
      const unit = await client.require(units, input.unit);
      const readers = await partiesToUnit(client, unit);
      return { readers, ops: op("unit.rework", { unit: input.unit, digest }) };
    }),
  report: ({ input, shown }) => ({
    message: `Recorded the rework. ${shown.unit} must be inspected again.`,
    next: [suggest("unit.inspect", idToText("unit", input.unit))],
  }),
  output: (out) => fileOutput(out),
});

const BOTH_MUST_CONCEDE = "The design's owner and the buyer must both accept, with the same note or file.";

async function mayConcede(it: PublicUnit, { client, isMe }: Viewer, id: Id<"unit">): Promise<boolean> {
  if (it.quality !== "FAIL" || !isInService(it)) return false;
  if (isMe(await ownerOf(client, it.version))) return true;
  const unit = await getIfReadable(client, units, id);
  const order = unit?.order && (await getIfReadable(client, orders, unit.order));
  const isOrdered = order && order.status !== "SETTLED" && order.status !== "CANCELLED";
  return isMe(isOrdered ? order.terms.buyer : (await topUnitOf(client, unit))?.owner);
}

export const concedeUnit = task({
  name: "unit.concede",
  operations: ["unit.concede"],
  title: "Accept the deviation",
  summary: "Accept a unit although it failed inspection",
  details: BOTH_MUST_CONCEDE,
  examples: ['WHEEL-HUB-1 --note "0.1mm too wide" --as ada'],
  input: { ...unitFields({ where: mayConcede }), ...noteFields("The deviation") },
  execute: (client, input, run) =>
    submitWithDocument(client, run, noteDocument(input), async (digest) => {
      // The design's owner may not read the unit's private record, so only the public one is used.
      const readers = await partiesToUnit(client, await requireFailed(client, input.unit));
      const partChanges = await partChangesOf(client, input.unit);
      return { readers, ops: op("unit.concede", { unit: input.unit, digest, partChanges }) };
    }),
  async report({ client, input, shown }) {
    const isAgreed = (await client.get(publicUnits, input.unit))?.quality === "CONCESSION";
    const message = isAgreed
      ? `${shown.unit} is accepted with its deviation.`
      : `Recorded your consent. ${BOTH_MUST_CONCEDE}`;
    return { message };
  },
  output: (out) => fileOutput(out),
});

/** Only a unit's maker, its custodian and certifiers can add to its record. */
async function requireWitness(client: TaskClient, id: Id<"unit">): Promise<void> {
  const me = await client.me();
  const maker = (await client.get(publicUnits, id))?.maker;
  if (maker !== undefined && equalBytes(maker, me)) return;
  if (hasRole(await client.require(participants, me), "certifier", client.now())) return;
  const unit = await client.require(units, id);
  const { custodian } = await readOutermost(client, unit);
  await requireActingAs(
    client,
    [maker, custodian],
    `add to the record of ${unit.serial}, apart from certifiers`,
  );
}

const WITNESSED_UNIT = unitFields({
  where: wherePrivate((it, { isMe }) => [it.maker, it.custodian].some(isMe)),
});

export const addUnitNote = task({
  name: "unit.note",
  operations: ["unit.note"],
  audience: ["verified"],
  title: "Add a note",
  summary: "Add a note to a unit's digital thread",
  examples: ['WHEEL-HUB-1 --note "Serviced" --public --as cy'],
  input: {
    ...WITNESSED_UNIT,
    ...noteFields("The note"),
    public: field.flag(
      "Public",
      "Let anyone read it. Otherwise it is stored encrypted, and you can share its file",
    ),
    corrects: field
      .integer(
        "Corrected event",
        "The earlier event that it corrects, counting from 0",
        0,
        Number.MAX_SAFE_INTEGER,
      )
      .optional(),
  },
  execute: (client, input, run) =>
    submitWithDocument(client, run, noteDocument(input), async (digest) => {
      const { unit, corrects } = input;
      await requireWitness(client, unit);
      return { readers: input.public ? "public" : [], ops: op("unit.note", { unit, digest, corrects }) };
    }),
  report: ({ shown }) => `Added a note to ${shown.unit}.`,
  output: (out) => fileOutput(out),
});

export const fingerprintUnit = task({
  name: "unit.fingerprint",
  operations: ["unit.fingerprint"],
  audience: ["verified"],
  title: "Add a fingerprint",
  summary: "Record a scan that identifies the physical unit",
  examples: ["WHEEL-HUB-1 --scan surface.png --as mia"],
  input: {
    ...unitFields({
      where: wherePrivate((it, { isMe }) => isInService(it) && [it.maker, it.custodian].some(isMe)),
    }),
    scan: field.file("Scan", "For example an image of its surface. It is stored encrypted"),
  },
  execute: (client, { unit, scan }, run) =>
    submitWithDocument(client, run, scan, async (fingerprint) => {
      await requireWitness(client, unit);
      return { readers: [], ops: op("unit.fingerprint", { unit, fingerprint }) };
    }),
  report: ({ shown }) => `Added a fingerprint to ${shown.unit}.`,
  output: (out) => fileOutput(out),
});
