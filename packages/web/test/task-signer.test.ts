import { op } from "@touchmark/client";
import { type AsyncSigner, keyFromSeed, signerOf } from "@touchmark/client/keys";
import { Amount, Nanos, toId } from "@touchmark/core";
import type { Op } from "@touchmark/state";
import { operationNamed, type SessionState } from "@touchmark/tasks/internal/identity";
import { expect, test } from "vitest";
import { type Review, TaskSigner } from "../src/account/task-signer.ts";

const keyOf = (seed: number) => signerOf(keyFromSeed(new Uint8Array(32).fill(seed)));
const [PARTICIPANT, SESSION, MACHINE] = [keyOf(1), keyOf(2), keyOf(3)];
const ACCOUNT = toId("acct", new Uint8Array(20));
const PAY = op("pay.transfer", { to: ACCOUNT, currency: "EUR", amount: Amount.of(1) });
const CLOSE = op("participant.close", {});
const SUMMARY = { title: "Pay", lines: [] };

function start({ status = "active", agrees = true, unlocks = true }: Options = {}) {
  const scope = { ops: [operationNamed(PAY.kind)], objects: undefined, limits: [], until: Nanos.of(1n) };
  const record = {
    ...scope,
    grantor: ACCOUNT,
    key: SESSION.publicKey,
    generation: 0,
    revoked: false,
    read: true,
  };
  const state = { id: toId("sess", new Uint8Array(20)), record, status };
  const keys = {
    unlocked: undefined,
    methods: { hasPasskey: false, hasPassphrase: true },
    unlock: async () => PARTICIPANT,
    session: async () => ({ signer: SESSION, state }),
  };
  const reviews: Review[] = [];
  const task = new TaskSigner(keys, async (review) => {
    reviews.push(review);
    if (unlocks) await review.passphrase?.unlock("passphrase");
    return agrees;
  });
  const sign = (ops: readonly Op[], refusal?: string, signer?: AsyncSigner) =>
    task.review({ ops, signer, refusal });
  return { task, sign, reviews, reasons: () => reviews.map((it) => it.passphrase?.reason) };
}

interface Options {
  readonly status?: SessionState["status"];
  readonly agrees?: boolean;
  readonly unlocks?: boolean;
}

test("the first review asks for the passphrase that a planned step needs", async () => {
  const { task, sign, reasons } = start();
  task.plan([CLOSE]);
  await task.signer();
  await sign([PAY]);
  expect(await sign([CLOSE])).toBe(PARTICIPANT);
  expect(reasons()).toEqual(["outOfScope"]);
});

test("a task is reviewed before its first step, and again only for a new summary", async () => {
  const { task, sign, reviews } = start();
  expect(await task.signer()).toBe(SESSION);
  expect(await Promise.all([sign([PAY]), sign([PAY, PAY])])).toEqual([SESSION, SESSION]);
  await task.confirm(SUMMARY);
  await task.signer();
  await sign([PAY]);
  expect(reviews.map(({ ops, summaries }) => [ops, summaries])).toEqual([
    [[PAY], []],
    [[PAY], [SUMMARY]],
  ]);
});

test("cancelling one of two parallel steps cancels both", async () => {
  const { sign, reviews } = start({ agrees: false });
  const results = await Promise.allSettled([sign([PAY]), sign([PAY])]);
  expect(results).toMatchObject([{ reason: { code: "CANCELLED" } }, { reason: { code: "CANCELLED" } }]);
  expect(reviews).toHaveLength(1);
});

test("a step outside the scope unlocks the participant key once, and only with the passphrase", async () => {
  const { sign, reasons } = start();
  expect([await sign([PAY]), await sign([PAY, CLOSE]), await sign([CLOSE])]).toEqual([
    SESSION,
    PARTICIPANT,
    PARTICIPANT,
  ]);
  expect(reasons()).toEqual([undefined, "outOfScope"]);
  await expect(start({ unlocks: false }).sign([CLOSE])).rejects.toMatchObject({ code: "CANCELLED" });
});

test("an ending session and a refused payment need the passphrase, and a machine's step does not", async () => {
  const ending = start({ status: "ending" });
  expect(await ending.sign([PAY], undefined, MACHINE)).toBe(MACHINE);
  expect(await ending.sign([PAY])).toBe(PARTICIPANT);
  expect(ending.reasons()).toEqual([undefined, "noSession"]);
  const refused = start();
  expect(await refused.sign([PAY], "SPENDING_LIMIT")).toBe(PARTICIPANT);
  expect(refused.reasons()).toEqual(["overLimit"]);
});

test("N-614 an authorization shows its summary, and is never signed by the session", async () => {
  const { task, reviews } = start();
  await task.confirm(SUMMARY);
  const step = { ops: [], signer: undefined, refusal: undefined, isAuthorization: true };
  expect(await task.review(step)).toBe(PARTICIPANT);
  expect(reviews.map((it) => it.summaries)).toEqual([[SUMMARY]]);
});
