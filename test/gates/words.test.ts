import { expect, test } from "vitest";
import { checkWords } from "../../scripts/tidy/words.ts";
import { joined, messagesOf, treeOf } from "./fixtures.ts";

const SOURCE = "packages/state/src/a.ts";

function find(path: string, text: string): readonly string[] {
  return messagesOf(checkWords(treeOf({ [path]: text })));
}

test.each([
  ["registry-host", "pnpm-lock.yaml", "  resolution: {integrity: sha512-a, tarball: a.tgz}"],
  ["host-locale", "scripts/web.ts", "files.sort((a, b) => a.localeCompare(b));"],
  ["registry-host", "README.md", joined("`registry", ".npmjs.org`")],
  ["machine-path", "test/e2e/a.test.ts", joined('"/t', 'mp/a"')],
  ["machine-path", "docs/guide/a.md", joined("C:", "\\Users\\a")],
  ["mark", SOURCE, joined("// TO", "DO: later")],
  ["stub", SOURCE, 'throw new Error("Not implemented");'],
  ["vague", SOURCE, "// a placeholder"],
  ["type-suppression", SOURCE, "const a = b as unknown as string;"],
  ["focus", "packages/consensus/test/a.test.ts", joined("describe.sk", 'ip("a", () => {});')],
])("%s is reported in %s", (name, path, line) => {
  expect(find(path, `first line\n${line}\n`)).toEqual([expect.stringContaining(`${path}:2 ${name}: `)]);
});

test.each([
  ["packages/web/src/a.ts", "// a placeholder"],
  ["docs/guide/a.md", "See https://example.org/home/ and src/tmp/a.ts."],
])("nothing is reported in %s for: %s", (path, line) => {
  expect(find(path, `${line}\n`)).toEqual([]);
});

test("an allowance needs the rule name and a reason, on the same line or the line above", () => {
  const allowance = "// tidy-allow(vague): the library's option name";
  const line = "log({ simplified: false });";
  expect(find(SOURCE, `${line} ${allowance}\n`)).toEqual([]);
  expect(find(SOURCE, `${allowance}\n${line}\n`)).toEqual([]);
  expect(find(SOURCE, `${allowance}\n\n${line}\n`)).toHaveLength(1);
  expect(find(SOURCE, `// tidy-allow(vague):\n${line}\n`)).toHaveLength(1);
  expect(find(SOURCE, `// tidy-allow(stub): the library's option name\n${line}\n`)).toHaveLength(1);
});
