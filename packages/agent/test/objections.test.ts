import { toId, ZERO_DIGEST } from "@touchmark/core";
import { expect, test } from "vitest";
import { objectionTo } from "../src/bidding.ts";

test("attack: an unknown buyer cannot win the bond with its own inspector or an unobtainable certificate", () => {
  const buyer = toId("acct", new Uint8Array(20).fill(1));
  const inspector = toId("acct", new Uint8Array(20).fill(2));
  const terms = {
    ...{ buyer, inspector, version: toId("vers", new Uint8Array(20)), currency: "EUR" },
    ...{ lotStandards: [], unitStandards: [], termsDigest: ZERO_DIGEST, configDigest: undefined },
  };
  const policy = {
    currency: "EUR",
    buyers: undefined,
    designs: undefined,
    standards: [],
    inspection: undefined,
  };
  expect(objectionTo(policy, terms)).toBe("the terms name an inspector, and the policy lists no buyers");
  expect(objectionTo(policy, { ...terms, inspector: undefined })).toBeUndefined();
  expect(objectionTo({ ...policy, buyers: [buyer] }, terms)).toBeUndefined();
  const standards = [toId("stnd", new Uint8Array(20))];
  const certified = { ...terms, inspector: undefined, unitStandards: standards };
  expect(objectionTo(policy, certified)).toContain("the terms require a certificate");
  expect(objectionTo({ ...policy, standards }, certified)).toBeUndefined();
});
