import { createPublicKey, type KeyObject } from "node:crypto";
import type { SignatureAlgorithm } from "@touchmark/core";

/**
 * To parse a key costs node:crypto most of a verification (P-256 has to take a square root), so the last few are
 * remembered; the oldest leaves first. But a chip is seldom heard twice in a row, and key objects that live for a while
 * scatter OpenSSL's memory, which slows every verification (ADR 21). So only a key that comes again becomes an object.
 */
export const PARSED_KEYS_MAX = 1_024;

/** The SubjectPublicKeyInfo of RFC 8410 and RFC 5480, with room for a key's bytes at its end. */
const INFO: Readonly<Record<SignatureAlgorithm, Buffer>> = {
  ed25519: Buffer.from(`302a300506032b6570032100${"00".repeat(32)}`, "hex"),
  p256: Buffer.from(`3039301306072a8648ce3d020106082a8648ce3d030107032200${"00".repeat(33)}`, "hex"),
};

export class ParsedKeys {
  readonly #info: Buffer;
  /** Nothing for a key that came once. */
  readonly #keys = new Map<string, KeyObject | undefined>();

  constructor(algorithm: SignatureAlgorithm) {
    this.#info = INFO[algorithm];
  }

  get size(): number {
    return this.#keys.size;
  }

  /** An admissible key (W-21, W-23) as node:crypto takes it. Whoever parses one that is no point of the curve throws. */
  get(publicKey: Uint8Array): KeyObject | string {
    this.#info.set(publicKey, this.#info.length - publicKey.length);
    const name = this.#info.toString("base64");
    const known = this.#keys.get(name);
    if (known !== undefined) return known;
    // Of all forms node:crypto reads this one quickest.
    const text = `-----BEGIN PUBLIC KEY-----\n${name}\n-----END PUBLIC KEY-----`;
    const parsed = this.#keys.has(name) ? createPublicKey(text) : undefined;
    this.#keys.set(name, parsed);
    if (this.#keys.size > PARSED_KEYS_MAX) {
      const [oldest = name] = this.#keys.keys();
      this.#keys.delete(oldest);
    }
    return parsed ?? text;
  }
}
