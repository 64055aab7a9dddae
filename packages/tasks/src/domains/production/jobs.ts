/** Production jobs, from their creation to their end. */

import { type FieldsOf, InputError, op } from "@touchmark/client";
import { formatQuantity, shortId } from "@touchmark/client/text";
import { type Digest, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  contentDigestOf,
  designVersions,
  files,
  jobs,
  machines,
  orders,
  unitOfVersion,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { versionFiles, versionTitle } from "../../records/design-metadata.ts";
import { readGoodsWarnings, usedLots } from "../../records/used-goods.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Run } from "../../runtime/run.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { licenseOrder } from "../trade/orders.ts";
import { digestField } from "./digest-field.ts";
import { jobField, requireJob, startTargetField, targetField, UNFINISHED } from "./job-fields.ts";
import { JOB_OPTIONS, type JobOptions, type JobTarget, planJob } from "./job-plans.ts";
import { acknowledgeLots, unacknowledgedRecalls } from "./lot-recalls.ts";
import { actingMachine, machineOfJob, machineSigner } from "./machines.ts";

/** D-12: an unlisted part has a salted digest on record, and a job must not publish that of its file. */
async function isPartContent(client: TaskClient, version: Id<"vers">, content: Digest): Promise<boolean> {
  if ((await client.require(designVersions, version)).status !== "UNLISTED") return false;
  const [attached] = await versionFiles(client, version);
  return (
    attached !== undefined && equalBytes(contentDigestOf(await client.require(files, attached.file)), content)
  );
}

async function resolveContent(client: TaskClient, version: Id<"vers">, content: Digest | undefined) {
  const { contentDigest, representations, part } = await client.require(designVersions, version);
  if (content === undefined) return contentDigest;
  if (part !== undefined) return content;
  if ([contentDigest, ...representations].some((it) => equalBytes(it, content))) return content;
  if (part !== undefined) {
    throw new InputError("a part has no design file", "Leave out the file.", "CONTENT_MISMATCH");
  }
  if (await isPartContent(client, version, content)) return contentDigest;
  throw new InputError(
    "the file is not the design's registered file",
    "Download the registered file.",
    "CONTENT_MISMATCH",
    { fix: suggest("file.download", idToText("vers", version)) },
  );
}

async function open(
  client: TaskClient,
  run: Run,
  { target, ...input }: JobOptions & { readonly target: JobTarget },
  check: (fields: FieldsOf<"job.open">) => Promise<unknown>,
): Promise<Id<"job">> {
  if ((await actingMachine(client)) !== undefined) {
    throw new InputError("a machine cannot open a job", "Its owner must create the job first.", "NOT_YOURS");
  }
  const prepare = async () => {
    const { takesLicence, ...fields } = {
      ...(await planJob(client, target, input)),
      passport: input.passport,
    };
    await check(fields);
    const { purpose, quantity: quota, dueBy: until } = fields;
    // An order from an RFQ or a firm offer can be accepted without a licence.
    if (purpose.kind === "order") await licenseOrder(client, run, purpose.order);
    if (purpose.kind === "order" || !takesLicence) return op("job.open", fields);
    // The step is new in each attempt. A later attempt finds this licence, unless it has been used up.
    const taken = await run.submit(`licence ${until}`, () =>
      op("licence.take", { version: purpose.version, order: undefined, quota, until }),
    );
    return op("job.open", {
      ...fields,
      purpose: { ...purpose, licence: taken.event("licence.granted").licence },
    });
  };
  return (await run.submit("open", prepare)).event("job.opened").job;
}

async function reportJob(client: TaskClient, id: Id<"job">, past: string, next: string) {
  const record = await client.require(jobs, id);
  const { quantity, version, lots: reserved } = record;
  const { serial } = await client.require(machines, machineOfJob(record));
  const job = idToText("job", id);
  const unit = unitOfVersion(await client.require(designVersions, version));
  const amount = unit === "pcs" ? `${quantity} ×` : `${formatQuantity(quantity, unit)} of`;
  return {
    message: `${past} a job for ${amount} ${await versionTitle(client, version)} on ${serial}.`,
    lots: reserved.map((it) => it.lot),
    next: [suggest(next, job)],
  };
}

export const createJob = task({
  name: "production.job.create",
  operations: ["job.open", "licence.take", "order.useLicence"],
  audience: ["maker"],
  title: "Create a job",
  summary: "Create a job for a machine that holds its own key",
  details: "The job reserves its material. The machine then starts and finishes the job itself.",
  examples: ['"Wheel hub" --as mia'],
  input: { target: targetField, ...JOB_OPTIONS },
  execute: async (client, input, run) => ({ job: await open(client, run, input, () => Promise.resolve()) }),
  report: ({ client, result }) => reportJob(client, result.job, "Opened", "production.job.start"),
  output: (out) => ({
    job: out.id("Job", "job", (it) => it.result.job),
    lots: out.ids("Lots", "lot", (it) => it.report.lots),
  }),
});

async function start(client: TaskClient, run: Run, job: Id<"job">, content: Digest | undefined) {
  const signer = await machineSigner(client, machineOfJob(await client.require(jobs, job)));
  const build = async () => {
    const { version } = await requireJob(client, job, ["OPEN"]);
    return op("job.start", { job, content: await resolveContent(client, version, content) });
  };
  await run.submit("start", build, { signer });
  return { job };
}

export const startJob = task({
  name: "production.job.start",
  localReason: "deviceKey",
  operations: ["job.open", "job.start", "licence.take", "order.useLicence"],
  audience: ["maker"],
  title: "Start a job",
  summary: "Create a job for an order, for stock or as a test, and start it",
  details:
    "The machine's key must be on this computer. Given a job that is open already, this only starts it.",
  examples: ['"Wheel hub" --as mia', '"Wheel hub" --stock --quantity 10 --as mia'],
  input: {
    target: startTargetField,
    ...JOB_OPTIONS,
    content: digestField(
      "Machine file",
      "The file that the machine will use, to check that it is the registered one",
    )
      .flag("file")
      .under("Details"),
  },
  inbox: ["order.make", "job.start"],
  async execute(client, { target, content, ...options }, run) {
    if ("job" in target) return await start(client, run, target.job, content);
    const job = await open(client, run, { target, ...options }, async ({ machine, purpose }) => {
      await machineSigner(client, machine);
      const version =
        purpose.kind === "order"
          ? (await client.require(orders, purpose.order)).terms.version
          : purpose.version;
      await resolveContent(client, version, content);
    });
    if ((await run.isSigned("start")) || (await client.require(jobs, job)).status === "OPEN") {
      return await start(client, run, job, content);
    }
    // The job of an interrupted attempt has moved on. Its run must end, or it would block this request.
    throw run.endWith(
      new InputError(
        `an earlier attempt opened job ${shortId("job", job)}, which has since been started or ended`,
        "Repeat the request to open another job.",
        "WRONG_STATUS",
      ),
    );
  },
  report: ({ client, result }) => reportJob(client, result.job, "Started", "production.job.finish"),
  output: (out) => ({
    job: out.id("Job", "job", (it) => it.result.job),
    lots: out.ids("Lots", "lot", (it) => it.report.lots),
  }),
});

export const acknowledgeJobRecalls = task({
  name: "production.job.acknowledge-recall",
  operations: ["job.acknowledgeRecalls"],
  audience: ["maker"],
  title: "Acknowledge the recall",
  summary: "Continue a job whose material has been recalled",
  details: "The job's units are recalled too. To stop instead, cancel the job.",
  examples: ['"Wheel hub" --as mia'],
  input: {
    job: jobField(
      UNFINISHED,
      async (it, id, client) => (await unacknowledgedRecalls(client, id, it)).length > 0,
    ),
  },
  execute: (client, { job }, run) =>
    run.submitOnly(async () => {
      const used = (await requireJob(client, job, UNFINISHED)).lots;
      const marks = await acknowledgeLots(client, used, true);
      if (marks === undefined) throw new InputError("no lot of the job is recalled", "", "NOT_RECALLED");
      await client.confirm({
        title: "Use material despite a warning",
        lines: [],
        notes: ["Each unit's passport will show the warning."],
        ...(await readGoodsWarnings(client, usedLots(used))),
      });
      return op("job.acknowledgeRecalls", { job, marks });
    }),
  report: "Acknowledged the recall. The job can continue.",
});

const END_DETAILS = "Unused material and money are released. Units that were made remain, except test units.";

export const closeJob = task({
  name: "production.job.close",
  operations: ["job.close"],
  audience: ["maker"],
  title: "Close the job",
  summary: "Close a job that has made at least one unit",
  details: END_DETAILS,
  examples: ['"Wheel hub" --as mia'],
  input: { job: jobField(UNFINISHED, (it) => it.made > 0) },
  execute: (_, input, run) => run.submitOnly(() => op("job.close", input)),
  fixes: { WRONG_STATUS: "production.job.show" },
  report: "Closed the job.",
});

export const cancelJob = task({
  name: "production.job.cancel",
  operations: ["job.abort"],
  audience: ["maker"],
  title: "Cancel the job",
  summary: "Cancel a job",
  details: END_DETAILS,
  examples: ['"Wheel hub" --as mia'],
  input: { job: jobField(UNFINISHED) },
  execute: (_, input, run) => run.submitOnly(() => op("job.abort", input)),
  fixes: { WRONG_STATUS: "production.job.show" },
  report: "Cancelled the job.",
});
