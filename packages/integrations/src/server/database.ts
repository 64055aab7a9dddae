/** The server's SQLite database. Commands can use it while the server runs. */

import { join } from "node:path";
import { InputError } from "@touchmark/client";
import { createDirectory, Sqlite, tryLock } from "@touchmark/client/native";

export type { SqliteParameters as Parameters, SqliteRow as Row } from "@touchmark/client/native";

/** How long a write waits for another process's write. */
const BUSY_TIMEOUT_MS = 10_000;
const SETUP = `PRAGMA busy_timeout = ${BUSY_TIMEOUT_MS}; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL;
  PRAGMA foreign_keys = ON; PRAGMA secure_delete = ON`;

/** Changes are durable once they are committed. */
export class Database extends Sqlite {
  readonly path: string;

  constructor(directory: string, fileName = "integrations.sqlite") {
    // The database holds private events and webhook secrets, so only the owner may enter the directory.
    createDirectory(directory);
    const path = join(directory, fileName);
    super(path, { setup: SETUP });
    this.path = path;
  }

  /** Deleted personal data stays in the write-ahead log until this is called, outside a transaction. */
  eraseDeleted(): void {
    this.define("PRAGMA wal_checkpoint(TRUNCATE)");
  }
}

/** Keeps a second server out of the directory. */
export function lockDirectory(directory: string): { release(): void } {
  const lock = tryLock(join(directory, "server.lock"));
  if (lock !== undefined) return { release: () => lock.close() };
  throw new InputError(
    `another integration server is using ${directory}`,
    "Stop the other server, or set `data` to another directory.",
  );
}
