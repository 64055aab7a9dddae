import { MAILBOX_PAGE_MAX, messageId } from "@touchmark/api";
import { DAY, HOUR, MINUTE, must, Nanos } from "@touchmark/core";
import { plantAccount } from "@touchmark/engine/testing";
import { payingCustomers } from "@touchmark/state";
import { expect, test } from "vitest";
import { sizeOf } from "../../../packages/services/test/messages/support.ts";
import { messageKey, rotation, sendOk } from "../../../packages/state/test/modules/identity/world.ts";
import { digestOf } from "../../../packages/state/test/support/parties.ts";
import { Scene } from "../inbox-scene.ts";
import { MessageWorld, RETENTION } from "./world.ts";

const SECRET = { topic: { kind: "secret", id: digestOf("slot") } } as const;

test("MS-3 a message with a changed header or box, or another's signature, is refused", () => {
  const world = new MessageWorld();
  const [mailboxes, message] = [world.mailboxes(), world.message("Cy", "Mia")];
  const forged = [
    { ...message, header: { ...message.header, to: world.ledger.id("Max") } },
    { ...message, box: Uint8Array.of(1) },
    world.message("Ben", "Mia", { from: message.header.from, author: message.header.from }),
  ];
  expect(mailboxes.add(message, "new")).toBeUndefined();
  for (const it of forged) expect(mailboxes.add(it, "copied")).toBe("MESSAGE_SIGNATURE");
  expect(mailboxes.add(world.message("Ben", "Mia", { from: message.header.from }), "copied")).toBe(
    "MESSAGE_DENIED",
  );
  expect(mailboxes.add(message, "new")).toBeUndefined();
  expect(mailboxes.list(world.query("Mia"))).toEqual([message]);
});

test("AR-6 the parties can write to a backup arbiter only once it is drawn", () => {
  const answers = ["@67 d", "order.rule"].map((stopAt) => {
    const scene = new Scene("order-overdue", stopAt);
    const world = new MessageWorld(scene.setup.ledger);
    const topic = { kind: "order", id: scene.id("ordr", "three") } as const;
    return world.mailboxes({ orderConversation: 0 }).add(world.message("Cy", "Backup", { topic }), "new");
  });
  expect(answers).toEqual(["MESSAGE_DENIED", undefined]);
});

test("MS-3 a new message must have the current time, and a copy must not be from the future", () => {
  const world = new MessageWorld();
  const at = (offset: bigint) => world.message("Cy", "Mia", { sentAt: Nanos.of(world.ledger.now + offset) });
  const mailboxes = world.mailboxes();
  const codes = (offset: bigint) => [mailboxes.add(at(offset), "new"), mailboxes.add(at(offset), "copied")];
  expect(codes(-10n * MINUTE)).toEqual([undefined, undefined]);
  expect(codes(-10n * MINUTE - 1n)).toEqual(["MESSAGE_TIME", undefined]);
  expect(codes(10n * MINUTE + 1n)).toEqual(["MESSAGE_TIME", "MESSAGE_TIME"]);
});

test("MS-2 the message key of a replaced participant key can neither send nor list", () => {
  const world = new MessageWorld();
  const [{ ledger }, mailboxes] = [world, world.mailboxes()];
  const before = world.message("Cy", "Mia");
  sendOk(ledger, "Cy", rotation(ledger, ledger.id("Cy"), "Cy's new key"));
  expect(mailboxes.add(world.message("Cy", "Mia"), "new")).toBe("MESSAGE_SIGNATURE");
  expect(mailboxes.list(world.query("Cy"))).toBe("MESSAGE_SIGNATURE");
  sendOk(ledger, "Cy's new key", messageKey("Cy 1"));
  ledger.wait(HOUR);
  expect(mailboxes.add(world.message("Cy", "Mia", { keyNumber: 0 }), "copied")).toBe("MESSAGE_SIGNATURE");
  expect(mailboxes.add(before, "copied")).toBeUndefined();
});

test("MS-6 an enquiry goes to a maker or answers one, and needs a verified or admitted sender", () => {
  const world = new MessageWorld();
  const mailboxes = world.mailboxes();
  const send = (from: string, to: string) => mailboxes.add(world.message(from, to), "new");
  expect([send("Mia", "Cy"), send("Cy", "Mia"), send("Mia", "Cy")]).toEqual([
    "MESSAGE_DENIED",
    undefined,
    undefined,
  ]);
  plantAccount(world.ledger, world.ledger.id("Ben"), { status: "UNVERIFIED" });
  expect(send("Ben", "Mia")).toBe("MESSAGE_DENIED");
  plantAccount(world.ledger, world.ledger.id("Ben"), { status: "ADMITTED" });
  expect(send("Ben", "Mia")).toBeUndefined();
});

test("MS-6 one sender cannot fill a mailbox, and a full mailbox keeps its messages and takes other kinds", () => {
  const world = new MessageWorld();
  const size = sizeOf(world.message("Cy", "Mia"));
  const mailboxes = world.mailboxes({ unsolicitedFromOne: 2 * size, unsolicited: 3 * size });
  const send = (from: string) => mailboxes.add(world.message(from, "Mia"), "new") ?? "ok";
  expect(["Cy", "Cy", "Cy", "Ben", "Max"].map(send)).toEqual([
    "ok",
    "ok",
    "MESSAGE_QUOTA",
    "ok",
    "MESSAGE_QUOTA",
  ]);
  expect(mailboxes.list(world.query("Mia"))).toHaveLength(3);
  expect(mailboxes.add(world.message("Mia", "Mia", SECRET), "new")).toBeUndefined();
});

test("MS-6 an author's quota depends on its status, and also limits the copies from a faulty validator", () => {
  const world = new MessageWorld();
  const size = sizeOf(world.message("Cy", "Mia"));
  const mailboxes = world.mailboxes({
    author: { verified: 4 * size, admitted: 3 * size, unpaid: 2 * size, unverified: size },
  });
  plantAccount(world.ledger, world.ledger.id("Ben"), { status: "ADMITTED", memberSince: undefined });
  plantAccount(world.ledger, world.ledger.id("Max"), { status: "UNVERIFIED", memberSince: undefined });
  const stored = (from: string) =>
    [1, 2, 3, 4, 5].filter(() => mailboxes.add(world.message(from, "Mia"), "copied") === undefined).length;
  expect(["Cy", "Ben", "Max"].map(stored)).toEqual([4, 2, 1]);
  world.ledger.plant(payingCustomers, world.ledger.id("Ben"), true);
  expect(stored("Ben")).toBe(1);
});

test("MS-7 a block refuses later messages, and a replayed older entry cannot lift it", () => {
  const world = new MessageWorld();
  const [{ ledger }, mailboxes] = [world, world.mailboxes()];
  const entry = (isBlocked: boolean) => {
    ledger.wait(MINUTE);
    return world.message("Mia", "Mia", { topic: { kind: "block", id: ledger.id("Cy"), isBlocked } });
  };
  const [earlier, lifted] = [world.message("Cy", "Mia"), entry(false)];
  mailboxes.add(entry(true), "new");
  expect(mailboxes.add(lifted, "new")).toBe("MESSAGE_OUTDATED");
  expect(mailboxes.add(earlier, "new")).toBe("MESSAGE_BLOCKED");
  expect(mailboxes.add(earlier, "copied")).toBeUndefined();
  expect(mailboxes.add(world.message("Cy", "Max"), "new")).toBeUndefined();
  mailboxes.add(entry(false), "new");
  expect(mailboxes.add(world.message("Cy", "Mia"), "new")).toBeUndefined();
});

test("MS-8 only the owner lists a mailbox, and only with a recent signature", () => {
  const world = new MessageWorld();
  const [mailboxes, mia] = [world.mailboxes(), world.ledger.id("Mia")];
  mailboxes.add(world.message("Cy", "Mia"), "new");
  expect(mailboxes.list(world.query("Ben"))).toEqual([]);
  expect(mailboxes.list(world.query("Ben", { mailbox: mia }))).toBe("MESSAGE_DENIED");
  expect(mailboxes.list(world.query("Ben", { mailbox: mia, kinds: ["order"] }))).toBe("MESSAGE_DENIED");
  expect(mailboxes.list(world.query("Ben", { mailbox: mia, reader: mia }))).toBe("MESSAGE_SIGNATURE");
  const recorded = world.query("Mia");
  world.ledger.wait(11n * MINUTE);
  expect(mailboxes.list(recorded)).toBe("MESSAGE_TIME");
});

test("MS-8 pages cover every message once, even if all have the same time", () => {
  const world = new MessageWorld();
  const mailboxes = world.mailboxes();
  const sent = Array.from({ length: MAILBOX_PAGE_MAX + 3 }, () => world.message("Cy", "Mia"));
  for (const it of sent) mailboxes.add(it, "new");
  const page = (...args: Parameters<typeof world.query>) => {
    const items = mailboxes.list(world.query(...args));
    return typeof items === "string" ? [] : items;
  };
  const { header } = must(page("Mia").at(-1), "a message");
  const rest = page("Mia", { before: { sentAt: header.sentAt, id: messageId(world.chain, header) } });
  const boxes = (items: typeof rest) => items.map((it) => it.box.join()).sort((a, b) => a.localeCompare(b));
  expect(boxes([...page("Mia"), ...rest])).toEqual(boxes(sent));
});

test("MS-11 MS-13 an enquiry expires and cannot be copied back, and a secret stays until the account is closed", () => {
  const world = new MessageWorld();
  const [{ ledger }, mailboxes] = [world, world.mailboxes()];
  const enquiry = world.message("Cy", "Mia");
  for (const it of [enquiry, world.message("Cy", "Cy", SECRET)]) mailboxes.add(it, "new");
  const countAfter = (duration: bigint) => {
    ledger.wait(duration);
    mailboxes.expire();
    return mailboxes.store.after(0, 10).length;
  };
  expect([countAfter(RETENTION - MINUTE), countAfter(MINUTE)]).toEqual([2, 1]);
  expect(mailboxes.add(enquiry, "copied")).toBe("MESSAGE_DENIED");
  expect(countAfter(10n * RETENTION)).toBe(1);
  plantAccount(ledger, ledger.id("Cy"), { status: "CLOSED" });
  expect(countAfter(DAY)).toBe(0);
});
