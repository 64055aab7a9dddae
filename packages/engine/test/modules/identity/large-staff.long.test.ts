import { STAFF_MAX } from "@touchmark/engine";
import { expect, test } from "vitest";
import { LargeStaff } from "./large-staff.ts";

test("I-31 10,000 staff and their renewals fit the default limits, and make no check more expensive", () => {
  const staff = new LargeStaff(STAFF_MAX);
  for (let round = 0; round < 3; round++) {
    staff.renewAll();
    expect(staff.serverLevel).toBe(0n);
  }
  expect(staff.cy.code("person 9999", staff.cy.requestOp(undefined))).toBe("ok");
  expect(staff.measure()).toEqual(new LargeStaff(1).measure());
});
