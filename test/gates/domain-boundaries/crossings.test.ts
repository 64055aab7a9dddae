import { expect, test } from "vitest";
import { treeOf } from "../fixtures.ts";
import { type Boundary, findCrossings } from "./crossings.ts";

const MOULDS: Boundary = {
  domain: "moulds",
  dependents: ["casting"],
  names: new Set(["mould.register", "mouldRepairs", "moulds"]),
};

function find(path: string, text: string): readonly string[] {
  return findCrossings(treeOf({ [path]: text }), [MOULDS]).flatMap((it) => it.uses);
}

test.each([
  ['import { page } from "../domains/moulds/page.ts";', "packages/web/src/domains/moulds/page.ts"],
  ['import type { Mould } from "@touchmark/state/moulds";', "@touchmark/state/moulds"],
  ['await import("@touchmark/tasks/moulds");', "@touchmark/tasks/moulds"],
  ['import {\n  lots,\n  mouldRepairs,\n} from "@touchmark/state";', "mouldRepairs"],
  ['op("mould.register");', "mould.register"],
  ['visit("/moulds/new");', "moulds"],
])("shared code is reported for %s", (text, use) => {
  expect(find("packages/web/src/views/a.ts", text)).toEqual([use]);
});

test.each([
  ["packages/web/src/domains/moulds/a.ts", 0],
  ["packages/web/src/domains/casting/a.ts", 0],
  ["packages/web/src/domains.ts", 0],
  ["packages/state/src/manifests.ts", 0],
  ["packages/state/test/refusals/all.ts", 0],
  ["packages/tasks/test/stories/moulds.integration.test.ts", 0],
  ["packages/web/src/domains/trade/a.ts", 1],
  ["packages/state/src/records/moulds.ts", 1],
  ["packages/state/src/records/all.ts", 1],
  ["packages/web/test/a.test.ts", 1],
  ["scripts/a.ts", 1],
])("an import of the domain in %s has %i crossings", (path, count) => {
  expect(find(path, 'export * from "@touchmark/state/moulds";')).toHaveLength(count);
});

test("comments and prose may mention the domain", () => {
  expect(find("packages/web/src/a.ts", '// "mould.register"\nshow("All moulds");')).toEqual([]);
});
