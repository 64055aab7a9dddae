import { bytesToKey, type Digest, type Epoch, type Height, type Nanos } from "@touchmark/core";
import type { Admission, TransactionMetadata } from "../protocol/block.ts";
import type { ValidatorKey } from "../protocol/committee.ts";
import type {
  Cut,
  FinalityCertificate,
  LaneBatch,
  MessageOf,
  PrepareCertificate,
  SetChange,
  Tip,
} from "../protocol/messages.ts";
import type { FinalSnapshot } from "../protocol/snapshot.ts";

/** P-7, S-3: a record in the write-ahead log (WAL), which holds everything that must survive a crash. */
export type WalRecord = { readonly kind: "checkpoint"; readonly checkpoint: Checkpoint } | WalEntry;

/** Any WAL record other than a checkpoint. */
export type WalEntry =
  | { readonly kind: "body"; readonly transaction: TransactionMetadata; readonly arrived: Nanos }
  | { readonly kind: "batch"; readonly batch: LaneBatch }
  /** S-5: evidence that may not be on chain yet. */
  | { readonly kind: "evidence"; readonly evidence: MessageOf<"evidence"> }
  | { readonly kind: "cut"; readonly epoch: Epoch; readonly cut: Cut }
  | { readonly kind: "certificate"; readonly certificate: PrepareCertificate }
  | { readonly kind: "finality"; readonly finality: FinalityCertificate }
  /** K-5: only a recovery from the loss of a quorum reads this record. */
  | { readonly kind: "committed"; readonly certificate: MessageOf<"committed"> }
  /** A message signed by this replica, which it may have to resend byte for byte. */
  | { readonly kind: "sent"; readonly message: SignedOnce }
  | { readonly kind: "acceptedView"; readonly newView: MessageOf<"newView"> }
  /** M-3: only a protocol fork writes this record. */
  | { readonly kind: "custom"; readonly message: MessageOf<"custom"> };

/** Messages that a correct validator signs at most once per view and height. */
export type SignedOnce = MessageOf<"preprepare" | "prepare" | "commit" | "final" | "viewChange" | "newView">;

/**
 * A point from which a replica can restart. The host may delete all earlier records once the checkpoint and
 * the state at its height are durable. `retained` holds the earlier records that are still needed (P-7, S-3).
 * A transaction body with no retained record is either in a block or no longer needed.
 */
export interface Checkpoint extends FinalSnapshot {
  /** The ends of past epochs, for peers that are still in them. */
  readonly epochEnds: readonly SetChange[];
  readonly retained: readonly WalEntry[];
}

/** What the host provides when it starts a replica. */
export interface RecoveredState {
  readonly records: readonly WalRecord[];
  /** The latest height whose state is durable. Checkpoints above it are not used as starting points. */
  readonly stateHeight: Height;
  /** S-2 (b): that state's sender check, needed to sight transactions during recovery. */
  readonly admission: Admission;
  /** P-7, S-3: the WAL is lost or out of date, so the replica must not sign anything. */
  readonly observeOnly: boolean;
}

/** Y-1: the checkpoint to start from and the records to replay on top of it. */
export interface StartingPoint {
  readonly checkpoint: Checkpoint | undefined;
  readonly records: readonly WalEntry[];
}

/** Selects the newest checkpoint whose state is durable, with its retained records and all later ones. */
export function startingPoint({
  records,
  stateHeight,
}: Pick<RecoveredState, "records" | "stateHeight">): StartingPoint {
  const at = records.findLastIndex(
    (it) => it.kind === "checkpoint" && it.checkpoint.data.order.height <= stateHeight,
  );
  const found = records[at];
  const checkpoint = found?.kind === "checkpoint" ? found.checkpoint : undefined;
  const later = records.slice(at + 1).flatMap((it, i): readonly WalEntry[] => {
    if (it.kind !== "checkpoint") return [it];
    // P-7: if the state is older than the whole WAL, the first checkpoint has the only copy of signed messages.
    const retained = at < 0 && i === 0 ? it.checkpoint.retained : [];
    // P-1: the certificate of a later checkpoint still determines the height at which voting may resume.
    return [{ kind: "finality", finality: it.checkpoint.finality }, ...retained];
  });
  return { checkpoint, records: [...(checkpoint?.retained ?? []), ...later] };
}

export interface JournalContext {
  isSelf(key: ValidatorKey): boolean;
}

/** A final height and the lane tips at that height. Batches of lanes not listed here are all retained. */
export interface JournalPoint {
  readonly epoch: number;
  readonly height: number;
  readonly lanes: readonly { readonly key: ValidatorKey; readonly tip: Tip; readonly dead: boolean }[];
}

type JournalEntry = Exclude<WalEntry, { readonly kind: "body" | "custom" }>;

/** The journal is compacted when it exceeds twice its last compacted size by this many records. */
const GROWTH_MAX = 256;

/**
 * An in-memory copy of the WAL records that may still be needed. A checkpoint takes its retained records from
 * here, so it also includes messages that are signed but not yet durable. Body records are left out, because
 * the transaction table has the same data.
 */
export class Journal {
  private records: JournalEntry[] = [];
  private compactedSize = 0;

  get needsCompaction(): boolean {
    return this.records.length > 2 * this.compactedSize + GROWTH_MAX;
  }

  /** Adds a record that is being persisted, or that was read during recovery. */
  append(record: WalRecord): void {
    if (record.kind !== "checkpoint" && record.kind !== "body" && record.kind !== "custom") {
      this.records.push(record);
    }
  }

  /**
   * Y-1, P-7, S-3: drops the records that a restart from this height does not need, and returns the rest:
   *
   * - messages, cuts and certificates above the height, and the view messages of the highest view
   * - batches beyond the lane tips, and the newest own batch, so that no sequence number is signed twice
   * - evidence that is not yet on chain
   */
  compact({ epoch, height, lanes }: JournalPoint, context: JournalContext): readonly WalEntry[] {
    const tips = new Map(lanes.map(({ key, tip }) => [bytesToKey(key), tip.seq]));
    const dead = new Set(lanes.filter((it) => it.dead).map(({ key }) => bytesToKey(key)));
    const newest = this.newestOwn(context);
    const views = this.highestViews(epoch);
    const isNeeded = (record: JournalEntry): boolean => {
      switch (record.kind) {
        case "batch":
          return (
            record.batch === newest || record.batch.seq > (tips.get(bytesToKey(record.batch.lane)) ?? -1)
          );
        case "evidence":
          // S-5: evidence is resent until the validator's suspension has taken effect.
          return !dead.has(bytesToKey(record.evidence.first.lane));
        case "cut":
          return record.cut.height > height;
        case "certificate":
        case "committed":
          return record.certificate.height > height;
        case "finality":
          return record.finality.height > height;
        case "sent":
        case "acceptedView": {
          const slot = slotOf(record);
          return slot.height === undefined ? views.get(slot.name) === record : slot.height > height;
        }
      }
    };
    this.records = this.records.filter(isNeeded);
    this.compactedSize = this.records.length;
    return [...this.records];
  }

  private newestOwn({ isSelf }: JournalContext): LaneBatch | undefined {
    let newest: LaneBatch | undefined;
    for (const record of this.records) {
      if (record.kind !== "batch" || record.batch.seq <= (newest?.seq ?? 0)) continue;
      if (isSelf(record.batch.lane)) newest = record.batch;
    }
    return newest;
  }

  /** The latest VIEW-CHANGE, sent NEW-VIEW and accepted NEW-VIEW, from this epoch or a later one. */
  private highestViews(epoch: number): ReadonlyMap<string, WalEntry> {
    const highest = new Map<string, WalEntry>();
    for (const record of this.records) {
      if (record.kind !== "sent" && record.kind !== "acceptedView") continue;
      const { name, height, view } = slotOf(record);
      if (height !== undefined || view.epoch < epoch) continue;
      const known = highest.get(name);
      const before =
        known?.kind === "sent" || known?.kind === "acceptedView" ? slotOf(known).view : undefined;
      const isHigher =
        before === undefined ||
        view.epoch > before.epoch ||
        (view.epoch === before.epoch && view.view >= before.view);
      if (isHigher) highest.set(name, record);
    }
    return highest;
  }
}

interface RecordSlot {
  readonly name: string;
  /** Undefined for VIEW-CHANGE and NEW-VIEW. */
  readonly height: number | undefined;
  readonly view: { readonly epoch: number; readonly view: number };
}

function slotOf(record: Extract<WalEntry, { readonly kind: "sent" | "acceptedView" }>): RecordSlot {
  if (record.kind === "acceptedView") {
    return { name: "acceptedView", height: undefined, view: record.newView };
  }
  const { message } = record;
  const { kind, epoch } = message;
  return {
    name: kind,
    height: heightOf(message),
    view: { epoch, view: message.view ?? 0 },
  };
}

function heightOf(message: SignedOnce): number | undefined {
  if (message.kind === "preprepare") return message.cut.height;
  return message.kind === "viewChange" || message.kind === "newView" ? undefined : message.height;
}

/** Y-1: a chunk of a checkpoint, which is stored next to the WAL. */
export interface WalChunk {
  readonly digest: Digest;
  bytes(): Uint8Array;
}
