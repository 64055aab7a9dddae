import { get } from "node:http";
import { expect, inject, test } from "vitest";

async function statusOf(headers: Readonly<Record<string, string>>): Promise<number | undefined> {
  const config = (await (await fetch(`${inject("devnet").url}/web.json`)).json()) as {
    devnetService: string;
  };
  return await new Promise((resolve, reject) => {
    get(`${config.devnetService}/participants`, { headers }, (it) => resolve(it.resume().statusCode)).on(
      "error",
      reject,
    );
  });
}

test.each([
  [200, { origin: "http://localhost:5173" }],
  [403, {}],
  [403, { origin: "null" }],
  [403, { origin: "https://shop.example.com" }],
  [403, { origin: "http://127.0.0.1:7702.example.com" }],
  [403, { origin: "http://127.0.0.1:7702", host: "rebound.example.com" }],
])(
  "N-249 the devnet service answers %i to a request for keys with the headers %j",
  async (status, headers) => {
    expect(await statusOf(headers)).toBe(status);
  },
);
