/** L-15: a receipt records the outcome of a transaction or timer. */
import {
  assert,
  binary,
  boolean,
  type Digest,
  digestSchema,
  encodeEach,
  integer,
  list,
  must,
  Nanos,
  optional,
  type Schema,
  text,
  tuple,
  txidSchema,
  type ValueOf,
  variant,
  where,
} from "@touchmark/core";
import { type Catalog, perCatalog, type RefusalCode } from "../records/catalog.ts";
import { isCustomNumber, numberedCode, numberInCode } from "../records/custom.ts";
import { encodePooled } from "../store/pooled-encoding.ts";
import type { Named } from "./named.ts";
import type { Refusal, RefusalDetails } from "./refusal.ts";
import type { Ledger, Registry } from "./registry.ts";
import { OPS_MAX } from "./transaction.ts";

const codeNames = perCatalog(({ refusals }) => new Map(refusals.map(({ number, code }) => [number, code])));
const codeNumbers = perCatalog(
  ({ refusals }) => new Map<unknown, number>(refusals.map(({ code, number }) => [code, number])),
);

const CODE_MAX = 65_535;

/** N-475: the name under which every client can encode the code, with or without its module. */
export function portableCode(catalog: Catalog, code: RefusalCode): RefusalCode {
  const number = codeNumbers(catalog).get(code) ?? 0;
  return isCustomNumber(number) ? numberedCode(number) : code;
}

const allCodeNames = perCatalog((catalog) => [
  ...new Set(catalog.refusals.flatMap(({ code }) => [code, portableCode(catalog, code)])),
]);

/** Encodes a refusal code as its number. The schema follows changes of the custom modules. */
export function codeSchemaOf(catalog: Catalog): Schema<RefusalCode> {
  const codeNumber = where(integer(1, CODE_MAX), (it) => codeNames(catalog).has(it) || isCustomNumber(it));
  return {
    maxBytes: codeNumber.maxBytes,
    shape: {
      kind: "choice",
      get names() {
        return allCodeNames(catalog);
      },
    },
    read(reader) {
      const number = codeNumber.read(reader);
      return codeNames(catalog).get(number) ?? numberedCode(number);
    },
    write: (writer, value) =>
      codeNumber.write(writer, codeNumbers(catalog).get(value) ?? numberInCode(value) ?? 0),
  };
}

const DATA_TEXT_MAX = 256;
const DATA_BYTES_MAX = 64;
const DATA_MAX = 8;

const dataValue = variant({
  text: [1, { value: text(0, DATA_TEXT_MAX) }],
  number: [2, { value: integer(-Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER) }],
  nanos: [3, { value: Nanos.schema }],
  boolean: [4, { value: boolean }],
  bytes: [5, { value: binary(0, DATA_BYTES_MAX) }],
});
type DataValue = ValueOf<typeof dataValue>;

export interface RefusalRecord {
  readonly code: RefusalCode;
  /** The refused operation. Undefined if the transaction was refused before any operation ran. */
  readonly opIndex: number | undefined;
  readonly data: readonly { readonly name: string; readonly value: DataValue }[];
}

export const refusalSchemaOf = perCatalog(
  (catalog): Schema<RefusalRecord> =>
    tuple({
      code: codeSchemaOf(catalog),
      opIndex: optional(integer(0, OPS_MAX - 1)),
      data: list(tuple({ name: text(1, 32), value: dataValue }), 0, DATA_MAX),
    }),
);

/** Strings in refusal details are truncated to this many characters. A character takes at most four bytes. */
const DATA_CHARACTERS_MAX = DATA_TEXT_MAX / 4;

function dataValueOf(value: RefusalDetails[string]): DataValue {
  switch (typeof value) {
    case "number":
      return Number.isSafeInteger(value) ? { kind: "number", value } : { kind: "text", value: String(value) };
    case "bigint":
      return Nanos.is(value) ? { kind: "nanos", value } : { kind: "text", value: String(value) };
    case "boolean":
      return { kind: "boolean", value };
    case "string":
      // Truncates by code point, so that no surrogate pair is split.
      return { kind: "text", value: [...value].slice(0, DATA_CHARACTERS_MAX).join("") };
    default:
      return { kind: "bytes", value: value.slice(0, DATA_BYTES_MAX) };
  }
}

export function toRefusalRecord({ code, data }: Refusal, opIndex: number | undefined): RefusalRecord {
  const details = Object.entries(data).slice(0, DATA_MAX);
  return { code, opIndex, data: details.map(([name, value]) => ({ name, value: dataValueOf(value) })) };
}

/** L-15: the maximum number of events per transaction or timer. */
export const EVENTS_MAX = 16_000;
/** Keeps the largest possible receipt within the codec's size limit (W-1). */
const EVENT_BYTES_MAX = 4_096;

export type Receipt =
  | {
      readonly kind: "transaction";
      readonly txid: ValueOf<typeof txidSchema>;
      readonly time: Nanos;
      readonly refusal: RefusalRecord | undefined;
      /** Empty if the transaction was refused. */
      readonly events: readonly Named[];
    }
  | {
      readonly kind: "timer";
      readonly id: Digest;
      readonly due: Nanos;
      readonly timer: Named;
      readonly refusal: RefusalRecord | undefined;
      readonly events: readonly Named[];
    };

export function receiptSchema({ catalog, registry }: Ledger): Schema<Receipt> {
  assert(
    registry.eventSchema.maxBytes <= EVENT_BYTES_MAX,
    `an event must fit in ${EVENT_BYTES_MAX} bytes: replace long fields with digests`,
  );
  const outcome = {
    refusal: optional(refusalSchemaOf(catalog)),
    events: list(registry.eventSchema, 0, EVENTS_MAX),
  };
  return variant({
    transaction: [1, { txid: txidSchema, time: Nanos.schema, ...outcome }],
    timer: [2, { id: digestSchema, due: Nanos.schema, timer: registry.timerSchema, ...outcome }],
  });
}

/** Whether a transaction succeeded. */
export interface ReceiptStatus {
  readonly refusal: RefusalRecord | undefined;
}

/** A receipt without its events. */
export type ReceiptHeader<Kind = Receipt> = Kind extends Receipt ? Omit<Kind, "events"> : never;

/** N-390: receipts and events are stored apart, and refer to each other by their indexes in the block. */
export function storedSchemas(ledger: Ledger) {
  const index = integer(0, Number.MAX_SAFE_INTEGER);
  return {
    receipt: tuple({
      receipt: receiptSchema(ledger),
      firstEvent: index,
      eventCount: integer(0, EVENTS_MAX),
    }),
    event: tuple({ receipt: index, event: ledger.registry.eventSchema }),
  };
}
export type StoredSchemas = ReturnType<typeof storedSchemas>;

/** The storage charge, the digests and the stored event all use one encoding. */
export interface EncodedEvent {
  /** A view of a shared buffer. Copy it to keep it. */
  readonly bytes: Uint8Array;
  /** L-31: the salted digest, if a handler has already computed it. */
  readonly digest: Digest | undefined;
}

/** The events of one receipt. */
export type EncodedEvents = readonly EncodedEvent[];

export function encodeEvent({ eventSchema }: Registry, event: Named): EncodedEvent {
  return { bytes: encodePooled(eventSchema, event), digest: undefined };
}

export function encodeEvents(registry: Registry, events: readonly Named[]): EncodedEvents {
  return events.map((it) => encodeEvent(registry, it));
}

const NO_EVENTS: readonly Named[] = [];
const STORED_EVENT_FIELDS = 2;

function withoutEvents(receipt: Receipt): Receipt {
  if (receipt.kind === "timer") return { ...receipt, events: NO_EVENTS };
  // A spread takes several times as long, and most receipts are of transactions.
  const { kind, txid, time, refusal } = receipt;
  return { kind, txid, time, refusal, events: NO_EVENTS };
}

/** `events` has one item for each receipt. Each list in the result has views of one shared buffer. */
export function encodeReceipts(
  schemas: StoredSchemas,
  receipts: readonly Receipt[],
  events: readonly EncodedEvents[],
) {
  const allEvents: { readonly receipt: number; readonly bytes: Uint8Array }[] = [];
  const headers = receipts.map((receipt, index) => {
    const firstEvent = allEvents.length;
    const own = must(events[index], "the events of a receipt");
    for (const { bytes } of own) allEvents.push({ receipt: index, bytes });
    return { receipt: withoutEvents(receipt), firstEvent, eventCount: receipt.events.length };
  });

  return {
    encodedReceipts: encodeEach(headers, (writer, it) => schemas.receipt.write(writer, it)),
    // The format of `schemas.event`, for an event that is already encoded.
    encodedEvents: encodeEach(allEvents, (writer, { receipt, bytes }) => {
      writer.listLength(STORED_EVENT_FIELDS);
      writer.integer(receipt);
      writer.append(bytes);
    }),
  };
}
