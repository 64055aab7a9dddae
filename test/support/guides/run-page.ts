/** Runs the `sh` blocks of a guide in this process, and compares their output with its `text` blocks. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Io, run } from "@touchmark/cli";
import type { Actors } from "@touchmark/devnet";
import { expect } from "vitest";
import { realNodeHost } from "../../../packages/cli/test/support/test-io.ts";
import { scratchDirectory } from "../devnet.ts";
import { LOGGER_KEY, writeBreachReading } from "./logger.ts";
import { missingLines, parsePage, type ShellCommand } from "./page.ts";
import { createSampleFiles } from "./sample-files.ts";

const ROOT = join(import.meta.dirname, "../../..");

interface Shell {
  /** The directory of a running devnet. */
  readonly home: string;
  /** The working directory. The default is a new one. */
  readonly directory?: string;
  /** Needed by a page that reports a breach. */
  readonly actors?: Actors;
}

/** The state of one page's shell. */
interface Page {
  readonly name: string;
  readonly env: Record<string, string | undefined>;
}

/** `page` is relative to `docs/guide`. */
export function readGuide(page: string): string {
  return readFileSync(join(ROOT, "docs/guide", page), "utf8");
}

/** Runs a page of `docs/guide`, and returns the transcript. */
export function runGuide(shell: Shell, page: string): Promise<string> {
  return runMarkdown(shell, readGuide(page), page);
}

/**
 * Returns the transcript. Sample files with the same name have different contents under different values of `name`.
 * This changes the process's working directory while it runs, so calls must not overlap.
 */
export async function runMarkdown(shell: Shell, markdown: string, name = "page"): Promise<string> {
  const blocks = parsePage(markdown);
  if (blocks.length === 0) throw new Error(`${name} has no sh block`);
  const page = { name, env: { ...realNodeHost().env, TOUCHMARK_HOME: shell.home } };
  const previous = process.cwd();
  let transcript = "";
  process.chdir(shell.directory ?? scratchDirectory());
  try {
    for (const { commands, expected } of blocks) {
      let output = "";
      for (const command of commands) {
        const words = command.words.map((it) => fillPlaceholder(it, transcript));
        if (shell.actors) await writeBreachReading(shell.actors, words);
        const { code, shown } = await runCommand(page, { ...command, words });
        output += shown;
        transcript += `$ ${command.source}\n${shown}`;
        if ((code !== 0) !== command.mustFail)
          throw new Error(`exit code ${code} at the end of:\n${transcript}`);
      }
      expect(missingLines(output, expected), `lines that this output lacks:\n${transcript}`).toEqual([]);
    }
    return transcript;
  } finally {
    process.chdir(previous);
  }
}

/** An id's placeholder means the last such id that a command printed. */
function fillPlaceholder(word: string, transcript: string): string {
  if (word === "UNIT_ID") return transcript.match(/unit1\w{30,}/g)?.at(-1) ?? "";
  if (word === "LOT_ID") return transcript.match(/lot1\w{30,}/g)?.at(-1) ?? "";
  return word === "LOGGER_KEY" ? LOGGER_KEY : word;
}

/** Returns the exit code, and the text that a terminal would show. */
async function runCommand(page: Page, command: ShellCommand) {
  let [shown, redirected] = ["", ""];
  const show = (text: string) => {
    shown += text;
  };
  const redirect = (text: string) => {
    redirected += text;
  };
  const code = await execute(page, command, {
    out: command.output === undefined ? show : redirect,
    err: show,
  });
  if (command.output !== undefined) writeFileSync(command.output, redirected);
  return { code, shown };
}

/** Returns the exit code. Confirmations are answered with yes. */
async function execute(
  { name, env }: Page,
  { words, input }: ShellCommand,
  { out, err }: Pick<Io, "out" | "err">,
): Promise<number> {
  const [program, ...args] = words;
  const [first = "", second = ""] = args;
  switch (program) {
    case "touchmark":
      // The devnet is already running.
      if (first === "devnet" && (second === "" || second.startsWith("-"))) return 0;
      createSampleFiles(name, args);
      return await run(args, {
        ...realNodeHost(),
        ...{ out, err, env, homeDirectory: process.cwd(), isTerminal: false },
        flush: () => Promise.resolve(undefined),
        readInput: () => Promise.resolve(Buffer.from(input)),
        promptHidden: () => Promise.resolve(undefined),
        confirm: () => Promise.resolve(true),
      });
    case "cat":
      out(first === "" ? input : readFileSync(first, "utf8"));
      return 0;
    case "echo":
      out(`${args.join(" ")}\n`);
      return 0;
    case "cmp":
      return readFileSync(first).equals(readFileSync(second)) ? 0 : 1;
    case "export":
      env[first.slice(0, first.indexOf("="))] = first.slice(first.indexOf("=") + 1);
      return 0;
    case "sleep":
      await sleep(Number(first) * 1_000);
      return 0;
    default:
      throw new Error(`unsupported command ${program}`);
  }
}
