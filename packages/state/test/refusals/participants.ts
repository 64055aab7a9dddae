import { DAY, Nanos, SECOND, toId } from "@touchmark/core";
import { admissionUsage, consentDigest } from "@touchmark/engine";
import {
  admission,
  code,
  later,
  newCode,
  newKey,
  participantOf,
  recoveryKey,
  registration,
  rotation,
  sendOk,
} from "../modules/identity/world.ts";
import { Ledger, type LedgerOptions } from "../support/ledger.ts";
import { keyOf, signerOf } from "../support/parties.ts";
import {
  type Case,
  casesOf,
  change,
  close,
  keyRefusals,
  mergeLegalEntities,
  openRegistration,
  unverify,
} from "./cases.ts";

const UNKNOWN_ACCOUNT = toId("acct", new Uint8Array(20));
const CLOSE = { kind: "participant.close" } as const;
const OBJECT = { kind: "participant.object", to: "recovery" } as const;

function verify(ledger: Ledger, name = "Mia") {
  return { kind: "participant.verify", participant: ledger.id(name) } as const;
}

function grant(ledger: Ledger, name = "Cy") {
  return {
    kind: "participant.grant",
    participant: ledger.id(name),
    role: "maker",
    until: undefined,
  } as const;
}

function withdraw(ledger: Ledger, name = "Mia") {
  return { kind: "participant.withdraw", participant: ledger.id(name), role: "maker" } as const;
}

function affiliate(ledger: Ledger, name = "Mia", other = "Max") {
  const pair = { participant: ledger.id(name), other: ledger.id(other) };
  return { kind: "participant.affiliate", ...pair, consent: undefined } as const;
}

/** An affiliation requested by Mia with Max's signed consent. */
function affiliateWithConsent(ledger: Ledger, until: Nanos = later(ledger, DAY)) {
  const pair = affiliate(ledger);
  const signature = signerOf("Max").sign(consentDigest(ledger.chain, pair.participant, pair.other, until));
  return { ...pair, consent: { until, signature } } as const;
}

function separate(ledger: Ledger, name = "Mia", from = "Max") {
  return { kind: "participant.separate", participant: ledger.id(name), other: ledger.id(from) } as const;
}

function suspend(ledger: Ledger, name = "Nia") {
  return { kind: "participant.suspend", participant: ledger.id(name) } as const;
}

function reinstate(ledger: Ledger, name = "Nia") {
  return { kind: "participant.reinstate", participant: ledger.id(name) } as const;
}

function recover(ledger: Ledger, name = "Mia", key = "new") {
  const participant = ledger.id(name);
  return { kind: "participant.recover", participant, ...newKey(ledger, participant, key) } as const;
}

function second(ledger: Ledger, name = "Mia") {
  return { kind: "participant.recoverSecond", participant: ledger.id(name), key: keyOf("new") } as const;
}

/** Reg starts a recovery of Mia's account. */
function recovering(ledger: Ledger): Ledger {
  sendOk(ledger, "Reg", recover(ledger));
  return ledger;
}

/** A time after the deadline of Mia's recovery. Its timer is deferred (L-11). */
function overdue(ledger: Ledger): Nanos {
  const { recovery } = participantOf(ledger, ledger.id("Mia"));
  return Nanos.of((recovery?.due ?? 0n) + SECOND);
}

/** A ledger in which Reg has registered Nia. */
function setup(options: LedgerOptions): Ledger {
  const ledger = new Ledger(options);
  sendOk(ledger, "Reg", registration(ledger, "Nia", "Reg"));
  return ledger;
}

const LIFECYCLE = casesOf(setup, {
  "participant.register": {
    ok: (it) => code(it, "Reg", registration(it, "Pia", "Reg")),
    REGISTRATION_CLOSED: (it) => code(it, "Pia", registration(it, "Pia", undefined)),
    NOT_YOURS: (it) => [openRegistration(it), code(it, "Tim", registration(it, "Pia", undefined))],
    ROLE_MISSING: (it) => code(it, "Cy", registration(it, "Pia", "Cy")),
    NOT_VERIFIED: (it) => [unverify(it, "Reg"), code(it, "Reg", registration(it, "Pia", "Reg"))],
    ...keyRefusals((it, key) => code(it, "Reg", { ...registration(it, "Pia", "Reg"), key })),
  },
  "participant.admit": {
    ok: (it) => code(it, "Reg", admission(it, "Pia")),
    ROLE_MISSING: (it) => code(it, "Cy", admission(it, "Pia")),
    NOT_VERIFIED: (it) => [unverify(it, "Reg"), code(it, "Reg", admission(it, "Pia"))],
    ADMISSION_LIMIT: (it) => [
      it.plant(admissionUsage, it.id("Reg"), { level: DAY, at: it.now, rate: 100 }),
      code(it, "Reg", admission(it, "Pia")),
    ],
    ...keyRefusals((it, key) => code(it, "Reg", { ...admission(it, "Pia"), key })),
  },
  "participant.verify": {
    ok: (it) => [unverify(it, "Mia"), code(it, "Reg", verify(it))],
    ROLE_MISSING: (it) => code(it, "Cy", verify(it)),
    NOT_VERIFIED: (it) => [unverify(it, "Reg"), code(it, "Reg", verify(it))],
    NOT_FOUND: (it) => code(it, "Reg", { ...verify(it), participant: UNKNOWN_ACCOUNT }),
    WRONG_STATUS: (it) => code(it, "Reg", verify(it)),
    NOT_INDEPENDENT: (it) => [
      unverify(it, "Mia"),
      mergeLegalEntities(it, "Mia", "Reg"),
      code(it, "Reg", verify(it)),
    ],
  },
  "participant.close": {
    ok: (it) => code(it, "Nia", CLOSE),
    CLOSED: (it) => code(it, "Nia", CLOSE, CLOSE),
    STILL_OPEN: (it) => [change(it, "Nia", { openObjects: 1 }), code(it, "Nia", CLOSE)],
  },
});

const ROLES = casesOf(setup, {
  "participant.grant": {
    ok: (it) => code(it, "Reg", grant(it)),
    ROLE_MISSING: (it) => code(it, "Cy", grant(it, "Mia")),
    ROLE_NOT_GRANTABLE: (it) => code(it, "Reg", { ...grant(it), role: "issuer" }),
    NOT_FOUND: (it) => code(it, "Reg", { ...grant(it), participant: UNKNOWN_ACCOUNT }),
    NOT_INDEPENDENT: (it) => [mergeLegalEntities(it, "Cy", "Reg"), code(it, "Reg", grant(it))],
    NOT_VERIFIED: (it) => [unverify(it, "Cy"), code(it, "Reg", grant(it))],
    DUPLICATE: (it) => code(it, "Reg", grant(it, "Mia")),
    DEADLINE_PASSED: (it) => code(it, "Reg", { ...grant(it), until: it.now }),
  },
  "participant.withdraw": {
    ok: (it) => code(it, "Reg", grant(it), withdraw(it, "Cy")),
    ROLE_MISSING: (it) => code(it, "Reg", withdraw(it, "Cy")),
    NOT_VERIFIED: (it) => [unverify(it, "Reg"), code(it, "Reg", withdraw(it))],
    ROLE_NOT_GRANTABLE: (it) => code(it, "Reg", { ...withdraw(it, "Iss"), role: "issuer" }),
    NOT_FOUND: (it) => code(it, "Reg", { ...withdraw(it), participant: UNKNOWN_ACCOUNT }),
    NOT_YOURS: (it) => code(it, "Reg", withdraw(it)),
  },
  "participant.affiliate": {
    ok: (it) => code(it, "Mia", affiliateWithConsent(it)),
    SAME_PARTY: (it) => code(it, "Mia", affiliate(it, "Mia", "Mia")),
    NOT_FOUND: (it) => code(it, "Mia", { ...affiliate(it), other: UNKNOWN_ACCOUNT }),
    CONSENT_UNPROVEN: (it) => code(it, "Mia", affiliate(it)),
    DEADLINE_PASSED: (it) => code(it, "Mia", affiliateWithConsent(it, it.now)),
    DEADLINE_OUT_OF_BOUNDS: (it) => code(it, "Mia", affiliateWithConsent(it, later(it, 8n * DAY))),
    NOT_VERIFIED: (it) => [
      change(it, "Max", { status: "SUSPENDED" }),
      code(it, "Mia", affiliateWithConsent(it)),
    ],
    ROLE_MISSING: (it) => code(it, "Cy", affiliate(it)),
    DUPLICATE: (it) => code(it, "Mia", affiliateWithConsent(it), affiliateWithConsent(it)),
    CLOSED: (it) => [close(it, "Max"), code(it, "Reg", affiliate(it))],
    TOO_MANY_OPEN: (it) => {
      change(it, "Mia", { affiliates: Array.from({ length: 16 }, () => UNKNOWN_ACCOUNT) });
      code(it, "Reg", affiliate(it));
    },
  },
  "participant.separate": {
    ok: (it) => [code(it, "Mia", affiliateWithConsent(it)), code(it, "Reg", separate(it))],
    ROLE_MISSING: (it) => code(it, "Cy", separate(it)),
    NOT_VERIFIED: (it) => [unverify(it, "Reg"), code(it, "Reg", separate(it))],
    NOT_INDEPENDENT: (it) => code(it, "Reg", separate(it, "Reg")),
    NOT_FOUND: (it) => code(it, "Reg", separate(it)),
  },
  "participant.suspend": {
    ok: (it) => code(it, "Reg", suspend(it)),
    ROLE_MISSING: (it) => code(it, "Cy", suspend(it)),
    NOT_VERIFIED: (it) => [unverify(it, "Reg"), code(it, "Reg", suspend(it))],
    NOT_FOUND: (it) => code(it, "Reg", { ...suspend(it), participant: UNKNOWN_ACCOUNT }),
    NOT_YOURS: (it) => code(it, "Reg2", suspend(it)),
    WRONG_STATUS: (it) => code(it, "Reg", suspend(it), suspend(it)),
    COOLDOWN: (it) => code(it, "Reg", suspend(it), reinstate(it), suspend(it)),
  },
  "participant.reinstate": {
    ok: (it) => code(it, "Reg", suspend(it), reinstate(it)),
    ROLE_MISSING: (it) => code(it, "Cy", reinstate(it)),
    NOT_VERIFIED: (it) => [unverify(it, "Reg"), code(it, "Reg", reinstate(it))],
    NOT_FOUND: (it) => code(it, "Reg", { ...reinstate(it), participant: UNKNOWN_ACCOUNT }),
    NOT_YOURS: (it) => code(it, "Reg2", reinstate(it)),
    WRONG_STATUS: (it) => code(it, "Reg", reinstate(it)),
  },
});

const KEYS = casesOf(setup, {
  "participant.rotate": {
    ok: (it) => code(it, "Mia", rotation(it, it.id("Mia"), "new")),
    CLOSED: (it) => code(it, "Nia", CLOSE, rotation(it, it.id("Nia"), "new")),
    ...keyRefusals((it, key) => code(it, "Mia", { ...rotation(it, it.id("Mia"), "new"), key })),
  },
  "participant.setRecoveryKey": {
    ok: (it) => code(it, "Mia", recoveryKey(it, it.id("Mia"), "recovery key")),
    CLOSED: (it) => code(it, "Nia", CLOSE, recoveryKey(it, it.id("Nia"), "recovery key")),
    WRONG_STATUS: (it) =>
      code(
        it,
        "Mia",
        recoveryKey(it, it.id("Mia"), "recovery key"),
        recoveryKey(it, it.id("Mia"), "recovery key 2"),
      ),
    ...keyRefusals((it, key) => code(it, "Mia", { ...recoveryKey(it, it.id("Mia"), "recovery key"), key })),
  },
  "participant.setRecoveryCode": {
    ok: (it) => [sendOk(it, "Reg", admission(it, "Nova")), code(it, "Nova", newCode())],
    WRONG_STATUS: (it) => code(it, "Mia", newCode()),
  },
  "participant.recover": {
    ok: (it) => code(it, "Reg", recover(it)),
    ROLE_MISSING: (it) => code(it, "Cy", recover(it)),
    RECOVERY_UNPROVEN: (it) => [
      sendOk(it, "Reg", admission(it, "Nova")),
      code(it, "Reg", recover(it, "Nova")),
    ],
    NOT_VERIFIED: (it) => [unverify(it, "Reg"), code(it, "Reg", recover(it))],
    SAME_PARTY: (it) => code(it, "Reg", recover(it, "Reg")),
    NOT_FOUND: (it) => code(it, "Reg", { ...recover(it), participant: UNKNOWN_ACCOUNT }),
    CLOSED: (it) => [close(it, "Mia"), code(it, "Reg", recover(it))],
    WRONG_STATUS: (it) => code(it, "Reg", recover(it), recover(it, "Mia", "newer")),
    COOLDOWN: (it) => {
      sendOk(it, "Reg", recover(it));
      it.wait(31n * DAY);
      code(it, "Reg", recover(it, "Mia", "newer"));
    },
    ...keyRefusals((it, key) => code(it, "Reg", { ...recover(it), key })),
  },
  "participant.object": {
    ok: (it) => code(recovering(it), "Mia", OBJECT),
    WRONG_STATUS: (it) => code(it, "Mia", OBJECT),
  },
  "participant.recoverSecond": {
    ok: (it) => code(recovering(it), "Reg2", second(it)),
    ROLE_MISSING: (it) => code(recovering(it), "Cy", second(it)),
    NOT_VERIFIED: (it) => [unverify(recovering(it), "Reg2"), code(it, "Reg2", second(it))],
    SAME_PARTY: (it) => code(it, "Reg", second(it, "Reg")),
    NOT_FOUND: (it) => code(it, "Reg2", { ...second(it), participant: UNKNOWN_ACCOUNT }),
    WRONG_STATUS: (it) => code(it, "Reg2", second(it)),
    KEY_MISMATCH: (it) => code(recovering(it), "Reg2", { ...second(it), key: keyOf("newer") }),
    NOT_INDEPENDENT: (it) => code(recovering(it), "Reg", second(it)),
  },
});

const TIMERS = casesOf(setup, {
  "participant.suspensionEnds": { ok: (it) => [sendOk(it, "Reg", suspend(it)), it.wait(31n * DAY)] },
  "participant.previousKeyExpires": {
    ok: (it) => [sendOk(it, "Mia", rotation(it, it.id("Mia"), "new")), it.wait(4n * DAY)],
  },
  "participant.recoveryKeyActivates": {
    ok: (it) => [sendOk(it, "Mia", recoveryKey(it, it.id("Mia"), "recovery key")), it.wait(4n * DAY)],
  },
  "participant.recoveryDue": { ok: (it) => [sendOk(recovering(it), "Reg2", second(it)), it.wait(8n * DAY)] },
});

const DEFERRED_TIMERS = casesOf((options) => setup({ ...options, blockTimersMax: 0 }), {
  "participant.object": {
    DEADLINE_PASSED: (it) => {
      sendOk(it, "Reg", recover(it));
      it.sendAny({ by: "Mia", ops: [OBJECT], time: overdue(it) });
    },
  },
  "participant.recoverSecond": {
    DEADLINE_PASSED: (it) => {
      recovering(it).sendAny({ by: "Reg2", ops: [second(it)], time: overdue(it) });
    },
  },
});

export const PARTICIPANTS: readonly Case[] = [...LIFECYCLE, ...ROLES, ...KEYS, ...TIMERS, ...DEFERRED_TIMERS];
