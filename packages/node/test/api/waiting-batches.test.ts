import { packList } from "@touchmark/core";
import { expect, test } from "vitest";
import { WaitingBatches } from "../../src/api/waiting-batches.ts";
import type { SubmitAnswer } from "../../src/mempool/ports.ts";
import { payment, post, startNode, txidOf } from "./node.ts";

const BATCH = "/v1/transactions/batch";
const BUSY: SubmitAnswer = { status: "busy" };
const RECEIVED: SubmitAnswer = { status: "received", txid: txidOf(new Uint8Array()) };

/** A batch of "a" has waited since 0. */
function oneWaiting() {
  const clock = { now: 0 };
  const batches = new WaitingBatches(750, () => clock.now);
  const first = Promise.withResolvers<readonly SubmitAnswer[]>();
  const ended = batches.submit("a", () => first.promise);
  const send = (address: string, ...answers: SubmitAnswer[]) =>
    batches.submit(address, () => Promise.resolve(answers));
  return { clock, first, ended, send };
}

test("N-68 an address that brings too much is shut while a batch of it waits for long, and no other is", async () => {
  const { clock, first, ended, send } = oneWaiting();
  await send("a", BUSY, BUSY, RECEIVED);
  clock.now = 749;
  expect(await send("a", RECEIVED)).toEqual([RECEIVED]);
  clock.now = 750;
  await expect(send("a", RECEIVED)).rejects.toMatchObject({ code: "NODE_BUSY" });
  expect(await send("b", RECEIVED)).toEqual([RECEIVED]);
  first.reject(new Error("silent"));
  await expect(ended).rejects.toThrow("silent");
  expect(await send("a", RECEIVED)).toEqual([RECEIVED]);
});

test("N-68 a stranger in a batch, who waits or is turned away, doesn't shut its address", async () => {
  const { clock, send } = oneWaiting();
  clock.now = 4_000;
  await send("a", BUSY, RECEIVED);
  expect(await send("a", RECEIVED)).toEqual([RECEIVED]);
});

test("N-68 a shut address hears 503 and costs the loop nothing; what is single or final has its answer", async () => {
  const { loop, url } = await startNode({ limits: { batchShutMs: 0 } });
  const final = [payment(loop, 4), payment(loop, 5)];
  await loop.seal(final);
  const two = () => packList([payment(loop, 1), payment(loop, 2)]);
  loop.silent = true;
  // It ends with the node.
  post(url, BATCH, two()).catch(() => undefined);
  await expect.poll(() => loop.submissions).toBe(2);
  loop.silent = false;
  loop.answer = () => BUSY;
  expect(await post(url, BATCH, two())).toMatchObject({ status: 200, body: { transactions: [BUSY, BUSY] } });
  loop.answer = undefined;
  const refused = await post(url, BATCH, two());
  expect(refused).toMatchObject({ status: 503, body: { code: "NODE_BUSY" } });
  expect(refused.headers.get("retry-after")).toBe("1");
  expect(loop.submissions).toBe(4);
  expect(await post(url, "/v1/transactions", payment(loop, 3))).toMatchObject({ status: 202 });
  expect(await post(url, BATCH, packList(final))).toMatchObject({ status: 200 });
});
