/** N-396: reconciles the chain database with the WAL at startup, since a crash loses what was not flushed. */
import type { FinalityCertificate, WalEntry, WalRecord } from "@touchmark/consensus";
import { Epoch, equalBytes, Height } from "@touchmark/core";
import type { ExecutorThread } from "./executor-thread.ts";

type Executor = Pick<ExecutorThread, "height" | "reader" | "final" | "restoreSetChanges" | "flush">;

export interface Restart {
  /** The records to start the replica with. */
  readonly records: readonly WalRecord[];
  /** The node may have reported every height up to this one as final. Zero if it has the state of them all. */
  readonly replayHeight: Height;
}

export async function reconcileWithWal(executor: Executor, records: readonly WalRecord[]): Promise<Restart> {
  const { height, reader } = executor;
  const entries = records.flatMap(entriesOf);
  const certificates = entries.flatMap((it) => (it.kind === "finality" ? [it.finality] : []));

  await restoreSetChanges(executor, records);
  await restoreCertificates(executor, certificates);

  // The node reports a height as final only after it has delivered that height, which needs its cut.
  const cuts = new Set(entries.flatMap((it) => (it.kind === "cut" ? [it.cut.height] : [])));
  const lost = certificates.map((it) => it.height).filter((it) => it > height && cuts.has(it));

  // A replica does not archive the heights before its checkpoint. If the crash lost some of them, the WAL
  // was not truncated yet, and the replica can start from an earlier point.
  const archived = (await reader.latestArchived()) ?? 0;
  const { first } = reader;
  const startingRecords = records.map((record, index): WalRecord => {
    if (record.kind !== "checkpoint" || index === 0) return record;
    const { finality } = record.checkpoint;
    const isUnarchived = finality.height > archived && finality.height >= first && finality.height <= height;
    return isUnarchived ? { kind: "finality", finality } : record;
  });

  return {
    records: startingRecords,
    replayHeight: Height.of(lost.reduce((max, it) => Math.max(max, it), 0)),
  };
}

/** A checkpoint stands for its certificate and the entries that it retains. */
function entriesOf(record: WalRecord): readonly WalEntry[] {
  if (record.kind !== "checkpoint") return [record];
  const { finality, retained } = record.checkpoint;
  return [{ kind: "finality", finality }, ...retained];
}

/** N-710: an imported state comes without the earlier validator set changes, but every checkpoint has them. */
async function restoreSetChanges(executor: Executor, records: readonly WalRecord[]): Promise<void> {
  const { reader } = executor;
  const checkpoint = records.findLast((it) => it.kind === "checkpoint")?.checkpoint;
  if (checkpoint === undefined || checkpoint.finality.height < reader.first - 1) return;
  if ((await reader.setChanges(Epoch.min, 1)) === undefined) executor.restoreSetChanges(checkpoint.epochEnds);
}

/** Stores the certificates that are missing for executed heights, so that the API reports them at once. */
async function restoreCertificates(
  executor: Executor,
  certificates: readonly FinalityCertificate[],
): Promise<void> {
  const { reader } = executor;
  const executed = certificates.filter((it) => it.height <= executor.height);
  for (const finality of executed.toSorted((a, b) => b.height - a.height)) {
    const root = reader.outcome(finality.height)?.stateRoot;
    if (root === undefined || (await reader.finality(finality.height)) !== undefined) break;
    // The replica halts on a certificate for another root, and reports why.
    if (equalBytes(root, finality.stateRoot)) executor.final(finality.height, finality);
  }
  await executor.flush();
}
