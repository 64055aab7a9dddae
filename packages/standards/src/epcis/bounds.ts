/**
 * Limits on the shape of a document. Contexts are copied into every event, and the event hash repeats a
 * name for every item of a list, so a small document could otherwise take gigabytes to process.
 */
import type { Json } from "@touchmark/core";
import { isJsonArray, isJsonObject, valuesAt } from "./json.ts";
import { namespacesOf } from "./namespaces.ts";

const DEPTH_MAX = 32;
const VALUES_MAX = 100_000;
/** For a field name, and for a namespace. */
const NAME_CHARS_MAX = 256;
const CONTEXT_CHARS_MAX = 8_192;
const COPIED_CONTEXT_CHARS_MAX = 1_000_000;
const EXPANDED_NAME_CHARS_MAX = 4_000_000;

interface Visit {
  readonly value: Json;
  /** The name of its field. The items of a list have the list's name. */
  readonly name: string;
  readonly depth: number;
}

function problemOf(value: Json, depth: number): string | undefined {
  if (depth > DEPTH_MAX) return `is nested more than ${DEPTH_MAX} levels deep`;
  // Serialising the event again would turn 1e999 into null.
  if (typeof value === "number" && !Number.isFinite(value)) return "has a number out of range";
  if (isJsonObject(value) && Object.keys(value).some((it) => it.length > NAME_CHARS_MAX)) {
    return `has a field name of more than ${NAME_CHARS_MAX} characters`;
  }
  return undefined;
}

function contextProblemOf(value: Json): string | undefined {
  if (!isJsonObject(value) || !("@context" in value)) return undefined;
  if (JSON.stringify(valuesAt(value, "@context")).length > CONTEXT_CHARS_MAX) {
    return `has a @context of more than ${CONTEXT_CHARS_MAX} characters`;
  }
  const hasLongNamespace = [...namespacesOf(value).values()].some((it) => it.length > NAME_CHARS_MAX);
  return hasLongNamespace ? `has a namespace of more than ${NAME_CHARS_MAX} characters` : undefined;
}

/** Any prefix may stand for the longest namespace. */
function namesProblemOf(values: readonly Visit[]): string | undefined {
  const longest = values
    .flatMap(({ value }) =>
      isJsonObject(value) && "@context" in value ? [...namespacesOf(value).values()] : [],
    )
    .reduce((max, it) => Math.max(max, it.length), 0);
  const chars = values.reduce((sum, { name }) => sum + name.length + (name.includes(":") ? longest : 0), 0);
  return chars > EXPANDED_NAME_CHARS_MAX
    ? `has more than ${EXPANDED_NAME_CHARS_MAX} characters of field names, counted with their namespaces`
    : undefined;
}

export function copiedContextProblem(document: Json, eventCount: number): string | undefined {
  const chars = JSON.stringify(valuesAt(document, "@context")).length;
  const eventsMax = Math.floor(COPIED_CONTEXT_CHARS_MAX / chars);
  return eventCount > eventsMax
    ? `the document has a @context of ${chars} characters, which allows at most ${eventsMax} events`
    : undefined;
}

export function boundsProblem(document: Json): string | undefined {
  const values: Visit[] = [{ value: document, name: "", depth: 0 }];
  // The loop also visits the values that it appends.
  for (const { value, name, depth } of values) {
    const problem = problemOf(value, depth);
    if (problem !== undefined) return `the document ${problem}`;

    for (const [key, child] of typeof value === "object" && value !== null ? Object.entries(value) : []) {
      values.push({ value: child, name: isJsonArray(value) ? name : key, depth: depth + 1 });
      if (values.length > VALUES_MAX) return `the document has more than ${VALUES_MAX} values`;
    }
  }

  const problem =
    values.map((it) => contextProblemOf(it.value)).find((it) => it !== undefined) ?? namesProblemOf(values);
  return problem && `the document ${problem}`;
}
