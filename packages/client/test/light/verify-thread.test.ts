import { encode, Height, must, portableHasher, toDigest, toId, utf8ToBytes } from "@touchmark/core";
import { appendToThread, EMPTY_THREAD, registry, unsaltedEventDigest } from "@touchmark/state";
import { expect, test } from "vitest";
import { type ThreadEntry, verifyThread } from "../../src/index.ts";

const chain = { chainId: "story-0123456789abcdef", hasher: portableHasher };
const digestOf = (text: string) => portableHasher.sha256(utf8ToBytes(text));
const [unit, by] = [toId("unit", new Uint8Array(20).fill(1)), toId("acct", new Uint8Array(20).fill(2))];

/** Three events: the second is caused by a timer, the others by transactions. */
const entries: readonly ThreadEntry[] = ["one", "two", "three"].map((text, i) => {
  const event = { kind: "unit.noted", unit, by, digest: digestOf(text), corrects: undefined };
  const cause = digestOf(`cause of ${text}`);
  return i === 1 ? { timer: cause, event } : { txid: cause, event };
});

function digestIn({ event }: ThreadEntry) {
  return event instanceof Uint8Array
    ? event
    : unsaltedEventDigest(chain, encode(registry.eventSchema, event));
}

const unitEntry = entries.reduce((thread, it) => {
  return appendToThread(chain, thread, { cause: must(it.txid ?? it.timer, "a cause"), event: digestIn(it) });
}, EMPTY_THREAD);

test("U-1 only the complete, unaltered event list matches the unit's entry", () => {
  const [first, second, third] = entries;
  if (first === undefined || second === undefined || third === undefined)
    throw new Error("expected three entries");
  expect(verifyThread(chain, unitEntry, entries)).toBeUndefined();
  expect(verifyThread(chain, unitEntry, [first, second])).toBe("INCOMPLETE");
  expect(verifyThread(chain, unitEntry, [second, first, third])).toBe("ALTERED");
  const forged = {
    ...first,
    event: { kind: "unit.noted", unit, by, digest: digestOf("won"), corrects: undefined },
  };
  expect(verifyThread(chain, unitEntry, [forged, second, third])).toBe("ALTERED");
  expect(verifyThread(chain, unitEntry, [{ event: first.event }, second, third])).toBe("ALTERED");
  expect(verifyThread({ chainId: "another" }, unitEntry, entries)).toBe("ALTERED");
});

test("U-1 an event can be replaced by its digest, and newer events are ignored", () => {
  const hidden = entries.map((it) => ({ ...it, event: digestIn(it) }));
  expect(
    verifyThread(chain, unitEntry, [...hidden.slice(0, 1), ...entries.slice(1), ...hidden]),
  ).toBeUndefined();
});

test("U-1 a malformed event is reported as ALTERED", () => {
  const malformed = { kind: "unit.noted", height: Height.of(1) };
  const cause = toDigest(new Uint8Array(32));
  const thread = { ...EMPTY_THREAD, seq: 1 };
  expect(verifyThread(chain, thread, [{ txid: cause, event: malformed }])).toBe("ALTERED");
});
