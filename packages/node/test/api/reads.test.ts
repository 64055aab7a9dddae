import { bytesToHex, fromJson, hexToBytes, idToText, isRejection, must, Nanos } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { balances, participants, storeKey, toStateRoot, verifyProof } from "@touchmark/state";
import { expect, test } from "vitest";
import { proofAnswer } from "../../src/api/schemas.ts";
import { archivedOf, batchOf, keyOf, START, validatorName } from "../execution/world.ts";
import { call, EUR, type Got, hexTxid, payment, problem, startNode, txidOf } from "./node.ts";

interface Page {
  readonly items: readonly { readonly id: string }[];
  readonly next?: string;
}

function pageOf({ body }: Got): Page {
  const { items, next } = body;
  const page = { items: items as Page["items"] };
  return typeof next === "string" ? { ...page, next } : page;
}

test("N-70 a transaction's answer has its place, its time, each validator's stamp, its events and what was signed", async () => {
  const { loop, url } = await startNode();
  const bytes = payment(loop, 25);
  const block = loop.maker.block([payment(loop), bytes]);
  await loop.sealAs(block);
  const timestampOf = (seat: number) => Nanos.of(START + BigInt(seat));
  const batches = [2, 0, 1].map((seat) =>
    batchOf(seat, 1, [{ txid: txidOf(bytes), timestamp: timestampOf(seat) }]),
  );
  loop.driver.thread.archive(archivedOf(block, batches));
  await loop.driver.durable();
  const { height, transactions } = block.block;
  expect((await call(url, `/v1/transactions/${hexTxid(bytes)}`)).body).toEqual({
    txid: hexTxid(bytes),
    status: "ok",
    height,
    index: 1,
    time: `${must(transactions[1], "a transaction").time}`,
    timestamps: [0, 1, 2].map((seat) => {
      return { lane: bytesToHex(keyOf(validatorName(seat))), timestamp: `${timestampOf(seat)}` };
    }),
    events: [
      {
        kind: "pay.transferred",
        from: idToText("acct", loop.maker.idOf("Ada")),
        to: idToText("acct", loop.maker.idOf("Ben")),
        currency: EUR,
        amount: 25,
      },
    ],
    transaction: expect.objectContaining({
      chainId: loop.maker.start.chain.chainId,
      sender: bytesToHex(keyOf("Ada")),
      ops: [
        { kind: "pay.transfer", to: idToText("acct", loop.maker.idOf("Ben")), currency: EUR, amount: 25 },
      ],
    }),
  });
});

test("N-70 blocks come newest first, page by page, and each with its transactions page by page", async () => {
  const { loop, url } = await startNode();
  for (let i = 0; i < 5; i++) await loop.seal([payment(loop), payment(loop)]);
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

test("N-70 lists go on where their page ended, and hold everything once", async () => {
  const { url } = await startNode();
  const whole = pageOf(await call(url, "/v1/participants")).items.map(({ id }) => id);
  expect(whole).toHaveLength(7);
  const found: string[] = [];
  let after = "";
  for (let pages = 0; pages < 10; pages++) {
    const { items, next } = pageOf(await call(url, `/v1/participants?limit=3${after}`));
    found.push(...items.map(({ id }) => id));
    if (next === undefined) break;
    after = `&after=${next}`;
  }
  expect(found).toEqual(whole);
});

test("N-70 balances are those of one participant, and say what was paid", async () => {
  const { loop, url } = await startNode();
  await loop.seal([payment(loop, 100)]);
  const balanceOf = async (name: string) =>
    (await call(url, `/v1/balances/${idToText("acct", loop.maker.idOf(name))}`)).body["items"];
  expect(await balanceOf("Ada")).toEqual([{ currency: EUR, balance: { free: 999_900, held: 0 } }]);
  expect(await balanceOf("Ben")).toEqual([{ currency: EUR, balance: { free: 1_000_100, held: 0 } }]);
  expect(await balanceOf("Reg")).toEqual([]);
});

test("N-70 status, validators and peers say how the node is", async () => {
  const { loop, server, url } = await startNode();
  const height = await loop.seal([payment(loop)]);
  expect((await call(url, "/v1/status")).body).toMatchObject({
    chainId: loop.maker.start.chain.chainId,
    finalHeight: height,
    executedHeight: height,
    peers: 3,
    isValidator: true,
  });
  const { items } = (await call(url, "/v1/validators")).body as { readonly items: readonly unknown[] };
  expect(items).toHaveLength(4);
  expect(items[0]).toMatchObject({ isInSet: true, record: { status: "ACTIVE" } });
  expect((await call(url, "/v1/peers")).body).toMatchObject({ items: [{ since: "1790000000000000000" }] });
  server.progress.halted = "its state contradicts the others'";
  expect((await call(url, "/v1/status")).body).toMatchObject({ halted: "its state contradicts the others'" });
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

test("N-70 a proof holds under the root that its certificate names, for what is there and for what isn't", async () => {
  const { loop, url } = await startNode();
  await loop.seal([payment(loop)]);
  const { maker } = loop;
  const there = storeKey(balances, { account: maker.idOf("Ada"), currency: EUR });
  const absent = storeKey(balances, { account: maker.idOf("Reg"), currency: EUR });
  const value = must(hexToBytes(bytesToHex(storeKey(participants, maker.idOf("Reg")))), "a key");
  for (const [key, isThere] of [
    [there, true],
    [absent, false],
    [value, true],
  ] as const) {
    const { body } = await call(url, `/v1/proofs/${bytesToHex(key)}`);
    const answer = fromJson(proofAnswer, body);
    if (isRejection(answer)) throw new Error(`${answer}`);
    expect(answer.value !== undefined).toBe(isThere);
    expect(answer.finality.stateRoot).toEqual(answer.stateRoot);
    expect(answer.finality.height).toBe(answer.height);
    const claim = { key, value: answer.value };
    const proven = verifyProof(nativeHasher, toStateRoot(answer.finality.stateRoot), claim, answer.proof);
    expect(proven).toEqual(claim);
  }
});

test("N-70 a proof waits until its height is certified, and says so where that takes too long", async () => {
  const { loop, url } = await startNode({ limits: { linkMs: 300 } });
  const block = loop.maker.block([payment(loop)]);
  await loop.execute(block);
  const key = bytesToHex(storeKey(balances, { account: loop.maker.idOf("Ada"), currency: EUR }));
  expect(await problem(call(url, `/v1/proofs/${key}`))).toBe("503 PROOF_PENDING");
  const waiting = call(url, `/v1/proofs/${key}`);
  await loop.final(block.block.height, block);
  expect(await waiting).toMatchObject({ status: 200, body: { height: block.block.height } });
});
