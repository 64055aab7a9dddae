import { useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import { Disclosure } from "./disclosure.tsx";
import { Table } from "./tables/table.tsx";
import "uplot/dist/uPlot.min.css";
import "./chart.css";

interface ChartSeries {
  readonly label: string;
  readonly kind: "bars" | "line";
  /** One value for each time. Undefined leaves a gap. */
  readonly values: readonly (number | undefined)[];
}

interface TimeChartProps {
  /** Names the chart for screen readers. A new label also rebuilds the axes and the legend. */
  readonly label: string;
  /** Evenly spaced, in milliseconds since 1970. */
  readonly times: readonly number[];
  readonly stepMs: number;
  /** At most two. */
  readonly series: readonly ChartSeries[];
  readonly formatTime: (ms: number) => string;
  readonly formatValue: (value: number) => string;
}

const HEIGHT = 190;
const SERIES_COLOURS = ["--accent", "--warning"];
const FONT = '11px "Inter Variable", system-ui, sans-serif';
/** A bar's share of its interval, and its maximum width in pixels. */
const BAR_SIZE: [number, number] = [0.7, 28];
const VALUE_AXIS_WIDTH = 52;
const TIME_LABEL_SPACE = 64;
const HEADROOM = 1.15;

/** A canvas cannot use CSS variables, so the browser resolves the colour on the element first. */
function colourOf(element: HTMLElement, variable: string): string {
  element.style.outlineColor = `var(${variable})`;
  return getComputedStyle(element).outlineColor;
}

function seriesOptions(element: HTMLElement, { series, formatValue }: TimeChartProps): uPlot.Series[] {
  return series.map(({ label, kind }, index) => {
    const colour = () => colourOf(element, SERIES_COLOURS[index] ?? "--text");
    const value = (_: uPlot, it: number | null) => (it === null ? "–" : formatValue(it));
    const bars = kind === "bars" ? uPlot.paths.bars?.({ size: BAR_SIZE, radius: 0.15 }) : undefined;
    return bars === undefined
      ? { label, value, stroke: colour, width: 2, points: { show: true, size: 5, fill: colour } }
      : { label, value, stroke: colour, fill: colour, width: 0, paths: bars, points: { show: false } };
  });
}

function optionsOf(element: HTMLElement, props: TimeChartProps): uPlot.Options {
  const { stepMs, formatTime, formatValue } = props;
  const axis = { font: FONT, stroke: () => colourOf(element, "--text-muted"), ticks: { show: false } };
  return {
    width: element.clientWidth,
    height: HEIGHT,
    ms: 1,
    legend: { markers: { width: 0 } },
    cursor: { y: false, drag: { x: false, y: false } },
    scales: {
      x: {
        range: ({ data: [times] }) => [(times[0] ?? 0) - stepMs, (times[times.length - 1] ?? 0) + stepMs],
      },
      y: { range: (_, _min, max) => [0, max > 0 ? max * HEADROOM : 1] },
    },
    axes: [
      {
        ...axis,
        size: 28,
        // Labels are never closer together than the values.
        space: (_, _axis, min, max, width) =>
          Math.max(TIME_LABEL_SPACE, Math.floor((width * stepMs) / (max - min))),
        grid: { show: false },
        values: (_, all) => all.map(formatTime),
      },
      {
        ...axis,
        size: VALUE_AXIS_WIDTH,
        grid: { width: 1, stroke: () => colourOf(element, "--border") },
        values: (_, all) => all.map(formatValue),
      },
    ],
    series: [
      { label: "Time", value: (_, it: number | null) => (it === null ? "–" : formatTime(it)) },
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

/** The chart's text alternative. It leaves out the times at which every value is zero or missing. */
function ChartTable({ label, times, series, formatTime, formatValue }: TimeChartProps) {
  const rows = times.map((time, at) => ({ time, at })).filter(({ at }) => series.some((it) => it.values[at]));
  return (
    <Table
      label={label}
      rows={rows}
      keyOf={(row) => row.time}
      empty="Every value in this period is zero."
      columns={[
        {
          header: "Time",
          cell: ({ time }) => <span data-csv={new Date(time).toISOString()}>{formatTime(time)}</span>,
        },
        ...series.map(({ label: header, values }) => ({
          header,
          number: true,
          cell: ({ at }: { readonly at: number }) => formatValue(values[at] ?? 0),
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
