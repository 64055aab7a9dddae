/** The flags that give a design the tolerances of a QIF file. */
import { type Characteristic } from "@touchmark/state";
import { Option } from "commander";
import { type Invocation } from "../session/invocation.ts";
import { fileInput } from "../terminal/files.ts";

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

