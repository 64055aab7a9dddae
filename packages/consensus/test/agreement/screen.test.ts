import { Duration, must, toDigest, View } from "@touchmark/core";
import { expect, test } from "vitest";
import type { Message, MessageOf } from "../../src/protocol/messages.ts";
import { MS, submitMany } from "../support/cluster-checks.ts";
import { SmallCluster, T0 } from "../support/small-cluster.ts";

const SENT_AT = T0 + 150n * MS;
const MD = 10n * MS;

/** Runs one transaction for this many message delays. */
function after(delays: bigint): SmallCluster {
  // P-13: without a batching delay, every COMMIT is sent.
  const cluster = new SmallCluster(4, { delay: MD, params: { batchingDelay: Duration.of(0n) } });
  cluster.submit(SENT_AT, "one", 1);
  cluster.run(SENT_AT + delays * MD + MS);
  return cluster;
}

function lastSent<Kind extends Message["kind"]>(cluster: SmallCluster, from: number, kind: Kind) {
  const isWanted = (it: Message): it is Message & MessageOf<Kind> => it.kind === kind;
  return must(
    cluster
      .at(from)
      .sent.map((it) => it.message)
      .findLast(isWanted),
    kind,
  );
}

test.each([
  ["prepare", 3n],
  ["commit", 4n],
  ["final", 4n],
] as const)("M-4 a %s vote is needed until its quorum is complete", (kind, sentAfter) => {
  const [before, complete] = [after(sentAfter), after(sentAfter + 1n)];
  const vote = lastSent(before, 3, kind);
  expect(before.at(2).replica.screen(vote)).toBe(vote);
  expect(complete.at(2).replica.screen(vote)).toBeUndefined();
});

test("M-4 a PREPARE of another view, and a late FINAL for another state, are still needed", () => {
  const prepared = after(4n);
  const prepare = { ...lastSent(prepared, 3, "prepare"), view: View.of(1) };
  expect(prepared.at(2).replica.screen(prepare)).toBe(prepare);
  const final = after(6n);
  const conflicting = { ...lastSent(final, 3, "final"), stateRoot: toDigest(new Uint8Array(32)) };
  expect(final.at(2).replica.screen(conflicting)).toBe(conflicting);
});

test("M-4 a proposal keeps its parent's certificate only for a replica that lacks it", () => {
  const cluster = new SmallCluster(4, { delay: 40n * MS });
  submitMany(cluster, 100, SENT_AT, 5n * MS);
  cluster.run(SENT_AT + 500n * MS);
  const proposal = lastSent(cluster, 0, "preprepare");
  expect(proposal.parentCertificate).toBeDefined();
  expect(cluster.at(2).replica.screen(proposal)).toEqual({ ...proposal, parentCertificate: undefined });
  expect(new SmallCluster(4, { delay: MD }).at(2).replica.screen(proposal)).toBe(proposal);
});
