import { posix } from "node:path";
import { type Finding, isPackageSource, type Tree } from "./tree.ts";

/** A reader should be able to scan a directory's names at once. */
const FILES_MAX = 35;

export function checkSizes(tree: Tree): readonly Finding[] {
  const sources = tree.map((it) => it.path).filter(isPackageSource);
  return [...Map.groupBy(sources, posix.dirname)].flatMap(([directory, [path = "", ...others]]) => {
    if (others.length < FILES_MAX) return [];
    const message = `${directory} has ${others.length + 1} files, the limit is ${FILES_MAX}: group them by concept`;
    return [{ path, line: 1, rule: "sizes", message }];
  });
}
