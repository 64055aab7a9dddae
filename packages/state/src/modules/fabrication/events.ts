/** Events of jobs: each extends the job's own thread, and one that has a field `unit` that unit's too (J-2, U-1). */
import {
  digestSchema,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  Quantity,
  text,
  tuple,
} from "@touchmark/core";
import { choice } from "../../engine/choice.ts";
import { event } from "../../engine/module.ts";
import { verdict } from "../certification/records.ts";
import { versionId } from "../designs/records.ts";
import { acct } from "../identity/records.ts";
import { released as lotReleased } from "../materials/events.ts";
import { lotId } from "../materials/records.ts";
import { retired as sealRetired } from "../seals/events.ts";
import { removed, stripped, scrapped as unitScrapped } from "../units/events.ts";
import { JOB_LOTS_MAX, JOB_TYPES, jobId } from "./records.ts";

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
/** What the machine says that it prints from. */
export const started = event("job.started", 701, {
  job: jobId,
  machine: idSchema("mach"),
  content: digestSchema,
});
export const stepped = event("job.stepped", 702, {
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
  consumed: list(tuple({ lot: lotId, quantity: Quantity.schema }), 0, JOB_LOTS_MAX),
});
/** The digest is of all values; the verdict was computed from them. */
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

/** What the end of a job tells, of whatever machine: whoever calls `abortJobs` declares `ABORT_EVENTS`. */
const ENDING_EVENTS = [lotReleased, unitScrapped, removed, stripped, sealRetired] as const;
export const ABORT_EVENTS = [aborted, ...ENDING_EVENTS] as const;
export const END_EVENTS = [aborted, completed, ...ENDING_EVENTS] as const;
