import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { Cluster, NODES } from "./cluster.ts";

afterEach(() => Cluster.stopAll());

const IDLE_MS = 10_000;
/** Share of one core. A busy loop would exceed it. `pnpm bench net` measures the exact figure. */
const CPU_SHARE_MAX = 0.05;
const WRITTEN_BYTES_MAX = 4_096;

function bytesIn(directory: string): number {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((it) => it.isFile());
  return files.reduce((sum, it) => sum + statSync(join(it.parentPath, it.name)).size, 0);
}

test("S-4, N-30 an idle network uses almost no CPU and writes almost nothing", async () => {
  const cluster = await Cluster.start();
  const { network } = cluster;
  await cluster.mint();
  await cluster.expectOneChain();
  const nodes = Array.from({ length: NODES }, (_, i) => i);
  const sample = () =>
    Promise.all(
      nodes.map(async (i) => {
        const cpu = /^touchmark_cpu_seconds_total (\S+)$/m.exec(await network.metricsOf(i))?.[1];
        return { cpu: Number(cpu), bytes: bytesIn(join(network.homeOf(i), "data")) };
      }),
    );
  const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
  // Wait for heartbeats and JIT compilation to finish.
  await pause(IDLE_MS);
  const before = await sample();
  await pause(IDLE_MS);
  const after = await sample();
  const written = after.map((it, i) => it.bytes - (before[i]?.bytes ?? 0));
  const shares = after.map((it, i) => (1_000 * (it.cpu - (before[i]?.cpu ?? 0))) / IDLE_MS);
  expect(Math.max(...written)).toBeLessThan(WRITTEN_BYTES_MAX);
  expect(Math.max(...shares)).toBeLessThan(CPU_SHARE_MAX);
});
