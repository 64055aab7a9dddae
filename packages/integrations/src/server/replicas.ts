/** Only the primary replica runs the features that keep their data in its own directory. */
import { randomUUID } from "node:crypto";
import { InputError } from "@touchmark/client";
import type { Database } from "./database.ts";
import type { SharedDatabase } from "./shared-database.ts";

/** Stores the value unless the name already has one. Returns whether it now has this value. */
async function claim(shared: SharedDatabase, name: string, value: string): Promise<boolean> {
  await shared.define("CREATE TABLE IF NOT EXISTS claims (name TEXT PRIMARY KEY, value TEXT NOT NULL)");
  await shared.query("INSERT INTO claims VALUES (?, ?) ON CONFLICT DO NOTHING", [name, value]);
  return (await shared.query("SELECT 1 FROM claims WHERE name = ? AND value = ?", [name, value])).length > 0;
}

function directoryId(db: Database): string {
  db.define("CREATE TABLE IF NOT EXISTS directory (id TEXT NOT NULL)");
  db.run("INSERT INTO directory SELECT ? WHERE NOT EXISTS (SELECT * FROM directory)", [randomUUID()]);
  return String(db.get("SELECT id FROM directory")?.["id"]);
}

export async function requireOwner(shared: SharedDatabase, owner: string): Promise<void> {
  if (await claim(shared, "owner", owner)) return;
  throw new InputError(
    `the server's journal does not belong to ${owner}`,
    "Set `database-url` to another database, or choose the right key and network.",
  );
}

/** The first data directory that asks becomes the primary's. */
export async function requirePrimary(shared: SharedDatabase, db: Database): Promise<void> {
  if (shared.dialect === "sqlite" || (await claim(shared, "primary", directoryId(db)))) return;
  throw new InputError(
    "another data directory belongs to the primary replica",
    "Set `secondary: true` on every other replica. If the primary's directory is lost, run `touchmark integrations promote`.",
  );
}

export async function promote(shared: SharedDatabase, db: Database): Promise<void> {
  const id = directoryId(db);
  if (!(await claim(shared, "primary", id))) {
    await shared.query("UPDATE claims SET value = ? WHERE name = 'primary'", [id]);
  }
}
