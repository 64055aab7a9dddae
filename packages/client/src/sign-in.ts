/** N-165: the sign-in messages, and the bytes that a client signs. */
import {
  binary,
  type Digest,
  Duration,
  encode,
  type Hasher,
  idSchema,
  SIGNATURE_BYTES,
  text,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { CHAIN_ID_BYTES_MAX, chainDigest } from "@touchmark/state";

const ED25519_KEY_BYTES = 32;
const CHALLENGE_BYTES_MAX = 128;
const TOKEN_BYTES_MAX = 128;
const HOST_BYTES_MAX = 1_024;

const publicKey = binary(ED25519_KEY_BYTES);
/** Opaque to the client. It contains its own expiry time. */
const challenge = binary(1, CHALLENGE_BYTES_MAX);

export const challengeResponse = tuple({ chainId: text(1, CHAIN_ID_BYTES_MAX), node: publicKey, challenge });
export type ChallengeResponse = ValueOf<typeof challengeResponse>;

export const tokenRequest = tuple({ challenge, key: publicKey, signature: binary(SIGNATURE_BYTES) });
export type TokenRequest = ValueOf<typeof tokenRequest>;

export const tokenResponse = tuple({
  /** Sent in hex, as `Authorization: Bearer TOKEN`. */
  token: binary(1, TOKEN_BYTES_MAX),
  participant: idSchema("acct"),
  expiresIn: Duration.schema,
});
export type TokenResponse = ValueOf<typeof tokenResponse>;

const statement = tuple({ node: publicKey, host: text(0, HOST_BYTES_MAX), challenge });

/**
 * The digest that a client signs. `host` is the host name of the URL that the client itself chose, so a server
 * that relays another node's challenge obtains a signature that the other node rejects.
 */
export function signInDigest(hasher: Hasher, issued: ChallengeResponse, host: string): Digest {
  const fields = encode(statement, { node: issued.node, host, challenge: issued.challenge });
  return chainDigest({ hasher, chainId: issued.chainId }, "sign-in", fields);
}
