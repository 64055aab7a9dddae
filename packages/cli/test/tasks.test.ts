/**
 * Checks every task's declaration. The stories in packages/tasks/test/stories run the examples, and
 * test/e2e/web/tasks.test.ts renders the forms.
 */
import { INBOX_ACTIONS } from "@touchmark/api";
import { shellQuote } from "@touchmark/client/text";
import { idToText, toId } from "@touchmark/core";
import { DOMAINS, findTask, loadAllTasks } from "@touchmark/importer/internal/catalog";
import { inboxSuggestions } from "@touchmark/tasks/internal/views";
import type { Command } from "commander";
import { expect, test } from "vitest";
import { shellComment, suggestedCommand } from "../src/session/suggestions.ts";
import { TOP_LEVEL_NAMES } from "../src/top-level.ts";
import { parser } from "./support/parser.ts";
import { TestUser } from "./support/test-io.ts";

const tasks = await loadAllTasks();
const HELP_LINES_MAX = 55;
const TOP_LEVEL_MAX = 25;

test("the help fits on one screen", async () => {
  const user = new TestUser();
  const lines = (await user.run("--help", "--all").finally(() => user.stop())).out.trimEnd().split("\n");
  expect(lines.length).toBeLessThanOrEqual(HELP_LINES_MAX);
  expect(lines.filter((it) => it.length > 80)).toEqual([]);
  expect(TOP_LEVEL_NAMES.length).toBeLessThanOrEqual(TOP_LEVEL_MAX);
});

test("every task has a unique name, under a top-level command that loads its domain", async () => {
  expect(new Set(tasks.map((it) => it.name)).size).toBe(tasks.length);
  for (const task of tasks) expect(await findTask(task.name), task.name).toBe(task);
  const prefixes = Object.values(DOMAINS).flatMap((it) => it.prefixes);
  expect(prefixes.filter((it) => !TOP_LEVEL_NAMES.includes(it))).toEqual([]);
});

test("no task uses a synonym of create, cancel or reject", () => {
  const synonyms = /\.(?:new|open|register|publish|issue|place|rescind|void|decline|abort)$/;
  // `unit ntag create` makes a simulated tag, so registering a real one needs another verb.
  expect(tasks.map((it) => it.name).filter((it) => synonyms.test(it))).toEqual(["unit.ntag.register"]);
});

test("every fix names a task or a command", async () => {
  const program = await parser();
  const child = (parent: Command | undefined, word: string) =>
    parent?.commands.find((it) => it.name() === word);
  const declared = tasks.flatMap((it) => Object.values(it.fixes ?? {}));
  const fixes = declared.map((it) => (typeof it === "string" ? it : it.task));
  expect(fixes.filter((it) => it.split(".").reduce(child, program) === undefined)).toEqual([]);
});

test("every inbox action suggests a command, which parses and names the record by a short id", async () => {
  const program = await parser();
  const record = idToText("ordr", toId("ordr", new Uint8Array(20)));
  const linesOf = async (action: (typeof INBOX_ACTIONS)[number]) =>
    await Promise.all((await inboxSuggestions({ action, record })).map(suggestedCommand));
  const failures: string[] = [];
  for (const action of INBOX_ACTIONS) {
    const lines = await linesOf(action);
    if (lines.length === 0) failures.push(`${action} suggests nothing`);
    for (const line of lines) {
      // Of several alternatives, such as pass|fail, the user picks one.
      const words = line.split(" ").map((it) => it.replace(/\|.*/, ""));
      await program.parseAsync(words, { from: "user" }).catch((error) => failures.push(`${line}: ${error}`));
    }
  }
  expect(failures).toEqual([]);
  expect(await linesOf("order.ship")).toEqual(["order ship ordr1qqqqqqqq"]);
});

test("a name that another participant chose cannot add a flag or a command to a suggestion", async () => {
  expect(shellQuote(String.raw`\'; id`)).toBe(String.raw`''\\''\''; id'`);
  expect(shellComment("by Müller $(id); `id` > x")).toBe("# by Müller id id  x");
  expect(await suggestedCommand({ task: "unit.accept", record: "--yes" })).toBe("unit accept UNIT");
});
