/** `production job inspect --qif`, and the flags that give a design the tolerances of a QIF file. */
import { bytesToHex, type Id, idToText } from "@touchmark/core";
import { InputError } from "@touchmark/client";
import { jobs, publicJobs } from "@touchmark/state";
import { type QifImport } from "@touchmark/standards";
import { resolve } from "@touchmark/tasks";
import { formatFailures, verdictOf } from "@touchmark/tasks/production";
import { type Command, Option } from "commander";
import { defineCommand, type Invocation, onWrite } from "../session/invocation.ts";
import { fileField, findMachine, optionalStandard } from "../session/production.ts";
import { type SessionOf } from "../session/session.ts";
import { shellQuote } from "../session/suggestions.ts";
import { withCsv } from "../terminal/csv.ts";
import { fileInput } from "../terminal/files.ts";
import { requiredOption } from "../terminal/flags.ts";

export interface QifFlags {
  readonly qif?: string;
  readonly qifUnits?: string;
}

export function qifUnitsOption(): Option {
  return new Option(
    "--qif-units <units>",
    "For a QIF file that states no units, such as in,deg (default: mm,deg)",
  );
}

interface InspectFlags extends QifFlags {
  readonly qif: string;
  readonly maker?: string;
  readonly prefix?: string;
  readonly partial?: boolean;
  readonly instrument?: string;
  readonly standard?: string;
}

/** Uses the public record, because a laboratory may not read the rest of the job. */
async function findPublicJob({ client }: Invocation, text: string): Promise<Id<"job">> {
  const { noun, path, idKind } = jobs;
  const found = await resolve(client, { ...publicJobs, noun, path, idKind }, text).catch((error: unknown) => {
    if (!(error instanceof InputError) || error.code !== "NOT_FOUND") throw error;
    const advice = `${error.advice}\nIf the node restricts reading, give the job's full id, or --maker and --prefix instead of the job.`;
    throw new InputError(error.message, advice, error.code);
  });
  return found.id;
}

function printImport(cli: Invocation, { inspections, problems, digest, ...stored }: QifImport): void {
  const rows = inspections.map(({ serial, unit, results, isNew }) => ({
    serial,
    unit: idToText("unit", unit),
    verdict: verdictOf(results),
    recorded: isNew ? "now" : "earlier",
    "out of tolerance": formatFailures(results),
  }));
  const added = rows.filter((it) => it.recorded === "now");
  const failed = added.filter((it) => it.verdict === "FAIL");
  const { isJson } = cli.session;
  const count = `${added.length} ${added.length === 1 ? "inspection" : "inspections"}`;
  cli.done({
    message:
      added.length === 0
        ? "These results are already recorded."
        : `Recorded ${count}: ${added.length - failed.length} passed and ${failed.length} failed.`,
    fields: { ...fileField(stored), digest: bytesToHex(digest), ...(isJson && { units: rows, problems }) },
  });
  if (!isJson)
    cli.out.list(["serial", "verdict", "recorded", "out of tolerance"], rows, "", { csvColumns: ["unit"] });
  cli.hint(...failed.slice(0, 1).map((it) => `unit show ${shellQuote(it.serial)}`));
}

export function addQifInspectCommands(noun: Command, sessionOf: SessionOf): void {
  const inspect = defineCommand(noun, "inspect [job]", {
    summary: "Import inspection results from a QIF file",
    details:
      "Each result is recorded for the unit with its serial number, and the file is stored as the report. Name the job by its design's title or its id, or leave it out to search all of the maker's units. Importing the same file again records nothing twice. To type in measurements, use `unit inspect`.",
    examples: [
      'production job inspect "Wheel hub" --qif results.qif --as ivo',
      "production job inspect --qif results.qif --maker mia --prefix WHEEL-HUB --as ivo",
    ],
  })
    .addOption(requiredOption("--qif <file>", "The QIF results file"))
    .addOption(qifUnitsOption())
    .option("--maker <participant>", "The maker of the units (default: the job's maker, or you)")
    .option(
      "--prefix <text>",
      "Match the file's serial number 7 with the unit PREFIX-7 (default: with a job, the design's title in capitals)",
    )
    .option("--partial", "Record the results that match, even if others do not")
    .option("--instrument <serial>", "The instrument (default: your only calibrated one)")
    .option(
      "--standard <code>",
      "For a laboratory, its standard (default: the only one that you are accredited for)",
    );
  onWrite(withCsv(inspect), sessionOf, async (cli, job: string | undefined, flags: InspectFlags) => {
    const { importQif } = await import("@touchmark/standards");
    const imported = await importQif(cli.client, {
      file: await fileInput(flags.qif),
      units: flags.qifUnits?.split(","),
      job: job === undefined ? undefined : await findPublicJob(cli, job),
      maker: flags.maker === undefined ? undefined : await cli.participant(flags.maker),
      prefix: flags.prefix,
      isPartial: flags.partial,
      instrument: flags.instrument === undefined ? undefined : (await findMachine(cli, flags.instrument)).id,
      standard: await optionalStandard(cli, flags.standard),
    });
    printImport(cli, imported);
  });
}
