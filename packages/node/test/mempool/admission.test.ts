import { bytesToKey, MILLISECOND, Nanos, toTxid } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { expect, test } from "vitest";
import { AdmissionQueues, UNKNOWN_SENDERS } from "../../src/mempool/admission.ts";
import { createIncoming } from "../../src/mempool/intake-buffer.ts";

const SINCE = Nanos.of(1_000_000_000n);
const [LARGE, SMALL] = [64 * 1024, 300];

interface SubmitOptions {
  readonly number?: number;
  readonly size?: number;
  readonly isKnown?: boolean;
  readonly afterMs?: bigint;
}

/** Queues a transaction from this sender. Returns false if it is rejected. */
function submit(
  queues: AdmissionQueues,
  sender: number,
  { number = 0, size = SMALL, isKnown = true, afterMs = 0n }: SubmitOptions = {},
): boolean {
  const bytes = new Uint8Array(size).fill(sender).fill(number, 0, 1);
  const txid = toTxid(nativeHasher.sha256(bytes));
  const senderKey = isKnown ? `${sender}` : UNKNOWN_SENDERS;
  const item = createIncoming({ bytes, txid, origin: "client", senderKey, from: undefined });
  return queues.put("clients", bytesToKey(txid), {
    item,
    isKnown,
    since: Nanos.of(SINCE + afterMs * MILLISECOND),
  });
}

/** Admits up to `limit` transactions and returns their senders in order. */
function admit(queues: AdmissionQueues, limit = Number.POSITIVE_INFINITY): readonly number[] {
  let count = 0;
  return [...queues.drain(SINCE, () => count++ < limit)].map(({ item }) => item.bytes.at(-1) ?? 0);
}

test("N-68 a full queue still accepts small transactions from senders with few queued", () => {
  const queues = new AdmissionQueues();
  let taken = 0;
  while (submit(queues, 1, { number: taken, size: LARGE })) taken++;
  expect(taken).toBe(16);
  expect(submit(queues, 2, { size: LARGE })).toBe(false);
  expect([0, 1, 2, 3, 4].map((number) => submit(queues, 2, { number }))).toEqual([
    true,
    true,
    true,
    true,
    false,
  ]);
  expect(admit(queues)).toHaveLength(20);
});

test("N-68 senders take turns, and all unknown senders share one turn", () => {
  const queues = new AdmissionQueues();
  for (let number = 0; number < 4; number++) submit(queues, 1, { number });
  for (const unknownSender of [7, 8, 9]) submit(queues, unknownSender, { isKnown: false });
  submit(queues, 2);
  expect(admit(queues)).toEqual([1, 7, 1, 2, 8, 1, 9, 1]);
});

test("N-68 a new sender is admitted soon however many others have transactions queued", () => {
  const queues = new AdmissionQueues();
  for (let sender = 1; sender <= 100; sender++)
    for (let number = 0; number < 10; number++) submit(queues, sender, { number });
  expect(admit(queues, 250)).toHaveLength(250);
  submit(queues, 200);
  expect(admit(queues, 2)).toContain(200);
});

test("N-68 a transaction forged in a sender's name does not cost that sender a turn", () => {
  const queues = new AdmissionQueues();
  for (let sender = 1; sender <= 50; sender++)
    for (let number = 0; number < 10; number++) submit(queues, sender, { number });
  admit(queues, 200);
  queues.refundTurn("clients", "33");
  expect(admit(queues, 2)).toContain(33);
});

test("N-68 a new sender is rejected at once if others have waited long for their first turn", () => {
  const queues = new AdmissionQueues();
  for (const number of [0, 1]) submit(queues, 1, { number });
  expect(submit(queues, 2, { afterMs: 751n })).toBe(false);
  // A sender that has had a turn does not block new senders, even after a refund.
  admit(queues, 1);
  queues.refundTurn("clients", "1");
  expect(submit(queues, 2, { afterMs: 751n })).toBe(true);
});
