import { setTimeout as sleep } from "node:timers/promises";
import { Prng } from "@touchmark/core";
import { afterEach, expect, onTestFinished, test } from "vitest";
import { NODES, RAISED_BUDGET, TestNetwork } from "../../support/network.ts";
import { prepareNetwork } from "./support/fault-network.ts";
import { expectNoLoss } from "./support/kills.ts";
import type { Load } from "./support/load.ts";
import { SmallDisk } from "./support/small-disk.ts";

const ROUNDS = 8;
const REFILLS = 40;
const REFILL_EVERY_MS = 50;

afterEach(() => TestNetwork.stopAll());

test("N-553 validators whose disk fills at random moments, also while they start, lose nothing", async () => {
  const network = await prepareNetwork({ validators: NODES, parameters: RAISED_BUDGET });
  const { validators } = network;
  const disk = await SmallDisk.mount(network);
  onTestFinished(() => disk.unmount());
  const random = new Prng(ROUNDS);
  const start = (node: number): Promise<void> => {
    const flags = ["--storage-min-free-mib", "0", "--index-enabled", `${node === 0}`];
    network.startWith(node, { wrapper: disk.wrapper }, ...flags);
    return network.healthy(node);
  };
  const injectFaults = async (load: Load): Promise<void> => {
    for (let round = 1; round <= ROUNDS; round++) {
      for (let refill = 0; refill < REFILLS; refill++) {
        if (round % 4 === 3) disk.fillInodes();
        else disk.fill();
        await sleep(REFILL_EVERY_MS);
      }
      disk.clear();
      await sleep(random.between(500, 3_000));
      // Every second round hits nodes that are still starting.
      if (round % 2 === 1) continue;
      for (const node of validators) await network.healthy(node);
      const before = load.final.length;
      await network.until("a payment", () => load.final.length > before);
    }
  };
  await expectNoLoss(network, { clients: 4, start, injectFaults });
  for (const node of validators) expect(network.outputOf(node)).toContain("a write failed");
  for (const node of validators) await disk.verify(node);
});
