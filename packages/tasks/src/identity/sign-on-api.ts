/** The single sign-on routes of a company's server. The browser signs each request, so there are no cookies. */

import { proofResponse } from "@touchmark/api";
import { HEAD_KEY } from "@touchmark/client/light";
import {
  binary,
  boolean,
  idSchema,
  list,
  Nanos,
  optional,
  PUBLIC_KEY_BYTES,
  type Schema,
  SIGNATURE_BYTES,
  text,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { keys, sessions, staffFields, storeKey } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";

/** The page of the web app to which the provider sends the browser back. */
export const SIGN_ON_RETURN_PATH = "/sign-in";
/** The error code after which a device must sign in again. */
export const SIGN_ON_ENDED = "SIGN_ON_ENDED";
/** How often an open app asks for renewal. */
export const SIGN_ON_RENEWAL_MS = 240_000;
export const STAFF_NAMES_MAX = 100;
export const STAFF_NAME_BYTES_MAX = 256;
const URL_BYTES_MAX = 8_192;
/** A request can wait for a batch of renewals. */
const TIMEOUT_MS = 90_000;

const nothing = tuple({});
const url = text(1, URL_BYTES_MAX);
const name = text(1, STAFF_NAME_BYTES_MAX);

/** `until` is the expiry of the device key on the ledger. */
const signedOnFields = { account: idSchema("acct"), name, roles: staffFields.roles, until: Nanos.schema };
const signedOn = tuple(signedOnFields);
export type SignedOn = ValueOf<typeof signedOn>;

const sessionProof = tuple({ head: proofResponse, entry: proofResponse });
export type SessionProof = ValueOf<typeof sessionProof>;

/** Only its grantor may read a session, so it shows the record to the server. Undefined for any other key. */
export async function proveSession(client: TaskClient, key: Uint8Array): Promise<SessionProof | undefined> {
  const use = await client.get(keys, key);
  if (use?.kind !== "session") return undefined;
  return {
    head: await client.api.proof(HEAD_KEY),
    entry: await client.api.proof(storeKey(sessions, use.id)),
  };
}

function route<Request, Response>(path: string, request: Schema<Request>, response: Schema<Response>) {
  return { path: `/sign-on/${path}`, request, response, timeoutMs: TIMEOUT_MS };
}

export const SIGN_ON_ROUTES = {
  start: route("start", nothing, tuple({ url })),
  /**
   * `query` is the provider's response, and `proof` the new key's proof of possession. If the browser's `previous`
   * key belongs to the same person, the server renews that one instead.
   */
  finish: route(
    "finish",
    tuple({
      query: url,
      proof: binary(SIGNATURE_BYTES),
      previous: optional(binary(PUBLIC_KEY_BYTES.ed25519)),
    }),
    tuple({ ...signedOnFields, keepsPrevious: boolean }),
  ),
  renew: route("renew", nothing, signedOn),
  /** `url` is the provider's sign-out page. */
  end: route("end", nothing, tuple({ url: optional(url) })),
  names: route(
    "names",
    tuple({ accounts: list(idSchema("acct"), 1, STAFF_NAMES_MAX), session: optional(sessionProof) }),
    tuple({ people: list(tuple({ account: idSchema("acct"), name }), 0, STAFF_NAMES_MAX) }),
  ),
};
