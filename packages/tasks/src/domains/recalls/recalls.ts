/** Creating and cancelling recalls. */

import { getRecallProgress, type RecallProgress } from "@touchmark/api";
import { allItems, InputError, op } from "@touchmark/client";
import { formatTimestamp, shortId, timeFromText } from "@touchmark/client/text";
import { equalBytes, type Id, idToText, must, Nanos, utf8Length } from "@touchmark/core";
import {
  batches,
  certificates,
  distinctIds,
  isImplicitJob,
  isQualityCause,
  jobs,
  lots,
  publicLots,
  publicMachines,
  publicUnits,
  RECALL_REASON_BYTES_MAX,
  RECALL_UNITS_MAX,
  type Recall,
  type RecallSource,
  recallSources,
  recalls,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { machineField } from "../../fields/production.ts";
import { makerField, unitField } from "../../fields/units.ts";
import { partField, versionField } from "../../fields/version.ts";
import { versionTitle } from "../../records/design-metadata.ts";
import { resolveAnyLot } from "../../records/production-names.ts";
import { waitForSpread } from "../../records/recall-spread.ts";
import { recordName } from "../../records/record-names.ts";
import { WITHDRAWAL_NOTE, withdrawalProposal } from "../../records/warnings.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Values } from "../../runtime/field.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { unlessUnreadable } from "../../runtime/refusals.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { documentDigest } from "../../shared/files/documents.ts";
import { batchNumbersOf, isProducerOf } from "../production/tracing/trace.ts";
import { findBatchScope, reportedBatchesOf, singleLotField } from "../production/whole-batch.ts";
import { OWN_STOCK_NOTE, quarantineOwnStock, quarantineReport } from "./quarantine.ts";

const NAMED_BATCHES_MAX = 4;
const NAMED_JOBS_MAX = 5;

/** The node could omit a batch, so a confirmation names the job instead. */
async function describeJob(client: TaskClient, id: Id<"job">): Promise<string> {
  const job = await unlessUnreadable(client.get(jobs, id));
  // A node without an index cannot trace, but can still show the recall.
  const made = job && (await batchNumbersOf(client, id, NAMED_BATCHES_MAX).catch(() => undefined));
  if (!job || !made?.numbers.length) return await describeRecallSource(client, { kind: "job", id });
  const product = await versionTitle(client, job.version);
  const named = `${made.numbers.length > 1 ? "batches" : "batch"} ${made.numbers.join(", ")} of ${product}`;
  return made.hasMore && !isImplicitJob(job) ? `${named} and the rest of job ${shortId("job", id)}` : named;
}

/** For example "lot lot1k3v9x2mq (PLA)". */
export async function describeRecallSource(client: TaskClient, source: RecallSource): Promise<string> {
  switch (source.kind) {
    case "version":
      return `every unit of ${await versionTitle(client, source.id)}`;
    case "job": {
      const job = await unlessUnreadable(client.get(jobs, source.id));
      if (job && isImplicitJob(job)) return `a batch of ${await versionTitle(client, job.version)}`;
      return `job ${shortId("job", source.id)}${job ? ` (${await versionTitle(client, job.version)})` : ""}`;
    }
    case "jobs":
      return `${source.ids.length} production runs`;
    case "lot": {
      const batch = await client.get(batches, source.id);
      if (batch?.number) return `batch ${batch.number} of ${await versionTitle(client, batch.version)}`;
      return `lot ${shortId("lot", source.id)} (${await recordName(client, "lot", source.id, await client.get(publicLots, source.id))})`;
    }
    case "machine": {
      const serial = (await client.get(publicMachines, source.id))?.serial;
      return `the output of ${serial} from ${formatTimestamp(source.from)} to ${formatTimestamp(source.to)}`;
    }
    case "units": {
      const [only, second] = source.ids;
      const unit = only && second === undefined ? await client.get(publicUnits, only) : undefined;
      return unit?.serial ?? `${source.ids.length} listed units`;
    }
  }
}

/** Only the issuer may read the source. The notice names a listed design, if the recall has one. */
export async function describeRecalled(
  client: TaskClient,
  id: Id<"rcll">,
  { version }: Recall,
): Promise<string | undefined> {
  const source = await unlessUnreadable(client.get(recallSources, id));
  if (source?.kind === "job") return await describeJob(client, source.id);
  if (source?.kind === "jobs" && source.ids.length <= NAMED_JOBS_MAX) {
    return (await Promise.all(source.ids.map((it) => describeJob(client, it)))).join("; ");
  }
  if (source !== undefined) return await describeRecallSource(client, source);
  return version && `units of ${await versionTitle(client, version)}`;
}

const EXAMPLE = '"May crack in frost"';

/** A time such as "2d" is relative, so a retry uses the time that it meant at first. */
function timeField(label: string, hint: string, ofDay: "start" | "end") {
  return field
    .parsed<Nanos>(label, `${hint}, such as 2026-03-31 or 2026-03-31T12:00Z`, {
      argument: "time",
      async parse(text, context) {
        const time = timeFromText(text, Date.now(), ofDay);
        if (time === undefined) {
          throw new InputError(
            `${JSON.stringify(text)} is not a time`,
            "Write a past time such as 2026-03-31T12:00Z.",
          );
        }
        return Nanos.of(BigInt(await context.lookUp(`time ${text}`, async () => `${time}`)));
      },
    })
    .optional();
}

const SOURCE_FIELDS = {
  lot: field
    .record(lots, {
      hint: "A batch that you supplied, by its number, its material or the id of any of its lots",
      isWholeBatch: true,
      where: async (_, { client }, id) => (await unlessUnreadable(isProducerOf(client, id))) ?? false,
      find: (text, { client }) => resolveAnyLot(client, text, { batchesOf: reportedBatchesOf }),
    })
    .optional(),
  isSingleLot: singleLotField,
  part: partField({ hint: "One revision of your part, as NUMBER or NUMBER@REVISION" }).optional(),
  design: versionField({ hint: "A version of your design, by its title or id" }).optional(),
  job: field.record(jobs, { hint: "A job that you ran, or that made your design" }).optional(),
  machine: machineField({ hint: "Your machine. The jobs that it ran in a period are recalled" }).optional(),
  from: timeField("From", "The start of the machine's period", "start"),
  to: timeField("To", "The end of the machine's period", "end"),
  units: unitField(
    { label: "Units", hint: `Up to ${RECALL_UNITS_MAX} units, by serial number or id` },
    makerField,
  )
    .list()
    .optional()
    .flag("unit"),
  maker: makerField,
};

function sourceOf({
  lot,
  part,
  design,
  job,
  machine,
  from,
  to,
  units,
}: Values<typeof SOURCE_FIELDS>): RecallSource {
  if ([lot, part, design, job, machine, units].filter((it) => it !== undefined).length !== 1) {
    throw new InputError(
      "name one source to recall",
      "Give a lot, a part, a design, a job, a machine or units.",
    );
  }

  if (lot !== undefined) return { kind: "lot", id: lot };
  if (part !== undefined) return { kind: "version", id: part };
  if (design !== undefined) return { kind: "version", id: design };
  if (job !== undefined) return { kind: "job", id: job };
  if (machine !== undefined) {
    if (from !== undefined && to !== undefined) return { kind: "machine", id: machine, from, to };
    throw new InputError("the recall of a machine's output needs a period", "Give its start and its end.");
  }

  const ids = distinctIds(units ?? []);
  if (ids.length <= RECALL_UNITS_MAX) return { kind: "units", ids };
  throw new InputError(
    `${ids.length} units exceed the limit of ${RECALL_UNITS_MAX}`,
    "Recall their job or lot.",
  );
}

/** The lots whose recall reaches the whole batch. A caller that did not produce the batch may recall only the lot. */
async function originsToRecall(client: TaskClient, id: Id<"lot">): Promise<readonly Id<"lot">[]> {
  const scope = await findBatchScope(client, id);
  const version = (await getIfReadable(client, lots, id))?.version;
  const own: Id<"lot">[] = [];
  for (const origin of scope.origins) {
    // RC-1: the owner of a part may recall a contractor's batch, although it cannot trace the first lot.
    const isSamePart =
      version !== undefined && (await client.get(batches, origin))?.version.join() === version.join();
    if (isSamePart || equalBytes(origin, id) || (await isProducerOf(client, origin))) own.push(origin);
  }
  return own.length > 0 ? own : [id];
}

export const recallReasonField = field.text(
  "Reason",
  "The defect and what holders should do. Every affected passport shows it",
  { isLong: true },
);

export function requireRecallReason(reason: string): void {
  if (reason === "" || utf8Length(reason) > RECALL_REASON_BYTES_MAX) {
    throw new InputError(
      `the reason has ${utf8Length(reason)} bytes, expected 1 to ${RECALL_REASON_BYTES_MAX}`,
      "State the defect and what holders should do in one or two sentences.",
    );
  }
}

export const createRecall = task({
  name: "service.recall.create",
  operations: ["recall.open", "lot.quarantine"],
  audience: ["certifier", "designer", "maker", "supplier"],
  title: "Open a recall",
  summary:
    "Recall what you made, certified or bought outside the network, and everything that was made from it",
  details:
    "The ledger spreads the recall through splits, merges, jobs and assemblies, to every holder's inbox. Your own affected lots are put in quarantine.",
  examples: [
    `--lot PVDF --reason ${EXAMPLE} --as sue`,
    '--design "Wheel hub" --reason "Spokes fail" --as ada',
  ],
  input: {
    ...SOURCE_FIELDS,
    reason: recallReasonField,
    notice: field.file("Notice", "The full notice. Only its digest is recorded").optional(),
    certificates: field
      .record(certificates, {
        label: "Your certificates",
        hint: "The id of your certificate of the source or of its design. The producer must have accepted it",
      })
      .list()
      .optional()
      .flag("certificate")
      .under("As a certifier"),
  },
  async execute(client, input, run) {
    const named = sourceOf(input);
    const { reason, certificates: own = [] } = input;
    requireRecallReason(reason);

    // A certificate gives authority over only its own subject.
    const isWholeBatch = named.kind === "lot" && !input.isSingleLot && own.length === 0;
    const sources: readonly RecallSource[] = isWholeBatch
      ? (await originsToRecall(client, named.id)).map((id) => ({ kind: "lot", id }))
      : [named];
    const source = must(sources[0], "a source");

    const receipt = await run.submit("create", async () => {
      const notes = [`The passport of every affected unit will say: ${reason}`, OWN_STOCK_NOTE];
      if (input.isSingleLot) notes.push("This covers only one lot, and not the rest of its batch.");
      await client.confirm({
        title: `Recall ${await describeRecallSource(client, source)}`,
        lines: [],
        notes,
      });
      const notice = input.notice && (await documentDigest(input.notice));
      return sources.map((it) => op("recall.open", { source: it, reason, notice, certificates: own }));
    });

    const opened = receipt.eventsOf("recall.opened").map((it) => it.recall);
    let isSpreading = false;
    for (const recall of opened) {
      isSpreading = await waitForSpread(client, recall);
      if (isSpreading) break;
    }
    const quarantined = await quarantineOwnStock(client, run, opened);
    return { recall: must(opened[0], "an opened recall"), source, isSpreading, quarantined };
  },
  async report({ client, result }) {
    const recall = idToText("rcll", result.recall);
    return {
      message: [
        `Recalled ${await describeRecallSource(client, result.source)}.`,
        ...quarantineReport(result.quarantined),
      ].join(" "),
      next: [suggest("service.recall.show", recall)],
    };
  },
  output: (out) => ({ recall: out.id("Recall", "rcll", (it) => it.result.recall) }),
});

/** Adds up the pages of a recall's progress. */
export async function readRecallProgress(
  { api, signal }: TaskClient,
  id: Id<"rcll">,
): Promise<RecallProgress> {
  const pages = await allItems(async (after: string | undefined) => {
    const page = await api.call(getRecallProgress, { id, after, signal });
    return { items: [page], next: page.next };
  });
  const sum = (name: Exclude<keyof RecallProgress, "next" | "overall">) =>
    pages.reduce((total, it) => total + it[name], 0);
  return {
    units: sum("units"),
    repaired: sum("repaired"),
    replaced: sum("replaced"),
    refunded: sum("refunded"),
    outOfService: sum("outOfService"),
    overall: pages[0]?.overall,
    next: undefined,
  };
}

export const OWN_RECALL = field
  .record(recalls, {
    where: (it, { isMe }) => it.status === "OPEN" && it.cause === "recall" && isMe(it.issuer),
  })
  .positional();

export const cancelRecall = task({
  name: "service.recall.cancel",
  operations: ["recall.withdraw"],
  audience: ["certifier", "designer", "maker", "supplier"],
  title: "Cancel the recall",
  summary: "Cancel your recall",
  examples: [`${EXAMPLE} --as sue`],
  input: { recall: OWN_RECALL },
  async execute(client, { recall }, run) {
    await run.submit("cancel", async () => {
      const { reason, cause } = await client.require(recalls, recall);
      if (isQualityCause(cause)) {
        throw new InputError("this is a quality warning, not a recall", WITHDRAWAL_NOTE, "WRONG_STATUS", {
          fix: withdrawalProposal(recall),
        });
      }
      const title = `Cancel the recall ${JSON.stringify(reason)}`;
      await client.confirm({
        title,
        lines: [],
        notes: [
          "Passports stop showing it. This cannot be undone.",
          "Refunds that you have offered stay open.",
        ],
      });
      return op("recall.withdraw", { recall });
    });
    await waitForSpread(client, recall);
  },
  report: "Cancelled the recall.",
});
