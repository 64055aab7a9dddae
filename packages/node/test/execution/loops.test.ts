import { bytesToHex, Height, must } from "@touchmark/core";
import { balances } from "@touchmark/state";
import { expect, test } from "vitest";
import { processClock } from "../consensus/fakes.ts";
import { giveAll, hasAll, pay, type Seat, startAll, until } from "./seats.ts";
import type { Maker } from "./world.ts";

const TIMEOUT_MS = 60_000;

function stateAt(seat: Seat, height: number): string {
  return bytesToHex(must(seat.thread?.reader.outcome(Height.of(height)), "an outcome").stateRoot);
}

function moneyOf(seat: Seat, maker: Maker): readonly (number | undefined)[] {
  const { reader } = must(seat.thread, "a thread");
  const accounts = ["Ada", "Ben", "Cy"].map((name) => maker.idOf(name));
  return accounts.map((account) => reader.view.get(balances, { account, currency: "EUR" })?.free);
}

test("N-41 four loops on real executors pay in one order, to one state, and say of each payment what it came to", {
  timeout: TIMEOUT_MS,
}, async () => {
  const { seats, maker } = await startAll();
  for (const transaction of maker.funding(processClock.now())) {
    const txids = giveAll(seats, [transaction]);
    await until(() => seats.every((seat) => hasAll(seat, txids)));
  }
  // S-2 (b): who has no place in the state isn't sighted.
  const [strange] = giveAll(seats, [maker.transfer("a stranger", "Ben", 1, processClock.now())]);
  const txids = [...(await pay(seats, maker, 40)), ...(await pay(seats, maker, 20))];
  const height = Math.min(...seats.map((it) => it.height));
  await until(() => seats.every((it) => it.finalities.has(height)));
  for (const seat of seats) {
    expect(hasAll(seat, [must(strange, "a txid")])).toBe(false);
    expect(moneyOf(seat, maker)).toEqual([999_400, 1_000_300, 1_000_300]);
    for (let at = 1; at <= height; at++)
      expect(stateAt(seat, at)).toBe(stateAt(must(seats[0], "a seat"), at));
    const { reader } = must(seat.thread, "a thread");
    for (const txid of txids) {
      const found = must(await reader.transaction(txid), "a transaction");
      expect(found.receipt.refusal).toBe(undefined);
      const finality = await reader.finality(found.height);
      // It may not be written yet that the newest heights are final.
      if (finality?.height === found.height)
        expect(bytesToHex(finality.stateRoot)).toBe(stateAt(seat, found.height));
    }
  }
});

test("N-41 a node that crashes executes what it had ordered, and goes on", {
  timeout: TIMEOUT_MS,
}, async () => {
  const { seats, maker } = await startAll();
  for (const transaction of maker.funding(processClock.now())) {
    const txids = giveAll(seats, [transaction]);
    await until(() => seats.every((seat) => hasAll(seat, txids)));
  }
  const [last, ...others] = seats.toReversed();
  if (last === undefined) throw new Error("four seats");
  const before = await pay(seats, maker, 10);
  const records = await last.crash();
  expect(records.length).toBeGreaterThan(0);
  const missed = await pay(others, maker, 10);
  await last.start(records);
  await until(() => hasAll(last, missed));
  const after = await pay(seats, maker, 10);
  const height = Math.min(...seats.map((it) => it.height));
  for (const seat of seats) {
    expect(hasAll(seat, [...before, ...missed, ...after])).toBe(true);
    expect(moneyOf(seat, maker)).toEqual([999_700, 1_000_150, 1_000_150]);
    for (let at = 1; at <= height; at++) expect(stateAt(seat, at)).toBe(stateAt(last, at));
  }
  // Each lane that saw a payment says when; at least f + 1 have, or it wouldn't be in a block.
  const { reader } = must(last.thread, "a thread");
  for (const txid of after) {
    await until(() => last.finalities.has(last.height));
    await new Promise<void>((resolve) => last.thread?.whenDurable(resolve));
    expect((await reader.timestamps(txid)).length).toBeGreaterThanOrEqual(2);
  }
});
