import { HOUR, must, toId } from "@touchmark/core";
import { accountCurrencies, credentials, delegations, keys, machines, sessions } from "@touchmark/engine";
import { type Account, plantAccount } from "@touchmark/engine/testing";
import { expect, test } from "vitest";
import { machineSerials, openJobCounts } from "../../../src/records/machines.ts";
import { identityViolations } from "../../invariants/identity.ts";
import { Ledger } from "../../support/ledger.ts";
import { digestOf, keyOf } from "../../support/parties.ts";
import { createdId, later, machineRegistration, sendOk, sessionGrant } from "./world.ts";

/** A ledger in which Mia has a machine, a session, a delegation and a credential. */
function populatedWorld() {
  const ledger = new Ledger();
  const mia = ledger.id("Mia");
  const [machine, session] = [
    toId("mach", createdId(ledger.send("Mia", machineRegistration(ledger, "Mia", "printer")), "machine")),
    toId("sess", createdId(ledger.send("Mia", sessionGrant(ledger, mia, "gate")), "session")),
  ];
  const { ops, objects, limits, until } = sessionGrant(ledger, mia, "unused");
  sendOk(ledger, "Mia", { kind: "delegation.offer", to: ledger.id("Moe"), ops, objects, limits, until });
  const issue = { type: "ISO 9001", digest: digestOf("document"), until: later(ledger, HOUR) };
  const receipt = ledger.send("Reg", { kind: "credential.issue", subject: mia, ...issue });
  const credential = toId("cred", createdId(receipt, "credential"));
  expect(identityViolations(ledger.store, ledger.registry)).toEqual([]);
  return { ledger, mia, machine, session, credential };
}

type World = ReturnType<typeof populatedWorld>;

function change({ ledger, mia }: World, changes: Partial<Account>): void {
  plantAccount(ledger, mia, changes);
}

const unknownAccount = toId("acct", new Uint8Array(20).fill(1));

/** Each corruption of the state, with the violation that it must produce. */
const PLANTED_FAULTS: readonly (readonly [expected: string, plant: (world: World) => void])[] = [
  [
    "holder does not exist",
    ({ ledger }) => ledger.plant(keys, keyOf("x"), { kind: "participant", id: unknownAccount }),
  ],
  [
    "holder does not exist",
    ({ ledger }) => ledger.plant(keys, keyOf("x"), { kind: "validator", id: unknownAccount }),
  ],
  ["one of its keys is not registered to it", (world) => change(world, { recoveryKey: keyOf("nobody's") })],
  ["one of its keys is not registered to it", (world) => change(world, { key: keyOf("Max") })],
  [
    "has a duplicate role",
    (world) =>
      change(world, { roles: [1, 2].map(() => ({ role: "maker", by: undefined, until: undefined })) }),
  ],
  ["refers to a registrar that does not exist", (world) => change(world, { registrar: unknownAccount })],
  ["suspendedFrom does not match the status", (world) => change(world, { status: "SUSPENDED" })],
  [
    "is active but its grantor is suspended or closed",
    (world) => change(world, { status: "SUSPENDED", suspendedFrom: "VERIFIED" }),
  ],
  [
    "has suspendedUntil but is not suspended",
    (world) => change(world, { suspendedUntil: later(world.ledger, 9n) }),
  ],
  [
    "suspension has no timer",
    (world) =>
      change(world, {
        status: "SUSPENDED",
        suspendedFrom: "VERIFIED",
        suspendedUntil: later(world.ledger, 9n),
      }),
  ],
  [
    "previous key has no timer",
    (world) => change(world, { previousKey: keyOf("Mia"), previousKeyUntil: later(world.ledger, 9n) }),
  ],
  [
    "has only one of previousKey and previousKeyUntil",
    (world) => change(world, { previousKey: keyOf("Mia") }),
  ],
  [
    "pending recovery key has no timer",
    (world) => change(world, { pendingRecoveryKey: { key: keyOf("Mia"), due: later(world.ledger, 9n) } }),
  ],
  [
    "recovery has no timer",
    (world) => {
      const due = later(world.ledger, 9n);
      const registrar = world.ledger.id("Reg");
      const recovery = { key: keyOf("Mia"), registrar, second: undefined, due };
      change(world, { recovery });
    },
  ],
  ["has 2 open objects, but openObjects is 1", (world) => change(world, { openObjects: 1 })],
  [
    "list of currencies does not match its balances",
    ({ ledger }) => ledger.plant(accountCurrencies, ledger.id("Mia"), ["USD", "CHF"]),
  ],
  ["is closed but has open objects, balances or dependents", (world) => change(world, { status: "CLOSED" })],
  ["is closed but has delegations or a recovery", (world) => change(world, { status: "CLOSED" })],
  ["owner is closed", (world) => change(world, { status: "CLOSED" })],
  ["affiliation is not mutual", (world) => change(world, { affiliates: [world.ledger.id("Max")] })],
  ["affiliation is not mutual", (world) => change(world, { affiliates: [world.mia] })],
  [
    "lists a delegate that has no delegation",
    (world) => change(world, { delegates: [world.ledger.id("Max")] }),
  ],
  ["is not listed exactly once by its grantor", (world) => change(world, { delegates: [] })],
  [
    "generation is ahead of its grantor's",
    ({ ledger, session }) => {
      const record = must(ledger.view.get(sessions, session), "a session");
      ledger.plant(sessions, session, { ...record, generation: 1 });
    },
  ],
  [
    "does not match its serial index entry",
    ({ ledger, machine }) =>
      ledger.plant(
        machineSerials,
        { registrant: ledger.id("Mia"), model: "CMM 7", serial: "other" },
        machine,
      ),
  ],
];

test("I-1 to I-12 each identity invariant detects its planted fault", () => {
  for (const [expected, plant] of PLANTED_FAULTS) {
    const world = populatedWorld();
    plant(world);
    const found = identityViolations(world.ledger.store, world.ledger.registry);
    expect([expected, found.some((it) => it.endsWith(expected))]).toEqual([expected, true]);
  }
});

test("I-8 to I-11 the invariants detect broken references in machines, sessions, delegations and credentials", () => {
  const { ledger, mia, machine, session, credential } = populatedWorld();
  const moe = ledger.id("Moe");
  const [machineRecord, sessionRecord, delegationRecord, credentialRecord] = [
    must(ledger.view.get(machines, machine), "machine"),
    must(ledger.view.get(sessions, session), "session"),
    must(ledger.view.get(delegations, { from: mia, to: moe }), "delegation"),
    must(ledger.view.get(credentials, credential), "credential"),
  ];
  const unknownMachine = toId("mach", new Uint8Array(20).fill(2));
  ledger.plant(machines, machine, {
    ...machineRecord,
    key: keyOf("gate"),
    owner: unknownAccount,
    parent: unknownMachine,
    serial: "other",
    status: "RETIRED",
  });
  ledger.plant(openJobCounts, machine, 1);
  ledger.plant(machineSerials, { registrant: moe, model: "CMM 7", serial: "twice" }, machine);
  ledger.plant(sessions, session, {
    ...sessionRecord,
    grantor: unknownAccount,
    key: keyOf("printer"),
    until: later(ledger, 9n),
  });
  ledger.plant(delegations, { from: moe, to: moe }, delegationRecord);
  ledger.plant(delegations, { from: moe, to: unknownAccount }, delegationRecord);
  ledger.plant(credentials, credential, {
    ...credentialRecord,
    issuer: unknownAccount,
    subject: unknownAccount,
  });
  const found = identityViolations(ledger.store, ledger.registry).map((it) => it.replace(/^\S+ \S+: /, ""));
  for (const expected of [
    "does not match its serial index entry",
    "key is not registered to it",
    "owner does not exist",
    "parent does not exist",
    "is retired but has a job or an offer",
    "is not in the serial index exactly once",
    "grantor does not exist",
    "has no expiry timer",
    "is not listed exactly once by its grantor",
    "delegate does not exist",
    "grantor and delegate are the same",
    "issuer does not exist",
    "subject does not exist",
    "issuer and subject are the same",
  ])
    expect(found).toContain(expected);
});
