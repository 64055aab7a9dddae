import { type Action, FOLLOWERS_MAX, followerRoster, SINGLETON_KEY } from "@touchmark/engine";
import { expect, test } from "vitest";
import { codeOf, TestChain } from "../../support/chain.ts";
import { keyOf } from "../../support/parties.ts";
import { enact, open, rotate, validatorKey } from "./support.ts";

const KEY = keyOf("follower");

function addition(ledger: TestChain, operator: string, key = KEY): Action {
  return { kind: "follower.add", participant: ledger.id(operator), key };
}

const keysIn = (ledger: TestChain) => ledger.view.get(followerRoster, SINGLETON_KEY)?.map((it) => it.key);

test("G-8 a follower is admitted only by a quorum, and is removed by a vote", () => {
  const ledger = new TestChain();
  expect(enact(ledger, addition(ledger, "Reg", keyOf("other")), ["Reg", "Reg2"])).toBe("OPEN");
  enact(ledger, addition(ledger, "Ada"));
  expect(keysIn(ledger)).toEqual([KEY]);
  enact(ledger, { kind: "follower.remove", key: KEY });
  expect(keysIn(ledger)).toBeUndefined();
});

test("G-8 an invalid, repeated or unknown key, a validator's key and a full list are refused", () => {
  const ledger = new TestChain();
  const full = Array.from({ length: FOLLOWERS_MAX }, () => ({ participant: ledger.id("Ada"), key: KEY }));
  ledger.plant(followerRoster, SINGLETON_KEY, full);
  const keys = [new Uint8Array(32), KEY, validatorKey("Reg"), keyOf("other")];
  expect(keys.map((it) => codeOf(open(ledger, "Reg", addition(ledger, "Ada", it))))).toEqual([
    "KEY_INVALID",
    "DUPLICATE",
    "KEY_USED",
    "TOO_MANY_OPEN",
  ]);
  expect(codeOf(open(ledger, "Reg", { kind: "follower.remove", key: keyOf("other") }))).toBe("NOT_FOUND");
});

test("G-8 an entry ends when its operator's validator is removed, or when its key becomes a joiner", () => {
  const ledger = new TestChain();
  enact(ledger, addition(ledger, "Reg"));
  expect(enact(ledger, addition(ledger, "Cert2", keyOf("other")))).toBe("EXECUTED");
  enact(ledger, { kind: "validator.remove", participant: ledger.id("Cert2") });
  expect(keysIn(ledger)).toEqual([KEY]);
  rotate(ledger, "Reg", "follower");
  expect(keysIn(ledger)).toBeUndefined();
});
