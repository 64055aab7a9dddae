/** N-475: Prepares responses so that a client without the chain's custom modules can use them. */
import {
  catalog,
  derived,
  isCustomNumber,
  type Named,
  portableCode,
  type ReceiptSummary,
  registry,
} from "@touchmark/state";

const customKinds = derived(() => {
  const custom = [...registry.operations, ...registry.events].filter((it) => isCustomNumber(it.number));
  return new Set(custom.map((it) => it.name));
});

export function isCustom({ kind }: Named): boolean {
  return customKinds().has(kind);
}

/** The field is absent unless it is true, because released clients reject unknown fields. */
export function customKindsField(values: readonly Named[]): { readonly hasCustomKinds?: true } {
  return values.some(isCustom) ? { hasCustomKinds: true } : {};
}

export function withPortableCode(summary: ReceiptSummary): ReceiptSummary {
  const { refusal } = summary;
  return refusal === undefined
    ? summary
    : { ...summary, refusal: { ...refusal, code: portableCode(catalog, refusal.code) } };
}
