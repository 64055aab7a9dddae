/** Line plots, tables and pages for reports. The output loads no scripts, fonts or images. */

interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Series {
  readonly name: string;
  readonly points: readonly Point[];
  /** An index into the palette. The default is the position of the series. */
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
}

export interface Plot {
  readonly title: string;
  readonly x: Axis;
  readonly y: Axis;
  readonly series: readonly Series[];
}

const [WIDTH, HEIGHT, LEFT, RIGHT, TOP, BOTTOM] = [900, 320, 76, 230, 36, 46] as const;
const LEGEND_ROW = 20;
/** Readers with colour blindness can distinguish these colours (Okabe and Ito). */
const COLOURS = ["#0072b2", "#e69f00", "#d55e00", "#009e73", "#cc79a7", "#56b4e9", "#555555"] as const;
/** A longer series has no markers, which would hide its line. */
const MARKERS_MAX = 40;
const INTERVALS_MAX = 8;
const ROUND_FACTORS = [1, 2, 5] as const;

const STYLE = `
body { font: 15px/1.5 system-ui, sans-serif; margin: 24px auto; padding: 0 16px; max-width: 960px; color: #222 }
h1 { font-size: 22px } h2 { font-size: 17px; margin: 32px 0 4px } p { color: #555; margin: 4px 0 12px } svg { width: 100% }
table { border-collapse: collapse; width: 100%; margin-bottom: 16px; font-variant-numeric: tabular-nums }
td, th { padding: 3px 8px; border-bottom: 1px solid #ddd; text-align: right } td:first-child, th:first-child { text-align: left }
`;

export function escapeHtml(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll('"', "&quot;");
}

/** Whole numbers keep all their digits. Other numbers have about four. */
export function formatNumber(value: number): string {
  const digits = value >= 1_000 ? { maximumFractionDigits: 0 } : { maximumSignificantDigits: 4 };
  return value.toLocaleString("en", digits);
}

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

function ticksOf({ isLog, ticks }: Axis, values: readonly number[]): readonly number[] {
  if (ticks !== undefined) return ticks;
  const max = Math.max(...values) || 1;
  if (isLog === true) {
    const fine = roundValues(Math.min(...values), max, ROUND_FACTORS);
    return fine.length <= INTERVALS_MAX + 1 ? fine : roundValues(Math.min(...values), max, [1]);
  }
  const minStep = max / INTERVALS_MAX;
  const step = roundValues(minStep, minStep, ROUND_FACTORS).find((it) => it >= minStep) ?? max;
  return Array.from({ length: Math.ceil(max / step) + 1 }, (_, at) => at * step);
}

/** Maps the values of an axis to the coordinates between `from` and `to`. */
function scaleOf(axis: Axis, values: readonly number[], from: number, to: number) {
  const ticks = ticksOf(axis, values);
  const transform = axis.isLog === true ? Math.log10 : (value: number) => value;
  const [low, high] = [transform(Math.min(...ticks)), transform(Math.max(...ticks))];
  const at = (value: number) =>
    (from + ((to - from) * (transform(value) - low)) / (high - low || 1)).toFixed(1);
  return { ticks, at };
}

function fits(axis: Axis, value: number): boolean {
  return Number.isFinite(value) && (axis.isLog !== true || value > 0);
}

/** An SVG image, which can be part of a page or a file of its own. It is an empty string without points. */
export function linePlot(plot: Plot): string {
  const series = plot.series
    .map((it, at) => ({
      ...it,
      colour: COLOURS[(it.colour ?? at) % COLOURS.length],
      points: it.points.filter((point) => fits(plot.x, point.x) && fits(plot.y, point.y)),
    }))
    .filter((it) => it.points.length > 0);
  if (series.length === 0) return "";
  const allY = series.flatMap(({ points }) => points.map((it) => it.y));
  const [right, bottom] = [WIDTH - RIGHT, HEIGHT - BOTTOM];
  // Includes points without a value, so that plots of the same periods have the same axis.
  const allX = plot.series.flatMap(({ points }) => points.map((it) => it.x)).filter((it) => fits(plot.x, it));
  const x = scaleOf(plot.x, allX, LEFT, right);
  const y = scaleOf(plot.y, allY, bottom, TOP);
  const grid = [
    ...x.ticks.map(
      (it) =>
        `<path d="M${x.at(it)} ${TOP}V${bottom}" stroke="#eee"/><text x="${x.at(it)}" y="${bottom + 17}" text-anchor="middle">${formatNumber(it)}</text>`,
    ),
    ...y.ticks.map(
      (it) =>
        `<path d="M${LEFT} ${y.at(it)}H${right}" stroke="#ddd"/><text x="${LEFT - 8}" y="${y.at(it)}" dy="4" text-anchor="end">${formatNumber(it)}</text>`,
    ),
  ];
  const lines = series.map(({ name, points, colour, isDashed }, row) => {
    const stroke = `fill="none" stroke="${colour}" stroke-width="2"${isDashed === true ? ' stroke-dasharray="6 4"' : ""}`;
    const markers = (points.length > MARKERS_MAX ? [] : points).map(
      (it) =>
        `<circle cx="${x.at(it.x)}" cy="${y.at(it.y)}" r="3" fill="${colour}"><title>${escapeHtml(name)}: ${formatNumber(it.y)} at ${formatNumber(it.x)}</title></circle>`,
    );
    const legendY = TOP + 6 + row * LEGEND_ROW;
    return `<polyline ${stroke} stroke-linejoin="round" points="${points.map((it) => `${x.at(it.x)},${y.at(it.y)}`).join(" ")}"/>${markers.join("")}
<path d="M${right + 20} ${legendY}h22" ${stroke}/><text x="${right + 48}" y="${legendY + 4}">${escapeHtml(name)}</text>`;
  });
  const title = escapeHtml(plot.title);
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="${title}" font-family="system-ui, sans-serif" font-size="12" fill="#222">
<rect width="${WIDTH}" height="${HEIGHT}" fill="#fff"/><text x="${LEFT}" y="20" font-size="14" font-weight="600">${title}</text>
<text x="${(LEFT + right) / 2}" y="${HEIGHT - 8}" text-anchor="middle">${escapeHtml(plot.x.label)}</text>
<text transform="translate(14 ${(TOP + bottom) / 2}) rotate(-90)" text-anchor="middle">${escapeHtml(plot.y.label)}</text>
${[...grid, ...lines].join("\n")}
</svg>`;
}

/** An empty string without rows. */
export function htmlTable(head: readonly string[], rows: readonly (readonly (string | number)[])[]): string {
  const rowOf = (tag: string, cells: readonly (string | number)[]) =>
    `<tr>${cells.map((it) => `<${tag}>${typeof it === "number" ? formatNumber(it) : escapeHtml(it)}</${tag}>`).join("")}</tr>`;
  if (rows.length === 0) return "";
  return `<table>${[rowOf("th", head), ...rows.map((it) => rowOf("td", it))].join("\n")}</table>`;
}

/** `parts` are HTML, and `style` is CSS that only this page needs. */
export function htmlPage(title: string, parts: readonly string[], style = ""): string {
  return `<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>${escapeHtml(title)}</title><style>${STYLE}${style}</style>
<h1>${escapeHtml(title)}</h1>
${parts.join("\n")}</html>
`;
}
