/** I-24: emails about the inbox and the notices of orders, and I-7: the warning about a recovery. */
import { getInboxNotices, type InboxAction, type InboxNotice } from "@touchmark/api";
import { ApiError, ignoreDenial } from "@touchmark/client";
import { bytesToHex, type Id, toId } from "@touchmark/core";
import { participants, type Recovery } from "@touchmark/state";
import { formatDeadline } from "@touchmark/tasks/internal";
import { reasonOf } from "../server/background.ts";
import type { Database } from "../server/database.ts";
import type { ServerContext } from "../server/integration.ts";
import type { Mail, Mailer } from "./mailer.ts";

/** A person gets at most one email about the inbox in this time. Notices and warnings are never held back. */
export const INBOX_MAIL_INTERVAL_MS = 15 * 60_000;
const ROUND_PAUSE_MS = 15_000;
const BUSY_PAUSE_MS = 1_000;
const TOO_MANY_REQUESTS = 429;

/** Anyone can cause these for many participants at once. */
const IGNORED: readonly InboxAction[] = ["rfq.bid", "proposal.memberVote", "participant.verify"];

const CHECKOUT: InboxAction = "shop.checkout";

const TABLE = `CREATE TABLE IF NOT EXISTS notifications (
  account BLOB PRIMARY KEY REFERENCES people (account) ON DELETE CASCADE,
  items TEXT NOT NULL DEFAULT '', mailed_at INTEGER NOT NULL DEFAULT 0, recovery TEXT NOT NULL DEFAULT '',
  notices TEXT NOT NULL DEFAULT '')`;

/** Equal items are numbered, so that a second one counts as new. */
function numbered(names: readonly string[]): readonly string[] {
  const counts = new Map<string, number>();
  return names.map((name) => {
    const count = counts.get(name) ?? 0;
    counts.set(name, count + 1);
    return `${name}:${count}`;
  });
}

/** An order's notice has its own email. */
function namesOf(items: readonly InboxNotice[]): readonly string[] {
  const others = items.filter((it) => it.notice === undefined && !IGNORED.includes(it.action));
  return numbered(others.map((it) => `${it.action}:${it.deadline}`));
}

export class Notifications {
  private readonly db: Database;
  private readonly mailer: Mailer;
  private readonly origin: string;

  /** `db` has the table `people`. `origin` is the web app that emails link to. */
  constructor(db: Database, mailer: Mailer, origin: string) {
    this.db = db;
    this.mailer = mailer;
    this.origin = origin;
    db.define(TABLE);
  }

  accounts(): readonly Id<"acct">[] {
    const rows = this.db.all("SELECT account FROM people WHERE account IS NOT NULL ORDER BY rowid");
    return rows.flatMap(({ account }) => (account instanceof Uint8Array ? [toId("acct", account)] : []));
  }

  /** Undefined for a person who has been erased. */
  private row(account: Id<"acct">) {
    this.db.run(
      "INSERT OR IGNORE INTO notifications (account) SELECT account FROM people WHERE account = ?",
      [account],
    );
    const query =
      "SELECT email, items, mailed_at, recovery, notices FROM notifications JOIN people USING (account) WHERE account = ?";
    return this.db.get(query, [account]);
  }

  /** Recorded after sending, because a second warning after a crash is better than none. */
  async warn(account: Id<"acct">, recovery: Recovery): Promise<void> {
    const row = this.row(account);
    const stage = `${bytesToHex(recovery.key)} ${recovery.second !== undefined}`;
    if (row === undefined || row["recovery"] === stage) return;
    await this.mailer.send({ to: String(row["email"]), ...this.warning(recovery) });
    this.db.run("UPDATE notifications SET recovery = ? WHERE account = ?", [stage, account]);
  }

  private warning({ second, due }: Recovery): Omit<Mail, "to"> {
    const stage =
      second === undefined
        ? "A registrar has started to give your Touchmark account to a new key. A second registrar must still agree."
        : `Two registrars have agreed to give your Touchmark account to a new key. It replaces yours at ${formatDeadline(due)}.`;
    return {
      subject: "Someone is recovering your Touchmark account",
      text: `${stage}\n\nIf you did not ask for this, sign in and choose "Stop the recovery": ${this.origin}/account`,
    };
  }

  /**
   * sends an email when a notice starts, gets another deadline or is ending. It lists all running notices, because
   * the registrar cannot tell two orders with one deadline apart. Like a warning, it is recorded after sending.
   */
  async announce(account: Id<"acct">, items: readonly InboxNotice[]): Promise<void> {
    const running = items.flatMap(({ deadline, notice }) =>
      notice && deadline ? [{ ...notice, deadline }] : [],
    );
    const [row, names] = [this.row(account), numbered(running.map((it) => `${it.deadline}:${it.isEnding}`))];
    const known = new Set(String(row?.["notices"]).split(" "));
    if (row === undefined || names.every((it) => known.has(it))) return;
    const paragraphs = [
      ...running.map(
        (it) =>
          `One of your orders settles at ${formatDeadline(it.deadline)}, unless it is disputed. ${it.outcome}`,
      ),
      `To dispute an outcome, sign in before that time, open the order from your inbox, and report the problem. The inbox also shows any warnings about the units: ${this.origin}/inbox`,
      `You can turn these emails off at ${this.origin}/account`,
    ];
    const subject = running.some((it) => it.isEnding)
      ? "Your order settles soon, unless you dispute it"
      : "Check how your order will settle";
    await this.mailer.send({ to: String(row["email"]), subject, text: paragraphs.join("\n\n") });
    this.db.run("UPDATE notifications SET notices = ? WHERE account = ?", [names.join(" "), account]);
  }

  /** Every recipient gets the same links, so a reader of the email can do nothing with them. */
  private reminder(added: readonly string[]): Omit<Mail, "to"> {
    const checkouts = added.filter((it) => it.startsWith(`${CHECKOUT}:`)).length;
    const paragraphs = [
      checkouts > 0 &&
        `Your money has arrived. Sign in on any device to check and place your order: ${this.origin}/checkout/saved`,
      checkouts < added.length && `Something waits for you: ${this.origin}/inbox`,
      `You can turn these emails off at ${this.origin}/account`,
    ];
    return {
      subject:
        checkouts > 0 ? "Your money has arrived: finish your order" : "Something waits for you on Touchmark",
      text: paragraphs.filter(Boolean).join("\n\n"),
    };
  }

  /** Recorded before sending, so that a restart never repeats an email. */
  async remind(account: Id<"acct">, notices: readonly InboxNotice[], nowMs: number): Promise<void> {
    const [row, names] = [this.row(account), namesOf(notices)];
    if (row === undefined) return;
    const [known, mailedAt] = [new Set(String(row["items"]).split(" ")), Number(row["mailed_at"])];
    const save = (items: readonly string[], at: number) =>
      this.db.run("UPDATE notifications SET items = ?, mailed_at = ? WHERE account = ?", [
        items.join(" "),
        at,
        account,
      ]);
    const old = names.filter((it) => known.has(it));
    if (old.length === names.length || nowMs - mailedAt < INBOX_MAIL_INTERVAL_MS) {
      if (old.join(" ") !== row["items"]) save(old, mailedAt);
      return;
    }
    save(names, nowMs);
    await this.mailer
      .send({ to: String(row["email"]), ...this.reminder(names.filter((it) => !known.has(it))) })
      .catch((error: unknown) => {
        // The next attempt follows after the usual interval.
        save(old, nowMs);
        throw error;
      });
  }
}

/** Empty without a grant. */
async function readNotices(
  { client, organisation }: ServerContext,
  participant: Id<"acct">,
): Promise<readonly InboxNotice[]> {
  for (;;) {
    try {
      const query = { participant, registrar: organisation, signal: client.signal };
      const granted = await client.api.call(getInboxNotices, query).catch(ignoreDenial);
      return granted?.items ?? [];
    } catch (error) {
      if (!(error instanceof ApiError && error.status === TOO_MANY_REQUESTS)) throw error;
      await client.sleep(error.retryAfterMs ?? BUSY_PAUSE_MS);
    }
  }
}

/** The warning comes first, because it needs neither the grant nor the node's index. */
async function notify(
  server: ServerContext,
  notifications: Notifications,
  account: Id<"acct">,
): Promise<void> {
  const { recovery } = await server.client.require(participants, account);
  if (recovery !== undefined) await notifications.warn(account, recovery);
  const notices = await readNotices(server, account);
  await notifications.announce(account, notices);
  const others = notices.filter((it) => recovery === undefined || it.action !== "participant.object");
  await notifications.remind(account, others, Date.now());
}

/** One person's failure does not hold up the others. */
export async function sendNotifications(
  server: ServerContext,
  notifications: Notifications,
  signal: AbortSignal,
) {
  const stoppable = { ...server, client: server.clientWith({ signal }) };
  for (;;) {
    const reasons = new Set<string>();
    for (const account of notifications.accounts()) {
      await notify(stoppable, notifications, account).catch((error: unknown) => reasons.add(reasonOf(error)));
      if (signal.aborted) return;
    }
    for (const reason of reasons) server.log.warn(`registrar: a notification has to wait: ${reason}`);
    await stoppable.client.sleep(ROUND_PAUSE_MS);
  }
}
