import { Api, allItems, type PageReader } from "@touchmark/client";
import { verifyThread } from "@touchmark/client/light";
import { binary, DAY, decodeFirst, type Height, type Id, idToText, must, Nanos, toId } from "@touchmark/core";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import { countDecoded, PAGE_BYTES } from "@touchmark/node/execution/read-budget";
import { JOB_UNITS_MAX, jobs, keyspace, type Op, parameterOf, units } from "@touchmark/state";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { EventPageCache } from "../../src/api/event-feed.ts";
import { entryPage } from "../../src/api/state-queries.ts";
import type { Sql } from "../../src/indexer/database.ts";
import { lastHeightOfSet, withHeight } from "../../src/indexer/statements/block-sets.ts";
import { findMovements } from "../../src/indexer/statements/statement.ts";
import { entry, FakeChainReader } from "../indexer/fake-chain-reader.ts";
import { digestOf, genesisOf } from "../test-chain.ts";
import { call, post, startNode, type TestNode } from "./node.ts";
import { printUnit } from "./print-unit.ts";

const TRANSACTIONS = 2;
const NOTES = 32;
/** L-99: both transactions must fit in one block. */
const JOBS = 5;
/** Each transaction has more events than this. */
const EVENTS = JOBS * JOB_UNITS_MAX;

let node: TestNode;
let unit: Id<"unit">;
let height: Height;
const bodies: Uint8Array[] = [];
const cleanups: (() => unknown)[] = [];

function signed(...ops: readonly Op[]): Uint8Array {
  const { builder } = node.loop;
  return builder.transaction("Ben", ops, builder.nextTime);
}

/** Opens jobs like the one that made the unit, and returns the operations that produce their units. */
async function production(): Promise<readonly Op[]> {
  const { chain, loop } = node;
  const { version, job: first } = must(chain.view.get(units, unit), "the unit");
  const open: Op = {
    kind: "job.open",
    purpose: { kind: "stock", version, kit: undefined, licence: undefined, maxPerUnit: undefined },
    machine: must(chain.view.get(jobs, first)?.machine, "a machine"),
    lots: [],
    quantity: JOB_UNITS_MAX,
    settingsDigest: digestOf("settings"),
    dueBy: Nanos.of(loop.builder.nextTime + DAY),
  };
  const opened = await loop.commit([signed(...Array.from({ length: JOBS }, () => open))]);
  const events = [...chain.events(opened)].filter((it) => it.event.kind === "job.opened");
  const ids = events.map((it) => toId("job", it.event["job"] as Uint8Array));
  const starts = ids.map((job): Op => ({ kind: "job.start", job, content: digestOf("bracket") }));
  await loop.commit([loop.builder.transaction("printer", starts, loop.builder.nextTime)]);
  return ids.map((job, index) => {
    const output = Array.from({ length: JOB_UNITS_MAX }, (_, i) => {
      return { serial: `${opened}-${index}-${i}`, fingerprints: [], bestBefore: undefined };
    });
    return { kind: "job.produce", job, units: output, scrap: 0, consumed: [] };
  });
}

beforeAll(async () => {
  const value = { kind: "number", value: 1_000_000 } as const;
  const limits = [parameterOf("quotaOps"), parameterOf("dailyBudgetMiB")];
  const genesis = genesisOf({ parameters: limits.map(({ number }) => ({ number, value })) });
  node = await startNode({ genesis, onFinished: (it) => void cleanups.unshift(it) });
  unit = await printUnit(node, 0);
  const note: Op = { kind: "unit.note", unit, digest: digestOf("note"), corrects: undefined };
  for (let i = 0; i < TRANSACTIONS; i++)
    bodies.push(signed(...(await production()), ...Array.from({ length: NOTES }, () => note)));
  height = await node.loop.commit(bodies);
  expect([...node.chain.receipts(height)].flatMap((it) => it.refusal ?? [])).toEqual([]);
  expect(node.chain.outcome(height)?.events).toBeGreaterThan(TRANSACTIONS * EVENTS);
});

afterAll(async () => {
  for (const cleanup of cleanups) await cleanup();
});

/** Counts the tuples and lists that are decoded. Each event and each record is at least one. */
async function decodedBy(read: () => unknown): Promise<number> {
  const reader = decodeFirst({ read: (it) => it }, new Uint8Array());
  const prototype: { listLength(): number } = Object.getPrototypeOf(reader);
  const { listLength } = prototype;
  let count = 0;
  prototype.listLength = function (this: unknown) {
    count++;
    return listLength.call(this);
  };
  try {
    await read();
    return count;
  } finally {
    prototype.listLength = listLength;
  }
}

test("N-78 a digital thread does not decode the other events of its transactions", async () => {
  const path = `/v1/units/${idToText("unit", unit)}/thread?limit=1000`;
  expect(await decodedBy(() => call(node.url, path))).toBeLessThan(EVENTS);
  const { items } = await new Api({ url: node.url }).thread(unit, { limit: 1_000 });
  expect(items).toHaveLength(1 + TRANSACTIONS * NOTES);
  const thread = must(node.chain.view.get(units, unit), "the unit");
  expect(verifyThread(node.loop.builder.start.chain, thread, items)).toBeUndefined();
});

test("N-390 the status of a transaction is read without its events", async () => {
  const read = async () => {
    expect((await call(node.url, "/v1/transactions?limit=2")).status).toBe(200);
    expect((await post(node.url, "/v1/transactions", must(bodies[0], "a body"))).body["height"]).toBe(height);
  };
  const ofBodies = 2 * TRANSACTIONS * EVENTS;
  expect(await decodedBy(read)).toBeLessThan(ofBodies + EVENTS);
});

test("N-73 a subscription from the end of a block does not decode its earlier events", async () => {
  const pages = new EventPageCache(node.chain);
  expect(await decodedBy(() => pages.from(height, TRANSACTIONS * EVENTS))).toBeLessThan(EVENTS);
});

test("N-73 a page of large records ends at its byte limit, and the next pages have the rest", async () => {
  const space = keyspace("large", jobs.number, jobs.key, binary(0, 32_000), "public");
  const ids = Array.from({ length: 600 }, (_, i) => toId("job", digestOf(`${i}`).slice(0, unit.length)));
  const chain: object = new FakeChainReader(ids.map((id) => entry(space, id, new Uint8Array(2_048))));
  const read = (after: string | undefined) => entryPage(chain as ChainReader, space, { after, limit: 1_000 });
  expect((await read(undefined)).items.length).toBe(PAGE_BYTES / 2_048);
  expect(await allItems(read)).toHaveLength(ids.length);
});

/** Makes each later read of the chain count as a fifth of a page, as if its records were that large. */
function inflateReads(): void {
  const source = node.chain["source"];
  const get = source.get.bind(source);
  const spy = vi.spyOn(source, "get").mockImplementation((key) => {
    countDecoded(PAGE_BYTES / 5);
    return get(key);
  });
  onTestFinished(() => spy.mockRestore());
}

async function expectSameInShortPages(read: PageReader<unknown>): Promise<void> {
  const { items, next } = await read(undefined);
  expect(next).toBeUndefined();
  inflateReads();
  expect((await read(undefined)).items.length).toBeLessThan(items.length);
  expect(await allItems(read)).toEqual(items);
}

test.each([
  ["/v1/blocks?limit=100", "before"],
  ["/v1/transactions?limit=100", "after"],
  ["/v1/units/UNIT/thread?limit=100", "after"],
  ["/v1/jobs?of=MAKER", "after"],
])("N-73 %s has the same items when the byte limit shortens its pages", async (template, cursor) => {
  const path = template
    .replace("UNIT", idToText("unit", unit))
    .replace("MAKER", idToText("acct", node.loop.builder.idOf("Ben")));
  await expectSameInShortPages(async (after) => {
    const { body } = await call(node.url, after === undefined ? path : `${path}&${cursor}=${after}`);
    return { items: body["items"] as unknown[], next: body["next"] as string | undefined };
  });
});

test("N-73 a statement has the same movements when the byte limit ends its pages inside a block", async () => {
  const rows = [{ height: lastHeightOfSet(height), blocks: withHeight(0, height) }];
  const sql: Sql = { dialect: "sqlite", query: () => Promise.resolve(rows) };
  const maker = node.loop.builder.idOf("Ben");
  await expectSameInShortPages((after) => findMovements(sql, node.chain, maker, { after, limit: 100 }));
});
