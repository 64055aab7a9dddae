import { INBOX_ACTIONS, idToText, toId } from "@touchmark/client";
import type { Command } from "commander";
import { expect, test } from "vitest";
import { createProgram } from "../src/program.ts";
import { inboxCommands } from "../src/tasks/inbox.ts";

const ignore = () => undefined;
const noInput = () => Promise.reject(new Error("unexpected prompt"));

/** The real command tree, with actions that do nothing. */
function parser(): Command {
  const host = { env: {}, homeDirectory: "", isTerminal: false, nodeBinary: "" };
  const streams = { out: ignore, err: ignore, flush: () => Promise.resolve(undefined) };
  const input = { readInput: noInput, promptHidden: noInput, confirm: noInput };
  const io = { ...host, ...streams, ...input, interrupted: new AbortController().signal };
  const program = createProgram([], io, { err: ignore, setExit: ignore });
  const commands = [program];
  for (const command of commands) {
    commands.push(...command.commands);
    if (command.commands.length === 0) command.action(ignore);
  }
  return program;
}

test("N-212 every command that the inbox prints parses, and names the record by a short id", async () => {
  const program = parser();
  const record = idToText("ordr", toId("ordr", new Uint8Array(20)));
  const parse = (line: string) =>
    program.parseAsync([...line.split(" "), "--as", "mia"], { from: "user" }).then(
      () => [],
      (error: unknown) => [`${line}: ${error}`],
    );
  const failures: string[] = [];
  for (const action of INBOX_ACTIONS)
    for (const line of inboxCommands({ action, record })) failures.push(...(await parse(line)));
  expect(failures).toEqual([]);
  expect(inboxCommands({ action: "order.ship", record })).toEqual(["order ship ordr1qqqqqqqq"]);
  for (const wrong of ["order sail ID", "order ship", "order ship ID --by air"])
    expect(await parse(wrong)).toHaveLength(1);
});
