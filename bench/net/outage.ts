/** Stops half of the validators under steady load, restarts them, and measures the time to order the backlog. */
import type { Bench, Context, Measured } from "../figure.ts";
import { until } from "../until.ts";
import { type MethodSetup, withNetwork } from "./baselines.ts";
import type { Load } from "./load.ts";
import { ignoreBusy } from "./offer.ts";
import { viewChangesKind } from "./view-changes.ts";

const [OUTAGE_MS, OUTAGE_MS_TINY] = [120_000, 500];
/** Single transfers, because they make the lanes send the most batches. */
const FULL_RATE = 100;
const MS_PER_SECOND = 1_000;

/** Sends transfers to the first `nodes` nodes until the signal is aborted. Rejected transfers are not resent. */
export async function sendSteadily(
  load: Load,
  nodes: number,
  signal: AbortSignal,
  rate = FULL_RATE,
): Promise<void> {
  const startedAt = performance.now();
  const requests: Promise<unknown>[] = [];
  for (let number = 0; !signal.aborted; number++) {
    await until(startedAt + (number * MS_PER_SECOND) / rate);
    const request = load
      .apiOf(number % nodes)
      .batch([load.transfer(number)])
      .catch(ignoreBusy);
    // Errors are thrown by Promise.all below.
    request.catch(() => undefined);
    requests.push(request);
  }
  await Promise.all(requests);
}

/** Returns the milliseconds from the restart until every validator has finalized the backlog. */
async function interrupt(load: Load, running: number, outageMs: number): Promise<number> {
  const { network, apis } = load;
  const nodes = [...apis.keys()];
  const stopped = nodes.slice(running);
  await Promise.all(stopped.map((node) => network.kill(node)));
  await until(performance.now() + outageMs);
  const restartedAt = performance.now();
  for (const node of stopped) network.start(node);
  for (const node of stopped) await network.healthy(node);
  // Transactions are ordered by their time of receipt, so these become final after the backlog.
  await Promise.all(nodes.map((node) => load.submitAll([load.transfer(node)], node)));
  return performance.now() - restartedAt;
}

async function measure({ load, method }: MethodSetup, { isTiny }: Context): Promise<readonly Measured[]> {
  await method.warmUp();
  const outageMs = isTiny ? OUTAGE_MS_TINY : OUTAGE_MS;
  const running = Math.ceil(load.apis.length / 2);
  const done = new AbortController();
  const [drainMs] = await Promise.all([
    interrupt(load, running, outageMs).finally(() => done.abort()),
    sendSteadily(load, running, done.signal),
  ]);
  return [{ value: drainMs, baseline: outageMs }];
}

export const outageBench: Bench = {
  isOnce: true,
  kinds: [
    {
      bench: "net.outage",
      unit: "ms",
      baselineLabel: "the length of the outage",
      target: { of: "ratio", max: 1 },
    },
    viewChangesKind("net.outage", { hasFaults: true }),
  ],
  run: (context) => withNetwork(context, (setup) => measure(setup, context)),
};
