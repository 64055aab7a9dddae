/** A company's clerk requests an operation, and its approver Ben signs it. */
import { DAY, must } from "@touchmark/core";
import type { Named, StaffRole } from "@touchmark/engine";
import { expect } from "vitest";
import { Company } from "../../../engine/test/modules/identity/staff-world.ts";
import { ON_TERMS, ReturnFixture } from "../modules/purchasing/return-fixture.ts";
import type { Ledger } from "../support/ledger.ts";
import { free } from "../support/money.ts";

export const REFUSED = "APPROVER_LIMIT";
export const REQUESTED_MAX = 1_000_000;

/** Returns a function that has Ben approve the clerk's request, under a limit in cents. */
export function approverOf(ledger: Ledger, role: StaffRole, name = "Mia") {
  const company = new Company(ledger, name).hire("Moe", role, 1).hire("Ben", "approver", 1);

  return (limit: number, op: Named) => {
    company.allow("Ben", "approver", [], limit);
    return company.code("Ben", company.request("Moe", REQUESTED_MAX, op), op);
  };
}

const ROLES = { Cy: "buyer", Mia: "production", Max: "finance" } as const;

/** Expects that the operation needs an approver with exactly this limit. */
export function expectCost(
  { ledger }: { readonly ledger: Ledger },
  name: keyof typeof ROLES,
  op: Named,
  cost: number,
): void {
  const company = new Company(ledger, name).hire("Moe", ROLES[name], 1).hire("Ben", "approver", 1);
  const approve = (limit: number) => {
    company.allow("Ben", "approver", ["transfer"], limit);
    return company.code("Ben", company.request("Moe", REQUESTED_MAX, op), op);
  };

  if (cost > 0) expect(approve(cost - 1)).toBe(REFUSED);
  expect(approve(Math.max(1, cost))).toBe("ok");
}

/** Cy owes Mia 1,000 cents. */
export function invoiced() {
  const it = new ReturnFixture();
  const invoice = it.invoiceOf(it.delivery(ON_TERMS).shipment);
  const receivable = must(invoice.receivables[0], "the receivable");

  const terms = { receivable, amount: 1_000, hasRecourse: false };

  const letDefault = (days: bigint) => {
    const amount = free(it.ledger, "Cy");
    it.mustSend("Cy", { kind: "pay.transfer", to: it.ledger.id("Ada"), currency: "EUR", amount });
    it.ledger.wait((60n + days) * DAY);
  };

  return {
    it,
    invoice: invoice.id,
    terms,
    letDefault,
    waive: { kind: "receivable.waive", receivable },
  };
}
