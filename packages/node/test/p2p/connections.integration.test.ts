import { once } from "node:events";
import { Socket } from "node:net";
import { Worker } from "node:worker_threads";
import type { Connection } from "@libp2p/interface";
import { compareBytes, Epoch, must } from "@touchmark/core";
import { afterEach, expect, test, vi } from "vitest";
import type { KeyChangeHandler } from "../../src/p2p/handshake.ts";
import { KEEP_ALIVE_MS } from "../../src/p2p/keep-alive.ts";
import { CONNECTION_PERIOD_MS } from "../../src/p2p/recent-connections.ts";
import { SILENCE_CHECK_MS, silenceDetectorOf } from "../../src/p2p/silence.ts";
import { type Libp2pNode, makeNode, portOf } from "./libp2p-nodes.ts";
import { keyOf, numbered, numberOf, pauseMs, signerOf, turns, until } from "./nodes.ts";
import { makeHello, makeProof, RawPeer, RawStream } from "./raw-peer.ts";
import { TcpProxy } from "./tcp-proxy.ts";

const closers: (() => Promise<void>)[] = [];

afterEach(async () => {
  await Promise.all(closers.splice(0).map((close) => close()));
});

async function started(n: number, options: Parameters<typeof makeNode>[1] = {}): Promise<Libp2pNode> {
  const created = makeNode(n, options);
  closers.push(() => created.transport.close());
  await created.transport.start(created.node);
  return created;
}

async function proxyTo(to: Libp2pNode): Promise<TcpProxy> {
  const proxy = await TcpProxy.open(portOf(to.transport));
  closers.push(() => proxy.close());
  return proxy;
}

function areConnected(a: Libp2pNode, b: Libp2pNode): boolean {
  return a.node.sees(b.node) && b.node.sees(a.node);
}

test("N-55 two nodes that repeatedly dial each other at the same time end up with one connection", async () => {
  // A minimal delay makes the dials collide.
  const limits = { redialMs: 1 };
  const [a, b] = [await started(1, { limits }), await started(2, { limits })];
  const [toA, toB] = [await proxyTo(a), await proxyTo(b)];
  let number = 0;
  for (let round = 0; round < 15; round++) {
    a.transport.admit([{ key: keyOf(2), addresses: [toB.address] }]);
    b.transport.admit([{ key: keyOf(1), addresses: [toA.address] }]);
    await until(() => areConnected(a, b));
    // The losing connection closes, and the other one carries both directions.
    await until(() => {
      number += 1;
      a.transport.send(keyOf(2), "consensus", numbered(number, 10));
      b.transport.send(keyOf(1), "consensus", numbered(number, 10));
      return [a, b].every(({ node }) => node.received.length > 0) && areConnected(a, b);
    });
    a.transport.admit([]);
    b.transport.admit([]);
    await until(() => !a.node.sees(b.node) && !b.node.sees(a.node));
    for (const { node } of [a, b]) {
      const numbers = node.received.splice(0).map(({ bytes }) => numberOf(bytes));
      expect(numbers).toEqual([...numbers].sort((x, y) => x - y));
      expect(new Set(numbers).size).toBe(numbers.length);
    }
  }
  expect([...a.rejections, ...b.rejections].filter(({ code }) => code !== "UNKNOWN_KEY")).toEqual([]);
});

test("N-55 if both sides start a handshake, the connection dialled by the smaller key wins", async () => {
  const [smaller, larger] = compareBytes(keyOf(1), keyOf(2)) < 0 ? [1, 2] : [2, 1];
  for (const [own, other] of [
    [smaller, larger],
    [larger, smaller],
  ] as const) {
    const node = await started(own);
    const peer = await RawPeer.open(210 + own);
    closers.push(() => peer.close());
    let dialled: Connection | undefined;
    // The peer receives the hello and never responds.
    await peer.node.handle("/touchmark/stream/consensus/1", async (stream, from) => {
      await new RawStream(stream).frame();
      dialled = from;
    });
    node.transport.admit([{ key: keyOf(other), addresses: [peer.address] }]);
    await until(() => dialled !== undefined);
    const connection = await peer.dial(must(node.transport.addresses[0], "an address"));
    const hello = makeHello(signerOf(other), peer.id, connection.remotePeer.toString());
    const { response, remoteHello } = await peer.sendHandshake(connection, "consensus", hello);
    if (own === smaller) {
      expect(response).toBe("DUPLICATE");
      expect(must(dialled, "a connection").status).toBe("open");
    } else {
      expect(response).toBe("hello");
      await until(() => dialled?.status !== "open");
      const both = makeProof(signerOf(other), hello, remoteHello);
      expect((await peer.sendHandshake(connection, "content", both)).response).toBe("proof");
      await until(() => node.transport.peers.length === 1);
    }
    expect(node.rejections).toEqual([]);
  }
});

test("N-55 a connection is replaced by a later hello of the same session or by any hello of a new session", async () => {
  const node = await started(1);
  const peer = await RawPeer.open(220);
  closers.push(() => peer.close());
  const at = must(node.transport.addresses[0], "an address");
  node.transport.admit([{ key: keyOf(2), addresses: [] }]);
  const join = async (session: bigint, number: number) => {
    const connection = await peer.dial(at);
    const hello = makeHello(signerOf(2), peer.id, connection.remotePeer.toString(), { session, number });
    const { response, remoteHello } = await peer.sendHandshake(connection, "consensus", hello);
    if (response === "hello")
      await peer.sendHandshake(connection, "content", makeProof(signerOf(2), hello, remoteHello));
    return { response, connection };
  };
  const first = await join(5n, 7);
  expect(first.response).toBe("hello");
  await until(() => node.transport.peers.length === 1);
  for (const number of [1, 6, 7]) expect((await join(5n, number)).response).toBe("DUPLICATE");
  expect(first.connection.status).toBe("open");
  expect(node.node.events.length).toBe(1);
  const second = await join(5n, 8);
  expect(second.response).toBe("hello");
  await until(() => first.connection.status !== "open" && node.node.events.length === 3);
  const third = await join(4n, 1);
  expect(third.response).toBe("hello");
  await until(() => second.connection.status !== "open" && node.node.events.length === 5);
  expect(node.node.events.map((event) => event.split(" ")[0])).toEqual(["up", "down", "up", "down", "up"]);
  expect(third.connection.status).toBe("open");
});

test("N-55 a restarted peer connects at once although its old connection still appears open", async () => {
  const a = await started(1);
  const old = makeNode(2);
  await old.transport.start(old.node);
  const proxy = await proxyTo(old);
  a.transport.admit([{ key: keyOf(2), addresses: [proxy.address] }]);
  old.transport.admit([{ key: keyOf(1), addresses: [] }]);
  await until(() => areConnected(a, old));
  proxy.freeze();
  await old.transport.close();
  expect(a.transport.peers.length).toBe(1);
  const restarted = await started(2);
  restarted.transport.admit([{ key: keyOf(1), addresses: a.transport.addresses }]);
  await until(() => restarted.node.sees(a.node));
  expect(a.node.events.map((event) => event.split(" ")[0])).toEqual(["up", "down", "up"]);
  restarted.transport.send(keyOf(1), "consensus", Uint8Array.of(3));
  await until(() => a.node.received.length === 1);
});

test("N-55 a peer that lost its connection reconnects at once although the other side has not noticed", async () => {
  const [a, b] = [await started(1), await started(2)];
  const proxy = await proxyTo(a);
  b.transport.admit([{ key: keyOf(1), addresses: [proxy.address] }]);
  a.transport.admit([{ key: keyOf(2), addresses: [] }]);
  await until(() => areConnected(a, b));
  proxy.dropNear();
  await until(() => b.node.events.length === 3);
  expect(b.node.events.map((event) => event.split(" ")[0])).toEqual(["up", "down", "up"]);
  await until(() => a.node.events.length === 3);
  a.transport.send(keyOf(2), "content", Uint8Array.of(1));
  await until(() => b.node.received.length === 1);
});

test("N-55 an unreachable peer is dialled until it is up, and invalid addresses are skipped", async () => {
  const a = await started(1);
  const [late, free] = [makeNode(2), makeNode(3)];
  await free.transport.start(free.node);
  const port = portOf(free.transport);
  await free.transport.close();
  const addresses = ["nonsense", "/ip4/127.0.0.1/udp/1", `/dns4/localhost/tcp/${port}`];
  a.transport.admit([{ key: keyOf(2), addresses }]);
  await pauseMs(100);
  const listening = makeNode(2, { listen: [`/ip4/127.0.0.1/tcp/${port}`] });
  closers.push(() => listening.transport.close());
  await listening.transport.start(listening.node);
  listening.transport.admit([{ key: keyOf(1), addresses: [] }]);
  await until(() => areConnected(a, listening));
  expect(a.transport.peers).toHaveLength(1);
  await late.transport.close();
});

test("N-51 a dial fails if the node id or validator key at the address is not the expected one", async () => {
  const [a, b] = [await started(1), await started(2)];
  const address = must(b.transport.addresses[0], "an address");
  const other = (await started(3)).transport.addresses[0]?.split("/").at(-1) ?? "";
  b.transport.admit([{ key: keyOf(1), addresses: [] }]);
  a.transport.admit([{ key: keyOf(2), addresses: [address.replace(/[^/]+$/, other)] }]);
  await pauseMs(150);
  expect(a.transport.peers).toEqual([]);
  // Expect key 3 at the address of node 2.
  a.transport.admit([{ key: keyOf(3), addresses: [address] }]);
  await until(() => a.rejections.length > 0);
  expect(a.rejections).toMatchObject([{ code: "WRONG_KEY", by: "us", key: keyOf(3) }]);
  expect(a.transport.peers).toEqual([]);
  a.transport.admit([{ key: keyOf(2), addresses: [address] }]);
  await until(() => areConnected(a, b));
});

test("N-51 the rejected side learns the reason", async () => {
  const [a, b] = [await started(1, { chainId: "another" }), await started(2)];
  b.transport.admit([{ key: keyOf(1), addresses: [] }]);
  a.transport.admit([{ key: keyOf(2), addresses: b.transport.addresses }]);
  await until(() => a.rejections.length > 0 && b.rejections.length > 0);
  expect(a.rejections).toMatchObject([{ code: "WRONG_CHAIN", by: "them", key: keyOf(2) }]);
  expect(b.rejections).toMatchObject([{ code: "WRONG_CHAIN", by: "us" }]);
  await pauseMs(200);
  expect([a.rejections.length, b.rejections.length]).toEqual([1, 1]);
});

test("N-50 a frame on one stream does not wait for a large frame on the other", async () => {
  const [a, b] = [await started(1), await started(2)];
  b.transport.admit([{ key: keyOf(1), addresses: [] }]);
  a.transport.admit([{ key: keyOf(2), addresses: b.transport.addresses }]);
  await until(() => areConnected(a, b));
  a.transport.send(keyOf(2), "content", new Uint8Array(4_000_000).fill(1));
  await turns(2);
  a.transport.send(keyOf(2), "consensus", Uint8Array.of(2));
  await until(() => b.node.received.length === 2);
  expect(b.node.received.map(({ streamName }) => streamName)).toEqual(["consensus", "content"]);
});

test("N-52 a single frame costs the sender one socket write and the receiver none", async () => {
  const [a, b] = [await started(1), await started(2)];
  b.transport.admit([{ key: keyOf(1), addresses: [] }]);
  a.transport.admit([{ key: keyOf(2), addresses: b.transport.addresses }]);
  await until(() => areConnected(a, b));
  await pauseMs(100);
  const writes = vi.spyOn(Socket.prototype, "write");
  for (let i = 1; i <= 100; i++) {
    a.transport.send(keyOf(2), "consensus", numbered(i, 300));
    await until(() => b.node.received.length === i);
  }
  // Allows for libp2p's own traffic.
  expect(writes.mock.calls.length).toBeLessThan(120);
  writes.mockRestore();
});

test("N-55 a dial that completes after another connection is established starts no handshake", async () => {
  const [a, b] = [await started(1), await started(2)];
  const proxy = await proxyTo(b);
  proxy.hold();
  b.transport.admit([{ key: keyOf(1), addresses: [] }]);
  a.transport.admit([{ key: keyOf(2), addresses: [proxy.address] }]);
  await pauseMs(150);
  b.transport.admit([]);
  b.transport.admit([{ key: keyOf(1), addresses: a.transport.addresses }]);
  await until(() => areConnected(a, b));
  expect(proxy.release()).toBeGreaterThan(0);
  await pauseMs(200);
  expect([a.node.events.length, b.node.events.length]).toEqual([1, 1]);
  expect(areConnected(a, b)).toBe(true);
});

test("N-55 a port that is in use is named in the error", async () => {
  const a = await started(1);
  const taken = `/ip4/127.0.0.1/tcp/${portOf(a.transport)}`;
  const b = makeNode(2, { listen: [taken] });
  await expect(b.transport.start(b.node)).rejects.toMatchObject({ code: "NETWORK_LISTEN", at: taken });
  await b.transport.close();
});

test("N-55 a closed transport does not keep its thread alive", async () => {
  const worker = new Worker(new URL("./closing-worker.ts", import.meta.url));
  const [code] = await once(worker, "exit");
  expect(code).toBe(0);
});

test("an address that stays unreachable is reported once", async () => {
  const reported: string[] = [];
  const a = await started(1, {
    limits: { redialMs: 1 },
    onUnreachable: (address) => reported.push(address),
  });
  const proxy = await proxyTo(await started(2));
  proxy.cut();
  a.transport.admit([{ key: keyOf(2), addresses: [proxy.address] }]);
  await until(() => reported.length > 0);
  await pauseMs(200);
  expect(reported).toEqual([proxy.address]);
});

test("N-620 a connection stays open while data arrives, and closes after four silent intervals", async () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  closers.push(() => Promise.resolve(void vi.useRealTimers()));
  const [a, b] = [await started(1), await started(2)];
  const proxy = await proxyTo(b);
  b.transport.admit([{ key: keyOf(1), addresses: [] }]);
  a.transport.admit([{ key: keyOf(2), addresses: [proxy.address] }]);
  await until(() => areConnected(a, b));
  const { connection } = must(a.transport.connections[0], "a connection");
  for (let count = 1; count <= 3; count++) {
    vi.advanceTimersByTime(4 * KEEP_ALIVE_MS);
    a.transport.send(keyOf(2), "consensus", numbered(count, 10));
    b.transport.send(keyOf(1), "consensus", numbered(count, 10));
    await until(() => a.node.received.length === count && b.node.received.length === count);
  }
  expect(connection.status).toBe("open");
  proxy.freeze();
  await until(() => {
    vi.advanceTimersByTime(KEEP_ALIVE_MS);
    return connection.status !== "open";
  });
});

/** Node `a` needs node `b`, and dials it through the proxy. The test decides when `a` checks for silence. */
async function neededPeer() {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  closers.push(() => Promise.resolve(void vi.useRealTimers()));
  const a = await started(1, { isNeeded: () => true });
  const b = await started(2);
  const proxy = await proxyTo(b);

  b.transport.admit([{ key: keyOf(1), addresses: [] }]);
  a.transport.admit([{ key: keyOf(2), addresses: [proxy.address] }]);
  await until(() => areConnected(a, b));

  return { a, b, proxy, old: must(a.transport.connections[0], "a connection").connection };
}

test("N-620 a needed peer is redialled after 2.5 s of silence, and its old connection stays until then", async () => {
  const { a, b, proxy, old } = await neededPeer();
  proxy.freeze();
  proxy.hold();
  // Reads the data that has already passed the proxy.
  await turns(2);

  vi.advanceTimersByTime(2_500);
  await expect.poll(() => proxy.connections).toBe(2);
  expect(old.status).toBe("open");

  proxy.release();
  await until(() => old.status !== "open" && a.node.events.length === 3);
  a.transport.send(keyOf(2), "consensus", Uint8Array.of(7));
  await expect.poll(() => b.node.on("consensus")).toEqual([Uint8Array.of(7)]);
});

test("N-620 a slow peer keeps its connection if it responds to the ping before the new one is open", async () => {
  const { a, b, proxy, old } = await neededPeer();
  const silence = silenceDetectorOf(old);
  proxy.hold();

  // Both nodes run on this thread, so the peer cannot respond during these checks.
  vi.advanceTimersByTime(5 * SILENCE_CHECK_MS);
  expect(silence.isSilent).toBe(true);

  await until(() => !silence.isSilent && proxy.connections === 2);
  proxy.release();
  await until(() => proxy.connections === 1);
  expect(old.status).toBe("open");
  expect([a.node.events.length, b.node.events.length]).toEqual([1, 1]);
});

test("N-55 attack: a peer that keeps replacing its connection is refused, and keeps its last connection", async () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  closers.push(() => Promise.resolve(void vi.useRealTimers()));
  const node = await started(1, { limits: { connectionsPerPeerAndPeriod: 3 } });
  const peer = await RawPeer.open(221);
  closers.push(() => peer.close());
  node.transport.admit([{ key: keyOf(2), addresses: [] }]);

  let session = 0n;
  const join = async () => {
    const connection = await peer.dial(must(node.transport.addresses[0], "an address"));
    const hello = makeHello(signerOf(2), peer.id, connection.remotePeer.toString(), { session: ++session });
    const { response, remoteHello } = await peer.sendHandshake(connection, "consensus", hello);
    if (response !== "hello") return response;

    const proof = makeProof(signerOf(2), hello, remoteHello);
    return (await peer.sendHandshake(connection, "content", proof)).response;
  };

  for (let i = 0; i < 3; i++) expect(await join()).toBe("proof");
  expect(await join()).toBe("DUPLICATE");
  expect(node.transport.peers).toHaveLength(1);

  vi.advanceTimersByTime(CONNECTION_PERIOD_MS);
  expect(await join()).toBe("proof");
});

/** Node 1, whose period of N-55 never ends. `visit` connects with a key from this host, and disconnects again. */
async function limitedNode(options: Parameters<typeof makeNode>[1]) {
  vi.useFakeTimers({ toFake: ["performance"] });
  closers.push(() => Promise.resolve(void vi.useRealTimers()));
  const node = await started(1, { ...options, limits: { connectionsPerPeerAndPeriod: 2 } });
  const peer = await RawPeer.open(221);
  closers.push(() => peer.close());

  const handshake = async (connection: Connection, n: number) => {
    const hello = makeHello(signerOf(n), peer.id, connection.remotePeer.toString());
    const { response, remoteHello } = await peer.sendHandshake(connection, "consensus", hello);
    if (response !== "hello") return response;

    const proof = makeProof(signerOf(n), hello, remoteHello);
    return (await peer.sendHandshake(connection, "content", proof)).response;
  };
  const visit = async (n: number) => {
    const connection = await peer.dial(must(node.transport.addresses[0], "an address"));
    const response = await handshake(connection, n);
    await peer.end(connection);
    await until(() => node.transport.peers.length === 0);
    return response;
  };
  return { ...node, visit };
}

test("N-55 attack: a follower that disconnects first is refused, but not another one on its host", async () => {
  const { visit } = await limitedNode({ isListed: () => true });

  for (const n of [2, 2]) expect(await visit(n)).toBe("proof");

  expect(await visit(2)).toBe("DUPLICATE");
  expect(await visit(3)).toBe("proof");
});

test("N-55 attack: an unlisted follower that changes its key is refused, but not a member on its host", async () => {
  const { transport, visit } = await limitedNode({ followersMax: 2 });
  transport.admit([{ key: keyOf(2), addresses: [] }]);

  for (const n of [2, 3, 3]) expect(await visit(n)).toBe("proof");
  expect(await visit(3)).toBe("DUPLICATE");
  for (const n of [4, 5]) expect(await visit(n)).toBe("proof");

  expect(await visit(6)).toBe("DUPLICATE");
  expect(await visit(2)).toBe("proof");
});

test("N-55 attack: a member that announces this node's address cannot use up another peer's connections", async () => {
  const { transport, visit } = await limitedNode({});
  transport.admit([{ key: keyOf(2), addresses: [] }]);
  const onEveryRejection = vi.fn();
  const misled = await started(2, { onEveryRejection });

  misled.transport.admit([{ key: keyOf(3), addresses: transport.addresses }]);
  await until(() => onEveryRejection.mock.calls.length >= 2);
  await misled.transport.close();

  expect(misled.rejections).toMatchObject([{ code: "WRONG_KEY" }]);
  expect(await visit(2)).toBe("proof");
});

test("N-64 a listener fetches set changes from a dialler with an unknown key, and can then admit it", async () => {
  const pages: Uint8Array[] = [];
  const keyChanges = (): KeyChangeHandler => ({
    serve: (from) => Promise.resolve(numbered(from, 5_000)),
    examine: () => Promise.resolve(),
    examineUnknown: async (fetch) => pages.push(await fetch(Epoch.of(7), 5_000)),
  });
  const [dialler, listener] = [await started(1, { keyChanges }), await started(2, { keyChanges })];
  dialler.transport.admit([{ key: keyOf(2), addresses: listener.transport.addresses }]);
  await until(() => dialler.rejections.length > 0);
  expect(dialler.rejections).toMatchObject([{ code: "UNKNOWN_KEY", by: "them" }]);
  expect(pages.map(numberOf)).toContain(7);
  listener.transport.admit([{ key: keyOf(1), addresses: [] }]);
  await until(() => areConnected(dialler, listener));
});
