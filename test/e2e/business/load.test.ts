import { join } from "node:path";
import { expect, test } from "vitest";
import { sharedDevnet } from "../../support/devnet.ts";

const EXAMPLE = join(import.meta.dirname, "../../../examples/load/manufacturing.yaml");

test("the example workload completes its orders on a node in members mode", async () => {
  const devnet = await sharedDevnet();
  // The preflight takes every step. The run is too short for that, so its orders are completed afterwards.
  const report = await devnet.json(`load ${EXAMPLE} --rate 4 --seconds 1 --p99 10m`);
  expect(report).toMatchObject({ results: { ok: 4 }, missed: [], latencies: { "order.place": {} } });
  expect(JSON.stringify(report)).not.toContain("not completed");
});
