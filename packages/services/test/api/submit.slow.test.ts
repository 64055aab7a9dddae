import { bytesToHex, must, packList } from "@touchmark/core";
import { expect, test, vi } from "vitest";
import { advanceTime, call, hexTxid, payment, post, postJson, problem, startNode } from "./node.ts";

const SUBMIT = "/v1/transactions";
const BATCH = "/v1/transactions/batch";

test("N-71 a transaction is received and then final, and resubmitting it returns the same outcome", async () => {
  const { loop, url } = await startNode();
  const bytes = payment(loop, 25);
  const txid = hexTxid(bytes);
  expect(await post(url, SUBMIT, bytes)).toMatchObject({ status: 202, body: { txid, status: "received" } });
  expect(await postJson(url, SUBMIT, { transaction: bytesToHex(bytes) })).toMatchObject({
    status: 202,
    body: { txid, status: "received" },
  });
  const waiting = post(url, `${SUBMIT}?wait=final`, bytes);
  await expect.poll(() => loop.submissions).toBe(3);
  const height = await loop.commit();
  const final = { status: 200, body: { txid, status: "ok", height } };
  expect(await waiting).toMatchObject(final);
  expect(await post(url, SUBMIT, bytes)).toMatchObject(final);
  expect(await post(url, `${SUBMIT}?wait=final`, bytes)).toMatchObject(final);
  expect(loop.submissions).toBe(3);
});

test("N-71 a refused transaction returns the same failure code on every request", async () => {
  const { loop, url } = await startNode();
  const bytes = payment(loop, 900_000_000);
  const waiting = post(url, `${SUBMIT}?wait=final`, bytes);
  await expect.poll(() => loop.waiting.size).toBe(1);
  await loop.commit();
  const failed = {
    status: 200,
    body: {
      status: "failed",
      failure: { code: "INSUFFICIENT_FUNDS", title: "Insufficient free balance" },
    },
  };
  expect(await waiting).toMatchObject(failed);
  expect(await post(url, SUBMIT, bytes)).toMatchObject(failed);
  expect(await call(url, `${SUBMIT}/${hexTxid(bytes)}`)).toMatchObject({
    body: { status: "failed", failure: { code: "INSUFFICIENT_FUNDS", opIndex: 0 }, events: [] },
  });
});

test("N-71 a transaction that misses its validity period is expired for waiting and later requests", async () => {
  const { loop, url } = await startNode();
  const bytes = payment(loop);
  const waiting = post(url, `${SUBMIT}?wait=final`, bytes);
  await expect.poll(() => loop.waiting.size).toBe(1);
  await advanceTime(loop, 30);
  expect(await call(url, `${SUBMIT}/${hexTxid(bytes)}`)).toMatchObject({ body: { status: "received" } });
  await advanceTime(loop, 60);
  const expired = { status: 200, body: { status: "expired", failure: { code: "EXPIRED" } } };
  expect(await waiting).toMatchObject(expired);
  expect(await call(url, `${SUBMIT}/${hexTxid(bytes)}`)).toMatchObject(expired);
  loop.waiting.clear();
  loop.submitOverride = () => ({ status: "rejected", code: "OUTSIDE_WINDOW" });
  expect(await post(url, SUBMIT, bytes)).toMatchObject(expired);
  expect(await call(url, `${SUBMIT}/${hexTxid(bytes)}`)).toMatchObject(expired);
});

test("N-49 a transaction that may be in a pruned block is never reported as expired", async () => {
  const { loop, url, chain } = await startNode();
  const bytes = payment(loop);
  const waiting = post(url, `${SUBMIT}?wait=final`, bytes);
  await expect.poll(() => loop.waiting.size).toBe(1);

  // The node prunes the first part of the validity period.
  const firstKept = await advanceTime(loop, 30);
  vi.spyOn(chain, "first", "get").mockReturnValue(firstKept);
  await advanceTime(loop, 60);

  const pruned = { body: { code: "OUTCOME_PRUNED", mayExecute: true } };
  expect(await waiting).toMatchObject(pruned);
  expect(await problem(call(url, `${SUBMIT}/${hexTxid(bytes)}`))).toBe("404 TRANSACTION_NOT_FOUND");
  loop.submitOverride = () => ({ status: "rejected", code: "OUTSIDE_WINDOW" });
  expect(await post(url, SUBMIT, bytes)).toMatchObject(pruned);
});

test("N-71 a transaction that is ordered too late is expired", async () => {
  const { loop, url } = await startNode();
  const bytes = payment(loop);
  await advanceTime(loop, 120);
  await loop.commit([bytes]);
  const expired = { status: 200, body: { status: "expired", failure: { code: "EXPIRED" } } };
  expect(await post(url, SUBMIT, bytes)).toMatchObject(expired);
  expect(await call(url, `${SUBMIT}/${hexTxid(bytes)}`)).toMatchObject(expired);
});

test("N-71 a wait that times out returns received, even if the block is executed but not final", async () => {
  const { loop, url } = await startNode({ limits: { waitMs: 50 } });
  const bytes = payment(loop);
  expect(await post(url, `${SUBMIT}?wait=final`, bytes)).toMatchObject({
    status: 202,
    body: { status: "received" },
  });
  const block = loop.builder.block([bytes]);
  await loop.execute(block);
  expect(await post(url, `${SUBMIT}?wait=final`, bytes)).toMatchObject({
    status: 202,
    body: { status: "received" },
  });
  expect(await call(url, `${SUBMIT}/${hexTxid(bytes)}`)).toMatchObject({
    body: { status: "received", events: [] },
  });
  await loop.final(block.block.height, block);
  expect(await post(url, SUBMIT, bytes)).toMatchObject({ status: 200, body: { status: "ok" } });
});

test("N-71 waiters get their own outcome whether few or all transactions of a block are awaited", async () => {
  const { loop, server, url } = await startNode();
  const all = Array.from({ length: 40 }, () => payment(loop));
  const first = must(all[0], "a transaction");
  const unaffordable = payment(loop, 900_000_000);
  const one = post(url, `${SUBMIT}?wait=final`, first);
  const twice = post(url, `${SUBMIT}?wait=final`, first);
  await expect.poll(() => server.finality.waiting).toBe(2);
  const height = await loop.commit(all);
  const final = { status: 200, body: { txid: hexTxid(first), status: "ok", height } };
  expect(await one).toMatchObject(final);
  expect(await twice).toMatchObject(final);
  expect(server.finality.waiting).toBe(0);
  const waiting = [unaffordable, payment(loop)].map((it) => post(url, `${SUBMIT}?wait=final`, it));
  await expect.poll(() => server.finality.waiting).toBe(2);
  await loop.commit();
  const statuses = (await Promise.all(waiting)).map(({ body }) => body["status"]);
  expect(statuses).toEqual(["failed", "ok"]);
});

test("N-72 rejected bytes return 422 with a code and advice", async () => {
  const { loop, url } = await startNode();
  expect(await post(url, SUBMIT, payment(loop).subarray(0, 100))).toMatchObject({
    status: 422,
    type: "application/problem+json",
    body: {
      type: "/v1/problems/CODEC_TRUNCATED",
      status: 422,
      code: "CODEC_TRUNCATED",
      title: "The transaction is truncated",
      advice: "Send all of the signed bytes.",
    },
  });
  loop.submitOverride = () => ({ status: "rejected", code: "OUTSIDE_WINDOW" });
  expect(await problem(post(url, SUBMIT, payment(loop)))).toBe("422 OUTSIDE_WINDOW");
});

test("N-71 a batch returns one result per transaction, in order", async () => {
  const { loop, url } = await startNode();
  const [done, fresh, unaffordable] = [payment(loop, 1), payment(loop, 2), payment(loop, 900_000_000)];
  const height = await loop.commit([done]);
  loop.submitOverride = (bytes) => (bytes.length === 3 ? { status: "busy" } : undefined);
  const batch = [fresh, done, new Uint8Array(2), new Uint8Array(3), unaffordable];
  const expected = [
    { status: "received", txid: hexTxid(fresh) },
    { status: "ok", txid: hexTxid(done), height },
    { status: "rejected", failure: { code: "CODEC_TYPE" } },
    { status: "busy" },
    { status: "received", txid: hexTxid(unaffordable) },
  ];
  expect(await post(url, BATCH, packList(batch))).toMatchObject({
    status: 200,
    body: { transactions: expected },
  });
  const json = { transactions: batch.map(bytesToHex) };
  expect(await postJson(url, BATCH, json)).toMatchObject({ body: { transactions: expected } });
  const waiting = post(url, `${BATCH}?wait=final`, packList(batch));
  await expect.poll(() => loop.submissions).toBe(12);
  await loop.commit([fresh, unaffordable]);
  expect(await waiting).toMatchObject({
    body: {
      transactions: [
        { status: "ok", height: height + 1 },
        { status: "ok", height },
        { status: "rejected" },
        { status: "busy" },
        { status: "failed", failure: { code: "INSUFFICIENT_FUNDS" } },
      ],
    },
  });
});

test("N-73 a batch accepts 1 to 1000 transactions", async () => {
  const { loop, url } = await startNode();
  const all = Array.from({ length: 1_001 }, () => payment(loop));
  const response = await post(url, BATCH, packList(all.slice(1)));
  expect(response.body["transactions"]).toHaveLength(1_000);
  expect(await problem(post(url, BATCH, packList(all)))).toBe("400 BATCH_SIZE");
  expect(await problem(post(url, BATCH, new Uint8Array()))).toBe("400 BATCH_SIZE");
  expect(await problem(post(url, BATCH, new Uint8Array(2_000_000)))).toBe("400 BATCH_SIZE");
  expect(await problem(post(url, BATCH, Uint8Array.of(0, 0, 0, 9, 1)))).toBe("400 BODY_MALFORMED");
  expect(await problem(postJson(url, BATCH, { transactions: [] }))).toBe("400 BODY_MALFORMED");
});

test("N-71 malformed bodies and unsupported content types are rejected", async () => {
  const { loop, url } = await startNode();
  const bytes = payment(loop);
  expect(await problem(post(url, SUBMIT, bytes, "text/plain"))).toBe("415 UNSUPPORTED_MEDIA_TYPE");
  expect(await problem(post(url, SUBMIT, bytes, "application/json; charset=latin1"))).toBe(
    "415 UNSUPPORTED_MEDIA_TYPE",
  );
  expect(await problem(call(url, SUBMIT, { method: "POST" }))).toBe("415 UNSUPPORTED_MEDIA_TYPE");
  expect(await problem(post(url, SUBMIT, bytes, "application/json"))).toBe("400 BODY_MALFORMED");
  for (const json of [
    {},
    null,
    [],
    { transaction: 1 },
    { transaction: "0g" },
    { transaction: "00", more: 1 },
  ]) {
    expect(await problem(postJson(url, SUBMIT, json))).toBe("400 BODY_MALFORMED");
  }
  expect(await problem(post(url, `${SUBMIT}?wait=soon`, bytes))).toBe("400 PARAMETER_INVALID");
  expect(await problem(call(url, "/v1/status", { method: "DELETE" }))).toBe("405 METHOD_NOT_ALLOWED");
  const encoded = {
    method: "POST",
    body: new Uint8Array(bytes),
    headers: { "content-type": "application/octet-stream", "content-encoding": "gzip" },
  };
  expect(await problem(call(url, SUBMIT, encoded))).toBe("415 UNSUPPORTED_MEDIA_TYPE");
});

test("N-71 an unknown txid returns 404 and a malformed one 400", async () => {
  const { url } = await startNode();
  expect(await problem(call(url, `${SUBMIT}/${"00".repeat(32)}`))).toBe("404 TRANSACTION_NOT_FOUND");
  for (const txid of ["00", "zz".repeat(32), "00".repeat(33), "AB".repeat(32)]) {
    expect(await problem(call(url, `${SUBMIT}/${txid}`))).toBe("400 PARAMETER_INVALID");
  }
});

test("N-155 every codec error locates the fault, and says that the bytes never execute", async () => {
  const { loop, url } = await startNode();
  await advanceTime(loop, 1);
  const valid = bytesToHex(payment(loop));
  // The list header and the number of pay.transfer, and the string "EUR".
  const [start, currency] = ["94cd0208", "a3455552"];
  for (const [code, path, transaction] of [
    ["CODEC_TRUNCATED", ".signature", valid.slice(0, -2)],
    ["CODEC_TRAILING", "", `${valid}00`],
    ["CODEC_TYPE", ".ops[0].currency", valid.replace(currency, "c3")],
    ["CODEC_TEXT", ".ops[0].currency", valid.replace(currency, "a1ff")],
    ["CODEC_REFUSED", ".ops[0].currency", valid.replace(currency, "a165")],
    ["CODEC_RANGE", ".ops[0].amount", valid.replace(currency, `${currency}ff`)],
    ["CODEC_NON_CANONICAL", ".ops[0]", valid.replace(start, "94ce00000208")],
    ["CODEC_LENGTH", ".ops[0]", valid.replace(start, "95cd0208")],
    ["CODEC_UNKNOWN_KIND", ".ops[0]", valid.replace(start, "94cd02ff")],
  ]) {
    const { body } = await postJson(url, SUBMIT, { transaction });
    expect(body).toMatchObject({
      code,
      detail: expect.stringContaining(`in transaction${path}.`),
      mayExecute: false,
    });
  }
});

test("N-140 a request that names another chain is rejected", async () => {
  const { url } = await startNode();
  const { chainId } = (await call(url, "/v1/status")).body;
  const statusOn = (chain: string) => call(url, "/v1/status", { headers: { "touchmark-chain": chain } });
  expect((await statusOn(`${chainId}`)).status).toBe(200);
  expect((await statusOn("other")).body).toMatchObject({
    code: "CHAIN_MISMATCH",
    detail: expect.stringContaining(`serves ${chainId}, not other`),
  });
});
