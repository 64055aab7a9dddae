import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { trustPoint } from "@touchmark/client/light";
import { fromJson, isRejection } from "@touchmark/core";
import { expect, test, vi } from "vitest";
import { temporaryDirectory } from "../../../../node/test/execution/threads.ts";
import { call, problem, startNode, type TestNodeOptions } from "../node.ts";
import { statusOf } from "./raw-http.ts";

const HTML = { headers: { accept: "text/html,*/*" } };
const TRUSTED = { chainId: "test", epoch: 0, validators: ["11".repeat(32)] };

function build(directory: string): void {
  mkdirSync(join(directory, "assets"));
  const files = {
    "index.html": "app",
    "passport.html": "passport",
    "assets/a.js": "script",
    "assets/model-worker-a1.js": "worker",
    "assets/a.wasm": "wasm",
    "secret.txt": "secret",
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
}

async function startWebNode({
  isBuilt = true,
  channelName,
  ...options
}: TestNodeOptions & { isBuilt?: boolean; channelName?: string } = {}) {
  const directory = temporaryDirectory();
  if (isBuilt) build(directory);
  const trusted = fromJson(trustPoint, TRUSTED);
  if (isRejection(trusted)) throw new Error(`${trusted}`);
  const config = {
    trusted,
    access: options.access ?? "public",
    channel: channelName,
    devnetService: undefined,
  };
  return { directory, ...(await startNode({ ...options, web: { directory, config } })) };
}

async function policyOf(url: string): Promise<readonly string[] | undefined> {
  return (await fetch(url)).headers.get("content-security-policy")?.split("; ");
}

test("each path gets its page without sign-in, and the API keeps its problem documents", async () => {
  const { url } = await startWebNode({ access: "members" });
  const textOf = async (path: string, init = {}) => await (await fetch(url + path, init)).text();
  expect(await textOf("/?q=gear")).toBe("app");
  expect(await textOf("/orders/1", HTML)).toBe("app");
  expect(await textOf("/p/unit1")).toBe("passport");
  expect(await textOf("/01/09521234000013/21/A%2F1")).toBe("passport");
  expect(await textOf("/assets/a.js")).toBe("script");
  for (const [path, init] of [
    ["/v1/unknown", HTML],
    ["/assets/b.js", HTML],
    ["/status", {}],
    ["/", { method: "POST" }],
  ] as const)
    expect(await problem(call(url, path, init)), path).toBe("404 ROUTE_NOT_FOUND");
});

test.each(["/assets/../secret.txt", "/assets/%2e%2e/secret.txt", "/secret.txt"])(
  "%s does not reach another file",
  async (path) => {
    const { url } = await startWebNode();
    expect(await statusOf(url, { path })).toBe(404);
  },
);

test("only assets are cached, and files are compressed for clients that accept it", async () => {
  const { url } = await startWebNode();
  const headersOf = async (path: string, encoding: string) => {
    const { headers } = await fetch(url + path, { headers: { "accept-encoding": encoding } });
    return [headers.get("cache-control"), headers.get("content-encoding")];
  };
  expect(await headersOf("/assets/a.js", "gzip, br")).toEqual([expect.stringContaining("immutable"), "gzip"]);
  expect(await headersOf("/", "identity")).toEqual(["no-cache", null]);
});

test("a node explains a missing build, and serves the app once it is built", async () => {
  const { url, directory } = await startWebNode({ isBuilt: false });
  expect(await problem(call(url, "/"))).toBe("503 WEB_APP_MISSING");
  build(directory);
  expect(await (await fetch(url)).text()).toBe("app");
});

test("N-100 pages are charged to the client's address", async () => {
  const { url, server } = await startWebNode();
  const run = vi.spyOn(server.service.scheduler, "run");
  expect(await statusOf(url, { headers: { "x-forwarded-for": "203.0.113.1" } })).toBe(200);
  expect(run.mock.calls.map(([payer]) => payer)).toEqual([{ group: "anonymous", id: "127.0.0.1" }]);
});

test("the configuration has no devnet service, and the passport may run only its own scripts", async () => {
  const { url } = await startWebNode();
  expect(await (await fetch(`${url}/web.json`)).json()).toEqual({ trusted: TRUSTED, access: "public" });
  const policy = await policyOf(`${url}/p/unit1`);
  const required = [
    "default-src 'none'",
    "script-src 'self'",
    "connect-src 'self' https: http://127.0.0.1:* http://localhost:*",
    "frame-ancestors 'none'",
  ];
  expect(policy).toEqual(expect.arrayContaining(required));
});

test("the main chain's app may connect to a channel's node, but run only its own scripts", async () => {
  const policy = await policyOf((await startWebNode()).url);
  expect(policy).toContain("connect-src 'self' https: http://127.0.0.1:* http://localhost:*");
  expect(policy).toContain("script-src 'self'");
});

test("only the model worker may use eval and WebAssembly, and it cannot reach other hosts", async () => {
  const { url } = await startWebNode();
  for (const path of ["/", "/p/unit1", "/assets/a.js"])
    expect((await policyOf(url + path))?.join(), path).not.toContain("eval");
  expect(await policyOf(url)).toContain("trusted-types model-worker barcode-worker");
  expect(await policyOf(`${url}/assets/model-worker-a1.js`)).toEqual(
    expect.arrayContaining(["script-src 'self' 'unsafe-eval'", "connect-src 'self'", "worker-src 'none'"]),
  );
  expect((await fetch(`${url}/assets/a.wasm`)).headers.get("content-type")).toBe("application/wasm");
});

test("a channel's node serves the app for a passport, and lets it connect to no other node", async () => {
  const { url } = await startWebNode({ channelName: "supply" });
  expect(await (await fetch(`${url}/p/unit1`)).text()).toBe("app");
  expect(await (await fetch(`${url}/web.json`)).json()).toMatchObject({ channel: "supply" });
  expect(await policyOf(url)).toContain("connect-src 'self'");
});
