/** Reads JSON values of unknown shape. */
import type { Json } from "@touchmark/core";

export interface JsonObject {
  readonly [name: string]: Json;
}

export function isJsonObject(value: Json | undefined): value is JsonObject {
  return typeof value === "object" && value !== null && !isJsonArray(value);
}

export function isJsonArray(value: Json | undefined): value is readonly Json[] {
  return Array.isArray(value);
}

/** JSON-LD treats a single value as a list with one item. */
export function itemsOf(value: Json | undefined): readonly Json[] {
  if (value === undefined) return [];
  return isJsonArray(value) ? value : [value];
}

/** The values at a path of field names. Lists along the path are flattened. */
export function valuesAt(value: Json, ...path: readonly string[]): readonly Json[] {
  return path.reduce(
    (values, name) => values.flatMap((it) => (isJsonObject(it) ? itemsOf(it[name]) : [])),
    itemsOf(value),
  );
}

export function stringsAt(value: Json, ...path: readonly string[]): readonly string[] {
  return valuesAt(value, ...path).filter((it) => typeof it === "string");
}
