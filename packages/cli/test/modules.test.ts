import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readModulePackage } from "@touchmark/client/native";
import { bytesToHex, toJson } from "@touchmark/core";
import { customModuleEntry } from "@touchmark/state";
import { afterAll, beforeAll, expect, test } from "vitest";
import { NOTES_MODULE, writeModulePackage } from "../../../test/support/custom-module.ts";
import { genesisWith } from "../../../test/support/module-genesis.ts";
import { Channels } from "../src/session/channels.ts";
import { CHAIN_COMMANDS, readNewModules } from "../src/session/new-modules.ts";
import { group } from "../src/terminal/groups.ts";
import { objectOf } from "../src/terminal/output.ts";
import { parser } from "./support/parser.ts";
import { EXIT, TestUser } from "./support/test-io.ts";

const user = new TestUser();
beforeAll(() => user.start());
afterAll(() => user.stop());

const inChannel = (...words: readonly string[]) => user.run(...words, "--channel", "supply");

test("N-473 N-476 a channel's commands include its module, unless the module is missing or modified", async () => {
  const source = writeModulePackage();
  const entry = readModulePackage(source);
  expect((await user.run("channel", "module", "digest", source)).out).toContain(bytesToHex(entry.digest));
  const channel = join(user.directory, ".touchmark/channels/supply");
  new Channels(join(user.directory, ".touchmark")).put("supply", {
    nodes: [],
    genesis: objectOf(genesisWith(entry)),
  });
  expect((await inChannel("chain", "op", "list")).err).toMatch(/^MODULE_MISSING/);
  expect(
    (await inChannel("channel", "module", "install", writeModulePackage(`${NOTES_MODULE} `))).err,
  ).toMatch(/^MODULE_MISMATCH/);
  expect(await inChannel("channel", "module", "install", source)).toMatchObject({ code: EXIT.ok });
  expect((await inChannel("chain", "op", "note", "post", "--help")).out).toContain("--count <value>");
  expect((await user.run("chain", "op", "list")).out).not.toContain("note.post");
  const file = join(channel, "modules", readdirSync(join(channel, "modules"))[0] ?? "");
  // N-1022: no vote has started this module.
  const memos = NOTES_MODULE.replaceAll("note", "memo")
    .replaceAll("NOTE", "MEMO")
    .replaceAll("30000", "30100");
  expect(await inChannel("channel", "module", "install", writeModulePackage(memos, "memos"))).toMatchObject({
    code: EXIT.ok,
  });
  expect((await inChannel("chain", "op", "memo", "post")).err).toMatch(
    /unknown command.*chain status --channel supply/s,
  );
  // After a vote has started it, other code needs another version.
  const active = [entry, readModulePackage(writeModulePackage(memos, "memos"))];
  writeFileSync(
    join(channel, "modules.json"),
    JSON.stringify(active.map((it) => toJson(customModuleEntry, it))),
  );
  const installChanged = (version: string) =>
    inChannel("channel", "module", "install", writeModulePackage(`${memos} `, "memos", version));
  expect((await installChanged("1.0.0")).err).toMatch(/^MODULE_MISMATCH/);
  expect(await installChanged("1.0.1")).toMatchObject({ code: EXIT.ok });
  writeFileSync(file, `${readFileSync(file, "utf8")} `);
  expect((await inChannel("chain", "op", "list")).err).toMatch(/^MODULE_MISMATCH/);
});

test("N-476 a new channel's module cannot take a command or a flag of the CLI", async () => {
  const builtIn = [...group(await parser(), "chain").commands.map((it) => it.name()), "list"];
  expect(CHAIN_COMMANDS).toEqual(builtIn.toSorted());
  const read = (code: string) => readNewModules([writeModulePackage(code)]);
  expect(() => read(NOTES_MODULE.replaceAll(/\bnote\b/g, "proof"))).toThrow("the command proof");
  expect(() => read(NOTES_MODULE.replaceAll("count", "once"))).toThrow("the field once");
  expect(read(NOTES_MODULE)).toHaveLength(1);
});
