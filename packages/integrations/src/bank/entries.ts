/** Applies the bank's entries to the ledger. Every step reads the ledger first, so it can be repeated at any point. */
import { createHmac } from "node:crypto";
import { op } from "@touchmark/client";
import { formatDecimal } from "@touchmark/client/text";
import {
  Amount,
  bytesToHex,
  type Digest,
  equalBytes,
  type Id,
  idToText,
  must,
  toDigest,
} from "@touchmark/core";
import {
  bankCredits,
  creditApprovals,
  creditedToday,
  currencies,
  dailyCredits,
  participants,
  supplies,
} from "@touchmark/state";
import { findKeyFingerprint, payInReference } from "@touchmark/tasks/internal/payments";
import type { Bank } from "./bank.ts";
import { type Entry, type ReviewReason, shortEntryId } from "./entry.ts";
import { endWithdrawal, readWithdrawal, relock } from "./withdrawals.ts";

/** An entry that waits for reserves stays in the queue. */
type Outcome = ReviewReason | "waiting" | { readonly mintedAs?: Digest };

const DONE = {};

function isForRecipient({ assignedTo, reference }: Entry, account: Id<"acct">): boolean {
  if (assignedTo !== undefined) return equalBytes(assignedTo, account);
  return reference === undefined || reference === payInReference(account);
}

function payerDigestOf({ kind, partyAccount }: Entry, secret: Bank["secret"]): Digest | undefined {
  // A returned withdrawal is not a payment from that account.
  if (partyAccount === undefined || kind !== "credit") return undefined;
  return toDigest(Uint8Array.from(createHmac("sha256", secret).update(partyAccount).digest()));
}

/** Processes entries for one pass of the worker. */
export class EntryProcessor {
  private readonly bank: Bank;
  private hasListedParticipants = false;

  constructor(bank: Bank) {
    this.bank = bank;
  }

  async currency() {
    return must(await this.bank.ledger.get(currencies, this.bank.account.code), "the currency");
  }

  /** How much the attested reserves still cover. */
  async available(): Promise<number> {
    const { paused, attestedUntil, attested } = await this.currency();
    const { supply } = must(await this.bank.ledger.get(supplies, this.bank.account.code), "the supply");
    return paused || this.bank.ledger.now() > attestedUntil ? 0 : attested - supply;
  }

  /** Settles an entry or sends it to review. Returns false if it waits for reserves. */
  async process(entry: Entry): Promise<boolean> {
    const { store, log } = this.bank;
    const outcome = await this.applyToLedger(entry);
    if (outcome === "waiting") return false;

    if (typeof outcome === "string") {
      if (outcome !== "daily-limit") store.sendToReview(entry, outcome);
      log.warn(`The bank entry ${shortEntryId(entry)} needs a review: ${outcome}.`);
    } else {
      store.settle(entry.id, "done", outcome.mintedAs);
    }
    return true;
  }

  /**
   * Mints for a credit, burns for a debit, and passes a rejection on to its withdrawal. A returned withdrawal
   * is first burned and then minted again. An entry that fits none of these gets a reason for review.
   */
  private async applyToLedger(entry: Entry): Promise<Outcome> {
    const { kind, hold, reason, assignedTo } = entry;
    if (kind === "credit" || (kind === "return" && (hold === undefined || assignedTo !== undefined))) {
      return await this.mintOnce(entry, () => this.recipientOf(entry));
    }

    if (reason !== undefined || hold === undefined) return reason ?? "unexpected-debit";
    if (kind === "rejection") return await this.reject(hold);
    if (kind === "debit") {
      return this.bank.store.hasSettledDebit(hold) ? "withdrawal-mismatch" : this.burn(entry, hold);
    }

    // A return shows that the payment was made, even if the statement with its debit has not arrived.
    const burned = await this.burn(entry, hold);
    const withdrawal = this.bank.withdrawals.get(hold);
    if (burned !== DONE || withdrawal === undefined) return "withdrawal-mismatch";

    const outcome = await this.mintOnce(entry, () => Promise.resolve(withdrawal.account));
    if (typeof outcome !== "string") this.bank.withdrawals.setStatus(hold, "returned");
    return outcome;
  }

  private async burn({ amount }: Entry, id: Id<"hold">): Promise<Outcome> {
    const { bank } = this;
    const hold = await readWithdrawal(bank, id);
    if (hold === undefined) {
      const ended = bank.withdrawals.get(id);
      const isPaid = ended?.status === "paid" || ended?.status === "returned";
      return isPaid && ended.amount === amount ? DONE : "withdrawal-mismatch";
    }
    if (hold.left !== amount) return "withdrawal-mismatch";
    const lostLock = hold.lock === undefined ? [relock(id)] : [];
    await bank.ledger.submit([...lostLock, op("currency.honour", { hold: id })]);
    endWithdrawal(bank, id, "paid");
    return DONE;
  }

  private async reject(id: Id<"hold">): Promise<Outcome> {
    const { bank } = this;
    const hold = await readWithdrawal(bank, id);
    if (hold === undefined) {
      return bank.withdrawals.get(id)?.status === "refunded" ? DONE : "withdrawal-mismatch";
    }
    // Money that has left the account is refunded only when it comes back.
    if (bank.store.hasDebit(id)) return "withdrawal-mismatch";
    // BK-10: a forged rejection of a payment that the bank makes creates money, just as a forged credit does.
    const { dailyLimit } = await this.currency();
    if (bank.withdrawals.rejectedAmount() + hold.left > dailyLimit) return "rejection-limit";
    await bank.ledger.submit([op("currency.refund", { hold: id, lock: hold.lock?.id })]);
    endWithdrawal(bank, id, "refunded");
    return DONE;
  }

  private async recipientOf(entry: Entry): Promise<Id<"acct"> | ReviewReason> {
    const { store, ledger } = this.bank;
    const { assignedTo, reason, reference } = entry;
    if (assignedTo !== undefined) return assignedTo;
    if (reason !== undefined || reference === undefined) return reason ?? "unmatched";
    if (store.isReversed(entry)) return "reversed";

    // The table lacks a reference that was handed out before the database was lost.
    if (store.accountsOf(reference).length === 0 && !this.hasListedParticipants) {
      for await (const page of ledger.participants()) {
        store.db.transaction(() => {
          for (const id of page) store.addReference(id, payInReference(id));
        });
      }
      this.hasListedParticipants = true;
    }

    const [account, another] = store.accountsOf(reference);
    return another === undefined ? (account ?? "unmatched") : "ambiguous";
  }

  /** BK-10: the ledger enforces this, but a refused transaction would cost the issuer's budget. */
  private async needsApproval(id: Digest, to: Id<"acct">, amount: number): Promise<boolean> {
    const { ledger } = this.bank;
    const currency = this.bank.account.code;
    const credited = creditedToday(await ledger.get(dailyCredits, { currency }), ledger.now());
    if (credited + amount <= (await this.currency()).dailyLimit) return false;
    const approval = await ledger.get(creditApprovals, { currency, id });
    return approval?.amount !== amount || !equalBytes(approval.to, to);
  }

  /** BK-1: an entry is minted under its credit id. If the bank has reused that, the operator can mint it under its own. */
  private async mintOnce(
    entry: Entry,
    recipient: () => Promise<Id<"acct"> | ReviewReason>,
  ): Promise<Outcome> {
    const { ledger, store, account, secret } = this.bank;
    const { id, creditId, amount, assignedTo } = entry;
    if (amount === undefined) return "amount";

    const minted = (it: Digest) => ledger.get(bankCredits, { currency: account.code, id: it });
    const [own, first] = await Promise.all([minted(id), minted(creditId)]);
    if (own !== undefined) return { mintedAs: id };
    if (first !== undefined) {
      const isSameCredit = first.amount === amount && isForRecipient(entry, first.to);
      if (isSameCredit && !store.isCreditTaken(entry)) return { mintedAs: creditId };
      if (assignedTo === undefined || entry.reason !== "reference-reused") return "reference-reused";
    }

    const to = await recipient();
    if (typeof to === "string") return to;
    const status = (await ledger.get(participants, to))?.status;
    if (status === undefined) return "unmatched";
    if (status === "CLOSED") return "account-closed";
    if (amount > (await this.available())) return "waiting";

    const payer = payerDigestOf(entry, secret);
    const recovers = findKeyFingerprint(entry.remittance ?? "");
    const credit = { id: first === undefined ? creditId : id, payer, recovers };
    if (await this.needsApproval(credit.id, to, amount)) {
      const payment = `${idToText("acct", to)} ${formatDecimal(amount, account.decimals)} ${account.code}`;
      store.awaitApproval(
        entry,
        `touchmark pay currency approve ${payment} --credit ${bytesToHex(credit.id)}`,
      );
      return "daily-limit";
    }

    await ledger.submit([
      op("currency.mint", { currency: account.code, to, amount: Amount.of(amount), credit }),
    ]);
    return { mintedAs: credit.id };
  }
}
