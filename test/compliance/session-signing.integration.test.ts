import { op, Submitter } from "@touchmark/client";
import { type AsyncSigner, newWebCryptoKey, webCryptoSigner } from "@touchmark/client/keys";
import { Amount, DAY, Duration, must } from "@touchmark/core";
import { sessionOperations } from "@touchmark/state";
import { memoryStore, type StepToSign, TaskClient, type TaskClientOptions } from "@touchmark/tasks";
import {
  activeSessions,
  createSession,
  revokeSession,
  sessionCovers,
  sessionOfKey,
} from "@touchmark/tasks/internal/identity";
import { expect, onTestFinished, test, vi } from "vitest";
import { signerOf } from "../../packages/node/test/execution/test-chain.ts";
import { ProvableNode, TRUSTED } from "../support/provable-node.ts";

const sharedNode = ProvableNode.sharedInFile();
const LIMIT = 100;
const CANCELLED = new Error("cancelled");

async function start() {
  const node = await sharedNode();
  const store = memoryStore();
  const connect = (options: Partial<TaskClientOptions> = {}) =>
    new TaskClient({ apis: [node.api], trusted: TRUSTED, key: signerOf("Ada"), store, ...options });
  const newSession = async () => {
    const key = await newWebCryptoKey();
    const signer = webCryptoSigner(key);
    const { session } = await createSession(connect(), {
      signer,
      operations: sessionOperations("daily"),
      limits: [{ currency: "EUR", amount: Amount.of(LIMIT) }],
      validFor: Duration.of(DAY),
      mayRead: true,
    });
    const state = async () => must(await sessionOfKey(connect(), key.publicKey), "the session");
    return { key, signer, session, state };
  };
  const pay = (amount: number, options: Partial<TaskClientOptions>) =>
    connect(options).submit("pay", { amount }, () => node.transfer(amount));
  return { node, connect, newSession, pay };
}

/** Signs with the session's key, and with the participant's key after a refusal. */
function preferring(signer: AsyncSigner, seen: StepToSign[] = []): Partial<TaskClientOptions> {
  const review = (step: StepToSign) => {
    seen.push(step);
    return Promise.resolve(step.refusal === undefined ? signer : undefined);
  };
  return { review };
}

test("a non-extractable session key signs within its limit, and a larger payment is reviewed again", async () => {
  const { node, newSession, pay } = await start();
  const { key, signer, state } = await newSession();
  await expect(crypto.subtle.exportKey("pkcs8", key.privateKey)).rejects.toThrow();
  const before = node.balance;
  const seen: StepToSign[] = [];
  await pay(60, preferring(signer, seen));
  await pay(60, preferring(signer, seen));
  expect(seen.map((it) => it.refusal)).toEqual([undefined, undefined, "SPENDING_LIMIT"]);
  expect(seen[0]?.ops).toEqual([node.transfer(60)]);
  expect(node.balance).toBe(before + 120);
  expect((await state()).record.limits).toEqual([{ currency: "EUR", left: LIMIT - 60 }]);
  await expect(pay(60, { review: () => Promise.resolve(signer) })).rejects.toMatchObject({
    code: "SPENDING_LIMIT",
  });
});

test("a step that is cancelled in review is not signed and leaves no unfinished run", async () => {
  const { node, pay } = await start();
  const before = node.balance;
  await expect(pay(5, { review: () => Promise.reject(CANCELLED) })).rejects.toBe(CANCELLED);
  expect(node.balance).toBe(before);
  // An unfinished run would make this fail with OUTCOME_PENDING.
  await pay(5, { idempotencyKey: "invoice" });
});

test("a run that is resumed under a new session repeats no step", async () => {
  const { node, connect, newSession } = await start();
  const before = node.balance;
  const payTwice = (signer: AsyncSigner, second: () => Promise<number>) =>
    connect(preferring(signer)).run("pay twice", {}, async (run) => {
      await run.submit("first", () => node.transfer(1));
      await run.submit("second", async () => node.transfer(await second()));
    });
  const old = await newSession();
  await expect(payTwice(old.signer, () => Promise.reject(CANCELLED))).rejects.toBe(CANCELLED);
  await revokeSession(connect(), { session: old.session });
  await payTwice((await newSession()).signer, () => Promise.resolve(10));
  expect(node.balance).toBe(before + 11);
});

test("the daily scope covers no step that needs the participant's key, and nothing once it is revoked", async () => {
  const { node, connect, newSession } = await start();
  const { session, state } = await newSession();
  expect(sessionCovers(await state(), [node.transfer(1)])).toBe(true);
  expect(sessionCovers(await state(), [node.transfer(1), op("participant.close", {})])).toBe(false);
  for (const name of [
    "design.assign",
    "unit.offer",
    "order.rule",
    "order.approve",
    "file.remove",
    "pay.redeem",
    "certificate.issue",
    "part.share",
    "purchase.create",
    "shipment.despatch",
    "shipment.receive",
    "job.declare",
    "batch.inspect",
  ])
    expect(sessionOperations("daily")).not.toContain(name);
  const activeIds = async () => (await activeSessions(connect())).map((it) => it.id);
  expect(await activeIds()).toContainEqual(session);
  await revokeSession(connect(), { session });
  expect(await activeIds()).not.toContainEqual(session);
  expect(sessionCovers(await state(), [node.transfer(1)])).toBe(false);
});

test.each(["QUOTA", "RESUMING", "BLOCK_FULL"])(
  "L-9 L-54 L-99 a step that is refused with %s is reviewed and signed again, and executes once",
  async (code) => {
    const { node, newSession, pay } = await start();
    const { signer } = await newSession();
    const before = node.balance;
    const refuse: Submitter["submit"] = ({ txid }) =>
      Promise.resolve({
        kind: "failed",
        txid,
        code,
        title: undefined,
        height: undefined,
        isVerified: true,
      });
    // The client checks the outcome of the stored transaction a second time before it replaces it.
    const submit = vi
      .spyOn(Submitter.prototype, "submit")
      .mockImplementationOnce(refuse)
      .mockImplementationOnce(refuse);
    onTestFinished(() => submit.mockRestore());
    const sleep = vi.spyOn(TaskClient.prototype, "sleep").mockResolvedValue();
    onTestFinished(() => sleep.mockRestore());
    const seen: StepToSign[] = [];
    await pay(7, preferring(signer, seen));
    expect([seen.length, node.balance]).toEqual([2, before + 7]);
  },
);
