/**
 * Remembers what the names in a request meant. A task changes the ledger, so "Wheel hub" can mean another order when
 * the user repeats an interrupted command. That would be a new request, which could pay a second time.
 */
import type { OutboxEntry } from "@touchmark/client";
import type { TaskClient } from "./client.ts";
import type { Entries, TaskInput } from "./input.ts";
import { storageName } from "./run.ts";

const NAMES_KEY = "names";

interface Request {
  readonly task: string;
  readonly entries: Entries;
  inputWith(names: Map<string, string>): TaskInput;
  /** Whether the run that this input leads to may have changed the ledger. */
  isUnfinished(input: TaskInput): Promise<boolean>;
}

function textsOf(entries: Entries): unknown {
  return Object.entries(entries)
    .map(([name, value]) => [
      name,
      ...[value ?? []].flat().map((it) => (typeof it === "string" ? it : `${it.name} ${it.source.size}`)),
    ])
    .filter(([, first]) => first !== undefined && first !== "")
    .toSorted(([a = ""], [b = ""]) => (a < b ? -1 : 1));
}

/** The input with the saved names. They apply only while their run is unfinished. */
async function resumedInput(
  request: Request,
  stored: OutboxEntry | undefined,
): Promise<TaskInput | undefined> {
  if (stored === undefined) return undefined;
  const names: [string, string][] = JSON.parse(new TextDecoder().decode(stored.bytes));
  const input = request.inputWith(new Map(names));
  return (await request.isUnfinished(input)) ? input : undefined;
}

export async function withSavedNames<T>(
  client: TaskClient,
  request: Request,
  use: (input: TaskInput) => Promise<T>,
): Promise<T> {
  const { store, options } = client;
  const texts = textsOf(request.entries);
  const name = storageName([NAMES_KEY, await client.runId(request.task, texts), texts]);
  const outbox = store.open(name);
  const stored = await outbox.get(NAMES_KEY);
  const resumed = await resumedInput(request, stored);
  const input = resumed ?? request.inputWith(new Map());
  await input.all();
  if (input.names.size === 0) return await use(input);
  if (resumed === undefined) {
    const bytes = new TextEncoder().encode(JSON.stringify([...input.names]));
    // A concurrent command with the same words has saved its names, and this one must use them too.
    if (!(await outbox.replace(NAMES_KEY, stored, { fingerprint: NAMES_KEY, bytes }))) {
      return await withSavedNames(client, request, use);
    }
  }
  const saved = await outbox.entries();
  // After a failure the names stay, because a concurrent call may need them. They apply only to an unfinished run.
  const result = await use(input);
  if (options.idempotencyKey === undefined) await store.remove(name, saved);
  return result;
}
