/** The lots that a batch or a job's units consume. */
import { InputError } from "@touchmark/client";
import type { NamedMeasurement } from "@touchmark/client/text";
import { equalBytes, type Id } from "@touchmark/core";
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
import { lotsToConsume, lotsToReserve, readLotLines } from "./job-lots.ts";
import { batchStockField, isOpenLot, takeWanted } from "./stock-changes.ts";

export const INPUT_FIELDS = {
  lots: wantedField(
    "Lots used",
    "A batch or lot that went in, as in B200 or B200=1.5kg. Without quantities, the bill decides the rest. With quantities, name every lot",
    batchStockField(isOpenLot),
  )
    .structured(LOT_QUANTITY)
    .under("Material"),
  deviation: field
    .text("Deviation", "Why the lots used differ from the part's bill. The goods can never be certified", {
      bytesMax: CORRECTION_REASON_BYTES_MAX,
    })
    .optional()
    .under("Material"),
};

/** `used` has the totals of a design's materials, which only a job's units can state. */
type Stated = Values<typeof INPUT_FIELDS> & { readonly used?: readonly NamedMeasurement[] | undefined };

export function reservationsOf(job: Job): LotQuantities {
  return job.lots.filter((it) => it.reserved > 0).map((it) => ({ lot: it.lot, quantity: it.reserved }));
}

/** The inputs of `output` base units, including scrap. A job draws on its reservations, and first on the named lots. */
export async function chooseInputs(
  client: TaskClient,
  { lots = [], deviation, used = [] }: Stated,
  version: Id<"vers">,
  output: number,
  job?: Job,
): Promise<LotQuantities> {
  const named: LotQuantity[] = [];
  for (const it of lots) named.push(...(await takeWanted(client, it, job)));
  const isExact = lots.length > 0 && lots.every((it) => it.quantity !== undefined);
  if (isExact && used.length > 0) {
    throw new InputError(
      "the material is given twice",
      "Give quantities of lots, or totals.",
      "MATERIAL_MISMATCH",
    );
  }
  if (isExact) return named;
  const others = job
    ? reservationsOf(job).filter((it) => !named.some(({ lot }) => equalBytes(lot, it.lot)))
    : [];
  const hasBill = (await readLotLines(client, version)).length > 0;
  const lacksTotals = !hasBill && used.length === 0 && output > 0 && named.length + others.length > 0;
  if (deviation !== undefined || lacksTotals || lots.some((it) => it.quantity !== undefined)) {
    throw new InputError(
      hasBill ? "some quantities are missing" : "no bill says how much of each lot was used",
      "Name every lot that was used, with its quantity.",
      "MATERIAL_MISMATCH",
    );
  }
  const ids = named.map((it) => it.lot);
  const available = job ? [...named, ...others] : await lotsToReserve(client, version, output, ids);
  return await lotsToConsume(client, version, output, available, used);
}
