import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as channels from "@touchmark/tasks/channels";
import { tasksIn } from "@touchmark/tasks/internal";
import { expect, test } from "vitest";

test("the tests in this directory run the help example of every channel task", () => {
  const files = readdirSync(import.meta.dirname).filter((it) => it.endsWith(".test.ts"));
  const source = files.map((it) => readFileSync(join(import.meta.dirname, it), "utf8")).join("\n");
  const covered = [...source.matchAll(/runExample\(\s*(\w+),/g)].map(([, name]) => name);
  const others = Object.entries(channels).filter(([name]) => !covered.includes(name));
  expect(tasksIn(Object.fromEntries(others)).map((it) => it.name)).toEqual([]);
});
