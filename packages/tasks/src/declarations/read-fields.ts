import { PERIOD_QUERY } from "@touchmark/api";
import { ApiError, InputError, ignoreDenial } from "@touchmark/client";
import type { Id, IdKind } from "@touchmark/core";
import type { Entity } from "@touchmark/state";
import { field } from "../fields/field.ts";
import { resolve } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Field } from "../runtime/field.ts";

/** The argument that names a record. Unlike `field.record`, it works for a reader that has no key. */
export function subjectField<Kind extends IdKind, V>(
  entity: Entity<Id<Kind>, V>,
  hint: string,
  find: (client: TaskClient, text: string) => Promise<{ readonly id: Id<Kind> }> = (client, text) =>
    resolve(client, entity, text),
): Field<Id<Kind>> {
  return field
    .parsed<Id<Kind>>(
      entity.noun.replace(/^./, (it) => it.toUpperCase()),
      hint,
      {
        argument: entity.noun,
        parse: async (text, { client }) => (await find(client, text)).id,
      },
    )
    .positional();
}

/** Name the input `limit`. With --csv, its default is then infinite. */
export function limitField(rows: string, byDefault: number, max: number): Field<number, false> {
  return field.integer("Limit", `The most ${rows} to show`, 1, max).default(`${byDefault}`);
}

/** The inputs of a list that has pages. Its outputs end with `out.page`. */
export function pageFields(rows: string, byDefault: number, max: number) {
  const cursor = field.text("Cursor", "Start at the next page, using `next` of the previous page");
  return { limit: limitField(rows, byDefault, max), cursor: cursor.optional().flag("after") };
}

export function parsePeriodEnd(name: keyof typeof PERIOD_QUERY, text: string): number {
  const time = PERIOD_QUERY[name].read(text);
  if (time !== undefined) return time;
  throw new InputError(
    `invalid date ${JSON.stringify(text)}`,
    "Write it as 2027-02-01 or 2027-02-01T08:00:00Z.",
  );
}

function periodField(name: keyof typeof PERIOD_QUERY, label: string) {
  const hint = PERIOD_QUERY[name].description.replace(/\.$/, "");
  return field
    .parsed<number>(label, hint, { argument: "date", parse: (text) => parsePeriodEnd(name, text) })
    .optional();
}

/** The date filter of a list. */
export const PERIOD_FIELDS = { since: periodField("since", "Since"), until: periodField("until", "Until") };

/** Name the input `status`. */
export function statusField(statuses: readonly string[]) {
  return field.choice("Status", "Only items with this status", statuses).optional();
}

/** The participant that reads. Undefined if no key is selected, or if the key is not registered. */
export async function readerOf(client: TaskClient): Promise<Id<"acct"> | undefined> {
  const key = await client.publicKey().catch(() => undefined);
  return client.options.for ?? (key && (await client.holderOf(key)));
}

/** For an addition to a proven record, which must also be readable on a node whose index does not answer. */
export function unlessUnindexed(error: unknown): undefined {
  return error instanceof ApiError && error.code.startsWith("INDEX_") ? undefined : ignoreDenial(error);
}
