import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { must } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { afterEach, beforeEach, expect, test } from "vitest";
import { SignedBook } from "../../src/signer/signed-book.ts";
import { readSignedText } from "../../src/signer/signed-text.ts";
import { textsOf } from "./texts.ts";

const texts = textsOf();
let directory = "";
const path = () => join(directory, "signed");

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "touchmark-"));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

class Rig {
  readonly book: SignedBook;
  private number = 0;

  constructor(book: SignedBook) {
    this.book = book;
  }

  take(text: Uint8Array): string {
    this.number += 1;
    const read = must(readSignedText(text), "a text that a validator signs");
    return this.book.take(read, nativeHasher.sha256(text), this.number) ?? "signed";
  }

  async bindAll(): Promise<void> {
    await this.book.bind(this.number);
  }
}

const open = async (isNew = false) => new Rig(await SignedBook.open(path(), isNew));

test("N-102 for one place one thing is signed, as often as it is asked for, and nothing else, over restarts too", async () => {
  const first = await open(true);
  const pairs = [
    [texts.vote("preprepare", 0, 5, 1), texts.vote("preprepare", 0, 5, 2)],
    [texts.vote("prepare", 0, 5, 1), texts.vote("prepare", 0, 5, 2)],
    [texts.vote("commit", 0, 5, 1), texts.vote("commit", 0, 5, 2)],
    [texts.final(5, 1), texts.final(5, 2)],
    [texts.batch(7, 1n), texts.batch(7, 2n)],
    [texts.newView(0, 1), texts.newView(0, 2)],
  ] as const;
  for (const [one, other] of pairs) {
    expect([first.take(one), first.take(one), first.take(other)]).toEqual([
      "signed",
      "signed",
      "SIGNED_OTHERWISE",
    ]);
  }
  await first.bindAll();
  await first.book.close();
  const again = await open();
  for (const [one, other] of pairs)
    expect([again.take(one), again.take(other)]).toEqual(["signed", "SIGNED_OTHERWISE"]);
  // The next places are free, and so is what contradicts nothing.
  expect(again.take(texts.vote("prepare", 1, 5, 2))).toBe("signed");
  expect(again.take(texts.batch(8, 9n))).toBe("signed");
  expect([again.take(texts.complaint(0)), again.take(texts.complaint(0))]).toEqual(["signed", "signed"]);
  await again.book.close();
});

test("N-102 what a node never bound has never left it, and may be signed anew when it is back", async () => {
  const rig = await open(true);
  rig.take(texts.batch(1, 1n));
  await rig.bindAll();
  rig.take(texts.batch(2, 2n));
  expect(rig.take(texts.batch(2, 3n))).toBe("SIGNED_OTHERWISE");
  rig.book.forgetPending();
  expect(rig.take(texts.batch(2, 3n))).toBe("signed");
  expect(rig.take(texts.batch(1, 3n))).toBe("SIGNED_OTHERWISE");
  await rig.book.close();
});

test("N-102 P-4 whoever has left a view signs nothing more in it", async () => {
  const rig = await open(true);
  rig.take(texts.vote("prepare", 2, 5, 1));
  rig.take(texts.viewChange(4));
  expect(rig.take(texts.vote("commit", 3, 6, 1))).toBe("VIEW_LEFT");
  // What was said there may be said again.
  expect(rig.take(texts.vote("prepare", 2, 5, 1))).toBe("signed");
  await rig.bindAll();
  await rig.book.close();
  const again = await open();
  expect([again.take(texts.vote("commit", 3, 6, 1)), again.take(texts.vote("commit", 4, 6, 1))]).toEqual([
    "VIEW_LEFT",
    "signed",
  ]);
  await again.book.close();
});

test("N-102 a signer serves one chain, and signs nothing that no validator signs", async () => {
  const rig = await open(true);
  expect(rig.take(texts.batch(1, 1n))).toBe("signed");
  expect(rig.take(textsOf("another-0011223344556677").batch(2, 1n))).toBe("OTHER_CHAIN");
  const text = texts.vote("prepare", 0, 5, 1);
  expect(readSignedText(text.slice(0, -1))).toBe(undefined);
  expect(readSignedText(new Uint8Array(80))).toBe(undefined);
  expect(readSignedText(new Uint8Array())).toBe(undefined);
  const transaction = Buffer.from(text);
  transaction.write("transact", 1 + "touchmark/v1/".length - 1, "latin1");
  expect(readSignedText(transaction)).toBe(undefined);
  await rig.book.close();
});

test("N-102 the book keeps a bounded number of places, and refuses whatever is older", async () => {
  const rig = new Rig(await SignedBook.open(path(), true, 16));
  for (let seq = 1; seq <= 300; seq++) {
    rig.take(texts.batch(seq, BigInt(seq)));
    if (seq % 10 === 0) await rig.bindAll();
  }
  await rig.book.close();
  expect(readFileSync(path(), "utf8").split("\n").length).toBeLessThan(150);
  const again = new Rig(await SignedBook.open(path(), false, 16));
  expect(again.take(texts.batch(5, 999n))).toBe("TOO_OLD");
  expect(again.take(texts.batch(299, 999n))).toBe("SIGNED_OTHERWISE");
  expect(again.take(texts.batch(301, 999n))).toBe("signed");
  await again.book.close();
});

test("N-102 a book that is missing or damaged isn't an empty one; an end that was cut off was never bound", async () => {
  await expect(open()).rejects.toMatchObject({ code: "SIGNER_BOOK_LOST" });
  const rig = await open(true);
  for (const seq of [1, 2, 3]) rig.take(texts.batch(seq, 1n));
  await rig.bindAll();
  await rig.book.close();
  await expect(open(true)).rejects.toMatchObject({ code: "SIGNER_BOOK_THERE" });
  appendFileSync(path(), "12345678 batch 4 ab");
  const again = await open();
  expect([again.take(texts.batch(3, 2n)), again.take(texts.batch(4, 2n))]).toEqual([
    "SIGNED_OTHERWISE",
    "signed",
  ]);
  await again.bindAll();
  await again.book.close();
  const whole = readFileSync(path(), "utf8");
  writeFileSync(path(), whole.replace("batch 2", "batch 9"));
  await expect(open()).rejects.toMatchObject({ code: "SIGNER_BOOK_DAMAGED" });
});
