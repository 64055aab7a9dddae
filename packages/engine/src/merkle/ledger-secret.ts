import { assert, type Brand, bytesToHex, hexToBytes } from "@touchmark/core";

export const LEDGER_SECRET_BYTES = 32;

/** L-30: the source of every salt. Only nodes hold it, and no API, log or metric contains it. */
export type LedgerSecret = Brand<Uint8Array, "LedgerSecret">;

function isLedgerSecret(bytes: Uint8Array): bytes is LedgerSecret {
  return bytes.length === LEDGER_SECRET_BYTES;
}

export function toLedgerSecret(bytes: Uint8Array): LedgerSecret {
  assert(isLedgerSecret(bytes), `a ledger secret must be ${LEDGER_SECRET_BYTES} bytes`);
  return bytes;
}

/** Takes the place of the secret on a public chain, where anyone can compute every salt. */
export const ZERO_SECRET: LedgerSecret = toLedgerSecret(new Uint8Array(LEDGER_SECRET_BYTES));

/** N-145: one line of a secret file. */
export function ledgerSecretToText(secret: LedgerSecret): string {
  return `${bytesToHex(secret)}\n`;
}

/** The secrets in a secret file, starting with that of the genesis. Empty if any line is invalid. */
export function ledgerSecretsFromText(text: string): readonly LedgerSecret[] {
  const lines = text
    .trim()
    .split(/\s+/)
    .map((it) => hexToBytes(it) ?? new Uint8Array());
  return lines.every(isLedgerSecret) ? lines : [];
}
