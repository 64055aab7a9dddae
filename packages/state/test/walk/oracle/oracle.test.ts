import { Amount, addNanos, Duration, must, type Nanos } from "@touchmark/core";
import { expect, test } from "vitest";
import type { Receipt } from "../../../src/engine/receipt.ts";
import { lots } from "../../../src/records/materials.ts";
import { balances, holds } from "../../../src/records/payments.ts";
import { readAll } from "../../../src/store/store.ts";
import type { Sent } from "../../support/ledger.ts";
import type { ObservedBlock } from "./model.ts";
import { OracleLedger, seedLedger } from "./oracle-ledger.ts";

function later(ledger: OracleLedger, nanos: bigint): Nanos {
  return addNanos(ledger.now, Duration.of(nanos));
}

/** A ledger with two holds that both expire in five nanoseconds. */
function setUp(options: ConstructorParameters<typeof OracleLedger>[0] = { blockTimersMax: 10 }) {
  const ledger = new OracleLedger(options);
  seedLedger(ledger);
  const [time, until] = [later(ledger, 1n), later(ledger, 5n)];
  const hold = { currency: "EUR", amount: Amount.of(2), releaser: ledger.id("Iss"), payee: ledger.id("Mia") };
  const sent: readonly Sent[] = [
    { by: "Cy", time, ops: [{ kind: "pay.hold", ...hold, until }] },
    { by: "Sue", time, ops: [{ kind: "pay.hold", ...hold, until }] },
  ];
  expect(ledger.executeAndCheck(sent, time)).toEqual([]);
  return ledger;
}

/** A block with a successful payment, a refused payment, and both expiry timers. */
function finalBlock(ledger: OracleLedger): ObservedBlock {
  const time = later(ledger, 2n);
  const pay = (amount: number) => ({
    kind: "pay.transfer",
    to: ledger.id("Mia"),
    currency: "EUR",
    amount: Amount.of(amount),
  });
  const sent: readonly Sent[] = [
    { by: "Cy", time, ops: [pay(3)] },
    { by: "Cy", time, at: later(ledger, 3n), ops: [pay(1)] },
  ];
  return ledger.execute(sent, later(ledger, 4n));
}

type Tamper = (receipts: readonly Receipt[], block: ObservedBlock) => readonly Receipt[];

function changeReceipt(at: number, change: (receipt: Receipt) => Receipt): Tamper {
  return (receipts) => receipts.map((it, i) => (i === at ? change(it) : it));
}

const refused = { code: "INSUFFICIENT_FUNDS", opIndex: 0, data: [] } as const;

const TAMPERINGS: readonly (readonly [what: string, tamper: Tamper, message: RegExp])[] = [
  [
    "an event with the wrong amount",
    changeReceipt(0, (it) => ({ ...it, events: it.events.map((event) => ({ ...event, amount: 4 })) })),
    /expected events/,
  ],
  ["a missing event", changeReceipt(0, (it) => ({ ...it, events: [] })), /expected events/],
  [
    "a refusal of a valid transaction",
    changeReceipt(0, (it) => ({ ...it, refusal: refused, events: [] })),
    /expected success/,
  ],
  [
    "an accepted overdraft",
    changeReceipt(1, (it) => ({ ...it, refusal: undefined })),
    /succeeded, expected INSUFF/,
  ],
  [
    "a wrong refusal code",
    changeReceipt(1, (it) => ({ ...it, refusal: { ...refused, code: "FROZEN" } })),
    /refused with FROZEN, expected INSUFF/,
  ],
  [
    "a wrong refusal before any operation",
    changeReceipt(1, (it) => ({ ...it, refusal: { ...refused, code: "QUOTA", opIndex: undefined } })),
    /got QUOTA, expected admission/,
  ],
  [
    "timers in the wrong order",
    ([a, b, c, d]) => [a, b, d, c].filter((it) => it !== undefined),
    /out of order/,
  ],
  ["a timer that did not run", (all) => all.slice(0, -1), /did not run/],
  [
    "a timer that ran early",
    ([a, b, c, d]) => [c, a, b, d].filter((it) => it !== undefined),
    /timer ran early/,
  ],
  [
    "a refused timer",
    changeReceipt(2, (it) => ({ ...it, refusal: refused, events: [] })),
    /timer was refused/,
  ],
  ["a timer that was never scheduled", (all) => [...all, ...all.slice(-1)], /never scheduled/],
  ["a missing receipt", (all) => all.slice(1), /receipt out of order|without a receipt/],
];

test.each(TAMPERINGS)("L-15 the oracle detects %s", (_, tamper, message) => {
  const ledger = setUp();
  const block = finalBlock(ledger);
  const receipts = tamper(block.receipts, block);
  expect(ledger.oracle.observe({ ...block, receipts }).join("\n")).toMatch(message);
});

test("L-15 the oracle accepts a correct block", () => {
  const ledger = setUp();
  const block = finalBlock(ledger);
  expect(block.receipts.map((it) => it.kind)).toEqual(["transaction", "transaction", "timer", "timer"]);
  expect([...ledger.oracle.observe(block), ...ledger.oracle.compare(ledger.state)]).toEqual([]);
});

test("L-11 the oracle allows the timer limit to defer a timer, and detects when the next block skips it", () => {
  const ledger = setUp({ blockTimersMax: 1 });
  const block = finalBlock(ledger);
  expect(block.receipts.filter((it) => it.kind === "timer").length).toBe(1);
  expect(ledger.oracle.observe(block)).toEqual([]);
  expect(ledger.oracle.compare(ledger.state)).toEqual([]);
  const next = ledger.execute([], ledger.now);
  const [timer] = next.receipts;
  expect(timer?.kind).toBe("timer");
  expect(ledger.oracle.observe({ ...next, receipts: [] }).join()).toMatch(/did not run/);
});

test("L-22 B-1 the oracle detects a corrupted balance, hold and lot", () => {
  const ledger = setUp();
  const account = ledger.id("Mia");
  const [hold, held] = must([...readAll(ledger.store, holds)][0], "a hold");
  const [lot, lotRecord] = must([...readAll(ledger.store, lots)][0], "a lot");
  expect(ledger.oracle.compare(ledger.state)).toEqual([]);
  const [free, none] = [Amount.of(6), Amount.of(0)];
  ledger.plant(balances, { account, currency: "EUR" }, { free, held: none, frozen: undefined });
  ledger.plant(holds, hold, { ...held, left: Amount.of(1) });
  ledger.plant(lots, lot, { ...lotRecord, owner: account });
  const differences = ledger.oracle.compare(ledger.state);
  expect(differences.map((it) => it.split(" ")[0]).sort()).toEqual(["balances", "holds", "lots"]);
});

test("L-9 the oracle's 20-second quota window counts refused transactions, except those refused by the quota", () => {
  const parameters = [{ number: 4, value: { kind: "number", value: 100 } as const }];
  const ledger = new OracleLedger({ blockTimersMax: 10, genesis: { parameters } });
  seedLedger(ledger);
  const op = { kind: "pay.transfer", to: ledger.id("Mia"), currency: "EUR", amount: Amount.of(0) };
  const start = later(ledger, 1n);
  const sent = (after: bigint, ops: number): Sent => ({
    by: "Cy",
    time: addNanos(start, Duration.of(after)),
    ops: Array.from({ length: ops }, () => op),
  });
  const period = 20_000_000_000n;
  const plan = [
    sent(0n, 60),
    sent(1n, 41),
    sent(2n, 40),
    sent(period, 1),
    sent(period + 1n, 60),
    sent(period + 1n, 1),
  ];
  const block = ledger.execute(
    plan.map((it, i) => ({ ...it, at: addNanos(it.time, Duration.of(BigInt(i))) })),
    addNanos(start, Duration.of(period + 1n)),
  );
  const codes = block.receipts.map((it) => it.refusal?.code);
  const [admitted, overQuota] = ["AMOUNT_ZERO", "QUOTA"];
  expect(codes).toEqual([admitted, overQuota, admitted, overQuota, admitted, overQuota]);
  expect(ledger.oracle.observe(block)).toEqual([]);
});
