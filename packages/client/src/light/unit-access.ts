/** U-23: reads of a unit that only some callers may make. */
import type { Id } from "@touchmark/core";
import { hiddenParts, type Keyspace, type PublicUnit, type UnitDetails, units } from "@touchmark/state";
import { ignoreDenial } from "../errors.ts";

/** Accepts a denial only if the proven record says that the passport is restricted. */
export function unlessRestricted<T>({ passport }: PublicUnit, read: Promise<T>): Promise<T | undefined> {
  return passport === "restricted" ? read.catch(ignoreDenial) : read;
}

/** A unit's holders get its assembly and every part. Other callers get the parts that its details show. */
export async function readUnitLinks(
  source: { get<K, V>(space: Keyspace<K, V>, key: K): Promise<V | undefined> },
  id: Id<"unit">,
  details: Pick<UnitDetails, "parts">,
) {
  const full = await source.get(units, id).catch(ignoreDenial);
  const parts = full?.children ?? details.parts;
  const hasHidden = full !== undefined && parts.some((it) => it.unit === undefined);
  const hidden = hasHidden ? await source.get(hiddenParts, id).catch(ignoreDenial) : undefined;
  const known = parts.map((part) => hidden?.find((it) => it.slot === part.slot) ?? part);
  return { parent: full?.parent, parts: shownParts(known) };
}

export function shownParts(parts: UnitDetails["parts"]) {
  return parts.flatMap(({ unit, slot }) => (unit === undefined ? [] : [{ unit, slot }]));
}
