import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { DurableRecord, Params } from "@touchmark/consensus";
import { decode, isRejection, must, toJson } from "@touchmark/core";
import { genesisSchema } from "@touchmark/state";
import { homePaths } from "../../src/config/home.ts";
import { readChainGenesis } from "../../src/execution/chain-genesis.ts";
import type { NodeError } from "../../src/runtime/errors.ts";
import { LevelStore } from "../../src/storage/level-store.ts";
import { Wal } from "../../src/storage/wal/wal.ts";
import { processClock } from "../consensus/fakes.ts";
import { giveAll, hasAll, pay, type Seat, startAll, until } from "../execution/seats.ts";
import { temporaryDirectory } from "../execution/threads.ts";
import type { Maker } from "../execution/world.ts";

/** A home with this genesis, and with nothing else. */
export function emptyHome(genesis: Uint8Array, home: string = join(temporaryDirectory(), "home")): string {
  const paths = homePaths(home);
  const value = decode(genesisSchema, genesis);
  mkdirSync(dirname(paths.config), { recursive: true });
  mkdirSync(paths.data, { recursive: true });
  writeFileSync(paths.config, "");
  writeFileSync(
    paths.genesis,
    JSON.stringify(toJson(genesisSchema, must(isRejection(value) ? undefined : value, "a genesis"))),
  );
  return home;
}

/** A home with a copy of this chain database, and with these records in its log. */
export async function homeWith(
  genesis: Uint8Array,
  chain: string,
  records: readonly DurableRecord[] = [],
): Promise<string> {
  const home = emptyHome(genesis);
  cpSync(chain, homePaths(home).chain, { recursive: true });
  await fillLog(home, genesis, records);
  return home;
}

/** The home around a seat that runs; its log, which is in memory, as it is now. */
export async function homeOfSeat({ directory, records }: Seat, genesis: Uint8Array): Promise<string> {
  const home = emptyHome(genesis, dirname(dirname(directory)));
  await fillLog(home, genesis, records);
  return home;
}

async function fillLog(home: string, genesis: Uint8Array, records: readonly DurableRecord[]): Promise<void> {
  const log = await Wal.open({
    path: homePaths(home).wal,
    chain: readChainGenesis(genesis).chain,
    onFailure: (error: NodeError) => {
      throw error;
    },
  });
  for (const record of records) log.append(record);
  await new Promise<void>((done) => log.whenDurable(done));
  await log.close();
}

/** Four validators that have agreed on some payments. */
export async function paidSeats(params: Partial<Params> = {}) {
  const started = await startAll(params);
  const { seats, maker } = started;
  for (const transaction of maker.funding(processClock.now())) {
    const txids = giveAll(seats, [transaction]);
    await until(() => seats.every((it) => hasAll(it, txids)));
  }
  await pay(seats, maker, 12);
  await pay(seats, maker, 12);
  const seat = must(seats[0], "a seat");
  // How many heights so many payments take is the machine's affair; a checkpoint comes with enough of them.
  const hasCheckpoint = () => seat.records.some((it) => it.kind === "checkpoint");
  while (params.snapshotEvery !== undefined && !hasCheckpoint()) await pay(seats, maker, 1);
  return { ...started, seat };
}

/** The home of one of them, stopped once its newest height is certified; the last that they agree on is what is given. */
export async function signedHome(
  params: Partial<Params> = {},
  lastOf: (maker: Maker) => readonly Uint8Array[] = () => [],
  heightsLeast = 0,
) {
  const { seat, seats, genesis, maker } = await paidSeats(params);
  while (seat.height < heightsLeast) await pay(seats, maker, 1);
  const txids = giveAll(seats, lastOf(maker));
  await until(() => seats.every((it) => hasAll(it, txids)));
  await certified(seat);
  const records = await seat.crash();
  for (const it of seats) await it.stop();
  return { home: await homeWith(genesis, seat.directory, records), genesis, records };
}

async function certified(seat: Seat): Promise<void> {
  const { height } = seat;
  await until(() => seat.finalities.has(height) || seat.height > height);
  await new Promise<void>((done) => must(seat.thread, "a thread").whenDurable(done));
}

/** Changes the chain database of a home. */
export async function alter(home: string, change: (store: LevelStore) => void): Promise<void> {
  const store = await LevelStore.open({ path: homePaths(home).chain, sync: false });
  change(store);
  await store.close();
}
