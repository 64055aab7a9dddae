import { type Fields, type Kinds, type Schema, variant } from "@touchmark/core";

/** A decoded operation, timer or event: its name in `kind`, plus its fields. */
export type Named = { readonly kind: string } & Readonly<Record<string, unknown>>;

export interface Entry {
  readonly name: string;
  readonly number: number;
  readonly fields: Fields;
}

/** Stands in for an empty list of entries, because a `variant` schema needs at least one kind. */
const NO_KINDS: Kinds = { none: [0, {}] };

export function schemaOf(entries: readonly Entry[]): Schema<Named> {
  const kinds: Kinds = Object.fromEntries(
    entries.map(({ name, number, fields }) => [name, [number, fields] as const]),
  );
  return variant(entries.length === 0 ? NO_KINDS : kinds);
}
