import {
  type Context,
  createRegistry,
  DEBIT_CODES,
  type Operation,
  operation,
  type StaffCost,
} from "@touchmark/engine";
import { expect, expectTypeOf, test } from "vitest";
import { Company } from "../modules/identity/staff-world.ts";
import { TestChain } from "../support/chain.ts";
import { fund } from "../support/money.ts";
import { TEST_MODULES } from "../support/test-domain.ts";

const RUN = { kind: "toy.run" };
const ACCESS = { session: "scoped", essential: false } as const;
const TOY = {
  name: RUN.kind,
  number: 9_000,
  fields: {},
  who: "Anyone",
  description: "Runs the test's function.",
  codes: DEBIT_CODES,
  run: () => undefined,
};

/** A clerk with a limit of 10 cents may sign `run`, and the approver Ben has a limit of 20. */
function staffRunning(staffCost: StaffCost, run: (ctx: Context) => void) {
  const toy: Operation = operation({ ...TOY, rights: { staff: ["finance"], ...ACCESS }, staffCost, run });
  const module = { name: "toy", operations: { [toy.name]: toy }, timers: [] };
  const ledger = new TestChain({ registry: createRegistry([...TEST_MODULES, module]), containsFaults: true });

  return new Company(ledger).hire("Ada", "finance", 10).hire("Ben", "approver", 20);
}

function losing(cents: number) {
  return (ctx: Context) => ctx.countOutflow(ctx.acting, "EUR", cents);
}

test("I-21 an operation compiles without a cost only if no staff can sign it", () => {
  type Definition = Parameters<typeof operation>[0];
  const forCompanyKey = { ...TOY, rights: { staff: [], ...ACCESS } } as const;
  const alone = { ...TOY, rights: { staff: ["finance"], ...ACCESS } } as const;
  const approved = { ...TOY, rights: { staff: [], withApproval: ["finance"], ...ACCESS } } as const;

  expectTypeOf(alone).not.toExtend<Definition>();
  expectTypeOf(approved).not.toExtend<Definition>();
  expectTypeOf({ ...alone, staffCost: { none: true } }).not.toExtend<Definition>();

  expectTypeOf({ ...alone, staffCost: { none: "A reason" } }).toExtend<Definition>();
  expectTypeOf({ ...approved, staffCost: { counted: "An amount" } }).toExtend<Definition>();
  expect(operation(forCompanyKey).staffCost).toBeUndefined();
});

test("I-21 a counted cost binds the clerk and the approver", () => {
  const outcomes = [10, 20, 21].map((cents) => {
    const company = staffRunning({ counted: "The loss" }, losing(cents));
    return [company.code("Ada", RUN), company.code("Ben", company.request("Ada", cents, RUN), RUN)];
  });

  expect(outcomes).toEqual([
    ["ok", "ok"],
    ["APPROVAL_NEEDED", "ok"],
    ["APPROVAL_NEEDED", "APPROVER_LIMIT"],
  ]);
});

test("I-21 an operation that declares an approver needs one, although it counts nothing", () => {
  const company = staffRunning({ approver: "No limit measures it" }, () => undefined);

  expect(company.code("Ada", RUN)).toBe("APPROVAL_NEEDED");
  expect(company.code("Ben", company.request("Ada", undefined, RUN), RUN)).toBe("ok");
});

test.each<[string, (ctx: Context) => void]>([
  ["counts money", losing(1)],
  ["requires an approval", (ctx) => ctx.requireApproval()],
  ["has an effect on goods", (ctx) => ctx.reportGoods({ kind: "effect", effect: "writeOff" })],
])("I-21 an operation that declares no cost is faulty if it %s", (_, run) => {
  const company = staffRunning({ none: "It is free" }, run);

  expect(company.code("Ada", RUN)).toBe("HANDLER_FAULT");
});

test("I-21 an operation without a cost can follow one with a cost in the same transaction", () => {
  const company = staffRunning({ none: "It is free" }, () => undefined);
  fund(company.ledger, { Cy: 5 });

  expect(company.code("Ada", company.pay(5), RUN)).toBe("ok");
});
