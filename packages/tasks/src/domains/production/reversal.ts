/** Reversing a batch or an import that was recorded wrongly. */
import { InputError, op } from "@touchmark/client";
import { formatQuantity, measurementIn, quantityIn } from "@touchmark/client/text";
import { equalBytes, type Id, idToText, Quantity } from "@touchmark/core";
import {
  batchDetails,
  batches,
  batchInputs,
  batchReversals,
  designVersions,
  jobs,
  type Lot,
  type LotQuantities,
  type LotQuantity,
  lots,
  publicLots,
  shareOfInput,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { correctionReasonField, measurementField, wantedField } from "../../fields/production.ts";
import { LOT_QUANTITY } from "../../fields/structures.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Values } from "../../runtime/field.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import type { SummaryLine } from "../../runtime/summary.ts";
import { serialsField } from "./pieces.ts";
import {
  allocate,
  coveredInputs,
  coveredLots,
  goodsLabel,
  lotOrBatchField,
  namedLot,
  recordedLotField,
  takeShare,
  totalOf,
  withinOneStep,
} from "./stock-changes.ts";

function isUnsold({ batch, transferred, status }: Lot): boolean {
  return batch !== undefined && !transferred && ["OPEN", "BLOCKED", "QUARANTINED"].includes(status);
}

async function isReversible(lot: Lot, _: Id<"lot">, client: TaskClient): Promise<boolean> {
  const { batch, owner } = lot;
  if (batch === undefined || !isUnsold(lot)) return false;
  const maker = (await client.get(batches, batch))?.maker;
  const isMaker = maker !== undefined && equalBytes(maker, owner);
  return isMaker && !(await getIfReadable(client, batchDetails, batch))?.isMachineSigned;
}

/** A reversal undoes one receipt and reopens its order, so the user must say which delivery was wrong. */
async function deliveriesOf(client: TaskClient, ids: readonly Id<"lot">[]): Promise<readonly string[]> {
  const records = await Promise.all(ids.map((it) => getIfReadable(client, lots, it)));
  return ids.map((id, at) => idToText("lot", records[at]?.batch ?? id));
}

const FIELDS = {
  lot: lotOrBatchField(isReversible, { batchesOf: deliveriesOf }).positional(),
  reason: correctionReasonField,
  quantity: measurementField(
    "Quantity to remove",
    "If you recorded 50 instead of 45, enter 5. Leave it out for all that is in stock. 0 only returns inputs",
  ).optional(),
  serials: serialsField("The pieces to reverse. Leave it out for the lowest").optional(),
  keepInputs: field.flag(
    "The material was used anyway",
    "Choose this if you only miscounted the output. Otherwise the material counts as not used, and returns to stock",
  ),
  returned: wantedField(
    "Inputs that return",
    "Each lot with its quantity, as in B200=1.5kg. Leave it out to return every input in proportion",
    recordedLotField(),
  )
    .structured(LOT_QUANTITY)
    .flag("return")
    .under("Material"),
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
    const own = await getIfReadable(client, lots, lot);
    const name = own ? await goodsLabel(client, lot, own) : material.class;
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
  if (keepInputs) {
    throw new InputError("the material cannot both be used and return to stock", "Choose one of the two.");
  }
  const stated = new Map<string, Quantity>();
  for (const wanted of returned) {
    const covered = await coveredInputs(client, wanted, inputs.values());
    const [input] = covered;
    if (input === undefined) {
      throw new InputError(
        `the batch has nothing of ${idToText("lot", wanted.id)} to return`,
        "Name a lot that it consumed.",
      );
    }
    const total = wanted.quantity ? quantityIn(wanted.quantity, input.unit) : totalOf(covered);
    for (const { lot, quantity } of allocate(covered, total)) {
      const text = idToText("lot", lot);
      if (stated.has(text)) throw new InputError(`${input.name} is named twice`, "Give its total quantity.");
      stated.set(text, quantity);
    }
  }
  return stated;
}

/** CO-4: what one input returns with each portion. Each reversal reduces the remaining input and output. */
function sharesOf(consumed: number, portions: LotQuantities, output: number): readonly Quantity[] {
  let input = consumed;
  let remaining = output;
  return portions.map(({ quantity }) => {
    const share = shareOfInput(Quantity.of(input), quantity, Quantity.of(Math.max(0, remaining)));
    [input, remaining] = [input - share, remaining - quantity];
    return share;
  });
}

/** `returned` has one list for each portion. Stated quantities return with the last. */
async function planReturns(client: TaskClient, input: Input, batch: Id<"lot">, portions: LotQuantities) {
  const inputs = await readInputs(client, batch);
  const stated = await statedReturns(client, input, inputs);
  const remaining =
    (await client.get(batchReversals, batch))?.remaining ?? (await client.require(lots, batch)).registered;
  const returned = portions.map((): LotQuantity[] => []);
  const lines: SummaryLine[] = [];
  for (const [id, { lot, quantity: consumed, unit, name }] of inputs) {
    const shares = stated
      ? portions.map((it) => (it === portions.at(-1) && stated.get(id)) || Quantity.of(0))
      : sharesOf(consumed, portions, remaining);
    for (const [at, share] of shares.entries()) if (share > 0) returned[at]?.push({ lot, quantity: share });
    const quantity = shares.reduce((sum: number, it) => sum + it, 0);
    const unused = formatQuantity(quantity, unit);
    const recorded = formatQuantity(consumed, unit);
    const value =
      quantity > 0
        ? `${unused} of ${recorded} was not used, and returns to stock`
        : `All ${recorded} was used anyway`;
    lines.push({ label: name, value });
  }
  return { returned, lines, remaining };
}

/** A batch number covers all lots of its delivery or production run, oldest first. */
async function reversedPortions(client: TaskClient, input: Input, named: Lot): Promise<LotQuantities> {
  const { quantity, serials } = input;
  const isEmpty = quantity ? measurementIn(quantity, named.unit) === 0 : named.left === 0 && !serials;
  if (isEmpty) return [{ lot: namedLot(input.lot), quantity: Quantity.of(0) }];
  const stock = await coveredLots(
    client,
    input.lot,
    (it) => isUnsold(it) && it.batch?.join() === named.batch?.join(),
  );
  if (quantity || serials) return await takeShare(client, stock, input);
  return stock.map(({ id, record }) => ({ lot: id, quantity: record.left }));
}

export const reverseBatch = task({
  name: "production.batch.reverse",
  operations: ["batch.reverse"],
  title: "Reduce or reverse a batch",
  summary: "Lower the quantity that you made or received, or undo it all",
  details:
    "The goods must be unused, and never have had another owner. Staff need an approval if the reversal writes anything off.",
  examples: ['LOT-2040 --reason "Recorded twice" --as mia'],
  input: FIELDS,
  corrects: ["batch.made"],
  async execute(client, input, run) {
    const lot = namedLot(input.lot);
    const { reason } = input;
    const receipt = await run.submitOnly(async () => {
      const record = await client.require(lots, lot);
      const { batch, unit } = record;
      if (batch === undefined || (await getIfReadable(client, lots, batch)) === undefined) {
        throw new InputError("you did not make or import this lot", "Write it off instead.", "NOT_YOURS");
      }
      if (record.reversed === record.registered && input.quantity === undefined) {
        throw new InputError(
          "this lot has already been reversed",
          "Its history shows who reversed it, and why.",
          "WRONG_STATUS",
        );
      }

      const portions = withinOneStep(await reversedPortions(client, input, record));
      const quantity = totalOf(portions);
      const { returned, lines, remaining } = await planReturns(client, input, batch, portions);

      const product = record.version && (await client.get(designVersions, record.version));
      const corrected = formatQuantity(Math.max(0, remaining - quantity), unit);
      await client.confirm({
        title: `Reverse ${formatQuantity(quantity, unit)} of ${await goodsLabel(client, lot, record)}`,
        lines: [
          {
            label: "Corrected quantity",
            value: `${corrected} instead of ${formatQuantity(remaining, unit)}`,
          },
          ...lines,
        ],
        notes: [
          "Labels of reversed pieces become invalid.",
          ...(product?.part ? [] : ["Royalties and licence quota do not return."]),
          ...(record.programme ? ["The programme's capacity does not return."] : []),
        ],
      });

      return portions.map((it, at) => op("batch.reverse", { ...it, reason, returned: returned[at] ?? [] }));
    });
    return {
      reversed: formatQuantity(
        totalOf(receipt.eventsOf("batch.reversed")),
        (await client.require(lots, lot)).unit,
      ),
      lots: receipt.eventsOf("lot.restored").map((it) => it.into),
    };
  },
  report: ({ result }) =>
    `Reversed ${result.reversed}.${result.lots.length > 0 ? " The inputs are in stock again." : ""}`,
  output: (out) => ({
    lot: out.id("Reversed lot", "lot", (it) => namedLot(it.input.lot)),
    returnedLots: out.ids("Returned lots", "lot", (it) => it.result.lots),
  }),
});
