import { MILLISECOND } from "@touchmark/core";
import { earliest, latest, nameOfTransaction } from "./helpers.ts";
import type { HostIncarnation, RunLog } from "./run-log.ts";
import type { SeenTransaction } from "./transactions.ts";

/** Allowance for a second fetch attempt and for time in the verification queue. */
const PROPAGATION_ALLOWANCE = 300n * MILLISECOND;

interface FirstSighting {
  first: bigint;
  readonly lanes: Set<string>;
}

interface SightingBounds {
  readonly hosts: readonly HostIncarnation[];
  /** By this time the cluster has recovered from all faults. */
  readonly settledAt: bigint;
  readonly delayMax: bigint;
  /** S-2 (a): how long a transaction must still be valid for a lane to sight it after one other lane has. */
  readonly validity: bigint;
  readonly endAt: bigint;
}

/**
 * S-2 (a): once one correct lane has sighted a transaction, all correct lanes must sight it, even under high
 * load. A host is exempt if it declined for lack of capacity or because of the sender (S-2 b, S-6), or if it
 * paused its lane because of its clock (S-7). It is also exempt if the transaction was about to expire
 * when its body or the other lane's batch arrived.
 */
export function findMissedSightings(
  log: RunLog,
  ordered: ReadonlyMap<string, number>,
  settledAt: bigint,
  endAt: bigint,
): readonly string[] {
  const { delayMax, params } = log.setup;
  if (delayMax === undefined) return [];

  const f = BigInt(Math.max(...log.sets.all.map((it) => it.f)));
  const validity = (params.minValidity * f) / (f + 1n);
  const bounds = { hosts: stableHosts(log, settledAt), settledAt, delayMax, validity, endAt };
  const sent = firstSightings(log, bounds.hosts);

  const violations: string[] = [];
  for (const transaction of log.transactions.all) {
    const sighting = ordered.has(transaction.key) ? undefined : sent.get(transaction.key);
    if (sighting === undefined || sighting.first < settledAt) continue;

    const laggard = bounds.hosts.find(
      (it) => !sighting.lanes.has(it.key) && mustSight(log, bounds, transaction, sighting, it),
    );
    if (laggard === undefined) continue;

    violations.push(
      `host ${laggard.number} never sighted ${nameOfTransaction(transaction.key)}, which a correct lane sent at ` +
        `${sighting.first}, valid until ${transaction.submitted?.validUntil}`,
    );
  }
  return violations;
}

/**
 * Correct hosts in every validator set that have run since `settledAt` and never lost their WAL or paused
 * their lane.
 */
function stableHosts(log: RunLog, settledAt: bigint): readonly HostIncarnation[] {
  return log.hosts.running.filter(
    ({ key, number, startedAt }) =>
      startedAt < settledAt &&
      log.hosts.wipedAt(key) === undefined &&
      log.transactions.clockStopsOf(number).length === 0 &&
      log.sets.all.every((set) => set.keys.includes(key)),
  );
}

function firstSightings(log: RunLog, hosts: readonly HostIncarnation[]): ReadonlyMap<string, FirstSighting> {
  const sent = new Map<string, FirstSighting>();
  for (const { key } of hosts) {
    for (const { transactions, own } of log.batches.ownOf(key)) {
      for (const transaction of transactions) {
        const known = sent.get(transaction) ?? { first: own.at, lanes: new Set() };
        sent.set(transaction, known);
        known.first = earliest(known.first, own.at);
        known.lanes.add(key);
      }
    }
  }
  return sent;
}

function mustSight(
  log: RunLog,
  { delayMax, validity, endAt }: SightingBounds,
  { arrivals, rejectedBy: refused, submitted }: SeenTransaction,
  { first }: FirstSighting,
  { number, incarnation }: HostIncarnation,
): boolean {
  const arrival = arrivals.get(number)?.find((it) => it.incarnation === incarnation);
  if (submitted === undefined || refused.has(number)) return false;

  const { params, clockErrorMax } = log.setup;
  // S-2 (c), (d): a host forwards what it sights, and peers fetch missing bodies from the lane's owner.
  const sharedAt = first + params.fetchAfter + PROPAGATION_ALLOWANCE + 3n * delayMax;
  const arrivedAt = arrival === undefined ? sharedAt : earliest(arrival.at, sharedAt);
  // When the host must have verified the body (S-1) and received the other lane's batch (S-4).
  const readyAt = latest(arrivedAt + params.verifyTimeout, first + delayMax);

  if (readyAt + params.resendInterval > endAt) return false;
  return readyAt + clockErrorMax + validity + params.batchInterval < submitted.validUntil;
}
