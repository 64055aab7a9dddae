/** CO-19: a file can show that a part was registered with the wrong unit, which can change until the part is used. */
import { ClientError, op } from "@touchmark/client";
import { formatUnit, nearestMeasurementIn, partLabel } from "@touchmark/client/text";
import type { Id } from "@touchmark/core";
import type { Part } from "@touchmark/state";
import type { Change } from "./changes.ts";
import type { FoundPart, OwnParts } from "./lookup.ts";
import { firstUnit, type Mention, type PartFields, unitIn } from "./new-parts.ts";
import type { Question } from "./questions.ts";
import { checkEach, groupsOf, type Row } from "./row.ts";
import { splitAmount } from "./units.ts";

const CORRECTION_COST = { stateBytes: 0, eventBytes: 200, quotaUnits: 1 };
const LISTED_CORRECTIONS_MAX = 50;

export interface UnitCorrection extends Change {
  /** For example "PAINT from pcs to oz". */
  readonly description: string;
}

export function partCorrection(
  rows: readonly Row[],
  version: Id<"vers">,
  { name, unit, hiddenName }: Part,
): Change {
  const reason = "Corrected by an import";
  return { rows, op: op("part.correct", { version, reason, name, unit, hiddenName }), cost: CORRECTION_COST };
}

function isConvertible(from: string, to: string): boolean {
  if (from === to) return true;
  try {
    nearestMeasurementIn({ digits: 0n, decimals: 0, unit: formatUnit(from) }, to);
    return true;
  } catch (error) {
    if (error instanceof ClientError && error.code === "MEASUREMENT_INVALID") return false;
    throw error;
  }
}

/** A default only fills empty cells, so it is no evidence against a part's unit. */
function statesUnit({ row, fields: { quantity, unit } }: Mention): boolean {
  return (row.has(unit) && !row.cells.get(unit)?.isDefault) || splitAmount(row.raw(quantity))[1] !== "";
}

async function correctionOf(
  part: FoundPart,
  mentions: readonly Mention[],
  parts: OwnParts,
): Promise<UnitCorrection | undefined> {
  const stated = await checkEach(mentions.filter(statesUnit), (it) => {
    const written = unitIn(it);
    return written === undefined ? undefined : { ...it, unit: written };
  });
  const differing = stated.filter((it) => !isConvertible(it.unit, part.unit));
  const unit = firstUnit(differing.map((it) => it.unit));
  if (unit === undefined) return undefined;
  const label = partLabel(part);
  const before = formatUnit(part.unit);
  const reject = (reason: string) => {
    for (const { row, fields } of differing) row.reject(fields.quantity, reason);
  };
  if (!part.isUnused) {
    reject(
      `${label} is already used with the unit ${before}. Give the quantity in that unit, or give the part a new revision.`,
    );
    return undefined;
  }
  // A quantity without a unit disagrees too, because the correction would change its meaning.
  const agreeing = new Set(differing.filter((it) => isConvertible(it.unit, unit)).map((it) => it.row));
  const other = mentions.find(
    (it) =>
      !agreeing.has(it.row) && (!it.fields.isAssembly || it.row.has(it.fields.quantity) || statesUnit(it)),
  );
  if (other !== undefined) {
    reject(
      `${label} has the unit ${before}, and row ${other.row.number} does not agree with ${formatUnit(unit)}. Give all of its rows one unit. The import can then correct the part, if it is still unused.`,
    );
    return undefined;
  }
  const description = `${label} from ${before} to ${formatUnit(unit)}`;
  const rows = mentions.map((it) => it.row);
  if (rows[0]?.raw("partUnits") === "correct") {
    parts.setUnit(part, unit);
    for (const { row, fields } of mentions) {
      row.note(fields.number, `the import corrects the unit of ${description}`);
    }
  } else {
    // The part's own bill waits too, because importing it would fix the old unit.
    for (const { row, fields } of mentions) {
      row.reject(
        fields.number,
        `an unused part has another unit. To change ${description}, set the default partUnits=correct.`,
      );
    }
  }
  return { ...partCorrection(rows, part.version, { ...part, unit }), description };
}

/** If the user has agreed to the corrections, `parts` gets the new units. Otherwise all of their rows are rejected. */
export async function planUnitCorrections(
  rows: readonly Row[],
  described: readonly PartFields[],
  parts: OwnParts,
): Promise<readonly UnitCorrection[]> {
  const mentions = rows.flatMap((row) =>
    described.flatMap((fields) => {
      const part = parts.find(row, fields.number);
      return part && !part.isNew && !part.isRetired ? [{ row, fields, part }] : [];
    }),
  );
  const groups = groupsOf(mentions, (it) => parts.keyOf(it.row, it.fields.number));
  return await checkEach(groups, (group) => correctionOf(group[0].part, group, parts));
}

export function describeCorrections(corrections: readonly UnitCorrection[]): string {
  const listed = corrections.slice(0, LISTED_CORRECTIONS_MAX).map((it) => it.description);
  const rest = corrections.length - listed.length;
  return listed.join(", ") + (rest > 0 ? ` and ${rest} more, which a dry run lists` : "");
}

export function correctionQuestions(corrections: readonly UnitCorrection[]): readonly Question[] {
  const choices = [
    { value: "keep", label: "No, refuse their rows" },
    { value: "correct", label: "Yes, correct the units" },
  ];
  const answer = corrections[0]?.rows[0]?.raw("partUnits");
  if (answer === undefined || choices.some((it) => it.value === answer)) return [];
  const text = `The file has other units for some unused parts. Do you want to change ${describeCorrections(corrections)}?`;
  return [{ text, option: "defaults", subject: "partUnits", choices }];
}
