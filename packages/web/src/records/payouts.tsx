/** Who receives what from an order. */
import type { OrderPayout } from "@touchmark/tasks/internal/trade";
import type { ComponentChildren } from "preact";
import { ParticipantName } from "./links.tsx";
import { Money } from "./money.tsx";
import "./trade.css";

const PURPOSES: Readonly<Record<OrderPayout["purpose"], string>> = {
  maker: "Maker",
  shipping: "Shipping",
  tax: "Tax",
  royalty: "Designer's royalty",
  "kit fee": "Kit author's fee",
  "community fund": "Community fund",
  inspection: "Inspection",
  "on shipping": "Paid on shipping",
  "on delivery": "Paid on delivery",
  "arbiter's fee": "Arbiter's fee",
  refund: "Refund",
  "forfeited bond": "From the maker's bond",
};

interface AmountRowProps {
  readonly label: ComponentChildren;
  readonly note?: ComponentChildren;
  readonly amount: number;
  readonly currency: string;
  readonly isTotal?: boolean;
}

/** One row of a `dl` with the class `amounts`. */
export function AmountRow({ label, note, amount, currency, isTotal }: AmountRowProps) {
  return (
    <div class={isTotal ? "amounts-total" : undefined}>
      <dt>
        {label} {note && <span class="muted">{note}</span>}
      </dt>
      <dd>
        <Money amount={amount} currency={currency} />
      </dd>
    </div>
  );
}

export function PayoutRows({
  payouts,
  currency,
}: {
  readonly payouts: readonly OrderPayout[];
  readonly currency: string;
}) {
  return (
    <>
      {payouts.map(({ payee, purpose, amount, isInvoiced }) => (
        <AmountRow
          label={isInvoiced ? `${PURPOSES[purpose]}, by invoice` : PURPOSES[purpose]}
          note={payee && <ParticipantName id={payee} />}
          amount={amount}
          currency={currency}
        />
      ))}
    </>
  );
}

export function Notes({ notes }: { readonly notes: readonly string[] }) {
  if (notes.length === 0) return null;
  return (
    <ul class="notes">
      {notes.map((note) => (
        <li>{note}</li>
      ))}
    </ul>
  );
}
