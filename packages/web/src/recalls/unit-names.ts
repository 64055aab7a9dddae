import { InputError } from "@touchmark/client";
import type { Id } from "@touchmark/core";
import { resolveUnit, type WorkflowClient } from "@touchmark/tasks";

export const UNITS_HINT = "Serial numbers or ids, separated by commas";

/** Finds the distinct units in a comma-separated list. */
export async function resolveUnitList(client: WorkflowClient, text: string): Promise<readonly Id<"unit">[]> {
  const names = new Set(
    text
      .split(",")
      .map((it) => it.trim())
      .filter((it) => it !== ""),
  );
  if (names.size === 0) throw new InputError("no unit is given", "Enter a serial number.");
  return await Promise.all([...names].map(async (it) => (await resolveUnit(client, it)).id));
}
