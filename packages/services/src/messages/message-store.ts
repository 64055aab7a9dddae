/** A validator's messages, in SQLite. The rows hold signed headers and ciphertext, and no readable content. */
import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { type Envelope, envelope, MAILBOX_PAGE_MAX, type MailboxQuery, type Topic } from "@touchmark/api";
import { bytesOf, Sqlite, type SqliteParameters, type SqliteRow } from "@touchmark/client/native";
import { assert, type Digest, decode, encode, type Id, isRejection, type Nanos } from "@touchmark/core";
import { syncDirectoryOf } from "@touchmark/node/runtime/durable-file";
import { flush, OWNER_ONLY_DIRECTORY } from "../files/disk.ts";

const SCHEMA = `
  CREATE TABLE IF NOT EXISTS messages (
    seq INTEGER PRIMARY KEY, id BLOB NOT NULL UNIQUE, kind TEXT NOT NULL, subject BLOB NOT NULL,
    author BLOB NOT NULL, sender BLOB NOT NULL, recipient BLOB NOT NULL, sent_at BLOB NOT NULL,
    size INTEGER NOT NULL, review_at BLOB NOT NULL, envelope BLOB NOT NULL
  ) STRICT;
  CREATE INDEX IF NOT EXISTS by_author ON messages (author, kind, recipient, subject, size);
  CREATE INDEX IF NOT EXISTS sent ON messages (sender, kind, sent_at, id);
  CREATE INDEX IF NOT EXISTS sent_about ON messages (sender, kind, subject, sent_at, id);
  CREATE INDEX IF NOT EXISTS received ON messages (recipient, kind, sent_at, id);
  CREATE INDEX IF NOT EXISTS received_about ON messages (recipient, kind, subject, sent_at, id);
  CREATE INDEX IF NOT EXISTS exchanged ON messages (sender, recipient, kind, sent_at, id);
  CREATE INDEX IF NOT EXISTS exchanged_about ON messages (sender, recipient, kind, subject, sent_at, id);
  CREATE INDEX IF NOT EXISTS by_review ON messages (review_at);
  CREATE TABLE IF NOT EXISTS totals (
    account BLOB, side TEXT, kind TEXT, bytes INTEGER NOT NULL, PRIMARY KEY (account, side, kind)
  ) STRICT, WITHOUT ROWID;
  CREATE TRIGGER IF NOT EXISTS added AFTER INSERT ON messages BEGIN
    INSERT INTO totals VALUES (new.author, 'author', new.kind, new.size), (new.recipient, 'recipient', new.kind, new.size)
      ON CONFLICT DO UPDATE SET bytes = bytes + new.size;
  END;
  CREATE TRIGGER IF NOT EXISTS removed AFTER DELETE ON messages BEGIN
    UPDATE totals SET bytes = bytes - old.size WHERE (account, side, kind) = (old.author, 'author', old.kind);
    UPDATE totals SET bytes = bytes - old.size WHERE (account, side, kind) = (old.recipient, 'recipient', old.kind);
    DELETE FROM totals WHERE account IN (old.author, old.recipient) AND bytes = 0;
  END;
  CREATE TABLE IF NOT EXISTS cursors (peer BLOB PRIMARY KEY, seq INTEGER NOT NULL) STRICT`;

/** Quotas count this for the index entries of a row, in addition to the envelope. */
const ROW_OVERHEAD_BYTES = 512;
const NEWEST_PAGE = `ORDER BY sent_at DESC, id DESC LIMIT ${MAILBOX_PAGE_MAX}`;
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

function messageOf(row: SqliteRow): StoredMessage {
  const decoded = decode(envelope, bytesOf(row["envelope"]));
  assert(!isRejection(decoded), "a stored message decodes");
  return { seq: Number(row["seq"]), envelope: decoded };
}

/** Leaves out the terms whose values are undefined. */
function conditionOf(
  kinds: readonly string[],
  terms: Readonly<Record<string, Uint8Array | undefined>>,
): readonly [sql: string, values: SqliteParameters] {
  const given = Object.entries(terms).flatMap(([column, value]) => (value ? [{ column, value }] : []));
  const sql = [`kind IN (${kinds.map(() => "?")})`, ...given.map((it) => `${it.column} = ?`)].join(" AND ");
  return [sql, [...kinds, ...given.map((it) => it.value)]];
}

/** Copies a consistent state of the database, also while a node writes to it. */
export function copyMessages(from: string, to: string): void {
  using database = new Sqlite(from, { readOnly: true });
  database.run("VACUUM INTO ?", [to]);
}

export class MessageStore {
  private readonly path: string;
  private readonly database: Sqlite;
  private lastSeq: number;

  constructor(path: string) {
    mkdirSync(dirname(path), OWNER_ONLY_DIRECTORY);
    this.path = path;
    // `flush` syncs the log on another thread. With synchronous = FULL, each commit would stall API requests.
    const pragmas = "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA secure_delete = ON";
    this.database = new Sqlite(path, { setup: `${pragmas}; ${SCHEMA}` });
    syncDirectoryOf(path);
    this.lastSeq = Number(this.database.get("SELECT max(seq) AS seq FROM messages")?.["seq"] ?? 0);
  }

  has(id: Digest): boolean {
    return this.database.all("SELECT 1 FROM messages WHERE id = ?", [id]).length > 0;
  }

  /** The bytes that an account has written or received. */
  total(side: "author" | "recipient", account: Id<"acct">, kinds: MessageFilter["kinds"]): number {
    const [where, values] = conditionOf(kinds, { account });
    const sql = `SELECT total(bytes) AS bytes FROM totals WHERE ${where} AND side = ?`;
    return Number(this.database.get(sql, [...values, side])?.["bytes"]);
  }

  /** Reads every matching row, so the filter must select one conversation. */
  usage({ kinds, ...terms }: MessageFilter): { readonly count: number; readonly bytes: number } {
    const [where, values] = conditionOf(kinds, terms);
    const [row] = this.database.all(
      `SELECT count(*) AS count, total(size) AS bytes FROM messages WHERE ${where}`,
      values,
    );
    return { count: Number(row?.["count"]), bytes: Number(row?.["bytes"]) };
  }

  /** For a topic of which only the latest message is kept. */
  find({ kinds, ...terms }: MessageFilter): StoredMessage | undefined {
    const [where, values] = conditionOf(kinds, terms);
    return this.database
      .all(`SELECT seq, envelope FROM messages WHERE ${where} LIMIT 1`, values)
      .map(messageOf)[0];
  }

  /** Not durable until `flush` has resolved. */
  add(id: Digest, message: Envelope, reviewAt: Nanos, replaced: StoredMessage | undefined): void {
    const { topic, author, from, to, sentAt } = message.header;
    // Peers hold sequence numbers as cursors, so the numbers must also grow after a loss of the database.
    this.lastSeq = Math.max(this.lastSeq + 1, Date.now() * 1_000);
    const row = [this.lastSeq, id, topic.kind, subjectOf(topic), author, from, to, timeColumn(sentAt)];
    const rest = [sizeOf(message), timeColumn(reviewAt), encode(envelope, message)];
    this.database.transaction(() => {
      if (replaced !== undefined) this.remove(replaced.seq);
      this.database.run("INSERT INTO messages VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)", [...row, ...rest]);
    });
  }

  flush(): Promise<void> {
    return flush(`${this.path}-wal`);
  }

  list({ mailbox, kinds, id: subject, peer, before }: MailboxQuery): readonly Envelope[] {
    const cursor = before === undefined ? [] : [timeColumn(before.sentAt), before.id];
    const isEarlier = before === undefined ? "" : "AND (sent_at, id) < (?, ?)";
    // Each kind and direction is a range of one index, which is read for one page at most.
    const ranges = kinds.flatMap((kind) => [
      conditionOf([kind], { subject, sender: mailbox, recipient: peer }),
      conditionOf([kind], { subject, recipient: mailbox, sender: peer }),
    ]);
    const selects = ranges.map(
      ([where]) =>
        `SELECT * FROM (SELECT seq, sent_at, id FROM messages WHERE ${where} ${isEarlier} ${NEWEST_PAGE})`,
    );
    const page = `SELECT seq FROM (${selects.join(" UNION ")}) ${NEWEST_PAGE}`;
    const sql = `SELECT seq, envelope FROM messages WHERE seq IN (${page}) ${NEWEST_PAGE}`;
    const parameters = ranges.flatMap(([, values]) => [...values, ...cursor]);
    return this.database.all(sql, parameters).map((it) => messageOf(it).envelope);
  }

  /** In the order in which this node stored them. */
  after(seq: number, limit: number): readonly StoredMessage[] {
    return this.database
      .all("SELECT seq, envelope FROM messages WHERE seq > ? ORDER BY seq LIMIT ?", [seq, limit])
      .map(messageOf);
  }

  dueForReview(now: Nanos, limit: number): readonly StoredMessage[] {
    const sql = "SELECT seq, envelope FROM messages WHERE review_at <= ? LIMIT ?";
    return this.database.all(sql, [timeColumn(now), limit]).map(messageOf);
  }

  postponeReview(seq: number, reviewAt: Nanos): void {
    this.database.run("UPDATE messages SET review_at = ? WHERE seq = ?", [timeColumn(reviewAt), seq]);
  }

  remove(seq: number): void {
    this.database.run("DELETE FROM messages WHERE seq = ?", [seq]);
  }

  /** The last of a peer's sequence numbers that this node has copied. */
  cursor(peer: Uint8Array): number {
    return Number(this.database.get("SELECT seq FROM cursors WHERE peer = ?", [peer])?.["seq"] ?? 0);
  }

  setCursor(peer: Uint8Array, seq: number): void {
    this.database.run("INSERT OR REPLACE INTO cursors VALUES (?, ?)", [peer, seq]);
  }

  close(): void {
    this.database.close();
  }
}
