/** The HTML report of `sim compare`: one chart per metric and network. */
import type { Leader, Measurement } from "../src/index.ts";

export interface Row extends Measurement {
  readonly network: string;
  readonly leader: Leader;
  readonly protocol: string;
  readonly validators: number;
}

interface Metric {
  readonly heading: string;
  readonly title: string;
  readonly description: string;
  readonly of: (row: Row) => number;
  readonly format: (value: number) => string;
  /** A percentage has a linear axis from 0 to 100. Other axes are logarithmic. */
  readonly isPercentage?: true;
}

const number = (value: number) => value.toLocaleString("en", { maximumSignificantDigits: 3 });
const percentage = { format: (value: number) => `${value.toFixed(0)} %`, isPercentage: true } as const;

export const METRICS: readonly Metric[] = [
  {
    heading: "latency ms",
    title: "Latency in milliseconds",
    description: "The mean time from submission until a correct validator has the finality certificate.",
    of: (it) => it.latencyMs,
    format: number,
  },
  {
    heading: "messages/tx",
    title: "Messages per transaction",
    description:
      "All messages between validators, including transaction bodies. Under load, more transactions share a block.",
    of: (it) => it.messages,
    format: number,
  },
  {
    heading: "bytes/tx",
    title: "Bytes per transaction",
    description: "The encoded size of those messages. A transaction has 200 bytes.",
    of: (it) => it.bytes,
    format: number,
  },
  {
    heading: "unfair",
    title: "Pairs ordered unfairly",
    description:
      "Every correct validator received one transaction before any received the other, but it was ordered second.",
    of: (it) => (100 * it.unfair) / it.pairs,
    ...percentage,
  },
  {
    heading: "swapped",
    title: "Pairs swapped",
    description:
      "The transaction that was submitted second was ordered first. This is fair if their arrival times overlap.",
    of: (it) => (100 * it.flipped) / it.pairs,
    ...percentage,
  },
];

const [WIDTH, HEIGHT, LEFT, RIGHT, TOP, BOTTOM] = [480, 240, 90, 16, 12, 40] as const;
const [SIZE_MIN, SIZE_MAX] = [4, 31] as const;
const COLOURS = ["#0072b2", "#d55e00", "#009e73", "#cc79a7"];
const DASHES: Readonly<Record<Leader, string>> = { honest: "none", Byzantine: "6 4" };

function unique<T>(items: readonly T[]): readonly T[] {
  return [...new Set(items)];
}

/** The values of the grid lines, in equal distances. */
function ticksOf(metric: Metric, rows: readonly Row[]): readonly number[] {
  if (metric.isPercentage) return [0, 25, 50, 75, 100];
  const powers = rows.map((it) => Math.log10(metric.of(it)));
  const lowest = Math.floor(Math.min(...powers));
  return Array.from({ length: Math.floor(Math.max(...powers)) - lowest + 2 }, (_, at) => 10 ** (lowest + at));
}

function chart(metric: Metric, network: string, all: readonly Row[]): string {
  const rows = all.filter((it) => it.network === network);
  const ticks = ticksOf(metric, rows);
  const scale = metric.isPercentage ? (value: number) => value : Math.log10;
  const [low, high] = [scale(Math.min(...ticks)), scale(Math.max(...ticks))];
  const x = (size: number) =>
    (LEFT + ((size - SIZE_MIN) / (SIZE_MAX - SIZE_MIN)) * (WIDTH - LEFT - RIGHT)).toFixed(1);
  const y = (value: number) =>
    (TOP + ((high - scale(value)) / (high - low)) * (HEIGHT - TOP - BOTTOM)).toFixed(1);
  const grid = ticks.map(
    (it) =>
      `<path d="M${LEFT} ${y(it)}H${WIDTH - RIGHT}" stroke="#ddd"/><text x="${LEFT - 8}" y="${y(it)}" dy="4" text-anchor="end">${metric.format(it)}</text>`,
  );
  const sizes = unique(rows.map((it) => it.validators)).map(
    (it) => `<text x="${x(it)}" y="${HEIGHT - BOTTOM + 18}" text-anchor="middle">${it}</text>`,
  );
  const protocols = unique(rows.map((it) => it.protocol));
  const lines = [...Map.groupBy(rows, (it) => `${it.protocol} ${it.leader}`).values()].flatMap((series) =>
    series.map((it, at) => {
      const [colour, from] = [COLOURS[protocols.indexOf(it.protocol)], series[at - 1] ?? it];
      const [cx, cy] = [x(it.validators), y(metric.of(it))];
      const label = `${it.protocol}, ${it.leader} leader, ${it.validators} validators: ${metric.format(metric.of(it))}`;
      return `<path d="M${x(from.validators)} ${y(metric.of(from))}L${cx} ${cy}" stroke="${colour}" stroke-width="2" stroke-dasharray="${DASHES[it.leader]}"/>
<circle cx="${cx}" cy="${cy}" r="3.5" stroke="${colour}" fill="${it.leader === "honest" ? colour : "#fff"}"><title>${label}</title></circle>`;
    }),
  );
  const axis = `<text x="${(WIDTH + LEFT) / 2}" y="${HEIGHT - 4}" text-anchor="middle">validators</text>`;
  return `<figure><figcaption>${network}</figcaption><svg viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="${metric.title}, ${network}">
${[...grid, ...sizes, axis, ...lines].join("\n")}</svg></figure>`;
}

export function comparisonPage(rows: readonly Row[]): string {
  const key = (label: string, colour: string | undefined, dashes: string) =>
    `<span><svg width="28" height="10"><path d="M0 5H28" stroke="${colour}" stroke-width="3" stroke-dasharray="${dashes}"/><circle cx="14" cy="5" r="4" stroke="${colour}" fill="${dashes === DASHES.honest ? colour : "#fff"}"/></svg> ${label}</span>`;
  const legend = [
    ...unique(rows.map((it) => it.protocol)).map((it, at) => key(it, COLOURS[at], "none")),
    ...Object.entries(DASHES).map(([leader, dashes]) => key(`${leader} leader`, "#555", dashes)),
  ];
  const sections = METRICS.map((metric) => {
    const charts = unique(rows.map((it) => it.network)).map((network) => chart(metric, network, rows));
    return `<h2>${metric.title}</h2><p>${metric.description}</p><div>${charts.join("")}</div>`;
  });
  return `<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>Consensus protocols compared</title>
<style>
body { font: 15px/1.5 system-ui, sans-serif; max-width: 980px; margin: 2em auto; padding: 0 1em; color: #222 }
h2, p { margin-bottom: 0 } h2 + p { margin: 0 0 .5em } svg text { font-size: 12px; fill: #555 }
div { display: flex; flex-wrap: wrap } figure { flex: 1 1 380px; margin: 0 } figcaption { text-align: center; font-weight: 600 }
header { position: sticky; top: 0; background: #fff; padding: .6em 0; display: flex; flex-wrap: wrap; gap: 0 1.5em }
</style>
<h1>Consensus protocols compared</h1>
<p>Each point is a simulated run with ${rows[0]?.pairs} pairs of concurrent transactions. Hosts take no time to compute.
In a run with a Byzantine leader, the first f validators try to swap each pair. Where leaders take turns, as in Tendermint,
the correct validators lead the other heights.</p>
<header>${legend.join("")}</header>
${sections.join("\n")}</html>
`;
}
