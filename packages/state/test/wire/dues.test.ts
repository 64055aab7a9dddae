import { bytesToHex, encode, must } from "@touchmark/core";
import { expect, test } from "vitest";
import { registry } from "../../src/ledger/ledger.ts";
import { SAMPLES } from "./samples/all.ts";

// Each `c0` is an absent `bonus` or `parent`.
test.each([
  ["order.place", "c02a"],
  ["offer.publish", "2a"],
  ["rfq.publish", "c0c02a"],
  ["rfq.bid", "2a"],
  ["rfq.commit", "2a"],
])("A-2 the limit on the dues of %s is encoded last", (kind, suffix) => {
  const sample = must(
    SAMPLES.flatMap((it) => it.operations).find((it) => it.kind === kind),
    "a sample",
  );
  const limited = { ...sample, maxDuesPerUnit: 42 };
  expect(bytesToHex(encode(registry.operationSchema, limited)).slice(-suffix.length)).toBe(suffix);
});
