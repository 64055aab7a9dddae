/** I-28: no registrar knows who an admitted customer is, so its recovery needs evidence that the ledger can check. */
import { Amount, concatBytes, type Id, type ValueOf } from "@touchmark/core";
import { isSameId } from "../../engine/checks.ts";
import { type ChainHasher, type Context, chainDigest } from "../../engine/module.ts";
import { isAdmitted, participants } from "../../records/identity.ts";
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
  if (known === undefined)
    ctx.put(knownPayers, account, { currency, payer, paid: amount, recovers: undefined });
  else if (known.currency === currency && payer !== undefined && isSameId(known.payer, payer)) {
    const paid = Amount.of(Math.min(known.paid + amount, Amount.max));
    ctx.put(knownPayers, account, { ...known, paid, recovers: recovers ?? known.recovers });
  } else if (known.currency !== currency || amount > known.paid)
    ctx.put(knownPayers, account, { ...known, payer: undefined, recovers: undefined });
}

export function mayRecover(
  ctx: Context,
  account: Id<"acct">,
  key: Uint8Array,
  signature?: Uint8Array,
): boolean {
  const participant = ctx.require(participants, account);
  if (!isAdmitted(participant)) return true;
  const { recoveryCode: publicKey } = participant;
  if (publicKey !== undefined && signature !== undefined) {
    const message = recoveryCodeDigest(ctx.chain, account, key);
    return ctx.chain.verifier.verify({ algorithm: "ed25519", publicKey, message, signature });
  }
  const known = ctx.get(knownPayers, account);
  if (known === undefined || !isSameId(known.recovers, key.subarray(0, KEY_FINGERPRINT_BYTES))) return false;
  // A thief that was the first to pay must not gain the money that came from others.
  const { free = 0, held = 0 } = ctx.get(balances, { account, currency: known.currency }) ?? {};
  return free + held <= known.paid;
}
