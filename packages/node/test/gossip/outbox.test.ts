import { equalBytes, Nanos, Prng, SECOND, toTxid } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Outbox } from "../../src/gossip/outbox.ts";
import { SimulatedDisk } from "../storage/simulated-disk.ts";
import { createCheck, forged, START, transfer } from "./transactions.ts";

const PATH = "/outbox";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] }));
afterEach(() => void vi.useRealTimers());

class Node {
  now = START;
  readonly sent: Uint8Array[] = [];
  readonly inBlocks: Uint8Array[] = [];
  readonly warnings: string[] = [];
  readonly outbox: Outbox;

  constructor(disk = new SimulatedDisk()) {
    const now = () => this.now;
    this.outbox = new Outbox({
      disk,
      path: PATH,
      check: createCheck(now),
      now,
      isInBlock: (txid) => this.inBlocks.some((it) => equalBytes(nativeHasher.sha256(it), txid)),
      send: (transactions) => this.sent.push(...transactions),
      warn: (message) => this.warnings.push(message),
    });
  }

  async submit(...transactions: readonly Uint8Array[]): Promise<readonly string[]> {
    const results = await this.outbox.submit(transactions);
    return results.map((it) => (it.status === "rejected" ? it.code : it.status));
  }

  /** Returns what was sent in that time. */
  wait(seconds: number): readonly Uint8Array[] {
    this.sent.length = 0;
    this.now = Nanos.of(this.now + BigInt(seconds) * SECOND);
    vi.advanceTimersByTime(1_000 * seconds);
    return this.sent;
  }
}

/** Submits concurrently, and counts the acknowledged transactions that a power loss at some point loses. */
async function countLosses(disk: SimulatedDisk): Promise<number> {
  const [node, prng] = [new Node(disk), new Prng(1)];
  const acknowledged: Uint8Array[] = [];
  let losses = 0;
  disk.onBoundary = () => {
    for (let i = 0; i < 4; i++) {
      const { outbox } = new Node(disk.afterPowerLoss(prng));
      losses += acknowledged.filter(
        (it) => outbox.bodyOf(toTxid(nativeHasher.sha256(it))) === undefined,
      ).length;
    }
  };
  const client = async (first: number) => {
    // Clients 1 and 2 overlap, so some transactions are submitted again while their write is in progress.
    for (const transaction of [first, first + 1, first + 2].map((it) => transfer(it))) {
      expect(await node.submit(transaction)).toEqual(["received"]);
      acknowledged.push(transaction);
      disk.onBoundary("acknowledged");
    }
  };
  await Promise.all([1, 2, 10].map(client));
  return losses;
}

test("N-425 a power loss at any point loses no acknowledged transaction", async () => {
  expect(await countLosses(new SimulatedDisk())).toBe(0);
});

test.each(["file", "directory"])("N-425 a missing %s sync is detected", async (skipped) => {
  const disk = new SimulatedDisk();
  disk.skipsSync = (kind) => kind === skipped;
  expect(await countLosses(disk)).toBeGreaterThan(0);
});

test("N-425 a transaction is sent until it is in a block or has expired, also after a restart", async () => {
  const disk = new SimulatedDisk();
  const [ordered, expiring] = [transfer(1), transfer(2, { validFor: 10n })];
  const first = new Node(disk);
  await first.submit(ordered, expiring);
  expect(first.sent).toEqual([ordered, expiring]);
  expect(first.wait(1)).toEqual([]);
  expect(first.wait(1)).toEqual([ordered, expiring]);
  const node = new Node(disk.afterKill());
  expect(node.wait(1)).toEqual([ordered, expiring]);
  node.inBlocks.push(ordered);
  expect(node.wait(2)).toEqual([expiring]);
  expect([node.wait(7), node.outbox.size]).toEqual([[], 0]);
});

test("N-425 a transaction that peers would not forward is neither acknowledged nor sent", async () => {
  const node = new Node();
  const invalid = [forged(transfer(1)), transfer(2, { validFor: 1n }), transfer(3, { sender: 7 })];
  expect(await node.submit(...invalid)).toEqual(["BAD_SIGNATURE", "OUTSIDE_WINDOW", "busy"]);
  expect([node.sent, node.outbox.size]).toEqual([[], 0]);
});

test("N-425 nothing is acknowledged while the disk fails, not even a repeated submission", async () => {
  const disk = new SimulatedDisk();
  const node = new Node(disk);
  disk.failure = "ENOSPC";
  expect([await node.submit(transfer(1)), await node.submit(transfer(1))]).toEqual([["busy"], ["busy"]]);
  expect(node.warnings[0]).toContain("ENOSPC");
  disk.failure = undefined;
  expect(await node.submit(transfer(1))).toEqual(["received"]);
});

test("N-425 a damaged transaction is reported and not sent", async () => {
  const disk = new SimulatedDisk();
  await new Node(disk).submit(transfer(1), transfer(2));
  const file = disk.open(PATH, "write");
  file.write(Uint8Array.of(1, 2, 3, 4), file.size() - 20);
  const node = new Node(disk);
  expect(node.wait(1)).toEqual([transfer(1)]);
  expect(node.warnings).toEqual([expect.stringContaining("damaged")]);
});
