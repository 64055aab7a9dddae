/** Consumption that the maker states lot by lot, which can deviate from the bill (DV-1). */
import { InputError } from "@touchmark/client";
import {
  CORRECTION_REASON_BYTES_MAX,
  type Job,
  type LotQuantities,
  type LotQuantity,
} from "@touchmark/state";
import { field } from "../fields/field.ts";
import { wantedField } from "../fields/production.ts";
import { LOT_QUANTITY } from "../fields/structures.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Values } from "../runtime/field.ts";
import { batchStockField, isOpenLot, takeWanted } from "./stock-changes.ts";

export const EXACT_FIELDS = {
  consumed: wantedField(
    "Exact consumption",
    "Every lot that was used, with its quantity, as in B200=1.5kg. A lot alone means all of it, or all that the job reserved",
    batchStockField(isOpenLot),
  )
    .structured(LOT_QUANTITY)
    .flag("consumed")
    .under("Material"),
  deviation: field
    .text(
      "Deviation",
      "Why the exact consumption differs from the part's bill. The goods can never be certified",
      {
        bytesMax: CORRECTION_REASON_BYTES_MAX,
      },
    )
    .optional()
    .under("Material"),
};

type Stated = Values<typeof EXACT_FIELDS> & {
  readonly lots?: readonly unknown[] | undefined;
  readonly used?: readonly unknown[] | undefined;
};

/** Undefined if the bill should decide. */
export async function exactConsumption(
  client: TaskClient,
  input: Stated,
  job?: Job,
): Promise<LotQuantities | undefined> {
  if (input.consumed === undefined) {
    if (input.deviation === undefined) return undefined;
    throw new InputError(
      "a deviation needs the exact consumption",
      "Name every lot that was used, with its quantity.",
      "MATERIAL_MISMATCH",
    );
  }
  if (input.lots?.length || input.used?.length)
    throw new InputError(
      "the material is given twice",
      "Give the exact consumption, or lots and totals.",
      "MATERIAL_MISMATCH",
    );
  const stated: LotQuantity[] = [];
  for (const it of input.consumed) stated.push(...(await takeWanted(client, it, job)));
  return stated;
}
