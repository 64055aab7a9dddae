import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { WalRecord } from "@touchmark/consensus";
import { type Digest, decode, type Height, isRejection, must, toJson } from "@touchmark/core";
import { homePaths } from "@touchmark/node/config/home";
import { readChainGenesis } from "@touchmark/node/execution/chain-genesis";
import type { NodeError } from "@touchmark/node/runtime/errors";
import { LevelStore } from "@touchmark/node/storage/level-store";
import { Wal } from "@touchmark/node/storage/wal/wal";
import { snapshotResponse } from "@touchmark/node/sync/snapshot-protocol";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { genesisSchema } from "@touchmark/state";
import { processClock } from "../../../node/test/consensus/fakes.ts";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import {
  hasAll,
  pay,
  startAll,
  submitToAll,
  type TestValidator,
  until,
} from "../../../node/test/execution/validators.ts";
import { exportSnapshot } from "../../src/admin/snapshot.ts";

/** A home directory with only a genesis and a configuration for public mode. */
export function emptyHome(genesis: Uint8Array, home: string = join(temporaryDirectory(), "home")): string {
  const paths = homePaths(home);
  const value = decode(genesisSchema, genesis);
  mkdirSync(dirname(paths.config), { recursive: true });
  mkdirSync(paths.data, { recursive: true });
  writeFileSync(paths.config, '[api]\naccess = "public"\n');
  writeFileSync(
    paths.genesis,
    JSON.stringify(toJson(genesisSchema, must(isRejection(value) ? undefined : value, "a genesis"))),
  );
  return home;
}

/** A home directory with a copy of a chain database and the given WAL records. */
export async function homeWith(
  genesis: Uint8Array,
  chain: string,
  records: readonly WalRecord[] = [],
): Promise<string> {
  const home = emptyHome(genesis);
  cpSync(chain, homePaths(home).chain, { recursive: true });
  await writeWal(home, genesis, records);
  return home;
}

async function writeWal(home: string, genesis: Uint8Array, records: readonly WalRecord[]): Promise<void> {
  const wal = await Wal.open({
    path: homePaths(home).wal,
    chain: readChainGenesis(nodeLedger, genesis).chain,
    onFailure: (error: NodeError) => {
      throw error;
    },
  });
  for (const record of records) wal.append(record);
  await new Promise<void>((done) => wal.whenDurable(done));
  await wal.close();
}

export const SNAPSHOT_EVERY = 4;

export interface SignedHome {
  readonly home: string;
  readonly genesis: Uint8Array;
  readonly records: readonly WalRecord[];
  /** A snapshot that was exported while the validator ran. */
  readonly snapshot: { readonly file: string; readonly height: Height; readonly stateRoot: Digest };
}

/** Runs four validators, and writes the home of one of them to `directory`. Its latest height is certified. */
export async function signedHome(directory: string): Promise<SignedHome> {
  const { nodes, builder, genesis } = await startAll({ ledger: nodeLedger, snapshotEvery: SNAPSHOT_EVERY });
  for (const transaction of builder.funding(processClock.now())) {
    const txids = submitToAll(nodes, [transaction]);
    await until(() => nodes.every((it) => hasAll(it, txids)));
  }
  const validator = must(nodes[0], "a validator");
  // The number of heights depends on timing, so keep paying until there is a checkpoint.
  while (!validator.records.some((it) => it.kind === "checkpoint")) await pay(nodes, builder, 4);
  const running = emptyHome(genesis, dirname(dirname(validator.directory)));
  await writeWal(running, genesis, validator.records);
  const file = join(directory, "state.snapshot");
  const { height } = await exportSnapshot(running, file, async (request) => {
    const response = decode(snapshotResponse, await validator.serve(request));
    return must(isRejection(response) ? undefined : response, "a response");
  });
  const { stateRoot } = must(validator.thread?.reader.outcome(height), "the snapshot's block");
  // A checkpoint at the latest height leaves no signed message in the WAL.
  do {
    await pay(nodes, builder, 4);
    await waitUntilCertified(validator);
  } while (!validator.records.some((it) => it.kind === "sent"));
  const records = await validator.crash();
  for (const it of nodes) await it.stop();
  const home = join(directory, "home");
  cpSync(await homeWith(genesis, validator.directory, records), home, { recursive: true });
  return { home, genesis, records, snapshot: { file, height, stateRoot } };
}

async function waitUntilCertified(validator: TestValidator): Promise<void> {
  const { height } = validator;
  await until(() => validator.finalities.has(height) || validator.height > height);
  await new Promise<void>((done) => must(validator.thread, "a thread").whenDurable(done));
}

/** Modifies the chain database of a home directory. */
export async function alter(home: string, change: (store: LevelStore) => unknown): Promise<void> {
  const store = await LevelStore.open({ path: homePaths(home).chain, sync: false });
  await change(store);
  await store.close();
}
