/** The durable queue of capture jobs, and the organisation's files that may hold captures. */
import { formatSize } from "@touchmark/client/text";
import { type Id, toId } from "@touchmark/core";
import { FILE_CHARGE_BYTES_MIN } from "@touchmark/state";
import type { ApiKey } from "../server/api-keys.ts";
import type { Database, Row } from "../server/database.ts";
import { HttpError } from "../server/http-error.ts";
import type { Capture } from "./capture-file.ts";

/** A job is running while it has `content`. It has a `file` once that is replicated. */
const TABLES = `
  CREATE TABLE IF NOT EXISTS epcis_jobs (
    id TEXT PRIMARY KEY, partner TEXT NOT NULL, created_at TEXT NOT NULL, finished_at TEXT, file TEXT,
    errors TEXT NOT NULL DEFAULT '[]', content TEXT);
  CREATE INDEX IF NOT EXISTS epcis_jobs_partner ON epcis_jobs (partner);
  CREATE INDEX IF NOT EXISTS epcis_jobs_running ON epcis_jobs (partner) WHERE finished_at IS NULL;
  CREATE TABLE IF NOT EXISTS epcis_usage (partner TEXT PRIMARY KEY, bytes INTEGER NOT NULL);
  CREATE TABLE IF NOT EXISTS epcis_anchors (
    seq INTEGER PRIMARY KEY, file BLOB NOT NULL, failures INTEGER NOT NULL DEFAULT 0,
    retry_at INTEGER NOT NULL DEFAULT 0)`;
const COLUMNS = "rowid, id, partner, created_at, finished_at, file, errors";

export interface CaptureError {
  readonly status: number;
  readonly detail: string;
}

export interface CaptureJob {
  readonly rowid: number;
  readonly id: string;
  readonly partner: string;
  readonly createdAt: string;
  readonly finishedAt: string | undefined;
  readonly file: string | undefined;
  readonly errors: readonly CaptureError[];
}

export interface Anchor {
  /** The position of its `file.registered` in the event log. */
  readonly seq: number;
  readonly file: Id<"file">;
  readonly failures: number;
}

function jobOf(row: Row): CaptureJob {
  return {
    rowid: Number(row["rowid"]),
    id: String(row["id"]),
    partner: String(row["partner"]),
    createdAt: String(row["created_at"]),
    finishedAt: row["finished_at"]?.toString(),
    file: row["file"]?.toString(),
    errors: JSON.parse(String(row["errors"])),
  };
}

/** The ledger charges a small file the same minimum. */
function chargeOf(content: string): number {
  return Math.max(Buffer.byteLength(content), FILE_CHARGE_BYTES_MIN);
}

export class CaptureJobs {
  private readonly db: Database;

  constructor(db: Database) {
    this.db = db;
    db.define(TABLES);
  }

  /** Replaces a failed job for the same content. Every job counts towards the quota, because a failed one takes space too. */
  add({ id, partner, content }: Capture, createdAt: string): void {
    const statement = "REPLACE INTO epcis_jobs (id, partner, created_at, content) VALUES (?, ?, ?, ?)";
    const charge =
      "INSERT INTO epcis_usage VALUES (?, ?) ON CONFLICT DO UPDATE SET bytes = bytes + excluded.bytes";
    this.db.transaction(() => {
      this.db.run(statement, [id, partner, createdAt, content]);
      this.db.run(charge, [partner, chargeOf(content)]);
    });
  }

  usedBytes(partner: string): number {
    return Number(this.db.get("SELECT bytes FROM epcis_usage WHERE partner = ?", [partner])?.["bytes"] ?? 0);
  }

  /** Throws `HttpError` if the capture does not fit in the key's quota. */
  checkQuota({ name, captureQuotaBytes }: ApiKey, { content }: Capture): void {
    const used = this.usedBytes(name);
    const needed = chargeOf(content);
    if (used + needed <= captureQuotaBytes) return;
    throw new HttpError(
      413,
      "CAPTURE_QUOTA_EXCEEDED",
      `The document needs ${formatSize(needed)}, but your API key has used ${formatSize(used)} of its capture quota of ${formatSize(captureQuotaBytes)}. Ask the server's operator to run \`touchmark integrations key set-quota ${name} SIZE\`.`,
    );
  }

  find(id: string): CaptureJob | undefined {
    return this.select("id = ?", [id])[0];
  }

  list(partner: string, afterRowid: number, limit: number): readonly CaptureJob[] {
    return this.select("partner = ? AND rowid > ? ORDER BY rowid LIMIT ?", [partner, afterRowid, limit]);
  }

  countRunning(partner: string): number {
    return this.select("partner = ? AND finished_at IS NULL", [partner]).length;
  }

  nextToStore(): CaptureJob | undefined {
    return this.select("finished_at IS NULL AND file IS NULL ORDER BY created_at, rowid LIMIT 1", [])[0];
  }

  contentOf({ id }: CaptureJob): string {
    return String(this.db.get("SELECT content FROM epcis_jobs WHERE id = ?", [id])?.["content"]);
  }

  setFile(id: string, file: string): void {
    this.db.run("UPDATE epcis_jobs SET file = ? WHERE id = ?", [file, id]);
  }

  finish(id: string, errors: readonly CaptureError[]): void {
    const statement = "UPDATE epcis_jobs SET finished_at = ?, errors = ?, content = NULL WHERE id = ?";
    this.db.run(statement, [new Date().toISOString(), JSON.stringify(errors), id]);
  }

  addAnchor(seq: number, file: Id<"file">): void {
    this.db.run("INSERT INTO epcis_anchors (seq, file) VALUES (?, ?)", [seq, file]);
  }

  nextAnchor(): Anchor | undefined {
    const statement = "SELECT * FROM epcis_anchors WHERE retry_at <= ? ORDER BY seq LIMIT 1";
    const { seq, file, failures } = this.db.get(statement, [Date.now()]) ?? {};
    if (!(file instanceof Uint8Array)) return undefined;
    return { seq: Number(seq), file: toId("file", file), failures: Number(failures) };
  }

  retryAnchor({ seq }: Anchor, delayMs: number): void {
    const statement = "UPDATE epcis_anchors SET failures = failures + 1, retry_at = ? WHERE seq = ?";
    this.db.run(statement, [delayMs === 0 ? 0 : Date.now() + delayMs, seq]);
  }

  retryAllAnchors(): void {
    this.db.run("UPDATE epcis_anchors SET failures = 0, retry_at = 0");
  }

  removeAnchor({ seq }: Anchor): void {
    this.db.run("DELETE FROM epcis_anchors WHERE seq = ?", [seq]);
  }

  private select(condition: string, parameters: readonly (string | number)[]): readonly CaptureJob[] {
    return this.db.all(`SELECT ${COLUMNS} FROM epcis_jobs WHERE ${condition}`, parameters).map(jobOf);
  }
}
