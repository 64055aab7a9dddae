/** Previews the actions that the pages of a participant's records offer. */
import { InputError, ignoreDenial, TransactionError } from "@touchmark/client";
import { bytesToHex, idToText, toJson } from "@touchmark/core";
import { loadAllTasks } from "@touchmark/importer/internal/catalog";
import { catalog, hasColumns } from "@touchmark/state";
import { type AnyTask, DryRunStop, type Entries, performTask, TaskClient } from "@touchmark/tasks/internal";
import { recordTitle, tasksForRecord } from "@touchmark/tasks/internal/views";
import { vi } from "vitest";
import { valueAt } from "../../../../test/support/unknown-values.ts";
import { fileInputOf } from "../../src/records/file-input.ts";
import type { Answers } from "./variants.ts";

/** The refusals that depend on the record and the viewer. The others depend on what the user enters. */
const FORESEEABLE =
  /^(?:WRONG_STATUS|NOT_YOURS|NOT_ACCREDITED|DEADLINE_(?:PASSED|NOT_REACHED)|TOO_EARLY|BILL_FIXED|NOT_RECALLED|LOT_(?:RESERVED|ALREADY_USED)|UNIT_\w+)$/;

/** With other values than the sample answers, the ledger accepts these tasks on the same record. */
const DEPENDS_ON_INPUT: Readonly<Record<string, RegExp>> = {
  "production.batch.inspect": /have left the batch's first lot/,
  "production.deviation.approve": /first share the part/,
  "production.lot.count": /is retired|more than you counted/,
  "unit.install": /owner/,
  "unit.transfer": /is MADE/,
};

function isForeseeable({ name }: AnyTask, id: string, failure: unknown): failure is Error {
  if (!(failure instanceof InputError || failure instanceof TransactionError)) return false;
  // The sample participant has only one role. A design's page chooses its buttons by role itself.
  if (failure.code === "ROLE_MISSING") return !failure.message.startsWith("max ") && !id.startsWith("vers1");
  return FORESEEABLE.test(failure.code) && !DEPENDS_ON_INPUT[name]?.test(failure.message);
}

/** Nothing is signed, so a proven entry stays the same, and a refusal needs no second look. */
function previewingClient({ options }: TaskClient): TaskClient {
  const client = new TaskClient({ ...options, dryRun: true });
  const getEntry = client.getEntry.bind(client);
  const entries = new Map<string, ReturnType<typeof getEntry>>();
  vi.spyOn(client, "sleep").mockResolvedValue();
  client.getEntry = (key) => {
    const entry = entries.get(bytesToHex(key)) ?? getEntry(key);
    entries.set(bytesToHex(key), entry);
    return entry;
  };
  return client;
}

/** One record for each combination of status, flags, present fields and roles of the viewer. */
async function distinctRecords(client: TaskClient) {
  const of = idToText("acct", await client.me());
  const outline = (_: string, value: unknown) => {
    if (typeof value === "number") return value > 0;
    if (Array.isArray(value)) return value.length > 0;
    return typeof value === "string" && value !== of && !/^(?:[A-Z_]+|none)$/.test(value) ? "" : value;
  };
  const byOutline = new Map<string, { readonly id: string; readonly unit: string }>();
  for (const entity of catalog.entities) {
    if (!hasColumns(entity) || entity.linkIndex === undefined) continue;
    for (const { id, record } of (await client.api.list(entity, { of }).catch(ignoreDenial))?.items ?? [])
      byOutline.set(JSON.stringify(toJson(entity.value, record), outline), {
        id: `${toJson(entity.key, id)}`,
        unit: entity.idKind === "lot" ? `${valueAt(record, "unit")}` : "",
      });
  }
  return [...byOutline.values()];
}

async function requiredEntries(task: AnyTask, answers: Answers, unit: string): Promise<Entries> {
  const required = Object.entries(task.input).filter(
    ([, { options }]) => options.isRequired && !options.condition,
  );
  const entries = required.map(async ([name, field]) => {
    const { control } = field.kind;
    if (control.kind === "choice") return [name, control.choices[0]] as const;
    if (field.kind.argument === "quantity") return [name, `1${unit}`] as const;
    const answer = answers({ task, field, label: field.options.label, placeholder: "", chosen: [] });
    return [name, typeof answer === "string" ? answer : await fileInputOf(answer)] as const;
  });
  return Object.fromEntries(await Promise.all(entries));
}

export async function previewOffers(viewer: TaskClient, answers: Answers) {
  const client = previewingClient(viewer);
  const tasks = (await loadAllTasks()).filter((it) => it.operations.length > 0);
  const [accepted, refused]: [string[], string[]] = [[], []];
  for (const { id, unit } of await distinctRecords(client))
    for (const { task, fixed } of await tasksForRecord(client, id, tasks)) {
      const entries = { ...(await requiredEntries(task, answers, unit)), ...fixed };
      const outcome = await performTask(client, task, entries).catch((error: unknown) => error);
      const failure = outcome instanceof DryRunStop ? outcome.refusal : outcome;
      if (failure === undefined) accepted.push(task.name);
      if (isForeseeable(task, id, failure))
        refused.push(`${task.name} on ${(await recordTitle(client, id)) ?? id}: ${failure.message}`);
    }
  return { accepted, refused };
}

/** Each line leaves goods or an order in a state that the forms do not need. */
export const MORE_STATES = [
  "part create SHIM",
  "production lot import SHIM 9 --number FAILED",
  "production batch inspect FAILED --sample 2 --defective 2",
  "production lot import SHIM 9 --number LOST",
  "production lot write-off LOST 9",
  "production batch create SHIM 9 --number MADE",
  "shipment despatch DN-72 --to sue --lot MADE=2",
  "purchase create PO-2 --from sue --line SHIM=5",
  "part retire WASHER",
];
