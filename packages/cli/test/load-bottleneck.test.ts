import { once } from "node:events";
import { createServer } from "node:http";
import { expect, onTestFinished, test } from "vitest";
import { listeningPort } from "../../../test/support/ports.ts";
import { bottleneckOf } from "../src/load/bottleneck.ts";
import { Measurements } from "../src/load/measurements.ts";
import { metricsSources, parseMetrics, readMetrics } from "../src/load/node-metrics.ts";
import { History, Resources } from "../src/load/resources.ts";
import { steadyStage } from "../src/load/schedule.ts";

function reading(cpu: number, busy = cpu, throttled = 0) {
  return parseMetrics(`touchmark_cpu_seconds_total ${cpu}
touchmark_cpu_cores 2
touchmark_thread_busy_seconds_total{kind="api"} 0
touchmark_thread_busy_seconds_total{kind="executor"} ${busy}
touchmark_api_throttled_seconds_total{kind="client_time"} ${throttled}`);
}

const HEALTHY = {
  ...{ capacity: 1_000, latencyMs: 50, code: "ok", everyNth: 1, delayed: 0, hasMetrics: true },
  ...{ node: reading(2), generator: reading(1), host: reading(4) },
};
const SLOW = { capacity: 50 };

/** The readings are the counters after ten idle seconds, and ten more with 100 requests each. */
function bottleneckWith(changes: Partial<typeof HEALTHY>) {
  const { capacity, latencyMs, code, everyNth, delayed, hasMetrics, node, generator, host } = {
    ...HEALTHY,
    ...changes,
  };
  const run = new Measurements([steadyStage(0, 10_000), steadyStage(100, 10_000)]);
  run.delayed = delayed;
  for (let seq = 0; seq < 1_000; seq++) {
    const dueAt = 10_000 + 10 * seq;
    const endedAt = Math.max(dueAt, 10_000 + (1_000 * seq) / capacity) + latencyMs;
    run.record({
      action: "pay",
      isRead: false,
      code: seq % everyNth === 0 ? code : "ok",
      dueAt,
      sentAt: dueAt,
      endedAt,
    });
  }
  const resources = new Resources([{ url: "http://127.0.0.1:7703/metrics" }], 1);
  const last = [hasMetrics ? node : "unreachable", generator, host];
  for (const [at, history] of [...resources.nodes, ...resources.generators, resources.host].entries()) {
    for (const ms of [0, 10_000]) history.add(ms, reading(0));
    history.add(20_000, last[at] ?? "");
  }
  return bottleneckOf(run, resources);
}

test.each<[string, string, Partial<typeof HEALTHY>]>([
  ["none", "kept up", { node: reading(10), latencyMs: 1_500 }],
  ["generator", "95% busy", { ...SLOW, generator: reading(9.5) }],
  ["node", "from 10 s to 20 s, its executor thread was 90% busy", { ...SLOW, node: reading(9) }],
  ["node", "190% of the 200%", { ...SLOW, node: reading(19, 5) }],
  ["node", "100% busy", { ...SLOW, node: reading(10), code: "RATE_LIMITED", everyNth: 50 }],
  ["host", "other processes used 140%", { ...SLOW, generator: reading(4, 10), host: reading(20) }],
  ["quota", "500 of 1000 requests failed with QUOTA", { code: "QUOTA", everyNth: 2 }],
  ["quota", "held requests back for 80%", { ...SLOW, node: reading(2, 2, 8) }],
  ["refusals", "INSUFFICIENT_FUNDS", { code: "INSUFFICIENT_FUNDS" }],
  ["outage", "NODE_UNREACHABLE", { code: "NODE_UNREACHABLE", everyNth: 4 }],
  ["concurrency", "900 requests waited", { ...SLOW, delayed: 900 }],
  ["unknown", "were unavailable", { ...SLOW, delayed: 900, hasMetrics: false }],
  ["unknown", "NODE_TIMEOUT", { code: "NODE_TIMEOUT", delayed: 900, host: reading(20) }],
])("the limit is %s, with the evidence %j", (kind, evidence, changes) => {
  expect(bottleneckWith(changes)).toMatchObject({ kind, summary: expect.stringContaining(evidence) });
});

test("a restart is counted, and its interval is left out of the means", () => {
  const history = new History("node");
  for (const [at, cpu] of [100, 100.5, 3, 3.5].entries()) history.add(1_000 * at, reading(cpu));
  expect([history.restarts, history.usage({ from: 0, to: 3_000 })?.cpuPercent]).toEqual([1, 50]);
  expect(history.usage({ from: 0, to: 9_000 })).toBeUndefined();
});

test("credentials go only to named metrics URLs, and a failed reading gives its reason", async () => {
  const server = createServer(({ headers }, response) => {
    if (headers.authorization === "secret") response.end("touchmark_cpu_seconds_total 1\n");
    else response.writeHead(401).end();
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const port = listeningPort(server);
  const read = (named?: readonly string[]) =>
    Promise.all(metricsSources(named, [`https://127.0.0.1:${port - 1}`], "secret").map(readMetrics));
  expect(await read()).toEqual([expect.stringContaining("HTTP 401")]);
  expect(await read([`http://127.0.0.1:${port}`, "http://127.0.0.1:1"])).toEqual([
    new Map([["cpu_seconds_total", 1]]),
    "unreachable, ECONNREFUSED",
  ]);
});

test("a stopped run has no verdict, and its later responses do not raise its throughput", () => {
  const run = new Measurements([steadyStage(10, 10_000)]);
  run.stop(2_000);
  for (let dueAt = 0; dueAt < 2_000; dueAt += 100)
    run.record({ action: "pay", isRead: false, code: "ok", dueAt, sentAt: dueAt, endedAt: dueAt + 950 });
  expect([run.rate, run.stagePeriods[0]?.succeeded]).toEqual([10, 11]);
  expect(bottleneckOf(run, new Resources([], 1)).summary).toContain("stopped early");
});
