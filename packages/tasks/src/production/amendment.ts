/** Correcting the inputs that a job recorded. */
import { InputError, op } from "@touchmark/client";
import { formatMeasurement, quantityIn } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import {
  batchDetails,
  batches,
  batchInputs,
  failedSplits,
  jobInputs,
  jobs,
  type Lot,
  type LotQuantity,
  lots,
  publicLots,
} from "@touchmark/state";
import { field } from "../fields/field.ts";
import { correctionReasonField, wantedField } from "../fields/production.ts";
import { LOT_QUANTITY } from "../fields/structures.ts";
import { resolveAnyLot } from "../records/production-names.ts";
import type { SummaryLine, TaskClient } from "../runtime/client.ts";
import type { Values } from "../runtime/field.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { task } from "../runtime/task.ts";

function lotsField(label: string, flag: string) {
  const lot = field.record(lots, { find: (text, { client }) => resolveAnyLot(client, text) });
  return wantedField(label, "Each lot with its quantity, as in B200=1.5kg", lot)
    .structured(LOT_QUANTITY)
    .flag(flag);
}

const FIELDS = {
  batch: field
    .record(lots, {
      hint: "The batch whose inputs are wrong",
      find: (text, { client }) => resolveAnyLot(client, text),
    })
    .optional()
    .flag("batch"),
  job: field.record(jobs, { hint: "The job, if it made units or only scrap" }).optional(),
  reason: correctionReasonField,
  added: lotsField("Used, but not recorded", "add"),
  returned: lotsField("Recorded, but not used", "return"),
};
type Input = Values<typeof FIELDS>;

async function outputOf(
  client: TaskClient,
  input: Input,
): Promise<{ job: Id<"job">; batch: Id<"lot"> | undefined }> {
  const batch = input.batch && (await client.require(lots, input.batch)).batch;
  const job = input.job ?? (batch && (await getIfReadable(client, batchDetails, batch))?.job);
  if (job === undefined)
    throw new InputError("there is no job to amend", "Name a job, or a batch that you made.");
  return { job, batch };
}

type Output = Awaited<ReturnType<typeof outputOf>>;

async function returnableOf(client: TaskClient, { job, batch }: Output, lot: Id<"lot">): Promise<number> {
  const input = batch
    ? await client.get(batchInputs, { batch, lot })
    : await client.get(jobInputs, { job, lot });
  return input?.quantity ?? 0;
}

async function describeShortage(
  client: TaskClient,
  lot: Id<"lot">,
  { owner, left, unit }: Lot,
  quantity: number,
) {
  if (left >= quantity) return "";
  const failed = await getIfReadable(client, failedSplits, { owner, lot });
  return failed === undefined
    ? `, which has only ${formatMeasurement(left, unit)} left`
    : `, whose failed goods moved to ${idToText("lot", failed)}`;
}

async function planChanges(
  client: TaskClient,
  output: Output,
  wanted: Input["added"],
  label: "Consume" | "Return",
) {
  const portions: LotQuantity[] = [];
  const lines: SummaryLine[] = [];
  for (const { id, quantity: stated } of wanted ?? []) {
    const [material, own] = [await client.get(publicLots, id), await getIfReadable(client, lots, id)];
    const text = idToText("lot", id);
    if (material === undefined)
      throw new InputError(`${text} does not exist`, "Check the lot's id.", "NOT_FOUND");
    if (stated === undefined) throw new InputError(`${text} has no quantity`, "Add one, as in B200=1.5kg.");
    const quantity = quantityIn(stated, material.unit);
    const name = (own?.batch && (await client.get(batches, own.batch))?.number) || material.class;
    // The ledger's refusal has neither the lot nor its unit.
    const max = label === "Return" ? await returnableOf(client, output, id) : own?.registered;
    if (max !== undefined && quantity > max)
      throw new InputError(
        `you can ${label.toLowerCase()} at most ${formatMeasurement(max, material.unit)} of ${name}, not ${formatMeasurement(quantity, material.unit)}`,
        label === "Return"
          ? "Name what this output consumed and has not returned. Nothing returns that a machine signed."
          : "The lot never had more than that.",
        "QUANTITY_EXCEEDED",
      );
    const shortage = label === "Consume" && own ? await describeShortage(client, id, own, quantity) : "";
    portions.push({ lot: id, quantity });
    lines.push({
      label: `${label} ${name}`,
      value: `${formatMeasurement(quantity, material.unit)} of ${text}${shortage}`,
    });
  }
  return { portions, lines };
}

export const amendJob = task({
  name: "production.job.amend",
  operations: ["job.amend"],
  title: "Correct a job's inputs",
  summary: "Correct a wrong, forgotten or excessive input of a job",
  details:
    "The job must have ended. Staff need an approval, unless they exchange equal quantities of the same kind and add no warning.",
  examples: ['--batch LOT-2050 --add HEAT-6=20 --return HEAT-5=20 --reason "Wrong bin" --as mia'],
  input: FIELDS,
  corrects: ["batch.made", "job.produced"],
  async execute(client, input, run) {
    const receipt = await run.submit("amend", async () => {
      const output = await outputOf(client, input);
      const added = await planChanges(client, output, input.added, "Consume");
      const returned = await planChanges(client, output, input.returned, "Return");
      const lines = [...added.lines, ...returned.lines];
      if (lines.length === 0) throw new InputError("nothing would change", "Name a lot to add or to return.");
      await client.confirm({
        title: `Amend job ${idToText("job", output.job)}`,
        lines,
        notes: ["Recalls of all these lots will reach the job's products. You cannot undo that."],
      });
      return op("job.amend", {
        ...output,
        reason: input.reason,
        added: added.portions,
        returned: returned.portions,
      });
    });
    return { lots: receipt.eventsOf("lot.restored").map((it) => it.into) };
  },
  report: ({ result }) => ({
    message: `Amended the job.${result.lots.length > 0 ? " The returned inputs are in new lots." : ""}`,
    fields: { returnedLots: result.lots.map((it) => idToText("lot", it)) },
  }),
});
