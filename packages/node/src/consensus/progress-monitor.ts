/** N-1006: adds a duration and the validators' names to the replica's diagnosis. Consensus never uses it. */
import { type Diagnosis, LANES_MAX, type Phase } from "@touchmark/consensus";
import {
  Height,
  integer,
  list,
  MILLISECOND,
  optional,
  text,
  tuple,
  type ValueOf,
  View,
} from "@touchmark/core";

/** The wait is counted in ticks, so neither a wrong clock nor a pause of this process affects it. */
const TICK_MS = 1_000;
/** Replacing a failed leader takes less time than this. */
const STUCK_TICKS_MIN = 5;

const shortText = text(0, 1_024);
const labels = list(shortText, 0, LANES_MAX);
const count = integer(0, Number.MAX_SAFE_INTEGER);

export const progressReport = tuple({
  /** The lowest height that is not final on this node. */
  height: Height.schema,
  view: View.schema,
  leader: shortText,
  viewTimeoutMs: count,
  phase: shortText,
  /** The phase in words. */
  waitingFor: shortText,
  missing: labels,
  /** While this node asks for another leader, the validators that do not. */
  missingComplaints: labels,
  /** Absent unless the height is stuck. */
  stuckSeconds: optional(count),
});
export type ProgressReport = ValueOf<typeof progressReport>;

const WAITING_FOR: Readonly<Record<Phase, string>> = {
  idle: "a transaction, or the time of the next block",
  pings: "enough validators to answer pings, because the next block is needed",
  lanes: "new batches from more validators, without which no leader can propose a block",
  proposal: "the leader's proposal",
  batches: "batches that the block includes and this node lacks",
  bodies: "transaction bodies that this node lacks",
  prepare: "a quorum of PREPARE votes",
  commit: "a quorum of COMMIT votes",
  block: "a peer to send the block, which is already decided",
  execution: "this node to execute the block",
  final: "a quorum of signatures of this node's result (FINAL votes)",
  viewChange: "a quorum to join the view change",
  newView: "the new leader to start its view",
};

interface ProgressOptions {
  /** Undefined while the replica does not run. */
  diagnose(): Diagnosis | undefined;
  labelOf(key: Uint8Array): string;
}

export class ProgressMonitor {
  private readonly options: ProgressOptions;
  private readonly timer = setInterval(() => this.tick(), TICK_MS).unref();
  /** The height that was needed at the latest tick, and the ticks since it was first needed. */
  private wait: { readonly height: Height; readonly ticks: number } | undefined;

  constructor(options: ProgressOptions) {
    this.options = options;
  }

  close(): void {
    clearInterval(this.timer);
  }

  private tick(): void {
    const diagnosis = this.options.diagnose();
    if (diagnosis === undefined || diagnosis.phase === "idle") {
      this.wait = undefined;
      return;
    }

    const { height } = diagnosis;
    this.wait = { height, ticks: this.wait?.height === height ? this.wait.ticks + 1 : 0 };
  }

  get report(): ProgressReport | undefined {
    const { diagnose, labelOf } = this.options;
    const diagnosis = diagnose();
    if (diagnosis === undefined) return undefined;

    const { height, view, phase, rejection } = diagnosis;
    const ticks = phase !== "idle" && this.wait?.height === height ? this.wait.ticks : 0;
    const rejected = rejection === undefined ? "" : `, after this node rejected one (${rejection})`;
    return {
      height,
      view,
      leader: labelOf(diagnosis.leader),
      viewTimeoutMs: Number(diagnosis.viewTimeout / MILLISECOND),
      phase,
      waitingFor: WAITING_FOR[phase] + rejected,
      missing: diagnosis.missing.map(labelOf),
      missingComplaints: diagnosis.missingComplaints.map(labelOf),
      stuckSeconds: ticks >= STUCK_TICKS_MIN ? (ticks * TICK_MS) / 1_000 : undefined,
    };
  }
}
