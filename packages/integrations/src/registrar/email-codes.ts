/** The codes that confirm an email address. The table holds only digests of addresses, for one day. */
import { createHash, randomBytes, randomInt, timingSafeEqual } from "node:crypto";
import {
  CODE_DIGITS,
  CODE_VALID_MINUTES,
  type EmailConfirmation,
  TICKET_BYTES,
} from "@touchmark/tasks/internal/identity";
import type { Database } from "../server/database.ts";
import { HttpError } from "../server/http-error.ts";
import { networkOf } from "../server/rate-limit.ts";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/** With these two limits, a day of guessing confirms another person's address with a chance of 1 in 20,000. */
export const ATTEMPTS_MAX = 5;
export const CODES_PER_MAILBOX_PER_DAY = 10;
/** Protects the reputation of the SMTP server from a caller with many addresses. */
const CODES_PER_HOUR_MAX = 5_000;

function digestOf(...parts: readonly (string | Uint8Array)[]): Buffer {
  return parts.reduce((hash, it) => hash.update(it), createHash("sha256")).digest();
}

/** Many providers ignore dots and a `+tag`, so those variants share one limit. */
function mailboxOf(email: string): Buffer {
  return digestOf(email.replace(/\+[^@]*/, "").replaceAll(".", ""));
}

export class EmailCodes {
  private readonly db: Database;

  constructor(db: Database) {
    this.db = db;
    db.define(`
      CREATE TABLE IF NOT EXISTS email_codes (
        ticket BLOB PRIMARY KEY, mailbox BLOB, address BLOB, client BLOB NOT NULL, secret BLOB NOT NULL,
        attempts_left INTEGER NOT NULL, sent_at INTEGER NOT NULL);
      CREATE INDEX IF NOT EXISTS email_codes_by_mailbox ON email_codes (mailbox);
      CREATE INDEX IF NOT EXISTS email_codes_by_time ON email_codes (sent_at);`);
  }

  /** The result does not depend on whether the address has an account. */
  issue(
    email: string,
    from: { readonly ip: string; readonly max: number },
    nowMs: number,
  ): EmailConfirmation {
    const mailbox = mailboxOf(email);
    const client = digestOf(networkOf(from.ip));
    const count = (sinceMs: number, condition: string, ...values: readonly Buffer[]) =>
      Number(
        this.db.get(`SELECT count(*) AS n FROM email_codes WHERE sent_at > ? AND ${condition}`, [
          sinceMs,
          ...values,
        ])?.["n"],
      );
    if (
      count(nowMs - HOUR_MS, "client = ?", client) >= from.max ||
      count(nowMs - HOUR_MS, "true") >= CODES_PER_HOUR_MAX
    ) {
      throw new HttpError(429, "RATE_LIMITED", "Too many codes were requested. Try again in an hour.");
    }
    if (count(nowMs - DAY_MS, "mailbox = ?", mailbox) >= CODES_PER_MAILBOX_PER_DAY) {
      throw new HttpError(
        429,
        "RATE_LIMITED",
        "Too many codes were sent to this address. Try again tomorrow.",
      );
    }
    const ticket = Uint8Array.from(randomBytes(TICKET_BYTES));
    const code = `${randomInt(10 ** CODE_DIGITS)}`.padStart(CODE_DIGITS, "0");
    const row = [
      ticket,
      mailbox,
      digestOf(email),
      client,
      digestOf(ticket, code, email),
      ATTEMPTS_MAX,
      nowMs,
    ];
    this.db.run("INSERT INTO email_codes VALUES (?, ?, ?, ?, ?, ?, ?)", row);
    return { email, ticket, code };
  }

  /** Throws unless the code is valid. Do not call it in a transaction, whose rollback would undo the count. */
  check({ email, ticket, code }: EmailConfirmation, nowMs: number): void {
    const secret = this.db.get(
      "SELECT secret FROM email_codes WHERE ticket = ? AND attempts_left > 0 AND sent_at >= ?",
      [ticket, nowMs - CODE_VALID_MINUTES * 60_000],
    )?.["secret"];
    if (!(secret instanceof Uint8Array)) {
      throw new HttpError(403, "CODE_EXPIRED", "The code is no longer valid. Ask for a new one.");
    }
    if (timingSafeEqual(secret, digestOf(ticket, code, email))) return;
    this.db.run("UPDATE email_codes SET attempts_left = attempts_left - 1 WHERE ticket = ?", [ticket]);
    throw new HttpError(403, "CODE_INVALID", "The code is wrong. Copy it from the newest email.");
  }

  /** The row stays, because it counts against the limits. */
  spend({ ticket }: EmailConfirmation): void {
    this.db.run("UPDATE email_codes SET attempts_left = 0 WHERE ticket = ?", [ticket]);
  }

  /**
   * Removes the digests with which a guess of the address could be tested. The client's limit stays. So do the rows
   * of other spellings, which can be another person's: erasing them would allow unlimited guesses at their codes.
   */
  forget(email: string): void {
    const statement =
      "UPDATE email_codes SET mailbox = NULL, address = NULL, secret = x'', attempts_left = 0 WHERE address = ?";
    this.db.run(statement, [digestOf(email)]);
  }

  prune(nowMs: number): void {
    this.db.run("DELETE FROM email_codes WHERE sent_at <= ?", [nowMs - DAY_MS]);
  }
}
