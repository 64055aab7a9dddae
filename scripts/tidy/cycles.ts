/**
 * Reports import cycles between sibling directories in package source and `bench`, at every level. Type imports count.
 *
 * The files directly in `src` count as one directory. Entry points are exempt, because they import
 * everything. Below `src`, and in `bench`, a directory's own files may both use and be used by its subdirectories.
 */
import { posix } from "node:path";
import { importsOf } from "./imports.ts";
import { tokensOf } from "./tokens.ts";
import { type Finding, isPackageSource, isTypeScript, type Tree, type TreeFile } from "./tree.ts";

const ENTRY_POINT = /^packages\/[^/]+\/src\/(?:index|domains|manifests|internal|main|module-api)\.ts$/;
/** The number of path segments in `packages/NAME/src`. */
const SOURCE_ROOT_DEPTH = 3;

/** An import that crosses from one directory to a sibling. */
interface Edge {
  readonly from: string;
  readonly to: string;
  readonly path: string;
  readonly line: number;
}

/** The two directories at the level where the paths diverge, or undefined if they are not siblings. */
function siblingsOf(importer: string, imported: string): Pick<Edge, "from" | "to"> | undefined {
  const from = posix.dirname(importer).split("/");
  const to = posix.dirname(imported).split("/");
  let depth = 0;
  while (depth < from.length && from[depth] === to[depth]) depth++;
  const isNested = depth === from.length || depth === to.length;
  const isSourceRoot = isPackageSource(importer) && depth === SOURCE_ROOT_DEPTH;
  if (isNested && (!isSourceRoot || from.length === to.length)) return undefined;
  return { from: from.slice(0, depth + 1).join("/"), to: to.slice(0, depth + 1).join("/") };
}

function edgesOf(file: TreeFile): readonly Edge[] {
  const { path } = file;
  const isChecked = isPackageSource(path) || path.startsWith("bench/");
  if (!isChecked || !isTypeScript(path) || ENTRY_POINT.test(path)) return [];
  const code = tokensOf(file).filter((token) => token.kind !== "comment");
  return importsOf(code).flatMap(({ specifier, line }) => {
    if (specifier?.startsWith(".") !== true) return [];
    const siblings = siblingsOf(path, posix.join(posix.dirname(path), specifier));
    return siblings === undefined ? [] : [{ ...siblings, path, line }];
  });
}

/** The shortest chain of directories from `start` to `goal`, found by breadth-first search. */
function findPath(edges: readonly Edge[], start: string, goal: string): readonly string[] | undefined {
  const paths = new Map([[start, [start]]]);
  for (const [directory, path] of paths) {
    if (directory === goal) return path;
    for (const { from, to } of edges) {
      if (from === directory && !paths.has(to)) paths.set(to, [...path, to]);
    }
  }
  return undefined;
}

export function checkCycles(tree: Tree): readonly Finding[] {
  // One finding per pair of directories is enough to locate the cycle.
  const edges = [...new Map(tree.flatMap(edgesOf).map((edge) => [`${edge.from} ${edge.to}`, edge])).values()];
  return edges.flatMap(({ from, to, path, line }) => {
    const back = findPath(edges, to, from);
    if (back === undefined) return [];
    const cycle = [from, ...back].map((directory) => posix.basename(directory)).join(" → ");
    const message = `directories import each other (${cycle}): move the shared code to a lower layer`;
    return [{ path, line, rule: "cycles", message }];
  });
}
