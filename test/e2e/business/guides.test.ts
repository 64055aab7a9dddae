import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, expect, test } from "vitest";
import { inProcessDevnet, scratchDirectory } from "../../support/devnet.ts";
import { parsePage } from "../../support/guides/page.ts";
import { readGuide, runGuide, runMarkdown } from "../../support/guides/run-page.ts";
import { OTHER_PAGES } from "./support/guide-groups.ts";

/** The tutorial runs last, so it also shows that no other page makes its names ambiguous. */
const PAGES = ["files.md", ...OTHER_PAGES, "tutorial.md"];

const devnet = await inProcessDevnet();

afterAll(() => devnet.stop());

test.each(PAGES)("the commands in %s succeed and print the output shown", async (page) => {
  await runGuide(devnet, page);
});

test.each([
  ["a command fails", "```sh\ntouchmark participant show nobody\n```", "exit code"],
  ["a line is missing", "```sh\necho 'a b'\n```\n```text\na … c\n```", "lacks these lines"],
])("a page fails if %s", async (_, markdown, message) => {
  await expect(runMarkdown(devnet, markdown)).rejects.toThrow(message);
});

test("the Python program in other-languages.md makes a payment", async () => {
  const page = readGuide("other-languages.md");
  const block = (language: string) =>
    new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\``, "ms").exec(page)?.[1] ?? "";
  const cwd = scratchDirectory();
  writeFileSync(join(cwd, "pay.py"), block("python"));
  const functions = 'touchmark() { "$NODE_BINARY" "$CLI" "$@"; }; python3() { "$PYTHON" "$@"; }';
  const env = {
    ...process.env,
    TOUCHMARK_HOME: devnet.home,
    TOUCHMARK_NODE: devnet.url,
    NODE_BINARY: process.execPath,
    CLI: join(import.meta.dirname, "../../../scripts/touchmark.ts"),
    // Debian installs the two packages for this interpreter.
    PYTHON: process.env["PYTHON"] ?? "/usr/bin/python3",
  };
  const script = `set -euo pipefail; ${functions}\n${block("bash")}`;
  const { stdout } = await promisify(execFile)("bash", ["-c", script], { cwd, env });
  expect(stdout).toMatch(/^status +ok$.*^Verified/ms);
});

test("the tutorial has at most 20 commands, without inline JSON, hexadecimal or nanoseconds", () => {
  const commands = parsePage(readGuide("tutorial.md")).flatMap((it) => it.commands);
  expect(commands.length).toBeLessThanOrEqual(20);
  expect(commands.filter((it) => /[{[]|[0-9a-f]{12}/.test(it.source))).toEqual([]);
});
