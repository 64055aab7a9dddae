import { connect, type Socket } from "node:net";
import type { Connection } from "@libp2p/interface";
import { equalBytes, must, Prng } from "@touchmark/core";
import { afterEach, expect, test } from "vitest";
import { oneOfTheMost } from "../../src/p2p/refusals.ts";
import { type Libp2pNode, makeNode, portOf } from "./libp2p-nodes.ts";
import { keyOf, numbered, numberOf, pauseMs, signerOf, turns, until } from "./nodes.ts";
import { framed, makeAnswer, makeHello, RawStream, readGreeting, Stranger } from "./stranger.ts";

const closers: (() => Promise<void>)[] = [];

afterEach(async () => {
  await Promise.all(closers.splice(0).map((close) => close()));
});

/** Node 1, which admits the keys of 2 and 3; whoever has them must dial it. */
async function victim(options: Parameters<typeof makeNode>[1] = {}): Promise<Libp2pNode & { at: string }> {
  const made = makeNode(1, options);
  closers.push(() => made.transport.close());
  await made.transport.start(made.node);
  made.transport.admit([2, 3].map((n) => ({ key: keyOf(n), addresses: [] })));
  return { ...made, at: must(made.transport.addresses[0], "an address") };
}

async function stranger(n: number): Promise<Stranger> {
  const made = await Stranger.open(n);
  closers.push(() => made.close());
  return made;
}

test("N-51 a greeting that isn't good is refused with its code, and the connection ends", async () => {
  const { at, transport, refusals } = await victim();
  const evil = await stranger(200);
  const nodeId = at.split("/").at(-1) ?? "";
  const flipped = makeHello(signerOf(2), evil.id, nodeId);
  flipped[flipped.length - 1] = (flipped.at(-1) ?? 0) ^ 1;
  const cases: readonly (readonly [code: string, hello: Uint8Array])[] = [
    ["WRONG_CHAIN", makeHello(signerOf(2), evil.id, nodeId, { chainId: "another" })],
    ["WRONG_VERSION", makeHello(signerOf(2), evil.id, nodeId, { version: 2 })],
    ["UNKNOWN_KEY", makeHello(signerOf(9), evil.id, nodeId)],
    ["OWN_KEY", makeHello(signerOf(1), evil.id, nodeId)],
    ["BAD_SIGNATURE", flipped],
    ["BAD_SIGNATURE", makeHello(signerOf(2), nodeId, evil.id)],
    ["HELLO_MALFORMED", Uint8Array.of(1, 2, 3)],
  ];
  for (const [code, hello] of cases) {
    const connection = await evil.dial(at);
    expect((await evil.greet(connection, "consensus", hello)).answer).toBe(code);
    await until(() => connection.status !== "open");
  }
  expect(transport.peers).toEqual([]);
  const codes = new Set(cases.map(([code]) => code));
  // Each is said once, however often it happens.
  expect(refusals.map(({ code }) => code)).toEqual([...codes]);
  expect(refusals.every(({ by }) => by === "us")).toBe(true);
});

test("N-51 a hello that was said to one node is worth nothing to another, nor back at its sender", async () => {
  const a = makeNode(2);
  closers.push(() => a.transport.close());
  await a.transport.start(a.node);
  const { at, transport } = await victim();
  const evil = await stranger(201);
  let heard: Uint8Array | undefined;
  await evil.node.handle("/touchmark/channel/consensus/1", async (stream) => {
    heard = await new RawStream(stream).frame();
  });
  // Node 2 takes the stranger for validator 3, greets it, and so gives it a hello of its own.
  a.transport.admit([{ key: keyOf(3), addresses: [evil.address] }]);
  await until(() => heard !== undefined);
  const hello = must(heard, "a hello");
  expect(readGreeting(hello)).toMatchObject({ kind: "hello", hello: { key: keyOf(2) } });
  const toVictim = await evil.dial(at);
  expect((await evil.greet(toVictim, "consensus", hello)).answer).toBe("BAD_SIGNATURE");
  const back = await evil.dial(must(a.transport.addresses[0], "an address"));
  expect((await evil.greet(back, "consensus", hello)).answer).toBe("OWN_KEY");
  expect(transport.peers).toEqual([]);
});

test("N-51 a node's key and a hello that was said before don't make a validator: it must answer the other's hello", async () => {
  const { at, transport } = await victim();
  const thief = await stranger(209);
  const saidBefore = (session: bigint) =>
    makeHello(signerOf(2), thief.id, at.split("/").at(-1) ?? "", { session });
  const first = await thief.dial(at);
  const { heard } = await thief.greet(first, "consensus", saidBefore(1n));
  const stolen = makeAnswer(signerOf(2), saidBefore(2n), heard);
  const second = await thief.dial(at);
  expect((await thief.greet(second, "consensus", saidBefore(2n))).answer).toBe("hello");
  expect((await thief.greet(second, "content", stolen)).answer).toBe("BAD_SIGNATURE");
  await until(() => second.status !== "open");
  expect(transport.peers).toEqual([]);
});

test("N-51 whoever says nothing, or says it too slowly, is let go", async () => {
  const { at, refusals, transport } = await victim({ limits: { helloMs: 600 } });
  const evil = await stranger(202);
  const silent = await evil.dial(at);
  const slow = await evil.dial(at);
  const hello = framed(makeHello(signerOf(2), evil.id, silent.remotePeer.toString()));
  const stream = await slow.newStream(["/touchmark/channel/consensus/1"]);
  for (const byte of hello) {
    if (stream.status !== "open") break;
    stream.send(Uint8Array.of(byte));
    await pauseMs(5);
  }
  await until(() => silent.status !== "open" && slow.status !== "open");
  // Nor is a greeting on one channel enough.
  const half = await evil.dial(at);
  const greeted = makeHello(signerOf(2), evil.id, half.remotePeer.toString());
  expect((await evil.greet(half, "consensus", greeted)).answer).toBe("hello");
  await until(() => half.status !== "open");
  expect(refusals.map(({ code }) => code)).toEqual(["HELLO_LATE"]);
  expect(transport.peers).toEqual([]);
});

test("N-51 nobody greets twice on a connection, nor with other words on the second channel, nor on the wrong one first", async () => {
  const { at, transport } = await victim();
  const evil = await stranger(203);
  const nodeId = at.split("/").at(-1) ?? "";
  const say = (number: number) => makeHello(signerOf(2), evil.id, nodeId, { number });
  const twice = await evil.dial(at);
  expect((await evil.greet(twice, "consensus", say(1))).answer).toBe("hello");
  expect((await evil.greet(twice, "consensus", say(2))).answer).toBe("HELLO_MALFORMED");
  const other = await evil.dial(at);
  expect((await evil.greet(other, "consensus", say(3))).answer).toBe("hello");
  expect((await evil.greet(other, "content", say(4))).answer).toBe("HELLO_MALFORMED");
  const wrong = await evil.dial(at);
  expect((await evil.greet(wrong, "content", say(5))).answer).toBe("HELLO_MALFORMED");
  await until(() => [twice, other, wrong].every(({ status }) => status !== "open"));
  expect(transport.peers).toEqual([]);
});

test("N-51 whoever was dialled doesn't greet on that connection", async () => {
  const { node, transport, refusals } = await victim();
  const evil = await stranger(208);
  let dialled: Connection | undefined;
  let [heard, said]: Uint8Array[] = [];
  await evil.node.handle("/touchmark/channel/consensus/1", async (stream, from) => {
    const raw = new RawStream(stream);
    heard = await raw.frame();
    said = makeHello(signerOf(2), evil.id, from.remotePeer.toString());
    raw.send(framed(said));
  });
  await evil.node.handle("/touchmark/channel/content/1", async (stream, from) => {
    const raw = new RawStream(stream);
    await raw.frame();
    raw.send(framed(makeAnswer(signerOf(2), must(said, "what was said"), must(heard, "a hello"))));
    dialled = from;
  });
  transport.admit([{ key: keyOf(2), addresses: [evil.address] }]);
  await until(() => transport.peers.length === 1);
  const connection = must(dialled, "a connection");
  const more = makeHello(signerOf(2), evil.id, connection.remotePeer.toString(), { number: 2 });
  expect((await evil.greet(connection, "consensus", more)).answer).toBe("HELLO_MALFORMED");
  await until(() => connection.status !== "open" && node.events.length >= 2);
  expect(refusals).toMatchObject([{ code: "HELLO_MALFORMED", by: "us" }]);
});

test("N-53 a frame that is too long or empty ends the connection before it is kept, and half a frame is none", async () => {
  const { at, node, transport, refusals } = await victim();
  const evil = await stranger(204);
  const bad = [
    ["consensus", Uint8Array.of(255, 255, 255, 255), "FRAME_TOO_LONG"],
    ["content", framed(new Uint8Array()), "FRAME_EMPTY"],
  ] as const;
  for (const [channel, bytes, code] of bad) {
    const { connection, streams } = await evil.join(at, signerOf(2));
    await until(() => transport.peers.length === 1);
    const stream = must(streams[channel], "a stream");
    stream.send(framed(Uint8Array.of(5)));
    stream.send(bytes);
    await until(() => connection.status !== "open" && transport.peers.length === 0);
    expect(refusals.at(-1)).toMatchObject({ code, by: "us", key: keyOf(2) });
  }
  const { connection, streams } = await evil.join(at, signerOf(2));
  must(streams["content"], "a stream").send(framed(new Uint8Array(500)).subarray(0, 300));
  await pauseMs(30);
  await connection.close();
  await until(() => transport.peers.length === 0);
  expect(node.received.map(({ bytes }) => bytes)).toEqual([Uint8Array.of(5), Uint8Array.of(5)]);
  // Another peer is served all the while, and afterwards.
  const { streams: good } = await evil.join(at, signerOf(3));
  must(good["content"], "a stream").send(framed(Uint8Array.of(6)));
  await until(() => node.received.length === 3);
});

test("N-53 whoever sends on while it is paused is held by its window, and the node keeps no more than that", async () => {
  const { at, node, transport } = await victim({
    limits: {
      frameBytesMax: { consensus: 65_536, content: 65_536 },
      queueBytesMax: 65_536,
      windowBytesMax: 262_144,
    },
  });
  const evil = await stranger(205);
  const { connection, streams } = await evil.join(at, signerOf(2));
  await until(() => transport.peers.length === 1);
  transport.pause(keyOf(2), "content");
  const content = must(streams["content"], "a stream");
  for (let i = 0; i < 200; i++) content.send(framed(numbered(i, 50_000)));
  await pauseMs(100);
  expect(content.stream.writeBufferLength).toBeGreaterThan(200 * 50_000 - 3 * 262_144);
  expect(node.received).toEqual([]);
  expect(connection.status).toBe("open");
  transport.resume(keyOf(2), "content");
  await until(() => node.received.length === 200);
});

/** What libp2p keeps to itself: the parts of a connection, from the muxer down to the socket. */
function below(connection: Connection): {
  muxed: (bytes: Uint8Array) => void;
  raw: (bytes: Uint8Array) => void;
} {
  const parts: unknown = connection;
  const { muxer, maConn } = parts as {
    muxer: { maConn: { send(bytes: Uint8Array): void } };
    maConn: { socket: Socket };
  };
  return { muxed: (bytes) => muxer.maConn.send(bytes), raw: (bytes) => void maConn.socket.write(bytes) };
}

test("N-53 bytes that are nothing, on any level, end the connection that they came on and nothing else", async () => {
  const { at, node, transport } = await victim();
  const evil = await stranger(209);
  const prng = new Prng(209);
  const port = portOf(transport);
  for (let round = 0; round < 6; round++) {
    const garbage = prng.bytes(prng.between(20, 5_000));
    const socket = connect({ port, host: "127.0.0.1" }).on("error", () => {});
    socket.write(garbage);
    for (const level of ["muxed", "raw"] as const) {
      const { connection, streams } = await evil.join(at, signerOf(2));
      await until(() => transport.peers.length === 1);
      must(streams["content"], "a stream").send(framed(new Uint8Array(2_000)).subarray(0, 1_000));
      below(connection)[level](garbage);
      // Noise waits for as many bytes as a length says that is none.
      if (level === "raw") below(connection).raw(prng.bytes(70_000));
      await until(() => transport.peers.length === 0 && connection.status !== "open");
    }
    socket.destroy();
  }
  const { streams } = await evil.join(at, signerOf(3));
  must(streams["consensus"], "a stream").send(framed(Uint8Array.of(1)));
  await until(() => node.received.length === 1);
});

/** A frame of yamux whose header is nearly right. */
function drawMuxed(prng: Prng): Uint8Array {
  const frame = prng.chance(0.1) ? prng.bytes(40) : new Uint8Array(12 + prng.pick([0, 0, 5, 200]));
  const view = new DataView(frame.buffer);
  if (prng.chance(0.95)) view.setUint8(0, 0);
  view.setUint8(1, prng.below(5));
  view.setUint16(2, prng.below(16));
  view.setUint32(4, prng.pick([0, 1, 2, 3, 4, 5, 7, 999, 1_000]));
  view.setUint32(8, prng.pick([0, 1, frame.length - 12, frame.length - 12, 300_000, 0xffff_ffff]));
  return frame;
}

test("N-53 nothing that a peer or a stranger says to the muxer harms the others", async () => {
  const { at, node, transport } = await victim({ limits: { connectionsPerHostAndSecond: 10_000 } });
  const evil = await stranger(210);
  const good = await stranger(211);
  const { streams } = await good.join(at, signerOf(3));
  const prng = new Prng(210);
  const rounds = 60;
  for (let round = 1; round <= rounds; round++) {
    const connection = await evil.dial(at);
    const said = { number: round };
    const hello = makeHello(signerOf(2), evil.id, connection.remotePeer.toString(), said);
    let heard: Uint8Array = new Uint8Array();
    if (prng.chance(0.7)) ({ heard } = await evil.greet(connection, "consensus", hello));
    const answer = makeAnswer(signerOf(2), hello, heard);
    if (prng.chance(0.7)) await evil.greet(connection, "content", answer).catch(() => {});
    for (let i = prng.between(1, 12); i > 0 && connection.status === "open"; i--) {
      below(connection).muxed(drawMuxed(prng));
    }
    await turns(prng.below(4));
    await evil.end(connection);
    must(streams["consensus"], "a stream").send(framed(numbered(round, 10)));
  }
  const numbers = (): readonly number[] =>
    node.received.filter(({ from }) => equalBytes(from, keyOf(3))).map(({ bytes }) => numberOf(bytes));
  await until(() => numbers().length === rounds);
  expect(numbers()).toEqual(Array.from({ length: rounds }, (_, i) => i + 1));
  await until(() => transport.peers.length === 1);
});

test("N-54 requests of whoever hasn't greeted aren't read, and too many of a peer are told so", async () => {
  const { at, node, transport, refusals } = await victim({ limits: { requestsMax: 2, helloMs: 2_000 } });
  let asked = 0;
  let answerAll: () => void = () => {};
  const answered = new Promise<void>((resolve) => {
    answerAll = resolve;
  });
  node.answer = async (_from, _name, body) => {
    asked += 1;
    await answered;
    return body;
  };
  const evil = await stranger(206);
  const unknown = await evil.dial(at);
  const unread = new RawStream(await unknown.newStream(["/touchmark/echo/1"]));
  unread.send(framed(Uint8Array.of(0, 1)));
  expect(await unread.frame()).toBe(undefined);
  // By itself, and not because the time to greet was over.
  expect(refusals).toEqual([]);
  expect(asked).toBe(0);
  const { connection } = await evil.join(at, signerOf(2));
  await until(() => transport.peers.length === 1);
  const ask = async (): Promise<RawStream> => {
    const raw = new RawStream(await connection.newStream(["/touchmark/echo/1"]));
    raw.send(framed(Uint8Array.of(0, 8)));
    return raw;
  };
  const first = [await ask(), await ask()];
  await until(() => asked === 2);
  expect(await (await ask()).frame()).toEqual(Uint8Array.of(1));
  answerAll();
  for (const raw of first) expect(await raw.frame()).toEqual(Uint8Array.of(0, 8));
  await until(() => first.every((raw) => raw.stream.remoteWriteStatus === "closed"));
  const tooLong = new RawStream(await connection.newStream(["/touchmark/echo/1"]));
  tooLong.send(Uint8Array.of(127, 255, 255, 255));
  expect(await tooLong.frame()).toBe(undefined);
  expect(asked).toBe(2);
  expect(transport.peers.length).toBe(1);
});

test("N-53 who begins a frame and doesn't come to its end is let go, with what was kept of it", async () => {
  const { at, transport, refusals } = await victim({ limits: { frameMs: 300 } });
  const evil = await stranger(212);
  const { connection, streams } = await evil.join(at, signerOf(2));
  await until(() => transport.peers.length === 1);
  const stream = must(streams["consensus"], "a stream");
  // Whole frames are never late, however long it is until the next.
  stream.send(framed(Uint8Array.of(5)));
  await pauseMs(600);
  expect(transport.peers.length).toBe(1);
  stream.send(framed(new Uint8Array(100)).subarray(0, 50));
  await until(() => connection.status !== "open" && transport.peers.length === 0);
  expect(refusals).toMatchObject([{ code: "FRAME_LATE", by: "us", key: keyOf(2) }]);
});

test("N-53 where there are too many strangers, the newest of the host that has most gives way", () => {
  const hostOfOne = (it: string) => it.charAt(0);
  expect(oneOfTheMost(["a1", "a2", "b1", "a3", "c1"], hostOfOne)).toBe("a3");
  expect(oneOfTheMost(["b1", "a1", "a2"], hostOfOne)).toBe("a2");
  expect(oneOfTheMost(["a1"], hostOfOne)).toBe("a1");
});

test("N-56 whoever dials from a barred host isn't heard, and whoever is dialled there is", async () => {
  let isBarred = true;
  const { at, transport, node } = await victim({ isBarred: () => isBarred });
  const evil = await stranger(212);
  await expect(evil.dial(at)).rejects.toThrow();
  const good = makeNode(3);
  closers.push(() => good.transport.close());
  await good.transport.start(good.node);
  good.transport.admit([{ key: keyOf(1), addresses: [] }]);
  transport.admit([{ key: keyOf(3), addresses: good.transport.addresses }]);
  await until(() => node.sees(good.node));
  isBarred = false;
  expect((await evil.dial(at)).status).toBe("open");
});

test("N-56, N-65 a banned validator doesn't come back as a follower, and a banned follower is let go", async () => {
  const banned = new Set<string>();
  const isBanned = (key: Uint8Array) => banned.has(key.join());
  const { at, transport } = await victim({ followersMax: 2, isBanned });
  const evil = await stranger(213);
  const { connection } = await evil.join(at, signerOf(9));
  await until(() => transport.peers.length === 1);
  for (const n of [2, 9]) banned.add(keyOf(n).join());
  transport.admit([{ key: keyOf(3), addresses: [] }]);
  await until(() => transport.peers.length === 0 && connection.status !== "open");
  for (const n of [2, 9]) {
    const again = await evil.dial(at);
    const hello = makeHello(signerOf(n), evil.id, again.remotePeer.toString(), { number: 5 });
    expect((await evil.greet(again, "consensus", hello)).answer).toBe("UNKNOWN_KEY");
  }
});

test("N-53 a flood of connections leaves room for validators, and passes", async () => {
  const limits = { helloMs: 2_000, strangersMax: 6, connectionsMax: 50, connectionsPerHostAndSecond: 1_000 };
  const { at, node, refusals, transport } = await victim({ limits });
  const evil = await stranger(207);
  const port = portOf(transport);
  // One after the other: libp2p joins dials of one address.
  for (let i = 0; i < 12; i++) await evil.dial(at).catch(() => {});
  const sockets = Array.from({ length: 60 }, () =>
    connect({ port, host: "127.0.0.1" }).on("error", () => {}),
  );
  // A validator that this node dials comes through while the flood lasts.
  const good = makeNode(3);
  closers.push(() => good.transport.close());
  await good.transport.start(good.node);
  good.transport.admit([{ key: keyOf(1), addresses: [] }]);
  transport.admit([{ key: keyOf(3), addresses: good.transport.addresses }]);
  await until(() => node.sees(good.node) && good.node.sees(node));
  expect(refusals.map(({ code }) => code)).toContain("TOO_MANY_STRANGERS");
  await until(() => evil.node.getConnections().length === 0);
  await until(() => sockets.every(({ destroyed, readyState }) => destroyed || readyState !== "open"));
  good.transport.send(keyOf(1), "consensus", Uint8Array.of(4));
  await until(() => node.received.length === 1);
  expect(transport.peers.length).toBe(1);
});
