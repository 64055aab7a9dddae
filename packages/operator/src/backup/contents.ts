/** N-592: What a backup holds. Names are paths in a home directory. */
import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import type { EncryptionKeyPair } from "@touchmark/client/files";
import { parseEncryptionKeys } from "@touchmark/client/native";
import { Height } from "@touchmark/core";
import { walkDirectory } from "@touchmark/node/runtime/durable-file";
import { NodeError } from "@touchmark/node/runtime/errors";
import { CHAIN_FORMAT, formatMismatch } from "@touchmark/state";
import { type Decryption, type Entry, extract, invalidBackup, readArchive } from "./archive.ts";

const MANIFEST = "backup.json";
/** The limit for the two entries that are read into memory. */
const TEXT_BYTES_MAX = 1_048_576;

export const ENCRYPTION_KEYS = "config/validator_key.encryption.txt";
export const CONFIG_FILES = [
  "config.toml",
  "genesis.json",
  "ledger.secret",
  "forks.txt",
  "blocked_files.txt",
].map((it) => `config/${it}`);
/** The names that `touchmark node setup join` uses, so that a renewal job still works after a restore. */
export const TLS_FILES = {
  "api.tls-cert": "config/tls.crt",
  "api.tls-key": "config/tls.key",
} as const;
export const MODULE_FILE = /^config\/modules\/[0-9a-f]{64}\.js$/;
const DATA_FILE = /^data\/(?:(?:chain|wal|snapshots|files\/store)\/.+|messages\.sqlite)$/;

export interface Manifest {
  readonly chainId: string;
  /** `export` has only the chain and the stored files, so it can be given to another operator. */
  readonly kind: "validator" | "follower" | "export";
  readonly height: Height;
  /** ISO 8601. */
  readonly time: string;
}

export function manifestEntry(manifest: Manifest): Entry {
  return { name: MANIFEST, text: `${JSON.stringify({ touchmarkBackup: CHAIN_FORMAT, ...manifest })}\n` };
}

/** The files below `root/directory`, named by their paths from `root`. */
export function* entriesUnder(root: string, directory: string): Iterable<Entry> {
  if (!existsSync(join(root, directory))) return;
  for (const entry of walkDirectory(join(root, directory))) {
    const path = join(entry.parentPath, entry.name);
    if (entry.isFile()) yield { name: relative(root, path), path };
  }
}

function parseManifest(at: string, text: string): Manifest {
  const { touchmarkBackup: format, chainId, kind, height, time }: Record<string, unknown> = JSON.parse(text);
  if (typeof format !== "number") throw invalidBackup(at, `${MANIFEST} is invalid`);
  const detail = formatMismatch(format);
  if (detail !== undefined) throw new NodeError("FORMAT_UNSUPPORTED", { at, detail });
  const isKind = kind === "validator" || kind === "follower" || kind === "export";
  const isChainId = typeof chainId === "string" && /^[\w-]{1,100}$/.test(chainId);
  const isHeight = typeof height === "number" && Height.is(height);
  if (!isKind || !isChainId || !isHeight || typeof time !== "string" || Number.isNaN(Date.parse(time))) {
    throw invalidBackup(at, `${MANIFEST} is invalid`);
  }
  return { chainId, kind, height, time: new Date(time).toISOString() };
}

export interface Unpacked {
  readonly manifest: Manifest;
  /** Kept in memory, so that they never reach the disk unencrypted. */
  readonly encryptionKeys: readonly EncryptionKeyPair[];
  readonly sha256: string;
}

export interface UnpackOptions {
  readonly backup: string;
  readonly decryption: Decryption;
  readonly directory: string;
  /** Throws to reject the backup before anything is extracted. */
  check(manifest: Manifest): void;
  isWanted(name: string): boolean;
}

/** N-594: Extracts a backup. Any entry that a backup cannot hold, such as a validator key, is an error. */
export async function unpackBackup(options: UnpackOptions): Promise<Unpacked> {
  const { backup, decryption, directory } = options;
  const known: readonly string[] = [...CONFIG_FILES, ...Object.values(TLS_FILES)];
  const found: { manifest?: Manifest; keys?: readonly EncryptionKeyPair[] } = {};
  const sha256 = await readArchive(backup, decryption, async (name, size, body) => {
    const text = (): Promise<string> => {
      if (size > TEXT_BYTES_MAX) throw invalidBackup(backup, `${name} is too large`);
      return new Response(body).text();
    };
    if (found.manifest === undefined) {
      if (name !== MANIFEST) throw invalidBackup(backup, `it does not start with ${MANIFEST}`);
      found.manifest = parseManifest(backup, await text());
      options.check(found.manifest);
    } else if (name === ENCRYPTION_KEYS) {
      const keys = parseEncryptionKeys(await text());
      if (keys === undefined) throw invalidBackup(backup, `${name} is invalid`);
      found.keys = keys;
    } else if (!known.includes(name) && !MODULE_FILE.test(name) && !DATA_FILE.test(name)) {
      throw invalidBackup(backup, `${name} does not belong in a backup`);
    } else await (options.isWanted(name) ? extract(directory, name, body) : body.cancel());
  });
  const { manifest, keys = [] } = found;
  if (manifest === undefined || !["chain", "wal"].every((it) => existsSync(join(directory, "data", it)))) {
    throw invalidBackup(backup, "it has no chain data");
  }
  return { manifest, encryptionKeys: keys, sha256 };
}
