import { isObject } from "@touchmark/core";
import { allowanceOf, CUSTOMER_LIMITS, payingCustomers, storageLimitOf } from "@touchmark/engine";
import { plantAccount } from "@touchmark/engine/testing";
import { expect, onTestFinished, test, vi } from "vitest";
import { CASES } from "../../refusals/all.ts";
import { REVIEWED_DOMAINS } from "../../reviewed/domains.ts";
import { Ledger } from "../../support/ledger.ts";
import { digestOf, keyOf } from "../../support/parties.ts";
import { type Coverage, timesOf } from "../../support/transition-table.ts";
import { FileFixture } from "../files/file-fixture.ts";
import { admission, code, sendOk, sessionGrant } from "./world.ts";

const MIB = 1_048_576;

function withCustomer(ledger = new Ledger()) {
  sendOk(ledger, "Reg", admission(ledger, "Nova"));
  return { ledger, nova: ledger.id("Nova") };
}

test.each([
  "proposal.memberVote",
  "design.contest",
  ...REVIEWED_DOMAINS.flatMap((it) => it.deniedToCustomers ?? []),
  "participant.grant",
  "machine.register",
  "order.place",
])("I-17 %s refuses a customer, as it refuses an unverified participant", (transition) => {
  // Repeats the refusal's own case, with a customer in the place of the unverified participant.
  const { plant } = Ledger.prototype;
  let replaced = 0;
  const spy = vi.spyOn(Ledger.prototype, "plant").mockImplementation(function (
    this: Ledger,
    space,
    key,
    value,
  ) {
    const isUnverified = isObject(value) && value["status"] === "UNVERIFIED";
    if (isUnverified) replaced++;
    plant.call(this, space, key, isUnverified ? { ...value, status: "ADMITTED" } : value);
  });
  onTestFinished(() => spy.mockRestore());
  const coverage: Coverage = new Map();
  CASES.find((it) => it.transition === transition && it.code === "NOT_VERIFIED")?.run(coverage);
  expect([replaced, timesOf(coverage, transition, "NOT_VERIFIED")]).toEqual([1, 1]);
});

test("I-17 a customer has small quotas of its own, until a registrar verifies it", () => {
  const fixture = new FileFixture();
  const { ledger, nova } = withCustomer(fixture.ledger);
  ledger.plant(payingCustomers, nova, true);
  const large = { ...fixture.storeOp(digestOf("model")), size: CUSTOMER_LIMITS.storageQuotaMiB * MIB };
  const small = fixture.storeOp(digestOf("note"));
  const budget = () => allowanceOf(ledger.view, { account: nova, by: "key" }, keyOf("Nova")).regular;
  const stateQuota = () => storageLimitOf(ledger.view, nova, "stateQuotaMiB");
  expect([code(ledger, "Nova", large), code(ledger, "Nova", small)]).toEqual(["ok", "STORAGE_QUOTA"]);
  expect(budget()).toMatchObject([{ id: { payer: { account: nova } }, bytesPerDay: 24 * MIB }]);
  expect(stateQuota()).toBe(8 * MIB);
  plantAccount(ledger, nova, { openObjects: CUSTOMER_LIMITS.openObjectsMax });
  expect(code(ledger, "Nova", sessionGrant(ledger, nova, "browser"))).toBe("TOO_MANY_OPEN");

  sendOk(ledger, "Reg", { kind: "participant.verify", participant: nova });
  sendOk(ledger, "Nova", small, sessionGrant(ledger, nova, "browser"));
  expect([budget()[0]?.bytesPerDay, stateQuota()]).toEqual([192 * MIB, 1_024 * MIB]);
});
