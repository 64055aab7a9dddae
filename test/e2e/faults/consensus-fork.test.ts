import { readFileSync } from "node:fs";
import { join } from "node:path";
import { getOverview } from "@touchmark/api";
import { bytesToHex, compareBytes, concatBytes, must, u32ToBytes } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { nodeHome } from "@touchmark/devnet";
import { expect, inject, onTestFinished, test } from "vitest";
import { type RunOptions, TestUser } from "../../../packages/cli/test/support/test-io.ts";
import { scratchDirectory } from "../../support/devnet.ts";
import { TestNetwork } from "../../support/network.ts";
import { claimPorts } from "../../support/ports.ts";

const TENDERMINT = join(import.meta.dirname, "../../../examples/consensus-fork/src/index.ts");
const SHUFFLED = join(TENDERMINT, "../shuffled-leaders.ts");

async function devnet(options: RunOptions, ...flags: readonly string[]) {
  const home = scratchDirectory();
  const network = ["--validators", "2", "--home", home, "--port-base", `${await claimPorts()}`];
  const user = new TestUser(inject("runDirectory"));
  return { ...(await user.runIn(options, "devnet", ...network, ...flags, "--exit")), home };
}

test("M-3 two nodes run the Tendermint example, and a client proves its payments", async () => {
  const { out, err, home } = await devnet(
    { hasRealNodes: true },
    "--protocol",
    TENDERMINT,
    "--demo",
    "payments",
  );
  expect(out + err).toContain("All 2 nodes agree on the order, the balances and the state root");
  // Tendermint has no lanes, so no payment has a validator's timestamp.
  expect(out + err).toMatch(/^alice to bob +\d+ +\d+ +\d+ +0 /m);
  const config = join(nodeHome({ directory: home }, 1), "config/config.toml");
  expect(readFileSync(config, "utf8")).toContain(TENDERMINT);
});

test("a devnet whose nodes halt at startup reports the diagnosis, and names --protocol", async () => {
  const diagnosis = "The WAL was written by another consensus protocol.";
  const { err } = await devnet({ env: { STUB_HALTED: diagnosis } });
  expect(err).toContain(diagnosis);
  expect(err).toContain("Use the same --protocol");
});

test("P-20 P-21 N-536 nodes follow a fork's election, replace a killed leader, and refuse it without the fork", async () => {
  const network = await TestNetwork.create({ flags: ["--index-enabled", "false"] });
  onTestFinished(() => TestNetwork.stopAll());
  await network.startNodes(network.validators, "--consensus-protocol", SHUFFLED);
  const sortedBy = (rank: (key: Uint8Array) => Uint8Array) =>
    network.validators.toSorted((a, b) =>
      compareBytes(rank(network.signerOf(a).publicKey), rank(network.signerOf(b).publicKey)),
    );
  const order = sortedBy((key) => nativeHasher.sha256(concatBytes(u32ToBytes(0), key)));
  expect(order.slice(0, 2)).not.toEqual(sortedBy((key) => key).slice(0, 2));
  const checkedLeader = async (node: number) => {
    const { view, leader } = must((await network.api(node).call(getOverview, {})).consensus, "a view");
    const elected = must(order[view % order.length], "a leader");
    expect(bytesToHex(leader)).toBe(network.keyOf(elected));
    return elected;
  };
  await network.mint();
  const first = await checkedLeader(0);
  const other = (first + 1) % order.length;
  await network.kill(first);
  await network.pay(other);
  await network.until("the next leader", async () => (await checkedLeader(other)) !== first);
  const { viewChanges = [], status } = await network.api(other).call(getOverview, {});
  expect(viewChanges.map((it) => it.previousLeader.name)).toContain(`Registrar ${first}`);
  // N-537: the standard election would name the wrong leader.
  const block = await network.api(other).block(status.finalHeight);
  expect(block.leader).toBeUndefined();
  expect(block.signers?.map((it) => it.name)).toContain(`Registrar ${other}`);

  network.start(first);
  for (const node of [first, other]) await network.untilLogged(node, "different consensus protocols");
});
