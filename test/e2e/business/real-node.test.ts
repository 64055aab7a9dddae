/** Load tests, API keys and budgets. They need a node's metrics, admin socket or mempool, and share one node. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { EXIT } from "@touchmark/cli";
import { buildTransaction, op, Submitter } from "@touchmark/client";
import { Amount, HOUR } from "@touchmark/core";
import { OPS_MAX } from "@touchmark/state";
import { afterAll, expect, test } from "vitest";
import { privateDevnet, scratchFile } from "../../support/devnet.ts";

const devnet = await privateDevnet();
afterAll(() => devnet.stop());
const { home } = devnet;

const EXAMPLE = join(import.meta.dirname, "../../../examples/load/manufacturing.yaml");

test("the example workload completes its orders and retires its machines on a node in members mode", async () => {
  // The preflight takes every step. The run is too short for that, so its orders are completed afterwards.
  const output = await devnet.run(`node load ${EXAMPLE} --rate 4 --seconds 1 --p99 10m --json`);
  const report: unknown = JSON.parse(output.trim().split("\n").at(-1) ?? "");
  expect(report).toMatchObject({ results: { ok: 4 }, missed: [], latencies: { "order.place": {} } });
  expect(report).toMatchObject({ ordersPerSecond: 0, nodeVersion: expect.stringMatching(/^\d+\./) });
  expect(output).not.toMatch(/not completed|not retired/);
});

test("the series workload delivers its batches from two processes, and closes its purchase order", async () => {
  const output = await devnet.run(
    `node load ${join(EXAMPLE, "../series.yaml")} --rate 2 --seconds 1 --processes 2`,
  );
  expect(output).toContain("ok: 2");
  expect(output).not.toMatch(/not completed|not retired/);
  // The preflight delivers one batch too.
  await expect
    .poll(async () => (await devnet.run("shipment list --as cy")).match(/RECEIVED/g))
    .toHaveLength(3);
  expect(await devnet.run("purchase list --as cy")).toContain("CLOSED");
});

test("the TypeScript example runs in two processes, and the report has the node's resources", async () => {
  const output = await devnet.run(
    `node load ${join(EXAMPLE, "../holds.ts")} --rate 2 --seconds 3 --processes 2 --json`,
  );
  expect(JSON.parse(output.trim().split("\n").at(-1) ?? "")).toMatchObject({
    results: { ok: 6 },
    nodes: [{ busiestThread: expect.any(String), memoryMb: expect.any(Number), restarts: 0 }],
    generators: [{ busiestThread: "main" }, { busiestThread: "main" }],
  });
  expect(output).not.toContain("not completed");
});

test("without --as, payments use only the keys that have a balance", async () => {
  expect(await devnet.run("node load --currency EUR --rate 4 --seconds 1")).toContain("ok: 4");
});

test("a key that cannot act is rejected before its transactions time out", async () => {
  await devnet.run("key create unregistered --insecure-plain-keys");
  expect(await devnet.failure("node load --as cy,unregistered --currency EUR")).toMatch(
    /unregistered.*no account/,
  );
});

test("every payment and read of a load test succeeds on a node in members mode", async () => {
  const load =
    "node load --as sue,financier --currency EUR --seconds 1 --concurrency 2 --mix pay,read --failed 0";
  const report = await devnet.json<{ results: object; latencies: object }>(load);
  expect(Object.keys(report.results)).toEqual(["ok"]);
  expect(Object.keys(report.latencies).sort()).toEqual(["pay", "read"]);
});

test("an API key reads as the operator until it is revoked", async () => {
  const admin = (line: string) => devnet.attempt(`node admin api-key ${line} --home ${home}/node-0`);
  const { out: apiKey } = await admin("issue sign-in-erp");
  const file = scratchFile("erp.key", apiKey);
  expect((await admin("list")).out).toContain("sign-in-erp");
  expect((await devnet.attempt("chain peers --as alice")).code).toBe(EXIT.denied);
  await devnet.run(`chain peers --api-key-file ${file}`);
  await devnet.run("chain peers", { env: { TOUCHMARK_API_KEY: apiKey } });
  expect((await devnet.attempt(`chain peers --api-key-file ${home}/keys/alice.json`)).code).toBe(EXIT.usage);
  expect((await admin("revoke sign-in-erp")).code).toBe(0);
  expect(await devnet.attempt(`chain peers --api-key-file ${file}`)).toEqual({
    code: EXIT.denied,
    out: "",
    err: expect.stringContaining("API_KEY_INVALID"),
  });
  expect(readFileSync(join(home, "logs", "node-0.log"), "utf8")).not.toContain(apiKey.trim());
});

// This test is last, because it lowers the budget of every participant.
test("a participant that has used up its budget is warned, still pays, and continues as soon as it is raised", async () => {
  await devnet.run("pay transfer ivo 10 EUR --as cy");
  await devnet.run("governance proposal create set dailyBudgetMiB 16 --wait --as operator-0");
  const ivo = await devnet.actors.as("ivo");
  const payee = devnet.actors.account("bob");
  const hold = op("pay.hold", {
    payee,
    releaser: payee,
    currency: "EUR",
    amount: Amount.of(1),
    until: ivo.after(HOUR),
  });
  // The last batch starts below the limit, and ends far above it.
  for (const length of [OPS_MAX, 48, OPS_MAX])
    await ivo.submit("hold", length, () => Array.from({ length }, () => hold));
  const { budgets } = await devnet.json<{ budgets: { key: { waitSeconds: number } } }>(
    "participant limits --as ivo",
  );
  expect(budgets.key.waitSeconds).toBeGreaterThan(300);

  const { apis, trusted } = ivo.options;
  const retryTimer = { sleep: () => Promise.resolve(), random: () => 0 };
  const submitter = new Submitter({ apis, trusted, retryTimer });
  const sender = { chainId: ivo.chainId, signer: await ivo.signer() };
  // N-650: the node reads the ledger's level only after a few transactions.
  const submitFive = async () => {
    for (let i = 0; i < 5; i++) await submitter.submit(await buildTransaction(sender, [hold]));
  };
  await expect(submitFive()).rejects.toMatchObject({
    code: "BUDGET_EXCEEDED",
    message: expect.stringMatching(/try again in \d+ minutes$/),
  });
  expect(await devnet.run("pay transfer bob 1 EUR --as ivo")).toContain("100% of your storage budget");
  const blocked = "pay hold create bob 1 EUR --releaser bob --expires 1d --as ivo";
  const error = await devnet.failure(blocked);
  expect(error).toMatch(/DAILY_BUDGET.*Try again in \d+ minutes.*was not signed/s);
  await devnet.run(`${/`touchmark (governance request-limits --daily-mib \d+)/.exec(error)?.[1]} --as ivo`);
  await devnet.run("governance proposal vote ivo yes --wait --as operator-0");
  expect(await devnet.run(blocked)).not.toContain("Warning");
});
