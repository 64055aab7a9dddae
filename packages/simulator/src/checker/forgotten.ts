import { MILLISECOND } from "@touchmark/core";
import { earliest, latest } from "./bigints.ts";
import type { Machine } from "./machines.ts";
import { nameOfTransaction } from "./names.ts";
import type { RunLog } from "./run-log.ts";
import type { SeenTransaction } from "./transactions.ts";

/** A second try to get content, and room among what waits to be checked. */
const SHARING = 300n * MILLISECOND;

interface Sent {
  first: bigint;
  readonly lanes: Set<string>;
}

/** Who must take up what, and from when on. */
interface Scene {
  readonly machines: readonly Machine[];
  /** By then whatever the outage left open is made up for. */
  readonly settledAt: bigint;
  readonly travelMax: bigint;
  /** S-2 (a): what a transaction must stay valid for where one lane carries it. */
  readonly validity: bigint;
  readonly endAt: bigint;
}

/**
 * S-2 (a): what one correct lane has taken up in good time, every correct one gets and takes up: so that it
 * is ordered, however short its validity, and however many come at once. A machine is excused by what it said
 * of room or of the sender (S-2 b, S-6), by a clock that stopped its lane (S-7), and by content or a batch that
 * reached it so late that too little of the validity was left.
 */
export function findForgotten(
  log: RunLog,
  ordered: ReadonlyMap<string, number>,
  settledAt: bigint,
  endAt: bigint,
): readonly string[] {
  const { travelMax, params } = log.setup;
  if (travelMax === undefined) return [];
  const f = BigInt(Math.max(...log.sets.all.map((it) => it.f)));
  const validity = (params.leastValidity * f) / (f + 1n);
  const scene = { machines: steadyOnes(log, settledAt), settledAt, travelMax, validity, endAt };
  const sent = sentBy(log, scene.machines);
  const found: string[] = [];
  for (const transaction of log.transactions.all) {
    const said = ordered.has(transaction.key) ? undefined : sent.get(transaction.key);
    if (said === undefined || said.first < settledAt) continue;
    const who = scene.machines.find(
      (it) => !said.lanes.has(it.key) && owes(log, scene, transaction, said, it),
    );
    if (who === undefined) continue;
    found.push(
      `machine ${who.number} never took up ${nameOfTransaction(transaction.key)}, which a correct lane sent at ` +
        `${said.first}, valid until ${transaction.submitted?.validUntil}`,
    );
  }
  return found;
}

/** Correct, in every set of the run, and undisturbed since the healing. */
function steadyOnes(log: RunLog, settledAt: bigint): readonly Machine[] {
  return log.machines.running.filter(
    ({ key, number, startedAt }) =>
      startedAt < settledAt &&
      log.machines.wipedAt(key) === undefined &&
      log.transactions.clockStopsOf(number).length === 0 &&
      log.sets.all.every((set) => set.keys.includes(key)),
  );
}

function sentBy(log: RunLog, machines: readonly Machine[]): ReadonlyMap<string, Sent> {
  const sent = new Map<string, Sent>();
  for (const { key } of machines) {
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

function owes(
  log: RunLog,
  { travelMax, validity, endAt }: Scene,
  { arrivals, refused, submitted }: SeenTransaction,
  { first }: Sent,
  { number, life }: Machine,
): boolean {
  const arrival = arrivals.get(number)?.find((it) => it.life === life);
  if (submitted === undefined || refused.has(number)) return false;
  const { params, clockErrorMax } = log.setup;
  // S-2 (c), (d): whoever takes it up passes it on, and a lane's owner is asked for what a lane names.
  const sharedAt = first + params.fetchAfter + SHARING + 3n * travelMax;
  const arrivedAt = arrival === undefined ? sharedAt : earliest(arrival.at, sharedAt);
  // S-1, S-4: checked, and known to be carried.
  const heldAt = latest(arrivedAt + params.verifyHold, first + travelMax);
  if (heldAt + params.resendInterval > endAt) return false;
  return heldAt + clockErrorMax + validity + params.batchInterval < submitted.validUntil;
}
