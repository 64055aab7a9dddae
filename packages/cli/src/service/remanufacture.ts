/** The commands for remanufacturing licences, remanufacture, reconditioning, repair and recycling. */

import { type Id, idToText, type Nanos } from "@touchmark/core";
import { parseNamedMeasurement, shortId, timeToText } from "@touchmark/client/text";
import { recycledShareText } from "@touchmark/client/light";
import { type WorkflowClient } from "@touchmark/tasks";
import { laterLifeOf, recycleUnit, refurbishUnit, remanufactureUnit, type WarrantyInput } from "@touchmark/tasks/service";
import { type Command } from "commander";
import { type Invocation } from "../session/invocation.ts";
import { fileField, findMachine, optionalFile, optionalPeriod, optionalPrice } from "../session/production.ts";
import { type SessionOf } from "../session/session.ts";
import { collect } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { type Row } from "../terminal/output.ts";
import { defineUnitTask, unitTask } from "../session/unit-commands.ts";

function dayOf(time: Nanos): string {
  return timeToText(time).replace(/T.*/, "");
}

/** The lines that `unit show` adds. A new unit without a warranty has none. */
export async function laterLifeFields(client: WorkflowClient, unit: Id<"unit">): Promise<Row> {
  const { work, warranties, recycledContent } = await laterLifeOf(client, unit);
  const covers = warranties.map(({ number, basis, warrantor, until, isUnhonoured }) => [
    `warranty ${number}`,
    `${basis}, owed by ${warrantor}, ${client.now() <= until ? "until" : "ended"} ${dayOf(until)}${isUnhonoured ? ", NOT HONOURED" : ""}`,
  ]);
  return {
    condition: work.map(({ label, by, at }) => `${label} by ${by} on ${dayOf(at)}`).join(", ") || undefined,
    ...Object.fromEntries(covers),
    material: recycledContent.map(recycledShareText).join(", ") || undefined,
  };
}

interface WorkFlags {
  readonly warranty?: string;
  readonly arbiter?: string;
  readonly backupArbiter?: string;
  readonly arbiterFee?: string;
  readonly report?: string;
}

function withWorkFlags(command: Command, defaultTerm: string): Command {
  return command
    .option("--warranty <duration>", `The warranty that you give (default: ${defaultTerm})`)
    .option("--arbiter <participant>", "Rules on disputed claims (default: the first independent arbiter)")
    .option("--backup-arbiter <participant>", "Rules if the arbiter does not (default: the next one)")
    .option("--arbiter-fee <amount>", "What the loser of a dispute pays the arbiter (default: nothing)")
    .option("--report <file>", "The report on the work. Anyone can read it");
}

async function workOf(cli: Invocation, flags: WorkFlags) {
  const party = (name: string | undefined) => (name === undefined ? undefined : cli.participant(name));
  const warranty: WarrantyInput = {
    term: optionalPeriod("--warranty", flags.warranty),
    arbiter: await party(flags.arbiter),
    backupArbiter: await party(flags.backupArbiter),
    fee: await optionalPrice(cli, flags.arbiterFee),
  };
  return { warranty, document: await optionalFile(flags.report) };
}

function addRemanufacture(noun: Command, sessionOf: SessionOf): void {
  const command = defineUnitTask(
    noun,
    "remanufacture",
    "Record that you restored a used unit to its original specification",
    "--measure width=40.02mm --as max",
    "You must own and hold the unit, and have a remanufacturing licence. You pay its royalty and owe a new warranty.",
  )
    .option("--measure <name=value>", "A measured value with its unit, once for each characteristic", collect)
    .option("--instrument <serial>", "The instrument (default: your only calibrated one)");
  type Flags = WorkFlags & { readonly measure?: readonly string[]; readonly instrument?: string };
  unitTask(
    withWorkFlags(command, "the design's full term"),
    sessionOf,
    async (cli, { unit, serial }, flags: Flags) => {
      const result = await remanufactureUnit(cli.client, {
        unit,
        measurements: (flags.measure ?? []).map(parseNamedMeasurement),
        instrument:
          flags.instrument === undefined ? undefined : (await findMachine(cli, flags.instrument)).id,
        ...(await workOf(cli, flags)),
      });
      const next = [`unit transfer ${shortId("unit", unit)} --to BUYER --price PRICE --core-deposit AMOUNT`];
      return { message: `Remanufactured ${serial}.`, fields: fileField(result), next };
    },
  );
}

function addRecycle(noun: Command, sessionOf: SessionOf): void {
  const command = defineUnitTask(
    noun,
    "recycle",
    "Retire a unit, and register the material recovered from it",
    "--yield PLA=15g --as sue",
    "You must be a supplier, and own and hold the unit. It can yield at most its own share of the material that its batch consumed.",
  )
    .option("--yield <material=quantity>", "A material and the quantity recovered, once for each", collect)
    .option("--report <file>", "For example a weighing ticket. It is stored encrypted");
  type Flags = { readonly yield?: readonly string[]; readonly report?: string };
  unitTask(command, sessionOf, async (cli, { unit, serial }, flags: Flags) => {
    const yields = (flags.yield ?? []).map(parseNamedMeasurement);
    const { lots, file } = await recycleUnit(cli.client, {
      unit,
      yields,
      document: await optionalFile(flags.report),
    });
    return {
      message: `Recycled ${serial}.`,
      fields: { lots: lots.map((it) => idToText("lot", it)), ...fileField({ file }) },
      next: lots.map((it) => `production lot show ${shortId("lot", it)}`),
    };
  });
}

const REFURBISHMENTS = [
  ["recondition", "reconditioned", "Record that you returned a used unit to working order", "half"],
  ["repair", "repaired", "Record that you fixed a fault of a unit", "a quarter"],
] as const;

export function addRemanufactureCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "unit");
  addRemanufacture(noun, sessionOf);
  for (const [verb, work, summary, fraction] of REFURBISHMENTS) {
    const details = `The passport labels it as ${work}, and you owe a warranty of at most half the design's term. You must own the unit, or have its owner's authorisation to service it.`;
    const command = defineUnitTask(noun, verb, summary, "--warranty 90d --as mia", details);
    unitTask(
      withWorkFlags(command, `${fraction} of the design's term`),
      sessionOf,
      async (cli, { unit, serial }, flags: WorkFlags) => {
        const result = await refurbishUnit(cli.client, { unit, work, ...(await workOf(cli, flags)) });
        return {
          message: `${serial} is labelled as ${work}.`,
          fields: fileField(result),
          next: [`unit show ${shortId("unit", unit)}`],
        };
      },
    );
  }
  addRecycle(noun, sessionOf);
}
