import { must } from "@touchmark/core";
import { OPS_MAX } from "@touchmark/state";
import type { Bench, Context, Measured } from "../figure.ts";
import { Floors, type Measuring, VERIFIED_BY_TWO } from "./floors.ts";
import { Load, PARTIES } from "./load.ts";
import { readNodes } from "./node-figures.ts";
import { offer } from "./offer.ts";
import { delayKind } from "./saturation.ts";

/**
 * One node that has the machine to itself, as in service: what it does at the most, and how late its loop is at half of
 * that. Then `touchmark verify` executes all of it again, as the certificates vouch for it, and with every sender's
 * signature judged. At last the node has a million keys, and its memory is looked at under load, once they are made and
 * after a restart.
 */
const VERIFIED = [[], ["--signatures"]] as const;
const [KEYS, KEYS_TINY] = [1_000_000, 10_000] as const;
/** Money that is put aside has a leaf, and another one for when it comes back. */
const KEYS_PER_HOLD = 2;

async function measureLoaded(
  { load, floors }: Measuring,
  { inputs, isTiny }: Context,
): Promise<readonly Measured[]> {
  await load.sustain(inputs);
  const { rate: most } = await load.most(2 * inputs);
  const verified = await floors.verified();
  await Promise.all([readNodes(load.network, 1), floors.delay()]);
  const make = (number: number) => load.transfer(number);
  await offer(load, { rate: most / 2, ms: (isTiny ? 2 : 4) * inputs, make, isPatient: true });
  const [node] = await readNodes(load.network, 1);
  return [
    { value: most, floor: verified },
    { value: must(node, "a node").delayMs, floor: await floors.delay() },
  ];
}

interface ReplaySummary {
  readonly transactions: number;
  readonly seconds: number;
}

async function measureReplay({ load: { network }, floors }: Measuring): Promise<readonly Measured[]> {
  // A node that runs has its databases for itself.
  await network.kill(0, "SIGTERM");
  const measured: Measured[] = [];
  for (const flags of VERIFIED) {
    const floor = await floors.verified();
    const summary = await network.run("verify", "--home", network.homeOf(0), "--json", ...flags);
    const { transactions, seconds }: ReplaySummary = JSON.parse(summary);
    measured.push({ value: transactions / seconds, floor });
  }
  return measured;
}

async function measureMemory({ load, floors }: Measuring, { inputs, isTiny }: Context): Promise<Measured> {
  const { network } = load;
  const start = async (): Promise<void> => {
    network.start(0);
    await network.healthy(0);
  };
  await start();
  const holds = (isTiny ? KEYS_TINY : KEYS) / KEYS_PER_HOLD;
  for (let made = 0; made < holds; made += PARTIES * OPS_MAX) {
    const all = Array.from({ length: PARTIES }, (_, party) => load.holds(party, OPS_MAX));
    await load.endAll(all, 0);
  }
  const megabytes: number[] = [];
  const look = async (): Promise<void> => {
    await load.sustain(inputs);
    megabytes.push(...(await readNodes(network, 1)).map((it) => it.megabytes));
  };
  await look();
  await network.kill(0, "SIGTERM");
  await start();
  await look();
  return { value: Math.max(...megabytes), floor: await floors.memory() };
}

export const aloneBench: Bench = {
  isOnce: true,
  kinds: [
    { bench: "net.alone.most", unit: "tx/s", floorIs: VERIFIED_BY_TWO },
    delayKind("net.alone.loop-delay-p99", 2),
    {
      bench: "net.replay.certified",
      unit: "tx/s",
      floorIs: VERIFIED_BY_TWO,
      target: { of: "value", least: 40_000 },
    },
    {
      bench: "net.replay.signatures",
      unit: "tx/s",
      floorIs: VERIFIED_BY_TWO,
      target: { of: "value", least: 20_000 },
    },
    {
      bench: `net.alone.memory-${KEYS}-keys`,
      unit: "MB",
      floorIs: "a process that does nothing",
      target: { of: "value", most: 450 },
    },
  ],
  async run(context) {
    const load = await Load.begin({ nodes: 1 });
    const floors = new Floors(load.network.directory, context);
    try {
      const loaded = await measureLoaded({ load, floors }, context);
      const replayed = await measureReplay({ load, floors });
      return [...loaded, ...replayed, await measureMemory({ load, floors }, context)];
    } finally {
      floors.close();
      await load.stop();
    }
  },
};
