import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

test("an HTTP server loads neither Node's fetch client nor a JSON Schema compiler, which take memory", () => {
  const program = fileURLToPath(new URL("./loaded-modules.ts", import.meta.url));
  const loaded = execFileSync(process.execPath, [program], { encoding: "utf8" });
  expect(loaded).toContain("node:http");
  expect(loaded).toContain("fastify.js");
  expect(loaded.match(/deps.undici|ajv-compiler|fast-json-stringify-compiler/g)).toBeNull();
});
