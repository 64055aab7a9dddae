import { isValidatorKey, type PeerKey, validatorKey } from "@touchmark/consensus";
import {
  assert,
  binary,
  concatBytes,
  type Digest,
  decode,
  domainDigest,
  Epoch,
  encode,
  equalBytes,
  type Hasher,
  integer,
  isRejection,
  lengthPrefixed,
  type Rejection,
  reject,
  SIGNATURE_BYTES,
  type SignatureVerifier,
  type Signer,
  text,
  tuple,
  u32ToBytes,
  u64,
  u64ToBytes,
  type ValueOf,
  variant,
} from "@touchmark/core";
import type { RefusalCode } from "./transport.ts";

/**
 * N-51: libp2p proves the node's key; the hello binds a validator's key to it. Its signature covers both nodes'
 * ids, so that whoever is greeted can't greet anybody else with it, nor the sender itself. Each side then signs both
 * hellos: who has stolen the node's key, and hellos that were said before, can't do that.
 */
const PROTOCOL_VERSION = 1;

const CHAIN_ID_BYTES_MAX = 255;

const hello = tuple({
  chainId: text(1, CHAIN_ID_BYTES_MAX),
  version: integer(0, 0xffff),
  key: validatorKey,
  /** Drawn at each start: another one says that the peer's process is another. */
  session: u64,
  /** Counts the hellos of a session, so that the later of two is known. */
  number: integer(0, Number.MAX_SAFE_INTEGER),
  signature: binary(SIGNATURE_BYTES),
});
export type Hello = ValueOf<typeof hello>;

const REFUSALS: readonly RefusalCode[] = [
  "WRONG_CHAIN",
  "WRONG_VERSION",
  "UNKNOWN_KEY",
  "BAD_SIGNATURE",
  "OWN_KEY",
  "HELLO_MALFORMED",
  "HELLO_LATE",
  "DUPLICATE",
];

/** The first frame of each stream, in both directions: on that for consensus a hello, on that for content its answer. */
const greeting = variant({
  hello: [1, { hello }],
  /** An index of `REFUSALS`. */
  refusal: [2, { code: integer(0, REFUSALS.length - 1) }],
  answer: [3, { signature: binary(SIGNATURE_BYTES) }],
});

export const GREETING_BYTES_MAX: number = greeting.maxBytes;

export interface HelloSettings {
  readonly chainId: string;
  readonly hasher: Hasher;
  readonly verifier: SignatureVerifier;
  /** The validator's key. */
  readonly signer: Signer;
  /** This node's id in libp2p. */
  readonly nodeId: string;
  readonly session: bigint;
}

const NO_EPOCH = Epoch.of(0);

function helloDigest(hasher: Hasher, it: Omit<Hello, "signature">, fromId: string, toId: string): Digest {
  const fields = concatBytes(
    u32ToBytes(it.version),
    it.key,
    u64ToBytes(it.session),
    u64ToBytes(BigInt(it.number)),
    lengthPrefixed(fromId),
    lengthPrefixed(toId),
  );
  return domainDigest(hasher, { type: "hello", chainId: it.chainId, epoch: NO_EPOCH }, fields);
}

/** No two hellos are alike, so nobody could have signed this before both were said. */
function answerDigest(hasher: Hasher, chainId: string, said: Uint8Array, heard: Uint8Array): Digest {
  const fields = concatBytes(hasher.sha256(said), hasher.sha256(heard));
  return domainDigest(hasher, { type: "hello-answer", chainId, epoch: NO_EPOCH }, fields);
}

export function refusalToBytes(code: RefusalCode): Uint8Array {
  return encode(greeting, { kind: "refusal", code: Math.max(0, REFUSALS.indexOf(code)) });
}

/** What the other side answered: who it is, or why it wants nothing of us. */
export type Greeting =
  | { readonly kind: "hello"; readonly hello: Hello }
  | { readonly kind: "refused"; readonly code: RefusalCode };

/** Says who this node is, and judges who others are. */
export class HelloBook {
  private readonly settings: HelloSettings;
  private count = 0;

  constructor(settings: HelloSettings) {
    this.settings = settings;
  }

  toBytes(toId: string): Uint8Array {
    const { chainId, session, signer, hasher, nodeId } = this.settings;
    this.count += 1;
    const key = signer.publicKey;
    assert(isValidatorKey(key), "a validator's key is an Ed25519 key");
    const said = { chainId, version: PROTOCOL_VERSION, key, session, number: this.count };
    const signature = signer.sign(helloDigest(hasher, said, nodeId, toId));
    return encode(greeting, { kind: "hello", hello: { ...said, signature } });
  }

  /** Signed by the validator's key now, and not when some hello was said: `heard` is a challenge. */
  answerTo(heard: Uint8Array, said: Uint8Array): Uint8Array {
    const { hasher, chainId, signer } = this.settings;
    const signature = signer.sign(answerDigest(hasher, chainId, said, heard));
    return encode(greeting, { kind: "answer", signature });
  }

  /** Whether whoever said `heard` has that key at hand, and has heard what was said here. */
  judgeAnswer(
    bytes: Uint8Array,
    { key, heard, said }: { readonly key: PeerKey; readonly heard: Uint8Array; readonly said: Uint8Array },
  ): Rejection<RefusalCode> | undefined {
    const { hasher, chainId, verifier } = this.settings;
    const answer = decode(greeting, bytes);
    if (isRejection(answer) || answer.kind !== "answer") return reject("HELLO_MALFORMED");
    const message = answerDigest(hasher, chainId, heard, said);
    const { signature } = answer;
    const isGood = verifier.verify({ algorithm: "ed25519", publicKey: key, message, signature });
    return isGood ? undefined : reject("BAD_SIGNATURE");
  }

  /** `isKnown` says who may speak; it is asked before a signature costs anything. */
  judge(
    bytes: Uint8Array,
    fromId: string,
    isKnown: (key: PeerKey) => boolean,
  ): Greeting | Rejection<RefusalCode> {
    const { chainId, hasher, verifier, signer, nodeId } = this.settings;
    const said = decode(greeting, bytes);
    if (isRejection(said)) return reject("HELLO_MALFORMED");
    if (said.kind === "refusal") return { kind: "refused", code: REFUSALS[said.code] ?? "HELLO_MALFORMED" };
    if (said.kind === "answer") return reject("HELLO_MALFORMED");
    const { hello: it } = said;
    if (it.chainId !== chainId) return reject("WRONG_CHAIN");
    if (it.version !== PROTOCOL_VERSION) return reject("WRONG_VERSION");
    if (equalBytes(it.key, signer.publicKey)) return reject("OWN_KEY");
    if (!isKnown(it.key)) return reject("UNKNOWN_KEY");
    const message = helloDigest(hasher, it, fromId, nodeId);
    const { key: publicKey, signature } = it;
    const isGood = verifier.verify({ algorithm: "ed25519", publicKey, message, signature });
    return isGood ? { kind: "hello", hello: it } : reject("BAD_SIGNATURE");
  }
}
