import { expect, onTestFinished, test, vi } from "vitest";
import { nodeApi } from "../src/node-api.ts";

const STALL_MS = 120_000;

test("a request to a devnet's node that stalls for two minutes gets the node's response", async () => {
  const timeouts = vi
    .spyOn(AbortSignal, "timeout")
    .mockImplementation((ms) => (ms <= STALL_MS ? AbortSignal.abort() : new AbortController().signal));
  const requests = vi.spyOn(globalThis, "fetch").mockImplementation((_, options) => {
    options?.signal?.throwIfAborted();
    return Promise.resolve(Response.json({}));
  });
  onTestFinished(() => {
    for (const spy of [timeouts, requests]) spy.mockRestore();
  });
  await expect(nodeApi({ portBase: 7_700 }, 0).status()).rejects.toMatchObject({
    code: "RESPONSE_MALFORMED",
  });
});
