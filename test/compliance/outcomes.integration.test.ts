import { signedEnvelope } from "@touchmark/api";
import {
  Api,
  type Fetch,
  isSafeToSignAgain,
  readTransaction,
  Submitter,
  submitOnce,
  TransactionBuilder,
} from "@touchmark/client";
import { LightClient, proveExpiry, proveOutcome } from "@touchmark/client/light";
import { addNanos, bytesToHex, Duration, Height, isRejection, must, Nanos, SECOND } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { leafOfHead, mountainPath, signTransaction } from "@touchmark/state";
import { expect, test } from "vitest";
import { signerOf } from "../../packages/node/test/execution/test-chain.ts";
import { call, post } from "../../packages/services/test/api/node.ts";
import {
  memoryOutbox,
  NATIVE,
  NO_DELAY,
  ProvableNode,
  readAll,
  submitterOf,
  TRUSTED,
} from "../support/provable-node.ts";

const sharedNode = ProvableNode.sharedInFile();

/** A node that passes submissions on, and then claims that they have expired. */
function claimingExpired({ api }: ProvableNode, hidesReceipts = false): Api {
  const lie: Fetch = async (url, init) => {
    const honest = await fetch(
      hidesReceipts ? url.replace(/receipts\/.*/, `receipts/${"00".repeat(32)}`) : url,
      init,
    );
    if (init.method !== "POST") return honest;
    const { txid } = JSON.parse(await honest.text());
    return Response.json({ txid, status: "expired" });
  };
  return new Api({ url: api.url, fetch: lie });
}

function requestOf(node: ProvableNode, amount: number) {
  const ops = [node.transfer(amount)];
  return { key: "invoice", ops, sign: () => node.sign(...ops) };
}

test("N-152 success and refusal are proven, at any age and in a block with other receipts", async () => {
  const node = await sharedNode();
  const signed = [1, 5_000_000, 2, 3, 4].map((amount) => node.sign(node.transfer(amount)));
  const height = await node.node.loop.commit(signed.map((it) => it.bytes));
  for (let i = 0; i < 9; i++) await node.advance(600);
  const outcomes = await Promise.all(signed.map((it) => submitterOf(node.api).submit(it)));
  expect(outcomes.map((it) => it.code ?? it.kind)).toEqual(["ok", "INSUFFICIENT_FUNDS", "ok", "ok", "ok"]);
  for (const it of outcomes) expect(it).toMatchObject({ height, isVerified: true });
});

test("N-741 combined submissions fail over to the next node, and each outcome is proven", async () => {
  const node = await sharedNode();
  const signed = [1, 2, 3, 4, 5, 6, 5_000_000].map((amount) => node.sign(node.transfer(amount)));
  await node.node.loop.commit(signed.map((it) => it.bytes));
  let failed = 0;
  const failing: Fetch = (url, init) => {
    if (!url.includes("/combined")) return fetch(url, init);
    failed++;
    return Promise.reject(new TypeError("fetch failed"));
  };
  const submitter = submitterOf(new Api({ url: node.api.url, fetch: failing }), node.api);
  const outcomes = await Promise.all(signed.map((it) => submitter.submit(it)));
  expect(outcomes.map((it) => it.isVerified && it.kind)).toEqual([...new Array(6).fill("ok"), "failed"]);
  expect(failed).toBe(1);
});

test("N-154 a node that claims that an executed payment has expired causes no second payment", async () => {
  const node = await sharedNode();
  const before = node.balance;
  const [outbox, request] = [memoryOutbox(), requestOf(node, 7)];
  const once = (submitter: Submitter) => submitOnce({ outbox, submitter }, request);
  expect(await once(submitterOf(claimingExpired(node)))).toMatchObject({
    kind: "ok",
    isVerified: true,
    isResent: false,
  });
  await node.advance(600);
  // The first node also hides the receipt, so it is skipped.
  expect(await once(submitterOf(claimingExpired(node, true), node.api))).toMatchObject({
    kind: "ok",
    isResent: true,
  });
  const untrusting = new Submitter({ apis: [claimingExpired(node)] });
  expect(await once(untrusting)).toMatchObject({ kind: "expired", isVerified: false, isResent: true });
  expect(node.balance).toBe(before + 7);
});

test("N-154 after a rejection that the client cannot check, the outcome stays unknown until it is proven", async () => {
  const node = await sharedNode();
  const [executes, expires] = [node.sign(node.transfer(1)), node.sign(node.transfer(2))];
  node.accepts = false;
  const submitAnd = (transaction: typeof executes, meanwhile: () => Promise<unknown>) => {
    const retryTimer = { ...NO_DELAY, sleep: async () => void (await meanwhile()) };
    return new Submitter({ apis: [node.api], trusted: TRUSTED, light: NATIVE, retryTimer }).submit(
      transaction,
    );
  };
  expect(await submitAnd(executes, () => node.node.loop.commit([executes.bytes]))).toMatchObject({
    kind: "ok",
  });
  expect(await submitAnd(expires, () => node.advance(10))).toMatchObject({
    kind: "expired",
    isVerified: true,
  });
});

test("N-154 only a defect that the client finds itself is a rejection", async () => {
  const node = await sharedNode();
  const good = node.sign(node.transfer(1));
  const forged = readTransaction(good.bytes.with(-40, (good.bytes.at(-40) ?? 0) ^ 1));
  if (isRejection(forged)) throw new Error("the forged transaction must decode");
  const build = (options: object) =>
    new TransactionBuilder({ chainId: TRUSTED.chainId, signer: signerOf("Ada"), ...options }).build(
      node.transfer(1),
    );
  node.node.loop.submitOverride = () => ({ status: "rejected", code: "BAD_SIGNATURE" });
  const submit = (transaction: typeof good) => submitterOf(node.api).submit(transaction);
  await expect(submit(good)).rejects.toMatchObject({ code: "OUTCOME_PENDING" });
  expect(await submit(forged)).toMatchObject({ kind: "rejected", code: "BAD_SIGNATURE" });
  expect(await submit(build({ validFor: Duration.of(241n * SECOND) }))).toMatchObject({
    code: "VALID_TOO_LONG",
  });
  const { submissions } = node.node.loop;
  const foreign = await submit(build({ chainId: "other-0011223344556677" }));
  expect([foreign.code, isSafeToSignAgain(foreign), node.node.loop.submissions]).toEqual([
    "WRONG_CHAIN",
    false,
    submissions,
  ]);
});

test("N-154 a proven REPLAYED does not allow signing again, because a twin may have executed", async () => {
  const node = await sharedNode();
  const first = node.sign(node.transfer(1));
  const { chainId, at } = first;
  const [validUntil, ops] = [Nanos.of(first.validUntil + 1n), [node.transfer(1)]];
  const twin = signTransaction(signedEnvelope, nativeHasher, signerOf("Ada"), {
    chainId,
    for: undefined,
    at,
    validUntil,
    ops,
  });
  await node.node.loop.commit([twin]);
  const before = node.balance;
  const services = { outbox: memoryOutbox(), submitter: submitterOf(node.api) };
  await submitOnce(services, { ...requestOf(node, 1), sign: () => first });
  expect(await submitOnce(services, requestOf(node, 1))).toMatchObject({
    code: "REPLAYED",
    isVerified: true,
    isResent: true,
  });
  expect(node.balance).toBe(before);
});

test("N-124 a proven expiry allows one new signature, also for concurrent calls, and a key fits one request", async () => {
  const node = await sharedNode();
  const before = node.balance;
  const stale = node.sign(node.transfer(7));
  await node.advance(60);
  const services = { outbox: memoryOutbox(), submitter: submitterOf(node.api) };
  expect(await submitOnce(services, { ...requestOf(node, 7), sign: () => stale })).toMatchObject({
    kind: "expired",
  });
  const outcomes = await Promise.all([1, 2, 3].map(() => submitOnce(services, requestOf(node, 7))));
  expect(new Set(outcomes.map((it) => `${it.kind} ${bytesToHex(it.txid)}`)).size).toBe(1);
  expect(node.balance).toBe(before + 7);
  await expect(submitOnce(services, requestOf(node, 8))).rejects.toMatchObject({
    code: "IDEMPOTENCY_KEY_REUSED",
  });
});

test("N-153 expiry is proven exactly when a block's time reaches validUntil", async () => {
  const node = await sharedNode();
  const { loop } = node.node;
  const transaction = node.sign(node.transfer(1));
  const isProvenAt = async (time: bigint) => {
    await loop.commitBlock(loop.builder.block([], { horizon: Nanos.of(time), timersUntil: Nanos.of(time) }));
    return await proveExpiry(node.api, new LightClient(node.api, TRUSTED, NATIVE), transaction);
  };
  expect(await isProvenAt(transaction.validUntil - 1n)).toBe(false);
  expect(await isProvenAt(transaction.validUntil)).toBe(true);
});

test("N-153 a node cannot prove expiry by leaving out the block of a transaction that ran at the earliest time", async () => {
  const node = await sharedNode();
  const { loop } = node.node;
  const at = addNanos(loop.builder.nextTime, Duration.of(30n * SECOND));
  const builder = new TransactionBuilder({
    chainId: TRUSTED.chainId,
    signer: signerOf("Ada"),
    now: () => at,
  });
  const transaction = builder.build(node.transfer(1));
  const height = await loop.commit([transaction.bytes]);
  for (let i = 0; i < 3; i++) await node.advance(30);
  const light = new LightClient(node.api, TRUSTED, NATIVE);
  expect(await proveOutcome(node.api, light, transaction)).toMatchObject({ kind: "ok", height });
  const honest = await node.api.txidsProof({ from: height - 1 });
  const later = await node.api.txidsProof({ from: height + 1 });
  const [earlier] = honest.blocks;
  const forgeries = [
    honest,
    later,
    { ...later, blocks: [must(earlier, "a block"), ...later.blocks] },
    { ...honest, txids: [], blocks: honest.blocks.map((it) => ({ ...it, txidCount: 0 })) },
    { ...later, blocks: [] },
  ];
  for (const page of forgeries) {
    const proof = proveExpiry({ txidsProof: () => Promise.resolve(page) }, light, transaction);
    await expect(proof).rejects.toMatchObject({ code: "UNPROVEN" });
  }
});

test("N-153 an expiry proof of several pages must have no gap between them", async () => {
  const node = await sharedNode();
  const { loop, chain } = node.node;
  const [lost, paid] = [node.sign(node.transfer(1)), node.sign(node.transfer(2))];
  const height = await loop.commit([paid.bytes]);
  await node.advance(60);
  const honest = await node.api.txidsProof({ from: 1 });
  const salts = loop.builder.start.chain;
  const leafAt = (at: number) => leafOfHead(salts, must(chain.ledgerHead(Height.of(at + 1)), "a head"));
  // The first page ends just before the payment.
  const path = mountainPath(nativeHasher, { size: chain.height, index: height - 2 }, leafAt);
  const first = { ...honest, blocks: honest.blocks.slice(0, height - 1), anchor: { ...honest.anchor, path } };
  const prove = (transaction: typeof lost, gap: number) => {
    const txidsProof: Api["txidsProof"] = ({ from }) =>
      from === undefined ? Promise.resolve(first) : node.api.txidsProof({ from: from + gap });
    return proveExpiry({ txidsProof }, new LightClient(node.api, TRUSTED, NATIVE), transaction);
  };
  expect(await prove(lost, 0)).toBe(true);
  await expect(prove(paid, 0)).rejects.toThrow("has no receipt");
  await expect(prove(paid, 1)).rejects.toThrow("are missing");
});

test("N-155 every submission error says whether the transaction may still execute", async () => {
  const node = await sharedNode();
  const { url, loop } = node.node;
  const { bytes } = node.sign(node.transfer(1));
  const mayExecute = async (code: string) => {
    loop.submitOverride = () => (code === "busy" ? { status: "busy" } : { status: "rejected", code });
    const { body } = await post(url, "/v1/transactions", bytes);
    expect((await node.api.batch([{ bytes }])).transactions[0]?.mayExecute).toBe(body["mayExecute"]);
    return body["mayExecute"];
  };
  for (const code of ["OUTSIDE_WINDOW", "busy"]) expect(await mayExecute(code), code).toBe(true);
  for (const code of ["BAD_SIGNATURE", "NO_TRANSACTION", "CODEC_TYPE"])
    expect(await mayExecute(code), code).toBe(false);
  expect((await post(url, "/v1/transactions", bytes, "text/plain")).body["mayExecute"]).toBe(true);
  expect((await call(url, "/v1/problems/OUTSIDE_WINDOW")).body["advice"]).toContain("do not sign it again");
});

test("N-158 the verified reader returns every event once, across pages that split a block", async () => {
  const node = await sharedNode();
  const { loop, chain } = node.node;
  const ops = Array.from({ length: 64 }, () => node.transfer(1));
  const bodies = Array.from({ length: 40 }, () =>
    loop.builder.transaction("Ada", ops, loop.builder.nextTime),
  );
  const height = await loop.commit(bodies);
  await node.advance(1);
  expect((await node.api.eventsProof({ from: height, receipt: 0 })).blocks[0]?.included).toBeLessThan(40);
  const events = await readAll({ apis: [node.api], from: `${height}.3` });
  const expected = [...chain.events(height, 3)];
  expect(events.map((it) => it.cursor)).toEqual(expected.map((it) => `${height}.${it.index + 1}`));
  expect(events.at(-1)?.event).toEqual(expected.at(-1)?.event);
});

test("N-158 a node that hides a block or the end of the chain is detected, and the next node is used", async () => {
  const node = await sharedNode();
  const oldEnd = await call(node.api.url, "/v1/proofs/events?from=9999");
  await node.advance(600);
  const height = await node.node.loop.commit([node.sign(node.transfer(1)).bytes]);
  await node.advance(1);
  const serving = (respond: Fetch) => new Api({ url: node.api.url, fetch: respond });
  const skipping = serving((url) => fetch(url.replace(/from=\d+/, `from=${height + 1}`)));
  const denying = serving((url) => fetch(url.replace(/from=\d+/, "from=9999")));
  const replaying = serving(() => Promise.resolve(Response.json(oldEnd.body)));
  const from = `${height}.0`;
  for (const [api, code] of [
    [skipping, "UNPROVEN"],
    [denying, "UNPROVEN"],
    [replaying, "STALE"],
  ] as const)
    await expect(readAll({ apis: [api], from })).rejects.toMatchObject({ code });
  expect(await readAll({ apis: [skipping, replaying, node.api], from })).toMatchObject([
    { cursor: `${height}.1` },
  ]);
});

test("N-164 the verified feed and the submitter pass over a first node that does not respond", async () => {
  const node = await sharedNode();
  const paths = new Set<string>();
  const hanging: Fetch = (url, { signal }) => {
    paths.add(new URL(url).pathname + new URL(url).search);
    return new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
  };
  const apis = [new Api({ url: node.api.url, fetch: hanging }), node.api];

  const { kind, height } = await submitterOf(...apis).submit(node.sign(node.transfer(1)));
  const events = await readAll({ apis, from: `${height}.0` });

  expect(kind).toBe("ok");
  expect(events).toMatchObject([{ cursor: `${height}.1` }]);
  expect([...paths].filter((it) => /wait=final|proofs\/events/.test(it))).toEqual([]);
});

test("N-158 events that the caller may not see are counted, and rejected unless the caller accepts that", async () => {
  const node = await ProvableNode.start({ access: "members" });
  const height = await node.node.loop.commit([node.sign(node.transfer(1)).bytes]);
  const as = (name: string) => ({
    apis: [new Api({ url: node.api.url, credentials: { signer: signerOf(name) } })],
    from: `${height}.0`,
  });
  const counts: number[] = [];
  expect(await readAll({ ...as("Cy"), onWithheld: (count) => counts.push(count) })).toEqual([]);
  expect(counts).toEqual([1]);
  await expect(readAll(as("Cy"))).rejects.toMatchObject({ code: "EVENTS_WITHHELD" });
  expect(await readAll(as("Ben"))).toHaveLength(1);
});
