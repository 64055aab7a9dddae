import { operationTexts } from "@touchmark/client/text";
import { type Id, idToText, toId } from "@touchmark/core";
import { catalog, hasColumns } from "@touchmark/state";
import type { Command } from "commander";
import { afterAll, beforeAll, expect, test } from "vitest";
import { EXIT } from "../src/index.ts";
import { commandPath } from "../src/terminal/flags.ts";
import { helpOf, parser } from "./support/parser.ts";
import { TestUser } from "./support/test-io.ts";

const user = new TestUser();
const UNREACHABLE_URL = "http://127.0.0.1:1";

beforeAll(async () => {
  await user.start();
  await user.run("key", "create", "mine", "--insecure-plain-keys");
});

afterAll(() => user.stop());

function terminalCommands(command: Command): readonly Command[] {
  return command.commands.length === 0 ? [command] : command.commands.flatMap(terminalCommands);
}

/** Building the command tree takes longer than parsing, so the tests of help and parsing share one. */
const program = await parser();
const ALL_COMMANDS = terminalCommands(program).filter((it) => it.name() !== "help");
/** These commands get their help from the node binary. */
const FORWARDED = [
  "node doctor",
  "node config",
  "node init",
  "node start",
  "node signer",
  "node hsm",
  "node recover",
  "node verify",
  "node repair",
  "node migrate",
  "node rollback",
  "node backup",
  "node restore",
  "node secret",
  "node snapshot",
  "node debug",
  "node audit order",
].map((it) => `touchmark ${it}`);
const LOCAL_COMMANDS = ALL_COMMANDS.filter((it) => !FORWARDED.includes(commandPath(it)));

function wordsOf(command: Command): readonly string[] {
  return commandPath(command).split(" ").slice(1);
}

/** Splits a command line into words, up to a redirection, a pipe or a comment. */
function argumentsOf(line: string): readonly string[] {
  const words = line.match(/(?:[^\s"']|"[^"]*"|'[^']*')+/g) ?? [];
  const end = words.findIndex((it) => /^[>|#]/.test(it));
  return words.slice(1, end < 0 ? undefined : end).map((it) => it.replaceAll(/^["']|["']$/g, ""));
}

test("every command's help ends with examples of that command, which parse", async () => {
  expect(LOCAL_COMMANDS.length).toBeGreaterThan(200);
  for (const command of LOCAL_COMMANDS) {
    const out = helpOf(command);
    expect(out).toContain(`Example:\n  ${commandPath(command)}`);
    for (const line of out.slice(out.indexOf("Example:")).match(/^ {2}touchmark .*/gm) ?? [])
      await expect(program.parseAsync(argumentsOf(line), { from: "user" }), line).resolves.toBeDefined();
  }
});

test("every command accepts -y", () => {
  expect(
    ALL_COMMANDS.filter((it) => !it.options.some(({ short }) => short === "-y")).map(commandPath),
  ).toEqual([]);
});

test("every flag for a deadline accepts a date", () => {
  const isPeriodOnly = /^--(?:due|expires|ends|closes|valid|deadline) <duration>/;
  expect(
    ALL_COMMANDS.filter((it) => it.options.some(({ flags }) => isPeriodOnly.test(flags))).map(commandPath),
  ).toEqual([]);
});

test("no command redefines a global flag", () => {
  const globalFlags = program.options.map((it) => it.long).filter((it) => it !== "--version");
  const result = LOCAL_COMMANDS.flatMap((command) =>
    command.options
      .filter((it) => globalFlags.includes(it.long))
      .map((it) => `${commandPath(command)} ${it.long}`),
  );
  expect(result).toEqual([]);
});

test("every command suggests a correction for a mistyped flag", async () => {
  for (const command of LOCAL_COMMANDS) {
    const flags = command.options.flatMap((it) => (it.long != null && it.long.length > 5 ? [it.long] : []));
    const args = command.registeredArguments.map(() => "bash");
    for (const flag of flags.slice(0, 1)) {
      const parsing = program.parseAsync([...wordsOf(command), ...args, `${flag}x`], { from: "user" });
      await expect(parsing, commandPath(command)).rejects.toThrow(/Did you mean (?:one of )?--/);
    }
  }
});

test("every noun suggests a correction for a mistyped verb", async () => {
  // These are also commands by themselves, so an unknown word after them is an extra argument.
  const exempt = ["devnet", "gateway"];
  for (const noun of program.commands.filter((it) => it.commands.length > 0 && !exempt.includes(it.name()))) {
    const verb = noun.commands[0]?.name() ?? "";
    const { code, err } = await user.run(noun.name(), `${verb}x`);
    expect({ noun: noun.name(), code }).toEqual({ noun: noun.name(), code: EXIT.usage });
    expect(err).toContain(`Did you mean ${verb}?`);
    expect((await user.run(noun.name())).err).toContain(verb);
  }
});

function idOf(kind: string): string {
  const bytes = new Uint8Array(20).fill(7);
  return idToText(kind as "acct", toId("acct", bytes) as Id<"acct">);
}

/** Expands the abbreviated ids and digests in a help sample. */
function expandSample(sample: string): string {
  return sample
    .replaceAll(/([a-z]{3,4})1…/g, (_, kind: string) => idOf(kind))
    .replaceAll(/9f86d081…(?:\((\d+) bytes\))?/g, (_, count: string | undefined) =>
      "ab".repeat(Number(count ?? 32)),
    );
}

/** The read-only commands that contact a node. */
const QUERIES = [
  ...[
    "chain status",
    "chain block",
    "chain block 1",
    "chain validators",
    "chain peers",
    "chain clocks",
    "chain top",
    "chain events",
    "chain proof get EUR",
  ],
  ...[
    "pay balance mine",
    "participant show mine",
    "participant reputation mine",
    "pay currency show EUR",
    `chain tx get ${"ab".repeat(32)}`,
  ],
  ...catalog.entities
    .filter((it) => hasColumns(it) && program.commands.some((noun) => noun.name() === it.noun))
    .map(({ noun }) => `${noun} list`),
];

test("every query exits with 4 and advice when no node responds", async () => {
  for (const command of QUERIES) {
    const { code, out, err } = await user.run("--node", UNREACHABLE_URL, ...command.split(" "));
    // A task command needs a genesis before it contacts a node.
    const expected = ["governance proposal list", "channel list", "shipment list"].includes(command)
      ? EXIT.usage
      : EXIT.unreachable;
    expect({ command, code, out }).toEqual({ command, code: expected, out: "" });
    expect(err).toContain("touchmark devnet");
  }
});

test("every operation's example succeeds, and an operation exits with 4 without a node", async () => {
  const failures: string[] = [];
  for (const { name, fields } of operationTexts()) {
    const flags = fields.flatMap(({ name: field, sample, isOptional }) => {
      const flag = `--${field.replaceAll(/[A-Z]/g, (it) => `-${it.toLowerCase()}`)}`;
      return isOptional ? [] : [flag === "--channel" ? "--channel-id" : flag, expandSample(sample)];
    });
    if (name === "pay.transfer" || name === "seal.prove") {
      const { code, err } = await user.run(
        "--node",
        UNREACHABLE_URL,
        "chain",
        "op",
        ...name.split("."),
        ...flags,
      );
      if (code !== EXIT.unreachable) failures.push(`${name}: ${err}`);
    }
    const result = await user.run("chain", "op", ...name.split("."), ...flags);
    // Without a genesis, the unit of a recorded proof is unverified.
    const expected = name === "seal.prove" ? EXIT.notGenuine : EXIT.ok;
    if (result.code !== expected) failures.push(`${name}: ${result.err}`);
  }
  expect(failures).toEqual([]);
});

test("each top-level command loads all of its subcommands by itself", async () => {
  const pathsUnder = (root: Command, name: string) =>
    terminalCommands(root)
      .map(commandPath)
      .filter((it) => it.split(" ")[1] === name && !it.startsWith("touchmark chain op "))
      .toSorted();
  for (const name of program.commands.map((it) => it.name()))
    expect(pathsUnder(await parser(name), name), name).toEqual(pathsUnder(program, name));
});
