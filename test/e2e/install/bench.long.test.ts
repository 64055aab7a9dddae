/** The benchmarks that start a network of validators. */
import { chmodSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { scratchDirectory, scratchFile } from "../../support/devnet.ts";
import { bench } from "./support/bench.ts";

test("bench peer prints the figures of both programs, and the cost of a block", async () => {
  const line = { at100P50Ms: 1, at100P99Ms: 2, restP50Ms: 3, txPerS: 4_000, residentMb: 5 };
  const program = scratchFile("peer", `#!/bin/sh\necho '${JSON.stringify(line)}'\n`);
  chmodSync(program, 0o700);
  const { stdout, stderr } = await bench("peer", "--program", program, "--tiny", "--runs", "1");
  expect(stdout).toMatch(/^\| Sustained signed transfers per second \| [\d.,]+ \| 4,000 \| [\d.]+ \| ≥ 1 /m);
  expect(stdout).toMatch(/^\| Memory .* ≤ 1.45 × baseline: MISSED \|$/m);
  expect(stdout).toMatch(/^View changes in Touchmark's runs: \d+$/m);
  expect(stderr).toMatch(/^At peak load: \d+ blocks/m);
  for (const row of ["agree", "signature made", "signature verified", "synced write", "prepare"])
    expect(stderr).toMatch(new RegExp(`^  ${row} +\\d`, "m"));
});

test("bench plot writes JSON and SVG for five real validators and for simulated ones", async () => {
  const out = scratchDirectory();
  const { stdout: tables } = await bench("plot", "validators", "regions", "--tiny", "--out", out);
  expect(tables).toMatch(/^\| 5 \| \d/m);
  for (const part of ["validators", "regions"]) {
    expect(JSON.parse(readFileSync(join(out, `scale-${part}.json`), "utf8")).rows).toHaveLength(1);
    expect(readFileSync(join(out, `scale-${part}-latency.svg`), "utf8")).toContain("<circle");
  }
});
