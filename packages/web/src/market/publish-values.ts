/** The text in the publishing form, and its conversion to a design's options. */
import {
  type CurrencyFormat,
  type DesignOptions,
  parseMaterial,
  parseMoney,
  parseShare,
  parseTolerances,
  REMIX_BPS_DEFAULT,
  type Version,
} from "@touchmark/client";

/** A dimension that an inspector measures, in millimetres. */
export interface DimensionValues {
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
}

export const INITIAL_VALUES: Omit<PublishValues, "currency"> = {
  ...{ title: "", description: "", tags: "", licence: "", price: "", accessFee: "" },
  ...{ material: "", gramsMin: "", gramsMax: "", sizeDeviation: "", dimensions: [] },
  policy: "licensed",
  remix: "open",
  remixPercent: `${REMIX_BPS_DEFAULT / 100}`,
};

/** `isMeasured` is false for a file whose size is unknown, for which the form hides the overall tolerance. */
export function optionsOf(
  values: PublishValues,
  currency: CurrencyFormat,
  isMeasured: boolean,
): DesignOptions {
  const { title, description, policy, remix, material, gramsMin, gramsMax, sizeDeviation, dimensions } =
    values;
  const amountOf = (text: string) => (text.trim() === "" ? undefined : parseMoney(text.trim(), currency));
  const tolerances = [
    ...(isMeasured && sizeDeviation.trim() !== "" ? [`±${sizeDeviation.trim()}mm`] : []),
    ...dimensions.map((it) => `${it.name}=${it.nominal.trim()}mm±${it.deviation.trim()}mm`),
  ];
  return {
    ...{ title, description, policy, remix },
    tags: values.tags.split(",").filter((it) => it.trim() !== ""),
    licence: values.licence || undefined,
    price: parseMoney(values.price.trim(), currency),
    accessFee: policy === "open" ? undefined : amountOf(values.accessFee),
    remixBps: remix === "none" ? undefined : parseShare(`${values.remixPercent.trim()}%`),
    materials:
      material.trim() === "" ? [] : [parseMaterial(`${material}=${gramsMin.trim()}g..${gramsMax.trim()}g`)],
    tolerances: tolerances.flatMap(parseTolerances),
  };
}
