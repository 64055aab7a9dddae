/** The flags that sessions and delegations share. */
import { fromBech32m, isRejection } from "@touchmark/core";
import type { ScopeInput } from "@touchmark/tasks/identity";
import type { Command } from "commander";
import { type Invocation, parsePeriod } from "../session/invocation.ts";
import { usageError } from "../terminal/errors.ts";
import { collect } from "../terminal/flags.ts";

export interface ScopeFlags {
  readonly allow?: readonly string[];
  readonly limit?: readonly string[];
  readonly only?: readonly string[];
  readonly expires: string;
}

export function withScopeFlags(command: Command, defaultExpiry: string): Command {
  return command
    .option(
      "--allow <operation>",
      "Operation to allow, such as pay.transfer, or a noun such as job for all of its operations (repeatable)",
      collect,
    )
    .option(
      "--limit <amount>",
      "Total that may be spent, such as 50EUR (one per currency; default: nothing)",
      collect,
    )
    .option(
      "--only <id>",
      "Allow the operations only on this record, given by its full id (repeatable)",
      collect,
    )
    .option("--expires <duration>", "How long it lasts", defaultExpiry);
}

/** A scope can list records of any kind, so a name would not say where to look. */
function parseAnyId(text: string): Uint8Array {
  const parsed = fromBech32m(text);
  if (isRejection(parsed))
    throw usageError(`invalid --only ${JSON.stringify(text)}`, "Pass a full id, such as ordr1….");
  return parsed.bytes;
}

export async function parseScope(
  cli: Invocation,
  { allow = [], limit = [], only, expires }: ScopeFlags,
): Promise<ScopeInput> {
  const amounts = await Promise.all(limit.map((it) => cli.money(it, undefined)));
  return {
    operations: allow.flatMap((it) => it.split(",")),
    objects: only?.map(parseAnyId),
    limits: amounts.map(({ amount, currency }) => ({ amount, currency: currency.code })),
    validFor: parsePeriod("--expires", expires),
  };
}
