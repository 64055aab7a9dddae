/** N-145: The file that holds a chain's ledger secrets. N-149: No error message quotes its contents. */
import { existsSync, readFileSync, statSync } from "node:fs";
import { equalBytes } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import {
  type GenesisBody,
  isSecretOf,
  type LedgerSecret,
  ledgerSecretsFromText,
  ledgerSecretToText,
  ZERO_SECRET,
} from "@touchmark/engine";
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
  return parseSecrets(readSecretText(path), genesis, path);
}

export function parseSecrets(text: string, genesis: SecretGenesis, at: string): LedgerSecrets {
  const wrong = (detail: string) => new NodeError("SECRET_WRONG", { at, detail });
  const [secret, ...laterSecrets] = ledgerSecretsFromText(text);
  if (secret === undefined) throw wrong("expected 64 hex digits on each line");
  if (!isSecretOf(nativeHasher, genesis, secret)) throw wrong("it does not match the digest in the genesis");
  // A former operator knows the first secret, and anyone can guess the zero secret.
  if (includes(laterSecrets, secret) || includes(laterSecrets, ZERO_SECRET)) {
    throw wrong("a later line repeats the first secret, or has only zeros");
  }
  return { secret, laterSecrets };
}

function includes(secrets: readonly LedgerSecret[], secret: LedgerSecret): boolean {
  return secrets.some((it) => equalBytes(it, secret));
}

export function readSecretText(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch (cause) {
    // N-149: the secret itself may have been passed instead of a path.
    throw new NodeError("HOME_IO", {
      at: ledgerSecretsFromText(path).length > 0 ? "the secret file" : path,
      cause,
    });
  }
}

/** The file is readable only by its owner. Writes nothing for a public chain. */
export function writeSecretFile(path: string, { secret, laterSecrets }: LedgerSecrets): void {
  if (!equalBytes(secret, ZERO_SECRET)) {
    writePrivateFile(path, [secret, ...laterSecrets].map(ledgerSecretToText).join(""));
  }
}

/**
 * N-598: Appends the secrets that the file lacks, and returns them. No secret is removed, because one that this
 * node has announced can still come into force.
 */
export function addSecrets(
  path: string,
  genesis: SecretGenesis,
  offered: readonly LedgerSecret[],
): readonly LedgerSecret[] {
  const { secret, laterSecrets } = readSecretFile(path, genesis);
  const added = offered.filter((it) => !includes(laterSecrets, it));
  if (added.length > 0) writeSecretFile(path, { secret, laterSecrets: [...laterSecrets, ...added] });
  return added;
}

export function requireOwnerOnly(path: string): void {
  const mode = statSync(path, { throwIfNoEntry: false })?.mode ?? 0;
  if ((mode & GROUP_AND_OTHER_BITS) !== 0) throw new NodeError("SECRET_PERMISSIONS", { at: path });
}

/** Without a secret, proofs would reveal the records that members mode hides. */
export function requireSecretForMembers(settings: Settings, { secret }: LedgerSecrets, at: string): void {
  if (settings["api.access"] === "members" && equalBytes(secret, ZERO_SECRET)) {
    throw new NodeError("MEMBERS_NEEDS_SECRET", { at });
  }
}
