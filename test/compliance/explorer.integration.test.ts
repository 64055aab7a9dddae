import { listTransactions } from "@touchmark/api";
import { Api, ApiError, ClientError } from "@touchmark/client";
import { LightClient } from "@touchmark/client/light";
import { bytesToHex, idToText, must } from "@touchmark/core";
import { TaskClient } from "@touchmark/tasks";
import {
  lookUp,
  readBlockDetails,
  readRecordDetails,
  readTransactionDetails,
} from "@touchmark/tasks/internal/views";
import { expect, onTestFinished, test } from "vitest";
import { keyOf, validatorName } from "../../packages/node/test/execution/test-chain.ts";
import { payment, txidOf } from "../../packages/services/test/api/node.ts";
import { ByzantineProxy } from "../support/byzantine-proxy.ts";
import { NATIVE, ProvableNode, TRUSTED } from "../support/provable-node.ts";

const sharedNode = ProvableNode.sharedInFile();

async function startWithPayments(access: "public" | "members" = "public") {
  const { node, api } = await (access === "public" ? sharedNode() : ProvableNode.start({ access }));
  const [paid, refused] = [payment(node.loop, 25), payment(node.loop, 900_000_000)];
  const height = await node.loop.commit([paid, refused]);
  const client = new TaskClient({ apis: [api], trusted: TRUSTED, crypto: NATIVE });
  return { node, api, client, height, paid: txidOf(paid), refused: txidOf(refused) };
}

/** Runs `read` under every attack on the responses. Returns the results that were not rejected. */
async function acceptedUnderAttack<T>(url: string, read: (api: Api, light: LightClient) => Promise<T>) {
  const proxy = await ByzantineProxy.start(url);
  onTestFinished(() => proxy.stop());
  const api = new Api({ url: proxy.url });
  const run = () => read(api, new LightClient(api, TRUSTED, NATIVE));
  const honest = await run();
  const accepted: (readonly [string, T])[] = [];
  // The light client's own tests attack the anchor.
  for (const attack of proxy.attacks().filter((it) => !it.name.includes(" anchor."))) {
    try {
      accepted.push([attack.name, await proxy.under(attack, run)]);
    } catch (error) {
      if (!(error instanceof ClientError || error instanceof ApiError)) throw error;
    }
  }
  return { honest, accepted };
}

test("a node can withhold a transaction's operations or receipt, but cannot alter them", async () => {
  const { node, paid, height } = await startWithPayments();
  const { honest, accepted } = await acceptedUnderAttack(node.url, (api, light) =>
    readTransactionDetails(api, light, paid),
  );
  expect(honest.signed?.ops).toMatchObject([{ kind: "pay.transfer", amount: 25 }]);
  expect(honest.receipt).toMatchObject({ status: "ok", height, events: [{ amount: 25 }], withheldEvents: 0 });
  for (const [name, { signed, receipt }] of accepted) {
    if (signed !== undefined) expect(signed, name).toEqual(honest.signed);
    if (receipt !== undefined) expect(receipt, name).toEqual(honest.receipt);
  }
});

test("a node cannot alter the hash, the time or the transactions of a final block", async () => {
  const { node, paid, refused, height } = await startWithPayments();
  const { honest, accepted } = await acceptedUnderAttack(node.url, (api, light) =>
    readBlockDetails(api, light, height),
  );
  expect(honest.proven?.txids).toEqual([paid, refused]);
  const { blockHash, receiptsRoot, transactionCount } = honest.block;
  for (const [name, { block, proven }] of accepted.filter(([, it]) => it.proven !== undefined)) {
    expect(proven, name).toEqual(honest.proven);
    expect(block, name).toMatchObject({ blockHash, receiptsRoot, transactionCount });
  }
});

test("in members mode, an anonymous reader gets proven outcomes without operations or events", async () => {
  const { api, client, paid, refused, height } = await startWithPayments("members");
  expect((await api.call(listTransactions, { height })).items).toMatchObject([
    { txid: refused, status: "failed", participant: undefined, operations: [] },
    { txid: paid, status: "ok", participant: undefined, operations: [] },
  ]);
  expect(await readTransactionDetails(api, client.light, paid)).toMatchObject({
    signed: undefined,
    receipt: { status: "ok", events: [], withheldEvents: 1 },
  });
  const { refusal } = must((await readTransactionDetails(api, client.light, refused)).receipt, "a receipt");
  expect(refusal?.code).toBe("INSUFFICIENT_FUNDS");
  expect(await lookUp(client, "ada")).toHaveLength(1);
});

test("a search finds heights, txids, keys, ids, id prefixes, currencies and names", async () => {
  const { node, client, paid, height } = await startWithPayments();
  const ada = idToText("acct", node.loop.builder.idOf("Ada"));
  const validator = keyOf(validatorName(0));
  expect(await lookUp(client, ` #${height} `)).toEqual([{ kind: "block", height }]);
  expect(await lookUp(client, bytesToHex(paid).toUpperCase())).toEqual([{ kind: "transaction", txid: paid }]);
  expect(await lookUp(client, bytesToHex(validator))).toEqual([{ kind: "validator", key: validator }]);
  expect(await lookUp(client, "eur")).toEqual([{ kind: "record", id: "EUR" }]);
  for (const text of [ada, ada.slice(0, 12), "ADA", bytesToHex(keyOf("Ada"))])
    expect(await lookUp(client, text), text).toEqual([{ kind: "record", id: ada }]);
  for (const text of ["", "999", "00".repeat(32), "nobody", "%' OR 1", "x".repeat(300)])
    expect(await lookUp(client, text), text).toEqual([]);
  expect(await readRecordDetails(client, ada)).toMatchObject({ json: { name: "Ada" }, isPublicPart: false });
  expect(await readRecordDetails(client, "USD")).toBeUndefined();
});
