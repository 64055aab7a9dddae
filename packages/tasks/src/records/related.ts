/** Infers what a request leaves out, such as the machine for a job, from the caller's own records. */

import { InputError } from "@touchmark/client";
import { type Id, type IdKind, idToText } from "@touchmark/core";
import type { ListedEntity } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import type { Found } from "./names.ts";

const CHOICES_SHOWN_MAX = 10;

/** The records that a node links to an id and that fit, each proven. A node can still omit some. */
export async function* linkedRecords<K, V>(
  client: TaskClient,
  entity: ListedEntity<K, V>,
  of: string,
  fits: (record: V) => boolean,
): AsyncGenerator<{ readonly id: K; readonly record: V }> {
  let after: string | undefined;
  do {
    const page = await client.api.list(entity, { of, signal: client.signal, ...(after ? { after } : {}) });
    for (const { id, record: claimed } of page.items) {
      const record = fits(claimed) ? await client.get(entity, id) : undefined;
      if (record !== undefined && fits(record)) yield { id, record };
    }
    after = page.next;
  } while (after !== undefined);
}

/** All of `linkedRecords`. */
export async function findRelated<Kind extends IdKind, V>(
  client: TaskClient,
  entity: ListedEntity<Id<Kind>, V>,
  of: string,
  where: (record: V) => boolean,
): Promise<readonly Found<Kind, V>[]> {
  const found: Found<Kind, V>[] = [];
  for await (const it of linkedRecords(client, entity, of, where)) found.push(it);
  return found;
}

/** Like `findRelated`, for the records that mention the caller. */
export async function findMine<Kind extends IdKind, V>(
  client: TaskClient,
  entity: ListedEntity<Id<Kind>, V>,
  where: (record: V, me: Id<"acct">) => boolean,
): Promise<readonly Found<Kind, V>[]> {
  const me = await client.me();
  return await findRelated(client, entity, idToText("acct", me), (it) => where(it, me));
}

/** The only choice, or undefined if there is none. Several are an error that lists them. `by` says how to name one. */
export function onlyChoice<T>(
  choices: readonly T[],
  { plural, by }: { readonly plural: string; readonly by: string },
  describe: (choice: T) => string,
): T | undefined {
  if (choices.length <= 1) return choices[0];
  const lines = choices.slice(0, CHOICES_SHOWN_MAX).map((it) => `\n  ${describe(it)}`);
  throw new InputError(
    `${choices.length} ${plural} fit`,
    `Choose one by ${by}:${lines.join("")}`,
    "AMBIGUOUS",
  );
}
