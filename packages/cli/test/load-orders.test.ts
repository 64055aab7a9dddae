import { once } from "node:events";
import { createServer, type Server } from "node:http";
import { buffer } from "node:stream/consumers";
import { readTransaction } from "@touchmark/client";
import { Amount, bytesToHex, ID_BYTES, isRejection, secretKeyFromSeed, toId } from "@touchmark/core";
import { afterEach, expect, test } from "vitest";
import { Manufacturing } from "../src/load/manufacturing.ts";
import { randomDigest } from "../src/load/manufacturing-setup.ts";
import { transactionsPerOrder } from "../src/load/order-steps.ts";

const DEAD_NODE = "http://127.0.0.1:1";
const ORDER = { units: 1, telemetry: 0, seals: "none", passportReads: 1 } as const;
const STEPS = transactionsPerOrder(ORDER);
const servers: Server[] = [];

afterEach(() => {
  for (const server of servers.splice(0)) server.close().closeAllConnections();
});

/** A node that rate limits every read. Transactions get the given results in turn, and then succeed. */
async function startNode(...results: string[]) {
  const txids: string[] = [];
  const server = createServer(async (request, response) => {
    const reply = (status: number, json: object) =>
      response
        .writeHead(status, { "content-type": `application/${status === 200 ? "" : "problem+"}json` })
        .end(JSON.stringify(json));
    const read = readTransaction(new Uint8Array(await buffer(request)));
    if (isRejection(read)) return reply(429, { code: "RATE_LIMITED" });
    const [txid, code = "ok"] = [bytesToHex(read.txid), results.shift()];
    txids.push(txid);
    if (code === "OUTSIDE_WINDOW") return reply(422, { code });
    const result = code === "ok" ? { status: "ok" } : { status: "failed", failure: { code, title: code } };
    return reply(200, { txid, height: 1, ...result });
  });
  servers.push(server);
  await once(server.listen(0, "127.0.0.1"), "listening");
  const address = server.address();
  return { url: `http://127.0.0.1:${typeof address === "object" ? address?.port : 0}`, txids };
}

function workloadOn(urls: readonly string[], signal = new AbortController().signal): Manufacturing {
  const [bytes, key] = [new Uint8Array(ID_BYTES), secretKeyFromSeed("ed25519", randomDigest())];
  const owner = { name: "ann", id: toId("acct", bytes), key };
  const [all, machines] = [[owner], [{ owner, id: toId("mach", bytes), key }]];
  const parties = {
    ...{ buyer: all, maker: all, inspector: all, carrier: all, "seal-issuer": [] },
    ...{ designer: all, "standards-body": all, auditor: all },
  };
  return new Manufacturing(
    {
      ...{ kind: "manufacturing", currency: "EUR", parties, arbiter: owner.id, arbiterFee: Amount.of(0) },
      nodes: { urls, chainId: "story-0011223344556677", timeoutMs: 30_000, combineSubmissions: false },
      order: ORDER,
      ...{ version: toId("vers", bytes), contentDigest: randomDigest() },
      ...{ fabricators: machines, instruments: machines, retirements: [] },
    },
    signal,
  );
}

/** Sends requests one after another, and returns the action and the result of each. */
async function send(workload: Manufacturing, count: number): Promise<readonly string[]> {
  const results: string[] = [];
  for (let seq = 0; seq < count; seq++) {
    const { action, result } = workload.request(seq);
    results.push(`${action} ${await result}`);
  }
  return results;
}

test("an order moves on from a dead node, so that it does not take the turns of the other nodes", async () => {
  const workload = workloadOn([DEAD_NODE, (await startNode()).url]);
  expect(await send(workload, 3)).toEqual([
    "order.place NODE_UNREACHABLE",
    "order.place ok",
    "order.accept ok",
  ]);
  expect(await workload.finish()).toBe(0);
});

test("a rate-limited passport read is not repeated in place of transactions", async () => {
  const results = await send(workloadOn([(await startNode()).url]), STEPS + 2);
  expect(results.slice(-3)).toEqual(["order.confirm ok", "passport RATE_LIMITED", "order.place ok"]);
});

test("a step is signed again only when its transaction can no longer execute", async () => {
  const { url, txids } = await startNode("ok", "OUTSIDE_WINDOW", "EXPIRED", "QUOTA");
  const workload = workloadOn([url]);
  expect((await send(workload, 5)).slice(1)).toEqual(
    ["OUTSIDE_WINDOW", "EXPIRED", "QUOTA", "ok"].map((code) => `order.accept ${code}`),
  );
  expect(txids.map((it) => txids.indexOf(it))).toEqual([0, 1, 1, 3, 4]);
  expect(await workload.finish()).toBe(0);
});

test("a refused order counts as open only if it was placed", async () => {
  const workload = workloadOn([(await startNode("INSUFFICIENT_FUNDS", "ok", "NOT_YOURS")).url]);
  await send(workload, 3);
  expect(await workload.finish()).toBe(1);
});

test("open orders are completed after an interruption", async () => {
  const [{ url, txids }, stop] = [await startNode(), new AbortController()];
  const workload = workloadOn([url], stop.signal);
  await send(workload, 2);
  stop.abort();
  expect([await workload.finish(), txids.length]).toEqual([0, STEPS]);
});
