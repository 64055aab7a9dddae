/** The flag and the lookup with which reading commands find a unit. */

import type { PublicUnit } from "@touchmark/state";
import { type Found, resolveUnit } from "@touchmark/tasks";
import { Option } from "commander";
import type { Invocation } from "./invocation.ts";

export interface UnitFlags {
  readonly maker?: string;
}

export function makerOption(): Option {
  return new Option(
    "--maker <participant>",
    "The unit's maker. Different makers can use the same serial number",
  );
}

export async function findUnit(
  cli: Invocation,
  text: string,
  flags: UnitFlags = {},
): Promise<Found<"unit", PublicUnit>> {
  const maker = flags.maker === undefined ? undefined : await cli.participant(flags.maker);
  return await resolveUnit(cli.client, text, { maker });
}
