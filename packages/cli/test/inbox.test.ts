import { INBOX_ACTIONS, idToText, toId } from "@touchmark/client";
import { inboxCommands } from "@touchmark/tasks/views";
import { expect, test } from "vitest";
import { parser } from "./support/parser.ts";

test("every command that the inbox prints parses, and names the record by a short id", async () => {
  const program = await parser();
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
