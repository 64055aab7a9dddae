/**
 * N-570: A key file for a key in an HSM. It holds the key's location, and the token's PIN encrypted like the
 * secret of any key file. A wrong passphrase therefore never reaches the token.
 */

import { hexToBytes } from "@touchmark/core";
import { isSealedSecret, type SealedSecret } from "@touchmark/light";
import type { HsmLocation } from "./hsm-key.ts";

export const HSM_KEY_FILE_VERSION = 1;

export interface HsmKeyFile extends HsmLocation {
  readonly touchmarkHsmKey: typeof HSM_KEY_FILE_VERSION;
  readonly publicKey: string;
  readonly pin: SealedSecret;
}

/** The encryption authenticates these fields, so an edited file cannot send the PIN to another library. */
export function pinContextOf({ publicKey, module, token, label }: Omit<HsmKeyFile, "pin">): string {
  return JSON.stringify([HSM_KEY_FILE_VERSION, publicKey, module, token, label]);
}

/** Parses and validates the JSON of an HSM key file. Returns undefined if it is invalid. */
export function parseHsmKeyFile(text: string): HsmKeyFile | undefined {
  let fields: Readonly<Record<string, unknown>>;
  try {
    fields = { ...JSON.parse(text) };
  } catch {
    return undefined;
  }
  const { touchmarkHsmKey, publicKey, module, token, label, pin } = fields;
  if (touchmarkHsmKey !== HSM_KEY_FILE_VERSION || !isSealedSecret(pin)) return undefined;
  if (typeof publicKey !== "string" || hexToBytes(publicKey) === undefined) return undefined;
  if (typeof module !== "string" || typeof token !== "string" || typeof label !== "string") return undefined;
  return { touchmarkHsmKey, publicKey, module, token, label, pin };
}
