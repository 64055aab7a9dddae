import { execFileSync } from "node:child_process";
import { chmodSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Cluster, NODES, PARTIES } from "../support/cluster.ts";

/** The tests in this file share one cluster and run in order. */
let cluster: Cluster;

beforeAll(async () => {
  cluster = await Cluster.start();
  await cluster.mint();
});

afterAll(() => Cluster.stopAll());

/** The node that suffers the fault. */
const VICTIM = NODES - 1;

/** Stops a running process from writing beyond 128 KiB of any file, which looks like a full disk. */
function fillDisk(pid: number): void {
  execFileSync("prlimit", [`--pid=${pid}`, `--fsize=${128 * 1024}`]);
}

/** Root ignores file modes unless these capabilities are dropped. */
const WITHOUT_ROOT_OVERRIDE =
  process.getuid?.() === 0 ? ["setpriv", "--bounding-set", "-dac_override,-dac_read_search"] : [];

/** Environment that sets the node's wall clock back by an hour, either from the start or on SIGUSR2. */
function withClockSetBack(fromStart: boolean): Readonly<Record<string, string>> {
  const code = [
    'import { isMainThread } from "node:worker_threads";',
    `const now = Date.now; let back = ${fromStart ? 3_600_000 : 0};`,
    "Date.now = () => now() - back;",
    'if (isMainThread) process.on("SIGUSR2", () => { back = 3_600_000; });',
  ];
  return { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(code.join("\n"))}` };
}

async function payAll(count: number, node: number): Promise<void> {
  for (let i = 0; i < count; i++) {
    expect(await cluster.submitWithFailover(cluster.payment(i % PARTIES, (i + 1) % PARTIES, 1), node)).toBe(
      "ok",
    );
  }
}

test("N-13, N-32 a full disk stops the node with an error and loses no acknowledged payment", async () => {
  const { network } = cluster;
  const exited = network.exitCodeOf(VICTIM);
  let hasExited = false;
  void exited.then(() => {
    hasExited = true;
  });
  fillDisk(network.pidOf(VICTIM));
  while (!hasExited) await Promise.all([1, 2, 3, 4, 5, 6, 7, 8].map(() => payAll(4, VICTIM)));
  expect(await exited).toBe(4);
  expect(network.outputOf(VICTIM)).toMatch(/STORE_IO: Cannot read or write/);
  network.start(VICTIM);
  await network.healthy(VICTIM);
  await payAll(1, VICTIM);
  await cluster.expectOneChain();
});

test("N-13 an unwritable data directory is named in the error, and the node starts once it is writable", async () => {
  const { network } = cluster;
  await network.kill(VICTIM, "SIGTERM");
  for (const directory of ["wal", "chain"]) {
    const path = join(network.homeOf(VICTIM), "data", directory);
    chmodSync(path, 0o500);
    network.startWith(VICTIM, { wrapper: WITHOUT_ROOT_OVERRIDE });
    expect(await network.exitCodeOf(VICTIM)).toBe(4);
    expect(network.outputOf(VICTIM)).toMatch(new RegExp(`STORE_IO: .*${path}`));
    chmodSync(path, 0o700);
  }
  network.startWith(VICTIM, { wrapper: WITHOUT_ROOT_OVERRIDE });
  await network.healthy(VICTIM);
  await payAll(1, VICTIM);
  await cluster.expectOneChain();
});

test("N-20, S-7 a node logs a warning when the wall clock goes back an hour, and keeps working across a restart", async () => {
  const { network } = cluster;
  await network.kill(VICTIM, "SIGTERM");
  network.startWith(VICTIM, { env: withClockSetBack(false) });
  await network.healthy(VICTIM);
  network.signal(VICTIM, "SIGUSR2");
  await cluster.until("the clock warning", () =>
    Promise.resolve(network.outputOf(VICTIM).includes("system clock was stepped")),
  );
  expect(await cluster.submit(cluster.payment(0, 1, 1), VICTIM)).toBe("ok");
  await network.kill(VICTIM);
  network.startWith(VICTIM, { env: withClockSetBack(true) });
  await network.healthy(VICTIM);
  await payAll(4, 0);
  await cluster.expectOneChain();
});
