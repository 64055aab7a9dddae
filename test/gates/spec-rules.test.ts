import { describe, expect, test } from "vitest";
import { checkSpecRules } from "../../scripts/tidy/spec-rules.ts";
import { joined, messagesOf, treeOf } from "./fixtures.ts";

// The fixtures use the family ZZ, which docs/spec does not define, because the real check also reads this
// file.
const CLEAN = {
  "docs/spec/wire.md": [
    "# Wire",
    "**ZZ-1 Canonical integers.** The shortest form only.",
    "**ZZ-1a Their range.** Up to 2^64 - 1.",
  ].join("\n"),
  "packages/core/src/a.ts": "// ZZ-1: why.\n/** Two lines,\n * ZZ-1a. */\n",
  "packages/core/test/a.test.ts": 'test("ZZ-1 refuses a long form", () => {});\n',
  "test/compliance/a.test.ts": "test(`ZZ-1a ${name}`, () => {});\n",
};

function find(changes: Readonly<Record<string, string>>): readonly string[] {
  return messagesOf(checkSpecRules(treeOf({ ...CLEAN, ...changes })));
}

describe("citations of spec rules", () => {
  test("a rule cited in a source comment and a test name is accepted", () => {
    expect(find({})).toEqual([]);
  });

  test("a rule without a source citation is reported, even if a longer id is cited", () => {
    expect(find({ "packages/core/src/a.ts": "// ZZ-1a, and ZZ-1 only as ZZ-1a's beginning\n" })).toEqual([]);
    expect(find({ "packages/core/src/a.ts": "// ZZ-1a\n" })).toEqual([
      "docs/spec/wire.md:2 ZZ-1 is not cited in any source comment",
    ]);
  });

  test("a rule without a test citation is reported", () => {
    expect(find({ "packages/core/test/a.test.ts": "" })).toEqual([
      "docs/spec/wire.md:2 ZZ-1 is not cited in any test name",
    ]);
  });

  test.each([
    ["a subtraction", "const zero = ZZ-1; // ZZ-1a\n"],
    ["a string", 'assert(isShort, "ZZ-1: the shortest form"); // ZZ-1a\n'],
    ["a template", "fail(`ZZ-1 ${name}`); // ZZ-1a\n"],
  ])("%s in source code is not a citation", (_, text) => {
    expect(find({ "packages/core/src/a.ts": text })).toEqual([
      "docs/spec/wire.md:2 ZZ-1 is not cited in any source comment",
    ]);
  });

  test.each([
    ["a comment", "// ZZ-1 is tested elsewhere\n"],
    ["a string in the test body", 'test("refuses", () => { expect(code).toBe("ZZ-1"); });\n'],
    ["a second argument", 'test("refuses", { tags: ["ZZ-1"] }, () => {});\n'],
    ["the values of a table", 'test.each(["ZZ-1"])("refuses %s", () => {});\n'],
    ["an argument of another function", 'client.test("ZZ-1"); run("ZZ-1");\n'],
  ])("%s in a test file is not a citation", (_, text) => {
    expect(find({ "packages/core/test/a.test.ts": text })).toEqual([
      "docs/spec/wire.md:2 ZZ-1 is not cited in any test name",
    ]);
  });

  test("a test call in a helper file is not a citation", () => {
    const helper = { "packages/core/test/a.ts": CLEAN["packages/core/test/a.test.ts"] };
    expect(find({ ...helper, "packages/core/test/a.test.ts": "" })).toHaveLength(1);
  });

  test.each([
    ["it", 'it("ZZ-1 refuses", () => {});\n'],
    ["describe", 'describe("ZZ-1 numbers", () => {});\n'],
    ["each", 'test.each([[1, ")"], [2, "("]])("ZZ-1 refuses %s", () => {});\n'],
    ["each with a type argument", 'test.each<readonly [a: Set<string>]>([])("ZZ-1 refuses %s", () => {});\n'],
    ["a condition", joined("describe.skip", 'If(a > (b))("ZZ-1 refuses", () => {});\n')],
    ["options", 'test("ZZ-1 refuses", { timeout: 1 }, () => {});\n'],
    ["a template", "test(`refuses ${name} as ZZ-1 says`, () => {});\n"],
    ["two lines", 'test(\n  "ZZ-1 refuses",\n  () => {},\n);\n'],
  ])("a test name is recognised with %s", (_, text) => {
    expect(find({ "packages/core/test/a.test.ts": text })).toEqual([]);
  });

  test("a citation of an undefined rule is reported with its line", () => {
    expect(find({ "packages/state/src/a.ts": "/**\n * As ZZ-9 asks.\n */\n" })).toEqual([
      "packages/state/src/a.ts:2 ZZ-9 is not defined in docs/spec",
    ]);
  });

  test("names that only resemble rule ids are ignored", () => {
    const text = "// SHA-256, UTF-8, RFC-6979, AB-1, XZZ-1, ISO-ZZ-7, P-256\n";
    expect(find({ "packages/state/src/a.ts": text })).toEqual([]);
    const agreement = { "docs/spec/agreement.md": "**P-1 Chained.** Votes.\n" };
    const cited = {
      "packages/state/src/a.ts": "// P-1, with keys on P-256\n",
      "packages/state/test/a.test.ts": 'test("P-1 chains", () => {});\n',
    };
    expect(find({ ...agreement, ...cited })).toEqual([]);
  });

  test("a rule of the node needs no citation", () => {
    expect(find({ "docs/spec/node.md": "**N-1 Home.** One directory.\n" })).toEqual([]);
  });

  test("a rule id defined in two files is reported", () => {
    expect(find({ "docs/spec/other.md": "**ZZ-1 Again.** No.\n" })).toEqual([
      "docs/spec/other.md:1 ZZ-1 is already defined at docs/spec/wire.md:2",
    ]);
  });
});
