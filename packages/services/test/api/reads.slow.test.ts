import { proofResponse } from "@touchmark/api";
import { laneBatch } from "@touchmark/consensus";
import {
  bytesToHex,
  encode,
  fromJson,
  hexToBytes,
  idToText,
  isRejection,
  must,
  Nanos,
  View,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { laneHeaderOf } from "@touchmark/node/execution/lane-history";
import { balances, participants, storeKey, toStateRoot, verifyEntryProof } from "@touchmark/state";
import { expect, test, vi } from "vitest";
import {
  archivedOf,
  batchOf,
  finalityOf,
  keyOf,
  START,
  validatorName,
} from "../../../node/test/execution/test-chain.ts";
import { call, EUR, hexTxid, payment, problem, startNode, type TestResponse, txidOf } from "./node.ts";

interface Page {
  readonly items: readonly { readonly id: string }[];
  readonly next?: string;
}

function pageOf({ body }: TestResponse): Page {
  const { items, next } = body;
  const page = { items: items as Page["items"] };
  return typeof next === "string" ? { ...page, next } : page;
}

test("N-70 a transaction response has its position, timestamps, events and signed fields", async () => {
  const { loop, url } = await startNode();
  const bytes = payment(loop, 25);
  const block = loop.builder.block([payment(loop), bytes]);
  await loop.commitBlock(block);
  const timestampOf = (index: number) => Nanos.of(START + BigInt(index));
  const batches = [2, 0, 1].map((index) =>
    batchOf(index, 1, [{ txid: txidOf(bytes), timestamp: timestampOf(index) }]),
  );
  const archived = archivedOf(block, batches);
  loop.executor.store.storeFinality(archived.finality);
  loop.executor.store.archive(
    laneHeaderOf(archived),
    batches.map((it) => encode(laneBatch, it)),
  );
  const { height, transactions } = block.block;
  expect((await call(url, `/v1/transactions/${hexTxid(bytes)}`)).body).toEqual({
    txid: hexTxid(bytes),
    status: "ok",
    height,
    index: 1,
    time: `${must(transactions[1], "a transaction").time}`,
    timestamps: [0, 1, 2].map((index) => {
      return { lane: bytesToHex(keyOf(validatorName(index))), timestamp: `${timestampOf(index)}` };
    }),
    events: [
      {
        kind: "pay.transferred",
        from: idToText("acct", loop.builder.idOf("Ada")),
        to: idToText("acct", loop.builder.idOf("Ben")),
        currency: EUR,
        amount: 25,
      },
    ],
    transaction: expect.objectContaining({
      chainId: loop.builder.start.chain.chainId,
      sender: bytesToHex(keyOf("Ada")),
      ops: [
        { kind: "pay.transfer", to: idToText("acct", loop.builder.idOf("Ben")), currency: EUR, amount: 25 },
      ],
    }),
  });
});

test("N-70 blocks are paginated newest first, and their transactions are paginated too", async () => {
  const { loop, url } = await startNode();
  for (let i = 0; i < 5; i++) await loop.commit([payment(loop), payment(loop)]);
  const heights: number[] = [];
  let next: unknown = "7";
  while (typeof next === "string") {
    const { body } = await call(url, `/v1/blocks?limit=4&before=${next}`);
    heights.push(...(body["items"] as readonly { readonly height: number }[]).map(({ height }) => height));
    next = body["next"];
  }
  expect(heights).toEqual([6, 5, 4, 3, 2, 1]);
  const first = await call(url, "/v1/blocks/3?limit=1");
  expect(first.body).toMatchObject({ height: 3, transactionCount: 2, eventCount: 2, isFinal: true, next: 1 });
  const second = await call(url, "/v1/blocks/3?from=1&limit=1");
  expect([first, second].map(({ body }) => (body["transactions"] as readonly unknown[]).length)).toEqual([
    1, 1,
  ]);
  expect(second.body).not.toHaveProperty("next");
  expect(second.body).toMatchObject({ finality: { height: 3 } });
});

test("N-537 a block names its signers, and its view and leader if its certificate has a view", async () => {
  const { loop, url, server, chain } = await startNode();
  const listed = pageOf(await call(url, "/v1/validators")).items;
  expect(listed[0]).toHaveProperty("name", expect.any(String));
  await loop.commit([payment(loop)]);
  const block = loop.builder.block([payment(loop)]);
  await loop.execute(block);
  const { height, stateRoot } = must(chain.outcome(block.block.height), "an outcome");
  server.finality.final(height, { ...finalityOf(block, stateRoot), view: View.of(listed.length + 1) });

  const plain = (await call(url, `/v1/blocks/${height - 1}`)).body;
  expect([plain["view"], plain["leader"]]).toEqual([undefined, undefined]);
  const { view, leader, signers } = (await call(url, `/v1/blocks/${height}`)).body;
  expect([view, signers]).toEqual([listed.length + 1, plain["signers"]]);
  expect(listed.slice(0, 2)).toMatchObject([signers, leader].flat());
});

test("N-70 following `next` returns every item exactly once", async () => {
  const { url } = await startNode();
  const all = pageOf(await call(url, "/v1/participants")).items.map(({ id }) => id);
  expect(all).toHaveLength(7);
  const found: string[] = [];
  let after = "";
  for (let pages = 0; pages < 10; pages++) {
    const { items, next } = pageOf(await call(url, `/v1/participants?limit=3${after}`));
    found.push(...items.map(({ id }) => id));
    if (next === undefined) break;
    after = `&after=${next}`;
  }
  expect(found).toEqual(all);
});

test("N-70 balances belong to one participant and reflect payments", async () => {
  const { loop, url } = await startNode();
  await loop.commit([payment(loop, 100)]);
  const balanceOf = async (name: string) =>
    (await call(url, `/v1/balances/${idToText("acct", loop.builder.idOf(name))}`)).body["items"];
  expect(await balanceOf("Ada")).toEqual([
    { currency: EUR, balance: { free: 999_900, held: 0, revision: 2 } },
  ]);
  expect(await balanceOf("Ben")).toEqual([
    { currency: EUR, balance: { free: 1_000_100, held: 0, revision: 2 } },
  ]);
  expect(await balanceOf("Reg")).toEqual([]);
});

test("N-70 status, validators and peers report the node's state", async () => {
  const { loop, server, url } = await startNode();
  const height = await loop.commit([payment(loop)]);
  expect((await call(url, "/v1/status")).body).toMatchObject({
    chainId: loop.builder.start.chain.chainId,
    finalHeight: height,
    executedHeight: height,
    peers: 3,
    isValidator: true,
  });
  const { items } = (await call(url, "/v1/validators")).body as { readonly items: readonly unknown[] };
  expect(items).toHaveLength(4);
  expect(items[0]).toMatchObject({ isInSet: true, record: { status: "ACTIVE" } });
  expect((await call(url, "/v1/peers")).body).toMatchObject({ items: [{ since: "1790000000000000000" }] });
  server.finality.halted = "state root mismatch";
  expect((await call(url, "/v1/status")).body).toMatchObject({ halted: "state root mismatch" });
  expect(
    await problem(
      call(url, "/v1/transactions", {
        method: "POST",
        body: "x",
        headers: { "content-type": "application/octet-stream" },
      }),
    ),
  ).toBe("503 NODE_HALTED");
});

test("N-70 proofs of present and absent keys verify against the certified root", async () => {
  const { loop, url } = await startNode();
  await loop.commit([payment(loop)]);
  const { builder } = loop;
  const present = storeKey(balances, { account: builder.idOf("Ada"), currency: EUR });
  const absent = storeKey(balances, { account: builder.idOf("Reg"), currency: EUR });
  const value = must(hexToBytes(bytesToHex(storeKey(participants, builder.idOf("Reg")))), "a key");
  for (const [key, isPresent] of [
    [present, true],
    [absent, false],
    [value, true],
  ] as const) {
    const { body } = await call(url, `/v1/proofs/${bytesToHex(key)}`);
    const response = fromJson(proofResponse, body);
    if (isRejection(response)) throw new Error(`${response}`);
    expect(response.value !== undefined).toBe(isPresent);
    expect(response.finality.stateRoot).toEqual(response.stateRoot);
    expect(response.finality.height).toBe(response.height);
    const claim = { key, value: response.value };
    const proven = verifyEntryProof(
      nativeHasher,
      toStateRoot(response.finality.stateRoot),
      claim,
      response.proof,
    );
    expect(proven).toBe(true);
  }
});

test("N-70 a proof waits for its height to be certified, and times out with PROOF_PENDING", async () => {
  const { loop, server, url } = await startNode({ limits: { linkMs: 20 } });
  const block = loop.builder.block([payment(loop)]);
  await loop.execute(block);
  const key = bytesToHex(storeKey(balances, { account: loop.builder.idOf("Ada"), currency: EUR }));
  expect(await problem(call(url, `/v1/proofs/${key}`))).toBe("503 PROOF_PENDING");
  Object.assign(server.service.limits, { linkMs: 60_000 });
  const wait = vi.spyOn(server.finality, "waitForHeight");
  const waiting = call(url, `/v1/proofs/${key}`);
  await expect.poll(() => wait).toHaveBeenCalled();
  await loop.final(block.block.height, block);
  expect(await waiting).toMatchObject({ status: 200, body: { height: block.block.height } });
});

test("the transaction list pages through final blocks, newest first, and returns each transaction once", async () => {
  const { loop, url } = await startNode();
  const blocks = [[1, 2, 3], [], [4], [5, 900_000_000]].map((amounts) =>
    amounts.map((it) => payment(loop, it)),
  );
  for (const bodies of blocks) await loop.commit(bodies);
  await loop.execute(loop.builder.block([payment(loop)]));
  const list = async (query: string) =>
    (await call(url, `/v1/transactions?${query}`)).body as { items: { txid: string }[]; next?: string };
  const all = (await list("limit=100")).items;
  expect(all.slice(0, 6).map((it) => it.txid)).toEqual(blocks.flat().map(hexTxid).reverse());
  const participant = idToText("acct", loop.builder.idOf("Ada"));
  expect(all[0]).toMatchObject({
    height: 5,
    status: "failed",
    code: "INSUFFICIENT_FUNDS",
    participant,
    operations: ["pay.transfer"],
  });
  for (const [filter, expected] of [
    ["limit=2", all],
    ["limit=2&height=2", all.slice(3, 6)],
  ] as const) {
    let page = await list(filter);
    const paged = [...page.items];
    while (page.next !== undefined) {
      page = await list(`${filter}&after=${page.next}`);
      paged.push(...page.items);
    }
    expect(paged).toEqual(expected);
  }
});
