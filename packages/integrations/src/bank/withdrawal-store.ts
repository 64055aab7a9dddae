/** The withdrawals that the ledger's events show, and the bank accounts to which they go. */

import { bytesOf } from "@touchmark/client/native";
import { Amount, type Digest, type Id, must, Nanos, SECOND, toId } from "@touchmark/core";
import type { BankAccount } from "@touchmark/standards/bank";
import { WITHDRAWAL_STATUSES, type WithdrawalStatus } from "@touchmark/tasks/internal/payments";
import type { Database, Row } from "../server/database.ts";
import { DAY_MS } from "./store.ts";

export interface Withdrawal {
  readonly hold: Id<"hold">;
  readonly account: Id<"acct">;
  readonly amount: Amount;
  readonly requestedAt: Nanos;
  readonly status: WithdrawalStatus;
}

/** How long a bank account is kept if no withdrawal follows. */
const UNUSED_PAYOUT_MS = DAY_MS;
/** How often a withdrawal that cannot be paid is read again. */
const RETRY_SECONDS = 3_600;
/** BK-9: the distance in the queue between two requests of one account, and the most that one is moved back. */
const TURN_SECONDS = 3_600;
const TURN_DELAY_SECONDS_MAX = 86_400;
export const PAYOUTS_PER_ACCOUNT_MAX = 32;

function withdrawalOf(row: Row): Withdrawal {
  return {
    hold: toId("hold", bytesOf(row["hold"])),
    account: toId("acct", bytesOf(row["account"])),
    amount: Amount.of(Number(row["amount"])),
    requestedAt: Nanos.of(BigInt(String(row["requested_at"]))),
    status: must(
      WITHDRAWAL_STATUSES.find((it) => it === row["status"]),
      "the status of a withdrawal",
    ),
  };
}

export class WithdrawalStore {
  private readonly db: Database;

  constructor(db: Database) {
    this.db = db;
    db.define(`
      CREATE TABLE IF NOT EXISTS bank_withdrawals (
        hold BLOB PRIMARY KEY, account BLOB NOT NULL, amount INTEGER NOT NULL, requested_at TEXT NOT NULL,
        status TEXT NOT NULL, needs_work INTEGER NOT NULL, retry_at INTEGER NOT NULL, turn INTEGER NOT NULL);
      CREATE INDEX IF NOT EXISTS bank_withdrawals_account ON bank_withdrawals (account);
      CREATE INDEX IF NOT EXISTS bank_withdrawals_work ON bank_withdrawals (hold) WHERE needs_work;
      CREATE TABLE IF NOT EXISTS bank_payouts (
        account BLOB NOT NULL, digest BLOB NOT NULL, holder TEXT NOT NULL, iban TEXT NOT NULL,
        received_ms INTEGER NOT NULL, PRIMARY KEY (account, digest))`);
  }

  add({ hold, account, amount, requestedAt }: Omit<Withdrawal, "status">): void {
    const last = this.db.get("SELECT turn FROM bank_withdrawals WHERE account = ? ORDER BY rowid DESC", [
      account,
    ]);
    const now = Number(requestedAt / SECOND);
    const next = last === undefined ? now : Math.max(now, Number(last["turn"]) + TURN_SECONDS);
    const values = [hold, account, amount, `${requestedAt}`, Math.min(next, now + TURN_DELAY_SECONDS_MAX)];
    this.db.run("INSERT OR IGNORE INTO bank_withdrawals VALUES (?, ?, ?, ?, 'requested', 1, 0, ?)", values);
  }

  get(hold: Id<"hold">): Withdrawal | undefined {
    const row = this.db.get("SELECT * FROM bank_withdrawals WHERE hold = ?", [hold]);
    return row && withdrawalOf(row);
  }

  /** The latest first. */
  of(account: Id<"acct">, limit: number): readonly Withdrawal[] {
    const statement = "SELECT * FROM bank_withdrawals WHERE account = ? ORDER BY rowid DESC LIMIT ?";
    return this.db.all(statement, [account, limit]).map(withdrawalOf);
  }

  /** The withdrawals that may need a lock or a file. */
  unprocessed(now: Nanos): readonly Withdrawal[] {
    const statement =
      "SELECT * FROM bank_withdrawals WHERE needs_work AND retry_at <= ? ORDER BY turn, rowid";
    return this.db.all(statement, [Number(now / SECOND)]).map(withdrawalOf);
  }

  postpone(hold: Id<"hold">, now: Nanos): void {
    const retryAt = Number(now / SECOND) + RETRY_SECONDS;
    this.db.run("UPDATE bank_withdrawals SET retry_at = ? WHERE hold = ?", [retryAt, hold]);
  }

  /** The total of the withdrawals that rejections have refunded within the last 24 hours. */
  rejectedAmount(): number {
    const statement = `SELECT total(amount) AS sum FROM bank_withdrawals WHERE hold IN
      (SELECT hold FROM bank_entries WHERE kind = 'rejection' AND state = 'done' AND settled_ms > ?)`;
    return Number(this.db.get(statement, [Date.now() - DAY_MS])?.["sum"]);
  }

  /** The total of the withdrawals that the bank has, and has neither booked nor rejected. */
  sentAmount(): number {
    return Number(
      this.db.get("SELECT total(amount) AS sum FROM bank_withdrawals WHERE status = 'sent'")?.["sum"],
    );
  }

  /** A return is final. The ledger's event that the withdrawal was paid can arrive after it. */
  setStatus(hold: Id<"hold">, status: WithdrawalStatus): void {
    const statement =
      "UPDATE bank_withdrawals SET status = ?, needs_work = 0 WHERE hold = ? AND status <> 'returned'";
    this.db.run(statement, [status, hold]);
  }

  /** BK-7: has the lock of every payment at the bank checked again. */
  recheckLocks(): void {
    this.db.run("UPDATE bank_withdrawals SET needs_work = 1 WHERE status = 'sent'");
  }

  /** Returns false if the participant has too many. */
  addPayout(account: Id<"acct">, digest: Digest, { holder, iban }: BankAccount): boolean {
    const statement = "SELECT count(*) AS count FROM bank_payouts WHERE account = ? AND digest <> ?";
    if (Number(this.db.get(statement, [account, digest])?.["count"]) >= PAYOUTS_PER_ACCOUNT_MAX) return false;
    const values = [account, digest, holder, iban, Date.now()];
    this.db.run("INSERT OR REPLACE INTO bank_payouts VALUES (?, ?, ?, ?, ?)", values);
    return true;
  }

  payout(account: Id<"acct">, digest: Digest): BankAccount | undefined {
    const row = this.db.get("SELECT * FROM bank_payouts WHERE account = ? AND digest = ?", [account, digest]);
    return row && { holder: String(row["holder"]), iban: String(row["iban"]) };
  }

  removePayout(account: Id<"acct">, digest: Digest): void {
    this.db.run("DELETE FROM bank_payouts WHERE account = ? AND digest = ?", [account, digest]);
  }

  /** Returns how many were removed. */
  removeUnusedPayouts(): number {
    return this.db.run(
      `DELETE FROM bank_payouts
        WHERE received_ms < ? AND account NOT IN (SELECT account FROM bank_withdrawals WHERE needs_work)`,
      [Date.now() - UNUSED_PAYOUT_MS],
    );
  }
}
