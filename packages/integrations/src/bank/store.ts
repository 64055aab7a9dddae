/** The bank's entries and the state of their processing. The ledger, not this store, prevents a second mint. */

import { InputError } from "@touchmark/client";
import { bytesOf } from "@touchmark/client/native";
import { type Digest, type Id, must, toDigest, toId } from "@touchmark/core";
import type { Database, Row } from "../server/database.ts";
import {
  ENTRY_KINDS,
  type Entry,
  type ImportedEntry,
  REVIEW_REASONS,
  type ReviewReason,
  SHORT_ID_DIGITS,
} from "./entry.ts";

export const DAY_MS = 86_400_000;
/** A payment that is not booked by then is no longer shown as on its way. */
const NOTICE_MS = 5 * DAY_MS;
/** A recovery loses only the last blocks, so this is generous. */
const RECHECK_MS = 7 * DAY_MS;
const SHORT_ID = new RegExp(`^[0-9a-f]{${SHORT_ID_DIGITS}}$`);

const TABLES = `
  CREATE TABLE IF NOT EXISTS bank_state (
    currency TEXT NOT NULL, recoveries INTEGER NOT NULL DEFAULT 0, event_seq INTEGER NOT NULL DEFAULT 0,
    secret_digest BLOB,
    balance INTEGER, balance_date TEXT NOT NULL DEFAULT '', balance_sequence INTEGER NOT NULL DEFAULT 0);
  CREATE TABLE IF NOT EXISTS bank_entries (
    id BLOB PRIMARY KEY, credit_id BLOB NOT NULL, kind TEXT NOT NULL, amount INTEGER, shown_amount TEXT NOT NULL,
    booking_date TEXT, bank_reference TEXT, details INTEGER NOT NULL, reference TEXT, hold BLOB, reason TEXT,
    party_name TEXT, party_account TEXT, remittance TEXT,
    state TEXT NOT NULL DEFAULT 'new', assigned_to BLOB, minted_as BLOB, settled_ms INTEGER, approval TEXT);
  CREATE INDEX IF NOT EXISTS bank_entries_state ON bank_entries (state, reference);
  CREATE INDEX IF NOT EXISTS bank_entries_credit ON bank_entries (credit_id);
  CREATE INDEX IF NOT EXISTS bank_entries_bank_reference ON bank_entries (bank_reference);
  CREATE INDEX IF NOT EXISTS bank_entries_hold ON bank_entries (hold);
  CREATE TABLE IF NOT EXISTS bank_notices (
    credit_id BLOB PRIMARY KEY, reference TEXT NOT NULL, amount INTEGER NOT NULL, received_ms INTEGER NOT NULL);
  CREATE INDEX IF NOT EXISTS bank_notices_reference ON bank_notices (reference);
  CREATE TABLE IF NOT EXISTS bank_references (account BLOB PRIMARY KEY, reference TEXT NOT NULL);
  CREATE INDEX IF NOT EXISTS bank_references_reference ON bank_references (reference)`;

function isReason(value: unknown): value is ReviewReason {
  return typeof value === "string" && Object.hasOwn(REVIEW_REASONS, value);
}

function entryOf(row: Row): Entry {
  const text = (name: string) => (row[name] === null ? undefined : String(row[name]));
  const id = <Kind extends string>(kind: Kind, name: string) =>
    row[name] === null ? undefined : toId(kind, bytesOf(row[name]));
  return {
    id: toDigest(bytesOf(row["id"])),
    creditId: toDigest(bytesOf(row["credit_id"])),
    kind: must(
      ENTRY_KINDS.find((it) => it === row["kind"]),
      "the kind of a bank entry",
    ),
    amount: row["amount"] === null ? undefined : Number(row["amount"]),
    shownAmount: String(row["shown_amount"]),
    bookingDate: text("booking_date"),
    bankReference: text("bank_reference"),
    details: Number(row["details"]),
    reference: text("reference"),
    hold: id("hold", "hold"),
    reason: isReason(row["reason"]) ? row["reason"] : undefined,
    partyName: text("party_name"),
    partyAccount: text("party_account"),
    remittance: text("remittance"),
    assignedTo: id("acct", "assigned_to"),
    approval: text("approval"),
  };
}

export class BankStore {
  readonly db: Database;
  readonly currency: string;

  constructor(db: Database, currency: string) {
    this.db = db;
    this.currency = currency;
    db.define(TABLES);
    db.run("INSERT INTO bank_state (currency) SELECT ? WHERE NOT EXISTS (SELECT * FROM bank_state)", [
      currency,
    ]);
    const stored = this.state()["currency"];
    if (stored !== currency) {
      throw new InputError(
        `the database holds bank entries in ${stored}, not in ${currency}`,
        "Run one server for each currency, each with its own `data` directory.",
      );
    }
  }

  /** Opens a store that the server or an import has created. */
  static existing(db: Database): BankStore {
    db.define(TABLES);
    const row = db.get("SELECT currency FROM bank_state");
    if (row !== undefined) return new BankStore(db, String(row["currency"]));
    throw new InputError(
      "this server has no bank account",
      "Pass the --config and --as of the issuer's server. See docs/guide/integrations/bank.md.",
    );
  }

  /** BK-7: how many recoveries of the chain the operator has acknowledged. */
  get recoveries(): number {
    return Number(this.state()["recoveries"]);
  }

  /** The closing balance of the latest statement. */
  get balance(): { readonly amount: number; readonly date: string } | undefined {
    const { balance, balance_date: date } = this.state();
    return balance === null ? undefined : { amount: Number(balance), date: String(date) };
  }

  recordBalance(amount: number, date: string, sequence: number): void {
    this.db.run(
      `UPDATE bank_state SET balance = ?1, balance_date = ?2, balance_sequence = ?3
        WHERE (balance_date, balance_sequence) <= (?2, ?3)`,
      [amount, date, sequence],
    );
  }

  /** Identifies the payer secret. Undefined before the server's first start. */
  get secretDigest(): Uint8Array | undefined {
    const digest = this.state()["secret_digest"];
    return digest === null ? undefined : bytesOf(digest);
  }

  recordSecretDigest(digest: Digest): void {
    this.db.run("UPDATE bank_state SET secret_digest = ?", [digest]);
  }

  /** Returns false if the entry is known. */
  add(entry: ImportedEntry): boolean {
    const { id, creditId, kind, amount, bankReference, details, reference } = entry;
    // Two statements that split one entry differently would mint the same money under different indexes.
    const isSplitDifferently = this.exists("bank_reference = ? AND kind = ? AND details <> ?", [
      bankReference ?? null,
      kind,
      details,
    ]);
    const reason = kind === "credit" && isSplitDifferently ? "reference-reused" : entry.reason;
    const values = [
      ...[
        id,
        creditId,
        kind,
        amount,
        entry.shownAmount,
        entry.bookingDate,
        bankReference,
        details,
        reference,
      ],
      ...[entry.hold, reason, entry.partyName, entry.partyAccount, entry.remittance],
    ];
    const added = this.db.run(
      `INSERT OR IGNORE INTO bank_entries (id, credit_id, kind, amount, shown_amount, booking_date, bank_reference,
        details, reference, hold, reason, party_name, party_account, remittance) VALUES (${values.map(() => "?")})`,
      values.map((it) => it ?? null),
    );
    // Some banks give a notification another reference than the statement.
    if (added > 0 && kind === "credit") {
      this.db.run(
        `DELETE FROM bank_notices WHERE rowid = (SELECT rowid FROM bank_notices
          WHERE credit_id = ?1 OR (reference = ?2 AND amount = ?3) ORDER BY credit_id = ?1 DESC, rowid LIMIT 1)`,
        [creditId, reference ?? null, amount ?? null],
      );
    }
    return added > 0;
  }

  /** Records a payment that is on its way. Returns false if it is known or already booked. */
  addNotice(creditId: Digest, reference: string, amount: number): boolean {
    this.db.run("DELETE FROM bank_notices WHERE received_ms < ?", [Date.now() - NOTICE_MS]);
    if (this.exists("credit_id = ?", [creditId])) return false;
    const values = [creditId, reference, amount, Date.now()];
    return this.db.run("INSERT OR IGNORE INTO bank_notices VALUES (?, ?, ?, ?)", values) > 0;
  }

  /** The amounts with this reference that are announced, or booked and about to be minted. */
  incoming(reference: string, limit: number): readonly number[] {
    const statement = `SELECT amount FROM bank_notices WHERE reference = ?1 AND received_ms >= ?2
      UNION ALL SELECT amount FROM bank_entries
        WHERE state = 'new' AND reference = ?1 AND kind = 'credit' AND amount > 0 LIMIT ?3`;
    return this.db
      .all(statement, [reference, Date.now() - NOTICE_MS, limit])
      .map((it) => Number(it["amount"]));
  }

  /** It grows with each imported entry. */
  get lastRow(): number {
    return Number(this.db.get("SELECT max(rowid) AS last FROM bank_entries")?.["last"]);
  }

  /** In the order of import. */
  entries(state: "new" | "review"): readonly Entry[] {
    return this.db.all("SELECT * FROM bank_entries WHERE state = ? ORDER BY rowid", [state]).map(entryOf);
  }

  /** Whether the ledger's record of this entry's credit id belongs to another entry. */
  isCreditTaken({ id, creditId }: Entry): boolean {
    return this.exists("credit_id = ?1 AND minted_as = ?1 AND id <> ?2", [creditId, id]);
  }

  /** Whether a reversal that nobody has reviewed yet may be this credit's. */
  isReversed({ amount, bankReference, reference }: Entry): boolean {
    return this.exists(
      "state IN ('new', 'review') AND kind = 'reversal' AND amount = ? AND (bank_reference = ? OR reference = ?)",
      [amount ?? null, bankReference ?? null, reference ?? null],
    );
  }

  hasDebit(hold: Id<"hold">): boolean {
    return this.exists("hold = ? AND kind = 'debit'", [hold]);
  }

  hasSettledDebit(hold: Id<"hold">): boolean {
    return this.exists("hold = ? AND kind = 'debit' AND state = 'done'", [hold]);
  }

  sendToReview({ id }: Entry, reason: ReviewReason): void {
    this.db.run(
      "UPDATE bank_entries SET state = 'review', reason = ?, assigned_to = NULL, approval = NULL WHERE id = ?",
      [reason, id],
    );
  }

  /** It keeps the entry's reason and recipient, which decide how it is minted. */
  awaitApproval({ id }: Entry, command: string): void {
    this.db.run("UPDATE bank_entries SET state = 'review', approval = ? WHERE id = ?", [command, id]);
  }

  /** Processes the entries that wait for an approval again: those with this credit id, or all. */
  retryApprovals(credit?: Digest): void {
    this.db.run(
      `UPDATE bank_entries SET state = 'new'
        WHERE state = 'review' AND approval IS NOT NULL AND (?1 IS NULL OR ?1 IN (id, credit_id))`,
      [credit ?? null],
    );
  }

  /** `mintedAs` is the id that the ledger has recorded for it. */
  settle(id: Digest, state: "done" | "dismissed", mintedAs?: Digest): void {
    this.db.run(
      `UPDATE bank_entries SET state = ?, minted_as = ?, settled_ms = ?,
        party_name = NULL, party_account = NULL, remittance = NULL WHERE id = ?`,
      [state, mintedAs ?? null, Date.now(), id],
    );
  }

  /** Processes the entries of a withdrawal again, because its status has changed. */
  retryEntriesOf(hold: Id<"hold">): void {
    this.db.run(
      "UPDATE bank_entries SET state = 'new', reason = NULL WHERE hold = ? AND state = 'review' AND reason = ?",
      [hold, "withdrawal-mismatch" satisfies ReviewReason],
    );
  }

  assign(shortId: string, account: Id<"acct">): Entry {
    return this.db.transaction(() => {
      const entry = this.requireInReview(shortId);
      if ((entry.kind !== "credit" && entry.kind !== "return") || entry.amount === undefined) {
        throw new InputError(
          `the entry ${shortId} is not a credit that can be minted in ${this.currency}`,
          "Settle it with the bank, and then dismiss it.",
          "WRONG_STATUS",
        );
      }
      this.db.run("UPDATE bank_entries SET state = 'new', assigned_to = ? WHERE id = ?", [account, entry.id]);
      return entry;
    });
  }

  dismiss(shortId: string): void {
    this.db.transaction(() => this.settle(this.requireInReview(shortId).id, "dismissed"));
    this.db.eraseDeleted();
  }

  /** BK-7: has the latest settled entries checked against the ledger again. */
  acknowledgeRecoveries(count: number): void {
    this.db.run("UPDATE bank_state SET recoveries = ?", [count]);
    this.db.run(
      `UPDATE bank_entries SET state = 'new'
        WHERE state = 'done' AND settled_ms >= (SELECT max(settled_ms) FROM bank_entries WHERE state = 'done') - ?`,
      [RECHECK_MS],
    );
  }

  addReference(account: Id<"acct">, reference: string): void {
    this.db.run("INSERT OR IGNORE INTO bank_references VALUES (?, ?)", [account, reference]);
  }

  accountsOf(reference: string): readonly Id<"acct">[] {
    const rows = this.db.all("SELECT account FROM bank_references WHERE reference = ?", [reference]);
    return rows.map((it) => toId("acct", bytesOf(it["account"])));
  }

  /** The `seq` of the last ledger event that the withdrawals reflect. */
  get eventSeq(): number {
    return Number(this.state()["event_seq"]);
  }

  set eventSeq(seq: number) {
    this.db.run("UPDATE bank_state SET event_seq = ?", [seq]);
  }

  private state(): Row {
    return must(this.db.get("SELECT * FROM bank_state"), "the bank's state");
  }

  private exists(condition: string, parameters: readonly (Uint8Array | string | number | null)[]): boolean {
    return this.db.get(`SELECT 1 FROM bank_entries WHERE ${condition} LIMIT 1`, parameters) !== undefined;
  }

  private requireInReview(shortId: string): Entry {
    const statement = "SELECT * FROM bank_entries WHERE state = 'review' AND lower(hex(id)) LIKE ?";
    const row = SHORT_ID.test(shortId) ? this.db.get(statement, [`${shortId}%`]) : undefined;
    if (row !== undefined) return entryOf(row);
    throw new InputError(
      `the review queue has no entry ${JSON.stringify(shortId)}`,
      "Run `touchmark integrations bank review` to list the entries.",
      "NOT_FOUND",
    );
  }
}
