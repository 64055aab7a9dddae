import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseStory, type Story } from "./parse.ts";

/** The file names of all stories. */
export const STORIES: readonly string[] = readdirSync(import.meta.dirname)
  .filter((it) => it.endsWith(".story"))
  .sort();

export function readStoryText(file: string): string {
  return readFileSync(join(import.meta.dirname, file), "utf8");
}

export function load(file: string): Story {
  return parseStory(file, readStoryText(file));
}
