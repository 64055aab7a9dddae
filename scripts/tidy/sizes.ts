import { type Finding, isTest, isTypeScript, linesOf, type Tree } from "./tree.ts";

/** A longer source file usually holds more than one concept. */
export const LINES_MAX = 800;

export function checkSizes(tree: Tree): readonly Finding[] {
  return tree.flatMap(({ path, text }) => {
    if (!isTypeScript(path) || isTest(path)) return [];
    const lines = linesOf(text).length;
    if (lines <= LINES_MAX) return [];
    const message = `${lines} lines, the limit is ${LINES_MAX}: split the file by concept`;
    return [{ path, line: 1, rule: "sizes", message }];
  });
}
