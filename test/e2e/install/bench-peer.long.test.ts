import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { bench } from "./support/bench.ts";

const hasGo = spawnSync("go", ["version"]).status === 0;

test.skipIf(!hasGo)("bench peer --with measures the working tree, both peers and a commit", async () => {
  const out = await bench("peer", "--with", "HEAD", "--tiny", "--runs", "1");
  expect(out).toContain("| Touchmark | Cosmos SDK | Bare CometBFT |");
  for (const row of [
    "Sustained",
    "99th",
    "Median at 100 per second, with 20 ms",
    "Median at 100 per second until",
    "Memory",
    "CPU time",
  ])
    expect(out).toMatch(new RegExp(`^\\| ${row}[^|]+(\\| \\d[^|]+){7}\\|`, "m"));

  // The Cosmos SDK's cells are empty.
  expect(out.match(/^\| Longest pause[^|]+\| \d[^|]+\| {2}\| \d[^|]+\| \d/gm)).toHaveLength(2);
  expect(out).toContain("Timeouts of Bare CometBFT: timeout_propose 3s");
});
