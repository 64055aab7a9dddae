import { must, Prng } from "@touchmark/core";
import { afterEach, expect, test } from "vitest";
import { DEFAULT_LIMITS, type StreamName, type TransportLimits } from "../../src/index.ts";
import {
  nodeAt,
  numbered,
  numberOf,
  type OpenNetwork,
  pauseMs,
  type TestNetwork,
  type TestNode,
  turns,
  until,
} from "./nodes.ts";

const KIB = 1_024;
const SMALL: Partial<TransportLimits> = {
  frameBytesMax: { consensus: 64 * KIB, content: 64 * KIB },
  queueBytesMax: 256 * KIB,
  windowBytesMax: 256 * KIB,
};

function isAscending(numbers: readonly number[]): boolean {
  return numbers.every((number, i) => i === 0 || must(numbers[i - 1], "a number") < number);
}

/** The tests that every `Transport` must pass. */
export function transportSuite(open: OpenNetwork): void {
  let network: TestNetwork | undefined;

  afterEach(async () => {
    await network?.close();
    network = undefined;
  });

  async function pair(limits?: Partial<TransportLimits>): Promise<readonly [TestNode, TestNode]> {
    network = await open(2, limits);
    return [nodeAt(network, 0), nodeAt(network, 1)];
  }

  test("N-50 each stream delivers frames of any size complete, once and in order, in both directions", async () => {
    const [a, b] = await pair();
    const prng = new Prng(50);
    const sent: Record<StreamName, Uint8Array[]> = { consensus: [], content: [] };
    for (let i = 0; i < 400; i++) {
      const length = prng.chance(0.05) ? prng.between(1, 700_000) : prng.between(1, 2_000);
      const bytes = new Uint8Array(length).fill(prng.below(256));
      const streamName = prng.chance(0.5) ? "consensus" : "content";
      sent[streamName].push(bytes);
      expect(a.transport.send(b.key, streamName, bytes)).toBe(true);
      expect(b.transport.send(a.key, streamName, bytes)).toBe(true);
      if (prng.chance(0.2)) await turns(1);
    }
    await until(() => a.received.length === 400 && b.received.length === 400);
    for (const node of [a, b]) {
      for (const streamName of ["consensus", "content"] as const) {
        expect(node.on(streamName).map(({ length }) => length)).toEqual(
          sent[streamName].map(({ length }) => length),
        );
        expect(Buffer.compare(Buffer.concat(node.on(streamName)), Buffer.concat(sent[streamName]))).toBe(0);
      }
    }
  });

  test("N-50 a frame of the maximum size is delivered", async () => {
    const [a, b] = await pair();
    const longest = new Uint8Array(DEFAULT_LIMITS.frameBytesMax.consensus).fill(7);
    longest[longest.length - 1] = 9;
    expect(a.transport.send(b.key, "consensus", longest)).toBe(true);
    await until(() => b.received.length === 1);
    const [arrived] = b.on("consensus");
    expect(Buffer.compare(must(arrived, "the frame"), longest)).toBe(0);
  });

  test("N-50 each received frame has its own buffer", async () => {
    const [a, b] = await pair();
    const sent = [numbered(1, 40), numbered(2, 300), numbered(3, 100_000)];
    for (const bytes of sent) a.transport.send(b.key, "content", bytes);
    await until(() => b.received.length === 3);
    for (const [i, { bytes }] of b.received.entries()) {
      expect(bytes.buffer.byteLength).toBe(sent[i]?.length);
      expect(structuredClone(bytes, { transfer: [bytes.buffer as ArrayBuffer] })).toEqual(sent[i]);
    }
    expect(sent.map(({ length }) => length)).toEqual([40, 300, 100_000]);
  });

  test("N-51 a peer that is not admitted can neither send nor receive", async () => {
    network = await open(3);
    const [a, b, c] = [nodeAt(network, 0), nodeAt(network, 1), nodeAt(network, 2)];
    const others = (node: TestNode) => [{ key: node.key, addresses: [] }];
    a.transport.admit(others(b));
    await until(() => !c.sees(a) && !a.sees(c));
    expect(a.transport.send(c.key, "consensus", Uint8Array.of(1))).toBe(false);
    expect(c.transport.send(a.key, "consensus", Uint8Array.of(1))).toBe(false);
    await expect(c.transport.request(a.key, "echo", Uint8Array.of(1), 1_000)).rejects.toMatchObject({
      code: "PEER_UNAVAILABLE",
    });
    expect(a.sees(b)).toBe(true);
    expect(b.sees(c)).toBe(true);
    network.admitAll();
    await until(() => c.sees(a) && a.sees(c));
    expect(c.transport.send(a.key, "consensus", Uint8Array.of(2))).toBe(true);
    await until(() => a.received.length === 1);
    expect(a.received).toMatchObject([{ from: c.key, bytes: Uint8Array.of(2) }]);
  });

  test("N-55 both sides notice a broken link and reconnect, without reordering or duplicating frames", async () => {
    const [a, b] = await pair();
    const rounds = 3;
    let number = 0;
    for (let round = 0; round < rounds; round++) {
      for (let i = 0; i < 50; i++) a.transport.send(b.key, "consensus", numbered(number++, 1_000));
      if (round > 0) await turns(2);
      network?.cut(0, 1);
      await until(() => !a.sees(b) && !b.sees(a));
      expect(a.transport.send(b.key, "consensus", numbered(number, 10))).toBe(false);
      network?.heal(0, 1);
      await until(() => a.sees(b) && b.sees(a));
    }
    a.transport.send(b.key, "consensus", numbered(number, 10));
    await until(() => b.received.some(({ bytes }) => numberOf(bytes) === number));
    expect(isAscending(b.received.map(({ bytes }) => numberOf(bytes)))).toBe(true);
    for (const [node, other] of [
      [a, b],
      [b, a],
    ] as const) {
      const name = Buffer.from(other.key).toString("hex").slice(0, 4);
      const wanted = Array.from({ length: rounds }, () => [`up ${name}`, `down ${name}`]).flat();
      expect(node.events).toEqual([...wanted, `up ${name}`]);
    }
  });

  test("N-52 a full send queue drops the oldest content frames and rejects new consensus frames", async () => {
    const [a, b] = await pair(SMALL);
    b.transport.pause(a.key, "consensus");
    b.transport.pause(a.key, "content");
    for (let i = 0; i < 300; i++) {
      expect(a.transport.send(b.key, "content", numbered(i, 16 * KIB))).toBe(true);
      await turns(1);
    }
    let votes = 0;
    while (a.transport.send(b.key, "consensus", numbered(votes, 16 * KIB))) {
      votes += 1;
      await turns(1);
      expect(must(a.transport.peers[0], "a peer").queuedBytes).toBeLessThanOrEqual(260 * KIB);
    }
    expect(votes).toBeGreaterThan(16);
    expect(votes).toBeLessThan(60);
    expect(a.transport.send(b.key, "content", numbered(300, 16 * KIB))).toBe(false);
    expect(b.received).toEqual([]);
    b.transport.resume(a.key, "consensus");
    b.transport.resume(a.key, "content");
    await until(() => b.on("consensus").length === votes);
    expect(b.on("consensus").map(numberOf)).toEqual(Array.from({ length: votes }, (_, i) => i));
    expect(a.transport.send(b.key, "content", numbered(301, 10))).toBe(true);
    await until(() => b.on("content").map(numberOf).includes(301));
    const content = b.on("content").map(numberOf);
    expect(isAscending(content)).toBe(true);
    // Only the frames that were in transit before the pause took effect arrive.
    expect(content.slice(0, -1)).toEqual(Array.from({ length: content.length - 1 }, (_, i) => i));
    expect(must(a.transport.peers[0], "a peer").framesDropped).toBe(300 - (content.length - 1));
  });

  test("N-52 the queue of a disconnected peer is discarded", async () => {
    const [a, b] = await pair(SMALL);
    b.transport.pause(a.key, "consensus");
    let count = 0;
    while (a.transport.send(b.key, "consensus", numbered(count, 16 * KIB))) {
      count += 1;
      await turns(1);
    }
    network?.cut(0, 1);
    await until(() => !a.sees(b) && !b.sees(a));
    b.transport.resume(a.key, "consensus");
    const before = b.received.length;
    network?.heal(0, 1);
    await until(() => a.sees(b) && b.sees(a));
    expect(a.transport.send(b.key, "consensus", numbered(1_000, 10))).toBe(true);
    await until(() => b.received.length > before);
    expect(b.received.slice(before).map(({ bytes }) => numberOf(bytes))).toEqual([1_000]);
  });

  test("N-51 no frame is delivered after a peer is removed", async () => {
    const [a, b] = await pair();
    b.onFrame = () => b.transport.admit([]);
    for (let i = 0; i < 10; i++) a.transport.send(b.key, "consensus", numbered(i, 100));
    await until(() => b.events.length === 2 && !a.sees(b));
    expect(b.received.map(({ bytes }) => numberOf(bytes))).toEqual([0]);
    expect(b.transport.peers).toEqual([]);
  });

  test("N-52 new content frames displace the oldest queued ones", async () => {
    const [a, b] = await pair(SMALL);
    b.transport.pause(a.key, "content");
    for (let i = 0; i < 200; i++) {
      a.transport.send(b.key, "content", numbered(i, 16 * KIB));
      await turns(1);
    }
    b.transport.resume(a.key, "content");
    await until(() => b.on("content").map(numberOf).includes(199));
    const content = b.on("content").map(numberOf);
    expect(isAscending(content)).toBe(true);
    expect(content.slice(-15)).toEqual(Array.from({ length: 15 }, (_, i) => 185 + i));
    const dropped = must(a.transport.peers[0], "a peer").framesDropped;
    expect(dropped).toBe(200 - content.length);
    expect(dropped).toBeGreaterThan(100);
  });

  test("N-53 pausing a stream takes effect at once, loses nothing, and does not affect the other stream", async () => {
    const [a, b] = await pair();
    b.onFrame = ({ streamName, bytes }) => {
      if (streamName === "content" && numberOf(bytes) % 10 === 0) b.transport.pause(a.key, "content");
    };
    for (let i = 1; i <= 35; i++) a.transport.send(b.key, "content", numbered(i, 5_000));
    for (let resumed = 1; resumed <= 4; resumed++) {
      await until(() => b.on("content").length === Math.min(10 * resumed, 35));
      a.transport.send(b.key, "consensus", numbered(resumed, 100));
      await until(() => b.on("consensus").length === resumed);
      expect(b.on("content").length).toBe(Math.min(10 * resumed, 35));
      b.transport.resume(a.key, "content");
    }
    expect(b.on("content").map(numberOf)).toEqual(Array.from({ length: 35 }, (_, i) => i + 1));
  });

  test("N-53 a pause survives a reconnection", async () => {
    const [a, b] = await pair();
    b.transport.pause(a.key, "content");
    network?.cut(0, 1);
    await until(() => !a.sees(b) && !b.sees(a));
    network?.heal(0, 1);
    await until(() => a.sees(b) && b.sees(a));
    a.transport.send(b.key, "content", Uint8Array.of(1));
    a.transport.send(b.key, "consensus", Uint8Array.of(2));
    await until(() => b.received.length > 0);
    await pauseMs(20);
    expect(b.received.map(({ streamName }) => streamName)).toEqual(["consensus"]);
    b.transport.resume(a.key, "content");
    await until(() => b.received.length === 2);
  });

  test("N-54 requests get responses, including empty and large ones", async () => {
    const [a, b] = await pair();
    b.respond = (from, name, body) => {
      expect([from, name]).toEqual([a.key, "echo"]);
      return Promise.resolve(body.length === 0 ? new Uint8Array(3_000_000).fill(1) : body);
    };
    const request = (body: Uint8Array) => a.transport.request(b.key, "echo", body, 5_000);
    expect(await request(Uint8Array.of(1, 2))).toEqual(Uint8Array.of(1, 2));
    expect((await request(new Uint8Array())).length).toBe(3_000_000);
    const responses = await Promise.all(Array.from({ length: 16 }, (_, i) => request(numbered(i, 50))));
    expect(responses.map(numberOf)).toEqual(Array.from({ length: 16 }, (_, i) => i));
    b.respond = () => Promise.resolve(new Uint8Array());
    expect(await request(Uint8Array.of(1))).toEqual(new Uint8Array());
  });

  test("N-54 a failed request reports the reason", async () => {
    const [a, b] = await pair({ requestsMax: 3 });
    const never = new Promise<Uint8Array>(() => {});
    b.respond = () => Promise.reject(new Error("no"));
    const request = (name: string, body: Uint8Array, ms = 5_000) =>
      a.transport.request(b.key, name, body, ms);
    await expect(request("echo", Uint8Array.of(1))).rejects.toMatchObject({ code: "REQUEST_FAILED" });
    await expect(request("unknown", Uint8Array.of(1))).rejects.toMatchObject({ code: "REQUEST_FAILED" });
    const tooLong = new Uint8Array(DEFAULT_LIMITS.requestBytesMax + 1);
    await expect(request("echo", tooLong)).rejects.toMatchObject({ code: "REQUEST_FAILED" });
    b.respond = () => Promise.resolve(new Uint8Array(DEFAULT_LIMITS.responseBytesMax + 1));
    await expect(request("echo", Uint8Array.of(1))).rejects.toMatchObject({ code: "REQUEST_FAILED" });
    let pending = 0;
    b.respond = () => {
      pending += 1;
      return never;
    };
    // On a busy host, a request can time out before it is sent. The round trip lets a late one arrive.
    for (let ms = 50; pending === 0; ms *= 4) {
      await expect(request("echo", Uint8Array.of(1), ms)).rejects.toMatchObject({
        code: "REQUEST_TIMED_OUT",
      });
      await expect(request("unknown", Uint8Array.of(1))).rejects.toMatchObject({ code: "REQUEST_FAILED" });
    }
    const waiting = [1, 2].map((n) => request("echo", Uint8Array.of(n)));
    const failures = Promise.allSettled(waiting);
    // The peer is still handling the timed-out request, so it is at its limit.
    await until(() => pending === 3);
    await expect(request("echo", Uint8Array.of(9))).rejects.toMatchObject({ code: "REQUEST_BUSY" });
    network?.cut(0, 1);
    for (const failure of await failures) {
      expect(failure).toMatchObject({ status: "rejected", reason: { code: "REQUEST_FAILED" } });
    }
    await until(() => !a.sees(b));
    await expect(request("echo", Uint8Array.of(1))).rejects.toMatchObject({ code: "PEER_UNAVAILABLE" });
  });

  test("N-55 after close, nothing is sent, no handler is called, and peers see the disconnect", async () => {
    const [a, b] = await pair();
    for (let i = 0; i < 20; i++) b.transport.send(a.key, "content", numbered(i, 50_000));
    await turns(1);
    const closing = a.transport.close();
    const [received, events] = [a.received.length, a.events.length];
    await closing;
    await until(() => b.events.at(-1)?.startsWith("down") === true);
    expect(b.sees(a)).toBe(false);
    expect(b.transport.send(a.key, "consensus", Uint8Array.of(1))).toBe(false);
    expect(a.transport.send(b.key, "consensus", Uint8Array.of(1))).toBe(false);
    expect(a.transport.peers).toEqual([]);
    expect([a.received.length, a.events.length]).toEqual([received, events]);
  });

  test("N-50 the peer status counts traffic in each direction", async () => {
    const [a, b] = await pair();
    for (let i = 0; i < 5; i++) a.transport.send(b.key, "consensus", numbered(i, 100));
    await until(() => b.received.length === 5);
    const [there, here] = [must(a.transport.peers[0], "a peer"), must(b.transport.peers[0], "a peer")];
    expect(there).toMatchObject({ key: b.key, framesOut: 5, framesIn: 0, queuedBytes: 0, framesDropped: 0 });
    expect(here).toMatchObject({ key: a.key, framesIn: 5, framesOut: 0 });
    expect(here.bytesIn).toBeGreaterThanOrEqual(500);
    expect(there.bytesOut).toBeGreaterThanOrEqual(500);
    expect(new Set([there.direction, here.direction])).toEqual(new Set(["inbound", "outbound"]));
  });
}
