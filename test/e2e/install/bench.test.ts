import { execFile } from "node:child_process";
import { chmodSync, readFileSync } from "node:fs";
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

test("bench state builds a state, restarts a node on it and validates blocks", async () => {
  const lines = (await bench("state", "--tiny", "--json", "--runs", "1")).trimEnd().split("\n");
  const values = new Map(lines.map((line) => JSON.parse(line)).map((it) => [it.bench, it.value]));
  for (const name of ["memory", "restart", "validation", "validation.cold"])
    expect(values.get(`state.${name}`), name).toBeGreaterThan(0);
});

test("bench peer prints the figures of both programs, and the cost of a block", async () => {
  const line = { at100P50Ms: 1, at100P99Ms: 2, restP50Ms: 3, txPerS: 4_000, residentMb: 5 };
  const program = scratchFile("peer", `#!/bin/sh\necho '${JSON.stringify(line)}'\n`);
  chmodSync(program, 0o700);
  const args = [MAIN, "peer", "--program", program, "--tiny", "--runs", "1"];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, args);
  expect(stdout).toMatch(/^\| Sustained signed transfers per second \| [\d.,]+ \| 4,000 \| [\d.]+ \| ≥ 1 /m);
  expect(stdout).toMatch(/^\| Memory .* ≤ 1.45 × baseline: MISSED \|$/m);
  expect(stdout).toMatch(/^View changes in Touchmark's runs: \d+$/m);
  expect(stderr).toMatch(/^At peak load: \d+ blocks/m);
  for (const row of ["agree", "signature made", "signature verified", "synced write", "prepare"])
    expect(stderr).toMatch(new RegExp(`^  ${row} +\\d`, "m"));
});

test("bench plot writes JSON and SVG for five real validators and for simulated ones", async () => {
  const out = scratchDirectory();
  const tables = await bench("plot", "validators", "regions", "--tiny", "--out", out);
  expect(tables).toMatch(/^\| 5 \| \d/m);
  for (const part of ["validators", "regions"]) {
    expect(JSON.parse(readFileSync(join(out, `scale-${part}.json`), "utf8")).rows).toHaveLength(1);
    expect(readFileSync(join(out, `scale-${part}-latency.svg`), "utf8")).toContain("<circle");
  }
});

test("bench factory imports parts, then makes, ships, labels and recalls pieces", async () => {
  // A missed time target changes the exit code, and timings must not decide a test.
  const out = await bench("factory", "--tiny").catch(
    (it: { stdout: string; stderr: string }) => it.stdout + it.stderr,
  );
  expect(out).toMatch(/^import +500 parts/m);
  expect(out).toMatch(/^pieces +4,000 made in 4 batches, shipped on 40 pallets/m);
  expect(out).toMatch(/^passport +piece \S+ is verified$/m);
  expect(out).toMatch(/^recall +piece \S+ is recalled/m);
});
