/** Converts OPC UA data values to the gateway's values. */
import { Nanos } from "@touchmark/core";
import { DataType, type DataValue, LocalizedText, type Variant, VariantArrayType } from "node-opcua-client";
import type { Value } from "../../machine-data/input.ts";
import { now, timeFromMs } from "../../machine-data/time.ts";
import { type JobOrder, readJobOrders } from "./job-orders.ts";

export interface Sample {
  readonly time: Nanos;
  /** Undefined if the variable's data type is not supported. */
  readonly value: Value | readonly JobOrder[] | undefined;
}

/** Stands for a value whose status is Bad or Uncertain. */
const UNAVAILABLE = "UNAVAILABLE";
/** The two highest bits of a status code are zero if it is Good. */
const SEVERITY_SHIFT = 30;
const PICOSECONDS_PER_NANOSECOND = 1_000;
/** `DataValue` keeps the part of a timestamp below one millisecond in its picoseconds. */
const SUBMILLISECOND_NANOS_MAX = 999_999;

function timeOf({ sourceTimestamp, sourcePicoseconds, serverTimestamp }: DataValue): Nanos {
  const source = sourceTimestamp ? timeFromMs(sourceTimestamp.getTime()) : undefined;
  if (source === undefined) return timeFromMs(serverTimestamp?.getTime() ?? Number.NaN) ?? now();
  const nanos = Math.floor(sourcePicoseconds / PICOSECONDS_PER_NANOSECOND);
  return Nanos.of(source + BigInt(Math.min(nanos, SUBMILLISECOND_NANOS_MAX)));
}

/** The library represents a 64-bit integer as its high and low 32 bits. */
function integerOf(words: readonly unknown[], isSigned: boolean): Value {
  const bits = (BigInt(Number(words[0])) << 32n) | BigInt(Number(words[1]));
  const value = isSigned ? BigInt.asIntN(64, bits) : bits;
  return Number.isSafeInteger(Number(value)) ? Number(value) : `${value}`;
}

function convert(variant: Variant): Sample["value"] {
  const { dataType, arrayType } = variant;
  const value: unknown = variant.value;
  if (arrayType !== VariantArrayType.Scalar) {
    return dataType === DataType.ExtensionObject ? readJobOrders(value ?? []) : undefined;
  }
  if (value === null) return UNAVAILABLE;
  if (typeof value === "number") return Number.isFinite(value) ? value : UNAVAILABLE;
  if (typeof value === "string" || typeof value === "boolean") return value;
  if (value instanceof LocalizedText) return value.text ?? "";
  if (value instanceof Date) return value.toISOString();
  return Array.isArray(value) ? integerOf(value, dataType === DataType.Int64) : undefined;
}

export function isGood({ value }: { readonly value: number }): boolean {
  return value >>> SEVERITY_SHIFT === 0;
}

/** A sample has the source timestamp, or the server's timestamp if there is none. */
export function sampleOf(data: DataValue): Sample {
  return { time: timeOf(data), value: isGood(data.statusCode) ? convert(data.value) : UNAVAILABLE };
}
