/**
 * Deliberate bugs in single protocol rules. Tests use them to show that the checker and the scenarios detect
 * each one. Every comment and description below states the buggy behaviour, tagged with the rule it breaks. A
 * transaction is *due* once the horizon has reached its consensus timestamp.
 */

import {
  type Committee,
  DEFAULT_SETTINGS,
  MessageVerifier,
  RULES,
  type Rules,
  type WalRecord,
} from "@touchmark/consensus";
import { FAIR_ORDER, type OrderRules } from "@touchmark/consensus/internal";
import { bytesToKey, Duration, type Epoch, SECOND } from "@touchmark/core";

/** O-1: uses the lower median of the available timestamps, which a single Byzantine lane can shift. */
export const MEDIAN_TIMESTAMP: OrderRules = {
  ...FAIR_ORDER,
  timestampsBelow: (present) => (present - 1) >> 1,
};

/** O-2: forgets an ordered transaction as soon as it expires. */
export const FORGET_AT_EXPIRY: OrderRules = {
  ...FAIR_ORDER,
  rememberedUntil: (validUntil) => validUntil,
};

/**
 * O-2: like `FORGET_AT_EXPIRY`, and also ignores the parent's horizon when checking expiry. Sightings that
 * arrive late can then cause a transaction to be ordered after clients saw it expire.
 */
export const ORDER_AFTER_EXPIRY: OrderRules = {
  ...FORGET_AT_EXPIRY,
  isInTime: (c, _parentHorizon, validUntil, ttl) => c <= validUntil && validUntil - c <= ttl,
};

/** O-4: ignores the parent's horizon, so a late transaction gets a time before timers that already fired. */
export const TIME_BEFORE_TIMER: OrderRules = {
  ...FAIR_ORDER,
  time: (c, _parentHorizon, previousTime) => (c > previousTime ? c : previousTime + 1n),
};

/** E-1: discards the sightings that a joiner made before it became a validator. */
export const JOINER_LANE_RESET: OrderRules = { ...FAIR_ORDER, keepsUncounted: false };

/** O-2: does not remember ordered transactions, so late sightings order them again. */
const NO_DEDUPLICATION: OrderRules = { ...FAIR_ORDER, rememberedUntil: () => 0n };

/**
 * C-2: if the due transactions do not fit even when the horizon advances by only 1 ns, the block takes none.
 */
const NO_PARTIAL_BLOCKS: OrderRules = { ...FAIR_ORDER, takesPrefix: false };

/** C-2: only 2f lanes must reach the horizon. The f Byzantine ones among them can then hide a transaction. */
const SHORT_HORIZON_QUORUM: OrderRules = {
  ...FAIR_ORDER,
  lanesBehind: (lanes, f) => Math.min(lanes - 1, lanes - 2 * f),
};

/** C-2: every cut must advance the horizon. Lanes that need several cuts to catch up then never do. */
const NO_CATCH_UP_CUTS: OrderRules = { ...FAIR_ORDER, catchesUp: false };

export interface HostBehaviour {
  /** P-7: whether effects wait until earlier WAL records are durable. */
  readonly waitsForDisk: boolean;
  /** S-1: whether a transaction is timestamped on arrival rather than after verification. */
  readonly timestampsArrival: boolean;
  /** Filters the WAL records that the host recovers after a restart. */
  readonly recover: (records: readonly WalRecord[]) => readonly WalRecord[];
  /** The number of signatures that the host requires in a certificate. */
  readonly quorum: (committee: Committee) => number;
  readonly verifier: typeof MessageVerifier;
}

/** A deliberate bug in exactly one rule. It shows that the checker or a scenario would detect that bug. */
export interface PlantedFault {
  readonly description: string;
  readonly hostBehaviour?: Partial<HostBehaviour>;
  /** Replaces `RULES` in every replica. */
  readonly rules?: Rules;
}

export const CORRECT_HOST: HostBehaviour = {
  waitsForDisk: true,
  timestampsArrival: true,
  recover: (records) => records,
  quorum: (committee) => committee.quorum,
  verifier: MessageVerifier,
};

/** Violates M-5, which requires all certificates in a message to belong to its epoch. */
class RetiredKeysVerifier extends MessageVerifier {
  protected override committeeFor(messageEpoch: Epoch | undefined, epoch: Epoch) {
    return super.committeeFor(epoch < (messageEpoch ?? 0) ? epoch : messageEpoch, epoch);
  }
}

/** Violates P-7, which requires the certificates of all heights that are not final to survive a restart. */
function withHighestCertificate(records: readonly WalRecord[]): readonly WalRecord[] {
  let highest = 0;
  for (const record of records) {
    if (record.kind === "certificate") highest = Math.max(highest, record.certificate.height);
  }
  return records.filter((it) => it.kind !== "certificate" || it.certificate.height === highest);
}

/** Violates P-7, which requires a cut's certificate of the latest view to survive a restart. */
function withFirstCertificates(records: readonly WalRecord[]): readonly WalRecord[] {
  const certificates = records.filter((it) => it.kind === "certificate");
  const byCut = Map.groupBy(certificates, (it) => bytesToKey(it.certificate.digest));
  const later = new Set<WalRecord>([...byCut.values()].flatMap((it) => it.slice(1)));
  return records.filter((it) => !later.has(it));
}

/** Violates Y-1, which requires a checkpoint to carry over the earlier WAL records that are still needed. */
function withEmptyCheckpoints(records: readonly WalRecord[]): readonly WalRecord[] {
  return records.map((it) =>
    it.kind === "checkpoint" ? { kind: "checkpoint", checkpoint: { ...it.checkpoint, retained: [] } } : it,
  );
}

/** Violates E-10, which requires a checkpoint to restore the settings of its epoch. */
function withDefaultSettings(records: readonly WalRecord[]): readonly WalRecord[] {
  return records.map((it) => {
    if (it.kind !== "checkpoint") return it;
    const data = { ...it.checkpoint.data, settings: DEFAULT_SETTINGS };
    return { ...it, checkpoint: { ...it.checkpoint, data } };
  });
}

function twiceFaulty({ n, f }: Committee): number {
  return Math.min(n, Math.max(1, 2 * f));
}

/** Applies the changes that a planted fault makes to `RULES` to the rules of a fork. */
export function rulesWith(fault: PlantedFault | undefined, rules: Rules = RULES): Rules {
  const planted = fault?.rules;
  if (planted === undefined) return rules;
  const merged = <Group extends "lanes" | "order" | "agreement">(group: Group): Rules[Group] => {
    const changes = Object.entries(planted[group]).filter(
      ([key, it]) => it !== Reflect.get(RULES[group], key),
    );
    return { ...rules[group], ...Object.fromEntries(changes) };
  };
  return { ...rules, lanes: merged("lanes"), order: merged("order"), agreement: merged("agreement") };
}

function withOrder(order: OrderRules): Rules {
  return { ...RULES, order };
}

function withAgreement(agreement: Partial<Rules["agreement"]>): Rules {
  return { ...RULES, agreement: { ...RULES.agreement, ...agreement } };
}

function withLanes(lanes: Partial<Rules["lanes"]>): Rules {
  return { ...RULES, lanes: { ...RULES.lanes, ...lanes } };
}

/**
 * All planted faults by name. Random runs detect those that break safety; scenarios also detect those that
 * only stall the chain.
 */
export const PLANTED_FAULTS: ReadonlyMap<string, PlantedFault> = new Map<string, PlantedFault>([
  [
    "median-timestamp",
    {
      description: "O-1: the consensus timestamp is the lower median of the available timestamps",
      rules: withOrder(MEDIAN_TIMESTAMP),
    },
  ],
  [
    "short-horizon-quorum",
    { description: "C-2: only 2f lanes must reach the horizon", rules: withOrder(SHORT_HORIZON_QUORUM) },
  ],
  [
    "no-catch-up-cuts",
    { description: "C-2: every cut must advance the horizon", rules: withOrder(NO_CATCH_UP_CUTS) },
  ],
  [
    "short-vote-quorum",
    {
      description: "2f votes certify a cut",
      hostBehaviour: { quorum: twiceFaulty },
      rules: withAgreement({ quorum: twiceFaulty }),
    },
  ],
  [
    "any-view-parent",
    {
      description: "P-1: the parent's certificate may come from any view",
      rules: withAgreement({ certificateOf: (certificates) => certificates?.highest }),
    },
  ],
  [
    "unchained-votes",
    {
      description: "P-1: a vote does not require certificates for the heights below",
      rules: withAgreement({ isChained: false }),
    },
  ],
  [
    "vote-before-persist",
    { description: "P-7: votes are sent before the WAL is durable", hostBehaviour: { waitsForDisk: false } },
  ],
  [
    "certificates-not-persisted",
    {
      description: "P-7: only the highest certificate survives a crash",
      hostBehaviour: { recover: withHighestCertificate },
    },
  ],
  [
    "first-certificate-only",
    {
      description: "P-7: only the first certificate of each cut survives a crash",
      hostBehaviour: { recover: withFirstCertificates },
    },
  ],
  [
    "checkpoint-drops-records",
    {
      description: "Y-1: a checkpoint carries over no earlier WAL records",
      hostBehaviour: { recover: withEmptyCheckpoints },
    },
  ],
  [
    "timestamp-after-verify",
    {
      description: "S-1: transactions are timestamped after verification",
      hostBehaviour: { timestampsArrival: false },
    },
  ],
  [
    "order-after-expiry",
    {
      description: "O-2: expiry ignores the parent's horizon, and txids are forgotten at validUntil",
      rules: withOrder(ORDER_AFTER_EXPIRY),
    },
  ],
  [
    "forget-at-expiry",
    { description: "O-2: txids are forgotten at validUntil", rules: withOrder(FORGET_AT_EXPIRY) },
  ],
  [
    "time-before-timer",
    {
      description: "O-4: transaction times ignore the parent's horizon",
      rules: withOrder(TIME_BEFORE_TIMER),
    },
  ],
  [
    "joiner-lane-reset",
    {
      description: "E-1: a joiner's lane starts empty with its first epoch",
      rules: withOrder(JOINER_LANE_RESET),
    },
  ],
  [
    "no-deduplication",
    { description: "O-2: ordered transactions are not remembered", rules: withOrder(NO_DEDUPLICATION) },
  ],
  [
    "no-partial-blocks",
    {
      description: "C-2: a block takes either all transactions due at the lowest horizon or none",
      rules: withOrder(NO_PARTIAL_BLOCKS),
    },
  ],
  [
    "votes-below-certificate",
    {
      description: "P-1: voting starts above the locally executed height",
      rules: withAgreement({ votesAboveHighestFinality: false }),
    },
  ],
  [
    "view-change-omits-certificates",
    {
      description: "P-4: VIEW-CHANGE carries only W heights above the executed height",
      rules: withAgreement({ carriesAboveHighestFinality: false }),
    },
  ],
  [
    "inclusion-without-offer",
    {
      description: "V-2: inclusion is enforced for batches never offered to the leader",
      rules: withAgreement({ blamesAfterOffer: false }),
    },
  ],
  [
    "fresh-cuts-only",
    {
      description: "C-2: a cut's horizon must be less than a second old",
      rules: withAgreement({ isFreshEnough: (age) => age <= SECOND }),
    },
  ],
  [
    "no-empty-blocks",
    {
      description: "V-3: empty blocks may not be used to catch up a lane",
      rules: withAgreement({ acceptsLaneCatchUp: false }),
    },
  ],
  [
    "bounded-view-jump",
    {
      description: "P-5: a replica never jumps more than two views ahead",
      rules: withAgreement({ viewOnClaims: (claim, view) => (claim > view + 2 ? view : claim) }),
    },
  ],
  [
    "final-sent-once",
    {
      description: "P-6: FINAL is never resent",
      rules: withAgreement({ isResent: (kind) => kind !== "final" }),
    },
  ],
  [
    "batch-sent-once",
    {
      description: "P-6: the newest batch is never resent",
      rules: withAgreement({ isResent: (kind) => kind !== "batch" }),
    },
  ],
  [
    "no-commit-forwarding",
    {
      description: "P-6: commit certificates are never forwarded",
      rules: withAgreement({ sendsCommitCertificates: false }),
    },
  ],
  [
    "new-view-sent-once",
    { description: "P-6: NEW-VIEW is never resent", rules: withAgreement({ repeatsNewView: false }) },
  ],
  [
    "past-epochs-unanswered",
    {
      description: "P-6: peers in a past epoch never receive its last certificate",
      rules: withAgreement({ respondsToPastEpochs: false }),
    },
  ],
  [
    "full-blocks-always-slow",
    {
      description: "P-8: full blocks always count against the leader",
      rules: withAgreement({ countsAgainstLeader: () => true }),
    },
  ],
  [
    "full-blocks-never-slow",
    {
      description: "P-8: full blocks never count against the leader, however late",
      rules: withAgreement({ countsAgainstLeader: (isFull) => !isFull }),
    },
  ],
  [
    "fast-block-resets-count",
    {
      description: "P-8: one fast block resets the count of slow blocks",
      rules: withAgreement({ resetsAfterFastHeight: true }),
    },
  ],
  [
    "closed-window-counts-as-slow",
    {
      description: "P-8: slow execution counts against the leader",
      rules: withAgreement({ excludesClosedWindow: false }),
    },
  ],
  [
    "early-final-without-view",
    {
      description: "P-11: a FINAL that is sent with COMMIT names no view",
      rules: withAgreement({ namesViewInFinal: false }),
    },
  ],
  [
    "no-plain-final",
    {
      description: "P-11: a replica that has sent a FINAL with a view never sends a plain one",
      rules: withAgreement({ fallsBackToPlainFinal: false }),
    },
  ],
  [
    "clock-compared-with-heads",
    {
      description: "S-7: the local clock is compared with lane heads instead of peer clocks",
      rules: withLanes({ trustsClock: (_isConfirmed, sinceHeads) => sinceHeads <= SECOND }),
    },
  ],
  [
    "commits-not-persisted",
    {
      description: "K-5: a replica signs FINAL without storing the commit certificate",
      rules: withAgreement({ persistsCommitCertificates: false }),
    },
  ],
  [
    "checkpoint-drops-settings",
    {
      description: "E-10: a replica restarts from a checkpoint with the default settings",
      hostBehaviour: { recover: withDefaultSettings },
    },
  ],
  [
    "retired-certificates",
    {
      description: "M-5: a message may carry a certificate of an earlier epoch",
      hostBehaviour: { verifier: RetiredKeysVerifier },
    },
  ],
  [
    "unconfirmed-clock",
    {
      description: "S-7: a lane signs before peers have confirmed its clock",
      rules: withLanes({ trustsClock: () => true }),
    },
  ],
  [
    "no-reserved-capacity",
    {
      description: "S-6: a lane reserves no capacity for transactions that other lanes carry",
      rules: withLanes({ unsharedCapacity: (liveMax) => liveMax }),
    },
  ],
  [
    "no-min-validity",
    {
      description: "S-2: a lane accepts transactions that expire before peers can sight them",
      rules: withLanes({ validity: ({ ttl }) => ({ ttl, minValidity: Duration.of(0n) }) }),
    },
  ],
]);
