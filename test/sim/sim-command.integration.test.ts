import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "csv-parse/sync";
import { expect, test } from "vitest";
import { scratchDirectory, scratchFile } from "../support/devnet.ts";
import { sim } from "./run-sim.ts";

const ROOT = join(import.meta.dirname, "../..");
/** Nearly every seed exposes a short quorum. This seed gives a short run, which is quick to shrink. */
const SHORT_SEARCH = ["--validators", "4", "--from", "10", "--seeds", "20", "--jobs", "1"];
const LATE_ORDER = `import { RULES } from "@touchmark/consensus";
export const rules = { ...RULES, order: { ...RULES.order, timestampsBelow: (_, f) => 2 * f } };`;

const CALIBRATION = JSON.parse(
  readFileSync(join(ROOT, "packages/simulator/native/calibration.json"), "utf8"),
);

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
    [
      ["compare", "--validators", "4"],
      "must be an experiment file, or an example: five-regions, loaded-regions, one-host.",
    ],
    [["compare", "a/experiment.json", "--out", "a"], "would overwrite a/experiment.json"],
    [
      ["compare", "capacity", "--costs", scratchFile("costs.json", '{"host":"","cores":2,"costs":{}}')],
      'at "costs.sign"',
    ],
    [
      [
        "compare",
        "capacity",
        "--costs",
        scratchFile("costs.json", JSON.stringify({ ...CALIBRATION, cores: 0 })),
      ],
      'at "cores"',
    ],
  ];
  for (const [args, message] of wrong) {
    const { status, stdout, stderr } = sim(...args);
    expect(stderr).toContain(message);
    expect(stdout).toBe("");
    expect(status).toBe(2);
  }
});

test("a fork with another order formula passes after the exclusion that its error suggests", () => {
  const steps = "validators 4\nbyzantine 1 running past-timestamps\nexpect recovery with 1 more heights\n";
  const scenario = scratchFile("a.scenario", steps);
  const failed = sim("--protocol", scratchFile("fork.ts", LATE_ORDER), "--scenario", scenario);
  const [exclusion = ""] = /export const simulation = .*"deterministic-order".*/.exec(failed.stderr) ?? [];
  expect(failed.status).toBe(1);
  const fork = scratchFile("fork.ts", `${LATE_ORDER}\n${exclusion}`);
  expect(sim("--protocol", fork, "--scenario", scenario).status).toBe(0);
});

test("sim compare measures named forks with several seeds, and its summary follows from its runs", () => {
  const out = scratchDirectory();
  const fiveRegions = JSON.parse(
    readFileSync(join(ROOT, "packages/simulator/experiments/five-regions.json"), "utf8"),
  );
  const protocols = {
    touchmark: "touchmark",
    tendermint: "tendermint",
    late: scratchFile("late.ts", LATE_ORDER),
    "<pbft>": "leader-ordered",
  };
  const experiment = { ...fiveRegions, protocols, validators: [4], pairs: 6, seeds: 2 };
  expect(sim("compare", scratchFile("a.json", JSON.stringify(experiment)), "--out", out).status).toBe(0);
  const read = (name: string) => readFileSync(join(out, name), "utf8");
  const table = (name: string) => parse<Record<string, string>>(read(name), { columns: true });
  const [summary, runs] = [table("summary.csv"), table("runs.csv")];
  expect([summary.length, runs.length]).toEqual([8, 16]);
  const unfair = summary.filter((it) => Number(it["unfair_percent"]) > 0).map((it) => it["protocol"]);
  expect(unfair).toContain("<pbft>");
  expect(unfair).not.toContain("touchmark");
  const [first = 0, second = 0] = runs.map((it) => Number(it["bytes_per_tx"]));
  const high = (first + second) / 2 + (12.706 * Math.abs(first - second)) / 2;
  expect(first).not.toBe(second);
  expect(Number(summary[0]?.["bytes_per_tx_high"])).toBeCloseTo(high, 0);
  // Tendermint pauses only when the crashed validator's turn comes.
  for (const it of runs.filter((run) => run["leader"] === "honest"))
    expect(Number(it["recovery_ms"])).toBeGreaterThan(500);
  expect(read("recovery-ms-five-regions-honest-leader.svg")).toMatch(/^<svg.*>late<.*>&lt;pbft&gt;</s);
  expect(read("report.html")).not.toContain("NaN");

  // The chart has the latency under both leaders, the traffic under an honest one, and the swaps under attack.
  const panels = read("cost-and-gain.svg").split("<svg").slice(2);
  const plotted = (panel = "") => Number(/&lt;pbft&gt;: ([\d,.]+) at 4/.exec(panel)?.[1]?.replace(",", ""));
  const [honest, byzantine] = summary.filter((it) => it["protocol"] === "<pbft>");
  const expected = [
    honest?.["latency_mean_ms"],
    byzantine?.["latency_mean_ms"],
    honest?.["messages_per_tx"],
    honest?.["bytes_per_tx"],
    byzantine?.["unfair_percent"],
    byzantine?.["swapped_percent"],
  ].map((it) => expect.closeTo(Number(it), -0.5));
  expect(panels.map(plotted)).toEqual(expected);

  // A fork does not inherit Touchmark's assumptions.
  expect(read("report.html")).toMatch(/<h3>late<\/h3><ul><li>Not stated/);
  expect(read("report.html")).toMatch(/<h3>tendermint<\/h3>.*No pipelining/);
  expect(read("report.html")).toMatch(/<h3>&lt;pbft&gt;<\/h3>.*same pipelining/);
});

test("the researcher's page gives a plot, and the experiment in the output repeats every file", () => {
  const page = readFileSync(join(ROOT, "docs/start/researcher.md"), "utf8");
  const example = JSON.parse(/```json\n(.*?)```/s.exec(page)?.[1] ?? "");
  const protocols = { ...example.protocols, late: "./late.ts" };
  const directory = scratchDirectory();
  const path = (...names: readonly string[]) => join(directory, ...names);
  const filesIn = (out: string) =>
    Object.fromEntries(readdirSync(path(out)).map((it) => [it, readFileSync(path(out, it), "utf8")]));
  writeFileSync(path("late.ts"), LATE_ORDER);
  writeFileSync(
    path("a.json"),
    JSON.stringify({ ...example, protocols, validators: [4], pairs: 6, seeds: 2 }),
  );

  const { status, stdout } = sim("compare", path("a.json"), "--out", path("first"), "--jobs", "2");
  expect(status).toBe(0);
  const first = filesIn("first");
  const copy = JSON.parse(first["experiment.json"] ?? "");
  expect(Object.keys(first)).toContain(/`([\w-]+\.svg)`/.exec(page)?.[1]);
  expect(copy).toMatchObject({ regions: example.regions, faults: example.faults, seeds: [1, 2] });
  expect(first["report.html"]).toContain(copy.code);
  expect(stdout).toContain(`compare ${path("first", "experiment.json")} --out ${path("first", "again")}`);
  for (const output of [stdout, first["report.html"]]) {
    expect(output).toContain("A pair is ordered unfairly if");
    expect(output).toContain("up to 145 ms apart");
    expect(output).toContain("over 3.48 s");
    expect(output).toContain("Clopper–Pearson");
    expect(output).toContain("Clients use only validators 1, 2,");
    expect(output).toContain("At 2,000 ms, validators 0, 3 are faulty");
  }

  const again = sim("compare", path("first", "experiment.json"), "--out", path("again"), "--jobs", "1");
  expect(again).toMatchObject({ status: 0, stderr: "" });
  expect(filesIn("again")).toEqual(first);

  writeFileSync(path("late.ts"), `${LATE_ORDER}\n// Changed.`);
  writeFileSync(
    path("b.json"),
    JSON.stringify({
      ...example,
      protocols,
      validators: [4],
      pairs: 1,
      faults: [],
      seeds: 1,
      code: copy.code,
    }),
  );
  expect(sim("compare", path("b.json"), "--out", path("changed")).stderr).toContain(
    "The results may differ.",
  );
});

test("sim compare capacity names the limit of slow hosts, and states the model's error in every result", () => {
  const calibration = structuredClone(CALIBRATION);
  calibration.costs.executeTransfer = 2e6;
  calibration.peaks = [{ validators: 4, rate: 10, cpuMicros: 4_000 }];
  const [costs, out] = [scratchFile("costs.json", JSON.stringify(calibration)), scratchDirectory()];
  const { status, stdout } = sim("compare", "capacity", "--validators", "4", "--costs", costs, "--out", out);
  expect(status).toBe(0);
  const files = ["csv", "svg"].map((it) => readFileSync(join(out, `capacity.${it}`), "utf8"));
  for (const text of [stdout, ...files]) {
    expect(text).toContain("overestimates the throughput of 4 real validators");
    expect(text).toMatch(/five regions.*executor thread/);
    expect(text).toContain("touchmark");
  }
});
