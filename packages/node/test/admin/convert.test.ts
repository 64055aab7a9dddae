import { cpSync, existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { batchDigest, laneBatch } from "@touchmark/consensus";
import { encode, type Height, must, packList } from "@touchmark/core";
import { Engine, ledgerHead, MemoryStore, registry, StateStore, type Write } from "@touchmark/state";
import { expect, test } from "vitest";
import { OLD_TABLES } from "../../src/admin/convert-chain.ts";
import { homePaths } from "../../src/config/home.ts";
import { BlockExecutor, outcomeOf } from "../../src/execution/block-executor.ts";
import { readChainGenesis } from "../../src/execution/chain-genesis.ts";
import { ChainReader } from "../../src/execution/chain-reader.ts";
import { blockRecord, outcomeRecord, recordWrite, tableKey, tables } from "../../src/execution/tables.ts";
import { openLevel, UNCONVERTED_FORMAT } from "../../src/storage/open-level.ts";
import { run } from "../config/run.ts";
import { archivedOf, batchOf, genesisOf, history, START } from "../execution/test-chain.ts";
import { emptyHome } from "./signed-home.ts";

const GENESIS = genesisOf();
const [STORED, CHUNK_ITEMS] = [4, 32];
const blocks = [...history(GENESIS, STORED + 1, 60)];

class RecordingStore extends MemoryStore {
  readonly writes: Write[] = [];

  override write(batch: readonly Write[]): void {
    super.write(batch);
    this.writes.push(...batch);
  }
}

function chunkWrites(table: "bodies" | "receipts", height: Height, items: readonly Uint8Array[]) {
  return Array.from({ length: Math.ceil(items.length / CHUNK_ITEMS) }, (_, chunk) => ({
    key: tableKey(OLD_TABLES[table], { height, chunk }),
    value: packList(items.slice(chunk * CHUNK_ITEMS, (chunk + 1) * CHUNK_ITEMS)),
  }));
}

/** The writes with which the previous release stored the chain. */
function oldWrites(): readonly Write[] {
  const { chain, writes } = readChainGenesis(GENESIS);
  const reader = new RecordingStore();
  const state = StateStore.create(chain, reader, writes);
  const engine = new Engine({
    registry,
    chain,
    reader,
    commitment: state.commitment,
    recentList: state.recentList,
  });
  for (const full of blocks.slice(0, STORED)) {
    const { block, bodies } = full;
    const { height } = block;
    const transactions = block.transactions.map((it, i) => ({ ...it, body: must(bodies[i], "a body") }));
    const applied = engine.applyBlock({ ...block, transactions });
    const batch = batchOf(
      0,
      height,
      transactions.map(({ txid }) => ({ txid, timestamp: START })),
    );
    const { cut, finality } = archivedOf(full, [batch], applied.stateRoot);
    const digest = batchDigest(chain, batch);
    state.write(applied, [
      { key: tableKey(OLD_TABLES.blocks, height), value: encode(blockRecord, block) },
      { key: tableKey(OLD_TABLES.outcomes, height), value: encode(outcomeRecord, outcomeOf(block, applied)) },
      { key: tableKey(OLD_TABLES.heads, height), value: encode(ledgerHead.value, applied.head) },
      { key: tableKey(OLD_TABLES.batches, digest), value: encode(laneBatch, batch) },
      recordWrite(OLD_TABLES.receiptDigests, height, applied.receiptDigests),
      recordWrite(OLD_TABLES.archived, height, { cut, finality: height, batches: [digest] }),
      recordWrite(tables.finalities, height, finality),
      ...chunkWrites("bodies", height, bodies),
      ...chunkWrites("receipts", height, applied.encodedReceipts),
    ]);
  }
  return reader.writes;
}

const OLD_WRITES = oldWrites();

async function oldHome(writes = OLD_WRITES): Promise<{ readonly home: string; readonly path: string }> {
  const home = emptyHome(GENESIS);
  const path = homePaths(home).chain;
  const db = await openLevel({ path, format: UNCONVERTED_FORMAT, cacheBytes: 0 });
  await db.batch(
    writes.map(({ key, value }) =>
      value === undefined ? { type: "del", key } : { type: "put", key, value },
    ),
  );
  await db.close();
  return { home, path };
}

async function expectComplete(path: string): Promise<void> {
  const reader = await ChainReader.open(path);
  for (const { block, bodies } of blocks.slice(0, STORED)) {
    const { height, transactions } = block;
    const { txid } = must(transactions.at(-1), "a transaction");
    const found = { height, body: bodies.at(-1), receipt: { txid }, timestamps: [{ timestamp: START }] };
    expect(reader.transaction(txid)).toMatchObject(found);
    expect(reader.receiptDigests(height)?.length).toBe(32 * [...reader.receipts(height)].length);
    expect(reader.ledgerHead(height)).toBeDefined();
    expect(reader.archived(height)?.finality?.height).toBe(height);
  }
  await reader.close();
}

test("N-397 an old database is refused until it is converted, and then has every block and continues", async () => {
  const { home, path } = await oldHome();
  const options = { path, genesis: GENESIS, sync: false };
  await expect(BlockExecutor.open(options)).rejects.toThrow("Run `touchmark-node convert`");
  // An earlier conversion was interrupted while it built its copy.
  mkdirSync(`${path}.converting`);
  writeFileSync(join(`${path}.converting`, "000005.ldb"), "incomplete");
  const result = await run("convert", "--home", home);
  expect(result).toEqual({
    code: 0,
    out: "convert: converted data/chain\n",
    err: expect.stringContaining("entries read"),
  });
  await expectComplete(path);
  const executor = await BlockExecutor.open(options);
  const next = must(blocks[STORED], "a block");
  expect(executor.execute(next.block, next.bodies).outcome.height).toBe(STORED + 1);
  await executor.store.close();

  // A conversion was interrupted while it deleted the old database.
  const interrupted = await oldHome();
  cpSync(path, `${interrupted.path}.next`, { recursive: true });
  rmSync(join(interrupted.path, "CURRENT"));
  expect((await run("convert", "--home", interrupted.home)).out).toContain("already in the current format");
  await expectComplete(interrupted.path);
  expect(existsSync(`${interrupted.path}.next`)).toBe(false);
});

test("N-397 a conversion that finds a block incomplete names it, and leaves the old database in place", async () => {
  const lost = {
    key: tableKey(OLD_TABLES.receipts, { height: must(blocks[2], "a block").block.height, chunk: 0 }),
    value: undefined,
  };
  const { home, path } = await oldHome([...OLD_WRITES, lost]);
  const { code, err } = await run("convert", "--home", home);
  expect([code, err]).toEqual([4, expect.stringContaining("height 3 lacks some receipts")]);
  expect(readdirSync(homePaths(home).data)).toEqual(["chain"]);
  await (await openLevel({ path, format: UNCONVERTED_FORMAT, cacheBytes: 0 })).close();
});

test("N-397 repair and debug dump refuse an old database, and leave it convertible", async () => {
  const { home, path } = await oldHome();
  for (const command of [["repair"], ["debug", "dump", "--to", join(home, "dump.json")]]) {
    const { code, err } = await run(...command, "--home", home);
    expect([code, err]).toEqual([4, expect.stringMatching(/^STORE_NEEDS_CONVERSION/)]);
  }
  // A damaged snapshot for peers does not prevent the conversion.
  mkdirSync(`${path}.copies/3`, { recursive: true });
  writeFileSync(`${path}.copies/3/000005.ldb`, "incomplete");
  expect(await run("convert", "--home", home)).toMatchObject({ code: 0 });
  await expectComplete(path);
});
