import {
  Api,
  ApiError,
  ClientError,
  InputError,
  op,
  type RunStore,
  TransactionError,
} from "@touchmark/client";
import type { Id } from "@touchmark/core";
import { Amount, idToText } from "@touchmark/core";
import { holds } from "@touchmark/state";
import { memoryStore, resolveParticipant, TaskClient, type TaskClientOptions } from "@touchmark/tasks";
import { expect, onTestFinished, test } from "vitest";
import { signerOf } from "../../packages/node/test/execution/test-chain.ts";
import { ByzantineProxy } from "../support/byzantine-proxy.ts";
import { ProvableNode, TRUSTED } from "../support/provable-node.ts";

const sharedNode = ProvableNode.sharedInFile();
const CRASH = new Error("the process was killed");

async function start() {
  const node = await sharedNode();
  const store = memoryStore();
  /** Each client stands for a new process of the same user. */
  const connect = (options: Partial<TaskClientOptions> = {}) =>
    new TaskClient({ apis: [node.api], trusted: TRUSTED, key: signerOf("Ada"), store, ...options });
  return { node, connect, store };
}

function payTwice(client: TaskClient, node: ProvableNode, second: () => number) {
  return client.run("pay twice", {}, async (run) => {
    const salt = await run.remember("salt", () => crypto.getRandomValues(new Uint8Array(8)));
    await run.submit("first", () => node.transfer(1));
    await run.submit("second", async () => {
      await client.confirmNow({ title: `salt ${salt}`, lines: [] });
      return node.transfer(second());
    });
  });
}

function crash(): never {
  throw CRASH;
}

test("a resumed run keeps its secrets and repeats no step, and a finished one starts again", async () => {
  const { node, connect } = await start();
  const before = node.balance;
  const titles: string[] = [];
  const confirm: TaskClientOptions["confirm"] = ({ title }) => Promise.resolve(titles.push(title) > 0);
  await expect(payTwice(connect({ confirm }), node, crash)).rejects.toBe(CRASH);
  await payTwice(connect({ confirm }), node, () => 10);
  expect(node.balance).toBe(before + 11);
  await payTwice(connect({ confirm }), node, () => 10);
  expect(node.balance).toBe(before + 22);
  expect(titles[1]).toBe(titles[0]);
  expect(titles[2]).not.toBe(titles[0]);
});

test("an attempt that fails before its first step does not forget the steps of an earlier one", async () => {
  const { node, connect } = await start();
  const before = node.balance;
  await expect(payTwice(connect(), node, crash)).rejects.toBe(CRASH);
  await expect(connect().run("pay twice", {}, crash)).rejects.toBe(CRASH);
  await payTwice(connect(), node, () => 10);
  expect(node.balance).toBe(before + 11);
});

test("an idempotency key executes once, fits no other request and adopts no unfinished run", async () => {
  const { node, connect } = await start();
  const before = node.balance;
  const pay = (amount: number) =>
    connect({ idempotencyKey: "invoice" }).submit("pay", { amount }, () => node.transfer(amount));
  await Promise.all([pay(5), pay(5)]);
  await pay(5);
  await expect(pay(6)).rejects.toMatchObject({ code: "IDEMPOTENCY_KEY_REUSED" });
  await expect(payTwice(connect(), node, crash)).rejects.toBe(CRASH);
  await expect(payTwice(connect({ idempotencyKey: "other" }), node, () => 10)).rejects.toMatchObject({
    code: "OUTCOME_PENDING",
  });
  expect(node.balance).toBe(before + 6);
});

test("N-124: a call that fails does not forget the payment that a concurrent call has signed", async () => {
  const { node, connect } = await start();
  const before = node.balance;
  const retry = () => connect({ idempotencyKey: "retried" }).submit("pay", {}, () => node.transfer(5));
  const slow = connect({ idempotencyKey: "retried" }).submit("pay", {}, () => retry().then(crash));
  await expect(slow).rejects.toBe(CRASH);
  await retry();
  expect(node.balance).toBe(before + 5);
});

test("N-124: a payment that is signed between another call's failure and its cleanup is kept", async () => {
  const { node, connect, store } = await start();
  const before = node.balance;
  const retry = () => connect({ idempotencyKey: "late" }).submit("pay", {}, () => node.transfer(5));
  const delayed: RunStore = { ...store, remove: (...run) => retry().then(() => store.remove(...run)) };
  await expect(connect({ idempotencyKey: "late", store: delayed }).submit("pay", {}, crash)).rejects.toBe(
    CRASH,
  );
  await retry();
  expect(node.balance).toBe(before + 5);
});

test("N-124: a call sends nothing after a failed call has deleted the secret that it uses", async () => {
  const { node, connect } = await start();
  const before = node.balance;
  const paying = connect().run("pay", {}, async (run) => {
    await run.remember("salt", () => Uint8Array.of(1));
    await expect(connect().run("pay", {}, crash)).rejects.toBe(CRASH);
    await run.submit("pay", () => node.transfer(5));
  });
  await expect(paying).rejects.toMatchObject({ code: "CONCURRENT_REQUEST" });
  expect(node.balance).toBe(before);
});

test("N-124: a call does not repeat the last step of a run that a concurrent call has finished", async () => {
  const { node, connect } = await start();
  const before = node.balance;
  const confirm = () => payTwice(connect(), node, () => 10).then(() => true);
  await expect(payTwice(connect({ confirm }), node, () => 10)).rejects.toMatchObject({
    code: "CONCURRENT_REQUEST",
  });
  expect(node.balance).toBe(before + 11);
});

test("N-124: an idempotency key is free again after its transaction has provably failed", async () => {
  const { node, connect } = await start();
  const before = node.balance;
  const pay = (amount: number) =>
    connect({ idempotencyKey: "corrected", preview: false }).submit("pay", { amount }, () =>
      node.transfer(amount),
    );
  await expect(pay(Amount.max)).rejects.toMatchObject({ code: "INSUFFICIENT_FUNDS" });
  await pay(5);
  expect(node.balance).toBe(before + 5);
});

test("a refusal has its details, and the next signature needs a new confirmation", async () => {
  const { node, connect } = await start();
  const before = node.balance;
  const refusal = await payTwice(connect(), node, () => Amount.max).catch((error: unknown) => error);
  expect(refusal).toBeInstanceOf(TransactionError);
  expect(refusal).toMatchObject({
    code: "INSUFFICIENT_FUNDS",
    operation: "pay.transfer",
    details: { amount: `${Amount.max}`, currency: "EUR" },
  });
  const declined = payTwice(connect({ confirm: () => Promise.resolve(false) }), node, () => 10);
  await expect(declined).rejects.toMatchObject({ code: "CANCELLED" });
  expect(node.balance).toBe(before + 1);
});

test("a summary outside a step waits for its own answer, and does not cancel another task's step", async () => {
  const { node, connect } = await start();
  const before = node.balance;
  const client = connect({ confirm: ({ title }) => Promise.resolve(title === "pay") });
  await client.submit("pay during another task", {}, async () => {
    await client.confirm({ title: "pay", lines: [] });
    await expect(client.confirmNow({ title: "tap", lines: [] })).rejects.toMatchObject({ code: "CANCELLED" });
    return node.transfer(1);
  });
  expect(node.balance).toBe(before + 1);
});

test("under every attack, a task pays the named participant once and returns the true id", async () => {
  const { node, connect } = await start();
  const proxy = await ByzantineProxy.start(node.api.url);
  onTestFinished(() => proxy.stop());
  const apis = [new Api({ url: proxy.url })];
  const ben = node.node.loop.builder.idOf("Ben");
  const payAndHold = async (amount: number, signal?: AbortSignal): Promise<Id<"hold">> => {
    const client = connect({ apis, signal, idempotencyKey: `${amount}` });
    const to = await resolveParticipant(client, "BEN");
    expect(idToText("acct", to)).toBe(idToText("acct", ben));
    const terms = { currency: "EUR", amount: Amount.of(amount), releaser: to, payee: to };
    const receipt = await client.submit("hold", {}, async () => [
      node.transfer(1),
      op("pay.hold", { ...terms, until: client.after(await client.parameter("sessionMax")) }),
    ]);
    // @ts-expect-error: no event has this name.
    expect(receipt.eventsOf("pay.hold")).toEqual([]);
    // @ts-expect-error: the event has no such field.
    expect(receipt.event("pay.held").lot).toBeUndefined();
    // @ts-expect-error: the id is that of a hold.
    receipt.event("pay.held").hold satisfies Id<"lot">;
    return receipt.event("pay.held").hold;
  };
  await payAndHold(1);
  // Other tests attack every field of the state proofs, the receipts and the submission.
  const attacks = proxy
    .attacks()
    .filter(({ name }) => / events\b.*(event|salt)|events$|(replay|response|alter value)$/.test(name));
  expect(attacks.length).toBeGreaterThan(10);
  for (const [at, attack] of attacks.entries()) {
    const [amount, before] = [at + 2, node.balance];
    const attacked = await proxy.under(attack, (signal) => payAndHold(amount, signal).catch(expectedError));
    const hold = attacked ?? (await payAndHold(amount));
    expect(node.node.chain.view.get(holds, hold)?.left, attack.name).toBe(amount);
    expect(node.balance, attack.name).toBe(before + 1);
  }
});

function expectedError(error: unknown): undefined {
  if (error instanceof ClientError || error instanceof ApiError || error instanceof InputError)
    return undefined;
  throw error;
}

test("attack: a client without a confirm hook accepts only the terms that it names", async () => {
  const { connect } = await start();
  const confirm = (acceptTerms?: string) =>
    connect({ acceptTerms }).confirmNow({ title: "Buy", lines: [], terms: "new" });
  await expect(confirm()).rejects.toMatchObject({ code: "TERMS_REQUIRED" });
  await expect(confirm("old")).rejects.toMatchObject({ code: "TERMS_CHANGED" });
  await confirm("new");
});
