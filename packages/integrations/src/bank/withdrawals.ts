/** Locks withdrawals and writes their payment files. */
import { op } from "@touchmark/client";
import { formatDecimal } from "@touchmark/client/text";
import { type Digest, equalBytes, type Id, type Nanos } from "@touchmark/core";
import { creditTransferXml } from "@touchmark/standards/bank";
import { freezes, isEvent, type Named } from "@touchmark/state";
import { paymentIdOf, type WithdrawalStatus } from "@touchmark/tasks/internal/payments";
import type { Bank } from "./bank.ts";
import { requireNotPaused } from "./ledger.ts";
import { newLockId } from "./outbox.ts";
import type { Withdrawal } from "./withdrawal-store.ts";

export function endWithdrawal(bank: Bank, hold: Id<"hold">, status: WithdrawalStatus): void {
  bank.withdrawals.setStatus(hold, status);
  bank.store.retryEntriesOf(hold);
  bank.outbox.removeMarkers(hold);
}

/** Keeps the withdrawals and the approvals in step with a verified event. */
export function applyEvent(bank: Bank, event: Named, time: Nanos): void {
  if (isEvent(event, "currency.approved", "currency.attested") && event.currency === bank.account.code) {
    if (event.kind === "currency.approved") bank.store.retryApprovals(event.credit);
    else if (event.dailyLimit !== undefined) bank.store.retryApprovals();
  }
  if (!isEvent(event, "pay.redeeming", "currency.honoured", "currency.refunded", "pay.redemptionExpired")) {
    return;
  }
  const { kind, currency, hold, holder, amount } = event;
  if (currency !== bank.account.code) return;
  if (kind === "pay.redeeming") bank.withdrawals.add({ hold, account: holder, amount, requestedAt: time });
  else endWithdrawal(bank, hold, kind === "currency.honoured" ? "paid" : "refunded");
}

/** The proven hold, if it is an open withdrawal of this issuer's currency. */
export async function readWithdrawal({ ledger, issuer, account }: Bank, id: Id<"hold">) {
  const hold = await ledger.hold(id);
  if (hold?.owner.kind !== "redemption") return undefined;
  const isOwn = equalBytes(hold.owner.issuer, issuer) && hold.currency === account.code;
  return isOwn ? { ...hold, ...hold.owner } : undefined;
}

async function refund(bank: Bank, hold: Id<"hold">, lock: Digest | undefined, why: string): Promise<void> {
  await bank.ledger.submit([op("currency.refund", { hold, lock })]);
  endWithdrawal(bank, hold, "refunded");
  bank.log.warn(`Refunded the withdrawal ${paymentIdOf(hold)}, because ${why}.`);
}

async function isFrozen(bank: Bank, account: Id<"acct">): Promise<boolean> {
  return (await bank.ledger.get(freezes, { account, currency: bank.account.code })) === true;
}

/** BK-7: repeats a lock that a recovery has lost, for a payment that the bank has. No marker means no second file. */
export function relock(hold: Id<"hold">) {
  return op("currency.lock", { hold, lock: newLockId(), atBank: true });
}

async function lockWithdrawal(bank: Bank, { hold, account, status }: Withdrawal, payout: Digest) {
  const { ledger, outbox, withdrawals } = bank;
  if (status === "sent") await ledger.submit([relock(hold)]);
  // BK-9: a refund would let the holder repeat this at the issuer's cost. The holder has paid for the expiry.
  else if (withdrawals.payout(account, payout) === undefined) withdrawals.postpone(hold, ledger.now());
  else if (await isFrozen(bank, account)) await refund(bank, hold, undefined, "the balance is frozen");
  else await ledger.submit([op("currency.lock", { hold, lock: outbox.reserve(hold) })]);
}

export async function processWithdrawal(bank: Bank, withdrawal: Withdrawal): Promise<void> {
  const { account, outbox, withdrawals } = bank;
  const id = withdrawal.hold;
  let hold = await readWithdrawal(bank, id);
  if (hold !== undefined && hold.lock === undefined) {
    await lockWithdrawal(bank, withdrawal, hold.payout);
    hold = await readWithdrawal(bank, id);
  }
  // It is postponed, the event that ended it is still to come, or the node is behind.
  if (hold?.lock === undefined) return;
  const { payer, payout, left, lock } = hold;
  if (outbox.isReserved(id, lock.id)) {
    const creditor = withdrawals.payout(payer, payout);
    // The marker shows that no file has left.
    if (creditor === undefined) return await refund(bank, id, lock.id, "the server has lost its IBAN");
    // BK-8: no refund here. If it executed late, after an unfreeze had released the file, it would pay twice.
    if (await isFrozen(bank, payer)) return withdrawals.postpone(id, bank.ledger.now());
    await requireNotPaused(bank.ledger, bank.store);
    const xml = creditTransferXml({
      id: paymentIdOf(id),
      createdAt: new Date(),
      amount: formatDecimal(left, account.decimals),
      currency: account.code,
      debtor: account,
      creditor,
      remittance: `Touchmark withdrawal ${paymentIdOf(id)}`,
    });
    outbox.release(id, lock.id, xml);
    bank.log.info(`Wrote the payment ${paymentIdOf(id)} to the outbox.`);
  }
  outbox.removeMarkers(id);
  bank.store.db.transaction(() => {
    withdrawals.setStatus(id, "sent");
    withdrawals.removePayout(payer, payout);
  });
}
