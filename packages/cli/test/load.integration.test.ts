import { ChildProcess, execFile } from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { ApiError, ClientError } from "@touchmark/client";
import { afterAll, beforeAll, expect, test } from "vitest";
import { EXIT } from "../src/index.ts";
import { bottleneckOf } from "../src/load/bottleneck.ts";
import { htmlReport } from "../src/load/html-report.ts";
import { Latencies } from "../src/load/latencies.ts";
import { type RequestResult, runLoad } from "../src/load/load-run.ts";
import { Measurements } from "../src/load/measurements.ts";
import { parseMix } from "../src/load/payments.ts";
import { actionRows, missedTargets, stageRows } from "../src/load/report.ts";
import { Resources } from "../src/load/resources.ts";
import { dueTimeOf, requestCountOf, steadyStage } from "../src/load/schedule.ts";
import { readSettings } from "../src/load/settings.ts";
import { chooseIndex } from "../src/load/workload.ts";
import { UNREGISTERED_SEED } from "./support/stub-api.ts";
import { TestUser } from "./support/test-io.ts";

const user = new TestUser();
/** The port after the stub's may belong to another test. */
const AS = ["--as", "alice,bob", "--metrics", "none"] as const;
const LOAD = ["node", "load", ...AS, "--currency", "EUR", "--seconds", "1"] as const;
const EXAMPLE = readFileSync(join(import.meta.dirname, "../../../examples/load/manufacturing.yaml"), "utf8");

interface Plan {
  readonly rate: number | undefined;
  readonly concurrency: number;
  readonly ms: number;
  readonly stopped?: AbortSignal;
}

async function measure(
  { rate, concurrency, ms, stopped }: Plan,
  send: (seq: number) => Promise<RequestResult>,
) {
  const stages = [rate === undefined ? { ms, rates: undefined } : steadyStage(rate, ms)];
  const run = new Measurements(stages);
  const request = (seq: number) => ({ action: "pay", isRead: false, result: send(seq) });
  run.addSummary(await runLoad({ stages, concurrency }, request, run.record, stopped));
  return run;
}

/** A fake request that resolves after a fixed delay. */
function resolvesAfter(ms: number, result: string): () => Promise<string> {
  return () => new Promise((resolve) => setTimeout(resolve, ms, result));
}

beforeAll(async () => {
  await user.start();
  for (const name of ["alice", "bob"]) await user.run("key", "create", name, "--insecure-plain-keys");
});

afterAll(() => user.stop());

test("quantiles are accurate to about 1%", () => {
  const latencies = new Latencies();
  expect(latencies.quantile(0.5)).toBe(0);
  for (let ms = 1; ms <= 1_000; ms++) latencies.add(ms);
  for (const share of [0.01, 0.5, 0.9, 0.99]) {
    expect(latencies.quantile(share) / (1_000 * share)).toBeGreaterThanOrEqual(1);
    expect(latencies.quantile(share) / (1_000 * share)).toBeLessThan(1.02);
  }
  expect(latencies.quantile(1)).toBe(1_000);
  expect(latencies.render().at(-1)).toMatch(/<= 1000 ms {2}█+ \d+$/);
});

test("limits are checked against exact latencies, not histogram buckets", () => {
  const latencies = new Latencies([100, Number.POSITIVE_INFINITY]);
  for (let i = 0; i < 99; i++) latencies.add(99.9);
  latencies.add(200);
  expect(latencies.quantile(0.5)).toBeGreaterThan(100);
  expect([latencies.fractionAbove(100), latencies.fractionAbove(Number.POSITIVE_INFINITY)]).toEqual([
    0.01, 0,
  ]);
});

test("at a fixed rate, latency is measured from when a request was due", async () => {
  // Each request takes twice its interval, so the delay accumulates.
  const run = await measure({ rate: 100, concurrency: 1, ms: 200 }, resolvesAfter(20, "ok"));
  expect(run.completed).toBe(20);
  expect(run.delayed).toBeGreaterThan(10);
  expect(run.latencies.get("pay")?.quantile(1)).toBeGreaterThan(150);
});

test("a stalled network does not prolong the run, and unsent requests count as failed", async () => {
  const run = await measure({ rate: 100, concurrency: 1, ms: 50 }, resolvesAfter(400, "ok"));
  expect(run.results).toEqual(new Map(Object.entries({ ok: 1, NOT_SENT: 4 })));
  expect([run.completed, run.failedPercent]).toEqual([1, 80]);
  expect(stageRows(run)).toMatchObject([{ failed: 4 }]);
});

test("rejections are counted by code, and Retry-After is honoured without --rate", async () => {
  const busy = { code: "NODE_BUSY", status: 503, title: "busy", detail: undefined };
  const run = await measure({ rate: undefined, concurrency: 1, ms: 100 }, (seq) =>
    seq === 0 ? Promise.reject(new ApiError(busy, 200)) : Promise.resolve("ok"),
  );
  expect(run.results).toEqual(new Map([["NODE_BUSY", 1]]));
  // Rejections are excluded from the latencies.
  expect([run.completed, run.latencies.size]).toEqual([1, 0]);
  await expect(
    measure({ rate: 1, concurrency: 1, ms: 1_000 }, () => Promise.reject(new TypeError("ours"))),
  ).rejects.toThrow("ours");
});

test("a load test reports its results per action", async () => {
  const { code, out } = await user.run(
    ...LOAD,
    "--json",
    "--rate",
    "40",
    "--mix",
    "pay=3,hold,read",
    "--ops",
    "2",
  );
  expect(code).toBe(EXIT.ok);
  const report: unknown = JSON.parse(out);
  expect(report).toMatchObject({ completed: 40, succeeded: 40, results: { ok: 40 }, missed: [] });
  // Reads are faster than payments, so they are reported separately.
  for (const [action, count] of Object.entries({ pay: 24, hold: 8, read: 8 }))
    expect(report).toHaveProperty(`latencies.${action}.count`, count);
  const text = await user.run(...LOAD, "--concurrency", "2");
  expect(text.out).toMatch(/ok: \d+/);
  expect(text.out).toContain("█");
});

test("a missed target exits with 10", async () => {
  const load = ["node", "load", ...AS, "--currency", "FEW", "--seconds", "1", "--rate", "10"];
  const { code, out } = await user.run(...load, "--json");
  expect(code).toBe(EXIT.missed);
  expect(JSON.parse(out)).toMatchObject({
    results: { BAD_SIGNATURE: 10 },
    limitedBy: { kind: "refusals" },
    missed: ["100.00% of requests failed (limit 1%)", "no request succeeded"],
  });
});

test("the preflight catches a setup error before the test starts", async () => {
  const { code, out, err } = await user.run("node", "load", ...AS, "--currency", "NONE", "--seconds", "60");
  expect([code, out]).toEqual([EXIT.refused, ""]);
  expect(err).toContain("BAD_SIGNATURE");
  expect((await user.run("node", "load", ...AS, "--currency", "eur", "--seconds", "60")).code).toBe(
    EXIT.usage,
  );
});

test("keys without an account or a balance are skipped, and --as rejects a key without an account", async () => {
  const file = join(user.directory, "unregistered.txt");
  writeFileSync(file, UNREGISTERED_SEED);
  expect((await user.run("key", "import", "unregistered", file, "--insecure-plain-keys")).code).toBe(EXIT.ok);
  const { code, err } = await user.run("node", "load", "--currency", "USD");
  expect(code).toBe(EXIT.usage);
  expect(err).toContain("Keys with a balance in USD: none.");
  expect(err).toContain("Skipping key unregistered");
  const named = await user.run(...LOAD, "--as", "alice,unregistered");
  expect(named).toMatchObject({ code: EXIT.usage, out: "" });
  expect(named.err).toContain("unregistered");
});

/** Interrupts a load test at its first progress line, which shows that the preflight is over. */
async function interruptWhileRunning(...argv: readonly string[]) {
  const stop = new AbortController();
  const onErr = (text: string) => {
    if (text.includes(" failed")) stop.abort();
  };
  return await user.runIn({ interrupted: stop.signal, onErr }, ...argv);
}

test("an interrupted run prints a partial report and does not pass", async () => {
  const stop = new AbortController();
  const hangs = new Promise<never>((_, reject) => {
    stop.signal.addEventListener("abort", () => reject(new ClientError("ABORTED", "a node")));
  });
  const run = await measure({ rate: 100, concurrency: 2, ms: 60_000, stopped: stop.signal }, (seq) => {
    if (seq < 5) return Promise.resolve("ok");
    setTimeout(() => stop.abort());
    return hangs;
  });
  expect(run.results).toEqual(new Map([["ok", 5]]));

  const load = ["node", "load", ...AS, "--currency", "EUR", "--seconds", "60", "--rate", "10", "--json"];
  const { code, out } = await interruptWhileRunning(...load);
  expect(code).toBe(EXIT.missed);
  expect(JSON.parse(out)).toMatchObject({ missed: [expect.stringContaining("interrupted")] });
  const text = await interruptWhileRunning(...load.slice(0, -1));
  expect(text.out).toContain("MISSED: interrupted");
});

test("a Retry-After of one hour does not prolong the run", async () => {
  const busy = { code: "NODE_BUSY", status: 503, title: "busy", detail: undefined };
  const run = await measure({ rate: undefined, concurrency: 1, ms: 100 }, () =>
    Promise.reject(new ApiError(busy, 3_600_000)),
  );
  expect(run.completed).toBe(1);
});

test("a timed-out request counts as failed and its latency is recorded", async () => {
  const run = await measure({ rate: 10, concurrency: 1, ms: 100 }, resolvesAfter(50, "RECEIVED"));
  expect(run.failedPercent).toBe(100);
  expect(run.latencies.get("pay")?.quantile(1)).toBeGreaterThan(45);
});

test("the mix is interleaved, and every key performs every action through every node", () => {
  expect(parseMix("pay=2,read=2,hold")).toEqual(["pay", "read", "hold", "pay", "read"]);
  for (const actions of [1, 2, 3, 10]) {
    for (const keys of [2, 3, 4, 8]) {
      for (const nodes of [1, 2, 4]) {
        const combinations = new Set<string>();
        for (let seq = 0; seq < 30 * actions * keys * nodes; seq++)
          combinations.add([seq % actions, chooseIndex(seq, 0, keys), chooseIndex(seq, 1, nodes)].join());
        expect(combinations.size, `${actions} actions, ${keys} keys, ${nodes} nodes`).toBe(
          actions * keys * nodes,
        );
      }
    }
  }
});

test.each([
  [["node", "load"], "--currency"],
  [[...LOAD, "--as", "alice"], "two"],
  [[...LOAD, "--as", "alice,nobody"], "nobody"],
  [[...LOAD, "--mix", "steal=3"], "pay=8"],
  [[...LOAD, "--rate", "0"], "--rate"],
  [[...LOAD, "--rate", "0..0"], "rate of 0"],
  [[...LOAD, "--rate", "1,1", "--seconds", "604800"], "7 days"],
  [[...LOAD, "--html", "missing/report.html"], "cannot write"],
  [[...LOAD, "--metrics", "node:7703"], "http://"],
  [["node", "load", "missing.ts"], "no workload file"],
  [[...LOAD, "--failed", "200"], "--failed"],
  [[...LOAD, "--html", "alice.json"], ".html"],
])("%j is rejected with a hint before anything is sent", async (argv, hint) => {
  const { code, out, err } = await user.run(...argv);
  expect([EXIT.usage, EXIT.notFound]).toContain(code);
  expect(out).toBe("");
  expect(err).toContain(hint);
});

test("an unreachable node exits with 4, and leaves no empty report", async () => {
  const page = join(user.directory, "unreachable.html");
  const { code } = await user.run("--node", "http://127.0.0.1:1", ...LOAD, "--html", page);
  expect([code, existsSync(page)]).toEqual([EXIT.unreachable, false]);
});

test("an interruption during the setup is not reported as a failure of the network", async () => {
  const { code, err } = await user.runIn({ interrupted: AbortSignal.abort() }, ...LOAD);
  expect(code).toBe(EXIT.missed);
  expect(err).toContain("interrupted before the test started");
});

test("an interruption after the last response does not fail the run", async () => {
  const run = await measure({ rate: 10, concurrency: 1, ms: 100 }, resolvesAfter(0, "ok"));
  run.stop(5_000);
  expect(missedTargets(run, { p50: 1_000, p99: 1_000, failedPercent: 0 })).toEqual([]);
});

test("a request that fails after the run counts in the stage that sent it", () => {
  const run = new Measurements([steadyStage(1, 1_000), steadyStage(1, 1_000)]);
  run.record({ action: "pay", isRead: false, code: "NODE_TIMEOUT", dueAt: 0, sentAt: 0, endedAt: 40_000 });
  run.record({
    action: "pay",
    isRead: false,
    code: "NODE_UNREACHABLE",
    dueAt: 1_000,
    sentAt: 1_000,
    endedAt: 3_000,
  });
  expect(stageRows(run).map((it) => it.failed)).toEqual([1, 1]);
  expect(run.timeline.map((it) => it.failed)).toEqual([1, 1]);
  expect(actionRows(run)).toMatchObject([{ count: 2, failed: 2 }]);
});

test("if a generator process is killed, the results so far are reported and the run does not pass", async () => {
  const children: unknown[] = [];
  const onChild = (message: unknown) => children.push(...Object.values(message ?? {}));
  const onErr = (text: string) => {
    if (text.includes(" failed")) children.find((it) => it instanceof ChildProcess)?.kill("SIGKILL");
  };
  subscribe("child_process", onChild);
  const { code, out } = await user
    .runIn({ onErr }, ...LOAD, "--seconds", "600", "--rate", "10", "--processes", "2")
    .finally(() => unsubscribe("child_process", onChild));
  expect(code).toBe(EXIT.missed);
  expect(out).toContain("MISSED: a generator process exited with SIGKILL");
});

test("an unknown currency is rejected before the setup creates any record", async () => {
  const { code, err } = await user.runIn({ input: EXAMPLE }, "node", "load", "-", "--currency", "USD");
  expect(code).toBe(EXIT.notFound);
  expect(err).toContain("Choose one of: EUR.");
});

test("a ramp sends each request when the integral of its rate reaches the request's number", () => {
  const ramp = (from: number, to: number) => ({ ms: 10_000, rates: { from, to } });
  const stages = [ramp(0, 20), steadyStage(0, 1_000), steadyStage(20, 1_000), ramp(20, 0)];
  expect(requestCountOf(stages)).toBe(220);
  const times = [0, 1, 25, 100, 110, 120, 195, 220].map((seq) => dueTimeOf(stages, seq));
  expect(times).toEqual([0, 1_000, 5_000, 11_000, 11_500, 12_000, 17_000, undefined]);
});

test("a stage has the latency of the requests that it sent, and the throughput of those that ended in it", () => {
  const run = new Measurements([steadyStage(1, 1_000), steadyStage(2, 3_000)]);
  run.record({ action: "pay", isRead: false, code: "ok", dueAt: 500, sentAt: 500, endedAt: 3_500 });
  run.record({ action: "read", isRead: true, code: "ok", dueAt: 1_000, sentAt: 1_000, endedAt: 1_010 });
  const stages = run.stagePeriods.map((it) => [
    it.succeeded,
    it.transactions.quantile(1),
    it.reads.quantile(1),
  ]);
  expect(stages).toEqual([
    [0, 3_000, 0],
    [2, 0, 10],
  ]);
  expect(run.timeline.map((it) => it.succeeded)).toEqual([0, 1, 0, 1]);
});

test("several processes together send each request once, and the report is one file", async () => {
  const page = join(user.directory, "report.html");
  const { code, out, err } = await user.run(
    ...LOAD,
    "--rate",
    "5,10",
    "--processes",
    "2",
    "--html",
    page,
    "--json",
  );
  expect(code).toBe(EXIT.ok);
  expect(JSON.parse(out)).toMatchObject({ results: { ok: 15 }, stages: [{ target: 5 }, { target: 10 }] });
  const html = readFileSync(page, "utf8");
  expect(err).toContain("The test will run for 2 seconds");
  expect(html).toContain("Latency over time");
  expect(html).toMatch(/nodes \S+, load generator \d+\./);
  expect(html).not.toMatch(/NaN|Infinity|<script|src=|href=/);
});

test("the report counts confirmed orders, and no line turns back when throughput falls under overload", () => {
  const run = new Measurements([4, 8, 16].map((rate) => steadyStage(rate, 1_000)));
  const record = (action: string, dueAt: number) =>
    run.record({ action, isRead: false, code: "ok", dueAt, sentAt: dueAt, endedAt: dueAt + 10 });
  expect(run.orderRate).toBeUndefined();
  record("order.place", 500);
  // The first is in the warm-up, and the last is after the end.
  for (const at of [0, 1_100, 1_200, 1_300, 2_100, 2_995]) record("order.confirm", at);
  expect(run.orderRate).toBeCloseTo(4 / 2.7);
  const resources = new Resources([], 1);
  const html = htmlReport(run, {
    resources,
    limitedBy: bottleneckOf(run, resources),
    about: [],
    missed: [],
    warnings: [],
  });
  for (const text of ["Latency by load", "<td>1.48</td>"]) expect(html).toContain(text);
  for (const [, points = ""] of html.matchAll(/points="(.+?)"/g)) {
    const positions = points.split(" ").map(Number.parseFloat);
    expect(positions).toEqual(positions.toSorted((a, b) => a - b));
  }
});

test("flags override the workload file", () => {
  const read = (flags = {}) => readSettings({ name: "a.yaml", text: EXAMPLE }, flags, 2);
  expect(read()).toMatchObject({ concurrency: 1_000, targets: { p99: 2_000 } });
  expect([read().stepMs, read({ concurrency: "9" }).stepMs]).toEqual([9_000 / 19, undefined]);
  expect(read().stages[1]).toEqual({ ms: 30_000, rates: { from: 10, to: 60 } });
  expect(read({ rate: "0..5,7", seconds: "2", p99: "1s" })).toMatchObject({
    stages: [{ ms: 2_000, rates: { from: 0, to: 5 } }, steadyStage(7, 2_000)],
    targets: { p99: 1_000 },
  });
});

test.each([
  ["  carrier:", "  carier:", "keys.carier: unknown key", "Did you mean carrier?"],
  ["ramp-to: 60", "rampto: 60", "stages[1].rampto: unknown key", "Did you mean ramp-to?"],
  ["ramp-to: 60", "rate: 5, ramp-to: 60", "either rate or ramp-to", "{ rate: 50, duration: 1m }"],
  ["duration: 30s", "duration: 30", "stages[1].duration: expected a duration", "45s"],
  ["units: 2", "units: 65", "order.units: expected a whole number", "1 to 64"],
  ["[cy, ben]", "[alic]", "keys.buyer: there is no key alic", "did you mean alice?"],
])(
  "a workload file with %j replaced by %j is rejected with its line and a fix",
  async (from, to, error, fix) => {
    const file = join(user.directory, "bad.yaml");
    writeFileSync(file, EXAMPLE.replace(from, to));
    const line = EXAMPLE.split("\n").findIndex((it) => it.includes(from)) + 1;
    const { code, err } = await user.run("node", "load", file);
    expect([EXIT.usage, EXIT.notFound]).toContain(code);
    for (const text of [`bad.yaml:${line}: `, error, fix]) expect(err).toContain(text);
  },
);

let workloadCount = 0;

/** The file is outside the repository, where no package can be resolved. */
function workloadCommand(fields: string): readonly string[] {
  const file = join(user.directory, `workload-${workloadCount++}.ts`);
  const imports = 'import { defineWorkload, flows, step } from "@touchmark/cli/workload";';
  writeFileSync(file, `${imports}\nexport default defineWorkload({ keys: ["alice"], ${fields} });`);
  return ["node", "load", file, "--rate", "10", "--seconds", "1", "--metrics", "none"];
}

function runWorkload(fields: string, ...flags: readonly string[]) {
  return user.run(...workloadCommand(fields), ...flags);
}

test.each([
  ["start: (", /cannot load the workload .*\.ts:2/],
  ["strat() {}", /default export must be/],
  ["start() {}, tearDown() {}", /unknown field tearDown/],
  ['start: await import("@touchmark/tasks/payment")', /did you mean @touchmark.tasks.payments/],
  ["start() {}, setup: (it) => it", /in setup: .*plain data/],
  ['start: (it) => it.account("bob")', /in start: bob is not listed.*\.ts:2/],
  ["start: () => ({ async request() {} })", /must not be async/],
  ['start: () => ({ request: () => step("a", () => {}) })', /must return a promise/],
  ['start: () => flows(function* () { for (;;) yield step("a", async () => {}); })', /must end within/],
])("a workload with %j is rejected before the test", async (fields, message) => {
  expect(await runWorkload(fields)).toMatchObject({
    code: EXIT.usage,
    out: "",
    err: expect.stringMatching(message),
  });
});

test("a workload that throws stops the test, which still reports and tears down", async () => {
  const { code, out, err } = await runWorkload(
    `start: () => ({ request: (seq: number) => step("a", async () => { if (seq > 1) throw new Error("broken"); }) }),
    setup: () => "data", teardown(_, data) { throw new Error(data); }`,
  );
  expect(code).toBe(EXIT.missed);
  expect(out).toMatch(/ok: 2.*MISSED: the workload threw an error: broken \(\S+\.ts:2\)/s);
  expect(err).toContain("failed in teardown: data");
});

test("a workload's unawaited rejection is reported with its line, and the teardown still runs", async () => {
  const words = workloadCommand(
    `start() { Promise.reject(new Error("stray")); return { request: () => step("a", async () => {}) }; },
    teardown() { console.error("torn down"); }`,
  );
  // Only a process of its own can handle the rejection.
  const cli = join(import.meta.dirname, "../../../scripts/touchmark.ts");
  const flags = ["--home", join(user.directory, ".touchmark"), "--node", user.url];
  await expect(promisify(execFile)(process.execPath, [cli, ...words, ...flags])).rejects.toThrow(
    /outside a step: stray \(\S+\.ts:2\).*torn down/s,
  );
});

test("a seed repeats a workload's choices, and CSV says what limited the run", async () => {
  const fields = 'start: () => ({ request: (_, random) => step("a" + random.u32(), async () => {}) })';
  const runs = await Promise.all(["1", "1", "2"].map((seed) => runWorkload(fields, "--seed", seed, "--csv")));
  const [first, same, other] = runs.map((it) => it.out.match(/^a\d+/gm));
  expect(new Set(first).size).toBe(10);
  expect(same).toEqual(first);
  expect(other).not.toEqual(first);
  expect(runs[0]?.out).toContain("limited the run");
});
