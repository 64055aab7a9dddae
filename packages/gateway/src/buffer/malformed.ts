/** Input that could not be parsed, kept for the operator. */

import { bytesOf } from "@touchmark/client/native";
import type { Nanos } from "@touchmark/core";
import type { Malformed } from "../machine-data/input.ts";
import { now } from "../machine-data/time.ts";
import { type Database, nanosOf } from "./database.ts";

/** Older entries are removed, so that a faulty source cannot fill the disk. */
const ENTRIES_MAX = 1_000;
const DATA_BYTES_MAX = 64 * 1_024;

export interface MalformedEntry {
  readonly input: string;
  readonly time: Nanos;
  readonly reason: string;
  readonly data: Uint8Array;
}

export function keepMalformed(database: Database, input: string, { reason, data }: Malformed): void {
  const bytes = (typeof data === "string" ? Buffer.from(data) : data).subarray(0, DATA_BYTES_MAX);
  const sql = "INSERT INTO malformed (input, time, reason, data) VALUES (?, ?, ?, ?)";
  // SQLite would store an empty view of an empty buffer as NULL.
  database.run(sql, [input, now(), reason, bytes.length === 0 ? Buffer.alloc(1).subarray(0, 0) : bytes]);
  database.run("DELETE FROM malformed WHERE id <= last_insert_rowid() - ?", [ENTRIES_MAX]);
}

/** Oldest first. */
export function listMalformed(database: Database): readonly MalformedEntry[] {
  return database.all("SELECT input, time, reason, data FROM malformed ORDER BY id").map((row) => ({
    input: String(row["input"]),
    time: nanosOf(row["time"]),
    reason: String(row["reason"]),
    data: bytesOf(row["data"]),
  }));
}
