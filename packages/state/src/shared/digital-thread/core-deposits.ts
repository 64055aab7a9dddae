/** The start of a core deposit (RM-5), which is part of a sale. The rest is in `remanufacture/cores.ts`. */
import { addNanos, type Id } from "@touchmark/core";
import {
  addDependent,
  type Context,
  check,
  currencies,
  openObject,
  requireDomain,
  type TimerName,
  takeHold,
} from "@touchmark/engine";
import { designVersions } from "../../records/designs.ts";
import { coreDepositId, coreDeposits } from "../../records/remanufacture.ts";
import type { CoreCharge, Unit } from "../../records/units.ts";
import { depositHeld } from "./later-life-events.ts";
import { emitUnitEvent } from "./unit-writer.ts";

export const DEPOSIT_ENDS = {
  name: "core.depositEnds",
  fields: { deposit: coreDepositId },
} as const satisfies TimerName;

export function checkCoreCharge(ctx: Context, what: string, charge: CoreCharge | undefined): void {
  if (charge === undefined) return;
  // L-60: otherwise the buyer could not return a core, and would lose the deposit.
  requireDomain(ctx, "remanufacture");
  check(what !== "custody", "WRONG_STATUS", { reason: "only a sale can require a core deposit" });
  check(charge.amount > 0, "AMOUNT_ZERO");
  ctx.require(currencies, charge.currency);
  const isValidTerm = charge.term > 0n && charge.term <= ctx.parameter("holdMax");
  check(isValidTerm, "DEADLINE_OUT_OF_BOUNDS", { parameter: "holdMax" });
}

export function isSameCoreCharge(a: CoreCharge | undefined, b: CoreCharge | undefined): boolean {
  return a?.currency === b?.currency && a?.amount === b?.amount && a?.term === b?.term;
}

/** Holds the deposit that the unit's pending offer requires of the acting buyer, if any. */
export function holdCoreDeposit(ctx: Context, sold: Id<"unit">, unit: Unit, seller: Id<"acct">): void {
  const charge = unit.offer?.coreCharge;
  if (charge === undefined) return;

  const { currency, amount, term } = charge;
  const buyer = ctx.acting;
  openObject(ctx, buyer);
  addDependent(ctx, seller);

  const deposit = ctx.newId("core");
  const hold = takeHold(ctx, { payer: buyer, currency, amount, owner: { kind: "object", id: deposit } });
  const terms = { buyer, seller, currency, amount, until: addNanos(ctx.now, term) };
  const { design } = ctx.require(designVersions, unit.version);
  ctx.put(coreDeposits, deposit, {
    ...terms,
    sold,
    design,
    hold,
    core: undefined,
    dispute: undefined,
    status: "HELD",
  });

  ctx.setTimer(DEPOSIT_ENDS, terms.until, { deposit });
  emitUnitEvent(ctx, depositHeld, { unit: sold, deposit, ...terms });
}
