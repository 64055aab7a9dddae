import { posix } from "node:path";
import { type Finding, isPackageSource, isTest, isTypeScript, linesOf, type Tree } from "./tree.ts";

/** A longer source file usually holds more than one concept. */
export const LINES_MAX = 800;

/** A reader should be able to scan a directory's names at once. */
const FILES_MAX = 35;

function checkDirectories(tree: Tree): readonly Finding[] {
  const sources = tree.map((it) => it.path).filter(isPackageSource);
  return [...Map.groupBy(sources, posix.dirname)].flatMap(([directory, [path = "", ...others]]) => {
    if (others.length < FILES_MAX) return [];
    const message = `${directory} has ${others.length + 1} files, the limit is ${FILES_MAX}: group them by concept`;
    return [{ path, line: 1, rule: "sizes", message }];
  });
}

export function checkSizes(tree: Tree): readonly Finding[] {
  return [...checkLengths(tree), ...checkDirectories(tree)];
}

function checkLengths(tree: Tree): readonly Finding[] {
  return tree.flatMap(({ path, text }) => {
    if (!isTypeScript(path) || isTest(path)) return [];
    const lines = linesOf(text).length;
    if (lines <= LINES_MAX) return [];
    const message = `${lines} lines, the limit is ${LINES_MAX}: split the file by concept`;
    return [{ path, line: 1, rule: "sizes", message }];
  });
}
