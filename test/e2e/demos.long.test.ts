import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DEMOS, EXIT } from "@touchmark/cli";
import { Api, WorkflowClient } from "@touchmark/client";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { TestUser } from "../../packages/cli/test/support/test-io.ts";
import { claimPorts } from "../support/ports.ts";

const NAMES = Object.keys(DEMOS);
const MISMATCH = { code: EXIT.network, err: expect.stringContaining("DEMO_MISMATCH") };
const home = mkdtempSync(join(tmpdir(), "touchmark-demos-"));
const user = new TestUser();
let portBase = 0;

function runDemos(...names: readonly string[]) {
  const flags = ["--home", home, "--validators", "4", "--port-base", `${portBase}`, "--exit"];
  return user.runIn(
    { env: { TOUCHMARK_NODE: undefined }, hasRealNodes: true },
    "devnet",
    ...flags,
    "--demo",
    ...names,
  );
}

beforeAll(async () => {
  portBase = await claimPorts();
});

afterAll(async () => {
  await user.stop();
  rmSync(home, { recursive: true, force: true });
});

test.each(NAMES)("N-99 N-318 the demo %s succeeds on four validators", async (name) => {
  const { code, out, err } = await runDemos(name);
  expect(code, `${out}${err}`).toBe(EXIT.ok);
});

test("N-99 one command runs all demos again, in the opposite order", async () => {
  const { code, out, err } = await runDemos(...NAMES.toReversed());
  expect(code, `${out}${err}`).toBe(EXIT.ok);
});

test("N-96 a demo exits with DEMO_MISMATCH if one node reports other balances", async () => {
  const { balances } = Api.prototype;
  const spy = vi.spyOn(Api.prototype, "balances").mockImplementation(async function (this: Api, ...args) {
    const response = await balances.apply(this, args);
    return this.url.endsWith(`:${portBase + 32}`) ? { ...response, items: [] } : response;
  });
  onTestFinished(() => spy.mockRestore());
  expect(await runDemos("payments")).toMatchObject(MISMATCH);
});

test("a demo exits with DEMO_MISMATCH if the balances differ from its own arithmetic", async () => {
  const { get } = WorkflowClient.prototype;
  let surplus = 0;
  const spy = vi.spyOn(WorkflowClient.prototype, "get").mockImplementation(async function (
    this: WorkflowClient,
    space,
    key,
  ) {
    const record = await get.call(this, space, key);
    const isBalance = typeof record === "object" && record !== null && "free" in record;
    return isBalance ? { ...record, free: Number(record.free) + ++surplus } : record;
  });
  onTestFinished(() => spy.mockRestore());
  expect(await runDemos("chain-finance")).toMatchObject(MISMATCH);
});
