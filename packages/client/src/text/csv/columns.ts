/** The CSV columns of a schema. They do not depend on the rows, so every page has the same header. */
import { Nanos, propertiesOf, type Shape } from "@touchmark/core";
import { exactTimeText } from "../time-text.ts";

export interface CsvColumn {
  /** The path of the field, such as `terms.unitPrice`. */
  readonly name: string;
  readonly shape: Shape;
  /** Reads the field from a value in its JSON form. */
  read(json: unknown): unknown;
}

function fieldAt(json: unknown, path: readonly string[]): unknown {
  return path.reduce<unknown>((value, name) => propertiesOf(value)[name], json);
}

function timeOf(json: unknown): string | undefined {
  return typeof json === "string" ? exactTimeText(Nanos.of(BigInt(json))) : undefined;
}

function variantFields(json: unknown): object | undefined {
  const entries = Object.entries(propertiesOf(json)).filter(([name]) => name !== "kind");
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** A nested field gets its own column. A list, and the fields of a variant, stay JSON in one column. */
export function csvColumns(shape: Shape, path: readonly string[] = []): readonly CsvColumn[] {
  const name = path.join(".");
  const read = (json: unknown) => fieldAt(json, path);
  switch (shape.kind) {
    case "optional":
      return csvColumns(shape.of, path);
    case "tuple":
      return Object.entries(shape.fields).flatMap(([field, it]) => csvColumns(it, [...path, field]));
    case "variant":
      return [
        { name: [...path, "kind"].join("."), shape, read: (json) => fieldAt(json, [...path, "kind"]) },
        { name: [...path, "fields"].join("."), shape, read: (json) => variantFields(read(json)) },
      ];
    case "u64":
      return [{ name, shape, read: (json) => timeOf(read(json)) }];
    default:
      return [{ name, shape, read }];
  }
}
