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
  "arbiter's fee": "Arbiter's fee",
  refund: "Refund",
  "early refund": "Refund at the final deadline",
  compensation: "Compensation from the maker",
};

export function payoutLabel({ purpose, isInvoiced }: OrderPayout): string {
  return isInvoiced ? `${PURPOSES[purpose]}, by invoice` : PURPOSES[purpose];
}

interface AmountRowProps {
  readonly label: ComponentChildren;
  readonly note?: ComponentChildren;
  readonly amount: number;
  readonly currency: string;
  readonly isTotal?: boolean;
  /** The amount is a part of the total above it. */
  readonly isPart?: boolean | undefined;
}

function amountRowClass(isTotal = false, isPart = false): string | undefined {
  if (isTotal) return "amounts-total";
  return isPart ? "amounts-part" : undefined;
}

/** One row of a `dl` with the class `amounts`. */
export function AmountRow({ label, note, amount, currency, isTotal, isPart }: AmountRowProps) {
  return (
    <div class={amountRowClass(isTotal, isPart)}>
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
  ...props
}: Pick<AmountRowProps, "currency" | "isPart"> & {
  readonly payouts: readonly OrderPayout[];
}) {
  return (
    <>
      {payouts.map((it) => (
        <AmountRow
          {...props}
          label={payoutLabel(it)}
          note={it.payee && <ParticipantName id={it.payee} />}
          amount={it.amount}
        />
      ))}
    </>
  );
}

export function Notes({ notes }: { readonly notes: readonly ComponentChildren[] }) {
  if (notes.length === 0) return null;
  return (
    <ul class="notes">
      {notes.map((note) => (
        <li>{note}</li>
      ))}
    </ul>
  );
}
