import type { ActivityPeriod, ActivityResponse } from "@touchmark/api";
import { DAY, HOUR, MINUTE } from "@touchmark/core";
import { Card } from "../ui/card.tsx";
import { TimeChart } from "../ui/chart.tsx";
import { dateOf } from "../ui/notation.ts";
import { countOf } from "../ui/text.ts";
import { formatNanos, NANOS_PER_MS } from "./format.ts";

export const PERIODS = [
  { value: "5m", label: "Last 5 minutes", length: 5n * MINUTE },
  { value: "1h", label: "Last hour", length: HOUR },
  { value: "24h", label: "Last 24 hours", length: DAY },
] as const satisfies readonly {
  readonly value: ActivityPeriod;
  readonly label: string;
  readonly length: bigint;
}[];

const MINUTE_MS = 60_000;
const TO_THE_SECOND = new Intl.DateTimeFormat("en-GB", { timeStyle: "medium" });
const TO_THE_MINUTE = new Intl.DateTimeFormat("en-GB", { timeStyle: "short" });

/** The time that the figures cover. */
export function coverageOf({ items, step }: ActivityResponse, period: ActivityPeriod): string {
  const chosen = PERIODS.find((it) => it.value === period);
  return chosen !== undefined && BigInt(items.length) * step >= chosen.length
    ? chosen.label
    : "Since the node started";
}

/** The number of transactions in the whole period, and their mean latency in nanoseconds. */
export function totalsOf({ items }: ActivityResponse) {
  const transactions = items.reduce((sum, it) => sum + it.transactions, 0);
  const latencies = items.reduce((sum, it) => sum + it.transactions * Number(it.latency?.mean ?? 0), 0);
  return { transactions, latency: transactions === 0 ? undefined : latencies / transactions };
}

export function ActivityCharts({ activity }: { readonly activity: ActivityResponse }) {
  const { items, step } = activity;
  const stepMs = Number(step) / NANOS_PER_MS;

  const times = items.map((it) => dateOf(it.start).getTime());
  const format = stepMs < MINUTE_MS ? TO_THE_SECOND : TO_THE_MINUTE;
  const axis = { times, stepMs, formatTime: (ms: number) => format.format(ms) };
  const interval =
    stepMs < MINUTE_MS ? countOf(stepMs / 1_000, "second") : countOf(stepMs / MINUTE_MS, "minute");
  const latencies = (name: "mean" | "max") => items.map(({ latency }) => latency && Number(latency[name]));

  return (
    <div class="columns explorer-charts">
      <Card title="Throughput" description={`Final transactions per second, averaged over ${interval}.`}>
        <TimeChart
          {...axis}
          label="Throughput over time"
          series={[
            {
              label: "Per second",
              kind: "bars",
              values: items.map((it) => (it.transactions * 1_000) / stepMs),
            },
          ]}
          formatValue={(it) => it.toLocaleString("en-GB", { maximumSignificantDigits: 3 })}
        />
      </Card>
      <Card title="Latency" description="From the consensus timestamp until final on this node.">
        <TimeChart
          {...axis}
          label="Latency over time"
          series={[
            { label: "Average", kind: "line", values: latencies("mean") },
            { label: "Slowest", kind: "line", values: latencies("max") },
          ]}
          formatValue={formatNanos}
        />
      </Card>
    </div>
  );
}
