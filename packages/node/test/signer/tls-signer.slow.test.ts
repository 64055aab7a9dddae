import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { connect, createServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ConnectionOptions, connect as connectTls, TLSSocket } from "node:tls";
import { bytesToHex, concatBytes, domainPrefix, Epoch, secretKeyFromSeed, u32ToBytes } from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";
import { writeKeyFile } from "@touchmark/light/native";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { FrameReader } from "../../src/p2p/frames.ts";
import { peerKeyOf, secureContextOf } from "../../src/signer/pinned-tls.ts";
import { RemoteSigner } from "../../src/signer/remote-signer.ts";
import { ensureConnectionKey } from "../../src/signer/signer-endpoint.ts";
import {
  frameOf,
  IDLE_TIMEOUT_MS,
  numberFrame,
  REQUEST,
  RESPONSE,
  readFrames,
} from "../../src/signer/signer-protocol.ts";
import { runSigner } from "../../src/signer/signer-server.ts";
import {
  HANDSHAKE_TIMEOUT_MS,
  HANDSHAKES_MAX,
  HANDSHAKES_PER_SECOND_WHILE_SERVING,
} from "../../src/signer/tls-listener.ts";
import { Log } from "../../src/telemetry/log.ts";
import { signingPayloads } from "./payloads.ts";

const CHAIN = "signer-0011223344556677";
const HOST = "127.0.0.1";
const payloads = signingPayloads(CHAIN);
const keyOf = (byte: number) => secretKeyFromSeed("ed25519", new Uint8Array(32).fill(byte));
const [VALIDATOR, NODE, STANDBY, ATTACKER] = [keyOf(1), keyOf(2), keyOf(3), keyOf(4)];
const publicOf = (key: typeof NODE) => bytesToHex(nativeSigner(key).publicKey);

let [home, output, port] = ["", "", 0];
let stopSigner = (): Promise<void> => Promise.resolve();
const sockets: Socket[] = [];
const servers: Server[] = [];

/** The timers are fake, so this polls with the event loop. */
async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setImmediate(resolve));
}

const untilLogged = (text: string, count = 1) => until(() => output.split(text).length > count);

function track<T extends Socket>(socket: T): T {
  sockets.push(socket);
  return socket.on("error", () => socket.destroy());
}

async function listen(onConnection: (socket: Socket) => void): Promise<number> {
  const server = createServer((it) => onConnection(track(it))).listen(0, HOST);
  servers.push(server);
  await once(server, "listening");
  const address = server.address();
  return typeof address === "object" && address !== null ? address.port : 0;
}

beforeEach(async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  // Tests run in worker threads, which cannot set the umask.
  vi.spyOn(process, "umask").mockReturnValue(0);
  [home, output] = [mkdtempSync(join(tmpdir(), "touchmark-")), ""];
  await writeKeyFile(join(home, "validator_key.json"), VALIDATOR, undefined);
  port = await listen(() => undefined);
  await new Promise((resolve) => servers.pop()?.close(resolve));
  const write = (line: string) => {
    output += line;
  };
  const running: Promise<void> = runSigner({
    home,
    isNew: true,
    chainId: CHAIN,
    socket: undefined,
    tcp: { host: HOST, port, allowed: [NODE, STANDBY].map(publicOf) },
    log: new Log({ level: "info", format: "json", write, now: Date.now }),
    passphrase: () => Promise.resolve(""),
    onSignal: (stop) => {
      stopSigner = () => {
        stop();
        return running;
      };
    },
  });
  await Promise.race([running, untilLogged('"signing"')]);
});

afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy();
  for (const server of servers.splice(0)) server.close();
  await stopSigner();
  vi.useRealTimers();
  vi.restoreAllMocks();
  rmSync(home, { recursive: true, force: true });
});

/** A node that sends whatever the test says. */
class Client {
  readonly socket: TLSSocket;
  private readonly reader = new FrameReader();

  constructor(key: typeof NODE | undefined, options: ConnectionOptions = {}) {
    const identity = key === undefined ? {} : { secureContext: secureContextOf(key) };
    this.socket = track(connectTls({ host: HOST, port, rejectUnauthorized: false, ...identity, ...options }));
    this.socket.on("data", (bytes: Uint8Array) => this.reader.push(bytes));
  }

  static async accepted(key = NODE, options: ConnectionOptions = {}): Promise<Client> {
    const client = new Client(key, options);
    expect(await client.next()).toBe("key");
    return client;
  }

  /** The next response's kind, its reason if it has one, or "closed". */
  async next(): Promise<string> {
    for (;;) {
      const frame = this.reader.take(1_024);
      if (frame instanceof Uint8Array) {
        if (frame[0] === RESPONSE.refused || frame[0] === RESPONSE.rejected)
          return Buffer.from(frame.slice(1)).toString();
        return Object.entries(RESPONSE).find(([, kind]) => kind === frame[0])?.[0] ?? "unknown";
      }
      if (this.socket.destroyed) return "closed";
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  send(frame: Uint8Array): Promise<string> {
    this.socket.write(frame);
    return this.next();
  }

  sign(payload: Uint8Array): Promise<string> {
    return this.send(frameOf(REQUEST.sign, payload));
  }
}

test("N-574 a client with an unknown key, without a certificate or with TLS 1.2 gets no signature", async () => {
  for (const key of [ATTACKER, undefined]) {
    const client = new Client(key);
    expect([await client.sign(payloads.batch(1, 1n)), await client.next()]).toEqual([
      "UNKNOWN_KEY",
      "closed",
    ]);
  }
  expect(await new Client(undefined, { maxVersion: "TLSv1.2" }).next()).toBe("closed");
  expect(output).not.toContain("node connected");
  const node = await Client.accepted();
  expect(peerKeyOf(node.socket)).toBe(await ensureConnectionKey(home));
  expect(await node.sign(payloads.batch(1, 2n))).toBe("signed");
});

test("N-574 a node rejects an impostor, and accepts the signer whose key it has", async () => {
  const secureContext = secureContextOf(ATTACKER);
  const impostor = await listen((connection) => {
    const socket = track(new TLSSocket(connection, { isServer: true, secureContext }));
    socket.write(frameOf(RESPONSE.key, concatBytes(Uint8Array.of(1, 1), nativeSigner(VALIDATOR).publicKey)));
  });
  const tls = { host: HOST, signerKey: await ensureConnectionKey(home), ownKey: NODE };
  expect(await RemoteSigner.connect({ at: "impostor", tls: { ...tls, port: impostor } })).toBe(
    "WRONG_SIGNER",
  );
  const signer = await RemoteSigner.open({ at: "signer", tls: { ...tls, port } });
  await signer.close();
  expect(bytesToHex(signer.publicKey)).toBe(publicOf(VALIDATOR));
});

test("N-1042 a node selects the highest common version, and otherwise names the side to upgrade", async () => {
  const [secureContext, { publicKey }] = [secureContextOf(ATTACKER), nativeSigner(VALIDATOR)];
  const received: number[][] = [];
  const open = async (min: number, max: number) => {
    const later = await listen((connection) => {
      const socket = track(new TLSSocket(connection, { isServer: true, secureContext }));
      readFrames(socket, (frame) => received.push([...frame]));
      socket.write(frameOf(RESPONSE.key, concatBytes(Uint8Array.of(min, max), publicKey, Uint8Array.of(9))));
    });
    const tls = { host: HOST, port: later, signerKey: publicOf(ATTACKER), ownKey: NODE };
    return await RemoteSigner.connect({ at: "signer", tls });
  };
  const signer = await open(1, 3);
  if (typeof signer === "string") throw new Error(signer);
  await expect.poll(() => received).toContainEqual([REQUEST.version, 1]);
  await signer.close();
  expect(signer.publicKey).toEqual(publicKey);
  expect(await open(2, 3)).toMatch(/versions 2 to 3 .* this node needs an upgrade/);
});

test("N-574 a recorded connection reveals no payload, and cannot be replayed or resumed", async () => {
  const recorded: Uint8Array[] = [];
  const proxy = await listen((from) => {
    from.on("data", (bytes: Uint8Array) => recorded.push(bytes));
    from.pipe(track(connect(port, HOST))).pipe(from);
  });
  const node = await Client.accepted(NODE, { port: proxy });
  expect(await node.sign(payloads.batch(1, 1n))).toBe("signed");
  const session = node.socket.getSession();
  node.socket.end();
  await untilLogged("node disconnected");
  expect(Buffer.concat(recorded).includes(CHAIN)).toBe(false);
  const replay = track(connect(port, HOST)).resume();
  replay.end(Buffer.concat(recorded));
  await until(() => replay.destroyed);
  expect(await new Client(undefined, { session }).next()).toBe("UNKNOWN_KEY");
  expect(output.split("node connected")).toHaveLength(2);
});

test("N-102 a second allowed node waits for the first, and cannot contradict what the first has sent", async () => {
  const first = await Client.accepted();
  expect(await first.sign(payloads.vote("commit", 0, 1, 1))).toBe("signed");
  for (const key of [STANDBY, NODE]) expect(await new Client(key).sign(payloads.batch(1, 1n))).toBe("BUSY");
  expect(await first.send(numberFrame(REQUEST.persist, 1))).toBe("persisted");
  first.socket.destroy();
  await untilLogged("node disconnected");
  const second = await Client.accepted(STANDBY);
  expect(await second.sign(payloads.vote("commit", 0, 1, 2))).toBe("DOUBLE_SIGN commit 1 1 0");
});

test("N-102 after a disconnection within a request, only one of two conflicting payloads is persisted", async () => {
  const first = await Client.accepted();
  expect(await first.sign(payloads.batch(1, 1n))).toBe("signed");
  first.socket.end(numberFrame(REQUEST.persist, 1).slice(0, -1));
  await untilLogged("node disconnected");
  const second = await Client.accepted(STANDBY);
  expect(await second.sign(payloads.batch(1, 2n))).toBe("signed");
  // This node disconnects without waiting for the response.
  second.socket.end(numberFrame(REQUEST.persist, 1));
  await untilLogged("node disconnected", 2);
  expect(await (await Client.accepted()).sign(payloads.batch(1, 1n))).toBe("DOUBLE_SIGN batch 1");
});

test("N-576 pings keep a connection open, and a half-open one is closed so that the node can return", async () => {
  const first = await Client.accepted();
  for (let i = 0; i < 3; i++) {
    vi.advanceTimersByTime(IDLE_TIMEOUT_MS - 1);
    expect(await first.send(frameOf(REQUEST.ping))).toBe("pong");
  }
  vi.advanceTimersByTime(IDLE_TIMEOUT_MS);
  await untilLogged("node disconnected");
  await Client.accepted();
});

test("N-575 silent clients are limited in number and time, and do not lock the node out", async () => {
  const silent = Array.from({ length: 2 * HANDSHAKES_MAX }, () => track(connect(port, HOST)).resume());
  await until(() => silent.filter((it) => it.destroyed).length === HANDSHAKES_MAX);
  const node = await Client.accepted();
  vi.advanceTimersByTime(HANDSHAKE_TIMEOUT_MS);
  await until(() => silent.every((it) => it.destroyed));
  expect(await node.sign(payloads.batch(1, 1n))).toBe("signed");
});

test.runIf(process.platform === "linux")(
  "N-575 a flood does not displace a slow handshake from another address",
  async () => {
    const slow = track(connect({ port, host: HOST, localAddress: "127.0.0.2" }));
    await once(slow, "connect");
    const flood = Array.from({ length: 2 * HANDSHAKES_MAX }, () => track(connect(port, HOST)).resume());
    await until(() => flood.filter((it) => it.destroyed).length >= HANDSHAKES_MAX);
    await Client.accepted(NODE, { socket: slow });
  },
);

test("N-575 while a node is served, a flood gets few handshakes and one log line per second", async () => {
  const node = await Client.accepted();
  vi.advanceTimersByTime(1_000);
  const flood = await Promise.all(Array.from({ length: 30 }, () => new Client(ATTACKER).next()));
  expect(flood.filter((it) => it !== "closed")).toHaveLength(HANDSHAKES_PER_SECOND_WHILE_SERVING);
  expect(output.split("unknown key")).toHaveLength(2);
  expect(await node.sign(payloads.batch(1, 1n))).toBe("signed");
});

test.each([
  ["an oversized frame", u32ToBytes(0x7fff_ffff)],
  ["an empty frame", u32ToBytes(0)],
  ["an unknown request", frameOf(99, new Uint8Array(32))],
  ["a version that it did not offer", frameOf(REQUEST.version, Uint8Array.of(2))],
  ["a short persist request", frameOf(REQUEST.persist)],
])("N-102 %s closes the connection, and later requests are not served", async (_, frame) => {
  const later = concatBytes(frameOf(REQUEST.sign, payloads.batch(1, 1n)), numberFrame(REQUEST.persist, 1));
  expect(await (await Client.accepted()).send(concatBytes(frame, later))).toBe("closed");
  await untilLogged("node disconnected");
  expect(await (await Client.accepted()).sign(payloads.batch(1, 2n))).toBe("signed");
});

test("N-577 even the first request cannot be for another chain, a digest or a type that nodes do not sign", async () => {
  const node = await Client.accepted();
  const tagged = (type: string, chainId = CHAIN) =>
    concatBytes(domainPrefix({ type, chainId, epoch: Epoch.of(0) }), new Uint8Array(32));
  const other = "other-0011223344556677";
  expect(await node.sign(signingPayloads(other).batch(1, 1n))).toBe("WRONG_CHAIN batch 1");
  expect(await node.sign(tagged("transaction", other))).toBe("WRONG_CHAIN");
  const types = [
    "possession-validator",
    "possession-participant",
    "channel-join",
    "recovery-precommit",
    "commit",
  ];
  for (const payload of [
    new Uint8Array(32),
    tagged("hello", `${CHAIN}\nfloor`),
    ...types.map((it) => tagged(it)),
  ])
    expect(await node.sign(payload)).toBe("UNKNOWN_PAYLOAD");
  expect(await node.sign(tagged("hello"))).toBe("signed");
});
