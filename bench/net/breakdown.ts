/** Splits the latency and the cost of a phase into parts, from the nodes' metrics before and after it. */
import { NODE_STAGES, parseMetrics } from "@touchmark/cli/load";
import { mean } from "@touchmark/report";
import type { Load } from "./load.ts";
import { threadSecondsOf } from "./node-figures.ts";

const MS_PER_SECOND = 1_000;
const [NAME_WIDTH, VALUE_WIDTH] = [36, 9];

/** A node's metrics and CPU seconds per thread group, by series name. */
type Series = ReadonlyMap<string, number>;

interface Scrape {
  readonly at: number;
  readonly nodes: readonly Series[];
}

export async function scrape({ network, apis }: Load): Promise<Scrape> {
  const read = async (node: number): Promise<Series> => {
    const series = parseMetrics(await network.metricsOf(node));
    for (const [name, seconds] of threadSecondsOf(network.pidOf(node)))
      series.set(`thread_seconds{kind="${name}"}`, seconds);
    return series;
  };
  return { nodes: await Promise.all(apis.map((_, node) => read(node))), at: performance.now() };
}

type Row = readonly [name: string, value: number];

function section(title: string, rows: readonly Row[], hasTotal = true): readonly string[] {
  const total: Row = ["total", rows.reduce((sum, [, value]) => sum + value, 0)];
  const lines = (hasTotal ? [...rows, total] : rows).map(
    ([name, value]) => `  ${name.padEnd(NAME_WIDTH)}${value.toFixed(2).padStart(VALUE_WIDTH)}`,
  );
  return [title, ...lines];
}

/** Returns a function that gives a series' mean increase per validator. A name without labels adds up all its series. */
export function increaseOf(before: Scrape, after: Scrape): (name: string) => number {
  const meanOf = ({ nodes }: Scrape, name: string): number =>
    mean(
      nodes.map((series) =>
        [...series].reduce(
          (sum, [it, value]) => (it === name || it.startsWith(`${name}{`) ? sum + value : sum),
          0,
        ),
      ),
    );
  return (name) => meanOf(after, name) - meanOf(before, name);
}

/** Every value is a mean over the validators. */
export function breakdown(title: string, before: Scrape, after: Scrape): string {
  const increase = increaseOf(before, after);
  const blocks = increase('height{stage="final"}');
  const names = [...new Set(after.nodes.flatMap((it) => [...it.keys()]))];
  const perBlock = (metric: string, factor = 1): readonly Row[] =>
    names
      .flatMap((name): readonly Row[] => {
        const kind = new RegExp(`^${metric}\\{kind="(.+)"\\}$`).exec(name)?.[1];
        return kind === undefined ? [] : [[kind.replaceAll("_", " "), (factor * increase(name)) / blocks]];
      })
      .filter(([, value]) => value > 0);
  const stages = NODE_STAGES.map((stage): Row => {
    const of = (part: string) => increase(`stage_seconds_${part}{stage="${stage}"}`);
    return [stage, (MS_PER_SECOND * of("sum")) / Math.max(of("count"), Number.MIN_VALUE)];
  });
  const counts: readonly Row[] = [["transactions", increase("transactions_total") / blocks]];
  const seconds = (after.at - before.at) / MS_PER_SECOND;
  return [
    `${title}: ${blocks.toFixed(0)} blocks in ${seconds.toFixed(1)} s`,
    ...section("Mean latency of a transaction by stage, ms", stages),
    ...section("Per block and validator", [...counts, ...perBlock("work_total")], false),
    ...section("Messages sent per block and validator, one per recipient", perBlock("messages_sent_total")),
    ...section("CPU time per block and validator, ms", perBlock("thread_seconds", MS_PER_SECOND)),
  ].join("\n");
}
