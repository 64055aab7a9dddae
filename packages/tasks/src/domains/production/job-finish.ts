/** Records the steps and the units of a running job. */

import { InputError, op, type Suggestion } from "@touchmark/client";
import { formatQuantity } from "@touchmark/client/text";
import { type Id, idToText, Nanos } from "@touchmark/core";
import { designVersions, JOB_UNITS_MAX, type Job, jobs, lots, type Op, orders } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { measurementsField } from "../../fields/production.ts";
import { ROWS } from "../../fields/rows.ts";
import { versionTitle } from "../../records/design-metadata.ts";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Input, Values } from "../../runtime/field.ts";
import type { StepReceipt } from "../../runtime/receipt.ts";
import type { Run } from "../../runtime/run.ts";
import { counted } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { documentDigest } from "../../shared/files/documents.ts";
import { chooseInputs, INPUT_FIELDS } from "./consumption.ts";
import { digestField } from "./digest-field.ts";
import { jobField, requireJob } from "./job-fields.ts";
import { actingMachine, machineOfJob, machineSigner } from "./machines.ts";
import { nextSerials, serialPrefixOf, usedSerialCheck } from "./serials.ts";
import { confirmRemoval } from "./stock-changes.ts";

const STEP_FIELDS = {
  job: jobField(["RUNNING"]),
  step: field.text("Step", "The step's name, such as print").positional(),
  took: field.duration("Duration", "How long the step took, until now").optional(),
  params: digestField("Process parameters", "The process parameters. Only the digest is recorded"),
  telemetry: digestField("Sensor log", "The sensor log. Only the digest is recorded"),
};

async function stepOp(
  client: TaskClient,
  { job, step, took, params, telemetry }: Input<typeof STEP_FIELDS>,
): Promise<Op> {
  const none = await documentDigest(undefined);
  const to = client.now();
  const digests = { paramsDigest: params ?? none, telemetryRoot: telemetry ?? none };
  return op("job.step", { job, step, ...digests, from: Nanos.of(to - (took ?? 0n)), to });
}

/** Records the required steps that the machine has not reported, with its key. */
export async function recordMissingSteps(client: TaskClient, run: Run, job: Id<"job">): Promise<void> {
  const record = await client.require(jobs, job);
  const { version, stepsDone } = record;
  const missing = (await client.require(designVersions, version)).requiredSteps.filter(
    (it) => !stepsDone.includes(it),
  );
  if (missing.length === 0) return;
  const signer = await machineSigner(client, machineOfJob(record));
  await run.submit("steps", () => Promise.all(missing.map((step) => stepOp(client, { job, step }))), {
    signer,
  });
}

export const recordStep = task({
  name: "production.job.step",
  localReason: "deviceKey",
  operations: ["job.step"],
  offeredWith: "job.open",
  audience: ["maker"],
  title: "Record a step",
  summary: "Record a process step of a running job, with the machine's key",
  examples: ['"Wheel hub" print --took 2h --as mia'],
  input: STEP_FIELDS,
  async execute(client, input, run) {
    const signer = await machineSigner(client, machineOfJob(await client.require(jobs, input.job)));
    await run.submitOnly(() => stepOp(client, input), { signer });
  },
  fixes: { WRONG_STATUS: "production.job.show" },
  report: ({ input }) => ({
    message: `Recorded the step ${input.step}.`,
    next: [suggest("production.job.finish", idToText("job", input.job))],
  }),
});

const FINISH_FIELDS = {
  job: jobField(["RUNNING"]),
  quantity: field
    .integer(
      "Good units",
      "How many good units were made. Leave it out for all that are left",
      0,
      JOB_UNITS_MAX,
    )
    .optional(),
  scrap: field.integer("Failed pieces", "How many pieces failed", 0, JOB_UNITS_MAX).optional(),
  serials: field
    .text("Serial numbers", "A unit's serial number. Leave it out for the next free numbers")
    .list()
    .optional()
    .flag("serial"),
  used: measurementsField(
    "Material used",
    "The total of a material, such as PLA=150g. Leave it out for the middle of the design's range",
  )
    .inForm(ROWS.material)
    .flag("used"),
  ...INPUT_FIELDS,
  prefix: field
    .text(
      "Prefix",
      "Numbers the units PREFIX-1, PREFIX-2 and so on. Leave it out for the design's title in capitals",
    )
    .optional()
    .under("Details"),
  shelfLife: field.deadline("Shelf life", "How long the units may be used").optional().under("Details"),
};

type Output = Values<typeof FINISH_FIELDS>;

async function serialsFor(client: TaskClient, input: Output, { maker, version, quantity, made, type }: Job) {
  const count = input.quantity ?? input.serials?.length ?? quantity - made;
  if (count > quantity - made) {
    throw new InputError(
      `the job has ${quantity - made} left to make, not ${count}`,
      "Record fewer units.",
      "QUANTITY_EXCEEDED",
    );
  }
  if (count > JOB_UNITS_MAX) {
    const asBatch = suggest("production.batch.create", idToText("vers", version), {
      job: idToText("job", input.job),
    });
    throw new InputError(
      `at most ${JOB_UNITS_MAX} units can be recorded at once`,
      `Record ${JOB_UNITS_MAX} at a time${type === "stock" ? ", or record a batch instead" : ""}.`,
      "QUANTITY_EXCEEDED",
      { fix: type === "stock" ? asBatch : undefined },
    );
  }

  const isUsed = usedSerialCheck(client, maker, version);
  if (input.serials === undefined) {
    const prefix = input.prefix ?? serialPrefixOf(await versionTitle(client, version));
    return await nextSerials(prefix, count, isUsed);
  }

  if (input.prefix !== undefined) {
    throw new InputError("a prefix cannot be used with serial numbers", "Give only one of them.");
  }
  if (new Set(input.serials).size !== count) {
    throw new InputError(`expected ${count} different serial numbers`, "Give one for each unit.");
  }
  for (const serial of input.serials) {
    if (await isUsed(serial)) {
      throw new InputError(
        `you have already used the serial number ${serial}`,
        "Choose another.",
        "DUPLICATE",
      );
    }
  }
  return input.serials;
}

async function planProduction(client: TaskClient, input: Output): Promise<readonly Op[]> {
  const { job: id, scrap = 0, shelfLife, deviation } = input;
  const job = await requireJob(client, id, ["RUNNING"]);
  const serials = await serialsFor(client, input, job);
  const pieces = serials.length + scrap;
  const consumed = await chooseInputs(client, input, job.version, pieces, job);
  const bestBefore = shelfLife === undefined ? undefined : client.after(shelfLife);
  const units = serials.map((serial) => ({ serial, fingerprints: [], bestBefore }));
  // Closing a test job scraps its units, which must be inspected first.
  const closes =
    job.made + units.length === job.quantity && job.type !== "test" && !(await actingMachine(client));
  if (pieces === 0 && !closes) {
    throw new InputError("there is nothing to record", "The maker can close the job.", "USAGE", {
      fix: suggest("production.job.close", idToText("job", id)),
    });
  }
  await confirmRemoval(client, "Consume stock for the job", consumed);
  return [
    ...(pieces === 0 ? [] : [op("job.produce", { job: id, units, scrap, consumed, deviation })]),
    ...(closes ? [op("job.close", { job: id })] : []),
  ];
}

/** For example "150g of PLA", for each lot. */
async function describeConsumption(client: TaskClient, receipt: StepReceipt): Promise<readonly string[]> {
  const consumed: string[] = [];
  for (const { lot, quantity } of receipt.eventsOf("lot.consumed")) {
    const { class: name, unit, version } = await client.require(lots, lot);
    const material = version === undefined ? name : await versionTitle(client, version);
    consumed.push(`${formatQuantity(quantity, unit)} of ${material}`);
  }
  return consumed;
}

async function stepsAfter(
  client: TaskClient,
  id: Id<"job">,
  serial: string | undefined,
): Promise<readonly Suggestion[]> {
  const { order, made, quantity, type, status } = await client.require(jobs, id);
  const job = idToText("job", id);
  const units = { units: serial ?? "SERIAL" };

  if (made < quantity) return [suggest("production.job.finish", job)];
  if (type === "test") {
    return [suggest("unit.inspect", undefined, units), suggest("production.job.close", job)];
  }
  if (status === "RUNNING") return [{ ...suggest("production.job.close", job), by: "its maker" }];
  if (order === undefined) return [suggest("unit.seal.attach", undefined, units)];

  const { terms } = await client.require(orders, order);
  const name = idToText("ordr", order);
  const by = terms.inspector && (await participantName(client, terms.inspector));
  return [
    ...(terms.requiresInspection ? [{ ...suggest("unit.inspect", name), by }] : []),
    ...(terms.requiresSeal ? [suggest("unit.seal.attach", name)] : []),
    suggest("order.ship", name),
  ];
}

export const finishJob = task({
  name: "production.job.finish",
  operations: ["job.produce", "job.close", "job.step"],
  audience: ["maker"],
  title: "Finish the job",
  summary: "Record the units that a job made, and close it",
  details:
    "Required steps that are missing are recorded with the machine's key. A test job stays open until you close it.",
  examples: ['"Wheel hub" --quantity 1 --as mia', '"Wheel hub" --serial HUB-0042 --as mia'],
  input: FINISH_FIELDS,
  inbox: ["job.finish"],
  fixes: { LOT_RECALLED: "production.job.acknowledge-recall" },
  initial: {
    from: "job",
    async read(client, id) {
      const { quantity, made } = await client.require(jobs, id);
      return { quantity: `${quantity - made}` };
    },
  },
  async execute(client, input, run) {
    const { job } = input;
    const receipt = await run.submit("produce", async () => {
      const ops = await planProduction(client, input);
      await recordMissingSteps(client, run, job);
      return ops;
    });
    return {
      units: receipt.eventsOf("unit.made").map(({ unit, serial }) => ({ unit, serial })),
      consumed: await describeConsumption(client, receipt),
      /** A job stays open if units are missing, if it is a test, or if its machine finished it. */
      isClosed: (await client.require(jobs, job)).status !== "RUNNING",
    };
  },
  async report({ client, input, result: { units, consumed, isClosed } }) {
    const material = consumed.length === 0 ? "" : ` from ${consumed.join(" and ")}`;
    return {
      message: `Made ${counted(units.length, "unit")}${material}. The job is ${isClosed ? "closed" : "still open"}.`,
      next: await stepsAfter(client, input.job, units.length === 1 ? units[0]?.serial : undefined),
    };
  },
  output: (out) => ({
    units: out.table(
      "Units",
      (it) => it.result.units,
      (row) => ({
        serial: row.text("Serial", (it) => it.serial),
        unit: row.id("Unit", "unit", (it) => it.unit),
      }),
    ),
    isClosed: out.flag("Is closed", (it) => it.result.isClosed).only("json"),
  }),
});
