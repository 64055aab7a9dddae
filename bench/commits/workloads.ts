/**
 * Sends the same transfers to one or two networks, in steps. A step starts when the previous one is final in
 * every network. Under a continuous load, a faster build would spend its saved time on more, smaller blocks.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { must } from "@touchmark/core";
import { type Load, NODES } from "../net/load.ts";
import { metricsOf } from "../net/view-changes.ts";
import { isSettled, type Usage, usageBetween } from "./usage.ts";

const STALL_SECONDS = 60;
const MS_PER_SECOND = 1_000;
const POLL_INTERVAL_MS = 200;
const LOG_TAIL_CHARACTERS = 2_000;

export interface Workload {
  readonly name: string;
  /** Requests per step. They rotate through the validators, so that every API does the same work. */
  readonly requests: number;
  readonly transfersPerRequest: number;
  readonly warmUpSteps: number;
  readonly steps: number;
}

const WORKLOADS: readonly Workload[] = [
  { name: "Large blocks", requests: 2 * NODES, transfersPerRequest: 100, warmUpSteps: 2, steps: 4 },
  { name: "Small blocks", requests: 1, transfersPerRequest: 1, warmUpSteps: 12, steps: 48 },
];

export function workloadsOf(scale: number, isTiny: boolean): readonly Workload[] {
  return WORKLOADS.map((it) =>
    isTiny
      ? { ...it, transfersPerRequest: Math.min(2, it.transfersPerRequest), warmUpSteps: 0, steps: 2 * NODES }
      : { ...it, warmUpSteps: scale * it.warmUpSteps, steps: scale * it.steps },
  );
}

/** Rejects if a validator exits or the work stalls. */
async function supervise<T>(loads: readonly Load[], work: Promise<T>): Promise<T> {
  const exits = loads.flatMap(({ network }) =>
    network.validators.map(async (node) => {
      await network.exitCodeOf(node);
      throw new Error(`Validator ${node} exited:\n${network.outputOf(node).slice(-LOG_TAIL_CHARACTERS)}`);
    }),
  );
  const stall = sleep(STALL_SECONDS * MS_PER_SECOND, undefined, { ref: false }).then(() => {
    throw new Error(`A validator has halted, or is more than ${STALL_SECONDS} s behind.`);
  });
  // A request to a validator that has died fails just before its exit is reported, with a less useful error.
  const result = work.catch(async (error: unknown) => {
    await sleep(POLL_INTERVAL_MS);
    throw error;
  });
  return await Promise.race([result, stall, ...exits]);
}

/** The indexer collects blocks for several seconds, unless a query needs them. */
async function flushIndex(url: string): Promise<void> {
  await (await fetch(`${url}/v1/search/designs`)).arrayBuffer();
}

/** Always scrapes every validator, because a scrape costs CPU time. */
async function settledMetrics(loads: readonly Load[]): Promise<readonly string[]> {
  for (;;) {
    await sleep(POLL_INTERVAL_MS);
    await Promise.all(loads.flatMap((it) => it.apis).map((it) => flushIndex(it.url)));
    const networks = await Promise.all(loads.map(metricsOf));
    if (networks.every(isSettled)) return networks.flat();
  }
}

/** Signs a request's transfers, and returns the function that sends them. */
function signRequest(load: Load, turn: number, length: number): () => Promise<void> {
  const transfers = Array.from({ length }, (_, at) => load.transfer(turn * length + at));
  return () =>
    length === 1 ? load.submitOne(must(transfers[0], "a transfer"), turn) : load.submitAll(transfers, turn);
}

async function send(loads: readonly Load[], workload: Workload, steps: number): Promise<readonly string[]> {
  const { requests, transfersPerRequest } = workload;
  for (let step = 0; step < steps; step++) {
    const signed = Array.from({ length: requests }, (_, at) =>
      loads.map((load) => signRequest(load, step * requests + at, transfersPerRequest)),
    );
    await supervise(loads, Promise.all(signed.flat().map((submit) => submit())));
  }
  return await supervise(loads, settledMetrics(loads));
}

/** Returns the usage of each validator, in the order of the networks. */
export async function measure(loads: readonly Load[], workload: Workload): Promise<readonly Usage[]> {
  const before = await send(loads, workload, workload.warmUpSteps);
  const after = await send(loads, workload, workload.steps);
  const sent = workload.steps * workload.requests * workload.transfersPerRequest;
  return after.map((it, node) => usageBetween(must(before[node], "a validator's metrics"), it, sent));
}
