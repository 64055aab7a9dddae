import { DAY, Duration, HOUR, type Id, must, Nanos, toId } from "@touchmark/core";
import {
  type Action,
  ARBITERS_MAX,
  arbiterRoster,
  balances,
  currencies,
  type HoldOwner,
  holds,
  SINGLETON_KEY,
  type SignedBatch,
  validators,
} from "@touchmark/engine";
import {
  activation,
  addValidatorAction,
  declareReady,
  enact,
  nextSecretOp,
  open,
  openedBy,
  proofOf,
  READY_AFTER,
  ready,
  recoveryKeyOp,
  rotate,
  signedBatch,
  validatedBy,
  validatorKey,
  vote,
} from "@touchmark/engine/testing";
import { code, later, registration } from "../modules/identity/world.ts";
import { Ledger, type LedgerOptions } from "../support/ledger.ts";
import { amount } from "../support/money.ts";
import { digestOf, keyOf } from "../support/parties.ts";
import {
  type BuiltInCode,
  type Case,
  casesOf,
  change,
  close,
  exhaustOpenObjects,
  keyRefusals,
  mergeLegalEntities,
  unverify,
} from "./cases.ts";

const NO_PROPOSAL = toId("prop", new Uint8Array(20));
const REG = "validator of Reg";
const PAUSE = { kind: "currency.pause", currency: "EUR" } as const;
const SHARE = { kind: "fundBps", bps: 200 } as const;

function set(parameter: number, value: bigint): Action {
  return { kind: "params.set", parameter, value: { kind: "duration", value: Duration.of(value) } };
}

function spend(ledger: Ledger, value: number, to = "Mia"): Action {
  return {
    kind: "fund.spend",
    currency: "EUR",
    to: ledger.id(to),
    amount: amount(value),
    digest: digestOf("reasons"),
  };
}

function grant(ledger: Ledger, name: string): Action {
  return { kind: "role.grant", participant: ledger.id(name), role: "certifier", until: undefined };
}

function license(ledger: Ledger): Action {
  const parties = { issuer: ledger.id("Iss"), attestor: ledger.id("Att") };
  return { kind: "currency.license", currency: "USD", ...parties, decimals: 2 };
}

/** Sets an account's free balance directly. */
function plantBalance(ledger: Ledger, name: string, value: number): void {
  const balance = { free: amount(value), held: amount(0), frozen: undefined };
  ledger.plant(balances, { account: ledger.id(name), currency: "EUR" }, balance);
}

function redemption(ledger: Ledger) {
  return { kind: "redemption", issuer: ledger.id("Iss"), payout: digestOf("iban") } as const;
}

function releaseOf(ledger: Ledger, owner: HoldOwner): Action {
  const hold = toId("hold", new Uint8Array(20));
  ledger.plant(holds, hold, {
    payer: ledger.id("Mia"),
    currency: "EUR",
    left: amount(1),
    owner,
    until: undefined,
  });
  return { kind: "redemption.release", hold };
}

function pause(ledger: Ledger): void {
  ledger.plant(currencies, "EUR", { ...must(ledger.view.get(currencies, "EUR"), "EUR"), paused: true });
}

function opened(ledger: Ledger, action: Action = PAUSE): Id<"prop"> {
  return openedBy(open(ledger, "Reg", action));
}

function memberVote(proposal: Id<"prop">) {
  return { kind: "proposal.memberVote", proposal, approves: false } as const;
}

/** Opens a proposal and has the other validators reject it. */
function rejected(ledger: Ledger): Id<"prop"> {
  const id = opened(ledger, SHARE);
  for (const by of ["Reg2", "Cert", "Cert2"]) vote(ledger, by, id, false);
  return id;
}

/** A time after the proposal closes. Its timer is deferred (L-11). */
function late(ledger: Ledger): Nanos {
  return later(ledger, DAY + HOUR);
}

function deposit(batch: SignedBatch) {
  return { kind: "evidence.deposit", batch } as const;
}

function submit(first: SignedBatch, second: SignedBatch) {
  return { kind: "evidence.submit", proof: { kind: "batches", first, second } } as const;
}

function unsigned(batch: SignedBatch): SignedBatch {
  return { ...batch, signature: new Uint8Array(64) };
}

/** Two conflicting batches with the same lane and sequence number. */
function conflictingBatches(ledger: Ledger, signer = REG): readonly [SignedBatch, SignedBatch] {
  return [signedBatch(ledger, signer), signedBatch(ledger, signer, { prev: digestOf("other") })];
}

const setup = (options: LedgerOptions) => new Ledger(options);
const setupWithoutTimers = (options: LedgerOptions) => new Ledger({ ...options, blockTimersMax: 0 });

/** For each refusal code, an action that is refused with it when proposed. */
const INVALID_ACTIONS: Partial<Record<BuiltInCode, (ledger: Ledger) => Action>> = {
  NOT_FOUND: () => ({ ...PAUSE, currency: "USD" }),
  WRONG_STATUS: () => ({ kind: "currency.resume", currency: "EUR" }),
  ROLE_MISSING: (it) => addValidatorAction(it, "Mia", "validator of Mia"),
  NOT_VERIFIED: (it) => {
    unverify(it, "Mia");
    return grant(it, "Mia");
  },
  NOT_INDEPENDENT: (it) => {
    mergeLegalEntities(it, "Iss", "Att");
    return license(it);
  },
  CLOSED: (it) => {
    plantBalance(it, "Fund", 10);
    close(it, "Mia");
    return spend(it, 5);
  },
  OVERFLOW: (it) => {
    plantBalance(it, "Fund", 10);
    plantBalance(it, "Mia", Number.MAX_SAFE_INTEGER);
    return spend(it, 5);
  },
  AMOUNT_ZERO: (it) => spend(it, 0),
  INSUFFICIENT_FUNDS: (it) => spend(it, 5),
  SAME_PARTY: (it) => spend(it, 5, "Fund"),
  CURRENCY_PAUSED: (it) => {
    pause(it);
    return spend(it, 5);
  },
  FROZEN: (it) => {
    const account = it.id("Fund");
    code(it, "Iss", { kind: "pay.freeze", currency: "EUR", account, order: digestOf("order") });
    return spend(it, 5);
  },
  ROLE_NOT_GRANTABLE: (it) => ({
    kind: "role.grant",
    participant: it.id("Cy"),
    role: "maker",
    until: undefined,
  }),
  ALREADY_VALIDATOR: (it) => addValidatorAction(it, "Reg2", "another key"),
  PARAMETER_OUT_OF_BOUNDS: () => ({ kind: "fundBps", bps: 2_001 }),
  PARAMETERS_CONFLICT: () => set(90, DAY),
  PARAMETER_NOT_SETTABLE: () => ({ kind: "params.set", parameter: 63, value: { kind: "number", value: 5 } }),
  VERSION_ORDER: (it) => activation(it, 8n * DAY, { version: 100 }),
  NOTICE_TOO_SHORT: (it) => activation(it, DAY),
  WAIVER_BLOCKED: (it) => {
    enact(it, { kind: "validator.remove", participant: it.id("Cert2") });
    return activation(it, DAY, { waivesDelay: true });
  },
  NOT_WITHDRAWABLE: () => ({ kind: "kind.withdraw", operation: 1000 }),
  HOLD_OWNED: (it) => releaseOf(it, { kind: "object", id: it.id("Mia") }),
  REDEMPTION_NOT_LOCKED: (it) => releaseOf(it, redemption(it)),
  LOCK_TOO_RECENT: (it) => releaseOf(it, { ...redemption(it), lock: { id: digestOf("lock"), at: it.now } }),
};

const OPENING = casesOf(setup, {
  "proposal.open": {
    ok: (it) => open(it, "Reg", PAUSE),
    NOT_A_VALIDATOR: (it) => open(it, "Mia", PAUSE),
    DUPLICATE: (it) => [open(it, "Reg", PAUSE), open(it, "Reg", PAUSE)],
    DEADLINE_PASSED: (it) => open(it, "Reg", PAUSE, it.now),
    DEADLINE_OUT_OF_BOUNDS: (it) => open(it, "Reg", PAUSE, later(it, 15n * DAY)),
    TOO_MANY_OPEN: (it) => [exhaustOpenObjects(it, "Reg"), open(it, "Reg", PAUSE)],
    ...Object.fromEntries(
      Object.entries(INVALID_ACTIONS).map(([name, payload]) => [
        name,
        (it: Ledger) => open(it, "Reg", payload(it)),
      ]),
    ),
    ...keyRefusals((it, key) => open(it, "Reg", { ...joining(it), key })),
  },
});

/** Makes Arb a registrar and returns the action that adds it as a validator. */
function joining(ledger: Ledger): Extract<Action, { kind: "validator.add" }> {
  const participant = ledger.id("Arb");
  change(ledger, "Arb", { roles: [{ role: "registrar", by: undefined, until: undefined }] });
  const key = "validator of Arb";
  return { kind: "validator.add", participant, key: keyOf(key), proof: proofOf(ledger, key, participant) };
}

/** Fills the arbiter roster with ids other than Arb's. */
function fillRoster(ledger: Ledger): void {
  const ids = Array.from({ length: ARBITERS_MAX }, (_, i) => toId("acct", new Uint8Array(20).fill(i)));
  ledger.plant(arbiterRoster, SINGLETON_KEY, ids);
}

const ROSTER = casesOf(setup, {
  "proposal.open": {
    TOO_MANY_OPEN: (it) => [
      fillRoster(it),
      open(it, "Reg", { kind: "arbiter.add", participant: it.id("Arb") }),
    ],
  },
});

const SOLE_VALIDATOR = casesOf((options) => new Ledger({ ...validatedBy("Reg"), ...options }), {
  "proposal.open": {
    LAST_VALIDATOR: (it) => open(it, "Reg", { kind: "validator.remove", participant: it.id("Reg") }),
  },
});

const VOTING = casesOf(setup, {
  "proposal.vote": {
    ok: (it) => vote(it, "Reg2", opened(it)),
    NOT_A_VALIDATOR: (it) => vote(it, "Mia", opened(it)),
    NOT_FOUND: (it) => vote(it, "Reg", NO_PROPOSAL),
    WRONG_STATUS: (it) => vote(it, "Reg", rejected(it)),
    DUPLICATE: (it) => vote(it, "Reg", opened(it)),
  },
  "proposal.memberVote": {
    ok: (it) => code(it, "Mia", memberVote(opened(it, SHARE))),
    NOT_VERIFIED: (it) => [unverify(it, "Mia"), code(it, "Mia", memberVote(opened(it, SHARE)))],
    NOT_FOUND: (it) => code(it, "Mia", memberVote(NO_PROPOSAL)),
    WRONG_STATUS: (it) => code(it, "Mia", memberVote(rejected(it))),
    NOT_VETOABLE: (it) => code(it, "Mia", memberVote(opened(it))),
    MEMBER_TOO_NEW: (it) => {
      const proposal = opened(it, SHARE);
      code(it, "Reg", registration(it, "Nia", "Reg"));
      code(it, "Nia", memberVote(proposal));
    },
    DUPLICATE: (it) => {
      const op = memberVote(opened(it, SHARE));
      code(it, "Mia", op, op);
    },
  },
});

const DEFERRED_TIMERS = casesOf(setupWithoutTimers, {
  "proposal.vote": {
    DEADLINE_PASSED: (it) => {
      const proposal = opened(it);
      const ops = [{ kind: "proposal.vote", proposal, approves: true }];
      it.sendAny({ by: "Reg2", ops, time: late(it) });
    },
  },
  "proposal.memberVote": {
    DEADLINE_PASSED: (it) => {
      const ops = [memberVote(opened(it, SHARE))];
      it.sendAny({ by: "Mia", ops, time: late(it) });
    },
  },
});

const TIMERS = casesOf(setup, {
  "proposal.closes": { ok: (it) => [opened(it), it.wait(2n * DAY)] },
  "proposal.executes": { ok: (it) => enact(it, PAUSE) },
  "validator.joiningEnds": { ok: (it) => [rotate(it, "Reg", "newer"), it.wait(2n * DAY)] },
  "evidence.depositEnds": {
    ok: (it) => [code(it, "Cy", deposit(signedBatch(it, REG))), it.wait(DAY)],
  },
});

const VALIDATORS = casesOf(setup, {
  "validator.ready": {
    ok: (it) => [rotate(it, "Reg", "newer"), it.wait(READY_AFTER), ready(it, "Reg", "newer")],
    NOT_FOUND: (it) => ready(it, "Reg", "nobody's"),
    NOT_YOURS: (it) => ready(it, "Reg2", REG),
    WRONG_STATUS: (it) => ready(it, "Reg", REG),
    NOT_YET_VALID: (it) => [rotate(it, "Reg", "newer"), ready(it, "Reg", "newer")],
  },
  "validator.setRecoveryKey": {
    ok: (it) => code(it, REG, recoveryKeyOp(it, REG, keyOf("offline"))),
    DUPLICATE: (it) =>
      code(it, REG, recoveryKeyOp(it, REG, keyOf("offline")), recoveryKeyOp(it, REG, keyOf("other"))),
    KEY_USED: (it) =>
      [REG, "validator of Cert"].map((by) => code(it, by, recoveryKeyOp(it, by, keyOf("offline")))),
    KEY_INVALID: (it) => code(it, REG, recoveryKeyOp(it, REG, new Uint8Array(32))),
    POSSESSION_UNPROVEN: (it) => code(it, REG, recoveryKeyOp(it, "Cy", keyOf("offline"))),
  },
  "validator.setNextSecret": {
    ok: (it) => code(it, REG, nextSecretOp(it, 0)),
    DUPLICATE: (it) =>
      ["Reg", "Reg2", "Cert", "Cert2", "Reg"].map((by) =>
        code(it, `validator of ${by}`, nextSecretOp(it, 0)),
      ),
  },
  "validator.setUpgradeReady": {
    ok: (it) => {
      enact(it, activation(it, 8n * DAY));
      return declareReady(it, "Reg");
    },
    NOT_FOUND: (it) => declareReady(it, "Reg"),
  },
  "validator.rotate": {
    ok: (it) => rotate(it, "Reg", "newer"),
    NOT_FOUND: (it) => rotate(it, "Reg", "newer", keyOf("nobody's")),
    NOT_YOURS: (it) => rotate(it, "Reg2", "newer", validatorKey("Reg")),
    WRONG_STATUS: (it) => [code(it, "Cy", submit(...conflictingBatches(it))), rotate(it, "Reg", "newer")],
    ALREADY_VALIDATOR: (it) => [rotate(it, "Reg", "newer"), rotate(it, "Reg", "newest")],
    STILL_WAITING: (it) => {
      const record = must(it.view.get(validators, validatorKey("Reg")), "a validator");
      it.plant(validators, validatorKey("Reg"), {
        ...record,
        rotationsRefillAt: Nanos.of(it.now + 224n * DAY),
      });
      rotate(it, "Reg", "newer");
    },
    ...keyRefusals((it, newKey) => {
      const op = { kind: "validator.rotate", key: validatorKey("Reg") } as const;
      code(it, "Reg", { ...op, newKey, proof: proofOf(it, "newer", it.id("Reg")) });
    }),
  },
});

const EVIDENCE = casesOf(setup, {
  "evidence.deposit": {
    ok: (it) => code(it, "Cy", deposit(signedBatch(it, REG))),
    NOT_FOUND: (it) => code(it, "Cy", deposit(signedBatch(it, "Cy"))),
    DUPLICATE: (it) => code(it, "Cy", submit(...conflictingBatches(it)), deposit(signedBatch(it, REG))),
    EVIDENCE_UNSIGNED: (it) => code(it, "Cy", deposit(unsigned(signedBatch(it, REG)))),
    TOO_MANY_OPEN: (it) => [exhaustOpenObjects(it, "Cy"), code(it, "Cy", deposit(signedBatch(it, REG)))],
  },
  "evidence.submit": {
    ok: (it) => code(it, "Cy", submit(...conflictingBatches(it))),
    NOT_FOUND: (it) => code(it, "Cy", submit(...conflictingBatches(it, "Cy"))),
    DUPLICATE: (it) => code(it, "Cy", submit(...conflictingBatches(it)), submit(...conflictingBatches(it))),
    EVIDENCE_INVALID: (it) => code(it, "Cy", submit(signedBatch(it, REG), signedBatch(it, REG))),
    EVIDENCE_UNSIGNED: (it) => {
      const [first, second] = conflictingBatches(it);
      code(it, "Cy", submit(first, unsigned(second)));
    },
  },
});

export const GOVERNANCE: readonly Case[] = [
  ...OPENING,
  ...ROSTER,
  ...SOLE_VALIDATOR,
  ...VOTING,
  ...DEFERRED_TIMERS,
  ...VALIDATORS,
  ...EVIDENCE,
  ...TIMERS,
];
