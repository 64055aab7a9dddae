import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { scratchDirectory, scratchFile } from "../support/devnet.ts";
import { sim } from "./run-sim.ts";

const ROOT = join(import.meta.dirname, "../..");
/** Nearly every seed exposes a short quorum. This seed gives a short run, which is quick to shrink. */
const SHORT_SEARCH = ["--validators", "4", "--from", "10", "--seeds", "20", "--jobs", "1"];

test("a search without a violation reports its totals", () => {
  const { status, stdout } = sim("--seeds", "2", "--jobs", "2", "--json");
  expect(JSON.parse(stdout)).toMatchObject({
    runs: 2,
    rareStates: { "snapshot adopted": expect.any(Number) },
  });
  expect(status).toBe(0);
});

test("a planted fault is reported with a scenario file, which fails only with that fault", () => {
  const [path, fault] = [
    join(scratchDirectory(), "found.scenario"),
    ["--planted-fault", "short-vote-quorum"],
  ];
  const run = sim(...fault, ...SHORT_SEARCH, "--out", path);
  expect(run.status).toBe(1);
  expect(run.stderr).toContain(`pnpm sim --scenario ${path} ${fault.join(" ")}`);
  expect(sim("--scenario", path, ...fault)).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/^violation: /),
  });
  expect(sim("--scenario", path).status).toBe(0);
});

test("a shipped scenario exposes the forking guide's changed rule", () => {
  const guide = readFileSync(join(ROOT, "docs/guide/forking-consensus.md"), "utf8");
  const fork = scratchFile("fork.ts", /```ts\n(.*?)```/s.exec(guide)?.[1] ?? "");
  const scenario = join(ROOT, "packages/simulator/scenarios/traces/b-unchained-votes.scenario");
  const run = sim("--protocol", fork, "--scenario", scenario);
  expect(run).toMatchObject({ status: 1, stderr: expect.stringContaining("violation: voting") });
});

test("a search finds a fork's short quorum, and no violation in the Tendermint example", () => {
  const fork = scratchFile(
    "fork.ts",
    `import { RULES } from "@touchmark/consensus";
export const rules = { ...RULES, agreement: { ...RULES.agreement, quorum: () => 2 } };`,
  );
  const found = sim("--protocol", fork, ...SHORT_SEARCH, "--out", join(scratchDirectory(), "found"));
  expect(found).toMatchObject({ status: 1, stderr: expect.stringMatching(/^violation: /) });
  const example = sim(
    "--protocol",
    join(ROOT, "examples/consensus-fork/src/index.ts"),
    "--seeds",
    "4",
    "--jobs",
    "1",
  );
  expect(example).toMatchObject({ status: 0, stdout: expect.stringContaining("No violation found.") });
});

test("an invalid argument exits with a usage error that suggests a fix", () => {
  const wrong: readonly (readonly [args: readonly string[], message: string])[] = [
    [["--sedes", "3"], "Did you mean --seeds?"],
    [["--validators", "32"], "--validators must be an integer from 1 to 31"],
    [["--trace"], "require --seed"],
    [
      ["--protocol", join(ROOT, "packages/simulator/native/flags.ts")],
      "must export rules, a function createReplica",
    ],
    [["compare", "--validators", "3"], '--validators must be an integer from 4 to 31, got "3".'],
    [
      ["compare", "capacity", "--costs", scratchFile("costs.json", '{"host":"","cores":2,"costs":{}}')],
      'at "costs.sign"',
    ],
  ];
  for (const [args, message] of wrong) {
    const { status, stdout, stderr } = sim(...args);
    expect(stderr).toContain(message);
    expect(stdout).toBe("");
    expect(status).toBe(2);
  }
});

test("sim compare measures every protocol on both networks under both leaders, and plots the results", () => {
  const out = join(scratchDirectory(), "report.html");
  const { status, stdout } = sim("compare", "--validators", "4", "--pairs", "12", "--json", "--out", out);
  expect(status).toBe(0);
  const rows = stdout
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));
  expect(rows.map((it) => it.pairs)).toEqual(Array.from({ length: 12 }, () => 12));
  const unfair = rows.filter((it) => it.unfair > 0).map((it) => it.protocol);
  expect(new Set(unfair)).toEqual(new Set(["leader-ordered", "tendermint"]));
  const page = readFileSync(out, "utf8");
  expect(page.match(/<figure>/g)?.length).toBe(10);
  expect(page).not.toContain("NaN");
});

test("sim compare capacity names the limit of slow hosts, and states the model's error in every result", () => {
  const calibration = JSON.parse(
    readFileSync(join(ROOT, "packages/simulator/native/calibration.json"), "utf8"),
  );
  calibration.costs.executeTransfer = 2e6;
  calibration.peaks = [{ validators: 4, rate: 10, cpuMicros: 4_000 }];
  const [costs, out] = [scratchFile("costs.json", JSON.stringify(calibration)), scratchDirectory()];
  const { status, stdout } = sim("compare", "capacity", "--validators", "4", "--costs", costs, "--out", out);
  expect(status).toBe(0);
  const files = ["csv", "svg"].map((it) => readFileSync(join(out, `capacity.${it}`), "utf8"));
  for (const text of [stdout, ...files]) {
    expect(text).toContain("overestimates the throughput of 4 real validators");
    expect(text).toMatch(/five regions.*executor thread/);
  }
});
