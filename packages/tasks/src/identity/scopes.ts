/** The scope (L-8) of a session or a delegation, from operation names and decimal limits. */

import { InputError } from "@touchmark/client";
import { parseMoney } from "@touchmark/client/text";
import { closestMatch, Duration, durationToText, fromBech32m, isRejection } from "@touchmark/core";
import { DEFAULT_VIA, PARAMETERS, registry, type Scope } from "@touchmark/state";
import { field } from "../fields/field.ts";
import { operationName } from "../records/record-names.ts";
import type { SummaryLine, TaskClient } from "../runtime/client.ts";
import type { FieldContext, Values } from "../runtime/field.ts";
import { splitAmount } from "../runtime/input.ts";

const operationsField = field
  .parsed<string>(
    "Allowed operations",
    "An operation such as pay.transfer, or a noun such as job for all of its operations",
    { argument: "operation", parse: (it) => it },
  )
  .list()
  .flag("allow");

/** Each limit has its own currency. */
async function parseLimit(text: string, { client }: FieldContext) {
  const { number, code } = splitAmount(text);
  const format = await client.currency(code);
  return { currency: format.code, amount: parseMoney(number, format) };
}

/** A scope can list records of any kind, so a name would not say where to look. */
function parseAnyId(text: string): Uint8Array {
  const parsed = fromBech32m(text);
  if (isRejection(parsed)) {
    throw new InputError(`invalid id ${JSON.stringify(text)}`, "Use a full id, such as ordr1….");
  }
  return parsed.bytes;
}

export function scopeFields(defaultPeriod: string) {
  return {
    operations: operationsField,
    limits: field
      .parsed(
        "Spending limits",
        "The total that may be spent in one currency, such as 50EUR. Other currencies cannot be spent",
        { argument: "amount", parse: parseLimit },
      )
      .list()
      .optional()
      .flag("limit"),
    objects: field
      .parsed("Only these records", "Allow the operations only on the record with this full id", {
        argument: "id",
        parse: parseAnyId,
      })
      .list()
      .optional()
      .flag("only"),
    validFor: field.deadline("Valid for", "How long it lasts").default(defaultPeriod).flag("expires"),
  };
}

export type ScopeInput = Values<ReturnType<typeof scopeFields>>;

export function operationNamed(name: string): number {
  const found = registry.operations.find((it) => it.name === name);
  if (found !== undefined) return found.number;
  const suggestion = closestMatch(
    name,
    registry.operations.map((it) => it.name),
  );
  throw new InputError(
    `unknown operation ${JSON.stringify(name)}${suggestion === undefined ? "" : ` (did you mean ${suggestion}?)`}`,
    "Write NOUN.VERB, such as pay.transfer.",
  );
}

/** L-18: the operations that a proposal can disable. */
export function disableableOperations(): readonly string[] {
  return registry.operations.filter((it) => it.alwaysAllowed !== true).map((it) => it.name);
}

function delegableOperations(name: string, via: "session" | "delegation"): readonly number[] {
  const ofNoun = registry.operations.filter((it) => it.name.startsWith(`${name}.`));
  const named =
    ofNoun.length > 0 ? ofNoun : registry.operations.filter((it) => it.number === operationNamed(name));
  const allowed = named.filter(({ by = DEFAULT_VIA }) => by.includes(via));
  if (allowed.length === 0) {
    throw new InputError(
      `a ${via} cannot cover ${name}`,
      "Leave it out, and send it with your own key.",
      "NOT_PERMITTED",
    );
  }
  return allowed.map((it) => it.number);
}

export async function buildScope(
  client: TaskClient,
  input: ScopeInput,
  via: "session" | "delegation",
): Promise<Scope> {
  const { operations, objects, limits = [], validFor } = input;
  const max = await client.parameter("sessionMax");
  if (client.timeUntil(validFor) > max) {
    throw new InputError(
      `${durationToText(client.timeUntil(validFor))} is too long`,
      `This network allows at most ${durationToText(max)}.`,
    );
  }
  // The longest period stays below the limit, in case this clock is ahead of the validators' clocks.
  const longest = Duration.of(max - PARAMETERS.skew.max);
  return {
    ops: [
      ...new Set(operations.flatMap((it) => it.split(",")).flatMap((it) => delegableOperations(it, via))),
    ],
    objects,
    limits: limits.map(({ currency, amount }) => ({ currency, left: amount })),
    until: client.after(client.timeUntil(validFor) > longest ? longest : validFor),
  };
}

export async function describeScope(
  client: TaskClient,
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
