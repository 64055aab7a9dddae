import { type Operation, setCustomModules } from "@touchmark/engine";
import { afterEach, expect, test } from "vitest";
import { Company } from "../../../engine/test/modules/identity/staff-world.ts";
import { registry } from "../../src/index.ts";
import { manufacturingLedger } from "../../src/ledger/ledger.ts";
import * as tm from "../../src/module-api.ts";
import { fundedLedger } from "../support/money.ts";

afterEach(() => setCustomModules(manufacturingLedger, []));

const ACCESS = { session: "scoped", essential: false } as const;
const TIP = {
  name: "tip.give",
  number: 30_000,
  fields: { to: tm.acct, amount: tm.Amount.schema },
  who: "Anyone",
  description: "Give a tip.",
  codes: tm.DEBIT_CODES,
  events: tm.MONEY_EVENTS,
  run(ctx: tm.Context, { to, amount }: { readonly to: tm.Id<"acct">; readonly amount: tm.Amount }) {
    tm.pay(ctx, to, { currency: "EUR", amount });
  },
};

/** Loads a custom module with this operation. Cy's clerk Ada and its buyer Moe each have a limit of 10 cents. */
function tipping(give: Operation) {
  const manifest = { name: "tips", keyspaces: [], commands: { tip: "Give tips" }, refusals: {} };
  setCustomModules(manufacturingLedger, [tm.customModule({ manifest, operations: [give] })]);

  const ledger = fundedLedger({ Cy: 100 });
  const cy = new Company(ledger).hire("Ada", "finance", 10).hire("Moe", "buyer", 10);

  return (by: string, amount: number) => cy.code(by, { kind: TIP.name, to: ledger.id("Max"), amount });
}

test("I-21 a built-in operation declares a cost exactly if staff can sign it", () => {
  const mismatched = registry.operations.filter(({ rights, staffCost }) => {
    const roles = [...rights.staff, ...(rights.withApproval ?? [])];
    const hasRoles = roles.length > 0;
    return hasRoles !== (staffCost !== undefined);
  });

  expect(mismatched.map((it) => it.name)).toEqual([]);
});

test("N-472 a custom operation without a declared cost compiles, and its payments count against the limit", () => {
  const tip = tipping(
    tm.operation({ ...TIP, rights: { staff: ["finance"], withApproval: ["buyer"], ...ACCESS } }),
  );

  expect([tip("Ada", 11), tip("Ada", 10)]).toEqual(["APPROVAL_NEEDED", "ok"]);
  expect(tip("Moe", 1)).toBe("APPROVAL_NEEDED");
});

test("N-472 the ledger applies the cost that a custom operation declares", () => {
  const staffCost = { approver: "A tip is a gift" };
  const tip = tipping(tm.operation({ ...TIP, rights: { staff: ["finance"], ...ACCESS }, staffCost }));

  expect(tip("Ada", 1)).toBe("APPROVAL_NEEDED");
});
