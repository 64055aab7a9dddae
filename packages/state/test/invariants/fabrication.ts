/** State invariants of jobs (J-1, J-4). */
import { bytesToHex, bytesToKey } from "@touchmark/core";
import { holds, machines } from "@touchmark/engine";
import { type Reader, readAll, viewOf } from "@touchmark/engine/testing";
import { type Job, jobs } from "../../src/records/fabrication.ts";
import { licences } from "../../src/records/licences.ts";
import { openJobCounts } from "../../src/records/machines.ts";
import { batchDetails, lots } from "../../src/records/materials.ts";
import { offerSales, offers, orders } from "../../src/records/orders.ts";
import { failedSplits } from "../../src/records/recalls.ts";
import { units } from "../../src/records/units.ts";
import { isJobOpen } from "../../src/shared/jobs/transitions.ts";
import { royaltyPerUnit } from "../../src/shared/licensing/royalty-split.ts";

class Sums {
  private readonly sums = new Map<string, bigint>();

  add(id: Uint8Array, count: number): void {
    const name = bytesToKey(id);
    this.sums.set(name, (this.sums.get(name) ?? 0n) + BigInt(count));
  }

  of(id: Uint8Array): bigint {
    return this.sums.get(bytesToKey(id)) ?? 0n;
  }
}

/** Lot, licence and machine counters must equal the totals over jobs, and every unit made must exist. */
export function fabricationViolations(reader: Reader): readonly string[] {
  const [lotTotals, licenceTotals, machineTotals, unitTotals] = [
    new Sums(),
    new Sums(),
    new Sums(),
    new Sums(),
  ];
  const violations: string[] = [];
  for (const [, { job, batch }] of readAll(reader, units)) if (batch === undefined) unitTotals.add(job, 1);
  for (const [id, { job }] of readAll(reader, batchDetails))
    if (job !== undefined) unitTotals.add(job, viewOf(reader).get(lots, id)?.registered ?? 0);
  for (const [, { licence, quota }] of readAll(reader, orders))
    if (licence !== undefined) licenceTotals.add(licence, quota);
  for (const [id, { licence, firm, status, quantity }] of readAll(reader, offers))
    if (licence !== undefined && firm && status === "OPEN")
      licenceTotals.add(licence, quantity - (viewOf(reader).get(offerSales, id) ?? 0));
  for (const [id, job] of readAll(reader, jobs)) {
    const faults = [...jobFaults(reader, job)];
    if (unitTotals.of(id) !== BigInt(job.made))
      faults.push(`made is ${job.made} but ${unitTotals.of(id)} units exist`);
    violations.push(...faults.map((it) => `job ${bytesToHex(id)}: ${it}`));
    // QU-2: a failure that moves the goods also releases them.
    for (const { lot, reserved } of job.lots)
      if (viewOf(reader).get(failedSplits, { owner: job.maker, lot }) === undefined)
        lotTotals.add(lot, reserved);
    if (!isJobOpen(job)) continue;
    if (job.machine !== undefined) machineTotals.add(job.machine, 1);
    if (job.licence !== undefined && job.type !== "test")
      licenceTotals.add(job.licence, job.quantity - job.made);
  }
  const compare = (kind: string, id: Uint8Array, recorded: number, sums: Sums) => {
    if (BigInt(recorded) !== sums.of(id))
      violations.push(`${kind} ${bytesToHex(id)}: records ${recorded} but the jobs total ${sums.of(id)}`);
  };
  for (const [id, { reserved }] of readAll(reader, lots)) compare("lot", id, reserved, lotTotals);
  for (const [id, { reserved }] of readAll(reader, licences)) compare("licence", id, reserved, licenceTotals);
  for (const [id] of readAll(reader, machines))
    compare("machine", id, viewOf(reader).get(openJobCounts, id) ?? 0, machineTotals);
  return violations;
}

function* jobFaults(reader: Reader, job: Job): Iterable<string> {
  if (job.made > job.quantity) yield `made ${job.made} units, more than the planned ${job.quantity}`;
  const owed = (job.quantity - job.made) * (royaltyPerUnit(job.table) + job.fee);
  const balance = job.royaltyHold === undefined ? 0 : (viewOf(reader).get(holds, job.royaltyHold)?.left ?? 0);
  const expected = isJobOpen(job) && job.type === "stock" ? owed : 0;
  if (balance !== expected) yield `royalty hold has ${balance}, expected ${expected}`;
  const isDeclarable = job.type !== "test" && job.status === "COMPLETED";
  if (job.machine === undefined && !isDeclarable) yield "has no machine, but is not a completed declaration";
  if (isJobOpen(job)) return;
  const isReleased = job.lots.every((it) => it.reserved === 0) && job.tested.length === 0;
  if (!isReleased) yield `${job.status} but still has reserved material or test units`;
}
