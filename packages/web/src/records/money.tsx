import { formatMoney } from "@touchmark/client/text";
import { LoadingText } from "../ui/states.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { useCached } from "./cache.ts";

/** An amount in minor units, shown as "12.50 EUR". */
export function Money({ amount, currency }: { readonly amount: number; readonly currency: string }) {
  const format = useCached(`currency ${currency}`, (client) => client.currency(currency));
  if (format.status === "loading") return <LoadingText />;
  return (
    <span class="number money">
      {format.status === "done" ? formatMoney(amount, format.value) : "Unavailable"}
    </span>
  );
}

/** A column of amounts. `of` returns a row's amount and its currency. */
export function moneyColumn<Row>(header: string, of: (row: Row) => readonly [number, string]): Column<Row> {
  const cell = (row: Row) => {
    const [amount, currency] = of(row);
    return <Money amount={amount} currency={currency} />;
  };
  return { header, number: true, cell };
}
