/** How a client schedules a ledger version. `test/e2e/faults/upgrade.test.ts` has the activation itself. */

import { getLedgerVersions } from "@touchmark/api";
import { DAY, Duration, HOUR, SECOND } from "@touchmark/core";
import { SUPPORTED_VERSION } from "@touchmark/state";
import { type Summary, TaskClient } from "@touchmark/tasks";
import { activationHeight, proposeVersion, voteOnProposal } from "@touchmark/tasks/internal/governance";
import { expect, test } from "vitest";
import { signerOf } from "../../packages/node/test/execution/test-chain.ts";
import { ProvableNode, submitterOf, TRUSTED } from "../support/provable-node.ts";

async function start() {
  const node = await ProvableNode.start();
  const summaries: Summary[] = [];
  const confirm = (summary: Summary) => Promise.resolve(summaries.push(summary) > 0);
  const as = (name: string) =>
    new TaskClient({ apis: [node.api], trusted: TRUSTED, key: signerOf(name), confirm });
  const activate = (height: number, version = 2) =>
    proposeVersion(as("Ada"), { version, height: `${height}` });
  return { node, summaries, as, activate };
}

test("N-374 a submission that every node rejects as not active ends at once, with that reason", async () => {
  const { node } = await start();
  let attempts = 0;
  node.node.loop.submitOverride = () => {
    attempts++;
    return { status: "rejected", code: "VERSION_NOT_ACTIVE" };
  };
  await expect(submitterOf(node.api).submit(node.sign(node.transfer(1)))).rejects.toMatchObject({
    code: "OUTCOME_PENDING",
    message: expect.stringContaining("needs a ledger version that is not active"),
  });
  expect(attempts).toBe(1);
});

test("N-375 the activation height follows the average block rate, and leaves blocks for the vote", async () => {
  const { node, as } = await start();
  const ahead = async (notice?: bigint) =>
    (await activationHeight(as("Ada"), notice === undefined ? undefined : Duration.of(notice))) -
    node.node.chain.height;
  // So far the chain has been slower than an idle network, which makes a block a minute.
  expect([await ahead(HOUR), await ahead()]).toEqual([60 + 8, 14 * 24 * 60 + 8]);
});

// This test comes last, because it moves the clock past the start of later nodes.
test("N-373 N-375 a proposal reports which validators support the version, and the vote schedules it", async () => {
  const { node, as, activate, summaries } = await start();
  await expect(activate(1)).rejects.toMatchObject({ code: "HEIGHT_PASSED" });

  const height = node.node.chain.height + 20;
  const { proposal } = await activate(height);
  // The test node reports no version, 1, 2 and 3 for its four validators.
  expect(summaries.at(-1)?.lines[1]?.value).toBe("2 of 4 validators are known to support version 2");
  expect(summaries.at(-1)?.notes).toEqual([
    expect.stringMatching(`must upgrade before block ${height}: \\w+.$`),
    expect.stringContaining("did not report their version"),
    expect.stringContaining("before the proposal can execute"),
  ]);
  for (const name of ["Ben", "Cy"]) await voteOnProposal(as(name), { proposal, approves: true });
  await node.advance(Number((7n * DAY) / SECOND));
  expect(await node.api.call(getLedgerVersions)).toMatchObject({
    active: 1,
    scheduled: [{ version: 2, from: height }],
    supported: SUPPORTED_VERSION,
  });
  await expect(activate(height + 100)).rejects.toMatchObject({ code: "VERSION_ORDER" });
});
