/** N-483: the records that exist according to the proven contents, but that the evidence does not include. */
import { isEventName } from "@touchmark/state";
import type { DisclosedContents } from "./contents.ts";

interface Omissions {
  readonly inspections: boolean;
  readonly lots: boolean;
  /** Its parts or its assembly. */
  readonly units: boolean;
  /** The units that a lot was recycled from. Their recalls pass to what is made from the lot. */
  readonly recycledUnits: boolean;
}

function hasSourceLots({ record, jobLots }: DisclosedContents): boolean {
  if (record.kind === "unit") return jobLots?.length !== 0;
  return record.kind === "lot" && record.value.parents.length > 0;
}

/** Nobody signs the author's choices, so they are not used. Evidence includes all records of one kind, or none. */
export function omissionsOf(contents: DisclosedContents): Omissions {
  const { record, thread, materials = [], units = [] } = contents;
  const unit = record.kind === "unit" ? record.value : undefined;
  const lots = [...(record.kind === "lot" ? [record.value] : []), ...materials.map((it) => it.record)];
  const hasClosedInspection = thread?.some(
    (it) => isEventName(it.kind, "job.inspected") && it.disclosed === undefined,
  );
  const isRelated = unit !== undefined && (unit.parent !== undefined || unit.children.length > 0);
  return {
    inspections: unit !== undefined && hasClosedInspection !== false,
    lots: materials.length === 0 && hasSourceLots(contents),
    units: units.length === 0 && isRelated,
    recycledUnits: units.length === 0 && lots.some((it) => it.recycledFrom !== undefined),
  };
}
