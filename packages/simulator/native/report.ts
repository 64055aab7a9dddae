import {
  ADVERSARIES,
  addCounts,
  NO_COUNTS,
  RARE_STATES,
  type RandomRun,
  type RunViolation,
} from "../src/index.ts";

/** The totals of the runs of one search. */
export class Summary {
  runs = 0;
  private counts = NO_COUNTS;
  /** The number of runs that reached each protocol state. */
  private readonly states = new Map<string, number>();
  private readonly startedAt = performance.now();

  add({ counts, states }: RandomRun): void {
    this.runs += 1;
    this.counts = addCounts(this.counts, counts);
    for (const name of states.keys()) this.states.set(name, (this.states.get(name) ?? 0) + 1);
  }

  get progress(): string {
    return `${this.runs} runs, ${this.runsPerMinute} per minute, ${this.states.size} protocol states`;
  }

  private get runsPerMinute(): number {
    return Math.round((60_000 * this.runs) / (performance.now() - this.startedAt));
  }

  get json() {
    const { heights, transactions, viewChanges, crashes, partitions, attacks } = this.counts;
    const { runs, runsPerMinute, states } = this;
    return {
      runs,
      runsPerMinute,
      heights,
      transactions,
      viewChanges,
      crashes,
      partitions,
      protocolStates: states.size,
      rareStates: Object.fromEntries(RARE_STATES.map((name) => [name, states.get(name) ?? 0])),
      attacks: Object.fromEntries([...ADVERSARIES.keys()].map((name) => [name, attacks.get(name) ?? 0])),
    };
  }

  get table(): string {
    const { rareStates, attacks, ...totals } = this.json;
    const rows = (values: Readonly<Record<string, number>>) =>
      Object.entries(values).map(([name, value]) => {
        const label = name.replace(/(?<=[a-z])[A-Z]/g, (it) => ` ${it.toLowerCase()}`);
        return `  ${label.padEnd(42)}${String(value).padStart(9)}`;
      });
    return [
      "Totals",
      ...rows(totals),
      "Runs that reached a rare state",
      ...rows(rareStates),
      "Attacks",
      ...rows(attacks),
    ].join("\n");
  }
}

export function violationText({ property, detail, cause }: RunViolation): string {
  return `violation: ${property}: ${detail}${cause instanceof Error ? `\n${cause.stack}` : ""}`;
}
