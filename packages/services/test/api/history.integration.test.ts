import { bytesToKey, Height, idToText } from "@touchmark/core";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import { catalog } from "@touchmark/state";
import { expect, test } from "vitest";
import { history } from "../test-chain.ts";
import { call, EUR, GENESIS, payment, problem, startNode } from "./node.ts";

const ENTRIES_MAX = 10_000;

/** Every state entry by key. */
async function entriesOf(chain: ChainReader): Promise<ReadonlyMap<string, Uint8Array>> {
  const found = await Promise.all(
    catalog.keyspaceNumbers.map((number) =>
      chain.entries({
        prefix: Uint8Array.of(number >> 8, number & 255),
        after: undefined,
        limit: ENTRIES_MAX,
      }),
    ),
  );
  return new Map(found.flat().map(({ key, value }) => [bytesToKey(key), value]));
}

test("N-115 every state entry can be read at every past height, including created and deleted ones", async () => {
  const { loop, chain } = await startNode({ keepsHistory: true });
  const states = [await entriesOf(chain)];
  const first = chain.height;
  const [, ...blocks] = history(GENESIS, 24);
  for (const block of blocks) {
    await loop.execute(block);
    states.push(await entriesOf(chain));
  }
  const keys = new Set(states.flatMap((it) => [...it.keys()]));
  expect(chain.earliestState).toBe(0);
  expect(keys.size).toBeGreaterThan(states[0]?.size ?? 0);
  for (const [i, state] of states.entries()) {
    for (const key of keys) {
      const bytes = Uint8Array.from(key, (it) => it.charCodeAt(0));
      expect(await chain.entryAt(bytes, Height.of(first + i))).toEqual(state.get(key));
    }
  }
});

test("N-115 ?height= returns past records and rejects a future height", async () => {
  const { loop, url, chain } = await startNode({ keepsHistory: true });
  const path = `/v1/balances/${idToText("acct", loop.builder.idOf("Ada"))}`;
  const before = await call(url, path);
  const { height } = chain;
  await loop.commit([payment(loop, 100)]);
  await loop.commit([payment(loop, 7)]);
  const freeAt = async (query: string) => (await call(url, `${path}${query}`)).body["items"];
  const balancesOf = (free: number) => [
    { currency: EUR, balance: { free, held: 0, revision: expect.any(Number) } },
  ];
  expect(await freeAt("")).toEqual(balancesOf(999_893));
  expect(await freeAt(`?height=${height + 2}`)).toEqual(balancesOf(999_893));
  expect(await freeAt(`?height=${height + 1}`)).toEqual(balancesOf(999_900));
  expect((await call(url, `${path}?height=${height}`)).body).toEqual(before.body);
  // There are no balances at genesis.
  expect(await freeAt("?height=0")).toEqual([]);
  const currency = await call(url, "/v1/currencies/EUR?height=0");
  expect(currency.body).toMatchObject({ record: { attested: 0 } });
  expect(await problem(call(url, `${path}?height=${height + 3}`))).toBe("404 HEIGHT_NOT_FOUND");
  expect((await call(url, "/v1/status")).body).toMatchObject({ earliestStateHeight: 0 });
});

test("N-115 a node without history rejects ?height= and serves the latest state", async () => {
  const { url } = await startNode();
  expect(await problem(call(url, "/v1/currencies/EUR?height=1"))).toBe("410 STATE_PRUNED");
  expect((await call(url, "/v1/currencies/EUR")).status).toBe(200);
  expect((await call(url, "/v1/status")).body).not.toHaveProperty("earliestStateHeight");
});
