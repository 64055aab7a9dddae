import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Params, WalRecord } from "@touchmark/consensus";
import { decode, isRejection, must, toJson } from "@touchmark/core";
import { genesisSchema } from "@touchmark/state";
import { homePaths } from "../../src/config/home.ts";
import { readChainGenesis } from "../../src/execution/chain-genesis.ts";
import type { NodeError } from "../../src/runtime/errors.ts";
import { LevelStore } from "../../src/storage/level-store.ts";
import { Wal } from "../../src/storage/wal/wal.ts";
import { processClock } from "../consensus/fakes.ts";
import type { ChainBuilder } from "../execution/test-chain.ts";
import { temporaryDirectory } from "../execution/threads.ts";
import { hasAll, pay, startAll, submitToAll, type TestValidator, until } from "../execution/validators.ts";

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

/** Builds a home directory around a running validator, with a copy of its in-memory WAL. */
export async function homeOfValidator(
  { directory, records }: TestValidator,
  genesis: Uint8Array,
): Promise<string> {
  const home = emptyHome(genesis, dirname(dirname(directory)));
  await writeWal(home, genesis, records);
  return home;
}

async function writeWal(home: string, genesis: Uint8Array, records: readonly WalRecord[]): Promise<void> {
  const wal = await Wal.open({
    path: homePaths(home).wal,
    chain: readChainGenesis(genesis).chain,
    onFailure: (error: NodeError) => {
      throw error;
    },
  });
  for (const record of records) wal.append(record);
  await new Promise<void>((done) => wal.whenDurable(done));
  await wal.close();
}

/** Starts four validators and commits some payments. */
export async function validatorsWithPayments(params: Partial<Params> = {}) {
  const started = await startAll(params);
  const { nodes: validators, builder } = started;
  for (const transaction of builder.funding(processClock.now())) {
    const txids = submitToAll(validators, [transaction]);
    await until(() => validators.every((it) => hasAll(it, txids)));
  }
  await pay(validators, builder, 12);
  await pay(validators, builder, 12);
  const validator = must(validators[0], "a validator");
  // The number of heights depends on timing, so keep paying until there is a checkpoint.
  const hasCheckpoint = () => validator.records.some((it) => it.kind === "checkpoint");
  while (params.snapshotEvery !== undefined && !hasCheckpoint()) await pay(validators, builder, 1);
  return { ...started, validator };
}

/**
 * The home of a stopped validator whose latest height is certified. `lastOf` supplies the last transactions.
 */
export async function signedHome(
  params: Partial<Params> = {},
  lastOf: (builder: ChainBuilder) => readonly Uint8Array[] = () => [],
  minHeight = 0,
) {
  const { validator, nodes: validators, genesis, builder } = await validatorsWithPayments(params);
  while (validator.height < minHeight) await pay(validators, builder, 1);
  const txids = submitToAll(validators, lastOf(builder));
  await until(() => validators.every((it) => hasAll(it, txids)));
  await waitUntilCertified(validator);
  const records = await validator.crash();
  for (const it of validators) await it.stop();
  return { home: await homeWith(genesis, validator.directory, records), genesis, records };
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
