/** Values that the buffer stores as JSON text. */
import { fromJson, isRejection, type Schema, toJson } from "@touchmark/core";

export function toStored<T>(schema: Schema<T>, value: T): string {
  return JSON.stringify(toJson(schema, value));
}

export function fromStored<T>(schema: Schema<T>, text: string): T {
  const value = fromJson(schema, JSON.parse(text));
  if (isRejection(value)) throw new Error(`the buffer holds an invalid value: ${value}`);
  return value;
}
