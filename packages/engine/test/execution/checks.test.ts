import { addNanos, Duration, MINUTE, must, Nanos, SECOND } from "@touchmark/core";
import { CHAIN_PARAMETERS, recent, TIMESTAMP_TTL } from "@touchmark/engine";
import { expect, test } from "vitest";
import { codeOf, type Sent, TestChain } from "../support/chain.ts";
import { rings, toyRegistry } from "../support/toy.ts";

const OK = { kind: "toy.exit" } as const;
const { window, skew } = CHAIN_PARAMETERS;

function ledgerOf(): TestChain {
  return new TestChain({ registry: toyRegistry });
}

function at(ledger: TestChain, nanos: bigint): Nanos {
  return Nanos.of(ledger.now + nanos);
}

function sentBy(ledger: TestChain, changes: Partial<Sent>): Parameters<TestChain["sendAny"]>[0] {
  return { by: "Cy", ops: [OK], time: at(ledger, 1n), ...changes };
}

test("L-3 a transaction for another chain is refused without a charge or a replay marker", () => {
  const ledger = ledgerOf();
  const timestamp = at(ledger, 1n);
  expect(codeOf(ledger.sendAny(sentBy(ledger, { chainId: "other-0011223344556677" })))).toBe("WRONG_CHAIN");
  expect(ledger.blocks.at(-1)?.recentList).toBeUndefined();
  expect(codeOf(ledger.sendAny(sentBy(ledger, { at: timestamp })))).toBe("ok");
});

test("L-4 reusing a sender and timestamp is refused, whether the first transaction succeeded or not", () => {
  const ledger = ledgerOf();
  const [first, second] = [at(ledger, 1n), at(ledger, 2n)];
  expect(codeOf(ledger.sendAny(sentBy(ledger, { at: first })))).toBe("ok");
  expect(codeOf(ledger.sendAny(sentBy(ledger, { at: first })))).toBe("REPLAYED");
  expect(codeOf(ledger.sendAny(sentBy(ledger, { at: second, ops: [{ kind: "toy.fail" }] })))).toBe(
    "SAME_PARTY",
  );
  expect(codeOf(ledger.sendAny(sentBy(ledger, { at: second })))).toBe("REPLAYED");
  expect(codeOf(ledger.sendAny(sentBy(ledger, { at: second, by: "Mia" })))).toBe("ok");
});

test("L-4 a replay within one block is refused", () => {
  const ledger = ledgerOf();
  const timestamp = at(ledger, 1n);
  const sent = { by: "Cy", ops: [OK], at: timestamp };
  const { receipts } = ledger.block([
    { ...sent, time: at(ledger, 1n) },
    { ...sent, time: at(ledger, 2n) },
  ]);
  expect(receipts.map(codeOf)).toEqual(["ok", "REPLAYED"]);
});

test("L-4 a replay is refused after a restart, throughout the transaction's validity", () => {
  const ledger = ledgerOf();
  const timestamp = at(ledger, 1n);
  const validUntil = addNanos(timestamp, window.defaultValue);
  expect(codeOf(ledger.sendAny(sentBy(ledger, { at: timestamp, validUntil })))).toBe("ok");
  ledger.wait(window.defaultValue - 10n);
  ledger.restart();
  expect(codeOf(ledger.sendAny(sentBy(ledger, { at: timestamp, validUntil, time: validUntil })))).toBe(
    "REPLAYED",
  );
  const late = { at: timestamp, validUntil, time: addNanos(validUntil, Duration.of(1n)) };
  expect(codeOf(ledger.sendAny(sentBy(ledger, late)))).toBe("REPLAYED");
});

test("L-4 skew, expiry and the maximum validity are enforced to the nanosecond", () => {
  const ledger = ledgerOf();
  const time = at(ledger, 60n * SECOND);
  const early = addNanos(time, skew.defaultValue);
  const cases: readonly (readonly [Partial<Sent>, string])[] = [
    [{ time, at: early }, "ok"],
    [{ time, at: addNanos(early, Duration.of(1n)) }, "NOT_YET_VALID"],
    [{ time, at: Nanos.of(time - 9n), validUntil: time }, "ok"],
    [{ time, at: Nanos.of(time - 8n), validUntil: Nanos.of(time - 1n) }, "EXPIRED"],
    [{ time, at: Nanos.of(time - 7n), validUntil: addNanos(Nanos.of(time - 7n), window.defaultValue) }, "ok"],
    [
      { time, at: Nanos.of(time - 6n), validUntil: addNanos(Nanos.of(time - 5n), window.defaultValue) },
      "VALID_TOO_LONG",
    ],
  ];
  const { receipts } = ledger.block(cases.map(([sent]) => ({ by: "Cy", ops: [OK], time, ...sent })));
  expect(receipts.map(codeOf)).toEqual(cases.map(([, code]) => code));
});

test("L-3 if several checks fail, the first one determines the code", () => {
  const ledger = ledgerOf();
  const timestamp = at(ledger, 1n);
  ledger.sendAny(sentBy(ledger, { at: timestamp }));
  const tooLong = addNanos(timestamp, Duration.of(10n * MINUTE));
  const worst = { at: timestamp, validUntil: tooLong, by: "Cy", for: ledger.id("Mia") };
  expect(codeOf(ledger.sendAny(sentBy(ledger, { ...worst, chainId: "other-0011223344556677" })))).toBe(
    "WRONG_CHAIN",
  );
  expect(codeOf(ledger.sendAny(sentBy(ledger, worst)))).toBe("REPLAYED");
  const future = at(ledger, 31n * SECOND);
  expect(codeOf(ledger.sendAny(sentBy(ledger, { ...worst, at: future })))).toBe("NOT_YET_VALID");
  expect(codeOf(ledger.sendAny(sentBy(ledger, { ...worst, at: at(ledger, 2n) })))).toBe("VALID_TOO_LONG");
  const past = { at: at(ledger, -9n), validUntil: at(ledger, -9n) };
  expect(codeOf(ledger.sendAny(sentBy(ledger, { ...worst, ...past })))).toBe("EXPIRED");
  const inTime = { at: at(ledger, 3n), validUntil: at(ledger, SECOND) };
  expect(codeOf(ledger.sendAny(sentBy(ledger, { ...worst, ...inTime })))).toBe("NOT_DELEGATED");
  expect(codeOf(ledger.sendAny(sentBy(ledger, { by: "nobody", at: at(ledger, 4n) })))).toBe("NOT_PERMITTED");
});

test("L-13 a block's list and its digest in the state are removed when its replay markers expire", () => {
  const ledger = ledgerOf();
  ledger.sendAny(sentBy(ledger, {}));
  const { height } = must(ledger.blocks.at(-1), "a block");
  expect(ledger.view.get(recent, height)).toBeDefined();
  expect(ledger.wait(TIMESTAMP_TTL).expiredRecent).toEqual([]);
  expect(ledger.wait(1n).expiredRecent).toEqual([height]);
  expect(ledger.view.get(recent, height)).toBeUndefined();
  expect(ledger.lists.size).toBe(0);
});

test("L-13 the engine does not start if a list is missing or does not match its digest", () => {
  const ledger = ledgerOf();
  ledger.sendAny(sentBy(ledger, {}));
  const [height, bytes] = must([...ledger.lists][0], "a list");
  const changed = bytes.slice();
  changed[changed.length - 1] = (changed.at(-1) ?? 0) ^ 1;
  ledger.lists.set(height, changed);
  expect(() => ledger.restart()).toThrow("must match its digest");
  ledger.lists.delete(height);
  expect(() => ledger.restart()).toThrow("is missing");
});

test("L-9 the quota counts the last 20 s of operations, including failed ones, but not those refused for the quota", () => {
  const ledger = new TestChain({
    registry: toyRegistry,
    genesis: { parameters: [{ number: 4, value: { kind: "number", value: 100 } }] },
  });
  const many = (count: number) => Array.from({ length: count }, () => OK);
  expect(codeOf(ledger.sendAny(sentBy(ledger, { ops: many(60) })))).toBe("ok");
  const start = ledger.now;
  const failing = [...many(39), { kind: "toy.fail" }];
  expect(codeOf(ledger.sendAny(sentBy(ledger, { ops: failing })))).toBe("SAME_PARTY");
  for (let i = 0; i < 3; i++) expect(codeOf(ledger.sendAny(sentBy(ledger, {})))).toBe("QUOTA");
  expect(codeOf(ledger.sendAny(sentBy(ledger, { by: "Mia" })))).toBe("ok");
  ledger.restart();
  // The window includes both ends.
  const edge = addNanos(start, Duration.of(20n * SECOND));
  expect(codeOf(ledger.sendAny(sentBy(ledger, { time: edge })))).toBe("QUOTA");
  const afterWindow = addNanos(edge, Duration.of(1n));
  expect(codeOf(ledger.sendAny(sentBy(ledger, { time: afterWindow, ops: many(60) })))).toBe("ok");
  expect(codeOf(ledger.sendAny(sentBy(ledger, { time: afterWindow, at: Nanos.of(afterWindow - 5n) })))).toBe(
    "QUOTA",
  );
});

test("L-9 a refused transaction is charged for its state reads", () => {
  const ledger = new TestChain({
    registry: toyRegistry,
    genesis: { parameters: [{ number: 4, value: { kind: "number", value: 100 } }] },
  });
  const heavyReader = { ops: [{ kind: "toy.read" }] };
  expect(codeOf(ledger.sendAny(sentBy(ledger, heavyReader)))).toBe("SAME_PARTY");
  expect(codeOf(ledger.sendAny(sentBy(ledger, heavyReader)))).toBe("QUOTA");
});

test("L-9 unregistered keys share one quota", () => {
  const ledger = new TestChain({
    registry: toyRegistry,
    genesis: { parameters: [{ number: 5, value: { kind: "number", value: 2 } }] },
  });
  const codes = ["one", "two", "three"].map((by) => codeOf(ledger.sendAny(sentBy(ledger, { by }))));
  expect(codes).toEqual(["NOT_PERMITTED", "NOT_PERMITTED", "QUOTA"]);
});

test("L-5 a refused transaction leaves only its receipt, its replay marker and its charge", () => {
  const ledger = ledgerOf();
  const due = at(ledger, 90n * SECOND);
  const before = ledger.view.get(rings, 1);
  const ops = [OK, { kind: "toy.set", due, tag: 3, left: 0 }, { kind: "toy.fail" }];
  const receipt = ledger.sendAny(sentBy(ledger, { ops }));
  expect(receipt.refusal).toEqual({ code: "SAME_PARTY", opIndex: 2, data: [] });
  expect(ledger.view.get(rings, 1)).toEqual(before);
  const applied = must(ledger.blocks.at(-1), "a block");
  expect(applied.nextTimerDue).toBeUndefined();
  // Only the block's transaction list, its ring record, the ledger head and the sender's budget.
  expect(applied.writes.map((it) => it.key[1])).toEqual([3, 4, 10, 15]);
});

test("L-6 refusing with an undeclared code throws", () => {
  const ledger = ledgerOf();
  expect(() => ledger.sendAny(sentBy(ledger, { ops: [{ kind: "toy.undeclared" }] }))).toThrow(
    "toy.undeclared refused with FROZEN",
  );
});
