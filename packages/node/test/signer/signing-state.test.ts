import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { must } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { afterEach, beforeEach, expect, test } from "vitest";
import { parseSigningPayload, SigningState } from "../../src/signer/signing-state.ts";
import { signingPayloads } from "./payloads.ts";

const payloads = signingPayloads();
let directory = "";
const path = () => join(directory, "signed");

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "touchmark-"));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

class Fixture {
  readonly state: SigningState;
  private number = 0;

  constructor(state: SigningState) {
    this.state = state;
  }

  reserve(bytes: Uint8Array): string {
    this.number += 1;
    const payload = must(parseSigningPayload(bytes), "a valid signing payload");
    return this.state.reserve(payload, nativeHasher.sha256(bytes), this.number) ?? "signed";
  }

  async persistAll(): Promise<void> {
    await this.state.persist(this.number);
  }
}

const open = async (isNew = false) => new Fixture(await SigningState.open(path(), isNew));

test("N-102 each slot allows one payload, which can be signed repeatedly, also after a restart", async () => {
  const first = await open(true);
  const pairs = [
    [payloads.vote("preprepare", 0, 5, 1), payloads.vote("preprepare", 0, 5, 2)],
    [payloads.vote("prepare", 0, 5, 1), payloads.vote("prepare", 0, 5, 2)],
    [payloads.vote("commit", 0, 5, 1), payloads.vote("commit", 0, 5, 2)],
    [payloads.final(5, 1), payloads.final(5, 2)],
    [payloads.final(5, 2, 0), payloads.final(5, 3, 0)],
    [payloads.final(5, 3, 1), payloads.final(5, 2, 1)],
    [payloads.batch(7, 1n), payloads.batch(7, 2n)],
    [payloads.newView(0, 1), payloads.newView(0, 2)],
  ] as const;
  for (const [one, other] of pairs) {
    expect([first.reserve(one), first.reserve(one), first.reserve(other)]).toEqual([
      "signed",
      "signed",
      "DOUBLE_SIGN",
    ]);
  }
  await first.persistAll();
  await first.state.close();
  const reopened = await open();
  for (const [one, other] of pairs)
    expect([reopened.reserve(one), reopened.reserve(other)]).toEqual(["signed", "DOUBLE_SIGN"]);
  // Later slots and unslotted messages can still be signed.
  expect(reopened.reserve(payloads.vote("prepare", 1, 5, 2))).toBe("signed");
  expect(reopened.reserve(payloads.batch(8, 9n))).toBe("signed");
  expect([reopened.reserve(payloads.complaint(0)), reopened.reserve(payloads.complaint(0))]).toEqual([
    "signed",
    "signed",
  ]);
  await reopened.state.close();
});

test("N-102 a slot that was never persisted can be signed differently after a disconnect", async () => {
  const fixture = await open(true);
  fixture.reserve(payloads.batch(1, 1n));
  await fixture.persistAll();
  fixture.reserve(payloads.batch(2, 2n));
  expect(fixture.reserve(payloads.batch(2, 3n))).toBe("DOUBLE_SIGN");
  fixture.state.discardPending();
  expect(fixture.reserve(payloads.batch(2, 3n))).toBe("signed");
  expect(fixture.reserve(payloads.batch(1, 3n))).toBe("DOUBLE_SIGN");
  await fixture.state.close();
});

test("N-102 P-4 no new vote is signed in a view that the validator has left", async () => {
  const fixture = await open(true);
  fixture.reserve(payloads.vote("prepare", 2, 5, 1));
  fixture.reserve(payloads.viewChange(4));
  expect(fixture.reserve(payloads.vote("commit", 3, 6, 1))).toBe("STALE_VIEW");
  // An existing vote can be signed again.
  expect(fixture.reserve(payloads.vote("prepare", 2, 5, 1))).toBe("signed");
  await fixture.persistAll();
  await fixture.state.close();
  const reopened = await open();
  expect([
    reopened.reserve(payloads.vote("commit", 3, 6, 1)),
    reopened.reserve(payloads.vote("commit", 4, 6, 1)),
  ]).toEqual(["STALE_VIEW", "signed"]);
  await reopened.state.close();
});

test("N-102 payloads of another chain or of an unknown type are rejected", async () => {
  const fixture = await open(true);
  expect(fixture.reserve(payloads.batch(1, 1n))).toBe("signed");
  expect(fixture.reserve(signingPayloads("another-0011223344556677").batch(2, 1n))).toBe("WRONG_CHAIN");
  const bytes = payloads.vote("prepare", 0, 5, 1);
  expect(parseSigningPayload(bytes.slice(0, -1))).toBe(undefined);
  expect(parseSigningPayload(new Uint8Array(80))).toBe(undefined);
  expect(parseSigningPayload(new Uint8Array())).toBe(undefined);
  const transaction = Buffer.from(bytes);
  transaction.write("transact", 1 + "touchmark/v1/".length - 1, "latin1");
  expect(parseSigningPayload(transaction)).toBe(undefined);
  await fixture.state.close();
});

test("N-102 the signing state is bounded and rejects evicted slots", async () => {
  const fixture = new Fixture(await SigningState.open(path(), true, 16));
  for (let seq = 1; seq <= 300; seq++) {
    fixture.reserve(payloads.batch(seq, BigInt(seq)));
    if (seq % 10 === 0) await fixture.persistAll();
  }
  await fixture.state.close();
  expect(readFileSync(path(), "utf8").split("\n").length).toBeLessThan(150);
  const reopened = new Fixture(await SigningState.open(path(), false, 16));
  expect(reopened.reserve(payloads.batch(5, 999n))).toBe("TOO_OLD");
  expect(reopened.reserve(payloads.batch(299, 999n))).toBe("DOUBLE_SIGN");
  expect(reopened.reserve(payloads.batch(301, 999n))).toBe("signed");
  await reopened.state.close();
});

test("N-102 a missing or corrupt file is an error, and a partial last line is discarded", async () => {
  await expect(open()).rejects.toMatchObject({ code: "SIGNING_STATE_MISSING" });
  const fixture = await open(true);
  for (const seq of [1, 2, 3]) fixture.reserve(payloads.batch(seq, 1n));
  await fixture.persistAll();
  await fixture.state.close();
  await expect(open(true)).rejects.toMatchObject({ code: "SIGNING_STATE_EXISTS" });
  appendFileSync(path(), "12345678 batch 4 ab");
  const reopened = await open();
  expect([reopened.reserve(payloads.batch(3, 2n)), reopened.reserve(payloads.batch(4, 2n))]).toEqual([
    "DOUBLE_SIGN",
    "signed",
  ]);
  await reopened.persistAll();
  await reopened.state.close();
  const contents = readFileSync(path(), "utf8");
  writeFileSync(path(), contents.replace("batch 2", "batch 9"));
  await expect(open()).rejects.toMatchObject({ code: "SIGNING_STATE_CORRUPT" });
});
