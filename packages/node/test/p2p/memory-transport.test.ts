import { must } from "@touchmark/core";
import { expect, test } from "vitest";
import { MemoryNetwork, type MemoryNetworkOptions, type TransportLimits } from "../../src/index.ts";
import { keyOf, numbered, numberOf, type TestNetwork, TestNode, turns, until } from "./nodes.ts";
import { transportSuite } from "./transport-suite.ts";

async function openMemory(count: number, options: MemoryNetworkOptions): Promise<TestNetwork> {
  const network = new MemoryNetwork(options);
  const nodes = Array.from({ length: count }, (_, i) => {
    const key = keyOf(i + 1);
    return new TestNode(key, network.transport(key, { requests: ["echo"] }));
  });
  const keyAt = (i: number) => must(nodes[i], "a node").key;
  const admitAll = () => {
    for (const { transport } of nodes) transport.admit(nodes.map(({ key }) => ({ key, addresses: [] })));
  };
  admitAll();
  for (const node of nodes) await node.transport.start(node);
  await until(() => nodes.every(({ transport }) => transport.peers.length === count - 1));
  return {
    nodes,
    admitAll,
    cut: (a, b) => network.cut(keyAt(a), keyAt(b)),
    heal: (a, b) => network.heal(keyAt(a), keyAt(b)),
    close: async () => {
      for (const { transport } of nodes) await transport.close();
    },
  };
}

transportSuite((count, limits: Partial<TransportLimits> = {}) => openMemory(count, { limits }));

test("N-50 frames that take unlike times on their way don't overtake each other, and those that are lost are gone", async () => {
  const network = await openMemory(2, { delayMs: [1, 8], loss: 0.2, seed: 7 });
  const [a, b] = [must(network.nodes[0], "a node"), must(network.nodes[1], "a node")];
  for (let i = 0; i < 200; i++) {
    expect(a.transport.send(b.key, "consensus", numbered(i, 20))).toBe(true);
    if (i % 10 === 0) await turns(1);
  }
  await until(() => b.received.length > 0 && numberOf(must(b.received.at(-1), "a frame").bytes) >= 195);
  const numbers = b.received.map(({ bytes }) => numberOf(bytes));
  expect(numbers).toEqual([...numbers].sort((x, y) => x - y));
  expect(numbers.length).toBeGreaterThan(130);
  expect(numbers.length).toBeLessThan(190);
  await network.close();
});
