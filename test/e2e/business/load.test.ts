import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { privateDevnet } from "../../support/devnet.ts";

const devnet = await privateDevnet();
afterAll(() => devnet.stop());

const EXAMPLE = join(import.meta.dirname, "../../../examples/load/manufacturing.yaml");

test("the example workload completes its orders and retires its machines on a node in members mode", async () => {
  // The preflight takes every step. The run is too short for that, so its orders are completed afterwards.
  const output = await devnet.run(`load ${EXAMPLE} --rate 4 --seconds 1 --p99 10m --json`);
  const report: unknown = JSON.parse(output.trim().split("\n").at(-1) ?? "");
  expect(report).toMatchObject({ results: { ok: 4 }, missed: [], latencies: { "order.place": {} } });
  expect(report).toMatchObject({ ordersPerSecond: 0, nodeVersion: expect.stringMatching(/^\d+\./) });
  expect(output).not.toMatch(/not completed|not retired/);
});

test("the series workload delivers its batches from two processes, and closes its purchase order", async () => {
  const output = await devnet.run(
    `load ${join(EXAMPLE, "../series.yaml")} --rate 2 --seconds 1 --processes 2`,
  );
  expect(output).toContain("ok: 2");
  expect(output).not.toMatch(/not completed|not retired/);
  // The preflight delivers one batch too.
  expect((await devnet.run("shipment list --as cy")).match(/RECEIVED/g)).toHaveLength(3);
  expect(await devnet.run("purchase list --as cy")).toContain("CLOSED");
});

test("the TypeScript example runs in two processes, and the report has the node's resources", async () => {
  const output = await devnet.run(
    `load ${join(EXAMPLE, "../holds.ts")} --rate 2 --seconds 3 --processes 2 --json`,
  );
  expect(JSON.parse(output.trim().split("\n").at(-1) ?? "")).toMatchObject({
    results: { ok: 6 },
    nodes: [{ busiestThread: expect.any(String), memoryMb: expect.any(Number), restarts: 0 }],
    generators: [{ busiestThread: "main" }, { busiestThread: "main" }],
  });
  expect(output).not.toContain("not completed");
});

test("without --as, payments use only the keys that have a balance", async () => {
  expect(await devnet.run("load --currency EUR --rate 4 --seconds 1")).toContain("ok: 4");
});

test("a key that cannot act is rejected before its transactions time out", async () => {
  await devnet.run("key create unregistered --insecure-plain-keys");
  expect(await devnet.failure("load --as cy,unregistered --currency EUR")).toMatch(
    /unregistered.*no account/,
  );
});
