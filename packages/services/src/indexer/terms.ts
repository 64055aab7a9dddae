/**
 * The node splits text into terms itself, and the database only finds the designs that have all of
 * some terms. Both databases therefore return the same results.
 */
import { createHash } from "node:crypto";
import { allOf, type Condition, type Dialect, insert, queryEach, type Sql } from "./database.ts";

const WORD_CHARACTERS_MAX = 40;
/** Scripts that do not separate words with spaces have one term per character. */
const WORD =
  /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}]|[[\p{L}\p{N}]--[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}]]+/gv;
const LABEL_HEX_DIGITS = 16;

/** The form in which names are compared. */
export function nameKey(name: string): string {
  return name.normalize("NFC").toLowerCase();
}

/** Maps an English noun and its regular plural to the same term. The term need not be a word. */
export function withoutPlural(word: string): string {
  if (word.length <= 3) return word;
  if (/[^aeiou]ies$/.test(word)) return `${word.slice(0, -3)}y`;
  if (/(?:ss|x|ch|sh)es$/.test(word)) return word.slice(0, -2);
  return /[^s]s$/.test(word) ? word.slice(0, -1) : word;
}

/** The words of a string, ignoring case, accents and punctuation. */
export function plainWords(text: string): readonly string[] {
  return text.normalize("NFKD").replaceAll(/\p{M}/gu, "").toLowerCase().match(WORD) ?? [];
}

/** The distinct words of a string, ignoring case, accents, punctuation and plurals. */
export function wordsOf(text: string): readonly string[] {
  const words = plainWords(text);
  return [...new Set(words.map((it) => withoutPlural(it).slice(0, WORD_CHARACTERS_MAX).toWellFormed()))];
}

export function titleTerm(word: string): string {
  return `title:${word}`;
}

/** A term for an exact value. The value is hashed, because it may contain any character. */
export function labelTerm(label: "tag" | "owner" | "policy" | "licence" | "format", value: string): string {
  return `${label}:${createHash("sha256").update(nameKey(value)).digest("hex").slice(0, LABEL_HEX_DIGITS)}`;
}

function toArray(terms: readonly string[]): string {
  return `{${terms.map((it) => `"${it}"`).join(",")}}`;
}

/** A list stands for any one of its terms. */
export type Term = string | readonly string[];

function ftsQuery(terms: readonly Term[]): string {
  const anyOf = (term: Term) => [term].flat().map((it) => `"${it}"`);
  return `(${terms.map((it) => `(${anyOf(it).join(" OR ")})`).join(" AND ")})`;
}

function arrayTest(terms: readonly Term[]): Condition {
  return allOf(terms.map((it) => ["terms && ?", toArray([it].flat())]));
}

/** A condition on `design_terms`: the design has all of `terms`, but not all of `unless`. */
export function hasTerms(dialect: Dialect, terms: readonly Term[], unless: readonly Term[] = []): Condition {
  if (dialect === "sqlite") {
    return [
      "design_terms MATCH ?",
      unless.length === 0 ? ftsQuery(terms) : `${ftsQuery(terms)} NOT ${ftsQuery(unless)}`,
    ];
  }
  const [excluded, ...parameters] = arrayTest(unless);
  return unless.length === 0
    ? arrayTest(terms)
    : allOf([arrayTest(terms), [`NOT (${excluded})`, ...parameters]]);
}

/** Replaces the terms of designs, given by their numbers. A design without terms is never found. */
export async function writeTerms(sql: Sql, terms: ReadonlyMap<number, readonly string[]>): Promise<void> {
  await queryEach(sql, "DELETE FROM design_terms WHERE rowid IN (?)", [...terms.keys()]);
  // FTS5 writes a new segment whenever a rowid is lower than the previous one.
  const rows = [...terms]
    .filter(([, it]) => it.length > 0)
    .sort(([a], [b]) => a - b)
    .map(([rowid, it]) => ({ rowid, terms: sql.dialect === "sqlite" ? it.join(" ") : toArray(it) }));
  await insert(sql, "design_terms", rows);
  const words = new Set([...terms.values()].flat().filter((it) => !it.includes(":")));
  await insert(
    sql,
    "design_words",
    Array.from(words, (word) => ({ word })),
    "ON CONFLICT DO NOTHING",
  );
}
