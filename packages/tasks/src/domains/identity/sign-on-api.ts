/** The single sign-on routes of a company's server. The browser signs each request, so there are no cookies. */

import { ENCRYPTION_KEY_BYTES } from "@touchmark/client/files";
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
import { releasedKey, staffFields } from "@touchmark/state";
import { sessionProof } from "../../records/session-proofs.ts";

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
  /** OP-2: `copy` is the key of the company's list of partners, encrypted to `recipient`. */
  partnerKey: route(
    "partner-key",
    tuple({ recipient: binary(ENCRYPTION_KEY_BYTES) }),
    tuple({ serverKey: binary(PUBLIC_KEY_BYTES.ed25519), copy: optional(releasedKey) }),
  ),
  names: route(
    "names",
    tuple({ accounts: list(idSchema("acct"), 1, STAFF_NAMES_MAX), session: optional(sessionProof) }),
    tuple({ people: list(tuple({ account: idSchema("acct"), name }), 0, STAFF_NAMES_MAX) }),
  ),
};
