/**
 * The passphrase recipient of the `age` format (https://age-encryption.org/v1), on Node's scrypt. The library's
 * own scrypt is slower and blocks the thread, so it could not run beside the decryption of a key file.
 */
import { createCipheriv, createDecipheriv, randomBytes, scrypt } from "node:crypto";
import { base64nopad } from "@scure/base";
import { scryptCostOf } from "@touchmark/light";
import type { Identity, Recipient } from "age-encryption";

const LABEL = Buffer.from("age-encryption.org/v1/scrypt");
const CIPHER = "chacha20-poly1305";
const LOG_COST_MAX = 20;
const BLOCK_SIZE = 8;
const SALT_BYTES = 16;
const FILE_KEY_BYTES = 16;
const TAG_BYTES = 16;
const WRAP_KEY_BYTES = 32;
/** Each wrapping key is used once. */
const ZERO_NONCE = new Uint8Array(12);

function deriveKey(passphrase: string, salt: Uint8Array, logCost: number): Promise<Uint8Array> {
  const options = { N: 2 ** logCost, r: BLOCK_SIZE, p: 1, maxmem: 256 * BLOCK_SIZE * 2 ** logCost };
  return new Promise((resolve, fail) => {
    // Normalise as key files do, so that a passphrase opens either both files or neither.
    scrypt(
      passphrase.normalize("NFKC"),
      Buffer.concat([LABEL, salt]),
      WRAP_KEY_BYTES,
      options,
      (error, key) => (error === null ? resolve(key) : fail(error)),
    );
  });
}

export function passphraseRecipient(passphrase: string): Recipient {
  return {
    async wrapFileKey(fileKey) {
      const salt = randomBytes(SALT_BYTES);
      const logCost = Math.log2(scryptCostOf(passphrase));
      const key = await deriveKey(passphrase, salt, logCost);
      const cipher = createCipheriv(CIPHER, key, ZERO_NONCE, { authTagLength: TAG_BYTES });
      const body = Buffer.concat([cipher.update(fileKey), cipher.final(), cipher.getAuthTag()]);
      return [{ args: ["scrypt", base64nopad.encode(salt), `${logCost}`], body }];
    },
  };
}

/** Calls `passphrase` only if the file is encrypted with one. */
export function passphraseIdentity(passphrase: () => Promise<string>): Identity {
  return {
    async unwrapFileKey([stanza, ...others]) {
      // The format requires a passphrase to be the only recipient, so that it also authenticates the file.
      if (stanza === undefined || others.length > 0) return null;
      const { args, body } = stanza;
      const logCost = /^scrypt [A-Za-z0-9+/]{21}[AQgw] [1-9]\d?$/.test(args.join(" ")) && Number(args[2]);
      if (logCost === false || logCost > LOG_COST_MAX || body.length !== FILE_KEY_BYTES + TAG_BYTES) {
        return null;
      }
      const key = await deriveKey(await passphrase(), base64nopad.decode(`${args[1]}`), logCost);
      const cipher = createDecipheriv(CIPHER, key, ZERO_NONCE, { authTagLength: TAG_BYTES });
      cipher.setAuthTag(body.subarray(FILE_KEY_BYTES));
      try {
        return Buffer.concat([cipher.update(body.subarray(0, FILE_KEY_BYTES)), cipher.final()]);
      } catch {
        return null;
      }
    },
  };
}
