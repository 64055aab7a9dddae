import { bytesToKey, DAY, Duration, HOUR, MINUTE, must } from "@touchmark/core";
import {
  acceptsSender,
  admissionChanges,
  allowanceOfSender,
  allows,
  delegations,
  isIndependent,
  managedAccounts,
  type Named,
  participants,
  payerOf,
  resolveReader,
  staffLog,
  stateUsage,
  viewOf,
} from "@touchmark/engine";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { codeOf, TestChain } from "../../support/chain.ts";
import { fundedLedger } from "../../support/money.ts";
import { digestOf, keyOf } from "../../support/parties.ts";
import { LargeStaff } from "./large-staff.ts";
import { BOUNDS, Company } from "./staff-world.ts";
import {
  admission,
  code,
  expectInvariants,
  later,
  newKey,
  recoveryKey,
  rotation,
  sendOk,
  sessionGrant,
} from "./world.ts";

let ledger: TestChain;
let cy: Company;

// The server can appoint 3 people, who share a cap of 100.
beforeEach(() => {
  ledger = fundedLedger({ Cy: 10_000 });
  cy = new Company(ledger).hire("Ben", "approver", 5_000).appoint("Cy", "server", "administrator");
  cy.appoint("server", "clerk", "finance", 5_000);
});
afterEach(() => expectInvariants(ledger));

function affiliate(a: string, b: string): void {
  sendOk(ledger, "Reg", {
    kind: "participant.affiliate",
    participant: ledger.id(a),
    other: ledger.id(b),
    consent: undefined,
  });
}

function exhaust(by: string, op: Named): void {
  const send = () => codeOf(ledger.sendAny({ by, for: cy.id, ops: [op], bytes: 65_536 }));
  let result = send();
  for (let left = 200; left > 0 && result !== "DAILY_BUDGET"; left--) result = send();
  expect(result).toBe("DAILY_BUDGET");
}

describe("a dishonest administrator", () => {
  test("I-31 cannot make two accomplices request and approve a large payment", () => {
    for (const role of ["approver", "administrator", "integration"] as const) {
      expect(cy.code("server", cy.appointOp("second", role, 5_000))).toBe("ADMINISTRATOR_LIMIT");
      expect(cy.code("server", cy.updateOp("clerk", role, 5_000))).toBe("ADMINISTRATOR_LIMIT");
      const administers = { ...BOUNDS, roles: [role] };
      expect(cy.code("Cy", { ...cy.updateOp("server", "administrator"), administers })).toBe("NOT_PERMITTED");
    }
    expect(cy.code("server", { ...cy.appointOp("second", "finance"), administers: BOUNDS })).toBe(
      "NOT_PERMITTED",
    );
    expect(cy.code("server", cy.inviteOp("Max", "approver", 5_000))).toBe("NOT_PERMITTED");
    cy.appoint("server", "second", "finance", 5_000);
    const approve = cy.request("clerk", 5_000, cy.pay(5_000));
    for (const by of ["second", "server", "clerk"])
      expect(cy.code(by, approve, cy.pay(5_000))).toBe("OUT_OF_SCOPE");
    expect(cy.code("Ben", approve, cy.pay(5_000))).toBe("ok");
  });

  test("I-31 cannot reset the cap by replacing people or changing their terms", () => {
    expect(cy.code("clerk", cy.pay(60))).toBe("ok");
    expect(cy.code("server", cy.dismissOp("clerk"), cy.appointOp("second", "finance", 5_000))).toBe("ok");
    expect(cy.code("server", { ...cy.updateOp("second", "finance", 5_000), period: Duration.of(HOUR) })).toBe(
      "ok",
    );
    expect(cy.code("Cy", cy.updateOp("server", "administrator"))).toBe("ok");
    ledger.wait(2n * HOUR);
    expect([cy.code("second", cy.pay(41)), cy.code("second", cy.pay(40))]).toEqual(["APPROVAL_NEEDED", "ok"]);
    ledger.wait(2n * DAY);
    expect(cy.code("second", cy.pay(100))).toBe("ok");
  });

  test("I-31 cannot change itself, an approver, or anyone that it did not appoint", () => {
    cy.appoint("Cy", "treasurer", "finance", 5_000)
      .hire("Ada", "administrator")
      .appoint("Ada", "other", "finance");
    for (const name of ["server", "Ben", "treasurer", "other"]) {
      const ops = [cy.addDeviceOp(name, "thief"), cy.updateOp(name, "finance"), cy.dismissOp(name)];
      const onKey =
        name === "Ben" ? [] : [cy.renewOp(name), { kind: "delegation.removeDevice", key: keyOf(name) }];
      for (const op of [...ops, ...onKey])
        expect(cy.code("server", op), `${op.kind} ${name}`).toBe("NOT_YOURS");
    }
    expect(cy.code("Cy", cy.addDeviceOp("Ben", "thief"))).toBe("NOT_FOUND");
  });

  test("I-31 cannot exceed its number of people, or keep a role that its bounds have lost", () => {
    cy.appoint("server", "second", "buyer").appoint("server", "third", "buyer");
    expect(cy.code("server", cy.appointOp("fourth", "buyer"))).toBe("ADMINISTRATOR_LIMIT");
    expect(cy.code("server", cy.dismissOp("third"), cy.appointOp("fourth", "buyer"))).toBe("ok");
    sendOk(ledger, "Cy", {
      ...cy.updateOp("server", "administrator"),
      administers: { ...BOUNDS, roles: ["buyer"] },
    });
    expect(cy.code("clerk", cy.pay(1))).toBe("OUT_OF_SCOPE");
  });

  test("I-22 cannot have its appointee's request approved by its own affiliate", () => {
    cy.hire("Ada", "administrator").appoint("Ada", "other", "finance");
    affiliate("Ada", "Ben");
    expect(cy.code("Ben", cy.request("other", 500, cy.pay(500)), cy.pay(500))).toBe("NOT_INDEPENDENT");
  });
});

test("I-22 an approver is never managed, an administrator or an integration, and never approves its own request", () => {
  expect(cy.code("Cy", cy.appointOp("boss", "approver"))).toBe("NOT_PERMITTED");
  expect(cy.code("Cy", cy.updateOp("server", "approver"))).toBe("NOT_PERMITTED");
  const codes = (["administrator", "integration", "finance"] as const).map((role) =>
    cy.code("Cy", { ...cy.updateOp("Ben", role, 500), roles: ["approver", role] }),
  );
  expect(codes).toEqual(["NOT_PERMITTED", "NOT_PERMITTED", "ok"]);
  expect(cy.code("Ben", cy.request("Ben", 500, cy.pay(500)), cy.pay(500))).toBe("NOT_INDEPENDENT");
});

test("I-22 attack: only an approver who is known to be another person approves a sign-on account's request", () => {
  const appoint = { ...cy.appointOp("browser", "finance"), person: digestOf("Ben") };
  expect(cy.code("server", appoint)).toBe("ok");
  expect(cy.code("server", cy.updateOp("browser", "finance", 1))).toBe("ok");
  const approve = cy.request("browser", 500, cy.pay(500));
  const codes = [undefined, digestOf("Ben"), digestOf("Benedict")].map((person) => {
    sendOk(ledger, "Cy", { ...cy.updateOp("Ben", "approver", 5_000), person });
    return cy.code("Ben", approve, cy.pay(500));
  });
  expect(codes).toEqual(["NOT_PERMITTED", "NOT_INDEPENDENT", "ok"]);
});

test("I-31 the company's session cannot appoint staff, even if its scope lists the operation", () => {
  const ops = [ledger.registry.operation("delegation.appoint").number];
  sendOk(ledger, "Cy", { ...sessionGrant(ledger, cy.id, "session"), ops });
  expect(code(ledger, "session", cy.appointOp("thief", "finance", 5_000))).toBe("NOT_PERMITTED");
});

const ENDINGS: Readonly<Record<string, () => unknown>> = {
  "it is dismissed": () => sendOk(ledger, "Cy", cy.dismissOp("clerk")),
  "its administrator is dismissed": () => sendOk(ledger, "Cy", cy.dismissOp("server")),
  "its administrator loses the role and regains it": () =>
    sendOk(ledger, "Cy", cy.updateOp("server", "viewer"), cy.updateOp("server", "administrator")),
  "its administrator's appointment expires"() {
    sendOk(ledger, "Cy", { ...cy.updateOp("server", "administrator"), until: later(ledger, HOUR) });
    ledger.wait(2n * HOUR);
  },
  "the company ends all delegations": () => sendOk(ledger, "Cy", { kind: "delegation.revokeAll" }),
  "the recovery key replaces the company's key"() {
    sendOk(ledger, "Cy", recoveryKey(ledger, cy.id, "safe"));
    ledger.wait(4n * DAY);
    sendOk(ledger, "safe", rotation(ledger, cy.id, "new"));
  },
};

/** Asserts that the clerk loses its access, and that a node's cache of senders learns of it. */
function expectAccessEnds(end: () => unknown): void {
  const read = new Map<string, Uint8Array | undefined>();
  const get = (key: Uint8Array) => read.set(bytesToKey(key), ledger.store.get(key)).get(bytesToKey(key));
  expect(allowanceOfSender(viewOf({ get }), keyOf("clerk"))).toBeDefined();
  expect(resolveReader(ledger.view, ledger.now, keyOf("clerk"))).toEqual(ledger.id("clerk"));
  end();
  const writes = must(ledger.blocks.at(-1), "a block").writes.filter((it) => read.has(bytesToKey(it.key)));
  expect(admissionChanges({ get: (key) => read.get(bytesToKey(key)) }, writes)).not.toEqual([]);
  expect(acceptsSender(ledger.view, keyOf("clerk"))).toBe(false);
  expect(resolveReader(ledger.view, ledger.now, keyOf("clerk"))).toHaveProperty("code");
  expect(cy.code("clerk", cy.pay(1))).toMatch(/SESSION_OVER|NOT_DELEGATED/);
}

test.each(Object.entries(ENDINGS))(
  "I-31 an appointee loses its access and its requests when %s",
  (_, end) => {
    const approve = cy.request("clerk", 500, cy.pay(500));
    expectAccessEnds(end);
    expect(cy.code("Ben", approve, cy.pay(500))).toMatch(/WRONG_STATUS|NOT_DELEGATED/);
  },
);

test("I-12 closing the company ends its managed accounts", () => {
  ledger = new TestChain();
  cy = new Company(ledger).appoint("Cy", "clerk", "finance");
  expectAccessEnds(() => sendOk(ledger, "Cy", { kind: "participant.close" }));
});

test("I-19 after all delegations end, an old invitation is void and a former member can be invited again", () => {
  sendOk(ledger, "Cy", cy.inviteOp("Ada", "finance", 10), { kind: "delegation.revokeAll" });
  const { id } = must(ledger.view.get(delegations, { from: cy.id, to: ledger.id("Ada") }), "the invitation");
  expect(code(ledger, "Ada", { kind: "delegation.accept", from: cy.id, delegation: id })).toBe("NOT_FOUND");
  expect(cy.hire("Ben", "finance", 10).code("Ben", cy.pay(10))).toBe("ok");
});

test("I-21 shortening the period keeps what was spent, however many steps it fills", () => {
  for (const period of [30n * DAY, DAY, HOUR]) {
    sendOk(ledger, "Cy", { ...cy.updateOp("clerk", "finance", 60), period: Duration.of(period) });
    for (let step = 0; step < 20; step++) {
      ledger.wait(period / 24n);
      expect(cy.code("clerk", cy.pay(1))).toBe("ok");
    }
  }
  expect(cy.code("clerk", cy.pay(1))).toBe("APPROVAL_NEEDED");
});

describe("managed accounts", () => {
  test("I-30 a device expires unless it is renewed, and another company cannot renew it", () => {
    for (let round = 0; round < 2; round++) {
      expect(cy.code("server", cy.renewOp("unknown", "clerk"))).toBe("ok");
      ledger.wait(10n * MINUTE);
    }
    sendOk(ledger, "Max", cy.renewOp("clerk"));
    expectAccessEnds(() => ledger.wait(6n * MINUTE));
  });

  test("I-30 devices share the person's limit, and a fifth replaces the first to expire for good", () => {
    sendOk(ledger, "Cy", cy.updateOp("clerk", "finance", 2));
    for (const key of "abcd") sendOk(ledger, "Cy", cy.addDeviceOp("clerk", key));
    sendOk(ledger, "Cy", cy.renewOp("a"));
    expect([..."abcd"].map((key) => cy.code(key, cy.pay(1)))).toEqual([
      "SESSION_OVER",
      "ok",
      "ok",
      "APPROVAL_NEEDED",
    ]);
  });

  test("I-30 attack: a managed account cannot act, earn, be verified or work elsewhere on its own", () => {
    const participant = ledger.id("clerk");
    // The engine refuses the sender before it looks at the operations, so this covers votes and reviews.
    for (const actsFor of [undefined, participant, ledger.id("Max")])
      expect(codeOf(ledger.sendAny({ by: "clerk", for: actsFor, ops: [cy.pay(1)] }))).toBe("NOT_DELEGATED");
    expect(cy.code("Cy", cy.pay(1, "clerk"))).toBe("NOT_FOUND");
    expect(code(ledger, "Reg", { kind: "participant.verify", participant })).toBe("NOT_FOUND");
    expect(
      code(ledger, "Reg", {
        kind: "participant.recover",
        participant,
        ...newKey(ledger, participant, "new"),
      }),
    ).toBe("NOT_FOUND");
    expect(code(ledger, "Max", cy.inviteOp("clerk", "approver"))).toBe("NOT_FOUND");
    sendOk(ledger, "Reg", admission(ledger, "customer"));
    expect(code(ledger, "customer", cy.appointOp("new", "finance"))).toBe("NOT_VERIFIED");
  });

  test("L-37 a rival cannot read whose account it is", () => {
    const [state, key] = [ledger.view, ledger.id("clerk")];
    const reads = (name: string) =>
      allows(
        managedAccounts.visibility,
        { id: ledger.id(name), state, now: ledger.now, isBusiness: true },
        { key, value: state.get(managedAccounts, key) },
      );
    expect(["Cy", "clerk", "Max"].filter(reads)).toEqual(["Cy", "clerk"]);
  });

  test("L-55 attack: it takes eight appointees to use up their budget, and they can still be removed", () => {
    const probe = cy.requestOp(1, cy.pay(1));
    const administers = { ...BOUNDS, peopleMax: 9 };
    sendOk(ledger, "Cy", { ...cy.updateOp("server", "administrator"), administers });
    for (const name of [..."abcdef", "second", "third"]) cy.appoint("server", name, "finance");
    sendOk(ledger, "Cy", cy.addDeviceOp("clerk", "phone"));
    expect(payerOf(ledger.view, keyOf("phone"))).toEqual({ account: cy.id, by: "appointee" });
    for (const name of ["clerk", ..."abcdef"]) exhaust(name, probe);
    expect([cy.code("phone", probe), cy.code("third", probe)]).toEqual(["DAILY_BUDGET", "ok"]);
    exhaust("second", probe);
    expect(cy.code("third", probe)).toBe("DAILY_BUDGET");
    ledger.plant(stateUsage, { account: cy.id }, 2 ** 40);
    expect(cy.code("server", cy.dismissOp("clerk"), cy.renewOp("third"))).toBe("ok");
    exhaust("server", probe);
    expect(cy.code("Cy", cy.dismissOp("server"))).toBe("ok");
  });
});

test("L-55 a server's renewals cannot use up the budget for its other work", () => {
  exhaust("server", cy.renewOp("clerk"));
  expect(cy.code("server", cy.updateOp("clerk", "buyer"))).toBe("ok");
});

test("L-55 a server's other work cannot use the budget for its renewals", () => {
  const other = cy.updateOp("clerk", "buyer");
  exhaust("server", other);
  expect(cy.code("server", cy.renewOp("clerk"), other)).toBe("DAILY_BUDGET");
  expect(cy.code("server", cy.renewOp("clerk"))).toBe("ok");
});

test("I-23 attack: neither a request nor sign-ins hide a payment from the log", () => {
  expect(cy.code("clerk", cy.pay(60), cy.requestOp(undefined))).toBe("ok");
  expect(cy.code("server", cy.addDeviceOp("clerk", "phone"), cy.renewOp("clerk"))).toBe("ok");
  expect(ledger.view.get(staffLog, cy.id)?.at(-1)?.cost?.amount).toBe(60);
});

test("L-56 the state that invited staff add counts against the company", () => {
  cy.hire("Ada", "finance");
  ledger.plant(stateUsage, { account: cy.id }, 2 ** 40);
  expect(cy.code("Ada", cy.requestOp(1, cy.pay(1)))).toBe("STATE_QUOTA");
});

describe("independence", () => {
  function setLegalEntity(name: string): void {
    const id = ledger.id(name);
    ledger.plant(participants, id, {
      ...must(ledger.view.get(participants, id), name),
      legalDigest: digestOf("one entity"),
    });
  }

  const LINKS: Readonly<Record<string, () => void>> = {
    "is its affiliate": () => affiliate("person", "Max"),
    "also works for it"() {
      const pair = { from: ledger.id("Max"), to: ledger.id("person") };
      sendOk(ledger, "Max", cy.inviteOp("person", "viewer"));
      const delegation = must(ledger.view.get(delegations, pair), "the invitation").id;
      sendOk(ledger, "person", { kind: "delegation.accept", from: pair.from, delegation });
    },
    "is verified as the same legal entity"() {
      for (const name of ["person", "Max"]) setLegalEntity(name);
      sendOk(ledger, "Reg", { kind: "participant.verify", participant: ledger.id("person") });
    },
  };

  function expectIndependent(name: string, expected: boolean): void {
    const [{ view, now }, id] = [ledger, ledger.id(name)];
    expect([isIndependent(view, cy.id, id, now), isIndependent(view, id, cy.id, now)]).toEqual([
      expected,
      expected,
    ]);
  }

  test.each(Object.entries(LINKS))("I-4 a company depends on another while a staff member %s", (_, link) => {
    sendOk(ledger, "Reg", admission(ledger, "person"));
    cy.hire("person", "viewer");
    for (const name of ["person", "clerk"]) expectIndependent(name, false);
    expectIndependent("Max", true);
    link();
    expectIndependent("Max", false);
    sendOk(ledger, "Cy", { kind: "delegation.revokeAll" });
    expectIndependent("Max", true);
    cy.hire("person", "viewer");
    expectIndependent("Max", false);
    cy.remove("person");
    expectIndependent("Max", true);
  });
});

test("I-4 I-19 independence checks, recovery and closing cost the same with 1 and 64 staff", () => {
  expect(new LargeStaff(64).measure()).toEqual(new LargeStaff(1).measure());
});
