import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, statfsSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";

const HELP = `Usage: pnpm test [vitest arguments]               the quick unit, vector and simulator tests
       pnpm test:slow [vitest arguments]          the slower ones, in *.slow.test.ts
       pnpm test:integration [vitest arguments]   tests on real processes
       pnpm test:web [vitest arguments]           the web app in Chromium
       pnpm test:long [vitest arguments]          unit and browser tests with full sample sizes, and *.long.test.ts
       pnpm test:deploy [vitest arguments]        the files in deploy/, on Docker, Kubernetes and systemd (needs root)

Arguments are passed to vitest, for example part of a file path, or -t "part of a test name".
With a path or a name, pnpm test also runs the matching slow tests.
Only failed tests are listed. Add --reporter=verbose to list all tests.
Temporary files go to /dev/shm if it is large enough. Set TMPDIR to choose another directory.
The last line counts the passed, failed and skipped tests. A run without any test fails.
`;

const ROOT = join(import.meta.dirname, "..");
const COMPILE_CACHE = join(ROOT, "node_modules/.cache/compiled");
const MEMORY_DIRECTORY = "/dev/shm";
const MEMORY_FREE_BYTES_MIN = 12 * 2 ** 30;
/**
 * Tests create many large buffers. By default, every 64 MiB of them starts a full garbage collection, which can take
 * half of a long run's CPU time. The second flag prevents that.
 */
const HEAP_FLAGS = ["--initial-old-space-size=512", "--external-memory-accounted-in-global-limit"];

/** Tests flush many small files, which takes a fifth of their time on a disk. Some tests also execute their files. */
function canUseMemoryDirectory(): boolean {
  if (process.platform !== "linux" || "TMPDIR" in process.env || !existsSync(MEMORY_DIRECTORY)) return false;
  const mounts = readFileSync("/proc/mounts", "utf8").split("\n");
  if (mounts.some((it) => it.includes(` ${MEMORY_DIRECTORY} `) && it.includes("noexec"))) return false;
  const { bavail, bsize } = statfsSync(MEMORY_DIRECTORY);
  return bavail * bsize >= MEMORY_FREE_BYTES_MIN;
}

function defaultProjects(args: readonly string[]): readonly string[] {
  if (args.some((arg) => arg.startsWith("--project"))) return [];
  const hasFilter = args.some((arg) => !arg.startsWith("-"));
  return hasFilter ? ["--project=quick", "--project=slow"] : ["--project=quick"];
}

function main(args: readonly string[]): number {
  if (args.includes("--help")) {
    console.log(HELP);
    return 0;
  }
  const vitest = join(ROOT, "node_modules/vitest/vitest.mjs");
  const projects = defaultProjects(args);
  // A test that spawns `node` must get the version that runs this suite.
  const path = dirname(process.execPath) + delimiter + (process.env["PATH"] ?? "");
  const vitestArgs = [...HEAP_FLAGS, vitest, "run", ...projects, ...args.filter((arg) => arg !== "--")];
  // The long tests write too much to keep it in memory.
  const usesMemory = !args.includes("--project=long") && canUseMemoryDirectory();
  const run = spawnSync(process.execPath, vitestArgs, {
    cwd: ROOT,
    stdio: "inherit",
    env: {
      NODE_COMPILE_CACHE: COMPILE_CACHE,
      ...process.env,
      PATH: path,
      ...(usesMemory && { TMPDIR: MEMORY_DIRECTORY }),
    },
  });
  if (run.error !== undefined) throw run.error;
  return run.status ?? 1;
}

process.exitCode = main(process.argv.slice(2));
