import { proofResponse, threadResponse } from "@touchmark/api";
import { Api, type Fetch } from "@touchmark/client";
import { LightClient, type LightCrypto, readThread, type TrustPoint } from "@touchmark/client/light";
import { finalDigest } from "@touchmark/consensus";
import {
  assert,
  bytesToHex,
  Epoch,
  encode,
  type Id,
  must,
  type Prng,
  portableHasher,
  portableVerifier,
  type SignedItem,
  toDigest,
  toId,
  toJson,
} from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import { median } from "@touchmark/report";
import { storeKey, TreeCommitment, unitDetails, ZERO_SECRET } from "@touchmark/state";
import {
  CHAIN,
  certify,
  headEntry,
  keysOf,
  noted,
  threadOf,
  validatorsOf,
} from "../../test/support/signed-chain.ts";
import type { Bench, Context, FigureKind, Measured } from "../figure.ts";
import { drawAccounts, unitOf } from "./ledger.ts";

/**
 * The work a browser does to verify a digital thread, without the network: it parses 100 events, and checks
 * the unit's Merkle proof and a certificate signed by three of four validators. The baseline is verifying
 * those three signatures.
 */
const EVENTS = 100;
const VALIDATORS = validatorsOf(1, 2, 3, 4);
/** Unrelated state entries per input, so that the proof has a realistic length. */
const OTHER_ENTRIES = 16;
const READS = 20;

/** A unit with a proven digital thread. */
interface Fixture {
  readonly unit: Id<"unit">;
  readonly trusted: TrustPoint;
  /** Returns the node's canned responses. */
  readonly fetch: Fetch;
  readonly signatures: readonly SignedItem[];
}

function drawFixture(prng: Prng, inputs: number): Fixture {
  const maker = must(drawAccounts(prng, 1)[0], "a maker");
  const unit = toId("unit", prng.bytes(20));
  const events = Array.from({ length: EVENTS }, (_, at) => noted(unit, at + 1));
  const entry = {
    key: storeKey(unitDetails, unit),
    value: encode(unitDetails.value, { ...unitOf(maker), parts: [], ...threadOf(events) }),
  };
  const others = Array.from({ length: OTHER_ENTRIES * inputs }, () => {
    return { key: prng.bytes(entry.key.length), value: prng.bytes(32) };
  });
  const commitment = new TreeCommitment({ hasher: nativeHasher, secret: ZERO_SECRET });
  const head = headEntry(EVENTS);
  const stateRoot = toDigest(commitment.update([entry, head, ...others]));
  const finality = certify({ epoch: 0, height: EVENTS, by: VALIDATORS, stateRoot });
  const message = finalDigest(CHAIN, finality);
  const thread = JSON.stringify(toJson(threadResponse, { unit, items: events, next: undefined }));
  const [proven, provenHead] = [entry, head].map((it) => {
    const proof = commitment.prove(it.key, it.value);
    return JSON.stringify(
      toJson(proofResponse, { height: finality.height, stateRoot, ...it, proof, finality }),
    );
  });
  const headPath = `/${bytesToHex(head.key)}`;
  const bodyOf = (url: string) =>
    url.includes("/thread?") ? thread : url.endsWith(headPath) ? provenHead : proven;
  const headers = { "content-type": "application/json" };
  return {
    unit,
    trusted: { chainId: CHAIN.chainId, epoch: Epoch.of(0), validators: keysOf(VALIDATORS) },
    fetch: (url) => Promise.resolve(new Response(bodyOf(url), { headers })),
    signatures: finality.signers.map(({ validator, signature }) => {
      const { key: publicKey } = must(VALIDATORS[validator], "a validator");
      return { algorithm: "ed25519", publicKey, message, signature };
    }),
  };
}

async function timeOf(work: () => unknown): Promise<number> {
  const startedAt = performance.now();
  await work();
  return performance.now() - startedAt;
}

async function measure({ prng, plan, inputs, isTiny }: Context, crypto: LightCrypto): Promise<Measured> {
  const { unit, trusted, fetch, signatures } = drawFixture(prng, inputs);
  const api = new Api({ url: "http://127.0.0.1:7702", fetch });
  const read = async () => {
    const { items } = await readThread(api, new LightClient(api, trusted, crypto), unit);
    assert(items.length === EVENTS, "the whole digital thread is verified");
  };
  const verify = () =>
    assert(
      signatures.every((it) => crypto.verifier.verify(it)),
      "three valid signatures",
    );
  const [ours, baseline]: [number[], number[]] = [[], []];
  const reads = isTiny ? 1 : READS * plan.runs;
  // Alternate the two. The first half is warm-up.
  for (let i = -reads; i < reads; i++) {
    const [elapsedMs, baselineMs] = [await timeOf(read), await timeOf(verify)];
    if (i < 0) continue;
    ours.push(elapsedMs);
    baseline.push(baselineMs);
  }
  return { value: median(ours), baseline: median(baseline) };
}

function lightBench(name: string, crypto: LightCrypto, max: number): Bench {
  const kind: FigureKind = {
    bench: `micro.light.thread-${EVENTS}-${name}`,
    unit: "ms",
    baselineLabel: "the certificate's three signatures",
    target: { of: "value", max },
  };
  return { kinds: [kind], run: async (context) => [await measure(context, crypto)] };
}

export const lightBenches: readonly Bench[] = [
  lightBench("portable", { hasher: portableHasher, verifier: portableVerifier }, 15),
  lightBench("native", { hasher: nativeHasher, verifier: nativeVerifier }, 5),
];
