import { binary, type Digest, encode, Nanos, SIGNATURE_BYTES, type TupleOf, tuple } from "@touchmark/core";
import { type ChainHasher, chainDigest } from "@touchmark/engine";
import { meterValues } from "../../../records/meters.ts";
import { unitId } from "../../../records/units.ts";

const readingFields = {
  unit: unitId,
  /** The device time. */
  at: Nanos.schema,
  /** The values that the device shows. */
  values: meterValues,
} as const;
export const signedReadingFields = { ...readingFields, signature: binary(SIGNATURE_BYTES) } as const;
const readingSchema = tuple(readingFields);

/** MT-3: the message that a device signs. It is valid for one unit on one chain. */
export function meterReadingDigest(chain: ChainHasher, reading: TupleOf<typeof readingFields>): Digest {
  const { unit, at, values } = reading;
  return chainDigest(chain, "meter-reading", encode(readingSchema, { unit, at, values }));
}
