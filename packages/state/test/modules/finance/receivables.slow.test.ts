import { DAY, SECOND } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { change, session } from "../../refusals/cases.ts";
import { freeze } from "../../refusals/orders.ts";
import { amount } from "../../support/money.ts";
import { idIn } from "../certification/world.ts";
import { type Deal, FinanceFixture, SHARE } from "./finance-fixture.ts";

const WITH_RECOURSE: Deal = { price: 13_000, hasRecourse: true };
const PLEDGE: Deal = { price: 9_000, repayment: 9_500 };

function setUp() {
  const it = new FinanceFixture();
  const { invoice, receivable } = it.invoiced();
  return { it, invoice, receivable, claim: { kind: "receivable.claimRecourse", receivable } as const };
}

describe("splits and offers", () => {
  test("FI-4 attack: one holder cannot use up the parts of the others, and there are never more than 32", () => {
    const { it, invoice, receivable } = setUp();
    const sues = it.passed(receivable, "Mia", "Sue", { amount: 3_371 });
    const splitAll = (by: string, id: typeof receivable) => {
      let count = 0;
      while (it.code(by, it.offerOf(id, "Max", { amount: 1 })) === "ok") count++;
      return count;
    };
    expect([splitAll("Sue", sues), splitAll("Mia", receivable)]).toEqual([7, 23]);
    expect(it.invoice(invoice).receivables).toHaveLength(32);
    expect(it.gains(["Mia", "Sue"], () => it.mature(invoice))).toEqual([SHARE - 3_371, 3_371]);
    it.expectInvariants();
  });

  test.each<[string, Deal]>([
    ["a higher price", { ...WITH_RECOURSE, price: 13_001 }],
    ["no recourse", { price: 13_000 }],
    ["a pledge", { ...WITH_RECOURSE, repayment: 13_000 }],
  ])("FI-5 attack: replacing an offer by one with %s makes the acceptance fail", (_, other) => {
    const { it, receivable } = setUp();
    const acceptance = it.acceptanceOf(
      it.offered(receivable, "Mia", "Cert", WITH_RECOURSE),
      "Mia",
      WITH_RECOURSE,
    );
    it.mustSend("Mia", { kind: "receivable.rescind", receivable }, it.offerOf(receivable, "Cert", other));
    expect(it.code("Cert", acceptance)).toBe("TERMS_CHANGED");
  });

  test("FI-5 attack: shrinking the receivable or swapping in a penniless seller makes the acceptance fail", () => {
    const { it, receivable } = setUp();
    const acceptance = it.acceptanceOf(receivable, "Mia", WITH_RECOURSE);
    it.offered(it.passed(receivable, "Mia", "Sue"), "Sue", "Cert", WITH_RECOURSE);
    expect(it.code("Cert", acceptance)).toBe("TERMS_CHANGED");
    it.mustSend("Sue", { kind: "receivable.rescind", receivable });
    it.offered(it.passed(receivable, "Sue", "Mia"), "Mia", "Sue", { amount: 400 });
    it.offered(receivable, "Mia", "Cert", WITH_RECOURSE);
    expect(it.code("Cert", acceptance)).toBe("TERMS_CHANGED");
  });

  test("FI-5 an offer can be accepted until its last nanosecond, and replaced after it", () => {
    for (const [delay, code] of [
      [0n, "ok"],
      [1n, "DEADLINE_PASSED"],
    ] as const) {
      const { it, receivable } = setUp();
      const offer = it.offerOf(receivable, "Sue");
      it.mustSend("Mia", offer);
      expect(it.codeAt(offer.until + delay, "Sue", it.acceptanceOf(receivable, "Mia"))).toBe(code);
      expect(it.code(code === "ok" ? "Sue" : "Mia", it.offerOf(receivable, "Max"))).toBe("ok");
    }
  });

  test("FI-5 attack: a receivable that was just paid, or is past maturity, cannot be sold", () => {
    const { it, invoice, receivable } = setUp();
    it.offered(receivable, "Mia", "Cert", { price: 13_000 });
    it.mustSend("Cy", { kind: "invoice.pay", invoice, amount: amount(SHARE) });
    expect(it.code("Cert", it.acceptanceOf(receivable, "Mia", { price: 13_000 }))).toBe("NOT_YOURS");
    const late = new FinanceFixture({ blockTimersMax: 0 });
    const ids = late.invoiced();
    late.mustSend("Mia", { ...late.offerOf(ids.receivable, "Sue"), until: late.after(99n * DAY) });
    const afterMaturity = late.invoice(ids.invoice).dueAt + 1n;
    expect(late.codeAt(afterMaturity, "Sue", late.acceptanceOf(ids.receivable, "Mia"))).toBe(
      "DEADLINE_PASSED",
    );
  });

  test("FI-5 attack: a frozen or suspended holder cannot pass its receivable to a friend", () => {
    const { it, receivable } = setUp();
    it.offered(receivable, "Mia", "Sue");
    freeze(it, "Mia");
    expect(it.code("Sue", it.acceptanceOf(receivable, "Mia"))).toBe("FROZEN");
    change(it.ledger, "Mia", { status: "SUSPENDED" });
    expect(it.code("Sue", it.acceptanceOf(receivable, "Mia"))).toBe("NOT_VERIFIED");
  });
});

describe("pledges", () => {
  test("FI-6 the financier is paid first and no more than the repayment", () => {
    const { it, invoice, receivable } = setUp();
    it.passed(receivable, "Mia", "Cert", PLEDGE);
    expect(it.gains(["Cert", "Mia"], () => it.defaulted(invoice, 9_000))).toEqual([9_000, 0]);
    const rest = { kind: "invoice.pay", invoice, amount: amount(9_999) } as const;
    expect(it.gains(["Cert", "Mia"], () => it.mustSend("Cy", rest))).toEqual([500, 3_985 + 5]);
    it.expectInvariants();
  });

  test("FI-6 redeeming pays the financier, and the holder then receives everything", () => {
    const { it, invoice, receivable } = setUp();
    it.passed(receivable, "Mia", "Cert", PLEDGE);
    const redeem = { kind: "receivable.redeem", receivable } as const;
    expect(it.gains(["Cert", "Mia"], () => it.mustSend("Mia", redeem))).toEqual([9_500, -9_500]);
    expect(it.code("Mia", redeem)).toBe("WRONG_STATUS");
    expect(it.gains(["Cert", "Mia"], () => it.mature(invoice))).toEqual([0, SHARE]);
  });
});

describe("recourse", () => {
  test("FI-10 a claim returns the receivable and invoices the seller for the unpaid amount, once", () => {
    const { it, invoice, receivable, claim } = setUp();
    it.passed(receivable, "Mia", "Cert", WITH_RECOURSE);
    expect(it.code("Cert", claim)).toBe("WRONG_STATUS");
    it.defaulted(invoice, 485);
    const owed = idIn(it.mustSend("Cert", claim), "invoice.issued", "inv", "invoice");
    expect([it.code("Cert", claim), it.code("Mia", claim)]).toEqual(["NOT_YOURS", "NO_RECOURSE"]);
    expect(it.gains(["Mia", "Cert"], () => it.mature(owed))).toEqual([-13_000, 13_000]);
    const payment = { kind: "invoice.pay", invoice, amount: amount(100) } as const;
    expect(it.gains(["Mia", "Cert"], () => it.mustSend("Cy", payment))).toEqual([100, 0]);
    it.expectInvariants();
  });

  test("FI-10 recourse binds only the immediate seller", () => {
    const { it, invoice, receivable, claim } = setUp();
    const part = it.passed(it.passed(receivable, "Mia", "Cert", WITH_RECOURSE), "Cert", "Sue", {
      amount: 485,
    });
    it.passed(receivable, "Cert", "Cert2", WITH_RECOURSE);
    it.defaulted(invoice);
    expect(it.code("Sue", { ...claim, receivable: part })).toBe("NO_RECOURSE");
    const owed = idIn(it.mustSend("Cert2", claim), "invoice.issued", "inv", "invoice");
    expect(it.invoice(owed)).toMatchObject({ debtor: it.ledger.id("Cert"), amount: 13_000 });
    expect(it.code("Cert", claim)).toBe("NO_RECOURSE");
  });

  test("FI-10 the financier of a pledge claims only the rest of the repayment", () => {
    const { it, invoice, receivable, claim } = setUp();
    it.passed(receivable, "Mia", "Cert", { ...PLEDGE, hasRecourse: true });
    it.defaulted(invoice, 1_500);
    expect(it.invoice(idIn(it.mustSend("Cert", claim), "invoice.issued", "inv", "invoice")).amount).toBe(
      8_000,
    );
    expect(it.receivable(receivable).pledge).toBeUndefined();
    it.expectInvariants();
  });

  test.each([
    [0n, "ok"],
    [1n, "NO_RECOURSE"],
  ])("FI-10 a claim %d ns after the end of the recourse term results in %s", (delay, code) => {
    const { it, invoice, receivable, claim } = setUp();
    it.passed(receivable, "Mia", "Cert", WITH_RECOURSE);
    it.defaulted(invoice);
    expect(it.codeAt(it.after(90n * DAY - SECOND) + delay, "Cert", claim)).toBe(code);
    it.expectInvariants();
  });

  test("FI-10 attack: a debtor cannot buy its own debt with recourse, default and collect from the seller", () => {
    const { it, receivable } = setUp();
    it.offered(receivable, "Mia", "Cy", WITH_RECOURSE);
    expect(it.code("Cy", it.acceptanceOf(receivable, "Mia", WITH_RECOURSE))).toBe("NOT_INDEPENDENT");
  });

  test("FI-3 a session cannot give recourse", () => {
    const { it, receivable } = setUp();
    const key = session(it.ledger, "Mia", 1610);
    expect(it.code(key, it.offerOf(receivable, "Cert", WITH_RECOURSE))).toBe("NOT_PERMITTED");
  });
});
