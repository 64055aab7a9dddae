/** `pnpm bench plot`: measures how Touchmark scales, and writes the results as JSON and as SVG plots. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { must, Prng } from "@touchmark/core";
import { linePlot } from "@touchmark/report";
import { MEDIUM_STATE, SMALL_STATE } from "./block/accounts.ts";
import { hostInfo } from "./host.ts";
import { markdownTable } from "./markdown.ts";
import { headlineBench } from "./net/network.ts";
import { Progress } from "./progress.ts";
import { figureNamed, runBench } from "./run-bench.ts";
import type { Settings } from "./settings.ts";
import { measureStates } from "./state/state.ts";

/** A plot, and the values of its series at one size. */
interface Panel {
  readonly name: string;
  readonly title: string;
  readonly unit: string;
  readonly values: Readonly<Record<string, number>>;
}

/** The results at one size. All sizes of a part have the same panels and series. */
interface Sample {
  readonly size: number;
  readonly panels: readonly Panel[];
}

export interface Part {
  readonly name: string;
  readonly sizeLabel: string;
  readonly isLog: boolean;
  measure(options: Settings): AsyncIterable<Sample>;
}

const [PROCESSES, PROCESSES_TINY] = [[4, 7, 10], [1]];
const LARGE_STATE = 20_000_000;
const NS_PER_MICROSECOND = 1_000;

async function* measureValidators(options: Settings): AsyncIterable<Sample> {
  for (const validators of options.isTiny ? PROCESSES_TINY : PROCESSES) {
    const figures = await runBench(headlineBench, { ...options, validators });
    const of = (name: string) => figureNamed(figures, `net.${name}`).value;
    const latencies = {
      "Median at rest": of("latency-unloaded"),
      "Median at 100 per second": of("latency-100"),
      "p99 at 100 per second": of("latency-100-p99"),
    };
    const throughput = { "Peak throughput": of("four-validators") };
    const cpu = { "CPU per transfer and validator": of("transfers.cpu") / NS_PER_MICROSECOND };
    const memory = { "Memory per validator": of("memory") };
    const panels = [
      { name: "throughput", title: "Throughput on one host", unit: "transfers/s", values: throughput },
      { name: "latency", title: "Time to finality on one host", unit: "ms", values: latencies },
      { name: "cpu", title: "CPU time at peak throughput", unit: "µs", values: cpu },
      { name: "memory", title: "Memory under load", unit: "MB", values: memory },
    ];
    yield { size: validators, panels };
  }
}

async function* measureState(options: Settings): AsyncIterable<Sample> {
  const { entries = options.isTiny ? SMALL_STATE : LARGE_STATE } = options;
  const sizes = [...[SMALL_STATE, MEDIUM_STATE, LARGE_STATE].filter((it) => it < entries), entries];
  const settings = {
    ...options,
    prng: new Prng(options.seed),
    isWanted: () => true,
    progress: new Progress(),
  };
  for (const it of await measureStates(sizes, settings)) {
    const rates = {
      "Warm cache": it.rate,
      "Without signatures": it.executionRate,
      "Cold cache": it.coldRate,
    };
    const memory = { "Under load": it.megabytes, "After the start": it.idleMegabytes };
    const panels = [
      { name: "rate", title: "Block validation on random accounts", unit: "transfers/s", values: rates },
      { name: "memory", title: "Memory of a node, without mapped files", unit: "MB", values: memory },
      { name: "restart", title: "Restart after a crash", unit: "ms", values: { Restart: it.restartMs } },
    ];
    yield { size: it.entries, panels };
  }
}

export const PARTS: readonly Part[] = [
  { name: "validators", sizeLabel: "Validators", isLog: false, measure: measureValidators },
  { name: "state", sizeLabel: "State entries", isLog: true, measure: measureState },
];

function plotOf(part: Part, samples: readonly Sample[], { name, title, unit, values }: Panel): string {
  const series = Object.keys(values).map((key) => ({
    name: key,
    points: samples.map(({ size, panels }) => ({
      x: size,
      y: must(panels.find((it) => it.name === name)?.values[key], "a value at each size"),
    })),
  }));
  const x = { label: part.sizeLabel, isLog: part.isLog, ticks: samples.map((it) => it.size) };
  return linePlot({ title, x, y: { label: unit }, series });
}

function rowOf(part: Part, { size, panels }: Sample): Readonly<Record<string, number>> {
  const cells = panels.flatMap(({ unit, values }) =>
    Object.entries(values).map(([key, value]) => [`${key}, ${unit}`, Number(value.toPrecision(4))] as const),
  );
  return { [part.sizeLabel]: size, ...Object.fromEntries(cells) };
}

/** Rewrites the files after each size, so that an interrupted run keeps its results. Returns a table. */
export async function plotPart(part: Part, directory: string, options: Settings): Promise<string> {
  mkdirSync(directory, { recursive: true });
  const path = join(directory, `scale-${part.name}`);
  const info = { ...hostInfo(), seed: options.seed };
  const samples: Sample[] = [];
  const rows: Readonly<Record<string, number>>[] = [];
  for await (const sample of part.measure(options)) {
    samples.push(sample);
    rows.push(rowOf(part, sample));
    writeFileSync(`${path}.json`, `${JSON.stringify({ ...info, rows }, undefined, 2)}\n`);
    for (const panel of sample.panels)
      writeFileSync(`${path}-${panel.name}.svg`, `${plotOf(part, samples, panel)}\n`);
  }
  return markdownTable(Object.keys(rows[0] ?? {}), rows.map(Object.values));
}
