/** N-612, N-614: the messages between a client and the verifier of an NFC tag. */
import {
  binary,
  type Digest,
  encode,
  Height,
  type Id,
  idSchema,
  optional,
  portableHasher,
  portableVerifier,
  SIGNATURE_BYTES,
  text,
  tuple,
  type ValueOf,
  variant,
} from "@touchmark/core";
import { chainDigest, purposeSchema, TRANSACTION_BYTES_MAX } from "@touchmark/state";

const TAP_URL_BYTES_MAX = 2_048;
const SALT_BYTES = 16;

const tapFields = {
  /** The URL that the tag produced. */
  url: text(1, TAP_URL_BYTES_MAX),
  /** Random. The attestation repeats it, which shows the client that the attestation is its own. */
  salt: binary(SALT_BYTES),
  purpose: purposeSchema,
} as const;
/** The signer cannot tell which seal a URL belongs to, so it names the seal that it means. */
const tapStatement = tuple({ seal: idSchema("seal"), ...tapFields });
type TapStatement = Omit<ValueOf<typeof tapStatement>, "seal">;

export const tapRequest = tuple({
  ...tapFields,
  /** Required unless the purpose is `check`. */
  requester: optional(tuple({ participant: idSchema("acct"), signature: binary(SIGNATURE_BYTES) })),
});
export type TapRequest = ValueOf<typeof tapRequest>;

/** N-615: one verifier asks another to attest the same challenge. */
export const peerTapRequest = tuple({ tap: tapRequest, height: Height.schema, by: idSchema("acct") });
export type PeerTapRequest = ValueOf<typeof peerTapRequest>;

export const tapResponse = variant({
  /** `transaction` is the signed `seal.attest` transaction. */
  attested: [1, { transaction: binary(1, TRANSACTION_BYTES_MAX) }],
  replayed: [2, {}],
  /** The seal's status does not allow the purpose. The URL remains unused. */
  wrongStatus: [3, {}],
});
export type TapResponse = ValueOf<typeof tapResponse>;

export const tappedSealResponse = tuple({ seal: idSchema("seal") });

export function newTapSalt(): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(SALT_BYTES));
}

/** The digest that a participant signs to activate a seal or to prove receipt with a tap. */
export function tapDigest(chainId: string, seal: Id<"seal">, { url, salt, purpose }: TapStatement): Digest {
  const bytes = encode(tapStatement, { seal, url, salt, purpose });
  return chainDigest({ chainId, hasher: portableHasher }, "seal-tap", bytes);
}

export function isTapSignedBy(
  chainId: string,
  seal: Id<"seal">,
  request: TapRequest,
  publicKey: Uint8Array,
): boolean {
  const signature = request.requester?.signature;
  const message = tapDigest(chainId, seal, request);
  return (
    signature !== undefined &&
    portableVerifier.verify({ algorithm: "ed25519", publicKey, message, signature })
  );
}
