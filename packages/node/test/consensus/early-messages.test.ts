import { Nanos, SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { EarlyMessages } from "../../src/consensus/early-messages.ts";
import { keyOf } from "../p2p/nodes.ts";

const KIB = 1_024;

test.each([
  ["512 messages", Array.from({ length: 600 }, (_, i) => i + 1), { count: 512, first: 89 }],
  ["1 MiB", [500 * KIB, 400 * KIB, 300 * KIB], { count: 2, first: 400 * KIB }],
  ["1 MiB, and a larger message displaces none", [100, 2_000 * KIB], { count: 1, first: 100 }],
])("N-622 the newest early messages are kept, up to %s", (_, lengths, expected) => {
  const early = new EarlyMessages();

  for (const length of lengths) early.add(keyOf(1), new Uint8Array(length), Nanos.min);

  const kept = early.recent(Nanos.min);
  expect({ count: kept.length, first: kept[0]?.bytes.length }).toEqual(expected);
});

test.each([
  ["many", 600, 80],
  ["large", 2, 1_024 * KIB],
])("N-622 attack: %s messages of one sender do not evict those of the others", (_, count, length) => {
  const early = new EarlyMessages();
  const honest = [1, 1, 2, 3].map(keyOf);
  for (const key of honest) early.add(key, new Uint8Array(120), Nanos.min);

  for (let i = 0; i < count; i++) early.add(keyOf(4), new Uint8Array(length), Nanos.min);

  const senders = early.recent(Nanos.min).map((it) => it.from);
  expect(senders.slice(0, honest.length)).toEqual(honest);
});

test("N-622 expired messages do not evict a recent one", () => {
  const early = new EarlyMessages();
  const later = Nanos.of(Nanos.min + 2n * SECOND);
  early.add(keyOf(1), new Uint8Array(500 * KIB), Nanos.min);

  early.add(keyOf(2), new Uint8Array(600 * KIB), later);

  expect(early.recent(later)).toHaveLength(1);
});
