import { isValidatorKey } from "@touchmark/consensus";
import { must } from "@touchmark/core";
import { expect, test } from "vitest";
import { withApiRequests } from "../../src/app/api-requests.ts";
import { keyOf } from "../execution/test-chain.ts";

test("N-185 file requests bypass the consensus handlers, and fail while the peer's send queue is long", async () => {
  const key = must([keyOf("peer")].find(isValidatorKey), "a key");
  const [fromApi, fromConsensus] = [Uint8Array.of(1), Uint8Array.of(2)];
  const request = (name: string, queuedBytes: number) =>
    withApiRequests(
      { request: () => Promise.resolve(fromConsensus) },
      { peers: [{ key, queuedBytes }] },
      () => ({ servePeer: () => Promise.resolve(fromApi) }),
    ).request(key, name, new Uint8Array(0));
  expect(await request("file", 1_000)).toBe(fromApi);
  await expect(request("file", 1_000_000)).rejects.toThrow("cannot be served now");
  expect(await request("content", 1_000_000)).toBe(fromConsensus);
});
