/** N-165: sign-in, and the records of participants. */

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
import { CHAIN_ID_BYTES_MAX, chainDigest, delegations, participants, reputations } from "@touchmark/state";
import { schemaBody } from "../declaration/body.ts";
import { get, jsonResponse, post, visibilityOf } from "../declaration/endpoint.ts";
import {
  AS_OF_PROBLEMS,
  AS_OF_QUERY,
  PAGE_QUERY,
  pageOf,
  pageResponse,
  recordOf,
} from "../declaration/pages.ts";
import { idParameter, requiredText } from "../declaration/parameters.ts";

const ED25519_KEY_BYTES = 32;
const CHALLENGE_BYTES_MAX = 128;
const TOKEN_BYTES_MAX = 128;
const REQUEST_BYTES_MAX = 1_024;
const HOST_BYTES_MAX = 1_024;

const publicKey = binary(ED25519_KEY_BYTES);
/** Opaque to the client. It contains its own expiry time. */
const challenge = binary(1, CHALLENGE_BYTES_MAX);

export const challengeResponse = tuple({ chainId: text(1, CHAIN_ID_BYTES_MAX), node: publicKey, challenge });
export type ChallengeResponse = ValueOf<typeof challengeResponse>;

export const tokenRequest = tuple({ challenge, key: publicKey, signature: binary(SIGNATURE_BYTES) });
export type TokenRequest = ValueOf<typeof tokenRequest>;

const tokenResponse = tuple({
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

export const getChallenge = get("/v1/auth/challenge", {
  visibility: "public",
  description: "Returns a challenge for signing in. It can be used once, within 60 seconds.",
  response: jsonResponse("The challenge.", challengeResponse),
  problems: ["NODE_UNRESPONSIVE"],
  sendsToken: "never",
});

export const createToken = post("/v1/auth/token", {
  visibility: "public",
  description:
    "Exchanges a signed challenge for a bearer token, which is valid on this node for 15 minutes. The signature covers the chain id, the node's key, the host name in the URL and the challenge (N-165).",
  body: schemaBody(
    "The challenge, the signer's public key and the signature.",
    tokenRequest,
    REQUEST_BYTES_MAX,
  ),
  response: jsonResponse("The token.", tokenResponse),
  problems: ["CHALLENGE_INVALID", "SIGN_IN_SIGNATURE", "SIGN_IN_DENIED", "NODE_UNRESPONSIVE"],
  // The API thread itself verifies the signature.
  sendsToken: "never",
});

const participantResponse = recordOf(participants);
export type ParticipantResponse = ValueOf<typeof participantResponse>;

export const listParticipants = get("/v1/participants", {
  visibility: visibilityOf(participants),
  description: "Lists participants, ordered by id.",
  query: PAGE_QUERY,
  response: pageResponse(pageOf(recordOf(participants))),
});

const ID_OR_KEY = /^(?:acct1[02-9ac-hj-np-z]{6,80}|[0-9a-f]{64})$/;

export const getParticipant = get("/v1/participants/{id}", {
  visibility: visibilityOf(participants),
  description: "Returns a participant by id or public key.",
  parameters: { id: requiredText("An id that starts with acct1, or a public key in hex.", ID_OR_KEY) },
  query: AS_OF_QUERY,
  response: jsonResponse("The participant.", participantResponse),
  problems: ["RECORD_NOT_FOUND", ...AS_OF_PROBLEMS],
});

export const listStaffMembers = get("/v1/participants/{id}/staff", {
  visibility: visibilityOf(delegations),
  description:
    "Lists the accounts on a company's staff, including invited ones. A page can be short or empty before the last one. In members mode, only the company and its administrators can read the list.",
  parameters: { id: idParameter("acct") },
  query: PAGE_QUERY,
  response: pageResponse(pageOf(tuple({ member: participants.key }))),
});

const reputationResponse = tuple({
  id: participants.key,
  maker: reputations.value,
  buyer: reputations.value,
});
export type ReputationResponse = ValueOf<typeof reputationResponse>;

export const getReputation = get("/v1/participants/{id}/reputation", {
  visibility: visibilityOf(reputations),
  description:
    "Returns the reputation of a participant as a maker and as a buyer. Each figure counts distinct legal entities. In members mode, only the participant and its staff can pass `height`.",
  parameters: { id: idParameter("acct") },
  query: AS_OF_QUERY,
  response: jsonResponse("The reputation.", reputationResponse),
  problems: ["RECORD_NOT_FOUND", ...AS_OF_PROBLEMS],
});
