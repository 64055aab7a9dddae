import { assert } from "@touchmark/core";

/**
 * N-75: what the node counts and measures, in Prometheus' text format. Names begin with `touchmark_`, times are in
 * seconds, labels are few and of few values: a label that an outsider could choose would fill the memory.
 */
type Labels = Readonly<Record<string, string>>;

interface Family {
  readonly name: string;
  readonly help: string;
  readonly type: "counter" | "gauge" | "histogram";
  lines(): readonly string[];
}

const NAME = /^touchmark_[a-z][a-z0-9_]*[a-z0-9]$/;
/** More would be a label whose values come from outside. */
const SERIES_MAX = 256;

const TO_ESCAPE = /["\\\n]/;

function escaped(value: string): string {
  if (!TO_ESCAPE.test(value)) return value;
  return value.replaceAll("\\", "\\\\").replaceAll('"', '\\"').replaceAll("\n", "\\n");
}

function labelText(labels: Labels): string {
  // Transactions have their labels written several times each, so no lists are made for it.
  let text = "";
  for (const name of Object.keys(labels)) {
    text += `${text === "" ? "{" : ","}${name}="${escaped(labels[name] ?? "")}"`;
  }
  return text === "" ? "" : `${text}}`;
}

/** Numbers by their labels. */
class Series {
  private readonly name: string;
  private readonly values = new Map<string, number>();

  constructor(name: string) {
    this.name = name;
  }

  add(labels: Labels, by: number): void {
    const text = labelText(labels);
    this.setAt(text, (this.values.get(text) ?? 0) + by);
  }

  set(labels: Labels, value: number): void {
    this.setAt(labelText(labels), value);
  }

  private setAt(text: string, value: number): void {
    assert(this.values.has(text) || this.values.size < SERIES_MAX, `${this.name} has too many labels`);
    this.values.set(text, value);
  }

  get(labels: Labels): number {
    return this.values.get(labelText(labels)) ?? 0;
  }

  clear(): void {
    this.values.clear();
  }

  lines(): readonly string[] {
    return [...this.values].map(([text, value]) => `${this.name}${text} ${value}`);
  }
}

/** Only ever rises. */
export class Counter implements Family {
  readonly name: string;
  readonly help: string;
  readonly type = "counter";
  private readonly series: Series;

  constructor(name: string, help: string) {
    this.name = name;
    this.help = help;
    this.series = new Series(name);
  }

  add(labels: Labels = {}, by = 1): void {
    assert(by >= 0, "a counter never falls");
    this.series.add(labels, by);
  }

  get(labels: Labels = {}): number {
    return this.series.get(labels);
  }

  lines(): readonly string[] {
    return this.series.lines();
  }
}

/** What is so now; asked for when it is read, or set when it changes. */
export class Gauge implements Family {
  readonly name: string;
  readonly help: string;
  readonly type = "gauge";
  private readonly series: Series;
  private readonly measure: ((gauge: Gauge) => void) | undefined;

  constructor(name: string, help: string, measure?: (gauge: Gauge) => void) {
    this.name = name;
    this.help = help;
    this.series = new Series(name);
    this.measure = measure;
  }

  set(value: number, labels: Labels = {}): void {
    this.series.set(labels, value);
  }

  /** Of what isn't there any more nothing is told. */
  clear(): void {
    this.series.clear();
  }

  lines(): readonly string[] {
    this.measure?.(this);
    return this.series.lines();
  }
}

/** Seconds: from a tenth of a millisecond to half a minute. */
const BUCKETS = [0.0001, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30];

interface Observed {
  readonly counts: Float64Array;
  sum: number;
  count: number;
}

/** How long things took. */
export class Histogram implements Family {
  readonly name: string;
  readonly help: string;
  readonly type = "histogram";
  private readonly series = new Map<string, Observed>();

  constructor(name: string, help: string) {
    this.name = name;
    this.help = help;
  }

  /** So many things that took as long. */
  observe(seconds: number, labels: Labels = {}, entities = 1): void {
    const observed = this.seriesOf(labelText(labels));
    const found = BUCKETS.findIndex((most) => seconds <= most);
    const at = found < 0 ? BUCKETS.length : found;
    observed.counts[at] = (observed.counts[at] ?? 0) + entities;
    observed.sum += seconds * entities;
    observed.count += entities;
  }

  private seriesOf(text: string): Observed {
    const known = this.series.get(text);
    if (known !== undefined) return known;
    assert(this.series.size < SERIES_MAX, `${this.name} has too many labels`);
    const observed = { counts: new Float64Array(BUCKETS.length + 1), sum: 0, count: 0 };
    this.series.set(text, observed);
    return observed;
  }

  lines(): readonly string[] {
    return [...this.series].flatMap(([text, { counts, sum, count }]) => {
      let seen = 0;
      const bucket = (le: string | number, value: number): string => {
        const labels = text === "" ? "" : `${text.slice(1, -1)},`;
        return `${this.name}_bucket{${labels}le="${le}"} ${value}`;
      };
      const buckets = BUCKETS.map((most, at) => {
        seen += counts[at] ?? 0;
        return bucket(most, seen);
      });
      const sums = [`${this.name}_sum${text} ${sum}`, `${this.name}_count${text} ${count}`];
      return [...buckets, bucket("+Inf", count), ...sums];
    });
  }
}

/** All that a node measures, each name once. */
export class Metrics {
  private readonly families = new Map<string, Family>();

  counter(name: string, help: string): Counter {
    return this.register(new Counter(name, help));
  }

  gauge(name: string, help: string, measure?: (gauge: Gauge) => void): Gauge {
    return this.register(new Gauge(name, help, measure));
  }

  histogram(name: string, help: string): Histogram {
    return this.register(new Histogram(name, help));
  }

  /** Prometheus' text format, version 0.0.4. */
  toText(): string {
    const all = [...this.families.values()].map((family) => {
      const { name, help, type } = family;
      const head = [`# HELP ${name} ${help.replaceAll("\n", " ")}`, `# TYPE ${name} ${type}`];
      return [...head, ...family.lines()].join("\n");
    });
    return `${all.join("\n")}\n`;
  }

  private register<F extends Family>(family: F): F {
    assert(NAME.test(family.name), `${family.name} is no name of a metric`);
    assert(!this.families.has(family.name), `${family.name} is measured twice`);
    this.families.set(family.name, family);
    return family;
  }
}
