import {
  type Amount,
  addNanos,
  DAY,
  Duration,
  type Id,
  must,
  type Nanos,
  SECOND,
  toId,
} from "@touchmark/core";
import { balances, currencies, holds } from "@touchmark/engine";
import { createdId } from "../modules/identity/world.ts";
import type { Ledger, LedgerOptions } from "../support/ledger.ts";
import { amount, fundedLedger } from "../support/money.ts";
import { digestOf } from "../support/parties.ts";
import {
  type Case,
  casesOf,
  close,
  dropRoles,
  exhaustOpenObjects,
  mergeLegalEntities,
  session,
  unverify,
} from "./cases.ts";

const AMOUNT_MAX = Number.MAX_SAFE_INTEGER;
const EUR = { currency: "EUR" } as const;
const USD = { currency: "USD" } as const;
const NO_HOLD = toId("hold", new Uint8Array(20));

function after(ledger: Ledger, duration: bigint): Nanos {
  return addNanos(ledger.now, Duration.of(duration));
}

function attest(ledger: Ledger, until = after(ledger, DAY)) {
  return {
    kind: "currency.attest",
    ...EUR,
    amount: amount(5_000),
    until,
    digest: digestOf("report"),
  } as const;
}

function mint(ledger: Ledger, value: number, to = "Mia") {
  return { kind: "currency.mint", ...EUR, to: ledger.id(to), amount: amount(value) } as const;
}

function approve(ledger: Ledger) {
  return { ...mint(ledger, 5), kind: "currency.approve", credit: digestOf("credit") } as const;
}

const SET_MINIMUM = { kind: "currency.setMinimum", ...EUR, amount: amount(5) } as const;

function burn(value: number) {
  return { kind: "currency.burn", ...EUR, amount: amount(value) } as const;
}

function pay(ledger: Ledger, value: number, to = "Cy") {
  return { kind: "pay.transfer", ...EUR, to: ledger.id(to), amount: amount(value) } as const;
}

function hold(ledger: Ledger, value = 10, until = after(ledger, DAY)) {
  const parties = { releaser: ledger.id("Arb"), payee: ledger.id("Cy") };
  return { kind: "pay.hold", ...EUR, amount: amount(value), ...parties, until } as const;
}

function redeem(value: number) {
  return { kind: "pay.redeem", ...EUR, amount: amount(value), payout: digestOf("bank") } as const;
}

function createHold(ledger: Ledger): Id<"hold"> {
  return toId("hold", createdId(ledger.send("Mia", hold(ledger)), "hold"));
}

function requestRedemption(ledger: Ledger): Id<"hold"> {
  return toId("hold", createdId(ledger.send("Mia", redeem(100)), "hold"));
}

function post(id: Id<"hold">, value = 10) {
  return { kind: "pay.post", hold: id, amount: amount(value) } as const;
}

function release(id: Id<"hold">) {
  return { kind: "pay.void", hold: id } as const;
}

function honour(id: Id<"hold">) {
  return { kind: "currency.honour", hold: id } as const;
}

const LOCK = digestOf("lock");

function lock(id: Id<"hold">) {
  return { kind: "currency.lock", hold: id, lock: LOCK } as const;
}

function lockedRedemption(ledger: Ledger): Id<"hold"> {
  const id = requestRedemption(ledger);
  ledger.send("Iss", lock(id));
  return id;
}

function refund(id: Id<"hold">, expected?: typeof LOCK) {
  return { kind: "currency.refund", hold: id, lock: expected } as const;
}

function freeze(ledger: Ledger, name = "Mia") {
  return { kind: "pay.freeze", ...EUR, account: ledger.id(name), order: digestOf("order") } as const;
}

function unfreeze(ledger: Ledger, name = "Mia") {
  return { kind: "pay.unfreeze", ...EUR, account: ledger.id(name) } as const;
}

function freezeAccount(ledger: Ledger, name: string): void {
  ledger.send("Iss", freeze(ledger, name));
}

function pause(ledger: Ledger): void {
  ledger.plant(currencies, "EUR", { ...must(ledger.view.get(currencies, "EUR"), "EUR"), paused: true });
}

/** Sets the account's free or held balance to the maximum amount. */
function plantMaxBalance(ledger: Ledger, name: string, field: "free" | "held"): void {
  const at = { account: ledger.id(name), ...EUR };
  const max: Amount = amount(AMOUNT_MAX);
  const balance = { free: amount(10), held: amount(0), frozen: undefined };
  ledger.plant(balances, at, { ...balance, [field]: max });
}

/** A time after the hold expires. Its timer is deferred (L-11). */
function overdue(ledger: Ledger, id: Id<"hold">): Nanos {
  const { until } = must(ledger.view.get(holds, id), "a hold");
  return addNanos(must(until, "the hold's expiry"), Duration.of(SECOND));
}

const setup = (options: LedgerOptions) => fundedLedger({ Mia: 1_000, Iss: 500 }, options);
const setupWithoutTimers = (options: LedgerOptions) => setup({ ...options, blockTimersMax: 0 });

export const PAYMENTS: readonly Case[] = [
  ...casesOf(setup, {
    "currency.attest": {
      ok: (it) => it.send("Att", attest(it)),
      NOT_FOUND: (it) => it.send("Att", { ...attest(it), ...USD }),
      NOT_YOURS: (it) => it.send("Cy", attest(it)),
      ROLE_MISSING: (it) => [dropRoles(it, "Att"), it.send("Att", attest(it))],
      NOT_VERIFIED: (it) => [unverify(it, "Att"), it.send("Att", attest(it))],
      NOT_INDEPENDENT: (it) => [mergeLegalEntities(it, "Att", "Iss"), it.send("Att", attest(it))],
      DEADLINE_PASSED: (it) => it.send("Att", attest(it, it.now)),
      DEADLINE_OUT_OF_BOUNDS: (it) => it.send("Att", attest(it, after(it, 91n * DAY))),
    },
    "currency.mint": {
      ok: (it) => it.send("Iss", mint(it, 5)),
      NOT_FOUND: (it) => it.send("Iss", { ...mint(it, 5), ...USD }),
      NOT_YOURS: (it) => it.send("Cy", mint(it, 5)),
      ROLE_MISSING: (it) => [dropRoles(it, "Iss"), it.send("Iss", mint(it, 5))],
      NOT_VERIFIED: (it) => [unverify(it, "Iss"), it.send("Iss", mint(it, 5))],
      AMOUNT_ZERO: (it) => it.send("Iss", mint(it, 0)),
      CURRENCY_PAUSED: (it) => [pause(it), it.send("Iss", mint(it, 5))],
      ATTESTATION_EXPIRED: (it) => [it.wait(31n * DAY), it.send("Iss", mint(it, 5))],
      RESERVES_EXCEEDED: (it) => it.send("Iss", mint(it, 1_000_000)),
      OVERFLOW: (it) => it.send("Iss", mint(it, AMOUNT_MAX)),
      CLOSED: (it) => [close(it, "Cy"), it.send("Iss", mint(it, 5, "Cy"))],
      CREDIT_NOT_APPROVED: (it) => [
        it.send("Att", { ...attest(it), dailyLimit: amount(4) }),
        it.send("Iss", { ...mint(it, 5), credit: { id: digestOf("credit"), payer: undefined } }),
      ],
      CREDIT_MINTED: (it) => {
        const fromBank = { ...mint(it, 5), credit: { id: digestOf("credit"), payer: undefined } };
        it.send("Iss", fromBank, fromBank);
      },
    },
    "currency.approve": {
      ok: (it) => it.send("Att", approve(it)),
      NOT_YOURS: (it) => it.send("Iss", approve(it)),
      NOT_INDEPENDENT: (it) => [mergeLegalEntities(it, "Att", "Iss"), it.send("Att", approve(it))],
    },
    "currency.setMinimum": {
      ok: (it) => it.send("Iss", SET_MINIMUM),
      NOT_YOURS: (it) => it.send("Mia", SET_MINIMUM),
    },
    "currency.burn": {
      ok: (it) => it.send("Iss", burn(5)),
      NOT_FOUND: (it) => it.send("Iss", { ...burn(5), ...USD }),
      NOT_YOURS: (it) => it.send("Cy", burn(5)),
      ROLE_MISSING: (it) => [dropRoles(it, "Iss"), it.send("Iss", burn(5))],
      NOT_VERIFIED: (it) => [unverify(it, "Iss"), it.send("Iss", burn(5))],
      AMOUNT_ZERO: (it) => it.send("Iss", burn(0)),
      CURRENCY_PAUSED: (it) => [pause(it), it.send("Iss", burn(5))],
      FROZEN: (it) => [freezeAccount(it, "Iss"), it.send("Iss", burn(5))],
      INSUFFICIENT_FUNDS: (it) => it.send("Iss", burn(501)),
    },
    "currency.lock": {
      ok: (it) => it.send("Iss", lock(requestRedemption(it))),
      FROZEN: (it) => it.send("Iss", freeze(it), lock(requestRedemption(it))),
      NOT_FOUND: (it) => it.send("Iss", lock(NO_HOLD)),
      HOLD_OWNED: (it) => it.send("Iss", lock(createHold(it))),
      NOT_YOURS: (it) => it.send("Mia", lock(requestRedemption(it))),
      REDEMPTION_LOCKED: (it) => it.send("Iss", lock(lockedRedemption(it))),
    },
    "currency.refund": {
      ok: (it) => it.send("Iss", refund(lockedRedemption(it), LOCK)),
      NOT_FOUND: (it) => it.send("Iss", refund(NO_HOLD)),
      HOLD_OWNED: (it) => it.send("Iss", refund(createHold(it))),
      NOT_YOURS: (it) => it.send("Mia", refund(lockedRedemption(it), LOCK)),
      REDEMPTION_LOCKED: (it) => it.send("Iss", refund(lockedRedemption(it))),
      REDEMPTION_NOT_LOCKED: (it) => it.send("Iss", refund(requestRedemption(it), LOCK)),
    },
    "currency.honour": {
      ok: (it) => it.send("Iss", honour(lockedRedemption(it))),
      REDEMPTION_NOT_LOCKED: (it) => it.send("Iss", honour(requestRedemption(it))),
      NOT_FOUND: (it) => it.send("Iss", honour(NO_HOLD)),
      HOLD_OWNED: (it) => it.send("Iss", honour(createHold(it))),
      NOT_YOURS: (it) => it.send("Cy", honour(requestRedemption(it))),
    },
    "pay.transfer": {
      ok: (it) => it.send("Mia", pay(it, 5)),
      SAME_PARTY: (it) => it.send("Mia", pay(it, 5, "Mia")),
      AMOUNT_ZERO: (it) => it.send("Mia", pay(it, 0)),
      NOT_FOUND: (it) => it.send("Mia", { ...pay(it, 5), ...USD }),
      CURRENCY_PAUSED: (it) => [pause(it), it.send("Mia", pay(it, 5))],
      FROZEN: (it) => [freezeAccount(it, "Mia"), it.send("Mia", pay(it, 5))],
      INSUFFICIENT_FUNDS: (it) => it.send("Mia", pay(it, 1_001)),
      SPENDING_LIMIT: (it) => it.send(session(it, "Mia", 520), pay(it, 2)),
      CLOSED: (it) => [close(it, "Cy"), it.send("Mia", pay(it, 5))],
      OVERFLOW: (it) => [plantMaxBalance(it, "Cy", "free"), it.send("Mia", pay(it, 5))],
    },
    "pay.hold": {
      ok: (it) => it.send("Mia", hold(it)),
      SAME_PARTY: (it) => it.send("Mia", { ...hold(it), payee: it.id("Mia") }),
      NOT_FOUND: (it) => it.send("Mia", { ...hold(it), payee: toId("acct", new Uint8Array(20)) }),
      CLOSED: (it) => [close(it, "Cy"), it.send("Mia", hold(it))],
      DEADLINE_OUT_OF_BOUNDS: (it) => it.send("Mia", hold(it, 10, after(it, 731n * DAY))),
      DEADLINE_PASSED: (it) => it.send("Mia", hold(it, 10, it.now)),
      TOO_MANY_OPEN: (it) => [exhaustOpenObjects(it, "Mia"), it.send("Mia", hold(it))],
      AMOUNT_ZERO: (it) => it.send("Mia", hold(it, 0)),
      CURRENCY_PAUSED: (it) => [pause(it), it.send("Mia", hold(it))],
      FROZEN: (it) => [freezeAccount(it, "Mia"), it.send("Mia", hold(it))],
      INSUFFICIENT_FUNDS: (it) => it.send("Mia", hold(it, 1_001)),
      SPENDING_LIMIT: (it) => it.send(session(it, "Mia", 521), hold(it)),
      OVERFLOW: (it) => [plantMaxBalance(it, "Mia", "held"), it.send("Mia", hold(it))],
    },
    "pay.post": {
      ok: (it) => it.send("Arb", post(createHold(it))),
      NOT_FOUND: (it) => it.send("Arb", post(NO_HOLD)),
      HOLD_OWNED: (it) => it.send("Iss", post(requestRedemption(it))),
      NOT_RELEASER: (it) => it.send("Cy", post(createHold(it))),
      AMOUNT_ZERO: (it) => it.send("Arb", post(createHold(it), 0)),
      INSUFFICIENT_FUNDS: (it) => it.send("Arb", post(createHold(it), 11)),
      OVERFLOW: (it) => [plantMaxBalance(it, "Cy", "free"), it.send("Arb", post(createHold(it)))],
    },
    "pay.void": {
      ok: (it) => it.send("Arb", release(createHold(it))),
      NOT_FOUND: (it) => it.send("Arb", release(NO_HOLD)),
      HOLD_OWNED: (it) => it.send("Iss", release(requestRedemption(it))),
      NOT_RELEASER: (it) => it.send("Otto", release(createHold(it))),
      HOLD_NOT_DUE: (it) => it.send("Mia", release(createHold(it))),
    },
    "pay.redeem": {
      ok: (it) => it.send("Mia", redeem(100)),
      WITHDRAWAL_TOO_SMALL: (it) => it.send("Mia", redeem(99)),
      TOO_MANY_WITHDRAWALS: (it) => [
        it.send("Iss", SET_MINIMUM),
        it.send("Mia", ...Array.from({ length: 11 }, () => redeem(5))),
      ],
      NOT_FOUND: (it) => it.send("Mia", { ...redeem(5), ...USD }),
      TOO_MANY_OPEN: (it) => [exhaustOpenObjects(it, "Mia"), it.send("Mia", redeem(5))],
      AMOUNT_ZERO: (it) => it.send("Mia", redeem(0)),
      CURRENCY_PAUSED: (it) => [pause(it), it.send("Mia", redeem(5))],
      FROZEN: (it) => [freezeAccount(it, "Mia"), it.send("Mia", redeem(5))],
      INSUFFICIENT_FUNDS: (it) => it.send("Mia", redeem(1_001)),
      OVERFLOW: (it) => [plantMaxBalance(it, "Mia", "held"), it.send("Mia", redeem(5))],
    },
    "pay.freeze": {
      ok: (it) => it.send("Iss", freeze(it)),
      NOT_FOUND: (it) => it.send("Iss", { ...freeze(it), ...USD }),
      NOT_YOURS: (it) => it.send("Cy", freeze(it)),
      ROLE_MISSING: (it) => [dropRoles(it, "Iss"), it.send("Iss", freeze(it))],
      NOT_VERIFIED: (it) => [unverify(it, "Iss"), it.send("Iss", freeze(it))],
      CLOSED: (it) => [close(it, "Mia"), it.send("Iss", freeze(it))],
      FROZEN: (it) => [freezeAccount(it, "Mia"), it.send("Iss", freeze(it))],
    },
    "pay.unfreeze": {
      ok: (it) => [freezeAccount(it, "Mia"), it.send("Iss", unfreeze(it))],
      NOT_FOUND: (it) => it.send("Iss", { ...unfreeze(it), ...USD }),
      NOT_YOURS: (it) => it.send("Cy", unfreeze(it)),
      ROLE_MISSING: (it) => [dropRoles(it, "Iss"), it.send("Iss", unfreeze(it))],
      NOT_VERIFIED: (it) => [unverify(it, "Iss"), it.send("Iss", unfreeze(it))],
      CLOSED: (it) => [close(it, "Mia"), it.send("Iss", unfreeze(it))],
      NOT_FROZEN: (it) => it.send("Iss", unfreeze(it)),
    },
    "pay.holdExpires": { ok: (it) => [createHold(it), it.wait(2n * DAY)] },
    "pay.redemptionExpires": { ok: (it) => [requestRedemption(it), it.wait(6n * DAY)] },
  }),
  ...casesOf(setupWithoutTimers, {
    "currency.lock": {
      DEADLINE_PASSED: (it) => {
        const id = requestRedemption(it);
        it.sendAny({ by: "Iss", ops: [lock(id)], time: overdue(it, id) });
      },
    },
    "pay.post": {
      DEADLINE_PASSED: (it) => {
        const id = createHold(it);
        it.sendAny({ by: "Arb", ops: [post(id)], time: overdue(it, id) });
      },
    },
  }),
];
