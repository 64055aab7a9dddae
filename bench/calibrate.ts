/**
 * `pnpm bench calibrate`: measures the costs of the simulator's CPU model on this host. The micro-benchmarks run in
 * tight loops, so a real node is slower. Four validators at two loads show by how much. Larger networks are measured
 * only to check the model's predictions.
 */
import { availableParallelism } from "node:os";
import { must, Prng } from "@touchmark/core";
import { type Calibration, type Costs, type Peak, TRANSFER_BYTES } from "@touchmark/simulator";
import { hostInfo } from "./host.ts";
import { LARGE_FRAME_BYTES } from "./micro/network.ts";
import { withNetwork } from "./net/baselines.ts";
import { increaseOf, scrape } from "./net/breakdown.ts";
import { NODES } from "./net/load.ts";
import { WORKERS, type WorkerName } from "./net/node-figures.ts";
import type { Options } from "./options.ts";
import { Progress } from "./progress.ts";
import { figureNamed, runBench } from "./run-bench.ts";
import { SUITES } from "./suites.ts";
import { until } from "./until.ts";

const SIZES = [NODES, 7, 10];
const [NS_PER_SECOND, NS_PER_MICROSECOND] = [1e9, 1e3];
const SIGHTING_BYTES = 45;
/** `micro.wal.append` divides the time of a write by this. */
const RECORDS_PER_WRITE = 100;

/** One validator's mean totals during one load. */
interface Phase {
  readonly cpu: (thread: WorkerName) => number;
  readonly work: (kind: string) => number;
  readonly transfers: number;
  /** The requests that this validator served. */
  readonly requests: number;
  readonly blocks: number;
  readonly messages: number;
}

/** The results of the micro-benchmarks, in nanoseconds. */
async function measureMicro(options: Options) {
  const figure = async (name: string) => {
    const bench = SUITES.get("micro")?.find((it) => it.kinds.some((kind) => kind.bench === `micro.${name}`));
    return figureNamed(await runBench(must(bench, `the benchmark ${name}`), options), `micro.${name}`);
  };
  const value = async (name: string) => (await figure(name)).value;
  const hashByte =
    Math.max(0, (await value("hash.native-200")) - (await value("hash.native-32"))) / (200 - 32);
  return {
    sign: NS_PER_SECOND / (await value("sign.ed25519-native")),
    verify: NS_PER_SECOND / (await value("verify.ed25519-native")),
    walSync: (await figure("wal.append")).baseline * RECORDS_PER_WRITE,
    // A round trip is two writes and two reads.
    packet: (await value("network.round-trip")) / 4,
    message: await value("replica.vote-of-4"),
    block: await value("replica.height-of-4"),
    // The mean of the sender, who encrypts a byte, and the receiver, who decrypts and hashes it.
    byte: ((await value("network.large-frame")) / LARGE_FRAME_BYTES + hashByte) / 2,
    // A sighting has about the size and the fields of an operation.
    sighting:
      (await value("codec.decode-further-op")) +
      (await value("replica.sighting")) +
      (await value("order.merge-4-lanes")) / NODES,
  };
}

/** Runs the peak load of `net --quick`. Four validators then also serve 100 single transfers per second. */
async function measureNodes(options: Options, validators: number) {
  const phases: Phase[] = [];
  let rate = 0;
  const context = {
    ...options,
    validators,
    prng: new Prng(options.seed),
    isWanted: () => true,
    progress: new Progress(),
  };
  await withNetwork(context, async ({ load, method, sizes }) => {
    const record = async (batch: number, send: () => Promise<unknown>): Promise<void> => {
      const before = await scrape(load);
      await send();
      const increase = increaseOf(before, await scrape(load));
      const transfers = increase("transactions_total");
      phases.push({
        cpu: (thread) => NS_PER_SECOND * increase(`thread_seconds{kind="${thread}"}`),
        work: (kind) => increase(`work_total{kind="${kind}"}`),
        transfers,
        requests: transfers / batch / validators,
        blocks: increase('height{stage="final"}'),
        messages: increase("messages_sent_total"),
      });
    };
    await method.warmUp();
    const peak = method.preparePeak();
    await record(sizes.batch, async () => {
      rate = await peak();
    });
    if (validators > NODES) return [];
    await until(performance.now() + sizes.settleMs);
    await record(1, () => method.latenciesAt100());
    return [];
  });
  return { rate, phases };
}

/** Finds the two costs that explain the CPU time of both phases. `row` gives their amounts and that time. */
function solve(phases: readonly Phase[], row: (phase: Phase) => readonly [number, number, number]) {
  const [a, b, time] = row(must(phases[0], "the peak load"));
  const [c, d, otherTime] = row(must(phases[1], "the light load"));
  const determinant = a * d - b * c;
  return [(time * d - b * otherTime) / determinant, (a * otherTime - time * c) / determinant] as const;
}

function totalCpu(phase: Phase): number {
  return WORKERS.reduce((sum, thread) => sum + phase.cpu(thread), 0);
}

function fitCosts(micro: Awaited<ReturnType<typeof measureMicro>>, phases: readonly Phase[]): Costs {
  const peak = must(phases[0], "the peak load");
  const verifyTransfer = peak.cpu("verifier") / peak.transfers;
  const [executeBlock, executeTransfer] = solve(phases, (it) => [
    it.blocks,
    it.transfers,
    it.cpu("executor"),
  ]);
  const bytes = 2 * (NODES - 1) * (TRANSFER_BYTES / NODES + SIGHTING_BYTES);
  // The fixed costs are several times higher than in a tight loop. The remaining time belongs to the transfers.
  const [messageFactor, arrival] = solve(phases, (it) => [
    it.messages * (2 * micro.packet + micro.message) +
      it.work("signature_made") * micro.packet +
      it.blocks * micro.block,
    it.transfers,
    it.cpu("loop") -
      it.transfers * (NODES * micro.sighting + bytes * micro.byte) -
      it.work("signature_made") * micro.sign -
      // At light load, the consensus thread also verifies the transfers.
      (it.work("signature_verified") - it.cpu("verifier") / verifyTransfer) * micro.verify,
  ]);
  const [apiRequest, apiTransfer] = solve(phases, (it) => [it.requests, it.transfers / NODES, it.cpu("api")]);
  const background = peak.cpu("indexer") + peak.cpu("runtime") + peak.cpu("files");
  return {
    ...micro,
    packet: messageFactor * micro.packet,
    message: messageFactor * micro.message,
    block: messageFactor * micro.block,
    // Like a packet, it is a system call and a callback.
    walWrite: messageFactor * micro.packet,
    arrival,
    verifyTransfer,
    executeBlock,
    executeTransfer,
    apiRequest,
    apiTransfer,
    backgroundShare: background / (totalCpu(peak) - background),
  };
}

/** Returns the calibration as JSON. */
export async function calibrate(options: Options): Promise<string> {
  const micro = await measureMicro(options);
  const peaks: Peak[] = [];
  let costs: Costs | undefined;
  for (const validators of SIZES.filter((it) => it <= options.validators)) {
    const { rate, phases } = await measureNodes(options, validators);
    const peak = must(phases[0], "the peak load");
    costs ??= fitCosts(micro, phases);
    peaks.push({ validators, rate, cpuMicros: totalCpu(peak) / peak.transfers / NS_PER_MICROSECOND });
  }
  const calibration: Calibration = {
    host: hostInfo().cpu,
    cores: availableParallelism(),
    costs: must(costs, "the costs of four validators"),
    peaks,
  };
  return JSON.stringify(calibration, (_, it) => (typeof it === "number" ? Number(it.toPrecision(3)) : it), 2);
}
