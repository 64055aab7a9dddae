import { InputError } from "@touchmark/client";
import { findCompanyPrefix } from "@touchmark/client/light";
import { parseGtin, serialAfter, shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { companyPrefixes, isCompanyPrefix, jobs, lots, normalizeGtin, units } from "@touchmark/state";
import { findRelated, participantName, resolve, resolveAnyLot } from "@touchmark/tasks";
import {
  assignLotGtin,
  assignUnitGtins,
  authorizeGtin,
  confirmCompanyPrefix,
  deauthorizeGtin,
  revokeCompanyPrefix,
  unassignLotGtin,
  unassignUnitGtin,
} from "@touchmark/tasks/units";
import type { Command } from "commander";
import { defineCommand, type Invocation, onRead, onWrite } from "../session/invocation.ts";
import {
  findUnit,
  findUnits,
  makerOption,
  orElse,
  type UnitFlags,
  type UnitsFlags,
  withUnitsFlags,
} from "../session/production.ts";
import type { SessionOf } from "../session/session.ts";
import { shellQuote } from "../session/suggestions.ts";
import { usageError } from "../terminal/errors.ts";
import { collect, requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";

function addPrefixCommands(noun: Command, sessionOf: SessionOf): void {
  const confirm = defineCommand(noun, "confirm-prefix <prefix> <participant>", {
    summary: "Confirm a participant's GS1 Company Prefix, as a registrar",
    details:
      "Check the participant's GS1 licence first. Confirming a prefix again replaces its holder, and invalidates the GTINs of every earlier holder that --predecessor does not name.",
    examples: ["unit gtin confirm-prefix 9529999 max --as registrar"],
  }).option("--predecessor <participant>", "An earlier holder whose GTINs stay valid, repeatable", collect);
  onWrite(
    confirm,
    sessionOf,
    async (cli, prefix: string, name: string, flags: { readonly predecessor?: readonly string[] }) => {
      const predecessors = await Promise.all((flags.predecessor ?? []).map((it) => cli.participant(it)));
      await confirmCompanyPrefix(cli.client, { prefix, holder: await cli.participant(name), predecessors });
      cli.done({ message: `Confirmed the company prefix of ${name}.`, fields: { prefix } });
    },
  );

  const revoke = defineCommand(noun, "revoke-prefix <prefix>", {
    summary: "Revoke a company prefix that you confirmed in error",
    details: "Every GTIN under the prefix stops resolving. Confirming the same holder again restores them.",
    examples: ["unit gtin revoke-prefix 9529999 --as registrar"],
  });
  onWrite(revoke, sessionOf, async (cli, prefix: string) => {
    await revokeCompanyPrefix(cli.client, { prefix });
    cli.done({ message: "Revoked the company prefix.", fields: { prefix } });
  });

  const show = defineCommand(noun, "show <gtin>", {
    summary: "Show the participant that a GTIN or a company prefix belongs to",
    details: "To show an item, run `touchmark unit show GTIN/SERIAL` or `touchmark lot show GTIN/BATCH`.",
    examples: ["unit gtin show 9521234000013", "unit gtin show 9521234"],
  });
  onRead(show, sessionOf, showPrefix);
}

/** 8 and 12 digits can be a prefix or a GTIN, so both are tried. */
async function findPrefix({ client }: Invocation, text: string) {
  if (!isCompanyPrefix(text)) return await findCompanyPrefix(client, parseGtin(text));
  const [record, gtin] = [await client.get(companyPrefixes, text), normalizeGtin(text)];
  if (record !== undefined) return { prefix: text, ...record };
  return gtin === undefined ? undefined : await findCompanyPrefix(client, gtin);
}

async function showPrefix(cli: Invocation, text: string): Promise<void> {
  const found = await findPrefix(cli, text);
  if (found === undefined)
    throw new InputError(
      `no confirmed company prefix matches ${text}`,
      "A registrar can confirm one: touchmark unit gtin confirm-prefix PREFIX PARTICIPANT",
      "NOT_FOUND",
    );
  const { isJson } = cli.session;
  const nameOf = async (id: Id<"acct">) =>
    isJson ? idToText("acct", id) : await participantName(cli.client, id);
  const predecessors = await Promise.all(found.predecessors.map(nameOf));
  cli.out.record({
    prefix: found.prefix,
    holder: await nameOf(found.holder),
    predecessors: isJson || predecessors.length > 0 ? predecessors : undefined,
    registrar: await nameOf(found.registrar),
  });
}

function addAuthorizationCommands(noun: Command, sessionOf: SessionOf): void {
  const authorize = defineCommand(noun, "authorize <gtin> <manufacturer>", {
    summary: "Let a contract manufacturer assign one of your GTINs",
    examples: ["unit gtin authorize 9521234000013 max --as mia"],
  });
  onWrite(authorize, sessionOf, async (cli, gtin: string, name: string) => {
    await authorizeGtin(cli.client, { gtin, manufacturer: await cli.participant(name) });
    cli.done({ message: `${name} can now assign the GTIN.`, fields: { gtin: parseGtin(gtin) } });
  });

  const deauthorize = defineCommand(noun, "deauthorize <gtin> <manufacturer>", {
    summary: "Stop a manufacturer from assigning one of your GTINs",
    details: "The units and lots that it has assigned keep the GTIN.",
    examples: ["unit gtin deauthorize 9521234000013 max --as mia"],
  });
  onWrite(deauthorize, sessionOf, async (cli, gtin: string, name: string) => {
    await deauthorizeGtin(cli.client, { gtin, manufacturer: await cli.participant(name) });
    cli.done({ message: `${name} can no longer assign the GTIN.`, fields: { gtin: parseGtin(gtin) } });
  });
}

interface AssignFlags extends UnitsFlags {
  readonly job?: string;
  readonly serial?: string;
}

/** The job's units that are in service and that the caller may read, by their maker's serial number. */
async function unitsOfJob({ client }: Invocation, text: string): Promise<readonly Id<"unit">[]> {
  const me = await client.me();
  const { id: job } = await orElse(
    resolve(client, jobs, text, { where: (it) => equalBytes(it.maker, me) && it.type !== "test" }),
    () => resolve(client, jobs, text),
  );
  const found = await findRelated(
    client,
    units,
    idToText("job", job),
    (it) => equalBytes(it.job, job) && it.status !== "SCRAPPED" && it.status !== "RETIRED",
  );
  if (found.length === 0)
    throw new InputError(
      `job ${shortId("job", job)} has no units that you can read`,
      "Its maker records them with `touchmark job finish`. Name units that you have sold by their serial numbers.",
      "NOT_FOUND",
    );
  const { compare } = new Intl.Collator("en", { numeric: true });
  return found.toSorted((a, b) => compare(a.record.serial, b.record.serial)).map((it) => it.id);
}

async function assign(
  cli: Invocation,
  digits: string,
  names: readonly string[],
  flags: AssignFlags,
): Promise<void> {
  const { job, order, serial: first } = flags;
  const gtin = parseGtin(digits);
  if ([names[0], job, order].filter((it) => it !== undefined).length !== 1)
    throw usageError("name the units, their job or their order", "Give serial numbers, --job or --order.");
  const ids = job === undefined ? await findUnits(cli, names, flags) : await unitsOfJob(cli, job);
  const chosen = ids.map((unit, at) => ({ unit, serial: first && serialAfter(first, at) }));
  const serials = (await assignUnitGtins(cli.client, { gtin, units: chosen })).units.map((it) => it.serial);
  cli.done({
    message: `${serials.length === 1 ? "1 unit has" : `${serials.length} units have`} the GTIN.`,
    fields: { gtin, serials },
    next: [`unit show ${shellQuote(`${gtin}/${serials[0]}`)}`],
  });
}

/** A supplier can no longer read a lot that it has sold, but can still name it by its id. */
async function findLot({ client }: Invocation, text: string): Promise<Id<"lot">> {
  const me = await client.me();
  const isExact = text.startsWith("lot1") || text.includes("/");
  const where = (it: { readonly owner: Id<"acct"> }) => equalBytes(it.owner, me);
  return (
    await (isExact ? resolveAnyLot(client, text) : resolve(client, lots, text, { where, that: "of yours" }))
  ).id;
}

function addAssignmentCommands(noun: Command, sessionOf: SessionOf): void {
  const assignUnits = defineCommand(noun, "assign <gtin> [units...]", {
    summary: "Give units that you made or own a GTIN",
    details:
      "The GTIN must be under your company prefix, or its brand must have authorised you. Units that already have it are skipped.",
    examples: [
      'unit gtin assign 9521234000020 --job "Wheel hub" --as mia',
      "unit gtin assign 9521234000020 WHEEL-HUB-1 --serial SN0001 --as mia",
    ],
  })
    .option("--job <job>", "Use all units of this job, by its design's title or id")
    .option("--serial <serial>", "The first unit's serial number, which counts up (default: the maker's)");
  onWrite(withUnitsFlags(assignUnits), sessionOf, assign);

  const assignLot = defineCommand(noun, "assign-lot <gtin> <lot>", {
    summary: "Give a lot that you supplied or own a GTIN",
    examples: ["unit gtin assign-lot 9525678000028 PETG --batch 2027-03 --as sue"],
  }).addOption(requiredOption("--batch <batch>", "The batch number, up to 20 characters"));
  onWrite(
    assignLot,
    sessionOf,
    async (cli, gtin: string, name: string, { batch }: { readonly batch: string }) => {
      const lot = await findLot(cli, name);
      await assignLotGtin(cli.client, { lot, gtin, batch });
      const fields = { lot: idToText("lot", lot), gtin: parseGtin(gtin), batch };
      cli.done({
        message: "The lot has the GTIN.",
        fields,
        next: [`production lot show ${shortId("lot", lot)}`],
      });
    },
  );
}

function addRemovalCommands(noun: Command, sessionOf: SessionOf): void {
  const unassign = defineCommand(noun, "unassign <unit>", {
    summary: "Remove your GTIN from a unit",
    details: "Labels with the GTIN and this serial number stop resolving, until you assign it again.",
    examples: ["unit gtin unassign 9521234000020/SN0001 --as mia"],
  }).addOption(makerOption());
  onWrite(unassign, sessionOf, async (cli, name: string, flags: UnitFlags) => {
    const { id: unit, record } = await findUnit(cli, name, flags);
    await unassignUnitGtin(cli.client, { unit });
    cli.done({ message: `Removed the GTIN of ${record.serial}.`, fields: { unit: idToText("unit", unit) } });
  });

  const unassignLot = defineCommand(noun, "unassign-lot <lot>", {
    summary: "Remove your GTIN from a lot",
    examples: ["unit gtin unassign-lot 9525678000028/2027-03 --as sue"],
  });
  onWrite(unassignLot, sessionOf, async (cli, name: string) => {
    const lot = await findLot(cli, name);
    await unassignLotGtin(cli.client, { lot });
    cli.done({ message: "Removed the lot's GTIN.", fields: { lot: idToText("lot", lot) } });
  });
}

/** Company prefixes and GTINs. */
export function addGtinCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "unit gtin");
  addAssignmentCommands(noun, sessionOf);
  addRemovalCommands(noun, sessionOf);
  addAuthorizationCommands(noun, sessionOf);
  addPrefixCommands(noun, sessionOf);
}
