/** MS-4: how long a mailbox read waits for its nodes, in virtual time. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { askNodes } from "../src/shared/messages/ask-nodes.ts";

interface FakeNode {
  /** The delay of each page. */
  readonly pagesMs: readonly number[];
  readonly fails?: boolean;
}

const QUICK: FakeNode = { pagesMs: [1] };
const SLOW: FakeNode = { pagesMs: [5_000] };
const FROZEN: FakeNode = { pagesMs: [30_000], fails: true };
const DOWN: FakeNode = { pagesMs: [1], fails: true };

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Returns the positions of the nodes whose responses count, and how long the read took. */
async function read(...nodes: readonly FakeNode[]) {
  const start = performance.now();
  const reading = askNodes([...nodes.entries()], async ([position, node], _, onPage) => {
    for (const ms of node.pagesMs) {
      await new Promise((resolve) => setTimeout(resolve, ms));
      if (node.fails) throw new Error(`node ${position} failed`);
      onPage();
    }
    return position;
  }).then(
    (positions) => ({ positions, ms: performance.now() - start }),
    (error: unknown) => ({ positions: `${error}`, ms: performance.now() - start }),
  );

  await vi.runAllTimersAsync();
  return await reading;
}

test.each<readonly [readonly FakeNode[], readonly number[]]>([
  [[FROZEN, QUICK], [1]],
  [[FROZEN, DOWN, QUICK], [2]],
  [
    [QUICK, FROZEN, QUICK, QUICK],
    [0, 2, 3],
  ],
])("MS-4 a frozen node delays a read by less than a second (%#)", async (nodes, expected) => {
  const { positions, ms } = await read(...nodes);

  expect(positions).toEqual(expected);
  expect(ms).toBeLessThan(1_000);
});

test("MS-4 attack: one quick node of four cannot exclude the slow ones", async () => {
  expect((await read(QUICK, SLOW, SLOW, SLOW)).positions).toEqual([0, 1, 2, 3]);
});

test("MS-4 attack: a quick empty response does not exclude a node that is still sending pages", async () => {
  expect((await read(QUICK, { pagesMs: [500, 500, 500] })).positions).toEqual([0, 1]);
});

test("MS-4 a quick failure does not exclude the only node that responds", async () => {
  expect((await read(DOWN, SLOW)).positions).toEqual([1]);
});

test("MS-4 if every node fails, the read fails with the first node's error", async () => {
  expect((await read(FROZEN, DOWN)).positions).toBe("Error: node 0 failed");
});
