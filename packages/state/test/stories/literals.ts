/**
 * Parses the values in a story's cells, converts them using a schema, and compares them with actual values.
 */
import { isRejection, type Schema, validate } from "@touchmark/core";

/** A story is malformed. A mismatch between expected and actual results is returned instead of thrown. */
export class StoryError extends Error {
  constructor(file: string, line: number, message: string) {
    super(`${file}:${line}: ${message}`);
  }
}

/** Throws a StoryError for the current file and line. */
export type Fail = (message: string) => never;

/**
 * A word (`70`, `+7 d`, `Mia`), a list (`[a, b]`) or a record (`{name=value}`), which may start with a
 * variant name.
 */
export type Literal =
  | { readonly is: "one"; readonly text: string }
  | { readonly is: "list"; readonly items: readonly Literal[] }
  | { readonly is: "fields"; readonly kind: string | undefined; readonly fields: LiteralFields };
export type LiteralFields = ReadonlyMap<string, Literal>;

const OPENING = "([{";
const CLOSING = ")]}";

/** For each character, whether it is outside all brackets and quotes. */
function topLevelMask(text: string, fail: Fail): readonly boolean[] {
  const inside: string[] = [];
  let isQuoted = false;
  const mask = text.split("").map((character) => {
    const isTopLevel = !isQuoted && inside.length === 0;
    if (character === '"') isQuoted = !isQuoted;
    else if (!isQuoted && OPENING.includes(character)) inside.push(character);
    else if (!isQuoted && CLOSING.includes(character)) {
      const opened = inside.pop();
      if (opened === undefined || OPENING.indexOf(opened) !== CLOSING.indexOf(character))
        fail(`unmatched "${character}" in: ${text}`);
    }
    return isTopLevel;
  });
  if (isQuoted || inside.length > 0) fail(`unclosed ${isQuoted ? '"' : inside.at(-1)} in: ${text}`);
  return mask;
}

/** Splits at separators outside brackets and quotes. Blank text has no parts. */
export function splitTopLevel(text: string, separator: string, fail: Fail): readonly string[] {
  if (text.trim() === "") return [];
  const topLevel = topLevelMask(text, fail);
  const parts = [""];
  for (const [i, character] of text.split("").entries()) {
    if (character === separator && topLevel[i] === true) parts.push("");
    else parts.push((parts.pop() ?? "") + character);
  }
  return parts.map((it) => it.trim());
}

/** Splits text into the part before the first `name=`, and the fields. */
export function headAndFields(
  text: string,
  fail: Fail,
): { readonly head: string; readonly fields: LiteralFields } {
  const topLevel = topLevelMask(text, fail);
  const starts = [...text.matchAll(/(?<=^|\s)([A-Za-z]\w*)=/g)].filter((it) => topLevel[it.index] === true);
  const fields = new Map<string, Literal>();
  for (const [i, { 0: found, 1: name = "", index }] of starts.entries()) {
    if (fields.has(name)) fail(`duplicate field "${name}" in: ${text}`);
    const value = text.slice(index + found.length, starts[i + 1]?.index).trim();
    if (value === "") fail(`"${name}" has no value: ${text}`);
    fields.set(name, parseLiteral(value, fail));
  }
  return { head: text.slice(0, starts[0]?.index ?? text.length).trim(), fields };
}

export function parseLiteral(text: string, fail: Fail): Literal {
  const inner = text.slice(1, -1);
  if (text.startsWith("[") && text.endsWith("]"))
    return { is: "list", items: splitTopLevel(inner, ",", fail).map((it) => parseLiteral(it, fail)) };
  if (!text.startsWith("{") || !text.endsWith("}")) return { is: "one", text };
  const { head, fields } = headAndFields(inner, fail);
  if (/\s/.test(head)) fail(`invalid variant name "${head}"`);
  return { is: "fields", kind: head === "" ? undefined : head, fields };
}

/** The possible values of a word, most likely first. For example, `Mia` is a string or a participant's id. */
export type Readings = (text: string, fail: Fail) => readonly unknown[];

interface Word {
  readonly text: string;
  readonly readings: readonly unknown[];
}

/** Builds a value using one reading of each word, and records the words by their paths. */
class Attempt {
  readonly words = new Map<string, Word>();
  private readonly readings: Readings;
  private readonly chosen: ReadonlyMap<string, number>;
  private readonly fail: Fail;

  constructor(readings: Readings, chosen: ReadonlyMap<string, number>, fail: Fail) {
    this.readings = readings;
    this.chosen = chosen;
    this.fail = fail;
  }

  valueOf(literal: Literal, path: string): unknown {
    if (literal.is === "list") return literal.items.map((it, i) => this.valueOf(it, `${path}[${i}]`));
    if (literal.is === "fields") {
      const fields = [...literal.fields].map(([name, it]) => [name, this.valueOf(it, `${path}.${name}`)]);
      return { ...(literal.kind === undefined ? {} : { kind: literal.kind }), ...Object.fromEntries(fields) };
    }
    const readings = this.readings(literal.text, this.fail);
    this.words.set(path, { text: literal.text, readings });
    return readings[this.chosen.get(path) ?? 0];
  }
}

const REJECTION_REASONS: Readonly<Record<string, string>> = {
  CODEC_TYPE: "wrong type or unknown name",
  CODEC_RANGE: "out of range or not an allowed value",
  CODEC_LENGTH: "wrong length",
  CODEC_UNKNOWN_KIND: "unknown variant",
};

/**
 * Converts a literal to the schema's type. A word can have several readings, so whenever the schema rejects a
 * path, the next reading of the word at that path is tried.
 */
export function readAs<T>(schema: Schema<T>, literal: Literal, readings: Readings, fail: Fail): T {
  const chosen = new Map<string, number>();
  let reason: string | undefined;
  for (;;) {
    const attempt = new Attempt(readings, chosen, fail);
    const value = validate(schema, attempt.valueOf(literal, ""));
    if (!isRejection(value)) return value;
    const path = String(value.data["path"] ?? "");
    const name = path.replace(/^\./, "");
    const word = attempt.words.get(path);
    if (value.code === "CODEC_UNKNOWN_FIELD") fail(`unknown field "${name}"`);
    if (word === undefined && value.code === "CODEC_TYPE") fail(`"${name}" is missing`);
    if (value.code !== "CODEC_TYPE") reason ??= REJECTION_REASONS[value.code] ?? value.code;
    const next = (chosen.get(path) ?? 0) + 1;
    if (word === undefined || next >= word.readings.length) {
      const shown = word === undefined ? "given" : `"${word.text}"`;
      fail(`invalid value ${shown} for "${name}": ${reason ?? REJECTION_REASONS["CODEC_TYPE"]}`);
    }
    chosen.set(path, next);
  }
}

function isSame(a: unknown, b: unknown): boolean {
  const areBytes = a instanceof Uint8Array && b instanceof Uint8Array;
  return areBytes ? Buffer.compare(a, b) === 0 : a === b;
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !(value instanceof Uint8Array);
}

/** Whether the actual value matches the literal. For records, only the listed fields are compared. */
export function matchesLiteral(literal: Literal, actual: unknown, readings: Readings, fail: Fail): boolean {
  if (literal.is === "one") return readings(literal.text, fail).some((it) => isSame(it, actual));
  if (literal.is === "list") {
    const { items } = literal;
    if (!Array.isArray(actual) || actual.length !== items.length) return false;
    return items.every((it, i) => matchesLiteral(it, actual[i], readings, fail));
  }
  if (!isRecord(actual) || (literal.kind !== undefined && actual["kind"] !== literal.kind)) return false;
  return firstMismatch(literal.fields, actual, readings, fail) === undefined;
}

/** The name of the first field that does not match. A field that does not exist is a StoryError. */
export function firstMismatch(
  fields: LiteralFields,
  actual: Readonly<Record<string, unknown>>,
  readings: Readings,
  fail: Fail,
): string | undefined {
  for (const [name, literal] of fields) {
    if (!Object.hasOwn(actual, name))
      fail(`unknown field "${name}", expected one of ${Object.keys(actual).join(", ")}`);
    if (!matchesLiteral(literal, actual[name], readings, fail)) return name;
  }
  return undefined;
}
