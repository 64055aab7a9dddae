import { Amount, equalBytes, must, Nanos, Quantity, toId } from "@touchmark/core";
import fc from "fast-check";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../../test/support/sample-size.ts";
import type { Named } from "../../../src/engine/registry.ts";
import { shipmentPrices, shipments, totalPrice } from "../../../src/modules/purchasing/records.ts";
import { lots } from "../../../src/records/materials.ts";
import { holds } from "../../../src/records/payments.ts";
import { readAll } from "../../../src/store/store.ts";
import type { Sent } from "../../support/ledger.ts";
import { OracleLedger, PARTICIPANTS, registration, seedLedger } from "./oracle-ledger.ts";

const KINDS = ["hold", "post", "void", "despatch", "receive", "takeBack", "lose", "pay", "register"] as const;

interface PlannedOp {
  readonly kind: (typeof KINDS)[number];
  readonly index: number;
  /** Nanoseconds until the deadline. */
  readonly ahead: number;
  readonly amount: number;
}

const op: fc.Arbitrary<PlannedOp> = fc.record({
  kind: fc.constantFrom(...KINDS, "hold", "despatch", "post", "void"),
  index: fc.nat(30),
  ahead: fc.integer({ min: 0, max: 4 }),
  amount: fc.nat(3),
});
const plan = fc.array(
  fc.record({
    transactions: fc.array(
      fc.record({
        by: fc.constantFrom(...PARTICIPANTS),
        after: fc.nat(2),
        ops: fc.array(op, { minLength: 1, maxLength: 2 }),
      }),
      { maxLength: 5 },
    ),
    after: fc.nat(3),
  }),
  { minLength: 3, maxLength: 8 },
);
type Plan = typeof plan extends fc.Arbitrary<infer T> ? T : never;

function pickAt<T>(items: readonly T[], index: number): T | undefined {
  return items[index % Math.max(items.length, 1)];
}

/**
 * Builds the operation from the state after the last block. Uses an unknown id if there is no suitable
 * entity.
 */
function toOp(
  ledger: OracleLedger,
  { kind, index, ahead, amount: drawn }: PlannedOp,
  by: string,
  time: bigint,
): Named {
  const [until, amount] = [Nanos.of(time + BigInt(ahead)), Amount.of(drawn)];
  const to = ledger.id(must(pickAt(PARTICIPANTS, index), "a participant"));
  const price = drawn === 0 ? undefined : { currency: "EUR", amounts: [amount] };
  const hold = pickAt([...readAll(ledger.store, holds)], index)?.[0] ?? new Uint8Array(20);
  const open = [...readAll(ledger.store, lots)].filter(([, { owner }]) => equalBytes(owner, ledger.id(by)));
  const [lot] = pickAt(open, index) ?? [];
  const [shipment = toId("ship", new Uint8Array(20))] =
    pickAt([...readAll(ledger.store, shipments)], index) ?? [];
  const asked = new Map(
    [...readAll(ledger.store, shipmentPrices)].map(([id, it]) => [`${id}`, totalPrice(it)]),
  );
  const named = { lot: lot ?? new Uint8Array(20) };
  const quantity = Quantity.of(drawn);
  switch (kind) {
    case "hold":
      return { kind: "pay.hold", currency: "EUR", amount, releaser: to, payee: ledger.id("Iss"), until };
    case "post":
      return { kind: "pay.post", hold, amount };
    case "void":
      return { kind: "pay.void", hold };
    case "despatch":
      return {
        kind: "shipment.despatch",
        reference: `${index}`,
        receiver: to,
        ssccs: [],
        items: [{ kind: "lot", ...named, quantity }],
        price,
        until,
      };
    case "receive":
      return { kind: "shipment.receive", shipment, differences: [], price: asked.get(`${shipment}`) };
    case "takeBack":
      return { kind: "shipment.takeBack", shipment };
    case "lose":
      return { kind: "lot.lose", ...named, quantity };
    case "pay":
      return { kind: "pay.transfer", to, currency: "EUR", amount };
    case "register":
      return registration(Nanos.of(time), quantity);
  }
}

function run(blocks: Plan, budget: number, codes: Set<string>): void {
  const ledger = new OracleLedger({ blockTimersMax: budget });
  seedLedger(ledger);
  let now: bigint = ledger.now;
  let timestamp = 0n;
  for (const block of blocks) {
    const sent = block.transactions.map(({ by, after, ops }): Sent => {
      now += BigInt(after);
      const time = Nanos.of(now);
      timestamp++;
      return { by, time, at: Nanos.of(now + timestamp), ops: ops.map((it) => toOp(ledger, it, by, now)) };
    });
    now += BigInt(block.after);
    expect(ledger.executeAndCheck(sent, Nanos.of(now))).toEqual([]);
  }
  for (const it of ledger.codes) codes.add(it);
}

test("L-10 B-3 L-22 the ledger matches the oracle when hold and shipment deadlines are equal or adjacent", () => {
  const codes = new Set<string>();
  fc.assert(
    fc.property(plan, (blocks) => run(blocks, 1_000, codes)),
    { numRuns: sampleSize({ quick: 50, full: 120 }), seed: 3 },
  );
  const expected = [
    "ok",
    "DEADLINE_PASSED",
    "HOLD_NOT_DUE",
    "NOT_FOUND",
    "WRONG_STATUS",
    "INSUFFICIENT_FUNDS",
  ];
  expect([...codes]).toEqual(
    expect.arrayContaining(["timer ok", ...expected.map((it) => `transaction ${it}`)]),
  );
});

test("L-11 deadlines apply even when the timer limit delays or prevents their timers", () => {
  const codes = new Set<string>();
  fc.assert(
    fc.property(plan, fc.nat(2), (blocks, budget) => run(blocks, budget, codes)),
    { numRuns: sampleSize({ quick: 50, full: 120 }), seed: 4 },
  );
  const expected = ["ok", "DEADLINE_PASSED", "WRONG_STATUS", "HOLD_NOT_DUE", "NOT_YOURS"];
  expect([...codes]).toEqual(expect.arrayContaining(expected.map((it) => `transaction ${it}`)));
});
