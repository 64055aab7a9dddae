import { Amount, addNanos, DAY, Duration, HOUR, must } from "@touchmark/core";
import {
  type Action,
  arbiterRoster,
  currencies,
  type ParameterName,
  parameters,
  participants,
  possessionDigest,
  type Role,
  SINGLETON_KEY,
  type StoredParameter,
  withdrawn,
} from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { codeOf, eventsOf, TestChain } from "../../support/chain.ts";
import { amount, expectMoneyConserved, free, fundedLedger } from "../../support/money.ts";
import { digestOf, keyOf, signerOf } from "../../support/parties.ts";
import { testLedger } from "../../support/test-domain.ts";
import { enact, open, pass, proposalOf, READY_AFTER, ready, rotate, statusOf } from "./support.ts";

function set(name: ParameterName, value: StoredParameter): Action {
  return { kind: "params.set", parameter: testLedger.catalog.parameter(name).number, value };
}

function duration(value: bigint): StoredParameter {
  return { kind: "duration", value: Duration.of(value) };
}

function number(value: number): StoredParameter {
  return { kind: "number", value };
}

/** The result code of opening a proposal for this action. */
function openingCode(ledger: TestChain, action: Action): string {
  return codeOf(open(ledger, "Reg", action));
}

test("I-5 G-4 suspending a participant does not stop its joining validator from becoming ready", () => {
  const ledger = new TestChain();
  const cert = ledger.id("Cert");
  expect(codeOf(rotate(ledger, "Cert", "newer"))).toBe("ok");
  const record = must(ledger.view.get(participants, cert), "Cert");
  ledger.plant(participants, cert, { ...record, registrar: ledger.id("Reg") });
  expect(codeOf(ledger.send("Reg", { kind: "participant.suspend", participant: cert }))).toBe("ok");
  ledger.wait(READY_AFTER);
  expect(codeOf(ready(ledger, "Cert", "newer"))).toBe("ok");
});

describe("params.set", () => {
  test("G-5 a parameter changes exactly seven days after the proposal passes", () => {
    const ledger = new TestChain();
    const id = pass(ledger, set("redemptionTerm", duration(10n * DAY)));
    ledger.wait(7n * DAY - 1n);
    expect([statusOf(ledger, id), ledger.view.get(parameters, 61)]).toEqual(["PASSED", duration(5n * DAY)]);
    expect(ledger.wait(1n).receipts.flatMap(eventsOf)).toEqual(["parameter.set", "proposal.executed"]);
    expect(ledger.view.get(parameters, 61)).toEqual(duration(10n * DAY));
  });

  test("L-1022 a parameter that is reset to its default keeps its state entry", () => {
    const ledger = new TestChain();
    enact(ledger, set("redemptionTerm", duration(10n * DAY)));
    expect(enact(ledger, set("redemptionTerm", duration(5n * DAY)))).toBe("EXECUTED");
    expect(ledger.view.get(parameters, 61)).toEqual(duration(5n * DAY));
  });

  test("G-5 a value that is out of bounds or has the wrong unit is refused", () => {
    const ledger = new TestChain();
    const bad = [duration(DAY - 1n), duration(30n * DAY + 1n), number(5)];
    for (const value of bad) {
      expect(openingCode(ledger, set("redemptionTerm", value))).toBe("PARAMETER_OUT_OF_BOUNDS");
    }
    expect(openingCode(ledger, set("redemptionTerm", duration(30n * DAY)))).toBe("ok");
    expect(openingCode(ledger, { kind: "params.set", parameter: 9_999, value: number(1) })).toBe("NOT_FOUND");
  });

  test("G-5 the fund's share can be changed only by a fundBps proposal", () => {
    const ledger = new TestChain();
    expect(openingCode(ledger, set("fundBps", number(200)))).toBe("PARAMETER_NOT_SETTABLE");
    expect(openingCode(ledger, { kind: "fundBps", bps: 2_001 })).toBe("PARAMETER_OUT_OF_BOUNDS");
    expect(enact(ledger, { kind: "fundBps", bps: 2_000 })).toBe("EXECUTED");
    expect(ledger.view.get(parameters, 63)).toEqual(number(2_000));
  });

  test("G-5 shortening the delay does not affect proposals that have already passed", () => {
    const ledger = new TestChain();
    const first = pass(ledger, set("parametersDelay", duration(HOUR)));
    const opened = ledger.now;
    const second = pass(ledger, set("redemptionTerm", duration(10n * DAY)));
    ledger.wait(7n * DAY - 4_000_000_000n);
    expect([statusOf(ledger, first), statusOf(ledger, second)]).toEqual(["PASSED", "PASSED"]);
    ledger.wait(5_000_000_000n);
    expect(statusOf(ledger, first)).toBe("EXECUTED");
    expect(must(proposalOf(ledger, second).executesAt, "time") - opened).toBeGreaterThan(7n * DAY);
  });
});

describe("roles", () => {
  const privilegedRoles: readonly Role[] = [
    "registrar",
    "certifier",
    "standards",
    "arbiter",
    "issuer",
    "sealIssuer",
    "sealVerifier",
    "attestor",
  ];

  test.each(privilegedRoles)("G-5 the role %s is granted and withdrawn by proposal", (role) => {
    const ledger = new TestChain();
    const participant = ledger.id("Ada");
    expect(enact(ledger, { kind: "role.grant", participant, role, until: undefined })).toBe("EXECUTED");
    const roles = () => must(ledger.view.get(participants, participant), "Ada").roles;
    expect(roles()).toContainEqual({ role, by: undefined, until: undefined });
    expect(openingCode(ledger, { kind: "role.grant", participant, role, until: undefined })).toBe(
      "DUPLICATE",
    );
    expect(enact(ledger, { kind: "role.withdraw", participant, role })).toBe("EXECUTED");
    expect(roles().map((it) => it.role)).toEqual(["designer"]);
    expect(openingCode(ledger, { kind: "role.withdraw", participant, role })).toBe("ROLE_MISSING");
  });

  test("G-5 trading roles cannot be granted by proposal", () => {
    const ledger = new TestChain();
    const participant = ledger.id("Ada");
    expect(openingCode(ledger, { kind: "role.grant", participant, role: "maker", until: undefined })).toBe(
      "ROLE_NOT_GRANTABLE",
    );
  });

  test("G-5 a role grant fails if it expires before the proposal executes", () => {
    const ledger = new TestChain();
    const until = addNanos(ledger.now, Duration.of(2n * HOUR));
    const action: Action = { kind: "role.grant", participant: ledger.id("Ada"), role: "issuer", until };
    expect(enact(ledger, action)).toBe("DEADLINE_PASSED");
  });
});

describe("currencies", () => {
  test("G-5 licensing a currency needs an issuer and an attestor, and pausing it stops debits", () => {
    const ledger = fundedLedger({ Cy: 50 });
    const [issuer, attestor] = [ledger.id("Iss"), ledger.id("Att")];
    const license: Action = { kind: "currency.license", currency: "USD", issuer, attestor, decimals: 2 };
    expect(openingCode(ledger, { ...license, issuer: ledger.id("Ada") } as Action)).toBe("ROLE_MISSING");
    expect(openingCode(ledger, { ...license, currency: "EUR" } as Action)).toBe("DUPLICATE");
    expect(enact(ledger, license)).toBe("EXECUTED");
    expect(ledger.view.get(currencies, "USD")).toMatchObject({ attested: 0, paused: false });
    expect(enact(ledger, { kind: "currency.pause", currency: "EUR" })).toBe("EXECUTED");
    const pay = { kind: "pay.transfer", to: ledger.id("Ada"), currency: "EUR", amount: amount(5) } as const;
    expect(codeOf(ledger.send("Cy", pay))).toBe("CURRENCY_PAUSED");
    expect(openingCode(ledger, { kind: "currency.pause", currency: "EUR" })).toBe("WRONG_STATUS");
    expect(enact(ledger, { kind: "currency.resume", currency: "EUR" })).toBe("EXECUTED");
    expect(codeOf(ledger.send("Cy", pay))).toBe("ok");
  });

  test("G-5 an issuer cannot be its own attestor", () => {
    const ledger = new TestChain();
    const issuer = ledger.id("Iss");
    enact(ledger, { kind: "role.grant", participant: issuer, role: "attestor", until: undefined });
    const license: Action = {
      kind: "currency.license",
      currency: "USD",
      issuer,
      attestor: issuer,
      decimals: 2,
    };
    expect(openingCode(ledger, license)).toBe("NOT_INDEPENDENT");
  });
});

describe("participants", () => {
  test("G-5 a suspension by proposal is immediate and indefinite", () => {
    const ledger = new TestChain();
    const participant = ledger.id("Cy");
    expect(enact(ledger, { kind: "participant.suspend", participant })).toBe("EXECUTED");
    expect(ledger.view.get(participants, participant)).toMatchObject({
      status: "SUSPENDED",
      suspendedUntil: undefined,
    });
    expect(openingCode(ledger, { kind: "participant.suspend", participant })).toBe("WRONG_STATUS");
    ledger.wait(100n * DAY);
    expect(ledger.view.get(participants, participant)?.status).toBe("SUSPENDED");
    expect(enact(ledger, { kind: "participant.reinstate", participant })).toBe("EXECUTED");
    expect(ledger.view.get(participants, participant)?.status).toBe("VERIFIED");
    expect(openingCode(ledger, { kind: "participant.reinstate", participant })).toBe("WRONG_STATUS");
  });

  test("G-2 suspended participants keep their vote, so one registrar cannot silence the other validators", () => {
    const ledger = new TestChain();
    for (const name of ["Reg2", "Cert", "Cert2"]) {
      const participant = ledger.id(name);
      const record = must(ledger.view.get(participants, participant), name);
      ledger.plant(participants, participant, { ...record, registrar: ledger.id("Reg") });
      expect(codeOf(ledger.send("Reg", { kind: "participant.suspend", participant }))).toBe("ok");
    }
    const participant = ledger.id("Reg");
    const others = ["Reg2", "Cert", "Cert2"];
    expect(enact(ledger, { kind: "role.withdraw", participant, role: "registrar" }, others)).toBe("EXECUTED");
    // Suspension does not give a vote to a non-validator either.
    const id = pass(ledger, { kind: "currency.pause", currency: "EUR" }, ["Reg", "Reg2"]);
    enact(ledger, { kind: "participant.suspend", participant: ledger.id("Cy") }, others);
    const op = { kind: "proposal.vote", proposal: id, approves: true } as const;
    expect(codeOf(ledger.send("Cy", op))).toBe("NOT_A_VALIDATOR");
  });

  test("G-5 a proposal can stop a recovery in its first stage", () => {
    const ledger = new TestChain();
    const participant = ledger.id("Ada");
    expect(openingCode(ledger, { kind: "recovery.stop", participant })).toBe("WRONG_STATUS");
    const key = keyOf("registrar's accomplice");
    const proof = signerOf("registrar's accomplice").sign(
      possessionDigest(ledger.chain, "participant", key, participant),
    );
    const recover = { kind: "participant.recover", participant, key, proof } as const;
    expect(codeOf(ledger.send("Reg", recover))).toBe("ok");
    const others = ["Reg2", "Cert", "Cert2"];
    expect(enact(ledger, { kind: "recovery.stop", participant }, others)).toBe("EXECUTED");
    ledger.wait(30n * DAY);
    expect(ledger.view.get(participants, participant)?.key).toEqual(keyOf("Ada"));
  });
});

describe("withdrawn operations", () => {
  test("L-18 an operation can be withdrawn immediately and restored", () => {
    const ledger = fundedLedger({ Cy: 50 });
    const pay = { kind: "pay.transfer", to: ledger.id("Ada"), currency: "EUR", amount: amount(5) } as const;
    expect(enact(ledger, { kind: "kind.withdraw", operation: 520 })).toBe("EXECUTED");
    expect(codeOf(ledger.send("Cy", pay))).toBe("KIND_WITHDRAWN");
    expect(openingCode(ledger, { kind: "kind.withdraw", operation: 520 })).toBe("WRONG_STATUS");
    enact(ledger, { kind: "kind.withdraw", operation: 501 });
    expect(ledger.view.get(withdrawn, SINGLETON_KEY)).toEqual([501, 520]);
    expect(enact(ledger, { kind: "kind.restore", operation: 520 })).toBe("EXECUTED");
    expect(codeOf(ledger.send("Cy", pay))).toBe("ok");
    enact(ledger, { kind: "kind.restore", operation: 501 });
    expect(ledger.view.get(withdrawn, SINGLETON_KEY)).toBeUndefined();
  });

  test("L-18 always-allowed operations, including voting, cannot be withdrawn", () => {
    const ledger = new TestChain();
    const alwaysAllowed = ledger.registry.operations
      .filter((it) => it.alwaysAllowed === true)
      .map((it) => it.number);
    expect(alwaysAllowed.length).toBeGreaterThan(3);
    for (const operation of [...alwaysAllowed, 1_000, 1_001, 1_002]) {
      expect(openingCode(ledger, { kind: "kind.withdraw", operation })).toBe("NOT_WITHDRAWABLE");
    }
    expect(openingCode(ledger, { kind: "kind.withdraw", operation: 65_535 })).toBe("NOT_FOUND");
  });
});

describe("the fund and the arbiter roster", () => {
  const digest = digestOf("reasons");

  function spend(ledger: TestChain, value: number, to = "Ada"): Action {
    return { kind: "fund.spend", to: ledger.id(to), currency: "EUR", amount: Amount.of(value), digest };
  }

  test("G-5 the fund pays out three days after the vote, up to its balance", () => {
    const ledger = fundedLedger({ Fund: 100 });
    expect(openingCode(ledger, spend(ledger, 101))).toBe("INSUFFICIENT_FUNDS");
    expect(openingCode(ledger, spend(ledger, 0))).toBe("AMOUNT_ZERO");
    expect(openingCode(ledger, spend(ledger, 10, "Fund"))).toBe("SAME_PARTY");
    const id = pass(ledger, spend(ledger, 100));
    ledger.wait(3n * DAY - 1n);
    expect([statusOf(ledger, id), free(ledger, "Ada")]).toEqual(["PASSED", 0]);
    ledger.wait(1n);
    expect([statusOf(ledger, id), free(ledger, "Ada")]).toEqual(["EXECUTED", 100]);
    expectMoneyConserved(ledger);
  });

  test("G-5 the fund cannot pay while it is frozen or its currency is paused", () => {
    const ledger = fundedLedger({ Fund: 100 });
    const frozen = {
      kind: "pay.freeze",
      currency: "EUR",
      account: ledger.id("Fund"),
      order: digest,
    } as const;
    ledger.send("Iss", frozen);
    expect(openingCode(ledger, spend(ledger, 10))).toBe("FROZEN");
    ledger.send("Iss", { kind: "pay.unfreeze", currency: "EUR", account: ledger.id("Fund") });
    enact(ledger, { kind: "currency.pause", currency: "EUR" });
    expect(openingCode(ledger, spend(ledger, 10))).toBe("CURRENCY_PAUSED");
  });

  test("G-5 adding an arbiter to the roster needs the role, and any listed arbiter can be removed", () => {
    const ledger = new TestChain();
    const [ada, arb] = [ledger.id("Ada"), ledger.id("Arb")];
    expect(openingCode(ledger, { kind: "arbiter.add", participant: ada })).toBe("ROLE_MISSING");
    expect(openingCode(ledger, { kind: "arbiter.add", participant: arb })).toBe("DUPLICATE");
    expect(openingCode(ledger, { kind: "arbiter.remove", participant: ada })).toBe("NOT_FOUND");
    for (const name of ["Arb", "Backup"]) {
      expect(enact(ledger, { kind: "arbiter.remove", participant: ledger.id(name) })).toBe("EXECUTED");
    }
    expect(ledger.view.get(arbiterRoster, SINGLETON_KEY)).toBeUndefined();
    expect(enact(ledger, { kind: "arbiter.add", participant: arb })).toBe("EXECUTED");
    expect(ledger.view.get(arbiterRoster, SINGLETON_KEY)).toEqual([arb]);
  });
});
