/** Cert2 is a Byzantine validator, and so is Reg where the attack needs a registrar. */
import { DAY, HOUR, MINUTE } from "@touchmark/core";
import { type Action, LEDGER_VERSION, proposals, versionsOf } from "@touchmark/engine";
import { expect, test } from "vitest";
import { plantAccount } from "../../support/accounts.ts";
import { codeOf, TestChain } from "../../support/chain.ts";
import { amount, free, fundedLedger } from "../../support/money.ts";
import { outage } from "../../support/outage.ts";
import { digestOf, keyOf } from "../../support/parties.ts";
import { code, later, newKey, participantOf, sendOk } from "../identity/world.ts";
import {
  activation,
  addValidatorAction,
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

function removal(ledger: TestChain, name: string): Action {
  return { kind: "validator.remove", participant: ledger.id(name) };
}

function spending(ledger: TestChain, value: number): Action {
  return {
    kind: "fund.spend",
    to: ledger.id("Cy"),
    currency: "EUR",
    amount: amount(value),
    digest: digestOf("reasons"),
  };
}

test("G-1 a validator cannot prevent its removal by voting yes and no in one transaction", () => {
  const ledger = new TestChain();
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
  const ledger = new TestChain();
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
  const ledger = new TestChain();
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
  const ledger = new TestChain();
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

const APPOINTMENTS: Readonly<Record<string, (it: TestChain) => Action>> = {
  "validator.add": (it) => addValidatorAction(it, "Iss", "new node"),
  "follower.add": (it) => ({ kind: "follower.add", participant: it.id("Iss"), key: keyOf("new node") }),
  "role.grant": (it) => ({
    kind: "role.grant",
    participant: it.id("Iss"),
    role: "registrar",
    until: undefined,
  }),
  "currency.license": (it) => ({
    kind: "currency.license",
    currency: "CHF",
    issuer: it.id("Iss"),
    attestor: it.id("Att"),
    decimals: 2,
  }),
};

test.each(Object.entries(APPOINTMENTS))(
  "G-5 a candidate's suspension prevents %s only if a vote imposed it",
  (_, actionOf) => {
    const outcomes = ["registrar", "vote"].map((by) => {
      const ledger = new TestChain();
      const participant = ledger.id("Iss");
      plantAccount(ledger, participant, { registrar: ledger.id("Reg") });
      enact(ledger, { kind: "role.grant", participant, role: "certifier", until: undefined });
      const proposal = pass(ledger, actionOf(ledger), ["Reg2", "Cert"]);
      const suspension = { kind: "participant.suspend", participant } as const;
      if (by === "vote") enact(ledger, suspension);
      else sendOk(ledger, "Reg", suspension);
      vote(ledger, "Cert2", proposal);
      ledger.wait(2n * DAY);
      return statusOf(ledger, proposal);
    });
    expect(outcomes).toEqual(["EXECUTED", "FAILED"]);
  },
);

test("I-7 an operator's account can be recovered at once after votes against a false recovery and its registrar", () => {
  const ledger = new TestChain();
  const participant = ledger.id("Cert");
  const recover = (by: string, key: string) =>
    code(ledger, by, { kind: "participant.recover", participant, ...newKey(ledger, participant, key) });
  enact(ledger, { kind: "role.grant", participant: ledger.id("Cert2"), role: "registrar", until: undefined });
  sendOk(ledger, "Cert2", {
    kind: "participant.affiliate",
    participant: ledger.id("Reg"),
    other: ledger.id("Reg2"),
    consent: undefined,
  });
  expect(recover("Cert2", "thief")).toBe("ok");
  enact(ledger, { kind: "participant.suspend", participant: ledger.id("Cert2") });
  enact(ledger, { kind: "recovery.stop", participant });
  expect(recover("Reg", "new")).toBe("ok");
  sendOk(ledger, "Reg2", { kind: "participant.recoverSecond", participant, key: keyOf("new") });
  ledger.wait(7n * DAY);
  expect(participantOf(ledger, participant).key).toEqual(keyOf("new"));
});

test("G-4 a validator cannot start lanes without limit by reporting its own joiners", () => {
  const ledger = new TestChain();
  const lanes = new Set<string>();
  for (let i = 0; i < 40; i++) {
    rotate(ledger, "Cert2", `joiner ${i}`);
    for (const key of ledger.blocks.at(-1)?.joiners ?? []) lanes.add(String(key));
    const votes = doubleVote(ledger, `joiner ${i}`);
    ledger.send("Cert2", { kind: "evidence.submit", proof: { kind: "votes", votes } });
  }
  expect(lanes.size).toBe(32);
});

test("G-1 L-11 a withdrawn approval does not close the vote while timers are behind", () => {
  const ledger = fundedLedger({ Mia: 100 }, { blockTimersMax: 1 });
  const proposal = pass(ledger, removal(ledger, "Cert2"), ["Reg", "Reg2"]);
  const hold = {
    kind: "pay.hold",
    currency: "EUR",
    amount: amount(1),
    releaser: ledger.id("Mia"),
    payee: ledger.id("Cy"),
    until: later(ledger, MINUTE),
  } as const;
  sendOk(ledger, "Mia", hold, hold, hold, hold);
  ledger.wait(MINUTE);
  sendOk(
    ledger,
    "Cert2",
    ...[true, false].map((approves) => ({ kind: "proposal.vote", proposal, approves }) as const),
  );
  expect(codeOf(vote(ledger, "Cert", proposal))).toBe("ok");
  for (let i = 0; i < 3; i++) ledger.wait(MINUTE);
  expect(statusOf(ledger, proposal)).toBe("EXECUTED");
});

test("L-19 an unfinished key rotation does not delay another validator's", () => {
  const ledger = new TestChain();
  rotate(ledger, "Cert2", "never started");
  rotate(ledger, "Reg", "new disk");
  ledger.wait(READY_AFTER);
  expect(codeOf(ready(ledger, "Reg", "new disk"))).toBe("ok");
});

test("G-4 a removal is refused if the validators that can still vote would be no quorum", () => {
  const ledger = new TestChain();
  sendOk(ledger, "Cy", {
    kind: "evidence.submit",
    proof: { kind: "votes", votes: doubleVote(ledger, "validator of Cert2") },
  });
  expect(enact(ledger, removal(ledger, "Cert"), HONEST)).toBe("EXECUTED");
  expect(codeOf(open(ledger, "Reg", removal(ledger, "Reg2")))).toBe("LAST_VALIDATOR");
  expect(enact(ledger, removal(ledger, "Cert2"), HONEST)).toBe("EXECUTED");
});

test("L-1001 no delay can be waived for a week after a recovery has dropped a validator", () => {
  const ledger = new TestChain();
  ledger.block([], later(ledger, 30n * DAY), [{ previous: validatorKey("Cert"), next: undefined }]);
  ledger.newEpoch();
  const waive = () => codeOf(open(ledger, "Reg", activation(ledger, HOUR, { waivesDelay: true })));
  ledger.wait(7n * DAY - MINUTE);
  expect(waive()).toBe("WAIVER_BLOCKED");
  ledger.wait(MINUTE);
  expect(waive()).toBe("ok");
});

function overdueUpgrade(declaring: readonly string[]) {
  const ledger = new TestChain();
  const action = activation(ledger, 8n * DAY);
  enact(ledger, action);
  for (const by of declaring) declareReady(ledger, by);
  ledger.wait(9n * DAY);
  const versionLater = () => {
    for (const wait of [MINUTE, 100n * DAY]) ledger.wait(wait);
    return versionsOf(ledger.view).active;
  };
  return { ledger, action, versionLater };
}

test("L-1002 one false declaration does not start an upgrade that only two honest nodes can run", () => {
  const { ledger, versionLater } = overdueUpgrade(["Reg", "Reg2", "Cert2"]);
  expect(versionLater()).toBe(LEDGER_VERSION);
  expect(enact(ledger, activation(ledger, HOUR))).toBe("EXECUTED");
  expect(versionLater()).toBe(LEDGER_VERSION);
  declareReady(ledger, "Cert");
  expect(versionLater()).toBe(LEDGER_VERSION + 1);
});

test("L-1002 a second vote starts an overdue upgrade without a silent validator, but not without a quorum", () => {
  const { ledger, action, versionLater } = overdueUpgrade(["Reg", "Reg2"]);
  expect(enact(ledger, action, HONEST)).toBe("EXECUTED");
  expect(versionLater()).toBe(LEDGER_VERSION);
  declareReady(ledger, "Cert");
  expect(versionLater()).toBe(LEDGER_VERSION + 1);
});

test("L-1002 a copy that was opened before the upgrade's time cannot displace the second vote", () => {
  const ledger = new TestChain();
  const action = activation(ledger, 8n * DAY);
  enact(ledger, action);
  open(ledger, "Cert2", action, later(ledger, 10n * DAY));
  for (const by of HONEST) declareReady(ledger, by);
  ledger.wait(9n * DAY);
  open(ledger, "Reg", action);
  const oldestFirst = ledger.store.all(proposals).toSorted(([, a], [, b]) => Number(a.openedAt - b.openedAt));
  for (const by of HONEST) for (const [id] of oldestFirst) vote(ledger, by, id);
  for (const wait of [MINUTE, MINUTE]) ledger.wait(wait);
  expect(versionsOf(ledger.view).active).toBe(LEDGER_VERSION + 1);
});
