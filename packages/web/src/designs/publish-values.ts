/** The text in the publishing form, and its conversion to the entries of the task. */

import { PIECES } from "@touchmark/client/files";
import type { Version } from "@touchmark/state";
import type { Entries } from "@touchmark/tasks";
import { REMIX_BPS_DEFAULT } from "@touchmark/tasks/designs";
import { type PartValues, partEntries } from "./part-fields.tsx";

/** A dimension that an inspector measures, in millimetres. */
interface DimensionValues {
  readonly name: string;
  readonly nominal: string;
  readonly deviation: string;
}

export interface PublishValues {
  readonly title: string;
  readonly description: string;
  readonly tags: string;
  readonly policy: Version["policy"];
  /** Empty for the SDK's default. */
  readonly licence: string;
  readonly currency: string;
  readonly price: string;
  readonly accessFee: string;
  readonly remix: Version["remix"];
  readonly remixPercent: string;
  readonly material: string;
  readonly gramsMin: string;
  readonly gramsMax: string;
  /** The tolerance of the model's width, depth and height. */
  readonly sizeDeviation: string;
  readonly dimensions: readonly DimensionValues[];
  readonly parts: readonly PartValues[];
}

export const INITIAL_VALUES: Omit<PublishValues, "currency"> = {
  ...{ title: "", description: "", tags: "", licence: "", price: "", accessFee: "" },
  ...{ material: "", gramsMin: "", gramsMax: "", sizeDeviation: "", dimensions: [], parts: [] },
  policy: "licensed",
  remix: "open",
  remixPercent: `${REMIX_BPS_DEFAULT / 100}`,
};

/** `isMeasured` is false for a file whose size is unknown, for which the form hides the overall tolerance. */
export function entriesOf(values: PublishValues, isMeasured: boolean): Entries {
  const { title, description, tags, licence, currency, policy, remix, dimensions, parts } = values;
  const [material, deviation] = [values.material.trim(), values.sizeDeviation.trim()];
  return {
    ...{ title, description, tags, licence, currency, policy, remix },
    price: values.price.trim(),
    accessFee: policy === "open" ? undefined : values.accessFee.trim(),
    remixBps: remix === "none" ? undefined : values.remixPercent.trim(),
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
