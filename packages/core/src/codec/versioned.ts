/** W-31: extends a format without changing the bytes of existing values. A schema keeps its earlier formats. */
import { optional, type Schema, schemaAt } from "./schema.ts";

/** An optional field at the end of a tuple or variant kind, which takes no bytes while it is absent. */
export interface TrailingField<T> extends Schema<T | undefined> {
  readonly isTrailing: true;
}

/** A format that `version` widens, as with a new choice or a longer list. `after` must read all that `before` does. */
export function extended<T>(version: number, before: Schema<NoInfer<T>>, after: Schema<T>): Schema<T> {
  if (after.previous !== undefined && after.maxVersion > version)
    return { ...after, previous: extended<unknown>(version, before, after.previous) };
  return { ...after, maxVersion: version, previous: schemaAt(before, version - 1) };
}

/** An optional field that must follow all other kinds of field. Callers can leave it out. */
export function trailing<T>(schema: Schema<T>): TrailingField<T> {
  return added(1, schema);
}

/** A field that `version` adds. It must follow all fields of earlier versions. */
export function added<T>(version: number, schema: Schema<T>): TrailingField<T> {
  const { maxVersion, previous } = schema;
  return {
    ...optional(schema),
    maxVersion: Math.max(version, maxVersion),
    previous: previous !== undefined && maxVersion > version ? added(version, previous) : undefined,
    isTrailing: true,
  };
}
