/** The scope (L-8) of a session or a delegation, from operation names and decimal limits. */

import { InputError } from "@touchmark/client";
import { type Amount, closestMatch, type Duration, durationToText } from "@touchmark/core";
import { DEFAULT_VIA, registry, type Scope } from "@touchmark/state";
import type { SummaryLine, WorkflowClient } from "../runtime/client.ts";

export interface ScopeInput {
  /** Operations such as `pay.transfer`. A noun such as `job` stands for all of its operations that can be delegated. */
  readonly operations: readonly string[];
  /** The only ids that the operations may touch. The default is any. */
  readonly objects?: readonly Uint8Array[] | undefined;
  /** The total that may be spent in each currency. Other currencies cannot be spent. */
  readonly limits: readonly { readonly currency: string; readonly amount: Amount }[];
  readonly validFor: Duration;
}

export function operationNamed(name: string): number {
  const found = registry.operations.find((it) => it.name === name);
  if (found !== undefined) return found.number;
  const suggestion = closestMatch(
    name,
    registry.operations.map((it) => it.name),
  );
  throw new InputError(
    `unknown operation ${JSON.stringify(name)}${suggestion === undefined ? "" : ` (did you mean ${suggestion}?)`}`,
    "Write NOUN.VERB, such as pay.transfer. See `touchmark op --help`.",
  );
}

/** L-18: the operations that a proposal can disable. */
export function disableableOperations(): readonly string[] {
  return registry.operations.filter((it) => it.alwaysAllowed !== true).map((it) => it.name);
}

export function operationName(number: number): string {
  return registry.operations.find((it) => it.number === number)?.name ?? `operation ${number}`;
}

function delegableOperations(name: string, via: "session" | "delegation"): readonly number[] {
  const ofNoun = registry.operations.filter((it) => it.name.startsWith(`${name}.`));
  const named =
    ofNoun.length > 0 ? ofNoun : registry.operations.filter((it) => it.number === operationNamed(name));
  const allowed = named.filter(({ by = DEFAULT_VIA }) => by.includes(via));
  if (allowed.length === 0)
    throw new InputError(
      `a ${via} cannot cover ${name}`,
      "Leave it out, and send it with your own key.",
      "NOT_PERMITTED",
    );
  return allowed.map((it) => it.number);
}

export async function buildScope(
  client: WorkflowClient,
  input: ScopeInput,
  via: "session" | "delegation",
): Promise<Scope> {
  const { operations, objects, limits, validFor } = input;
  const max = await client.parameter("sessionMax");
  if (validFor > max)
    throw new InputError(
      `${durationToText(validFor)} is too long`,
      `This network allows at most ${durationToText(max)}.`,
    );
  return {
    ops: [...new Set(operations.flatMap((it) => delegableOperations(it, via)))],
    objects,
    limits: limits.map(({ currency, amount }) => ({ currency, left: amount })),
    until: client.after(validFor),
  };
}

export async function describeScope(
  client: WorkflowClient,
  { ops, objects, limits }: Scope,
  operationsText = ops.map(operationName).join(", "),
): Promise<readonly SummaryLine[]> {
  const amounts = await Promise.all(limits.map((it) => client.money(it.left, it.currency)));
  return [
    { label: "May send", value: operationsText || "nothing" },
    { label: "May spend", value: amounts.join(", ") || "nothing" },
    ...(objects === undefined ? [] : [{ label: "Only on", value: `${objects.length} listed records` }]),
  ];
}
