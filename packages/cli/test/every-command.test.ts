import { type Id, idToText, LISTINGS, OPERATIONS, toId } from "@touchmark/client";
import type { Command } from "commander";
import { afterAll, beforeAll, expect, test } from "vitest";
import { pathOf } from "../src/help.ts";
import { EXIT } from "../src/index.ts";
import { createProgram } from "../src/program.ts";
import { TestUser } from "./support/test-io.ts";

const user = new TestUser();
const AWAY = "http://127.0.0.1:1";

beforeAll(async () => {
  await user.start();
  await user.run("key", "new", "mine", "--insecure-plain-keys");
});

afterAll(() => user.stop());

function leavesOf(command: Command): readonly Command[] {
  return command.commands.length === 0 ? [command] : command.commands.flatMap(leavesOf);
}

const io = {
  env: {},
  homeDirectory: "",
  isTerminal: false,
  nodeProgram: "",
  interrupted: new AbortController().signal,
};
const nobody = () => Promise.reject(new Error("nobody is asked here"));
const program = createProgram(
  [],
  { ...io, out: () => undefined, err: () => undefined, readInput: nobody, askHidden: nobody },
  { err: () => undefined, setExit: () => undefined },
);
const LEAVES = leavesOf(program).filter((it) => it.name() !== "help");
/** The node's own program says what they take. */
const HANDED_ON = [
  "init",
  "start",
  "signer",
  "recover",
  "verify",
  "rollback",
  "backup",
  "restore",
  "snapshot",
  "debug",
  "audit order",
].map((it) => `touchmark ${it}`);
const OWN = LEAVES.filter((it) => !HANDED_ON.includes(pathOf(it)));

function wordsOf(command: Command): readonly string[] {
  return pathOf(command).split(" ").slice(1);
}

test("N-90 the help of every command ends with an example of just that command", async () => {
  expect(OWN.length).toBeGreaterThan(200);
  for (const command of OWN) {
    const { code, out } = await user.run(...wordsOf(command), "--help");
    expect({ code, path: pathOf(command) }).toEqual({ code: EXIT.ok, path: pathOf(command) });
    expect(out).toContain(`Example:\n  ${pathOf(command)}`);
  }
});

test("N-90 no command has a flag of its own that already means something to all of them", () => {
  const everywhere = program.options.map((it) => it.long).filter((it) => it !== "--version");
  const taken = OWN.flatMap((command) =>
    command.options.filter((it) => everywhere.includes(it.long)).map((it) => `${pathOf(command)} ${it.long}`),
  );
  expect(taken).toEqual([]);
});

test("N-90 a flag that is mistyped is refused with a right one's name, by every command", async () => {
  for (const command of OWN) {
    const flags = command.options.flatMap((it) => (it.long != null && it.long.length > 5 ? [it.long] : []));
    const args = command.registeredArguments.map(() => "bash");
    for (const flag of flags.slice(0, 1)) {
      const { code, err } = await user.run(
        ...wordsOf(command),
        ...args,
        `${flag.slice(0, -1)}${flag.slice(-1)}x`,
      );
      expect({ path: pathOf(command), code }).toEqual({ path: pathOf(command), code: EXIT.usage });
      expect(err).toMatch(/Did you mean (?:one of )?--/);
    }
  }
});

test("N-90 a verb that is mistyped is refused with the right one's name, by every noun", async () => {
  for (const noun of program.commands.filter((it) => it.commands.length > 0)) {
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

/** A sample of the help with all of it that was left out. */
function whole(sample: string): string {
  return sample
    .replaceAll(/([a-z]{3,4})1…/g, (_, kind: string) => idOf(kind))
    .replaceAll(/9f86d081…(?:\((\d+) bytes\))?/g, (_, count: string | undefined) =>
      "ab".repeat(Number(count ?? 32)),
    );
}

/** Everything else that asks a node. */
const ASKING = [
  ...["status", "block", "block 1", "validators", "peers", "clocks", "events", "proof get EUR"],
  ...[
    "pay balance mine",
    "participant show mine",
    "participant reputation mine",
    "currency show EUR",
    `tx get ${"ab".repeat(32)}`,
  ],
  ...Object.keys(LISTINGS).map((noun) => `${noun} list`),
];

test("N-91 whatever asks a node ends with 4 where none answers, and says what to do", async () => {
  for (const command of ASKING) {
    const { code, out, err } = await user.run("--node", AWAY, ...command.split(" "));
    expect({ command, code, out }).toEqual({ command, code: EXIT.unreachable, out: "" });
    expect(err).toContain("touchmark devnet");
  }
});

test("N-92 the example of every operation is one: a node takes it, and without a node it ends with 4", async () => {
  const faults: string[] = [];
  for (const { name, fields } of OPERATIONS) {
    const flags = fields.flatMap(({ name: field, sample, isOptional }) => {
      const flag = `--${field.replaceAll(/[A-Z]/g, (it) => `-${it.toLowerCase()}`)}`;
      return isOptional ? [] : [flag, whole(sample)];
    });
    const { code, err } = await user.run("--node", AWAY, ...name.split("."), ...flags);
    if (code !== EXIT.unreachable) faults.push(`${name}: ${err}`);
    const taken = await user.run(...name.split("."), ...flags);
    if (taken.code !== EXIT.ok) faults.push(`${name}: ${taken.err}`);
  }
  expect(faults).toEqual([]);
});
