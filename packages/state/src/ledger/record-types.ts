import type { Schema } from "@touchmark/core";

/**
 * Gives its type to a record that was read by the kind of its id. It compares the kinds and validates no field, so do
 * not pass the public part of a record.
 */
export function isRecordOf<V>(
  entity: { readonly idKind: string | undefined; readonly value: Schema<V> },
  kind: string | undefined,
  record: unknown,
): record is V {
  return record !== undefined && kind !== undefined && kind === entity.idKind;
}
