/** I-24: emails about the inbox and the notices of orders, and I-7: the warning about a recovery. */
import { getInboxNotices, INBOX_GROUPS, type InboxAction, type InboxNotice } from "@touchmark/api";
import { ignoreDenial } from "@touchmark/client";
import { bytesToHex, type Id, type Nanos, toId } from "@touchmark/core";
import { participants, type Recovery } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { formatDeadline } from "@touchmark/tasks/internal";
import { INBOX_GROUP_TITLES, type InboxPoll, InboxPoller } from "@touchmark/tasks/internal/overview";
import { reasonOf } from "../server/background.ts";
import type { Database } from "../server/database.ts";
import type { ServerContext } from "../server/integration.ts";
import type { Mail, Mailer } from "./mailer.ts";
import { SeenItems } from "./seen-items.ts";

/** A person gets at most one email about the inbox in this time. Notices and warnings are never held back. */
export const INBOX_MAIL_INTERVAL_MS = 15 * 60_000;
const ROUND_PAUSE_MS = 15_000;
/** An email describes this many notices, and counts the others. */
const LISTED_NOTICES_MAX = 20;

/** Anyone can cause these for many participants at once. */
const IGNORED: readonly InboxAction[] = ["rfq.bid", "proposal.memberVote", "participant.verify"];

const CHECKOUT: InboxAction = "shop.checkout";

const TABLE = `CREATE TABLE IF NOT EXISTS notifications (
  account BLOB PRIMARY KEY REFERENCES people (account) ON DELETE CASCADE,
  mailed_at INTEGER NOT NULL DEFAULT 0, recovery TEXT NOT NULL DEFAULT '')`;

interface RunningNotice {
  readonly outcome: string;
  readonly isEnding: boolean;
  readonly deadline: Nanos;
}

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
  return numbered(others.map(nameOf));
}

/** A node of release 0.10.0 sends no key. */
function nameOf({ action, group, deadline, key }: InboxNotice): string {
  return `${action}:${group}:${deadline}:${key && bytesToHex(key)}`;
}

/** For example "Warnings: 2". */
function countsByGroup(names: readonly string[]): readonly string[] {
  const byGroup = Map.groupBy(names, (it) => it.split(":")[1]);

  return INBOX_GROUPS.flatMap((group) => {
    const count = byGroup.get(group)?.length;
    return count === undefined ? [] : [`${INBOX_GROUP_TITLES[group]}: ${count}`];
  });
}

export class Notifications {
  private readonly db: Database;
  private readonly mailer: Mailer;
  private readonly origin: string;
  private readonly notices: SeenItems;
  private readonly items: SeenItems;

  /** `db` has the table `people`. `origin` is the web app that emails link to. */
  constructor(db: Database, mailer: Mailer, origin: string) {
    this.db = db;
    this.mailer = mailer;
    this.origin = origin;
    this.notices = new SeenItems(db, "notice");
    this.items = new SeenItems(db, "summary");
    db.define(TABLE);
  }

  accounts(): readonly Id<"acct">[] {
    const rows = this.db.all("SELECT account FROM people WHERE account IS NOT NULL ORDER BY rowid");
    return rows.flatMap(({ account }) => (account instanceof Uint8Array ? [toId("acct", account)] : []));
  }

  /**
   * A person's notification state, which is created on first use. Undefined if the person has been erased.
   */
  private row(account: Id<"acct">) {
    this.db.run(
      "INSERT OR IGNORE INTO notifications (account) SELECT account FROM people WHERE account = ?",
      [account],
    );
    const query =
      "SELECT email, mailed_at, recovery FROM notifications JOIN people USING (account) WHERE account = ?";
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
   * sends an email when a notice starts, gets another deadline or is ending. It also lists the known ones, because
   * the registrar cannot tell two orders with one deadline apart. Like a warning, it is recorded after sending.
   */
  async announce(account: Id<"acct">, items: readonly InboxNotice[], nowMs: number): Promise<void> {
    const row = this.row(account);
    if (row === undefined) return;

    const running = items.flatMap(({ deadline, notice }) =>
      notice && deadline ? [{ ...notice, deadline }] : [],
    );
    const names = numbered(running.map((it) => `${it.deadline}:${it.isEnding}`));
    this.notices.add(account, names, nowMs);

    const unmailed = new Set(this.notices.unmailed(account));
    const isNew = names.map((it) => unmailed.has(it));
    const added = running.filter((_, at) => isNew[at]);
    if (added.length === 0) return;

    const known = running.filter((_, at) => !isNew[at]);
    await this.mailer.send({ to: String(row["email"]), ...this.announcement([...added, ...known]) });
    this.notices.setMailed(account, names, true);
  }

  private announcement(running: readonly RunningNotice[]): Omit<Mail, "to"> {
    const listed = running.slice(0, LISTED_NOTICES_MAX);
    const unlisted = running.length - listed.length;

    const paragraphs = [
      ...listed.map(
        (it) =>
          `One of your orders settles at ${formatDeadline(it.deadline)}, unless it is disputed. ${it.outcome}`,
      ),
      unlisted > 0 && `Your inbox shows the notices of further orders: at least ${unlisted}.`,
      `To dispute an outcome, sign in before that time, open the order from your inbox, and report the problem. The inbox also shows any warnings about the units: ${this.origin}/inbox`,
      `You can turn these emails off at ${this.origin}/account`,
    ];
    const subject = running.some((it) => it.isEnding)
      ? "Your order settles soon, unless you dispute it"
      : "Check how your order will settle";

    return { subject, text: paragraphs.filter(Boolean).join("\n\n") };
  }

  /** Every recipient gets the same links, so a reader of the email can do nothing with them. */
  private reminder(added: readonly string[]): Omit<Mail, "to"> {
    const others = added.filter((it) => !it.startsWith(`${CHECKOUT}:`));
    const checkouts = added.length - others.length;

    const paragraphs = [
      checkouts > 0 &&
        `Your money has arrived. Sign in on any device to check and place your order: ${this.origin}/checkout/saved`,
      others.length > 0 && `New items wait for you: ${this.origin}/inbox`,
      countsByGroup(others).join("\n"),
      `You can turn these emails off at ${this.origin}/account`,
    ];
    return {
      subject:
        checkouts > 0 ? "Your money has arrived: finish your order" : "Something waits for you on Touchmark",
      text: paragraphs.filter(Boolean).join("\n\n"),
    };
  }

  /** Sends one summary of the new items. It is recorded before sending, so that a restart never repeats it. */
  async remind(
    account: Id<"acct">,
    { items, isWholeInbox }: Pick<InboxPoll<InboxNotice>, "items" | "isWholeInbox">,
    nowMs: number,
  ): Promise<void> {
    const row = this.row(account);
    if (row === undefined) return;

    const names = namesOf(items);
    this.items.add(account, names, nowMs);
    if (isWholeInbox) this.items.keepOnly(account, names);

    if (nowMs - Number(row["mailed_at"]) < INBOX_MAIL_INTERVAL_MS) return;
    const added = this.items.unmailed(account);
    if (added.length === 0) return;

    this.db.transaction(() => {
      this.items.setMailed(account, added, true);
      this.db.run("UPDATE notifications SET mailed_at = ? WHERE account = ?", [nowMs, account]);
    });

    try {
      await this.mailer.send({ to: String(row["email"]), ...this.reminder(added) });
    } catch (error) {
      // The next attempt follows after the usual interval.
      this.items.setMailed(account, added, false);
      throw error;
    }
  }
}

/** Without a grant, the registrar sees an empty inbox. */
export function noticePollerOf(client: TaskClient, registrar: Id<"acct">, participant: Id<"acct">) {
  return new InboxPoller<InboxNotice>({
    async read(page) {
      const query = { participant, registrar, ...page, signal: client.signal };
      const granted = await client.api.call(getInboxNotices, query).catch(ignoreDenial);

      return granted ?? { items: [], isComplete: true };
    },
    sleep: (ms) => client.sleep(ms),
  });
}

/** Sends the emails for one poll of a person's inbox. */
export async function notify(
  client: TaskClient,
  notifications: Notifications,
  account: Id<"acct">,
  poller: InboxPoller<InboxNotice>,
): Promise<void> {
  // The warning comes first, because it needs neither the grant nor the node's index.
  const { recovery } = await client.require(participants, account);
  if (recovery !== undefined) await notifications.warn(account, recovery);

  const { items, isWholeInbox, failure } = await poller.poll();
  await notifications.announce(account, items, Date.now());

  const others = items.filter((it) => recovery === undefined || it.action !== "participant.object");
  await notifications.remind(account, { items: others, isWholeInbox }, Date.now());

  if (failure !== undefined) throw failure;
}

/** One person's failure or large inbox does not hold up the others. */
export async function sendNotifications(
  server: ServerContext,
  notifications: Notifications,
  signal: AbortSignal,
) {
  const client = server.clientWith({ signal });
  /** The pollers that have not reached the end of a large inbox, by account. */
  const unfinished = new Map<string, InboxPoller<InboxNotice>>();

  for (;;) {
    const reasons = new Set<string>();

    for (const account of notifications.accounts()) {
      const key = bytesToHex(account);
      const poller = unfinished.get(key) ?? noticePollerOf(client, server.organisation, account);

      await notify(client, notifications, account, poller).catch((error: unknown) =>
        reasons.add(reasonOf(error)),
      );
      if (signal.aborted) return;

      if (poller.hasReadEveryPage) unfinished.delete(key);
      else unfinished.set(key, poller);
    }

    for (const reason of reasons) server.log.warn(`registrar: a notification has to wait: ${reason}`);
    await client.sleep(ROUND_PAUSE_MS);
  }
}
