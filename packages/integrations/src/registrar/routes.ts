/** I-18: serves the declared routes, and finds out who signed a request. */
import { ignoreDenial } from "@touchmark/client";
import {
  decode,
  equalBytes,
  type Id,
  isRejection,
  MINUTE,
  portableVerifier,
  type Schema,
  toJson,
  type ValueOf,
} from "@touchmark/core";
import { keys, participants } from "@touchmark/state";
import {
  type RegistrarRoute,
  registrarRequestDigest,
  sessionOfKey,
  signedRegistrarRequest,
} from "@touchmark/tasks/internal/identity";
import { HttpError } from "../server/http-error.ts";
import type { Call, ServerContext } from "../server/integration.ts";
import { parseBody } from "../server/json-body.ts";

const CLOCK_DIFFERENCE_MAX = 2n * MINUTE;

export function addOpenRoute<Request, Response>(
  server: ServerContext,
  { path, request, response }: RegistrarRoute<Request, Response>,
  handle: (request: Request, call: Call) => Response | Promise<Response>,
  signed?: Schema<unknown>,
): void {
  server.route({
    method: "POST",
    path,
    listener: "public",
    access: "anonymous",
    cors: true,
    description: { request, signed, responses: { 200: [response] } },
    handle: async (call: Call) => toJson(response, await handle(parseBody(request, call.body), call)),
  });
}

/** `handle` receives the key that signed. It must still check what that key may do. */
export function addSignedRoute<Request, Response>(
  server: ServerContext,
  route: RegistrarRoute<Request, Response>,
  handle: (request: Request, key: Uint8Array, call: Call) => Response | Promise<Response>,
): void {
  const { client, organisation: registrar } = server;
  const verifyAndHandle = ({ signature, ...fields }: ValueOf<typeof signedRegistrarRequest>, call: Call) => {
    const message = registrarRequestDigest(client.chainId, { registrar, path: route.path, ...fields });
    if (!portableVerifier.verify({ algorithm: "ed25519", publicKey: fields.key, message, signature })) {
      throw new HttpError(403, "SIGNATURE_INVALID", "The request is not signed for this server and route.");
    }
    const age = client.now() - fields.at;
    if (age > CLOCK_DIFFERENCE_MAX || -age > CLOCK_DIFFERENCE_MAX) {
      throw new HttpError(403, "REQUEST_EXPIRED", "The request's time is wrong. Check your device's clock.");
    }
    const request = decode(route.request, fields.body);
    if (isRejection(request)) {
      throw new HttpError(400, "BODY_MALFORMED", `The request is invalid (${request}).`);
    }
    return handle(request, fields.key, call);
  };
  addOpenRoute(server, { ...route, request: signedRegistrarRequest }, verifyAndHandle, route.request);
}

/** The participant whose current key this is, or undefined for an unregistered key. Throws for any other key. */
export async function accountOfKey(
  { client }: ServerContext,
  key: Uint8Array,
): Promise<Id<"acct"> | undefined> {
  const use = await client.get(keys, key);
  if (use === undefined) return undefined;
  if (use.kind === "participant" && equalBytes((await client.require(participants, use.id)).key, key)) {
    return use.id;
  }
  throw new HttpError(
    403,
    "NOT_PERMITTED",
    "Sign with the participant's current key, not with a session or an old key.",
  );
}

export async function requireRegistrarKey(server: ServerContext, key: Uint8Array): Promise<void> {
  if (equalBytes((await server.client.require(participants, server.organisation)).key, key)) return;
  throw new HttpError(403, "NOT_PERMITTED", "Only this server's registrar may do this, with its own key.");
}

/** Also accepts a session of the registrar that may read. */
export async function requireRegistrarReader(server: ServerContext, key: Uint8Array): Promise<void> {
  // The node hides other participants' sessions.
  const session = await sessionOfKey(server.client, key).catch(ignoreDenial);
  const mayRead = session !== undefined && session.status !== "ended" && session.record.read;
  if (!mayRead || !equalBytes(session.record.grantor, server.organisation)) {
    await requireRegistrarKey(server, key);
  }
}
