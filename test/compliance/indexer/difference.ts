import { join } from "node:path";
import { bytesToHex } from "@touchmark/core";
import { vi } from "vitest";
import { temporaryDirectory } from "../../../packages/node/test/execution/threads.ts";
import type { FakeChainReader } from "../../../packages/services/test/indexer/fake-chain-reader.ts";
import {
  compareIndex,
  type IndexSettings,
  openDatabase,
  type Sql,
} from "../../../packages/services/test/indexer/indexed-node.ts";

/** PostgreSQL releases the previous writer's lock only after it notices the closed connection. */
const LOCK_TIMEOUT_MS = 100_000;

export async function withWriter<T>(settings: IndexSettings, use: (sql: Sql) => Promise<T>): Promise<T> {
  const database = await vi.waitFor(() => openDatabase(settings), LOCK_TIMEOUT_MS);
  return await use(database.writer).finally(() => database.close());
}

/** Compares a stored index with the chain, as `verify` does. `files` holds the node's files by hexadecimal digest. */
export function differenceIn(
  settings: IndexSettings,
  chain: FakeChainReader,
  files: ReadonlyMap<string, Uint8Array> = new Map(),
): Promise<string | undefined> {
  const { chainId } = settings;
  const readFile = (digest: Uint8Array) => Promise.resolve(files.get(bytesToHex(digest)));
  return withWriter(settings, (stored) =>
    withWriter({ path: join(temporaryDirectory(), "expected.sqlite"), url: "", chainId }, (expected) =>
      compareIndex({ chain, chainId, stored, expected, readFile }),
    ),
  );
}
