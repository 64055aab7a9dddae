/** The lookups and fields that core deposits and warranty claims share. */

import { InputError } from "@touchmark/client";
import { equalBytes, type Id, type IdKind, idToText, type Nanos } from "@touchmark/core";
import { type ListedEntity, publicUnits } from "@touchmark/state";
import { type Found, resolve } from "../records/names.ts";
import { resolveUnit } from "../records/production-names.ts";
import { findMine, onlyChoice } from "../records/related.ts";
import type { TaskClient } from "../runtime/client.ts";
import { keyText } from "../runtime/ids.ts";
import { suggest } from "../runtime/task.ts";

interface UnitCase {
  readonly status: string;
  /** Absent once the case has ended. */
  readonly until: Nanos | undefined;
}

/** Finds one of the caller's cases by its id, or by one of its units. An open case is preferred. */
export async function resolveByUnit<Kind extends IdKind, V extends UnitCase>(
  client: TaskClient,
  entity: ListedEntity<Id<Kind>, V>,
  text: string,
  unitsOf: (record: V) => readonly (Id<"unit"> | undefined)[],
  fits: (record: V, id: Id<Kind>) => boolean | Promise<boolean> = () => true,
): Promise<Found<Kind, V>> {
  if (text.startsWith(`${entity.idKind}1`)) return await resolve(client, entity, text);
  const mine = await findMine(client, entity, () => true);
  const casesOf = (unit: Id<"unit">) =>
    mine.filter((it) => unitsOf(it.record).some((own) => own && equalBytes(own, unit)));
  const related = new Set<Found<Kind, V>>();
  try {
    for (const it of casesOf((await resolveUnit(client, text)).id)) related.add(it);
  } catch (error) {
    if (!(error instanceof InputError) || error.code !== "NOT_FOUND") throw error;
    // An arbiter or a former holder cannot look the unit up, but its cases have the unit's id.
    for (const it of mine) {
      for (const unit of unitsOf(it.record)) {
        if (unit && (await client.get(publicUnits, unit))?.serial === text) related.add(it);
      }
    }
  }
  const all: Found<Kind, V>[] = [];
  for (const it of related) if (await fits(it.record, it.id)) all.push(it);
  const open = all.filter((it) => it.record.until !== undefined);
  const plural = entity.path.replace("-", " ");
  const describe = (it: Found<Kind, V>) => `${keyText(entity, it.id)}  ${it.record.status}`;
  const found = onlyChoice(open.length > 0 ? open : all, { plural, by: "its id" }, describe);
  if (found !== undefined) return found;
  throw new InputError(
    `you have no ${plural} for ${text}`,
    "Check the serial number, or give an id.",
    "NOT_FOUND",
  );
}

export function downloadHints(...files: readonly (Id<"file"> | undefined)[]) {
  return files.flatMap((it) => (it ? suggest("file.download", idToText("file", it)) : []));
}
