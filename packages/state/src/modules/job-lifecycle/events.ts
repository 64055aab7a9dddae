/** Each event extends the job's digital thread (J-2), and the unit's if it has a `unit` field (U-1). */

import { digestSchema, idSchema, integer, Nanos, optional, text } from "@touchmark/core";
import { event } from "../../engine/module.ts";
import { verdict } from "../../records/certification.ts";
import { versionId } from "../../records/designs.ts";
import { JOB_TYPES, jobId, lotQuantities } from "../../records/fabrication.ts";
import { choice } from "../../records/fields.ts";
import { acct } from "../../records/identity.ts";
import { stockReleased as lotReleased } from "../materials/stock.ts";
import { retired as sealRetired } from "../unit-lifecycle/seal-events.ts";
import { partRemoved, removed, scrapped as unitScrapped } from "../unit-lifecycle/unit-events.ts";

const count = integer(0, Number.MAX_SAFE_INTEGER);

export const opened = event("job.opened", 700, {
  job: jobId,
  maker: acct,
  type: choice(JOB_TYPES),
  order: optional(idSchema("ordr")),
  version: versionId,
  kit: optional(idSchema("kit")),
  machine: idSchema("mach"),
  qty: count,
  settingsDigest: digestSchema,
  dueBy: Nanos.schema,
});
/** `content` is the digest of the file that the machine reports fabricating from. */
export const started = event("job.started", 701, {
  job: jobId,
  machine: idSchema("mach"),
  content: digestSchema,
});
export const stepRecorded = event("job.stepRecorded", 702, {
  job: jobId,
  machine: idSchema("mach"),
  step: text(1, 32),
  paramsDigest: digestSchema,
  telemetryRoot: digestSchema,
  from: Nanos.schema,
  to: Nanos.schema,
});
export const produced = event("job.produced", 703, {
  job: jobId,
  units: count,
  scrap: count,
  consumed: lotQuantities,
});
/** `digest` identifies the full inspection report. The ledger computed `verdict` from the measurements. */
export const inspected = event("job.inspected", 704, {
  job: jobId,
  unit: idSchema("unit"),
  inspector: acct,
  instrument: idSchema("mach"),
  verdict,
  digest: digestSchema,
});
const ended = { job: jobId, made: count, scrapped: count } as const;
export const aborted = event("job.aborted", 705, ended);
export const completed = event("job.completed", 706, ended);

/** Events from other modules that ending a job can emit. */
const ENDING_EVENTS = [lotReleased, unitScrapped, removed, partRemoved, sealRetired] as const;
export const ABORT_EVENTS = [aborted, ...ENDING_EVENTS] as const;
export const END_EVENTS = [aborted, completed, ...ENDING_EVENTS] as const;
