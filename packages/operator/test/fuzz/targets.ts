import { Problem, shareResponse } from "@touchmark/api";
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
import { parseTracking } from "@touchmark/node/clock/clock-monitor";
import { isCostlyToVerify, isSendersFault } from "@touchmark/node/consensus/loop";
import { historyRequest } from "@touchmark/node/execution/history-protocol";
import { gossipedBlock } from "@touchmark/node/gossip/block-gossip";
import { gossipedTransactions } from "@touchmark/node/gossip/transaction-gossip";
import { addressRecords } from "@touchmark/node/membership/address-book";
import { directoryRecords, directoryRequest } from "@touchmark/node/membership/peer-directory";
import { laneNumber } from "@touchmark/node/membership/signing-check";
import { confirmRequest, confirmResponse } from "@touchmark/node/membership/witnesses";
import { submitResponse } from "@touchmark/node/mempool/forwarder";
import { bodiesRequest, bundle } from "@touchmark/node/mempool/ports";
import { FrameReader } from "@touchmark/node/p2p/frames";
import { HandshakeSigner } from "@touchmark/node/p2p/handshake";
import { parseSigningPayload } from "@touchmark/node/signer/signing-state";
import { snapshotRequest, snapshotResponse } from "@touchmark/node/sync/snapshot-protocol";
import { hostNameOf, OwnHosts } from "@touchmark/services/api/http/hosts";
import { parseParameters } from "@touchmark/services/api/router";
import { loadRoutes } from "@touchmark/services/api/routes/table";
import { shareRequest } from "@touchmark/services/custody/share-relay";
import { fileRequest } from "@touchmark/services/files/file-protocol";
import {
  decodeTransaction,
  envelopeSchema,
  registry,
  senderOf,
  snapshotChunk,
  transactionPrefix,
} from "@touchmark/state";
import { randomEncoding } from "../../../../test/support/fuzz/inputs.ts";
import type { Target } from "../../../../test/support/fuzz/target.ts";
import { signingPayloads } from "../../../node/test/signer/payloads.ts";
import { JSON_TARGETS } from "./json-targets.ts";

const ROUTES = await loadRoutes();
const CHAIN_ID = "fuzz-0011223344556677";
const signerOf = (seed: number) => nativeSigner(secretKeyFromSeed("ed25519", new Uint8Array(32).fill(seed)));
const KEYS = [1, 2, 3, 4]
  .map((seed) => signerOf(seed).publicKey)
  .filter(isValidatorKey)
  .sort(compareBytes);
const latin1 = (bytes: Uint8Array) => Buffer.from(bytes).toString("latin1");

/** W-1: Decodes the bytes and asserts that they are canonical. */
function decodeCanonical<T>(schema: Schema<T>, bytes: Uint8Array): T | undefined {
  const value = decode(schema, bytes);
  if (isRejection(value)) return undefined;
  assert(equalBytes(encode(schema, value), bytes), "W-1: accepted bytes must re-encode identically");
  return value;
}

function codec<T>(name: string, schema: Schema<T>): Target {
  return {
    name,
    sample: (prng) => randomEncoding(prng, schema),
    accepts: (bytes) => decodeCanonical(schema, bytes) !== undefined,
  };
}

const committee = new Committee(Epoch.of(0), KEYS);
const verifier = new MessageVerifier(
  { chainId: CHAIN_ID, hasher: nativeHasher },
  (epoch) => (epoch <= 1 ? committee : undefined),
  nativeVerifier,
);

/** M-2: Peer messages, up to signature verification. */
const messages: Target = {
  name: "message",
  sample: (prng) => randomEncoding(prng, messageSchema),
  accepts(bytes) {
    const message: Message | undefined = decodeCanonical(messageSchema, bytes);
    if (message === undefined) return false;
    isCostlyToVerify(message);
    const verified = verifier.verify(message);
    if (isRejection(verified)) isSendersFault(message, verified.code, Epoch.of(0));
    return true;
  },
};

const nodeId = "12D3KooWfuzz";
const handshakeOf = (seed: number) =>
  new HandshakeSigner({
    chainId: CHAIN_ID,
    hasher: nativeHasher,
    verifier: nativeVerifier,
    signer: signerOf(seed),
    nodeId,
    session: 7n,
    versions: { min: 1, max: 1 },
  });
const [initiator, responder] = [handshakeOf(1), handshakeOf(2)];

const handshakes: Target = {
  name: "handshake",
  sample: (prng) =>
    prng.chance(0.5) ? initiator.createHello(nodeId) : initiator.createProof(prng.bytes(9), prng.bytes(9)),
  accepts(bytes) {
    const key = must(KEYS[0], "a key");
    const rejection = responder.verifyProof(bytes, { key, remoteHello: bytes, localHello: bytes });
    assert(rejection !== undefined, "N-51: an unsigned handshake response must be rejected");
    return !isRejection(responder.verifyHello(bytes, nodeId, () => true));
  },
};

const FRAME_MAX = 200;
const frames: Target = {
  name: "frames",
  sample: (prng) =>
    packList(Array.from({ length: prng.between(1, 5) }, () => prng.bytes(prng.between(1, FRAME_MAX)))),
  accepts(bytes, prng) {
    const reader = new FrameReader();
    let acceptedBytes = 0;
    for (let at = 0; at < bytes.length;) {
      const end = at + prng.between(1, 90);
      reader.push(bytes.slice(at, end));
      at = end;
      for (;;) {
        const frame = reader.take(FRAME_MAX);
        if (frame === undefined) break;
        if (isRejection(frame)) return false;
        assert(frame.length >= 1 && frame.length <= FRAME_MAX, "N-50: frame length must be within bounds");
        acceptedBytes += frame.length;
      }
      assert(reader.bufferedBytes <= FRAME_MAX + 4, "N-53: the reader must buffer at most one frame");
    }
    return acceptedBytes > 0;
  },
};

const envelope = envelopeSchema(registry);
const head = transactionPrefix(CHAIN_ID);
const transactions: Target = {
  name: "transaction",
  sample(prng) {
    const generated = decode(envelope, randomEncoding(prng, envelope));
    return isRejection(generated) ? prng.bytes(9) : encode(envelope, { ...generated, chainId: CHAIN_ID });
  },
  accepts(bytes) {
    senderOf(head, bytes);
    return !isRejection(decodeTransaction(envelope, nativeHasher, bytes));
  },
};

const payloads = signingPayloads(CHAIN_ID);
const signed: Target = {
  name: "signing-payload",
  sample: (prng) =>
    prng.pick([
      () => payloads.vote("prepare", prng.below(9), 1 + prng.below(9), 1),
      () => payloads.batch(1 + prng.below(9), 1n),
      () => payloads.final(1 + prng.below(9), 1),
      () => payloads.viewChange(prng.below(9)),
      () => payloads.newView(prng.below(9), 1),
      () => payloads.complaint(1),
    ])(),
  accepts: (bytes) => parseSigningPayload(bytes) !== undefined,
};

const packed: Target = {
  name: "packed-list",
  sample: (prng) => packList(Array.from({ length: prng.below(6) }, () => prng.bytes(prng.below(50)))),
  accepts(bytes) {
    const items = unpackList(bytes);
    if (items === undefined) return false;
    assert(equalBytes(packList(items), bytes), "an accepted list must re-encode identically");
    return true;
  },
};

const PARAMETER_SETS = ROUTES.flatMap(({ parameters, query }) => [parameters, query]);
const targets: Target = {
  name: "request-parameters",
  sample(prng) {
    const names = Object.keys(prng.pick(PARAMETER_SETS));
    const values = ["7", "0a".repeat(32), "7.0", "EUR"];
    return utf8ToBytes(names.map((name) => `${name}=${prng.pick(values)}`).join("&"));
  },
  accepts(bytes) {
    const texts = new Map(new URLSearchParams(latin1(bytes)));
    return PARAMETER_SETS.some((parameters) => {
      try {
        parseParameters(parameters, texts);
        return true;
      } catch (error) {
        if (error instanceof Problem) return false;
        throw error;
      }
    });
  },
};

const ownHosts = new OwnHosts(["api.example.com"]);
const hosts: Target = {
  name: "host-header",
  sample: (prng) => utf8ToBytes(prng.pick(["api.example.com", "localhost:7702", "[::1]:7702", "127.0.0.1"])),
  accepts: (bytes) => ownHosts.includes(hostNameOf(latin1(bytes)), "127.0.0.1"),
};

const der: Target = {
  name: "der-signature",
  sample: (prng) => p256SignatureToDer(prng.bytes(64)),
  accepts: (bytes) => p256SignatureFromDer(bytes) !== undefined,
};

const ids: Target = {
  name: "bech32m",
  sample: (prng) => utf8ToBytes(toBech32m("acct", prng.bytes(20))),
  accepts: (bytes) => !isRejection(fromBech32m(latin1(bytes))),
};

const chrony: Target = {
  name: "chrony",
  sample: () => utf8ToBytes("A29FC87B,1.2.3.4,4,1.5,-0.1,0.1,0.1,-1.3,0.1,0.5,0.1,0.1,64.5,Normal\n"),
  accepts: (bytes) => parseTracking(latin1(bytes)) !== undefined,
};

/** N-104: Every decoder of untrusted bytes. */
export const NODE_TARGETS: readonly Target[] = [
  messages,
  handshakes,
  frames,
  transactions,
  codec("bundle", bundle),
  codec("bodies-request", bodiesRequest),
  codec("history-request", historyRequest),
  codec("snapshot-request", snapshotRequest),
  codec("snapshot-response", snapshotResponse),
  codec("snapshot-chunk", snapshotChunk),
  codec("consensus-chunk", chunk),
  codec("addresses", addressRecords),
  codec("directory-request", directoryRequest),
  codec("directory-records", directoryRecords),
  codec("gossiped-block", gossipedBlock),
  codec("gossiped-transactions", gossipedTransactions),
  codec("lane-response", laneNumber),
  codec("confirm-request", confirmRequest),
  codec("confirm-response", confirmResponse),
  codec("file-request", fileRequest),
  codec("submit-response", submitResponse),
  codec("share-request", shareRequest),
  codec("share-response", shareResponse),
  signed,
  packed,
  targets,
  hosts,
  ...JSON_TARGETS,
  der,
  ids,
  chrony,
];
