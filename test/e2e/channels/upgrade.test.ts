import { CHANNEL_NAME, DevnetChannel, nodeHome } from "@touchmark/devnet";
import { expect, test, vi } from "vitest";
import { realNodeHost } from "../../../packages/cli/test/support/test-io.ts";
import { NEXT_VERSION } from "../faults/support/next-release.ts";
import { devnetOnArchive, WAIT } from "../faults/support/upgrade-devnet.ts";

const IN_CHANNEL = `--channel ${CHANNEL_NAME}`;

test("N-376 money moves between a channel and its main chain before, between and after their upgrades", async () => {
  const { devnet, node, startNode, touchmark } = await devnetOnArchive("setup");
  const channel = new DevnetChannel(realNodeHost(), devnet.actors, { size: 2, relays: false });
  const { devnet: members } = await channel.start().finally(() => channel.stop());
  const channelNodes = members.keys.map((_, index) => startNode(nodeHome(members, index)));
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
  const propose = `governance proposal create activate-version ${NEXT_VERSION} --in 8s --waive-delay --json`;

  await moveMoney();
  await touchmark(`${propose} --as operator-0`);
  await vi.waitUntil(node.hasSwitched, WAIT);
  await moveMoney();

  expect(channelNodes.some((it) => it.hasSwitched())).toBe(false);
  const { proposal } = JSON.parse(await touchmark(`${propose} --as mia ${IN_CHANNEL}`));
  await touchmark(`governance proposal vote ${proposal} yes --as max ${IN_CHANNEL}`);
  await vi.waitUntil(() => channelNodes.every((it) => it.hasSwitched()), WAIT);
  await moveMoney();
});
