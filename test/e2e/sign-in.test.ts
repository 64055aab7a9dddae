import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { type RunOptions, TestUser } from "../../packages/cli/test/support/test-io.ts";
import { startMembersDevnet } from "./devnet-process.ts";

const EXIT_USAGE = 2;
const EXIT_DENIED = 12;
const directory = mkdtempSync(join(tmpdir(), "touchmark-e2e-"));
const home = join(directory, "net");
const user = new TestUser();
let url = "";
let stop = (): Promise<unknown> => Promise.resolve();

function runWith({ env, ...options }: RunOptions, ...argv: readonly string[]) {
  return user.runIn({ ...options, env: { TOUCHMARK_NODE: url, TOUCHMARK_HOME: home, ...env } }, ...argv);
}

const run = (...argv: readonly string[]) => runWith({}, ...argv);
const admin = (...argv: readonly string[]) =>
  run("admin", "api-key", ...argv, "--home", join(home, "node-0"));

/** All tests share one devnet in members mode, which has run the payments demo. */
beforeAll(async () => {
  ({ url, stop } = await startMembersDevnet(home, "--demo", "payments"));
});

afterAll(async () => {
  await stop();
  await user.stop();
  rmSync(directory, { recursive: true, force: true });
});

test("N-171 the CLI signs in for private reads, and explains a missing key and a denial", async () => {
  expect(await run("pay", "balance", "alice")).toMatchObject({
    code: 0,
    err: "",
    out: expect.stringContaining("EUR"),
  });
  expect(await run("order", "list", "--as", "alice")).toMatchObject({ code: 0, err: "" });
  const anonymous = await run("order", "list");
  expect(anonymous).toMatchObject({ code: EXIT_DENIED, err: expect.stringContaining("--as NAME") });
  const rival = await run("pay", "balance", "alice", "--as", "bob");
  expect(rival).toMatchObject({ code: EXIT_DENIED, out: "", err: expect.stringContaining("--api-key-file") });
  await run("key", "new", "outsider", "--insecure-plain-keys");
  const outsider = await run("order", "list", "--as", "outsider");
  expect(outsider).toMatchObject({ code: EXIT_DENIED, err: expect.stringContaining("not registered") });
});

test("N-171 a filtered read signs in if it can, and otherwise warns that records are left out", async () => {
  const { out } = await run("participant", "show", "bob", "--json");
  const to = (JSON.parse(out) as { id: string }).id;
  const paid = await run(
    "op",
    "pay",
    "transfer",
    "--as",
    "alice",
    "--to",
    to,
    "--currency",
    "EUR",
    "--amount",
    "1",
    "--json",
  );
  const { txid } = JSON.parse(paid.out) as { txid: string };
  const signedIn = await run("tx", "get", txid, "--as", "alice", "--json");
  expect(signedIn).toMatchObject({ code: 0, err: "", out: expect.stringContaining("pay.transfer") });
  const anonymous = await run("tx", "get", txid, "--json");
  expect(anonymous).toMatchObject({ code: 0, err: expect.stringContaining("NOT_SIGNED_IN") });
  expect(anonymous.out).not.toContain("pay.transfer");
});

test("N-171 the passphrase is needed only for the first private read, and a rejected token is replaced", async () => {
  const env = { TOUCHMARK_HOME: join(directory, "laptop") };
  const { out: input } = await run("key", "export", "carol", "--secret");
  await runWith({ env: { ...env, TOUCHMARK_PASSPHRASE: "secret" }, input }, "key", "import", "carol", "-");
  const read = (...argv: readonly string[]) => runWith({ env, typed: ["secret"] }, ...argv);
  expect(await read("currency", "show", "EUR")).toMatchObject({ code: 0, err: "" });
  expect(user.questions).toHaveLength(0);
  for (const noun of ["order", "job"]) expect(await read(noun, "list")).toMatchObject({ code: 0, err: "" });
  expect(user.questions).toHaveLength(1);

  const tokens = join(env.TOUCHMARK_HOME, "tokens");
  const file = join(tokens, readdirSync(tokens).join());
  expect(statSync(file).mode & 0o777).toBe(0o600);
  writeFileSync(file, readFileSync(file, "utf8").slice(2));
  expect(await read("order", "list")).toMatchObject({ code: 0, err: "" });
  expect(user.questions).toHaveLength(2);
});

test("N-171 a token from auth token works with any HTTP client", async () => {
  const { out } = await run("auth", "token", "--as", "alice");
  expect((await fetch(`${url}/v1/orders`)).status).toBe(401);
  expect(
    (await fetch(`${url}/v1/orders`, { headers: { authorization: `Bearer ${out.trim()}` } })).status,
  ).toBe(200);
});

test("N-169 an API key reads as the operator until it is revoked", async () => {
  expect((await admin("list")).out).toBe("No API keys.\n");
  const file = join(directory, "erp.key");
  const { out: apiKey } = await admin("issue", "erp");
  writeFileSync(file, apiKey);
  expect((await admin("list")).out).toContain("erp");
  expect((await run("peers", "--as", "alice")).code).toBe(EXIT_DENIED);
  expect((await run("peers", "--api-key-file", file)).code).toBe(0);
  expect((await runWith({ env: { TOUCHMARK_API_KEY: apiKey } }, "peers")).code).toBe(0);
  expect((await run("peers", "--api-key-file", join(home, "keys", "alice.json"))).code).toBe(EXIT_USAGE);
  expect((await admin("revoke", "erp")).code).toBe(0);
  const revoked = await run("peers", "--api-key-file", file);
  expect(revoked).toMatchObject({ code: EXIT_DENIED, err: expect.stringContaining("API_KEY_INVALID") });
  expect(readFileSync(join(home, "logs", "node-0.log"), "utf8")).not.toContain(apiKey.trim());
});

test("N-171 a cached token is not sent to another node", async () => {
  const received: (string | undefined)[] = [];
  const rival = createServer((request, response) => {
    received.push(request.headers.authorization);
    response.writeHead(401, { "content-type": "application/problem+json", "www-authenticate": "Bearer" });
    response.end('{"code":"SIGN_IN_REQUIRED"}');
  });
  await once(rival.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void rival.close());
  const rivalUrl = `http://127.0.0.1:${(rival.address() as AddressInfo).port}`;
  expect((await run("order", "list", "--as", "alice")).code).toBe(0);
  expect((await run("order", "list", "--as", "alice", "--node", rivalUrl)).code).toBe(EXIT_DENIED);
  expect(new Set(received)).toEqual(new Set([undefined]));
});

test("N-172 a load test runs against a node in members mode", async () => {
  const flags = ["--as", "alice,bob", "--currency", "EUR", "--seconds", "1", "--rate", "10"];
  expect(await run("load", ...flags, "--mix", "pay,read", "--failed", "100")).toMatchObject({ code: 0 });
});
