/** A recovery replaces the key, but cancels nothing that a thief signed. */
export function TheftAdvice() {
  return (
    <p class="muted small">
      The ledger still collects debts that a thief accepted with your old key. After a recovery, open your{" "}
      <a href="/lists/invoices?role=debtor">invoices to pay</a>, and enter the date of the theft. If a
      creditor does not waive a false invoice, ask a registrar for a new account. Transfer your money, goods
      and designs to it, and tell your customers to use it.
    </p>
  );
}
