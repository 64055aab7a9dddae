import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, expect, test } from "vitest";
import { inProcessDevnet } from "../../support/devnet.ts";
import { parsePage } from "../../support/guides/page.ts";
import { readGuide, runGuide, runMarkdown } from "../../support/guides/run-page.ts";
import { linesWithLedgerWords } from "../../support/guides/vocabulary.ts";
import { OTHER_PAGES, PART_PAGES } from "./support/guide-groups.ts";

/** The tutorial runs last, so it also shows that no other page makes its names ambiguous. */
const PAGES = ["files.md", ...OTHER_PAGES, "tutorial.md"];

const devnet = await inProcessDevnet();

afterAll(() => devnet.stop());

test.each(PAGES)("the commands in %s succeed and print the output shown", async (page) => {
  const transcript = await runGuide(devnet, page);
  if (PART_PAGES.includes(page)) expect(linesWithLedgerWords(transcript)).toEqual([]);
});

test.each([
  ["a command fails", "```sh\ntouchmark participant show nobody\n```", "exit code"],
  ["a line is missing", "```sh\necho 'a b'\n```\n```text\na … c\n```", "lines that this output lacks"],
])("a page fails if %s", async (_, markdown, message) => {
  await expect(runMarkdown(devnet, markdown)).rejects.toThrow(message);
});

test("a Python program that follows the wire format makes a payment", async () => {
  const { trusted, devnet: settings } = devnet.actors;
  const program = join(import.meta.dirname, "support/pay.py");
  const args = [program, devnet.url, trusted.chainId, `${settings.accounts["ben"]}`, "125"];
  const payment = promisify(execFile)(process.env["TEST_PYTHON"] ?? "python3", args);
  payment.child.stdin?.end((await devnet.attempt("key export ada --secret")).out);
  expect(await devnet.run(`chain tx get ${(await payment).stdout}`)).toMatch(/^status +ok$.*^Verified/ms);
});

test("the tutorial has at most 20 commands, without inline JSON, hexadecimal or nanoseconds", () => {
  const commands = parsePage(readGuide("tutorial.md")).flatMap((it) => it.commands);
  expect(commands.length).toBeLessThanOrEqual(20);
  expect(commands.filter((it) => /[{[]|[0-9a-f]{12}/.test(it.source))).toEqual([]);
});
