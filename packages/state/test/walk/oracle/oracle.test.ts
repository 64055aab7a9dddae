import { Amount, addNanos, must, Nanos } from "@touchmark/core";
import { expect, test } from "vitest";
import type { Receipt } from "../../../src/engine/receipt.ts";
import { lots } from "../../../src/records/materials.ts";
import { balances, holds } from "../../../src/records/payments.ts";
import { readAll } from "../../../src/store/store.ts";
import type { Sent } from "../../support/ledger.ts";
import type { ObservedBlock } from "./observed-block.ts";
import { begin, WatchedLedger } from "./watched-ledger.ts";

function later(ledger: WatchedLedger, nanos: bigint): Nanos {
  return addNanos(ledger.now, Nanos.of(nanos));
}

/** A hold and an offer that both end in five nanoseconds, in a block without fault. */
function storyTo(options: ConstructorParameters<typeof WatchedLedger>[0] = { blockTimersMax: 10 }) {
  const ledger = new WatchedLedger(options);
  begin(ledger);
  const [time, until] = [later(ledger, 1n), later(ledger, 5n)];
  const [lot] = must([...readAll(ledger.store, lots)][0], "a lot");
  const hold = { currency: "EUR", amount: Amount.of(2), releaser: ledger.id("Iss"), payee: ledger.id("Mia") };
  const sent: readonly Sent[] = [
    { by: "Cy", time, ops: [{ kind: "pay.hold", ...hold, until }] },
    { by: "Sue", time, ops: [{ kind: "lot.offer", lot, to: ledger.id("Cy"), price: undefined, until }] },
  ];
  expect(ledger.watch(sent, time)).toEqual([]);
  return ledger;
}

/** Then a payment, one that fails, and the ends of hold and offer. */
function ending(ledger: WatchedLedger): ObservedBlock {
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
  return ledger.observed(sent, later(ledger, 4n));
}

type Doctor = (receipts: readonly Receipt[], block: ObservedBlock) => readonly Receipt[];

function changed(at: number, change: (receipt: Receipt) => Receipt): Doctor {
  return (receipts) => receipts.map((it, i) => (i === at ? change(it) : it));
}

const refused = { code: "INSUFFICIENT_FUNDS", opIndex: 0, data: [] } as const;

const LIES: readonly (readonly [what: string, doctor: Doctor, said: RegExp])[] = [
  [
    "an event with another amount",
    changed(0, (it) => ({ ...it, events: it.events.map((event) => ({ ...event, amount: 4 })) })),
    /should say/,
  ],
  ["an event that is missing", changed(0, (it) => ({ ...it, events: [] })), /should say/],
  [
    "a refusal of what is good",
    changed(0, (it) => ({ ...it, refusal: refused, events: [] })),
    /should be taken/,
  ],
  [
    "what can't be paid, as paid",
    changed(1, (it) => ({ ...it, refusal: undefined })),
    /taken, and should be INSUFF/,
  ],
  [
    "another code",
    changed(1, (it) => ({ ...it, refusal: { ...refused, code: "FROZEN" } })),
    /refused with FROZEN, and should be INSUFF/,
  ],
  [
    "a refusal before all operations",
    changed(1, (it) => ({ ...it, refusal: { ...refused, code: "QUOTA", opIndex: undefined } })),
    /QUOTA and should be let in/,
  ],
  [
    "timers the other way round",
    ([a, b, c, d]) => [a, b, d, c].filter((it) => it !== undefined),
    /out of order/,
  ],
  ["a timer that didn't run", (all) => all.slice(0, -1), /hasn't run/],
  [
    "a timer before its time",
    ([a, b, c, d]) => [c, a, b, d].filter((it) => it !== undefined),
    /a timer early/,
  ],
  ["a timer that refused", changed(2, (it) => ({ ...it, refusal: refused, events: [] })), /a timer refused/],
  ["a timer that nobody set", (all) => [...all, ...all.slice(-1)], /nobody set it/],
  ["a receipt too few", (all) => all.slice(1), /a receipt out of order|without receipt/],
];

test.each(LIES)("L-15 the oracle sees %s", (_, doctor, said) => {
  const ledger = storyTo();
  const block = ending(ledger);
  const receipts = doctor(block.receipts, block);
  expect(ledger.oracle.observe({ ...block, receipts }).join("\n")).toMatch(said);
});

test("L-15 the oracle has nothing against what is right", () => {
  const ledger = storyTo();
  const block = ending(ledger);
  expect(block.receipts.map((it) => it.kind)).toEqual(["transaction", "transaction", "timer", "timer"]);
  expect([...ledger.oracle.observe(block), ...ledger.oracle.compare(ledger.leaves)]).toEqual([]);
});

test("L-11 the oracle sees more timers than a block may run, and fewer than it must", () => {
  const ledger = storyTo({ blockTimersMax: 1 });
  const block = ending(ledger);
  expect(block.receipts.filter((it) => it.kind === "timer").length).toBe(1);
  expect(ledger.oracle.observe(block)).toEqual([]);
  expect(ledger.oracle.compare(ledger.leaves)).toEqual([]);
  const next = ledger.observed([], ledger.now);
  const [timer] = next.receipts;
  expect(timer?.kind).toBe("timer");
  expect(ledger.oracle.observe({ ...next, receipts: [] }).join()).toMatch(/hasn't run/);
});

test("L-22 B-1 the oracle sees a balance, a hold and a lot that aren't what they should be", () => {
  const ledger = storyTo();
  const account = ledger.id("Mia");
  const [hold, held] = must([...readAll(ledger.store, holds)][0], "a hold");
  const [lot, goods] = must([...readAll(ledger.store, lots)][0], "a lot");
  expect(ledger.oracle.compare(ledger.leaves)).toEqual([]);
  const [free, none] = [Amount.of(6), Amount.of(0)];
  ledger.plant(balances, { account, currency: "EUR" }, { free, held: none, frozen: undefined });
  ledger.plant(holds, hold, { ...held, left: Amount.of(1) });
  ledger.plant(lots, lot, { ...goods, owner: account });
  const differences = ledger.oracle.compare(ledger.leaves);
  expect(differences.map((it) => it.split(" ")[0]).sort()).toEqual(["balances", "holds", "lots"]);
});

test("L-9 the oracle counts 20 s, failures too, and what the quota refused for nothing", () => {
  const parameters = [{ number: 4, value: { kind: "number", value: 100 } as const }];
  const ledger = new WatchedLedger({ blockTimersMax: 10, genesis: { parameters } });
  begin(ledger);
  const op = { kind: "pay.transfer", to: ledger.id("Mia"), currency: "EUR", amount: Amount.of(0) };
  const start = later(ledger, 1n);
  const sent = (after: bigint, ops: number): Sent => ({
    by: "Cy",
    time: addNanos(start, Nanos.of(after)),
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
  const block = ledger.observed(
    plan.map((it, i) => ({ ...it, at: addNanos(it.time, Nanos.of(BigInt(i))) })),
    addNanos(start, Nanos.of(period + 1n)),
  );
  const codes = block.receipts.map((it) => it.refusal?.code);
  const [paid, over] = ["AMOUNT_ZERO", "QUOTA"];
  expect(codes).toEqual([paid, over, paid, over, paid, over]);
  expect(ledger.oracle.observe(block)).toEqual([]);
});
