import { bytesToHex, Prng, portableHasher } from "@touchmark/core";
import { eventDigest, eventSalt, saltOf, ZERO_SECRET } from "@touchmark/engine";
import { expect, test } from "vitest";
import { SECRET } from "../support/genesis.ts";
import { digestOf } from "../support/parties.ts";

const CHAIN = { chainId: "story-0011223344556677", hasher: portableHasher, secret: SECRET };
const CAUSE = digestOf("a transaction");

// The larger size does not fit in the scratch buffer.
test.each([40, 4_000])("L-31 the salt and digest of a %i-byte event depend on every input", (bytes) => {
  const event = new Prng(1).bytes(bytes);
  const other = event.with(-1, (event.at(-1) ?? 0) ^ 1);
  const salt = eventSalt(CHAIN, CAUSE, event);
  const digests = [
    salt,
    eventSalt({ ...CHAIN, secret: ZERO_SECRET }, CAUSE, event),
    eventSalt(CHAIN, digestOf("another transaction"), event),
    eventSalt(CHAIN, CAUSE, other),
    saltOf(CHAIN, "refusal", CAUSE, event),
    eventDigest(CHAIN, salt, event),
    eventDigest(CHAIN, salt, other),
    eventDigest(CHAIN, CAUSE, event),
  ];
  expect(new Set(digests.map(bytesToHex)).size).toBe(digests.length);
  expect(eventSalt(CHAIN, CAUSE, event)).toEqual(salt);
});
