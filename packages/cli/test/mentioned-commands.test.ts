import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";
import { expect, test } from "vitest";
import { parser } from "./support/parser.ts";

const ROOT = join(import.meta.dirname, "../../..");
const program = await parser();

function textsOf(...patterns: readonly string[]): readonly (readonly [path: string, text: string])[] {
  const paths = globSync(patterns, { cwd: ROOT, exclude: ["**/node_modules/**"] });
  return paths.map((it) => [it, readFileSync(join(ROOT, it), "utf8")]);
}

/** Whether the words name a command or a group. Words after a command that takes arguments are ignored. */
function exists([word, ...rest]: readonly string[], parent: Command = program): boolean {
  const child = parent.commands.find((it) => it.name() === word);
  if (child !== undefined) return exists(rest, child);
  return word === undefined || parent.commands.length === 0;
}

test("every command that a guide, an error or a help text mentions exists", () => {
  const texts = textsOf(
    "*.md",
    "{docs,deploy,examples}/**/*.{md,yaml,yml}",
    "packages/*/{src,native}/**/*.{ts,tsx}",
  );
  const unknown = texts.flatMap(([path, text]) =>
    [...text.matchAll(/(?:^|`|pnpm |\$ )touchmark((?: [a-z][a-z-]*(?![\w.=]))+)/gm)]
      .map(([, words = ""]) => words.trim())
      // These nouns belong to the examples, and the other words are labels in signed or stored data.
      .filter(
        (it) =>
          !/^(?:chain (?:op )?(?:loan|tool)|production mould|key$|store$|write buffer)/.test(it) &&
          !exists(it.split(" ")),
      )
      .map((it) => `${path}: ${it}`),
  );
  expect(texts.length).toBeGreaterThan(500);
  expect(unknown).toEqual([]);
  expect(exists(["order", "sail"])).toBe(false);
  expect(exists(["order", "ship", "hub"])).toBe(true);
});

test("every task or command that the SDK suggests exists", () => {
  const names = textsOf("packages/{tasks,importer,agent,cli,web}/src/**/*.{ts,tsx}").flatMap(([, text]) => [
    ...[...text.matchAll(/suggest\(\s*"([^"]+)"/g)].map(([, name = ""]) => name),
  ]);
  expect(names.length).toBeGreaterThan(20);
  expect(names.filter((it) => !exists(it.split(".")))).toEqual([]);
});

test("the SDK's tasks contain no command text outside their examples", () => {
  const found = textsOf("packages/{tasks,importer,agent}/src/**/*.ts").flatMap(([path, text]) =>
    text
      .replaceAll(/examples?: (?:\[[^\]]*\]|.*)|\/\*[\s\S]*?\*\/|\/\/.*/g, "")
      .split("\n")
      .filter((it) => /touchmark [a-z]|[\s`"(]--[a-z]/.test(it) && !it.includes("--as "))
      .map((it) => `${path}: ${it.trim()}`),
  );
  expect(found).toEqual([]);
});
