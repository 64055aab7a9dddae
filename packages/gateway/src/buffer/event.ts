/** The events that wait in the buffer until they are on the ledger. */
import {
  boolean,
  digestSchema,
  idSchema,
  idToText,
  integer,
  list,
  optional,
  text,
  tuple,
  type ValueOf,
  variant,
} from "@touchmark/core";
import { batchNumber, jobQuantity, METER_TOTAL_MAX, METERS } from "@touchmark/state";

/** The ledger's limits, in bytes of UTF-8. */
export const STEP_NAME_BYTES_MAX = 32;
export const CODE_BYTES_MAX = 64;
export const MESSAGE_BYTES_MAX = 256;
export const MEASURED_BYTES_MAX = 32;
export const MEASURED_IN_BYTES_MAX = 16;
/** Leaves room for an id, and for enough of an invalid one to recognise it. */
export const JOB_TEXT_BYTES_MAX = 64;
const LABEL_BYTES_MAX = 16;

export const measure = integer(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);
export const meterValues = list(
  tuple({ meter: text(1, LABEL_BYTES_MAX), value: integer(0, METER_TOTAL_MAX) }),
  0,
  METERS.length,
);

const jobFields = {
  /** The id that the machine reported. It is checked when the event is recorded. */
  job: optional(text(0, JOB_TEXT_BYTES_MAX)),
  content: optional(digestSchema),
  /** True for a finite input, whose activity may be older than its job. */
  isImported: boolean,
} as const;

export const eventBody = variant({
  jobStart: [1, jobFields],
  step: [
    2,
    {
      ...jobFields,
      name: optional(text(1, STEP_NAME_BYTES_MAX)),
      /** `completed`, `interrupted` or `partial`. */
      outcome: text(1, LABEL_BYTES_MAX),
      paramsDigest: digestSchema,
    },
  ],
  condition: [
    3,
    { code: text(1, CODE_BYTES_MAX), level: text(1, LABEL_BYTES_MAX), message: text(0, MESSAGE_BYTES_MAX) },
  ],
  reading: [4, { unit: idSchema("unit"), values: meterValues }],
  unitCondition: [
    5,
    {
      unit: idSchema("unit"),
      measured: text(1, MEASURED_BYTES_MAX),
      in: text(0, MEASURED_IN_BYTES_MAX),
      min: measure,
      max: measure,
    },
  ],
  batch: [6, { ...jobFields, number: batchNumber, pieces: jobQuantity }],
});
export type EventBody = ValueOf<typeof eventBody>;
export type BodyOf<Kind extends EventBody["kind"]> = Extract<EventBody, { readonly kind: Kind }>;

export function describeEvent(body: EventBody): string {
  switch (body.kind) {
    case "jobStart":
      return "job start";
    case "step":
      return `${body.outcome} step${body.name === undefined ? "" : ` ${body.name}`}`;
    case "batch":
      return `batch ${body.number} of ${body.pieces} pieces`;
    case "condition":
      return `condition ${body.code}: ${body.level}`;
    case "reading":
      return `reading ${body.values.map((it) => `${it.meter}=${it.value}`).join(" ")} of ${idToText("unit", body.unit)}`;
    case "unitCondition":
      return `${body.measured} from ${body.min} to ${body.max}${body.in} of ${idToText("unit", body.unit)}`;
  }
}

/** Shortens text to a number of bytes, at a character boundary. */
export function truncate(value: string, bytesMax: number): string {
  const wellFormed = Buffer.from(value).toString();
  return wellFormed.slice(0, new TextEncoder().encodeInto(wellFormed, new Uint8Array(bytesMax)).read);
}
