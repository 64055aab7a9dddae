/** The parts of a dashboard. Each renders nothing if the reader's role does not cover its data. */

import { DASHBOARD_DAYS, type DashboardListName, type DashboardRow, type Metric } from "@touchmark/api";
import { formatUnit, quantityText } from "@touchmark/client/text";
import {
  daysOf,
  type Figures,
  formatPercent,
  metricFormat,
  metricUnits,
  quantityFormat,
  total,
  totalsOf,
  yieldOf,
} from "@touchmark/tasks/internal/views";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { DAY_MS } from "../domains/payments/earnings-summary.ts";
import { DesignTitle, ParticipantName } from "../records/links.tsx";
import { MEASURES } from "../records/measures.ts";
import { recordPath } from "../records/record-link.tsx";
import { RecordException, RecordState, RecordStatus } from "../records/record-status.tsx";
import { WarningBadges } from "../records/warnings.tsx";
import { Badge } from "../ui/badge.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Card, Stat } from "../ui/card.tsx";
import { type ChartSeries, TimeChart } from "../ui/chart.tsx";
import { Select } from "../ui/forms/fields.tsx";
import { dateOf } from "../ui/notation.ts";
import { countOf, formatCount } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";

export type Panel = (figures: Figures) => ComponentChildren;

const PERIOD = `Last ${DASHBOARD_DAYS} days`;
const DAY_FORMAT = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short", timeZone: "UTC" });

/** Quantities in different units cannot be added, so the note has the other units. */
export function totalStat(label: string, metric: Metric): Panel {
  return (figures) => {
    const sums = totalsOf(figures, metric)?.map((it) =>
      metricFormat(figures, metric, it.unit)(total(it.days)),
    );
    return (
      sums && <Stat label={label} value={sums[0] ?? "0"} note={[PERIOD, ...sums.slice(1)].join(", plus ")} />
    );
  };
}

export function countStat(label: string, name: DashboardListName, urgency?: string): Panel {
  return ({ lists }) => {
    const list = lists.find((it) => it.name === name);
    const note = list && urgency && `${formatCount(list.urgent)} ${urgency}`;
    return (
      list && (
        <Stat label={label} value={formatCount(list.total) + (list.isComplete ? "" : "+")} note={note} />
      )
    );
  };
}

export const yieldStat: Panel = (figures) => {
  const [unit = "", other] = metricUnits(figures, ["made", "scrapped"]);
  const { overall } = yieldOf(figures, unit);
  const note = other === undefined ? PERIOD : `${PERIOD}, of goods in ${formatUnit(unit)}`;
  return (
    totalsOf(figures, "made") && (
      <Stat label="Yield" value={overall === undefined ? "–" : formatPercent(overall)} note={note} />
    )
  );
};

interface DailyProps {
  readonly figures: Figures;
  readonly title: string;
  readonly description: string;
  readonly metrics: readonly [Metric, ...Metric[]];
  /** Makes it a chart of a share. Otherwise, it has the totals of the first metric. */
  readonly shares?: (unit: string) => ChartSeries["values"];
}

/** The start of each day of the dashboard's period, in milliseconds. */
function dayStarts({ since }: DailyProps["figures"]): number[] {
  return Array.from({ length: DASHBOARD_DAYS }, (_, at) => dateOf(since).getTime() + at * DAY_MS);
}

function DailyChart({ figures, title, description, metrics, shares }: DailyProps) {
  const [chosen, choose] = useState("");
  const [metric] = metrics;
  const units = metricUnits(figures, metrics);
  if (totalsOf(figures, metric) === undefined) return null;

  const unit = units.includes(chosen) ? chosen : units[0];
  const options = units.map((value) => ({ value, label: formatUnit(value) }));
  const select = units.length > 1 && (
    <Select label="In" options={options} value={unit ?? ""} onChange={choose} />
  );

  return (
    <Card title={title} description={description} actions={select}>
      {unit === undefined ? (
        <p class="muted">None in the last {DASHBOARD_DAYS} days.</p>
      ) : (
        <TimeChart
          key={unit}
          label={`${title} for each day, in UTC`}
          times={dayStarts(figures)}
          stepMs={DAY_MS}
          range={shares && [0, 1]}
          series={[
            {
              label: title,
              kind: shares ? "line" : "bars",
              values: shares?.(unit) ?? daysOf(figures, metric, unit),
            },
          ]}
          formatTime={DAY_FORMAT.format}
          formatValue={shares ? formatPercent : metricFormat(figures, metric, unit)}
        />
      )}
    </Card>
  );
}

export function dailyChart(title: string, metric: Metric, description = "For each day"): Panel {
  return (figures) => (
    <DailyChart figures={figures} title={title} description={description} metrics={[metric]} />
  );
}

type NamedMetric = Metric & keyof typeof MEASURES;

export function measureStat(metric: NamedMetric): Panel {
  return totalStat(MEASURES[metric].name, metric);
}

export function measureChart(metric: NamedMetric, remark = ""): Panel {
  const { name, definition } = MEASURES[metric];
  return dailyChart(name, metric, definition + remark);
}

export const yieldChart: Panel = (figures) => (
  <DailyChart
    figures={figures}
    title="Yield"
    description="The share that was not scrap and has not failed an inspection"
    metrics={["made", "scrapped"]}
    shares={(unit) => yieldOf(figures, unit).days}
  />
);

export const salesChart: Panel = (figures) => {
  const unpriced = total(daysOf(figures, "unpriced"));
  const gap =
    unpriced === 0 ? "" : `. This leaves out ${countOf(unpriced, "item")} with a hidden price or none.`;
  return measureChart("sales", gap)(figures);
};

interface ListOptions {
  readonly empty: string;
  /** The addresses of the full lists, by label. */
  readonly links: Readonly<Record<string, string>>;
  /** The word before a row's time. */
  readonly when?: string;
  /** A row shows its record's state, which can depend on the time. */
  readonly hasState?: boolean;
  /** A further badge of an urgent row. */
  readonly urgency?: string;
  readonly action?: readonly [label: string, href: (record: string) => string];
}

function Row({ row, when, hasState, urgency, action }: ListOptions & { readonly row: DashboardRow }) {
  const { record, name, version, party, note, quantity, status, time, isUrgent, unaccounted } = row;
  const product = version && <DesignTitle version={version} />;
  const facts = [
    name && product,
    quantity && quantityFormat(quantity.unit, quantity.value)(quantity.value),
    party && <ParticipantName id={party} />,
    note && <bdi>{note}</bdi>,
    time && (
      <>
        {when} <Time relative value={time} />
      </>
    ),
  ];
  return (
    <li class="home-row">
      <div>
        <div class="row">
          <a href={recordPath(record)}>{name ? <bdi>{name}</bdi> : (product ?? "Details")}</a>
          {hasState && <RecordState id={record} revision={`${isUrgent} ${quantity?.value}`} />}
          {status === "OPEN" && <RecordException id={record} />}
          {status && status !== "OPEN" && <RecordStatus id={record} status={status} />}
          <WarningBadges of={record} />
          {unaccounted && (
            <Badge tone="danger">{quantityText(unaccounted.value, unaccounted.unit)} unaccounted for</Badge>
          )}
          {isUrgent && urgency && <Badge tone="warning">{urgency}</Badge>}
        </div>
        <p class="muted small">{facts.filter(Boolean).flatMap((it, at) => [at > 0 && " · ", it])}</p>
      </div>
      {action && (
        <ButtonLink small href={action[1](record)}>
          {action[0]}
        </ButtonLink>
      )}
    </li>
  );
}

export function listCard(title: string, name: DashboardListName, options: ListOptions): Panel {
  return ({ lists }) => {
    const list = lists.find((it) => it.name === name);
    if (list === undefined) return null;
    const links = Object.entries(options.links).map(([label, href]) => (
      <a class="small" href={href}>
        {label}
      </a>
    ));
    const rows = list.items.map((row) => <Row row={row} {...options} />);
    return (
      <Card title={title} actions={links}>
        {rows.length === 0 ? <p class="muted">{options.empty}</p> : <ul class="items">{rows}</ul>}
      </Card>
    );
  };
}
