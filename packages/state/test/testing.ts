/** `@touchmark/state/testing`, the story runner for the authors of custom modules. */
import { readFileSync } from "node:fs";
import { fileURLToPath, pathToFileURL } from "node:url";
import { type CustomModule, setCustomModules } from "@touchmark/engine";
import { manufacturingLedger } from "../src/ledger/ledger.ts";
import { parseStory } from "./stories/parse.ts";
import { playStory } from "./stories/run.ts";

/**
 * Runs a story file on an in-memory ledger with these modules. Throws at the first row whose result differs. See
 * docs/guide/story-tests.md.
 */
export function runStoryFile(file: string | URL, ...modules: readonly CustomModule[]): void {
  const url = file instanceof URL ? file : pathToFileURL(file);
  const read = (at: URL) => parseStory(fileURLToPath(at), readFileSync(at, "utf8"), { needsRules: false });
  setCustomModules(manufacturingLedger, modules);
  try {
    playStory(read(url), (name) => read(new URL(name, url)));
  } finally {
    setCustomModules(manufacturingLedger, []);
  }
}
