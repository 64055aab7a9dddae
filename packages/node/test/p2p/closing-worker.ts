import { must } from "@touchmark/core";
import { makeNode } from "./libp2p-nodes.ts";
import { keyOf, until } from "./nodes.ts";

/** Closes connected transports during a dial and a request. The thread must then exit by itself. */
const [a, b, c] = [makeNode(1), makeNode(2), makeNode(3)];
for (const { transport, node } of [a, b, c]) await transport.start(node);
a.transport.admit([
  { key: keyOf(2), addresses: b.transport.addresses },
  { key: keyOf(4), addresses: ["/ip4/127.0.0.1/tcp/9"] },
]);
b.transport.admit([{ key: keyOf(1), addresses: [] }]);
await until(() => a.node.sees(b.node) && b.node.sees(a.node));
b.node.respond = () => new Promise(() => {});
const pendingRequest = a.transport.request(keyOf(2), "echo", Uint8Array.of(1), 60_000).catch(() => {});
c.transport.admit([{ key: keyOf(1), addresses: [must(a.transport.addresses[0], "an address")] }]);
await Promise.all([a, b, c].map(({ transport }) => transport.close()));
await pendingRequest;
