import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { fund, manufacturingOrder, shipment, transfers } from "./cost-workloads.ts";
import { CountedNetwork } from "./costs/counted-network.ts";

const RECORD = join(import.meta.dirname, "cost-record.txt");
const HEADER = `The work of four validators, added together. See "The cost record" in docs/contributing/testing.md.\n`;
const ADVICE =
  "If the change is intended, run `pnpm test cost-record --update` and commit test/gates/cost-record.txt";
const [NAME_WIDTH, COUNT_WIDTH] = [28, 8];

test("the work of each workload equals the cost record", async () => {
  const network = await CountedNetwork.start();
  const sections = [HEADER];
  const record = async (title: string, workload: () => Promise<unknown>) => {
    const counts = [...(await network.measure(workload))].sort(([a], [b]) => (a < b ? -1 : 1));
    const lines = counts.map(
      ([name, it]) => `  ${name.padEnd(NAME_WIDTH)}${`${it}`.padStart(COUNT_WIDTH)}\n`,
    );
    sections.push(`${title}\n${lines.join("")}`);
  };
  await fund(network);
  await record("100 transfers between 10 accounts, submitted together", transfers(network, 100));
  await record("A nearly empty block, with one transfer", transfers(network, 1));
  await record(
    "A manufacturing order for one unit, from placement to payment",
    await manufacturingOrder(network),
  );
  await record("A shipment for a purchase order, from despatch to payment", await shipment(network));

  // Outside CI, Vitest would create a missing file and pass.
  const isUpdating = expect.getState().snapshotState.snapshotUpdateState === "all";
  expect(isUpdating || existsSync(RECORD), `The cost record is missing. ${ADVICE}`).toBe(true);
  await expect(sections.join("\n"), `The costs have changed. ${ADVICE}`).toMatchFileSnapshot(RECORD);
});
