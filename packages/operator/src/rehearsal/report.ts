/** The result of a rehearsal. Equal findings share one line, so its size does not grow with the state. */

/** A failure would harm the chain. A warning is a change that its users will notice. */
type Level = "failure" | "warning";

interface Finding {
  readonly level: Level;
  readonly message: string;
  /** Describes the first occurrence. */
  readonly example: string;
  count: number;
}

export class RehearsalReport {
  /** What was checked. */
  readonly steps: string[] = [];
  private readonly findings = new Map<string, Finding>();

  get hasFailed(): boolean {
    return [...this.findings.values()].some((it) => it.level === "failure");
  }

  /** `message` must not name a single record, transaction or timer. */
  add(level: Level, message: string, example: string): void {
    const finding = this.findings.getOrInsert(message, { level, message, example, count: 0 });
    finding.count++;
  }

  /** Reports an error, so that the remaining steps still run. */
  async attempt(step: string, run: () => unknown): Promise<void> {
    try {
      await run();
    } catch (error) {
      this.add("failure", `${step} stopped`, `${error}`);
    }
  }

  toJSON(): object {
    return { ok: !this.hasFailed, steps: this.steps, findings: [...this.findings.values()] };
  }

  toText(): string {
    const findings = [...this.findings.values()].map(
      ({ level, message, example, count }) =>
        `${level}: ${message} (${count === 1 ? "" : `${count} times, first: `}${example})`,
    );
    const result = this.hasFailed
      ? "The rehearsal failed. Do not install or vote for this release, and send this report to its developers."
      : "The rehearsal passed.";
    return [...this.steps, ...findings, result].join("\n");
  }
}
