import { join } from "node:path";
import { defineConfig, type TestProjectInlineConfiguration } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";

const LONG = "**/*.long.test.ts";
const INTEGRATION = ["test/e2e/**/*.test.ts", "{packages,test}/**/*.integration.test.ts"];
const WEB = "test/e2e/web/**/*.test.ts";
const SIM = ["packages/simulator/test/**/*.test.ts", "test/sim/**/*.test.ts"];
const UNIT = ["{packages,examples}/*/test/**/*.test.ts", "test/{compliance,gates,vectors}/**/*.test.ts"];
/** Node loads these files itself. Vite's module runner would slow down every call between two modules. */
const NATIVE_SOURCES = /\/packages\/(?!web\/).*(?<!\.test)\.ts$/;

/** Small files that run for minutes. */
const SLOW_FILES = /\/e2e\/(?:guides|kills|byzantine-peer|membership)[\w-]*\.test\.ts$/;

/** Without timings, Vitest starts the largest files first. A slow file that starts last leaves a core idle. */
class SlowFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isSlow = (it: TestSpecification) => Number(SLOW_FILES.test(it.moduleId));
    return (await super.sort(files)).toSorted((a, b) => isSlow(b) - isSlow(a));
  }
}

interface ProjectOptions {
  readonly include: readonly string[];
  readonly exclude: readonly string[];
  /** Timeouts only catch tests that hang, so they leave room for a slow host. */
  readonly timeoutMs: number;
  /** Without isolation, a worker loads each module once instead of once per test file. */
  readonly isolate: boolean;
  /** Starts something that all files use. They then run one after another. */
  readonly sharedSetup?: string;
  readonly env?: Readonly<Record<string, string>>;
}

function project(name: string, options: ProjectOptions): TestProjectInlineConfiguration {
  const { include, exclude, timeoutMs, isolate, sharedSetup, env = {} } = options;
  return {
    extends: true,
    test: {
      name,
      include: [...include],
      exclude: ["**/node_modules/**", ...exclude],
      testTimeout: timeoutMs,
      hookTimeout: timeoutMs,
      isolate,
      env,
      ...(sharedSetup === undefined ? {} : { globalSetup: [sharedSetup], fileParallelism: false }),
    },
  };
}

export default defineConfig({
  test: {
    // Threads start faster than processes. The smallest supported host has two cores.
    pool: "threads",
    maxWorkers: 2,
    maxConcurrency: 4,
    sequence: { sequencer: SlowFilesFirst },
    server: { deps: { external: [NATIVE_SOURCES] } },
    setupFiles: [join(import.meta.dirname, "test/support/bundled-workers.ts")],
    passWithNoTests: true,
    // A focused test would skip all others and still pass.
    allowOnly: false,
    reporters: ["default", "./scripts/summary-reporter.ts"],
    projects: [
      project("unit", {
        include: UNIT,
        exclude: [...SIM, ...INTEGRATION, LONG],
        timeoutMs: 120_000,
        isolate: false,
      }),
      project("sim", { include: SIM, exclude: [...INTEGRATION, LONG], timeoutMs: 120_000, isolate: false }),
      project("integration", {
        include: INTEGRATION,
        exclude: [LONG, WEB],
        timeoutMs: 900_000,
        isolate: true,
      }),
      project("web", {
        include: [WEB],
        exclude: [LONG],
        timeoutMs: 300_000,
        isolate: false,
        sharedSetup: "test/e2e/web/support/setup.ts",
      }),
      project("web-long", {
        include: [`test/e2e/web/${LONG}`],
        exclude: [],
        timeoutMs: 900_000,
        isolate: false,
        sharedSetup: "test/e2e/web/support/setup.ts",
      }),
      // The unit tests again, with the full sample sizes (test/support/sample-size.ts).
      project("full", {
        include: UNIT,
        exclude: [...SIM, ...INTEGRATION, LONG],
        timeoutMs: 600_000,
        isolate: false,
        env: { TOUCHMARK_FULL_SAMPLES: "1" },
      }),
      project("long", {
        include: [`{packages,test}/${LONG}`],
        exclude: [WEB],
        timeoutMs: 3_600_000,
        isolate: true,
      }),
    ],
  },
});
