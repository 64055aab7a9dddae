import { DAY } from "@touchmark/core";
import type { ChainOp } from "@touchmark/engine";
import { expect, test } from "vitest";
import { codeOf } from "../../support/chain.ts";
import { amount, free, fundedLedger } from "../../support/money.ts";
import { enact, open } from "../governance/support.ts";
import { code, later, newKey, recoveryKey, rotation } from "./world.ts";

test("I-13 the fund's key cannot act, and the fund cannot be recovered, suspended or given a role", () => {
  const ledger = fundedLedger({ Fund: 100 });
  const fund = ledger.id("Fund");
  const parties = { releaser: fund, payee: ledger.id("Cy"), until: later(ledger, DAY) };
  const attempts: readonly ChainOp[] = [
    { kind: "pay.transfer", to: ledger.id("Cy"), currency: "EUR", amount: amount(1) },
    { kind: "pay.hold", currency: "EUR", amount: amount(1), ...parties },
    rotation(ledger, fund, "fresh"),
    recoveryKey(ledger, fund, "safe"),
    { kind: "participant.close" },
  ];
  for (const op of attempts) expect([op.kind, code(ledger, "Fund", op)]).toEqual([op.kind, "NOT_PERMITTED"]);
  const recover = { kind: "participant.recover", participant: fund, ...newKey(ledger, fund, "new") } as const;
  expect(code(ledger, "Reg", recover)).toBe("WRONG_STATUS");
  const suspend = { kind: "participant.suspend", participant: fund } as const;
  expect(codeOf(open(ledger, "Reg", suspend))).toBe("WRONG_STATUS");
  const roleGrant = { kind: "role.grant", participant: fund, role: "registrar", until: undefined } as const;
  expect(codeOf(open(ledger, "Reg", roleGrant))).toBe("NOT_VERIFIED");
});

test("I-13 a fund.spend proposal pays out of the fund", () => {
  const ledger = fundedLedger({ Fund: 100 });
  const [to, digest] = [ledger.id("Ada"), ledger.chain.hasher.sha256(new Uint8Array())];
  const spend = { kind: "fund.spend", to, currency: "EUR", amount: amount(40), digest } as const;
  expect(enact(ledger, spend)).toBe("EXECUTED");
  expect([free(ledger, "Fund"), free(ledger, "Ada")]).toEqual([60, 40]);
});
