import { expect, test } from "vitest";
import { Metrics } from "../../src/telemetry/metrics.ts";

test("metrics are exported in the Prometheus text format with the touchmark_ prefix", async () => {
  const metrics = new Metrics();
  const rejected = metrics.counter("rejected_total", "Rejected frames", ["code"]);
  metrics.sampledGauge("height", "Final height", () => 7);
  const seconds = metrics.histogram("execute_seconds", "Block execution time");
  rejected.inc({ code: "BAD_SIGNATURE" });
  rejected.inc({ code: "BAD_SIGNATURE" }, 2);
  rejected.inc({ code: 'a"b\\c\nd' });
  for (const it of [0.0002, 0.003, 40]) seconds.observe(it);
  const text = await metrics.toText();
  expect(text.split("\n").filter((it) => it !== "" && !it.includes("_bucket"))).toEqual([
    "# HELP touchmark_rejected_total Rejected frames",
    "# TYPE touchmark_rejected_total counter",
    'touchmark_rejected_total{code="BAD_SIGNATURE"} 3',
    'touchmark_rejected_total{code="a\\"b\\\\c\\nd"} 1',
    "# HELP touchmark_height Final height",
    "# TYPE touchmark_height gauge",
    "touchmark_height 7",
    "# HELP touchmark_execute_seconds Block execution time",
    "# TYPE touchmark_execute_seconds histogram",
    "touchmark_execute_seconds_sum 40.0032",
    "touchmark_execute_seconds_count 3",
  ]);
  expect(text).toContain('touchmark_execute_seconds_bucket{le="0.0005"} 1\n');
  expect(text).toContain('touchmark_execute_seconds_bucket{le="+Inf"} 3\n');
});

test("a histogram has one series per label value", async () => {
  const metrics = new Metrics();
  const seconds = metrics.histogram("wait_seconds", "Wait time", ["stage"]);
  for (let i = 0; i < 3; i++) seconds.observe({ stage: "cut" }, 0.002);
  seconds.observe({ stage: "agree" }, 0.2);
  const text = await metrics.toText();
  expect(text).toContain('touchmark_wait_seconds_bucket{le="0.001",stage="cut"} 0\n');
  expect(text).toContain('touchmark_wait_seconds_bucket{le="0.0025",stage="cut"} 3\n');
  expect(text).toContain('touchmark_wait_seconds_sum{stage="cut"} 0.006\n');
  expect(text).toContain('touchmark_wait_seconds_count{stage="agree"} 1\n');
});

test("duplicate names, invalid names, decrements and undeclared labels are rejected", () => {
  const metrics = new Metrics();
  const counter = metrics.counter<string>("a_total", "a", ["code"]);
  expect(() => metrics.gauge("a_total", "again")).toThrow("already been registered");
  expect(() => metrics.counter("a total", "a")).toThrow("Invalid metric name");
  expect(() => counter.inc(-1)).toThrow("not possible to decrease");
  expect(() => counter.inc({ peer: "1" })).toThrow("not included in initial labelset");
});
