import { afterEach, onTestFinished, test } from "vitest";
import { TestNetwork } from "../../support/network.ts";
import { expectAlerts } from "./support/alerts.ts";
import { SmallDisk } from "./support/small-disk.ts";

afterEach(() => TestNetwork.stopAll());

test("N-1000 N-1002 the unmodified rules are silent on an idle network, and fire for each fault", async ({
  annotate,
}) => {
  const network = await TestNetwork.create({ flags: ["--index-enabled", "false"] });
  const disk = await SmallDisk.mount(network);
  onTestFinished(() => disk.unmount());
  for (const node of network.validators) network.startWith(node, { wrapper: disk.wrapper });
  for (const node of network.validators) await network.healthy(node);
  await network.mint();
  await annotate(`Seconds until each alert: ${JSON.stringify(await expectAlerts(network, disk, true))}`);
});
