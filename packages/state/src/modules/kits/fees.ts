/** Payment of kit fees. A kit's author earns a fee for each unit made with the kit's settings. */
import { Amount, type Digest, type Id, idSchema, integer, must } from "@touchmark/core";
import { chainSpace } from "../../engine/genesis.ts";
import { type Context, event } from "../../engine/module.ts";
import { currencyCode } from "../../records/fields.ts";
import { acct, participants } from "../../records/identity.ts";
import { kitId, kitSettings, kits } from "../../records/kits.ts";
import { holds } from "../../records/payments.ts";
import { SINGLETON_KEY, type StateView } from "../../store/keyspace.ts";
import { multiplyAmount, postHold } from "../payments/money.ts";

export const feePaid = event("kit.feePaid", 433, {
  kit: kitId,
  hold: idSchema("hold"),
  payee: acct,
  currency: currencyCode,
  amount: Amount.schema,
  units: integer(1, Number.MAX_SAFE_INTEGER),
});

/** Events that callers of `postKitFee` must declare. */
export const KIT_FEE_EVENTS = [feePaid] as const;

/** The live kit with these settings, if any. A maker who uses the settings must name that kit. */
export function findLiveKit(
  state: StateView,
  version: Id<"vers">,
  settingsDigest: Digest,
): Id<"kit"> | undefined {
  const id = state.get(kitSettings, { version, settingsDigest });
  return id !== undefined && state.get(kits, id)?.status === "LIVE" ? id : undefined;
}

/** Pays the pinned fee for `units` units from the hold. The hold may be absent if the fee is zero. */
export function postKitFee(
  ctx: Context,
  hold: Id<"hold"> | undefined,
  id: Id<"kit">,
  fee: Amount,
  units: number,
): void {
  if (units === 0) return;
  const kit = ctx.require(kits, id);
  ctx.put(kits, id, { ...kit, used: kit.used + units });
  const amount = multiplyAmount(fee, units);
  if (amount === 0) return;
  const from = must(hold, "the hold that pays the kit fee");
  const { currency } = ctx.require(holds, from);
  const payee = payeeOf(ctx, kit.author);
  postHold(ctx, from, payee, amount);
  ctx.emit(feePaid, { kit: id, hold: from, payee, currency, amount, units });
}

/** An order can outlive both its kit and the author's account. The fee then goes to the fund. */
function payeeOf(ctx: Context, author: Id<"acct">): Id<"acct"> {
  return ctx.require(participants, author).status === "CLOSED"
    ? ctx.require(chainSpace, SINGLETON_KEY).fund
    : author;
}
