/** Calls the verifier of an NFC tag. A fake tag chooses the address, so no response is trusted. */
import { type Id, type Json, type Schema, toJson } from "@touchmark/core";
import { ApiError, ClientError, InputError } from "../../errors.ts";
import { LightApi, type Request } from "../../http/light-api.ts";
import {
  type PeerTapRequest,
  peerTapRequest,
  type TapRequest,
  type TapResponse,
  tappedSealResponse,
  tapRequest,
  tapResponse,
} from "./protocol.ts";

const CLIENT_TIMEOUT_MS = 45_000;
/** Shorter than a client's, so that a verifier has time to ask another peer. */
const PEER_TIMEOUT_MS = 12_000;

function parseUrl(text: string): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url !== undefined && /^https?:$/.test(url.protocol)) return url;
  throw new InputError(
    `invalid tap URL ${JSON.stringify(text)}`,
    "Pass the whole URL that the tag produced, in quotes.",
  );
}

/** The usual messages and advice of these errors are about a node. */
function toVerifierError(origin: string, cause: unknown): unknown {
  if (cause instanceof ApiError) {
    return new InputError(`the verifier at ${origin} did not accept the tap`, cause.message, cause.code);
  }
  if (!(cause instanceof ClientError)) return cause;
  return new InputError(
    `the verifier at ${origin} gave no valid response (${cause.code})`,
    "The item has not been checked. Tap it again later.",
    "VERIFIER_UNAVAILABLE",
  );
}

function call<T>({ origin }: URL, schema: Schema<T>, request: Request): Promise<T> {
  return new LightApi({ url: origin })
    .json(schema, request)
    .catch((error: unknown) => Promise.reject(toVerifierError(origin, error)));
}

function post(verifierUrl: string, route: string, json: Json, timeoutMs: number): Promise<TapResponse> {
  const url = parseUrl(verifierUrl);
  const body = JSON.stringify(json);
  return call(url, tapResponse, { method: "POST", path: `${url.pathname}/${route}`, body, timeoutMs });
}

/** The seal that the verifier names for a tap. This does not use up the URL. */
export async function findTappedSeal(tapUrl: string): Promise<Id<"seal">> {
  const url = parseUrl(tapUrl);
  return (await call(url, tappedSealResponse, { path: url.pathname + url.search })).seal;
}

export function requestAttestation(request: TapRequest): Promise<TapResponse> {
  return post(request.url, "attestations", toJson(tapRequest, request), CLIENT_TIMEOUT_MS);
}

export function requestPeerAttestation(peerUrl: string, request: PeerTapRequest): Promise<TapResponse> {
  return post(peerUrl, "peer-attestations", toJson(peerTapRequest, request), PEER_TIMEOUT_MS);
}
