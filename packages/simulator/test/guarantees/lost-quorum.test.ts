import { type Cut, cutDigest, isValidatorIndex, voteDigest, type WalEntry } from "@touchmark/consensus";
import { Epoch, Height, must, Nanos, View, ZERO_DIGEST } from "@touchmark/core";
import { expect, test } from "vitest";
import { TOUCHMARK } from "../../src/index.ts";
import { parseScenario } from "../../src/scenario/parse.ts";
import { replayDisks } from "../../src/scenario/recoverable.ts";
import { ScenarioRun } from "../../src/scenario/run.ts";
import { ScenarioError } from "../../src/scenario/tokens.ts";

function clusterAfter(...lines: readonly string[]) {
  const scenario = parseScenario(["validators 4", ...lines].join("\n"));
  if (scenario instanceof ScenarioError) throw scenario;
  const run = new ScenarioRun(scenario, { protocol: TOUCHMARK });
  expect(scenario.steps.filter((it) => !run.execute(it))).toEqual([]);
  return run.cluster;
}

test("K-5 a block whose commit certificate lacks a quorum or repeats a signer does not count as committed", () => {
  // The next cut is valid and prepared, but nobody has committed it.
  const cluster = clusterAfter(
    "submit A to 0",
    "expect final 1 within 1 s",
    "drop commit final",
    "submit B to 0",
    "run 300 ms",
  );
  const { chain, genesis } = cluster.world;
  const cuts = must(cluster.hosts[0], "a host")
    .disk.read()
    .flatMap((it) => (it.kind === "cut" ? it.cut : []));
  const cut: Cut = must(
    cuts.find((it) => it.height === 2),
    "the prepared cut",
  );
  const vote = {
    epoch: Epoch.min,
    view: View.min,
    height: cut.height,
    digest: cutDigest(chain, Epoch.min, cut),
  };
  const heightWith = (indexes: readonly number[]) => {
    const signers = indexes.filter(isValidatorIndex).map((validator) => {
      const signer = cluster.world.signerOf(must(genesis.validators[validator], "a validator"));
      return { validator, signature: signer.sign(voteDigest(chain, "commit", vote)) };
    });
    const record: WalEntry = { kind: "committed", certificate: { kind: "committed", ...vote, signers } };
    const { replica } = replayDisks(cluster, [0, 1], [record]);
    return [replica.committedHeight, replica.certifiedHeight];
  };
  expect([heightWith([2, 3]), heightWith([2, 3, 3]), heightWith([1, 2, 3])]).toEqual([
    [1, 1],
    [1, 1],
    [2, 2],
  ]);
});

test("K-5 P-11 the first prepared block is recovered, unless it is the last of its epoch", () => {
  const heights = ["window 4", "window 1, set epochHeights 2"].map((settings) => {
    const cluster = clusterAfter(
      settings,
      "submit A to 0",
      "expect final 1 within 1 s",
      "drop commit final",
      "submit B to 0",
      "run 300 ms",
      "submit C to 0",
      "run 300 ms",
    );
    const { replica } = replayDisks(cluster, [0, 1]);
    return [replica.committedHeight, replica.height];
  });
  expect(heights).toEqual([
    [1, 2],
    [1, 1],
  ]);
});

test("K-2 the recovery block is empty, never lowers the horizon and ends the epoch", () => {
  const cluster = clusterAfter(
    "submit A to 0",
    "expect final 1 within 1 s",
    "drop preprepare",
    "submit B to 0",
    "run 300 ms",
  );
  const { replica } = replayDisks(cluster, [0, 1]);
  const changes = [{ previous: cluster.world.keyAt(0), next: undefined }];
  const { cut, body } = replica.recover({ statements: ZERO_DIGEST, changes }, Nanos.min);
  const first = must(cluster.hosts[0], "a host")
    .disk.read()
    .find((it) => it.kind === "cut");
  expect(cut).toMatchObject({ height: Height.of(2), horizon: first?.cut.horizon, tips: first?.cut.tips });
  expect(body.nextValidatorsHash).toBeDefined();
});

test("K-5 an epoch's last block without a finality certificate must be certified before a recovery", () => {
  const cluster = clusterAfter(
    "window 1, set epochHeights 2",
    "submit A to 0",
    "expect final 1 within 1 s",
    "drop final",
    "submit B to 0",
    "expect height 2 within 1 s",
    "run 50 ms",
  );
  const { replica } = replayDisks(cluster, [0, 1]);
  expect(replica.uncertifiedEpochEnd).toMatchObject({
    height: 2,
    nextValidatorsHash: expect.any(Uint8Array),
  });
});
