/** A validator's messages, in SQLite. The rows hold signed headers and ciphertext, and no readable content. */
import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import type { DatabaseSync, SQLInputValue, StatementSync } from "node:sqlite";
import { type Envelope, envelope, MAILBOX_PAGE_MAX, type MailboxQuery, type Topic } from "@touchmark/api";
import { assert, type Digest, decode, encode, type Id, isRejection, type Nanos } from "@touchmark/core";
import { flush, OWNER_ONLY_DIRECTORY } from "../files/disk.ts";
import { syncDirectoryOf } from "../runtime/durable-file.ts";

const SCHEMA = `
  CREATE TABLE IF NOT EXISTS messages (
    seq INTEGER PRIMARY KEY, id BLOB NOT NULL UNIQUE, kind TEXT NOT NULL, subject BLOB NOT NULL,
    author BLOB NOT NULL, sender BLOB NOT NULL, recipient BLOB NOT NULL, sent_at BLOB NOT NULL,
    size INTEGER NOT NULL, review_at BLOB NOT NULL, envelope BLOB NOT NULL
  ) STRICT;
  CREATE INDEX IF NOT EXISTS by_author ON messages (author, kind, recipient, subject, size);
  CREATE INDEX IF NOT EXISTS by_sender ON messages (sender, kind, subject, sent_at);
  CREATE INDEX IF NOT EXISTS by_recipient ON messages (recipient, kind, subject, sent_at, size);
  CREATE INDEX IF NOT EXISTS by_review ON messages (review_at);
  CREATE TABLE IF NOT EXISTS cursors (peer BLOB PRIMARY KEY, seq INTEGER NOT NULL) STRICT`;

/** The index entries of a row, which quotas count in addition to the envelope. */
const ROW_OVERHEAD_BYTES = 512;
const NO_SUBJECT = Uint8Array.of(0);

/** Selects the messages that match every given field. */
export interface MessageFilter {
  readonly kinds: readonly Topic["kind"][];
  readonly author?: Id<"acct">;
  readonly recipient?: Id<"acct">;
  readonly subject?: Uint8Array;
}

export interface StoredMessage {
  readonly seq: number;
  readonly envelope: Envelope;
}

type Row = Readonly<Partial<Record<"seq" | "envelope" | "count" | "bytes", unknown>>>;

export function subjectOf(topic: Topic): Uint8Array {
  return "id" in topic ? topic.id : NO_SUBJECT;
}

/** What a message counts against quotas. */
export function sizeOf(message: Envelope): number {
  return encode(envelope, message).length + ROW_OVERHEAD_BYTES;
}

/** Big-endian, so that it sorts. A time can exceed SQLite's signed integers. */
function timeColumn(time: Nanos): Uint8Array {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigUint64(0, time);
  return bytes;
}

function messageOf(row: Row): StoredMessage {
  const decoded = row.envelope instanceof Uint8Array ? decode(envelope, row.envelope) : undefined;
  assert(decoded !== undefined && !isRejection(decoded), "a stored message decodes");
  return { seq: Number(row.seq), envelope: decoded };
}

/** Leaves out the terms whose values are undefined. */
function conditionOf(
  kinds: readonly string[],
  terms: Readonly<Record<string, Uint8Array | undefined>>,
): readonly [sql: string, values: readonly SQLInputValue[]] {
  const given = Object.entries(terms).flatMap(([column, value]) => (value ? [{ column, value }] : []));
  const sql = [`kind IN (${kinds.map(() => "?")})`, ...given.map((it) => `${it.column} = ?`)].join(" AND ");
  return [sql, [...kinds, ...given.map((it) => it.value)]];
}

/** Loaded on first use, because Node 22 prints a warning when it is loaded. */
function openDatabase(path: string, readOnly: boolean): DatabaseSync {
  return new (process.getBuiltinModule("node:sqlite").DatabaseSync)(path, { readOnly });
}

/** Copies a consistent state of the database, also while a node writes to it. */
export function copyMessages(from: string, to: string): void {
  const database = openDatabase(from, true);
  try {
    database.prepare("VACUUM INTO ?").run(to);
  } finally {
    database.close();
  }
}

export class MessageStore {
  private readonly path: string;
  private readonly database: DatabaseSync;
  private readonly statements = new Map<string, StatementSync>();
  private lastSeq: number;

  constructor(path: string) {
    mkdirSync(dirname(path), OWNER_ONLY_DIRECTORY);
    this.path = path;
    this.database = openDatabase(path, false);
    // `flush` syncs the log on another thread. With synchronous = FULL, each commit would stall API requests.
    this.database.exec("PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA secure_delete = ON");
    this.database.exec(SCHEMA);
    syncDirectoryOf(path);
    this.lastSeq = Number(this.rows("SELECT max(seq) AS seq FROM messages", [])[0]?.seq ?? 0);
  }

  has(id: Digest): boolean {
    return this.rows("SELECT 1 FROM messages WHERE id = ?", [id]).length > 0;
  }

  usage({ kinds, ...terms }: MessageFilter): { readonly count: number; readonly bytes: number } {
    const [where, values] = conditionOf(kinds, terms);
    const [row] = this.rows(
      `SELECT count(*) AS count, total(size) AS bytes FROM messages WHERE ${where}`,
      values,
    );
    return { count: Number(row?.count), bytes: Number(row?.bytes) };
  }

  /** For a topic of which only the latest message is kept. */
  find({ kinds, ...terms }: MessageFilter): StoredMessage | undefined {
    const [where, values] = conditionOf(kinds, terms);
    return this.rows(`SELECT seq, envelope FROM messages WHERE ${where} LIMIT 1`, values).map(messageOf)[0];
  }

  /** Not durable until `flush` has resolved. */
  add(id: Digest, message: Envelope, reviewAt: Nanos, replaced: StoredMessage | undefined): void {
    const { topic, author, from, to, sentAt } = message.header;
    // Peers hold sequence numbers as cursors, so the numbers must also grow after a loss of the database.
    this.lastSeq = Math.max(this.lastSeq + 1, Date.now() * 1_000);
    const row = [this.lastSeq, id, topic.kind, subjectOf(topic), author, from, to, timeColumn(sentAt)];
    const rest = [sizeOf(message), timeColumn(reviewAt), encode(envelope, message)];
    this.database.exec("BEGIN");
    try {
      if (replaced !== undefined) this.remove(replaced.seq);
      this.rows("INSERT INTO messages VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)", [...row, ...rest]);
      this.database.exec("COMMIT");
    } finally {
      if (this.database.isTransaction) this.database.exec("ROLLBACK");
    }
  }

  flush(): Promise<void> {
    return flush(`${this.path}-wal`);
  }

  list({ mailbox, kinds, id: subject, peer, before }: MailboxQuery): readonly Envelope[] {
    const [sent, sentValues] = conditionOf(kinds, { subject, sender: mailbox, recipient: peer });
    const [received, receivedValues] = conditionOf(kinds, { subject, recipient: mailbox, sender: peer });
    const cursor = before === undefined ? [] : [timeColumn(before.sentAt), before.id];
    const page = `SELECT seq FROM messages WHERE ((${sent}) OR (${received}))
      ${before === undefined ? "" : "AND (sent_at, id) < (?, ?)"}
      ORDER BY sent_at DESC, id DESC LIMIT ${MAILBOX_PAGE_MAX}`;
    const sql = `SELECT seq, envelope FROM messages WHERE seq IN (${page}) ORDER BY sent_at DESC, id DESC`;
    return this.rows(sql, [...sentValues, ...receivedValues, ...cursor]).map((it) => messageOf(it).envelope);
  }

  /** In the order in which this node stored them. */
  after(seq: number, limit: number): readonly StoredMessage[] {
    return this.rows("SELECT seq, envelope FROM messages WHERE seq > ? ORDER BY seq LIMIT ?", [
      seq,
      limit,
    ]).map(messageOf);
  }

  dueForReview(now: Nanos, limit: number): readonly StoredMessage[] {
    const sql = "SELECT seq, envelope FROM messages WHERE review_at <= ? LIMIT ?";
    return this.rows(sql, [timeColumn(now), limit]).map(messageOf);
  }

  postponeReview(seq: number, reviewAt: Nanos): void {
    this.rows("UPDATE messages SET review_at = ? WHERE seq = ?", [timeColumn(reviewAt), seq]);
  }

  remove(seq: number): void {
    this.rows("DELETE FROM messages WHERE seq = ?", [seq]);
  }

  /** The last of a peer's sequence numbers that this node has copied. */
  cursor(peer: Uint8Array): number {
    return Number(this.rows("SELECT seq FROM cursors WHERE peer = ?", [peer])[0]?.seq ?? 0);
  }

  setCursor(peer: Uint8Array, seq: number): void {
    this.rows("INSERT OR REPLACE INTO cursors VALUES (?, ?)", [peer, seq]);
  }

  close(): void {
    this.database.close();
  }

  private rows(sql: string, values: readonly SQLInputValue[]): readonly Row[] {
    const statement = this.statements.get(sql) ?? this.database.prepare(sql);
    this.statements.set(sql, statement);
    return statement.all(...values);
  }
}
