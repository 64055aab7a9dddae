/** N-612: the routes of the NTAG 424 DNA verifier. See docs/spec/applications/nfc-tags.md. */
import { readFileSync } from "node:fs";
import {
  type ConfigSection,
  peerTapRequest,
  type TapResponse,
  tappedSealResponse,
  tapRequest,
  tapResponse,
} from "@touchmark/client";
import { idToText, type Schema, toJson } from "@touchmark/core";
import { parseMasterKey, sunKeysOf } from "@touchmark/standards";
import { requireOwnRole } from "@touchmark/tasks/internal";
import { toHttpError } from "../server/http-error.ts";
import type { Call, Integration, ServerContext } from "../server/integration.ts";
import { parseBody } from "../server/json-body.ts";
import { requireSessionFor } from "../server/signing-key.ts";
import { errorPage } from "./error-page.ts";
import { TapVerifier } from "./verifier.ts";

const TAP_PATH = "/ntag";
const KEY_FILE = "master-key-file";
const BODY_BYTES_MAX = 4_096;
/** SE-1: a seal has at most 16 verifiers. */
const PEERS_MAX = 15;

function readMasterKey(config: ConfigSection, path: string): Uint8Array {
  let text: string;
  try {
    text = readFileSync(path, "utf8");
  } catch {
    return config.fail(
      KEY_FILE,
      `cannot read ${path}`,
      "Create it with `touchmark unit ntag create-key FILE`.",
    );
  }
  return parseMasterKey(path, text);
}

function readPeers(config: ConfigSection): readonly string[] {
  const peers = config.texts("peers") ?? [];
  if (peers.length > PEERS_MAX) config.fail("peers", `expected at most ${PEERS_MAX}, got ${peers.length}`);
  return peers.map((it) =>
    /^https?:\/\//.test(it) && URL.canParse(it)
      ? new URL(TAP_PATH, it).href
      : config.fail("peers", `expected an http:// or https:// URL, got ${JSON.stringify(it)}`),
  );
}

/** Only redirects. The passport's script submits the tap, so link previews and HEAD requests leave it unused. */
async function openTap({ settings }: ServerContext, verifier: TapVerifier, { request, reply }: Call) {
  const url = settings.publicUrl + request.url;
  if (request.headers.accept?.startsWith("application/json")) {
    return toJson(tappedSealResponse, { seal: (await verifier.identify(url)).seal });
  }
  try {
    const { seal } = await verifier.identify(url);
    const passport = `${settings.nodeUrl}/p/${idToText("seal", seal)}#${new URLSearchParams({ tap: url })}`;
    reply.code(303).header("location", passport);
    return "";
  } catch (error) {
    const known = toHttpError(error);
    if (known === undefined) throw error;
    return errorPage(reply, known);
  }
}

function addPost<T>(
  server: ServerContext,
  name: string,
  schema: Schema<T>,
  handle: (request: T) => Promise<TapResponse>,
): void {
  server.route({
    method: "POST",
    path: `${TAP_PATH}/${name}`,
    listener: "public",
    access: "anonymous",
    cors: true,
    description: { request: schema, responses: { 200: [tapResponse] } },
    bodyBytesMax: BODY_BYTES_MAX,
    handle: async ({ body }: Call) => toJson(tapResponse, await handle(parseBody(schema, body))),
  });
}

export const ntag: Integration = {
  name: "ntag",
  scopes: {},
  configure(config) {
    if (config.keys().length === 0) return () => undefined;
    const peers = readPeers(config);
    const keys = sunKeysOf(readMasterKey(config, config.path(KEY_FILE) ?? config.missing(KEY_FILE)));
    return async (server) => {
      await requireOwnRole(server.client, "sealVerifier");
      await requireSessionFor(server, "seal.attest");
      const verifier = new TapVerifier(server, { keys, peers });
      server.route({
        method: "GET",
        path: TAP_PATH,
        listener: "public",
        access: "anonymous",
        cors: true,
        description: {
          summary:
            "The URL that a tag produces. It redirects a browser to the passport, or shows an error page",
          responses: { 200: [tappedSealResponse], 303: [], "4XX": ["text/html", "application/problem+json"] },
        },
        handle: (it) => openTap(server, verifier, it),
      });
      // These two read the seal's counter as the organisation. They reveal only whether the caller's URL is new.
      addPost(server, "attestations", tapRequest, (it) => verifier.attest(it));
      addPost(server, "peer-attestations", peerTapRequest, (it) => verifier.attestForPeer(it));
    };
  },
};
