import { addNanos, DAY, Duration, type Id, MINUTE } from "@touchmark/core";
import { numberOfKey, type Reader, type Write } from "@touchmark/engine";
import { ENGINE_KEYSPACES } from "@touchmark/engine/testing";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../../test/support/sample-size.ts";
import type { Op } from "../../../src/ledger/ledger.ts";
import { codeOf, type Ledger } from "../../support/ledger.ts";
import { amount } from "../../support/money.ts";
import { type Deal, FinanceFixture, SHARE } from "./finance-fixture.ts";

const DEALS = { sale: { price: 13_000 }, pledge: { price: 9_000, repayment: 9_500 } } as const;
const FINANCIERS = ["Cert", "Cert2"] as const;
/** Five transactions have 120 orderings, and six have 720. */
const COMPETING = sampleSize({ quick: 5, full: 6 });

type Transaction = readonly [by: string, op: Op];

function* orderingsOf<T>(items: readonly T[]): Iterable<readonly T[]> {
  if (items.length === 0) yield [];
  for (const [i, first] of items.entries())
    for (const rest of orderingsOf(items.toSpliced(i, 1))) yield [first, ...rest];
}

/** Mia offers the receivable to both financiers, both accept, and she withdraws an offer. One accepts twice. */
function competing(
  it: FinanceFixture,
  receivable: Id<"rcv">,
  first: Deal,
  second: Deal,
): readonly Transaction[] {
  const offer = (to: string, deal: Deal) => ({
    ...it.offerOf(receivable, to, deal),
    until: it.after(59n * DAY),
  });
  const all: readonly Transaction[] = [
    ["Mia", offer("Cert", first)],
    ["Mia", offer("Cert2", second)],
    ["Cert", it.acceptanceOf(receivable, "Mia", first)],
    ["Cert2", it.acceptanceOf(receivable, "Mia", second)],
    ["Mia", { kind: "receivable.rescind", receivable }],
    ["Cert", it.acceptanceOf(receivable, "Mia", first)],
  ];
  return all.slice(0, COMPETING);
}

/** Restores the modules' records and the timers, so that every ordering starts from the same invoice. */
function undo(ledger: Ledger, writes: readonly Write[], start: Reader): void {
  const isKept = (number: number) =>
    number !== ENGINE_KEYSPACES.timers && number <= ENGINE_KEYSPACES.ledgerHead;
  const restored = writes
    .filter(({ key }) => !isKept(numberOfKey(key)))
    .map(({ key }) => ({ key, value: start.get(key) }));
  ledger.store.write(restored);
  ledger.commitment.update(restored);
  ledger.restart();
}

test.each([
  ["sale", "sale"],
  ["sale", "pledge"],
  ["pledge", "sale"],
  ["pledge", "pledge"],
] as const)(
  "FI-5 attack: in every ordering of a %s and a %s of one receivable, at most one succeeds",
  (...kinds) => {
    const it = new FinanceFixture();
    const { ledger } = it;
    const { invoice, receivable } = it.invoiced();
    const [first, second] = [DEALS[kinds[0]], DEALS[kinds[1]]];
    const payment: Transaction = ["Cy", { kind: "invoice.pay", invoice, amount: amount(SHARE) }];
    const start = ledger.store.pin();
    const outcomes = new Set<string>();
    for (const ordering of orderingsOf(competing(it, receivable, first, second))) {
      const from = it.after(5n * MINUTE);
      const sent = [...ordering, payment].map(([by, op], i) => ({
        by,
        ops: [op],
        time: addNanos(from, Duration.of(BigInt(i))),
      }));
      const gains = it.gains(["Mia", ...FINANCIERS], () => ledger.block(sent));
      const { receipts = [], writes = [] } = ledger.blocks.pop() ?? {};
      const codes = receipts.map(codeOf);
      const accepted = ordering.filter(([by], i) => by !== "Mia" && codes[i] === "ok");
      outcomes.add(`${accepted.map(([by]) => by).join() || "nobody"}: ${gains.join(" ")}`);
      undo(ledger, writes, start);
    }
    const margin = (deal: Deal) => (deal.repayment ?? SHARE) - (deal.price ?? 0);
    expect([...outcomes].sort()).toEqual([
      `Cert2: ${SHARE - margin(second)} 0 ${margin(second)}`,
      `Cert: ${SHARE - margin(first)} ${margin(first)} 0`,
      `nobody: ${SHARE} 0 0`,
    ]);
  },
);

test("FI-4 attack: two parts that together exceed the receivable cannot both be offered", () => {
  const it = new FinanceFixture();
  const { receivable } = it.invoiced();
  it.offered(receivable, "Mia", "Cert", { amount: 7_000 });
  expect(it.code("Mia", it.offerOf(receivable, "Cert2", { amount: 7_000 }))).toBe("AMOUNT_NOT_COVERED");
});
