/**
 * `touchmark-node snapshot export` and `snapshot import`, and the snapshot file format. A snapshot holds a
 * checkpoint (the consensus state at one height), the ledger state at that height in verifiable "chunks", and
 * a "list" of the transactions of each recent height, which is needed to detect replays.
 */

import {
  closeSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname } from "node:path";
import {
  type Checkpoint,
  Committee,
  chunkDigests,
  finalityCertificate,
  type Manifest,
  type Message,
  MessageVerifier,
  manifest as manifestSchema,
  PackedChunk,
  SET_CHANGES_MAX,
  type SetChange,
  setChange,
  snapshotOf,
} from "@touchmark/consensus";
import {
  decode,
  Epoch,
  encode,
  type Height,
  isRejection,
  list,
  u32ToBytes,
  utf8ToBytes,
  variant,
} from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import { homePaths } from "@touchmark/node/config/home";
import { writeHomeVersion } from "@touchmark/node/config/home-version";
import type { ChainGenesis } from "@touchmark/node/execution/chain-genesis";
import { ChainReader } from "@touchmark/node/execution/chain-reader";
import { setChangeWrites } from "@touchmark/node/execution/chain-store";
import { installImport, replaceChain, StateImport } from "@touchmark/node/execution/state-import";
import { NodeError } from "@touchmark/node/runtime/errors";
import { reportProgress } from "@touchmark/node/runtime/progress";
import type {
  ImportChunk,
  ImportNeeds,
  SnapshotRequest,
  SnapshotResponse,
} from "@touchmark/node/sync/snapshot-protocol";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import {
  CHAIN_FORMAT,
  catalog,
  formatMismatch,
  type ImportCode,
  MemoryStore,
  numberOfKey,
  type Paging,
  recent,
  type SecretHolder,
  SnapshotImport,
  type StateHead,
  type Store,
  shareBefore,
  toStateRoot,
  type Write,
} from "@touchmark/state";
import { prepareDestination } from "./backup.ts";
import { createCheckpointWal, latestCheckpoint, readHomeGenesis, readStateVersion } from "./databases.ts";

export interface ExportedSnapshot {
  readonly snapshot: string;
  readonly chainId: string;
  readonly height: Height;
}

/** N-113: Exports the latest checkpoint, requesting its state from the node as a peer would (N-46). */
export async function exportSnapshot(
  home: string,
  to: string,
  serve: (request: SnapshotRequest) => Promise<SnapshotResponse>,
): Promise<ExportedSnapshot> {
  if (existsSync(to)) throw new NodeError("DESTINATION_EXISTS", { at: to });
  prepareDestination(to);

  const paths = homePaths(home);
  const start = readHomeGenesis(paths);
  const { chain } = start;
  await using reader = await ChainReader.open(nodeLedger, paths.chain);
  const checkpoint = await latestCheckpoint(paths.wal, chain, reader.height);
  if (checkpoint === undefined) throw new NodeError("NO_CHECKPOINT", { at: to });

  const { height, stateRoot } = checkpoint.finality;
  const fetchChunk = async (request: SnapshotRequest): Promise<Uint8Array> => {
    const response = await serve(request);
    if (response.kind === "chunk") return response.bytes;
    if (response.kind === "lists") return response.first;
    throw invalidSnapshot(
      to,
      `the state at height ${height} is no longer available; retry after the next checkpoint`,
    );
  };
  const state = {
    head: { height, root: toStateRoot(stateRoot) },
    chunk: (at: Uint8Array) => fetchChunk({ kind: "chunk", height, at }),
    list: (of: Height) => fetchChunk({ kind: "lists", height, of: [of] }),
  };

  const changes = (await readSetChanges(reader, to)).filter(({ finality }) => finality.height < height);
  await writeSnapshotFile(start, to, { checkpoint, changes, state });
  return { snapshot: to, chainId: chain.chainId, height };
}

/** N-86: All validator set changes since genesis. The importer trusts only the genesis validators. */
async function readSetChanges(reader: ChainReader, at: string): Promise<readonly SetChange[]> {
  const changes = await reader.setChanges(Epoch.of(0), SET_CHANGES_MAX + 1);
  if (changes === undefined) {
    throw invalidSnapshot(at, "this node does not have the validator set changes since genesis");
  }
  if (changes.length > SET_CHANGES_MAX) {
    throw invalidSnapshot(at, `the validator set has changed more than ${SET_CHANGES_MAX} times`);
  }
  return changes;
}

export interface ImportedSnapshot {
  readonly home: string;
  readonly height: Height;
}

/** Commands call this first, because they may scan the whole database before they open the snapshot. */
export function checkSnapshotPath(path: string | undefined): void {
  if (path !== undefined && !(existsSync(path) && statSync(path).isFile())) {
    throw invalidSnapshot(path, "file not found");
  }
}

/** N-113: Initialises the chain database and the WAL of a home directory that has neither. */
export async function importSnapshot(home: string, path: string): Promise<ImportedSnapshot> {
  const paths = homePaths(home);
  if (!existsSync(paths.config)) throw new NodeError("HOME_MISSING", { at: home });
  for (const directory of [paths.chain, paths.wal]) {
    if (existsSync(directory)) throw new NodeError("DESTINATION_EXISTS", { at: directory });
  }
  checkSnapshotPath(path);
  const start = readHomeGenesis(paths);
  using file = SnapshotFile.open(start, path);
  // N-1063: the state gets its place only after the home names its version.
  const directory = `${paths.chain}.snapshot`;
  await importState(start, directory, file);
  writeHomeVersion(home, await readStateVersion(directory));
  await createCheckpointWal(paths.wal, start.chain, file.checkpoint);
  replaceChain(paths.chain, directory);
  return { home, height: file.head.height };
}

/** Creates the chain database at `path` from a snapshot file. */
export async function importState(start: ChainGenesis, path: string, file: SnapshotFile): Promise<void> {
  // A crash may have left a complete import.
  installImport(path);
  const state = await StateImport.begin(path, start, file.finality);
  try {
    while (!state.isComplete) {
      const error = state.accept(await nextChunk(file, state.needs, file.path));
      if (error !== undefined) throw invalidSnapshot(file.path, error);
    }
    await state.finish(setChangeWrites(file.changes));
  } finally {
    await state.close();
  }
  installImport(path);
}

// The snapshot file format, and verified import of state chunks.

type ChunkBytes = Uint8Array | undefined;

/** T-10: A source of state chunks: a snapshot file or a running node. */
export interface StateChunks {
  readonly head: StateHead;
  /** The chunk that contains the state entry whose key hashes to `at`. */
  chunk(at: Uint8Array): ChunkBytes | Promise<ChunkBytes>;
  list(of: Height): ChunkBytes | Promise<ChunkBytes>;
}

function invalidSnapshot(at: string, detail: string): NodeError {
  return new NodeError("SNAPSHOT_INVALID", { at, detail });
}

/** Fetches what an import needs next: a state chunk, or else one height's list of recent transactions. */
async function nextChunk(
  chunks: StateChunks,
  { chunk, lists }: ImportNeeds,
  at: string,
): Promise<Exclude<ImportChunk, { readonly kind: "sort" }>> {
  reportProgress("Percentage of the snapshot verified", Math.floor(100 * shareBefore(chunk)));
  const [of] = lists;
  const bytes = await (chunk === undefined ? of && chunks.list(of) : chunks.chunk(chunk));
  if (bytes === undefined) throw invalidSnapshot(at, "a chunk is missing");
  return chunk === undefined && of !== undefined ? { kind: "list", of, bytes } : { kind: "chunk", bytes };
}

interface ImportOptions {
  /** Names the source in errors. */
  readonly at: string;
  /** Where to build the tree, if the state is to be opened. */
  readonly paging?: Paging;
  readonly onChunk?: (bytes: Uint8Array) => void;
}

/** T-12: Imports a state into an empty store. Throws if a chunk does not match the state root. */
export async function importChunks(
  chain: SecretHolder,
  store: Store,
  chunks: StateChunks,
  { at, paging, onChunk }: ImportOptions,
): Promise<void> {
  const importer = SnapshotImport.begin(catalog, chain, store, chunks.head, paging);
  if (isRejection(importer)) throw invalidSnapshot(at, `${importer}`);
  while (!importer.isComplete) {
    const chunk = await nextChunk(chunks, { chunk: importer.nextChunk, lists: importer.nextLists(1) }, at);
    const result =
      chunk.kind === "list" ? importer.acceptList(chunk.of, chunk.bytes) : importer.acceptChunk(chunk.bytes);
    if (isRejection<ImportCode>(result)) {
      throw result.code === "CHUNK_SECRET"
        ? new NodeError("SECRET_OUTDATED", { at })
        : invalidSnapshot(at, `${result}`);
    }
    onChunk?.(chunk.bytes);
  }
}

type SnapshotMessage = Extract<Message, { readonly kind: "snapshot" }>;

/** The encoding of a `snapshot` message, with a higher limit on validator set changes. */
const fileHeader = variant({
  snapshot: [
    20,
    {
      knownEpoch: Epoch.schema,
      changes: list(setChange, 0, SET_CHANGES_MAX),
      finality: finalityCertificate,
      manifest: manifestSchema,
    },
  ],
});

const FORMAT = utf8ToBytes(`touchmark node snapshot ${CHAIN_FORMAT}`);
const ANY_FORMAT = /^touchmark node snapshot (\d{1,5})$/;
const LENGTH_BYTES = 4;
/** Limit on one entry of the file. The largest is a header with many validator set changes. */
const ENTRY_BYTES_MAX = 64 * 1024 * 1024;

/**
 * An export verifies its data by importing it into this store. To save memory, the store keeps only the
 * entries that the import reads back to learn which transaction lists it needs.
 */
class ListIndexStore extends MemoryStore {
  override write(batch: readonly Write[]): void {
    super.write(batch.filter(({ key }) => [0, recent.number].includes(numberOfKey(key))));
  }
}

interface SnapshotContents {
  /** The checkpoint, without the messages that this validator signed (`retained`). */
  readonly checkpoint: Omit<Checkpoint, "retained">;
  /** N-86: Every validator set change up to the checkpoint. */
  readonly changes: readonly SetChange[];
  readonly state: StateChunks;
}

/**
 * N-113: Writes a snapshot file, which is a sequence of length-prefixed entries:
 * 1. The format name.
 * 2. A `snapshot` message (Y-1) with the finality certificate and the set changes since genesis.
 * 3. The chunks of consensus state.
 * 4. The ledger state chunks and lists, in the order in which an import requests them.
 */
export async function writeSnapshotFile(
  start: ChainGenesis,
  to: string,
  contents: SnapshotContents,
): Promise<void> {
  const { checkpoint, changes, state } = contents;
  const { finality, manifest, chunks } = checkpoint;
  const header: SnapshotMessage = { kind: "snapshot", knownEpoch: Epoch.of(0), changes, finality, manifest };
  verifyHeader(start, header, to);

  const tempPath = `${to}.new`;
  const file = createDestination(tempPath, to);
  const writeEntry = (bytes: Uint8Array): void => {
    // Unlike `writeSync`, this fails if a full disk takes only a part.
    for (const it of [u32ToBytes(bytes.length), bytes]) writeFileSync(file, it);
  };

  try {
    for (const bytes of [FORMAT, encode(fileHeader, header), ...chunks.map((it) => it.bytes)]) {
      writeEntry(bytes);
    }
    await importChunks(start.chain, new ListIndexStore(), state, { at: to, onChunk: writeEntry });

    fsyncSync(file);
    renameSync(tempPath, to);
  } finally {
    closeSync(file);
    if (existsSync(tempPath)) rmSync(tempPath);
  }
}

/** Verifies the header's certificate against the validator set, traced through its changes from genesis. */
function verifyHeader({ chain, genesis }: ChainGenesis, header: SnapshotMessage, at: string): void {
  const committeeOf = (epoch: SnapshotMessage["knownEpoch"]) =>
    epoch === header.knownEpoch && epoch === 0 ? new Committee(epoch, genesis.validators) : undefined;
  const result = new MessageVerifier(chain, committeeOf, nativeVerifier).verify(header);
  if (isRejection(result)) throw invalidSnapshot(at, `${result}`);
}

/** N-113: Reads a snapshot file sequentially. The file is untrusted, and every entry is verified. */
export class SnapshotFile implements StateChunks {
  readonly head: StateHead;
  readonly finality: SnapshotMessage["finality"];
  readonly checkpoint: Checkpoint;
  readonly changes: readonly SetChange[];
  readonly path: string;
  private readonly file: number;

  private constructor(start: ChainGenesis, path: string, file: number) {
    this.path = path;
    this.file = file;

    const format = ANY_FORMAT.exec(new TextDecoder().decode(this.readEntry()))?.[1];
    if (format === undefined) throw invalidSnapshot(path, "not a snapshot file");
    const detail = formatMismatch(Number(format));
    if (detail !== undefined) throw new NodeError("FORMAT_UNSUPPORTED", { at: path, detail });

    const header = decode(fileHeader, this.readEntry());
    if (isRejection(header)) throw invalidSnapshot(path, "the header is corrupt");
    verifyHeader(start, header, path);

    const { finality, manifest, changes } = header;
    const snapshot = snapshotOf(start.chain, manifest, this.chunks(start, manifest));
    this.changes = changes;
    this.finality = finality;
    this.head = { height: finality.height, root: toStateRoot(finality.stateRoot) };
    this.checkpoint = { ...snapshot, finality, epochEnds: changes, retained: [] };
  }

  static open(start: ChainGenesis, path: string): SnapshotFile {
    const file = openSync(path, "r");
    try {
      return new SnapshotFile(start, path, file);
    } catch (error) {
      closeSync(file);
      throw error;
    }
  }

  chunk(): Uint8Array {
    return this.readEntry();
  }

  list(_of: Height): Uint8Array {
    return this.readEntry();
  }

  close(): void {
    closeSync(this.file);
  }

  [Symbol.dispose](): void {
    this.close();
  }

  private chunks({ chain }: ChainGenesis, manifest: Manifest): readonly PackedChunk[] {
    return chunkDigests(manifest).map((digest) => {
      const found = PackedChunk.verify(chain, this.readEntry(), digest);
      if (found !== undefined) return found;
      throw invalidSnapshot(this.path, "the consensus state does not match its signed digest");
    });
  }

  private readEntry(): Uint8Array {
    const length = this.read(LENGTH_BYTES);
    const size = new DataView(length.buffer).getUint32(0);
    if (size > ENTRY_BYTES_MAX) throw invalidSnapshot(this.path, "an entry has an invalid length");
    return this.read(size);
  }

  private read(size: number): Uint8Array {
    const bytes = new Uint8Array(size);
    for (let at = 0; at < size;) {
      const count = readSync(this.file, bytes, at, size - at, null);
      if (count === 0) throw invalidSnapshot(this.path, "the file is truncated");
      at += count;
    }
    return bytes;
  }
}

function createDestination(tempPath: string, to: string): number {
  try {
    mkdirSync(dirname(tempPath), { recursive: true, mode: 0o700 });
    return openSync(tempPath, "w", 0o600);
  } catch (cause) {
    throw new NodeError("DESTINATION_UNWRITABLE", { at: to, cause });
  }
}
