/** Changes one place of the consensus source as Node loads it. No file on disk changes. */
import { registerHooks } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

export const CONSENSUS_SOURCE = join(import.meta.dirname, "../../packages/consensus/src");
/** Holds a mutant as JSON, for the threads and test processes that preload this file. */
export const MUTANT_VARIABLE = "TOUCHMARK_MUTANT";

export interface Mutant {
  /** Relative to `CONSENSUS_SOURCE`. */
  readonly file: string;
  readonly line: number;
  /** The offset of `original` in the file. */
  readonly start: number;
  readonly original: string;
  readonly replacement: string;
}

function applyMutant({ file, start, original, replacement }: Mutant): void {
  const target = pathToFileURL(join(CONSENSUS_SOURCE, file)).href;
  registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context);
      if (url !== target) return loaded;
      const source = `${loaded.source}`;
      return {
        ...loaded,
        source: source.slice(0, start) + replacement + source.slice(start + original.length),
      };
    },
  });
}

const inherited = process.env[MUTANT_VARIABLE];
if (inherited !== undefined) applyMutant(JSON.parse(inherited));
