import type { ThreadEntry } from "@touchmark/api";
import { Height, must, Nanos, toId, ZERO_DIGEST } from "@touchmark/core";
import { expect, test } from "vitest";
import { CHAIN } from "../../../light/test/signed-chain.ts";
import { verifyThread } from "../../src/light/digital-thread.ts";
import { noted, threadOf } from "./thread-items.ts";

const unit = toId("unit", new Uint8Array(20).fill(1));
const [first, second, third] = [noted(unit, 1), noted(unit, 2), noted(unit, 3)];
const entries = [first, second, third];
const thread = threadOf(entries);
const disclosed = must(first.disclosed, "a disclosed event");

test("U-1 only the complete, ordered event list of this chain matches the unit's entry", () => {
  expect(verifyThread(CHAIN, thread, entries)).toBeUndefined();
  expect(verifyThread(CHAIN, thread, [first, second])).toBe("INCOMPLETE");
  expect(verifyThread(CHAIN, thread, [second, first, third])).toBe("ALTERED");
  expect(verifyThread({ chainId: "another" }, thread, entries)).toBe("ALTERED");
});

test.each<[string, Partial<ThreadEntry>]>([
  ["time", { time: Nanos.of(7n) }],
  ["height", { height: Height.of(7) }],
  ["kind", { kind: "unit.paid", disclosed: undefined }],
  ["cause", { cause: ZERO_DIGEST }],
  ["digest", { digest: ZERO_DIGEST, disclosed: undefined }],
  ["salt", { disclosed: { ...disclosed, salt: ZERO_DIGEST } }],
  ["content", { disclosed: noted(unit, 1, "another note").disclosed }],
  ["schema", { disclosed: { ...disclosed, event: { kind: "unit.noted", height: 1 } } }],
])("U-1 an event with another %s is reported as ALTERED", (_, change) => {
  expect(verifyThread(CHAIN, thread, [{ ...first, ...change }, second, third])).toBe("ALTERED");
});

test("U-1 an event's fields can be withheld, and newer events are ignored", () => {
  const served = [{ ...first, disclosed: undefined }, second, third, noted(unit, 4)];
  expect(verifyThread(CHAIN, thread, served)).toBeUndefined();
});

test("N-160 a node cannot withhold the fields of a public event", () => {
  const inspection = { ...first, kind: "job.inspected", disclosed: undefined };
  expect(verifyThread(CHAIN, threadOf([inspection]), [inspection])).toBe("ALTERED");
});

test.each([
  ["job.inspected", undefined],
  ["service.recorded", undefined],
  ["unit.flagged", "ALTERED"],
])("N-160 withholding %s from a restricted passport gives %s", (kind, result) => {
  const served = [{ ...first, kind, disclosed: undefined }];
  expect(verifyThread(CHAIN, { ...threadOf(served), passport: "restricted" }, served)).toBe(result);
});

test("an event that the digital thread commits to under another kind is rejected", () => {
  const mislabelled = { ...first, kind: "job.inspected" };
  expect(verifyThread(CHAIN, threadOf([mislabelled]), [mislabelled])).toBe("ALTERED");
});
