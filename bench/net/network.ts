import { must } from "@touchmark/core";
import type { Bench, Context, Measured } from "../figure.ts";
import { median } from "../harness.ts";
import { aloneBench } from "./alone.ts";
import { distanceBench } from "./distance.ts";
import { Floors, VERIFIED_BY_TWO } from "./floors.ts";
import { Load, NODES } from "./load.ts";
import { quantile, readNodes, WORKERS, workOf } from "./node-figures.ts";
import { measureSaturation, saturationKinds } from "./saturation.ts";

/**
 * Four validators as real processes on this machine: what a client waits for finality while nothing else happens, how
 * many transfers a second they bring to finality together, what that costs, and what they cost while nobody asks
 * anything of them.
 */

/** How much of everything; the inputs say whether it is a measurement or only shows that all runs. */
function sizesOf({ inputs }: Context) {
  return { lone: Math.ceil(inputs / 4), transfers: 5 * inputs, idleMs: 2 * inputs };
}

async function measureLone(load: Load, floors: Floors, count: number): Promise<readonly Measured[]> {
  const [ours, floor]: [number[], number[]] = [[], []];
  // In turns, since the machine has other things to do; the first ones warm everything up.
  for (let i = -Math.ceil(count / 4); i < count; i++) {
    const [took, least] = [await load.end(load.transfer(count + i), Math.abs(i)), await floors.finality()];
    if (i < 0) continue;
    ours.push(took);
    floor.push(least);
  }
  return [0.5, 0.99].map((share) => ({ value: quantile(ours, share), floor: quantile(floor, share) }));
}

async function measureLoad(load: Load, floors: Floors, count: number): Promise<readonly Measured[]> {
  await load.sustain(Math.ceil(count / 4));
  const rates = [await floors.verified()];
  await floors.delay();
  const before = await readNodes(load.network, NODES);
  const pids = before.map((_, i) => load.network.pidOf(i));
  const worked = pids.map(workOf);
  const rate = await load.sustain(count);
  const works = pids.map(workOf);
  const after = await readNodes(load.network, NODES);
  const idleDelay = await floors.delay();
  rates.push(await floors.verified());
  const verified = median(rates);
  const cpu = median(after.map((it, i) => it.cpuSeconds - must(before[i], "a node").cpuSeconds));
  const signature = await floors.signatureNanos();
  const parts = WORKERS.map((name) => {
    const each = works.map((it, i) => (it.get(name) ?? 0) - (worked[i]?.get(name) ?? 0));
    return { value: (median(each) * 1e9) / count, floor: signature };
  });
  return [
    { value: rate, floor: verified },
    { value: (cpu * 1e9) / count, floor: signature },
    ...parts,
    { value: (load.sendingSeconds * 1e9) / count, floor: signature },
    { value: Math.max(...after.map((it) => it.delayMs)), floor: idleDelay },
    { value: Math.max(...after.map((it) => it.megabytes)), floor: await floors.memory() },
  ];
}

async function measureIdle(load: Load, floors: Floors, ms: number): Promise<Measured> {
  const [before, startedAt] = [await readNodes(load.network, NODES), performance.now()];
  const floorBefore = await floors.cpuSeconds();
  await new Promise((resolve) => setTimeout(resolve, ms));
  const seconds = (performance.now() - startedAt) / 1_000;
  const after = await readNodes(load.network, NODES);
  const shares = after.map(
    (it, i) => (100 * (it.cpuSeconds - must(before[i], "a node").cpuSeconds)) / seconds,
  );
  return { value: median(shares), floor: (100 * ((await floors.cpuSeconds()) - floorBefore)) / seconds };
}

export const netBenches: readonly Bench[] = [
  {
    isOnce: true,
    kinds: [
      {
        bench: "net.latency-unloaded",
        unit: "ms",
        floorIs: "six durable messages in a row between two processes",
        target: { of: "value", most: 25 },
      },
      {
        bench: "net.latency-unloaded-p99",
        unit: "ms",
        floorIs: "the same",
        target: { of: "value", most: 60 },
      },
      {
        bench: "net.four-validators",
        unit: "tx/s",
        floorIs: VERIFIED_BY_TWO,
        target: { of: "ratio", least: 0.1 },
      },
      {
        bench: "net.transfers.cpu",
        unit: "ns",
        floorIs: "processor time of one signature's verification",
      },
      ...WORKERS.map((name) => ({
        bench: `net.transfers.cpu.${name}`,
        unit: "ns" as const,
        floorIs: "the same",
      })),
      // The load itself, which has the same cores.
      { bench: "net.transfers.cpu.client", unit: "ns", floorIs: "the same" },
      {
        bench: "net.transfers.loop-delay-p99",
        unit: "ms",
        floorIs: "that of an idle process meanwhile",
      },
      {
        bench: "net.memory",
        unit: "MB",
        floorIs: "a process that does nothing",
        target: { of: "value", most: 450 },
      },
      {
        bench: "net.idle.cpu",
        unit: "%",
        floorIs: "a process that does nothing",
        target: { of: "value", most: 2 },
      },
      ...saturationKinds,
    ],
    async run(context) {
      const { lone, transfers, idleMs } = sizesOf(context);
      const load = await Load.begin();
      const floors = new Floors(load.network.directory, context);
      try {
        const idle = await measureIdle(load, floors, idleMs);
        const finality = await measureLone(load, floors, lone);
        const full = await measureLoad(load, floors, transfers);
        return [...finality, ...full, idle, ...(await measureSaturation({ load, floors }, context))];
      } finally {
        floors.close();
        await load.stop();
      }
    },
  },
  distanceBench,
  aloneBench,
];
