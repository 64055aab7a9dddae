/** The flags that give a design the tolerances of a QIF file. */
import {
  bytesToHex,
  type Characteristic,
  type Id,
  InputError,
  idToText,
  jobs,
  publicJobs,
} from "@touchmark/client";
import type { QifImport } from "@touchmark/standards";
import { resolve } from "@touchmark/tasks";
import { formatFailures, verdictOf } from "@touchmark/tasks/production";
import { type Command, Option } from "commander";
import { defineCommand, type Invocation, onWrite } from "../session/invocation.ts";
import { fileField, findMachine, optionalStandard } from "../session/production.ts";
import type { SessionOf } from "../session/session.ts";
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

export async function tolerancesOfQif(
  cli: Invocation,
  flags: QifFlags,
): Promise<readonly Characteristic[] | undefined> {
  if (flags.qif === undefined) return undefined;
  const { qifTolerances, readQif } = await import("@touchmark/standards");
  const document = await readQif(await fileInput(flags.qif), flags.qifUnits?.split(","));
  const { tolerances, warnings } = qifTolerances(document);
  for (const warning of warnings) cli.warn(warning);
  return tolerances;
}

