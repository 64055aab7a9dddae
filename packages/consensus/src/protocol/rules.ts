/**
 * The protocol decisions that can be replaced, each with its standard implementation. The simulator plants
 * faults by replacing single rules, to show that its tests detect the result. A transaction is "due" when it
 * is eligible for the block. TTL (`ttl`) is the longest time for which a transaction may be valid.
 */
import type { View } from "@touchmark/core";
import { type Committee, type Election, roundRobin } from "./committee.ts";
import type { Message, PrepareCertificate } from "./messages.ts";
import type { Params } from "./params.ts";
import { maxTime } from "./time.ts";

export type Validity = Pick<Params, "ttl" | "minValidity">;

/** The number of lanes that have sighted a transaction, and the maximum number of faulty validators. */
export interface Carried {
  readonly carriers: number;
  readonly f: number;
}

const NO_CARRIERS: Carried = { carriers: 0, f: 0 };

/**
 * S-2 (a): whether a transaction's validity period allows it to be sighted at `timestamp`.
 *
 * A transaction that expires before reaching f + 1 lanes is never ordered or paid for, yet uses lane capacity
 * for a whole TTL (S-6). It must therefore stay valid long enough to spread. The required time drops by an
 * equal step for each lane that has sighted it, to zero at f + 1. A step is longer than a batch takes to
 * arrive, so if one correct lane accepts the transaction, the next one does too.
 */
export function mayBeSighted(
  validUntil: bigint,
  timestamp: bigint,
  { ttl, minValidity }: Validity,
  { carriers, f }: Carried = NO_CARRIERS,
): boolean {
  // S-2 (a): with this limit, a correct sighting counts for as long as its transaction is valid (O-2).
  if (validUntil > timestamp + ttl) return false;
  const steps = BigInt(Math.max(0, f + 1 - carriers));
  return timestamp + (minValidity * steps) / BigInt(f + 1) < validUntil;
}

interface LaneRules {
  /** S-7: whether the lane may sign. `sinceHeads` is the local clock's lead over the other lanes' heads. */
  trustsClock(isConfirmed: boolean, sinceHeads: bigint): boolean;
  /** S-6: above this many pending sightings, a lane sights only what another lane has already sighted. */
  unsharedCapacity(liveMax: number): number;
  /** S-2 (a): the minimum and maximum validity of a transaction. */
  validity(params: Validity): Validity;
}

const LANE_RULES: LaneRules = {
  // S-7: compare with peers' clocks only. Lane heads stop on an idle chain, so any clock would seem fast.
  trustsClock: (isConfirmed) => isConfirmed,
  // S-6: if each lane filled up with transactions that no other has, none would reach f + 1 lanes.
  unsharedCapacity: (liveMax) => liveMax / 2,
  validity: (params) => params,
};

/** Replaceable ordering rules. `c` is a transaction's consensus timestamp. */
export interface OrderRules {
  /** O-1: the index of c among a transaction's `present` sorted timestamps. Out of range means no c yet. */
  timestampsBelow(present: number, f: number): number;
  /** O-2: timestamps up to the returned value are ignored. */
  ignoredUpTo(parentHorizon: bigint, ttl: bigint): bigint;
  /** O-2: whether a transaction with c within the horizon may be ordered. */
  isInTime(c: bigint, parentHorizon: bigint, validUntil: bigint, ttl: bigint): boolean;
  /** O-2: the horizon at which an ordered transaction's replay protection ends. */
  rememberedUntil(validUntil: bigint, ttl: bigint): bigint;
  /** O-4: the transaction's time in the block. */
  time(c: bigint, parentHorizon: bigint, previousTime: bigint): bigint;
  /** C-2: how many validators' lanes may have a head that is earlier than the horizon. */
  lanesBehind(lanes: number, f: number): number;
  /** C-2: whether an empty cut may keep its parent's horizon while slower lanes catch up. */
  readonly catchesUp: boolean;
  /** C-2: whether a block takes as many due transactions as fit when no horizon makes them all fit. */
  readonly takesPrefix: boolean;
  /** E-1: whether a future validator's sightings are stored, so that they count once it joins. */
  readonly keepsUncounted: boolean;
}

export const FAIR_ORDER: OrderRules = {
  // O-1: one of the f + 1 smallest timestamps is correct, so f lanes cannot move c before every correct one.
  timestampsBelow: (_present, f) => f,
  // O-2: a correct lane gave such a timestamp only to a transaction that has expired by now (S-2).
  ignoredUpTo: (parentHorizon, ttl) => (parentHorizon > ttl ? parentHorizon - ttl : 0n),
  // O-2: the first clause makes expiry permanent, so no late sighting revives a transaction.
  isInTime: (c, parentHorizon, validUntil, ttl) =>
    parentHorizon < validUntil && c <= validUntil && validUntil - c <= ttl,
  // O-2: by then, every timestamp that a correct lane could have given the transaction is too old.
  rememberedUntil: (validUntil, ttl) => validUntil + ttl,
  // O-4: time never goes back, because the parent's timers ran only up to its horizon or its last transaction.
  time: (c, parentHorizon, previousTime) => maxTime(c, maxTime(parentHorizon, previousTime) + 1n),
  // C-2: f lanes may have failed permanently. The other n − f include f + 1 correct ones, so a transaction
  // that every correct validator sighted by the horizon has its consensus timestamp.
  lanesBehind: (_lanes, f) => f,
  // C-2: with f lanes down, the horizon needs all others, and a slow one may need several cuts to catch up.
  catchesUp: true,
  // C-2: a slow lane's backlog can make more than a block's worth of old transactions due at once.
  takesPrefix: true,
  // E-1: a lane sights a transaction only once, so a discarded sighting would be a lost correct timestamp.
  keepsUncounted: true,
};

/** The prepare certificates of one height. */
interface CertificatesByView {
  readonly highest: PrepareCertificate | undefined;
  forView(view: View): PrepareCertificate | undefined;
}

export interface AgreementRules {
  /** The number of votes in one phase that certify a cut. */
  quorum(committee: Committee): number;
  /** P-1: selects the certificate at a lower height that a vote in `view` may build on. */
  certificateOf(certificates: CertificatesByView | undefined, view: View): PrepareCertificate | undefined;
  /** P-1: whether a vote requires the whole chain of certificates below it. */
  readonly isChained: boolean;
  /** P-1: whether votes start above the highest finality certificate, not the executed height. */
  readonly votesAboveHighestFinality: boolean;
  /** V-2: whether a cut may be rejected only for omitting batches that were offered to the leader. */
  readonly blamesAfterOffer: boolean;
  /** C-2: whether a cut with a horizon of this age is acceptable. */
  isFreshEnough(age: bigint): boolean;
  /** V-3: whether an empty block is useful if it covers a large backlog of one lane. */
  readonly acceptsLaneCatchUp: boolean;
  /** P-4: whether VIEW-CHANGE starts at the highest finality certificate, not the executed height. */
  readonly carriesAboveHighestFinality: boolean;
  /** P-5: the view to move to when f + 1 validators have requested `claim` or higher. */
  viewOnClaims(claim: number, view: View): number;
  /** P-6: whether messages of this kind are retransmitted. */
  isResent(kind: Message["kind"]): boolean;
  /** P-6: whether validators with a missing FINAL vote are sent the commit certificate. */
  readonly sendsCommitCertificates: boolean;
  /** K-5: whether the commit certificate is durable before FINAL is sent. */
  readonly persistsCommitCertificates: boolean;
  /** P-11: whether a FINAL that may precede the commit names its view. */
  readonly namesViewInFinal: boolean;
  /** P-11: whether a plain FINAL follows one with a view, if the validators' views differ. */
  readonly fallsBackToPlainFinal: boolean;
  /** P-6: whether NEW-VIEW is retransmitted and forwarded to peers that are behind. */
  readonly repeatsNewView: boolean;
  /** P-6: whether a peer in a past epoch is sent that epoch's last certificate. */
  readonly respondsToPastEpochs: boolean;
  /** P-8: whether a slow height is blamed on the leader. `isLate`: the proposal itself arrived late. */
  countsAgainstLeader(isFull: boolean, isLate: boolean): boolean;
  /** P-8: whether a fast height clears the count of slow ones. */
  readonly resetsAfterFastHeight: boolean;
  /** P-8: whether time spent waiting for execution or finality (P-2) is excluded from the leader's delay. */
  readonly excludesClosedWindow: boolean;
}

const AGREEMENT_RULES: AgreementRules = {
  quorum: (committee) => committee.quorum,
  // P-1: a certificate from another view may have been superseded by one that this replica never saw.
  certificateOf: (certificates, view) => certificates?.forView(view),
  // P-1: a view change stops at the first height without a certificate, and would lose the cuts above it.
  isChained: true,
  // P-1: a NEW-VIEW chooses no cut up to its finality certificate, so a leader could propose any cut there.
  votesAboveHighestFinality: true,
  blamesAfterOffer: true,
  // C-2: old horizons must be allowed, because after an outage lanes need several cuts to catch up (C-3).
  isFreshEnough: () => true,
  acceptsLaneCatchUp: true,
  // P-4: after a restart, the replica may have sent COMMITs far above the height that it has executed again.
  carriesAboveHighestFinality: true,
  // P-5: at least one of the f + 1 is correct, so the replica follows them however far ahead they are.
  viewOnClaims: (claim) => claim,
  isResent: () => true,
  sendsCommitCertificates: true,
  // K-5: any n − q + 1 correct validators include a signer of each final block, whose WAL must prove the block.
  persistsCommitCertificates: true,
  // P-11: votes of different views could otherwise finalize a cut that no view has committed.
  namesViewInFinal: true,
  fallsBackToPlainFinal: true,
  repeatsNewView: true,
  respondsToPastEpochs: true,
  // P-8: a full block indicates overload, unless the leader proposed it late.
  countsAgainstLeader: (isFull, isLate) => !isFull || isLate,
  resetsAfterFastHeight: false,
  excludesClosedWindow: true,
};

/**
 * E-12: what a ledger version changes. It cannot change what outlasts an epoch: the quorum of a certificate, the
 * lifetime of sightings and replay protection, and the capacity of lanes.
 */
export interface Upgrade {
  readonly version: number;
  readonly lanes?: Partial<LaneRules>;
  readonly order?: Partial<Omit<OrderRules, "ignoredUpTo" | "rememberedUntil">>;
  readonly agreement?: Partial<Omit<AgreementRules, "quorum">>;
  readonly election?: Election;
  /** New defaults for `n` validators. The ledger declares the defaults of the parameters that a vote sets. */
  params?(n: number): Partial<Pick<Params, UpgradableParam>>;
}

export const UPGRADABLE_PARAMS = [
  "batchInterval",
  "batchingDelay",
  "minValidity",
  "fetchAfter",
  "inclusionDelayMax",
  "viewTimeoutMax",
  "backoffDecayHeights",
  "resendInterval",
  "epochHeights",
  "snapshotBytes",
  "snapshotTransactions",
] as const;
type UpgradableParam = (typeof UPGRADABLE_PARAMS)[number];

/** E-12: a release changes a rule by adding an entry here. Old blocks still need the rules above. */
const UPGRADES: readonly Upgrade[] = [];

export interface Rules {
  readonly lanes: LaneRules;
  readonly order: OrderRules;
  readonly agreement: AgreementRules;
  readonly election: Election;
  /** In ascending order of version. The other fields are the rules of version 1. */
  readonly upgrades: readonly Upgrade[];
}

export const RULES: Rules = {
  lanes: LANE_RULES,
  order: FAIR_ORDER,
  agreement: AGREEMENT_RULES,
  election: roundRobin,
  upgrades: UPGRADES,
};
