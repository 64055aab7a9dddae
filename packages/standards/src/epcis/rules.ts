/** The building blocks of the EPCIS validator. */
import type { Json } from "@touchmark/core";
import { isUri, parseTimestamp } from "./formats.ts";
import { isJsonArray, isJsonObject, type JsonObject } from "./json.ts";
import { bareTerm, CBV, type Vocabulary } from "./vocabulary.ts";

/** Yields one sentence per problem. It is lazy, so a caller can stop after a few. */
export type Rule = (value: Json, path: string) => Iterable<string>;
export type Fields = Readonly<Record<string, Rule>>;

const QUOTED_CHARS_MAX = 80;

export function quote(value: Json): string {
  const text = JSON.stringify(value);
  return text.length > QUOTED_CHARS_MAX ? `${text.slice(0, QUOTED_CHARS_MAX)}…` : text;
}

export function expecting(expected: string, isValid: (value: Json) => boolean): Rule {
  return (value, path) => (isValid(value) ? [] : [`${path} must be ${expected}, but is ${quote(value)}`]);
}

export function stringThat(expected: string, isValid: (text: string) => boolean): Rule {
  return expecting(expected, (value) => typeof value === "string" && isValid(value));
}

export function oneOf(...choices: readonly string[]): Rule {
  return stringThat(choices.join(" or "), (text) => choices.includes(text));
}

export const string = stringThat("a string", () => true);
export const number = expecting("a number", (value) => typeof value === "number");
export const uri = stringThat("a URI", isUri);
export const timestamp = stringThat(
  "a timestamp such as 2027-01-31T12:00:00Z",
  (text) => parseTimestamp(text) !== undefined,
);

const CBV_URIS = /^(urn:epcglobal:cbv|https?:\/\/ns\.gs1\.org\/cbv\/)/;
const WEB_VOCABULARY_URIS = /^https?:\/\/(www\.)?gs1\.org\/voc\//;

/** JSON documents must write a standard term as a bare word. */
export function term(vocabulary: Vocabulary): Rule {
  const reserved = vocabulary.uriPrefix.startsWith(CBV) ? CBV_URIS : WEB_VOCABULARY_URIS;
  const isValid = (text: string) => vocabulary.terms.has(text) || (isUri(text) && !reserved.test(text));
  return (value, path) => {
    const bare = typeof value === "string" ? bareTerm(vocabulary, value) : value;
    const expected =
      bare === value ? `a standard ${vocabulary.noun} or a URI of your own` : `written as ${quote(bare)}`;
    return stringThat(expected, isValid)(value, path);
  };
}

interface ListOptions {
  readonly isNonEmpty?: boolean;
  /** Only for lists of strings. */
  readonly isUnique?: boolean;
}

export function list(item: Rule, { isNonEmpty = false, isUnique = false }: ListOptions = {}): Rule {
  return function* (value, path) {
    if (!isJsonArray(value)) return yield `${path} must be a list, but is ${quote(value)}`;
    if (isNonEmpty && value.length === 0) yield `${path} must not be empty`;
    if (isUnique && new Set(value).size < value.length) yield `${path} must not contain duplicates`;
    for (const [index, it] of value.entries()) yield* item(it, `${path}[${index}]`);
  };
}

export function oneOrMany(item: Rule): Rule {
  return (value, path) => (isJsonArray(value) ? list(item) : item)(value, path);
}

export interface ObjectOptions {
  readonly required?: readonly string[];
  /** Which fields are allowed besides the listed ones. The default is any. */
  readonly others?: "none" | "namespaced";
  /** Returns the end of a sentence if the combination of fields is invalid. */
  readonly check?: (value: JsonObject) => string | undefined;
}

function otherField(subject: string, name: string, others: ObjectOptions["others"]): readonly string[] {
  if (others === "none") return [`${subject} has the unknown field ${quote(name)}`];
  if (others === undefined || isUri(name)) return [];
  return [`${subject} has the field ${quote(name)}, which needs a namespace prefix, as in "example:name"`];
}

export function object(fields: Fields, { required = [], others, check }: ObjectOptions = {}): Rule {
  const rules = new Map(Object.entries(fields));
  return function* (value, path) {
    const [subject, prefix] = path === "" ? ["the document", ""] : [path, `${path}.`];
    if (!isJsonObject(value)) return yield `${subject} must be an object, but is ${quote(value)}`;
    for (const name of required) if (value[name] === undefined) yield `${subject} needs the field ${name}`;
    for (const [name, it] of Object.entries(value)) {
      const rule = rules.get(name);
      yield* rule === undefined ? otherField(subject, name, others) : rule(it, `${prefix}${name}`);
    }
    const problem = check?.(value);
    if (problem !== undefined) yield `${subject} ${problem}`;
  };
}
