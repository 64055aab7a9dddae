import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";

test("pnpm mutants changes the code that both the tests and the simulator run", () => {
  const out = mkdtempSync(join(tmpdir(), "mutants-"));
  onTestFinished(() => rmSync(out, { recursive: true }));
  const sample = ["--files", "order/transaction-table.ts", "--count", "9", "--runs", "1"];
  const args = [join(import.meta.dirname, "main.ts"), ...sample, "--out", out, "transaction-table"];
  const output = execFileSync(process.execPath, args, { encoding: "utf8" });
  expect(output).toMatch(/The tests detected [1-9] of 9 mutants.*The search detected [1-9] of 9 mutants/s);
});
