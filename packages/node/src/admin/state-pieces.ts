import type { Height } from "@touchmark/core";
import { isRejection } from "@touchmark/core";
import { type Chain, type ImportCode, SnapshotImport, type StateHead, type Store } from "@touchmark/state";
import type { ImportChunk, ImportWants } from "../execution/state-import.ts";
import { NodeError } from "../runtime/errors.ts";

type Chunk = Uint8Array | undefined;

/** A state in its pieces (T-10), wherever they stand: a copy of this node's, a file, a node that runs. */
export interface StateChunks {
  readonly head: StateHead;
  /** The chunk in which this key hash lies. */
  chunk(at: Uint8Array): Chunk | Promise<Chunk>;
  list(of: Height): Chunk | Promise<Chunk>;
}

export function refused(at: string, what: string): NodeError {
  return new NodeError("SNAPSHOT_REFUSED", { at, what });
}

/** The piece that an import wants next. */
export async function nextChunk(
  chunks: StateChunks,
  { chunk, lists }: ImportWants,
  at: string,
): Promise<ImportChunk> {
  const [of] = lists;
  const bytes = await (chunk === undefined ? of && chunks.list(of) : chunks.chunk(chunk));
  if (bytes === undefined) throw refused(at, "a piece is missing");
  return chunk === undefined && of !== undefined ? { kind: "list", of, bytes } : { kind: "chunk", bytes };
}

/** T-12: puts a state into an empty store. Each piece is proven under the root before it counts; a wrong one ends it. */
export async function takeChunks(
  chain: Pick<Chain, "hasher" | "chainId">,
  store: Store,
  chunks: StateChunks,
  { at, taken = () => undefined }: { readonly at: string; readonly taken?: (bytes: Uint8Array) => void },
): Promise<void> {
  const taking = SnapshotImport.begin(chain, store, chunks.head);
  if (isRejection(taking)) throw refused(at, `${taking}`);
  while (!taking.isComplete) {
    const chunk = await nextChunk(chunks, { chunk: taking.nextChunk, lists: taking.nextLists(1) }, at);
    const judged =
      chunk.kind === "list" ? taking.acceptList(chunk.of, chunk.bytes) : taking.acceptChunk(chunk.bytes);
    if (isRejection<ImportCode>(judged)) throw refused(at, `${judged}`);
    taken(chunk.bytes);
  }
}
