import { useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import { Disclosure } from "./disclosure.tsx";
import { Table } from "./tables/table.tsx";
import "uplot/dist/uPlot.min.css";
import "./chart.css";

export interface ChartSeries {
  readonly label: string;
  readonly kind: "bars" | "line" | "level" | "dashes" | "marks";
  /** A CSS variable. The first two series have a default. */
  readonly colour?: string;
  /** One value for each time. Undefined leaves a gap. */
  readonly values: readonly (number | undefined)[];
}

interface TimeChartProps {
  /** Names the chart for screen readers. A new label also rebuilds the axes and the legend. */
  readonly label: string;
  /** Evenly spaced, in milliseconds since 1970. */
  readonly times: readonly number[];
  readonly stepMs: number;
  /** Names the horizontal axis, if `times` are the numbers of a sequence. */
  readonly timeLabel?: string;
  /** By default, the value axis starts at zero. */
  readonly range?: [min: number, max: number] | "fit" | undefined;
  readonly series: readonly ChartSeries[];
  readonly formatTime: (ms: number) => string;
  readonly formatValue: (value: number) => string;
}

const DAY_MS = 86_400_000;
const HEIGHT = 190;
const SERIES_COLOURS = ["--accent", "--warning"];
const FONT = '11px "Inter Variable", system-ui, sans-serif';
/** A bar's share of its interval, and its maximum width in pixels. */
const BAR_SIZE: [number, number] = [0.7, 28];
const CHARACTER_WIDTH = 7;
const DASHES = [8, 6];
const TIME_LABEL_SPACE = 64;
const HEADROOM = 1.15;

/** A canvas cannot use CSS variables, so the browser resolves the colour on the element first. */
function colourOf(element: HTMLElement, variable: string): string {
  element.style.outlineColor = `var(${variable})`;
  return getComputedStyle(element).outlineColor;
}

function variableOf(series: readonly ChartSeries[], index: number): string {
  return series[index]?.colour ?? SERIES_COLOURS[index] ?? "--text";
}

function widthOf(labels: readonly string[] | null): number {
  return (Math.max(0, ...(labels ?? []).map((it) => it.length)) + 2) * CHARACTER_WIDTH;
}

function seriesOptions(element: HTMLElement, { series, formatValue }: TimeChartProps): uPlot.Series[] {
  return series.map(({ label, kind, values }, index) => {
    const colour = () => colourOf(element, variableOf(series, index));
    const value = (_: uPlot, it: number | null) => (it === null ? "–" : formatValue(it));
    const common = { label, value, stroke: colour };
    if (kind === "marks") return { ...common, width: 0, points: { show: true, size: 11, fill: colour } };
    if (kind === "level" || kind === "dashes") {
      return { ...common, dash: kind === "dashes" ? DASHES : [], points: { show: values.length === 1 } };
    }
    const bars = kind === "bars" ? uPlot.paths.bars?.({ size: BAR_SIZE, radius: 0.15 }) : undefined;
    return bars === undefined
      ? { ...common, width: 2, points: { show: true, size: 5, fill: colour } }
      : { ...common, fill: colour, width: 0, paths: bars, points: { show: false } };
  });
}

function optionsOf(element: HTMLElement, props: TimeChartProps): uPlot.Options {
  const { times, stepMs, series, range, timeLabel = "Time", formatTime, formatValue } = props;
  const labelSpace = Math.max(TIME_LABEL_SPACE, widthOf(times.map(formatTime)));
  const axis = { font: FONT, stroke: () => colourOf(element, "--text-muted"), ticks: { show: false } };
  return {
    width: element.clientWidth,
    height: HEIGHT,
    ms: 1,
    // Daily totals are in UTC, so their ticks must not be at local midnight.
    tzDate: (ms) => (stepMs >= DAY_MS ? uPlot.tzDate(new Date(ms), "Etc/UTC") : new Date(ms)),
    legend: { markers: { width: 0, fill: (_, at) => `var(${variableOf(series, at - 1)})` } },
    cursor: { y: false, drag: { x: false, y: false } },
    scales: {
      x: {
        time: props.timeLabel === undefined,
        range: ({ data: [all] }) => [(all[0] ?? 0) - stepMs, (all[all.length - 1] ?? 0) + stepMs],
      },
      y:
        range === "fit"
          ? {}
          : { range: (_, min, max) => range ?? [Math.min(0, min * HEADROOM), max > 0 ? max * HEADROOM : 1] },
    },
    axes: [
      {
        ...axis,
        size: 28,
        // Labels are never closer together than the values.
        space: (_, _axis, min, max, width) =>
          Math.max(labelSpace, Math.floor((width * stepMs) / (max - min))),
        grid: { show: false },
        values: (_, all) => all.map(formatTime),
      },
      {
        ...axis,
        size: (_, labels) => widthOf(labels),
        grid: { width: 1, stroke: () => colourOf(element, "--border") },
        values: ({ data: [, first = []] }, all) => {
          const isWhole = range === undefined && [...first].every((it) => Number.isInteger(it ?? 0));
          return all.map((it) => (isWhole && !Number.isInteger(it) ? "" : formatValue(it)));
        },
      },
    ],
    series: [
      { label: timeLabel, value: (_, it: number | null) => (it === null ? "–" : formatTime(it)) },
      ...seriesOptions(element, props),
    ],
  };
}

function dataOf({ times, series }: TimeChartProps): uPlot.AlignedData {
  return [[...times], ...series.map(({ values }) => values.map((it) => it ?? null))];
}

/** Keeps a plot's size and colours current. Returns a function that destroys the plot. */
function maintain(plot: uPlot, element: HTMLElement): () => void {
  const redraw = () => plot.redraw();
  const sizes = new ResizeObserver(() => plot.setSize({ width: element.clientWidth, height: HEIGHT }));
  const themes = new MutationObserver(redraw);
  const systemTheme = matchMedia("(prefers-color-scheme: dark)");
  sizes.observe(element);
  themes.observe(document.documentElement, { attributeFilter: ["data-theme"] });
  systemTheme.addEventListener("change", redraw);
  return () => {
    sizes.disconnect();
    themes.disconnect();
    systemTheme.removeEventListener("change", redraw);
    plot.destroy();
  };
}

/** The chart's text alternative. It leaves out the times with no value or, without a range, only zeros. */
function ChartTable({ label, range, timeLabel, times, series, formatTime, formatValue }: TimeChartProps) {
  const rows = times
    .map((time, at) => ({ time, at }))
    .filter(({ at }) => series.some((it) => (range ? it.values[at] !== undefined : it.values[at])));
  return (
    <Table
      label={label}
      rows={rows}
      keyOf={(row) => row.time}
      empty="Every value in this period is zero."
      columns={[
        {
          header: timeLabel ?? "Time",
          cell: ({ time }) => (
            <span data-csv={timeLabel ? undefined : new Date(time).toISOString()}>{formatTime(time)}</span>
          ),
        },
        ...series.map(({ label: header, values }) => ({
          header,
          number: true,
          cell: ({ at }: { readonly at: number }) =>
            values[at] === undefined ? "–" : formatValue(values[at]),
        })),
      ]}
    />
  );
}

export function TimeChart(props: TimeChartProps) {
  const container = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  useEffect(() => {
    const element = container.current;
    if (element === null) return undefined;
    plot.current = new uPlot(optionsOf(element, props), dataOf(props), element);
    return maintain(plot.current, element);
  }, [props.label, props.stepMs]);
  useEffect(() => plot.current?.setData(dataOf(props)), [props.times, props.series]);
  return (
    <div class="stack-tight">
      <div ref={container} class="time-chart" role="img" aria-label={props.label} />
      <Disclosure class="small" summary={<span class="muted">Show as a table</span>}>
        <ChartTable {...props} />
      </Disclosure>
    </div>
  );
}
