/** I-28: a recovery code is the seed of a signing key, so neither a registrar nor the ledger ever sees it. */
import { InputError } from "@touchmark/client";
import { keyFromSeed, signerOf } from "@touchmark/client/keys";
import { bytesToHex, equalBytes, type Id, portableHasher, utf8ToBytes } from "@touchmark/core";
import { participants } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";

/** Its public key is on the ledger, so a code must withstand an offline search. */
const CODE_BYTES = 16;

export function newRecoveryCode(): string {
  return bytesToHex(crypto.getRandomValues(new Uint8Array(CODE_BYTES))).replaceAll(/.{4}(?!$)/g, "$&-");
}

export function signerOfCode(code: string) {
  const digits = code.toLowerCase().replaceAll(/[\s-]/g, "");
  return signerOf(keyFromSeed(portableHasher.sha256(utf8ToBytes(digits))));
}

export async function checkRecoveryCode(client: TaskClient, id: Id<"acct">, code: string): Promise<void> {
  const { recoveryCode } = await client.require(participants, id);
  if (recoveryCode !== undefined && equalBytes(recoveryCode, signerOfCode(code).publicKey)) return;
  throw new InputError(
    "the ledger does not have this recovery code for the account",
    "Check the code. If it is the one from your sign-up, ask your registrar.",
    "CODE_INVALID",
  );
}
