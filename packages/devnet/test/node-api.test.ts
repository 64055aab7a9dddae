import { once } from "node:events";
import { createServer } from "node:http";
import { expect, onTestFinished, test, vi } from "vitest";
import { listeningPort } from "../../../test/support/ports.ts";
import { nodeApi } from "../src/node-api.ts";

const STALL_MS = 120_000;
const API_PORT_OFFSET = 2;

test("a request to a devnet's node that stalls for two minutes gets the node's response", async () => {
  const timeouts = vi
    .spyOn(AbortSignal, "timeout")
    .mockImplementation((ms) => (ms <= STALL_MS ? AbortSignal.abort() : new AbortController().signal));
  const server = createServer((_, response) =>
    response.setHeader("content-type", "application/json").end("{}"),
  );
  onTestFinished(() => {
    timeouts.mockRestore();
    server.close();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const portBase = listeningPort(server) - API_PORT_OFFSET;
  await expect(nodeApi({ portBase }, 0).status()).rejects.toMatchObject({
    code: "RESPONSE_MALFORMED",
  });
});
