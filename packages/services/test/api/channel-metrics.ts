import type { Duration, Nanos } from "@touchmark/core";
import { Metrics } from "@touchmark/node/telemetry/metrics";
import { ChannelMetrics, type ChannelMetricsOptions } from "../../src/api/channel-metrics.ts";

export { CHANNELS_REPORTED_MAX } from "../../src/api/channel-metrics.ts";

const SAMPLE = /^touchmark_channel_(\w+)(?:\{.*?(?:status="(\w+)")?\})? (\S+)$/gm;

/** The values of each channel metric, by its name without the prefix. A status is appended to the name. */
export async function channelMetricsOf(
  chain: ChannelMetricsOptions["chain"],
  now: Nanos,
  anchorTimeout: Duration | undefined,
): Promise<Readonly<Record<string, readonly number[]>>> {
  const metrics = new Metrics();
  await new ChannelMetrics(metrics, { chain, anchorTimeout }).update(now);
  const values: Record<string, number[]> = {};
  for (const [, name = "", status, value] of (await metrics.toText()).matchAll(SAMPLE)) {
    const key = status === undefined ? name : `${name} ${status}`;
    values[key] = [...(values[key] ?? []), Number(value)];
  }
  return values;
}
