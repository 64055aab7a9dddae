/** How a client schedules a ledger version. `test/e2e/faults/upgrade.test.ts` has the activation itself. */

import { getLedgerVersions } from "@touchmark/api";
import { Api, type Fetch } from "@touchmark/client";
import { DAY, SECOND, ZERO_DIGEST } from "@touchmark/core";
import { LEDGER_VERSION } from "@touchmark/state";
import { type Summary, TaskClient } from "@touchmark/tasks";
import { proposeVersion, showProposal, voteOnProposal } from "@touchmark/tasks/internal/governance";
import { transferMoney } from "@touchmark/tasks/payments";
import { expect, test, vi } from "vitest";
import { signerOf } from "../../packages/node/test/execution/test-chain.ts";
import { ProvableNode, submitterOf, TRUSTED } from "../support/provable-node.ts";

async function start() {
  const node = await ProvableNode.start();
  const summaries: Summary[] = [];
  const confirm = (summary: Summary) => Promise.resolve(summaries.push(summary) > 0);
  const as = (name: string) =>
    new TaskClient({ apis: [node.api], trusted: TRUSTED, key: signerOf(name), confirm });
  return { node, summaries, as };
}

test("N-374 a submission that every node rejects as unknown ends at once, with that reason", async () => {
  const { node } = await start();
  let attempts = 0;
  node.node.loop.submitOverride = () => {
    attempts++;
    return { status: "rejected", code: "CODEC_UNKNOWN_KIND" };
  };
  await expect(submitterOf(node.api).submit(node.sign(node.transfer(1)))).rejects.toMatchObject({
    code: "OUTCOME_PENDING",
    message: expect.stringContaining("Unknown operation number"),
  });
  expect(attempts).toBe(1);
});

test("L-1005 a chain of version 1 gets no proposal with a digest, which it could not decode", async () => {
  const client = (await start()).as("Ada");
  vi.spyOn(client, "ledgerVersions").mockResolvedValue({ ...(await client.ledgerVersions()), active: 1 });

  const proposal = proposeVersion(client, { version: 2, digest: ZERO_DIGEST, allowUnsupported: true });

  await expect(proposal).rejects.toThrow("cannot name a digest");
});

test("N-373 N-375 a proposal names the validators that lack the version, and the vote schedules it", async () => {
  const { node, as, summaries } = await start();
  // The test node reports no version, the current one, and twice the next one.
  await expect(proposeVersion(as("Ada"), { version: LEDGER_VERSION + 1 })).rejects.toThrow(
    "2 of 4 validators are known to support",
  );
  await expect(proposeVersion(as("Ada"), { version: LEDGER_VERSION + 2 })).rejects.toMatchObject({
    advice: expect.stringContaining("one version at a time"),
  });
  const input = { version: LEDGER_VERSION + 1, allowUnsupported: true };
  await expect(proposeVersion(as("Ada"), { ...input, notice: DAY })).rejects.toMatchObject({
    code: "NOTICE_TOO_SHORT",
  });

  const { proposal } = await proposeVersion(as("Ada"), input);
  expect(summaries.at(-1)?.lines[1]?.value).toMatch(
    /^2 of 4 ready \(\w+, \w+\), 4 needed, or 3 after a second vote. Not ready: \w+, \w+$/,
  );
  expect(summaries.at(-1)?.notes).toEqual([expect.stringContaining("fails unless it passes by")]);
  for (const name of ["Ben", "Cy"]) await voteOnProposal(as(name), { proposal, approves: true });
  await node.advance(1);
  const { activation } = await showProposal(as("Cy"), { proposal });
  expect(activation?.warnings, "a first proposal is no second vote").toEqual([]);
  expect(await node.api.call(getLedgerVersions)).toMatchObject({
    active: LEDGER_VERSION,
    scheduled: { upgrade: { version: LEDGER_VERSION + 1 }, ready: [] },
    scheduledDigest: ZERO_DIGEST,
    supported: LEDGER_VERSION,
    validators: expect.arrayContaining([expect.objectContaining({ name: "Ada", isReady: false })]),
  });
});

test("N-375 the report of one validator of four does not choose the digest", async () => {
  const { node } = await start();
  const fetch: Fetch = async (url, options) => {
    const response = await globalThis.fetch(url, options);
    if (!url.endsWith("/ledger-versions")) return response;

    const text = await response.text();
    const withOneReport = text.replace(`"supported":${LEDGER_VERSION + 1}`, `"supported":${LEDGER_VERSION}`);
    return new Response(withOneReport, { headers: { "content-type": "application/json" } });
  };
  const apis = [new Api({ url: node.api.url, fetch })];
  const client = new TaskClient({ apis, trusted: TRUSTED, key: signerOf("Ada") });
  const input = { version: LEDGER_VERSION + 1, allowUnsupported: true };

  await expect(proposeVersion(client, input)).rejects.toThrow("1 of 4 validators report a digest");
  await expect(proposeVersion(client, { ...input, digest: ZERO_DIGEST })).resolves.toHaveProperty("proposal");
});

test("N-377 a payment that starts at a pause of 50 s executes once, although the client's timeout is shorter", async () => {
  const { node, as } = await start();
  const { proposal } = await proposeVersion(as("Ada"), {
    version: LEDGER_VERSION + 1,
    allowUnsupported: true,
  });
  for (const name of ["Ben", "Cy"]) await voteOnProposal(as(name), { proposal, approves: true });
  // No validator declares itself ready, so the upgrade stays due.
  await node.advance(Number((15n * DAY) / SECOND));
  let refusals: number | undefined;
  const fetch: Fetch = async (url, options) => {
    if (options.method === "POST" && url.includes("/transactions") && refusals === undefined) {
      refusals = 3;
      await node.advance(50);
    }
    if (refusals === undefined || refusals-- <= 0) return await globalThis.fetch(url, options);
    throw new Error("connection refused");
  };
  const apis = [new Api({ url: node.api.url, fetch })];
  const client = new TaskClient({ apis, trusted: TRUSTED, key: signerOf("Ada"), timeoutMs: 1 });
  const before = node.balance;
  await transferMoney(client, node.transfer(5));
  expect(node.balance - before).toBe(5);
});
