/** Cert2 is a Byzantine validator, and so is Reg where the attack needs a registrar. */
import { DAY, HOUR, MINUTE } from "@touchmark/core";
import { expect, test } from "vitest";
import { versionsOf } from "../../../src/engine/versions.ts";
import type { Action } from "../../../src/records/governance.ts";
import { codeOf, Ledger } from "../../support/ledger.ts";
import { amount, free, fundedLedger } from "../../support/money.ts";
import { outage } from "../../support/outage.ts";
import { digestOf } from "../../support/parties.ts";
import { later, sendOk } from "../identity/world.ts";
import {
  activation,
  declareReady,
  doubleVote,
  enact,
  open,
  openedBy,
  pass,
  READY_AFTER,
  ready,
  rotate,
  statusOf,
  validatorKey,
  vote,
} from "./support.ts";

const HONEST = ["Reg", "Reg2", "Cert"];

function removal(ledger: Ledger, name: string): Action {
  return { kind: "validator.remove", participant: ledger.id(name) };
}

function spending(ledger: Ledger, value: number): Action {
  return {
    kind: "fund.spend",
    to: ledger.id("Cy"),
    currency: "EUR",
    amount: amount(value),
    digest: digestOf("reasons"),
  };
}

test("G-1 a validator cannot prevent its removal by voting yes and no in one transaction", () => {
  const ledger = new Ledger();
  const proposal = pass(ledger, removal(ledger, "Cert2"), ["Reg", "Reg2"]);
  sendOk(
    ledger,
    "Cert2",
    ...[true, false].map((approves) => ({ kind: "proposal.vote", proposal, approves }) as const),
  );
  vote(ledger, "Cert", proposal);
  ledger.wait(1n);
  expect(statusOf(ledger, proposal)).toBe("EXECUTED");
});

test("G-1 L-54 a proposal that loses a vote during its delay keeps its voting period, also after an outage", () => {
  const ledger = new Ledger();
  const id = openedBy(
    open(ledger, "Reg", { kind: "currency.pause", currency: "EUR" }, later(ledger, 2n * DAY)),
  );
  for (const by of ["Reg2", "Cert2"]) vote(ledger, by, id);
  vote(ledger, "Cert2", id, false);
  outage(ledger, 5n * DAY);
  ledger.wait(DAY + HOUR);
  vote(ledger, "Cert", id);
  ledger.wait(DAY - MINUTE);
  expect(statusOf(ledger, id)).toBe("PASSED");
  ledger.wait(MINUTE);
  expect(statusOf(ledger, id)).toBe("EXECUTED");
});

test("G-1 a validator's proposal does not block another's on the same subject, which then rejects it", () => {
  const ledger = new Ledger();
  const blocking = openedBy(open(ledger, "Cert2", activation(ledger, 360n * DAY)));
  expect(enact(ledger, activation(ledger, 30n * DAY), HONEST)).toBe("EXECUTED");
  expect(statusOf(ledger, blocking)).toBe("REJECTED");
});

test("G-1 a copy of a proposal neither splits the votes nor pays twice", () => {
  const ledger = fundedLedger({ Fund: 100 });
  const ids = ["Reg", "Cert2"].map((by) => openedBy(open(ledger, by, spending(ledger, 10))));
  for (const by of ["Reg2", "Cert"]) for (const id of ids) vote(ledger, by, id);
  ledger.wait(4n * DAY);
  expect(ids.map((it) => statusOf(ledger, it))).toEqual(["EXECUTED", "REJECTED"]);
  expect(free(ledger, "Cy")).toBe(10);
});

test("G-1 a validator cannot complete a proposal whose supporters have moved to a rival", () => {
  const ledger = fundedLedger({ Fund: 100 });
  const abandoned = pass(ledger, spending(ledger, 50), ["Reg", "Reg2"]);
  const wanted = pass(ledger, spending(ledger, 10), ["Cert", "Reg2"]);
  vote(ledger, "Cert2", abandoned);
  vote(ledger, "Reg", wanted);
  ledger.wait(4n * DAY);
  expect(free(ledger, "Cy")).toBe(10);
});

test("G-5 one registrar cannot prevent a currency licence by affiliating its issuer and attestor", () => {
  const ledger = new Ledger();
  const [issuer, attestor] = [ledger.id("Iss"), ledger.id("Att")];
  sendOk(ledger, "Reg", {
    kind: "participant.affiliate",
    participant: issuer,
    other: attestor,
    consent: undefined,
  });
  expect(enact(ledger, { kind: "currency.license", currency: "CHF", issuer, attestor, decimals: 2 })).toBe(
    "EXECUTED",
  );
});

test("L-19 an unfinished key rotation does not delay another validator's", () => {
  const ledger = new Ledger();
  rotate(ledger, "Cert2", "never started");
  rotate(ledger, "Reg", "new disk");
  ledger.wait(READY_AFTER);
  expect(codeOf(ready(ledger, "Reg", "new disk"))).toBe("ok");
});

test("G-4 a removal is refused if the validators that can still vote would be no quorum", () => {
  const ledger = new Ledger();
  sendOk(ledger, "Cy", {
    kind: "evidence.submit",
    proof: { kind: "votes", votes: doubleVote(ledger, "validator of Cert2") },
  });
  expect(enact(ledger, removal(ledger, "Cert"), HONEST)).toBe("EXECUTED");
  expect(codeOf(open(ledger, "Reg", removal(ledger, "Reg2")))).toBe("LAST_VALIDATOR");
  expect(enact(ledger, removal(ledger, "Cert2"), HONEST)).toBe("EXECUTED");
});

test("L-1001 no delay can be waived for a week after a recovery has dropped a validator", () => {
  const ledger = new Ledger();
  ledger.block([], later(ledger, 30n * DAY), [{ previous: validatorKey("Cert"), next: undefined }]);
  ledger.newEpoch();
  const waive = () => codeOf(open(ledger, "Reg", activation(ledger, HOUR, { waivesDelay: true })));
  ledger.wait(7n * DAY - MINUTE);
  expect(waive()).toBe("WAIVER_BLOCKED");
  ledger.wait(MINUTE);
  expect(waive()).toBe("ok");
});

function overdueUpgrade(declaring: readonly string[]) {
  const ledger = new Ledger();
  const action = activation(ledger, 8n * DAY);
  enact(ledger, action);
  // A copy that was opened before the upgrade's time is no confirmation.
  const copy = openedBy(open(ledger, "Cert2", action, later(ledger, 10n * DAY)));
  for (const by of declaring) declareReady(ledger, by);
  ledger.wait(9n * DAY);
  for (const by of ["Reg", "Reg2"]) vote(ledger, by, copy);
  const versionLater = () => {
    for (const wait of [MINUTE, 100n * DAY]) ledger.wait(wait);
    return versionsOf(ledger.view).active;
  };
  return { ledger, action, versionLater };
}

test("L-1002 one false declaration does not start an upgrade that only two honest nodes can run", () => {
  const { ledger, versionLater } = overdueUpgrade(["Reg", "Reg2", "Cert2"]);
  expect(versionLater()).toBe(1);
  expect(enact(ledger, activation(ledger, HOUR))).toBe("EXECUTED");
  expect(versionLater()).toBe(1);
  declareReady(ledger, "Cert");
  expect(versionLater()).toBe(100);
});

test("L-1002 a second vote starts an overdue upgrade without a silent validator, but not without a quorum", () => {
  const { ledger, action, versionLater } = overdueUpgrade(["Reg", "Reg2"]);
  expect(enact(ledger, action, HONEST)).toBe("EXECUTED");
  expect(versionLater()).toBe(1);
  declareReady(ledger, "Cert");
  expect(versionLater()).toBe(100);
});
