import { packList } from "@touchmark/core";
import { expect, test } from "vitest";
import { WaitingBatches } from "../../src/api/waiting-batches.ts";
import { payment, post, startNode } from "./node.ts";

const BATCH = "/v1/transactions/batch";
const BUSY = expect.objectContaining({ code: "NODE_BUSY" });

test("N-68 an address is shut while its oldest batch has waited for long, however that one ends, and no other is", async () => {
  let now = 0;
  const batches = new WaitingBatches(750, () => now);
  const [first, second] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const answered = batches.until("a", first.promise);
  now = 749;
  expect(() => batches.admit("a")).not.toThrow();
  const failed = batches.until("a", second.promise);
  now = 750;
  expect(() => batches.admit("a")).toThrow(BUSY);
  expect(() => batches.admit("b")).not.toThrow();
  first.resolve();
  await answered;
  expect(() => batches.admit("a")).not.toThrow();
  now = 1_499;
  expect(() => batches.admit("a")).toThrow(BUSY);
  second.reject(new Error("silent"));
  await expect(failed).rejects.toThrow("silent");
  expect(() => batches.admit("a")).not.toThrow();
});

test("N-68 behind a batch at the door the next one hears 503 and costs the loop nothing; a single transaction gets through", async () => {
  const { loop, url } = await startNode({ limits: { batchShutMs: 0 } });
  const two = () => packList([payment(loop, 1), payment(loop, 2)]);
  loop.silent = true;
  // It ends with the node.
  post(url, BATCH, two()).catch(() => undefined);
  await expect.poll(() => loop.submissions).toBe(2);
  loop.silent = false;
  const refused = await post(url, BATCH, two());
  expect(refused).toMatchObject({ status: 503, body: { code: "NODE_BUSY" } });
  expect(refused.headers.get("retry-after")).toBe("1");
  expect(loop.submissions).toBe(2);
  expect(await post(url, "/v1/transactions", payment(loop, 3))).toMatchObject({ status: 202 });
});

test("N-68 a batch that was received and waits to be final shuts nobody out", async () => {
  const { loop, url } = await startNode({ limits: { batchShutMs: 0 } });
  const waiting = post(url, `${BATCH}?wait=final`, packList([payment(loop, 1), payment(loop, 2)]));
  await expect.poll(() => loop.submissions).toBe(2);
  expect(await post(url, BATCH, packList([payment(loop, 3), payment(loop, 4)]))).toMatchObject({
    status: 200,
  });
  await loop.seal();
  expect(await waiting).toMatchObject({ status: 200 });
});
