/** The people who have signed in, and their devices. Names are stored only here, never on the ledger. */
import { type Id, idFromText, idToText, isRejection } from "@touchmark/core";
import { HttpError } from "../server/http-error.ts";
import type { SharedDatabase } from "../server/shared-database.ts";

const TABLES = `
  CREATE TABLE IF NOT EXISTS sign_on_people (
    subject TEXT PRIMARY KEY, account TEXT, locked_until BIGINT NOT NULL, period BIGINT NOT NULL, used BIGINT NOT NULL);
  CREATE TABLE IF NOT EXISTS sign_on_names (account TEXT PRIMARY KEY, name TEXT NOT NULL);
  CREATE TABLE IF NOT EXISTS sign_on_devices (
    key BYTEA PRIMARY KEY, subject TEXT NOT NULL, refresh_token TEXT NOT NULL, confirmed BIGINT NOT NULL);
  CREATE INDEX IF NOT EXISTS sign_on_devices_by_time ON sign_on_devices (confirmed)`;

/** Longer than the timeouts of the provider and the ledger together. It runs out only after a crash. */
const LOCK_MS = 120_000;
const QUOTA_PERIOD_MS = 3_600_000;
/** One person must not use up the company's budget. A sign-in costs more, because it is a transaction. */
const QUOTA = 300;
const COSTS = { signIn: 25, renewal: 1 };
/** A device that was not used for this long must sign in again. */
const IDLE_MS_MAX = 7 * 24 * 3_600_000;

export class SignOnStore {
  private readonly db: SharedDatabase;

  private constructor(db: SharedDatabase) {
    this.db = db;
  }

  static async open(db: SharedDatabase): Promise<SignOnStore> {
    await db.define(TABLES);
    return new SignOnStore(db);
  }

  /**
   * Runs one request of a person at a time, across all replicas. Otherwise two first sign-ins would create two
   * accounts with a limit each, and two renewals would spend the same refresh token.
   */
  async withPerson<T>(
    subject: string,
    kind: keyof typeof COSTS,
    work: (account: Id<"acct"> | undefined) => Promise<T>,
  ): Promise<T> {
    const now = Date.now();
    const [row] = await this.db.query(
      `INSERT INTO sign_on_people AS known VALUES (?, NULL, ?, ?, ?) ON CONFLICT (subject) DO UPDATE
       SET locked_until = excluded.locked_until, period = excluded.period,
         used = excluded.used + CASE WHEN known.period = excluded.period THEN known.used ELSE 0 END
       WHERE known.locked_until < ? RETURNING account, used`,
      [subject, now + LOCK_MS, Math.floor(now / QUOTA_PERIOD_MS), COSTS[kind], now],
    );
    if (row === undefined) {
      throw new HttpError(
        409,
        "SIGN_ON_BUSY",
        "Another of your sign-ins is in progress. Try again in a moment.",
      );
    }
    try {
      if (Number(row["used"]) > QUOTA) {
        throw new HttpError(429, "RATE_LIMITED", "You have signed in too often. Try again in an hour.");
      }
      const account = idFromText("acct", String(row["account"]));
      return await work(isRejection(account) ? undefined : account);
    } finally {
      const unlock = "UPDATE sign_on_people SET locked_until = 0 WHERE subject = ? AND locked_until = ?";
      await this.db.query(unlock, [subject, now + LOCK_MS]);
    }
  }

  async saveAccount(subject: string, id: Id<"acct">): Promise<void> {
    const account = idToText("acct", id);
    await this.db.query("UPDATE sign_on_people SET account = ? WHERE subject = ?", [account, subject]);
  }

  /** Lets the account's person get a new one. Its name stays, because records refer to it. False if it is unknown. */
  async readmit(account: string): Promise<boolean> {
    const update = "UPDATE sign_on_people SET account = NULL WHERE account = ? RETURNING subject";
    return (await this.db.query(update, [account])).length > 0;
  }

  async saveName(id: Id<"acct">, name: string): Promise<void> {
    await this.db.query(
      "INSERT INTO sign_on_names VALUES (?, ?) ON CONFLICT (account) DO UPDATE SET name = excluded.name",
      [idToText("acct", id), name],
    );
  }

  async names(accounts: readonly Id<"acct">[]) {
    const texts = accounts.map((it) => idToText("acct", it));
    const rows = await this.db.query(
      `SELECT * FROM sign_on_names WHERE account IN (${texts.map(() => "?")})`,
      texts,
    );
    return accounts.flatMap((account, at) =>
      rows.filter((it) => it["account"] === texts[at]).map((it) => ({ account, name: String(it["name"]) })),
    );
  }

  async device(key: Uint8Array) {
    const [row] = await this.db.query("SELECT * FROM sign_on_devices WHERE key = ?", [key]);
    return (
      row && {
        subject: String(row["subject"]),
        refreshToken: String(row["refresh_token"]),
        confirmedMs: Number(row["confirmed"]),
      }
    );
  }

  async addDevice(key: Uint8Array, subject: string, refreshToken: string): Promise<void> {
    await this.deleteDevice(key);
    await this.db.query("INSERT INTO sign_on_devices VALUES (?, ?, ?, ?)", [
      key,
      subject,
      refreshToken,
      Date.now(),
    ]);
  }

  /** Does nothing if the device has signed out meanwhile. */
  async saveToken(key: Uint8Array, refreshToken: string): Promise<void> {
    const update = "UPDATE sign_on_devices SET refresh_token = ?, confirmed = ? WHERE key = ?";
    await this.db.query(update, [refreshToken, Date.now(), key]);
  }

  /** Returns whether the device was signed in. */
  async deleteDevice(key: Uint8Array): Promise<boolean> {
    return (await this.db.query("DELETE FROM sign_on_devices WHERE key = ? RETURNING key", [key])).length > 0;
  }

  async deleteIdleDevices(): Promise<void> {
    await this.db.query("DELETE FROM sign_on_devices WHERE confirmed < ?", [Date.now() - IDLE_MS_MAX]);
  }
}
