import { createHash } from "node:crypto";

/**
 * A naive reference implementation of docs/spec/chain/order.md. It shares no code with the product and
 * recomputes the order from the whole history of cuts each time.
 *
 * Its state is what a snapshot holds (Y-1): the horizon, the last time, the live sightings and the remembered
 * txids.
 */
interface OracleSighting {
  readonly txid: string;
  readonly timestamp: bigint;
}

interface OracleLane {
  readonly name: string;
  readonly head: bigint;
  readonly counts: boolean;
  /** The number of batches that the cut adds to this lane, and their sightings. */
  readonly batches: number;
  readonly sightings: readonly OracleSighting[];
}

export interface OracleCut {
  readonly parentDigest: Uint8Array;
  readonly f: number;
  readonly lanes: readonly OracleLane[];
}

interface OracleMetadata {
  readonly validUntil: bigint;
  readonly bytes: number;
}

export interface OracleLimits {
  readonly ttl: bigint;
  readonly transactions: number;
  readonly bytes: number;
}

export interface OracleWorld {
  readonly genesisTime: bigint;
  readonly limits: OracleLimits;
  /** Undefined if the body is missing. */
  readonly metadata: (txid: string) => OracleMetadata | undefined;
  /**
   * Disables S-6: every sighting counts until it is ignored, and ordered transactions are remembered forever.
   */
  readonly dropsNothing?: boolean;
}

interface OracleTransaction {
  readonly txid: string;
  readonly time: bigint;
  readonly expired: boolean;
}

interface OracleBlock {
  readonly kind: "block";
  readonly horizon: bigint;
  readonly full: boolean;
  readonly transactions: readonly OracleTransaction[];
  readonly lastTime: bigint;
  readonly timersUntil: bigint;
  readonly stillDue: number;
  /** C-3: per lane. */
  readonly liveBefore: readonly number[];
  /** S-6: per lane, in lane order. */
  readonly live: readonly (readonly OracleSighting[])[];
  readonly remembered: readonly { readonly txid: string; readonly validUntil: bigint }[];
}

export type OracleResult =
  | OracleBlock
  | { readonly kind: "rejected" }
  | { readonly kind: "missing"; readonly txids: readonly string[] };

const MISSING_TIMESTAMP = 2n ** 64n - 1n;

interface LaneSighting extends OracleSighting {
  readonly lane: string;
}

interface State {
  horizon: bigint;
  lastTime: bigint;
  sightings: LaneSighting[];
  remembered: { txid: string; validUntil: bigint }[];
}

function subtract(a: bigint, b: bigint): bigint {
  return a < b ? 0n : a - b;
}

/** O-1, O-2: the transaction's sorted timestamps, excluding ignored ones. */
function timestampsOf(
  txid: string,
  sightings: readonly LaneSighting[],
  cut: OracleCut,
  ignoredUpTo: bigint,
): bigint[] {
  const list: bigint[] = [];
  for (const lane of cut.lanes) {
    if (!lane.counts) continue;
    const own = sightings
      .filter((it) => it.lane === lane.name && it.txid === txid && it.timestamp > ignoredUpTo)
      .map((it) => it.timestamp);
    if (own.length > 0) list.push(own.reduce((a, b) => (a < b ? a : b)));
  }
  return list.sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
}

/** O-2 */
function isInTime(c: bigint, parentHorizon: bigint, validUntil: bigint, ttl: bigint): boolean {
  return parentHorizon < validUntil && c <= validUntil && validUntil <= c + ttl;
}

function salt(parentDigest: Uint8Array, txid: string): string {
  return createHash("sha256").update(parentDigest).update(Buffer.from(txid, "hex")).digest("hex");
}

interface Candidate {
  readonly txid: string;
  readonly timestamps: readonly bigint[];
  readonly c: bigint;
  readonly metadata: OracleMetadata | undefined;
}

function byFairOrder(cut: OracleCut): (a: Candidate, b: Candidate) => number {
  const n = cut.lanes.length;
  return (a, b) => {
    for (let i = cut.f; i < n; i++) {
      const [x, y] = [a.timestamps[i] ?? MISSING_TIMESTAMP, b.timestamps[i] ?? MISSING_TIMESTAMP];
      if (x !== y) return x < y ? -1 : 1;
    }
    return salt(cut.parentDigest, a.txid) < salt(cut.parentDigest, b.txid) ? -1 : 1;
  };
}

function fits(candidates: readonly Candidate[], limits: OracleLimits): boolean {
  const bytes = candidates.reduce((sum, it) => sum + (it.metadata?.bytes ?? 0), 0);
  return candidates.length <= limits.transactions && bytes <= limits.bytes;
}

interface Choice {
  readonly horizon: bigint;
  readonly full: boolean;
  readonly block: readonly Candidate[];
}

/** C-2 */
function choose(
  due: readonly Candidate[],
  parentHorizon: bigint,
  tipsHorizon: bigint,
  cut: OracleCut,
  limits: OracleLimits,
): Choice {
  const dueAt = (horizon: bigint): Candidate[] => due.filter((it) => it.c <= horizon).sort(byFairOrder(cut));
  if (fits(dueAt(tipsHorizon), limits))
    return { horizon: tipsHorizon, full: false, block: dueAt(tipsHorizon) };
  // The due set grows only at a consensus timestamp, so the largest horizon that fits is just below one.
  const horizons = due.map((it) => it.c - 1n).filter((it) => it > parentHorizon && it < tipsHorizon);
  horizons.sort((a, b) => (a > b ? -1 : a < b ? 1 : 0));
  for (const horizon of horizons) {
    if (fits(dueAt(horizon), limits)) return { horizon, full: true, block: dueAt(horizon) };
  }
  const all = dueAt(parentHorizon + 1n);
  let count = all.length;
  while (!fits(all.slice(0, count), limits)) count--;
  return { horizon: parentHorizon + 1n, full: true, block: all.slice(0, count) };
}

function addSightings(state: State, cut: OracleCut, world: OracleWorld): void {
  const ignoredUpTo = subtract(state.horizon, world.limits.ttl);
  // E-1: sightings of a lane that has left never count again, even if the lane returns.
  state.sightings = state.sightings.filter((it) => cut.lanes.some((lane) => lane.name === it.lane));
  for (const lane of cut.lanes) {
    for (const { txid, timestamp } of lane.sightings) {
      if (timestamp <= ignoredUpTo || state.remembered.some((it) => it.txid === txid)) continue;
      state.sightings.push({ lane: lane.name, txid, timestamp });
    }
  }
}

/** S-6, O-2: drops state that is no longer needed. Returns the number of transactions still due. */
function prune(state: State, cut: OracleCut, world: OracleWorld): number {
  const { ttl } = world.limits;
  const ignoredUpTo = subtract(state.horizon, ttl);
  state.sightings = state.sightings.filter((it) => it.timestamp > ignoredUpTo);
  let stillDue = 0;
  for (const txid of new Set(state.sightings.map((it) => it.txid))) {
    const c = timestampsOf(txid, state.sightings, cut, ignoredUpTo)[cut.f];
    if (c === undefined || c > state.horizon) continue;
    const metadata = world.metadata(txid);
    if (metadata === undefined) throw new Error("the oracle is missing a body within the horizon");
    if (isInTime(c, state.horizon, metadata.validUntil, ttl)) stillDue++;
    else if (world.dropsNothing !== true) state.sightings = state.sightings.filter((it) => it.txid !== txid);
  }
  if (world.dropsNothing === true) return stillDue;
  state.remembered = state.remembered.filter((it) => state.horizon < it.validUntil + ttl);
  return stillDue;
}

function orderCut(state: State, cut: OracleCut, world: OracleWorld): OracleResult {
  const parentHorizon = state.horizon;
  const ignoredUpTo = subtract(parentHorizon, world.limits.ttl);
  const heads = cut.lanes.filter((it) => it.counts).map((it) => it.head);
  heads.sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
  const reached = heads[cut.f] ?? 0n;
  const isCatchingUp = reached <= parentHorizon;
  if (isCatchingUp && !cut.lanes.some((it) => it.batches > 0)) return { kind: "rejected" };
  const tipsHorizon = isCatchingUp ? parentHorizon : reached;
  addSightings(state, cut, world);
  const liveBefore = cut.lanes.map((lane) => state.sightings.filter((it) => it.lane === lane.name).length);
  const candidates: Candidate[] = [];
  for (const txid of new Set(state.sightings.map((it) => it.txid))) {
    const timestamps = timestampsOf(txid, state.sightings, cut, ignoredUpTo);
    const c = timestamps[cut.f];
    if (c !== undefined && c <= tipsHorizon)
      candidates.push({ txid, timestamps, c, metadata: world.metadata(txid) });
  }
  const due = candidates.filter(
    ({ c, metadata }) =>
      metadata !== undefined && isInTime(c, parentHorizon, metadata.validUntil, world.limits.ttl),
  );
  const choice = isCatchingUp
    ? { horizon: parentHorizon, full: false, block: [] }
    : choose(due, parentHorizon, tipsHorizon, cut, world.limits);
  const missing = candidates.filter(({ c, metadata }) => metadata === undefined && c <= choice.horizon);
  if (missing.length > 0) return { kind: "missing", txids: missing.map((it) => it.txid).sort() };

  const transactions = choice.block.map(({ txid, c, metadata }) => {
    const validUntil = metadata?.validUntil ?? 0n;
    let time = c;
    if (time < parentHorizon + 1n) time = parentHorizon + 1n;
    if (time < state.lastTime + 1n) time = state.lastTime + 1n;
    state.lastTime = time;
    state.sightings = state.sightings.filter((it) => it.txid !== txid);
    state.remembered.push({ txid, validUntil });
    return { txid, time, expired: time > validUntil };
  });
  state.horizon = choice.horizon;
  const stillDue = prune(state, cut, world);
  const last = transactions.at(-1)?.time ?? 0n;
  return {
    kind: "block",
    horizon: choice.horizon,
    full: choice.full,
    transactions,
    lastTime: state.lastTime,
    timersUntil: last > choice.horizon ? last : choice.horizon,
    stillDue,
    liveBefore,
    live: cut.lanes.map((lane) =>
      state.sightings
        .filter((it) => it.lane === lane.name)
        .map(({ txid, timestamp }) => ({ txid, timestamp }))
        .sort((a, b) => (a.timestamp < b.timestamp ? -1 : 1)),
    ),
    remembered: state.remembered.map((it) => ({ ...it })),
  };
}

/** Returns the result of the last cut in the history. */
export function orderByOracle(history: readonly OracleCut[], world: OracleWorld): OracleResult {
  const state: State = {
    horizon: world.genesisTime,
    lastTime: world.genesisTime,
    sightings: [],
    remembered: [],
  };
  let result: OracleResult = { kind: "rejected" };
  for (const cut of history) {
    result = orderCut(state, cut, world);
    if (result.kind !== "block") return result;
  }
  return result;
}
