/** N-186, N-187: compares the store with the ledger's file records. */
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

/** Queues the missing files for fetching, and deletes the copies and partial files that are not needed. */
export function sweep(parts: SweepParts): Promise<void> {
  const { network, store, local, partials, blocked, telemetry } = parts;
  return local.sweeping(async (remove) => {
    // The list precedes the scan, so every listed copy had its record before the scan began.
    const stored = new Map<string, Content>();
    for await (const content of store.list()) stored.set(nameOf(content), content);
    // A node that is behind, such as after a restore, does not know the records of its newest files.
    const { isCaughtUp, isValidator } = await network.status();
    const { needed, missing, available } = await scan(parts, stored);
    const totals = { files: 0, bytes: 0, missing: missing.size };
    for (const [name, content] of stored) {
      const isGarbage = blocked.has(content.digest) || (isCaughtUp && !needed.has(name));
      if (isGarbage && (await remove(content))) continue;
      totals.files++;
      totals.bytes += content.size;
    }
    for (const name of await partials.names()) {
      const isGarbage = isCaughtUp && !isInTransfer(parts, name, stored);
      if (isGarbage || (await partials.isAbandoned(name))) await partials.remove(name);
    }
    telemetry.totals = totals;
    telemetry.swept(available);
    const nowhere = new Set([...missing].filter((it) => !available.has(it)));
    if (isValidator && isCaughtUp && nowhere.size > 0) await parts.ledger.reportMissing(nowhere);
  });
}

/** The partial file of a fetch is named after its content, and that of an upload after its record. */
function isInTransfer(
  { ledger, blocked }: SweepParts,
  name: string,
  stored: ReadonlyMap<string, Content>,
): boolean {
  const id = fileOfUpload(name);
  const content = id === undefined ? parseName(name) : ledger.contentOf(id);
  if (content === undefined || blocked.has(content.digest)) return false;
  return ledger.isRegistered(content) && !stored.has(nameOf(content));
}

/** Returns the names of the copies to keep, of the missing files, and of those that a peer has. */
async function scan(parts: SweepParts, stored: ReadonlyMap<string, Content>) {
  const { ledger, blocked, signal } = parts;
  const replicates = await parts.replicates();
  const needed = new Set<string>();
  const available = new Set<string>();
  const missing = new Set<string>();
  for await (const page of ledger.pages()) {
    signal.throwIfAborted();
    const files = page.filter((it) => !blocked.has(it.digest));
    const { held = [], absent = [] } = Object.groupBy(files, (it) =>
      stored.has(nameOf(it)) ? "held" : "absent",
    );
    for (const file of replicates ? held : await offer(parts, held)) needed.add(nameOf(file));
    if (!replicates) continue;
    for (const file of absent) missing.add(nameOf(file));
    for (const file of await fetchAvailable(parts, absent)) available.add(nameOf(file));
  }
  return { needed, missing, available };
}

/** Asks in batches first, because many records may never have been uploaded. */
async function fetchAvailable({ peers, replicator }: SweepParts, files: readonly Content[]) {
  const available: Content[] = [];
  for (const batch of batchesOf(files)) {
    const holders = await peers.holdersOfEach(batch, false);
    const held = batch.filter((_, at) => holders[at]?.[0] !== undefined);
    for (const file of held) replicator.want(file);
    available.push(...held);
  }
  return available;
}

/** A node that does not replicate keeps an upload until f + 1 validators have it. Returns the files to keep. */
async function offer({ peers }: SweepParts, files: readonly Content[]): Promise<readonly Content[]> {
  const kept: Content[] = [];
  for (const batch of batchesOf(files)) {
    const holders = await peers.holdersOfEach(batch, true);
    kept.push(...batch.filter((_, at) => peers.countValidators(holders[at] ?? []) < peers.requiredCopies));
  }
  return kept;
}

function* batchesOf(files: readonly Content[]): Iterable<readonly Content[]> {
  for (let at = 0; at < files.length; at += FILES_PER_QUERY) yield files.slice(at, at + FILES_PER_QUERY);
}
