/**
 * N-186, N-187: a sweep compares the file store with the ledger's file records, and corrects the differences. It makes
 * replication reliable, because offers can be lost and a node can be down during an upload. It looks only at names and
 * sizes. The scrub in `maintenance.ts` reads the bytes.
 *
 * A sweep has three passes:
 * 1. It deletes garbage: copies that are blocked, or that no record needs. A node that does not replicate also deletes
 *    a copy once f + 1 validators say that they hold it, and offers the file until then.
 * 2. It deletes the partial files that are abandoned, or whose upload or fetch is no longer needed.
 * 3. On a node that replicates, it queues a fetch for each missing file that a peer has. A validator that has caught up
 *    passes on the files that no peer has, so that overdue uploads are reported to the ledger.
 *
 * Deleting is the dangerous part, because a copy may be the last one. What must stay true:
 * - While the node is behind, a sweep deletes only blocked copies and abandoned partial files. The node may not know a
 *   copy's record yet.
 * - Copies are deleted only through `LocalCopies.sweeping`. A new record for the same bytes can appear during a step,
 *   and its owner does not upload a file that the node has reported as present.
 * - The store and the ledger are read in batches, because either can have more files than fit in memory.
 * - A sweep keeps no position. It may stop at any point, and the next one starts from the beginning.
 */
import { setImmediate } from "node:timers/promises";
import { compareBytes } from "@touchmark/core";
import { type ProgressListener, throttled } from "@touchmark/node/runtime/progress";
import type { BlockList } from "./block-list.ts";
import { type Content, nameOf, parseName } from "./content.ts";
import type { FilePeers } from "./file-peers.ts";
import { FILES_PER_QUERY } from "./file-protocol.ts";
import type { FileStore } from "./file-store.ts";
import type { FileTelemetry } from "./file-telemetry.ts";
import type { LocalCopies } from "./local-copies.ts";
import type { PartialFiles } from "./partial-files.ts";
import type { FileLedger, FileNetwork } from "./ports.ts";
import type { Replicator } from "./replicator.ts";
import { fileOfUpload } from "./uploads.ts";

export interface SweepParts {
  readonly ledger: FileLedger;
  readonly network: FileNetwork;
  readonly store: FileStore;
  readonly local: LocalCopies;
  readonly partials: PartialFiles;
  readonly blocked: BlockList;
  readonly peers: FilePeers;
  readonly replicator: Replicator;
  readonly telemetry: FileTelemetry;
  readonly signal: AbortSignal;
  replicates(): Promise<boolean>;
}

/** The names of missing files that a sweep holds in one set. It holds nothing else that grows with the files. */
const NAMES_MAX = 50_000;

/** Queues the missing files for fetching, and deletes the copies and partial files that are not needed. */
export async function sweep(parts: SweepParts): Promise<void> {
  const { network, store, partials, telemetry, signal } = parts;
  // A node that is behind, such as after a restore, does not know the records of its newest files.
  const { isCaughtUp, isValidator } = await network.status();
  const replicates = await parts.replicates();

  const totals = { files: 0, bytes: 0 };
  const report = throttled((step) => telemetry.log("info", "sweeping the file store", { step }));
  let checked = 0;
  for await (const batch of batchesOf(store.list())) {
    signal.throwIfAborted();
    for (const { size } of await removeGarbage(parts, batch, { isCaughtUp, replicates })) {
      totals.files++;
      totals.bytes += size;
    }
    checked += batch.length;
    report(`checked ${checked} stored files`);
  }

  for (const name of await partials.names()) {
    const isGarbage = isCaughtUp && !(await isInTransfer(parts, name));
    if (isGarbage || (await partials.isAbandoned(name))) await partials.remove(name);
  }

  const { missing, available } = await fetchMissing(
    parts,
    replicates ? missingFiles(parts, report) : [],
    isValidator && isCaughtUp,
  );
  telemetry.totals = { ...totals, missing };
  telemetry.swept(available);
}

/** Returns the copies that remain. */
async function removeGarbage(
  parts: SweepParts,
  copies: readonly Content[],
  { isCaughtUp, replicates }: { readonly isCaughtUp: boolean; readonly replicates: boolean },
): Promise<readonly Content[]> {
  const { ledger, local, blocked } = parts;
  const remaining: Content[] = [];
  await local.sweeping(async (remove) => {
    const registered = copies.filter((it) => !blocked.has(it.digest) && ledger.isRegistered(it));
    const needed = new Set(replicates ? registered : await offer(parts, registered));
    for (const copy of copies) {
      const isGarbage = blocked.has(copy.digest) || (isCaughtUp && !needed.has(copy));
      if (isGarbage) {
        const isRemoved = await remove(copy);
        if (isRemoved) continue;
      }
      remaining.push(copy);
    }
  });
  // The lookups are synchronous, so requests run only if the sweep yields.
  await setImmediate();
  return remaining;
}

/** The partial file of a fetch is named after its content, and that of an upload after its record. */
async function isInTransfer({ ledger, blocked, store }: SweepParts, name: string): Promise<boolean> {
  const id = fileOfUpload(name);
  const content = id === undefined ? parseName(name) : ledger.contentOf(id);
  if (content === undefined || blocked.has(content.digest)) return false;
  return ledger.isRegistered(content) && !(await store.has(content));
}

/** Reads the ledger and the store side by side, since both are in order of digest. */
async function* missingFiles(
  { ledger, store, blocked, signal }: SweepParts,
  report: ProgressListener,
): AsyncIterable<Content> {
  const copies = store.list()[Symbol.asyncIterator]();
  let copy = await copies.next();
  let checked = 0;
  for await (const page of ledger.pages()) {
    signal.throwIfAborted();
    for (const file of page) {
      while (!copy.done && compareBytes(copy.value.digest, file.digest) < 0) copy = await copies.next();
      const isListed = !copy.done && nameOf(copy.value) === nameOf(file);
      // Some S3 servers list in another order, so only a lookup shows that a copy is missing.
      if (!isListed && !blocked.has(file.digest) && !(await store.has(file))) yield file;
    }
    checked += page.length;
    report(`checked ${checked} files on the ledger`);
  }
}

/** Returns the number of missing files, and the names of the first ones that a peer has. */
async function fetchMissing({ ledger, peers, replicator }: SweepParts, files: Contents, reports: boolean) {
  const available = new Set<string>();
  const nowhere = new Set<string>();
  let missing = 0;
  // Asks in batches first, because many records may never have been uploaded.
  for await (const batch of batchesOf(files)) {
    missing += batch.length;
    const holders = await peers.holdersOfEach(batch, false);
    for (const [at, file] of batch.entries()) {
      if (holders[at]?.[0] !== undefined) {
        replicator.want(file);
        if (available.size < NAMES_MAX) available.add(nameOf(file));
      } else if (reports) nowhere.add(nameOf(file));
    }
    if (nowhere.size < NAMES_MAX) continue;
    await ledger.reportMissing(nowhere);
    nowhere.clear();
  }
  if (nowhere.size > 0) await ledger.reportMissing(nowhere);
  return { missing, available };
}

/** A node that does not replicate keeps an upload until f + 1 validators have it. Returns the files to keep. */
async function offer({ peers }: SweepParts, files: readonly Content[]): Promise<readonly Content[]> {
  const holders = files.length === 0 ? [] : await peers.holdersOfEach(files, true);
  return files.filter((_, at) => peers.countValidators(holders[at] ?? []) < peers.requiredCopies);
}

type Contents = AsyncIterable<Content> | Iterable<Content>;

async function* batchesOf(files: Contents): AsyncIterable<readonly Content[]> {
  const batch: Content[] = [];
  for await (const file of files) if (batch.push(file) === FILES_PER_QUERY) yield batch.splice(0);
  if (batch.length > 0) yield batch;
}
