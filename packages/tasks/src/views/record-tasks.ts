import { entityOfId } from "@touchmark/client/text";
import type { TaskClient } from "../runtime/client.ts";
import { currencyOfRecord, viewerOf } from "../runtime/input.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { type AnyTask, recordFieldOf } from "../runtime/task-runner.ts";

/** The tasks that the caller can start on a record. Some take the whole record, and some only its public part. */
export async function tasksForRecord(client: TaskClient, text: string, tasks: readonly AnyTask[]) {
  const parsed = entityOfId(text);
  if (parsed === undefined) return [];
  const viewer = await viewerOf(client);
  const reads = new Map<string, Promise<unknown>>();
  const fitting = tasks.map(async (task) => {
    const field = recordFieldOf(task);
    if (field?.control.entity.idKind !== parsed.kind) return [];
    const { entity } = field.control;
    if (!reads.has(entity.name)) reads.set(entity.name, getIfReadable(client, entity, parsed.id));
    const record = await reads.get(entity.name);
    if (record === undefined || !(await field.control.fits(record, viewer, parsed.id))) return [];
    return [{ task, fixed: { [field.name]: text }, currency: currencyOfRecord(record) }];
  });
  return (await Promise.all(fitting)).flat();
}
