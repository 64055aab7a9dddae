import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { interfaceNames } from "./interfaces.ts";
import { CURRENT_RELEASE, INTERFACES_FILE, RELEASES_DIRECTORY, recordedReleases } from "./releases.ts";

/** The changelog of 0.11.0 lists these two entry points, which became packages. Their exports must still exist. */
function withMovedEntries(recorded: string): string {
  return recorded
    .replaceAll("export @touchmark/tasks/imports ", "export @touchmark/importer ")
    .replaceAll("export @touchmark/tasks/agent ", "export @touchmark/agent ");
}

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
    withMovedEntries(recorded)
      .trimEnd()
      .split("\n")
      .filter((it) => !current.has(it)),
  ).toEqual([]);
});
