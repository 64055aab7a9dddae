import { MILLISECOND, MINUTE } from "@touchmark/core";
import { CHAIN_PARAMETERS, type Context, catchRefusal, parameters, participants } from "@touchmark/engine";
import { afterEach, expect, test, vi } from "vitest";
import {
  admission,
  code,
  later,
  registration,
  rotation,
  sendOk,
  sessionGrant,
} from "../modules/identity/world.ts";
import { codeOf, PORTS, type Sent, TestChain } from "../support/chain.ts";
import { amount, fundedLedger } from "../support/money.ts";
import { digestOf, keyOf } from "../support/parties.ts";
import { probe, probeRegistry } from "../support/probe.ts";

afterEach(() => vi.restoreAllMocks());

function pay(ledger: TestChain, to: string, value: number) {
  return { kind: "pay.transfer", to: ledger.id(to), currency: "EUR", amount: amount(value) } as const;
}

/** The last operation fails, so the same keys can be sent again. */
function failingRotations(ledger: TestChain, by: string, count: number) {
  const rotations = Array.from({ length: count }, (_, i) => rotation(ledger, ledger.id(by), `key ${i}`));
  return { by, ops: [...rotations, pay(ledger, "Max", 1_000_000)] };
}

function admit(ledger: TestChain, count: number): readonly string[] {
  const names = Array.from({ length: count }, (_, i) => `customer ${i}`);
  ledger.plant(parameters, CHAIN_PARAMETERS.admissionsPerHour.number, { kind: "number", value: 100 });
  for (const name of names) sendOk(ledger, "Reg", admission(ledger, name));
  ledger.wait(MINUTE);
  return names;
}

/** Sends each transaction `rounds` times, all in one block. */
function flood(ledger: TestChain, sent: readonly Omit<Sent, "time">[], rounds: number) {
  const all = Array.from({ length: rounds }, () => sent).flat();
  return ledger.block(all.map((it, i) => ({ ...it, time: later(ledger, MILLISECOND + BigInt(i)) }))).receipts;
}

test("L-9 fifteen customers that each send 80 failing transactions of 63 rotations cause few verifications", () => {
  const ledger = fundedLedger({});
  const sent = admit(ledger, 15).map((it) => failingRotations(ledger, it, 63));
  const verify = vi.spyOn(PORTS.verifier, "verify");
  flood(ledger, sent, 80);
  // Without limits, the block verifies 75,600 signatures.
  expect(verify.mock.calls.length).toBeGreaterThan(63);
  expect(verify.mock.calls.length).toBeLessThan(1_500);
});

function setParameter(ledger: TestChain, name: keyof typeof CHAIN_PARAMETERS, value: number): void {
  ledger.plant(parameters, CHAIN_PARAMETERS[name].number, { kind: "number", value });
}

test("L-9 while the customers' total is used up, even after a restart, a customer can sign in, pay and withdraw", () => {
  const ledger = fundedLedger({ Mia: 200 });
  setParameter(ledger, "customerOps", 100);
  sendOk(ledger, "Reg", admission(ledger, "Nova"));
  sendOk(ledger, "Mia", pay(ledger, "Nova", 200));
  flood(
    ledger,
    admit(ledger, 2).map((it) => failingRotations(ledger, it, 20)),
    2,
  );
  ledger.restart();
  const batch = Array.from({ length: 11 }, () => pay(ledger, "Max", 1));
  expect(code(ledger, "Nova", ...batch)).toBe("QUOTA");
  sendOk(ledger, "Nova", sessionGrant(ledger, ledger.id("Nova"), "phone"));
  sendOk(ledger, "phone", pay(ledger, "Max", 1));
  sendOk(ledger, "Nova", {
    kind: "pay.redeem",
    currency: "EUR",
    amount: amount(100),
    payout: digestOf("iban"),
  });
  ledger.wait(MINUTE);
  sendOk(ledger, "Nova", ...batch);
});

test("L-9 one customer gets 2,000 units, and its expired transactions do not count towards the total", () => {
  const ledger = fundedLedger({});
  admit(ledger, 2);
  const ops = Array.from({ length: 50 }, () => pay(ledger, "Max", 1));
  flood(ledger, [{ by: "customer 0", ops, validUntil: ledger.now }], 200);
  const codes = flood(ledger, [{ by: "customer 1", ops }], 41).map(codeOf);
  expect(codes.indexOf("QUOTA")).toBe(40);
});

test("L-9 accounts that registered themselves share the quota of unregistered keys", () => {
  const ledger = fundedLedger({});
  setParameter(ledger, "selfRegistration", 1);
  for (const name of ["A", "B"]) sendOk(ledger, name, registration(ledger, name, undefined));
  const ops = Array.from({ length: 60 }, () => pay(ledger, "Max", 1));
  flood(ledger, [{ by: "A", ops }], 10);
  expect(
    flood(ledger, [{ by: "B", ops }], 2)
      .map(codeOf)
      .indexOf("QUOTA"),
  ).toBe(1);
});

test("L-9 a transfer costs one unit, and a refused transaction costs as much as its work", () => {
  const ledger = fundedLedger({ Mia: 200 });
  sendOk(ledger, "Mia", pay(ledger, "Max", 1));
  expect(ledger.lastCost).toBe(1);
  const { ops } = failingRotations(ledger, "Mia", 5);
  expect(code(ledger, "Mia", ...ops)).toBe("INSUFFICIENT_FUNDS");
  const refusedCost = ledger.lastCost;
  sendOk(ledger, "Mia", ...ops.slice(0, -1));
  expect(refusedCost).toBeGreaterThanOrEqual(ledger.lastCost);
});

const ITEM = {
  algorithm: "ed25519",
  publicKey: keyOf("Mia"),
  message: digestOf("message"),
  signature: new Uint8Array(64),
} as const;

test.each<[string, number, (ctx: Context) => unknown]>([
  ["reads", 3_195, (ctx) => ctx.get(participants, ctx.acting)],
  ["writes", 639, (ctx) => ctx.put(parameters, 999, { kind: "number", value: 1 })],
  ["removals", 639, (ctx) => ctx.remove(parameters, 999)],
  ["hashes", 491, (ctx) => ctx.chain.hasher.sha256(new Uint8Array(1_280))],
  ["salted hashes", 2_130, (ctx) => ctx.salts.hasher.sha256Pairs(new Uint8Array(64))],
  ["key checks", 39, (ctx) => ctx.chain.isRegistrableKey("ed25519", ITEM.publicKey)],
  ["signatures", 39, (ctx) => ctx.chain.verifier.verify(ITEM)],
  ["batches", 19, (ctx) => ctx.chain.verifier.verifyBatch([ITEM, ITEM])],
])(
  "L-9 an allowance of 100 stops a loop of %s after %i, even if the handler catches the refusal",
  (_, expected, step) => {
    const ledger = new TestChain({ registry: probeRegistry([]) });
    setParameter(ledger, "quotaOps", 100);
    let steps = 0;
    const result = probe(ledger, "Mia", (ctx) =>
      catchRefusal(() => {
        for (; steps < 10_000; steps++) ctx.attempt(() => step(ctx), "apply");
      }),
    );
    expect([result, steps, ledger.lastCost]).toEqual(["QUOTA", expected, 100]);
    expect(ledger.view.get(parameters, 999)).toBeUndefined();
  },
);
