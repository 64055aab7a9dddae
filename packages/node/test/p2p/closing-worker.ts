import { must } from "@touchmark/core";
import { makeNode } from "./libp2p-nodes.ts";
import { keyOf, until } from "./nodes.ts";

/** Two nodes that were joined and are closed, one in the middle of a dial and a request: the thread must end by itself. */
const [a, b, c] = [makeNode(1), makeNode(2), makeNode(3)];
for (const { transport, node } of [a, b, c]) await transport.start(node);
a.transport.admit([
  { key: keyOf(2), addresses: b.transport.addresses },
  { key: keyOf(4), addresses: ["/ip4/127.0.0.1/tcp/9"] },
]);
b.transport.admit([{ key: keyOf(1), addresses: [] }]);
await until(() => a.node.sees(b.node) && b.node.sees(a.node));
b.node.answer = () => new Promise(() => {});
const asked = a.transport.request(keyOf(2), "echo", Uint8Array.of(1), 60_000).catch(() => {});
c.transport.admit([{ key: keyOf(1), addresses: [must(a.transport.addresses[0], "an address")] }]);
await Promise.all([a, b, c].map(({ transport }) => transport.close()));
await asked;
