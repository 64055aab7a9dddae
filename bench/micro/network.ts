import { noise } from "@chainsafe/libp2p-noise";
import { yamux } from "@chainsafe/libp2p-yamux";
import { tcp } from "@libp2p/tcp";
import { multiaddr } from "@multiformats/multiaddr";
import { isValidatorKey, type PeerKey } from "@touchmark/consensus";
import { assert, must, type Prng, secretKeyFromSeed } from "@touchmark/core";
import { nativeHasher, nativeSigner, nativeVerifier } from "@touchmark/core/native";
import { Libp2pTransport, type TransportHandlers } from "@touchmark/node";
import { median } from "@touchmark/report";
import { createLibp2p } from "libp2p";
import { type Bench, SKIPPED } from "../figure.ts";
import type { Plan } from "../harness.ts";

/**
 * The cost of frames between two transports on loopback, with both ends in one thread.
 *
 * The baseline is a plain libp2p stream (TCP, Noise, yamux) with default settings and one message per frame.
 */
const FRAME_BYTES = 300;
const FRAMES_PER_TURN = 100;
/** About the size of a bundle of transactions. */
export const LARGE_FRAME_BYTES = 16_384;
const LARGE_FRAMES_PER_TURN = 4;
const LISTEN = "/ip4/127.0.0.1/tcp/0";
const NS_PER_MS = 1_000_000;

/** `send` resolves when all frames have arrived or, with `isEchoed`, have been echoed back. */
interface Link {
  send(frames: number, isEchoed: boolean): Promise<void>;
  close(): Promise<void>;
}

/** Resolves a promise when the expected amount has arrived. */
class Arrivals {
  private missing = 0;
  private done: () => void = () => {};

  expect(amount: number): Promise<void> {
    this.missing = amount;
    return new Promise((resolve) => {
      this.done = resolve;
    });
  }

  add(amount: number): void {
    this.missing -= amount;
    if (this.missing <= 0) this.done();
  }
}

async function plainLink(frame: Uint8Array): Promise<Link> {
  const make = (listen: readonly string[]) =>
    createLibp2p({
      addresses: { listen: [...listen] },
      transports: [tcp()],
      connectionEncrypters: [noise()],
      streamMuxers: [yamux()],
    });
  const [client, server] = [await make([]), await make([LISTEN])];
  const arrivals = new Arrivals();
  await server.handle("/sink", (stream) => {
    stream.addEventListener("message", ({ data }) => arrivals.add(data.byteLength));
  });
  await server.handle("/echo", (stream) => {
    stream.addEventListener("message", ({ data }) => {
      stream.send(data);
    });
  });
  const connection = await client.dial(multiaddr(String(must(server.getMultiaddrs()[0], "an address"))));
  const [sink, echo] = [await connection.newStream("/sink"), await connection.newStream("/echo")];
  echo.addEventListener("message", ({ data }) => arrivals.add(data.byteLength));
  return {
    send(frames, isEchoed) {
      const arrived = arrivals.expect(frames * frame.length);
      for (let i = 0; i < frames; i++) (isEchoed ? echo : sink).send(frame);
      return arrived;
    },
    async close() {
      await client.stop();
      await server.stop();
    },
  };
}

function makeTransport(prng: Prng): { readonly transport: Libp2pTransport; readonly key: PeerKey } {
  const signer = nativeSigner(secretKeyFromSeed("ed25519", prng.bytes(32)));
  const key = signer.publicKey;
  assert(isValidatorKey(key), "a validator's key");
  const transport = new Libp2pTransport({
    nodeSeed: prng.bytes(32),
    listen: [LISTEN],
    chainId: "bench",
    hasher: nativeHasher,
    verifier: nativeVerifier,
    signer,
    requests: [],
    onRejection: ({ code }) => {
      throw new Error(code);
    },
  });
  return { transport, key };
}

async function transportLink(prng: Prng, frame: Uint8Array): Promise<Link> {
  const [client, server] = [makeTransport(prng), makeTransport(prng)];
  const arrivals = new Arrivals();
  const handlers: TransportHandlers = {
    frame: (_from, _streamName, bytes) => arrivals.add(bytes.length),
    request: () => Promise.reject(new Error("no request is expected")),
    peerUp: () => arrivals.add(1),
    peerDown: () => {},
  };
  const echoes: TransportHandlers = {
    ...handlers,
    frame: (_from, streamName, bytes) => {
      if (streamName === "content") arrivals.add(bytes.length);
      else server.transport.send(client.key, streamName, bytes);
    },
  };
  await client.transport.start(handlers);
  await server.transport.start(echoes);
  const joined = arrivals.expect(2);
  server.transport.admit([{ key: client.key, addresses: [] }]);
  client.transport.admit([{ key: server.key, addresses: server.transport.addresses }]);
  await joined;
  return {
    send(frames, isEchoed) {
      const arrived = arrivals.expect(frames * frame.length);
      const streamName = isEchoed ? "consensus" : "content";
      for (let i = 0; i < frames; i++) client.transport.send(server.key, streamName, frame);
      return arrived;
    },
    async close() {
      await client.transport.close();
      await server.transport.close();
    },
  };
}

async function timed(work: () => Promise<void>): Promise<number> {
  const startedAt = performance.now();
  await work();
  return performance.now() - startedAt;
}

/** Alternates the two links. Returns nanoseconds per frame. */
async function measure(plan: Plan, ours: Link, baseline: Link, frames: number, isEchoed: boolean) {
  const runs: { readonly ours: number; readonly baseline: number }[] = [];
  for (let run = 0; run <= plan.runs; run++) {
    const elapsed = { ours: 0, baseline: 0 };
    let turns = 0;
    while (elapsed.ours < plan.runMs) {
      elapsed.ours += await timed(() => ours.send(frames, isEchoed));
      elapsed.baseline += await timed(() => baseline.send(frames, isEchoed));
      turns += 1;
    }
    const toNs = NS_PER_MS / (turns * frames);
    runs.push({ ours: elapsed.ours * toNs, baseline: elapsed.baseline * toNs });
  }
  // The first run is warm-up.
  const counted = runs.slice(1);
  return { value: median(counted.map((it) => it.ours)), baseline: median(counted.map((it) => it.baseline)) };
}

async function withLinks<T>(prng: Prng, bytes: number, use: (ours: Link, baseline: Link) => Promise<T>) {
  const frame = prng.bytes(bytes);
  const [ours, baseline] = [await transportLink(prng, frame), await plainLink(frame)];
  try {
    return await use(ours, baseline);
  } finally {
    await ours.close();
    await baseline.close();
  }
}

const ROUND_TRIP = "micro.network.round-trip";
const FRAME_IN_A_TURN = `micro.network.frame-of-${FRAMES_PER_TURN}-in-a-turn`;
const BASELINE_LABEL = "a plain libp2p stream";

export const networkBenches: readonly Bench[] = [
  {
    kinds: [
      { bench: ROUND_TRIP, unit: "ns", baselineLabel: BASELINE_LABEL },
      {
        bench: FRAME_IN_A_TURN,
        unit: "ns",
        baselineLabel: BASELINE_LABEL,
      },
    ],
    run: ({ prng, plan, isWanted }) =>
      withLinks(prng, FRAME_BYTES, async (ours, baseline) => [
        isWanted(ROUND_TRIP) ? await measure(plan, ours, baseline, 1, true) : SKIPPED,
        isWanted(FRAME_IN_A_TURN) ? await measure(plan, ours, baseline, FRAMES_PER_TURN, false) : SKIPPED,
      ]),
  },
  {
    kinds: [{ bench: "micro.network.large-frame", unit: "ns", baselineLabel: BASELINE_LABEL }],
    run: ({ prng, plan }) =>
      withLinks(prng, LARGE_FRAME_BYTES, async (ours, baseline) => [
        await measure(plan, ours, baseline, LARGE_FRAMES_PER_TURN, false),
      ]),
  },
];
