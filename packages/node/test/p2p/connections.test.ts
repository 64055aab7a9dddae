import { once } from "node:events";
import { Socket } from "node:net";
import { Worker } from "node:worker_threads";
import type { Connection } from "@libp2p/interface";
import { compareBytes, must } from "@touchmark/core";
import { afterEach, expect, test, vi } from "vitest";
import { type Libp2pNode, makeNode, portOf } from "./libp2p-nodes.ts";
import { keyOf, numbered, numberOf, pauseMs, signerOf, turns, until } from "./nodes.ts";
import { makeAnswer, makeHello, RawStream, Stranger } from "./stranger.ts";
import { TcpProxy } from "./tcp-proxy.ts";

const closers: (() => Promise<void>)[] = [];

afterEach(async () => {
  await Promise.all(closers.splice(0).map((close) => close()));
});

async function started(n: number, options: Parameters<typeof makeNode>[1] = {}): Promise<Libp2pNode> {
  const made = makeNode(n, options);
  closers.push(() => made.transport.close());
  await made.transport.start(made.node);
  return made;
}

async function proxyTo(to: Libp2pNode): Promise<TcpProxy> {
  const proxy = await TcpProxy.open(portOf(to.transport));
  closers.push(() => proxy.close());
  return proxy;
}

function isJoined(a: Libp2pNode, b: Libp2pNode): boolean {
  return a.node.sees(b.node) && b.node.sees(a.node);
}

test("N-55 one connection serves a pair though both dial at the same time, again and again", async () => {
  // Without patience, so that they really meet.
  const limits = { redialMs: 1 };
  const [a, b] = [await started(1, { limits }), await started(2, { limits })];
  const [toA, toB] = [await proxyTo(a), await proxyTo(b)];
  let number = 0;
  for (let round = 0; round < 15; round++) {
    a.transport.admit([{ key: keyOf(2), addresses: [toB.address] }]);
    b.transport.admit([{ key: keyOf(1), addresses: [toA.address] }]);
    await until(() => isJoined(a, b));
    // Whichever connection loses is gone after a while, and the other one serves both ways.
    await until(() => {
      number += 1;
      a.transport.send(keyOf(2), "consensus", numbered(number, 10));
      b.transport.send(keyOf(1), "consensus", numbered(number, 10));
      return [a, b].every(({ node }) => node.received.length > 0) && isJoined(a, b);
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
  expect([...a.refusals, ...b.refusals].filter(({ code }) => code !== "UNKNOWN_KEY")).toEqual([]);
});

test("N-55 where both have greeted and neither was answered, the smaller key's connection counts", async () => {
  const [smaller, larger] = compareBytes(keyOf(1), keyOf(2)) < 0 ? [1, 2] : [2, 1];
  for (const [own, other] of [
    [smaller, larger],
    [larger, smaller],
  ] as const) {
    const node = await started(own);
    const peer = await Stranger.open(210 + own);
    closers.push(() => peer.close());
    let dialled: Connection | undefined;
    // It hears the greeting, and never answers.
    await peer.node.handle("/touchmark/channel/consensus/1", async (stream, from) => {
      await new RawStream(stream).frame();
      dialled = from;
    });
    node.transport.admit([{ key: keyOf(other), addresses: [peer.address] }]);
    await until(() => dialled !== undefined);
    const connection = await peer.dial(must(node.transport.addresses[0], "an address"));
    const hello = makeHello(signerOf(other), peer.id, connection.remotePeer.toString());
    const { answer, heard } = await peer.greet(connection, "consensus", hello);
    if (own === smaller) {
      expect(answer).toBe("DUPLICATE");
      expect(must(dialled, "a connection").status).toBe("open");
    } else {
      expect(answer).toBe("hello");
      await until(() => dialled?.status !== "open");
      const both = makeAnswer(signerOf(other), hello, heard);
      expect((await peer.greet(connection, "content", both)).answer).toBe("answer");
      await until(() => node.transport.peers.length === 1);
    }
    expect(node.refusals).toEqual([]);
  }
});

test("N-55 a connection gives way to a later hello of its session, and to any of another one", async () => {
  const node = await started(1);
  const peer = await Stranger.open(220);
  closers.push(() => peer.close());
  const at = must(node.transport.addresses[0], "an address");
  node.transport.admit([{ key: keyOf(2), addresses: [] }]);
  const join = async (session: bigint, number: number) => {
    const connection = await peer.dial(at);
    const hello = makeHello(signerOf(2), peer.id, connection.remotePeer.toString(), { session, number });
    const { answer, heard } = await peer.greet(connection, "consensus", hello);
    if (answer === "hello") await peer.greet(connection, "content", makeAnswer(signerOf(2), hello, heard));
    return { answer, connection };
  };
  const first = await join(5n, 7);
  expect(first.answer).toBe("hello");
  await until(() => node.transport.peers.length === 1);
  for (const number of [1, 6, 7]) expect((await join(5n, number)).answer).toBe("DUPLICATE");
  expect(first.connection.status).toBe("open");
  expect(node.node.events.length).toBe(1);
  const second = await join(5n, 8);
  expect(second.answer).toBe("hello");
  await until(() => first.connection.status !== "open" && node.node.events.length === 3);
  const third = await join(4n, 1);
  expect(third.answer).toBe("hello");
  await until(() => second.connection.status !== "open" && node.node.events.length === 5);
  expect(node.node.events.map((event) => event.split(" ")[0])).toEqual(["up", "down", "up", "down", "up"]);
  expect(third.connection.status).toBe("open");
});

test("N-55 a peer that has started anew is heard at once, though its old connection seems to live", async () => {
  const a = await started(1);
  const old = makeNode(2);
  await old.transport.start(old.node);
  const proxy = await proxyTo(old);
  a.transport.admit([{ key: keyOf(2), addresses: [proxy.address] }]);
  old.transport.admit([{ key: keyOf(1), addresses: [] }]);
  await until(() => isJoined(a, old));
  proxy.freeze();
  await old.transport.close();
  expect(a.transport.peers.length).toBe(1);
  const anew = await started(2);
  anew.transport.admit([{ key: keyOf(1), addresses: a.transport.addresses }]);
  await until(() => anew.node.sees(a.node));
  expect(a.node.events.map((event) => event.split(" ")[0])).toEqual(["up", "down", "up"]);
  anew.transport.send(keyOf(1), "consensus", Uint8Array.of(3));
  await until(() => a.node.received.length === 1);
});

test("N-55 a peer that has lost the connection joins again at once, though the other one hasn't noticed", async () => {
  const [a, b] = [await started(1), await started(2)];
  const proxy = await proxyTo(a);
  b.transport.admit([{ key: keyOf(1), addresses: [proxy.address] }]);
  a.transport.admit([{ key: keyOf(2), addresses: [] }]);
  await until(() => isJoined(a, b));
  proxy.dropNear();
  await until(() => b.node.events.length === 3);
  expect(b.node.events.map((event) => event.split(" ")[0])).toEqual(["up", "down", "up"]);
  await until(() => a.node.events.length === 3);
  a.transport.send(keyOf(2), "content", Uint8Array.of(1));
  await until(() => b.node.received.length === 1);
});

test("N-55 a peer that isn't there is dialled until it is, and addresses that are none do no harm", async () => {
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
  await until(() => isJoined(a, listening));
  await late.transport.close();
});

test("N-51 an address that names a node's id is believed only of that node, and so is a key", async () => {
  const [a, b] = [await started(1), await started(2)];
  const address = must(b.transport.addresses[0], "an address");
  const other = (await started(3)).transport.addresses[0]?.split("/").at(-1) ?? "";
  b.transport.admit([{ key: keyOf(1), addresses: [] }]);
  a.transport.admit([{ key: keyOf(2), addresses: [address.replace(/[^/]+$/, other)] }]);
  await pauseMs(150);
  expect(a.transport.peers).toEqual([]);
  // The key of 3 at the address of 2.
  a.transport.admit([{ key: keyOf(3), addresses: [address] }]);
  await until(() => a.refusals.length > 0);
  expect(a.refusals).toMatchObject([{ code: "UNKNOWN_KEY", by: "us" }]);
  expect(a.transport.peers).toEqual([]);
  a.transport.admit([{ key: keyOf(2), addresses: [address] }]);
  await until(() => isJoined(a, b));
});

test("N-51 the one that was refused hears why", async () => {
  const [a, b] = [await started(1, { chainId: "another" }), await started(2)];
  b.transport.admit([{ key: keyOf(1), addresses: [] }]);
  a.transport.admit([{ key: keyOf(2), addresses: b.transport.addresses }]);
  await until(() => a.refusals.length > 0 && b.refusals.length > 0);
  expect(a.refusals).toMatchObject([{ code: "WRONG_CHAIN", by: "them", key: keyOf(2) }]);
  expect(b.refusals).toMatchObject([{ code: "WRONG_CHAIN", by: "us" }]);
  await pauseMs(200);
  expect([a.refusals.length, b.refusals.length]).toEqual([1, 1]);
});

test("N-50 a frame on one channel doesn't wait for a long one on the other", async () => {
  const [a, b] = [await started(1), await started(2)];
  b.transport.admit([{ key: keyOf(1), addresses: [] }]);
  a.transport.admit([{ key: keyOf(2), addresses: b.transport.addresses }]);
  await until(() => isJoined(a, b));
  a.transport.send(keyOf(2), "content", new Uint8Array(4_000_000).fill(1));
  await turns(2);
  a.transport.send(keyOf(2), "consensus", Uint8Array.of(2));
  await until(() => b.node.received.length === 2);
  expect(b.node.received.map(({ channel }) => channel)).toEqual(["consensus", "content"]);
});

test("N-52 a frame that is alone costs one write, and none of its receiver's", async () => {
  const [a, b] = [await started(1), await started(2)];
  b.transport.admit([{ key: keyOf(1), addresses: [] }]);
  a.transport.admit([{ key: keyOf(2), addresses: b.transport.addresses }]);
  await until(() => isJoined(a, b));
  await pauseMs(100);
  const writes = vi.spyOn(Socket.prototype, "write");
  for (let i = 1; i <= 100; i++) {
    a.transport.send(keyOf(2), "consensus", numbered(i, 300));
    await until(() => b.node.received.length === i);
  }
  // Some room for what libp2p has to say for itself.
  expect(writes.mock.calls.length).toBeLessThan(120);
  writes.mockRestore();
});

test("N-55 nobody greets while a connection serves, though the dial began before it did", async () => {
  const [a, b] = [await started(1), await started(2)];
  const proxy = await proxyTo(b);
  proxy.hold();
  b.transport.admit([{ key: keyOf(1), addresses: [] }]);
  a.transport.admit([{ key: keyOf(2), addresses: [proxy.address] }]);
  await pauseMs(150);
  b.transport.admit([]);
  b.transport.admit([{ key: keyOf(1), addresses: a.transport.addresses }]);
  await until(() => isJoined(a, b));
  expect(proxy.release()).toBeGreaterThan(0);
  await pauseMs(200);
  expect([a.node.events.length, b.node.events.length]).toEqual([1, 1]);
  expect(isJoined(a, b)).toBe(true);
});

test("N-55 a port that is taken is named", async () => {
  const a = await started(1);
  const taken = `/ip4/127.0.0.1/tcp/${portOf(a.transport)}`;
  const b = makeNode(2, { listen: [taken] });
  await expect(b.transport.start(b.node)).rejects.toMatchObject({ code: "NETWORK_LISTEN", at: taken });
  await b.transport.close();
});

test("N-55 a closed transport leaves nothing behind that keeps its thread alive", async () => {
  const worker = new Worker(new URL("./closing-worker.ts", import.meta.url));
  const [code] = await once(worker, "exit");
  expect(code).toBe(0);
});
