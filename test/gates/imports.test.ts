import { describe, expect, test } from "vitest";
import { checkExports } from "../../scripts/tidy/exports.ts";
import { ALLOWED_IMPORTS, checkImports } from "../../scripts/tidy/imports.ts";
import { checkLayers } from "../../scripts/tidy/layers.ts";
import { messagesOf, treeOf } from "./fixtures.ts";

const MANIFESTS = {
  "packages/core/package.json": '{ "exports": { ".": "./src/index.ts", "./native": "./native/index.ts" } }',
  "packages/report/package.json": '{ "exports": { ".": "./src/index.ts" } }',
  "packages/consensus/package.json": '{ "exports": { ".": "./src/index.ts" } }',
  "packages/state/package.json": '{ "exports": { ".": "./src/index.ts" } }',
  "packages/client/package.json":
    '{ "exports": { ".": "./src/index.ts", "./light": "./src/light/index.ts" } }',
  "packages/node/package.json": '{ "exports": { ".": "./src/index.ts" } }',
  "packages/cli/package.json": '{ "exports": { ".": "./src/index.ts" } }',
};

function find(path: string, text: string): readonly string[] {
  return messagesOf(checkImports(treeOf({ ...MANIFESTS, [path]: text })));
}

test("text and tags in JSX do not hide an import", () => {
  const page = `const a = <p title="/">It's {b} / <br /></p>;\nconst c = <>{import("@touchmark/node")}</>;`;
  expect(find("packages/web/src/a.tsx", page)).toEqual([expect.stringContaining("web must not import node")]);
});

test("the example chain may import only the chain layer, although other examples may import more", () => {
  const source = 'import "@touchmark/state";';
  expect(find("examples/name-registry/src/a.ts", source)).toEqual([
    expect.stringContaining("must not import state"),
  ]);
  expect(find("examples/custom-module/src/a.ts", source)).toEqual([]);
});

describe("layers", () => {
  test.each([
    ["packages/node/src/a.ts", "state", "the chain layer cannot use the manufacturing layer"],
    ["packages/light/native/a.ts", "client", "the chain layer cannot use the manufacturing layer"],
    ["packages/engine/test/a.test.ts", "state", "the chain layer cannot use the manufacturing layer"],
    ["packages/node/test/a.test.ts", "cli", "the chain layer cannot use the applications layer"],
    ["packages/client/src/a.ts", "cli", "the manufacturing layer cannot use the applications layer"],
  ])("%s may not import %s", (path, name, message) => {
    expect(find(path, `import "@touchmark/${name}";\n`)).toEqual([expect.stringContaining(message)]);
  });

  test("a test of the chain layer may not reach another layer through shared helpers", () => {
    const through = (name: string) => {
      const files = {
        "packages/light/test/a.test.ts": 'import "../../../test/support/a.ts";',
        "test/support/a.ts": 'import "./b.ts";',
        "test/support/b.ts": `import "./a.ts"; import "@touchmark/${name}";`,
      };
      return messagesOf(checkImports(treeOf({ ...MANIFESTS, ...files })));
    };
    expect(through("core")).toEqual([]);
    expect(through("state")).toEqual([expect.stringContaining("layer (through test/support/b.ts)")]);
  });

  test("no package is allowed to import a higher layer", () => {
    const crossings = [...ALLOWED_IMPORTS].flatMap(([from, all]) =>
      all.flatMap((to) => checkLayers(from, to) ?? []),
    );
    expect(crossings).toEqual([]);
  });
});

describe("imports between packages", () => {
  test.each([
    ["packages/consensus/src/a.ts", "@touchmark/core"],
    ["packages/state/src/a.ts", "@touchmark/core"],
    ["packages/client/src/a.ts", "@touchmark/state"],
    ["packages/client/src/a.ts", "@touchmark/consensus"],
    ["packages/node/src/a.ts", "@touchmark/core/native"],
    ["packages/services/src/a.ts", "@touchmark/client/light"],
    ["packages/cli/src/a.ts", "@touchmark/client/light"],
    ["packages/cli/src/a.ts", "@touchmark/client"],
    ["packages/core/native/a.ts", "../src/index.ts"],
    ["packages/core/src/codec/a.ts", "../bytes.ts"],
    ["packages/core/src/a.ts", "@noble/hashes/sha2.js"],
    ["packages/consensus/test/a.test.ts", "../src/index.ts"],
    ["packages/consensus/test/a.test.ts", "@touchmark/core/native"],
    ["bench/micro/a.ts", "@touchmark/core/native"],
    ["test/e2e/a.test.ts", "@touchmark/node"],
    ["test/gates/a.test.ts", "../../scripts/tidy/imports.ts"],
  ])("%s may import %s", (path, specifier) => {
    expect(find(path, `import { a } from "${specifier}";\n`)).toEqual([]);
  });

  test.each([
    ["packages/state/src/a.ts", "@touchmark/consensus", "state must not import consensus"],
    ["packages/consensus/src/a.ts", "@touchmark/state", "consensus must not import state"],
    ["packages/services/src/a.ts", "@touchmark/client", "services must not import client:"],
    ["packages/cli/src/a.ts", "@touchmark/node", "cli must not import node"],
    ["packages/web/src/a.tsx", "@touchmark/node", "web must not import node"],
    ["packages/core/src/a.ts", "@touchmark/state", "core must not import state"],
    ["packages/consensus/src/a.ts", "@touchmark/core/native", "consensus must not import core/native"],
    ["packages/state/src/a.ts", "@touchmark/report", "state must not import report"],
    ["packages/client/src/a.ts", "@touchmark/core/native", "client must not import core/native"],
    ["packages/state/test/a.test.ts", "@touchmark/consensus", "state must not import consensus"],
    ["packages/node/src/a.ts", "@touchmark/core/src/bytes.ts", "@touchmark/core has no public entry"],
    ["test/e2e/a.test.ts", "@touchmark/core/src/bytes.ts", "@touchmark/core has no public entry"],
    ["packages/node/src/a.ts", "@touchmark/nowhere", "@touchmark/nowhere has no public entry"],
    ["packages/state/src/a.ts", "../../consensus/src/index.ts", "leaves packages/state"],
    ["bench/micro/a.ts", "../../packages/core/src/index.ts", "leaves bench"],
    ["test/e2e/a.test.ts", "../../packages/core/src/index.ts", "leaves test"],
    ["scripts/a.ts", "../packages/core/src/index.ts", "leaves scripts"],
    ["scripts/a.ts", "@touchmark/client", "scripts must not import client: it may import core, consensus"],
    ["packages/node/src/a.ts", "../test/oracle.ts", "package source cannot import test code"],
    ["packages/node/src/a.ts", "../../../test/support/a.ts", "leaves packages/node"],
    ["packages/node/test/a.test.ts", "../../../test/e2e/a.ts", "leaves packages/node"],
    ["packages/core/src/a.ts", "../native/index.ts", "cannot import core/native"],
    ["packages/new/src/a.ts", "@touchmark/core", "packages/new is not a known package"],
  ])("%s may not import %s", (path, specifier, message) => {
    expect(find(path, `import { a } from "${specifier}";\n`)).toEqual([expect.stringContaining(message)]);
  });

  test.each([
    ['import "@touchmark/node";'],
    ['import type { A } from "@touchmark/node";'],
    ['import {\n  a,\n} from "@touchmark/node";'],
    ['export * from "@touchmark/node";'],
    ["export { a } from '@touchmark/node';"],
    ['const a = await import("@touchmark/node");'],
    ["const a = await import(`@touchmark/node`);"],
    ['type A = import("@touchmark/node").A;'],
    ['const half = /["/]/; const b = `${"x"} ${1 / 2}`; import "@touchmark/node";'],
    ['if (half) /`/.test(b); import "@touchmark/node"; // `'],
    ['a.if(b) / 2; import "@touchmark/node"; // /'],
    ['a.return / 2; import "@touchmark/node"; // /'],
  ])("detects the import in %s", (text) => {
    expect(find("packages/cli/src/a.ts", text)).toEqual([
      expect.stringContaining("cli must not import node"),
    ]);
  });

  test.each([
    ['// import "@touchmark/node";'],
    ["const text = 'import \"@touchmark/node\"';"],
    ["const text = `import '@touchmark/node'`;"],
    ["const half = from / 2; const text = `import '@touchmark/node'`; // /"],
    ["ctx.require(orders, id);"],
    ['client.import("@touchmark/node");'],
  ])("finds no import in %s", (text) => {
    expect(find("packages/cli/src/a.ts", text)).toEqual([]);
  });

  test.each([
    ["packages/cli/src/a.ts", 'new Worker(new URL("../../node/src/index.ts", import.meta.url))'],
    ["packages/cli/src/a.ts", 'new URL("a/../../../node/src/index.ts", import.meta.url)'],
    ["bench/macro/a.ts", 'new URL("../../packages/node/src/index.ts", import.meta.url)'],
  ])("a URL that leaves the package is reported in %s: %s", (path, text) => {
    expect(find(path, `${text};\n`)).toEqual([expect.stringContaining("leaves")]);
  });

  test("cross-package tests may import a package's test helpers but not its source files", () => {
    const from = (path: string) =>
      find("test/compliance/a.ts", `import { a } from "../../packages/${path}";\n`);
    expect(from("state/test/walk/history.ts")).toEqual([]);
    expect(from("state/src/engine.ts")).toEqual([expect.stringContaining("leaves")]);
  });

  test("worker URLs inside the package and unrelated URLs are allowed", () => {
    const text = 'new Worker(new URL("./worker.ts", import.meta.url)); new URL(path, base);\n';
    expect(find("packages/node/src/a.ts", text)).toEqual([]);
    expect(find("test/e2e/a.test.ts", 'join(import.meta.dirname, "../..");\n')).toEqual([]);
  });

  test.each(["js", "mjs", "cjs", "jsx"])("a .%s file is reported", (extension) => {
    expect(find(`packages/cli/src/a.${extension}`, "\n")).toEqual([
      expect.stringContaining("use TypeScript"),
    ]);
  });

  test("a symbolic link is reported", () => {
    const link = { path: "packages/cli/src/engine", text: "", isLink: true };
    expect(messagesOf(checkImports([...treeOf(MANIFESTS), link]))).toEqual([
      expect.stringContaining("a symbolic link"),
    ]);
  });

  test("a syntax error stops the check", () => {
    expect(() => find("packages/cli/src/a.ts", "const = 1;\n")).toThrow("Cannot parse packages/cli/src/a.ts");
  });

  test("a finding includes the path and the line", () => {
    expect(find("packages/cli/src/a.ts", '// one\n\nimport "@touchmark/node";\n')[0]).toMatch(
      /^packages\/cli\/src\/a\.ts:3 /,
    );
  });

  test.each([
    ["const a = require('@touchmark/node');", "CommonJS"],
    ['import { createRequire } from "node:module";', "CommonJS"],
    ["module.require('@touchmark/node');", "CommonJS"],
    ["const load = module.createRequire(base);", "CommonJS"],
    ["const a = r\\u0065quire('@touchmark/node');", "CommonJS"],
    ["const a = await import(name);", "computed import"],
    ['const a = await import("@touchmark/" + name);', "computed import"],
    ["const a = new URL(name, import.meta.url);", "computed import"],
    ['const a = join(import.meta.dirname, "../../node/src/index.ts");', "import.meta"],
    ['import "#node";', "subpath import"],
    ['import "data:text/javascript,1";', "absolute path or URL"],
    ['import "/packages/node/src/index.ts";', "absolute path or URL"],
    ['import "./%2e%2e/%2e%2e/node/src/index.ts";', "use a plain path"],
    ['import "..\\\\..\\\\node/src/index.ts";', "use a plain path"],
    ['import "../node_modules/@touchmark/node/src/index.ts";', "node_modules"],
    ['import "commander/node_modules/@touchmark/node";', "node_modules"],
    ['import "pino/../../../state/src/index.ts";', "leaves its package"],
    ['import "@touchmark/state/../../node/src/index.ts";', "leaves its package"],
    ["const a = {} / 2; require('a'); const b = 1 / 2;", "CommonJS"],
  ])("reports an import that cannot be checked: %s", (text, message) => {
    expect(find("packages/cli/src/a.ts", text)).toEqual([expect.stringContaining(message)]);
  });
});

test("an exported value that no other file mentions is reported, even behind export *", () => {
  const tree = treeOf({
    "packages/core/src/index.ts": 'export * from "./a.ts";\n',
    "packages/core/src/a.ts": "export const used = 1;\nexport function dead() {}\nexport type Shape = 1;\n",
    "packages/state/src/b.ts": 'import { used } from "@touchmark/core";\n',
  });
  expect(messagesOf(checkExports(tree))).toEqual([expect.stringMatching(/a\.ts:2 .*uses dead\./)]);
});
