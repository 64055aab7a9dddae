import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { scratchDirectory, scratchFile } from "../../support/devnet.ts";
import { bench, runBench } from "./support/bench.ts";

function isCommitted(): boolean {
  return spawnSync("git", ["diff", "--quiet", "HEAD", "--", ":/packages"]).status === 0;
}

test("bench measures whole blocks, and reports, plots and compares the figures", async () => {
  const page = join(scratchDirectory(), "page.html");
  const out = await bench("block", "--tiny", "--json", "--html", page);
  const figures: { bench: string; value: number; baseline: number }[] = out
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));
  const manufacturing = ["small.total", "small.stage.execute", "large.stage.tree", "large.op.seal.prove"];
  const transfers = ["block.one-core", "block.two-core", "envelope.64"];
  for (const name of [...transfers, ...manufacturing.map((it) => `block.manufacturing.${it}`)]) {
    const figure = figures.find((it) => it.bench === name);
    expect(figure?.value, name).toBeGreaterThan(0);
    expect(figure?.baseline, name).toBeGreaterThan(0);
    expect(readFileSync(page, "utf8")).toContain(`>${name}<`);
  }
  const results = scratchFile("results.json", out);
  expect(await bench("compare", results, results)).toMatch(/^block\.one-core .* 0 %/m);
});

test("bench block --quick prints the rates and the time per transaction, and omits the details", async () => {
  const out = await bench("block", "--quick", "--tiny");
  for (const name of ["one-core", "manufacturing.small.rate"]) {
    expect(out).toMatch(new RegExp(`^block\\.${name} +[\\d,.]+ tx/s `, "m"));
  }

  const stages = ["stage.execute", "manufacturing.small.stage.tree"];
  for (const name of [...stages, "executor.transfers.thread", "executor.manufacturing.process"]) {
    expect(out).toMatch(new RegExp(`^block\\.${name} +[\\d,.]+ µs/tx `, "m"));
  }
  expect(out).not.toMatch(/ ns |\.large\.|\.op\.|two-core/);
});

test.each([
  [
    "block",
    "block.no-verify",
    ["Preparing a chain of 200 accounts", "Blocks on one core, without verification"],
  ],
  [
    "block",
    "envelope.64",
    [
      "Preparing a chain of 200 accounts",
      "Signing blocks of 2 transactions",
      "Running 3 blocks on two cores",
    ],
  ],
  ["scale", "scale.validators-7", ["Simulating 4 validators", "Simulating 7 validators"]],
])("bench %s --only %s runs only the steps of that figure", async (suite, figure, steps) => {
  const { stdout, stderr } = await runBench([suite, "--tiny", "--json", "--runs", "1", "--only", figure]);
  const { bench: name, ratio } = JSON.parse(stdout);
  expect(name).toBe(figure);
  expect(ratio).toBeGreaterThan(0);

  // A slow host repeats lines, and adds some.
  const reported = new Set(stderr.match(/(?<=^\[\d+ s\] )(?!Still running)[^:\n]+/gm));
  expect([...reported]).toEqual(steps);
});

test("bench state builds a state, restarts a node on it and validates blocks", async () => {
  const lines = (await bench("state", "--tiny", "--json", "--runs", "1")).trimEnd().split("\n");
  const values = new Map(lines.map((line) => JSON.parse(line)).map((it) => [it.bench, it.value]));
  for (const name of ["memory", "restart", "validation", "validation.cold"])
    expect(values.get(`state.${name}`), name).toBeGreaterThan(0);
});

test("bench net --quick prints the headline figures, and the cost of a block", async () => {
  const { stdout, stderr } = await runBench(["net", "--quick", "--tiny"]);
  expect(stdout).toMatch(/^net\.four-validators +\d/m);
  expect(stdout).toMatch(/^net\.transfers\.cpu\.loop +[\d,.]+ µs\/tx/m);
  expect(stderr).toMatch(/^At peak load: \d+ blocks/m);
  for (const row of ["agree", "signature made", "signature verified", "synced write", "prepare"])
    expect(stderr).toMatch(new RegExp(`^  ${row} +\\d`, "m"));
});

test("bench overload follows every transfer until it is final or refused", async () => {
  const out = await bench("overload", "--tiny");
  expect(out).toMatch(/^overload\.per-cpu-second +\d/m);
  expect(out).toMatch(/^overload\.expired +0/m);
});

test("bench peer without Go says how to install it", async () => {
  await expect(runBench(["peer"], { PATH: scratchDirectory() })).rejects.toThrow(/Go is needed.*go\.dev/);
});

test("bench compare --with builds a commit, and measures it beside the working tree", async () => {
  const out = await bench("compare", "--with", "HEAD", "--only", "net", "--tiny");
  // Uncommitted changes may alter a format.
  expect(out).toMatch(isCommitted() ? /^One network/ : /^(One network|Two networks)/);
  for (const row of ["Large blocks, µs per transaction", "Small blocks, ms per block"])
    expect(out).toMatch(new RegExp(`^\\| ${row} \\| \\d.* \\| \\d.*\\d % \\| none \\| too few runs`, "m"));
});

// Uncommitted changes may alter a root.
test.runIf(isCommitted())("bench compare --with replays the same blocks in both builds", async () => {
  const out = await bench("compare", "--with", "HEAD", "--only", "block", "--tree-cache-mib", "0", "--tiny");
  expect(out).toMatch(/^Block validation on a state of 10,000 entries, with a tree cache of 0 MiB/);
  for (const row of ["transfers, executor thread", "manufacturing, whole process"]) {
    expect(out).toMatch(
      new RegExp(`^\\| ${row} \\| [1-9].* \\| [1-9].*\\d % \\| none \\| too few runs`, "m"),
    );
  }
  expect(out).toMatch(/^Both builds computed the same state root and receipts root for all \d+ blocks/m);
});

test("bench factory imports parts, then makes, ships, labels and recalls pieces", async () => {
  // A missed time target changes the exit code, and timings must not decide a test.
  const out = await bench("factory", "--tiny").catch(
    (it: { stdout: string; stderr: string }) => it.stdout + it.stderr,
  );
  expect(out).toMatch(/^import +100 parts/m);
  expect(out).toMatch(/^pieces +2,000 made in 2 batches, shipped on 20 pallets/m);
  expect(out).toMatch(/^passport +piece \S+ is verified$/m);
  expect(out).toMatch(/^recall +piece \S+ is recalled/m);
});

test("bench plot measures real validators, and writes JSON and SVG", async () => {
  const out = scratchDirectory();
  expect(await bench("plot", "validators", "--tiny", "--out", out)).toMatch(/^\| 1 \| \d/m);
  expect(JSON.parse(readFileSync(join(out, "scale-validators.json"), "utf8")).rows).toHaveLength(1);
  expect(readFileSync(join(out, "scale-validators-latency.svg"), "utf8")).toContain("<polyline");
});

test("bench calibrate prints the costs of the simulator's model", async () => {
  const { costs, peaks } = JSON.parse(await bench("calibrate", "--tiny"));
  expect(costs.verify).toBeGreaterThan(0);
  expect(peaks).toMatchObject([{ validators: 4 }]);
});

test("bench compare --separate runs one network of each build", async () => {
  const out = await bench("compare", "--with", "HEAD", "--only", "net", "--separate", "--tiny");
  expect(out).toMatch(/^Two networks/);
  expect(out).toMatch(/^\| Small blocks, ms per block \| \d/m);
});
