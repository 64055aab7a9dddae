import { availableParallelism } from "node:os";
import { setFlagsFromString } from "node:v8";
import type { ResourceLimits } from "node:worker_threads";

/** Heap growth that triggers the next full garbage collection. V8's default allows fourfold growth. */
const GROWTH_PERCENT = 50;

/** Limits V8's heap growth. Call it before starting any worker thread. */
export function limitHeapGrowth(): void {
  // The main thread's flag would override the resource limits of every worker.
  setFlagsFromString("--max-semi-space-size=0");
  setFlagsFromString(`--heap-growing-percent=${GROWTH_PERCENT}`);
  // A large block outlives a minor collection. V8 would then allocate the objects of later blocks directly in the
  // old generation, and need more full collections.
  setFlagsFromString("--no-allocation-site-pretenuring");
}

/**
 * Semi-space sizes in MiB, which V8 rounds up to a power of two. A thread whose objects die at once gains nothing
 * from a large one. The executor's objects live as long as their block. With 32 MiB for the executor, a busy
 * validator would need about 35 MB more.
 */
const SEMI_SPACE_MIB = {
  executor: 16,
  maintenance: 4,
  index: 4,
  api: 2,
  verifier: 1,
  database: 1,
  signer: 1,
};
/** V8 divides the young generation into two semi-spaces and a space of the same size for large objects. */
const SPACES_PER_YOUNG_GENERATION = 3;

export type WorkerName = keyof typeof SEMI_SPACE_MIB;

/**
 * N-660: V8 aborts the whole process if one large allocation crosses a thread's limit. This limit is therefore
 * far above the one that the supervisor of a service enforces.
 */
const SERVICE_HEAP_MIB = 4_096;

export function heapLimitsOf(name: WorkerName): ResourceLimits {
  return {
    maxYoungGenerationSizeMb: SPACES_PER_YOUNG_GENERATION * SEMI_SPACE_MIB[name],
    ...((name === "api" || name === "index") && { maxOldGenerationSizeMb: SERVICE_HEAP_MIB }),
  };
}

/** Semi-space size of the main thread, in MiB. V8's default of 64 lets its two semi-spaces take 128 MiB. */
const MAIN_SEMI_SPACE_MIB = 8;
/**
 * V8's threads for compilation and garbage collection. Node starts this many on any host. On a small host, a
 * burst of their work would leave consensus almost no CPU time, so the pool leaves one core free.
 */
const V8_THREADS_MAX = 4;
const MALLOC_DEFAULTS = {
  // glibc gives each thread its own arena, up to eight per core. One arena cannot reuse the free memory of another.
  MALLOC_ARENA_MAX: "2",
  // Unless these thresholds are set, glibc raises them as it runs, and then keeps large buffers after they are freed.
  MALLOC_MMAP_THRESHOLD_: "131072",
  MALLOC_TRIM_THRESHOLD_: "1048576",
};
const SEMI_SPACE_FLAG = /--max[-_]semi[-_]space[-_]size/;
const DESCRIPTOR_PATH = /\/(dev|proc\/self)\/fd\//;

/**
 * V8 sizes the main thread's young generation and its thread pool before any code runs. This function therefore
 * executes the program again with flags, keeping the process id. It returns if the semi-space size is already set.
 */
export function limitMainHeap(): void {
  const { argv, env, execArgv, execPath, platform } = process;
  const isLimited = SEMI_SPACE_FLAG.test([...execArgv, env["NODE_OPTIONS"]].join(" "));
  // Only the standard streams stay open, so a path such as /dev/fd/63 would become unreadable.
  const needsDescriptor = argv.some((it) => DESCRIPTOR_PATH.test(it));
  if (isLimited || needsDescriptor || platform === "win32") return;
  const threads = Math.max(1, Math.min(V8_THREADS_MAX, availableParallelism() - 1));
  const flags = [
    `--max-semi-space-size=${MAIN_SEMI_SPACE_MIB}`,
    `--v8-pool-size=${threads}`,
    // A minor collection is short, and would have to wait for a helper thread that the kernel has preempted.
    "--no-parallel-scavenge",
  ];
  process.execve?.(execPath, [execPath, ...flags, ...execArgv, ...argv.slice(1)], {
    ...MALLOC_DEFAULTS,
    ...env,
  });
}
