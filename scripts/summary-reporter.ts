import { mkdirSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import type { Reporter, TestModule, Vitest } from "vitest/node";

const SLOWEST_SHOWN = 10;
const PROGRESS_LINES_MAX = 20;
const ERROR_CHARACTERS_MAX = 2_000;
const OTHER_TIERS = " (quick tests only; run `npx -y pnpm test:slow` for more, or `bash .ci/run` for all)";

interface FileTime {
  readonly project: string;
  readonly file: string;
  readonly seconds: number;
}

/** Includes the time to load the file, because a file can start a network at its top level. */
function timeOf(root: string, module: TestModule): FileTime {
  const { collectDuration, setupDuration, duration } = module.diagnostic();
  const seconds = (collectDuration + setupDuration + duration) / 1_000;
  return { project: module.project.name, file: relative(root, module.moduleId), seconds };
}

/** Writes one file for each project, so that the stages of a CI run do not overwrite each other. */
function recordTimes(directory: string, times: readonly FileTime[]): void {
  mkdirSync(directory, { recursive: true });
  for (const [project, files] of Map.groupBy(times, (it) => it.project)) {
    const lines = files.map(({ seconds, file }) => `${seconds.toFixed(1)}\t${file}\n`);
    writeFileSync(join(directory, `${project || "tests"}.tsv`), lines.join(""));
  }
}

/**
 * Prints the progress of a run. Records the time of every test file in `out/test-times`, and prints the
 * slowest files.
 *
 * Prints `N passed, N failed, N skipped` as the last line, for CI systems to parse. The line is written on
 * process exit, so that it follows the output of the other reporters.
 */
export default class SummaryReporter implements Reporter {
  private passed = 0;
  private failed = 0;
  private skipped = 0;
  private files = 0;
  private finishedFiles = 0;
  private root = "";
  private slowest: readonly FileTime[] = [];

  onInit(vitest: Vitest): void {
    this.root = vitest.config.root;
    const advice = vitest.projects.every((it) => it.name === "quick") ? OTHER_TIERS : "";
    process.once("exit", () => {
      // A run without any test counts as a failure.
      if (this.passed + this.failed === 0 && !process.exitCode) process.exitCode = 1;
      const lines = this.slowest.map(({ seconds, file }) => `${seconds.toFixed(1).padStart(8)} s  ${file}\n`);
      if (lines.length > 0)
        process.stdout.write(`Slowest files (all are in out/test-times):\n${lines.join("")}\n`);
      process.stdout.write(
        `${this.passed} passed, ${this.failed} failed, ${this.skipped} skipped${advice}\n`,
      );
    });
  }

  onTestRunStart(files: readonly unknown[]): void {
    this.files = files.length;
    this.finishedFiles = 0;
  }

  onTestModuleEnd(module: TestModule): void {
    this.printErrors(module);
    this.finishedFiles++;
    if (this.finishedFiles % Math.ceil(this.files / PROGRESS_LINES_MAX) > 0) return;
    const seconds = process.uptime().toFixed(0);
    process.stdout.write(`Finished ${this.finishedFiles} of ${this.files} test files in ${seconds} s\n`);
  }

  onTestRunEnd(modules: readonly TestModule[], unhandledErrors: readonly unknown[]): void {
    this.passed = 0;
    this.skipped = 0;
    // An error outside any test fails the run, so the summary must not show "0 failed".
    this.failed = unhandledErrors.length;
    for (const module of modules) this.count(module);
    const times = modules.map((it) => timeOf(this.root, it)).sort((a, b) => b.seconds - a.seconds);
    recordTimes(join(this.root, "out/test-times"), times);
    this.slowest = times.slice(0, SLOWEST_SHOWN);
  }

  /** Vitest prints its errors only at the end of the run, which can be much later. */
  private printErrors(module: TestModule): void {
    if (this.files <= PROGRESS_LINES_MAX) return;
    const errors = [
      ...[module, ...module.children.allSuites()].flatMap((it) => it.errors()),
      ...[...module.children.allTests("failed")].flatMap((it) => it.result().errors ?? []),
    ];
    for (const { message, diff = "", stacks } of errors) {
      const line = stacks?.find((it) => it.file === module.moduleId)?.line ?? 1;
      const text = `${message}\n${diff}`.slice(0, ERROR_CHARACTERS_MAX);
      process.stdout.write(`Error in ${relative(this.root, module.moduleId)}:${line}: ${text}\n`);
    }
  }

  private count(module: TestModule): void {
    let failedTests = 0;
    for (const test of module.children.allTests()) {
      const { state } = test.result();
      if (state === "passed") this.passed++;
      else if (state === "failed") failedTests++;
      else this.skipped++;
    }
    // A file that fails to load, or whose hook throws, has no failed test of its own.
    this.failed += module.state() === "failed" ? Math.max(failedTests, 1) : failedTests;
  }
}
