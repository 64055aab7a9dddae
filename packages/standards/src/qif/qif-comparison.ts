/** Compares one serial number's results in a QIF file with a design's characteristics. */
import type { Characteristic } from "@touchmark/state";
import { ceil, floor, multiply } from "./fraction.ts";
import { codeOf, factorTo, listNames, worstValue } from "./qif-characteristics.ts";
import type { QifDocument, QifResult } from "./qif-document.ts";

interface ComparedCharacteristic extends Characteristic {
  readonly value: number;
  readonly isWithin: boolean;
}

export interface QifComparison {
  /** In the order of the design's characteristics. Complete only if there are no problems. */
  readonly results: readonly ComparedCharacteristic[];
  /** Why the results cannot be recorded. */
  readonly problems: readonly string[];
  readonly warnings: readonly string[];
}

function listed(text: string, codes: readonly string[]): readonly string[] {
  return codes.length === 0 ? [] : [`${text}: ${listNames(codes)}`];
}

export function compareWithDesign(
  document: QifDocument,
  result: QifResult,
  design: readonly Characteristic[],
): QifComparison {
  const unused = new Map(document.characteristics.map((it) => [codeOf(it.name), it]));
  const results: ComparedCharacteristic[] = [];
  const codes: Record<"missing" | "otherUnit" | "otherLimits" | "rounded", string[]> = {
    missing: [],
    otherUnit: [],
    otherLimits: [],
    rounded: [],
  };
  for (const characteristic of design) {
    const { code, unit, lower, upper } = characteristic;
    const { name = code, dimension, limits } = unused.get(code) ?? {};
    unused.delete(code);
    const factor = dimension && factorTo(dimension, unit);
    const measured = factor && worstValue(result.values.get(name) ?? [], factor, characteristic);
    if (factor === undefined || measured === undefined) {
      (result.values.has(name) ? codes.otherUnit : codes.missing).push(code);
      continue;
    }
    const { value, isRounded } = measured;
    results.push({ ...characteristic, value, isWithin: lower <= value && value <= upper });
    if (isRounded) codes.rounded.push(code);
    const inFile = limits && [ceil(multiply(limits.lower, factor)), floor(multiply(limits.upper, factor))];
    if (inFile !== undefined && inFile.join() !== [lower, upper].join()) codes.otherLimits.push(code);
  }
  return {
    results,
    problems: [
      ...(design.length === 0
        ? ["the design has no tolerances. Its owner can add them from a QIF file in a new version"]
        : []),
      ...listed("the file has no value for", codes.missing),
      ...listed("the design and the file measure different quantities for", codes.otherUnit),
    ],
    warnings: [
      ...listed("The design does not have these characteristics, so they are only in the report", [
        ...unused.keys(),
      ]),
      ...listed("The file's tolerances differ from the design's, which the ledger uses", codes.otherLimits),
      ...listed("Values that are finer than the design's unit are rounded", codes.rounded),
    ].map((it) => `${it}.`),
  };
}
