/** Line plots in SVG. They use only attributes, so that converters to PDF draw them as browsers do. */
import { must } from "@touchmark/core";
import { escapeHtml, formatNumber } from "./html.ts";

interface Point {
  readonly x: number;
  readonly y: number;
  /** The ends of an error bar for `y`. */
  readonly interval?: readonly [low: number, high: number] | undefined;
}

export interface Series {
  readonly name: string;
  readonly points: readonly Point[];
  /** An index into the colours and markers. The default is the position of the series. */
  readonly colour?: number;
  readonly isDashed?: boolean;
}

interface Axis {
  /** Includes the unit, such as "Latency (ms)". */
  readonly label: string;
  /** A logarithmic axis omits points that are not positive. A linear axis starts at 0. */
  readonly isLog?: boolean;
  /** The values of the grid lines, in ascending order. The first and the last are the ends of the axis. */
  readonly ticks?: readonly number[];
  /** Without `ticks`, the axis extends at least to this value, so that several plots can share a scale. */
  readonly reaches?: number;
  /** For the x axis: draws the series side by side at each tick, so that their error bars do not overlap. */
  readonly isDiscrete?: boolean;
}

export interface Plot {
  readonly title: string;
  readonly x: Axis;
  readonly y: Axis;
  readonly series: readonly Series[];
  /** One line of text below the legend. */
  readonly note?: string | undefined;
  /** Makes the plot narrow, so that its text is legible in one column of a paper. */
  readonly isNarrow?: boolean;
}

const WIDE = 900;
const NARROW = 460;
/** The margins surround the grid. The legend is below `HEIGHT`. */
const HEIGHT = 310;
const LEFT = 76;
const RIGHT = 36;
const TOP = 36;
const BOTTOM = 46;

const LEGEND_ROW = 18;
const LEGEND_KEY = 34;
const LEGEND_GAP = 14;

/** The distance between the series on a discrete axis with several ticks, and with a single one. */
const SERIES_GAP = 5;
const SERIES_GAP_SINGLE = 40;
/** An estimate, because the viewer chooses the font. */
const CHARACTER_WIDTH = 7;
/** Readers with colour blindness can distinguish these colours (Okabe and Ito). The first four differ most. */
const COLOURS = ["#0072b2", "#e69f00", "#009e73", "#cc79a7", "#d55e00", "#56b4e9", "#555555"] as const;
/** Paths from a point. They distinguish the series in a print without colours. */
const MARKERS = [
  "m-3.5 0a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0-7 0", // circle
  "m-3.5-3.5h7v7h-7z", // square
  "m0-4.5l4.5 8h-9z", // triangle
  "m0-5l5 5-5 5-5-5z", // diamond
  "m-4-4l8 8m0-8l-8 8", // cross
  "m0 4.5l4.5-8h-9z", // inverted triangle
  "m-5 0h10m-5-5v10", // plus
] as const;
/** A longer series has no markers, which would hide its line. */
const MARKERS_MAX = 40;
const INTERVALS_MAX = 8;
const ROUND_FACTORS = [1, 2, 5] as const;

/** Multiples of `factors` and a power of ten, which enclose the range from `min` to `max`. */
function roundValues(min: number, max: number, factors: readonly number[]): readonly number[] {
  const lowest = Math.floor(Math.log10(min));
  const powers = Array.from({ length: Math.ceil(Math.log10(max)) - lowest + 2 }, (_, at) => lowest + at);
  const all = powers.flatMap((power) => factors.map((factor) => factor * 10 ** power));
  const first = Math.max(
    0,
    all.findLastIndex((it) => it <= min),
  );
  return all.slice(
    first,
    Math.max(
      first + 1,
      all.findIndex((it) => it >= max),
    ) + 1,
  );
}

function ticksOf({ isLog, ticks, reaches = 0 }: Axis, values: readonly number[]): readonly number[] {
  if (ticks !== undefined) return ticks;
  const max = Math.max(reaches, ...values) || 1;
  if (isLog === true) {
    const fine = roundValues(Math.min(...values), max, ROUND_FACTORS);
    return fine.length <= INTERVALS_MAX + 1 ? fine : roundValues(Math.min(...values), max, [1]);
  }
  const minStep = max / INTERVALS_MAX;
  const step = roundValues(minStep, minStep, ROUND_FACTORS).find((it) => it >= minStep) ?? max;
  return Array.from({ length: Math.ceil(max / step) + 1 }, (_, at) => at * step);
}

interface Scale {
  readonly ticks: readonly number[];
  /** The coordinate of a value, moved by `shift`. */
  at(value: number, shift?: number): string;
}

/** Maps the values of an axis to the coordinates between `from` and `to`. */
function scaleOf(axis: Axis, values: readonly number[], from: number, to: number): Scale {
  const ticks = ticksOf(axis, values);
  const transform = axis.isLog === true ? Math.log10 : (value: number) => value;
  const low = transform(Math.min(...ticks));
  const high = transform(Math.max(...ticks));
  const at = (value: number, shift = 0) => {
    // An error bar can extend beyond the axis.
    const inside = Math.min(Math.max(value, Math.min(...ticks)), Math.max(...ticks));
    const share = high === low ? 0.5 : (transform(inside) - low) / (high - low);
    return (from + (to - from) * share + shift).toFixed(1);
  };
  return { ticks, at };
}

function fits(axis: Axis, value: number): boolean {
  return Number.isFinite(value) && (axis.isLog !== true || value > 0);
}

/** The position of each entry of the legend. An entry that does not fit starts a new row. */
function legendPositions(names: readonly string[], width: number): readonly Point[] {
  let x = LEFT;
  let y = HEIGHT + LEGEND_ROW / 2;
  return names.map((name) => {
    const length = LEGEND_KEY + CHARACTER_WIDTH * name.length;
    if (x > LEFT && x + length > width) {
      x = LEFT;
      y += LEGEND_ROW;
    }
    const position = { x, y };
    x += length + LEGEND_GAP;
    return position;
  });
}

function svgStart(width: number, height: number, escapedTitle: string): string {
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" role="img" aria-label="${escapedTitle}" font-family="Helvetica, Arial, sans-serif" font-size="12" fill="#222">
<rect width="${width}" height="${height}" fill="#fff"/>`;
}

interface StyledSeries extends Omit<Series, "colour"> {
  readonly colour: string | undefined;
  readonly marker: string | undefined;
}

/** The series with their colours and markers, without the points that the axes cannot show. */
function visibleSeries(plot: Plot): readonly StyledSeries[] {
  const styled = plot.series.map((series, at) => ({
    ...series,
    colour: COLOURS[(series.colour ?? at) % COLOURS.length],
    marker: MARKERS[(series.colour ?? at) % MARKERS.length],
    points: series.points.filter((point) => fits(plot.x, point.x) && fits(plot.y, point.y)),
  }));
  return styled.filter((it) => it.points.length > 0);
}

function drawGrid(x: Scale, y: Scale, right: number, bottom: number): readonly string[] {
  const vertical = x.ticks.map(
    (tick) =>
      `<path d="M${x.at(tick)} ${TOP}V${bottom}" stroke="#eee"/><text x="${x.at(tick)}" y="${bottom + 17}" text-anchor="middle">${formatNumber(tick)}</text>`,
  );
  const horizontal = y.ticks.map(
    (tick) =>
      `<path d="M${LEFT} ${y.at(tick)}H${right}" stroke="#ddd"/><text x="${LEFT - 8}" y="${y.at(tick)}" dy="4" text-anchor="end">${formatNumber(tick)}</text>`,
  );
  return [...vertical, ...horizontal];
}

/** Draws the line of a series, its markers and error bars, and its entry in the legend at `key`. */
function drawSeries(series: StyledSeries, xOf: (point: Point) => string, y: Scale, key: Point): string {
  const { name, points, colour, marker, isDashed } = series;
  const dashes = isDashed === true ? ' stroke-dasharray="6 4"' : "";

  const markers = (points.length > MARKERS_MAX ? [] : points).map((point) => {
    const [low, high] = point.interval?.map((end) => y.at(end)) ?? [];
    const bar = low === high ? "" : `<path d="M${xOf(point)} ${low}h-3h6h-3V${high}h-3h6" stroke-width="1"/>`;
    return `${bar}<path d="M${xOf(point)} ${y.at(point.y)}${marker}"><title>${escapeHtml(name)}: ${formatNumber(point.y)} at ${formatNumber(point.x)}</title></path>`;
  });

  return `<g fill="none" stroke="${colour}" stroke-width="1.5" stroke-linejoin="round">
<polyline${dashes} points="${points.map((it) => `${xOf(it)},${y.at(it.y)}`).join(" ")}"/>${markers.join("")}
<path d="M${key.x} ${key.y}h28"${dashes}/><path d="M${key.x + 14} ${key.y}${marker}"/></g>
<text x="${key.x + LEGEND_KEY}" y="${key.y + 4}">${escapeHtml(name)}</text>`;
}

/** An SVG image, which can be part of a page or a file of its own. It is an empty string without points. */
export function linePlot(plot: Plot): string {
  const series = visibleSeries(plot);
  if (series.length === 0) return "";

  const width = plot.isNarrow === true ? NARROW : WIDE;
  const right = width - RIGHT;
  const bottom = HEIGHT - BOTTOM;

  // Includes points without a value, so that plots of the same periods have the same axis.
  const allX = plot.series.flatMap(({ points }) => points.map((it) => it.x)).filter((it) => fits(plot.x, it));
  const discreteGap = new Set(allX).size > 1 ? SERIES_GAP : SERIES_GAP_SINGLE;
  const gap = plot.x.isDiscrete === true ? discreteGap : 0;
  const x = scaleOf(plot.x, allX, LEFT + gap * series.length, right - gap * series.length);

  const allY = series.flatMap(({ points }) => points.flatMap((it) => [it.y, ...(it.interval ?? [])]));
  const visibleY = allY.filter((it) => fits(plot.y, it));
  const y = scaleOf(plot.y, visibleY, bottom, TOP);

  const grid = drawGrid(x, y, right, bottom);
  const names = series.map((it) => it.name);
  const legend = legendPositions(names, width);
  const lines = series.map((line, at) => {
    const xOf = (point: Point) => x.at(point.x, gap * (at - (series.length - 1) / 2));
    return drawSeries(line, xOf, y, must(legend[at], "a position in the legend"));
  });

  const legendEnd = Math.max(...legend.map((it) => it.y)) + LEGEND_ROW;
  const note =
    plot.note === undefined
      ? []
      : [`<text x="${LEFT}" y="${legendEnd + 6}" font-style="italic">${escapeHtml(plot.note)}</text>`];
  const height = legendEnd + note.length * LEGEND_ROW;

  const title = escapeHtml(plot.title);
  return `${svgStart(width, height, title)}<text x="${width / 2}" y="20" text-anchor="middle" font-size="14" font-weight="600">${title}</text>
<text x="${(LEFT + right) / 2}" y="${HEIGHT - 8}" text-anchor="middle">${escapeHtml(plot.x.label)}</text>
<text transform="translate(14 ${(TOP + bottom) / 2}) rotate(-90)" text-anchor="middle">${escapeHtml(plot.y.label)}</text>
${[...grid, ...lines, ...note].join("\n")}
</svg>`;
}

const GRID_COLUMNS = 2;
/** The space above a grid for its title. */
const GRID_MARGIN = 32;

/** One SVG image with several narrow plots. It omits those without points. Each note is one line. */
export function plotGrid(
  title: string,
  plots: readonly Omit<Plot, "isNarrow">[],
  notes: readonly string[],
): string {
  const images = plots.map((it) => linePlot({ ...it, isNarrow: true })).filter((it) => it !== "");
  const rowHeight = Math.max(0, ...images.map((it) => Number(/ height="(\d+)"/.exec(it)?.[1])));
  const panels = images.map((image, at) => {
    const x = (at % GRID_COLUMNS) * NARROW;
    const y = GRID_MARGIN + Math.floor(at / GRID_COLUMNS) * rowHeight;
    return `<g transform="translate(${x} ${y})">${image}</g>`;
  });

  const width = GRID_COLUMNS * NARROW;
  const panelsEnd = GRID_MARGIN + Math.ceil(images.length / GRID_COLUMNS) * rowHeight;
  const height = panelsEnd + (notes.length + 1) * LEGEND_ROW;
  const lines = notes.map(
    (note, at) =>
      `<text x="${width / 2}" y="${panelsEnd + (at + 1) * LEGEND_ROW}" text-anchor="middle" font-style="italic">${escapeHtml(note)}</text>`,
  );
  return `${svgStart(width, height, escapeHtml(title))}
<text x="${width / 2}" y="22" text-anchor="middle" font-size="16" font-weight="600">${escapeHtml(title)}</text>
${[...panels, ...lines].join("\n")}
</svg>`;
}
