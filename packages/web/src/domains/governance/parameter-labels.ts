/** The governance parameters in plain words. */

import { formatShare } from "@touchmark/client/files";
import { formatSize } from "@touchmark/client/text";
import type { ParameterName } from "@touchmark/state";
import type { ParameterLabel } from "../../declarations/domain.ts";
import { findDeclared } from "../../declarations/registry.ts";
import { countOf, humanize } from "../../ui/text.ts";

export const PARAMETER_GROUPS: Readonly<Record<ParameterLabel["group"], string>> = {
  orders: "Orders and quotes",
  money: "Money",
  designs: "Designs and files",
  production: "Production and seals",
  accounts: "Accounts and keys",
  governance: "Governance",
  transactions: "Transactions",
  consensus: "Consensus",
  channels: "Private channels",
};

export function parameterLabel(name: ParameterName): ParameterLabel {
  return findDeclared((it) => it.parameterLabels, name) ?? { group: "governance", label: humanize(name) };
}

const MIB = 1_048_576;
const UNIT_FORMATS: Readonly<Record<NonNullable<ParameterLabel["unit"]>, (value: number) => string>> = {
  basisPoints: formatShare,
  minorUnits: (it) => countOf(it, "minor unit"),
  mebibytes: (it) => formatSize(it * MIB),
  switch: (it) => (it === 1 ? "Yes" : "No"),
};
const DURATION_UNITS: Readonly<Record<string, string>> = { d: "day", h: "hour", m: "minute", s: "second" };

/** Turns a value as the SDK writes it, such as `1d12h` or `150`, into "1 day 12 hours" or "1.5%". */
export function parameterValueText(name: ParameterName, value: string): string {
  const { unit } = parameterLabel(name);
  if (unit !== undefined) return UNIT_FORMATS[unit](Number(value));
  const parts = [...value.matchAll(/(\d+)([a-z]*)/g)].map(([, count, suffix = ""]) => {
    const word = DURATION_UNITS[suffix];
    return word === undefined
      ? `${Number(count).toLocaleString("en-GB")} ${suffix}`.trim()
      : countOf(Number(count), word);
  });
  return parts.join(" ");
}
