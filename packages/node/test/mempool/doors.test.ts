import { bytesToKey, MILLISECOND, Nanos, toTxid } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { expect, test } from "vitest";
import { Doors, STRANGERS } from "../../src/mempool/doors.ts";
import { incomingOf } from "../../src/mempool/waiting-room.ts";

const SINCE = Nanos.of(1_000_000_000n);
const [LARGE, SMALL] = [64 * 1024, 300];

interface Brought {
  readonly number?: number;
  readonly size?: number;
  readonly isKnown?: boolean;
  readonly afterMs?: bigint;
}

/** Brings a transaction that names this sender; false where there is no room. */
function bring(
  doors: Doors,
  sender: number,
  { number = 0, size = SMALL, isKnown = true, afterMs = 0n }: Brought = {},
): boolean {
  const bytes = new Uint8Array(size).fill(sender).fill(number, 0, 1);
  const txid = toTxid(nativeHasher.sha256(bytes));
  const line = isKnown ? `${sender}` : STRANGERS;
  const item = incomingOf({ bytes, txid, origin: "client", line, from: undefined });
  return doors.put("clients", bytesToKey(txid), {
    item,
    isKnown,
    since: Nanos.of(SINCE + afterMs * MILLISECOND),
  });
}

/** Who is let in, one after the other. */
function letIn(doors: Doors, most = Number.POSITIVE_INFINITY): readonly number[] {
  let count = 0;
  return [...doors.leave(SINCE, () => count++ < most)].map(({ item }) => item.bytes.at(-1) ?? 0);
}

test("N-68 a door that some have filled has room still for small ones of those who have little there", () => {
  const doors = new Doors();
  let taken = 0;
  while (bring(doors, 1, { number: taken, size: LARGE })) taken++;
  expect(taken).toBe(16);
  expect(bring(doors, 2, { size: LARGE })).toBe(false);
  expect([0, 1, 2, 3, 4].map((number) => bring(doors, 2, { number }))).toEqual([
    true,
    true,
    true,
    true,
    false,
  ]);
  expect(letIn(doors)).toHaveLength(20);
});

test("N-68 senders take turns, and those whom the state doesn't know are one", () => {
  const doors = new Doors();
  for (let number = 0; number < 4; number++) bring(doors, 1, { number });
  for (const stranger of [7, 8, 9]) bring(doors, stranger, { isKnown: false });
  bring(doors, 2);
  expect(letIn(doors)).toEqual([1, 7, 1, 2, 8, 1, 9, 1]);
});

test("N-68 a new sender is soon let in, however many others have more waiting", () => {
  const doors = new Doors();
  for (let sender = 1; sender <= 100; sender++)
    for (let number = 0; number < 10; number++) bring(doors, sender, { number });
  expect(letIn(doors, 250)).toHaveLength(250);
  bring(doors, 200);
  expect(letIn(doors, 2)).toContain(200);
});

test("N-68 what others forge in a sender's name costs it no turn", () => {
  const doors = new Doors();
  for (let sender = 1; sender <= 50; sender++)
    for (let number = 0; number < 10; number++) bring(doors, sender, { number });
  letIn(doors, 200);
  doors.giveBack("clients", "33");
  expect(letIn(doors, 2)).toContain(33);
});

test("N-68 a new sender hears at once that the node is busy where others have waited long for a first turn", () => {
  const doors = new Doors();
  for (const number of [0, 1]) bring(doors, 1, { number });
  expect(bring(doors, 2, { afterMs: 751n })).toBe(false);
  // Who has had a turn, and waits with more, keeps nobody out; nor do forgeries in its name.
  letIn(doors, 1);
  doors.giveBack("clients", "1");
  expect(bring(doors, 2, { afterMs: 751n })).toBe(true);
});
