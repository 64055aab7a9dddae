/** N-604: `did:web` identifiers and their documents, with Ed25519 keys. */
import { chunksOf, InputError } from "@touchmark/client";
import { type Json, parseJson } from "@touchmark/core";
import { base64url, calculateJwkThumbprint } from "jose";
import { field, itemsOf } from "./json.ts";

const DID_DOCUMENT_BYTES_MAX = 65_536;
const RESOLVE_TIMEOUT_MS = 10_000;
const DID_WEB = /^did:web:([a-z0-9-]+(?:\.[a-z0-9-]+)*)(?:%3A(\d{1,5}))?((?::[\w-][\w.-]*)*)$/i;
const ED25519_KEY = /^[\w-]{43}$/;
const LOOPBACK_HOSTS = ["localhost", "127.0.0.1"];

/** The address of a DID's document. Undefined if the text is not a `did:web`. */
export function didDocumentUrl(did: string): string | undefined {
  const [, host, port, path = ""] = DID_WEB.exec(did) ?? [];
  if (host === undefined) return undefined;
  // The method requires HTTPS. The exception for this computer lets a devnet work without a certificate.
  const scheme = LOOPBACK_HOSTS.includes(host) ? "http" : "https";
  const directory = path === "" ? "/.well-known" : path.replaceAll(":", "/");
  const url = `${scheme}://${host}${port === undefined ? "" : `:${port}`}${directory}/did.json`;
  return URL.canParse(url) ? url : undefined;
}

/** The DID of a web site, such as `did:web:brand.example` for `https://brand.example`. */
export function didOfUrl(url: string): string {
  const { host, pathname } = new URL(url);
  return ["did:web", encodeURIComponent(host), ...pathname.split("/").filter((it) => it !== "")].join(":");
}

function jwkOf(publicKey: Uint8Array) {
  return { kty: "OKP", crv: "Ed25519", x: base64url.encode(publicKey) };
}

/** The id has the key's thumbprint, so one document can list the keys from before and after a rotation. */
export async function keyIdOf(did: string, publicKey: Uint8Array): Promise<string> {
  return `${did}#${await calculateJwkThumbprint(jwkOf(publicKey))}`;
}

export async function didDocument(did: string, publicKey: Uint8Array): Promise<Json> {
  const id = await keyIdOf(did, publicKey);
  return {
    "@context": ["https://www.w3.org/ns/did/v1", "https://w3id.org/security/jwk/v1"],
    id: did,
    verificationMethod: [{ id, type: "JsonWebKey", controller: did, publicKeyJwk: jwkOf(publicKey) }],
    assertionMethod: [id],
  };
}

/** The Ed25519 key with this id. Undefined unless the document is the DID's and lets the key sign credentials. */
export function assertionKey(document: unknown, did: string, keyId: string) {
  if (field(document, "id") !== did) return undefined;
  const isKeyId = (id: unknown) => typeof id === "string" && (id.startsWith("#") ? did + id : id) === keyId;
  const assertions = itemsOf(field(document, "assertionMethod"));
  const referenced = assertions.some(isKeyId) ? itemsOf(field(document, "verificationMethod")) : [];
  const method = [...assertions, ...referenced].find((it) => isKeyId(field(it, "id")));

  const curve = field(method, "publicKeyJwk", "crv");
  const x = field(method, "publicKeyJwk", "x");
  if (curve !== "Ed25519" || typeof x !== "string" || !ED25519_KEY.test(x)) return undefined;
  const publicKey = base64url.decode(x);
  return { publicKey, jwk: jwkOf(publicKey) };
}

/** Downloads a DID's document. It follows no redirect, because only the DID's own host may answer. */
export async function resolveDid(did: string, fetcher: typeof fetch = fetch): Promise<unknown> {
  const url = didDocumentUrl(did);
  const unresolved = (detail: string) =>
    new InputError(
      `cannot get the DID document of ${did} from ${url}: ${detail}`,
      "Try again later, or get the document from the issuer and supply it as the DID document.",
      "DID_UNRESOLVED",
    );
  if (url === undefined) throw unresolved("it is not a did:web");
  const download = async () => {
    const signal = AbortSignal.timeout(RESOLVE_TIMEOUT_MS);
    const { status, body } = await fetcher(url, { redirect: "manual", signal });
    if (status === 200 && body !== null) return await readText(body);
    await body?.cancel();
    throw new Error(`the status is ${status}`);
  };
  const text = await download().catch((error: unknown) => {
    const cause = error instanceof Error ? (error.cause ?? error) : error;
    throw unresolved(cause instanceof Error ? cause.message || "the connection failed" : String(cause));
  });
  const document = parseJson(text);
  if (document === undefined) throw unresolved("it is not JSON");
  return document;
}

async function readText(body: ReadableStream<Uint8Array>): Promise<string> {
  const decoder = new TextDecoder();
  let text = "";
  let length = 0;
  for await (const chunk of chunksOf(body)) {
    length += chunk.length;
    if (length > DID_DOCUMENT_BYTES_MAX) throw new Error(`it is larger than ${DID_DOCUMENT_BYTES_MAX} bytes`);
    text += decoder.decode(chunk, { stream: true });
  }
  return text + decoder.decode();
}
