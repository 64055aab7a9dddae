import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { scratchDirectory, scratchFile } from "../../support/devnet.ts";
import { bench } from "./support/bench.ts";

test("bench measures whole blocks, and reports, plots and compares the figures", async () => {
  const page = join(scratchDirectory(), "page.html");
  const { stdout: out } = await bench("block", "--tiny", "--json", "--html", page);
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
  expect((await bench("compare", results, results)).stdout).toMatch(/^block\.one-core .* 0 %/m);
});

test("bench state builds a state, restarts a node on it and validates blocks", async () => {
  const lines = (await bench("state", "--tiny", "--json", "--runs", "1")).stdout.trimEnd().split("\n");
  const values = new Map(lines.map((line) => JSON.parse(line)).map((it) => [it.bench, it.value]));
  for (const name of ["memory", "restart", "validation", "validation.cold"])
    expect(values.get(`state.${name}`), name).toBeGreaterThan(0);
});
