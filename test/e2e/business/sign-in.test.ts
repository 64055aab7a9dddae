import { once } from "node:events";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { inProcessDevnet, scratchDirectory } from "../../support/devnet.ts";

const EXIT_DENIED = 12;
const devnet = await inProcessDevnet();
afterAll(() => devnet.stop());
const { url } = devnet;

function denied(advice: string) {
  return { code: EXIT_DENIED, out: "", err: expect.stringContaining(advice) };
}

test("the CLI signs in for private reads, and explains a missing key and a denial", async () => {
  expect(await devnet.attempt("pay balance cy")).toEqual({
    code: 0,
    err: "",
    out: expect.stringContaining("EUR"),
  });
  expect(await devnet.attempt("order list --as alice")).toMatchObject({ code: 0, err: "" });
  expect(await devnet.attempt("order list")).toEqual(denied("--as NAME"));
  expect(await devnet.attempt("pay balance cy --as bob")).toEqual(denied("--api-key-file"));
  await devnet.run("key create sign-in-outsider --insecure-plain-keys");
  expect(await devnet.attempt("order list --as sign-in-outsider")).toEqual(denied("not registered"));
});

test("a filtered read signs in if it can, and otherwise warns that records are left out", async () => {
  const { id } = await devnet.json("participant show bob");
  const { txid } = await devnet.json(`chain op pay transfer --to ${id} --currency EUR --amount 1 --as sue`);
  const signedIn = await devnet.attempt(`chain tx get ${txid} --as sue --json`);
  expect(signedIn).toMatchObject({ code: 0, err: "", out: expect.stringContaining("pay.transfer") });
  const anonymous = await devnet.attempt(`chain tx get ${txid} --json`);
  expect(anonymous).toMatchObject({ code: 0, err: expect.stringContaining("NOT_SIGNED_IN") });
  expect(anonymous.out).not.toContain("pay.transfer");
});

test("the passphrase is needed only for the first private read, and a rejected token is replaced", async () => {
  const env = { TOUCHMARK_HOME: join(scratchDirectory(), "laptop") };
  const { out: input } = await devnet.attempt("key export carol --secret");
  await devnet.run("key import carol -", {
    env: { ...env, TOUCHMARK_PASSPHRASE: "insecure test passphrase" },
    input,
  });
  const withPassphrase = { env, typed: ["insecure test passphrase"] };
  const withoutPassphrase = { env, typed: [] };
  await devnet.run("pay currency show EUR", withoutPassphrase);
  await devnet.run("order list", withPassphrase);
  await devnet.run("production job list", withoutPassphrase);

  const tokens = join(env.TOUCHMARK_HOME, "tokens");
  const file = join(tokens, readdirSync(tokens).join());
  expect(statSync(file).mode & 0o777).toBe(0o600);
  writeFileSync(file, readFileSync(file, "utf8").slice(2));
  await devnet.failure("order list", withoutPassphrase);
  await devnet.run("order list", withPassphrase);
});

test("a token from auth token works with any HTTP client", async () => {
  const { out } = await devnet.attempt("key token --as alice");
  const headers = { authorization: `Bearer ${out.trim()}` };
  expect((await fetch(`${url}/v1/orders`)).status).toBe(401);
  expect((await fetch(`${url}/v1/orders`, { headers })).status).toBe(200);
});

test("a cached token is not sent to another node", async () => {
  const received: (string | undefined)[] = [];
  const rival = createServer((request, response) => {
    received.push(request.headers.authorization);
    response.writeHead(401, { "content-type": "application/problem+json", "www-authenticate": "Bearer" });
    response.end('{"code":"SIGN_IN_REQUIRED"}');
  });
  await once(rival.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void rival.close());
  const rivalUrl = `http://127.0.0.1:${(rival.address() as AddressInfo).port}`;
  await devnet.run("order list --as alice");
  expect((await devnet.attempt(`order list --as alice --node ${rivalUrl}`)).code).toBe(EXIT_DENIED);
  expect(new Set(received)).toEqual(new Set([undefined]));
});

test("W-10 a raw operation prints the id that it created", async () => {
  const { id } = await devnet.json("participant show ben --as ben");
  const hold = `chain op pay hold --currency EUR --amount 1 --payee ${id} --releaser ${id} --until +1d --as cy`;
  expect(await devnet.json(hold)).toMatchObject({ created: [expect.stringMatching(/^hold1/)] });
});
