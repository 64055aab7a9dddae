import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { ApiError, ClientError } from "@touchmark/client";
import { afterAll, beforeAll, expect, test } from "vitest";
import { EXIT } from "../src/index.ts";
import { Latencies } from "../src/load/latencies.ts";
import { chooseKeyAndNode, parseMix } from "../src/load/load-mix.ts";
import { LoadRun } from "../src/load/load-run.ts";
import { UNREGISTERED_SEED } from "./support/stub-api.ts";
import { TestUser } from "./support/test-io.ts";

const user = new TestUser();
const LOAD = ["load", "--currency", "EUR", "--seconds", "1"] as const;
const plan = { limits: [], stopped: new AbortController().signal, actionOf: () => "pay" } as const;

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
  const run = new LoadRun({ ...plan, rate: 100, concurrency: 1, ms: 200 });
  // Each request takes twice its interval, so the delay accumulates.
  await run.run(resolvesAfter(20, "ok"));
  expect(run.completed).toBe(20);
  expect(run.delayed).toBeGreaterThan(10);
  expect(run.latencies.get("pay")?.quantile(1)).toBeGreaterThan(150);
});

test("a stalled network does not prolong the run, and unsent requests count as failed", async () => {
  const run = new LoadRun({ ...plan, rate: 100, concurrency: 1, ms: 50 });
  await run.run(resolvesAfter(400, "ok"));
  expect(run.results).toEqual(new Map(Object.entries({ ok: 1, NOT_SENT: 4 })));
  expect([run.completed, run.failedPercent]).toEqual([1, 80]);
});

test("rejections are counted by code, and Retry-After is honoured without --rate", async () => {
  const busy = { code: "NODE_BUSY", status: 503, title: "busy", detail: undefined };
  const run = new LoadRun({ ...plan, rate: undefined, concurrency: 1, ms: 100 });
  await run.run((seq) => (seq === 0 ? Promise.reject(new ApiError(busy, 200)) : Promise.resolve("ok")));
  expect(run.results).toEqual(new Map([["NODE_BUSY", 1]]));
  // Rejections are excluded from the latencies.
  expect([run.completed, run.latencies.size]).toEqual([1, 0]);
  await expect(
    new LoadRun({ ...plan, rate: 1, concurrency: 1, ms: 10 }).run(() =>
      Promise.reject(new TypeError("ours")),
    ),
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
  const load = ["load", "--currency", "FEW", "--seconds", "1", "--rate", "10"];
  const { code, out } = await user.run(...load, "--json");
  expect(code).toBe(EXIT.missed);
  expect(JSON.parse(out)).toMatchObject({
    results: { BAD_SIGNATURE: 10 },
    missed: ["100.00% of requests failed (limit 1%)", "no request succeeded"],
  });
});

test("the preflight catches a setup error before the test starts", async () => {
  const { code, out, err } = await user.run("load", "--currency", "NONE", "--seconds", "60");
  expect([code, out]).toEqual([EXIT.refused, ""]);
  expect(err).toContain("BAD_SIGNATURE");
  expect((await user.run("load", "--currency", "eur", "--seconds", "60")).code).toBe(EXIT.usage);
});

test("keys without an account are skipped, or are an error if named with --as", async () => {
  const file = join(user.directory, "unregistered.txt");
  writeFileSync(file, UNREGISTERED_SEED);
  expect((await user.run("key", "import", "unregistered", file, "--insecure-plain-keys")).code).toBe(EXIT.ok);
  const { code, err } = await user.run(...LOAD, "--rate", "10");
  expect(code).toBe(EXIT.ok);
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
  const run = new LoadRun({ ...plan, rate: 100, concurrency: 2, ms: 60_000, stopped: stop.signal });
  const hangs = new Promise<never>((_, reject) => {
    stop.signal.addEventListener("abort", () => reject(new ClientError("ABORTED", "a node")));
  });
  await run.run((seq) => {
    if (seq < 5) return Promise.resolve("ok");
    setTimeout(() => stop.abort());
    return hangs;
  });
  expect([run.results, run.isInterrupted]).toEqual([new Map([["ok", 5]]), true]);

  const load = ["load", "--currency", "EUR", "--seconds", "60", "--rate", "10", "--json"];
  const { code, out } = await interruptWhileRunning(...load);
  expect(code).toBe(EXIT.missed);
  expect(JSON.parse(out)).toMatchObject({ missed: [expect.stringContaining("interrupted")] });
  const text = await interruptWhileRunning(...load.slice(0, -1));
  expect(text.out).toContain("MISSED: interrupted");
});

test("a Retry-After of one hour does not prolong the run", async () => {
  const busy = { code: "NODE_BUSY", status: 503, title: "busy", detail: undefined };
  const run = new LoadRun({ ...plan, rate: undefined, concurrency: 1, ms: 100 });
  await run.run(() => Promise.reject(new ApiError(busy, 3_600_000)));
  expect(run.completed).toBe(1);
});

test("a timed-out request counts as failed and its latency is recorded", async () => {
  const run = new LoadRun({ ...plan, rate: 10, concurrency: 1, ms: 100 });
  await run.run(resolvesAfter(50, "RECEIVED"));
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
          combinations.add([seq % actions, ...chooseKeyAndNode(seq, keys, nodes)].join());
        expect(combinations.size, `${actions} actions, ${keys} keys, ${nodes} nodes`).toBe(
          actions * keys * nodes,
        );
      }
    }
  }
});

test.each([
  [["load"], "--currency"],
  [[...LOAD, "--as", "alice"], "two"],
  [[...LOAD, "--as", "alice,nobody"], "nobody"],
  [[...LOAD, "--mix", "steal=3"], "pay=8"],
  [[...LOAD, "--rate", "0"], "--rate"],
  [[...LOAD, "--failed", "200"], "--failed"],
])("%j is rejected with a hint before anything is sent", async (argv, hint) => {
  const { code, out, err } = await user.run(...argv);
  expect([EXIT.usage, EXIT.notFound]).toContain(code);
  expect(out).toBe("");
  expect(err).toContain(hint);
});

test("an unreachable node exits with 4", async () => {
  expect(await user.run("--node", "http://127.0.0.1:1", ...LOAD)).toMatchObject({ code: EXIT.unreachable });
});
