import { branded, integer, type Schema } from "./codec/index.ts";
import type { Brand } from "./util/brand.ts";
import { OutOfRange } from "./util/errors.ts";

/**
 * A numeric type with a range. `Height.of(7)` asserts a trusted number, `Height.is` tests an untrusted one,
 * and `Height.schema` encodes it.
 */
export interface Unit<T> {
  readonly name: string;
  readonly min: T;
  readonly max: T;
  is(value: unknown): value is T;
  of(value: T extends bigint ? bigint : number): T;
  readonly schema: Schema<T>;
}

function integerUnit<Name extends string>(name: Name, min: number, max: number): Unit<Brand<number, Name>> {
  type T = Brand<number, Name>;
  const is = (value: unknown): value is T =>
    typeof value === "number" && Number.isSafeInteger(value) && value >= min && value <= max;
  const of = (value: number): T => {
    // Not `assert`: this is a hot path, so the message is built only on failure.
    if (!is(value)) throw new OutOfRange(`${name} must be an integer from ${min} to ${max}, got ${value}`);
    return value;
  };
  return { name, min: of(min), max: of(max), is, of, schema: branded(integer(min, max), is) };
}

/** Block height. Genesis has height 0. */
export type Height = Brand<number, "Height">;
export const Height: Unit<Height> = integerUnit("Height", 0, Number.MAX_SAFE_INTEGER);

/** The consensus view, which determines the leader. It restarts at 0 in each epoch. */
export type View = Brand<number, "View">;
export const View: Unit<View> = integerUnit("View", 0, Number.MAX_SAFE_INTEGER);

/** A range of heights with one validator set. */
export type Epoch = Brand<number, "Epoch">;
export const Epoch: Unit<Epoch> = integerUnit("Epoch", 0, Number.MAX_SAFE_INTEGER);

/** The sequence number of a batch in its lane, starting at 1. */
export type Seq = Brand<number, "Seq">;
export const Seq: Unit<Seq> = integerUnit("Seq", 0, Number.MAX_SAFE_INTEGER);

/** Money in minor units of its currency. Never negative. */
export type Amount = Brand<number, "Amount">;
export const Amount: Unit<Amount> = integerUnit("Amount", 0, Number.MAX_SAFE_INTEGER);

/** A count in the base unit of an item, such as pieces, milligrams or millilitres. */
export type Quantity = Brand<number, "Quantity">;
export const Quantity: Unit<Quantity> = integerUnit("Quantity", 0, Number.MAX_SAFE_INTEGER);

const BASIS_POINTS_WHOLE = 10_000;

/** Hundredths of a percent, from 0 to 10,000. */
export type BasisPoints = Brand<number, "BasisPoints">;
export const BasisPoints: Unit<BasisPoints> = integerUnit("BasisPoints", 0, BASIS_POINTS_WHOLE);
