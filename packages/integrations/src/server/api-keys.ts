/** The API keys that the organisation gives to its own systems and to partners. */
import { createHash, randomBytes } from "node:crypto";
import { InputError } from "@touchmark/client";
import type { Database, Row } from "./database.ts";

export interface ApiKey {
  /** Identifies the caller. A name is never reused, so a new key cannot inherit an old key's data. */
  readonly name: string;
  readonly scopes: readonly string[];
  /** An ISO 8601 time. */
  readonly created: string;
  /** How much of the organisation's storage the key's EPCIS captures may use in total. */
  readonly captureQuotaBytes: number;
}

/** A tenth of an organisation's default storage quota. */
const DEFAULT_CAPTURE_QUOTA_BYTES = 2 ** 30;

/** It differs from the prefix of a node's API keys, so that the two are not confused. */
const PREFIX = "tmi_";
const SECRET_BYTES = 32;
const NAME = /^[a-z0-9][a-z0-9_-]{0,63}$/;

export const API_KEYS_TABLE = `CREATE TABLE IF NOT EXISTS api_keys (
  name TEXT PRIMARY KEY, digest TEXT NOT NULL UNIQUE, scopes TEXT NOT NULL, created TEXT NOT NULL,
  capture_quota INTEGER NOT NULL, is_revoked INTEGER NOT NULL DEFAULT 0)`;

function digestOf(secret: string): string {
  return createHash("sha256").update(secret).digest("hex");
}

function keyOf({ name, scopes, created, capture_quota }: Row): ApiKey {
  return {
    name: String(name),
    scopes: String(scopes).split(" "),
    created: String(created),
    captureQuotaBytes: Number(capture_quota),
  };
}

function unknownKey(name: string): InputError {
  return new InputError(`no API key is named ${name}`, "See `touchmark integrations key list`.", "NOT_FOUND");
}

export class ApiKeys {
  private readonly db: Database;

  constructor(db: Database) {
    this.db = db;
    db.define(API_KEYS_TABLE);
  }

  /** Returns the secret. Only its digest is stored. */
  create(name: string, scopes: readonly string[], captureQuotaBytes = DEFAULT_CAPTURE_QUOTA_BYTES): string {
    if (!NAME.test(name))
      throw new InputError(
        `invalid API key name ${JSON.stringify(name)}`,
        "Use up to 64 lowercase letters, digits, hyphens and underscores.",
      );
    const secret = PREFIX + randomBytes(SECRET_BYTES).toString("hex");
    const added = this.db.run(
      "INSERT INTO api_keys (name, digest, scopes, created, capture_quota) VALUES (?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
      [name, digestOf(secret), [...new Set(scopes)].join(" "), new Date().toISOString(), captureQuotaBytes],
    );
    if (added === 1) return secret;
    throw new InputError(
      `the API key name ${name} is taken`,
      "Choose another name. The name of a revoked key cannot be used again.",
    );
  }

  find(secret: string): ApiKey | undefined {
    const row = this.db.get("SELECT * FROM api_keys WHERE digest = ? AND NOT is_revoked", [digestOf(secret)]);
    return row && keyOf(row);
  }

  list(): readonly ApiKey[] {
    return this.db.all("SELECT * FROM api_keys WHERE NOT is_revoked ORDER BY name").map(keyOf);
  }

  setCaptureQuota(name: string, bytes: number): void {
    const statement = "UPDATE api_keys SET capture_quota = ? WHERE name = ? AND NOT is_revoked";
    if (this.db.run(statement, [bytes, name]) === 0) throw unknownKey(name);
  }

  revoke(name: string): void {
    if (this.db.run("UPDATE api_keys SET is_revoked = 1 WHERE name = ?", [name]) === 0)
      throw unknownKey(name);
  }
}
