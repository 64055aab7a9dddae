import type { Reporter, TestModule } from "vitest/node";

/**
 * Prints `N passed, N failed, N skipped` as the last line, for CI systems to parse. The line is written on
 * process exit, so that it follows the output of the other reporters.
 */
export default class SummaryReporter implements Reporter {
  private passed = 0;
  private failed = 0;
  private skipped = 0;

  onInit(): void {
    process.once("exit", () => {
      // A run without any test counts as a failure.
      if (this.passed + this.failed === 0 && !process.exitCode) process.exitCode = 1;
      process.stdout.write(`${this.passed} passed, ${this.failed} failed, ${this.skipped} skipped\n`);
    });
  }

  onTestRunEnd(modules: readonly TestModule[], unhandledErrors: readonly unknown[]): void {
    this.passed = 0;
    this.skipped = 0;
    // An error outside any test fails the run, so the summary must not show "0 failed".
    this.failed = unhandledErrors.length;
    for (const module of modules) this.count(module);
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
