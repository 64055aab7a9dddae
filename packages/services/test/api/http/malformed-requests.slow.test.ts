import { request } from "node:http";
import { Prng, packList } from "@touchmark/core";
import { expect, test } from "vitest";
import { loadRoutes } from "../../../src/api/routes/table.ts";
import { SUBMIT_ROUTES } from "../../../src/api/routes/transactions.ts";
import { payment, startNode, type TestNode } from "../node.ts";

const ROUTES = await loadRoutes();
const WORDS = [
  "",
  "..",
  "77",
  "00".repeat(32),
  "NOPE",
  "%00",
  "%ff",
  "%2F",
  "0",
  "-1",
  "1e9",
  "9".repeat(40),
  "acct1",
  "__proto__",
  "constructor",
  "\u{1F600}",
];
const NAMES = ["wait", "limit", "from", "before", "after", "__proto__", "a[]", ""];
const TYPES = [
  "application/octet-stream",
  "application/json",
  "application/json;charset=utf-8",
  "text/html",
  "",
];
const TEXTS = [
  "{}",
  "[]",
  "null",
  '{"transaction":"00"}',
  '{"transactions":["00","zz"]}',
  `${"[".repeat(50_000)}`,
  '{"transactions":{"length":3}}',
];

interface TestRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
}

/** A random request: usually malformed, sometimes almost valid. */
function randomRequest(prng: Prng, { loop }: TestNode): TestRequest {
  // Bias towards the few routes that accept a body.
  const route = prng.pick(prng.chance(0.3) ? SUBMIT_ROUTES : ROUTES);
  const word = () => encodeURI(prng.pick(WORDS)).replaceAll("%25", "%");
  const path = route.path.replaceAll(/\{\w+\}/g, word);
  const query = Array.from(
    { length: prng.below(3) },
    () => `${encodeURIComponent(prng.pick(NAMES))}=${word()}`,
  );
  const valid = payment(loop);
  const bodies = [
    valid,
    packList([valid, valid]),
    valid.map((byte) => (prng.chance(0.02) ? byte ^ 255 : byte)),
    Uint8Array.from({ length: prng.below(300) }, () => prng.below(256)),
    Buffer.from(prng.pick(TEXTS)),
  ];
  const method = prng.chance(0.8)
    ? route.method
    : prng.pick(["PUT", "PATCH", "OPTIONS", "POST", "GET", "DELETE"]);
  return {
    method,
    path: query.length === 0 ? path : `${path}?${query.join("&")}`,
    headers: { "content-type": prng.pick(TYPES), "last-event-id": prng.pick(["", "0.0", "x", "9.9"]) },
    body: method === "GET" && prng.chance(0.9) ? new Uint8Array() : prng.pick(bodies),
  };
}

/** Returns the status and content type. Closes an event stream immediately. */
function send(
  port: number,
  { body, ...options }: TestRequest,
): Promise<readonly [status: number, type: string]> {
  return new Promise((resolve, reject) => {
    const headers =
      body.length === 0 ? options.headers : { ...options.headers, "content-length": `${body.length}` };
    const sending = request({ ...options, headers, host: "127.0.0.1", port, agent: false }, (response) => {
      const type = response.headers["content-type"] ?? "";
      if (type === "text/event-stream") response.destroy();
      response.resume();
      response.once("close", () => resolve([response.statusCode ?? 0, type]));
    });
    sending.once("error", reject);
    sending.end(body);
  });
}

test("N-71 malformed requests get a response or a problem document, never an internal error", async () => {
  const node = await startNode();
  const prng = new Prng(5);
  const statuses = new Set<number>();
  // Random requests rarely get as far as a 404, so one request has an unknown path.
  const unknown = { method: "GET", path: "/v1/unknown/path/here", headers: {}, body: new Uint8Array() };
  for (let i = 0; i <= 2_000; i++) {
    const options = i === 0 ? unknown : randomRequest(prng, node);
    const [status, type] = await send(node.server.port, options);
    statuses.add(status);
    const isProblem = type === "application/problem+json";
    // N-73: 503 is backpressure, not an internal error.
    const isInternalError = status >= 500 && status !== 503;
    expect(`${options.method} ${options.path}: ${!isInternalError} ${isProblem}`).toBe(
      `${options.method} ${options.path}: true ${status >= 400}`,
    );
  }
  expect([...statuses]).toEqual(expect.arrayContaining([200, 202, 400, 404, 405, 415, 422]));
  expect(node.failures).toEqual([]);
});
