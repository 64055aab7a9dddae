import { Amount, addNanos, DAY, Duration, equalBytes, type Id, toDigest } from "@touchmark/core";
import {
  type Action,
  type ActionKind,
  arbiterRoster,
  balances,
  chainSpace,
  currencies,
  followerRoster,
  hasRole,
  holds,
  newOperatorDigest,
  type Participant,
  participants,
  ROLES,
  type Role,
  readMembers,
  SINGLETON_KEY,
  type StoredParameter,
  versionsOf,
  withdrawn,
} from "@touchmark/engine";
import type { ValidatorMember } from "@touchmark/engine/testing";
import { registry } from "../../../src/ledger/ledger.ts";
import { PARAMETER_NAMES, parameterOf } from "../../../src/records/all.ts";
import { drawMemberAddition, drawMemberRemoval } from "../../modules/channels/walk-actions.ts";
import { signerOfKey } from "../keys.ts";
import type { World } from "../world.ts";
import { pickRecall } from "./recalls.ts";

/** All validators, including those that are still joining. */
export function members(world: World): readonly ValidatorMember[] {
  return readMembers(world.store.view);
}

/** Roles that only a proposal can grant. */
const VOTED_ROLES: readonly Role[] = [
  "registrar",
  "certifier",
  "standards",
  "arbiter",
  "issuer",
  "sealIssuer",
  "sealVerifier",
  "attestor",
];

function parameterChange(world: World): Action {
  const name = world.pick(PARAMETER_NAMES);
  const { number, unit, defaultValue, min, max } = parameterOf(name);
  // Favour the default, because extreme values can stall the rest of the walk.
  const [low, high] = [BigInt(min), BigInt(max)];
  const middle = (low + BigInt(defaultValue)) / 2n;
  const drawn = world.pick([
    BigInt(defaultValue),
    BigInt(defaultValue),
    middle,
    low,
    world.chance(0.2) ? high + 1n : high,
  ]);
  const value: StoredParameter =
    unit === "duration"
      ? { kind: "duration", value: Duration.of(drawn) }
      : { kind: "number", value: Number(drawn) };
  return {
    kind: "params.set",
    parameter: number,
    value: isSafe(value) ? value : { kind: "number", value: 0 },
  };
}

function isSafe({ value }: StoredParameter): boolean {
  return typeof value === "bigint" || Number.isSafeInteger(value);
}

function operationNumber(world: World): number {
  const withdrawnOps = world.find(withdrawn, SINGLETON_KEY) ?? [];
  return world.pick([...registry.operations.map((it) => it.number), ...withdrawnOps]);
}

function arbiter(world: World, isOnRoster: boolean): Id<"acct"> {
  const roster = world.find(arbiterRoster, SINGLETON_KEY) ?? [];
  const isListed = (id: Id<"acct">) => roster.some((it) => equalBytes(it, id));
  const found = world.pickLikely(participants, (it, id) =>
    isOnRoster ? isListed(id) : hasRole(it, "arbiter", world.now) && !isListed(id),
  );
  return found === undefined ? world.withRole("arbiter") : found[0];
}

/**
 * Picks a validator candidate: a suspended validator, or a registrar or certifier that is not a validator
 * yet.
 */
function candidate(world: World): Id<"acct"> {
  const current = members(world);
  const suspended = current.filter((it) => it.suspendedAt !== undefined).map((it) => it.participant);
  if (suspended.length > 0 && world.chance(0.5)) return world.pick(suspended);
  const mayValidate = world.pickLikely(
    participants,
    (it, id) =>
      it.status === "VERIFIED" &&
      (hasRole(it, "registrar", world.now) || hasRole(it, "certifier", world.now)) &&
      !current.some((member) => equalBytes(member.participant, id)),
  );
  return mayValidate === undefined ? world.anyParticipant() : mayValidate[0];
}

/** G-7: usually a new organisation, and otherwise one that has an account. */
function operatorAddition(world: World): Action {
  const known = world.chance(0.3) ? world.participant(world.anyParticipant()) : undefined;
  const [account, validator] = [
    known === undefined ? world.newKey() : signerOfKey(known.key),
    world.newKey(),
  ];
  const operator = {
    key: account.publicKey,
    legalDigest: known?.legalDigest ?? world.digest(),
    name: known?.name ?? `Operator ${world.prng.below(20)}`,
    country: known?.country ?? "DE",
    validatorKey: validator.publicKey,
  };
  const digest = newOperatorDigest(world.chain, operator);
  return {
    kind: "operator.add",
    operator,
    proof: account.sign(digest),
    validatorProof: validator.sign(digest),
  };
}

function roleWithdrawal(world: World): Action {
  const participant = world.anyParticipant();
  const own = world.participant(participant).roles.map((it) => it.role);
  // Usually pick a role that the participant has.
  const role = own.length > 0 && world.chance(0.8) ? world.pick(own) : world.pick(ROLES);
  return { kind: "role.withdraw", participant, role };
}

/** Returns the key of `found`. Without one, usually returns undefined and sometimes `fallback()`. */
function keyOrFallback<T>(
  world: World,
  found: readonly [T, unknown] | undefined,
  fallback: () => T,
): T | undefined {
  if (found !== undefined) return found[0];
  return world.chance(0.05) ? fallback() : undefined;
}

type DrawAction = (world: World) => Action | undefined;

function currencyAction(kind: "currency.pause" | "currency.resume", isPaused: boolean): DrawAction {
  return (world) => {
    const found = world.pickMatching(currencies, (it) => it.paused === isPaused);
    const currency = keyOrFallback(world, found, () => "EUR");
    return currency === undefined ? undefined : { kind, currency };
  };
}

function participantAction(
  kind: "participant.suspend" | "participant.reinstate" | "recovery.stop",
  matches: (it: Participant) => boolean,
): DrawAction {
  return (world) => {
    const participant = keyOrFallback(world, world.pickMatching(participants, matches), () =>
      world.anyParticipant(),
    );
    return participant === undefined ? undefined : { kind, participant };
  };
}

function activation(world: World): Action {
  const time = addNanos(world.now, Duration.of(world.pick([0n, 1n, 8n, 20n, 300n]) * DAY));
  const version = Math.max(2, versionsOf(world.store.view).active + world.pick([1, 1, 2, 0]));
  // Proposals for odd and even days name different builds.
  const digest = toDigest(new Uint8Array(32).fill(Number((time / DAY) % 2n)));
  return { kind: "version.activate", version, time, waivesDelay: world.prng.chance(0.2), digest };
}

function spending(world: World): Action {
  const fund = world.find(chainSpace, SINGLETON_KEY)?.fund ?? world.anyParticipant();
  const found = world.pickLikely(balances, (it, { account }) => it.free > 0 && equalBytes(account, fund));
  const [currency, free] = found === undefined ? [world.currency(), 10] : [found[0].currency, found[1].free];
  const amount = world.chance(0.5) ? Amount.of(Math.min(free, 5)) : world.amountNear(free);
  return { kind: "fund.spend", to: world.anyParticipant(), currency, amount, digest: world.digest() };
}

function licence(world: World): Action {
  const known = world.all(currencies).map(([code]) => code);
  const others = ["CHF", "USD", "GBP"].filter((it) => !known.includes(it));
  const currency = world.pick(others.length > 0 && world.chance(0.9) ? others : known);
  const parties = { issuer: world.withRole("issuer"), attestor: world.withRole("attestor") };
  return { kind: "currency.license", currency, ...parties, decimals: 2 };
}

/**
 * A fault ends a walk, so no timer is ever parked. A walk starts with every domain enabled, and loads no custom
 * module.
 */
type WalkedKind = Exclude<ActionKind, `timer.${string}` | "domain.enable" | "module.activate">;

const ACTIONS: Readonly<Record<WalkedKind, readonly [weight: number, draw: DrawAction]>> = {
  "validator.add": [
    3,
    (world) => {
      const participant = candidate(world);
      return { kind: "validator.add", participant, ...world.newKeyFor("validator", participant) };
    },
  ],
  "validator.remove": [
    0.7,
    (world) => ({ kind: "validator.remove", participant: world.pick(members(world)).participant }),
  ],
  "operator.add": [3, operatorAddition],
  "member.add": [6, drawMemberAddition],
  "member.remove": [6, drawMemberRemoval],
  "params.set": [2, parameterChange],
  "role.grant": [
    3,
    (world) => {
      const participant = world.anyParticipant();
      const role = world.pick(world.chance(0.95) ? VOTED_ROLES : ROLES);
      const until = world.chance(0.3) ? world.deadline(300n * DAY) : undefined;
      return { kind: "role.grant", participant, role, until };
    },
  ],
  "role.withdraw": [0.5, roleWithdrawal],
  "currency.license": [1, licence],
  "currency.pause": [0.5, currencyAction("currency.pause", false)],
  "currency.resume": [8, currencyAction("currency.resume", true)],
  "participant.suspend": [0.7, participantAction("participant.suspend", (it) => it.status !== "CLOSED")],
  "participant.reinstate": [3, participantAction("participant.reinstate", (it) => it.status === "SUSPENDED")],
  "recovery.stop": [1.5, participantAction("recovery.stop", (it) => it.recovery !== undefined)],
  "version.activate": [1.5, activation],
  "upgrade.cancel": [0.3, () => ({ kind: "upgrade.cancel" })],
  "kind.withdraw": [0.5, (world) => ({ kind: "kind.withdraw", operation: operationNumber(world) })],
  "kind.restore": [
    4,
    (world) => {
      const withdrawnOps = world.find(withdrawn, SINGLETON_KEY) ?? [];
      const found = withdrawnOps.length === 0 ? undefined : ([world.pick(withdrawnOps), undefined] as const);
      const operation = keyOrFallback(world, found, () => operationNumber(world));
      return operation === undefined ? undefined : { kind: "kind.restore", operation };
    },
  ],
  "redemption.release": [
    2,
    (world) => {
      const hold = world.pickLikely(
        holds,
        (it) => it.owner.kind === "redemption" && it.until === undefined,
      )?.[0];
      return hold && { kind: "redemption.release", hold };
    },
  ],
  "recall.withdraw": [
    2,
    (world) => {
      const recall = pickRecall(world)?.[0];
      return recall && { kind: "recall.withdraw", recall };
    },
  ],
  "recall.withdrawAll": [
    1,
    (world) => {
      const participant = pickRecall(world)?.[1].issuer;
      return participant && { kind: "recall.withdrawAll", participant };
    },
  ],
  "follower.add": [
    1,
    (world) => ({ kind: "follower.add", participant: world.anyParticipant(), key: world.newKey().publicKey }),
  ],
  "follower.remove": [
    1,
    (world) => {
      const roster = world.find(followerRoster, SINGLETON_KEY);
      return roster && { kind: "follower.remove", key: world.pick(roster).key };
    },
  ],
  "limits.set": [
    1,
    (world) => {
      const [dailyBudgetMiB, stateQuotaMiB] = [world.pick([0, 1, 4_096]), world.pick([0, 4_096])];
      return {
        kind: "limits.set",
        participant: arbiter(world, true),
        dailyBudgetMiB,
        stateQuotaMiB,
        quotaOps: 0,
        openObjectsMax: 0,
      };
    },
  ],
  "fund.spend": [2, spending],
  fundBps: [1, (world) => ({ kind: "fundBps", bps: world.pick([0, 150, 300, 2_000, 2_001]) })],
  "arbiter.add": [2, (world) => ({ kind: "arbiter.add", participant: arbiter(world, false) })],
  "arbiter.remove": [1, (world) => ({ kind: "arbiter.remove", participant: arbiter(world, true) })],
};

const WEIGHTED_ACTIONS = Object.values(ACTIONS);
const TOTAL_WEIGHT = WEIGHTED_ACTIONS.reduce((sum, [weight]) => sum + weight, 0);

/** Draws the action of a proposal. Most are valid in the current state. */
export function drawProposalAction(world: World): Action {
  let remaining = world.prng.fraction() * TOTAL_WEIGHT;
  for (const [weight, draw] of WEIGHTED_ACTIONS) {
    remaining -= weight;
    if (remaining >= 0) continue;
    const action = draw(world);
    if (action !== undefined) return action;
    break;
  }
  return drawProposalAction(world);
}
