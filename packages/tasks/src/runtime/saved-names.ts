/**
 * Remembers what the names in a request meant. A task changes the ledger, so "Wheel hub" can mean another order when
 * the user repeats an interrupted command. That would be a new request, which could pay a second time.
 */
import type { TaskClient } from "./client.ts";
import type { Entries, TaskInput } from "./input.ts";
import { storageName } from "./run.ts";

const NAMES_KEY = "names";

interface SavedNames {
  /** The run that the names led to. They apply only while it may have changed the ledger. */
  readonly run: string;
  readonly names: readonly (readonly [string, string])[];
}

interface Request {
  readonly task: string;
  readonly entries: Entries;
  inputWith(names: Map<string, string>): TaskInput;
}

function textsOf(entries: Entries): unknown {
  return Object.entries(entries)
    .map(([name, value]) => [
      name,
      ...[value ?? []].flat().map((it) => (typeof it === "string" ? it : it.name)),
    ])
    .filter(([, first]) => first !== undefined && first !== "")
    .toSorted(([a = ""], [b = ""]) => (a < b ? -1 : 1));
}

export async function withSavedNames<T>(
  client: TaskClient,
  { task, entries, inputWith }: Request,
  use: (input: TaskInput) => Promise<T>,
): Promise<T> {
  const { store, options } = client;
  const name = storageName([NAMES_KEY, await client.runId(task, textsOf(entries)), textsOf(entries)]);
  const outbox = store.open(name);
  const stored = await outbox.get(NAMES_KEY);
  const saved: SavedNames | undefined = stored && JSON.parse(new TextDecoder().decode(stored.bytes));
  const isResumed = saved !== undefined && (await client.hasEffects(saved.run));
  const input = inputWith(new Map(isResumed ? saved.names : []));
  const run = await client.runId(task, await input.identity());
  if (input.names.size === 0) return await use(input);
  if (!isResumed) {
    const bytes = new TextEncoder().encode(
      JSON.stringify({ run, names: [...input.names] } satisfies SavedNames),
    );
    // A concurrent command with the same words has saved its names, and this one must use them too.
    if (!(await outbox.replace(NAMES_KEY, stored, { fingerprint: NAMES_KEY, bytes })))
      return await withSavedNames(client, { task, entries, inputWith }, use);
  }
  try {
    const result = await use(input);
    if (options.idempotencyKey === undefined) await store.remove(name);
    return result;
  } catch (error) {
    if (!(await client.hasEffects(isResumed ? saved.run : run))) await store.remove(name);
    throw error;
  }
}
