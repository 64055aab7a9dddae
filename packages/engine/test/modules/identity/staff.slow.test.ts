import { DAY, HOUR, must, type Nanos, SECOND } from "@touchmark/core";
import { approvalRequests, delegations, employers, SPENDING_STEPS, STAFF_ROLES } from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { plantAccount } from "../../support/accounts.ts";
import { codeOf } from "../../support/chain.ts";
import { amount, expectMoneyConserved, free, fundedLedger } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { testLedger } from "../../support/test-domain.ts";
import { Company } from "./staff-world.ts";
import { code, expectInvariants, idIn, later, sendOk, sessionGrant } from "./world.ts";

const { registry } = testLedger;

/** Ada pays up to 100 a day, and Ben approves up to 1,000. */
function company(): Company {
  return new Company(fundedLedger({ Cy: 100_000 }))
    .hire("Ada", "finance", 100)
    .hire("Ben", "approver", 1_000);
}

function grantSession(
  { ledger }: Company,
  name: string,
  left: number,
  ...allowed: readonly string[]
): string {
  const [key, ops] = [`session of ${name}`, allowed.map((it) => registry.operation(it).number)];
  const limits = [{ currency: "EUR", left }];
  sendOk(ledger, name, { ...sessionGrant(ledger, ledger.id(name), key), ops, limits });
  return key;
}

describe("appointment", () => {
  test("I-19 only the company's own key invites staff", () => {
    const cy = company();
    const invite = cy.inviteOp("Moe", "approver", 1_000);
    const session = grantSession(cy, "Cy", 0, "delegation.invite");
    for (const by of ["Ada", "Ben"]) expect(cy.code(by, invite)).toBe("NOT_PERMITTED");
    expect(code(cy.ledger, session, invite)).toBe("NOT_PERMITTED");
    expect(cy.code("Ben", cy.request("Ada", undefined, invite), invite)).toBe("NOT_PERMITTED");
    expect(cy.code("Cy", cy.request("Ada", undefined, invite), invite)).toBe("NOT_PERMITTED");
  });

  test("I-19 an admitted customer can be staff, and its employers are listed until it is removed", () => {
    const cy = new Company(fundedLedger({ Cy: 100 }));
    const ada = cy.ledger.id("Ada");
    plantAccount(cy.ledger, ada, { status: "ADMITTED", name: undefined, memberSince: undefined, roles: [] });
    expect(cy.hire("Ada", "finance", 100).code("Ada", cy.pay(10))).toBe("ok");
    expect(cy.ledger.view.get(employers, ada)).toEqual([{ company: cy.id, generation: 0 }]);
    expect(cy.remove("Ada").code("Ada", cy.pay(10))).toBe("NOT_DELEGATED");
    expect(cy.ledger.view.get(employers, ada)).toBeUndefined();
    expectInvariants(cy.ledger);
  });

  test("I-9 a suspended company can remove a staff member, who could otherwise still pay out its holds", () => {
    const cy = company();
    const terms = { currency: "EUR", amount: amount(500), until: later(cy.ledger, DAY) };
    const held = cy.send("Cy", [{ kind: "pay.hold", ...terms, releaser: cy.id, payee: cy.ledger.id("Max") }]);
    const post = { kind: "pay.post", hold: idIn(held, "pay.held", "hold", "hold"), amount: amount(1) };
    plantAccount(cy.ledger, cy.id, { status: "SUSPENDED", suspendedFrom: "VERIFIED" });
    expect(cy.code("Ada", post)).toBe("ok");
    expect(cy.remove("Ada").code("Ada", post)).toBe("NOT_DELEGATED");
  });

  test("I-19 a staff member's session is bound by its own scope and by the role and the limit", () => {
    const cy = company();
    const session = grantSession(cy, "Ada", 150, "pay.transfer", "note.remove");
    const hold = { ...cy.pay(1), kind: "pay.hold", releaser: cy.id, payee: cy.ledger.id("Max") };
    expect(cy.code(session, { ...hold, until: later(cy.ledger, DAY) })).toBe("OUT_OF_SCOPE");
    expect(cy.code(session, { kind: "note.remove", note: cy.id })).toBe("OUT_OF_SCOPE");
    expect(cy.code(session, cy.pay(100))).toBe("ok");
    expect(cy.code(session, cy.pay(51))).toBe("SPENDING_LIMIT");
    for (const by of [session, "Ada"]) expect(cy.code(by, cy.pay(1))).toBe("APPROVAL_NEEDED");
  });

  test.each(STAFF_ROLES)(
    "I-20 the role %s cannot redeem money, and only finance and integration can transfer it",
    (role) => {
      const cy = new Company(fundedLedger({ Cy: 100 })).hire("Ada", role, 100);
      const redeem = { kind: "pay.redeem", currency: "EUR", amount: amount(1), digest: digestOf("IBAN") };
      expect(["OUT_OF_SCOPE", "NOT_PERMITTED"]).toContain(cy.code("Ada", redeem));
      expect(cy.code("Ada", cy.pay(1))).toBe(
        ["finance", "integration"].includes(role) ? "ok" : "OUT_OF_SCOPE",
      );
    },
  );
});

describe("the limit", () => {
  test("I-21 a payment that is split across transactions or operations still needs an approval", () => {
    const cy = company();
    expect(cy.send("Ada", [cy.pay(60), cy.pay(41)]).refusal?.code).toBe("APPROVAL_NEEDED");
    expect(cy.code("Ada", cy.pay(60))).toBe("ok");
    const hold = { kind: "pay.hold", currency: "EUR", amount: amount(41), until: later(cy.ledger, DAY) };
    const max = cy.ledger.id("Max");
    expect(cy.code("Ada", { ...hold, releaser: max, payee: max })).toBe("APPROVAL_NEEDED");
    expect(cy.code("Ada", cy.pay(40, "Moe"))).toBe("ok");
    expect(cy.code("Ada", cy.pay(1))).toBe("APPROVAL_NEEDED");
    expect(free(cy.ledger, "Cy")).toBe(99_900);
  });

  test.each([1n, 7n, 23n])(
    "I-21 no window of one period holds more than the limit, paying every %i h",
    (hours) => {
      const cy = company();
      const paid: Nanos[] = [];
      for (let i = 0; i < 80; i++) {
        const time = later(cy.ledger, hours * HOUR - SECOND);
        const value = hours === 1n ? 4 : 55;
        const count = (period: bigint) => paid.filter((it) => time - it <= period).length;
        const isPaid = codeOf(cy.send("Ada", [cy.pay(value)], time)) === "ok";
        // The ledger may count a payment for one step longer than the period, but no more.
        if (isPaid) expect((count(DAY) + 1) * value).toBeLessThanOrEqual(100);
        else expect((count(DAY + DAY / BigInt(SPENDING_STEPS) + 1n) + 1) * value).toBeGreaterThan(100);
        if (isPaid) paid.push(time);
      }
      expect(paid.length).toBeGreaterThan(10);
    },
  );

  test("I-21 without a limit in the currency, every payment needs an approval", () => {
    const cy = new Company(fundedLedger({ Cy: 100 })).hire("Ada", "finance").hire("Ben", "finance", 100);
    const pair = { from: cy.id, to: cy.ledger.id("Ben") };
    const { staff, ...rest } = must(cy.ledger.view.get(delegations, pair), "a delegation");
    const limit = { currency: "USD", amount: amount(100) };
    cy.ledger.plant(delegations, pair, { ...rest, staff: { ...must(staff, "a role"), limit } });
    for (const by of ["Ada", "Ben"]) expect(cy.code(by, cy.pay(1))).toBe("APPROVAL_NEEDED");
  });

  test("I-21 paying out a hold that the company made counts", () => {
    const cy = company();
    const terms = { currency: "EUR", amount: amount(500), until: later(cy.ledger, DAY) };
    const held = cy.send("Cy", [{ kind: "pay.hold", ...terms, releaser: cy.id, payee: cy.ledger.id("Max") }]);
    const post = { kind: "pay.post", hold: idIn(held, "pay.held", "hold", "hold") };
    expect(cy.code("Ada", { ...post, amount: amount(100) })).toBe("ok");
    expect(cy.code("Ada", { ...post, amount: amount(1) })).toBe("APPROVAL_NEEDED");
  });
});

describe("approvals", () => {
  test("I-22 an approval runs the request once, and counts against the approver's limit", () => {
    const cy = company();
    const approve = cy.request("Ada", 600, cy.pay(600));
    expect(cy.code("Ada", cy.pay(600))).toBe("APPROVAL_NEEDED");
    expect(cy.code("Ben", approve, cy.pay(600))).toBe("ok");
    for (const by of ["Ben", "Cy"]) expect(cy.code(by, approve, cy.pay(600))).toBe("WRONG_STATUS");
    expect(cy.code("Ada", cy.pay(600))).toBe("APPROVAL_NEEDED");
    const again = cy.request("Ada", 600, cy.pay(600));
    expect(cy.code("Ben", again, cy.pay(600))).toBe("APPROVER_LIMIT");
    expect(cy.code("Cy", again, cy.pay(600))).toBe("ok");
    expect(cy.code("Ada", cy.pay(100))).toBe("ok");
    expect(free(cy.ledger, "Max")).toBe(1_300);
    expectMoneyConserved(cy.ledger);
  });

  test("I-22 the requester cannot approve with its key, its session or a second account that it invited", () => {
    const cy = company();
    const { ledger } = cy;
    const ops = [cy.request("Ada", 600, cy.pay(600)), cy.pay(600)];
    const session = grantSession(cy, "Ada", 1_000, "approval.approve", "pay.transfer");
    const offered = ledger.send("Ada", cy.inviteOp("Moe", "approver", 1_000));
    const delegation = idIn(offered, "delegation.offered", "dlgt", "delegation");
    sendOk(ledger, "Moe", { kind: "delegation.accept", from: ledger.id("Ada"), delegation });
    expect(cy.code("Ada", ...ops)).toBe("OUT_OF_SCOPE");
    expect(cy.code(session, ...ops)).toBe("NOT_PERMITTED");
    expect(cy.code("Moe", ...ops)).toBe("NOT_DELEGATED");
    expect(codeOf(ledger.sendAny({ by: "Ada", ops }))).toBe("NOT_YOURS");
    expect(codeOf(ledger.sendAny({ by: "Moe", for: ledger.id("Ada"), ops }))).toBe("NOT_YOURS");
    expect(cy.hire("Moe", "approver", 1_000).code("Moe", ...ops)).toBe("NOT_INDEPENDENT");
    expect(
      cy
        .remove("Ada")
        .hire("Ada", "approver", 1_000)
        .code("Ada", ...ops),
    ).toBe("WRONG_STATUS");
  });

  test("I-22 no session, and no delegation without a role, can approve", () => {
    const cy = company();
    const { ledger } = cy;
    const ops = [cy.request("Ada", 600, cy.pay(600)), cy.pay(600)];
    const allowed = ["approval.approve", "pay.transfer"];
    expect(cy.code(grantSession(cy, "Ben", 1_000, ...allowed), ...ops)).toBe("NOT_PERMITTED");
    const own = grantSession(cy, "Cy", 1_000, ...allowed);
    expect(codeOf(ledger.sendAny({ by: own, ops }))).toBe("NOT_PERMITTED");
    const scope = { ops: allowed.map((it) => registry.operation(it).number), objects: undefined, limits: [] };
    const offer = { kind: "delegation.offer", to: ledger.id("Moe"), ...scope, until: later(ledger, DAY) };
    const delegation = idIn(cy.send("Cy", [offer]), "delegation.offered", "dlgt", "delegation");
    sendOk(ledger, "Moe", { kind: "delegation.accept", from: cy.id, delegation });
    expect(cy.code("Moe", ...ops)).toBe("NOT_PERMITTED");
  });

  test("I-22 an approval covers exactly the requested operations, at no more than the stated cost", () => {
    const cy = company();
    const approve = cy.request("Ada", 600, cy.pay(600));
    for (const ops of [[], [cy.pay(599)], [cy.pay(600, "Ben")], [cy.pay(300), cy.pay(300)]])
      expect(cy.code("Ben", approve, ...ops)).toBe("APPROVAL_MISMATCH");
    expect(cy.code("Cy", cy.pay(1), approve, cy.pay(600))).toBe("NOT_PERMITTED");
    for (const stated of [599, undefined])
      expect(cy.code("Ben", cy.request("Ada", stated, cy.pay(600)), cy.pay(600))).toBe("APPROVAL_MISMATCH");
    expect(cy.code("Ben", cy.pay(1))).toBe("OUT_OF_SCOPE");
    expect(free(cy.ledger, "Cy")).toBe(100_000);
  });

  test("I-22 an approval does not widen the requester's role", () => {
    const cy = company().hire("Moe", "buyer", 100);
    expect(cy.code("Cy", cy.request("Moe", 600, cy.pay(600)), cy.pay(600))).toBe("OUT_OF_SCOPE");
  });

  test.each<[string, (cy: Company) => unknown, string]>([
    ["the requester is removed", (cy) => cy.remove("Ada"), "WRONG_STATUS"],
    ["the requester is invited again", (cy) => cy.remove("Ada").hire("Ada", "finance", 100), "WRONG_STATUS"],
    ["the approver is removed", (cy) => cy.remove("Ben"), "NOT_DELEGATED"],
    ["a week has passed", (cy) => cy.ledger.wait(7n * DAY), "DEADLINE_PASSED"],
    [
      "the requester is suspended",
      ({ ledger }) => plantAccount(ledger, ledger.id("Ada"), { status: "SUSPENDED" }),
      "WRONG_STATUS",
    ],
  ])("I-22 a request cannot be approved after %s", (_, change, expected) => {
    const cy = company();
    const approve = cy.request("Ada", 600, cy.pay(600));
    change(cy);
    expect(cy.code("Ben", approve, cy.pay(600))).toBe(expected);
  });

  test("I-22 the requester, an approver or the company can reject a request, and a colleague cannot", () => {
    const cy = company().hire("Moe", "finance", 100);
    for (const by of ["Ada", "Ben", "Cy"]) {
      const approve = cy.request("Ada", 600, cy.pay(600));
      const reject = { ...approve, kind: "approval.reject" };
      expect(cy.code("Moe", reject)).toBe("NOT_PERMITTED");
      expect(cy.code(by, reject)).toBe("ok");
      expect(cy.ledger.view.get(approvalRequests, approve.approval)?.decision?.by).toEqual(cy.ledger.id(by));
      expect(cy.code("Ben", approve, cy.pay(600))).toBe("WRONG_STATUS");
    }
  });
});
