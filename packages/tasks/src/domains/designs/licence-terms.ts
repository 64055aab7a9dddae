/** The fields, the step and the report that all kinds of licence share. */
import type { Id } from "@touchmark/core";
import { field } from "../../fields/field.ts";
import type { BuildStep, Run } from "../../runtime/run.ts";
import { suggest, type TaskReport } from "../../runtime/task-runner.ts";

const UNITS_MAX = 1_000_000_000;

export function unitsField(label: string, hint: string) {
  return field.integer(label, hint, 1, UNITS_MAX);
}

export const VALID_FOR = field
  .deadline("Valid for", "How long the licence lasts")
  .default("90d")
  .flag("valid");

export async function submitLicence(run: Run, build: BuildStep): Promise<{ readonly licence: Id<"licn"> }> {
  return { licence: (await run.submitOnly(build)).event("licence.granted").licence };
}

/** Suggests that the holder downloads the file of `subject`. */
export function licenceReport(message: string, subject: string, holder?: string): TaskReport {
  return {
    message,
    next: [{ ...suggest("file.download", subject), by: holder }],
  };
}
