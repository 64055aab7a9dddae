import { afterEach, beforeEach, expect, test, vi } from "vitest";
import {
  type FaultTarget,
  type PauseTimes,
  pauseAfterKill,
  pauseAfterPartition,
} from "../../bench/peer/pause.ts";
import { until } from "../../bench/until.ts";

const TIMES: PauseTimes = { warmUpMs: 50, observeMs: 100, waitMsMax: 500, partitionsMs: [] };
const PARTITION_MS = 300;

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

/** Finalizes each transfer at once, except during a stall. */
class FakeChain implements FaultTarget {
  readonly p2pPorts = [1, 11, 21, 31];
  readonly kills: { readonly node: number; readonly wasLeader: boolean }[] = [];
  leader = () => 2;
  onKill: () => void = () => undefined;
  views = 0;
  private readonly stalls: { readonly from: number; readonly to: number }[] = [];

  readonly driver = {
    prepareOne: (number: number) => () => this.submit(number),
    prepareBatch: (_: readonly number[], node: number) => () => this.submit(node),
  };

  stall(ms: number, afterMs = 0): void {
    const from = performance.now() + afterMs;
    this.stalls.push({ from, to: from + ms });
  }

  replaceLeaderAfter(ms: number): void {
    this.stall(ms);
    this.views++;
  }

  readLeader(): Promise<number> {
    return Promise.resolve(this.leader());
  }

  viewChanges(): Promise<number> {
    return Promise.resolve(this.views);
  }

  kill(node: number): Promise<void> {
    this.kills.push({ node, wasLeader: node === this.leader() });
    this.onKill();
    return Promise.resolve();
  }

  private async submit(node: number): Promise<void> {
    const now = performance.now();
    const stall = this.stalls.find(({ from, to }) => from <= now && now < to);
    if (stall !== undefined) await until(stall.to);

    if (this.kills.some((it) => it.node === node)) throw new Error(`Validator ${node} is down.`);
  }
}

async function finish(measurement: Promise<number>): Promise<number> {
  await Promise.allSettled([measurement, vi.runAllTimersAsync()]);
  return await measurement;
}

function partitionOf(chain: FakeChain, { stallMs = PARTITION_MS, hasDropped = true }): Promise<number> {
  const start = () => {
    chain.stall(stallMs);
    return Promise.resolve(() => Promise.resolve(hasDropped));
  };
  return finish(pauseAfterPartition(chain, TIMES, { ms: PARTITION_MS, start }));
}

test.each([
  ["stays", () => 2],
  ["rotates with every block", () => Math.floor(performance.now() / 7) % 4],
  ["changes once before the kill", () => (performance.now() < 65 ? 2 : 3)],
])(
  "if the leader %s, the current leader is killed, and the pause counts from the kill",
  async (_, leader) => {
    const chain = new FakeChain();
    chain.leader = leader;
    chain.onKill = () => chain.replaceLeaderAfter(120);

    expect(await finish(pauseAfterKill(chain, TIMES))).toBe(120);
    expect(chain.kills).toMatchObject([{ wasLeader: true }]);
  },
);

test("a longer pause after the first recovery is reported", async () => {
  const chain = new FakeChain();
  chain.onKill = () => {
    chain.replaceLeaderAfter(100);
    chain.stall(400, 150);
  };

  const pauseMs = await finish(pauseAfterKill(chain, TIMES));
  expect(pauseMs).toBeGreaterThanOrEqual(400);
  expect(pauseMs).toBeLessThanOrEqual(410);
});

test("if the leader proposed just before the kill, the load continues until its next turn", async () => {
  const chain = new FakeChain();
  chain.onKill = () => setTimeout(() => chain.replaceLeaderAfter(200), 35);

  const pauseMs = await finish(pauseAfterKill(chain, { ...TIMES, observeMs: 0 }));
  expect(pauseMs).toBeGreaterThanOrEqual(200);
});

test("a kill that causes no view change fails the benchmark", async () => {
  const measurement = finish(pauseAfterKill(new FakeChain(), TIMES));
  await expect(measurement).rejects.toThrow("the killed validator was not the leader");
});

test("the pause after a partition excludes the partition itself", async () => {
  expect(await partitionOf(new FakeChain(), { stallMs: PARTITION_MS + 70 })).toBe(70);
});

test.each([
  ["drops no packet", { hasDropped: false }, /dropped no packet/],
  ["lets the chain continue", { stallMs: 100 }, /\d+ transfers became final during the partition/],
  ["stops the chain for good", { stallMs: 3_600_000 }, /transfers are not final after 500 ms/],
])("a partition that %s fails the benchmark", async (_, effect, message) => {
  await expect(partitionOf(new FakeChain(), effect)).rejects.toThrow(message);
});

test("a failed transfer fails the benchmark", async () => {
  const chain = new FakeChain();
  chain.onKill = () => chain.kills.push({ node: 0, wasLeader: false });

  await expect(finish(pauseAfterKill(chain, TIMES))).rejects.toThrow("Validator 0 is down.");
});
