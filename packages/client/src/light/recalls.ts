/** N-314: reads the marks that recalls and blocks have left on a record. */
import type { Id } from "@touchmark/core";
import {
  type AcceptedRemedy,
  type Keyspace,
  type MarkDecision,
  type Recall,
  type RecallSubject,
  recallCounts,
  recallMarks,
  recalls,
} from "@touchmark/state";
import { ClientError } from "../errors.ts";

export interface OpenRecall {
  readonly id: Id<"rcll">;
  readonly record: Recall;
  /** The recall applies to an installed part, which the mark does not name. */
  readonly isInPart: boolean;
  /** RC-3: only a correction or a reused number links the goods to the source. */
  readonly mayContain?: boolean | undefined;
  readonly decision?: MarkDecision | undefined;
}

export interface UnitRecall extends OpenRecall {
  /** The unit that was checked. */
  readonly unit: Id<"unit">;
  readonly serial: string;
  readonly remedy: AcceptedRemedy | undefined;
}

type Read = <K, V>(space: Keyspace<K, V>, key: K) => Promise<V | undefined>;

export function isUnrepaired({ remedy }: UnitRecall): boolean {
  return remedy?.kind !== "repair";
}

/**
 * The open recalls and blocks of the subject. `read` must never go back to older state. A removal moves the last mark
 * to a lower index, so reading downwards then misses no mark, even if the list changes meanwhile.
 * `onPending` is called if the ledger has yet to copy some marks to the list (RC-13).
 */
export async function* openRecallsOn(
  read: Read,
  subject: RecallSubject,
  onPending?: () => void,
): AsyncGenerator<OpenRecall> {
  const { open = 0, isPending = false } = (await read(recallCounts, subject)) ?? {};
  if (isPending) onPending?.();
  for (let index = open - 1; index >= 0; index--) {
    const mark = await read(recallMarks, { subject, index });
    if (mark === undefined) continue;
    const record = await read(recalls, mark.recall);
    if (record === undefined) throw new ClientError("UNPROVEN", recalls.name, "a counted recall is missing");
    if (record.status === "OPEN") {
      yield {
        id: mark.recall,
        record,
        isInPart: mark.isInPart,
        decision: mark.decision,
        mayContain: mark.mayContain,
      };
    }
  }
}
