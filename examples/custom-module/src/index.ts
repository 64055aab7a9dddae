/**
 * Tool lending. The borrower's deposit stays in escrow until the lender confirms the return.
 *
 *   offer → OFFERED → accept → ACTIVE → confirm → RETURNED
 *           OFFERED → due date → EXPIRED, ACTIVE → due date → FORFEITED
 */
import * as tm from "@touchmark/state/module";

const loanId = tm.idSchema("loan");
const parties = { lender: tm.acct, borrower: tm.acct };
const terms = {
  tool: tm.text(1, 64),
  currency: tm.currencyCode,
  deposit: tm.Amount.schema,
  due: tm.Nanos.schema,
};
const status = tm.choice(["OFFERED", "ACTIVE", "RETURNED", "EXPIRED", "FORFEITED"]);
const record = tm.tuple({ ...parties, ...terms, escrow: tm.optional(tm.idSchema("hold")), status });
type Loan = tm.ValueOf<typeof record>;

const loans = tm.entity(
  tm.keyspace(
    "loans",
    30_000,
    loanId,
    record,
    tm.recordParties("The lender and the borrower", (member, it) =>
      tm.isAmong(member, [it.lender, it.borrower]),
    ),
  ),
  { noun: "loan", columns: ["tool", "borrower", "deposit", "due", "status"], linkIndex: 30_000 },
);

const manifest = {
  name: "tool-lending",
  keyspaces: [loans],
  commands: { loan: "Lend tools against a deposit" },
  refusals: { LOAN_NOT_OFFERED: [30_000, "Loan is no longer on offer", "Ask the lender for a new offer."] },
} as const satisfies tm.Manifest;
const { LOAN_NOT_OFFERED } = tm.codesOf(manifest);

const changed = tm.event(
  "loan.changed",
  30_000,
  { loan: loanId, ...parties, status },
  tm.named("lender", "borrower"),
);

function save(ctx: tm.Context, id: tm.Id<"loan">, loan: Loan): void {
  ctx.put(loans, id, loan);
  ctx.emit(changed, { loan: id, lender: loan.lender, borrower: loan.borrower, status: loan.status });
}

const overdue = tm.timer({
  name: "loan.overdue",
  number: 30_000,
  fields: { loan: loanId },
  description: "End an offer that was not accepted, or pay the deposit to the lender.",
  events: [changed, ...tm.MONEY_EVENTS],
  run(ctx, { loan: id }) {
    const loan = ctx.require(loans, id);
    if (loan.escrow !== undefined) tm.payFromEscrow(ctx, loan.escrow, loan.lender);
    tm.closeObject(ctx, loan.lender);
    save(ctx, id, { ...loan, escrow: undefined, status: loan.status === "ACTIVE" ? "FORFEITED" : "EXPIRED" });
  },
});

const offer = tm.operation({
  name: "loan.offer",
  number: 30_000,
  fields: { borrower: tm.acct, ...terms },
  who: "A maker",
  rights: { staff: [], session: "scoped", essential: false },
  description: "Offer to lend a tool until a due date, against a deposit.",
  codes: ["AMOUNT_ZERO"],
  events: [changed],
  run(ctx, { borrower, tool, currency, deposit, due }) {
    const lender = ctx.acting;
    tm.requireRole(ctx, lender, "maker");
    tm.requireVerified(ctx, borrower);
    ctx.require(tm.currencies, currency);
    tm.check(deposit > 0, "AMOUNT_ZERO");
    tm.requireWithin(ctx, due, "holdMax");
    tm.openObject(ctx, lender);
    const id = ctx.newId("loan");
    ctx.setTimer(overdue, due, { loan: id });
    save(ctx, id, { lender, borrower, tool, currency, deposit, due, escrow: undefined, status: "OFFERED" });
  },
});

const accept = tm.operation({
  name: "loan.accept",
  number: 30_001,
  fields: { loan: loanId },
  who: "The borrower",
  rights: { staff: [], session: "scoped", essential: false },
  description: "Take the tool, and put the deposit in escrow.",
  codes: [LOAN_NOT_OFFERED, ...tm.DEBIT_CODES],
  events: [changed],
  run(ctx, { loan: id }) {
    const loan = ctx.require(loans, id);
    tm.requireActing(ctx, loan.borrower);
    // Timers can run late, so the status alone does not show that the offer has ended.
    tm.check(loan.status === "OFFERED" && ctx.now <= loan.due, LOAN_NOT_OFFERED);
    const escrow = tm.takeEscrow(ctx, id, { currency: loan.currency, amount: loan.deposit });
    save(ctx, id, { ...loan, escrow, status: "ACTIVE" });
  },
});

const confirm = tm.operation({
  name: "loan.confirm",
  number: 30_002,
  fields: { loan: loanId },
  who: "The lender",
  rights: { staff: [], session: "scoped", essential: true },
  description: "Confirm that the tool is back, which returns the deposit.",
  events: [changed, ...tm.MONEY_EVENTS],
  alwaysAllowed: true,
  run(ctx, { loan: id }) {
    const loan = ctx.require(loans, id);
    tm.requireActing(ctx, loan.lender);
    tm.check(loan.escrow !== undefined, "WRONG_STATUS", { expected: "ACTIVE" });
    tm.refundEscrow(ctx, loan.escrow);
    ctx.cancelTimer(overdue, loan.due, { loan: id });
    tm.closeObject(ctx, loan.lender);
    save(ctx, id, { ...loan, escrow: undefined, status: "RETURNED" });
  },
});

export default tm.customModule({ manifest, operations: [offer, accept, confirm], timers: [overdue] });
