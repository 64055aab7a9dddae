import { type Finding, isTest, isTypeScript, linesOf, type Tree, type TreeFile } from "./tree.ts";

/**
 * A pattern that must not appear in some files. To allow one use, put `tidy-allow(name): reason` on the same line
 * or on the line above.
 */
interface BannedWord {
  readonly name: string;
  readonly pattern: RegExp;
  readonly advice: string;
  readonly appliesTo: (path: string) => boolean;
}

const LOCKFILE = "pnpm-lock.yaml";

/** The packages in which an unfinished or unchecked line can fork the chain. */
function isConsensusOrState(path: string): boolean {
  return /^packages\/(?:consensus|engine|state)\//.test(path) && isTypeScript(path);
}

function isTestCode(path: string): boolean {
  return isConsensusOrState(path) && isTest(path);
}

const LEAKS: readonly BannedWord[] = [
  {
    name: "registry-host",
    pattern: /\bregistry\.(?:npmjs|npmmirror|yarnpkg)\b|https?:\/\/registry\./i,
    advice: "remove the host, so that a clone installs from the user's own registry",
    appliesTo: (path) => path !== LOCKFILE,
  },
  {
    name: "registry-host",
    pattern: /\bregistry\.(?:npmjs|npmmirror|yarnpkg)\b|https?:\/\/|\btarball:/i,
    advice: "remove the URL; the lockfile must contain only package names and hashes",
    appliesTo: (path) => path === LOCKFILE,
  },
  {
    name: "machine-path",
    pattern: /(?<![\w.)}-])\/(?:work|root|home|Users|opt(?!\/touchmark)|tmp)\/|\b[A-Z]:(?:\\+|\/)Users\b/i,
    advice: "use a path relative to the repository root, or a temporary directory",
    appliesTo: () => true,
  },
  {
    name: "host-locale",
    pattern: /\.localeCompare\([^,()]*\)/,
    advice: 'pass the locale "en", so that every host builds the same release',
    appliesTo: (path) => path.startsWith("scripts/"),
  },
];

const UNFINISHED: readonly BannedWord[] = [
  {
    name: "mark",
    pattern: /\b(?:TODO|FIXME|XXX|HACK)\b/,
    advice: "finish the work or open an issue",
    appliesTo: isConsensusOrState,
  },
  {
    name: "stub",
    pattern: /\b(?:not implemented|unimplemented|for now|in a real (?:system|implementation))\b/i,
    advice: "implement the feature, or document what is missing",
    appliesTo: isConsensusOrState,
  },
  {
    name: "vague",
    pattern: /\b(?:placeholders?|simplified)\b/i,
    advice: "describe exactly what is left out",
    appliesTo: isConsensusOrState,
  },
];

const BYPASSES: readonly BannedWord[] = [
  {
    name: "type-suppression",
    pattern: /@ts-(?:ignore|expect-error|nocheck)|\bas (?:any|unknown as)\b/,
    advice: "use a type guard or a more accurate type",
    appliesTo: isConsensusOrState,
  },
  {
    name: "focus",
    // Matches calls, chained calls, options and computed member names.
    pattern:
      /\.(?:only|skip|todo|fails|skipIf|runIf)\s*[.(`<]|\b(?:only|skip|todo|fails)["']?\s*:(?!\s*false\b)|\[["'`](?:only|skip|todo|fails|skipIf|runIf)["'`]\]/,
    advice: "remove the modifier; focused and skipped tests hide failures",
    appliesTo: isTestCode,
  },
];

const BANNED_WORDS: readonly BannedWord[] = [...LEAKS, ...UNFINISHED, ...BYPASSES];

const ALLOWANCE = /tidy-allow\(([\w-]+)\): \w/g;

function allowancesOf(line: string | undefined): readonly string[] {
  return [...(line ?? "").matchAll(ALLOWANCE)].map((match) => match[1] ?? "");
}

function checkFile({ path, text }: TreeFile): readonly Finding[] {
  const words = BANNED_WORDS.filter((word) => word.appliesTo(path));
  const lines = linesOf(text);
  return lines.flatMap((line, at) => {
    const found = words.filter((word) => word.pattern.test(line));
    if (found.length === 0) return [];
    const allowed = [...allowancesOf(line), ...allowancesOf(lines[at - 1])];
    return found
      .filter((word) => !allowed.includes(word.name))
      .map((word) => ({ path, line: at + 1, rule: "words", message: `${word.name}: ${word.advice}` }));
  });
}

export function checkWords(tree: Tree): readonly Finding[] {
  return tree.flatMap(checkFile);
}
