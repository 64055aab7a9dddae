import { Height, Nanos, toTxid, View } from "@touchmark/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { NodeMetrics } from "../../src/telemetry/node-metrics.ts";

const STAGES = ["arrive", "verify", "sight", "cut", "agree", "execute", "durable", "announce"];

function txidOf(height: number, at: number) {
  return toTxid(new Uint8Array(32).fill(16 * height + at));
}

function blockOf(height: number, transactions: number) {
  const all = Array.from({ length: transactions }, (_, at) => ({ txid: txidOf(height, at) }));
  return { height: Height.of(height), transactions: all };
}

async function countsOf(metrics: NodeMetrics): Promise<readonly number[]> {
  const text = await metrics.toText();
  return STAGES.map((stage) => {
    const found = text.match(new RegExp(`stage_seconds_count{stage="${stage}"} (\\d+)`));
    return Number(found?.[1] ?? 0);
  });
}

test("heights, transactions, rejections and events are exported", async () => {
  const metrics = new NodeMetrics();
  for (const height of [1, 2, 3]) metrics.delivered(blockOf(height, height));
  for (const height of [1, 2]) metrics.executed(Height.of(height), 0);
  metrics.final(Height.of(2));
  metrics.messageRejected("BAD_SIGNATURE");
  metrics.replicaEvent({ kind: "ignored", message: "ping", reason: "" });
  for (const recipients of [3, 1]) metrics.messagesSent("prepare", recipients);
  // A scrape must not change a sampled counter.
  await metrics.toText();
  const text = await metrics.toText();
  for (const line of [
    'touchmark_height{stage="delivered"} 3',
    'touchmark_height{stage="executed"} 2',
    'touchmark_height{stage="final"} 2',
    "touchmark_transactions_total 6",
    'touchmark_messages_sent_total{kind="prepare"} 4',
    'touchmark_peer_messages_rejected_total{code="BAD_SIGNATURE"} 1',
    'touchmark_replica_events_total{kind="ignored"} 1',
  ]) {
    expect(text).toContain(`${line}\n`);
  }
  expect(text).toMatch(/touchmark_resident_memory_bytes \d+/);
  expect(text).toMatch(/touchmark_cpu_seconds_total \d/);
});

test("view changes are counted from zero, and a double signer is exported with its name and the time", async () => {
  const clock = vi.spyOn(Date, "now").mockReturnValue(90_000);
  onTestFinished(() => clock.mockRestore());
  const metrics = new NodeMetrics();

  metrics.startAtZero([], []);
  metrics.doubleSigned({ validator: "1f2e3d4c", name: "Acme" });

  const text = await metrics.toText();
  expect(text).toContain('touchmark_replica_events_total{kind="viewChange"} 0\n');
  expect(text).toContain('touchmark_double_sign_timestamp_seconds{validator="1f2e3d4c",name="Acme"} 90\n');
});

test("each transaction is measured once per stage", async () => {
  const metrics = new NodeMetrics();
  const { stages } = metrics;
  const [first, second] = [txidOf(1, 0), txidOf(1, 1)];
  for (const txid of [first, second]) {
    stages.begin(txid);
    stages.passed(txid, "arrive");
    stages.passed(txid, "verify");
  }
  stages.sighted({ sightings: [{ txid: first, timestamp: Nanos.of(1n) }] });
  expect(await countsOf(metrics)).toEqual([2, 2, 1, 0, 0, 0, 0, 0]);
  metrics.replicaEvent({ kind: "prepared", view: View.of(0), height: Height.of(1) });
  // The third transaction arrived through another validator's lane.
  metrics.delivered(blockOf(1, 3));
  expect(await countsOf(metrics)).toEqual([2, 2, 1, 2, 2, 0, 0, 0]);
  for (let again = 0; again < 2; again++) {
    metrics.executed(Height.of(1), 2);
    metrics.final(Height.of(1));
    expect(await countsOf(metrics)).toEqual([2, 2, 1, 2, 2, 2, 2, 2]);
  }
  expect(await metrics.toText()).toContain('touchmark_stage_seconds_sum{stage="durable"} 0.004\n');
});

test("under load only a sample of transactions is measured, and all of them again afterwards", async () => {
  let now = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now);
  onTestFinished(() => clock.mockRestore());
  const metrics = new NodeMetrics();
  const measuredOf = async (perSecond: number): Promise<number> => {
    const [before = 0] = await countsOf(metrics);
    for (let i = 0; i < perSecond; i++) {
      now += 1_000 / perSecond;
      metrics.stages.begin(txidOf(1, 0));
      metrics.stages.passed(txidOf(1, 0), "arrive");
      metrics.stages.forget(txidOf(1, 0));
    }
    const [after = 0] = await countsOf(metrics);
    return after - before;
  };
  const measured: number[] = [];
  for (const perSecond of [1_000, 1_000, 10, 10]) measured.push(await measuredOf(perSecond));
  expect(measured).toEqual([1_000, 10, 0, 10]);
});

test("a dropped transaction is no longer measured", async () => {
  const metrics = new NodeMetrics();
  metrics.stages.begin(txidOf(1, 0));
  metrics.stages.forget(txidOf(1, 0));
  metrics.stages.passed(txidOf(1, 0), "verify");
  expect(await countsOf(metrics)).toEqual([0, 0, 0, 0, 0, 0, 0, 0]);
});
