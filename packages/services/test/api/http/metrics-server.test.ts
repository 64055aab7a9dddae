import { MessageChannel } from "node:worker_threads";
import { Height } from "@touchmark/core";
import { toValidatorKeys } from "@touchmark/node/execution/chain-genesis";
import { connectToProver } from "@touchmark/node/execution/prover";
import type { Liveness } from "@touchmark/node/membership/liveness";
import { expect, onTestFinished, test } from "vitest";
import { connectToNode } from "../../../src/api/node-link.ts";
import { HEALTHY_LIVENESS } from "../../healthy-liveness.ts";
import { call, payment, problem, startNode } from "../node.ts";

async function page(url: string): Promise<readonly [status: number, text: string]> {
  const response = await fetch(url);
  return [response.status, await response.text()];
}

test("N-74 /metrics combines the metrics of the consensus and API threads", async () => {
  const { url, metricsUrl } = await startNode();
  await call(url, "/v1/blocks");
  const [status, text] = await page(`${metricsUrl}/metrics`);
  expect(status).toBe(200);
  expect(text).toContain("# HELP touchmark_heights heights\n");
  expect(text).toContain('touchmark_api_responses_total{status="200"} 1\n');
});

test("refused transactions are counted by code, even if no client of this node waits for them", async () => {
  const { loop, metricsUrl } = await startNode();

  await loop.commit([payment(loop, 900_000_000), payment(loop, 25), payment(loop, 900_000_001)]);

  const [, text] = await page(`${metricsUrl}/metrics`);
  expect(text.match(/^touchmark_refusals_total.*/gm)).toEqual([
    'touchmark_refusals_total{code="INSUFFICIENT_FUNDS"} 2',
  ]);
});

test("N-74 a node is healthy unless halted, and ready when it has peers and is caught up", async () => {
  const { loop, metricsUrl } = await startNode();
  expect(await page(`${metricsUrl}/health`)).toEqual([200, "ok\n"]);
  expect(await page(`${metricsUrl}/ready`)).toEqual([200, "ready\n"]);
  loop.statusOverrides = { peers: 0 };
  expect(await page(`${metricsUrl}/health`)).toEqual([200, "ok\n"]);
  expect(await page(`${metricsUrl}/ready`)).toEqual([503, "no validator is connected\n"]);
  loop.statusOverrides = { peers: 0, validators: 1 };
  expect(await page(`${metricsUrl}/ready`)).toEqual([200, "ready\n"]);
  loop.statusOverrides = { networkHeight: undefined };
  expect(await page(`${metricsUrl}/ready`)).toEqual([503, "too few validators have reported their height\n"]);
  loop.statusOverrides = { finalHeight: Height.of(7), networkHeight: Height.of(12) };
  expect(await page(`${metricsUrl}/ready`)).toEqual([503, "behind: height 7 of 12\n"]);
  loop.statusOverrides = { finalHeight: Height.of(8), networkHeight: Height.of(12) };
  expect(await page(`${metricsUrl}/ready`)).toEqual([200, "ready\n"]);
  loop.statusOverrides = { halted: "state root mismatch" };
  expect(await page(`${metricsUrl}/health`)).toEqual([503, "halted: state root mismatch\n"]);
  expect(await page(`${metricsUrl}/ready`)).toEqual([503, "halted: state root mismatch\n"]);
});

test("N-1003 a stalled node stays ready, and a validator may stop only if the chain can spare it", async () => {
  const { loop, metricsUrl } = await startNode();
  const key = new Uint8Array(32);
  const validators = toValidatorKeys([key]).map((it) => ({
    key: it,
    name: "Acme",
    absence: undefined,
    missedVotes: 0,
  }));
  const probes = (liveness: Partial<Liveness>, status: typeof loop.statusOverrides = {}) => {
    loop.statusOverrides = { key, ...status, liveness: { ...HEALTHY_LIVENESS, validators, ...liveness } };
    return Promise.all(
      ["ready", "consensus", "safe-to-stop"].map(async (it) => (await page(`${metricsUrl}/${it}`))[0]),
    );
  };
  expect(await probes({})).toEqual([200, 200, 200]);
  expect(await probes({ quorumMargin: 0 })).toEqual([200, 200, 503]);
  expect(await probes({ isStalled: true })).toEqual([200, 503, 503]);
  expect(await probes({ quorumMargin: -1 }, { clockFault: "unconfirmed" })).toEqual([200, 503, 503]);
  expect(await probes({ isClockWrong: true })).toEqual([503, 503, 503]);
  expect(await probes({ isWaitingForChain: true }, { isReplaying: true })).toEqual([503, 503, 503]);
  const bridge = { isValidator: false, key: new Uint8Array(32).fill(1) };
  expect(await probes({ quorumMargin: 0 }, bridge)).toEqual([200, 200, 200]);
  const follower = { ...bridge, networkHeight: undefined };
  expect(
    await probes({ quorumMargin: undefined, isStalled: true, isWaitingForChain: true }, follower),
  ).toEqual([200, 503, 200]);
});

test("N-74 health checks and status time out when the consensus thread is stalled", async () => {
  // Nothing listens on the other end of this channel.
  const { port1 } = new MessageChannel();
  onTestFinished(() => port1.close());
  const handlers = {} as Parameters<typeof connectToNode>[3];
  const { url, metricsUrl } = await startNode({
    link: (loop, { linkMs }) => connectToNode(port1, loop.prove, linkMs, handlers),
    limits: { linkMs: 50 },
  });
  expect(await problem(call(metricsUrl, "/health"))).toBe("503 NODE_UNRESPONSIVE");
  expect(await problem(call(metricsUrl, "/ready"))).toBe("503 NODE_UNRESPONSIVE");
  expect(await problem(call(url, "/v1/status"))).toBe("503 NODE_UNRESPONSIVE");
  expect(await call(url, "/v1/blocks")).toMatchObject({ status: 200 });
});

test("N-452 a proof that arrives after the executor has stopped gets a response that clients repeat", async () => {
  const [link, proofs] = [new MessageChannel(), new MessageChannel()];
  onTestFinished(() => link.port1.close());
  const handlers = {} as Parameters<typeof connectToNode>[3];
  const { prove } = connectToNode(link.port1, connectToProver(proofs.port1), 50, handlers);
  proofs.port2.close();
  await expect(prove([Uint8Array.of(1)])).rejects.toMatchObject({ code: "NODE_UNRESPONSIVE" });
});

test("N-74 the metrics port rejects other paths and methods", async () => {
  const { metricsUrl } = await startNode();
  expect(await problem(call(metricsUrl, "/v1/status"))).toBe("404 ROUTE_NOT_FOUND");
  expect(await problem(call(metricsUrl, "/health", { method: "POST" }))).toBe("405 METHOD_NOT_ALLOWED");
});
