import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { interfaceNames } from "./interfaces.ts";
import { CURRENT_RELEASE, INTERFACES_FILE, RELEASES_DIRECTORY, recordedReleases } from "./releases.ts";

test("the current minor release is recorded", () => {
  expect(recordedReleases()).toContain(CURRENT_RELEASE);
});

test("the interfaces include the task and read routes with their inputs, and no internal export", async () => {
  const names = [...(await interfaceNames())];
  expect(names).toContain("integration POST /v1/tasks/order/create body.maker");
  expect(names).toContain("integration GET /v1/records/orders ?status");
  expect(names).toContain("integration GET /v1/reads/shipment/show ?shipment");
  expect(names).toContain("export @touchmark/tasks/trade createOrder");
  expect(names.filter((it) => it.includes("/internal"))).toEqual([]);
});

test.each(recordedReleases())("every name in the interfaces of release %s still exists", async (release) => {
  const recorded = readFileSync(join(RELEASES_DIRECTORY, release, INTERFACES_FILE), "utf8");
  const current = await interfaceNames();
  expect(
    recorded
      .trimEnd()
      .split("\n")
      .filter((it) => !current.has(it)),
  ).toEqual([]);
});
