import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { NODES, Story } from "./story.ts";

afterEach(() => Story.endAll());

const QUIET_MS = 10_000;
/** Of one core: what never sleeps takes more. How little it is on a machine of its own is told by `pnpm bench net`. */
const SHARE_MAX = 0.05;
const WRITTEN_MAX = 4_096;

function bytesIn(directory: string): number {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((it) => it.isFile());
  return files.reduce((sum, it) => sum + statSync(join(it.parentPath, it.name)).size, 0);
}

test("S-4, N-30 a network that nobody asks anything of takes next to no time, and writes next to nothing", async () => {
  const story = await Story.begin();
  const { network } = story;
  await story.mint();
  await story.expectOneChain();
  const nodes = Array.from({ length: NODES }, (_, i) => i);
  const look = () =>
    Promise.all(
      nodes.map(async (i) => {
        const cpu = /^touchmark_cpu_seconds (\S+)$/m.exec(await network.metricsOf(i))?.[1];
        return { cpu: Number(cpu), bytes: bytesIn(join(network.homeOf(i), "data")) };
      }),
    );
  const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
  // Heartbeats end, and what was started compiles no more.
  await pause(QUIET_MS);
  const before = await look();
  await pause(QUIET_MS);
  const after = await look();
  const written = after.map((it, i) => it.bytes - (before[i]?.bytes ?? 0));
  const shares = after.map((it, i) => (1_000 * (it.cpu - (before[i]?.cpu ?? 0))) / QUIET_MS);
  expect(Math.max(...written)).toBeLessThan(WRITTEN_MAX);
  expect(Math.max(...shares)).toBeLessThan(SHARE_MAX);
});
