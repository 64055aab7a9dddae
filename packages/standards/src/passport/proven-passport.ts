/** The input of every export: a passport whose records are all proven. */
import { InputError } from "@touchmark/client";
import { type Authenticity, type PassportSource, type Product, readPassport } from "@touchmark/client/light";
import { timeToText } from "@touchmark/client/text";
import { type Id, idToText, type Nanos } from "@touchmark/core";

export interface ProvenPassport {
  readonly product: Product;
  readonly authenticity: Authenticity;
  /** The ledger time that the records describe. */
  readonly time: Nanos;
  readonly chainId: string;
}

/** Throws if a record is not proven, or if the unit does not exist. */
export async function readProvenPassport(source: PassportSource, unit: Id<"unit">): Promise<ProvenPassport> {
  const { product, authenticity, failure } = await readPassport(source, { unit });
  if (failure !== undefined) throw failure;
  const { time } = authenticity;
  if (product === undefined || time === undefined) {
    throw new InputError(`the ledger has no unit ${idToText("unit", unit)}`, "Check the id.", "NOT_FOUND");
  }
  return { product, authenticity, time, chainId: source.chain.chainId };
}

/** The date in UTC, such as 2027-01-31. */
export function dateOf(time: Nanos): string {
  return timeToText(time).slice(0, "YYYY-MM-DD".length);
}
