import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { checkWriters, WRITERS } from "../../scripts/tidy/writers.ts";
import { messagesOf, treeOf } from "./fixtures.ts";

const SHARED = "packages/state/src/shared";

function find(file: string, text: string): readonly string[] {
  return messagesOf(checkWriters(treeOf({ [`${SHARED}/${file}`]: `${text}\n` })));
}

test.each([
  "ctx.put(lots, id, lot);",
  "ctx.put(\n  units,\n  id,\n  unit,\n);",
  "ctx.remove(recallMarks, key);",
  "state.put(records.forwardLinks, key, to);",
  "ctx.put(isLot ? lots : jobs, id, record);",
  'import { lots as stock } from "./materials.ts";',
  "const space = units;",
])("a module cannot contain %s", (text) => {
  expect(find("goods/effects.ts", text)).toEqual([expect.stringContaining("may write or rename")]);
});

test.each(["ctx.get(lots, id);", "ctx.put(jobs, id, { ...job, lots });", "// ctx.put(lots, id, lot);"])(
  "a module can contain %s",
  (text) => {
    expect(find("goods/effects.ts", text)).toEqual([]);
  },
);

test.each([...WRITERS])("the writers of %s pass only in their own files", (name, files) => {
  for (const file of files) {
    const text = readFileSync(new URL(`../../${SHARED}/${file}`, import.meta.url), "utf8");
    expect(find(file, text)).toEqual([]);
    expect(find("goods/effects.ts", text)).toContainEqual(expect.stringContaining(`rename ${name}:`));
  }
});
