import { describe, expect, test } from "vitest";
import { checkWords } from "../../scripts/tidy/words.ts";
import { joined, messagesOf, treeOf } from "./fixtures.ts";

function find(path: string, text: string): readonly string[] {
  return messagesOf(checkWords(treeOf({ [path]: text })));
}

const BANNED = joined("white", "list");

describe("banned words", () => {
  test.each([
    ["mark", "packages/core/src/a.ts", joined("// TO", "DO: later")],
    ["mark", "README.md", joined("FIX", "ME")],
    ["stub", "packages/core/src/a.ts", joined('throw new Error("Not ', 'implemented");')],
    ["stub", "docs/guide/a.md", joined("This works for ", "now.")],
    ["vague", "packages/core/src/a.ts", joined("// a place", "holder")],
    ["vague", "docs/spec/wire.md", joined("A simpl", "ified protocol.")],
    ["allow-list", "packages/core/src/a.ts", joined("const white", "list = [];")],
    ["registry-host", "pnpm-lock.yaml", joined("https://registry", ".example.org/a.tgz")],
    ["registry-host", "pnpm-lock.yaml", "  resolution: {integrity: sha512-a, tarball: a.tgz}"],
    ["registry-host", "pnpm-lock.yaml", "  deprecated: see http://example.org"],
    ["machine-path", "packages/core/src/a.ts", joined('"/o', 'pt/touchmark/a"')],
    ["machine-path", "test/e2e/a.test.ts", joined('"/t', 'mp/a"')],
    ["machine-path", "docs/guide/a.md", joined("C:", "\\Users\\a")],
    ["machine-path", "packages/node/src/a.ts", joined('"c:', '\\\\Users\\\\a"')],
    ["registry-host", "README.md", joined("`registry", ".npmjs.org`")],
    ["machine-path", ".ci/run", joined("cd /wo", "rk/main")],
    ["machine-path", "test/vectors/a.json", joined('"/ro', 'ot/a"')],
    ["type-suppression", "packages/core/src/a.ts", joined("const a = b as ", "any;")],
    ["type-suppression", "packages/core/src/a.ts", joined("const a = b as ", "unknown as string;")],
    ["type-suppression", "packages/core/src/a.ts", joined("// @ts-", "ignore")],
    ["lint-suppression", "packages/core/src/a.ts", joined("// biome-", "ignore lint/style/noEnum")],
    ["lint-suppression", "packages/core/src/a.ts", joined("// biome-", "ignore lint: ")],
    ["focus", "packages/core/test/a.test.ts", joined("test.on", 'ly("a", () => {});')],
    ["focus", "test/e2e/a.test.ts", joined("describe.sk", 'ip("a", () => {});')],
    ["focus", "test/e2e/a.test.ts", joined("test.sk", 'ip.each([1])("a", () => {});')],
    ["focus", "test/e2e/a.test.ts", joined("test.fa", 'ils("a", () => {});')],
    ["focus", "test/e2e/a.test.ts", joined("test.skip", 'If(true)("a", () => {});')],
    ["focus", "test/e2e/a.test.ts", joined("test.run", 'If(false)("a", () => {});')],
    ["focus", "test/e2e/a.test.ts", joined('test("a", { on', "ly: true }, () => {});")],
    ["focus", "test/e2e/a.test.ts", joined('test("a", { "sk', 'ip": isSlow }, () => {});')],
    ["focus", "test/e2e/a.test.ts", joined('test["on', 'ly"]("a", () => {});')],
  ])("%s is reported in %s", (name, path, line) => {
    expect(find(path, `first line\n${line}\n`)).toEqual([expect.stringContaining(`${path}:2 ${name}: `)]);
  });

  test.each([
    ["packages/core/src/a.ts", "const { timestamp, watermark } = finalize(block);"],
    ["packages/core/src/a.ts", "const input = document.querySelector('input[name=a]');"],
    [
      "test/e2e/a.test.ts",
      joined("expect({ sk", "ip: false }).toEqual(readOnly(only)); skipper.", "skipped();"),
    ],
    ["docs/guide/a.md", "A temporary directory, as in src/tmp/a.ts or develop/opt/a."],
    ["docs/guide/a.md", "See https://example.org/home/ and docs/work/a.md."],
    [
      "packages/core/src/a.ts",
      joined("// biome-", "ignore lint/nursery/noUnsafeTypeAssertion: checked above"),
    ],
    ["docs/guide/a.md", joined("Write allow-list, not `white", "list`.")],
    ["pnpm-lock.yaml", joined("deprecated: white", "list was removed")],
  ])("reports nothing in %s: %s", (path, line) => {
    expect(find(path, `${line}\n`)).toEqual([]);
  });

  test("an allowance needs the rule name and a reason, on the same line or the line above", () => {
    const path = "packages/node/src/a.ts";
    const allowance = "// tidy-allow(allow-list): the library's option name";
    expect(find(path, `log({ ${BANNED}: false }); ${allowance}\n`)).toEqual([]);
    expect(find(path, `${allowance}\nlog({ ${BANNED}: false });\n`)).toEqual([]);
    expect(find(path, `${allowance}\n\nlog({ ${BANNED}: false });\n`)).toHaveLength(1);
    expect(find(path, `// tidy-allow(allow-list):\nlog({ ${BANNED}: false });\n`)).toHaveLength(1);
    expect(
      find(path, `// tidy-allow(stub): the library's option name\nlog({ ${BANNED}: false });\n`),
    ).toHaveLength(1);
  });
});
