import { bytesToHex, encode, must } from "@touchmark/core";
import { expect, test } from "vitest";
import { registry } from "../../src/ledger/ledger.ts";
import { SAMPLES } from "./samples/all.ts";
import { sampleId } from "./samples/sample.ts";

const ID = `c414${"09".repeat(20)}`;
const parent = sampleId("ordr", 9);

// An RFQ has an absent `bonus` before its `parent`.
test.each([
  ["order.place", { parent }, ID],
  ["offer.take", { parent }, ID],
  ["rfq.publish", { bonus: undefined, parent }, `c0${ID}`],
])("BM-4 the trailing field of %s is encoded last", (kind, fields, suffix) => {
  const sample = must(
    SAMPLES.flatMap((it) => it.operations).find((it) => it.kind === kind),
    "a sample",
  );
  expect(bytesToHex(encode(registry.operationSchema, { ...sample, ...fields })).slice(-suffix.length)).toBe(
    suffix,
  );
});
