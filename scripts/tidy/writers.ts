/**
 * The engine derives the effects of an operation from what the writers of lots, units and marks report, and warnings
 * follow only the links that their writer has counted. A write from any other file would escape both.
 */
import { type Token, tokensOf } from "./tokens.ts";
import { type Finding, isTypeScript, type Tree, type TreeFile } from "./tree.ts";

const SHARED = "packages/state/src/shared";
const LEDGER_SOURCE = /^(?:packages\/state\/src|examples\/custom-module)\//;

/** The files in SHARED that may write each keyspace. */
export const WRITERS: ReadonlyMap<string, readonly string[]> = new Map([
  ["lots", ["stock/lot-writer.ts"]],
  ["units", ["digital-thread/unit-writer.ts"]],
  ["hiddenParts", ["digital-thread/unit-writer.ts"]],
  ["forwardLinks", ["warnings/links.ts"]],
  ["linkCounts", ["warnings/links.ts"]],
  ["recallMarks", ["warnings/marks.ts"]],
  ["recallMarkIndexes", ["warnings/marks.ts"]],
  ["recallCounts", ["warnings/marks.ts", "warnings/mark-copies.ts"]],
]);

/** Whether the name is in the first argument of `put` or `remove`. */
function isWritten(code: readonly Token[], at: number): boolean {
  let start = at;
  while (start > 0 && !["(", ",", ";"].includes(code[start]?.value ?? "")) start--;
  return code[start]?.value === "(" && ["put", "remove"].includes(code[start - 1]?.value ?? "");
}

/** A second name would hide a write from this check. */
function isRenamed(code: readonly Token[], at: number): boolean {
  const [before, after] = [code[at - 1]?.value, code[at + 1]?.value];
  return after === "as" || (before === "=" && after === ";");
}

function checkFile(file: TreeFile): readonly Finding[] {
  const { path } = file;
  const code = tokensOf(file).filter((token) => token.kind !== "comment");
  return code.flatMap(({ kind, value, line }, at) => {
    const writers = kind === "word" ? WRITERS.get(value) : undefined;
    if (writers === undefined || writers.some((it) => path === `${SHARED}/${it}`)) return [];
    if (!isWritten(code, at) && !isRenamed(code, at)) return [];
    const message = `only ${writers.join(" and ")} may write or rename ${value}: call a function from there`;
    return [{ path, line, rule: "writers", message }];
  });
}

export function checkWriters(tree: Tree): readonly Finding[] {
  return tree.filter(({ path }) => LEDGER_SOURCE.test(path) && isTypeScript(path)).flatMap(checkFile);
}
