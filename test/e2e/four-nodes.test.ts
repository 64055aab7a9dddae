import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync, readdirSync, renameSync, statSync } from "node:fs";
import { join } from "node:path";
import { must } from "@touchmark/core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Cluster, NODES, PARTIES } from "../support/cluster.ts";

/** The tests in this file share one cluster and run in order. */
let cluster: Cluster;

beforeAll(async () => {
  cluster = await Cluster.start();
  await cluster.mint();
});

afterAll(() => Cluster.stopAll());

const IDLE_MS = 10_000;
/** Share of one core. A busy loop would exceed it. `pnpm bench net` measures the exact figure. */
const CPU_SHARE_MAX = 0.05;
const WRITTEN_BYTES_MAX = 4_096;

function bytesIn(directory: string): number {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((it) => it.isFile());
  return files.reduce((sum, it) => sum + statSync(join(it.parentPath, it.name)).size, 0);
}

test("S-4, N-30 an idle network uses almost no CPU and writes almost nothing", async () => {
  const { network } = cluster;
  await cluster.expectOneChain();
  const nodes = Array.from({ length: NODES }, (_, i) => i);
  const sample = () =>
    Promise.all(
      nodes.map(async (i) => {
        const cpu = /^touchmark_cpu_seconds_total (\S+)$/m.exec(await network.metricsOf(i))?.[1];
        return { cpu: Number(cpu), bytes: bytesIn(join(network.homeOf(i), "data")) };
      }),
    );
  const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
  // Wait for heartbeats and JIT compilation to finish.
  await pause(IDLE_MS);
  const before = await sample();
  await pause(IDLE_MS);
  const after = await sample();
  const written = after.map((it, i) => it.bytes - (before[i]?.bytes ?? 0));
  const shares = after.map((it, i) => (1_000 * (it.cpu - (before[i]?.cpu ?? 0))) / IDLE_MS);
  expect(Math.max(...written)).toBeLessThan(WRITTEN_BYTES_MAX);
  expect(Math.max(...shares)).toBeLessThan(CPU_SHARE_MAX);
});

test("N-3, N-70 payments sent to all four nodes are finalized in one order, with the same state and receive timestamps", async () => {
  const payments = Array.from({ length: 40 }, (_, i) =>
    cluster.payment(i % PARTIES, (i + 1) % PARTIES, 1 + i),
  );
  const outcomes = await Promise.all(payments.map((it, i) => cluster.submit(it, i % NODES)));
  expect(new Set(outcomes)).toEqual(new Set(["ok"]));
  await cluster.expectOneChain();
  // The API exposes the inputs of fair ordering: each validator's receive timestamp and the consensus
  // timestamp.
  const [first] = payments;
  for (const api of cluster.apis) {
    const details = await api.transaction(must(first, "a payment").txid);
    expect(details.status).toBe("ok");
    expect(details.timestamps.length).toBeGreaterThanOrEqual(2);
    expect(
      details.timestamps.some(({ timestamp }) => timestamp <= must(details.time, "the consensus timestamp")),
    ).toBe(true);
  }
});

test("N-3, P-7 a node killed under load recovers and loses no acknowledged payment", async () => {
  const outcomes: Promise<string>[] = [];
  for (let i = 0; i < 60; i++) {
    // Clients use the other nodes while the last one is killed and restarted.
    outcomes.push(cluster.submit(cluster.payment(i % PARTIES, (i + 1) % PARTIES, 1), i % (NODES - 1)));
    if (i === 20) await cluster.network.kill(NODES - 1);
    if (i === 40) cluster.network.start(NODES - 1);
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
  expect(new Set(await Promise.all(outcomes))).toEqual(new Set(["ok"]));
  await cluster.network.healthy(NODES - 1);
  await cluster.expectOneChain();
});

test("N-3, P-7 the network resumes with the same state after all four nodes are killed at once", async () => {
  expect(await cluster.submit(cluster.payment(1, 2, 5), 3)).toBe("ok");
  const before = await cluster.balancesAt(0);
  await Promise.all(cluster.apis.map((_, i) => cluster.network.kill(i)));
  for (let i = 0; i < NODES; i++) cluster.network.start(i);
  for (let i = 0; i < NODES; i++) await cluster.network.healthy(i);
  expect(await cluster.balancesAt(2)).toEqual(before);
  expect(await cluster.submit(cluster.payment(2, 1, 5), 0)).toBe("ok");
  await cluster.expectOneChain();
});

const NODE_MAIN = join(import.meta.dirname, "../../scripts/touchmark-node.ts");
const signers: ChildProcess[] = [];

afterAll(() => {
  for (const signer of signers.splice(0)) signer.kill("SIGKILL");
});

function startSigner(home: string, ...flags: readonly string[]): ChildProcess {
  const signer = spawn(process.execPath, [NODE_MAIN, "signer", "--home", home, ...flags], {
    stdio: "ignore",
  });
  signers.push(signer);
  return signer;
}

test("N-102 a validator stops signing when its remote signer is killed under load, and resumes when it returns", async () => {
  // Move the key out of the node's home, as an operator would.
  const { network } = cluster;
  const home = join(network.directory, "signer");
  mkdirSync(home, { mode: 0o700 });
  await network.kill(3, "SIGTERM");
  renameSync(join(network.homeOf(3), "config/validator_key.json"), join(home, "validator_key.json"));
  let signer = startSigner(home, "--new");
  network.start(3, "--signer-socket", join(home, "signer.sock"));
  await network.healthy(3);
  const outcomes: Promise<string>[] = [];
  for (let i = 0; i < 60; i++) {
    outcomes.push(cluster.submit(cluster.payment(i % 4, (i + 1) % 4, 1), i % 3));
    if (i === 20) signer.kill("SIGKILL");
    if (i === 40) signer = startSigner(home);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  expect(new Set(await Promise.all(outcomes))).toEqual(new Set(["ok"]));
  await cluster.until("the signer is back", () =>
    Promise.resolve(network.outputOf(3).includes("the signer is reachable again")),
  );
  await network.healthy(3);
  // With another validator down, a quorum needs this validator's votes.
  await network.kill(0);
  expect(await cluster.submit(cluster.payment(1, 2, 1), 3)).toBe("ok");
  network.start(0);
  await network.healthy(0);
  await cluster.expectOneChain();
});
