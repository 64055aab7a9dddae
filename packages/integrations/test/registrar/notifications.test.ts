import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { InboxNotice } from "@touchmark/api";
import { DAY, Nanos, toDigest, toId } from "@touchmark/core";
import { expect, onTestFinished, test } from "vitest";
import type { Mail } from "../../src/registrar/mailer.ts";
import { INBOX_MAIL_INTERVAL_MS, Notifications } from "../../src/registrar/notifications.ts";
import { People } from "../../src/registrar/people.ts";

const account = toId("acct", new Uint8Array(20).fill(1));
const due = Nanos.of(1_800_000_000_000_000_000n);
const ORDER: InboxNotice = { action: "order.receive", deadline: due };
const INVOICE: InboxNotice = { action: "invoice.pay", deadline: undefined };

class Server {
  readonly sent: Mail[] = [];
  readonly directory = mkdtempSync(join(tmpdir(), "notifications-"));
  people = new People(this.directory);
  notifications = this.start();
  isMailDown = false;

  constructor() {
    const details = { kind: "customer", name: "Nia", country: "DE" } as const;
    const secrets = { salt: new Uint8Array(32), proof: new Uint8Array(64) };
    const person = { key: new Uint8Array(32), account, email: "nia@example.org", receivedAtMs: 0 };
    this.people.add({ ...person, details: { ...details, ...secrets } });
    onTestFinished(() => {
      this.people.db.close();
      rmSync(this.directory, { recursive: true });
    });
  }

  private start(): Notifications {
    const send = (mail: Mail) =>
      this.isMailDown ? Promise.reject(new Error("down")) : Promise.resolve(void this.sent.push(mail));
    return new Notifications(this.people.db, { send }, "https://shop.example");
  }

  restart(): void {
    this.people.db.close();
    this.people = new People(this.directory);
    this.notifications = this.start();
  }

  /** The number of emails so far. The time is in intervals. */
  async remind(time: number, ...notices: readonly InboxNotice[]): Promise<number> {
    await this.notifications.remind(
      account,
      { items: notices, isWholeInbox: true },
      time * INBOX_MAIL_INTERVAL_MS,
    );
    return this.sent.length;
  }
}

test("I-24 a new item causes one email without its kind, also after a restart", async () => {
  const server = new Server();
  expect(await server.remind(1, { action: "rfq.bid", deadline: due })).toBe(0);
  expect(await server.remind(1, ORDER)).toBe(1);
  expect(server.sent[0]?.text).toContain("https://shop.example/inbox");
  expect(JSON.stringify(server.sent)).not.toMatch(/order|receive|2027/i);
  server.restart();
  expect(await server.remind(9, ORDER)).toBe(1);
  expect(await server.remind(9, ORDER, ORDER)).toBe(2);
});

test("I-24 one email counts the new items of each group", async () => {
  const server = new Server();
  const offers = new Array<InboxNotice>(500).fill({ action: "order.accept", deadline: due, group: "other" });

  expect(await server.remind(1, ...offers, { ...INVOICE, group: "own" })).toBe(1);
  expect(server.sent[0]?.text).toContain("Your money and goods: 1\nEverything else: 500");
});

test("I-24 an item within the interval is reported after it, unless it is gone by then", async () => {
  const server = new Server();
  await server.remind(1, ORDER);
  expect(await server.remind(1.9, ORDER, INVOICE)).toBe(1);
  expect(await server.remind(2, ORDER, INVOICE)).toBe(2);
  expect(await server.remind(2.1, ORDER)).toBe(2);
  expect(await server.remind(2.2, ORDER, INVOICE)).toBe(2);
  expect(await server.remind(5, ORDER)).toBe(2);
  expect(await server.remind(5, ORDER, INVOICE)).toBe(3);
});

test("I-24 an email that the mail server refused is sent later", async () => {
  const server = new Server();
  server.isMailDown = true;
  await expect(server.remind(1, ORDER)).rejects.toThrow("down");
  server.isMailDown = false;
  expect(await server.remind(2, ORDER)).toBe(1);
});

test("I-24 A-6 a notice causes an email at its start, at a new deadline and before its end, whatever the rate limit", async () => {
  const server = new Server();
  const notice = (deadline: Nanos, isEnding: boolean): InboxNotice => ({
    ...{ action: "shop.receive", deadline },
    notice: { outcome: "The buyer pays 5.00 EUR.", isEnding },
  });
  const later = Nanos.of(due + DAY);
  await server.remind(1, INVOICE);
  server.isMailDown = true;
  await expect(server.notifications.announce(account, [notice(due, false)], 0)).rejects.toThrow("down");
  server.isMailDown = false;
  for (const it of [notice(due, false), notice(later, false), notice(later, true)])
    for (const items of [[it], [], [it, INVOICE]]) {
      await server.notifications.announce(account, items, 0);
      server.restart();
    }
  expect(await server.remind(9, INVOICE, notice(later, true))).toBe(4);
  expect(server.sent.slice(1).map((it) => `${it.subject} ${it.text}`)).toEqual([
    expect.stringMatching(/^Check.*2027-01-15 08:00.*pays 5\.00 EUR.*To dispute.*shop\.example\/inbox/s),
    expect.stringMatching(/^Check.*2027-01-16 08:00/s),
    expect.stringMatching(/settles soon.*2027-01-16 08:00/s),
  ]);
});

test("I-7 the owner is warned once at each stage of a recovery, whatever the rate limit", async () => {
  const server = new Server();
  await server.remind(1, ORDER);
  const started = { key: new Uint8Array(32).fill(2), registrar: account, second: undefined, due };
  for (const recovery of [
    started,
    started,
    { ...started, second: account },
    { ...started, second: account },
  ]) {
    await server.notifications.warn(account, recovery);
    server.restart();
  }
  expect(server.sent.slice(1).map((it) => it.text)).toEqual([
    expect.stringContaining("must still agree"),
    expect.stringContaining("replaces yours at 2027-01-15"),
  ]);
});

test("I-24 an erased person gets no email, and leaves no row", async () => {
  const server = new Server();
  await server.remind(1, ORDER);
  server.people.remove({ account });
  expect(await server.remind(5, INVOICE)).toBe(1);
  expect(server.people.db.all("SELECT * FROM notifications")).toEqual([]);
  expect(server.people.db.all("SELECT * FROM seen_items")).toEqual([]);
});

test("I-24 the email about a funded checkout has only fixed links, and still mentions other new items", async () => {
  const server = new Server();
  const checkout = { action: "shop.checkout", deadline: due } as const;
  await server.remind(1, checkout);
  await server.remind(2, checkout, ORDER);
  await server.remind(3, checkout, checkout, INVOICE);
  expect(server.sent.map((it) => it.text.match(/(?<=shop\.example)\S+/g))).toEqual([
    ["/checkout/saved", "/account"],
    ["/inbox", "/account"],
    ["/checkout/saved", "/inbox", "/account"],
  ]);
});

test("I-24 attack: in a flooded inbox, a recall that has ended does not suppress the email about the next one", async () => {
  const server = new Server();
  const recall = (key: number): InboxNotice => ({
    action: "recall.read",
    group: "warnings",
    deadline: undefined,
    key: toDigest(new Uint8Array(32).fill(key)),
  });

  for (const [time, items] of [[recall(1)], [], [recall(2)], [recall(2)]].entries()) {
    const nowMs = (time + 1) * INBOX_MAIL_INTERVAL_MS;
    await server.notifications.remind(account, { items, isWholeInbox: false }, nowMs);
  }

  expect(server.sent).toHaveLength(2);
});
