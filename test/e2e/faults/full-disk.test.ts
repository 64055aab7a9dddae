import { afterEach, expect, onTestFinished, test } from "vitest";
import { NODES, TestNetwork } from "../../support/network.ts";
import { expectAlerts } from "./support/alerts.ts";
import { prepareNetwork } from "./support/fault-network.ts";
import { expectNoLoss } from "./support/kills.ts";
import type { Load } from "./support/load.ts";
import { SmallDisk } from "./support/small-disk.ts";

/** Only this node has a threshold. The others run until a write fails. */
const CAREFUL = 3;
const INDEXING = 1;

afterEach(() => TestNetwork.stopAll());

test("N-552 N-553 N-554 N-555 validators on a full disk pause, report why, and resume without a loss; N-1002 Prometheus alerts on each fault", async () => {
  const network = await prepareNetwork({ validators: NODES });
  const disk = await SmallDisk.mount(network);
  onTestFinished(() => disk.unmount());
  const spawn = (node: number): void => {
    const flags = ["--storage-min-free-mib", node === CAREFUL ? "48" : "0"];
    network.startWith(node, { wrapper: disk.wrapper }, ...flags, "--index-enabled", `${node === INDEXING}`);
  };
  const untilPayment = (load: Load): Promise<void> => {
    const before = load.final.length;
    return network.until("a payment", () => load.final.length > before);
  };
  const injectFaults = async (load: Load): Promise<void> => {
    disk.fill(40);
    await network.until("an orderly pause", () => disk.isPaused(CAREFUL));
    expect(await disk.page(CAREFUL, "/health")).toMatch(
      /^200 paused: .* MiB free, and the node resumes at 80/,
    );
    expect(await disk.page(CAREFUL, "/metrics")).toMatch(/^touchmark_disk_paused 1$/m);
    await network.until("the admin socket", async () => (await disk.adminStatus(CAREFUL)) !== undefined);
    const disks = expect.arrayContaining([expect.objectContaining({ name: "data", isEssential: true })]);
    expect(await disk.adminStatus(CAREFUL)).toEqual({ ok: true, paused: expect.any(String), disks });
    expect(await disk.adminStatus(INDEXING)).toMatchObject({ finalHeight: expect.any(Number), disks });
    await network.untilLogged(INDEXING, "is nearly full");
    await untilPayment(load);

    // A node that closes its databases frees some space, which the next round takes again.
    await network.until("a failed write", () => {
      disk.fill();
      return network.validators.some((it) => network.outputOf(it).includes("a write failed"));
    });
    expect(network.outputOf(CAREFUL)).not.toContain("resuming");
    await network.kill(CAREFUL);
    spawn(CAREFUL);
    await network.until("a pause at startup", () => disk.isPaused(CAREFUL));

    disk.clear();
    for (const node of network.validators) await network.healthy(node);
    await untilPayment(load);
  };
  const start = (node: number): Promise<void> => {
    spawn(node);
    return network.healthy(node);
  };
  await expectNoLoss(network, { clients: 2, start, injectFaults });
  expect(await disk.page(CAREFUL, "/metrics")).toMatch(/^touchmark_disk_paused 0$/m);
  await expectAlerts(network, disk, false);
  await disk.verify(INDEXING);
});
