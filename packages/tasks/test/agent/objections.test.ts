import { toId, ZERO_DIGEST } from "@touchmark/core";
import { expect, test } from "vitest";
import { objectionTo } from "../../src/agent/bidding.ts";

test("attack: an unknown buyer cannot name an inspector that would fail the units for the bond", () => {
  const buyer = toId("acct", new Uint8Array(20).fill(1));
  const inspector = toId("acct", new Uint8Array(20).fill(2));
  const terms = {
    ...{ buyer, inspector, version: toId("vers", new Uint8Array(20)), currency: "EUR" },
    ...{ releaseSeal: false, releaseCertificates: false, termsDigest: ZERO_DIGEST, configDigest: undefined },
  };
  const policy = { currency: "EUR", buyers: undefined, designs: undefined };
  expect(objectionTo(policy, terms)).toBe("the terms name an inspector, and the policy lists no buyers");
  expect(objectionTo(policy, { ...terms, inspector: undefined })).toBeUndefined();
  expect(objectionTo({ ...policy, buyers: [buyer] }, terms)).toBeUndefined();
});
