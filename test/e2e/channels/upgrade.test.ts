import { CHANNEL_NAME, DevnetChannel, nodeHome } from "@touchmark/devnet";
import { expect, test, vi } from "vitest";
import { realNodeHost } from "../../../packages/cli/test/support/test-io.ts";
import { writeModulePackage } from "../../support/custom-module.ts";
import { NEXT_VERSION } from "../faults/support/next-release.ts";
import { devnetOnArchive, WAIT } from "../faults/support/upgrade-devnet.ts";

const IN_CHANNEL = `--channel ${CHANNEL_NAME}`;
const ACTIVATE = `activate-version ${NEXT_VERSION}`;

test("N-376 a custom module survives its channel's upgrade, and money moves between a channel and its main chain before, between and after their upgrades", async () => {
  const { devnet, node, startNode, touchmark } = await devnetOnArchive("setup");
  const channel = new DevnetChannel(realNodeHost(), devnet.actors, { size: 2, relays: false });
  const { devnet: members } = await channel.start().finally(() => channel.stop());
  const homes = members.keys.map((_, index) => nodeHome(members, index));
  let channelNodes = homes.map(startNode);
  const balances = () =>
    Promise.all(
      ["", IN_CHANNEL].map(async (it) =>
        Number(/"free":(\d+)/.exec(await touchmark(`pay balance --as mia --json ${it}`))?.[1] ?? 0),
      ),
    );
  const moveMoney = async () => {
    const [main = 0, inside = 0] = await vi.waitFor(balances, WAIT);
    for (const command of [`deposit ${CHANNEL_NAME} 5 EUR`, `withdraw ${CHANNEL_NAME} 2 EUR`]) {
      await touchmark(`channel ${command} --as mia`);
      await touchmark(`channel relay ${CHANNEL_NAME} --once --as mia`);
    }
    expect(await balances()).toEqual([main - 300, inside + 300]);
  };
  const propose = (action: string) => `governance proposal create ${action} --in 8s --waive-delay --json`;
  const voteInChannel = async (action: string) => {
    const { proposal } = JSON.parse(await touchmark(`${propose(action)} --as mia ${IN_CHANNEL}`));
    // On a slow host, the time has already passed. The vote then restarts the node before the command has its result.
    const vote = `governance proposal vote ${proposal} yes --once ${proposal} --as max ${IN_CHANNEL}`;
    await vi.waitFor(() => touchmark(vote), WAIT);
  };

  await moveMoney();
  await touchmark(`${propose(ACTIVATE)} --as operator-0`);
  await vi.waitUntil(node.hasSwitched, WAIT);
  await moveMoney();

  expect(channelNodes.some((it) => it.hasSwitched())).toBe(false);
  const install = `channel module install ${writeModulePackage()}`;
  for (const home of homes) await touchmark(`${install} --home ${home}`);
  const { reference } = JSON.parse(await touchmark(`${install} --json --as mia ${IN_CHANNEL}`));
  await voteInChannel(`activate-module ${reference}`);
  await vi.waitUntil(() => channelNodes.every((it) => it.log().includes("changed the custom modules")), WAIT);
  await vi.waitFor(balances, WAIT);
  // The next program checks the modules only as the node starts.
  await Promise.all(channelNodes.map((it) => it.stop()));
  channelNodes = homes.map(startNode);
  await vi.waitFor(() => touchmark(`chain status --as mia ${IN_CHANNEL}`), WAIT);

  await voteInChannel(ACTIVATE);
  await vi.waitUntil(() => channelNodes.every((it) => it.hasSwitched()), WAIT);
  await moveMoney();
  await touchmark(`chain op note post --count 1 --as mia ${IN_CHANNEL}`);
});
