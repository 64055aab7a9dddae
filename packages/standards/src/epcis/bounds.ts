/**
 * N-580: limits on the shape of a document. Contexts are copied into every event, and the event hash repeats a
 * name for every item of a list, so a small document could otherwise take gigabytes to process.
 */
import type { Json } from "@touchmark/client";
import { isJsonObject, valuesAt } from "./json.ts";
import { namespacesOf } from "./namespaces.ts";

const DEPTH_MAX = 32;
const VALUES_MAX = 100_000;
/** For a field name, and for a namespace. */
const NAME_CHARS_MAX = 256;
const CONTEXT_CHARS_MAX = 8_192;

function problemOf(value: Json, depth: number): string | undefined {
  if (depth > DEPTH_MAX) return `is nested more than ${DEPTH_MAX} levels deep`;
  // Serialising the event again would turn 1e999 into null.
  if (typeof value === "number" && !Number.isFinite(value)) return "has a number out of range";
  if (isJsonObject(value) && Object.keys(value).some((it) => it.length > NAME_CHARS_MAX))
    return `has a field name of more than ${NAME_CHARS_MAX} characters`;
  return undefined;
}

function contextProblemOf(value: Json): string | undefined {
  if (!isJsonObject(value) || !("@context" in value)) return undefined;
  if (JSON.stringify(valuesAt(value, "@context")).length > CONTEXT_CHARS_MAX)
    return `has a @context of more than ${CONTEXT_CHARS_MAX} characters`;
  const hasLongNamespace = [...namespacesOf(value).values()].some((it) => it.length > NAME_CHARS_MAX);
  return hasLongNamespace ? `has a namespace of more than ${NAME_CHARS_MAX} characters` : undefined;
}

export function boundsProblem(document: Json): string | undefined {
  const values = [{ value: document, depth: 0 }];
  // The loop also visits the values that it appends.
  for (const { value, depth } of values) {
    const problem = problemOf(value, depth);
    if (problem !== undefined) return `the document ${problem}`;
    for (const child of typeof value === "object" && value !== null ? Object.values(value) : [])
      if (values.push({ value: child, depth: depth + 1 }) > VALUES_MAX)
        return `the document has more than ${VALUES_MAX} values`;
  }
  const problem = values.map((it) => contextProblemOf(it.value)).find((it) => it !== undefined);
  return problem && `the document ${problem}`;
}
