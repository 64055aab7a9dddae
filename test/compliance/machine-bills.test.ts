import { type Id, must } from "@touchmark/core";
import { machineCanRead } from "@touchmark/services/access/machine-access";
import { bills, jobs, partLine } from "@touchmark/state";
import { expect, test } from "vitest";
import { BillFixture } from "../../packages/state/test/modules/bills/bill-fixture.ts";

test("N-557 a machine reads its owner's and listed bills only while it has a job, and never a rival's", () => {
  const it = new BillFixture();
  const [own, rivals] = [it.numberedPart("Mia"), it.numberedPart("Max")];
  it.setBill(own, [partLine(it.hub, 1)]);
  it.setBill(rivals, [partLine(it.hub, 1)], "Max");
  const job = it.openJob({ kind: "order", order: it.accepted() }, 1);
  const id = must(it.ledger.view.get(jobs, job)?.machine, "a machine");
  const canRead = (version: Id<"vers">) => {
    const state = it.ledger.view;
    const machine = { id, owner: it.ledger.id("Mia"), state };
    return machineCanRead(machine, bills, version, state.get(bills, version));
  };
  expect([own, it.wheel, rivals].filter(canRead)).toEqual([own, it.wheel]);
  it.send("Mia", { kind: "job.abort", job });
  expect([own, it.wheel, rivals].filter(canRead)).toEqual([]);
});
