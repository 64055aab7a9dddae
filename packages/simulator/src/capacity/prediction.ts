/** Checks the model against real nodes that share the cores of one host. */
import { TOUCHMARK } from "../run/run.ts";
import type { Costs } from "../world/resources.ts";
import { MICROS, SECONDS } from "../world/time.ts";
import { Load } from "./load.ts";

/** The result of the peak load of `pnpm bench net --quick`. */
export interface Peak {
  readonly validators: number;
  /** Transfers per second. */
  readonly rate: number;
  /** CPU time per transfer and validator. */
  readonly cpuMicros: number;
}

/** The output of `pnpm bench calibrate`. */
export interface Calibration {
  readonly host: string;
  readonly cores: number;
  readonly costs: Costs;
  /** The costs come from the smallest network alone. */
  readonly peaks: readonly Peak[];
}

/** The benchmark divides this number of transfers by the number of validators. */
const TRANSFERS_TIMES_VALIDATORS = 120_000;
const OUTSTANDING = 4_000;
const LOOPBACK = { delay: 20 * MICROS, bitsPerSecond: 100e9 };
const RUN_MAX = 300 * SECONDS;

/** Simulates the benchmark's peak load, and measures it from the first request to the last response. */
export function predictPeak({ cores, costs }: Calibration, validators: number): Peak {
  const hardware = { costs, cores, isShared: true, verifiers: 1, bitsPerSecond: LOOPBACK.bitsPerSecond };
  const load = new Load({ protocol: TOUCHMARK, seed: 1, validators, delays: [[LOOPBACK.delay]], hardware });
  const cpuTime = () => load.resources.reduce((sum, it) => sum + it.cpuTime, 0);
  const startedAt = load.cluster.now;
  const cpuBefore = cpuTime();

  const sendNext = (): void => {
    if (load.sent < TRANSFERS_TIMES_VALIDATORS / validators) load.send(sendNext);
  };
  while (load.sent < OUTSTANDING) load.send(sendNext);
  load.run(RUN_MAX, () => load.finals.length === load.sent);

  const { length } = load.finals;
  return {
    validators,
    rate: (length * SECONDS) / (load.cluster.now - startedAt),
    cpuMicros: (cpuTime() - cpuBefore) / validators / length / MICROS,
  };
}
