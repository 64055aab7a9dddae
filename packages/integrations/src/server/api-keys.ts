/** The API keys that the organisation gives to its own systems and to partners. */
import { createHash, randomBytes } from "node:crypto";
import { InputError } from "@touchmark/client";
import type { Row, Sql, SqlValue } from "@touchmark/client/native";
import type { SharedDatabase } from "./shared-database.ts";

/** The most that a key may spend in any period of this length. It may spend no other currency. */
export interface SpendingLimit {
  readonly currency: string;
  /** In minor units. */
  readonly amount: number;
  readonly periodMs: number;
}

export interface ApiKey {
  /** Identifies the caller. A name is never reused, so a new key cannot inherit an old key's data. */
  readonly name: string;
  readonly scopes: readonly string[];
  /** An ISO 8601 time. */
  readonly created: string;
  /** How much of the organisation's storage the key's EPCIS captures may use in total. */
  readonly captureQuotaBytes: number;
  /** Without it, only the server's own limit on the ledger applies. */
  readonly limit?: SpendingLimit | undefined;
}

interface KeyOptions extends Pick<ApiKey, "limit"> {
  readonly captureQuotaBytes?: number | undefined;
}

/** A tenth of an organisation's default storage quota. */
const DEFAULT_CAPTURE_QUOTA_BYTES = 2 ** 30;

/** It differs from the prefix of a node's API keys, so that the two are not confused. */
const PREFIX = "tmi_";
const SECRET_BYTES = 32;
const NAME = /^[a-z0-9][a-z0-9_-]{0,63}$/;

const TABLE = `CREATE TABLE IF NOT EXISTS api_keys (
  name TEXT PRIMARY KEY, digest TEXT NOT NULL UNIQUE, scopes TEXT NOT NULL, created TEXT NOT NULL,
  capture_quota BIGINT NOT NULL, spending_limit TEXT, is_revoked INTEGER NOT NULL DEFAULT 0)`;
const SELECT_ACTIVE = "SELECT * FROM api_keys WHERE is_revoked = 0";

function digestOf(secret: string): string {
  return createHash("sha256").update(secret).digest("hex");
}

function keyOf({ name, scopes, created, capture_quota, spending_limit }: Row): ApiKey {
  return {
    name: String(name),
    scopes: String(scopes).split(" "),
    created: String(created),
    captureQuotaBytes: Number(capture_quota),
    limit: spending_limit === null ? undefined : JSON.parse(String(spending_limit)),
  };
}

/** Finds the API key with this name. Undefined if it was revoked. */
export async function activeKey(sql: Sql, name: string): Promise<ApiKey | undefined> {
  const [row] = await sql.query(`${SELECT_ACTIVE} AND name = ?`, [name]);
  return row && keyOf(row);
}

export class ApiKeys {
  private readonly sql: Sql;

  private constructor(sql: Sql) {
    this.sql = sql;
  }

  static async open(shared: SharedDatabase): Promise<ApiKeys> {
    await shared.define(TABLE);
    return new ApiKeys(shared);
  }

  /** Returns the secret. Only its digest is stored. */
  async create(name: string, scopes: readonly string[], options: KeyOptions = {}): Promise<string> {
    const { captureQuotaBytes = DEFAULT_CAPTURE_QUOTA_BYTES, limit } = options;
    if (!NAME.test(name)) {
      throw new InputError(
        `invalid API key name ${JSON.stringify(name)}`,
        "Use up to 64 lowercase letters, digits, hyphens and underscores.",
      );
    }

    const secret = PREFIX + randomBytes(SECRET_BYTES).toHex();
    const scopeList = [...new Set(scopes)].join(" ");
    const created = new Date().toISOString();
    const added = await this.sql.query(
      "INSERT INTO api_keys VALUES (?, ?, ?, ?, ?, ?, 0) ON CONFLICT DO NOTHING RETURNING name",
      [name, digestOf(secret), scopeList, created, captureQuotaBytes, JSON.stringify(limit)],
    );
    if (added.length === 1) return secret;

    throw new InputError(
      `the API key name ${name} is taken`,
      "Choose another name. The name of a revoked key cannot be used again.",
    );
  }

  async find(secret: string): Promise<ApiKey | undefined> {
    const [row] = await this.sql.query(`${SELECT_ACTIVE} AND digest = ?`, [digestOf(secret)]);
    return row && keyOf(row);
  }

  async list(): Promise<readonly ApiKey[]> {
    return (await this.sql.query(`${SELECT_ACTIVE} ORDER BY name`)).map(keyOf);
  }

  async isRevoked(name: string): Promise<boolean> {
    return (await activeKey(this.sql, name)) === undefined;
  }

  setCaptureQuota(name: string, bytes: number): Promise<void> {
    return this.update(name, "capture_quota", bytes);
  }

  setLimit(name: string, limit: SpendingLimit): Promise<void> {
    return this.update(name, "spending_limit", JSON.stringify(limit));
  }

  revoke(name: string): Promise<void> {
    return this.update(name, "is_revoked", 1);
  }

  private async update(name: string, column: string, value: SqlValue): Promise<void> {
    const statement = `UPDATE api_keys SET ${column} = ? WHERE name = ? AND is_revoked = 0 RETURNING name`;
    if ((await this.sql.query(statement, [value, name])).length > 0) return;
    throw new InputError(
      `no API key is named ${name}`,
      "See `touchmark integrations key list`.",
      "NOT_FOUND",
    );
  }
}
