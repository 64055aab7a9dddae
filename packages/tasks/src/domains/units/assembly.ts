/** Installing and removing parts, and taking a unit out of service. */

import { op } from "@touchmark/client";
import { readUnitLinks } from "@touchmark/client/light";
import { type Id, idToText } from "@touchmark/core";
import { type Unit, units } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { isAtRest, isLoose, isSellable, unitField, unitFields, wherePrivate } from "../../fields/units.ts";
import { despiteWarningsField, marksOfUnit } from "../../fields/warnings.ts";
import { requireLive } from "../../records/live-units.ts";
import { confirmRemoval } from "../../records/unit-usage.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { suggest } from "../../runtime/task-runner.ts";

const isRemovable = wherePrivate(async ({ parent }, { client, isMe }) => {
  const assembly = parent && (await getIfReadable(client, units, parent));
  return (
    !!assembly &&
    isMe(assembly.owner) &&
    isLoose(assembly) &&
    !assembly.offer &&
    !assembly.lien &&
    (await isAtRest(client, assembly))
  );
});

export const installUnit = task({
  name: "unit.install",
  operations: ["unit.install"],
  title: "Install as a part",
  summary: "Install a unit as a part of another",
  examples: ["WHEEL-HUB-1 --into WHEEL-HUB-2 --slot front --as cy"],
  input: {
    ...unitFields({ where: wherePrivate((it, { isMe }) => isMe(it.owner) && isSellable(it) && !it.offer) }),
    into: unitField({ label: "Assembly", hint: "The assembly's serial number or id" }),
    slot: field.text("Slot", "The position in the assembly"),
    acknowledgeWarnings: despiteWarningsField,
  },
  execute: (client, { unit, into, slot }, run) =>
    run.submitOnly(async () => {
      await requireLive(client, unit);
      return op("unit.install", { unit, into, slot, acknowledged: await marksOfUnit(client, unit) });
    }),
  report: ({ input, shown }) => ({
    message: `Installed ${shown.unit} in ${shown.into}.`,
    next: [suggest("unit.thread", idToText("unit", input.into))],
  }),
});

export const removeUnit = task({
  name: "unit.remove",
  operations: ["unit.remove"],
  title: "Remove a part",
  summary: "Take a part out of its assembly",
  examples: ["WHEEL-HUB-1 --as cy"],
  input: unitFields({ label: "Part", where: isRemovable }),
  execute: (client, { unit }, run) =>
    run.submitOnly(async () => {
      const assembly = (await getIfReadable(client, units, unit))?.parent;
      if (assembly !== undefined) await confirmRemoval(client, assembly, [unit]);
      return op("unit.remove", { unit });
    }),
  report: ({ shown }) => `Removed ${shown.unit}.`,
});

const DISPOSAL = field
  .choice("Disposal", "How it is disposed of. A core is returned for remanufacturing", [
    "destroyed",
    "recycled",
    "core",
  ])
  .default("destroyed");

async function confirmDisposal(client: TaskClient, id: Id<"unit">, { serial, children }: Unit, verb: string) {
  const { parts } = await readUnitLinks(client, id, { parts: children });
  await confirmRemoval(
    client,
    id,
    parts.map((it) => it.unit),
  );
  const notes = ["Its seals are retired and its parts become separate units. This cannot be undone."];
  await client.confirm({ title: `${verb} ${serial}`, lines: [], notes });
}

export const scrapUnit = task({
  name: "unit.scrap",
  operations: ["unit.scrap"],
  title: "Scrap",
  summary: "Scrap a defective unit. An open order then needs a replacement",
  examples: ["WHEEL-HUB-1 --how recycled --as mia"],
  input: {
    ...unitFields({
      where: wherePrivate(
        (it, { client, isMe }) =>
          isLoose(it) && isMe(it.owner) && !it.lien && !it.contract && isAtRest(client, it),
      ),
    }),
    how: DISPOSAL,
  },
  inbox: ["unit.replace"],
  execute: (client, { unit, how }, run) =>
    run.submitOnly(async () => {
      await confirmDisposal(client, unit, await client.require(units, unit), "Scrap");
      return op("unit.scrap", { unit, how });
    }),
  report: ({ shown }) => `Scrapped ${shown.unit}.`,
});

export const retireUnit = task({
  name: "unit.retire",
  operations: ["unit.retire"],
  title: "Retire",
  summary: "Retire a unit at the end of its life",
  examples: ["WHEEL-HUB-1 --how recycled --as cy"],
  input: {
    ...unitFields({ where: wherePrivate((it, { isMe }) => isMe(it.owner) && isSellable(it)) }),
    how: DISPOSAL,
  },
  execute: (client, { unit, how }, run) =>
    run.submitOnly(async () => {
      await confirmDisposal(client, unit, await requireLive(client, unit), "Retire");
      return op("unit.retire", { unit, how });
    }),
  report: ({ shown }) => `Retired ${shown.unit}.`,
});
