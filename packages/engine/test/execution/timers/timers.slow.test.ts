import { must, Nanos } from "@touchmark/core";
import {
  BLOCK_TIMERS_MAX,
  type LedgerSecret,
  type Named,
  type Receipt,
  ZERO_SECRET,
} from "@touchmark/engine";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { codeOf, TestChain } from "../../support/chain.ts";
import { SECRET } from "../../support/genesis.ts";
import { HEAVY_READER, rings, toyRegistry } from "../../support/toy.ts";
import { ReferenceTimers, type ToyOp, type ToyTransaction } from "./reference-timers.ts";

function textOf(receipt: Receipt): string {
  if (receipt.kind === "transaction") return `transaction ${receipt.time} ${codeOf(receipt)}`;
  return `timer ${receipt.due} ${receipt.timer["tag"]} ${receipt.timer["left"]}`;
}

interface PlannedTransaction {
  /** Nanoseconds after the previous transaction. */
  readonly after: number;
  readonly ops: readonly {
    readonly kind: ToyOp["kind"];
    readonly ahead: number;
    readonly tag: number;
    readonly left: number;
  }[];
}

interface PlannedBlock {
  readonly transactions: readonly PlannedTransaction[];
  readonly after: number;
}

const op = fc.record({
  kind: fc.constantFrom<ToyOp["kind"]>("toy.set", "toy.set", "toy.set", "toy.cancel", "toy.fail"),
  ahead: fc.integer({ min: 0, max: 4 }),
  tag: fc.constantFrom(1, 2, 95),
  left: fc.nat(2),
});
const planned: fc.Arbitrary<readonly PlannedBlock[]> = fc.array(
  fc.record({
    transactions: fc.array(
      fc.record({ after: fc.nat(2), ops: fc.array(op, { minLength: 1, maxLength: 4 }) }),
      { maxLength: 5 },
    ),
    after: fc.nat(3),
  }),
  { minLength: 1, maxLength: 6 },
);

/**
 * Runs the plan on the engine and on the reference. Each transaction gets a distinct `at`, to avoid replays.
 */
function runBoth(blocks: readonly PlannedBlock[], budget: number, restartAt: number): void {
  const ledger = new TestChain({ registry: toyRegistry, blockTimersMax: budget });
  const oracle = new ReferenceTimers(ledger.chain.chainId, budget);
  const ran: string[] = [];
  let now: bigint = ledger.now;
  let count = 0;
  for (const [i, block] of blocks.entries()) {
    if (i === restartAt) ledger.restart();
    const transactions = block.transactions.map(({ after, ops }): ToyTransaction => {
      now += BigInt(after);
      const time = now;
      return {
        time,
        ops: ops.map(
          ({ kind, ahead, tag, left }): ToyOp =>
            kind === "toy.fail" ? { kind } : { kind, due: time + BigInt(ahead), tag, left },
        ),
      };
    });
    now += BigInt(block.after);
    oracle.block(transactions, now);
    const applied = ledger.block(
      transactions.map((it) => {
        count++;
        return { by: "Cy", ops: it.ops, time: Nanos.of(it.time), at: Nanos.of(it.time + BigInt(count)) };
      }),
      Nanos.of(now),
    );
    ran.push(...applied.receipts.map(textOf));
    expect(applied.nextTimerDue).toBe(oracle.nextDue);
  }
  expect(ran).toEqual(oracle.log);
}

test("L-10 timers and transactions at equal and adjacent nanoseconds run in the reference order", async () => {
  await fc.assert(
    fc.property(planned, fc.nat(5), (blocks, restartAt) => runBoth(blocks, 1_000, restartAt)),
    { numRuns: 150, seed: 1 },
  );
});

test("L-11 timers beyond a small block budget run first in the next block, as in the reference", async () => {
  await fc.assert(fc.property(planned, fc.integer({ min: 1, max: 3 }), fc.nat(5), runBoth), {
    numRuns: 150,
    seed: 2,
  });
});

test("L-10 a timer due at a transaction's timestamp runs after it and before the next nanosecond", () => {
  const ledger = new TestChain({ registry: toyRegistry });
  const t = ledger.now + 10n;
  const set = { kind: "toy.set", due: Nanos.of(t), tag: 1, left: 0 };
  const nothing = { kind: "toy.cancel", due: Nanos.of(t + 9n), tag: 9, left: 0 };
  const at = (time: bigint, ops: readonly Named[]) => ({
    by: "Cy",
    ops,
    time: Nanos.of(time),
  });
  const { receipts } = ledger.block([at(t - 5n, [set]), at(t, [nothing]), at(t + 1n, [nothing])]);
  expect(receipts.map((it) => (it.kind === "timer" ? it.due : it.time))).toEqual([t - 5n, t, t, t + 1n]);
  expect(receipts.map((it) => it.kind)).toEqual(["transaction", "transaction", "timer", "transaction"]);
});

test("L-10 a timer that refuses is rolled back, gets a receipt, is not retried and does not stop the block", () => {
  const ledger = new TestChain({ registry: toyRegistry });
  const due = Nanos.of(ledger.now + 10n);
  ledger.sendAny({
    by: "Cy",
    time: Nanos.of(ledger.now + 1n),
    ops: [
      { kind: "toy.set", due, tag: 95, left: 0 },
      { kind: "toy.set", due, tag: 1, left: 0 },
    ],
  });
  const codes = ledger.wait(100n).receipts.map((it) => [it.kind, codeOf(it)]);
  expect(codes).toContainEqual(["timer", "SAME_PARTY"]);
  expect(codes).toContainEqual(["timer", "ok"]);
  expect([ledger.view.get(rings, 95), ledger.view.get(rings, 1)]).toEqual([undefined, 1]);
  expect(ledger.wait(100n).receipts).toEqual([]);
});

test("L-10 setting a timer that is not in the future is refused", () => {
  const ledger = new TestChain({ registry: toyRegistry });
  const time = Nanos.of(ledger.now + 5n);
  const receipt = ledger.sendAny({ by: "Cy", time, ops: [{ kind: "toy.set", due: time, tag: 1, left: 0 }] });
  expect(codeOf(receipt)).toBe("DEADLINE_PASSED");
});

test("L-32 guessing a timer's fields reproduces its id only on a chain without a secret", () => {
  const idOn = (secret: LedgerSecret) => {
    const ledger = new TestChain({ registry: toyRegistry, secret });
    const due = Nanos.of(ledger.now + 10_000_000_000n);
    ledger.sendAny({ by: "Cy", ops: [{ kind: "toy.set", due, tag: 1, left: 0 }] });
    const [receipt] = ledger.wait(20_000_000_000n).receipts;
    return must(receipt?.kind === "timer" ? receipt.id : undefined, "a timer's receipt");
  };
  const guess = idOn(ZERO_SECRET);
  expect(idOn(ZERO_SECRET)).toEqual(guess);
  expect(idOn(SECRET)).not.toEqual(guess);
});

test("L-10 timers survive a restart", () => {
  const ledger = new TestChain({ registry: toyRegistry });
  const due = Nanos.of(ledger.now + 10_000_000_000n);
  ledger.sendAny({ by: "Cy", ops: [{ kind: "toy.set", due, tag: 1, left: 2 }] });
  ledger.restart();
  expect(ledger.wait(20_000_000_000n).receipts.map(textOf)).toEqual([
    `timer ${due} 1 2`,
    `timer ${due + 1n} 1 1`,
    `timer ${due + 2n} 1 0`,
  ]);
});

test("L-11 a block runs at most 10,000 timers and the next block runs the rest", () => {
  const ledger = new TestChain({ registry: toyRegistry });
  ledger.plantLimits("Cy", {
    dailyBudgetMiB: 10_000,
    stateQuotaMiB: 0,
    quotaOps: 0,
    openObjectsMax: 0,
  });
  const due = Nanos.of(ledger.now + 60_000_000_000n);
  const extra = 5;
  const timers = Array.from({ length: BLOCK_TIMERS_MAX + extra }, (_, i) => ({
    kind: "toy.set",
    due: Nanos.of(due + BigInt(Math.floor(i / 80))),
    tag: i % 80,
    left: 0,
  }));
  while (timers.length > 0) {
    // Spread over time to stay within the quota.
    ledger.sendAny({ by: "Cy", time: Nanos.of(ledger.now + 100_000_000n), ops: timers.splice(0, 64) });
  }
  const first = ledger.wait(100_000_000_000n);
  expect(first.receipts.length).toBe(BLOCK_TIMERS_MAX);
  expect(first.nextTimerDue).toBeDefined();
  const last = first.receipts.at(-1);
  const second = ledger.wait(1n);
  expect(second.receipts.length).toBe(extra);
  const next = second.receipts[0];
  if (last?.kind !== "timer" || next?.kind !== "timer") throw new Error("expected timer receipts");
  expect(next.due).toBeGreaterThanOrEqual(last.due);
  expect(second.nextTimerDue).toBeUndefined();
});

test("L-11 their cost limits how many timers run in a block", () => {
  const ledger = new TestChain({ registry: toyRegistry });
  const due = ledger.now + 60_000_000_000n;
  const timers = Array.from({ length: 150 }, (_, i) => ({
    kind: "toy.set",
    due: Nanos.of(due + BigInt(i)),
    tag: HEAVY_READER.tag,
    left: 0,
  }));
  while (timers.length > 0) ledger.sendAny({ by: "Cy", ops: timers.splice(0, 50) });
  expect([100_000_000_000n, 1n].map((ns) => ledger.wait(ns).receipts.length)).toEqual([100, 50]);
});
