/** Runs one task on several records. */
import { InputError, TransactionError } from "@touchmark/client";
import { type Id, type IdKind, must } from "@touchmark/core";
import { recordName } from "../records/record-names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { keyText, shortIdText } from "../runtime/ids.ts";
import type { Entries } from "../runtime/input.ts";
import { APPROVAL_PENDING } from "../runtime/run.ts";
import { type AnyTask, recordFieldOf } from "../runtime/task.ts";
import { performTask, type TaskResult } from "./task-result.ts";

/** After these errors the user has stopped, or the outcome is unknown. */
const STOPPING_CODES: readonly string[] = ["CANCELLED", "OUTCOME_PENDING"];

function affectsOneRecord(error: unknown): error is InputError | TransactionError {
  const isRefusal = error instanceof InputError || error instanceof TransactionError;
  return isRefusal && !STOPPING_CODES.includes(error.code);
}

/**
 * Asks once, with the proven name of each record. A task that moves money still asks for each payment. Each record
 * has its own transaction, so a refusal does not stop the others. The error then lists the refused records.
 */
export async function performForEach(
  client: TaskClient,
  task: AnyTask,
  ids: readonly Id<IdKind>[],
  entries: Entries = {},
): Promise<TaskResult> {
  const field = must(recordFieldOf(task), "a task with a record");
  const { entity } = field.control;
  const records = await client.getMany(entity, ids);
  const named = await Promise.all(
    ids.map(async (key, at) => {
      const id = keyText(entity, key);
      const name = await recordName(client, entity.idKind ?? "", key, records[at]);
      return { id, name: name ?? shortIdText(id) };
    }),
  );
  const value = named.map((it) => it.name).join(", ");
  await client.confirmNow({ title: task.summary, lines: [{ label: `${ids.length} selected`, value }] });
  const failures: string[] = [];
  let requested = 0;
  for (const [done, { id, name }] of named.entries()) {
    client.progress({ message: name, done, total: ids.length });
    try {
      await performTask(client, task, { ...entries, [field.name]: id });
    } catch (error) {
      if (client.signal.aborted || !affectsOneRecord(error)) throw error;
      if (error.code === APPROVAL_PENDING) requested++;
      else failures.push(`${name}: ${error.message}. ${error.advice}`.trim());
    }
  }
  const done = `${ids.length - failures.length - requested} of ${ids.length} done`;
  const outcome = requested > 0 ? `${done}, ${requested} sent for approval` : done;
  if (failures.length > 0) {
    throw new InputError(`${outcome}, ${failures.length} failed`, failures.join("\n"), "PARTLY_DONE");
  }
  return { message: `${task.title}: ${outcome}.`, fields: {}, details: {} };
}
