import { once } from "node:events";
import { createServer } from "node:http";
import { buffer } from "node:stream/consumers";
import { LEDGER_VERSION_HEADER, UPGRADE_HEADER } from "@touchmark/api";
import { readTransaction, systemTimer } from "@touchmark/client";
import { bytesToHex, ID_BYTES, isRejection, MILLISECOND, secretKeyFromSeed, toId } from "@touchmark/core";
import { LEDGER_VERSION } from "@touchmark/state";
import { expect, onTestFinished, test, vi } from "vitest";
import { listeningPort } from "../../../test/support/ports.ts";
import { runLoad, type Sample } from "../src/load/load-run.ts";
import { randomDigest } from "../src/load/manufacturing-setup.ts";
import { Payments } from "../src/load/payments.ts";
import { steadyStage } from "../src/load/schedule.ts";

/** `lost` executes the payment, and then closes the connection without a response. */
type Reaction = "ok" | "received" | "lost" | "down" | "busy";

/** The time that passes between two attempts. */
const RETRY_MS = 10_000;

/** A node that reacts to submissions in the given ways in turn, and then executes them. */
async function startNode(announcesUpgrade: boolean, reactions: Reaction[]) {
  const executed = new Set<string>();
  const headers = {
    [LEDGER_VERSION_HEADER]: LEDGER_VERSION,
    ...(announcesUpgrade && { [UPGRADE_HEADER]: 0 }),
  };

  const server = createServer(async (request, response) => {
    const reply = (status: number, type: string, json: object) =>
      response.writeHead(status, { ...headers, "content-type": type }).end(JSON.stringify(json));
    const transaction = readTransaction(new Uint8Array(await buffer(request)));
    const reaction = reactions.shift() ?? "ok";
    if (isRejection(transaction) || reaction === "down") return request.socket.destroy();
    if (reaction === "busy") return reply(503, "application/problem+json", { code: "BUSY" });

    const txid = bytesToHex(transaction.txid);
    const isExpired = Date.now() > Number(transaction.validUntil / MILLISECOND);
    if (isExpired && !executed.has(txid)) return reply(200, "application/json", { txid, status: "expired" });
    if (reaction === "received") return reply(202, "application/json", { txid, status: "received" });

    executed.add(txid);
    if (reaction === "lost") return request.socket.destroy();
    return reply(200, "application/json", { txid, status: "ok", height: 1 });
  });
  onTestFinished(() => server.close().closeAllConnections());
  await once(server.listen(0, "127.0.0.1"), "listening");

  return { url: `http://127.0.0.1:${listeningPort(server)}`, executed };
}

/** Time passes only while the client waits for its next attempt. */
function paymentsOn(url: string, upgradeDueAt?: number): Payments {
  vi.useFakeTimers({ toFake: ["Date", "performance"] });
  const sleep = vi.spyOn(systemTimer, "sleep").mockImplementation(async () => {
    await vi.advanceTimersByTimeAsync(RETRY_MS);
  });
  onTestFinished(() => {
    sleep.mockRestore();
    vi.useRealTimers();
  });

  const key = secretKeyFromSeed("ed25519", randomDigest());
  const parties = [{ name: "ann", id: toId("acct", new Uint8Array(ID_BYTES)), key }];
  const nodes = { urls: [url], chainId: "story-0011223344556677", timeoutMs: 30_000, upgradeDueAt };
  const plan = { kind: "payments", nodes, parties, currency: "EUR", mix: ["pay"], ops: 1 } as const;
  return new Payments(plan, new AbortController().signal);
}

async function measureOne(payments: Payments) {
  const samples: Sample[] = [];
  const plan = { stages: [steadyStage(1, 1_000)], concurrency: 1 };
  await runLoad(
    plan,
    (seq) => payments.request(seq),
    (it) => samples.push(it),
  );
  return samples.map(({ code, dueAt, endedAt }) => ({ code, latencyMs: endedAt - dueAt }));
}

test.each<[string, Reaction[]]>([
  ["the node stops before the payment is final", ["received", "down", "busy"]],
  ["the response is lost", ["lost", "down"]],
  ["the pause is longer than the usual validity", ["down", "down", "down", "down", "down"]],
])("N-377 if %s at an activation, a payment executes once and its latency has the wait", async (_, pause) => {
  const { url, executed } = await startNode(true, ["ok", ...pause]);
  const payments = paymentsOn(url);
  await payments.request(0).result;
  executed.clear();

  expect(await measureOne(payments)).toEqual([{ code: "ok", latencyMs: pause.length * RETRY_MS }]);
  expect(executed.size).toBe(1);
});

test("N-377 a generator that starts during the pause waits, even once the node no longer announces it", async () => {
  const { url } = await startNode(false, ["down", "received", "busy"]);

  expect(await measureOne(paymentsOn(url, Date.now()))).toEqual([{ code: "ok", latencyMs: 3 * RETRY_MS }]);
});

test.each<[Reaction, string]>([
  ["down", "NODE_UNREACHABLE"],
  ["busy", "BUSY"],
  ["received", "RECEIVED"],
])("without an upgrade, the reaction %s counts as %s at once", async (reaction, code) => {
  const { url } = await startNode(false, ["ok", reaction]);
  const payments = paymentsOn(url);
  await payments.request(0).result;

  expect(await measureOne(payments)).toEqual([{ code, latencyMs: 0 }]);
});
