/** BK-2: the key of payers' digests. The ledger keeps those digests, so it must outlive every session and database. */
import { randomBytes } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { InputError } from "@touchmark/client";
import { writeDurably } from "@touchmark/client/native";
import { equalBytes, hexToBytes, portableHasher } from "@touchmark/core";
import type { BankStore } from "./store.ts";

const SECRET_BYTES = 32;
const RESTORE = "Check `bank.secret-file`, or restore that file from your backup.";

/** Creates the file at the first start. */
export function loadPayerSecret(path: string, store: BankStore): Uint8Array {
  const known = store.secretDigest;
  if (!existsSync(path)) {
    if (known !== undefined) throw new InputError(`the payer secret ${path} is missing`, RESTORE);
    writeDurably(path, `${randomBytes(SECRET_BYTES).toHex()}\n`);
  }
  const secret = hexToBytes(readFileSync(path, "utf8").trim());
  if (secret?.length !== SECRET_BYTES) {
    throw new InputError(`${path} must hold ${2 * SECRET_BYTES} hexadecimal digits`, RESTORE);
  }
  const digest = portableHasher.sha256(secret);
  if (known === undefined) {
    store.recordSecretDigest(digest);
  } else if (!equalBytes(known, digest)) {
    throw new InputError(`${path} holds another payer secret than this server used before`, RESTORE);
  }
  return secret;
}
