import { message } from "@touchmark/consensus";
import { encode, equalBytes, Height } from "@touchmark/core";
import { afterEach, expect, test } from "vitest";
import { batch } from "../../../packages/consensus/test/wire/signed-world.ts";
import { type Libp2pNode, makeNode, portOf } from "../../../packages/node/test/p2p/libp2p-nodes.ts";
import { keyOf, until } from "../../../packages/node/test/p2p/nodes.ts";

let nodes: Libp2pNode[] = [];

afterEach(async () => {
  await Promise.all(nodes.map(({ transport }) => transport.close()));
  nodes = [];
});

async function started(n: number, followersMax: number, listed: readonly number[] = []): Promise<Libp2pNode> {
  const node = makeNode(n, {
    followersMax,
    isListed: (key) => listed.some((it) => equalBytes(keyOf(it), key)),
  });
  nodes.push(node);
  await node.transport.start(node.node);
  return node;
}

function follow(follower: Libp2pNode, validator: Libp2pNode): void {
  const addresses = [`/ip4/127.0.0.1/tcp/${portOf(validator.transport)}`];
  follower.transport.admit([{ key: validator.node.key, addresses }]);
}

test("N-65 unadmitted peers connect as followers up to the limit, and free their slot when they leave", async () => {
  const validator = await started(1, 1);
  const [first, second] = [await started(2, 0), await started(3, 0)];
  follow(first, validator);
  await until(() => validator.node.sees(first.node) && first.node.sees(validator.node));
  expect(await first.transport.request(validator.node.key, "echo", Uint8Array.of(7), 60_000)).toEqual(
    Uint8Array.of(7),
  );
  follow(second, validator);
  await until(() => second.rejections.some(({ code }) => code === "UNKNOWN_KEY"));
  expect(validator.node.sees(second.node)).toBe(false);
  // A change of the admitted peers does not affect the follower.
  validator.transport.admit([]);
  expect(validator.node.sees(first.node)).toBe(true);
  await first.transport.close();
  await until(() => validator.node.sees(second.node));
  expect(validator.transport.peers).toHaveLength(1);
});

test("N-65 a follower that becomes a member stays connected and is dialled from then on", async () => {
  const validator = await started(1, 1);
  const other = await started(2, 0);
  follow(other, validator);
  await until(() => validator.node.sees(other.node));
  const addresses = [`/ip4/127.0.0.1/tcp/${portOf(other.transport)}`];
  validator.transport.admit([{ key: other.node.key, addresses }]);
  expect(validator.node.events).toEqual([`up ${Buffer.from(other.node.key).toString("hex").slice(0, 4)}`]);
  other.transport.admit([]);
  await until(() => !validator.node.sees(other.node));
  other.transport.admit([{ key: validator.node.key, addresses: [] }]);
  await until(() => validator.node.sees(other.node));
  expect(validator.transport.peers[0]?.direction).toBe("outbound");
});

test("N-65 followers are rejected when the limit is zero", async () => {
  const [validator, other] = [await started(1, 0), await started(2, 0)];
  follow(other, validator);
  await until(() => other.rejections.some(({ code }) => code === "UNKNOWN_KEY"));
  expect(validator.transport.peers).toHaveLength(0);
});

test("N-148 a listed follower connects, and an unlisted one can neither receive frames nor make requests", async () => {
  const [validator, listed, unlisted] = [await started(1, 0, [2]), await started(2, 0), await started(3, 0)];
  for (const follower of [listed, unlisted]) follow(follower, validator);
  await until(() => validator.node.sees(listed.node));
  await until(() => unlisted.rejections.some(({ code }) => code === "UNKNOWN_KEY"));
  const sends = [listed, unlisted].map(({ node }) =>
    validator.transport.send(node.key, "content", Uint8Array.of(7)),
  );
  expect(sends).toEqual([true, false]);
  await expect(
    unlisted.transport.request(validator.node.key, "echo", Uint8Array.of(7), 60_000),
  ).rejects.toMatchObject({
    code: "PEER_UNAVAILABLE",
  });
});

test("N-421 a follower that is removed from the list is disconnected", async () => {
  const listed = [2];
  const [node, follower] = [await started(1, 0, listed), await started(2, 0)];
  follow(follower, node);
  await until(() => node.node.sees(follower.node));
  node.transport.admit([]);
  expect(node.node.sees(follower.node)).toBe(true);
  listed.pop();
  node.transport.admit([]);
  expect(node.node.sees(follower.node)).toBe(false);
});

test("N-148 a listed follower does not take the slot of an unlisted one", async () => {
  const [validator, listed, unlisted] = [await started(1, 1, [2]), await started(2, 0), await started(3, 0)];
  for (const follower of [listed, unlisted]) {
    follow(follower, validator);
    await until(() => validator.node.sees(follower.node));
  }
  expect(validator.transport.peers).toHaveLength(2);
});

test("N-148 attack: a peer that becomes a source is disconnected, and then gets only requests for sync", async () => {
  const [{ node, transport }, peer] = [await started(1, 0), await started(2, 1)];
  const { key } = peer.node;
  const addresses = [`/ip4/127.0.0.1/tcp/${portOf(peer.transport)}`];
  const data = encode(message, { kind: "batch", batch: batch() });
  const request = encode(message, { kind: "getBlock", height: Height.of(1) });
  const sends = () => [
    transport.send(key, "consensus", request),
    transport.send(key, "consensus", data),
    transport.send(key, "content", request),
  ];
  transport.admit([{ key, addresses }]);
  await until(() => node.sees(peer.node));
  expect(sends()).toEqual([true, true, true]);
  transport.admit([{ key, addresses, isSource: true }]);
  expect(node.sees(peer.node)).toBe(false);
  await until(() => node.sees(peer.node));
  expect(sends()).toEqual([true, false, false]);
});
