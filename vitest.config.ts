import { existsSync, globSync, readFileSync } from "node:fs";
import { availableParallelism, totalmem } from "node:os";
import { join } from "node:path";
import { defineConfig, type TestProjectInlineConfiguration } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";

const SLOW = "**/*.slow.test.ts";
const LONG = "**/*.long.test.ts";
const INTEGRATION = ["test/e2e/**/*.test.ts", "{packages,test}/**/*.integration.test.ts"];
const WEB = "test/e2e/web/**/*.test.ts";
/** The directories of the tests that run in process. */
const UNIT_DIRECTORIES = [
  "{packages,examples}/*/test",
  "test/{bench,chaos,compatibility,compliance,fuzz,gates,mutants,sim,vectors}",
];
const UNIT = UNIT_DIRECTORIES.map((it) => `${it}/**/*.test.ts`);
/** Node loads these files itself. Vite's module runner would slow down every call between two modules. */
const NATIVE_SOURCES = /\/packages\/(?!web\/).*(?<!\.test)\.ts$/;
const BUNDLES = /\.mjs$/;

/** The files that start several nodes, and two small files that run for many minutes. */
const LONGEST_FILES =
  /\/test\/(?:chaos\/|e2e\/(?:faults\/|channels\/|web\/channels|install\/package))|\/(?:crash|faults)\.long\./;

/** Without timings, Vitest starts the largest files first. A slow file that starts last leaves a core idle. */
class LongestFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isLongest = (it: TestSpecification) => Number(LONGEST_FILES.test(it.moduleId));
    // A worker restarts when its next file is in another project, so the files of a project stay together.
    const projects = Map.groupBy(await super.sort(files), (it) => it.project.name);
    // The browser tests have no short files that could fill the end of a run, so they start first.
    const groups = [...projects].sort(([a], [b]) => Number(b === "web") - Number(a === "web"));
    return groups.flatMap(([, it]) => it.toSorted((a, b) => isLongest(b) - isLongest(a)));
  }
}

/** The unit and simulator tests that have a larger size (test/support/sample-size.ts). */
function sampledFiles(): string[] {
  const root = import.meta.dirname;
  const files = globSync(UNIT, { cwd: root });
  return files.filter((it) => readFileSync(join(root, it), "utf8").includes("sampleSize("));
}

type Options = NonNullable<TestProjectInlineConfiguration["test"]>;

/** Timeouts only catch tests that hang, so they leave room for a slow host. */
function project(name: string, timeoutMs: number, options: Options): TestProjectInlineConfiguration {
  const exclude = ["**/node_modules/**", ...(options.exclude ?? [])];
  return {
    extends: true,
    test: { name, testTimeout: timeoutMs, hookTimeout: timeoutMs, ...options, exclude },
  };
}

/** The memory of one worker with its nodes and its browser. */
const WORKER_BYTES = 3 * 2 ** 30;
const WORKERS = Math.max(2, Math.min(availableParallelism(), Math.floor(totalmem() / WORKER_BYTES)));

/** The passkey library probes experimental Web Crypto algorithms, and Node prints a warning for each. */
const IN_PROCESS: Options = { execArgv: ["--disable-warning=ExperimentalWarning"] };

/** A copy of the chain layer (scripts/extract-chain.ts) has no programs to bundle and no HTTP API to check. */
const SETUP_FILES = ["bundled-workers.ts", "byte-equality.ts", "check-responses.ts"]
  .map((it) => join(import.meta.dirname, "test/support", it))
  .filter((it) => existsSync(it));

const RUN_DIRECTORY = "test/support/run-directory.ts";
const RELEASE_PORTS = "test/support/release-ports.ts";
/** Each worker is a process, so that it can change its directory and so that its nodes stop when it exits. */
const REAL_PROCESSES: Options = {
  pool: "forks",
  // Unlike a thread, a process does not inherit the heap flags of scripts/test.ts.
  execArgv: process.execArgv,
  globalSetup: [RUN_DIRECTORY],
  setupFiles: [RELEASE_PORTS],
  // These tests spend much of their time waiting for processes and timers, so one more worker keeps the cores busy.
  maxWorkers: WORKERS + 1,
  sequence: { groupOrder: 1 },
  // Most polls here run a command or send a request, which takes CPU time from the nodes.
  expect: { poll: { interval: 200 } },
};
const BROWSER: Options = { ...REAL_PROCESSES, globalSetup: [RUN_DIRECTORY, "test/e2e/web/support/build.ts"] };
/** The long tests have no record of node starts and browser pages. Hooks run in reverse order, so the check is last. */
const RECORDED: Options = { setupFiles: ["test/support/e2e-record/setup.ts", RELEASE_PORTS] };

/** These tests run only the release archive, so they need none of the setup files. */
const DEPLOY: TestProjectInlineConfiguration = {
  extends: false,
  test: {
    name: "deploy",
    include: ["test/deploy/*.test.ts"],
    globalSetup: ["test/deploy/support/setup.ts"],
    pool: "forks",
    // Each file boots hosts of its own, and two files at once would overload a small computer.
    maxWorkers: 1,
    sequence: { groupOrder: 2 },
    testTimeout: 3_600_000,
    hookTimeout: 3_600_000,
    expect: { requireAssertions: true, poll: { interval: 2_000, timeout: 900_000 } },
  },
};

export default defineConfig({
  test: {
    // Threads start faster than processes.
    pool: "threads",
    maxWorkers: WORKERS,
    // A worker loads each module once instead of once for each file.
    isolate: false,
    maxConcurrency: 4,
    sequence: { sequencer: LongestFilesFirst },
    server: { deps: { external: [NATIVE_SOURCES, BUNDLES] } },
    setupFiles: SETUP_FILES,
    expect: {
      requireAssertions: true,
      // The default of one second is too short for a busy host.
      poll: { timeout: 60_000 },
    },
    // A focused test would skip all others and still pass.
    allowOnly: false,
    // Lists only failed tests. It keeps console output, because that says which third-party data is absent.
    reporters: [["minimal", { silent: false }], "./scripts/summary-reporter.ts"],
    projects: [
      project("quick", 120_000, { ...IN_PROCESS, include: UNIT, exclude: [...INTEGRATION, SLOW, LONG] }),
      project("slow", 120_000, { ...IN_PROCESS, include: UNIT_DIRECTORIES.map((it) => `${it}/${SLOW}`) }),
      project("integration", 600_000, {
        ...REAL_PROCESSES,
        ...RECORDED,
        include: INTEGRATION,
        exclude: [LONG, WEB],
      }),
      project("web", 300_000, { ...BROWSER, ...RECORDED, include: [WEB] }),
      project("full", 900_000, {
        include: sampledFiles(),
        exclude: [...INTEGRATION, LONG],
        env: { TOUCHMARK_FULL_SAMPLES: "1" },
      }),
      project("long", 3_600_000, { ...REAL_PROCESSES, include: [`{packages,test}/${LONG}`], exclude: [WEB] }),
      // The browser tests that have a sample size, with every page and every form.
      project("web-long", 900_000, {
        ...BROWSER,
        include: [
          "test/e2e/web/{channels,governance,members,pages,passport,shop,shop/rate-card,site,staff}.test.ts",
        ],
        env: { TOUCHMARK_FULL_SAMPLES: "1" },
      }),
      DEPLOY,
    ],
  },
});
