import { bytesToKey, Height, idToText } from "@touchmark/core";
import { KEYSPACE_NUMBERS } from "@touchmark/state";
import { expect, test } from "vitest";
import type { ChainReads } from "../../src/api/ports.ts";
import { history } from "../execution/world.ts";
import { call, EUR, GENESIS, payment, problem, startNode } from "./node.ts";

const LEAVES_MAX = 10_000;

/** Every leaf that there is, by its key. */
async function leavesOf(chain: ChainReads): Promise<ReadonlyMap<string, Uint8Array>> {
  const found = await Promise.all(
    Object.values(KEYSPACE_NUMBERS).map((number) =>
      chain.leaves({ prefix: Uint8Array.of(number >> 8, number & 255), after: undefined, limit: LEAVES_MAX }),
    ),
  );
  return new Map(found.flat().map(({ key, value }) => [bytesToKey(key), value]));
}

test("N-115 behind every height each leaf was what it was then, also one that came later or has gone", async () => {
  const { loop, chain } = await startNode({ keepsHistory: true });
  const states = [await leavesOf(chain)];
  const first = chain.height;
  const [, ...blocks] = history(GENESIS, 24);
  for (const block of blocks) {
    await loop.execute(block);
    states.push(await leavesOf(chain));
  }
  const keys = new Set(states.flatMap((it) => [...it.keys()]));
  expect(chain.earliestState).toBe(0);
  expect(keys.size).toBeGreaterThan(states[0]?.size ?? 0);
  for (const [i, state] of states.entries()) {
    for (const key of keys) {
      const bytes = Uint8Array.from(key, (it) => it.charCodeAt(0));
      expect(await chain.earlierLeaf(bytes, Height.of(first + i))).toEqual(state.get(key));
    }
  }
});

test("N-115 records are read as they were, up to the newest height", async () => {
  const { loop, url, chain } = await startNode({ keepsHistory: true });
  const path = `/v1/balances/${idToText("acct", loop.maker.idOf("Ada"))}`;
  const before = await call(url, path);
  const { height } = chain;
  await loop.seal([payment(loop, 100)]);
  await loop.seal([payment(loop, 7)]);
  const freeAt = async (query: string) => (await call(url, `${path}${query}`)).body["items"];
  const of = (free: number) => [{ currency: EUR, balance: { free, held: 0 } }];
  expect(await freeAt("")).toEqual(of(999_893));
  expect(await freeAt(`?height=${height + 2}`)).toEqual(of(999_893));
  expect(await freeAt(`?height=${height + 1}`)).toEqual(of(999_900));
  expect((await call(url, `${path}?height=${height}`)).body).toEqual(before.body);
  // Before the first block there was no money.
  expect(await freeAt("?height=0")).toEqual([]);
  const currency = await call(url, "/v1/currencies/EUR?height=0");
  expect(currency.body).toMatchObject({ record: { supply: 0 } });
  expect(await problem(call(url, `${path}?height=${height + 3}`))).toBe("404 HEIGHT_UNKNOWN");
  expect((await call(url, "/v1/status")).body).toMatchObject({ history: 0 });
});

test("N-115 a node without a history says so, and answers about now", async () => {
  const { url } = await startNode();
  expect(await problem(call(url, "/v1/currencies/EUR?height=1"))).toBe("410 STATE_GONE");
  expect((await call(url, "/v1/currencies/EUR")).status).toBe(200);
  expect((await call(url, "/v1/status")).body).not.toHaveProperty("history");
});
