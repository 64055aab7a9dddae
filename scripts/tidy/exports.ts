/** Knip counts everything behind `export *` as used once a file imports the entry point as a namespace. */
import { type Finding, isPackageSource, isTypeScript, linesOf, type Tree } from "./tree.ts";

/** Types are exempt: the compiler needs to name those that an exported signature uses. */
const EXPORTED_VALUE = /^export (?:async |abstract )?(?:const|let|class|function\*?) (\w+)/;

function countFilesByWord(tree: Tree): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const { text } of tree)
    for (const word of new Set(text.match(/\w+/g))) counts.set(word, (counts.get(word) ?? 0) + 1);
  return counts;
}

/** Finds exported values whose name is in no other file. A guide or the list of a release's interfaces counts. */
export function checkExports(tree: Tree): readonly Finding[] {
  const counts = countFilesByWord(tree);
  return tree
    .filter(({ path }) => isPackageSource(path) && isTypeScript(path))
    .flatMap(({ path, text }) =>
      linesOf(text).flatMap((line, index) => {
        const name = EXPORTED_VALUE.exec(line)?.[1];
        if (name === undefined || counts.get(name) !== 1) return [];
        const message = `no other file uses ${name}. Delete it, or remove its \`export\`.`;
        return [{ path, line: index + 1, rule: "unused-export", message }];
      }),
    );
}
