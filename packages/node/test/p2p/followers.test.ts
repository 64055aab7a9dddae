import { afterEach, expect, test } from "vitest";
import { type Libp2pNode, makeNode, portOf } from "./libp2p-nodes.ts";
import { until } from "./nodes.ts";

let made: Libp2pNode[] = [];

afterEach(async () => {
  await Promise.all(made.map(({ transport }) => transport.close()));
  made = [];
});

async function started(n: number, followersMax: number): Promise<Libp2pNode> {
  const node = makeNode(n, { followersMax });
  made.push(node);
  await node.transport.start(node.node);
  return node;
}

function follow(follower: Libp2pNode, one: Libp2pNode): void {
  const addresses = [`/ip4/127.0.0.1/tcp/${portOf(one.transport)}`];
  follower.transport.admit([{ key: one.node.key, addresses }]);
}

test("N-65 who isn't named is heard as a follower, as many as there is room for, and nothing stays of it", async () => {
  const one = await started(1, 1);
  const [first, second] = [await started(2, 0), await started(3, 0)];
  follow(first, one);
  await until(() => one.node.sees(first.node) && first.node.sees(one.node));
  expect(await first.transport.request(one.node.key, "echo", Uint8Array.of(7), 5_000)).toEqual(
    Uint8Array.of(7),
  );
  follow(second, one);
  await until(() => second.refusals.some(({ code }) => code === "UNKNOWN_KEY"));
  expect(one.node.sees(second.node)).toBe(false);
  // The members change, and the follower stays.
  one.transport.admit([]);
  expect(one.node.sees(first.node)).toBe(true);
  await first.transport.close();
  await until(() => one.node.sees(second.node));
  expect(one.transport.peers).toHaveLength(1);
});

test("N-65 a follower that becomes a member stays connected, and is dialled from then on", async () => {
  const one = await started(1, 1);
  const other = await started(2, 0);
  follow(other, one);
  await until(() => one.node.sees(other.node));
  const addresses = [`/ip4/127.0.0.1/tcp/${portOf(other.transport)}`];
  one.transport.admit([{ key: other.node.key, addresses }]);
  expect(one.node.events).toEqual([`up ${Buffer.from(other.node.key).toString("hex").slice(0, 4)}`]);
  other.transport.admit([]);
  await until(() => !one.node.sees(other.node));
  other.transport.admit([{ key: one.node.key, addresses: [] }]);
  await until(() => one.node.sees(other.node));
  expect(one.transport.peers[0]?.direction).toBe("outbound");
});

test("N-65 where nobody says how many, nobody follows", async () => {
  const [one, other] = [await started(1, 0), await started(2, 0)];
  follow(other, one);
  await until(() => other.refusals.some(({ code }) => code === "UNKNOWN_KEY"));
  expect(one.transport.peers).toHaveLength(0);
});
