import { appendFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { registry } from "@touchmark/state";
import { expect, test } from "vitest";
import { checkReference, writeReference } from "../../scripts/reference/write.ts";
import { writeFixture } from "./fixtures.ts";

test("L-6 the generated reference lists every operation, timer and event, and the readers of routes", () => {
  const root = writeFixture({});
  writeReference(root);
  const read = (name: string) => readFileSync(join(root, "docs/reference", name), "utf8");
  const operations = read("operations.md");
  for (const { name, number } of [...registry.operations, ...registry.timers, ...registry.events])
    expect(operations).toContain(`\n| \`${name}\` | ${number} |`);
  expect(read("visibility.md")).toMatch(/^\| The operator only \|.*`GET \/v1\/peers`/m);
  const section = (title: string) =>
    read("visibility.md")
      .split("\n## ")
      .find((it) => it.startsWith(title));
  expect(section("A visitor")).toMatch(/^\| Records, if the design is listed \|.*`designVersions`/m);
  expect(section("A visitor")).not.toContain("`creditRecords`");
  expect(section("A rival")).toContain("`creditRecords`");
  expect(section("An auditor")).toMatch(/^\| production \|.*`jobs`/m);
  expect(section("What stays visible")).toContain("Reviews");
});

test("the check reports a missing or changed page, with the command that fixes it", () => {
  const root = writeFixture({});
  expect(checkReference(root)).toHaveLength(2);

  writeReference(root);
  appendFileSync(join(root, "docs/reference/visibility.md"), "An edit by hand.\n");
  expect(checkReference(root)).toEqual([expect.stringMatching(/visibility\.md .*`pnpm reference`/)]);
});
