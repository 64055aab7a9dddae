/** Helpers for maintenance commands that read or copy a node's databases. */

import { existsSync } from "node:fs";
import { type Chain, type Checkpoint, startingPoint } from "@touchmark/consensus";
import { equalBytes, type Height } from "@touchmark/core";
import { type HomePaths, homePaths, readForks, readGenesis } from "@touchmark/node/config/home";
import { readSecretFile } from "@touchmark/node/config/secret-file";
import { BlockHistory } from "@touchmark/node/execution/block-history";
import { type ChainGenesis, readChainGenesis } from "@touchmark/node/execution/chain-genesis";
import { ChainReader } from "@touchmark/node/execution/chain-reader";
import { installImport } from "@touchmark/node/execution/state-import";
import { loadRules } from "@touchmark/node/execution/supported-version";
import type { RecordSource } from "@touchmark/node/execution/tables";
import { NodeError } from "@touchmark/node/runtime/errors";
import { reportProgress } from "@touchmark/node/runtime/progress";
import { requireFormat } from "@touchmark/node/storage/disk-format";
import { attachLevel, type Database, LEVEL_OPTIONS } from "@touchmark/node/storage/level-handle";
import { toStoreError } from "@touchmark/node/storage/level-protocol";
import { LevelReader } from "@touchmark/node/storage/level-reader";
import { LevelStore, openSharedDatabase } from "@touchmark/node/storage/level-store";
import { readMarker } from "@touchmark/node/storage/open-level";
import { createWal, readWalRecords } from "@touchmark/node/storage/wal/offline-wal";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import {
  catalog,
  chainSpace,
  diffStores,
  type Reader,
  SINGLETON_KEY,
  versionsOf,
  viewOf,
  type Write,
} from "@touchmark/state";
import { ClassicLevel } from "classic-level";

const PAGE_ENTRIES = 1_000;

/** A point-in-time view of a LevelDB database. */
export class DatabaseSnapshot implements RecordSource {
  readonly path: string;
  private readonly db: Database;
  private readonly snapshot: ReturnType<Database["snapshot"]>;

  private constructor(path: string, db: Database) {
    this.path = path;
    this.db = db;
    this.snapshot = db.snapshot();
  }

  /** The database may be open in another thread of this process, but not in another process. */
  static async open(path: string): Promise<DatabaseSnapshot> {
    const db = await attachLevel(path);
    try {
      requireFormat(readMarker(db), path);
      return new DatabaseSnapshot(path, db);
    } catch (error) {
      await db.close();
      throw toStoreError(path, error);
    }
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return new LevelReader(this.db, this.path, { checksTables: false }).get(key, this.snapshot);
  }

  /** Copies the snapshot into a new database. */
  async copyTo(path: string): Promise<void> {
    await using copy: Database = new ClassicLevel(path, { ...LEVEL_OPTIONS, errorIfExists: true });
    await using entries = this.db.iterator({ snapshot: this.snapshot });
    try {
      for (let copied = 0; ;) {
        const page = await entries.nextv(PAGE_ENTRIES);
        if (page.length === 0) break;
        await copy.batch(page.map(([key, value]) => ({ type: "put" as const, key, value })));
        copied += page.length;
        reportProgress("Copying database entries", copied);
      }
    } catch (error) {
      throw toStoreError(this.path, error);
    }
  }

  async close(): Promise<void> {
    await this.snapshot.close();
    await this.db.close();
  }
}

/** The writes that turn one state into another. Progress counts the entries read, because few may differ. */
export function diffStates(from: Reader, to: Reader): Iterable<Write> {
  let compared = 0;
  function* entries(number: number) {
    for (const entry of from.entries(number)) {
      reportProgress("Comparing state entries", ++compared);
      yield entry;
    }
  }
  return diffStores(catalog, { get: (key) => from.get(key), entries }, to);
}

/** The initial state of a home directory's chain. Throws if the ledger secret is missing or wrong. */
export function readHomeGenesis(paths: HomePaths): ChainGenesis {
  const genesis = readGenesis(nodeLedger, paths.genesis);
  const start = readChainGenesis(nodeLedger, genesis.bytes, readSecretFile(paths.secret, genesis));
  const chain = { ...start.chain, forks: readForks(paths) };
  return { ...start, chain };
}

export interface StoppedChain extends AsyncDisposable {
  readonly paths: HomePaths;
  readonly start: ChainGenesis;
  /** The chain database. */
  readonly source: LevelStore;
  readonly blocks: BlockHistory;
  close(): Promise<void>;
}

/** Opens the chain database of a home directory. LevelDB's lock makes this fail while the node is running. */
export async function openStoppedChain(home: string): Promise<StoppedChain> {
  const paths = homePaths(home);
  if (!existsSync(paths.config)) throw new NodeError("HOME_MISSING", { at: home });
  const start = readHomeGenesis(paths);

  installImport(paths.chain);
  if (!existsSync(paths.chain)) throw new NodeError("STORE_EMPTY", { at: paths.chain });

  const source = await LevelStore.open({ path: paths.chain });
  try {
    const origin = viewOf(source).get(chainSpace, SINGLETON_KEY);
    if (origin === undefined || !equalBytes(origin.genesis, start.genesis.digest)) {
      throw new NodeError(origin === undefined ? "STORE_EMPTY" : "GENESIS_MISMATCH", { at: paths.chain });
    }
    // A comparison of states would skip the keyspaces of a later version.
    loadRules(nodeLedger, source, paths.chain);
  } catch (error) {
    await source.close();
    throw error;
  }

  const blocks = new BlockHistory(nodeLedger, source);
  const close = (): Promise<void> => {
    blocks.close();
    return source.close();
  };
  return { paths, start, source, blocks, close, [Symbol.asyncDispose]: close };
}

/** The ledger version of the state in a closed chain database. */
export async function readStateVersion(path: string): Promise<number> {
  await using store = await LevelStore.open({ path });
  return versionsOf(viewOf(store)).active;
}

/** Y-1: The height of the oldest checkpoint, from which a node can restart. Zero stands for the genesis. */
export async function oldestRestartHeight({ wal }: HomePaths, chain: Chain): Promise<number> {
  const records = await readWalRecords(wal, chain);
  return records.find((it) => it.kind === "checkpoint")?.checkpoint.finality.height ?? 0;
}

/** N-402: checks the format and the files first, because LevelDB deletes a damaged log as it opens. */
export async function readStoppedChain(path: string): Promise<ChainReader> {
  if (!existsSync(path)) throw new NodeError("STORE_EMPTY", { at: path });

  const database = await openSharedDatabase(path);
  await database.close();
  return await ChainReader.open(nodeLedger, path);
}

export async function latestCheckpoint(
  path: string,
  chain: Chain,
  stateHeight: Height,
): Promise<Checkpoint | undefined> {
  return startingPoint({ records: await readWalRecords(path, chain), stateHeight }).checkpoint;
}

/** Creates a WAL that holds only a checkpoint (Y-1) and nothing signed by this validator. */
export async function createCheckpointWal(
  path: string,
  chain: Chain,
  checkpoint: Checkpoint | undefined,
): Promise<void> {
  if (checkpoint === undefined) await createWal(path, chain, []);
  else await createWal(path, chain, [{ kind: "checkpoint", checkpoint: { ...checkpoint, retained: [] } }]);
}
