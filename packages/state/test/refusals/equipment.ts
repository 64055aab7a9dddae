import { DAY, type Id, toId } from "@touchmark/core";
import { SERVERS_MAX, SINGLETON_KEY, servers } from "@touchmark/engine";
import { openJobCounts } from "../../src/records/machines.ts";
import { CertificationWorld, YEAR } from "../modules/certification/world.ts";
import {
  code,
  createdId,
  later,
  machineRegistration,
  messageKey,
  proofOf,
  registration,
  sendOk,
  sessionGrant,
} from "../modules/identity/world.ts";
import { Ledger, type LedgerOptions } from "../support/ledger.ts";
import { digestOf, keyOf } from "../support/parties.ts";
import {
  type Case,
  casesOf,
  change,
  close,
  exhaustOpenObjects,
  keyRefusals,
  mergeLegalEntities,
  unverify,
} from "./cases.ts";

const ZERO_ID = new Uint8Array(20);
const UNKNOWN_ACCOUNT = toId("acct", ZERO_ID);
const NO_MACHINE = toId("mach", ZERO_ID);
const NO_DELEGATION = toId("dlgt", ZERO_ID);
const CLOSE = { kind: "participant.close" } as const;

function reportFault(ledger: Ledger, ahead: bigint): string {
  printer(ledger);
  const condition = { level: "fault", code: "E7", text: "", observedAt: later(ledger, ahead) } as const;
  return code(ledger, "printer", { kind: "machine.reportCondition", ...condition });
}

/** Registers a machine owned by Mia. */
function printer(ledger: Ledger): Id<"mach"> {
  return toId(
    "mach",
    createdId(ledger.send("Mia", machineRegistration(ledger, "Mia", "printer")), "machine"),
  );
}

function retired(ledger: Ledger): Id<"mach"> {
  const machine = printer(ledger);
  sendOk(ledger, "Mia", { kind: "machine.retire", machine });
  return machine;
}

function suspendAndResume(ledger: Ledger): void {
  const machine = printer(ledger);
  sendOk(ledger, "Mia", machineOp("suspend", machine), machineOp("resume", machine));
}

/** Marks the machine as running a job. */
function busy(ledger: Ledger, machine = printer(ledger)): Id<"mach"> {
  ledger.plant(openJobCounts, machine, 1);
  return machine;
}

function offer(ledger: Ledger, machine: Id<"mach">, to = "Max") {
  return { kind: "machine.offer", machine, to: ledger.id(to) } as const;
}

/** Registers a machine and offers it to Max. */
function offered(ledger: Ledger): Id<"mach"> {
  const machine = printer(ledger);
  sendOk(ledger, "Mia", offer(ledger, machine));
  return machine;
}

function register(ledger: Ledger, by = "Mia", parent?: Id<"mach">) {
  return { ...machineRegistration(ledger, by, "laser"), parent } as const;
}

function update(machine: Id<"mach">) {
  return { kind: "machine.update", machine, site: "", region: "", tags: [] } as const;
}

function rotate(ledger: Ledger, machine: Id<"mach">) {
  const proof = proofOf(ledger, "machine", "newer", ledger.id("Mia"));
  return { kind: "machine.rotate", machine, key: keyOf("newer"), proof } as const;
}

function machineOp(action: "suspend" | "resume" | "retire" | "accept" | "rescind", machine: Id<"mach">) {
  return { kind: `machine.${action}`, machine } as const;
}

function calibrate(world: CertificationWorld, machine: Id<"mach">, until = world.after(YEAR)) {
  const { standard } = world;
  return { kind: "machine.calibrate", machine, standard, until, digest: digestOf("report") } as const;
}

function grantSession(ledger: Ledger): Id<"sess"> {
  return toId(
    "sess",
    createdId(ledger.send("Mia", sessionGrant(ledger, ledger.id("Mia"), "gate")), "session"),
  );
}

function revoke(session: Id<"sess">) {
  return { kind: "session.revoke", session } as const;
}

function delegate(ledger: Ledger, to = "Max", until = later(ledger, DAY)) {
  const scope = { ops: [520], objects: undefined, limits: [], until };
  return { kind: "delegation.offer", to: ledger.id(to), ...scope } as const;
}

/** Mia offers Max a delegation. Returns the operation that accepts it. */
function accept(ledger: Ledger) {
  const delegation = toId("dlgt", createdId(ledger.send("Mia", delegate(ledger)), "delegation"));
  return { kind: "delegation.accept", from: ledger.id("Mia"), delegation } as const;
}

function undelegate(ledger: Ledger) {
  return { kind: "delegation.revoke", from: ledger.id("Mia"), to: ledger.id("Max") } as const;
}

function issue(ledger: Ledger, to = "Mia") {
  const fields = { subject: ledger.id(to), type: "ISO 9001", digest: digestOf("paper"), until: undefined };
  return { kind: "credential.issue", ...fields } as const;
}

const SET_SERVER = { kind: "participant.setServer", url: "https://example.org" } as const;

function revokeCredential(ledger: Ledger, duration?: bigint) {
  const until = duration === undefined ? undefined : later(ledger, duration);
  const receipt = ledger.send("Aud", { ...issue(ledger), until });
  return { kind: "credential.revoke", credential: toId("cred", createdId(receipt, "credential")) } as const;
}

function setup(options: LedgerOptions): Ledger {
  const ledger = new Ledger(options);
  sendOk(ledger, "Reg", registration(ledger, "Nia", "Reg"));
  return ledger;
}

const EQUIPMENT = casesOf(setup, {
  "machine.register": {
    ok: (it) => printer(it),
    NOT_VERIFIED: (it) => [unverify(it, "Mia"), code(it, "Mia", register(it))],
    DUPLICATE: (it) => [printer(it), code(it, "Mia", machineRegistration(it, "Mia", "other", "printer"))],
    NOT_FOUND: (it) => code(it, "Mia", register(it, "Mia", NO_MACHINE)),
    NOT_YOURS: (it) => code(it, "Max", register(it, "Max", printer(it))),
    WRONG_STATUS: (it) => code(it, "Mia", register(it, "Mia", retired(it))),
    TOO_MANY_OPEN: (it) => [exhaustOpenObjects(it, "Mia"), code(it, "Mia", register(it))],
    ...keyRefusals((it, key) => code(it, "Mia", { ...register(it), key })),
  },
  "machine.update": {
    ok: (it) => code(it, "Mia", update(printer(it))),
    NOT_FOUND: (it) => code(it, "Mia", update(NO_MACHINE)),
    NOT_YOURS: (it) => code(it, "Max", update(printer(it))),
    WRONG_STATUS: (it) => code(it, "Mia", update(retired(it))),
  },
  "machine.rotate": {
    ok: (it) => code(it, "Mia", rotate(it, printer(it))),
    NOT_FOUND: (it) => code(it, "Mia", rotate(it, NO_MACHINE)),
    NOT_YOURS: (it) => code(it, "Max", rotate(it, printer(it))),
    WRONG_STATUS: (it) => code(it, "Mia", rotate(it, retired(it))),
    MACHINE_BUSY: (it) => code(it, "Mia", rotate(it, busy(it))),
    ...keyRefusals((it, key) => code(it, "Mia", { ...rotate(it, printer(it)), key })),
  },
  "machine.suspend": {
    ok: (it) => code(it, "Mia", machineOp("suspend", printer(it))),
    NOT_FOUND: (it) => code(it, "Mia", machineOp("suspend", NO_MACHINE)),
    NOT_YOURS: (it) => code(it, "Max", machineOp("suspend", printer(it))),
    WRONG_STATUS: (it) => code(it, "Mia", machineOp("suspend", retired(it))),
  },
  "machine.resume": {
    ok: (it) => suspendAndResume(it),
    NOT_FOUND: (it) => code(it, "Mia", machineOp("resume", NO_MACHINE)),
    NOT_YOURS: (it) => code(it, "Max", machineOp("resume", printer(it))),
    WRONG_STATUS: (it) => code(it, "Mia", machineOp("resume", printer(it))),
  },
  "machine.retire": {
    ok: (it) => retired(it),
    NOT_FOUND: (it) => code(it, "Mia", machineOp("retire", NO_MACHINE)),
    NOT_YOURS: (it) => code(it, "Max", machineOp("retire", printer(it))),
    WRONG_STATUS: (it) => code(it, "Mia", machineOp("retire", retired(it))),
    MACHINE_BUSY: (it) => code(it, "Mia", machineOp("retire", busy(it))),
  },
  "machine.offer": {
    ok: (it) => offered(it),
    NOT_FOUND: (it) => code(it, "Mia", { ...offer(it, printer(it)), to: UNKNOWN_ACCOUNT }),
    NOT_YOURS: (it) => code(it, "Max", offer(it, printer(it))),
    WRONG_STATUS: (it) => code(it, "Mia", offer(it, offered(it))),
    SAME_PARTY: (it) => code(it, "Mia", offer(it, printer(it), "Mia")),
    MACHINE_BUSY: (it) => code(it, "Mia", offer(it, busy(it))),
  },
  "machine.accept": {
    ok: (it) => code(it, "Max", machineOp("accept", offered(it))),
    NOT_FOUND: (it) => code(it, "Max", machineOp("accept", NO_MACHINE)),
    WRONG_STATUS: (it) => code(it, "Mia", machineOp("accept", printer(it))),
    NOT_YOURS: (it) => code(it, "Moe", machineOp("accept", offered(it))),
    NOT_VERIFIED: (it) => [unverify(it, "Max"), code(it, "Max", machineOp("accept", offered(it)))],
    MACHINE_BUSY: (it) => code(it, "Max", machineOp("accept", busy(it, offered(it)))),
    TOO_MANY_OPEN: (it) => [exhaustOpenObjects(it, "Max"), code(it, "Max", machineOp("accept", offered(it)))],
  },
  "machine.reportCondition": {
    ok: (it) => reportFault(it, 0n),
    DEADLINE_OUT_OF_BOUNDS: (it) => reportFault(it, DAY),
  },
  "machine.rescind": {
    ok: (it) => code(it, "Mia", machineOp("rescind", offered(it))),
    NOT_FOUND: (it) => code(it, "Mia", machineOp("rescind", NO_MACHINE)),
    WRONG_STATUS: (it) => code(it, "Mia", machineOp("rescind", printer(it))),
    NOT_YOURS: (it) => code(it, "Moe", machineOp("rescind", offered(it))),
  },
});

const CALIBRATION = casesOf((options) => new CertificationWorld(options), {
  "machine.calibrate": {
    ok: (it) => it.code("Aud", calibrate(it, printer(it.ledger))),
    NOT_ACCREDITED: (it) => it.code("Cert", calibrate(it, printer(it.ledger))),
    NOT_FOUND: (it) => it.code("Aud", calibrate(it, NO_MACHINE)),
    WRONG_STATUS: (it) => it.code("Aud", calibrate(it, retired(it.ledger))),
    NOT_INDEPENDENT: (it) => [
      mergeLegalEntities(it.ledger, "Aud", "Mia"),
      it.code("Aud", calibrate(it, printer(it.ledger))),
    ],
    DEADLINE_PASSED: (it) => it.code("Aud", calibrate(it, printer(it.ledger), it.ledger.now)),
    DEADLINE_OUT_OF_BOUNDS: (it) => it.code("Aud", calibrate(it, printer(it.ledger), it.after(3n * YEAR))),
  },
});

const SESSIONS_DELEGATIONS_CREDENTIALS = casesOf(setup, {
  "session.grant": {
    ok: (it) => grantSession(it),
    TOO_MANY_OPEN: (it) => [
      exhaustOpenObjects(it, "Mia"),
      code(it, "Mia", sessionGrant(it, it.id("Mia"), "gate")),
    ],
    CLOSED: (it) => code(it, "Nia", CLOSE, sessionGrant(it, it.id("Nia"), "gate")),
    DEADLINE_PASSED: (it) => code(it, "Mia", { ...sessionGrant(it, it.id("Mia"), "gate"), until: it.now }),
    DEADLINE_OUT_OF_BOUNDS: (it) => code(it, "Mia", sessionGrant(it, it.id("Mia"), "gate", 91n * DAY)),
    DUPLICATE: (it) => code(it, "Mia", { ...sessionGrant(it, it.id("Mia"), "gate"), ops: [520, 520] }),
    ...keyRefusals((it, key) => code(it, "Mia", { ...sessionGrant(it, it.id("Mia"), "gate"), key })),
  },
  "session.revoke": {
    ok: (it) => code(it, "Mia", revoke(grantSession(it))),
    NOT_FOUND: (it) => code(it, "Mia", revoke(toId("sess", ZERO_ID))),
    NOT_YOURS: (it) => code(it, "Max", revoke(grantSession(it))),
    WRONG_STATUS: (it) => {
      const op = revoke(grantSession(it));
      code(it, "Mia", op, op);
    },
  },
  "delegation.offer": {
    ok: (it) => code(it, "Mia", delegate(it)),
    SAME_PARTY: (it) => code(it, "Mia", delegate(it, "Mia")),
    NOT_FOUND: (it) => code(it, "Mia", { ...delegate(it), to: UNKNOWN_ACCOUNT }),
    CLOSED: (it) => [close(it, "Max"), code(it, "Mia", delegate(it))],
    DUPLICATE: (it) => code(it, "Mia", delegate(it), delegate(it)),
    TOO_MANY_OPEN: (it) => {
      change(it, "Mia", { delegates: Array.from({ length: 16 }, () => UNKNOWN_ACCOUNT) });
      code(it, "Mia", delegate(it));
    },
    DEADLINE_PASSED: (it) => code(it, "Mia", delegate(it, "Max", it.now)),
    DEADLINE_OUT_OF_BOUNDS: (it) => code(it, "Mia", delegate(it, "Max", later(it, 91n * DAY))),
  },
  "delegation.accept": {
    ok: (it) => code(it, "Max", accept(it)),
    NOT_FOUND: (it) => code(it, "Max", { ...accept(it), delegation: NO_DELEGATION }),
    WRONG_STATUS: (it) => {
      const op = accept(it);
      code(it, "Max", op, op);
    },
  },
  "delegation.revoke": {
    ok: (it) => [accept(it), code(it, "Max", undelegate(it))],
    NOT_YOURS: (it) => [accept(it), code(it, "Moe", undelegate(it))],
    NOT_FOUND: (it) => code(it, "Mia", undelegate(it)),
  },
  "credential.issue": {
    ok: (it) => code(it, "Aud", issue(it)),
    NOT_VERIFIED: (it) => [unverify(it, "Aud"), code(it, "Aud", issue(it))],
    ROLE_MISSING: (it) => code(it, "Cy", issue(it)),
    SAME_PARTY: (it) => code(it, "Aud", issue(it, "Aud")),
    NOT_FOUND: (it) => code(it, "Aud", { ...issue(it), subject: UNKNOWN_ACCOUNT }),
    CLOSED: (it) => [close(it, "Mia"), code(it, "Aud", issue(it))],
    DEADLINE_PASSED: (it) => code(it, "Aud", { ...issue(it), until: it.now }),
  },
  "participant.setMessageKey": {
    ok: (it) => code(it, "Cy", messageKey("Cy")),
    KEY_INVALID: (it) => code(it, "Cy", { ...messageKey("Cy"), orderKey: new Uint8Array(32) }),
  },
  "participant.setServer": {
    ok: (it) => code(it, "Reg", SET_SERVER),
    ROLE_MISSING: (it) => code(it, "Cy", SET_SERVER),
    TOO_MANY_SERVERS: (it) => {
      const other = { participant: it.id("Reg2"), url: SET_SERVER.url };
      it.plant(servers, SINGLETON_KEY, new Array(SERVERS_MAX).fill(other));
      code(it, "Reg", SET_SERVER);
    },
  },
  "credential.revoke": {
    ok: (it) => code(it, "Aud", revokeCredential(it)),
    NOT_FOUND: (it) => code(it, "Aud", { kind: "credential.revoke", credential: toId("cred", ZERO_ID) }),
    NOT_YOURS: (it) => code(it, "Cert", revokeCredential(it)),
    WRONG_STATUS: (it) => {
      const op = revokeCredential(it);
      code(it, "Aud", op, op);
    },
    DEADLINE_PASSED: (it) => {
      const op = revokeCredential(it, DAY);
      it.wait(2n * DAY);
      code(it, "Aud", op);
    },
  },
});

const TIMERS = casesOf(setup, {
  "session.expires": { ok: (it) => [grantSession(it), it.wait(2n * DAY)] },
  "delegation.expires": { ok: (it) => [accept(it), it.wait(2n * DAY)] },
});

const DEFERRED_TIMERS = casesOf((options) => setup({ ...options, blockTimersMax: 0 }), {
  "delegation.accept": {
    DEADLINE_PASSED: (it) => {
      const op = accept(it);
      it.wait(2n * DAY);
      code(it, "Max", op);
    },
  },
});

export const EQUIPMENT_AND_RIGHTS: readonly Case[] = [
  ...EQUIPMENT,
  ...CALIBRATION,
  ...SESSIONS_DELEGATIONS_CREDENTIALS,
  ...TIMERS,
  ...DEFERRED_TIMERS,
];
