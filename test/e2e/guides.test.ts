import { spawnSync } from "node:child_process";
import { globSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parsePage } from "./guides/page.ts";
import { GUIDES, LIFE_CYCLE_PAGES, testPages } from "./guides/suite.ts";

/** The tutorial runs last, so it also shows that no other page makes its names ambiguous. */
const PAGES = globSync(["files.md", "how-to/*.md", "tutorial.md"], { cwd: GUIDES })
  .filter((it) => !LIFE_CYCLE_PAGES.includes(it))
  .sort();

const { directory, home, runPage, url } = testPages(PAGES, 4);

test.each([
  ["a command fails", "```sh\ntouchmark participant show nobody\n```", "exit code"],
  ["a line is missing", "```sh\necho 'a b'\n```\n```text\na … c\n```", "lacks these lines"],
])("a page fails if %s", (_, markdown, message) => {
  const path = join(directory, "broken.md");
  writeFileSync(path, markdown);
  expect(runPage(path)).toEqual({ status: 1, transcript: expect.stringContaining(message) });
});

test("the Python program in other-languages.md makes a payment", () => {
  const page = readFileSync(join(GUIDES, "other-languages.md"), "utf8");
  const block = (language: string) =>
    new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\``, "ms").exec(page)?.[1] ?? "";
  const cwd = mkdtempSync(join(directory, "python-"));
  writeFileSync(join(cwd, "pay.py"), block("python"));
  const functions = 'touchmark() { "$NODE_BINARY" "$CLI" "$@"; }; python3() { "$PYTHON" "$@"; }';
  const env = {
    ...process.env,
    TOUCHMARK_HOME: home,
    TOUCHMARK_NODE: url(),
    NODE_BINARY: process.execPath,
    CLI: join(import.meta.dirname, "../../scripts/touchmark.ts"),
    // Debian installs the two packages for this interpreter.
    PYTHON: process.env["PYTHON"] ?? "/usr/bin/python3",
  };
  const script = `set -euo pipefail; ${functions}\n${block("bash")}`;
  const { stdout, stderr } = spawnSync("bash", ["-c", script], { cwd, env, encoding: "utf8" });
  expect(stdout, stderr).toMatch(/^status +ok$.*^Verified/ms);
});

test("the tutorial has at most 20 commands, without inline JSON, hexadecimal or nanoseconds", () => {
  const commands = parsePage(readFileSync(join(GUIDES, "tutorial.md"), "utf8")).flatMap((it) => it.commands);
  expect(commands.length).toBeLessThanOrEqual(20);
  expect(commands.filter((it) => /[{[]|[0-9a-f]{12}/.test(it.source))).toEqual([]);
});
