import { EXIT } from "@touchmark/cli";
import { TaskClient } from "@touchmark/tasks";
import { participantName } from "@touchmark/tasks/internal";
import { expect, onTestFinished, test, vi } from "vitest";
import { inProcessDevnet } from "../../support/devnet.ts";
import { runDemos, TRADE_DEMOS } from "./support/demos.ts";

test(`the demos ${TRADE_DEMOS.join(", ")} succeed`, async () => {
  const { code, out, err } = await runDemos(TRADE_DEMOS);
  expect(code, `${out}${err}`).toBe(EXIT.ok);
});

test("a demo shows every participant by its company's name, and commands accept the short name", async () => {
  const devnet = await inProcessDevnet("companies");
  onTestFinished(() => devnet.stop());
  const { actors } = devnet;
  const client = await actors.as("cy");

  const keys = Object.keys(actors.devnet.accounts).filter((it) => it !== "fund");
  expect(keys).toEqual(expect.arrayContaining(["operator-0", "sealer", "arbiter", "dave"]));
  for (const key of keys) {
    // Several words, without the id that follows an unclear name.
    expect(await participantName(client, actors.account(key)), key).toMatch(/^[A-Z][a-z]+( [\w&]+)+$/);
  }

  expect(await devnet.run("participant show sealer --as arbiter")).toContain("Siegelwerk Nord GmbH");
  expect(await devnet.run("chain validators")).toMatch(/^Elbe Certification GmbH +certifier /m);

  await devnet.run("governance proposal create suspend dave --as operator-0");
  expect(await devnet.run("governance proposal show dave --as cy")).toContain("Dave Lindner Anlagenbau GmbH");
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
