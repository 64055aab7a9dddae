/** The text in the publishing form's own controls, and its conversion to the entries of the task. */

import { PIECES } from "@touchmark/client/files";
import type { Version } from "@touchmark/state";
import type { Entries } from "@touchmark/tasks";
import { type PartValues, partEntries } from "./part-fields.tsx";

/** A dimension that an inspector measures, in millimetres. */
interface DimensionValues {
  readonly name: string;
  readonly nominal: string;
  readonly deviation: string;
}

export interface PublishValues {
  readonly policy: Version["policy"];
  readonly material: string;
  readonly gramsMin: string;
  readonly gramsMax: string;
  /** The tolerance of the model's width, depth and height. */
  readonly sizeDeviation: string;
  readonly dimensions: readonly DimensionValues[];
  readonly parts: readonly PartValues[];
}

export const INITIAL_VALUES: PublishValues = {
  policy: "licensed",
  material: "",
  gramsMin: "",
  gramsMax: "",
  sizeDeviation: "",
  dimensions: [],
  parts: [],
};

/** `isMeasured` is false for a file whose size is unknown, for which the form hides the overall tolerance. */
export function entriesOf(values: PublishValues, isMeasured: boolean): Entries {
  const { policy, dimensions, parts } = values;
  const [material, deviation] = [values.material.trim(), values.sizeDeviation.trim()];
  return {
    policy,
    ...(policy === "open" && { accessFee: "" }),
    materials: [
      ...(material === "" ? [] : [`${material}=${values.gramsMin.trim()}g..${values.gramsMax.trim()}g`]),
      ...partEntries(parts, "bought").map((it) => `${it}${PIECES}`),
    ],
    parts: partEntries(parts, "design"),
    tolerances: [
      ...(isMeasured && deviation !== "" ? [`±${deviation}mm`] : []),
      ...dimensions.map((it) => `${it.name}=${it.nominal.trim()}mm±${it.deviation.trim()}mm`),
    ],
  };
}
