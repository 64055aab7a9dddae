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
import { choice } from "../../records/choice.ts";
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

export const lotQuantities = list(tuple({ lot: lotId, quantity: Quantity.schema }), 0, JOB_LOTS_MAX);
export type LotQuantities = ValueOf<typeof lotQuantities>;

const job = tuple({
  maker: acct,
  type: choice(JOB_TYPES),
  order: optional(idSchema("ordr")),
  version: versionId,
  /** Per-unit royalties and kit fee, pinned when the job is opened or copied from its order. */
  priceSeq: count,
  currency: currencyCode,
  table: payoutTable,
  kit: optional(idSchema("kit")),
  fee: Amount.schema,
  licence: optional(idSchema("licn")),
  machine: idSchema("mach"),
  /** The quantity still reserved in each lot. */
  lots: list(tuple({ lot: lotId, reserved: Quantity.schema }), 0, JOB_LOTS_MAX),
  qty: integer(1, JOB_UNITS_MAX),
  made: integer(0, JOB_UNITS_MAX),
  scrapped: count,
  /** Stock jobs only: the royalties and kit fees of the units not yet made. */
  royaltyHold: optional(idSchema("hold")),
  settingsDigest: digestSchema,
  /** J-2: the running hash and count of the job's events. */
  head: digestSchema,
  seq: count,
  /** The version's required steps that have been recorded. */
  stepsDone: list(text(1, 32), 0, REQUIRED_STEPS_MAX),
  /** Test jobs only: the units made, which are scrapped when the job ends. */
  tested: list(idSchema("unit"), 0, JOB_UNITS_MAX),
  /** Inspection counts. Publishing a kit depends on them. */
  passed: count,
  failed: count,
  dueBy: Nanos.schema,
  status: choice(["OPEN", "RUNNING", "COMPLETED", "ABORTED"]),
});
export type Job = ValueOf<typeof job>;
export const jobs = keyspace("jobs", jobId, job);
