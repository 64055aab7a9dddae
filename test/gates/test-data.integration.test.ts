/** `pnpm test-data` against a loopback server, and the stages of `.ci/run`. */
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { chmodSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { FILE_BYTES_MAX, type Source } from "../../scripts/test-data/download.ts";
import { listeningPort } from "../support/ports.ts";
import { ROOT, writeFixture } from "./fixtures.ts";

const run = promisify(execFile);
const SCRIPT = join(ROOT, "scripts/test-data.ts");
const CONTENT = "twelve cases";
const SOURCE: Source = {
  repository: "acme/suite",
  commit: "c".repeat(40),
  from: "test #1",
  to: "vectors",
  files: { "acme.json": createHash("sha256").update(CONTENT).digest("hex") },
  originalNames: { "acme.json": "cases.json" },
};

/** The server gives these answers in turn. A number is an error status. */
async function serve(...answers: readonly (string | number)[]) {
  const requests: unknown[] = [];
  const server = createServer((request, response) => {
    const answer = answers[requests.push(request.url) - 1];
    response.writeHead(typeof answer === "number" ? answer : 200).end(`${answer}`);
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const cwd = writeFixture({ "sources.json": JSON.stringify([SOURCE]) });
  const flags = `--sources sources.json --to . --server http://127.0.0.1:${listeningPort(server)}`;
  const command = (...more: string[]) =>
    run(process.execPath, [SCRIPT, ...flags.split(" "), ...more], { cwd });
  return { command, requests, path: join(cwd, "vectors/acme.json") };
}

test("a file is downloaded from its commit despite a rate limit, and again only after it has changed", async () => {
  const { command, requests, path } = await serve(429, CONTENT, CONTENT);
  await command();
  await command();
  await command("--check");
  writeFileSync(path, "eleven cases");
  await expect(command("--check")).rejects.toThrow("absent or changed: 1, such as vectors/acme.json");
  expect(requests).toEqual(Array(2).fill(`/acme/suite/${SOURCE.commit}/test%20%231/cases.json`));
  await command();
  expect(readFileSync(path, "utf8")).toBe(CONTENT);
});

test.each([
  ["expected the SHA-256", "other cases"],
  ["status 404", 404],
  ["larger than", "x".repeat(FILE_BYTES_MAX + 1)],
])("a download that fails with %j writes nothing", async (message, answer) => {
  const { command, path } = await serve(answer);
  await expect(command()).rejects.toThrow(message);
  expect(existsSync(path)).toBe(false);
});

test("with CI=true, .ci/run stops before its tests if the data is absent", async () => {
  // This `npx` runs the real check on a directory without data, and only prints the other commands.
  const npx = `#!/bin/sh\nif [ "$3" = test-data ]; then exec node "${SCRIPT}" "$4" --to "$0.data"; fi\necho "$@"\n`;
  const bin = writeFixture({ npx });
  chmodSync(join(bin, "npx"), 0o755);
  const ci = (CI: string, ...args: string[]) =>
    run("bash", [join(ROOT, ".ci/run"), ...args], { env: { CI, PATH: `${bin}:${process.env["PATH"]}` } });
  await expect(ci("true", "test")).rejects.toMatchObject({
    stderr: expect.stringContaining("Run `pnpm test-data`"),
    stdout: expect.not.stringContaining("pnpm test"),
  });
  expect((await ci("", "test", "2/3")).stdout).toMatch(/pnpm test --shard=2\/3\n.*\d s {2}test\n/s);
  await expect(ci("", "tests")).rejects.toThrow("Usage: .ci/run");
});
