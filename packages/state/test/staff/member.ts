import type { Named, Receipt, StaffRole } from "@touchmark/engine";
import { expect } from "vitest";
import { Company } from "../../../engine/test/modules/identity/staff-world.ts";
import { codeOf, type Ledger } from "../support/ledger.ts";

export const REQUESTED_COST_MAX = 1_000_000;

/** A staff member, and the steps that it could not take without someone else. */
export class Member {
  readonly company: Company;
  readonly approvals: string[] = [];
  private readonly employer: string;
  private readonly name: string;

  constructor(ledger: Ledger, employer: string, role: StaffRole, limit?: number) {
    this.employer = employer;
    this.name = `${role} of ${employer}`;
    this.company = new Company(ledger, employer).appoint(employer, this.name, role, limit);
  }

  /** The company's own key approves what the member cannot sign alone. */
  does(...ops: readonly Named[]): Receipt {
    const alone = this.company.send(this.name, ops);
    if (codeOf(alone) !== "APPROVAL_NEEDED") return succeeded(alone, ops);

    this.approvals.push(...ops.map((it) => it.kind));
    const approval = this.company.request(this.name, REQUESTED_COST_MAX, ...ops);
    return succeeded(this.company.send(this.employer, [approval, ...ops]), ops);
  }
}

function succeeded(receipt: Receipt, ops: readonly Named[]): Receipt {
  expect(codeOf(receipt), ops.map((it) => it.kind).join()).toBe("ok");
  return receipt;
}
