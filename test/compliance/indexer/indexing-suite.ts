/** Tests of how the index follows a chain. They run on both databases. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Amount, bytesToHex, Height, must, toJson, tuple } from "@touchmark/core";
import { indexedEntities, storedId } from "@touchmark/services/indexer/ids";
import { allowsListing, registry, storeKey } from "@touchmark/state";
import { expect, onTestFinished, test, vi } from "vitest";
import { FakeChainReader } from "../../../packages/services/test/indexer/fake-chain-reader.ts";
import {
  IndexedNode,
  type IndexSettings,
  IndexWriter,
  insert,
  openDatabase,
  type Sql,
} from "../../../packages/services/test/indexer/indexed-node.ts";
import { plantedDesigner } from "../../../packages/services/test/indexer/planted-designs.ts";
import { differenceIn, withWriter } from "./difference.ts";
import { eventCountsIn, PlayedStory, stateRowsIn } from "./stories.ts";

/** Creates an empty database for one test. */
export type NewDatabase = () => Promise<IndexSettings>;

/** It has machines, lots, designs, a kit, an RFQ, an order, jobs, units and seals. */
export const STORY = "bracket-delivered.story";
/** Reconnecting takes two seconds, and the host may be slow. */
export const EVENTUALLY = { timeout: 100_000 };

let played: PlayedStory | undefined;
export function story(): PlayedStory {
  played ??= new PlayedStory(STORY);
  return played;
}

export function startNode(...args: ConstructorParameters<typeof IndexedNode>): IndexedNode {
  const node = new IndexedNode(...args);
  onTestFinished(() => node.indexer.close());
  return node;
}

export async function caughtUp(...args: ConstructorParameters<typeof IndexedNode>): Promise<IndexedNode> {
  const node = startNode(...args);
  await expect.poll(() => node.catchUp(), { ...EVENTUALLY, interval: 10 }).toBe("ready");
  return node;
}

/** The rows of an index that is built from the state alone, as on a node that started from a snapshot. */
async function scannedRows(chain: FakeChainReader, database: NewDatabase): Promise<readonly string[]> {
  chain.first = Height.of(chain.height + 1);
  return await stateRowsIn((await caughtUp(chain, await database())).indexer);
}

/** Their labels show all that a list has, so a participant may keep an entry after its access has ended. */
const KNOWN_BY_LABEL = ["seal", "cert"];

/** N-174: the entries that a search would have to hide. Its short pages would show that they exist. */
async function unreadableEntries({ indexer, chain }: IndexedNode, { ledger }: PlayedStory) {
  const rows = await indexer.query("SELECT record, list FROM lists WHERE list LIKE 'list:acct1% record %'");
  return rows.filter(({ record, list }) => {
    const [, reader = "", kind = ""] = `${list}`.split(/[: ]/);
    const entity = must(indexedEntities().get(kind), kind);
    const member = { id: storedId("acct", reader), state: chain.view, now: ledger.now, isBusiness: true };
    const key = storedId(kind, `${record}`);
    return !(
      KNOWN_BY_LABEL.includes(kind) ||
      allowsListing(entity.visibility, member, { key, value: chain.view.get(entity, key) })
    );
  });
}

/** Checks that following the story block by block gives the same rows as a scan of its final state. */
export async function expectSameAsScan(it: PlayedStory, database: NewDatabase): Promise<void> {
  const settings = await database();
  const node = await caughtUp(it.chain(0), settings);
  for (const block of it.ledger.blocks) {
    node.chain.append(block);
    expect(await node.catchUp(), `${node.warnings}`).toBe("ready");
  }
  expect(await stateRowsIn(node.indexer)).toEqual(await scannedRows(it.chain(), database));
  expect(await eventCountsIn(node.indexer)).toEqual(it.eventCounts);
  expect(await unreadableEntries(node, it)).toEqual([]);
  await node.indexer.close();
  expect(await differenceIn(settings, it.chain())).toBeUndefined();
}

function restartTests(database: NewDatabase): void {
  test("an index that is ahead of the state after a crash waits for the blocks, and scans nothing", async () => {
    const settings = { ...(await database()), replayWaitMs: EVENTUALLY.timeout };
    await (await caughtUp(story().chain(), settings)).indexer.close();
    const chain = story().chain(4);
    const [scans, heightReads] = [vi.spyOn(chain, "entries"), vi.spyOn(chain, "height", "get")];
    const node = startNode(chain, settings);
    await vi.waitFor(() => expect(heightReads).toHaveBeenCalled(), EVENTUALLY);
    for (const block of story().ledger.blocks.slice(4)) chain.append(block);
    await expect.poll(() => node.catchUp(), EVENTUALLY).toBe("ready");
    expect(scans).not.toHaveBeenCalled();
  });

  test("a scan that is interrupted after every page continues, and reports its progress", async () => {
    const chain = story().chain();
    const expected = await scannedRows(chain, database);
    const steps: string[] = [];
    await withWriter(await database(), async (sql) => {
      const open = () => IndexWriter.open(sql, chain, "test");
      for (let writer = await open(); !writer.hasReached(0); writer = await open()) {
        expect(steps).not.toContain(writer.progress);
        steps.push(writer.progress);
        await writer.step(0);
      }
      expect(await stateRowsIn(sql)).toEqual(expected);
    });
    expect(steps.join()).toContain("indexed 0% of units");
  });
}

function schemaTests(database: NewDatabase): void {
  test("the events view has each event's kind, txid and fields, also after a change of schema", async () => {
    const [settings, chain] = [await database(), story().chain()];
    await withWriter(settings, async (sql) => {
      await IndexWriter.open(sql, chain, settings.chainId);
      await sql.query("UPDATE index_state SET schema_version = 0");
    });
    const { indexer } = await caughtUp(chain, settings);
    const rows = await indexer.query("SELECT kind, txid, data FROM events ORDER BY height, position");
    const expected = story()
      .ledger.blocks.flatMap((it) => chain.events(it.height))
      .filter(({ event }) => event.kind !== "pay.transferred")
      .map(({ event, receipt }) => {
        const { fields } = must(
          registry.events.find((it) => it.name === event.kind),
          "an event",
        );
        const txid = receipt.kind === "timer" ? null : bytesToHex(receipt.txid);
        return { kind: event.kind, txid, data: toJson(tuple(fields), event) };
      });
    expect(rows.map((it) => ({ ...it, data: JSON.parse(`${it["data"]}`) }))).toEqual(expected);
  });

  test("the schema reference names every column of a public table, and its example queries return rows", async () => {
    const { indexer } = await caughtUp(story().chain(), await database());
    const page = readFileSync(join(import.meta.dirname, "../../../docs/guide/index-database.md"), "utf8");
    const examples = [...page.matchAll(/```sql\n([^`]+)```/g)].map(([, it = ""]) => it);
    expect(examples.length).toBeGreaterThan(2);
    for (const it of examples) expect(await indexer.query(it), it).not.toEqual([]);
    const columns = await indexer.query(
      indexer.dialect === "sqlite"
        ? "SELECT t.name AS t, c.name AS c FROM sqlite_master t, pragma_table_info(t.name) c WHERE t.type IN ('table', 'view') AND t.name NOT LIKE 'design_terms_%'"
        : "SELECT table_name AS t, column_name AS c FROM information_schema.columns WHERE table_schema = 'touchmark'",
    );
    const lineOf = (table: unknown) => page.split("\n").find((it) => it.startsWith(`| \`${table}\``)) ?? "";
    const internal = page.split("\n").find((it) => it.startsWith("The other tables are internal")) ?? "";
    const publicColumns = columns.filter(({ t }) => !internal.includes(`\`${t}\``));
    expect(publicColumns.filter(({ t, c }) => !lineOf(t).includes(`\`${c}\``))).toEqual([]);
  });
}

function bulkTests(database: NewDatabase): void {
  test("a group of blocks reads each state entry once", async () => {
    const chain = story().chain();
    await withWriter(await database(), async (sql) => {
      const writer = await IndexWriter.open(sql, chain, "test");
      while (!writer.hasReached(0)) await writer.step(0);
      const get = vi.spyOn(chain.view, "get");
      await writer.step(chain.height);
      const keys = get.mock.calls.map(([space, key]) => bytesToHex(storeKey(space, key)));
      expect(keys).not.toEqual([]);
      expect(keys).toEqual([...new Set(keys)]);
    });
  });

  test("a bulk insert accepts any text, and keeps bytes and the largest amount", async () => {
    await withWriter(await database(), async (sql) => {
      const blob = sql.dialect === "sqlite" ? "BLOB" : "BYTEA";
      await sql.query(`CREATE TABLE samples (name TEXT, amount BIGINT, bytes ${blob}, absent TEXT)`);
      const row = {
        name: '\0\ud800"?\\u0000',
        amount: Amount.max,
        bytes: Buffer.of(0, 255),
        absent: undefined,
      };
      await insert(sql, "samples", [row]);
      const select = "SELECT name, absent FROM samples WHERE amount = ? AND bytes = ?";
      expect(await sql.query(select, [row.amount, row.bytes])).toEqual([
        { name: '\ufffd\ufffd"?\\u0000', absent: null },
      ]);
    });
  });
}

export function indexingSuite(database: NewDatabase): void {
  bulkTests(database);
  restartTests(database);
  schemaTests(database);

  test("an index that follows each block equals one built from a snapshot", async () => {
    await expectSameAsScan(story(), database);
  });

  test("a transaction that fails part-way changes nothing, and each event is applied once", async () => {
    const [settings, chain] = [await database(), story().chain()];
    let failures = 0;
    for (let isDone = false, allowed = 0; !isDone; allowed += 7) {
      const opened = await openDatabase(settings).catch(() => undefined);
      if (opened === undefined) continue;
      let left = Number.POSITIVE_INFINITY;
      const query: Sql["query"] = (...args) =>
        left-- > 0 ? opened.writer.query(...args) : Promise.reject(new Error("lost"));
      const writer = await IndexWriter.open(
        { dialect: opened.writer.dialect, query },
        chain,
        settings.chainId,
      );
      while (!writer.hasReached(0)) await writer.step(0);
      left = allowed;
      try {
        while (!writer.hasReached(chain.height)) await writer.step((writer.committed ?? 0) + 1);
        isDone = true;
      } catch (error) {
        expect(`${error}`).toBe("Error: lost");
        failures++;
      }
      if (isDone) expect(await eventCountsIn(opened.reader)).toEqual(story().eventCounts);
      await opened.close();
    }
    expect(failures).toBeGreaterThan(5);
  });

  test("a database of another chain is left unchanged, also by a request to rebuild on PostgreSQL", async () => {
    const settings = await database();
    await (await caughtUp(story().chain(), settings)).indexer.close();
    const node = startNode(new FakeChainReader(), { ...settings, chainId: "other" });
    expect(await node.get("/v1/search/designs")).toMatchObject({ code: "INDEX_UNAVAILABLE" });
    await expect
      .poll(() => node.warnings.join(), EVENTUALLY)
      .toContain("holds the index of chain test, and this node runs other");
    if (settings.url !== "") {
      node.indexer.rebuild();
      expect(await node.catchUp()).toBe("failed");
    }
    await node.indexer.close();
    const pruned = story().chain();
    pruned.first = pruned.height;
    // A rebuilt index would lack the events of the pruned blocks.
    expect(await eventCountsIn((await caughtUp(pruned, settings)).indexer)).toEqual(story().eventCounts);
  });

  test("a writer whose cursor was moved by another one discards its transaction", async () => {
    const [settings, chain] = [await database(), story().chain()];
    const opened = await openDatabase(settings);
    onTestFinished(() => opened.close());
    const first = await IndexWriter.open(opened.writer, chain, settings.chainId);
    while (!first.hasReached(0)) await first.step(0);
    const second = await IndexWriter.open(opened.writer, chain, settings.chainId);
    await first.step(chain.height);
    // Without these rows, no primary key can catch the repetition.
    for (const table of ["event_rows", "movement_blocks", "transfers", "activity", "inspections"])
      await opened.writer.query(`DELETE FROM ${table}`);
    await expect(second.step(chain.height)).rejects.toThrow("another process has written");
    expect(await eventCountsIn(opened.reader)).toEqual(story().eventCounts);
  });

  test("the index is rebuilt after a rollback, and on a chain with other state roots", async () => {
    const settings = await database();
    await (await caughtUp(story().chain(), settings)).indexer.close();
    const rolledBack = await caughtUp(story().chain(4), settings);
    expect(await stateRowsIn(rolledBack.indexer)).toEqual(await scannedRows(story().chain(4), database));
    await rolledBack.indexer.close();
    const fork = new FakeChainReader([plantedDesigner("Ada")], Array(9).fill({ writes: [], receipts: [] }));
    fork.fork = "other";
    expect(await stateRowsIn((await caughtUp(fork, settings)).indexer)).toHaveLength(1);
  });

  test("the index is rebuilt if blocks were pruned before it read them, and drops pruned events", async () => {
    const node = await caughtUp(story().chain(2), await database());
    for (const block of story().ledger.blocks.slice(2)) node.chain.append(block);
    node.chain.first = Height.of(10);
    expect(await node.catchUp()).toBe("ready");
    expect(await stateRowsIn(node.indexer)).toEqual(await scannedRows(story().chain(), database));
    node.chain.append({ writes: [], receipts: [] });
    node.chain.first = node.chain.height;
    await node.catchUp();
    expect(await node.indexer.query("SELECT * FROM events")).toEqual([]);
  });

  test("a rebuild restores damaged rows", async () => {
    const [settings, chain] = [await database(), story().chain()];
    const before = await caughtUp(chain, settings);
    const rows = await stateRowsIn(before.indexer);
    await before.indexer.close();
    const opened = await openDatabase(settings);
    await opened.writer.query("DELETE FROM party_rows");
    await opened.close();
    const node = await caughtUp(chain, settings);
    expect(await stateRowsIn(node.indexer)).not.toEqual(rows);
    node.indexer.rebuild();
    expect(await node.catchUp()).toBe("ready");
    expect(await stateRowsIn(node.indexer)).toEqual(rows);
    expect(await eventCountsIn(node.indexer)).toEqual(story().eventCounts);
  });

  test("a query waits for the final height, and reports an index that has not reached it", async () => {
    const node = startNode(story().chain(), await database());
    expect(await node.indexer.reach(node.chain.height, 0)).toBe("behind");
    expect((await node.get("/v1/names", { query: { kind: "unit", q: "B3" } })).items).toHaveLength(1);
  });
}
