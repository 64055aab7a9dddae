/** One run of one system. Every system goes through the same phases, and is observed in the same way. */
import { mean, quantile } from "@touchmark/report";
import { DelayProxy } from "../net/delay.ts";
import { Method, type Sizes, startCpuMeter } from "../net/method.ts";
import { processUsageOf } from "../net/node-figures.ts";
import { type Accounts, withBalanceCheck } from "./balances.ts";
import type { FaultTarget } from "./pause.ts";
import { type IsWanted, MEASURES, type Measure, PAUSES, type Run } from "./report.ts";

/** In each direction. */
const DELAY_MS = 20;
const US_PER_SECOND = 1e6;
const PROXY_MEASURES: readonly Measure[] = ["delayed", "clientWithProxy"];
const DIRECT_MEASURES = MEASURES.filter((it) => ![...PROXY_MEASURES, ...PAUSES].includes(it));

export interface Network extends Accounts, FaultTarget {
  readonly pids: readonly number[];
  /** The timeouts that the running validators use, as text for the report. */
  readTimeouts(): Promise<string>;
}

export interface NetworkSize {
  readonly nodes: number;
  readonly senders: number;
}

export interface System {
  readonly name: string;
  /** Starts the validators, measures them and stops them. */
  withNetwork<Result>(
    proxy: DelayProxy | undefined,
    measure: (network: Network) => Promise<Result>,
  ): Promise<Result>;
}

async function measurePeak({ pids }: Network, method: Method, { transfers }: Sizes): Promise<Run> {
  await method.warmUp();
  const cpuSeconds = () => mean(pids.map((it) => processUsageOf(it).cpuSeconds));
  const peak = method.preparePeak();
  const [before, readCpu] = [cpuSeconds(), startCpuMeter()];
  const rate = await peak();
  return {
    rate,
    clientAtPeak: readCpu(),
    cpu: ((cpuSeconds() - before) * US_PER_SECOND) / transfers,
    memory: mean(pids.map((it) => processUsageOf(it).megabytes)),
  };
}

async function measureDirect(network: Network, sizes: Sizes): Promise<Run> {
  const { driver, prepareWithSdk, viewChanges } = network;
  const method = new Method(driver, sizes);
  const peak = await measurePeak(network, method, sizes);
  const busy = await method.latenciesAt100();
  const rest = await method.latenciesAtRest();
  const proof = await method.sampleAt100((it) => driver.prepareOne(it, "proof"));
  // Last, because only Touchmark has this phase.
  const sdk = prepareWithSdk && (await method.sampleAt100(prepareWithSdk));
  return {
    ...peak,
    p50: quantile(busy.ms, 0.5),
    p99: quantile(busy.ms, 0.99),
    clientAt100: busy.clientPercent,
    rest: quantile(rest.ms, 0.5),
    proof: quantile(proof.ms, 0.5),
    ...(sdk && { sdk: quantile(sdk.ms, 0.5), clientWithSdk: sdk.clientPercent }),
    viewChanges: await viewChanges(),
  };
}

async function measureDelayed({ driver }: Network, sizes: Sizes, proxy: DelayProxy): Promise<Run> {
  const method = new Method(driver, sizes);
  await method.warmUp(sizes.outstanding);
  proxy.delayMs = DELAY_MS;
  const { ms, clientPercent } = await method.sampleAt100((it) => driver.prepareOne(it, "final"));
  return { delayed: quantile(ms, 0.5), clientWithProxy: clientPercent };
}

/** The proxy costs CPU time even without a delay, so it gets a network of its own. */
export async function runSystem(system: System, sizes: Sizes, isWanted: IsWanted): Promise<Run> {
  const run: System["withNetwork"] = (through, measure) =>
    system.withNetwork(through, (it) => withBalanceCheck(it, measure));
  const direct = DIRECT_MEASURES.some(isWanted) ? await run(undefined, (it) => measureDirect(it, sizes)) : {};
  if (!PROXY_MEASURES.some(isWanted)) return direct;

  const proxy = new DelayProxy();
  try {
    return { ...direct, ...(await run(proxy, (it) => measureDelayed(it, sizes, proxy))) };
  } finally {
    proxy.close();
  }
}

export function runPeak(system: System, sizes: Sizes): Promise<Run> {
  const measure = async (network: Network): Promise<Run> => ({
    ...(await measurePeak(network, new Method(network.driver, sizes), sizes)),
    viewChanges: await network.viewChanges(),
  });
  return system.withNetwork(undefined, (it) => withBalanceCheck(it, measure));
}
