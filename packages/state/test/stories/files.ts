import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { assert, must } from "@touchmark/core";
import { LEDGER_VERSION } from "@touchmark/engine";
import { parseStory, type Story } from "./parse.ts";

const PATHS = globSync("**/*.story", { cwd: import.meta.dirname });
const PATH_BY_NAME = new Map(PATHS.map((it) => [basename(it), it]));
assert(PATH_BY_NAME.size === PATHS.length, "no two stories have the same file name");

/** The file names of all stories, without their directories. */
export const STORIES: readonly string[] = [...PATH_BY_NAME.keys()].sort();

export function readStoryText(file: string): string {
  const path = join(import.meta.dirname, must(PATH_BY_NAME.get(file), `the story ${file}`));
  // A new chain starts at the release's ledger version, and can schedule only the next one.
  return readFileSync(path, "utf8").replaceAll("NEXT_VERSION", `${LEDGER_VERSION + 1}`);
}

const parsed = new Map<string, Story>();

/** With `stopAt`, the story ends before the first line that contains that text. */
export function load(file: string, stopAt?: string): Story {
  if (stopAt === undefined) {
    const story = parsed.get(file) ?? parseStory(file, readStoryText(file));
    parsed.set(file, story);
    return story;
  }
  const lines = readStoryText(file).split("\n");
  const end = lines.findIndex((it) => it.includes(stopAt));
  if (end < 0) throw new Error(`${file} does not contain ${stopAt}`);
  return parseStory(file, lines.slice(0, end).join("\n"));
}
