import { useState } from "preact/hooks";
import { DecimalField } from "../../ui/forms/fields.tsx";

export interface Quantity {
  readonly name: string;
  readonly label: string;
  readonly hint?: string;
  /** The unit in which the user types the quantity. */
  readonly unit: string;
  readonly required: boolean;
  readonly problemWith?: (text: string) => string | undefined;
}

/** One input for each quantity. The entries have the form "width=40.02mm". */
export function useQuantities(quantities: readonly Quantity[]) {
  const [texts, setTexts] = useState<Readonly<Record<number, string>>>({});
  return {
    clear: () => setTexts({}),
    entries: quantities.flatMap(({ name, unit }, at) => {
      const text = texts[at]?.trim();
      return text ? [`${name}=${text}${unit}`] : [];
    }),
    controls: quantities.map((it, at) => (
      <DecimalField
        {...it}
        error={it.problemWith?.(texts[at] ?? "")}
        value={texts[at] ?? ""}
        onChange={(text) => setTexts((before) => ({ ...before, [at]: text }))}
      />
    )),
  };
}
