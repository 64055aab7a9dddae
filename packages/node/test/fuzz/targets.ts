import {
  Committee,
  chunk,
  isValidatorKey,
  type Message,
  MessageVerifier,
  message as messageSchema,
} from "@touchmark/consensus";
import {
  assert,
  compareBytes,
  decode,
  Epoch,
  encode,
  equalBytes,
  fromBech32m,
  isRejection,
  must,
  p256SignatureFromDer,
  p256SignatureToDer,
  packList,
  type Schema,
  secretKeyFromSeed,
  toBech32m,
  unpackList,
  utf8ToBytes,
} from "@touchmark/core";
import { nativeHasher, nativeSigner, nativeVerifier } from "@touchmark/core/native";
import {
  decodeTransaction,
  envelopeSchema,
  headOfTransactions,
  registry,
  senderOf,
  snapshotChunk,
} from "@touchmark/state";
import { ClientAddresses } from "../../src/api/client-address.ts";
import { Problem } from "../../src/api/problems.ts";
import { valuesOf } from "../../src/api/route.ts";
import { Router } from "../../src/api/router.ts";
import { ROUTES } from "../../src/api/routes/all.ts";
import { readTracking } from "../../src/clock/chrony.ts";
import { isSendersFault } from "../../src/consensus/blame.ts";
import { isHeavy } from "../../src/consensus/heavy.ts";
import { addressRecords } from "../../src/membership/address-book.ts";
import { laneNumber } from "../../src/membership/signing-check.ts";
import { bundle, contentAsk } from "../../src/mempool/formats.ts";
import { submitAnswers } from "../../src/mempool/forwarder.ts";
import { FrameReader, joinFrames } from "../../src/p2p/frames.ts";
import { HelloBook } from "../../src/p2p/hello.ts";
import { readSignedText } from "../../src/signer/signed-text.ts";
import { stateAnswer, stateAsk } from "../../src/sync/state-wire.ts";
import { textsOf } from "../signer/texts.ts";
import { drawEncoded } from "./draw.ts";
import { JSON_TARGETS } from "./json-targets.ts";
import type { Target } from "./target.ts";

const CHAIN_ID = "fuzz-0011223344556677";
const signerOf = (seed: number) => nativeSigner(secretKeyFromSeed("ed25519", new Uint8Array(32).fill(seed)));
const KEYS = [1, 2, 3, 4]
  .map((seed) => signerOf(seed).publicKey)
  .filter(isValidatorKey)
  .sort(compareBytes);
const latin1 = (bytes: Uint8Array) => Buffer.from(bytes).toString("latin1");

/** W-1: whatever is taken has one form only. */
function takes<T>(schema: Schema<T>, bytes: Uint8Array): T | undefined {
  const value = decode(schema, bytes);
  if (isRejection(value)) return undefined;
  assert(equalBytes(encode(schema, value), bytes), "W-1: what is taken is written the same way");
  return value;
}

function codec<T>(name: string, schema: Schema<T>): Target {
  return {
    name,
    sample: (prng) => drawEncoded(prng, schema),
    take: (bytes) => takes(schema, bytes) !== undefined,
  };
}

const committee = new Committee(Epoch.of(0), KEYS);
const verifier = new MessageVerifier(
  { chainId: CHAIN_ID, hasher: nativeHasher },
  (epoch) => (epoch <= 1 ? committee : undefined),
  nativeVerifier,
);

/** M-2: what a peer says, as far as it gets without a good signature. */
const messages: Target = {
  name: "message",
  sample: (prng) => drawEncoded(prng, messageSchema),
  take(bytes) {
    const said: Message | undefined = takes(messageSchema, bytes);
    if (said === undefined) return false;
    isHeavy(said);
    const verified = verifier.verify(said);
    if (isRejection(verified)) isSendersFault(said, verified.code, Epoch.of(0));
    return true;
  },
};

const nodeId = "12D3KooWfuzz";
const bookOf = (seed: number) =>
  new HelloBook({
    chainId: CHAIN_ID,
    hasher: nativeHasher,
    verifier: nativeVerifier,
    signer: signerOf(seed),
    nodeId,
    session: 7n,
  });
const [speaker, listener] = [bookOf(1), bookOf(2)];

const greetings: Target = {
  name: "greeting",
  sample: (prng) =>
    prng.chance(0.5) ? speaker.toBytes(nodeId) : speaker.answerTo(prng.bytes(9), prng.bytes(9)),
  take(bytes) {
    const key = must(KEYS[0], "a key");
    const wrong = listener.judgeAnswer(bytes, { key, heard: bytes, said: bytes });
    assert(wrong !== undefined, "N-51: nobody has signed this answer");
    return !isRejection(listener.judge(bytes, nodeId, () => true));
  },
};

const FRAME_MAX = 200;
const frames: Target = {
  name: "frames",
  sample: (prng) =>
    joinFrames(Array.from({ length: prng.between(1, 5) }, () => prng.bytes(prng.between(1, FRAME_MAX)))),
  take(bytes, prng) {
    const reader = new FrameReader();
    let taken = 0;
    for (let at = 0; at < bytes.length; ) {
      const end = at + prng.between(1, 90);
      reader.push(bytes.slice(at, end));
      at = end;
      for (;;) {
        const frame = reader.take(FRAME_MAX);
        if (frame === undefined) break;
        if (isRejection(frame)) return false;
        assert(frame.length >= 1 && frame.length <= FRAME_MAX, "N-50: a frame has as many bytes as it may");
        taken += frame.length;
      }
      assert(reader.held <= FRAME_MAX + 4, "N-53: no more is kept than a frame");
    }
    return taken > 0;
  },
};

const envelope = envelopeSchema(registry);
const head = headOfTransactions(CHAIN_ID);
const transactions: Target = {
  name: "transaction",
  sample(prng) {
    const drawn = decode(envelope, drawEncoded(prng, envelope));
    return isRejection(drawn) ? prng.bytes(9) : encode(envelope, { ...drawn, chainId: CHAIN_ID });
  },
  take(bytes) {
    senderOf(head, bytes);
    return !isRejection(decodeTransaction(envelope, nativeHasher, bytes));
  },
};

const texts = textsOf(CHAIN_ID);
const signed: Target = {
  name: "signed-text",
  sample: (prng) =>
    prng.pick([
      () => texts.vote("prepare", prng.below(9), 1 + prng.below(9), 1),
      () => texts.batch(1 + prng.below(9), 1n),
      () => texts.final(1 + prng.below(9), 1),
      () => texts.viewChange(prng.below(9)),
      () => texts.newView(prng.below(9), 1),
      () => texts.complaint(1),
    ])(),
  take: (bytes) => readSignedText(bytes) !== undefined,
};

const packed: Target = {
  name: "packed-list",
  sample: (prng) => packList(Array.from({ length: prng.below(6) }, () => prng.bytes(prng.below(50)))),
  take(bytes) {
    const items = unpackList(bytes);
    if (items === undefined) return false;
    assert(equalBytes(packList(items), bytes), "a list has one form");
    return true;
  },
};

const router = new Router(ROUTES);
const targets: Target = {
  name: "request-target",
  sample(prng) {
    const path = prng
      .pick(ROUTES)
      .path.replaceAll(/\{\w+\}/g, () => prng.pick(["7", "0a".repeat(32), "%41b7"]));
    return utf8ToBytes(
      path + prng.pick(["", `?limit=${prng.below(99)}`, `?limit=9&after=${prng.below(9)}.0`]),
    );
  },
  take(bytes) {
    try {
      const { route, path, query } = router.find("GET", latin1(bytes));
      valuesOf(route.parameters, path);
      valuesOf(route.query, query);
      return true;
    } catch (error) {
      if (error instanceof Problem) return false;
      throw error;
    }
  },
};

const addresses = new ClientAddresses(["10.0.0.1", "10.0.0.2"]);
const forwarded: Target = {
  name: "forwarded-for",
  sample: (prng) =>
    utf8ToBytes(prng.pick(["192.0.2.7, 10.0.0.2", "2001:db8::1", "::ffff:1.2.3.4", "fe80::1%eth0,10.0.0.1"])),
  take: (bytes) => addresses.of("10.0.0.1", latin1(bytes)).source !== "10.0.0.1",
};

const der: Target = {
  name: "der-signature",
  sample: (prng) => p256SignatureToDer(prng.bytes(64)),
  take: (bytes) => p256SignatureFromDer(bytes) !== undefined,
};

const ids: Target = {
  name: "bech32m",
  sample: (prng) => utf8ToBytes(toBech32m("acct", prng.bytes(20))),
  take: (bytes) => !isRejection(fromBech32m(latin1(bytes))),
};

const chrony: Target = {
  name: "chrony",
  sample: () => utf8ToBytes("A29FC87B,1.2.3.4,4,1.5,-0.1,0.1,0.1,-1.3,0.1,0.5,0.1,0.1,64.5,Normal\n"),
  take: (bytes) => readTracking(latin1(bytes)) !== undefined,
};

/** N-104: every decoder of bytes that somebody else has made. */
export const TARGETS: readonly Target[] = [
  messages,
  greetings,
  frames,
  transactions,
  codec("bundle", bundle),
  codec("content-ask", contentAsk),
  codec("state-ask", stateAsk),
  codec("state-answer", stateAnswer),
  codec("snapshot-chunk", snapshotChunk),
  codec("snapshot-piece", chunk),
  codec("addresses", addressRecords),
  codec("lane-answer", laneNumber),
  codec("submit-answer", submitAnswers),
  signed,
  packed,
  targets,
  forwarded,
  ...JSON_TARGETS,
  der,
  ids,
  chrony,
];
