/** Batches: making them, importing them and inspecting them by sample. */

import { type FieldsOf, InputError, op } from "@touchmark/client";
import { formatQuantity, type Measurement, measurementIn, quantityIn } from "@touchmark/client/text";
import {
  Amount,
  addNanos,
  DAY,
  Duration,
  equalBytes,
  type Id,
  idToText,
  must,
  Quantity,
} from "@touchmark/core";
import {
  BATCH_NUMBER_BYTES_MAX,
  batches,
  designVersions,
  type Job,
  LOT_REFERENCE_BYTES_MAX,
  type LotQuantities,
  lotReferences,
  lots,
  programmes,
  unitOfVersion,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { batchField, machineField, measurementField } from "../../fields/production.ts";
import { partField } from "../../fields/version.ts";
import { despiteWarningsField } from "../../fields/warnings.ts";
import { versionTitle } from "../../records/design-metadata.ts";
import { findMine } from "../../records/related.ts";
import { WITHDRAWAL_NOTE } from "../../records/warnings.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Values } from "../../runtime/field.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import type { Run } from "../../runtime/run.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { termsDigest } from "../../runtime/terms.ts";
import { submitWithDocument } from "../../shared/files/documents.ts";
import { fileOutput } from "../../shared/files/notes.ts";
import { PARTNER_NAME_BYTES_MAX, partnerNamed } from "../../shared/files/partner-list.ts";
import { accreditedStandard, accreditedStandardField } from "../certification/accreditations.ts";
import { dueLines } from "../payments/sales.ts";
import { chooseInputs, INPUT_FIELDS, reservationsOf } from "./consumption.ts";
import { chooseInstrument } from "./inspections.ts";
import { ownJobField, requireJob } from "./job-fields.ts";
import { recordMissingSteps } from "./job-finish.ts";
import { lotsToConsume } from "./job-lots.ts";
import { chooseLicence, JOB_OPTIONS } from "./job-plans.ts";
import { findKnownBatch, knownBatchWarnings } from "./known-batches.ts";
import { acknowledgeLots } from "./lot-recalls.ts";
import { describeLot, LOT_DATE_FIELDS, productionTime } from "./lots.ts";
import { actingMachine } from "./machines.ts";
import { preparePieces, serialsField } from "./pieces.ts";
import { expandSerials, parseSerialLines } from "./serials.ts";
import { confirmRemoval } from "./stock-changes.ts";

/** A licence that is taken for one batch is used at once. */
const LICENCE_TERM = Duration.of(DAY);
const SAMPLE_SIZE_MAX = 1_000_000;

const GOODS_FIELDS = {
  part: partField({ where: (it) => it.status !== "RETIRED" }).positional(),
  quantity: measurementField("Quantity", "A number of pieces, or an amount such as 25kg").positional(),
  serials: serialsField().optional().flag("serials"),
  serialsFile: field
    .textFile("Serials file", "A text file with one serial number on each line", parseSerialLines)
    .optional(),
};
type Goods = Values<typeof GOODS_FIELDS>;

const numberField = field
  .text("Batch number", "For example LOT-2031", { bytesMax: BATCH_NUMBER_BYTES_MAX })
  .flag("number");

export async function prepareGoods(client: TaskClient, run: Run, input: Goods) {
  const unit = unitOfVersion(await client.require(designVersions, input.part));
  const quantity = quantityIn(input.quantity, unit);
  const isSerialised = input.serials !== undefined || input.serialsFile !== undefined;
  const serials = isSerialised
    ? [...expandSerials(input.serials ?? []), ...(input.serialsFile ?? [])]
    : undefined;
  if (serials !== undefined && (unit !== "pcs" || serials.length !== quantity)) {
    throw new InputError(
      `the quantity is ${formatQuantity(quantity, unit)}, but the count of serial numbers is ${serials.length}`,
      "Give one serial number for each piece: one by one, as a range, or in a file.",
      "PIECES_MISMATCH",
    );
  }
  return { unit, quantity, pieces: serials && (await preparePieces(client, run, serials)) };
}

/** Asks before royalties are paid, and takes a licence if the design needs one. */
export async function agreeTerms(client: TaskClient, run: Run, version: Id<"vers">, quantity: number) {
  const record = await client.require(designVersions, version);
  const { licence, takesLicence } = await chooseLicence(client, version, { kind: "stock", quantity });
  const lines = await dueLines(client, { ...record, fee: Amount.of(0) }, quantity);
  const title = `Pay the royalties of ${quantity} × ${await versionTitle(client, version)}`;
  if (lines.length > 0) await client.confirm({ title, lines, terms: termsDigest(version, record.price) });
  const terms = { version, licence, maxPerUnit: record.price };
  if (!takesLicence) return terms;
  // The step is new in each attempt. A later attempt finds this licence, unless it has been used up.
  const until = client.after(LICENCE_TERM);
  const taken = await run.submit(`licence ${until}`, () =>
    op("licence.take", { version, order: undefined, quota: quantity, until }),
  );
  return { ...terms, licence: taken.event("licence.granted").licence };
}

const BATCH_FIELDS = {
  ...GOODS_FIELDS,
  batchNumber: numberField,
  job: ownJobField(["RUNNING"], {
    hint: "The running stock job that made it. Leave it out to declare the batch without a machine",
  }).optional(),
  scrap: measurementField("Scrap", "The quantity that failed, besides the batch")
    .optional()
    .under("Material"),
  ...INPUT_FIELDS,
  acknowledgeWarnings: despiteWarningsField.under("Material"),
  programme: field
    .record(programmes, { hint: "A programme of yours whose capacity the batch uses" })
    .optional()
    .under("Details"),
  shelfLife: LOT_DATE_FIELDS.shelfLife,
  passport: JOB_OPTIONS.passport,
};
type BatchInput = Values<typeof BATCH_FIELDS>;
type BatchOutput = NonNullable<FieldsOf<"job.produce">["batch"]> & {
  readonly scrap: Quantity;
  readonly deviation?: string | undefined;
};

function scrapIn(scrap: Measurement | undefined, unit: string): Quantity {
  return scrap === undefined || measurementIn(scrap, unit) === 0 ? Quantity.of(0) : quantityIn(scrap, unit);
}

/** The material that a batch takes from its job's reservations. `output` includes the scrap. */
export function consumptionOfBatch(client: TaskClient, job: Job, output: number) {
  return lotsToConsume(client, job.version, output, reservationsOf(job));
}

export async function requireNewNumber(client: TaskClient, version: Id<"vers">, number: string) {
  const earlier = (await findKnownBatch(client, version, number))?.record;
  if (earlier && earlier.origin !== "imported" && !earlier.isReversed) {
    throw new InputError(
      `you have already made batch ${number} of this part`,
      "Choose another batch number.",
      "DUPLICATE",
    );
  }
}

async function confirmBatch(
  client: TaskClient,
  part: Id<"vers">,
  output: BatchOutput,
  consumed: LotQuantities,
) {
  const made = formatQuantity(output.quantity, unitOfVersion(await client.require(designVersions, part)));
  const title = `Make ${made} of ${await versionTitle(client, part)}, batch ${output.number}, from this stock`;
  await confirmRemoval(client, title, consumed);
}

function requireSampleFits(
  { size, defective, acceptanceNumber }: Readonly<Record<"size" | "defective" | "acceptanceNumber", number>>,
  made: number,
): void {
  if (size > made) {
    throw new InputError(`the batch has only ${made} pieces`, "Use a smaller sample size.");
  }
  if (defective > size || acceptanceNumber >= size) {
    throw new InputError(
      `the counts do not fit a sample of ${size}`,
      "Check the defective pieces and the acceptance number.",
      "SAMPLE_INVALID",
    );
  }
}

async function produceOps(
  client: TaskClient,
  run: Run,
  id: Id<"job">,
  input: BatchInput,
  output: BatchOutput,
) {
  const job = await requireJob(client, id, ["RUNNING"]);
  if (!equalBytes(job.version, input.part)) {
    throw new InputError(
      `the job makes ${await versionTitle(client, job.version)}`,
      "Choose a job for this part.",
    );
  }
  if (input.passport !== undefined || input.acknowledgeWarnings) {
    throw new InputError("the job already has its passport and acknowledged recalls", "Leave them out.");
  }

  const consumed = await chooseInputs(client, input, job.version, output.quantity + output.scrap, job);
  await confirmBatch(client, input.part, output, consumed);
  await recordMissingSteps(client, run, id);

  const closes = job.made + output.quantity === job.quantity && !(await actingMachine(client));
  const { scrap, deviation, ...batch } = output;
  return [
    op("job.produce", { job: id, units: [], batch, scrap, consumed, deviation }),
    ...(closes ? [op("job.close", { job: id })] : []),
  ];
}

async function declareOp(client: TaskClient, run: Run, input: BatchInput, output: BatchOutput) {
  const { part: version, passport } = input;
  const consumed = await chooseInputs(client, input, version, output.quantity + output.scrap);
  const acknowledged = await acknowledgeLots(client, consumed, input.acknowledgeWarnings);
  await confirmBatch(client, input.part, output, consumed);
  const terms = await agreeTerms(client, run, version, output.quantity);
  return op("job.declare", {
    output: { kind: "batch", ...terms, ...output },
    consumed,
    passport,
    acknowledged,
  });
}

export const createBatch = task({
  name: "production.batch.create",
  operations: ["job.declare", "job.produce", "job.close", "licence.take", "job.step"],
  audience: ["designer", "maker", "supplier"],
  title: "Record a batch",
  summary: "Record a batch of a part or design that you made",
  details:
    "The batch consumes the lots that its bill needs, and becomes a lot in your stock. Without a job, its passport says that you declared it.",
  examples: [
    "SPACER-8 500 --number LOT-2031 --serials SP-0001..SP-0500 --as mia",
    "SPACER-8 1000 --number LOT-2032 --job job1k3v9x2mq --as mia",
  ],
  input: BATCH_FIELDS,
  async execute(client, input, run) {
    const { part: version, batchNumber: number, programme, job, shelfLife, deviation } = input;
    const { unit, ...goods } = await prepareGoods(client, run, input);
    const receipt = await run.submitOnly(async () => {
      await requireNewNumber(client, version, number);
      const bestBefore = shelfLife === undefined ? undefined : client.after(shelfLife);
      const output = {
        ...goods,
        number,
        programme,
        bestBefore,
        deviation,
        scrap: scrapIn(input.scrap, unit),
      };
      return await (job === undefined
        ? declareOp(client, run, input, output)
        : produceOps(client, run, job, input, output));
    });
    return { lot: receipt.event("batch.made").lot, made: formatQuantity(goods.quantity, unit) };
  },
  report: async ({ client, input, result }) => ({
    message: `Made batch ${input.batchNumber}: ${result.made} of ${await versionTitle(client, input.part)}.`,
    next: [suggest("production.batch.inspect", idToText("lot", result.lot))],
  }),
  output: (out) => ({ lot: out.id("Lot", "lot", (it) => it.result.lot) }),
});

export const importLot = task({
  name: "production.lot.import",
  operations: ["lot.import", "licence.take"],
  audience: ["designer", "maker", "supplier"],
  title: "Add opening stock",
  summary: "Record stock that you already have",
  details:
    "For goods that arrive now, record a receipt instead. Another company's part needs its consent, and a published design needs a licence.",
  examples: ['SPACER-8 2000 --number ACME-77 --supplier "Acme Fasteners" --reference STOCK-1 --as mia'],
  input: {
    ...GOODS_FIELDS,
    batchNumber: numberField.optional(),
    supplier: field
      .text("Supplier", "The name of an outside partner", { bytesMax: PARTNER_NAME_BYTES_MAX })
      .optional(),
    reference: field
      .text("Reference", "Your own id for this stock. Importing it again changes nothing", {
        bytesMax: LOT_REFERENCE_BYTES_MAX,
      })
      .optional(),
    ...LOT_DATE_FIELDS,
  },
  async execute(client, input, run) {
    const { part: version, batchNumber: number = "", supplier, reference, shelfLife } = input;
    const { quantity, pieces } = await prepareGoods(client, run, input);
    const key = { owner: await client.me(), reference: reference ?? "" };

    const receipt = await run.submit("import", async () => {
      const producedAt = await productionTime(client, input.produced);
      const bestBefore = shelfLife === undefined ? undefined : addNanos(producedAt, shelfLife);

      const isRepeated = reference !== undefined && (await client.get(lotReferences, key)) !== undefined;
      const warnings = isRepeated ? [] : await knownBatchWarnings(client, version, number);
      if (warnings.length > 0) {
        await client.confirm({ title: `Add stock of batch ${number}`, lines: [], warnings });
      }

      const terms = isRepeated
        ? { version, licence: undefined, maxPerUnit: Amount.of(0) }
        : await agreeTerms(client, run, version, quantity);
      const partner = await partnerNamed(client, supplier);
      const row = {
        ...terms,
        quantity,
        pieces,
        number,
        supplier: partner.reference,
        reference,
        producedAt,
        bestBefore,
      };
      return [...partner.ops, op("lot.import", { rows: [{ ...row, isQuarantined: false }] })];
    });

    const [made] = receipt.eventsOf("batch.made");
    return {
      lot: made?.lot ?? must(await client.get(lotReferences, key), "the imported lot"),
      isNew: made !== undefined,
    };
  },
  report: async ({ client, result: { lot, isNew } }) =>
    isNew ? `Imported ${await describeLot(client, lot)}.` : "This stock was imported before.",
  output: (out) => ({ lot: out.id("Lot", "lot", (it) => it.result.lot) }),
});

async function findSampleLot(client: TaskClient, batch: Id<"lot">): Promise<Id<"lot">> {
  const [found] = await findMine(
    client,
    lots,
    (it, me) =>
      equalBytes(it.owner, me) && it.transferred && it.batch !== undefined && equalBytes(it.batch, batch),
  );
  if (found !== undefined) return found.id;
  throw new InputError(
    "you have no sample of this batch",
    "Ask the maker to send you a sample.",
    "NOT_YOURS",
  );
}

export const inspectBatch = task({
  name: "production.batch.inspect",
  operations: ["batch.inspect"],
  audience: ["verified"],
  title: "Inspect a sample",
  summary: "Give a batch a verdict from a sample",
  details:
    "A batch can pass only before you split, use or ship it. A failure puts the batch's first lot in quarantine for a decision. Every holder of the goods gets a warning, which only a vote of the validators can withdraw.",
  examples: ["LOT-2031 --sample 50 --defective 1 --accept 2 --as mia"],
  input: {
    batch: batchField((it) => it.verdict !== "FAIL" && !it.isReversed).positional(),
    sample: field.integer("Sample size", "How many pieces you inspected", 1, SAMPLE_SIZE_MAX),
    defective: field.integer("Defective pieces", "How many of them failed", 0, SAMPLE_SIZE_MAX).default("0"),
    accept: field
      .integer(
        "Acceptance number",
        "The most defective pieces with which the batch passes",
        0,
        SAMPLE_SIZE_MAX,
      )
      .default("0"),
    isConfidential: field
      .flag("Keep the counts from the validators", "The ledger records only the verdict")
      .flag("confidential"),
    document: field.file("Report", "It is stored encrypted, for you and the maker").optional(),
    instrument: machineField({
      label: "Instrument",
      hint: "For a design with tolerances. Leave it out for your only calibrated one",
    })
      .optional()
      .under("Instrument"),
    standard: accreditedStandardField,
  },
  async execute(client, input, run) {
    const { batch, sample: size, defective, accept: acceptanceNumber } = input;
    const verdict = defective <= acceptanceNumber ? "PASS" : "FAIL";
    const { file } = await submitWithDocument(client, run, input.document, async (digest) => {
      const record = await client.get(batches, batch);
      if (record === undefined) throw new InputError("there is no such batch", "Check its id.", "NOT_FOUND");
      const { maker, version, number } = record;

      const made = (await getIfReadable(client, lots, batch))?.registered ?? size;
      requireSampleFits({ size, defective, acceptanceNumber }, made);

      const { characteristics } = await client.require(designVersions, version);
      const instrument =
        characteristics.length > 0 ? await chooseInstrument(client, input.instrument) : input.instrument;
      const isMaker = equalBytes(maker, await client.me());
      const standard = isMaker ? undefined : await accreditedStandard(client, ["lab"], input.standard);
      const sampleLot = isMaker ? undefined : await findSampleLot(client, batch);

      if (verdict === "FAIL") {
        await client.confirm({ title: `Fail batch ${number}`, lines: [], notes: [WITHDRAWAL_NOTE] });
      }

      const result = input.isConfidential
        ? ({ kind: "stated", verdict } as const)
        : ({ kind: "counted", sample: { size, defective, acceptanceNumber } } as const);
      return {
        readers: [maker],
        ops: op("batch.inspect", { batch, result, instrument, standard, digest, sampleLot }),
      };
    });
    return { verdict, file };
  },
  report: ({ result }) =>
    result.verdict === "PASS"
      ? "The batch passed."
      : "The batch failed. Its first lot is in quarantine, and all its holders get a warning.",
  output: (out) => ({ verdict: out.text("Verdict", (it) => it.result.verdict), ...fileOutput(out) }),
});
