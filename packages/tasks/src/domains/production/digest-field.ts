import type { Digest } from "@touchmark/core";
import { field } from "../../fields/field.ts";
import { type Entry, Field, type FieldContext } from "../../runtime/field.ts";
import { documentDigest } from "../../shared/files/documents.ts";

/** A file of which the ledger records only the digest. */
export function digestField(label: string, hint: string) {
  const { kind, options } = field.file(label, hint);
  const parse = async (entries: readonly Entry[], context: FieldContext) =>
    documentDigest(await kind.parse(entries, context));
  return new Field<Digest>({ control: kind.control, argument: kind.argument, parse }, options).optional();
}
