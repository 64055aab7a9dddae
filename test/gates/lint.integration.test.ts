import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { ROOT, runGate, writeFixture } from "./fixtures.ts";

const PLUGINS = "scripts/biome";
const CONFIG = ["biome.json", ...readdirSync(join(ROOT, PLUGINS)).map((name) => `${PLUGINS}/${name}`)];

/**
 * Lints fixture files, each with one expression, using the real configuration. Returns one line per finding.
 */
function lint(lines: Readonly<Record<string, string>>): readonly string[] {
  const config = CONFIG.map((path) => [path, readFileSync(join(ROOT, path), "utf8")]);
  const planted = Object.entries(lines).map(([path, line]) => [path, `export const planted = ${line};\n`]);
  const directory = writeFixture(Object.fromEntries([...config, ...planted]));
  const args = ["lint", "--reporter=github", "--colors=off", "--max-diagnostics=none"];
  const { stdout } = runGate("biome", args, directory);
  return stdout.split("\n").filter((line) => line.startsWith("::error"));
}

const IMPURE: readonly (readonly [text: string, finding: string])[] = [
  ["Date.now()", "global variable Date"],
  ["new Date(0)", "global variable Date"],
  ["performance.now()", "global variable performance"],
  ["process.pid", "global variable process"],
  ["setTimeout(() => {}, 1)", "global variable setTimeout"],
  ["console.log(1)", "global variable console"],
  ['Buffer.from("a")', "global variable Buffer"],
  ["globalThis.Date", "global variable globalThis"],
  ["new Intl.Collator()", "global variable Intl"],
  ["new WeakRef({})", "global variable WeakRef"],
  ["Math.random()", "exact functions of Math"],
  ["Math.sin(1)", "exact functions of Math"],
  ["[1].map(Math.log)", "exact functions of Math"],
  ["Math.pow(2, 0.5)", "exact functions of Math"],
  ["Math[name](1)", "in full"],
  ["((m = Math) => m)()", "in full"],
  ['Function("return 1")()', "global variable Function"],
  ['eval("1")', "global variable eval"],
  ["Promise.resolve(1)", "global variable Promise"],
  ["global.process", "global variable global"],
  ["self.crypto", "global variable self"],
  ["window.crypto", "global variable window"],
  ["Temporal.Now.instant()", "global variable Temporal"],
  ["WebAssembly.compile", "global variable WebAssembly"],
  ['new URL("a:b")', "global variable URL"],
  ["new TextEncoder()", "global variable TextEncoder"],
  ["new TextDecoder()", "global variable TextDecoder"],
  ['new Worker("a")', "global variable Worker"],
  ['"a".localeCompare("b")', "property 'localeCompare'"],
  ['new Error("a").stack', "property 'stack'"],
  ['(() => 1)["constructor"]', "property 'constructor'"],
  ['import("node:fs/promises")', "must not import Node modules"],
  ['import("sodium-native")', "belongs in core/native"],
  ["[2, 1].sort()", "Compare function missing"],
];

describe("lint rules for pure packages", () => {
  test.each(["core", "consensus", "state"])(
    "%s cannot use clocks, randomness or platform globals",
    (name) => {
      const paths = IMPURE.map((_, index) => `packages/${name}/src/planted${index}.ts`);
      const findings = lint(Object.fromEntries(IMPURE.map(([text], index) => [paths[index], text])));
      for (const [index, [, message]] of IMPURE.entries()) {
        const own = findings.filter((finding) => finding.includes(`${paths[index]},`));
        expect(own, IMPURE[index]?.[0]).toContainEqual(expect.stringContaining(message));
      }
    },
  );

  test("exact Math functions are allowed, and the node may read the clock", () => {
    const exact = "Math.max(1, Math.floor(2.5), Math.imul(3, 4), Math.clz32(5), Math.trunc(6), Math.abs(7))";
    expect(
      lint({ "packages/state/src/planted.ts": exact, "packages/node/src/planted.ts": "Date.now()" }),
    ).toEqual([]);
  });
});

describe("lint rules for all packages", () => {
  test.each([
    ["noExplicitAny", "[] satisfies any[]"],
    ["noNonNullAssertion", "[1][0]!"],
    ["noUnsafeTypeAssertion", "JSON.parse('1') as number"],
    ["noConsole", "console.log(1)"],
    ["noDefaultExport", "1;\nexport default planted"],
    ["useNodejsImportProtocol", '1;\nexport * from "fs"'],
    ["noExcessiveLinesPerFile", `[${"\n  1,".repeat(800)}\n]`],
    ["noExcessiveLinesPerFunction", `() => {${"\n  planted();".repeat(121)}\n}`],
  ])("%s", (rule, text) => {
    expect(lint({ "packages/node/src/planted.ts": text })).toContainEqual(expect.stringContaining(rule));
  });

  test("Object must not be called in any directory, but its functions are allowed", () => {
    const forbidden = {
      "packages/node/src/call.ts": "Object(1).name",
      "packages/node/test/construct.ts": "new Object(1)",
      "packages/state/src/pure.ts": "{ ...Object(1) }",
      "scripts/call.ts": "Object(1)",
    };
    const findings = lint({ ...forbidden, "packages/node/src/allowed.ts": "Object.keys({})" });

    const paths = findings
      .filter((it) => it.includes("propertiesOf"))
      .map((it) => /file=([^,]+)/.exec(it)?.[1]);
    expect(paths.sort()).toEqual(Object.keys(forbidden).map((it) => expect.stringContaining(it)));
  });
});

test("source files must not import each other, even for types", () => {
  const findings = lint({
    "packages/node/src/a.ts": '1;\nimport type { B } from "./b.ts";\nexport type A = B[]',
    "packages/node/src/b.ts": '1;\nimport type { A } from "./a.ts";\nexport type B = A[]',
  });
  expect(findings).toContainEqual(expect.stringContaining("noImportCycles"));
});
