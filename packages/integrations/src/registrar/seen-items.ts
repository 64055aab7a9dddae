/** The inbox items that the server has found for each person, and whether an email has covered them. */
import type { Id } from "@touchmark/core";
import type { Database } from "../server/database.ts";

const DAY_MS = 24 * 3_600_000;
/** An item that no poll has found for this long has ended. Reading even a very large inbox takes much less time. */
const FORGET_AFTER_DAYS = 7;

const TABLE = `CREATE TABLE IF NOT EXISTS seen_items (
  account BLOB NOT NULL REFERENCES people (account) ON DELETE CASCADE, email TEXT NOT NULL, name TEXT NOT NULL,
  seen_on INTEGER NOT NULL, is_mailed INTEGER NOT NULL DEFAULT 0, PRIMARY KEY (account, email, name))`;

/** It writes a known item only once a day. */
const ADD = `INSERT INTO seen_items (account, email, name, seen_on) VALUES (?, ?, ?, ?)
  ON CONFLICT DO UPDATE SET seen_on = excluded.seen_on WHERE seen_on < excluded.seen_on`;

const OWN_ROWS = "account = ? AND email = ?";
const IS_LISTED = "name IN (SELECT value FROM json_each(?))";

export class SeenItems {
  private readonly db: Database;
  private readonly email: string;

  /** `db` has the table `people`. `email` names the kind of email that covers these items. */
  constructor(db: Database, email: "notice" | "summary") {
    this.db = db;
    this.email = email;
    db.define(TABLE);
  }

  add(account: Id<"acct">, names: readonly string[], nowMs: number): void {
    const { db, email } = this;
    const today = Math.floor(nowMs / DAY_MS);

    db.transaction(() => {
      for (const name of names) db.run(ADD, [account, email, name, today]);
      db.run(`DELETE FROM seen_items WHERE ${OWN_ROWS} AND seen_on < ?`, [
        account,
        email,
        today - FORGET_AFTER_DAYS,
      ]);
    });
  }

  keepOnly(account: Id<"acct">, names: readonly string[]): void {
    const statement = `DELETE FROM seen_items WHERE ${OWN_ROWS} AND NOT ${IS_LISTED}`;
    this.db.run(statement, [account, this.email, JSON.stringify(names)]);
  }

  /** The names of the items that no email has covered. */
  unmailed(account: Id<"acct">): readonly string[] {
    const statement = `SELECT name FROM seen_items WHERE ${OWN_ROWS} AND NOT is_mailed`;
    return this.db.all(statement, [account, this.email]).map((it) => String(it["name"]));
  }

  setMailed(account: Id<"acct">, names: readonly string[], isMailed: boolean): void {
    const statement = `UPDATE seen_items SET is_mailed = ? WHERE ${OWN_ROWS} AND ${IS_LISTED}`;
    this.db.run(statement, [Number(isMailed), account, this.email, JSON.stringify(names)]);
  }
}
