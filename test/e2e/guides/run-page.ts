/**
 * Runs a guide in the current directory against the devnet in TOUCHMARK_HOME, and prints a transcript:
 * `node run-page.ts PAGE`. All commands share this process, which is much faster than one process each.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type * as Cli from "@touchmark/cli";
import { currentBundles, importBundle } from "../../../scripts/bundle-cache.ts";
import { missingLines, parsePage, type ShellCommand } from "../../support/guides/page.ts";
import { createSampleFiles } from "../../support/guides/sample-files.ts";

type Io = Cli.Io;

const { run }: typeof Cli = await importBundle(join(currentBundles(), "touchmark.mjs"));
const [page = ""] = process.argv.slice(2);
const env = { ...process.env };

/** Returns the exit code. Confirmations are answered with yes. */
async function execute({ words, input }: ShellCommand, out: Io["out"], err: Io["err"]): Promise<number> {
  const [program, ...args] = words;
  const [first = "", second = ""] = args;
  switch (program) {
    case "touchmark":
      // The devnet is already running.
      if (first === "devnet" && (second === "" || second.startsWith("-"))) return 0;
      createSampleFiles(page, args);
      return await run(args, {
        ...{ out, err, env, homeDirectory: process.cwd(), isTerminal: false },
        flush: () => Promise.resolve(undefined),
        readInput: () => Promise.resolve(Buffer.from(input)),
        promptHidden: () => Promise.resolve(undefined),
        confirm: () => Promise.resolve(true),
        nodeBinary: join(import.meta.dirname, "../../../scripts/touchmark-node.ts"),
        interrupted: new AbortController().signal,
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

/** Returns the text that a terminal would show. */
async function runCommand(command: ShellCommand): Promise<string> {
  let [shown, redirected] = ["", ""];
  const show = (text: string) => {
    shown += text;
  };
  const redirect = (text: string) => {
    redirected += text;
  };
  process.stdout.write(`$ ${command.source}\n`);
  const code = await execute(command, command.output === undefined ? show : redirect, show);
  if (command.output !== undefined) writeFileSync(command.output, redirected);
  process.stdout.write(shown);
  if ((code !== 0) !== command.mustFail) throw new Error(`exit code ${code}: ${command.source}`);
  return shown;
}

for (const { commands, expected } of parsePage(readFileSync(page, "utf8"))) {
  let output = "";
  for (const command of commands) output += await runCommand(command);
  const missing = missingLines(output, expected);
  if (missing.length > 0) throw new Error(`the output lacks these lines:\n${missing.join("\n")}`);
}
