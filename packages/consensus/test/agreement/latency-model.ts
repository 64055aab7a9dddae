/**
 * An independent model of when the leader proposes each transaction, derived from S-4, C-2, O-1, O-5 and P-1.
 * It assumes that lanes always have new sightings, every link takes one message delay (md), execution and
 * disks are instant, nothing fails, and nothing waits for a block in flight (P-10).
 */
export interface Arrival {
  readonly at: bigint;
  /** The validator that the client submitted it to. The first n arrivals go to validators 0, 1 and so on. */
  readonly entry: number;
}

export interface Setting {
  readonly n: number;
  readonly md: bigint;
  readonly batchInterval: bigint;
}

const LEADER = 0;

function ascending(a: bigint, b: bigint): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** The k-th smallest value, counting from 0. */
function nth(values: readonly bigint[], k: number): bigint | undefined {
  return values.toSorted(ascending)[k];
}

function larger(a: bigint, b: bigint): bigint {
  return a > b ? a : b;
}

class Model {
  private readonly setting: Setting;
  private readonly arrivals: readonly Arrival[];

  constructor(setting: Setting, arrivals: readonly Arrival[]) {
    this.setting = setting;
    this.arrivals = arrivals;
  }

  /** S-1: when the body arrives at this lane's owner. */
  private timestamp({ at, entry }: Arrival, lane: number): bigint {
    return lane === entry ? at : at + this.setting.md;
  }

  /** S-4: a lane sends its first batch with its first transaction, then one every δ. */
  private firstBatch(lane: number): bigint {
    return this.arrivals[lane]?.at ?? 0n;
  }

  /** The head of the lane's newest batch that has reached the leader, or 0. */
  private head(lane: number, now: bigint): bigint {
    const { md, batchInterval } = this.setting;
    const sentBy = lane === LEADER ? now : now - md;
    const first = this.firstBatch(lane);
    return sentBy < first ? 0n : first + ((sentBy - first) / batchInterval) * batchInterval;
  }

  /** C-2, O-1, O-2: the transactions due in a cut of all batches that the leader holds. */
  due(now: bigint, done: ReadonlySet<number>): readonly number[] {
    const { n } = this.setting;
    const f = Math.floor((n - 1) / 3);
    const heads = Array.from({ length: n }, (_, lane) => this.head(lane, now));
    const horizon = nth(heads, f) ?? 0n;
    return this.arrivals.flatMap((arrival, i) => {
      if (done.has(i)) return [];
      const covered = heads.flatMap((head, lane) => {
        const timestamp = this.timestamp(arrival, lane);
        return timestamp <= head ? [timestamp] : [];
      });
      const c = nth(covered, f);
      return c !== undefined && c <= horizon ? [i] : [];
    });
  }

  /** The times at which a batch reaches the leader. */
  moments(until: bigint): readonly bigint[] {
    const { n, md, batchInterval } = this.setting;
    const moments: bigint[] = [];
    for (let lane = 0; lane < n; lane++) {
      const delay = lane === LEADER ? 0n : md;
      for (let at = this.firstBatch(lane); at <= until; at += batchInterval) moments.push(at + delay);
    }
    return moments.sort(ascending);
  }
}

/** Returns the proposal time of each transaction. */
export function proposalTimes(setting: Setting, arrivals: readonly Arrival[]): readonly bigint[] {
  const { md, batchInterval } = setting;
  // P-1: the parent's certificate takes 2 md.
  const apart = 2n * md;
  const model = new Model(setting, arrivals);
  const done = new Set<number>();
  const times: bigint[] = arrivals.map(() => 0n);
  const last = arrivals.reduce((latest, { at }) => larger(latest, at), 0n);
  let allowedAt = 0n;
  const moments = model.moments(last + 3n * md + 2n * batchInterval + apart);
  let next = 0;
  while (done.size < arrivals.length && next < moments.length) {
    // Advance to the next batch arrival, or to the parent's certificate.
    const now = larger(moments[next] ?? 0n, allowedAt);
    while ((moments[next] ?? now + 1n) <= now) next++;
    const due = model.due(now, done);
    if (due.length === 0) continue;
    for (const i of due) {
      done.add(i);
      times[i] = now;
    }
    allowedAt = now + apart;
  }
  return times;
}
