import { EXIT } from "@touchmark/cli";
import { TaskClient } from "@touchmark/tasks";
import { expect, onTestFinished, test, vi } from "vitest";
import { runDemos, TRADE_DEMOS } from "./support/demos.ts";

test(`the demos ${TRADE_DEMOS.join(", ")} succeed`, async () => {
  const { code, out, err } = await runDemos(TRADE_DEMOS);
  expect(code, `${out}${err}`).toBe(EXIT.ok);
});

test("a demo exits with DEMO_MISMATCH if the balances differ from its own arithmetic", async () => {
  const { get } = TaskClient.prototype;
  let surplus = 0;
  const spy = vi.spyOn(TaskClient.prototype, "get").mockImplementation(async function (
    this: TaskClient,
    space,
    key,
  ) {
    const record = await get.call(this, space, key);
    const isBalance = typeof record === "object" && record !== null && "free" in record;
    return isBalance ? { ...record, free: Number(record.free) + ++surplus } : record;
  });
  onTestFinished(() => spy.mockRestore());
  expect(await runDemos(["chain-finance"])).toMatchObject({
    code: EXIT.network,
    err: expect.stringContaining("DEMO_MISMATCH"),
  });
});
