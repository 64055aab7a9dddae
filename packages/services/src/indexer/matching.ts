/** Matches typed words by prefix and with typos. Both databases evaluate the same regular expressions. */
import type { Condition, Dialect } from "./database.ts";
import { plainWords, withoutPlural } from "./terms.ts";

/** After a prefix, it ends the range of the texts with that prefix. */
export const LAST_CHARACTER = "\u{10ffff}";
/** Any further words of a search are ignored. */
const PATTERNS_MAX = 12;
/** A changed digit names another item, and so does a changed letter in a short code such as PLA. */
const MAY_HAVE_TYPO = /^\p{L}{4,24}$/u;

/** Numbers are separated from letters, so that "BRK100" finds "BRK-100". */
function tokensOf(text: string): readonly string[] {
  return plainWords(text).flatMap((it) => it.match(/\d+|\D+/g) ?? []);
}

/** The stored form of searchable text. A space precedes each word. */
export function searchText(...texts: readonly (string | undefined)[]): string {
  return ["", ...tokensOf([...new Set(texts)].join(" "))].join(" ");
}

/** Matches the word with one letter added, removed, replaced or swapped with the next. */
export function typoPattern(word: string): string | undefined {
  if (!MAY_HAVE_TYPO.test(word)) return undefined;
  const letters = [...word];
  const variants = letters.map((letter, at) => {
    const before = letters.slice(0, at).join("");
    const next = letters[at + 1] ?? "";
    const rest = letters.slice(at + 2).join("");
    return `${before}(?:[^ ]?${next}|[^ ]${letter}${next}|${next}${letter})${rest}`;
  });
  return `(?:${variants.join("|")})`;
}

export type Tolerance = "prefixes" | "typos";

/** A token with a typo can match in many ways. With several in one pattern, a mismatch takes exponential time. */
function splitBetweenTypos(tokens: readonly string[]): readonly (readonly string[])[] {
  const starts = [0, ...tokens.flatMap((it, at) => (MAY_HAVE_TYPO.test(it) ? at : [])).slice(1)];
  return starts.map((start, at) => tokens.slice(start, starts[at + 1]));
}

/** A string must match every pattern. Tokens have only letters and digits, so they need no escaping. */
export function patternsOf(typed: string, tolerance: Tolerance): readonly string[] {
  const patternOf = (token: string) => {
    if (/^\d/.test(token)) return ` 0*${token}`;
    const withTypo = tolerance === "typos" ? typoPattern(token) : undefined;
    return ` (?:${[...new Set([withTypo ?? token, withoutPlural(token)])].join("|")})`;
  };
  const words = typed.split(/\s+/).map(tokensOf);
  const phrases = tolerance === "typos" ? words.flatMap(splitBetweenTypos) : words;
  const patterns = phrases.map((it) => it.map(patternOf).join(""));
  return [...new Set(patterns)].filter((it) => it !== "").slice(0, PATTERNS_MAX);
}

export function allowsTypos(typed: string): boolean {
  return tokensOf(typed).some((it) => MAY_HAVE_TYPO.test(it));
}

export function matches(dialect: Dialect, expression: string, pattern: string): Condition {
  return [`(${expression}) ${dialect === "sqlite" ? "REGEXP" : "~"} ?`, pattern];
}
