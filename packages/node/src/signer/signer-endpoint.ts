/** Where a node finds its remote signer, and the keys with which they authenticate each other. */
import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { bytesToHex, type SecretKey, secretKeyFromSeed } from "@touchmark/core";
import { createDirectory, readKeyFile, readPublicKey, writeKeyFile } from "@touchmark/light/native";
import { NodeError } from "../runtime/errors.ts";

/** N-574: In the home of a node or a signer. It is unencrypted, and signs only TLS handshakes. */
export const CONNECTION_KEY_FILE = "connection_key.json";

const PORT_MAX = 65_535;

export interface HostAndPort {
  readonly host: string;
  readonly port: number;
}

export interface SignerEndpoint {
  /** The socket's path, or HOST:PORT. */
  readonly at: string;
  /** Undefined for a Unix socket. */
  readonly tls?: HostAndPort & { readonly signerKey: string; readonly ownKey: SecretKey };
}

interface SignerSettings {
  readonly "signer.socket": string;
  readonly "signer.address": string;
}

/** Parses HOST:PORT. An IPv6 address is in brackets. */
export function parseHostAndPort(text: string): HostAndPort | undefined {
  const [, name, ipv6, digits] = /^(?:([\w.-]{1,255})|\[([\dA-Fa-f:.]{2,45})\]):(\d{1,5})$/.exec(text) ?? [];
  const host = name ?? ipv6;
  const port = Number(digits);
  return host === undefined || port < 1 || port > PORT_MAX ? undefined : { host, port };
}

export function usesRemoteSigner(settings: Partial<SignerSettings>): boolean {
  return (settings["signer.socket"] ?? "") !== "" || (settings["signer.address"] ?? "") !== "";
}

/**
 * Resolves the settings to the remote signer's socket or TLS address. Undefined if the node uses its own key file.
 */
export async function signerEndpointOf(
  home: string,
  { "signer.socket": socket, "signer.address": address }: SignerSettings,
): Promise<SignerEndpoint | undefined> {
  if (address === "") return socket === "" ? undefined : { at: socket };
  const invalid = (detail: string) => new NodeError("CONFIG_INVALID", { at: "signer.address", detail });
  if (socket !== "") throw invalid("signer.socket is also set, and a node has only one signer");
  const [signerKey = "", at = ""] = address.split("@");
  const target = parseHostAndPort(at);
  if (target === undefined) throw invalid(`expected HOST:PORT after the key, got ${at}`);
  return { at, tls: { ...target, signerKey, ownKey: await readConnectionKey(home) } };
}

export function readConnectionKey(home: string): Promise<SecretKey> {
  const path = join(home, CONNECTION_KEY_FILE);
  if (!existsSync(path)) throw new NodeError("CONNECTION_KEY_MISSING", { at: path });
  return readKeyFile(path, () => Promise.resolve(""));
}

/** Creates the home's connection key if it has none. Returns the public key in hex. */
export async function ensureConnectionKey(home: string): Promise<string> {
  const path = join(home, CONNECTION_KEY_FILE);
  if (!existsSync(path)) {
    createDirectory(home);
    await writeKeyFile(path, secretKeyFromSeed("ed25519", randomBytes(32)), undefined);
  }
  return bytesToHex(await readPublicKey(path));
}
