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

/** With `stopAt`, the story ends before the first line that contains that text. */
export function load(file: string, stopAt?: string): Story {
  const lines = readStoryText(file).split("\n");
  const end = stopAt === undefined ? lines.length : lines.findIndex((it) => it.includes(stopAt));
  if (end < 0) throw new Error(`${file} does not contain ${stopAt}`);
  return parseStory(file, lines.slice(0, end).join("\n"));
}
