import { Socket } from "node:net";
import { must } from "@touchmark/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { NodeError } from "../../src/runtime/errors.ts";
import { makeNode } from "./libp2p-nodes.ts";
import { until } from "./nodes.ts";

const FRAMES = 200;
/** For libp2p's own messages, such as yamux's pings. */
const OTHER_WRITES_MAX = 20;

async function connectedPair() {
  const [a, b] = [makeNode(1), makeNode(2)];
  for (const { transport, node } of [a, b]) {
    await transport.start(node);
    onTestFinished(() => transport.close());
  }
  b.transport.admit([{ key: a.node.key, addresses: [] }]);
  a.transport.admit([{ key: b.node.key, addresses: [must(b.transport.addresses[0], "an address")] }]);
  await until(() => a.node.sees(b.node) && b.node.sees(a.node));
  return [a, b] as const;
}

// If this fails after an upgrade of libp2p, a patch in libp2p-patches.ts no longer applies. Without `joinParts`, a
// frame takes two writes. Without `batchWindowUpdates`, the receiver also writes once per frame.
// Without `avoidExceptions`, noise creates a RangeError for each frame.
test("N-440 a small frame costs one socket write, and the receiver neither writes nor throws", async () => {
  const [a, b] = await connectedPair();
  const write = vi.spyOn(Socket.prototype, "write");
  const rangeError = vi.spyOn(globalThis, "RangeError");
  onTestFinished(() => void vi.restoreAllMocks());
  for (let i = 0; i < FRAMES; i++) {
    const received = Promise.withResolvers<unknown>();
    b.node.onFrame = received.resolve;
    a.transport.send(b.node.key, "consensus", new Uint8Array(100));
    await received.promise;
  }
  const tcpWrites = write.mock.contexts.filter((it) => it instanceof Socket && it.remotePort !== undefined);
  expect(tcpWrites.length).toBeGreaterThanOrEqual(FRAMES);
  expect(tcpWrites.length).toBeLessThanOrEqual(FRAMES + OTHER_WRITES_MAX);
  expect(rangeError).not.toHaveBeenCalled();
});

// Without `discardLateWrites`, yamux throws in a microtask, which would end a node's process.
test("N-440 a connection that is aborted just after a request starts fails only that request", async () => {
  const [a, b] = await connectedPair();
  const { connection } = must(a.transport.connections[0], "a connection");
  // Yamux writes for a closed stream only if it is younger than a few round trips.
  const now = vi.spyOn(Date, "now").mockReturnValue(Date.now());
  onTestFinished(() => now.mockRestore());
  const response = a.transport.request(b.node.key, "echo", new Uint8Array(1), 500);
  connection.abort(new Error("protocol error"));
  await expect(response).rejects.toBeInstanceOf(NodeError);
});
