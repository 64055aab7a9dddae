/** `pnpm bench overload`: sends far more than the validators can finalize, and follows every transfer to its end. */
import { setTimeout as sleep } from "node:timers/promises";
import { BYTES_TYPE } from "@touchmark/api";
import { sendOnSchedule, steadyStage } from "@touchmark/cli/load";
import { packList } from "@touchmark/core";
import { atTurn, type Bench, type Context, type Measured } from "../figure.ts";
import { driverOf } from "./driver.ts";
import { HttpClient } from "./http-client.ts";
import { BUSY_MS, Load } from "./load.ts";
import { FULL_SIZES, preparePeak, TINY_SIZES } from "./method.ts";
import { readNodes } from "./node-figures.ts";
import { metricsOf, viewChangesKind, withViewChanges } from "./view-changes.ts";

const OVERLOAD_FACTOR = 10;
const [OVERLOAD_MS, OVERLOAD_MS_TINY] = [30_000, 500];
/** Small enough for a host with a fraction of a core. */
const PEAK_TRANSFERS = 8_000;
const MS_PER_SECOND = 1_000;
/** The errors that tell a client to retry, or to use another node. */
const BUSY_CODES: ReadonlySet<string> = new Set(["NODE_BUSY", "NODE_UNRESPONSIVE", "TOO_MANY_REQUESTS"]);

interface Result {
  readonly status: string;
}

class Outcomes {
  final = 0;
  refused = 0;
  expired = 0;
  longestGapMs = 0;
  private lastFinalAt = performance.now();

  /** A refused transfer is not sent again. An accepted one is, until it has an outcome. */
  async send(client: HttpClient, transfers: readonly Uint8Array[]): Promise<void> {
    let pending = transfers;
    for (let isFirst = true; pending.length > 0; isFirst = false) {
      if (!isFirst) await sleep(BUSY_MS);
      const results = await submit(client, pending);
      pending = pending.filter((_, at) => !this.record(atTurn(results, at), isFirst));
    }
  }

  /** Returns false if the transfer has no outcome yet. */
  private record({ status }: Result, isFirst: boolean): boolean {
    if (status === "ok") this.recordFinal();
    // A node rejects a copy that arrives after the end of its validity.
    else if (status === "expired" || (status === "rejected" && !isFirst)) this.expired++;
    else if (status === "busy" && isFirst) this.refused++;
    else if (status === "busy" || status === "received") return false;
    else throw new Error(`A transfer was neither accepted nor refused as busy. Its status is ${status}.`);
    return true;
  }

  private recordFinal(): void {
    const now = performance.now();
    this.final++;
    this.longestGapMs = Math.max(this.longestGapMs, now - this.lastFinalAt);
    this.lastFinalAt = now;
  }
}

/** Returns one result for each transfer, or one for the whole request. Throws unless an error is retryable. */
async function submit(client: HttpClient, transfers: readonly Uint8Array[]): Promise<readonly Result[]> {
  const request = client.encodePost("/v1/transactions/batch?wait=final", BYTES_TYPE, packList(transfers));
  const { status, body } = await client.send(request);
  const response = JSON.parse(body);
  if (response.transactions !== undefined) return response.transactions;
  if (!BUSY_CODES.has(response.code))
    throw new Error(`A request was refused with status ${status}, and not as retryable: ${body}`);
  return [{ status: "busy" }];
}

async function measure(load: Load, { isTiny }: Context): Promise<readonly Measured[]> {
  const sizes = isTiny ? TINY_SIZES : { ...FULL_SIZES, transfers: PEAK_TRANSFERS };
  const withCpuSeconds = async (run: () => Promise<unknown>): Promise<number> => {
    const read = async () => (await readNodes(load)).reduce((sum, it) => sum + it.cpuSeconds, 0);
    const before = await read();
    await run();
    return (await read()) - before;
  };
  await preparePeak(driverOf(load), sizes)();
  const sendPeak = preparePeak(driverOf(load), sizes);
  let peak = 0;
  const peakCpuSeconds = await withCpuSeconds(async () => {
    peak = await sendPeak();
  });

  const ms = isTiny ? OVERLOAD_MS_TINY : OVERLOAD_MS;
  const batchRate = (OVERLOAD_FACTOR * peak) / sizes.batch;
  const batches = Array.from({ length: Math.ceil((batchRate * ms) / MS_PER_SECOND) }, (_, turn) =>
    Array.from({ length: sizes.batch }, (_unused, at) => load.transfer(turn * sizes.batch + at).bytes),
  );
  const clients = load.apis.map((it) => new HttpClient(Number(new URL(it.url).port)));
  const schedule = { stages: [steadyStage(batchRate, ms)], concurrency: Number.POSITIVE_INFINITY };
  const [outcomes, startedAt] = [new Outcomes(), performance.now()];
  const cpuSeconds = await withCpuSeconds(() =>
    sendOnSchedule(schedule, (turn) => outcomes.send(atTurn(clients, turn), atTurn(batches, turn))),
  );
  const { final, refused, expired, longestGapMs } = outcomes;
  return [
    { value: (final * MS_PER_SECOND) / (performance.now() - startedAt), baseline: peak },
    { value: final / cpuSeconds, baseline: sizes.transfers / peakCpuSeconds },
    { value: longestGapMs, baseline: ms },
    ...[refused, expired].map((value) => ({ value, baseline: final + refused + expired })),
  ];
}

const COUNT = { unit: "tx", baselineLabel: "all transfers", isRelative: true, isCounted: true } as const;

export const overloadBench: Bench = {
  isOnce: true,
  kinds: [
    { bench: "overload.rate", unit: "tx/s", baselineLabel: "the peak rate", isRelative: true },
    { bench: "overload.per-cpu-second", unit: "tx", baselineLabel: "the same at peak", isRelative: true },
    { bench: "overload.longest-gap", unit: "ms", baselineLabel: "the overload's length", isRelative: true },
    { bench: "overload.refused", ...COUNT },
    { bench: "overload.expired", ...COUNT, target: { of: "value", max: 0 } },
    viewChangesKind("overload"),
  ],
  async run(context) {
    await using load = await Load.start({ nodes: context.isTiny ? 1 : context.validators });
    return await withViewChanges(
      () => metricsOf(load),
      () => measure(load, context),
    );
  },
};
