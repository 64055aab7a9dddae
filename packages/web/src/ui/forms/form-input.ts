import { InputError } from "@touchmark/client";

/** `label` is the field's label. */
export function parseCount(label: string, text: string, min: number, max: number): number {
  const count = /^\d+$/.test(text.trim()) ? Number(text) : Number.NaN;
  if (count >= min && count <= max) return count;
  throw new InputError(`${label}: expected a whole number from ${min} to ${max}`, "Correct the field.");
}

/** Splits a list that is separated by commas or line breaks. */
export function parseList(text: string): readonly string[] {
  return text
    .split(/[,\n]/)
    .map((it) => it.trim())
    .filter((it) => it !== "");
}
