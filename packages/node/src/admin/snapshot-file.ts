import { closeSync, existsSync, fsyncSync, openSync, readSync, renameSync, rmSync, writeSync } from "node:fs";
import {
  type Checkpoint,
  type Chunk,
  Committee,
  chunk,
  chunkDigest,
  chunkDigests,
  type Manifest,
  type Message,
  MessageVerifier,
  message,
  type SetChange,
  snapshotOf,
} from "@touchmark/consensus";
import {
  decode,
  Epoch,
  encode,
  equalBytes,
  type Height,
  isRejection,
  u32ToBytes,
  utf8ToBytes,
} from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import {
  KEYSPACE_NUMBERS,
  MemoryStore,
  numberOfKey,
  type StateHead,
  toStateRoot,
  type Write,
} from "@touchmark/state";
import type { ChainGenesis } from "../execution/chain-genesis.ts";
import { refused, type StateChunks, takeChunks } from "./state-pieces.ts";

type SnapshotMessage = Extract<Message, { readonly kind: "snapshot" }>;

const FORMAT = utf8ToBytes("touchmark snapshot 1");
const LENGTH_BYTES = 4;
/** The longest list of recent transactions is longer than any other entry. */
const ENTRY_BYTES_MAX = 16 * 1024 * 1024;

/** Keeps of a state only what says which lists belong to it. */
class ListsOnly extends MemoryStore {
  override write(batch: readonly Write[]): void {
    super.write(batch.filter(({ key }) => [0, KEYSPACE_NUMBERS.recent].includes(numberOfKey(key))));
  }
}

export interface SnapshotParts {
  /** A height at which consensus can begin; what this validator had signed stays out of it. */
  readonly checkpoint: Omit<Checkpoint, "kept">;
  /** Every change of the set up to there (N-86). */
  readonly changes: readonly SetChange[];
  readonly state: StateChunks;
}

/**
 * N-113: a state for another operator, in one file: entries behind their lengths. First what makes it credible, as one
 * node says it to another (Y-1): the certificate of its height, and the changes of the set from the genesis on. Then
 * what consensus remembers, then the state's chunks and lists, in the order in which an import wants them.
 */
export async function writeSnapshotFile(
  start: ChainGenesis,
  to: string,
  parts: SnapshotParts,
): Promise<void> {
  const { checkpoint, changes, state } = parts;
  const { finality, manifest, chunks } = checkpoint;
  const said: SnapshotMessage = { kind: "snapshot", knownEpoch: Epoch.of(0), changes, finality, manifest };
  judge(start, said, to);
  const draft = `${to}.new`;
  const file = openSync(draft, "w", 0o600);
  const put = (bytes: Uint8Array): void => {
    writeSync(file, u32ToBytes(bytes.length));
    writeSync(file, bytes);
  };
  try {
    for (const bytes of [FORMAT, encode(message, said), ...chunks.map((it) => encode(chunk, it))]) put(bytes);
    await takeChunks(start.chain, new ListsOnly(), state, { at: to, taken: put });
    fsyncSync(file);
    renameSync(draft, to);
  } finally {
    closeSync(file);
    if (existsSync(draft)) rmSync(draft);
  }
}

/** What its certificate signs, and that q of a set that follows from the genesis have signed it. */
function judge({ chain, genesis }: ChainGenesis, said: SnapshotMessage, at: string): void {
  const committeeOf = (epoch: SnapshotMessage["knownEpoch"]) =>
    epoch === said.knownEpoch && epoch === 0 ? new Committee(epoch, genesis.validators) : undefined;
  const judged = new MessageVerifier(chain, committeeOf, nativeVerifier).verify(said);
  if (isRejection(judged)) throw refused(at, `${judged}`);
}

/** N-113: such a file, read from front to end. Nothing of it is believed before it is proven. */
export class SnapshotFile implements StateChunks {
  readonly head: StateHead;
  readonly finality: SnapshotMessage["finality"];
  readonly checkpoint: Checkpoint;
  private readonly path: string;
  private readonly file: number;

  private constructor(start: ChainGenesis, path: string, file: number) {
    this.path = path;
    this.file = file;
    if (!equalBytes(this.next(), FORMAT)) throw refused(path, "it is no snapshot, or of another version");
    const said = decode(message, this.next());
    if (isRejection(said) || said.kind !== "snapshot") throw refused(path, "its beginning is damaged");
    judge(start, said, path);
    const { finality, manifest, changes } = said;
    const snapshot = snapshotOf(start.chain, manifest, this.chunks(start, manifest));
    this.finality = finality;
    this.head = { height: finality.height, root: toStateRoot(finality.stateRoot) };
    this.checkpoint = { ...snapshot, finality, ends: changes, kept: [] };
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
    return this.next();
  }

  list(_of: Height): Uint8Array {
    return this.next();
  }

  close(): void {
    closeSync(this.file);
  }

  private chunks({ chain }: ChainGenesis, manifest: Manifest): readonly Chunk[] {
    return chunkDigests(manifest).map((digest) => {
      const found = decode(chunk, this.next());
      if (!isRejection(found) && equalBytes(chunkDigest(chain, found), digest)) return found;
      throw refused(this.path, "what consensus remembers isn't what was signed");
    });
  }

  private next(): Uint8Array {
    const length = this.read(LENGTH_BYTES);
    const size = new DataView(length.buffer).getUint32(0);
    if (size > ENTRY_BYTES_MAX) throw refused(this.path, "it is damaged");
    return this.read(size);
  }

  private read(size: number): Uint8Array {
    const bytes = new Uint8Array(size);
    for (let at = 0; at < size; ) {
      const count = readSync(this.file, bytes, at, size - at, null);
      if (count === 0) throw refused(this.path, "it ends too early");
      at += count;
    }
    return bytes;
  }
}
