import { Nanos, toId, ZERO_DIGEST } from "@touchmark/core";
import { expect, test } from "vitest";
import { inParts } from "../src/domains/messages/evidence.ts";

const accountOf = (n: number) => toId("acct", new Uint8Array(20).fill(n));
const [BUYER, MAKER, STAFF] = [accountOf(1), accountOf(2), accountOf(3)];

function messageBy(author: typeof MAKER) {
  const header = {
    ...{ topic: { kind: "enquiry" } as const, from: MAKER, to: BUYER, author, keyNumber: 0 },
    ...{ sentAt: Nanos.min, contentDigest: ZERO_DIGEST, boxDigest: ZERO_DIGEST },
  };
  return { header, signature: new Uint8Array(64), plaintext: new Uint8Array(4_000) };
}

test("MS-10 a flood from a party's staff does not push its own messages beyond the arbiter's quota", () => {
  const promise = messageBy(MAKER);
  const flood = Array.from({ length: 300 }, () => messageBy(STAFF));
  const parts = inParts([...flood, promise]);
  expect(parts[0]?.[0]?.header.author).toEqual(MAKER);
  expect(parts.flat()).toHaveLength(flood.length + 1);
});
