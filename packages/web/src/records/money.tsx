import { formatMoney } from "@touchmark/client/text";
import { LoadingText } from "../ui/states.tsx";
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
