/** N-217: reads a version's bill of process, and compares it with the proven records of units. */

import { ApiError, InputError, ignoreDenial } from "@touchmark/client";
import { describeProcessStep, PROCESS_BYTES_MAX, type ProcessStep, processOf } from "@touchmark/client/files";
import {
  compareProcess,
  ignoreDigestMismatch,
  isPrivatePerson,
  isStepVerified,
  NodePassportSource,
  PRIVATE_CUSTOMER,
  PROCESS_EVENTS_MAX,
  PROCESS_UNAVAILABLE,
  type ProcessRecords,
  readAttachment,
  type StepResult,
  stepStatusText,
} from "@touchmark/client/light";
import { shortId } from "@touchmark/client/text";
import { bytesToKey, type Id } from "@touchmark/core";
import {
  designVersions,
  jobs,
  type Order,
  orders,
  participants,
  publicJobs,
  publicMachines,
  publicUnits,
  unitDetails,
} from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { versionFiles } from "./design-metadata.ts";
import { participantName } from "./names.ts";

/** An order's page reloads with each change, so it compares only this many units. */
const UNITS_SHOWN_MAX = 16;
const UNITS_AT_ONCE = 8;
const SERIALS_NAMED_MAX = 3;

/** Like `readProcess`, but undefined instead of an error. The designer controls the file, and must not stop an order. */
export async function findProcess(
  client: TaskClient,
  id: Id<"vers">,
): Promise<readonly ProcessStep[] | undefined> {
  const version = await client.require(designVersions, id);
  // The ledger attaches a file in this role only if it has the version's `processDigest`.
  const attached =
    version.processDigest && (await versionFiles(client, id)).find((it) => it.role === "process");
  const file =
    attached &&
    (await readAttachment(client, attached, PROCESS_BYTES_MAX).catch((error: unknown) => {
      if (error instanceof ApiError) return undefined;
      return ignoreDigestMismatch(error);
    }));
  return processOf(version, file);
}

/** A version's steps in order. Throws if its bill of process is unavailable or invalid. */
export async function readProcess(client: TaskClient, version: Id<"vers">): Promise<readonly ProcessStep[]> {
  const steps = await findProcess(client, version);
  if (steps !== undefined) return steps;
  throw new InputError(
    `the bill of process of ${shortId("vers", version)} is unavailable or invalid`,
    "Try another node. The design's owner can publish a revision, and give the steps again.",
    "NOT_FOUND",
  );
}

async function readJob(client: TaskClient, id: Id<"job">): Promise<ProcessRecords["job"]> {
  return (
    (await client.get(jobs, id).catch(ignoreDenial)) ?? (await client.get(publicJobs, id).catch(ignoreDenial))
  );
}

async function requireUnit(client: TaskClient, id: Id<"unit">) {
  const unit = await client.get(publicUnits, id);
  if (unit === undefined) throw new InputError(`there is no unit ${shortId("unit", id)}`, "", "NOT_FOUND");
  return unit;
}

/** Returns a function that compares one unit with the steps. It reads each job once. */
function processComparer(client: TaskClient, steps: readonly ProcessStep[]) {
  const source = new NodePassportSource(client.api, client.light);
  const knownJobs = new Map<string, Promise<ProcessRecords["job"]>>();
  const jobOf = (id: Id<"job">) => {
    const job = knownJobs.get(bytesToKey(id)) ?? readJob(client, id);
    knownJobs.set(bytesToKey(id), job);
    return job;
  };
  const needsThread = steps.some((it) => it.by !== "machine");
  return async (id: Id<"unit">, eventsMax = Number.POSITIVE_INFINITY) => {
    const details = await client.get(unitDetails, id).catch(ignoreDenial);
    const job = details && (await jobOf(details.job));
    const thread =
      needsThread && details && details.seq <= eventsMax
        ? await source.thread(id).catch(ignoreDenial)
        : undefined;
    const unit = thread?.unit ?? details ?? (await requireUnit(client, id));
    return { serial: unit.serial, results: compareProcess(steps, { unit, job, events: thread?.items }) };
  };
}

/** The result of each step for one unit. Throws like `readProcess`. */
export async function readUnitProcess(client: TaskClient, unit: Id<"unit">): Promise<readonly StepResult[]> {
  const { version } = await requireUnit(client, unit);
  const steps = await readProcess(client, version);
  return steps.length === 0 ? [] : (await processComparer(client, steps)(unit)).results;
}

/** A participant's name, or a machine's model and serial number. */
async function signerName(client: TaskClient, { signer }: StepResult): Promise<string | undefined> {
  if (signer === undefined) return undefined;
  if (signer.kind === "participant") {
    return isPrivatePerson(await client.require(participants, signer.id))
      ? PRIVATE_CUSTOMER
      : await participantName(client, signer.id);
  }
  const machine = await client.get(publicMachines, signer.id);
  return machine && `${machine.model} (${machine.serial})`;
}

/** One line for each step of a unit, as its passport shows them. */
export async function unitProcessLines(client: TaskClient, unit: Id<"unit">): Promise<readonly string[]> {
  const { version } = await requireUnit(client, unit);
  const steps = await findProcess(client, version);
  if (steps === undefined) return [PROCESS_UNAVAILABLE];
  const results = steps.length === 0 ? [] : (await processComparer(client, steps)(unit)).results;
  return await Promise.all(
    results.map(async (result) => {
      const signer = await signerName(client, result);
      return `${describeProcessStep(result.step)}: ${stepStatusText(result)}${signer ? `, signed by ${signer}` : ""}`;
    }),
  );
}

/** The units of an order that have the same result and signer for a step. */
export interface OrderStepResult extends StepResult {
  readonly serials: readonly string[];
}

/** In the order of the steps. Undefined if the bill of process is unavailable or invalid. */
export async function readOrderProcess(
  client: TaskClient,
  { terms, units }: Pick<Order, "terms" | "units">,
): Promise<readonly OrderStepResult[] | undefined> {
  const steps = await findProcess(client, terms.version);
  if (steps === undefined || steps.length === 0 || units.length === 0) {
    return steps?.map((step) => ({ step, status: "missing", serials: [] }));
  }

  const compare = processComparer(client, steps);
  const groups = new Map<string, OrderStepResult>();
  for (let at = 0; at < units.length; at += UNITS_AT_ONCE) {
    const compared = units.slice(at, at + UNITS_AT_ONCE).map((it) => compare(it, PROCESS_EVENTS_MAX));
    for (const { serial, results } of await Promise.all(compared)) {
      for (const result of results) {
        const key = JSON.stringify([
          result.step.name,
          stepStatusText(result),
          result.signer && bytesToKey(result.signer.id),
        ]);
        groups.set(key, { ...result, serials: [...(groups.get(key)?.serials ?? []), serial] });
      }
    }
  }

  return [...groups.values()].sort((a, b) => steps.indexOf(a.step) - steps.indexOf(b.step));
}

export interface ShownProcess {
  readonly rows: readonly (OrderStepResult & { readonly signedBy: string | undefined })[] | undefined;
  /** The number of units that `rows` leaves out. */
  readonly unchecked: number;
}

export async function readShownProcess(client: TaskClient, { terms, units }: Order): Promise<ShownProcess> {
  const shown = units.slice(0, UNITS_SHOWN_MAX);
  const results = await readOrderProcess(client, { terms, units: shown });
  const rows = results?.map(async (it) => ({ ...it, signedBy: await signerName(client, it) }));
  return {
    rows: rows && (await Promise.all(rows)),
    unchecked: rows?.length ? units.length - shown.length : 0,
  };
}

export function serialsText({ serials }: Pick<OrderStepResult, "serials">): string {
  const others = serials.length - SERIALS_NAMED_MAX;
  return `${serials.slice(0, SERIALS_NAMED_MAX).join(", ")}${others > 0 ? ` and ${others} more` : ""}`;
}

export function warningsOfProcess(results: readonly OrderStepResult[] | undefined): readonly string[] {
  if (results === undefined) return [PROCESS_UNAVAILABLE];
  return results
    .filter((it) => !isStepVerified(it) && it.serials.length > 0)
    .map(
      (it) => `Process step ${JSON.stringify(it.step.name)} of ${serialsText(it)}: ${stepStatusText(it)}.`,
    );
}

/** Empty only if every unit that the order has so far provably has every step, in order. */
export async function processWarnings(client: TaskClient, order: Id<"ordr">): Promise<readonly string[]> {
  return warningsOfProcess(await readOrderProcess(client, await client.require(orders, order)));
}
