/** Compiles all mutants into the code at once, each behind a switch, so that one process can test them all. */
import { registerHooks } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type ESTree, parseSync, Visitor } from "rolldown/utils";
import type { Mutant } from "./generate.ts";

export const CONSENSUS_SOURCE = pathToFileURL(join(import.meta.dirname, "../../packages/consensus/src/"));
export const SWITCHES_GLOBAL = "mutantSwitches";

/** Instrumented code calls these methods. A mutant's number is its index in the sample. */
export class Switches {
  active: readonly number[] = [];
  /** The mutants that could have changed this run. */
  reached: boolean[] = [];
  iterations = 0;
  iterationsMax = Number.POSITIVE_INFINITY;

  isActive(mutant: number): boolean {
    this.reached[mutant] = true;
    return this.active.includes(mutant);
  }

  condition(mutant: number, replacement: boolean, value: unknown): unknown {
    return Boolean(value) !== replacement && this.isActive(mutant) ? replacement : value;
  }

  iterate(): void {
    if (++this.iterations > this.iterationsMax) throw new Error("The run does not end.");
  }
}

/** Adds a switch for each of the file's mutants, and counts the iterations of every loop. */
export function instrument(file: string, source: string, mutants: readonly Mutant[]): string {
  const wrappers: (ESTree.Span & { before: string; after: string })[] = [];
  const count = ({ body: { start, end } }: { body: ESTree.Span }) =>
    wrappers.push({ start, end, before: `{ ${SWITCHES_GLOBAL}.iterate(); `, after: " }" });
  const loops = {
    ForStatement: count,
    ForOfStatement: count,
    WhileStatement: count,
    DoWhileStatement: count,
  };
  new Visitor(loops).visit(parseSync(file, source).program);
  for (const [number, it] of mutants.entries()) {
    const before =
      typeof it.replacement === "boolean"
        ? `${SWITCHES_GLOBAL}.condition(${number}, ${it.replacement}, `
        : `(${SWITCHES_GLOBAL}.isActive(${number}) ? ${it.replacement} : `;
    if (it.file === file) wrappers.push({ ...it, before, after: ")" });
  }
  const characters = source.split("");
  for (const { start, end, before, after } of wrappers.sort((a, b) => a.end - a.start - (b.end - b.start))) {
    characters[start] = before + characters[start];
    characters[end - 1] += after;
  }
  return characters.join("");
}

/** Instruments the consensus code that this thread loads from now on. No file on disk changes. */
export function installSwitches(mutants: readonly Mutant[]): Switches {
  const switches = new Switches();
  Reflect.set(globalThis, SWITCHES_GLOBAL, switches);
  registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context);
      if (!url.startsWith(CONSENSUS_SOURCE.href)) return loaded;
      const file = url.slice(CONSENSUS_SOURCE.href.length);
      return { ...loaded, source: instrument(file, `${loaded.source}`, mutants) };
    },
  });
  return switches;
}
