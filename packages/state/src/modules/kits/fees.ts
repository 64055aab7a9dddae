/** A kit's fee: who tested how a version is made on a machine earns with each unit that is made so. */
import { type Amount, type Digest, type Id, must } from "@touchmark/core";
import { chainSpace } from "../../engine/genesis.ts";
import type { Context } from "../../engine/module.ts";
import { ONLY_KEY } from "../../engine/versions.ts";
import type { StateView } from "../../store/keyspace.ts";
import { participants } from "../identity/records.ts";
import { postHold, timesAmount } from "../payments/money.ts";
import { holds } from "../payments/records.ts";
import { feePaid } from "./events.ts";
import { kitSettings, kits } from "./records.ts";

/** What `postKitFee` emits; it refuses nothing that the escrow has money for. */
export const KIT_FEE_EVENTS = [feePaid] as const;

/** The live kit with these settings of this version: who makes by them must name it. */
export function kitFor(state: StateView, version: Id<"vers">, settingsDigest: Digest): Id<"kit"> | undefined {
  const id = state.get(kitSettings, { version, settingsDigest });
  return id !== undefined && state.get(kits, id)?.status === "LIVE" ? id : undefined;
}

/** Out of the hold, the fee as it was pinned, for so many units. There need be no hold where there is no fee. */
export function postKitFee(
  ctx: Context,
  hold: Id<"hold"> | undefined,
  id: Id<"kit">,
  fee: Amount,
  units: number,
): void {
  if (units === 0) return;
  const kit = ctx.need(kits, id);
  ctx.put(kits, id, { ...kit, used: kit.used + units });
  const amount = timesAmount(fee, units);
  if (amount === 0) return;
  const from = must(hold, "a hold that a fee is paid from");
  const { currency } = ctx.need(holds, from);
  const payee = payeeOf(ctx, kit.author);
  postHold(ctx, from, payee, amount);
  ctx.emit(feePaid, { kit: id, hold: from, payee, currency, amount, units });
}

/** An order outlives a retired kit, whose author may have left: what nobody can take goes to the fund. */
function payeeOf(ctx: Context, author: Id<"acct">): Id<"acct"> {
  return ctx.need(participants, author).status === "CLOSED" ? ctx.need(chainSpace, ONLY_KEY).fund : author;
}
