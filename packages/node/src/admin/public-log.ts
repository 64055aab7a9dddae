import { type Chain, type Checkpoint, type DurableRecord, startingPoint } from "@touchmark/consensus";
import type { Height } from "@touchmark/core";
import type { NodeError } from "../runtime/errors.ts";
import { Wal } from "../storage/wal/wal.ts";

/** N-112: what a log has that isn't its validator's own: the checkpoint from which anybody can go on (Y-1). */

function openLog(path: string, chain: Chain): Promise<Wal> {
  const onFailure = (error: NodeError): never => {
    throw error;
  };
  return Wal.open({ path, chain, onFailure });
}

/** Of a log that nobody writes. */
export async function recordsOf(path: string, chain: Chain): Promise<readonly DurableRecord[]> {
  const log = await openLog(path, chain);
  const { records } = log.takeRecovered();
  await log.close();
  return records;
}

export async function newestCheckpoint(
  path: string,
  chain: Chain,
  stateHeight: Height,
): Promise<Checkpoint | undefined> {
  return startingPoint({ records: await recordsOf(path, chain), stateHeight }).checkpoint;
}

/** A new log in which nothing is signed; an empty one where there is no checkpoint yet. */
export async function writeLog(
  path: string,
  chain: Chain,
  checkpoint: Checkpoint | undefined,
): Promise<void> {
  const failed = Promise.withResolvers<never>();
  failed.promise.catch(() => undefined);
  const log = await Wal.open({ path, chain, onFailure: failed.reject });
  try {
    if (checkpoint !== undefined) {
      log.append({ kind: "checkpoint", checkpoint: { ...checkpoint, kept: [] } });
      await Promise.race([new Promise<void>((done) => log.whenDurable(done)), failed.promise]);
    }
  } finally {
    await log.close();
  }
}
