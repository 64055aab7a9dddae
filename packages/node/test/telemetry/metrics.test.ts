import { expect, test } from "vitest";
import { Metrics } from "../../src/telemetry/metrics.ts";

test("N-75 what is counted and measured is told in Prometheus' text format", () => {
  const metrics = new Metrics();
  const refused = metrics.counter("touchmark_refused_total", "frames refused, by code");
  metrics.gauge("touchmark_height", "the newest final height", (gauge) => gauge.set(7));
  const seconds = metrics.histogram("touchmark_execute_seconds", "execution of a block");
  refused.add({ code: "BAD_SIGNATURE" });
  refused.add({ code: "BAD_SIGNATURE" }, 2);
  refused.add({ code: 'a"b\\c\nd' });
  for (const it of [0.0002, 0.003, 40]) seconds.observe(it);
  expect(
    metrics
      .toText()
      .split("\n")
      .filter((it) => !it.includes("_bucket")),
  ).toEqual([
    "# HELP touchmark_refused_total frames refused, by code",
    "# TYPE touchmark_refused_total counter",
    'touchmark_refused_total{code="BAD_SIGNATURE"} 3',
    'touchmark_refused_total{code="a\\"b\\\\c\\nd"} 1',
    "# HELP touchmark_height the newest final height",
    "# TYPE touchmark_height gauge",
    "touchmark_height 7",
    "# HELP touchmark_execute_seconds execution of a block",
    "# TYPE touchmark_execute_seconds histogram",
    "touchmark_execute_seconds_sum 40.0032",
    "touchmark_execute_seconds_count 3",
    "",
  ]);
  expect(metrics.toText()).toContain('touchmark_execute_seconds_bucket{le="0.0005"} 1\n');
  expect(metrics.toText()).toContain('touchmark_execute_seconds_bucket{le="+Inf"} 3\n');
});

test("N-75 a histogram may have a label, and takes several things at once", () => {
  const metrics = new Metrics();
  const seconds = metrics.histogram("touchmark_wait_seconds", "waiting");
  seconds.observe(0.002, { stage: "cut" }, 3);
  seconds.observe(0.2, { stage: "agree" });
  const text = metrics.toText();
  expect(text).toContain('touchmark_wait_seconds_bucket{stage="cut",le="0.001"} 0\n');
  expect(text).toContain('touchmark_wait_seconds_bucket{stage="cut",le="0.0025"} 3\n');
  expect(text).toContain('touchmark_wait_seconds_sum{stage="cut"} 0.006\n');
  expect(text).toContain('touchmark_wait_seconds_count{stage="agree"} 1\n');
});

test("N-75 a name stands once and looks like one of ours, a counter never falls, and labels are few", () => {
  const metrics = new Metrics();
  const counter = metrics.counter("touchmark_a_total", "a");
  expect(() => metrics.gauge("touchmark_a_total", "again")).toThrow("measured twice");
  expect(() => metrics.counter("a total", "a")).toThrow("no name");
  expect(() => counter.add({}, -1)).toThrow("never falls");
  expect(() => {
    for (let i = 0; i < 1_000; i++) counter.add({ peer: `${i}` });
  }).toThrow("too many labels");
});
