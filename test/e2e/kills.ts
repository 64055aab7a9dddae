import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { bytesToHex, must, Prng, type Txid } from "@touchmark/core";
import { expect } from "vitest";
import { losePower } from "../../packages/node/test/storage/torn-leveldb.ts";
import { Cluster, NODES, PARTIES } from "../support/cluster.ts";

const PAYMENTS_AT_A_TIME = 8;
/** The pause between the payments that are sent to one node only once. */
const SEND_ONCE_EVERY_MS = 200;
/** A long run prints its progress after this many kills. */
const REPORT_EVERY = 10;
const DOWN_MAX_MS = 500;
const BETWEEN_MAX_MS = 700;
/** The share of kills after which the test waits for all nodes to recover and finalize a payment. */
const RECOVERY_SHARE = 0.3;
/** The node that records signed messages. It starts slowly, from its sources, so it is killed less often. */
const [WITNESS, WITNESS_SHARE] = [0, 0.05];

/** Only one node runs the indexer, which makes the other restarts cheaper. */
const INDEXING_NODE = 1;

/** Records which writes were synced, so that the test can simulate a power loss. */
const WATCHED_DISK = new URL("../../packages/node/test/storage/watched-disk.ts", import.meta.url);

function witnessFileOf({ network }: Cluster): string {
  return join(network.directory, "signed-messages");
}

async function startNode(cluster: Cluster, node: number): Promise<void> {
  const env = { NODE_OPTIONS: `--import=${WATCHED_DISK}`, WITNESS_FILE: witnessFileOf(cluster) };
  const main = node === WITNESS ? { main: join(import.meta.dirname, "witness-node.ts") } : {};
  cluster.network.startWith(node, { env, ...main }, "--index-enabled", `${node === INDEXING_NODE}`);
  // Otherwise a node that crashes by itself would show only as a timeout, without its output.
  void cluster.network.exitCodeOf(node).then((code) => {
    if (code === null || code === 0) return;
    const report = `node ${node} exited with code ${code}: ${cluster.network.outputOf(node)}\n`;
    process.stderr.write(report);
    throw new Error(report);
  });
  await cluster.network.healthy(node);
}

/** Clients that make payments until they are stopped, and remember which ones were acknowledged. */
class Load {
  /** The payments that a node reported as final, and those that it reported only as received. */
  readonly final: Txid[] = [];
  readonly received: Txid[] = [];
  readonly outcomes = new Set<string>();
  private readonly cluster: Cluster;
  private readonly clients: readonly Promise<void>[];
  private isStopped = false;

  constructor(cluster: Cluster) {
    this.cluster = cluster;
    this.clients = [
      ...Array.from({ length: PAYMENTS_AT_A_TIME }, (_, i) => this.payWithFailover(i)),
      ...Array.from({ length: NODES }, (_, i) => this.sendOnce(i)),
    ];
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all(this.clients);
  }

  private payment(client: number, i: number) {
    return this.cluster.payment(client % PARTIES, (client + 1 + (i % (PARTIES - 1))) % PARTIES, 1);
  }

  private async payWithFailover(client: number): Promise<void> {
    for (let i = 0; !this.isStopped; i++) {
      const payment = this.payment(client, i);
      this.outcomes.add(await this.cluster.submitWithFailover(payment, (client + i) % NODES));
      this.final.push(payment.txid);
    }
  }

  /** Never resends, so a payment that the node acknowledges and then forgets cannot reach the chain. */
  private async sendOnce(node: number): Promise<void> {
    const api = must(this.cluster.apis[node], "api");
    for (let i = 0; !this.isStopped; i++) {
      const response = await api.submit(this.payment(node, i), { wait: "received" }).catch(() => undefined);
      if (response !== undefined) this.received.push(response.txid);
      await pause(SEND_ONCE_EVERY_MS);
    }
  }
}

async function killAndRestart(cluster: Cluster, load: Load, random: Prng, kills: number): Promise<void> {
  const restarts = new Map<number, Promise<void>>();
  /** Waits for progress, so that later kills hit a network that is doing work. */
  const waitForProgress = async (): Promise<void> => {
    await Promise.all(restarts.values());
    const before = load.final.length;
    await cluster.until("a payment", () => Promise.resolve(load.final.length > before));
  };
  const restart = async (victim: number): Promise<void> => {
    await pause(random.between(20, DOWN_MAX_MS));
    await startNode(cluster, victim);
    restarts.delete(victim);
  };
  await waitForProgress();
  for (let kill = 0; kill < kills; kill++) {
    const victim = random.chance(WITNESS_SHARE) ? WITNESS : 1 + random.below(NODES - 1);
    await restarts.get(victim);
    await pause(random.between(20, BETWEEN_MAX_MS));
    await cluster.network.kill(victim);
    // Each WAL write is synced, so only the chain database has writes to lose.
    if (random.chance(0.5)) losePower(join(cluster.network.homeOf(victim), "data", "chain"), random);
    restarts.set(victim, restart(victim));
    if (random.chance(RECOVERY_SHARE)) await waitForProgress();
    if ((kill + 1) % REPORT_EVERY === 0)
      process.stderr.write(`${kill + 1} kills, ${load.final.length} payments\n`);
  }
  await waitForProgress();
}

/** P-7, S-3: Ed25519 is deterministic, so two signatures in one slot mean two different messages. */
function expectOneSignaturePerSlot(cluster: Cluster): void {
  // The last line may be incomplete, because the witness is still running.
  const lines = new Set(readFileSync(witnessFileOf(cluster), "utf8").split("\n").slice(0, -1));
  const bySlot = Map.groupBy(lines, (line) => line.slice(0, line.indexOf(" ")));
  expect([...bySlot.values()].filter((it) => it.length > 1)).toEqual([]);
  const voters = [...bySlot.keys()].filter((it) => it.startsWith("commit/")).map((it) => it.split("/")[1]);
  expect(new Set(voters).size).toBe(NODES);
}

/**
 * Kills and restarts nodes at random times while clients make payments. Several nodes can be down at once.
 * Half of the kills also simulate a power loss. Every acknowledged payment must be in the chain exactly once,
 * all nodes must end with the same chain, and no validator may sign two messages in one slot.
 */
export async function killAtRandom(seed: number, kills: number): Promise<void> {
  const cluster = await Cluster.create();
  await Promise.all(Array.from({ length: NODES }, (_, i) => startNode(cluster, i)));
  await cluster.mint();
  const load = new Load(cluster);
  try {
    await killAndRestart(cluster, load, new Prng(seed), kills);
  } finally {
    await load.stop();
  }
  expect([...load.outcomes]).toEqual(["ok"]);
  for (const txid of load.received) {
    const isFinal = async () => (await cluster.apis[WITNESS]?.transaction(txid))?.status === "ok";
    await cluster.until(`the acknowledged payment ${bytesToHex(txid)}`, isFinal);
  }
  const txids = await cluster.expectOneChain();
  const included = new Set(txids);
  expect(included.size).toBe(txids.length);
  expect(load.received.length).toBeGreaterThan(0);
  expect(
    [...load.final, ...load.received].map((it) => bytesToHex(it)).filter((it) => !included.has(it)),
  ).toEqual([]);
  expectOneSignaturePerSlot(cluster);
  // S-5, P-7: no node logged an equivocation or a state mismatch.
  for (let i = 0; i < NODES; i++) expect(cluster.network.errorsOf(i)).toEqual([]);
}
