/** D-9: a kit's author earns a fee for each unit made with the kit's settings. */
import { Amount, type Id, idSchema, integer, must } from "@touchmark/core";
import {
  acct,
  type Context,
  currencyCode,
  event,
  holds,
  multiplyAmount,
  named,
  payeeOrFund,
  postHold,
} from "@touchmark/engine";
import { kitId, kits } from "../../records/kits.ts";

export const feePaid = event(
  "kit.feePaid",
  433,
  {
    kit: kitId,
    hold: idSchema("hold"),
    payee: acct,
    currency: currencyCode,
    amount: Amount.schema,
    units: integer(1, Number.MAX_SAFE_INTEGER),
  },
  named("payee"),
);

/** Pays `fee` for each of `units` units from the hold. The hold may be absent if the fee is zero. */
export function postKitFee(
  ctx: Context,
  hold: Id<"hold"> | undefined,
  id: Id<"kit">,
  fee: Amount,
  units: number,
): void {
  if (units === 0) return;
  const kit = ctx.require(kits, id);
  const amount = multiplyAmount(fee, units);
  if (amount === 0) return;

  const from = must(hold, "the hold that pays the kit fee");
  const { currency } = ctx.require(holds, from);
  const payee = payeeOrFund(ctx, kit.author);
  postHold(ctx, from, payee, amount);
  ctx.emit(feePaid, { kit: id, hold: from, payee, currency, amount, units });
}
