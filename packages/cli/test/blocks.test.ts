import { once } from "node:events";
import { createServer } from "node:http";
import { expect, onTestFinished, test } from "vitest";
import { COUNTED_TRANSACTIONS_MAX } from "../src/chain/block-transactions.ts";
import { TestUser } from "./support/test-io.ts";

const ZERO = "00".repeat(32);
const TIME = "1800000000000000000";

function blockOf(height: number, transactionCount: number, isFinal = true) {
  const digests = { blockHash: ZERO, parentBlockHash: ZERO, stateRoot: ZERO, receiptsRoot: ZERO };
  return { height, epoch: 0, ...digests, horizon: TIME, transactionCount, eventCount: 0, isFinal };
}

function summaryOf(height: number, status: string, operations: readonly string[] = []) {
  return { txid: ZERO, height, time: TIME, status, operations };
}

/** Runs `chain block` against a node that has one response for each path. */
async function runBlock(responses: Readonly<Record<string, object>>, ...argv: readonly string[]) {
  const user = await new TestUser().start();
  onTestFinished(() => user.stop());

  const requests: string[] = [];
  const server = createServer(({ url = "" }, response) => {
    requests.push(url);
    const [path = ""] = url.split("?");
    response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(responses[path]));
  });
  onTestFinished(() => server.close().closeAllConnections());
  await once(server.listen(0, "127.0.0.1"), "listening");

  const address = server.address();
  if (address === null || typeof address === "string") throw new Error("The test server has no TCP port.");
  const node = `http://127.0.0.1:${address.port}`;
  return { ...(await user.run("chain", "block", ...argv, "--node", node)), requests };
}

test("the list counts the failed transactions of final blocks, up to a limit", async () => {
  const blocks = [blockOf(5, 1, false), blockOf(4, 2), blockOf(3, 0), blockOf(2, 1)];
  const { out, requests } = await runBlock({
    "/v1/blocks": { items: [...blocks, blockOf(1, COUNTED_TRANSACTIONS_MAX)] },
    "/v1/transactions": { items: [summaryOf(4, "ok"), summaryOf(4, "failed"), summaryOf(2, "ok")] },
  });

  const [header = "", ...rows] = out.split("\n");
  const failed = rows.slice(0, 5).map((row) => row[header.indexOf("failed")]);
  expect(failed).toEqual([" ", "1", "0", "0", " "]);
  expect(out).toContain("Failures are counted only in the newest 1000 transactions.");
  expect(requests).toContain("/v1/transactions?after=4.2&limit=3");
});

test.for([
  ["withholds", [], true],
  ["shows", ["pay.transfer"], false],
] as const)(
  "a note explains the blank column only if needed, when the node %s operations",
  async ([, operations, hasNote]) => {
    const block = { ...blockOf(4, 1), transactions: [{ txid: ZERO, time: TIME, expired: false }] };
    const { code, out } = await runBlock(
      { "/v1/blocks/4": block, "/v1/transactions": { items: [summaryOf(4, "failed", operations)] } },
      "4",
    );

    expect(code).toBe(0);
    expect(/Blank operations are private.*\n.*chain tx get/.test(out)).toBe(hasNote);
  },
);
