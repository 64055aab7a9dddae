import { Height, Nanos, toTxid, View } from "@touchmark/core";
import { expect, test } from "vitest";
import { NodeMetrics } from "../../src/telemetry/node-metrics.ts";

const STAGES = ["arrive", "verify", "sight", "cut", "agree", "execute", "durable", "announce"];

function txidOf(height: number, at: number) {
  return toTxid(new Uint8Array(32).fill(16 * height + at));
}

function blockOf(height: number, transactions: number) {
  const all = Array.from({ length: transactions }, (_, at) => ({ txid: txidOf(height, at) }));
  return { height: Height.of(height), transactions: all };
}

function countsOf(metrics: NodeMetrics): readonly number[] {
  return STAGES.map((stage) => {
    const found = metrics.toText().match(new RegExp(`stage_seconds_count{stage="${stage}"} (\\d+)`));
    return Number(found?.[1] ?? 0);
  });
}

test("N-77 heights by stage, transactions, refusals by code", () => {
  const metrics = new NodeMetrics();
  for (const height of [1, 2, 3]) metrics.delivered(blockOf(height, height));
  for (const height of [1, 2]) metrics.executed(Height.of(height), 0);
  metrics.final(Height.of(2));
  metrics.refused("BAD_SIGNATURE");
  metrics.fact({ kind: "ignored", message: "ping", why: "" });
  const text = metrics.toText();
  for (const line of [
    'touchmark_height{stage="delivered"} 3',
    'touchmark_height{stage="executed"} 2',
    'touchmark_height{stage="final"} 2',
    "touchmark_transactions_total 6",
    'touchmark_refused_total{code="BAD_SIGNATURE"} 1',
    'touchmark_facts_total{kind="ignored"} 1',
  ]) {
    expect(text).toContain(`${line}\n`);
  }
  expect(text).toMatch(/touchmark_memory_bytes \d+/);
  expect(text).toMatch(/touchmark_cpu_seconds \d/);
});

test("N-77 each transaction is measured once in each stage of its way", () => {
  const metrics = new NodeMetrics();
  const { stages } = metrics;
  const [first, second] = [txidOf(1, 0), txidOf(1, 1)];
  for (const txid of [first, second]) {
    stages.begin(txid);
    stages.passed(txid, "arrive");
    stages.passed(txid, "verify");
  }
  stages.sighted({ sightings: [{ txid: first, timestamp: Nanos.of(1n) }] });
  expect(countsOf(metrics)).toEqual([2, 2, 1, 0, 0, 0, 0, 0]);
  metrics.fact({ kind: "prepared", view: View.of(0), height: Height.of(1) });
  // The third came by a lane, and never through here.
  metrics.delivered(blockOf(1, 3));
  expect(countsOf(metrics)).toEqual([2, 2, 1, 2, 3, 0, 0, 0]);
  for (let again = 0; again < 2; again++) {
    metrics.executed(Height.of(1), 2);
    metrics.final(Height.of(1));
    expect(countsOf(metrics)).toEqual([2, 2, 1, 2, 3, 3, 3, 3]);
  }
  expect(metrics.toText()).toContain('touchmark_stage_seconds_sum{stage="durable"} 0.006\n');
});

test("N-77 what goes no further is measured no further", () => {
  const metrics = new NodeMetrics();
  metrics.stages.begin(txidOf(1, 0));
  metrics.stages.forget(txidOf(1, 0));
  metrics.stages.passed(txidOf(1, 0), "verify");
  expect(countsOf(metrics)).toEqual([0, 0, 0, 0, 0, 0, 0, 0]);
});
