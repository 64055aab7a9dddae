import { readdirSync } from "node:fs";
import { join } from "node:path";
import { directorySize } from "@touchmark/node";
import { expect } from "vitest";
import type { TestNetwork } from "../../../support/network.ts";
import { Load } from "./load.ts";

const MIB = 1_048_576;
/** These allow for database files, idle connections, uncollected garbage and preallocated WAL segments. */
const GROWTH_MAX = { handles: 100, memory: 200 * MIB, disk: 64 * MIB };
/** A payment needs about 1.4 kB in a full block, and more in a small one. */
const BYTES_PER_PAYMENT_MAX = 5_000;

interface Size {
  readonly payments: number;
  readonly clients: number;
}

/** Makes payments, and checks that no validator's use of resources grows in the second half. */
export async function expectNoLeaks(network: TestNetwork, { payments, clients }: Size): Promise<void> {
  const { validators } = network;
  const load = new Load(network, clients);
  const usageOf = async (node: number) => ({
    payments: load.final.length,
    handles: readdirSync(`/proc/${network.pidOf(node)}/fd`).length,
    disk: directorySize(join(network.homeOf(node), "data")),
    memory: await network.metric(node, /^touchmark_resident_memory_bytes/),
  });
  const reach = (count: number) => network.until(`${count} payments`, () => load.final.length >= count);
  try {
    await reach(payments / 2);
    const halfway = await Promise.all(validators.map(usageOf));
    await reach(payments);
    for (const [node, before] of halfway.entries()) {
      const after = await usageOf(node);
      const retained = BYTES_PER_PAYMENT_MAX * (after.payments - before.payments);
      expect(after.handles - before.handles).toBeLessThan(GROWTH_MAX.handles);
      expect(after.memory - before.memory).toBeLessThan(GROWTH_MAX.memory);
      expect(after.disk - before.disk).toBeLessThan(GROWTH_MAX.disk + retained);
    }
  } finally {
    await load.stop();
  }
  await network.expectAtHead(validators);
}
