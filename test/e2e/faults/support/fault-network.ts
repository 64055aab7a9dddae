import { join } from "node:path";
import { inject } from "vitest";
import { bundle } from "../../../../scripts/bundle.ts";
import { type NetworkOptions, TestNetwork } from "../../../support/network.ts";
import { buildOnce } from "./shared-build.ts";

/** Bundles `test-node.ts` once per run. From source files, each start would take several times as long. */
async function testNodeBundle(): Promise<string> {
  const directory = join(inject("runDirectory"), "test-node");
  const programs = { "test-node": "test/e2e/faults/support/test-node.ts" };
  await buildOnce(directory, (temporary) => bundle({ programs, directory: temporary }));
  return join(directory, "test-node.mjs");
}

/** A network that has not been started. Its nodes run `test-node.ts`, without the index. */
export async function prepareNetwork(options: NetworkOptions): Promise<TestNetwork> {
  const flags = ["--index-enabled", "false"];
  return await TestNetwork.create({ hasFastPeriods: true, main: await testNodeBundle(), flags, ...options });
}

/** Also starts the validators with these flags, and gives the parties their money. */
export async function launchNetwork(
  options: NetworkOptions,
  ...flags: readonly string[]
): Promise<TestNetwork> {
  const network = await prepareNetwork(options);
  await network.startNodes(network.validators, ...flags);
  await network.mint();
  return network;
}

/** Starts a follower, and waits until it is connected to every validator. They must accept a follower. */
export async function startFollower(network: TestNetwork): Promise<number> {
  const { validators } = network;
  const follower = await network.addNode(validators);
  await network.startNodes([follower]);
  const isConnected = async () => (await network.api(follower).status()).peers === validators.length;
  await network.until("the follower's connections", isConnected);
  await network.pay(follower);
  return follower;
}
