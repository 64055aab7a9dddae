import { DAY, Nanos, SECOND, toId } from "@touchmark/core";
import { consentDigest } from "../../src/modules/identity/affiliation.ts";
import {
  code,
  coldKey,
  done,
  later,
  newKey,
  participantOf,
  registration,
  rotation,
} from "../modules/identity/world.ts";
import { Ledger, type LedgerOptions } from "../support/ledger.ts";
import { keyOf, signerOf } from "../support/parties.ts";
import {
  type Case,
  casesOf,
  change,
  close,
  keyRefusals,
  openRegistration,
  unite,
  unverify,
} from "./cases.ts";

const NOBODY = toId("acct", new Uint8Array(20));
const LEAVE = { kind: "participant.close" } as const;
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

function affiliate(ledger: Ledger, name = "Mia", as = "Max") {
  const pair = { participant: ledger.id(name), other: ledger.id(as) };
  return { kind: "participant.affiliate", ...pair, consent: undefined } as const;
}

/** Mia asks, and Max has signed. */
function agreed(ledger: Ledger, until: Nanos = later(ledger, DAY)) {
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

/** Reg has begun to give Mia a new key, and Mia has objected. */
function contested(ledger: Ledger): Ledger {
  done(ledger, "Reg", recover(ledger));
  done(ledger, "Mia", OBJECT);
  return ledger;
}

/** Past the end of what Mia waits for, before any timer has run (L-11). */
function overdue(ledger: Ledger): Nanos {
  const { recovery } = participantOf(ledger, ledger.id("Mia"));
  return Nanos.of((recovery?.due ?? 0n) + SECOND);
}

/** With Nia, whose own registrar is Reg. */
function begin(options: LedgerOptions): Ledger {
  const ledger = new Ledger(options);
  done(ledger, "Reg", registration(ledger, "Nia", "Reg"));
  return ledger;
}

const COMING_AND_GOING = casesOf(begin, {
  "participant.register": {
    ok: (it) => code(it, "Reg", registration(it, "Pia", "Reg")),
    REGISTRATION_CLOSED: (it) => code(it, "Pia", registration(it, "Pia", undefined)),
    NOT_YOURS: (it) => [openRegistration(it), code(it, "Tim", registration(it, "Pia", undefined))],
    ROLE_MISSING: (it) => code(it, "Cy", registration(it, "Pia", "Cy")),
    NOT_VERIFIED: (it) => [unverify(it, "Reg"), code(it, "Reg", registration(it, "Pia", "Reg"))],
    ...keyRefusals((it, key) => code(it, "Reg", { ...registration(it, "Pia", "Reg"), key })),
  },
  "participant.verify": {
    ok: (it) => [unverify(it, "Mia"), code(it, "Reg", verify(it))],
    ROLE_MISSING: (it) => code(it, "Cy", verify(it)),
    NOT_VERIFIED: (it) => [unverify(it, "Reg"), code(it, "Reg", verify(it))],
    NOT_FOUND: (it) => code(it, "Reg", { ...verify(it), participant: NOBODY }),
    WRONG_STATUS: (it) => code(it, "Reg", verify(it)),
    NOT_INDEPENDENT: (it) => [unverify(it, "Mia"), unite(it, "Mia", "Reg"), code(it, "Reg", verify(it))],
  },
  "participant.close": {
    ok: (it) => code(it, "Nia", LEAVE),
    CLOSED: (it) => code(it, "Nia", LEAVE, LEAVE),
    STILL_OPEN: (it) => [change(it, "Nia", { openObjects: 1 }), code(it, "Nia", LEAVE)],
  },
});

const ROLES = casesOf(begin, {
  "participant.grant": {
    ok: (it) => code(it, "Reg", grant(it)),
    ROLE_MISSING: (it) => code(it, "Cy", grant(it, "Mia")),
    ROLE_NOT_GRANTABLE: (it) => code(it, "Reg", { ...grant(it), role: "issuer" }),
    NOT_FOUND: (it) => code(it, "Reg", { ...grant(it), participant: NOBODY }),
    NOT_INDEPENDENT: (it) => [unite(it, "Cy", "Reg"), code(it, "Reg", grant(it))],
    NOT_VERIFIED: (it) => [unverify(it, "Cy"), code(it, "Reg", grant(it))],
    DUPLICATE: (it) => code(it, "Reg", grant(it, "Mia")),
    DEADLINE_PASSED: (it) => code(it, "Reg", { ...grant(it), until: it.now }),
  },
  "participant.withdraw": {
    ok: (it) => code(it, "Reg", grant(it), withdraw(it, "Cy")),
    ROLE_MISSING: (it) => code(it, "Reg", withdraw(it, "Cy")),
    NOT_VERIFIED: (it) => [unverify(it, "Reg"), code(it, "Reg", withdraw(it))],
    ROLE_NOT_GRANTABLE: (it) => code(it, "Reg", { ...withdraw(it, "Iss"), role: "issuer" }),
    NOT_FOUND: (it) => code(it, "Reg", { ...withdraw(it), participant: NOBODY }),
    NOT_YOURS: (it) => code(it, "Reg", withdraw(it)),
  },
  "participant.affiliate": {
    ok: (it) => code(it, "Mia", agreed(it)),
    SAME_PARTY: (it) => code(it, "Mia", affiliate(it, "Mia", "Mia")),
    NOT_FOUND: (it) => code(it, "Mia", { ...affiliate(it), other: NOBODY }),
    CONSENT_UNPROVEN: (it) => code(it, "Mia", affiliate(it)),
    DEADLINE_PASSED: (it) => code(it, "Mia", agreed(it, it.now)),
    DEADLINE_OUT_OF_BOUNDS: (it) => code(it, "Mia", agreed(it, later(it, 8n * DAY))),
    NOT_VERIFIED: (it) => [change(it, "Max", { status: "SUSPENDED" }), code(it, "Mia", agreed(it))],
    ROLE_MISSING: (it) => code(it, "Cy", affiliate(it)),
    DUPLICATE: (it) => code(it, "Mia", agreed(it), agreed(it)),
    CLOSED: (it) => [close(it, "Max"), code(it, "Reg", affiliate(it))],
    TOO_MANY_OPEN: (it) => {
      change(it, "Mia", { affiliates: Array.from({ length: 16 }, () => NOBODY) });
      code(it, "Reg", affiliate(it));
    },
  },
  "participant.separate": {
    ok: (it) => [code(it, "Mia", agreed(it)), code(it, "Reg", separate(it))],
    ROLE_MISSING: (it) => code(it, "Cy", separate(it)),
    NOT_VERIFIED: (it) => [unverify(it, "Reg"), code(it, "Reg", separate(it))],
    NOT_INDEPENDENT: (it) => code(it, "Reg", separate(it, "Reg")),
    NOT_FOUND: (it) => code(it, "Reg", separate(it)),
  },
  "participant.suspend": {
    ok: (it) => code(it, "Reg", suspend(it)),
    ROLE_MISSING: (it) => code(it, "Cy", suspend(it)),
    NOT_VERIFIED: (it) => [unverify(it, "Reg"), code(it, "Reg", suspend(it))],
    NOT_FOUND: (it) => code(it, "Reg", { ...suspend(it), participant: NOBODY }),
    NOT_YOURS: (it) => code(it, "Reg2", suspend(it)),
    WRONG_STATUS: (it) => code(it, "Reg", suspend(it), suspend(it)),
    COOLDOWN: (it) => code(it, "Reg", suspend(it), reinstate(it), suspend(it)),
  },
  "participant.reinstate": {
    ok: (it) => code(it, "Reg", suspend(it), reinstate(it)),
    ROLE_MISSING: (it) => code(it, "Cy", reinstate(it)),
    NOT_VERIFIED: (it) => [unverify(it, "Reg"), code(it, "Reg", reinstate(it))],
    NOT_FOUND: (it) => code(it, "Reg", { ...reinstate(it), participant: NOBODY }),
    NOT_YOURS: (it) => code(it, "Reg2", reinstate(it)),
    WRONG_STATUS: (it) => code(it, "Reg", reinstate(it)),
  },
});

const KEYS = casesOf(begin, {
  "participant.rotate": {
    ok: (it) => code(it, "Mia", rotation(it, it.id("Mia"), "new")),
    CLOSED: (it) => code(it, "Nia", LEAVE, rotation(it, it.id("Nia"), "new")),
    ...keyRefusals((it, key) => code(it, "Mia", { ...rotation(it, it.id("Mia"), "new"), key })),
  },
  "participant.setCold": {
    ok: (it) => code(it, "Mia", coldKey(it, it.id("Mia"), "cold")),
    CLOSED: (it) => code(it, "Nia", LEAVE, coldKey(it, it.id("Nia"), "cold")),
    WRONG_STATUS: (it) =>
      code(it, "Mia", coldKey(it, it.id("Mia"), "cold"), coldKey(it, it.id("Mia"), "colder")),
    ...keyRefusals((it, key) => code(it, "Mia", { ...coldKey(it, it.id("Mia"), "cold"), key })),
  },
  "participant.recover": {
    ok: (it) => code(it, "Reg", recover(it)),
    ROLE_MISSING: (it) => code(it, "Cy", recover(it)),
    NOT_VERIFIED: (it) => [unverify(it, "Reg"), code(it, "Reg", recover(it))],
    SAME_PARTY: (it) => code(it, "Reg", recover(it, "Reg")),
    NOT_FOUND: (it) => code(it, "Reg", { ...recover(it), participant: NOBODY }),
    CLOSED: (it) => [close(it, "Mia"), code(it, "Reg", recover(it))],
    WRONG_STATUS: (it) => code(it, "Reg", recover(it), recover(it, "Mia", "newer")),
    COOLDOWN: (it) => {
      done(it, "Reg", recover(it));
      it.wait(8n * DAY);
      code(it, "Reg", recover(it, "Mia", "newer"));
    },
    ...keyRefusals((it, key) => code(it, "Reg", { ...recover(it), key })),
  },
  "participant.object": {
    ok: (it) => contested(it),
    WRONG_STATUS: (it) => code(it, "Mia", OBJECT),
    NOT_PERMITTED: (it) => {
      done(contested(it), "Reg2", second(it));
      code(it, "Mia", OBJECT);
    },
  },
  "participant.recoverSecond": {
    ok: (it) => code(contested(it), "Reg2", second(it)),
    ROLE_MISSING: (it) => code(contested(it), "Cy", second(it)),
    NOT_VERIFIED: (it) => [unverify(contested(it), "Reg2"), code(it, "Reg2", second(it))],
    SAME_PARTY: (it) => code(it, "Reg", second(it, "Reg")),
    NOT_FOUND: (it) => code(it, "Reg2", { ...second(it), participant: NOBODY }),
    WRONG_STATUS: (it) => code(it, "Reg2", second(it)),
    KEY_DIFFERS: (it) => code(contested(it), "Reg2", { ...second(it), key: keyOf("newer") }),
    NOT_INDEPENDENT: (it) => code(contested(it), "Reg", second(it)),
  },
});

const TIMERS = casesOf(begin, {
  "participant.suspensionEnds": { ok: (it) => [done(it, "Reg", suspend(it)), it.wait(31n * DAY)] },
  "participant.lameKeyEnds": {
    ok: (it) => [done(it, "Mia", rotation(it, it.id("Mia"), "new")), it.wait(4n * DAY)],
  },
  "participant.coldKeyTakesEffect": {
    ok: (it) => [done(it, "Mia", coldKey(it, it.id("Mia"), "cold")), it.wait(4n * DAY)],
  },
  "participant.recoveryDue": { ok: (it) => [done(it, "Reg", recover(it)), it.wait(8n * DAY)] },
});

const LATE = casesOf((options) => begin({ ...options, blockTimersMax: 0 }), {
  "participant.object": {
    DEADLINE_PASSED: (it) => {
      done(it, "Reg", recover(it));
      it.sendAny({ by: "Mia", ops: [OBJECT], time: overdue(it) });
    },
  },
  "participant.recoverSecond": {
    DEADLINE_PASSED: (it) => {
      contested(it).sendAny({ by: "Reg2", ops: [second(it)], time: overdue(it) });
    },
  },
});

export const PARTICIPANTS: readonly Case[] = [...COMING_AND_GOING, ...ROLES, ...KEYS, ...TIMERS, ...LATE];
