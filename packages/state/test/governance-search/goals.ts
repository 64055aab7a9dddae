/** For each kind of proposal: an action, what the documentation promises for it, and how a user sees its effect. */

import { DAY, equalBytes, HOUR, MINUTE, must } from "@touchmark/core";
import {
  type Action,
  type ActionKind,
  arbiterRoster,
  currencies,
  enabledDomains,
  followerRoster,
  hasRole,
  holds,
  includesId,
  newOperatorDigest,
  parameters,
  participants,
  pauses,
  raisedLimits,
  SINGLETON_KEY,
  versionsOf,
} from "@touchmark/engine";
import { activation, addValidatorAction, currentSet, isWithdrawn, recordOf } from "@touchmark/engine/testing";
import { vi } from "vitest";
import { OPTIONAL_DOMAIN_NAMES } from "../../src/ledger/optional-domains.ts";
import { PARAMETERS } from "../../src/records/all.ts";
import { recalls } from "../../src/records/recalls.ts";
import { idIn, quantity } from "../modules/certification/world.ts";
import { later, newKey, sendOk } from "../modules/identity/world.ts";
import { memberAdditionOf } from "../support/channel-genesis.ts";
import type { Ledger } from "../support/ledger.ts";
import { amount, free } from "../support/money.ts";
import { digestOf, keyOf, signerOf } from "../support/parties.ts";

export interface Goal {
  readonly action: Action;
  /** Another action on the same subject, which no honest validator wants. */
  readonly rival?: Action;
  hasHappened(): boolean;
}

/** `enact` passes a proposal without opposition, to prepare the ledger. */
type Prepare = (ledger: Ledger, enact: (action: Action) => void) => Goal;

/** More than `share` of the validators must approve. The delay has its default value. */
type Terms = readonly [share: number, delay: bigint, prepare: Prepare];

export const TWO_THIRDS = 2 / 3;
const HALF = 1 / 2;
const WEEK = 7n * DAY;
export const NEWCOMER = "Nova";
export const NEW_NODE = `validator of ${NEWCOMER}`;
/** A registrar that is Byzantine in every run. */
export const ATTACKER = "Reg";
const TRANSFER = 520;
const ONE_EUR = { currency: "EUR", amount: amount(100) } as const;
const PAUSE = { kind: "currency.pause", currency: "EUR" } as const;

function account(ledger: Ledger, name: string) {
  return must(ledger.view.get(participants, ledger.id(name)), name);
}

function joining(ledger: Ledger, action: Action): Goal {
  return { action, hasHappened: () => includesId(currentSet(ledger), keyOf(NEW_NODE)) };
}

function removal(kind: "validator.remove" | "member.remove"): Prepare {
  return (it) => {
    const participant = it.id(ATTACKER);
    const isAttacker = (key: Uint8Array) =>
      equalBytes(must(recordOf(it, key), "a validator").participant, participant);
    return { action: { kind, participant }, hasHappened: () => !currentSet(it).some(isAttacker) };
  };
}

function operatorAddition({ chain }: Ledger, name: string): Action {
  const node = `validator of ${name}`;
  const operator = {
    key: keyOf(name),
    legalDigest: digestOf("new entity"),
    name,
    country: "DE",
    validatorKey: keyOf(node),
  };
  const sign = (by: string) => signerOf(by).sign(newOperatorDigest(chain, operator));
  return { kind: "operator.add", operator, proof: sign(name), validatorProof: sign(node) };
}

function following(ledger: Ledger, name: string): Action {
  return { kind: "follower.add", participant: ledger.id(name), key: keyOf("follower") };
}

function openRecall(ledger: Ledger) {
  const op = {
    kind: "lot.register",
    class: "PA12",
    unit: "mg",
    quantity: quantity(1),
    producedAt: ledger.now,
    digest: digestOf("analysis"),
  };
  const id = idIn(ledger.sendAny({ by: "Sue", ops: [op] }), "lot.registered", "lot", "lot");
  const source = { kind: "lot", id } as const;
  const receipt = ledger.send("Sue", {
    kind: "recall.open",
    source,
    reason: "May crack",
    notice: undefined,
    certificates: [],
  });
  const recall = idIn(receipt, "recall.opened", "rcll", "recall");
  return { recall, hasHappened: () => ledger.view.get(recalls, recall)?.status !== "OPEN" };
}

function withParkedHold(action: Action): Prepare {
  return (it) => {
    const before = free(it, "Mia");
    sendOk(it, "Mia", {
      kind: "pay.hold",
      ...ONE_EUR,
      releaser: it.id("Mia"),
      payee: it.id("Cy"),
      until: later(it, MINUTE),
    });
    const timer = vi.spyOn(it.registry.timer("pay.holdExpires"), "run").mockImplementation(() => {
      throw new Error("a planted bug");
    });
    it.wait(HOUR);
    timer.mockRestore();
    return { action, hasHappened: () => free(it, "Mia") === before };
  };
}

function withRival<T>(actionOf: (value: T) => Action, wanted: T, other: T, read: () => unknown): Goal {
  return { action: actionOf(wanted), rival: actionOf(other), hasHappened: () => read() === wanted };
}

function scheduling(ledger: Ledger, actionOf: (timing: ReturnType<typeof activation>) => Action): Goal {
  const wanted = activation(ledger, 30n * DAY);
  return {
    action: actionOf(wanted),
    rival: actionOf(activation(ledger, 300n * DAY)),
    hasHappened: () => versionsOf(ledger.view).scheduled?.time === wanted.time,
  };
}

function isArbiter(ledger: Ledger): boolean {
  return includesId(ledger.view.get(arbiterRoster, SINGLETON_KEY) ?? [], ledger.id("Arb"));
}

export const GOALS: Readonly<Record<ActionKind, Terms>> = {
  "validator.add": [
    TWO_THIRDS,
    0n,
    (it, enact) => {
      enact({ kind: "role.grant", participant: it.id("Cy"), role: "certifier", until: undefined });
      return {
        ...joining(it, addValidatorAction(it, "Cy", NEW_NODE)),
        rival: addValidatorAction(it, "Cy", "other node"),
      };
    },
  ],
  "operator.add": [
    TWO_THIRDS,
    0n,
    (it) => ({ ...joining(it, operatorAddition(it, NEWCOMER)), rival: operatorAddition(it, "Nils") }),
  ],
  "member.add": [
    TWO_THIRDS,
    0n,
    (it) => ({
      ...joining(it, memberAdditionOf(NEWCOMER)),
      rival: memberAdditionOf(NEWCOMER, {}, "other node"),
    }),
  ],
  "validator.remove": [TWO_THIRDS, 0n, removal("validator.remove")],
  "member.remove": [TWO_THIRDS, 0n, removal("member.remove")],
  "follower.add": [
    TWO_THIRDS,
    0n,
    (it) =>
      withRival(
        (name) => following(it, name),
        "Cy",
        ATTACKER,
        () => {
          const entry = it.view.get(followerRoster, SINGLETON_KEY)?.[0];
          return entry && it.view.get(participants, entry.participant)?.name;
        },
      ),
  ],
  "follower.remove": [
    HALF,
    0n,
    (it, enact) => {
      enact(following(it, ATTACKER));
      return {
        action: { kind: "follower.remove", key: keyOf("follower") },
        hasHappened: () => it.view.get(followerRoster, SINGLETON_KEY) === undefined,
      };
    },
  ],
  "params.set": [
    TWO_THIRDS,
    WEEK,
    (it) => {
      const parameter = PARAMETERS.quotaOps.number;
      return withRival(
        (value) => ({ kind: "params.set", parameter, value: { kind: "number", value } }),
        30_000,
        100,
        () => it.view.get(parameters, parameter)?.value,
      );
    },
  ],
  "domain.enable": [
    TWO_THIRDS,
    WEEK,
    (it) => {
      const domain = must(OPTIONAL_DOMAIN_NAMES[0], "an optional domain");
      const enabled = () => it.view.get(enabledDomains, SINGLETON_KEY) ?? [];
      it.plant(
        enabledDomains,
        SINGLETON_KEY,
        enabled().filter((name) => name !== domain),
      );
      return {
        action: { kind: "domain.enable", domain },
        hasHappened: () => enabled().includes(domain),
      };
    },
  ],
  "limits.set": [
    TWO_THIRDS,
    DAY,
    (it) => {
      const fields = { participant: it.id(ATTACKER), dailyBudgetMiB: 0, stateQuotaMiB: 0, openObjectsMax: 0 };
      return withRival(
        (quotaOps) => ({ kind: "limits.set", ...fields, quotaOps }),
        30_000,
        900_000,
        () => it.view.get(raisedLimits, fields.participant)?.quotaOps,
      );
    },
  ],
  "role.grant": [
    HALF,
    DAY,
    (it) => {
      const action = {
        kind: "role.grant",
        participant: it.id("Cy"),
        role: "issuer",
        until: undefined,
      } as const;
      return {
        action,
        rival: { ...action, until: later(it, WEEK) },
        hasHappened: () => hasRole(account(it, "Cy"), "issuer", it.now),
      };
    },
  ],
  "role.withdraw": [
    HALF,
    DAY,
    (it) => ({
      action: { kind: "role.withdraw", participant: it.id(ATTACKER), role: "registrar" },
      hasHappened: () => !hasRole(account(it, ATTACKER), "registrar", it.now),
    }),
  ],
  "currency.license": [
    HALF,
    DAY,
    (it) => {
      const fields = { currency: "CHF", issuer: it.id("Iss"), attestor: it.id("Att") };
      return withRival(
        (decimals) => ({ kind: "currency.license", ...fields, decimals }),
        2,
        0,
        () => it.view.get(currencies, "CHF")?.decimals,
      );
    },
  ],
  "currency.pause": [
    HALF,
    DAY,
    (it) => ({ action: PAUSE, hasHappened: () => it.view.get(currencies, "EUR")?.paused === true }),
  ],
  "currency.resume": [
    HALF,
    DAY,
    (it, enact) => {
      enact(PAUSE);
      return {
        action: { ...PAUSE, kind: "currency.resume" },
        hasHappened: () => it.view.get(currencies, "EUR")?.paused === false,
      };
    },
  ],
  "redemption.release": [
    HALF,
    DAY,
    (it) => {
      const before = free(it, "Mia");
      sendOk(it, "Mia", { kind: "pay.redeem", ...ONE_EUR, payout: digestOf("iban") });
      const [hold] = must(it.store.all(holds)[0], "the redemption");
      sendOk(it, "Iss", { kind: "currency.lock", hold, lock: digestOf("lock") });
      it.wait(WEEK);
      return { action: { kind: "redemption.release", hold }, hasHappened: () => free(it, "Mia") === before };
    },
  ],
  "participant.suspend": [
    HALF,
    0n,
    (it) => ({
      action: { kind: "participant.suspend", participant: it.id(ATTACKER) },
      hasHappened: () => account(it, ATTACKER).status === "SUSPENDED",
    }),
  ],
  "participant.reinstate": [
    HALF,
    0n,
    (it, enact) => {
      const participant = it.id("Cy");
      enact({ kind: "participant.suspend", participant });
      return {
        action: { kind: "participant.reinstate", participant },
        hasHappened: () => account(it, "Cy").status === "VERIFIED",
      };
    },
  ],
  "recovery.stop": [
    HALF,
    0n,
    (it) => {
      const participant = it.id("Cy");
      sendOk(it, ATTACKER, { kind: "participant.recover", participant, ...newKey(it, participant, "thief") });
      return {
        action: { kind: "recovery.stop", participant },
        hasHappened: () => account(it, "Cy").recovery === undefined,
      };
    },
  ],
  "recall.withdraw": [
    HALF,
    0n,
    (it) => {
      const { recall, hasHappened } = openRecall(it);
      return { action: { kind: "recall.withdraw", recall }, hasHappened };
    },
  ],
  "recall.withdrawAll": [
    HALF,
    0n,
    (it) => ({
      action: { kind: "recall.withdrawAll", participant: it.id("Sue") },
      hasHappened: openRecall(it).hasHappened,
    }),
  ],
  "version.activate": [TWO_THIRDS, 0n, (it) => scheduling(it, (action) => action)],
  "module.activate": [
    TWO_THIRDS,
    0n,
    (it) => {
      const module = { name: "notes", version: "1.0.0", digest: digestOf("code") };
      return scheduling(it, ({ time, waivesDelay }) => ({
        kind: "module.activate",
        module,
        time,
        waivesDelay,
      }));
    },
  ],
  "upgrade.cancel": [
    TWO_THIRDS,
    0n,
    (it, enact) => {
      enact(activation(it, 100n * DAY));
      return {
        action: { kind: "upgrade.cancel" },
        rival: activation(it, 30n * DAY),
        hasHappened: () => versionsOf(it.view).scheduled === undefined,
      };
    },
  ],
  "kind.withdraw": [
    TWO_THIRDS,
    0n,
    (it) => ({
      action: { kind: "kind.withdraw", operation: TRANSFER },
      hasHappened: () => isWithdrawn(it.view, TRANSFER),
    }),
  ],
  "kind.restore": [
    TWO_THIRDS,
    0n,
    (it, enact) => {
      enact({ kind: "kind.withdraw", operation: TRANSFER });
      return {
        action: { kind: "kind.restore", operation: TRANSFER },
        hasHappened: () => !isWithdrawn(it.view, TRANSFER),
      };
    },
  ],
  "fund.spend": [
    HALF,
    3n * DAY,
    (it) => {
      const fields = { to: it.id("Cy"), currency: "EUR", digest: digestOf("reasons") };
      return withRival(
        (value) => ({ kind: "fund.spend", ...fields, amount: amount(value) }),
        10,
        99,
        () => free(it, "Cy"),
      );
    },
  ],
  fundBps: [
    HALF,
    3n * DAY,
    (it) =>
      withRival(
        (bps) => ({ kind: "fundBps", bps }),
        200,
        0,
        () => it.view.get(parameters, PARAMETERS.fundBps.number)?.value,
      ),
  ],
  "arbiter.add": [
    HALF,
    3n * DAY,
    (it, enact) => {
      const participant = it.id("Arb");
      enact({ kind: "arbiter.remove", participant });
      return { action: { kind: "arbiter.add", participant }, hasHappened: () => isArbiter(it) };
    },
  ],
  "arbiter.remove": [
    HALF,
    3n * DAY,
    (it) => ({
      action: { kind: "arbiter.remove", participant: it.id("Arb") },
      hasHappened: () => !isArbiter(it),
    }),
  ],
  "timer.retry": [HALF, 0n, withParkedHold({ kind: "timer.retry" })],
  "timer.refund": [TWO_THIRDS, 0n, withParkedHold({ kind: "timer.refund", parked: 1 })],
  "timer.pause": [
    TWO_THIRDS,
    0n,
    (it) =>
      withRival(
        (duration) => ({ kind: "timer.pause", duration }),
        DAY,
        MINUTE,
        () => it.view.get(pauses, "business")?.total,
      ),
  ],
};
