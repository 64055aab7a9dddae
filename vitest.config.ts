import { defineConfig, type TestProjectInlineConfiguration } from "vitest/config";

const LONG = "**/*.long.test.ts";
const SIM = ["test/sim/**/*.test.ts", "packages/simulator/test/**/*.test.ts"];

function project(
  name: string,
  include: readonly string[],
  options: { readonly exclude?: readonly string[]; readonly timeoutMs: number },
): TestProjectInlineConfiguration {
  const { exclude = [], timeoutMs } = options;
  return {
    extends: true,
    test: {
      name,
      include: [...include],
      exclude: ["**/node_modules/**", ...exclude],
      testTimeout: timeoutMs,
      hookTimeout: timeoutMs,
    },
  };
}

export default defineConfig({
  test: {
    // Threads start faster than processes; two are what the smallest machine has.
    pool: "threads",
    maxWorkers: 2,
    // Of hours that are measured by the clock, four fit into one.
    maxConcurrency: 4,
    passWithNoTests: true,
    // A focused test would leave the others out and pass.
    allowOnly: false,
    reporters: ["default", "./scripts/summary-reporter.ts"],
    projects: [
      // Long enough for a machine that has much else to do: a limit is there for what hangs.
      project("unit", ["packages/*/test/**/*.test.ts", "test/gates/**/*.test.ts"], {
        exclude: [...SIM, LONG],
        timeoutMs: 120_000,
      }),
      project("vectors", ["test/vectors/**/*.test.ts", "test/compliance/**/*.test.ts"], {
        exclude: [LONG],
        timeoutMs: 60_000,
      }),
      project("sim", SIM, { exclude: [LONG], timeoutMs: 120_000 }),
      project("e2e", ["test/e2e/**/*.test.ts"], { exclude: [LONG], timeoutMs: 900_000 }),
      project("long", [`{packages,test}/${LONG}`], { timeoutMs: 3_600_000 }),
    ],
  },
});
