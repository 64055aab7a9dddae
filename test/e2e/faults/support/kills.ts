import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { bytesToHex, Prng, type Txid } from "@touchmark/core";
import { expect } from "vitest";
import { losePower } from "../../../../packages/node/test/storage/torn-leveldb.ts";
import { NODES, RAISED_BUDGET, type TestNetwork } from "../../../support/network.ts";
import { prepareNetwork } from "./fault-network.ts";
import { Load, PAUSE_MS } from "./load.ts";

const DOWN_MAX_MS = 500;
const BETWEEN_MAX_MS = 700;
/** The share of kills after which the test waits for all nodes to recover and finalize a payment. */
const RECOVERY_SHARE = 0.3;
/** The node that records signed messages. */
const WITNESS = 0;

/** Only one node runs the indexer, which makes the other restarts cheaper. */
const INDEXING_NODE = 1;

/** Records which writes were synced, so that the test can simulate a power loss. */
const WATCHED_DISK = new URL("../../../../packages/node/test/storage/watched-disk.ts", import.meta.url);
export const WATCHED_DISK_ENV = { NODE_OPTIONS: `--import=${WATCHED_DISK}` };

function witnessFileOf(network: TestNetwork): string {
  return join(network.homeOf(WITNESS), "witness");
}

async function startNode(network: TestNetwork, node: number): Promise<void> {
  network.startWith(node, { env: WATCHED_DISK_ENV }, "--index-enabled", `${node === INDEXING_NODE}`);
  // Otherwise a node that crashes by itself would show only as a timeout, without its output.
  void network.exitCodeOf(node).then((code) => {
    if (code === null || code === 0) return;
    const report = `node ${node} exited with code ${code}: ${network.outputOf(node)}\n`;
    process.stderr.write(report);
    throw new Error(report);
  });
  await network.healthy(node);
}

/**
 * Sends each payment once, to one node, and returns those that the node acknowledged. A payment that a node
 * acknowledges and then forgets therefore cannot reach the chain.
 */
async function sendOnce(network: TestNetwork, pauseMs: number, stop: AbortSignal): Promise<readonly Txid[]> {
  const received: Txid[] = [];
  for (let i = 0; !stop.aborted || received.length === 0; i++) {
    const request = network
      .api(i % network.validators.length)
      .submit(network.payment(0, 1, 1), { wait: "received" });
    const response = await request.catch(() => undefined);
    if (response !== undefined) received.push(response.txid);
    await pause(pauseMs);
  }
  return received;
}

async function killAndRestart(network: TestNetwork, load: Load, random: Prng, kills: number): Promise<void> {
  const restarts = new Map<number, Promise<void>>();
  /** Waits for progress, so that later kills hit a network that is doing work. */
  const waitForProgress = async (): Promise<void> => {
    await Promise.all(restarts.values());
    const before = load.final.length;
    await network.until("a payment", () => load.final.length > before);
  };
  const restart = async (victim: number): Promise<void> => {
    await pause(random.between(20, DOWN_MAX_MS));
    await startNode(network, victim);
    restarts.delete(victim);
  };
  await waitForProgress();
  for (let kill = 0; kill < kills; kill++) {
    const victim = random.below(NODES);
    await restarts.get(victim);
    await pause(random.between(20, BETWEEN_MAX_MS));
    await network.kill(victim);
    // Each WAL write is synced, so only the chain database has writes to lose.
    if (kill % 2 === 0) losePower(join(network.homeOf(victim), "data", "chain"), random);
    restarts.set(victim, restart(victim));
    if (random.chance(RECOVERY_SHARE)) await waitForProgress();
  }
  await waitForProgress();
  await Promise.all(network.validators.map((it) => network.kill(it)));
  await Promise.all(network.validators.map((it) => startNode(network, it)));
  await waitForProgress();
}

/** P-7, S-3: Ed25519 is deterministic, so two signatures in one slot mean two different messages. */
function expectOneSignaturePerSlot(network: TestNetwork): void {
  // The last line may be incomplete, because the witness is still running.
  const lines = new Set(readFileSync(witnessFileOf(network), "utf8").split("\n").slice(0, -1));
  const bySlot = Map.groupBy(lines, (line) => line.slice(0, line.indexOf(" ")));
  expect([...bySlot.values()].filter((it) => it.length > 1)).toEqual([]);
  const voters = [...bySlot.keys()]
    .filter((it) => /^(?:commit|final)\//.test(it))
    .map((it) => it.split("/")[1]);
  expect(new Set(voters).size).toBe(network.validators.length);
}

/**
 * Kills and restarts nodes at random times while clients make payments. Several nodes can be down at once,
 * and at the end all four are killed together. Half of the kills also simulate a power loss. Every acknowledged payment must be in the chain exactly once,
 * all nodes must end with the same chain, and no validator may sign two messages in one slot.
 */
export async function killAtRandom(size: {
  readonly kills: number;
  readonly clients: number;
}): Promise<void> {
  const network = await prepareNetwork({ validators: NODES, parameters: RAISED_BUDGET });
  await expectNoLoss(network, {
    clients: size.clients,
    start: (node) => startNode(network, node),
    injectFaults: (load) => killAndRestart(network, load, new Prng(size.kills), size.kills),
  });
}

interface LoadSize {
  readonly clients: number;
  /** Each client's pause between two payments. */
  readonly pauseMs?: number;
}

export interface Scenario extends LoadSize {
  /** A part of each error that a node must log. */
  readonly errors?: ((node: number) => readonly string[]) | undefined;
  start(node: number): Promise<void>;
  injectFaults(load: Load): Promise<void>;
}

/** Injects faults under load. Then checks the acknowledged payments, the chains and the signatures. */
export async function expectNoLoss(network: TestNetwork, scenario: Scenario): Promise<void> {
  writeFileSync(witnessFileOf(network), "");
  await Promise.all(network.validators.map(scenario.start));
  await network.mint();
  const { clients, pauseMs = PAUSE_MS } = scenario;
  const load = new Load(network, clients, pauseMs);
  const stop = new AbortController();
  const sending = sendOnce(network, pauseMs, stop.signal);
  const faults = scenario.injectFaults(load);
  await Promise.allSettled([faults]);
  stop.abort();
  // An error of the faults has the nodes' logs, so it replaces that of the payments.
  try {
    await load.stop();
  } finally {
    await faults;
  }
  const received = await sending;
  for (const txid of received) {
    const isFinal = async () => (await network.api(WITNESS).transaction(txid)).status === "ok";
    await network.until(`the acknowledged payment ${bytesToHex(txid)}`, isFinal);
  }
  const txids = await network.expectOneChain();
  const included = new Set(txids);
  expect(included.size).toBe(txids.length);
  expect([...load.final, ...received].map((it) => bytesToHex(it)).filter((it) => !included.has(it))).toEqual(
    [],
  );
  expectOneSignaturePerSlot(network);
  // S-5, P-7: no node logged an equivocation or a state mismatch.
  for (const i of network.validators)
    expect(network.errorsOf(i)).toEqual(scenario.errors?.(i).map((it) => expect.stringContaining(it)) ?? []);
}
