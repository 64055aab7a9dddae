/** I-18: the routes of a registrar's server. Each takes a POST request, so that no URL has personal data. */
import { ApiError, InputError } from "@touchmark/client";
import { type AsyncSigner, credentialIdSchema, wrappedKeySchema } from "@touchmark/client/keys";
import {
  binary,
  boolean,
  type Digest,
  encode,
  idSchema,
  list,
  Nanos,
  optional,
  portableHasher,
  type Schema,
  SIGNATURE_BYTES,
  text,
  toJson,
  trailing,
  tuple,
  type ValueOf,
  variant,
  where,
} from "@touchmark/core";
import {
  chainDigest,
  countryCode,
  firstRecoveryKey,
  publicKey,
  roleSchema,
  TRADING_ROLES,
} from "@touchmark/state";
import { callServer, type ListedServer } from "../../records/servers.ts";
import type { TaskClient } from "../../runtime/client.ts";

export const TICKET_BYTES = 16;
export const CHALLENGE_BYTES = 16;
export const PERSON_SALT_BYTES = 32;
export const CODE_DIGITS = 6;
export const CODE_VALID_MINUTES = 15;
export const APPLICATIONS_MAX = 500;
export const PASSKEYS_MAX = 8;
export const ORIGINS_MAX = 64;
export const REASON_BYTES_MAX = 500;
const EMAIL_BYTES_MAX = 254;
const SIGNED_BODY_BYTES_MAX = 24_576;
const WEBAUTHN_CHARACTERS_MAX = 8_192;
/** A client asks every registrar and waits for all of them, so one dead server must not delay it for long. */
const DISCOVERY_TIMEOUT_MS = 8_000;

/** It excludes every character with which an address could name a second recipient or add a header. */
const EMAIL = /^[a-z0-9_'+=.-]+@[a-z0-9-]+(?:\.[a-z0-9-]+)+$/;

export function parseEmail(entry: string): string {
  const email = entry.trim().toLowerCase();
  if (email.length <= EMAIL_BYTES_MAX && EMAIL.test(email)) return email;
  throw new InputError("this is not an email address", "Write it like name@example.org.");
}

const email = where(text(1, EMAIL_BYTES_MAX), (it) => EMAIL.test(it));
const name = where(text(1, 64), (it) => !/\p{Cc}/u.test(it));
const proof = binary(SIGNATURE_BYTES);
const nothing = tuple({});
/** In base64url. */
const webAuthnField = text(1, WEBAUTHN_CHARACTERS_MAX);

const confirmation = tuple({ email, ticket: binary(TICKET_BYTES), code: text(CODE_DIGITS, CODE_DIGITS) });
/** Shows that the caller can read the mail of an address. The code is valid only with its ticket. */
export type EmailConfirmation = ValueOf<typeof confirmation>;

const businessFields = {
  name,
  country: countryCode,
  legalId: text(1, 128),
  roles: list(
    where(roleSchema, (it) => TRADING_ROLES.has(it)),
    0,
    TRADING_ROLES.size,
  ),
  proof,
  recovery: trailing(firstRecoveryKey),
} as const;

export const applicantSchema = variant({
  customer: [
    1,
    { name, country: countryCode, salt: binary(PERSON_SALT_BYTES), proof, recoveryCode: trailing(publicKey) },
  ],
  business: [2, businessFields],
});
export type ApplicantDetails = ValueOf<typeof applicantSchema>;

/** The challenge of the registration is the participant's public key. The PRF output has no field here. */
const newPasskey = tuple({
  wrapped: wrappedKeySchema,
  clientDataJSON: webAuthnField,
  attestationObject: webAuthnField,
});
export type NewPasskey = ValueOf<typeof newPasskey>;

const assertion = tuple({
  credential: credentialIdSchema,
  clientDataJSON: webAuthnField,
  authenticatorData: webAuthnField,
  signature: webAuthnField,
});
export type PasskeyAssertion = ValueOf<typeof assertion>;

const queued = tuple({ key: publicKey, email, receivedAt: Nanos.schema, ...businessFields });
export type QueuedApplication = ValueOf<typeof queued>;

export const personalDataSchema = tuple({
  person: optional(tuple({ email, receivedAt: Nanos.schema, details: applicantSchema })),
  passkeys: list(wrappedKeySchema, 0, PASSKEYS_MAX),
});
export type PersonalData = ValueOf<typeof personalDataSchema>;

export interface RegistrarRoute<Request, Response> {
  readonly path: string;
  readonly request: Schema<Request>;
  readonly response: Schema<Response>;
  readonly timeoutMs?: number | undefined;
}

export function registrarRoute<Request, Response>(
  path: string,
  request: Schema<Request>,
  response: Schema<Response>,
  timeoutMs?: number,
): RegistrarRoute<Request, Response> {
  return { path: `/registrar/${path}`, request, response, timeoutMs };
}

export const OPEN_ROUTES = {
  policy: registrarRoute(
    "policy",
    nothing,
    tuple({ admitsCustomers: boolean, origins: list(text(1, 256), 0, ORIGINS_MAX) }),
    DISCOVERY_TIMEOUT_MS,
  ),
  sendCode: registrarRoute("send-code", tuple({ email }), tuple({ ticket: binary(TICKET_BYTES) })),
  checkCode: registrarRoute("check-code", confirmation, nothing),
  challenge: registrarRoute(
    "challenge",
    nothing,
    tuple({ challenge: binary(CHALLENGE_BYTES) }),
    DISCOVERY_TIMEOUT_MS,
  ),
  releaseKey: registrarRoute(
    "release-key",
    assertion,
    tuple({ wrapped: wrappedKeySchema, name: optional(name) }),
  ),
};

export const SIGNED_ROUTES = {
  apply: registrarRoute(
    "apply",
    tuple({ confirmation, details: applicantSchema, passkey: optional(newPasskey) }),
    tuple({ account: optional(idSchema("acct")) }),
  ),
  addPasskey: registrarRoute("add-passkey", newPasskey, nothing),
  exportData: registrarRoute("export", nothing, personalDataSchema),
  erase: registrarRoute("erase", nothing, nothing),
  applications: registrarRoute("applications", nothing, tuple({ items: list(queued, 0, APPLICATIONS_MAX) })),
  reject: registrarRoute(
    "reject",
    tuple({ key: publicKey, reason: optional(text(1, REASON_BYTES_MAX)) }),
    tuple({ isNotified: boolean }),
  ),
};

const signedFields = { key: publicKey, at: Nanos.schema, body: binary(1, SIGNED_BODY_BYTES_MAX) } as const;
const statement = tuple({ registrar: idSchema("acct"), path: text(1, 64), ...signedFields });
export const signedRegistrarRequest = tuple({ ...signedFields, signature: proof });

/** It names the chain, the registrar and the route, so that a server cannot use the request anywhere else. */
export function registrarRequestDigest(chainId: string, fields: ValueOf<typeof statement>): Digest {
  return chainDigest({ chainId, hasher: portableHasher }, "registrar-request", encode(statement, fields));
}

const saltedPerson = tuple({ salt: binary(PERSON_SALT_BYTES), name, email });

/** I-16: only the registrar's server keeps the salt, so the digest says nothing after an erasure. */
export function personDigest(person: ValueOf<typeof saltedPerson>): Digest {
  return portableHasher.sha256(encode(saltedPerson, person));
}

/** The server writes its problems for the user: one sentence on what is wrong, then the fix. */
function rethrowInPlainWords(error: unknown): never {
  if (!(error instanceof InputError && error.cause instanceof ApiError)) throw error;
  const [, problem, advice = ""] = /^[^:]*: (.+?)\.(?: (.*))?$/s.exec(error.cause.message) ?? [];
  throw problem === undefined ? error : new InputError(problem, advice, error.code, { cause: error.cause });
}

export function callRegistrar<Request, Response>(
  client: TaskClient,
  { url }: ListedServer,
  { path, request, response, timeoutMs }: RegistrarRoute<Request, Response>,
  value: Request,
): Promise<Response> {
  const json = toJson(request, value);
  return callServer(client, url, { method: "POST", path, json, response, timeoutMs }).catch(
    rethrowInPlainWords,
  );
}

interface SignedCall {
  readonly server: ListedServer;
  readonly signer: AsyncSigner;
}

export async function callRegistrarAs<Request, Response>(
  client: TaskClient,
  { server, signer }: SignedCall,
  route: RegistrarRoute<Request, Response>,
  value: Request,
): Promise<Response> {
  const registrar = server.participant;
  const fields = { key: signer.publicKey, at: client.now(), body: encode(route.request, value) };
  const digest = registrarRequestDigest(client.chainId, { registrar, path: route.path, ...fields });
  const signed = { ...fields, signature: await signer.sign(digest) };
  return await callRegistrar(client, server, { ...route, request: signedRegistrarRequest }, signed);
}
