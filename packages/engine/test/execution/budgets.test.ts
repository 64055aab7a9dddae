import { DAY, HOUR, ID_BYTES, MILLISECOND, MINUTE, must, toId } from "@touchmark/core";
import {
  budgetUsage,
  CHAIN_PARAMETERS,
  type ChainOp,
  numberOfKey,
  parameters,
  raisedLimits,
  stateUsage,
} from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { enact } from "../modules/governance/support.ts";
import {
  change,
  code,
  createdId,
  later,
  newKey,
  participantOf,
  recoveryKey,
  registration,
  rotation,
  sendOk,
  sessionGrant,
} from "../modules/identity/world.ts";
import { codeOf, TestChain } from "../support/chain.ts";
import { amount, fundedLedger } from "../support/money.ts";
import { digestOf } from "../support/parties.ts";
import { notes, testLedger } from "../support/test-domain.ts";

const { registry } = testLedger;

const KIB = 1_024;
const MIB = KIB * KIB;
const LARGE = 64 * KIB;
const FLOOD_MAX = 2_000;

const samples = new Map(
  [
    { kind: "note.remove", note: new Uint8Array(ID_BYTES) },
    { kind: "pay.void", hold: new Uint8Array(ID_BYTES) },
    { kind: "pay.redeem", payout: digestOf("account") },
  ].map((it) => [it.kind, it]),
);
const sample = (name: string) => must(samples.get(name), `a sample of ${name}`);

function send(ledger: TestChain, by: string, names: readonly string[], bytes = 300): string {
  return codeOf(ledger.sendAny({ by, ops: names.map(sample), bytes, time: later(ledger, MILLISECOND) }));
}

/** Sends large transactions that are refused, until the budget is used up. Returns their total size. */
function flood(ledger: TestChain, by: string, name = "note.remove"): number {
  for (let count = 0; count < FLOOD_MAX; count++)
    if (send(ledger, by, [name], LARGE) === "DAILY_BUDGET") return count * LARGE;
  return expect.fail("the budget was never used up");
}

function payment(ledger: TestChain): ChainOp {
  return { kind: "pay.transfer", to: ledger.id("Max"), currency: "EUR", amount: amount(1) };
}

function hold(ledger: TestChain): ChainOp {
  const [payee, until] = [ledger.id("Max"), later(ledger, HOUR)];
  return { kind: "pay.hold", currency: "EUR", amount: amount(1), payee, releaser: payee, until };
}

describe("daily budgets", () => {
  test("L-55 refused transactions use up two hours of the budget, which survives a restart and then refills", () => {
    const ledger = fundedLedger({ Cy: 1_000 });
    expect(flood(ledger, "Cy") / MIB).toBeCloseTo(15, 0);
    ledger.restart();
    expect([code(ledger, "Cy", hold(ledger)), send(ledger, "Mia", ["note.remove"])]).toEqual([
      "DAILY_BUDGET",
      "NOT_FOUND",
    ]);
    ledger.wait(2n * MINUTE);
    sendOk(ledger, "Cy", hold(ledger));
  });

  test("L-55 transactions that the budget refuses are charged too, and must be paid off first", () => {
    const ledger = fundedLedger({ Cy: 1_000 });
    flood(ledger, "Cy");
    for (let i = 0; i < 130; i++) send(ledger, "Cy", ["note.remove"], LARGE);
    ledger.wait(HOUR);
    expect(code(ledger, "Cy", hold(ledger))).toBe("DAILY_BUDGET");
  });

  test("L-55 events, new state and timers are charged in addition to the transaction's size", () => {
    const levelAfter = (op: (ledger: TestChain) => ChainOp): bigint => {
      const ledger = fundedLedger({ Cy: 1_000 });
      ledger.send("Cy", op(ledger));
      const id = {
        payer: { account: ledger.id("Cy"), by: "key" },
        isReserve: false,
        key: undefined,
      } as const;
      return must(ledger.view.get(budgetUsage, id), "the budget's entry").level;
    };
    const refused = levelAfter((it) => ({
      kind: "pay.transfer",
      to: it.id("Max"),
      currency: "CHF",
      amount: amount(1),
    }));
    expect(levelAfter(payment)).toBeGreaterThan(refused);
    expect(levelAfter(hold)).toBeGreaterThan(2n * refused);
  });

  test("L-55 one session can use half of the sessions' budget, and further sessions add nothing to it", () => {
    const ledger = new TestChain();
    const names = ["first", "second", "third"];
    for (const name of names) sendOk(ledger, "Cy", sessionGrant(ledger, ledger.id("Cy"), name));
    const [first = 0, second = 0, third] = names.map((name) => flood(ledger, name));
    expect([first / MIB, second / MIB, third]).toEqual([expect.closeTo(7.4, 0), expect.closeTo(7.4, 0), 0]);
    expect(send(ledger, "Cy", ["note.remove"])).toBe("NOT_FOUND");
  });

  test.each(["SUSPENDED", "CLOSED"] as const)(
    "L-55 a %s account has only a small budget, even a raised one",
    (status) => {
      const ledger = new TestChain();
      ledger.plantLimits("Cy", {
        dailyBudgetMiB: 10_000,
        stateQuotaMiB: 0,
        quotaOps: 0,
        openObjectsMax: 0,
      });
      change(ledger, "Cy", { status });
      for (let i = 0; i < 12; i++) send(ledger, "Cy", ["note.remove"], LARGE);
      const id = {
        payer: { account: ledger.id("Cy"), by: "key" },
        isReserve: false,
        key: undefined,
      } as const;
      expect(ledger.view.get(budgetUsage, id)?.level).toBeGreaterThan(2n * HOUR);
    },
  );

  test("L-55 self-registered accounts share one budget, until a registrar verifies them", () => {
    const ledger = new TestChain();
    ledger.plant(parameters, CHAIN_PARAMETERS.selfRegistration.number, { kind: "number", value: 1 });
    sendOk(ledger, "first", registration(ledger, "first", undefined));
    const second = createdId(ledger.send("second", registration(ledger, "second", undefined)), "participant");
    send(ledger, "first", ["note.remove"], 48 * MIB);
    expect(send(ledger, "second", ["note.remove"])).toBe("DAILY_BUDGET");
    sendOk(ledger, "Reg", { kind: "participant.verify", participant: toId("acct", second) });
    expect(send(ledger, "second", ["note.remove"])).toBe("NOT_FOUND");
  });

  test("L-55 a raise applies to the next transaction, and ending it blocks nobody for earlier use", () => {
    const ledger = new TestChain();
    const set = (dailyBudgetMiB: number) =>
      ledger.plantLimits("Cy", {
        dailyBudgetMiB,
        stateQuotaMiB: 0,
        quotaOps: 0,
        openObjectsMax: 0,
      });
    send(ledger, "Cy", ["note.remove"], 48 * MIB);
    expect(send(ledger, "Cy", ["note.remove"])).toBe("DAILY_BUDGET");
    set(2_048);
    expect(send(ledger, "Cy", ["note.remove"])).toBe("NOT_FOUND");
    set(0);
    expect(send(ledger, "Cy", ["note.remove"])).toBe("NOT_FOUND");
  });

  test("L-55 governance raises one participant's budget, and cannot lower it below the parameter", () => {
    const ledger = new TestChain();
    const set = (name: string, dailyBudgetMiB: number) =>
      enact(ledger, {
        kind: "limits.set",
        participant: ledger.id(name),
        dailyBudgetMiB,
        stateQuotaMiB: 0,
        quotaOps: 0,
        openObjectsMax: 0,
      });
    expect([set("Cy", 384), set("Mia", 1)]).toEqual(["EXECUTED", "EXECUTED"]);
    expect([flood(ledger, "Cy") / MIB, flood(ledger, "Mia") / MIB]).toEqual([
      expect.closeTo(29.6, -0.3),
      expect.closeTo(15, 0),
    ]);
    set("Cy", 0);
    expect(ledger.view.get(raisedLimits, ledger.id("Cy"))).toBeUndefined();
  });
});

test("L-9 a vote raises the quota and the open records of one participant only, also after a restart", () => {
  const ledger = fundedLedger({ Cy: 1_000, Mia: 1_000 });
  const names = ["Cy", "Mia"];
  const limits = { dailyBudgetMiB: 0, stateQuotaMiB: 0, quotaOps: 400, openObjectsMax: 10_001 };
  enact(ledger, { kind: "limits.set", participant: ledger.id("Cy"), ...limits });
  ledger.plant(parameters, CHAIN_PARAMETERS.quotaOps.number, { kind: "number", value: 100 });
  for (const name of names)
    for (const i of [1, 2, 3]) sendOk(ledger, name, sessionGrant(ledger, ledger.id(name), `${name} ${i}`));
  const fiftyUnits = Array.from({ length: 50 }, () => "note.remove");
  const admitted = (key: string) =>
    Array.from({ length: 5 }, () => send(ledger, key, fiftyUnits)).indexOf("QUOTA");
  expect(["Cy 1", "Mia 1"].map(admitted)).toEqual([4, 1]);
  ledger.restart();
  expect(["Cy 2", "Mia 2", "Cy 3", "Mia 3"].map(admitted)).toEqual([4, 1, 0, 0]);
  for (const name of names)
    change(ledger, name, { openObjects: CHAIN_PARAMETERS.openObjectsMax.defaultValue });
  expect(["Cy", ...names].map((it) => code(ledger, it, hold(ledger)))).toEqual([
    "ok",
    "TOO_MANY_OPEN",
    "TOO_MANY_OPEN",
  ]);
});

describe("the state quota", () => {
  const usageOf = (ledger: TestChain) => ledger.view.get(stateUsage, { account: ledger.id("Cy") }) ?? 0;

  function fillQuota(ledger: TestChain): void {
    ledger.plant(parameters, CHAIN_PARAMETERS.stateQuotaMiB.number, { kind: "number", value: 1 });
    ledger.plant(stateUsage, { account: ledger.id("Cy") }, MIB);
  }

  test("L-56 a transaction is charged the size of the entries that it adds, and 64 bytes for each", () => {
    const ledger = new TestChain();
    ledger.sendAny({
      by: "Cy",
      ops: ["short", "a longer note"].map((text) => ({ kind: "note.post", text })),
    });
    const added = must(ledger.blocks.at(-1), "a block").writes.filter(
      ({ key }) => numberOfKey(key) === notes.number,
    );
    expect(added.length).toBeGreaterThan(1);
    expect(usageOf(ledger)).toBe(
      added.reduce((sum, it) => sum + 64 + it.key.length + (it.value?.length ?? 0), 0),
    );
  });

  test("L-56 a full quota refuses new state from the key and its sessions, until governance raises it", () => {
    const ledger = fundedLedger({ Cy: 1_000 });
    const holdNumber = registry.operation("pay.hold").number;
    sendOk(ledger, "Cy", { ...sessionGrant(ledger, ledger.id("Cy"), "shop"), ops: [holdNumber] });
    sendOk(ledger, "Cy", payment(ledger));
    fillQuota(ledger);
    expect(["Cy", "shop"].map((by) => code(ledger, by, hold(ledger)))).toEqual([
      "STATE_QUOTA",
      "STATE_QUOTA",
    ]);
    expect([code(ledger, "Cy", payment(ledger)), usageOf(ledger)]).toEqual(["ok", MIB]);
    enact(ledger, {
      kind: "limits.set",
      participant: ledger.id("Cy"),
      dailyBudgetMiB: 0,
      stateQuotaMiB: 2,
      quotaOps: 0,
      openObjectsMax: 0,
    });
    sendOk(ledger, "Cy", hold(ledger));
  });

  test("L-57 a full quota allows a redemption, but only as long as the reserve pays for its state", () => {
    const ledger = fundedLedger({ Cy: 1_000 });
    fillQuota(ledger);
    const redeem = () =>
      codeOf(ledger.sendAny({ by: "Cy", ops: [{ ...sample("pay.redeem"), currency: "EUR", amount: 100 }] }));
    expect(redeem()).toBe("ok");
    expect(usageOf(ledger)).toBeGreaterThan(MIB);
    const reserve = {
      payer: { account: ledger.id("Cy"), by: "key" },
      isReserve: true,
      key: undefined,
    } as const;
    expect(ledger.view.get(budgetUsage, reserve)?.level).toBeGreaterThan(0n);
    ledger.plant(budgetUsage, reserve, { level: DAY, at: ledger.now, rate: 8 * MIB });
    expect(redeem()).toBe("STATE_QUOTA");
  });
});

describe("essential transactions", () => {
  test("L-57 a thief that uses up a budget, its reserve and the state quota cannot prevent the key's revocation", () => {
    const ledger = new TestChain();
    const cy = ledger.id("Cy");
    sendOk(ledger, "Cy", recoveryKey(ledger, cy, "offline"));
    ledger.wait(4n * DAY);
    const session = createdId(ledger.send("Cy", sessionGrant(ledger, cy, "shop")), "session");
    ledger.plant(stateUsage, { account: cy }, KIB * MIB);
    flood(ledger, "shop", "pay.void");
    sendOk(ledger, "Cy", { kind: "session.revoke", session: toId("sess", session) });
    flood(ledger, "Cy", "pay.void");
    sendOk(ledger, "offline", rotation(ledger, cy, "new"));
  });

  test("L-57 if a thief blocks the objection to its recovery key, a registrar's recovery discards that key", () => {
    const ledger = new TestChain();
    const cy = ledger.id("Cy");
    sendOk(ledger, "Cy", recoveryKey(ledger, cy, "thief"));
    flood(ledger, "Cy", "pay.void");
    sendOk(ledger, "Reg", { kind: "participant.recover", participant: cy, ...newKey(ledger, cy, "new") });
    expect(participantOf(ledger, cy).pendingRecoveryKey).toBeUndefined();
  });

  test("L-57 with its budget and its state quota used up, a participant still pays a new recipient and signs in", () => {
    const ledger = fundedLedger({ Cy: 1_000 });
    send(ledger, "Cy", ["note.remove"], 48 * MIB);
    ledger.plant(stateUsage, { account: ledger.id("Cy") }, KIB * MIB);
    sendOk(ledger, "Cy", payment(ledger));
    sendOk(ledger, "Cy", sessionGrant(ledger, ledger.id("Cy"), "browser"));
  });

  test("L-57 payments are no way around the budget, and cannot use up the reserve", () => {
    const ledger = fundedLedger({ Cy: 1_000 });
    send(ledger, "Cy", ["note.remove"], 48 * MIB);
    for (const second of [payment, hold])
      expect(code(ledger, "Cy", payment(ledger), second(ledger))).toBe("DAILY_BUDGET");
    const codes = Array.from({ length: 100 }, () => code(ledger, "Cy", payment(ledger)));
    expect(codes.filter((it) => it === "ok").length).toBeCloseTo(50, -1);
    expect([codes.at(-1), send(ledger, "Cy", ["pay.void"])]).toEqual(["DAILY_BUDGET", "NOT_FOUND"]);
  });

  test("L-57 at the limit of open objects, a participant can still make ten withdrawals", () => {
    const ledger = fundedLedger({ Cy: 1_000 });
    change(ledger, "Cy", { openObjects: CHAIN_PARAMETERS.openObjectsMax.defaultValue });
    expect(code(ledger, "Cy", hold(ledger))).toBe("TOO_MANY_OPEN");
    const ops = [{ ...sample("pay.redeem"), currency: "EUR", amount: 100 }];
    const codes = Array.from({ length: 11 }, () => codeOf(ledger.sendAny({ by: "Cy", ops })));
    expect(codes).toEqual([...Array.from({ length: 10 }, () => "ok"), "TOO_MANY_OPEN"]);
  });
});
