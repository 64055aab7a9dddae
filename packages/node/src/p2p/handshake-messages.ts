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
import type { RejectionCode } from "./transport.ts";

/**
 * N-51: libp2p authenticates the node key, and the hello binds a validator key to it. The hello's signature
 * covers both node ids, so it cannot be replayed to a third node or to its sender. Each side then signs both
 * hellos, which an attacker with a stolen node key and recorded hellos cannot do.
 */
const PROTOCOL_VERSION = 1;

const CHAIN_ID_BYTES_MAX = 255;

const helloSchema = tuple({
  chainId: text(1, CHAIN_ID_BYTES_MAX),
  version: integer(0, 0xffff),
  key: validatorKey,
  /** Random for each start, so a new session shows that the peer has restarted. */
  session: u64,
  /** Increases with each hello of a session, to order them. */
  number: integer(0, Number.MAX_SAFE_INTEGER),
  signature: binary(SIGNATURE_BYTES),
});
export type Hello = ValueOf<typeof helloSchema>;

const WIRE_CODES: readonly RejectionCode[] = [
  "WRONG_CHAIN",
  "WRONG_VERSION",
  "UNKNOWN_KEY",
  "BAD_SIGNATURE",
  "OWN_KEY",
  "HELLO_MALFORMED",
  "HELLO_LATE",
  "DUPLICATE",
];

/** The first frame in each direction: a hello on the consensus stream, a proof on the content stream. */
const handshakeMessage = variant({
  hello: [1, { hello: helloSchema }],
  /** An index into `WIRE_CODES`. */
  rejection: [2, { code: integer(0, WIRE_CODES.length - 1) }],
  proof: [3, { signature: binary(SIGNATURE_BYTES) }],
});

export const HANDSHAKE_BYTES_MAX: number = handshakeMessage.maxBytes;

export interface HandshakeSignerOptions {
  readonly chainId: string;
  readonly hasher: Hasher;
  readonly verifier: SignatureVerifier;
  /** Signs with the validator key. */
  readonly signer: Signer;
  /** This node's libp2p peer id. */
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

/** Every hello is unique, so this digest cannot have been signed in advance. */
function proofDigest(
  hasher: Hasher,
  chainId: string,
  signerHello: Uint8Array,
  otherHello: Uint8Array,
): Digest {
  const fields = concatBytes(hasher.sha256(signerHello), hasher.sha256(otherHello));
  return domainDigest(hasher, { type: "hello-answer", chainId, epoch: NO_EPOCH }, fields);
}

export function encodeRejection(code: RejectionCode): Uint8Array {
  return encode(handshakeMessage, { kind: "rejection", code: Math.max(0, WIRE_CODES.indexOf(code)) });
}

/** The remote side's first message: its hello, or its reason for rejecting this node. */
export type HelloResult =
  | { readonly kind: "hello"; readonly hello: Hello }
  | { readonly kind: "rejected"; readonly code: RejectionCode };

/** Creates and verifies the signed handshake messages. */
export class HandshakeSigner {
  private readonly options: HandshakeSignerOptions;
  private count = 0;

  constructor(options: HandshakeSignerOptions) {
    this.options = options;
  }

  createHello(toId: string): Uint8Array {
    const { chainId, session, signer, hasher, nodeId } = this.options;
    this.count += 1;
    const key = signer.publicKey;
    assert(isValidatorKey(key), "a validator key must be an Ed25519 key");
    const fields = { chainId, version: PROTOCOL_VERSION, key, session, number: this.count };
    const signature = signer.sign(helloDigest(hasher, fields, nodeId, toId));
    return encode(handshakeMessage, { kind: "hello", hello: { ...fields, signature } });
  }

  /** Proves that this node has the validator key now. The remote hello serves as the challenge. */
  createProof(remoteHello: Uint8Array, localHello: Uint8Array): Uint8Array {
    const { hasher, chainId, signer } = this.options;
    const signature = signer.sign(proofDigest(hasher, chainId, localHello, remoteHello));
    return encode(handshakeMessage, { kind: "proof", signature });
  }

  /** Checks that the remote side has the key and has received this node's hello. */
  verifyProof(
    bytes: Uint8Array,
    {
      key,
      remoteHello,
      localHello,
    }: { readonly key: PeerKey; readonly remoteHello: Uint8Array; readonly localHello: Uint8Array },
  ): Rejection<RejectionCode> | undefined {
    const { hasher, chainId, verifier } = this.options;
    const proof = decode(handshakeMessage, bytes);
    if (isRejection(proof) || proof.kind !== "proof") return reject("HELLO_MALFORMED");
    const message = proofDigest(hasher, chainId, remoteHello, localHello);
    const { signature } = proof;
    const isValid = verifier.verify({ algorithm: "ed25519", publicKey: key, message, signature });
    return isValid ? undefined : reject("BAD_SIGNATURE");
  }

  /** `isKnown` is checked first, so that unknown keys cost no signature verification. */
  verifyHello(
    bytes: Uint8Array,
    fromId: string,
    isKnown: (key: PeerKey) => boolean,
  ): HelloResult | Rejection<RejectionCode> {
    const { chainId, hasher, verifier, signer, nodeId } = this.options;
    const decoded = decode(handshakeMessage, bytes);
    if (isRejection(decoded)) return reject("HELLO_MALFORMED");
    if (decoded.kind === "rejection")
      return { kind: "rejected", code: WIRE_CODES[decoded.code] ?? "HELLO_MALFORMED" };
    if (decoded.kind === "proof") return reject("HELLO_MALFORMED");
    const { hello } = decoded;
    if (hello.chainId !== chainId) return reject("WRONG_CHAIN");
    if (hello.version !== PROTOCOL_VERSION) return reject("WRONG_VERSION");
    if (equalBytes(hello.key, signer.publicKey)) return reject("OWN_KEY");
    if (!isKnown(hello.key)) return reject("UNKNOWN_KEY");
    const message = helloDigest(hasher, hello, fromId, nodeId);
    const { key: publicKey, signature } = hello;
    const isValid = verifier.verify({ algorithm: "ed25519", publicKey, message, signature });
    return isValid ? { kind: "hello", hello } : reject("BAD_SIGNATURE");
  }
}
