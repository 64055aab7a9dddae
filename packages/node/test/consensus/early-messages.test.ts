import { Nanos } from "@touchmark/core";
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
