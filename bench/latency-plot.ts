import type { Figure } from "./figure.ts";
import { SHARES } from "./net/saturation.ts";

/** Plots latency, on a logarithmic scale, against load as a share of peak throughput. */
const [WIDTH, HEIGHT, LEFT, RIGHT, BOTTOM] = [900, 260, 60, 230, 30] as const;
const PERCENTS = SHARES.map((share) => 100 * share);
const COLOURS = ["#1565c0", "#ef6c00", "#2e7d32", "#8e24aa"] as const;

interface Point {
  readonly percent: number;
  readonly ms: number;
}

interface Curve {
  readonly name: string;
  readonly points: readonly Point[];
}

/** Finds the figures by the names that saturation.ts gives them. */
function curvesOf(figures: readonly Figure[]): readonly Curve[] {
  const value = (name: string) => figures.find((it) => it.bench === name)?.value;
  return figures.flatMap(({ bench, value: peak }) => {
    const [, shape] = /^net\.(.+)\.peak$/.exec(bench) ?? [];
    if (shape === undefined) return [];
    return ["p50", "p99"].flatMap((part) => {
      const points = PERCENTS.flatMap((percent) => {
        const ms = value(`net.${shape}.at-${percent}-percent.${part}`);
        return ms === undefined ? [] : [{ percent, ms }];
      });
      return points.length < 2 ? [] : [{ name: `${shape} ${part} of ${peak.toFixed(0)} tx/s`, points }];
    });
  });
}

/** Returns an empty string if the run has no latency figures. */
export function latencyPlot(figures: readonly Figure[]): string {
  const curves = curvesOf(figures);
  const all = curves.flatMap((it) => it.points);
  if (all.length === 0) return "";
  const powers = [Math.min(...all.map((it) => it.ms)), Math.max(...all.map((it) => it.ms))].map(Math.log10);
  const [minPower, maxPower] = [Math.floor(powers[0] ?? 0), Math.ceil(powers[1] ?? 1)];
  const x = (percent: number) => LEFT + ((WIDTH - LEFT - RIGHT) * percent) / 100;
  const y = (power: number) =>
    HEIGHT - BOTTOM - ((HEIGHT - BOTTOM - 10) * (power - minPower)) / Math.max(1, maxPower - minPower);
  const lines = Array.from({ length: maxPower - minPower + 1 }, (_, i) => {
    const at = y(minPower + i);
    return `<path class="baseline" d="M${LEFT} ${at}H${WIDTH - RIGHT}"/><text x="0" y="${at + 4}">${10 ** (minPower + i)} ms</text>`;
  });
  const drawn = curves.map(({ name, points }, i) => {
    const colour = COLOURS[(i >> 1) % COLOURS.length];
    const coordinates = points.map(({ percent, ms }) => [x(percent), y(Math.log10(ms))] as const);
    const [endX = 0, endY = 0] = coordinates.at(-1) ?? [];
    const dashes = i % 2 === 1 ? ' stroke-dasharray="6 4"' : "";
    return `<polyline fill="none" stroke="${colour}" stroke-width="2"${dashes} points="${coordinates.map((it) => it.join(",")).join(" ")}"/>
<text x="${endX + 6}" y="${endY + 4}">${name}</text>`;
  });
  const axis = PERCENTS.map((it) => `<text x="${x(it) - 12}" y="${HEIGHT - 8}">${it} %</text>`).join("");
  return `<h2>Latency by load</h2><svg viewBox="0 0 ${WIDTH} ${HEIGHT}">${lines.join("")}${drawn.join("\n")}${axis}</svg>`;
}
