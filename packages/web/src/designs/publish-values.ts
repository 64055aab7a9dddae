/** The text in the publishing form, and its conversion to a design's options. */
import { InputError } from "@touchmark/client";
import { formatShare, parseMaterial, parseShare, parseTolerances } from "@touchmark/client/files";
import { type CurrencyFormat, formatMoney, parseMoney } from "@touchmark/client/text";
import type { Version } from "@touchmark/state";
import type { Summary } from "@touchmark/tasks";
import { type DesignOptions, REMIX_BPS_DEFAULT } from "@touchmark/tasks/designs";
import type { PartValues } from "../trade/part-fields.tsx";
import { POLICIES, REMIX_RULES } from "./policies.tsx";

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
export function optionsOf(
  values: PublishValues,
  currency: CurrencyFormat,
  isMeasured: boolean,
): DesignOptions {
  const { title, description, policy, remix, material, gramsMin, gramsMax, sizeDeviation, dimensions } =
    values;
  const amountOf = (label: string, text: string) => {
    try {
      return parseMoney(text.trim(), currency);
    } catch (error) {
      throw error instanceof InputError ? new InputError(`${label}: ${error.message}`, error.advice) : error;
    }
  };
  const hasFee = policy !== "open" && values.accessFee.trim() !== "";
  const tolerances = [
    ...(isMeasured && sizeDeviation.trim() !== "" ? [`±${sizeDeviation.trim()}mm`] : []),
    ...dimensions.map((it) => `${it.name}=${it.nominal.trim()}mm±${it.deviation.trim()}mm`),
  ];
  return {
    ...{ title, description, policy, remix },
    tags: values.tags.split(",").filter((it) => it.trim() !== ""),
    licence: values.licence || undefined,
    price: amountOf("Royalty per unit", values.price),
    accessFee: hasFee ? amountOf("Access fee", values.accessFee) : undefined,
    remixBps: remix === "none" ? undefined : parseShare(`${values.remixPercent.trim()}%`),
    materials:
      material.trim() === "" ? [] : [parseMaterial(`${material}=${gramsMin.trim()}g..${gramsMax.trim()}g`)],
    tolerances: tolerances.flatMap(parseTolerances),
  };
}

/** Publishing takes several transactions, and the first one shows only a digest. This covers all of them. */
export function summaryOf(
  { title, policy, remix }: PublishValues,
  { price, accessFee, remixBps }: DesignOptions,
  currency: CurrencyFormat,
): Summary {
  const lines = {
    Access: POLICIES.find((it) => it.value === policy)?.label,
    "Royalty per unit": formatMoney(price ?? 0, currency),
    "Access fee": accessFee === undefined ? undefined : formatMoney(accessFee, currency),
    "Who may remix": REMIX_RULES.find((it) => it.value === remix)?.label,
    "Your share of a remix": remixBps === undefined ? undefined : formatShare(remixBps),
  };
  return {
    title: `Publish ${title}`,
    lines: Object.entries(lines).flatMap(([label, value]) => (value === undefined ? [] : [{ label, value }])),
    notes: [
      "You sign a claim to the file first. Further transactions store the files and register these terms.",
    ],
  };
}
