import { expect, test } from "vitest";
import { checkCycles } from "../../scripts/tidy/cycles.ts";
import { messagesOf, treeOf } from "./fixtures.ts";

/** Checks files in packages/state/src, each of which imports one specifier. */
function find(imports: Readonly<Record<string, string>>): readonly string[] {
  const files = Object.entries(imports).map(([path, specifier]) => [
    `packages/state/src/${path}`,
    `import type { A } from "${specifier}";\n`,
  ]);
  return messagesOf(checkCycles(treeOf(Object.fromEntries(files))));
}

test("imports in one direction are accepted", () => {
  expect(find({ "a/x.ts": "../b/x.ts", "a/y.ts": "../c/x.ts", "b/x.ts": "../c/x.ts" })).toEqual([]);
});

test("a cycle through different files of three directories is reported at each step", () => {
  expect(find({ "a/x.ts": "../b/y.ts", "b/x.ts": "../c/y.ts", "c/x.ts": "../a/y.ts" })).toEqual([
    expect.stringMatching(/^packages\/state\/src\/a\/x\.ts:1 .*a → b → c → a/),
    expect.stringContaining("b → c → a → b"),
    expect.stringContaining("c → a → b → c"),
  ]);
});

test("a cycle between nested directories is reported", () => {
  expect(find({ "modules/a/x.ts": "../b/y.ts", "modules/b/x.ts": "../a/y.ts" })).toHaveLength(2);
});

test("an import from a subdirectory counts for its parent", () => {
  expect(find({ "a/inner/x.ts": "../../b/y.ts", "b/x.ts": "../a/y.ts" })).toHaveLength(2);
});

test("the files directly in src count as one directory, except for entry points", () => {
  expect(find({ "x.ts": "./a/y.ts", "a/x.ts": "../y.ts" })).toHaveLength(2);
  expect(find({ "index.ts": "./a/y.ts", "a/x.ts": "../y.ts" })).toEqual([]);
});

test("a directory below src may use its subdirectories and be used by them", () => {
  expect(find({ "api/server.ts": "./routes/x.ts", "api/routes/x.ts": "../route.ts" })).toEqual([]);
});

test("a cycle between two directories of bench is reported", () => {
  const tree = treeOf({ "bench/a/x.ts": 'import "../b/y.ts";\n', "bench/b/x.ts": 'import "../a/y.ts";\n' });
  expect(checkCycles(tree)).toHaveLength(2);
});
