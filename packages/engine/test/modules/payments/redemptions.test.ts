import { DAY, type Id, must, toId } from "@touchmark/core";
import {
  currencies,
  holds,
  readValidatorSet,
  recoveryCount,
  SINGLETON_KEY,
  supplies,
  usageOf,
} from "@touchmark/engine";
import { expect, test } from "vitest";
import { codeOf, eventsOf, type TestChain } from "../../support/chain.ts";
import {
  amount,
  expectMoneyConserved,
  free,
  fundedLedger,
  held,
  withoutMinimum,
} from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { enact, open } from "../governance/support.ts";
import { change, createdId, later, session } from "../identity/world.ts";

const LOCK = digestOf("lock");
const OTHER_LOCK = digestOf("another lock");
const REDEEM = { kind: "pay.redeem", currency: "EUR", amount: amount(60), payout: digestOf("iban") } as const;

function requested() {
  const ledger = withoutMinimum(fundedLedger({ Cy: 100 }));
  const hold = toId("hold", createdId(ledger.send("Cy", REDEEM), "hold"));
  return { ledger, hold, until: must(ledger.view.get(holds, hold)?.until, "the deadline") };
}

function lock(ledger: TestChain, hold: Id<"hold">, id = LOCK): string {
  return codeOf(ledger.send("Iss", { kind: "currency.lock", hold, lock: id }));
}

/** The supply, and the holder's free money, held money and open objects. */
function totals(ledger: TestChain): readonly (number | undefined)[] {
  expectMoneyConserved(ledger);
  const { openObjects } = usageOf(ledger.view, ledger.id("Cy"));
  return [ledger.view.get(supplies, "EUR")?.supply, free(ledger, "Cy"), held(ledger, "Cy"), openObjects];
}

test("BK-3 a session cannot withdraw, even if its scope lists the operation", () => {
  const ledger = withoutMinimum(fundedLedger({ Cy: 100 }));
  expect(codeOf(ledger.send(session(ledger, "Cy", 524), { ...REDEEM, amount: amount(1) }))).toBe(
    "NOT_PERMITTED",
  );
});

test("BK-11 the issuer's session mints only bank credits, so the daily limit binds a stolen server", () => {
  const ledger = fundedLedger({});
  const server = session(ledger, "Iss", ledger.registry.operation("currency.mint").number);
  const mint = { kind: "currency.mint", currency: "EUR", to: ledger.id("Cy"), amount: amount(100) } as const;
  const credit = { id: digestOf("credit"), payer: undefined };
  const ops = [mint, { ...mint, credit, amount: amount(1_000_001) }, { ...mint, credit }];
  expect(ops.map((it) => codeOf(ledger.send(server, it)))).toEqual([
    "NOT_PERMITTED",
    "CREDIT_NOT_APPROVED",
    "ok",
  ]);
});

test("BK-3 an admitted customer can receive money from the bank and withdraw it", () => {
  const ledger = withoutMinimum(fundedLedger({}));
  change(ledger, "Cy", { status: "ADMITTED", memberSince: undefined });
  const credit = { id: digestOf("credit"), payer: digestOf("iban") };
  const mint = {
    kind: "currency.mint",
    currency: "EUR",
    to: ledger.id("Cy"),
    amount: amount(100),
    credit,
  } as const;
  expect([ledger.send("Iss", mint), ledger.send("Cy", REDEEM)].map(codeOf)).toEqual(["ok", "ok"]);
});

test("BK-3 a redemption that is not locked is refunded after its term", () => {
  const { ledger, hold, until } = requested();
  expect(ledger.block([], until).receipts.flatMap(eventsOf)).toEqual(["pay.redemptionExpired"]);
  expect(totals(ledger)).toEqual([100, 100, 0, 0]);
  expect(lock(ledger, hold)).toBe("NOT_FOUND");
});

test("BK-3 an account has at most ten open redemptions, and each way of ending one allows another", () => {
  const { ledger, hold } = requested();
  const redeem = () => ledger.send("Cy", { ...REDEEM, amount: amount(1) });
  const fill = () => Array.from({ length: 11 }, redeem).map(codeOf).indexOf("TOO_MANY_WITHDRAWALS");
  const second = toId("hold", createdId(redeem(), "hold"));
  lock(ledger, hold);
  expect(fill()).toBe(8);
  ledger.send(
    "Iss",
    { kind: "currency.honour", hold },
    { kind: "currency.refund", hold: second, lock: undefined },
  );
  expect(fill()).toBe(2);
  ledger.wait(6n * DAY);
  expect(fill()).toBe(10);
});

test("BK-4 a locked redemption cannot be cancelled, locked again or time out", () => {
  const { ledger, hold, until } = requested();
  const ops = [{ kind: "currency.lock", hold, lock: LOCK }];
  expect(codeOf(ledger.sendAny({ by: "Iss", ops, time: until }))).toBe("ok");
  expect(lock(ledger, hold, OTHER_LOCK)).toBe("REDEMPTION_LOCKED");
  expect(codeOf(ledger.send("Cy", { kind: "pay.void", hold }))).toBe("HOLD_OWNED");
  expect(codeOf(ledger.send("Cy", { kind: "pay.post", hold, amount: amount(1) }))).toBe("HOLD_OWNED");
  expect(codeOf(ledger.send("Cy", { kind: "currency.refund", hold, lock: LOCK }))).toBe("NOT_YOURS");
  expect(ledger.wait(100n * DAY).receipts).toEqual([]);
  expect(totals(ledger)).toEqual([100, 40, 60, 1]);
});

test("BK-5 honouring burns a locked redemption, also in a paused currency", () => {
  const { ledger, hold } = requested();
  ledger.plant(currencies, "EUR", { ...must(ledger.view.get(currencies, "EUR"), "EUR"), paused: true });
  expect(codeOf(ledger.send("Iss", { kind: "currency.honour", hold }))).toBe("REDEMPTION_NOT_LOCKED");
  lock(ledger, hold);
  expect(eventsOf(ledger.send("Iss", { kind: "currency.honour", hold }))).toEqual(["currency.honoured"]);
  expect(totals(ledger)).toEqual([40, 40, 0, 0]);
  expect(codeOf(ledger.send("Iss", { kind: "currency.refund", hold, lock: LOCK }))).toBe("NOT_FOUND");
});

test("BK-5 the refund of a locked redemption must name its lock", () => {
  const { ledger, hold } = requested();
  lock(ledger, hold);
  const codes = [undefined, OTHER_LOCK, LOCK].map((it) =>
    codeOf(ledger.send("Iss", { kind: "currency.refund", hold, lock: it })),
  );
  expect(codes).toEqual(["REDEMPTION_LOCKED", "REDEMPTION_LOCKED", "ok"]);
  expect(totals(ledger)).toEqual([100, 100, 0, 0]);
});

test("BK-5 an issuer that declines a redemption does not default", () => {
  const { ledger, hold } = requested();
  expect(codeOf(ledger.send("Iss", { kind: "currency.refund", hold, lock: undefined }))).toBe("ok");
  expect(ledger.wait(10n * DAY).receipts).toEqual([]);
  expect(totals(ledger)).toEqual([100, 100, 0, 0]);
});

test("BK-6 a proposal refunds a lock only after the redemption term", () => {
  const { ledger, hold } = requested();
  const release = { kind: "redemption.release", hold } as const;
  lock(ledger, hold);
  ledger.wait(4n * DAY);
  expect(codeOf(open(ledger, "Reg", release))).toBe("LOCK_TOO_RECENT");
  ledger.wait(DAY);
  expect(enact(ledger, release)).toBe("EXECUTED");
  expect(totals(ledger)).toEqual([100, 100, 0, 0]);
});

test("BK-7 the ledger counts its recovery blocks", () => {
  const { ledger } = requested();
  const count = () => ledger.view.get(recoveryCount, SINGLETON_KEY);
  expect(count()).toBeUndefined();
  const previous = must(readValidatorSet(ledger.view).current[0], "a validator");
  ledger.block([], later(ledger, DAY), [{ previous, next: undefined }]);
  expect(count()).toBe(1);
});
