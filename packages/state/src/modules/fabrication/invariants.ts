/** What must hold of jobs in every state (J-1, J-4). For tests and random walks: they read the whole store. */
import { bytesToHex, bytesToKey } from "@touchmark/core";
import { type Reader, readAll, viewOf } from "../../store/reader.ts";
import { tableCost } from "../designs/royalties.ts";
import { machines } from "../identity/records.ts";
import { licences } from "../licences/records.ts";
import { lots } from "../materials/records.ts";
import { orders } from "../orders/records.ts";
import { holds } from "../payments/records.ts";
import { units } from "../units/records.ts";
import { isOpen } from "./abort.ts";
import { type Job, jobs } from "./records.ts";

/** A name for what is wrong, and where. */
type Violation = string;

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

/** What lots, licences and machines say is reserved or busy is what the jobs say, and what is made is there. */
export function fabricationViolations(reader: Reader): readonly Violation[] {
  const [lotted, licensed, busy, made] = [new Sums(), new Sums(), new Sums(), new Sums()];
  const violations: Violation[] = [];
  for (const [, { job }] of readAll(reader, units)) made.add(job, 1);
  for (const [, { licence, quota }] of readAll(reader, orders))
    if (licence !== undefined) licensed.add(licence, quota);
  for (const [id, job] of readAll(reader, jobs)) {
    const faults = [...jobFaults(reader, job)];
    if (made.of(id) !== BigInt(job.made)) faults.push(`${job.made} made, and ${made.of(id)} units are there`);
    violations.push(...faults.map((it) => `job ${bytesToHex(id)}: ${it}`));
    for (const { lot, reserved } of job.lots) lotted.add(lot, reserved);
    if (!isOpen(job)) continue;
    busy.add(job.machine, 1);
    if (job.licence !== undefined && job.type !== "test") licensed.add(job.licence, job.qty - job.made);
  }
  const compare = (what: string, id: Uint8Array, says: number, sums: Sums) => {
    if (BigInt(says) !== sums.of(id))
      violations.push(`${what} ${bytesToHex(id)}: counts ${says}, and jobs have ${sums.of(id)}`);
  };
  for (const [id, { reserved }] of readAll(reader, lots)) compare("lot", id, reserved, lotted);
  for (const [id, { reserved }] of readAll(reader, licences)) compare("licence", id, reserved, licensed);
  for (const [id, { openJobs }] of readAll(reader, machines)) compare("machine", id, openJobs, busy);
  return violations;
}

function* jobFaults(reader: Reader, job: Job): Iterable<Violation> {
  if (job.made > job.qty) yield `${job.made} made of ${job.qty}`;
  const owed = (job.qty - job.made) * (tableCost(job.table) + job.fee);
  const held = job.royaltyHold === undefined ? 0 : (viewOf(reader).get(holds, job.royaltyHold)?.left ?? 0);
  const wanted = isOpen(job) && job.type === "stock" ? owed : 0;
  if (held !== wanted) yield `${held} held, and ${wanted} may be owed`;
  if (isOpen(job)) return;
  const isRid = job.lots.every((it) => it.reserved === 0) && job.tested.length === 0;
  if (!isRid) yield `${job.status}, and has something still`;
}
