/** Jobs: what a maker makes of which lots, on which machine, under which licence. */
import {
  Amount,
  digestSchema,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  Quantity,
  text,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { choice } from "../../engine/choice.ts";
import { keyspace } from "../../store/keyspace.ts";
import { payoutTable, REQUIRED_STEPS_MAX, versionId } from "../designs/records.ts";
import { acct } from "../identity/records.ts";
import { lotId } from "../materials/records.ts";
import { currencyCode } from "../payments/currency-code.ts";

export const jobId = idSchema("job");
export const JOB_LOTS_MAX = 16;
export const JOB_UNITS_MAX = 256;
export const JOB_TYPES = ["order", "stock", "test"] as const;
const count = integer(0, Number.MAX_SAFE_INTEGER);

const job = tuple({
  maker: acct,
  type: choice(JOB_TYPES),
  order: optional(idSchema("ordr")),
  version: versionId,
  /** What a unit owes when it is made, pinned when the job was opened; an order's stand in its terms. */
  priceSeq: count,
  currency: currencyCode,
  table: payoutTable,
  kit: optional(idSchema("kit")),
  fee: Amount.schema,
  licence: optional(idSchema("licn")),
  machine: idSchema("mach"),
  /** What is still reserved of each. */
  lots: list(tuple({ lot: lotId, reserved: Quantity.schema }), 0, JOB_LOTS_MAX),
  qty: integer(1, JOB_UNITS_MAX),
  made: integer(0, JOB_UNITS_MAX),
  scrapped: count,
  /** Stock jobs pay when they make: qty · (price + fee). */
  royaltyHold: optional(idSchema("hold")),
  settingsDigest: digestSchema,
  /** J-2: its own thread: each of its events extends it. */
  head: digestSchema,
  seq: count,
  /** Which of the version's required steps are done. */
  stepsDone: list(text(1, 32), 0, REQUIRED_STEPS_MAX),
  /** Of a test job: what it made, which ends with it. */
  tested: list(idSchema("unit"), 0, JOB_UNITS_MAX),
  /** Inspections with this verdict (test jobs: what a kit needs). */
  passed: count,
  failed: count,
  dueBy: Nanos.schema,
  status: choice(["OPEN", "RUNNING", "COMPLETED", "ABORTED"]),
});
export type Job = ValueOf<typeof job>;
export const jobs = keyspace("jobs", jobId, job);
