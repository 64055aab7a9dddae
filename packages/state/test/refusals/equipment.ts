import { DAY, type Id, must, toId } from "@touchmark/core";
import { machines } from "../../src/modules/identity/records.ts";
import { Certified, YEAR } from "../modules/certification/certified.ts";
import {
  code,
  done,
  later,
  machineRegistration,
  made,
  proofOf,
  registration,
  sessionGrant,
} from "../modules/identity/world.ts";
import { Ledger, type LedgerOptions } from "../support/ledger.ts";
import { digestOf, keyOf } from "../support/parties.ts";
import { type Case, casesOf, change, close, fill, keyRefusals, unite, unverify } from "./cases.ts";

const EMPTY = new Uint8Array(20);
const NOBODY = toId("acct", EMPTY);
const NO_MACHINE = toId("mach", EMPTY);
const NO_DELEGATION = toId("dlgt", EMPTY);
const LEAVE = { kind: "participant.close" } as const;

/** A machine of Mia. */
function printer(ledger: Ledger): Id<"mach"> {
  return toId("mach", made(ledger.send("Mia", machineRegistration(ledger, "Mia", "printer")), "machine"));
}

function retired(ledger: Ledger): Id<"mach"> {
  const machine = printer(ledger);
  done(ledger, "Mia", { kind: "machine.retire", machine });
  return machine;
}

function paused(ledger: Ledger): void {
  const machine = printer(ledger);
  done(ledger, "Mia", plain("suspend", machine), plain("resume", machine));
}

/** A job runs on it. */
function busy(ledger: Ledger, machine = printer(ledger)): Id<"mach"> {
  ledger.plant(machines, machine, { ...must(ledger.view.get(machines, machine), "a machine"), openJobs: 1 });
  return machine;
}

function offer(ledger: Ledger, machine: Id<"mach">, to = "Max") {
  return { kind: "machine.offer", machine, to: ledger.id(to) } as const;
}

/** A machine that Mia offers to Max. */
function offered(ledger: Ledger): Id<"mach"> {
  const machine = printer(ledger);
  done(ledger, "Mia", offer(ledger, machine));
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

function plain(what: "suspend" | "resume" | "retire" | "accept" | "rescind", machine: Id<"mach">) {
  return { kind: `machine.${what}`, machine } as const;
}

function calibrate(world: Certified, machine: Id<"mach">, until = world.after(YEAR)) {
  const { standard } = world;
  return { kind: "machine.calibrate", machine, standard, until, digest: digestOf("report") } as const;
}

function granted(ledger: Ledger): Id<"sess"> {
  return toId("sess", made(ledger.send("Mia", sessionGrant(ledger, ledger.id("Mia"), "gate")), "session"));
}

function revoke(session: Id<"sess">) {
  return { kind: "session.revoke", session } as const;
}

function delegate(ledger: Ledger, to = "Max", until = later(ledger, DAY)) {
  const scope = { ops: [520], objects: undefined, limits: [], until };
  return { kind: "delegation.offer", to: ledger.id(to), ...scope } as const;
}

/** What Max says to Mia's offer. */
function accept(ledger: Ledger) {
  const delegation = toId("dlgt", made(ledger.send("Mia", delegate(ledger)), "delegation"));
  return { kind: "delegation.accept", from: ledger.id("Mia"), delegation } as const;
}

function undelegate(ledger: Ledger) {
  return { kind: "delegation.revoke", from: ledger.id("Mia"), to: ledger.id("Max") } as const;
}

function issue(ledger: Ledger, to = "Mia") {
  const said = { subject: ledger.id(to), type: "ISO 9001", digest: digestOf("paper"), until: undefined };
  return { kind: "credential.issue", ...said } as const;
}

function takeBack(ledger: Ledger, duration?: bigint) {
  const until = duration === undefined ? undefined : later(ledger, duration);
  const receipt = ledger.send("Aud", { ...issue(ledger), until });
  return { kind: "credential.revoke", credential: toId("cred", made(receipt, "credential")) } as const;
}

function begin(options: LedgerOptions): Ledger {
  const ledger = new Ledger(options);
  done(ledger, "Reg", registration(ledger, "Nia", "Reg"));
  return ledger;
}

const EQUIPMENT = casesOf(begin, {
  "machine.register": {
    ok: (it) => printer(it),
    NOT_VERIFIED: (it) => [unverify(it, "Mia"), code(it, "Mia", register(it))],
    DUPLICATE: (it) => [printer(it), code(it, "Mia", machineRegistration(it, "Mia", "other", "printer"))],
    NOT_FOUND: (it) => code(it, "Mia", register(it, "Mia", NO_MACHINE)),
    NOT_YOURS: (it) => code(it, "Max", register(it, "Max", printer(it))),
    WRONG_STATUS: (it) => code(it, "Mia", register(it, "Mia", retired(it))),
    TOO_MANY_OPEN: (it) => [fill(it, "Mia"), code(it, "Mia", register(it))],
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
    ok: (it) => code(it, "Mia", plain("suspend", printer(it))),
    NOT_FOUND: (it) => code(it, "Mia", plain("suspend", NO_MACHINE)),
    NOT_YOURS: (it) => code(it, "Max", plain("suspend", printer(it))),
    WRONG_STATUS: (it) => code(it, "Mia", plain("suspend", retired(it))),
  },
  "machine.resume": {
    ok: (it) => paused(it),
    NOT_FOUND: (it) => code(it, "Mia", plain("resume", NO_MACHINE)),
    NOT_YOURS: (it) => code(it, "Max", plain("resume", printer(it))),
    WRONG_STATUS: (it) => code(it, "Mia", plain("resume", printer(it))),
  },
  "machine.retire": {
    ok: (it) => retired(it),
    NOT_FOUND: (it) => code(it, "Mia", plain("retire", NO_MACHINE)),
    NOT_YOURS: (it) => code(it, "Max", plain("retire", printer(it))),
    WRONG_STATUS: (it) => code(it, "Mia", plain("retire", retired(it))),
    MACHINE_BUSY: (it) => code(it, "Mia", plain("retire", busy(it))),
  },
  "machine.offer": {
    ok: (it) => offered(it),
    NOT_FOUND: (it) => code(it, "Mia", { ...offer(it, printer(it)), to: NOBODY }),
    NOT_YOURS: (it) => code(it, "Max", offer(it, printer(it))),
    WRONG_STATUS: (it) => code(it, "Mia", offer(it, offered(it))),
    SAME_PARTY: (it) => code(it, "Mia", offer(it, printer(it), "Mia")),
    MACHINE_BUSY: (it) => code(it, "Mia", offer(it, busy(it))),
  },
  "machine.accept": {
    ok: (it) => code(it, "Max", plain("accept", offered(it))),
    NOT_FOUND: (it) => code(it, "Max", plain("accept", NO_MACHINE)),
    WRONG_STATUS: (it) => code(it, "Max", plain("accept", printer(it))),
    NOT_YOURS: (it) => code(it, "Moe", plain("accept", offered(it))),
    NOT_VERIFIED: (it) => [unverify(it, "Max"), code(it, "Max", plain("accept", offered(it)))],
    MACHINE_BUSY: (it) => code(it, "Max", plain("accept", busy(it, offered(it)))),
    TOO_MANY_OPEN: (it) => [fill(it, "Max"), code(it, "Max", plain("accept", offered(it)))],
  },
  "machine.rescind": {
    ok: (it) => code(it, "Mia", plain("rescind", offered(it))),
    NOT_FOUND: (it) => code(it, "Mia", plain("rescind", NO_MACHINE)),
    WRONG_STATUS: (it) => code(it, "Mia", plain("rescind", printer(it))),
    NOT_YOURS: (it) => code(it, "Moe", plain("rescind", offered(it))),
  },
});

const CALIBRATION = casesOf((options) => new Certified(options), {
  "machine.calibrate": {
    ok: (it) => it.code("Aud", calibrate(it, printer(it.ledger))),
    NOT_ACCREDITED: (it) => it.code("Cert", calibrate(it, printer(it.ledger))),
    NOT_FOUND: (it) => it.code("Aud", calibrate(it, NO_MACHINE)),
    WRONG_STATUS: (it) => it.code("Aud", calibrate(it, retired(it.ledger))),
    NOT_INDEPENDENT: (it) => [
      unite(it.ledger, "Aud", "Mia"),
      it.code("Aud", calibrate(it, printer(it.ledger))),
    ],
    DEADLINE_PASSED: (it) => it.code("Aud", calibrate(it, printer(it.ledger), it.ledger.now)),
    DEADLINE_OUT_OF_BOUNDS: (it) => it.code("Aud", calibrate(it, printer(it.ledger), it.after(3n * YEAR))),
  },
});

const ACTING_FOR = casesOf(begin, {
  "session.grant": {
    ok: (it) => granted(it),
    TOO_MANY_OPEN: (it) => [fill(it, "Mia"), code(it, "Mia", sessionGrant(it, it.id("Mia"), "gate"))],
    CLOSED: (it) => code(it, "Nia", LEAVE, sessionGrant(it, it.id("Nia"), "gate")),
    DEADLINE_PASSED: (it) => code(it, "Mia", { ...sessionGrant(it, it.id("Mia"), "gate"), until: it.now }),
    DEADLINE_OUT_OF_BOUNDS: (it) => code(it, "Mia", sessionGrant(it, it.id("Mia"), "gate", 91n * DAY)),
    DUPLICATE: (it) => code(it, "Mia", { ...sessionGrant(it, it.id("Mia"), "gate"), ops: [520, 520] }),
    ...keyRefusals((it, key) => code(it, "Mia", { ...sessionGrant(it, it.id("Mia"), "gate"), key })),
  },
  "session.revoke": {
    ok: (it) => code(it, "Mia", revoke(granted(it))),
    NOT_FOUND: (it) => code(it, "Mia", revoke(toId("sess", EMPTY))),
    NOT_YOURS: (it) => code(it, "Max", revoke(granted(it))),
    WRONG_STATUS: (it) => {
      const op = revoke(granted(it));
      code(it, "Mia", op, op);
    },
  },
  "delegation.offer": {
    ok: (it) => code(it, "Mia", delegate(it)),
    SAME_PARTY: (it) => code(it, "Mia", delegate(it, "Mia")),
    NOT_FOUND: (it) => code(it, "Mia", { ...delegate(it), to: NOBODY }),
    CLOSED: (it) => [close(it, "Max"), code(it, "Mia", delegate(it))],
    DUPLICATE: (it) => code(it, "Mia", delegate(it), delegate(it)),
    TOO_MANY_OPEN: (it) => {
      change(it, "Mia", { delegates: Array.from({ length: 16 }, () => NOBODY) });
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
    NOT_FOUND: (it) => code(it, "Aud", { ...issue(it), subject: NOBODY }),
    CLOSED: (it) => [close(it, "Mia"), code(it, "Aud", issue(it))],
    DEADLINE_PASSED: (it) => code(it, "Aud", { ...issue(it), until: it.now }),
  },
  "credential.revoke": {
    ok: (it) => code(it, "Aud", takeBack(it)),
    NOT_FOUND: (it) => code(it, "Aud", { kind: "credential.revoke", credential: toId("cred", EMPTY) }),
    NOT_YOURS: (it) => code(it, "Cert", takeBack(it)),
    WRONG_STATUS: (it) => {
      const op = takeBack(it);
      code(it, "Aud", op, op);
    },
    DEADLINE_PASSED: (it) => {
      const op = takeBack(it, DAY);
      it.wait(2n * DAY);
      code(it, "Aud", op);
    },
  },
});

const TIMERS = casesOf(begin, {
  "session.expires": { ok: (it) => [granted(it), it.wait(2n * DAY)] },
  "delegation.expires": { ok: (it) => [accept(it), it.wait(2n * DAY)] },
});

const LATE = casesOf((options) => begin({ ...options, blockTimersMax: 0 }), {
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
  ...ACTING_FOR,
  ...TIMERS,
  ...LATE,
];
