/** I-28: no registrar knows who an admitted customer is, so its recovery needs evidence that the ledger can check. */
import { Amount, boolean, concatBytes, type Id, type ValueOf } from "@touchmark/core";
import { isSameId } from "../../execution/checks.ts";
import { type ChainHasher, type Context, chainDigest, event, operation } from "../../execution/module.ts";
import { check } from "../../execution/refusal.ts";
import { acct, isAdmitted, participants, publicKey } from "../../records/identity.ts";
import { balances, type bankCredit, KEY_FINGERPRINT_BYTES, knownPayers } from "../../records/payments.ts";

export function recoveryCodeDigest(chain: ChainHasher, participant: Id<"acct">, key: Uint8Array): Uint8Array {
  return chainDigest(chain, "recovery-code", concatBytes(participant, key));
}

/** Anyone can pay into any account, so a later payer can disqualify the first one but never replace it. */
export function recordPayer(
  ctx: Context,
  { account, currency }: ValueOf<typeof balances.key>,
  amount: Amount,
  { payer, recovers }: ValueOf<typeof bankCredit>,
): void {
  if (!isAdmitted(ctx.get(participants, account))) return;
  const known = ctx.get(knownPayers, account);
  if (known === undefined) {
    ctx.put(knownPayers, account, { currency, payer, paid: amount, isConfirmed: false, recovers: undefined });
  } else if (known.currency === currency && payer !== undefined && isSameId(known.payer, payer)) {
    const paid = Amount.of(Math.min(known.paid + amount, Amount.max));
    ctx.put(knownPayers, account, { ...known, paid, recovers: recovers ?? known.recovers });
  } else if (known.currency !== currency || amount >= known.paid) {
    ctx.put(knownPayers, account, { ...known, payer: undefined, recovers: undefined });
  }
}

export function mayRecover(
  ctx: Context,
  account: Id<"acct">,
  key: Uint8Array,
  signature?: Uint8Array,
): boolean {
  const participant = ctx.require(participants, account);
  if (!isAdmitted(participant)) return true;

  const { recoveryCode } = participant;
  if (recoveryCode !== undefined && signature !== undefined) {
    const message = recoveryCodeDigest(ctx.chain, account, key);
    return ctx.chain.verifier.verify({ algorithm: "ed25519", publicKey: recoveryCode, message, signature });
  }

  const known = ctx.get(knownPayers, account);
  if (!known?.isConfirmed || !isSameId(known.recovers, key.subarray(0, KEY_FINGERPRINT_BYTES))) return false;
  // L-94: a payment earlier in the same transaction would let the registrar measure the balance for free.
  if (ctx.opIndex > 0) return false;
  // A thief whose payment was confirmed by mistake must not gain the money that came from others.
  const { free = 0, held = 0 } = ctx.get(balances, { account, currency: known.currency }) ?? {};
  return free + held <= known.paid;
}

const recoveryCodeSet = event("participant.recoveryCodeSet", 2600, { participant: acct }, "public");

export const setRecoveryCode = operation({
  name: "participant.setRecoveryCode",
  number: 2601,
  fields: { recoveryCode: publicKey, byBank: boolean },
  who: "An admitted customer",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Replace the public key of your recovery code. `byBank` confirms that the bank account that first paid in for you is yours, so that a later payment from it can also confirm a new key.",
  events: [recoveryCodeSet],
  by: ["key"],
  run(ctx, { recoveryCode, byBank }) {
    const id = ctx.acting;
    const participant = ctx.require(participants, id);
    const known = ctx.get(knownPayers, id);
    check(isAdmitted(participant), "WRONG_STATUS", { reason: "only a private customer has a recovery code" });
    check(!byBank || known?.payer !== undefined, "WRONG_STATUS", {
      reason: "you have no known bank account",
    });
    ctx.put(participants, id, { ...participant, recoveryCode });
    if (known !== undefined) ctx.put(knownPayers, id, { ...known, isConfirmed: byBank, recovers: undefined });
    ctx.emit(recoveryCodeSet, { participant: id });
  },
});
