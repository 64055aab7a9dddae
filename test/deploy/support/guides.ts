/** Takes commands from the guides and from the headers of the shipped files, so that the tests run what readers copy. */
import { readFileSync } from "node:fs";
import { join } from "node:path";

export const ROOT = join(import.meta.dirname, "../../..");

const FENCED_BLOCK = /^(?<indent> *)```.*\n(?<body>[^`]*)^ *```$/gm;
/** A header comment indents its commands and settings by three spaces. */
const HEADER_BLOCK = /^(?<body>(?:(?<indent># {3}).*\n)+)/gm;

function blocksOf(path: string): readonly string[] {
  const text = readFileSync(join(ROOT, path), "utf8");
  const blocks = [...text.matchAll(path.endsWith(".md") ? FENCED_BLOCK : HEADER_BLOCK)];
  return blocks.map(({ groups = {} }) => {
    const { indent = "", body = "" } = groups;
    return body.replaceAll(new RegExp(`^${indent}`, "gm"), "");
  });
}

function only(candidates: readonly string[], path: string, text: string): string {
  const [match, ...others] = new Set(candidates.filter((it) => it.includes(text)));
  if (match !== undefined && others.length === 0) return match;
  throw new Error(`${path} has ${match === undefined ? "no example" : "several examples"} with "${text}".`);
}

/** The code block that contains `text`. */
export function guideBlock(path: string, text: string): string {
  return only(blocksOf(path), path, text);
}

/** The command that contains `text`, without its comment, so that flags can follow it. */
export function guideCommand(path: string, text: string): string {
  const lines = blocksOf(path).flatMap((it) => it.replaceAll(/\\\n\s*/g, "").split("\n"));
  return only(lines, path, text).replace(/ +# .*/, "");
}
