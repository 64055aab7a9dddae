import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { scratchDirectory, scratchFile } from "../../support/devnet.ts";

const MAIN = join(import.meta.dirname, "../../../bench/main.ts");

async function bench(...args: readonly string[]): Promise<string> {
  return (await promisify(execFile)(process.execPath, [MAIN, ...args])).stdout;
}

test("bench measures whole blocks, and reports, plots and compares the figures", async () => {
  const page = join(scratchDirectory(), "page.html");
  const out = await bench("block", "--tiny", "--json", "--html", page);
  const figures: { bench: string; value: number; baseline: number }[] = out
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));
  for (const name of ["block.one-core", "block.two-core", "envelope.64"]) {
    const figure = figures.find((it) => it.bench === name);
    expect(figure?.value, name).toBeGreaterThan(0);
    expect(figure?.baseline, name).toBeGreaterThan(0);
    expect(readFileSync(page, "utf8")).toContain(`>${name}<`);
  }
  const results = scratchFile("results.json", out);
  expect(await bench("compare", results, results)).toMatch(/^block\.one-core .* 0 %/m);
});
