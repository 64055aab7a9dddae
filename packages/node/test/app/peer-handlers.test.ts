import { expect, test } from "vitest";
import { createPeerHandlers } from "../../src/app/protocol.ts";
import { SUBMIT_REQUEST } from "../../src/mempool/forwarder.ts";
import { keyOf } from "../p2p/nodes.ts";

test("N-56, N-67 a follower is not penalised for forwarding to a node that is not an active validator", async () => {
  const faults: string[] = [];
  for (const [isRunning, hasLane] of [
    [false, true],
    [true, false],
  ] as const) {
    const handlers = createPeerHandlers(
      {
        loop: { isRunning, committees: { hasLane, others: [] }, receive: () => undefined },
        mempool: {
          receiveBundle: () => true,
          serveBodies: () => undefined,
          submit: () => Promise.resolve([]),
        },
        rateLimiter: { consume: () => undefined },
      },
      { serveSnapshot: () => Promise.reject(new Error("no state")) },
      { rejected: () => undefined, fault: (_, fault) => faults.push(fault) },
      () => undefined,
    );
    await expect(handlers.request(keyOf(1), SUBMIT_REQUEST, new Uint8Array())).rejects.toThrow(
      "not an active validator",
    );
    expect(faults).toEqual([]);
    await expect(handlers.request(keyOf(1), "nonsense", new Uint8Array())).rejects.toThrow(
      "unknown or malformed request",
    );
    expect(faults.splice(0)).toEqual(["MALFORMED"]);
  }
});

test("N-413 a bundle from a follower does not reach the mempool", () => {
  const senders: Uint8Array[] = [];
  const handlers = createPeerHandlers(
    {
      loop: { isRunning: true, committees: { hasLane: true, others: [keyOf(1)] }, receive: () => undefined },
      mempool: {
        receiveBundle: (from) => senders.push(from) > 0,
        serveBodies: () => undefined,
        submit: () => Promise.resolve([]),
      },
      rateLimiter: { consume: () => undefined },
    },
    { serveSnapshot: () => Promise.reject(new Error("no state")) },
    { rejected: () => undefined, fault: () => undefined },
    () => undefined,
  );
  for (const from of [keyOf(1), keyOf(2)]) handlers.frame(from, "content", Uint8Array.of(0x90));
  expect(senders).toEqual([keyOf(1)]);
});
