import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { type GateRun, ROOT, runGate, writeFixture } from "./fixtures.ts";

/** Node and browser APIs, which must not type-check in pure packages. */
const PLATFORM_APIS = [
  "process.pid",
  "setTimeout(() => {}, 1)",
  'Buffer.from("a")',
  "console.log(1)",
  "crypto.getRandomValues(new Uint8Array(1))",
  "performance.now()",
  'fetch("a")',
];

function typeCheckAs(name: string, files: Readonly<Record<string, string>>): GateRun {
  const config = {
    extends: join(ROOT, "packages", name, "src/tsconfig.json"),
    // Make @types/node resolvable, so that only the package's own configuration can cause the errors.
    compilerOptions: { rootDir: ".", outDir: "out", typeRoots: [join(ROOT, "node_modules/@types")] },
    include: ["*.ts"],
    references: [],
  };
  const directory = writeFixture({
    ...files,
    "package.json": '{ "type": "module" }',
    "tsconfig.json": JSON.stringify(config),
  });
  return runGate("tsc", ["-p", directory, "--pretty", "false"], directory);
}

describe("types of pure packages", () => {
  test.each(["core", "consensus", "state"])("Node and browser globals do not type-check in %s", (name) => {
    const planted = PLATFORM_APIS.map((text, index) => [
      `planted${index}.ts`,
      `export const planted = ${text};\n`,
    ]);
    const { code, stdout } = typeCheckAs(name, Object.fromEntries(planted));
    expect(code).not.toBe(0);
    for (const [file] of planted) expect(stdout).toContain(`${file}(1,24): error`);
  });

  test("standard ECMAScript type-checks", () => {
    const text = "export const planted: Uint8Array = new Uint8Array(Math.max(1, 2));\n";
    expect(typeCheckAs("consensus", { "planted.ts": text })).toEqual({ code: 0, stdout: "", stderr: "" });
  });
});
