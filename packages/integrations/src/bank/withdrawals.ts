/** Locks withdrawals and writes their payment files. */
import { op } from "@touchmark/client";
import { formatDecimal } from "@touchmark/client/text";
import { Amount, type Digest, equalBytes, type Id, type Nanos, toId } from "@touchmark/core";
import { creditTransferXml } from "@touchmark/standards/bank";
import type { LedgerEvent } from "@touchmark/tasks";
import { paymentIdOf, type WithdrawalStatus } from "@touchmark/tasks/payments";
import type { Bank } from "./bank.ts";
import { requireNotPaused } from "./ledger.ts";
import { newLockId } from "./outbox.ts";
import type { Withdrawal } from "./withdrawal-store.ts";

const OUTCOMES: ReadonlyMap<string, WithdrawalStatus> = new Map([
  ["currency.honoured", "paid"],
  ["currency.refunded", "refunded"],
  ["currency.issuerDefaulted", "refunded"],
] as const);

const NO_IBAN = "the server does not have its IBAN";

export function endWithdrawal(bank: Bank, hold: Id<"hold">, status: WithdrawalStatus): void {
  bank.withdrawals.setStatus(hold, status);
  bank.store.retryEntriesOf(hold);
  bank.outbox.removeMarkers(hold);
}

/** Keeps the list of withdrawals in step with a verified event. */
export function applyEvent(bank: Bank, event: LedgerEvent, time: Nanos): void {
  const { kind, currency, hold, holder, amount } = event;
  if (currency !== bank.account.code || !(hold instanceof Uint8Array) || !(holder instanceof Uint8Array))
    return;
  const [id, outcome] = [toId("hold", hold), OUTCOMES.get(kind)];
  if (outcome !== undefined) endWithdrawal(bank, id, outcome);
  if (kind === "pay.redeeming")
    bank.withdrawals.add({
      hold: id,
      account: toId("acct", holder),
      amount: Amount.of(Number(amount)),
      requestedAt: time,
    });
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

async function lockWithdrawal(
  bank: Bank,
  { hold, account, amount, status }: Withdrawal,
  payout: Digest,
): Promise<void> {
  // BK-7: a recovery has lost the lock of a payment that the bank already has. No marker means no second file.
  const isAtBank = status === "sent";
  if (!isAtBank && bank.withdrawals.payout(account, payout) === undefined)
    return await refund(bank, hold, undefined, NO_IBAN);
  // BK-3: a client can state another amount to the server than to the ledger.
  if (!isAtBank && amount < bank.minWithdrawal)
    return await refund(bank, hold, undefined, "it is below the minimum");
  await bank.ledger.submit([
    op("currency.lock", { hold, lock: isAtBank ? newLockId() : bank.outbox.reserve(hold) }),
  ]);
}

export async function processWithdrawal(bank: Bank, withdrawal: Withdrawal): Promise<void> {
  const { account, outbox, withdrawals } = bank;
  const id = withdrawal.hold;
  let hold = await readWithdrawal(bank, id);
  if (hold !== undefined && hold.lock === undefined) {
    await lockWithdrawal(bank, withdrawal, hold.payout);
    hold = await readWithdrawal(bank, id);
  }
  // The event that ended it is still to come, or the node is behind.
  if (hold?.lock === undefined) return;
  const { payer, payout, left, lock } = hold;
  if (outbox.isReserved(id, lock.id)) {
    const creditor = withdrawals.payout(payer, payout);
    // The marker shows that no file has left.
    if (creditor === undefined) return await refund(bank, id, lock.id, NO_IBAN);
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
