/** The files that tasks take and produce. They are in the shared database, so that any replica can resume a task. */
import { createHash } from "node:crypto";
import { BYTES_TYPE, requiredText } from "@touchmark/api";
import { bytesOf, numberIn, textIn } from "@touchmark/client/native";
import { HttpError } from "../server/http-error.ts";
import type { SharedDatabase } from "../server/shared-database.ts";
import { BYTES, LINE, type Operation, objectOf, operation, TEXT } from "./operation.ts";

const UPLOAD_BYTES_MAX = 32 * 2 ** 20;
/** For each API key. */
const STORED_BYTES_MAX = 2 ** 30;
const STORED_FILES_MAX = 10_000;
/** Longer than a task can wait for an approver. */
const RETENTION_DAYS = 14;
const DAY_MS = 86_400_000;

export function requireUploadSize(bytes: number): void {
  if (bytes > UPLOAD_BYTES_MAX) {
    throw new HttpError(
      413,
      "FILE_TOO_LARGE",
      `This API takes and returns files of up to ${UPLOAD_BYTES_MAX} bytes.`,
    );
  }
}

export class Uploads {
  private readonly db: SharedDatabase;

  private constructor(db: SharedDatabase) {
    this.db = db;
  }

  static async open(db: SharedDatabase): Promise<Uploads> {
    await db.define(`CREATE TABLE IF NOT EXISTS uploads (
      caller TEXT NOT NULL, id TEXT NOT NULL, name TEXT NOT NULL, size BIGINT NOT NULL, expires BIGINT NOT NULL,
      content BYTEA NOT NULL, PRIMARY KEY (caller, id))`);
    await db.define("CREATE INDEX IF NOT EXISTS uploads_by_expiry ON uploads (expires)");
    return new Uploads(db);
  }

  /** The id depends only on the file, so a caller that starts again sends the same body with its idempotency key. */
  async add(caller: string, name: string, content: Uint8Array) {
    const id = createHash("sha256").update(`${name}\n`).update(content).digest("hex");
    const size = content.length;

    await this.db.query("DELETE FROM uploads WHERE expires < ?", [Date.now()]);
    const others = await this.db.query("SELECT size FROM uploads WHERE caller = ? AND id <> ?", [caller, id]);
    const total = others.reduce((sum, it) => sum + numberIn(it, "size"), size);
    if (others.length >= STORED_FILES_MAX || total > STORED_BYTES_MAX) {
      throw new HttpError(
        429,
        "UPLOAD_QUOTA",
        `An API key can store ${STORED_FILES_MAX} files and ${STORED_BYTES_MAX} bytes. Files expire after ${RETENTION_DAYS} days.`,
      );
    }

    await this.db.query(
      "INSERT INTO uploads VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT (caller, id) DO UPDATE SET expires = excluded.expires",
      [caller, id, name, size, Date.now() + RETENTION_DAYS * DAY_MS, content],
    );
    return { id, name, size, url: `/v1/uploads/${id}` };
  }

  /** Each use renews the file, so that it does not expire while its request waits. */
  async get(caller: string, id: string, field?: string) {
    const [row] = await this.db.query(
      "UPDATE uploads SET expires = ? WHERE caller = ? AND id = ? RETURNING *",
      [Date.now() + RETENTION_DAYS * DAY_MS, caller, id],
    );
    if (row !== undefined) return { name: textIn(row, "name"), content: bytesOf(row["content"]) };
    throw new HttpError(404, "NOT_FOUND", "This API key has no such upload. Upload the file again.").about(
      field,
    );
  }
}

export const UPLOAD = objectOf("Upload", { id: TEXT, name: TEXT, size: { type: "integer" }, url: TEXT });

export function uploadOperations(
  uploads: Pick<Uploads, "add" | "get">,
  scopes: Operation["scopes"],
): readonly Operation[] {
  const create = operation({
    method: "POST",
    path: "/v1/uploads",
    id: "createUpload",
    tag: "uploads",
    summary: `Store a file for ${RETENTION_DAYS} days, for use in tasks`,
    scopes,
    query: { name: requiredText("The file's name, such as hub.stl.", LINE) },
    body: { schema: BYTES, bytesMax: UPLOAD_BYTES_MAX },
    response: UPLOAD,
    handle: ({ body }, { name }, caller) => uploads.add(caller.name, name, body),
  });
  const download = operation({
    method: "GET",
    path: "/v1/uploads/{reference}",
    id: "getUpload",
    tag: "uploads",
    summary: "Download a file that you uploaded, or that your task produced",
    scopes,
    query: {},
    response: BYTES,
    async handle({ param, reply }, _, caller) {
      const { content } = await uploads.get(caller.name, param("reference"));
      // The web app shares this origin, so a browser must never render the file.
      reply.type(BYTES_TYPE).header("content-disposition", "attachment");
      return content;
    },
  });
  return [create, download];
}
