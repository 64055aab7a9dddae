import { Amount, addNanos, DAY, type Id, must, Nanos } from "@touchmark/core";
import {
  balanceOf,
  balances,
  type ChainOp,
  type Context,
  holds,
  isSameId,
  parkedTimers,
  parkingOf,
  readAll,
  refuse,
  setCustomModules,
  transferred,
} from "@touchmark/engine";
import { afterEach, expect, test, vi } from "vitest";
import { enact, open, openedBy, pass, statusOf } from "../modules/governance/support.ts";
import { codeOf, TestChain, type TestChainOptions } from "../support/chain.ts";
import { outage } from "../support/outage.ts";
import { digestOf } from "../support/parties.ts";
import { testLedger } from "../support/test-domain.ts";
import { plantUpgrade } from "../support/upgrades.ts";

const { registry } = testLedger;

afterEach(() => {
  vi.restoreAllMocks();
  setCustomModules(testLedger, []);
});

const EUR = { currency: "EUR", amount: Amount.of(10) };

/** Mia has 100 EUR. */
function funded(options: TestChainOptions = {}): TestChain {
  const ledger = new TestChain({ containsFaults: true, ...options });
  const all = { currency: "EUR", amount: Amount.of(100) };
  ledger.send("Att", {
    kind: "currency.attest",
    ...all,
    until: addNanos(ledger.now, DAY),
    digest: digestOf("reserves"),
  });
  ledger.send("Iss", { kind: "currency.mint", ...all, to: ledger.id("Mia") });
  return ledger;
}

function freeOf(ledger: TestChain, name: string): number {
  return balanceOf(ledger.view, ledger.id(name), "EUR").free;
}

function transferTo(ledger: TestChain, name: string): ChainOp {
  return { kind: "pay.transfer", to: ledger.id(name), ...EUR };
}

type Bug = (ctx: Context) => void;

/** A transfer to Max moves the money, and then runs into the bug. */
function plantInTransfer(ledger: TestChain, bug: Bug): void {
  const operation = registry.operation("pay.transfer");
  const { run } = operation;
  vi.spyOn(operation, "run").mockImplementation((ctx, fields) => {
    run(ctx, fields);
    if (isSameId(ledger.id("Max"), fields["to"] as Id<"acct">)) bug(ctx);
  });
}

function throwing(value: unknown): () => never {
  return () => {
    throw value;
  };
}

const NOT_AN_AMOUNT = Number.NaN as Amount;

const BUGS: Readonly<Record<string, Bug>> = {
  "an exception": throwing(new TypeError("a planted bug")),
  "a thrown string": throwing("a planted bug"),
  "an exception that quotes a sender's text about exhaustion": () => void BigInt("out of memory"),
  "a division by zero": (ctx) => void (ctx.now / 0n),
  "an undeclared code": () => refuse("NOT_FROZEN"),
  "an exception in a dry run": (ctx) => void ctx.attempt(throwing(new Error("a planted bug")), "dryRun"),
  "a record that cannot be encoded": (ctx) =>
    ctx.put(
      balances,
      { account: ctx.acting, currency: "EUR" },
      { free: NOT_AN_AMOUNT, held: Amount.of(0), frozen: undefined },
    ),
  "an event that cannot be encoded": (ctx) =>
    ctx.emit(transferred, { currency: "EUR", amount: NOT_AN_AMOUNT, from: ctx.acting, to: ctx.acting }),
  "details that cannot be encoded": () => refuse("NOT_FOUND", { "": 1 }),
};

test.each(Object.entries(BUGS))("L-50 %s rolls back one transaction, and the block continues", (_, bug) => {
  const ledger = funded();
  plantInTransfer(ledger, bug);
  const transactions = [["Cy"], ["Cy", "Max"], ["Cy"]].map((payees, i) => ({
    by: "Mia",
    ops: payees.map((it) => transferTo(ledger, it)),
    time: Nanos.of(ledger.now + BigInt(i + 1)),
  }));
  const { receipts, faults } = ledger.block(transactions);
  expect(receipts.map((it) => it.refusal)).toEqual([
    undefined,
    { code: "HANDLER_FAULT", opIndex: 1, data: [] },
    undefined,
  ]);
  expect(faults.map((it) => it.handler)).toEqual(["pay.transfer"]);
  expect(["Mia", "Cy", "Max"].map((it) => freeOf(ledger, it))).toEqual([80, 20, 0]);
  expect(ledger.block([]).faults).toEqual([]);
  ledger.restart();
  expect(codeOf(ledger.send("Mia", transferTo(ledger, "Cy")))).toBe("ok");
});

test.each(Object.entries(BUGS))("L-50 %s fails a test, which does not contain faults", (_, bug) => {
  const ledger = funded({ containsFaults: false });
  plantInTransfer(ledger, bug);
  expect(() => ledger.send("Mia", transferTo(ledger, "Max"))).toThrow();
});

function recurse(depth: number): number {
  return recurse(depth + 1) + 1;
}

/** Throws what the main thread gets. A real failure would end the worker thread that runs this test. */
function failAllocation(): void {
  throw new RangeError("Array buffer allocation failed");
}

test.each([
  ["stack exhaustion", () => void recurse(0), "call stack"],
  ["memory exhaustion", failAllocation, "allocation failed"],
])("L-51 %s stops the engine", (_, bug, message) => {
  const ledger = funded();
  plantInTransfer(ledger, bug);
  expect(() => ledger.send("Mia", transferTo(ledger, "Max"))).toThrow(message);
});

test("L-51 a storage error stops the engine, even if the handler catches it", () => {
  const ledger = funded();
  const [damage, otto] = [new Error("the disk failed"), ledger.id("Otto")];
  plantInTransfer(ledger, (ctx) => {
    vi.spyOn(ledger.store, "get").mockImplementationOnce(throwing(damage));
    expect(() => balanceOf(ctx, otto, "EUR")).toThrow(damage);
  });
  expect(() => ledger.send("Mia", transferTo(ledger, "Max"))).toThrow(damage);
});

/** Mia puts 10 EUR on hold for Cy until tomorrow. */
function placeHold(ledger: TestChain): Id<"hold"> {
  const payee = ledger.id("Cy");
  const { events } = ledger.send("Mia", {
    kind: "pay.hold",
    ...EUR,
    releaser: payee,
    payee,
    until: addNanos(ledger.now, DAY),
  });
  return events[0]?.["hold"] as Id<"hold">;
}

test("L-51 a hold that its payer's balance does not cover stops the engine", () => {
  const ledger = funded();
  const hold = placeHold(ledger);
  const key = { account: ledger.id("Mia"), currency: "EUR" };
  ledger.plant(balances, key, { free: Amount.of(90), held: Amount.of(9), frozen: undefined });
  expect(() => ledger.send("Cy", { kind: "pay.void", hold })).toThrow("money invariant broken");
});

/** The hold's timer has hit the bug, which is still there. */
function withParkedHold(bug: Bug = throwing(new Error("a planted bug"))) {
  const ledger = funded();
  const hold = placeHold(ledger);
  const planted = vi.spyOn(registry.timer("pay.holdExpires"), "run").mockImplementation(bug);
  expect(ledger.wait(2n * DAY).receipts.map(codeOf)).toEqual(["HANDLER_FAULT"]);
  return { ledger, hold, planted };
}

test("L-52 a parked timer keeps its money, and does not run again after a restart", () => {
  const { ledger, hold } = withParkedHold();
  expect(ledger.view.get(parkedTimers, 1)).toMatchObject({
    name: "pay.holdExpires",
    subjects: [{ kind: "hold", id: hold }],
  });
  ledger.restart();
  expect(ledger.wait(DAY)).toMatchObject({ receipts: [], nextTimerDue: undefined });
  expect(ledger.view.get(holds, hold)?.left).toBe(10);
});

test("L-52 a common code that a timer does not declare parks it too", () => {
  expect(parkingOf(withParkedHold(() => refuse("OVERFLOW")).ledger.view).count).toBe(1);
});

test("L-52 a timer that fails its retry is parked again, and then runs at the time of the next retry", () => {
  const { ledger, planted } = withParkedHold();
  expect(enact(ledger, { kind: "timer.retry" })).toBe("EXECUTED");
  expect([...readAll(ledger.store, parkedTimers)].map(([number]) => number)).toEqual([2]);
  planted.mockRestore();
  enact(ledger, { kind: "timer.retry" });
  const retry = ledger.blocks.at(-1)?.receipts.at(-1);
  expect(retry).toMatchObject({ timer: { kind: "pay.holdExpires" }, due: ledger.now, refusal: undefined });
  expect(freeOf(ledger, "Mia")).toBe(100);
  expect(codeOf(open(ledger, "Reg", { kind: "timer.retry" }))).toBe("NOT_FOUND");
});

test("L-52 the first block of a new ledger version retries the parked timers", () => {
  const { ledger, planted } = withParkedHold();
  planted.mockRestore();
  expect(ledger.wait(DAY).receipts).toEqual([]);
  plantUpgrade(ledger, 2);
  expect(ledger.wait(DAY).receipts.map(codeOf)).toEqual(["ok"]);
});

test("L-52 a parked timer whose record has ended is neither retried nor refunded", () => {
  const { ledger, hold } = withParkedHold();
  expect(codeOf(ledger.send("Mia", { kind: "pay.void", hold }))).toBe("ok");
  for (const action of [{ kind: "timer.retry" }, { kind: "timer.refund", parked: 1 }] as const)
    expect(codeOf(open(ledger, "Reg", action))).toBe("NOT_FOUND");
  expect(freeOf(ledger, "Mia")).toBe(100);
});

test("L-52 L-54 a timer that cannot be postponed is parked, and its retry restores the whole period", () => {
  const ledger = funded();
  const hold = placeHold(ledger);
  const left = must(ledger.view.get(holds, hold)?.until, "a deadline") - ledger.now;
  const definition = registry.timer("pay.holdExpires") as Required<ReturnType<typeof registry.timer>>;
  vi.spyOn(definition, "postpone").mockImplementationOnce(throwing(new Error("a planted bug")));
  expect(outage(ledger, 4n * DAY).receipts.map(codeOf)).toEqual(["HANDLER_FAULT"]);
  ledger.wait(9n * DAY);
  enact(ledger, { kind: "timer.retry" });
  expect(ledger.view.get(holds, hold)?.until).toBeGreaterThanOrEqual(ledger.now + left);
});

test("L-53 a refund needs a quorum, and a fault in it fails the proposal without stopping the engine", () => {
  const { ledger } = withParkedHold();
  const refund = { kind: "timer.refund", parked: 1 } as const;
  const proposal = openedBy(open(ledger, "Reg", refund));
  ledger.send("Reg2", { kind: "proposal.vote", proposal, approves: true });
  ledger.wait(2n * DAY);
  expect(statusOf(ledger, proposal)).toBe("REJECTED");
  const passed = pass(ledger, refund);
  const definition = registry.timer("pay.holdExpires") as Required<ReturnType<typeof registry.timer>>;
  vi.spyOn(definition, "refund").mockImplementationOnce(throwing(new Error("a planted bug")));
  expect(ledger.wait(DAY).faults).toHaveLength(1);
  expect([statusOf(ledger, passed), freeOf(ledger, "Mia")]).toEqual(["FAILED", 90]);
  expect([enact(ledger, refund), freeOf(ledger, "Mia")]).toEqual(["EXECUTED", 100]);
});
