/** Builds and submits the transactions of one event. */
import { InputError, op } from "@touchmark/client";
import { bytesSource } from "@touchmark/client/files";
import type { AsyncSigner } from "@touchmark/client/keys";
import { shortId } from "@touchmark/client/text";
import { type Digest, type Id, idToText, Quantity } from "@touchmark/core";
import { designVersions, fileDigests, type Op, unitOfVersion } from "@touchmark/state";
import { storeFile } from "@touchmark/tasks/files";
import { getIfReadable, type Run, type TaskClient } from "@touchmark/tasks/internal";
import { consumptionOfBatch } from "@touchmark/tasks/internal/production";
import { parseMeter, signReading } from "@touchmark/tasks/internal/service";
import { type BodyOf, STEP_NAME_BYTES_MAX, truncate } from "../buffer/event.ts";
import type { QueuedEvent } from "../buffer/queue.ts";
import { TELEMETRY_MEDIA_TYPE } from "../buffer/telemetry.ts";
import { CONDITION_LEVELS, type MachineJob } from "../machine-data/input.ts";
import { assignJob } from "./jobs.ts";

/** The name of a step of a design that requires none. */
const DEFAULT_STEP = "run";

export interface Recording {
  readonly client: TaskClient;
  readonly run: Run;
  readonly machine: Id<"mach">;
  /** The keys of meter devices, by the id of their unit as text. */
  readonly meterKeys: ReadonlyMap<string, AsyncSigner>;
  readonly event: QueuedEvent;
  readonly telemetry: Uint8Array | undefined;
}

async function startedJob(
  recording: Recording,
  body: BodyOf<"jobStart" | "step" | "batch">,
): Promise<MachineJob> {
  const { client, run, machine, event } = recording;
  const job = await assignJob(client, machine, event, body);
  if (job.status === "OPEN") {
    await run.submit(`start ${idToText("job", job.id)}`, async () => {
      const content = body.content ?? (await client.require(designVersions, job.version)).contentDigest;
      return op("job.start", { job: job.id, content });
    });
  }
  return job;
}

/** The same activity gives the same file, so the ledger detects a replay into an empty buffer. */
async function requireNewTelemetry({ client, run, event }: Recording, digest: Digest): Promise<void> {
  // The result is remembered, because a later attempt would find this event's own file.
  await run.remember("checked", async () => {
    const lookup = { registrant: await client.me(), digest };
    const file = event.isRetried ? undefined : await getIfReadable(client, fileDigests, lookup);
    if (file === undefined) return digest;
    throw new InputError(
      `the same telemetry is already stored as ${shortId("file", file)}, so the event was probably recorded before`,
      "Remove it with `touchmark production gateway discard EVENT`, or record it anyway with `touchmark production gateway retry EVENT`.",
      "DUPLICATE",
    );
  });
}

/** The file is stored before the event that names its digest. */
async function storeTelemetry(recording: Recording): Promise<Digest> {
  const { client, run, telemetry } = recording;
  if (telemetry === undefined) throw new InputError("the event was discarded", "");
  const digest = client.hasher.sha256(telemetry);
  await requireNewTelemetry(recording, digest);
  const file = { source: bytesSource(telemetry), name: "telemetry", mediaType: TELEMETRY_MEDIA_TYPE, digest };
  await storeFile(client, file, run);
  return digest;
}

async function stepName(client: TaskClient, job: MachineJob, { name, outcome }: BodyOf<"step">) {
  const { requiredSteps } = await client.require(designVersions, job.version);
  const step =
    name ?? requiredSteps.find((it) => !job.stepsDone.includes(it)) ?? requiredSteps.at(-1) ?? DEFAULT_STEP;
  // Under its own name, an unfinished step would count as one of the design's required steps.
  const suffix = outcome === "completed" ? "" : `:${outcome}`;
  return truncate(step, STEP_NAME_BYTES_MAX - suffix.length) + suffix;
}

async function stepOp(recording: Recording, body: BodyOf<"step">): Promise<Op> {
  const { from, to } = recording.event;
  const job = await startedJob(recording, body);
  if (job.status !== "OPEN" && job.status !== "RUNNING") {
    throw new InputError(
      `${shortId("job", job.id)} has ended`,
      "Choose another job with `touchmark production gateway retry EVENT --job JOB`.",
      "WRONG_STATUS",
    );
  }
  const step = await stepName(recording.client, job, body);
  const telemetryRoot = await storeTelemetry(recording);
  return op("job.step", { job: job.id, step, paramsDigest: body.paramsDigest, telemetryRoot, from, to });
}

async function batchOp(recording: Recording, body: BodyOf<"batch">): Promise<Op> {
  const { client } = recording;
  const job = await startedJob(recording, body);
  const isCounted = unitOfVersion(await client.require(designVersions, job.version)) === "pcs";
  if (!isCounted || body.pieces > job.quantity - job.made) {
    throw new InputError(
      `${shortId("job", job.id)} does not have ${body.pieces} pieces left to make`,
      "Choose another job with `touchmark production gateway retry EVENT --job JOB`.",
      "QUANTITY_EXCEEDED",
    );
  }
  return op("job.produce", {
    job: job.id,
    units: [],
    scrap: 0,
    consumed: await consumptionOfBatch(client, job, body.pieces),
    batch: {
      number: body.number,
      quantity: Quantity.of(body.pieces),
      bestBefore: undefined,
      pieces: undefined,
      programme: undefined,
    },
  });
}

async function readingOp({ client, meterKeys, event }: Recording, body: BodyOf<"reading">): Promise<Op> {
  const { unit } = body;
  const device = meterKeys.get(idToText("unit", unit));
  if (device === undefined) {
    throw new InputError(
      `the configuration has no meter key for ${shortId("unit", unit)}`,
      "Add its `meters` rule again, restart the gateway and run `touchmark production gateway retry`.",
    );
  }
  const values = body.values.map(({ meter, value }) => ({ meter: parseMeter(meter), value }));
  return op("meter.submit", await signReading(client.chainId, device, { unit, at: event.to, values }));
}

async function buildOp(
  recording: Recording,
  body: BodyOf<"step" | "batch" | "reading" | "condition" | "unitCondition">,
) {
  const { from, to } = recording.event;
  switch (body.kind) {
    case "step":
      return await stepOp(recording, body);
    case "batch":
      return await batchOp(recording, body);
    case "reading":
      return await readingOp(recording, body);
    case "condition": {
      const level = CONDITION_LEVELS.find((it) => it === body.level) ?? "fault";
      return op("machine.reportCondition", { level, code: body.code, text: body.message, observedAt: to });
    }
    case "unitCondition": {
      const { kind: _, ...fields } = body;
      return op("unit.condition", { ...fields, from, to, digest: await storeTelemetry(recording) });
    }
  }
}

/**
 * Resolves once the event is on the ledger. After a crash, the stored transaction is sent again, and its
 * operation is built again only with proof that it never executes.
 */
export async function recordEvent(recording: Recording): Promise<void> {
  const { body } = recording.event;
  if (body.kind === "jobStart") await startedJob(recording, body);
  else await recording.run.submit("record", () => buildOp(recording, body));
}
