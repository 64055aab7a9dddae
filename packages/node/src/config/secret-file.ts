/** N-145: The file that holds a chain's ledger secrets. N-149: No error message quotes its contents. */
import { existsSync, readFileSync, statSync } from "node:fs";
import { concatBytes, equalBytes } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import {
  type GenesisBody,
  isSecretOf,
  type LedgerSecret,
  ledgerSecretsFromText,
  ledgerSecretToText,
  ZERO_SECRET,
} from "@touchmark/state";
import { writePrivateFile } from "../runtime/durable-file.ts";
import { NodeError } from "../runtime/errors.ts";
import type { Settings } from "./settings.ts";

const GROUP_AND_OTHER_BITS = 0o077;

type SecretGenesis = Pick<GenesisBody, "name" | "secretDigest">;

export interface LedgerSecrets {
  /** The secret of the genesis. */
  readonly secret: LedgerSecret;
  /** L-59: the node announces the last one. */
  readonly laterSecrets: readonly LedgerSecret[];
}

export const NO_SECRETS: LedgerSecrets = { secret: ZERO_SECRET, laterSecrets: [] };

/** Reads the secrets and checks the first against the genesis. A public chain has no file. */
export function readSecretFile(path: string, genesis: SecretGenesis): LedgerSecrets {
  const exists = existsSync(path);
  if (genesis.secretDigest === undefined) {
    if (exists) throw new NodeError("SECRET_UNEXPECTED", { at: path });
    return NO_SECRETS;
  }
  if (!exists) throw new NodeError("SECRET_MISSING", { at: path });
  return parseSecrets(readSecretText(path, path), genesis, path);
}

export function parseSecrets(text: string, genesis: SecretGenesis, at: string): LedgerSecrets {
  const [secret, ...laterSecrets] = ledgerSecretsFromText(text);
  if (secret !== undefined && isSecretOf(nativeHasher, genesis, secret)) return { secret, laterSecrets };
  const detail =
    secret === undefined
      ? "expected 64 hex digits on each line"
      : "it does not match the digest in the genesis";
  throw new NodeError("SECRET_WRONG", { at, detail });
}

/** `source` is a path or a file descriptor. */
export function readSecretText(source: string | number, at: string): string {
  try {
    return readFileSync(source, "utf8");
  } catch (cause) {
    throw new NodeError("HOME_IO", { at, cause });
  }
}

/** The file is readable only by its owner. Writes nothing for a public chain. */
export function writeSecretFile(path: string, { secret, laterSecrets }: LedgerSecrets): void {
  if (!equalBytes(secret, ZERO_SECRET))
    writePrivateFile(path, [secret, ...laterSecrets].map(ledgerSecretToText).join(""));
}

/**
 * N-598: Puts `added` at the end of the file, and returns whether that changed it. No secret is removed, because
 * one that this node has announced can still come into force.
 */
export function addSecrets(path: string, genesis: SecretGenesis, added: readonly LedgerSecret[]): boolean {
  const { secret, laterSecrets: before } = readSecretFile(path, genesis);
  const laterSecrets = [...before.filter((it) => !added.some((other) => equalBytes(it, other))), ...added];
  if (equalBytes(concatBytes(...before), concatBytes(...laterSecrets))) return false;
  writeSecretFile(path, { secret, laterSecrets });
  return true;
}

export function requireOwnerOnly(path: string): void {
  const mode = statSync(path, { throwIfNoEntry: false })?.mode ?? 0;
  if ((mode & GROUP_AND_OTHER_BITS) !== 0) throw new NodeError("SECRET_PERMISSIONS", { at: path });
}

/** Without a secret, proofs would reveal the records that members mode hides. */
export function requireSecretForMembers(settings: Settings, { secret }: LedgerSecrets, at: string): void {
  if (settings["api.access"] === "members" && equalBytes(secret, ZERO_SECRET))
    throw new NodeError("MEMBERS_NEEDS_SECRET", { at });
}
