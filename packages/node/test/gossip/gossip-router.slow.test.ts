import { multicodec } from "@libp2p/gossipsub";
import { RPC } from "@libp2p/gossipsub/message";
import { multiaddr } from "@multiformats/multiaddr";
import { must } from "@touchmark/core";
import { afterEach, expect, test } from "vitest";
import type { GossipResult, GossipValidator } from "../../src/p2p/gossip.ts";
import { createNode } from "../../src/p2p/libp2p-node.ts";
import { DEFAULT_LIMITS } from "../../src/p2p/transport.ts";
import { makeNode, portOf } from "../p2p/libp2p-nodes.ts";
import { keyOf, numbered, numberOf, pauseMs, until } from "../p2p/nodes.ts";
import { type GossipNode, startGossipNode } from "./gossip-node.ts";

const RESULTS: readonly GossipResult[] = ["accept", "ignore", "SIGNATURE"];
/** A message starts with the index of its result. */
const byNumber: GossipValidator = (_from, bytes) =>
  Promise.resolve(must(RESULTS[numberOf(bytes)], "a result"));

const nodes: Pick<GossipNode, "close">[] = [];

afterEach(() => Promise.all(nodes.splice(0).map((it) => it.close())));

async function start(n: number, validate = byNumber): Promise<GossipNode> {
  const node = await startGossipNode(n, validate, { isListed: () => true });
  nodes.push(node);
  return node;
}

function addressOf({ transport }: GossipNode): string {
  return `/ip4/127.0.0.1/tcp/${portOf(transport)}`;
}

async function connect(from: GossipNode, to: GossipNode): Promise<void> {
  const expected = to.router.peers.length + 1;
  from.transport.admit([{ key: to.node.key, addresses: [addressOf(to)] }]);
  await until(() => from.router.peers.length === 1 && to.router.peers.length === expected);
}

/** Connects a peer that completes the handshake but runs no gossipsub, and returns its end of the connection. */
async function connectWithoutGossip(n: number, to: GossipNode) {
  const { node, transport } = makeNode(n);
  nodes.push(transport);
  await transport.start(node);
  transport.admit([{ key: to.node.key, addresses: [addressOf(to)] }]);
  await until(() => transport.connections.length === 1 && to.transport.connections.length === 1);
  return must(transport.connections[0], "a connection").connection;
}

test("N-420 a peer that stalls the opening of a stream does not delay other peers", async () => {
  const [victim, honest] = [await start(1), await start(2)];
  await connectWithoutGossip(3, victim);
  must(victim.transport.connections[0], "a connection").connection.newStream = () =>
    new Promise(() => undefined);
  victim.router.openStreams();
  await connect(honest, victim);
  victim.router.publish("blocks", numbered(0, 8));
  await expect.poll(() => honest.results).toHaveLength(1);
});

test("N-420 a message that is padded with an author is dropped, and does not suppress the real one", async () => {
  const victim = await start(1);
  const stream = await (await connectWithoutGossip(2, victim)).newStream(multicodec);
  const topic = "touchmark/blocks/1";
  const messages = [
    { topic, data: numbered(0, 8), from: new Uint8Array(8) },
    { topic, data: numbered(1, 8) },
    { topic, data: numbered(0, 8) },
  ];
  const frame = RPC.encode({ subscriptions: [], messages });
  // The length prefix has one byte, because the frame is shorter than 128 bytes.
  stream.send(Uint8Array.of(frame.length, ...frame));
  await until(() => victim.results.length === 2);
  expect(victim.results.map((it) => it.result)).toEqual(["ignore", "accept"]);
});

test("N-420 only accepted messages are forwarded, and a rejected one is reported with its sender", async () => {
  const [first, middle, last] = [await start(1), await start(2), await start(3)];
  await connect(first, middle);
  await connect(last, middle);
  for (const index of [1, 2, 0]) first.router.publish("blocks", numbered(index, 8));
  await until(() => last.results.length > 0);
  expect(middle.results.map(({ from, result }) => [from, result])).toEqual(
    ["ignore", "SIGNATURE", "accept"].map((it) => [keyOf(1), it]),
  );
  // The stream is ordered, so the other two messages would have arrived first.
  expect(last.results).toEqual([{ from: keyOf(2), topic: "blocks", result: "accept" }]);
  await first.transport.close();
  await until(() => middle.router.peers.length === 1);
});

test("N-420 a message on one topic does not suppress the same bytes on another", async () => {
  const [first, second] = [await start(1), await start(2)];
  await connect(first, second);
  for (const topic of ["transactions", "blocks"] as const) first.router.publish(topic, numbered(0, 8));
  await expect.poll(() => second.results).toHaveLength(2);
});

test("N-420 a libp2p peer without a handshake gets no gossip stream", async () => {
  const node = await start(1);
  const options = { listen: [], isBarred: () => false, limits: DEFAULT_LIMITS };
  const outsider = await createNode({ ...options, nodeSeed: new Uint8Array(32).fill(9) });
  let streamsOffered = 0;
  await outsider.handle(multicodec, () => void streamsOffered++);
  await outsider.start();
  const stream = await outsider.dialProtocol(multiaddr(addressOf(node)), multicodec).catch(() => undefined);
  node.router.openStreams();
  await until(() => stream === undefined || stream.status === "reset");
  await outsider.stop();
  expect([streamsOffered, node.router.peers]).toEqual([0, []]);
});

test("N-420 a peer whose messages are waiting for validation is paused, and loses none of them", async () => {
  const release = Promise.withResolvers<GossipResult>();
  let started = 0;
  const slow: GossipValidator = () => {
    started += 1;
    return release.promise;
  };
  const [first, second] = [await start(1), await start(2, slow)];
  await connect(first, second);
  // Each message counts as 32 KiB, so 256 of them reach the limit.
  for (let i = 0; i < 400; i++) first.router.publish("blocks", numbered(i, 16 * 1_024));
  await until(() => started > 256);
  await pauseMs(100);
  expect(started).toBeLessThan(400);
  release.resolve("ignore");
  await until(() => second.results.length === 400);
});
