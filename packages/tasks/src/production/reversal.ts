/** Reversing a batch or an import that was recorded wrongly. */
import { InputError, op } from "@touchmark/client";
import { formatMeasurement, measurementIn, quantityIn, shortId } from "@touchmark/client/text";
import { type Id, idToText, Quantity } from "@touchmark/core";
import {
  batchDetails,
  batches,
  batchInputs,
  batchReversals,
  countPositions,
  designVersions,
  jobs,
  type Lot,
  type LotQuantity,
  lots,
  publicLots,
  shareOfInput,
} from "@touchmark/state";
import { field } from "../fields/field.ts";
import { correctionReasonField, measurementField, wantedField } from "../fields/production.ts";
import { LOT_QUANTITY } from "../fields/structures.ts";
import { task } from "../reads/task.ts";
import type { SummaryLine, TaskClient } from "../runtime/client.ts";
import type { Values } from "../runtime/field.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { positionsOf, serialsField } from "./pieces.ts";
import { allocate, coveredInputs, recordedLotField, totalOf } from "./stock-changes.ts";

const FIELDS = {
  lot: field
    .record(lots, {
      hint: "The batch's number, or the id of one of its lots",
      async where({ owner, batch, transferred, status }, { client, isMe }) {
        if (!isMe(owner) || !batch || transferred || !["OPEN", "BLOCKED", "QUARANTINED"].includes(status))
          return false;
        return (
          isMe((await client.get(batches, batch))?.maker) &&
          !(await getIfReadable(client, batchDetails, batch))?.isMachineSigned
        );
      },
    })
    .positional(),
  reason: correctionReasonField,
  quantity: measurementField("Quantity", "Leave it out for all of the lot. 0 only returns inputs").optional(),
  serials: serialsField("The pieces to reverse. Leave it out for the lowest").optional(),
  returned: wantedField(
    "Inputs that return",
    "Each lot with its quantity, as in B200=1.5kg. Leave it out to return every input in proportion",
    recordedLotField(),
  )
    .structured(LOT_QUANTITY)
    .flag("return")
    .under("Material"),
  keepInputs: field.flag("Return no inputs", "They are written off").under("Material"),
};
type Input = Values<typeof FIELDS>;

interface Consumed extends LotQuantity {
  readonly name: string;
  readonly unit: string;
}

/** By the lot's id. The rest of a lot may have been sold, so its full record need not be readable. */
async function readInputs(client: TaskClient, batch: Id<"lot">): Promise<ReadonlyMap<string, Consumed>> {
  const job = (await client.get(batchDetails, batch))?.job;
  const inputs = new Map<string, Consumed>();
  for (const { lot } of job === undefined ? [] : (await client.require(jobs, job)).lots) {
    const input = await client.get(batchInputs, { batch, lot });
    const material = input && (await client.get(publicLots, lot));
    if (input === undefined || material === undefined) continue;
    const ownBatch = (await getIfReadable(client, lots, lot))?.batch;
    const name = (ownBatch && (await client.get(batches, ownBatch))?.number) || material.class;
    inputs.set(idToText("lot", lot), { lot, quantity: input.quantity, unit: material.unit, name });
  }
  return inputs;
}

async function statedReturns(
  client: TaskClient,
  { returned, keepInputs }: Input,
  inputs: ReadonlyMap<string, Consumed>,
) {
  if (returned === undefined) return keepInputs ? new Map<string, Quantity>() : undefined;
  if (keepInputs)
    throw new InputError("inputs cannot both return and stay consumed", "Choose one of the two.");
  const stated = new Map<string, Quantity>();
  for (const wanted of returned) {
    const covered = await coveredInputs(client, wanted, inputs.values());
    const [input] = covered;
    if (input === undefined)
      throw new InputError(
        `the batch has nothing of ${idToText("lot", wanted.id)} to return`,
        "Name a lot that it consumed.",
      );
    const total = wanted.quantity ? quantityIn(wanted.quantity, input.unit) : totalOf(covered);
    for (const { lot, quantity } of allocate(covered, total)) {
      const text = idToText("lot", lot);
      if (stated.has(text)) throw new InputError(`${input.name} is named twice`, "Give its total quantity.");
      stated.set(text, quantity);
    }
  }
  return stated;
}

async function planReturns(client: TaskClient, input: Input, batch: Id<"lot">, reversed: Quantity) {
  const inputs = await readInputs(client, batch);
  const stated = await statedReturns(client, input, inputs);
  const remaining =
    (await client.get(batchReversals, batch))?.remaining ?? (await client.require(lots, batch)).registered;
  const returned: LotQuantity[] = [];
  const lines: SummaryLine[] = [];
  for (const [id, { lot, quantity: consumed, unit, name }] of inputs) {
    const quantity = stated ? stated.get(id) : shareOfInput(consumed, reversed, remaining);
    if (quantity) returned.push({ lot, quantity });
    const value = `${formatMeasurement(quantity ?? 0, unit)} of ${formatMeasurement(consumed, unit)}, from ${shortId("lot", lot)}`;
    lines.push({ label: `${name} returns`, value });
  }
  return { returned, lines };
}

function reversedQuantity({ quantity }: Input, lot: Lot, positions: Lot["positions"]): Quantity {
  if (quantity === undefined) return positions ? Quantity.of(countPositions(positions)) : lot.left;
  return measurementIn(quantity, lot.unit) === 0 ? Quantity.of(0) : quantityIn(quantity, lot.unit);
}

export const reverseBatch = task({
  name: "production.batch.reverse",
  operations: ["batch.reverse"],
  title: "Reverse a batch",
  summary: "Reverse a wrong batch or import, and return its inputs to stock",
  details:
    "The goods must be unused, and never have had another owner. Staff need an approval if the reversal writes anything off.",
  examples: ['LOT-2040 --reason "Recorded twice" --as mia'],
  input: FIELDS,
  corrects: ["batch.made"],
  async execute(client, input, run) {
    const { lot, reason, serials } = input;
    const receipt = await run.submit("reverse", async () => {
      const record = await client.require(lots, lot);
      const { batch, unit } = record;
      if (batch === undefined || (await getIfReadable(client, lots, batch)) === undefined)
        throw new InputError("you did not make or import this lot", "Write it off instead.", "NOT_YOURS");
      if (record.reversed === record.registered && input.quantity === undefined)
        throw new InputError(
          "this lot has already been reversed",
          "Its history shows who reversed it, and why.",
          "WRONG_STATUS",
        );
      const positions = serials && (await positionsOf(client, lot, serials));
      const quantity = reversedQuantity(input, record, positions);
      const { returned, lines } = await planReturns(client, input, batch, quantity);
      const product = record.version && (await client.get(designVersions, record.version));
      await client.confirm({
        title: `Reverse batch ${(await client.get(batches, batch))?.number || "without a number"}`,
        lines: [{ label: "Leaves your stock", value: formatMeasurement(quantity, unit) }, ...lines],
        notes: [
          "Labels of reversed pieces become invalid.",
          ...(product?.part ? [] : ["Royalties and licence quota do not return."]),
          ...(record.programme ? ["The programme's capacity does not return."] : []),
        ],
      });
      return op("batch.reverse", { lot, reason, returned, quantity, positions });
    });
    return {
      reversed: formatMeasurement(
        receipt.event("batch.reversed").quantity,
        (await client.require(lots, lot)).unit,
      ),
      lots: receipt.eventsOf("lot.restored").map((it) => it.into),
    };
  },
  report: ({ result }) =>
    `Reversed ${result.reversed}.${result.lots.length > 0 ? " The returned inputs are in new lots." : ""}`,
  output: (out) => ({
    lot: out.id("Reversed lot", "lot", (it) => it.input.lot),
    returnedLots: out.ids("Returned lots", "lot", (it) => it.result.lots),
  }),
});
