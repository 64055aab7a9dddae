/** N-145: The file that holds a chain's ledger secret. N-149: No error message quotes its contents. */
import { existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { equalBytes } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import {
  type GenesisBody,
  isSecretOf,
  type LedgerSecret,
  ledgerSecretFromText,
  ledgerSecretToText,
  ZERO_SECRET,
} from "@touchmark/state";
import { NodeError } from "../runtime/errors.ts";
import type { Settings } from "./settings.ts";

const GROUP_AND_OTHER_BITS = 0o077;

type SecretGenesis = Pick<GenesisBody, "name" | "secretDigest">;

/** Reads the secret and checks it against the genesis. A public chain has no file. */
export function readSecretFile(path: string, genesis: SecretGenesis): LedgerSecret {
  const exists = existsSync(path);
  if (genesis.secretDigest === undefined) {
    if (exists) throw new NodeError("SECRET_UNEXPECTED", { at: path });
    return ZERO_SECRET;
  }
  if (!exists) throw new NodeError("SECRET_MISSING", { at: path });
  const secret = ledgerSecretFromText(readText(path));
  if (secret !== undefined && isSecretOf(nativeHasher, genesis, secret)) return secret;
  const detail =
    secret === undefined ? "expected 64 hex digits" : "it does not match the digest in the genesis";
  throw new NodeError("SECRET_WRONG", { at: path, detail });
}

function readText(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch (cause) {
    throw new NodeError("HOME_IO", { at: path, cause });
  }
}

/** Creates the file, readable only by its owner. Writes nothing for a public chain. */
export function writeSecretFile(path: string, secret: LedgerSecret): void {
  if (equalBytes(secret, ZERO_SECRET)) return;
  writeFileSync(path, ledgerSecretToText(secret), { flag: "wx", mode: 0o600, flush: true });
}

export function requireOwnerOnly(path: string): void {
  const mode = statSync(path, { throwIfNoEntry: false })?.mode ?? 0;
  if ((mode & GROUP_AND_OTHER_BITS) !== 0) throw new NodeError("SECRET_PERMISSIONS", { at: path });
}

/** Without a secret, proofs would reveal the records that members mode hides. */
export function requireSecretForMembers(settings: Settings, secret: LedgerSecret, at: string): void {
  if (settings["api.access"] === "members" && equalBytes(secret, ZERO_SECRET))
    throw new NodeError("MEMBERS_NEEDS_SECRET", { at });
}
