/** The state of each channel, read at every scrape. No metric has an amount or names a member. */
import { type Duration, type Id, idToText, must, type Nanos, SECOND } from "@touchmark/core";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import { firstKeyOf } from "@touchmark/node/storage/level-store";
import type { Metrics } from "@touchmark/node/telemetry/metrics";
import {
  type Channel,
  chainSpace,
  channelAnchors,
  channelLink,
  channelOutboxes,
  channels,
  decodeStored,
  keyOf,
  SINGLETON_KEY,
  type StateView,
  sentTransfers,
} from "@touchmark/state";
import type { Gauge } from "prom-client";

/** Any verified participant can register a channel, so both the scan and the number of series are limited. */
const CHANNELS_EXAMINED_MAX = 2_000;
export const CHANNELS_REPORTED_MAX = 100;

const LABELS = ["channel", "name"] as const;
type ChannelGauge = Gauge<(typeof LABELS)[number]>;

interface Reported extends Pick<Channel, "name" | "status"> {
  readonly id: Id<"chan">;
  readonly anchorTimeout: Duration | undefined;
}

export interface ChannelMetricsOptions {
  readonly chain: Pick<ChainReader, "view" | "entries">;
  /** From the genesis, if this chain is a channel. */
  readonly anchorTimeout: Duration | undefined;
}

function toSeconds(nanos: bigint): number {
  return Math.max(0, Number(nanos / SECOND));
}

export class ChannelMetrics {
  private readonly options: ChannelMetricsOptions;
  private readonly status: Gauge<(typeof LABELS)[number] | "status">;
  private readonly gauges: Readonly<
    Record<"anchorAge" | "anchorTimeout" | "pending" | "oldestAge" | "overdue", ChannelGauge>
  >;
  private readonly truncated: Gauge<never>;

  constructor(metrics: Metrics, options: ChannelMetricsOptions) {
    const gauge = (name: string, help: string) => metrics.gauge(`channel_${name}`, help, LABELS);
    this.options = options;
    this.status = metrics.gauge("channel_status", "1 for the channel's current status", [
      ...LABELS,
      "status",
    ]);
    this.gauges = {
      anchorAge: gauge(
        "anchor_age_seconds",
        "Age of the other chain's latest block that this chain has anchored",
      ),
      anchorTimeout: gauge("anchor_timeout_seconds", "Anchor age after which a member can request closure"),
      pending: gauge("pending_transfers", "Unfinished transfers that this chain has sent"),
      oldestAge: gauge("oldest_pending_transfer_age_seconds", "Age of the oldest pending transfer, or 0"),
      overdue: gauge("overdue_transfers", "Pending transfers that are past their deadline"),
    };
    this.truncated = metrics.gauge("channel_metrics_truncated", "1 if a limit may have left out a channel");
  }

  /** `now` must be the host's time, because consensus time stops when a chain halts. */
  async update(now: Nanos): Promise<void> {
    const { found, isTruncated } = await this.findChannels();
    for (const gauge of [this.status, ...Object.values(this.gauges)]) gauge.reset();
    this.truncated.set(Number(isTruncated));
    for (const it of found) this.report(this.options.chain.view, it, now);
  }

  private async findChannels(): Promise<{ found: readonly Reported[]; isTruncated: boolean }> {
    const { chain, anchorTimeout } = this.options;
    const link = chain.view.get(channelLink, SINGLETON_KEY);
    if (link !== undefined) {
      const { name } = must(chain.view.get(chainSpace, SINGLETON_KEY), "the chain's record");
      const status = link.isClosed ? "CLOSED" : "OPEN";
      return { found: [{ id: link.id, name, status, anchorTimeout }], isTruncated: false };
    }
    const range = { prefix: firstKeyOf(channels.number), after: undefined, limit: CHANNELS_EXAMINED_MAX };
    const entries = await chain.entries(range);
    const active = entries
      .map((it) => ({
        id: keyOf(channels, it.key),
        ...decodeStored(channels.value, it.value, channels.name),
      }))
      .filter(({ status }) => status !== "PROPOSED" && status !== "SETTLED");
    const isTruncated = entries.length === CHANNELS_EXAMINED_MAX || active.length > CHANNELS_REPORTED_MAX;
    return { found: active.slice(0, CHANNELS_REPORTED_MAX), isTruncated };
  }

  private report(state: StateView, { id, name, status, anchorTimeout }: Reported, now: Nanos): void {
    const labels = { channel: idToText("chan", id), name };
    this.status.set({ ...labels, status }, 1);
    // Nothing is relayed after the closure, so a growing age would only raise alerts.
    if (status === "CLOSED") return;
    const { gauges } = this;
    gauges.anchorAge.set(labels, toSeconds(now - must(state.get(channelAnchors, id), "an anchor").time));
    if (anchorTimeout !== undefined) gauges.anchorTimeout.set(labels, toSeconds(anchorTimeout));
    const pending = (state.get(channelOutboxes, id)?.pending ?? []).map(({ seq }) =>
      must(state.get(sentTransfers, { channel: id, seq }), "a pending transfer"),
    );
    gauges.pending.set(labels, pending.length);
    gauges.oldestAge.set(labels, toSeconds(now - (pending[0]?.sentAt ?? now)));
    gauges.overdue.set(labels, pending.filter((it) => now > it.deadline).length);
  }
}
