/**
 * The personal data that a registrar holds. It has a database file of its own, which is small enough to rewrite
 * after each erasure. Keep every name and email address in it, and never log one.
 */
import { type WrappedKey, wrappedKeySchema } from "@touchmark/client/keys";
import { bytesOf } from "@touchmark/client/native";
import { bytesToHex, decode, encode, type Id, isRejection, type Schema, toId } from "@touchmark/core";
import { type ApplicantDetails, applicantSchema } from "@touchmark/tasks/internal/identity";
import { Database, type Row } from "../server/database.ts";
import { HttpError } from "../server/http-error.ts";

export interface Person {
  /** The key with which the person applied. */
  readonly key: Uint8Array;
  /** Undefined while the application waits. */
  readonly account: Id<"acct"> | undefined;
  readonly email: string;
  readonly details: ApplicantDetails;
  readonly receivedAtMs: number;
}

/** A participant, an applicant, or both. */
export interface Subject {
  readonly key?: Uint8Array | undefined;
  readonly account?: Id<"acct"> | undefined;
}

export interface StoredPasskey {
  readonly wrapped: WrappedKey;
  /** The passkey's own public key, in COSE format. */
  readonly verificationKey: Uint8Array;
  readonly counter: number;
  readonly account: Id<"acct"> | undefined;
}

const FILE_NAME = "registrar.sqlite";

const TABLES = `
  PRAGMA temp_store = MEMORY;
  CREATE TABLE IF NOT EXISTS people (
    key TEXT PRIMARY KEY, account BLOB UNIQUE, email TEXT NOT NULL UNIQUE, kind TEXT NOT NULL,
    details BLOB NOT NULL, received_at INTEGER NOT NULL);
  CREATE TABLE IF NOT EXISTS passkeys (
    credential TEXT PRIMARY KEY, key TEXT NOT NULL, account BLOB, wrapped BLOB NOT NULL,
    verification_key BLOB NOT NULL, counter INTEGER NOT NULL);
  CREATE INDEX IF NOT EXISTS passkeys_by_key ON passkeys (key);
  CREATE INDEX IF NOT EXISTS passkeys_by_account ON passkeys (account);
  CREATE TABLE IF NOT EXISTS unfinished_erasures (id INTEGER PRIMARY KEY AUTOINCREMENT);`;

const OF_SUBJECT = "key = ? OR account = ?";

function parametersOf({ key, account }: Subject) {
  return [key === undefined ? null : bytesToHex(key), account ?? null];
}

function decoded<T>(schema: Schema<T>, value: unknown): T {
  const result = decode(schema, bytesOf(value));
  if (isRejection(result)) throw new Error(`${FILE_NAME} is damaged (${result})`);
  return result;
}

function accountOf({ account }: Row): Id<"acct"> | undefined {
  return account instanceof Uint8Array ? toId("acct", account) : undefined;
}

function personOf(row: Row): Person {
  return {
    key: Uint8Array.fromHex(String(row["key"])),
    account: accountOf(row),
    email: String(row["email"]),
    details: decoded(applicantSchema, row["details"]),
    receivedAtMs: Number(row["received_at"]),
  };
}

function passkeyOf(row: Row): StoredPasskey {
  return {
    wrapped: decoded(wrappedKeySchema, row["wrapped"]),
    verificationKey: bytesOf(row["verification_key"]),
    counter: Number(row["counter"]),
    account: accountOf(row),
  };
}

export class People {
  /** A table with `REFERENCES people (account) ON DELETE CASCADE` is erased with the person. */
  readonly db: Database;

  constructor(directory: string) {
    this.db = new Database(directory, FILE_NAME);
    this.db.define(TABLES);
  }

  find(subject: Subject): Person | undefined {
    const row = this.db.get(`SELECT * FROM people WHERE ${OF_SUBJECT}`, parametersOf(subject));
    return row && personOf(row);
  }

  findByEmail(email: string): Person | undefined {
    const row = this.db.get("SELECT * FROM people WHERE email = ?", [email]);
    return row && personOf(row);
  }

  /** The applications of this kind that have no account yet, oldest first. */
  waiting(kind: ApplicantDetails["kind"]): readonly Person[] {
    const query = "SELECT * FROM people WHERE account IS NULL AND kind = ? ORDER BY received_at, key";
    return this.db.all(query, [kind]).map(personOf);
  }

  add({ key, account, email, details, receivedAtMs }: Person): void {
    const encoded = encode(applicantSchema, details);
    const values = [bytesToHex(key), account ?? null, email, details.kind, encoded, receivedAtMs];
    this.db.run("INSERT INTO people VALUES (?, ?, ?, ?, ?, ?)", values);
  }

  /** Records the account of an application. Returns false if that was done before, or the person was erased. */
  setAccount(key: Uint8Array, account: Id<"acct">): boolean {
    const values = [account, bytesToHex(key)];
    return this.db.transaction(() => {
      this.db.run("UPDATE passkeys SET account = ? WHERE key = ?", values);
      return this.db.run("UPDATE people SET account = ? WHERE key = ? AND account IS NULL", values) > 0;
    });
  }

  passkey(credential: string): StoredPasskey | undefined {
    const row = this.db.get("SELECT * FROM passkeys WHERE credential = ?", [credential]);
    return row && passkeyOf(row);
  }

  passkeysOf(subject: Subject): readonly StoredPasskey[] {
    const query = `SELECT * FROM passkeys WHERE ${OF_SUBJECT} ORDER BY rowid`;
    return this.db.all(query, parametersOf(subject)).map(passkeyOf);
  }

  /** Keeps the account's newest `max` passkeys, and none that wraps an earlier key. */
  addPasskey({ wrapped, verificationKey, counter, account }: StoredPasskey, max: number): void {
    const { credential, publicKey: key } = wrapped;
    this.db.transaction(() => {
      // Anyone can claim any credential id, because a registration needs no signature of the passkey.
      if ((this.passkey(credential)?.wrapped.publicKey ?? key) !== key) {
        throw new HttpError(
          409,
          "PASSKEY_TAKEN",
          "This passkey belongs to another account. Create a new one.",
        );
      }
      const values = [
        credential,
        key,
        account ?? null,
        encode(wrappedKeySchema, wrapped),
        verificationKey,
        counter,
      ];
      this.db.run("INSERT OR IGNORE INTO passkeys VALUES (?, ?, ?, ?, ?, ?)", values);
      this.db.run(
        `DELETE FROM passkeys WHERE (${OF_SUBJECT})
           AND rowid NOT IN (SELECT rowid FROM passkeys WHERE key = ? ORDER BY rowid DESC LIMIT ?)`,
        [key, account ?? null, key, max],
      );
    });
  }

  setCounter(credential: string, counter: number): void {
    this.db.run("UPDATE passkeys SET counter = max(counter, ?) WHERE credential = ?", [counter, credential]);
  }

  /** Deletes the rows, and returns whether there were any. `finishErasures` then removes their bytes. */
  remove(subject: Subject): boolean {
    return this.db.transaction(() => {
      const person = this.find(subject);
      const owner = parametersOf({
        key: subject.key ?? person?.key,
        account: subject.account ?? person?.account,
      });
      const removed = ["people", "passkeys"]
        .map((table) => this.db.run(`DELETE FROM ${table} WHERE ${OF_SUBJECT}`, owner))
        .some((count) => count > 0);
      if (removed) this.db.run("INSERT INTO unfinished_erasures DEFAULT VALUES");
      return removed;
    });
  }

  /**
   * `secure_delete` can miss the copies that a page split left behind, so the file is rewritten. The write-ahead
   * log holds old pages until it is truncated. The marker is deleted last, so a crash only repeats the work.
   */
  finishErasures(): void {
    const last = this.db.get("SELECT max(id) AS id FROM unfinished_erasures")?.["id"] ?? null;
    if (last === null) return;
    this.db.define("VACUUM");
    if (this.db.get("PRAGMA wal_checkpoint(TRUNCATE)")?.["busy"] !== 0) {
      throw new HttpError(503, "BUSY", "Another process is reading the database. Repeat the erasure.");
    }
    this.db.run("DELETE FROM unfinished_erasures WHERE id <= ?", [last]);
  }
}
