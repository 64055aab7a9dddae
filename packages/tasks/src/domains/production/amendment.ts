/** Correcting the inputs of a batch or a job. */

import { InputError, op } from "@touchmark/client";
import { formatQuantity, quantityIn, shortId } from "@touchmark/client/text";
import { type Id, idToText, Quantity } from "@touchmark/core";
import {
  batchDetails,
  batches,
  batchInputs,
  deliveredLots,
  failedSplits,
  isImplicitJob,
  type Job,
  jobInputs,
  jobPeriods,
  jobs,
  type Lot,
  type LotQuantities,
  type LotQuantity,
  lots,
  publicLots,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { correctionReasonField, type Wanted, wantedField } from "../../fields/production.ts";
import { lotRow } from "../../fields/rows.ts";
import { LOT_QUANTITY } from "../../fields/structures.ts";
import { despiteWarningsField } from "../../fields/warnings.ts";
import { type Found, resolve } from "../../records/names.ts";
import { resolveOwnOrAnyLot } from "../../records/production-names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { ControlOption, Values, Viewer } from "../../runtime/field.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import type { Run } from "../../runtime/run.ts";
import type { SummaryLine } from "../../runtime/summary.ts";
import {
  allocate,
  coveredInputs,
  coveredLots,
  goodsLabel,
  isOpenLot,
  recordedLotField,
  totalOf,
} from "./stock-changes.ts";

function lotsField(label: string, flag: string) {
  return wantedField(label, "Each lot with its quantity, as in B200=1.5kg", recordedLotField())
    .structured(LOT_QUANTITY)
    .flag(flag);
}

const FIELDS = {
  reason: correctionReasonField,
  added: lotsField("Used, but not recorded", "add"),
  returned: lotsField("Recorded, but not used", "return").inForm((textOf) =>
    lotRow({
      kind: "record",
      entity: lots,
      fits: () => true,
      onlyOptions: (client) => inputOptions(client, textOf("batch"), textOf("job")),
    }),
  ),
  acknowledgeWarnings: despiteWarningsField,
};
type Input = Values<typeof FIELDS>;

interface Output {
  readonly job: Id<"job">;
  readonly batch: Id<"lot"> | undefined;
}

/** The lots that a name covers, in the order of their use, and the most that the ledger accepts for them. */
interface Sources {
  readonly available: LotQuantities;
  readonly max: number;
}

async function outputOfBatch(client: TaskClient, lot: Id<"lot">): Promise<Output> {
  const { batch } = await client.require(lots, lot);
  const job = batch && (await getIfReadable(client, batchDetails, batch))?.job;
  if (job !== undefined) return { job, batch };
  throw new InputError("you did not make this batch, so it has no inputs", "Name a batch that you made.");
}

/** What the output has consumed and not returned: of the lots that `wanted` covers, or else of all. */
async function returnableOf(
  client: TaskClient,
  { job, batch }: Output,
  wanted?: Wanted<"lot">,
): Promise<Sources> {
  const available: LotQuantity[] = [];
  const inputs = (await client.require(jobs, job)).lots;
  for (const { lot } of wanted ? await coveredInputs(client, wanted, inputs) : inputs) {
    const input = batch
      ? await client.get(batchInputs, { batch, lot })
      : await client.get(jobInputs, { job, lot });
    if (input) available.push({ lot, quantity: input.quantity });
  }
  return { available, max: totalOf(available) };
}

/** For a picker: the inputs of the batch or job that the form names, also those that are used up or in quarantine. */
async function inputOptions(
  client: TaskClient,
  batch: string,
  job: string,
): Promise<readonly ControlOption[]> {
  if (batch === "" && job === "") return [];
  const output = batch
    ? await outputOfBatch(client, (await resolveOwnOrAnyLot(client, batch)).id)
    : { job: (await resolve(client, jobs, job)).id, batch: undefined };
  const options: ControlOption[] = [];
  for (const { lot: id, quantity } of (await returnableOf(client, output)).available) {
    const lot = await getIfReadable(client, lots, id);
    if (lot === undefined || quantity === 0) continue;
    const label = `${await goodsLabel(client, id, lot)}: ${formatQuantity(quantity, lot.unit)} recorded`;
    options.push({ value: idToText("lot", id), label });
  }
  return options;
}

const ADDABLE: readonly Lot["status"][] = ["OPEN", "BLOCKED", "QUARANTINED", "EXHAUSTED"];

/** CO-9: only lots from before the output count. Open ones come first, because the others can spread a warning. */
async function addableOf(
  client: TaskClient,
  { job, batch }: Output,
  wanted: Wanted<"lot">,
  quantity: Quantity,
): Promise<Sources> {
  const madeAt = batch
    ? (await client.require(lots, batch)).registeredAt
    : (await getIfReadable(client, jobPeriods, job))?.to;
  const applies = (it: Lot) => ADDABLE.includes(it.status) && it.registeredAt < (madeAt ?? client.now());
  const held = await undeliveredLots(client, wanted, applies);

  // The ledger's refusal says why the named lot does not count.
  if (held.length === 0) return { available: [{ lot: wanted.id, quantity }], max: quantity };

  const freeOf = ({ record }: Found<"lot", Lot>) => Quantity.of(record.left - record.reserved);
  const inOrder = (rank: (it: Found<"lot", Lot>) => number) =>
    held.toSorted((a, b) => rank(a) - rank(b)).map((it) => ({ lot: it.id, quantity: freeOf(it) }));
  const available = inOrder((it) => Number(!isOpenLot(it.record)));

  // A shortage goes to the last lot, which must once have had that much.
  const usedOf = (it: Found<"lot", Lot>) => it.record.registered - freeOf(it);
  const max = totalOf(available) + Math.max(...held.map(usedOf));
  return { available: totalOf(available) < quantity ? inOrder(usedOf) : available, max };
}

/** The readable lots that a name covers, without those that were delivered outside the network. */
async function undeliveredLots(
  client: TaskClient,
  wanted: Wanted<"lot">,
  applies: (lot: Lot) => boolean,
): Promise<Found<"lot", Lot>[]> {
  const isReadable = (await getIfReadable(client, lots, wanted.id)) !== undefined;
  if (!isReadable) return [];

  const held: Found<"lot", Lot>[] = [];
  for (const lot of await coveredLots(client, wanted, applies)) {
    const delivery = await getIfReadable(client, deliveredLots, { company: lot.record.owner, lot: lot.id });
    if (!delivery) held.push(lot);
  }
  return held;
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
    ? `, which has only ${formatQuantity(left, unit)} left`
    : `, whose failed goods moved to ${shortId("lot", failed)}`;
}

async function planChanges(
  client: TaskClient,
  output: Output,
  wanted: Input["added"],
  label: "Consume" | "Return",
) {
  const portions: LotQuantity[] = [];
  const lines: SummaryLine[] = [];
  for (const named of wanted ?? []) {
    const { id, quantity: stated } = named;
    const material = await client.get(publicLots, id);
    const own = await getIfReadable(client, lots, id);
    const text = idToText("lot", id);
    if (material === undefined) {
      throw new InputError(`${text} does not exist`, "Check the lot's id.", "NOT_FOUND");
    }
    if (stated === undefined) throw new InputError(`${text} has no quantity`, "Add one, as in B200=1.5kg.");
    const quantity = quantityIn(stated, material.unit);
    const name = (own?.batch && (await client.get(batches, own.batch))?.number) || material.class;
    const { available, max } = await (label === "Return"
      ? returnableOf(client, output, named)
      : addableOf(client, output, named, quantity));
    // The ledger's refusal has neither the lot nor its unit.
    if (quantity > max) {
      throw new InputError(
        `you can ${label.toLowerCase()} at most ${formatQuantity(max, material.unit)} of ${name}, not ${formatQuantity(quantity, material.unit)}`,
        label === "Return"
          ? "Name what this output consumed and has not returned. Nothing returns that a machine signed."
          : "The lot never had more than that.",
        "QUANTITY_EXCEEDED",
      );
    }
    for (const portion of allocate(available, quantity)) {
      const lot = label === "Consume" ? await getIfReadable(client, lots, portion.lot) : undefined;
      const shortage = lot ? await describeShortage(client, portion.lot, lot, portion.quantity) : "";
      portions.push(portion);
      lines.push({
        label: `${label} ${name}`,
        value: `${formatQuantity(portion.quantity, material.unit)} of ${shortId("lot", portion.lot)}${shortage}`,
      });
    }
  }
  return { portions, lines };
}

async function amend(client: TaskClient, run: Run, input: Input, findOutput: () => Promise<Output>) {
  const receipt = await run.submit("amend", async () => {
    const output = await findOutput();
    const added = await planChanges(client, output, input.added, "Consume");
    const returned = await planChanges(client, output, input.returned, "Return");
    const lines = [...added.lines, ...returned.lines];
    if (lines.length === 0) throw new InputError("nothing would change", "Name a lot to add or to return.");

    const batch = output.batch && (await client.get(batches, output.batch));
    await client.confirm({
      title: `Correct the inputs of ${batch ? `batch ${batch.number}` : `job ${shortId("job", output.job)}`}`,
      lines,
      notes: ["Recalls of all these lots will reach the products. You cannot undo that."],
    });
    return op("job.amend", {
      ...output,
      reason: input.reason,
      added: added.portions,
      returned: returned.portions,
    });
  });
  return { lots: receipt.eventsOf("lot.restored").map((it) => it.into) };
}

const APPROVAL = "Staff need an approval, unless the company has allowed them downgrades.";

function amendmentReport({ result }: { readonly result: Awaited<ReturnType<typeof amend>> }) {
  return {
    message: `Corrected the inputs.${result.lots.length > 0 ? " The returned inputs are in new lots." : ""}`,
  };
}

function isAmendable({ maker, status, made, scrapped }: Job, { isMe }: Viewer): boolean {
  return isMe(maker) && (status === "COMPLETED" || status === "ABORTED") && made + scrapped > 0;
}

async function isAmendableBatch({ batch }: Lot, viewer: Viewer): Promise<boolean> {
  const { client } = viewer;
  if (batch === undefined || (await client.get(batches, batch))?.origin === "imported") return false;
  const id = (await getIfReadable(client, batchDetails, batch))?.job;
  const job = id && (await getIfReadable(client, jobs, id));
  return job !== undefined && isAmendable(job, viewer);
}

export const amendBatch = task({
  name: "production.batch.amend",
  operations: ["job.amend"],
  title: "Correct a batch's inputs",
  summary: "Correct a wrong, forgotten or excessive input of a batch",
  details: APPROVAL,
  examples: ['LOT-2050 --add HEAT-6=20 --return HEAT-5=20 --reason "Wrong bin" --as mia'],
  input: {
    batch: recordedLotField("The batch whose inputs are wrong", isAmendableBatch).positional(),
    ...FIELDS,
  },
  corrects: ["batch.made"],
  execute: (client, input, run) => amend(client, run, input, () => outputOfBatch(client, input.batch)),
  report: amendmentReport,
  output: (out) => ({ returnedLots: out.ids("Returned lots", "lot", (it) => it.result.lots) }),
});

export const amendJob = task({
  name: "production.job.amend",
  operations: ["job.amend"],
  title: "Correct a job's inputs",
  summary: "Correct an input of a job that made units or only scrap",
  details: `The job must have ended. ${APPROVAL}`,
  examples: ['job1k3v9x2mq --add HEAT-6=1 --reason "Not scanned" --as mia'],
  input: {
    job: field
      .record(jobs, { where: (it, viewer) => isAmendable(it, viewer) && !isImplicitJob(it) })
      .positional(),
    ...FIELDS,
  },
  corrects: ["job.produced"],
  execute: (client, input, run) =>
    amend(client, run, input, async () => ({ job: input.job, batch: undefined })),
  report: amendmentReport,
  output: (out) => ({ returnedLots: out.ids("Returned lots", "lot", (it) => it.result.lots) }),
});
