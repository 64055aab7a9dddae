import type { ValidatorKey } from "../committee.ts";
import type { Shared } from "../replica-state.ts";
import type { TransactionRecord } from "../transactions.ts";
import type { Lane } from "./lane.ts";

/** The lanes that name a transaction. */
interface Entry {
  readonly lanes: Set<Lane>;
  /** How many of them count (O-1): a joiner's doesn't yet, and a dead one no more (E-1). */
  counting: number;
  /** S-6: the lowest stamp that one of those gave it. */
  lowest: bigint;
}

/** Later than every stamp. */
export const NO_TIMESTAMP = 0xffff_ffff_ffff_ffffn;

/** S-2, S-6: which lanes name a transaction that is not yet ordered; the own one too. */
export class Carriers {
  private readonly shared: Shared;
  private readonly entries = new Map<TransactionRecord, Entry>();
  /** Those of them that f+1 lanes carry: they become due. */
  private readonly common = new Set<TransactionRecord>();

  constructor(shared: Shared) {
    this.shared = shared;
  }

  /** A lane names it. True if that makes it one that f+1 lanes carry; none where that changes nothing. */
  note(lane: Lane, record: TransactionRecord, timestamp: bigint): boolean | undefined {
    const entry = this.entries.get(record) ?? { lanes: new Set<Lane>(), counting: 0, lowest: NO_TIMESTAMP };
    this.entries.set(record, entry);
    if (entry.lanes.has(lane)) return undefined;
    entry.lanes.add(lane);
    if (!this.counts(lane)) return undefined;
    entry.counting++;
    if (timestamp < entry.lowest) entry.lowest = timestamp;
    const isShared = entry.counting === this.shared.state.committee.f + 1;
    if (isShared) this.common.add(record);
    return isShared;
  }

  /** O-1, E-1: whether a lane's word counts: no joiner, and nobody proven faulty, may make up the f + 1. */
  private counts(lane: Lane): boolean {
    return !lane.dead && this.shared.state.committee.indexOf(lane.key) !== undefined;
  }

  countOf(record: TransactionRecord): number {
    return this.entries.get(record)?.counting ?? 0;
  }

  /** The lowest stamp by a lane that counts. */
  lowestOf(record: TransactionRecord): bigint {
    return this.entries.get(record)?.lowest ?? NO_TIMESTAMP;
  }

  /** Those whose lanes name the transaction hold its content. */
  ownersOf(record: TransactionRecord): readonly ValidatorKey[] {
    return [...(this.entries.get(record)?.lanes ?? [])].map((lane) => lane.key);
  }

  /** E-1: another set, so other lanes count, and f may be another. */
  recount(): void {
    const { f } = this.shared.state.committee;
    this.common.clear();
    for (const [record, entry] of this.entries) {
      entry.counting = [...entry.lanes].filter((lane) => this.counts(lane)).length;
      if (entry.counting > f) this.common.add(record);
    }
  }

  /** Whatever is over, or named by nothing any more, is forgotten. */
  forget(isOver: (record: TransactionRecord) => boolean): void {
    for (const record of this.entries.keys()) {
      if (!isOver(record) && record.uses > 0) continue;
      this.entries.delete(record);
      this.common.delete(record);
    }
  }

  /** What f+1 lanes carry. */
  get ofMany(): ReadonlySet<TransactionRecord> {
    return this.common;
  }
}
