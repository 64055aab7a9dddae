/** Searches a short list, such as that of all tasks, by prefixes and with small typos. */
import { closestMatch } from "@touchmark/core";

/** One edit turns a shorter word into too many others. */
const TYPO_CHARACTERS_MIN = 4;

export function wordsOf(text: string): readonly string[] {
  return text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
}

function isTypoOf(typed: string, word: string): boolean {
  if (typed.length < TYPO_CHARACTERS_MIN) return false;
  const starts = [-1, 0, 1].map((it) => word.slice(0, typed.length + it));
  const swapped = (at: number) =>
    typed.slice(0, at) + typed.charAt(at + 1) + typed.charAt(at) + typed.slice(at + 2);
  return (
    closestMatch(typed, starts, 1) !== undefined || [...typed].some((_, at) => word.startsWith(swapped(at)))
  );
}

/** The items that match every word, best first. `textsOf` lists an item's most important text first. */
export function bestMatches<T>(
  items: readonly T[],
  query: string,
  textsOf: (item: T) => readonly string[],
  { acceptsTypos = true } = {},
): readonly T[] {
  const ranked = items.map((item) => ({ item, texts: textsOf(item).map(wordsOf), rank: 0 }));
  for (const typed of wordsOf(query)) {
    const isPrefixOf = (word: string) => word.startsWith(typed);
    const isKnown = ranked.some((it) => it.texts.flat().some(isPrefixOf));
    const matches = isKnown || !acceptsTypos ? isPrefixOf : (word: string) => isTypoOf(typed, word);
    for (const it of ranked) {
      const at = it.texts.findIndex((words) => words.some(matches));
      it.rank += at < 0 ? Number.POSITIVE_INFINITY : at;
    }
  }
  return ranked
    .filter((it) => Number.isFinite(it.rank))
    .sort((a, b) => a.rank - b.rank)
    .map((it) => it.item);
}

/** Whether the text is the whole name. A part's number also matches without its revision. */
export function isExactName(name: string | undefined, text: string): boolean {
  const whole = name?.toLowerCase();
  const typed = text.trim().toLowerCase();
  return typed !== "" && (whole === typed || whole?.startsWith(`${typed}@`) === true);
}

/** Moves the items with exactly this name or number to the front. */
export function exactFirst<T>(
  items: readonly T[],
  text: string,
  nameOf: (item: T) => string | undefined,
): readonly T[] {
  const rank = (item: T) => (isExactName(nameOf(item), text) ? 0 : 1);
  return items.toSorted((a, b) => rank(a) - rank(b));
}
