import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";

const EXAMPLE = join(import.meta.dirname, "../../../examples/name-registry");

const withoutHeights = (text: string) => text.replaceAll(/height \d+/g, "height N");

test("the example chain prints the output that its README shows, and leaves no files", async ({ signal }) => {
  const directory = mkdtempSync(join(tmpdir(), "example-chain-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const options = { env: { ...process.env, TMPDIR: directory }, signal };
  const { stdout } = await promisify(execFile)(process.execPath, [join(EXAMPLE, "src/main.ts")], options);

  const [, shown = ""] = /```text\n(.*?)```/s.exec(readFileSync(join(EXAMPLE, "README.md"), "utf8")) ?? [];
  expect(stdout).toContain("refused with NAME_RENTED");
  expect(withoutHeights(stdout)).toBe(withoutHeights(shown));
  expect(readdirSync(directory)).toEqual([]);
});
