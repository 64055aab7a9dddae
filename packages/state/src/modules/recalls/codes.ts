/** Scratch-off codes and intended markets, which let a maker detect copies and diversion of its units. */
import {
  binary,
  type Digest,
  encode,
  type Id,
  optional,
  SIGNATURE_BYTES,
  type TupleOf,
  text,
  tuple,
} from "@touchmark/core";
import {
  type ChainHasher,
  type Context,
  chainDigest,
  check,
  isSameId,
  operation,
  requireActing,
} from "@touchmark/engine";
import { codeNonce, scratchCodes } from "../../records/recalls.ts";
import { sealSlots } from "../../records/seals.ts";
import { type Unit, unitId, units } from "../../records/units.ts";
import { codeRegistered, codeUsed, marketAssigned } from "../../shared/digital-thread/recall-events.ts";
import { isIdentifiedBySeal } from "../../shared/digital-thread/seal-replacement.ts";
import { isEndOfLife, isHeldBy } from "../../shared/digital-thread/transitions.ts";
import { changeUnit, emitUnitEvent } from "../../shared/digital-thread/unit-writer.ts";
import { isInDelivery } from "../trade/orders/hooks.ts";

/** A later holder could otherwise label a fake with a code of its own, or hide a diversion. */
function requireUnitAtMaker(ctx: Context, id: Id<"unit">): Unit {
  const unit = ctx.require(units, id);
  requireActing(ctx, unit.maker);
  const isUnsold = isSameId(unit.owner, unit.maker) && isHeldBy(unit, unit.maker);
  check(isUnsold && !isEndOfLife(unit) && !isInDelivery(ctx, unit.order), "WRONG_STATUS", {
    reason: "the unit has left its maker, is installed or is out of service",
  });
  return unit;
}

// RC-10: the code is a private key. It signs its own first use, so the relayer that submits the use learns
// nothing that lets it forge or alter one.

export const registerCode = operation({
  name: "code.register",
  number: 1310,
  fields: { unit: unitId, key: binary(32) },
  who: "The unit's maker, while it owns and holds the unit",
  rights: { staff: ["production", "integration"], session: "scoped", essential: false },
  staffCost: { none: "It adds a way to check a unit, and transfers nothing" },
  description: "Register the Ed25519 public key of a unit's scratch-off code. A unit can only ever have one.",
  events: [codeRegistered],
  objects: (fields) => [fields.unit],
  run(ctx, { unit, key }) {
    requireUnitAtMaker(ctx, unit);
    check(ctx.get(scratchCodes, unit) === undefined, "DUPLICATE");
    check(ctx.chain.isRegistrableKey("ed25519", key), "KEY_INVALID");
    ctx.put(scratchCodes, unit, { key, firstUse: undefined });
    emitUnitEvent(ctx, codeRegistered, { unit });
  },
});

const useFields = { unit: unitId, nonce: codeNonce, country: optional(text(2, 2)) } as const;
const useSchema = tuple(useFields);

/** The digest that a scratch-off code signs. */
export function codeUseDigest(chain: ChainHasher, use: TupleOf<typeof useFields>): Digest {
  return chainDigest(chain, "code-use", encode(useSchema, use));
}

export const useCode = operation({
  name: "code.use",
  number: 1311,
  fields: { ...useFields, signature: binary(SIGNATURE_BYTES) },
  who: "Any participant, as a relayer for the holder of the code",
  rights: { staff: ["integration"], session: "daily", essential: false },
  staffCost: { none: "It records a check, and changes no owner or warning" },
  description:
    "Record the first use of a unit's scratch-off code. The code signs the unit, a random nonce and optionally the country where it is checked. Not allowed while the unit has a seal or an unsealed slot.",
  codes: ["CODE_INVALID", "CODE_USED", "UNIT_SEALED"],
  events: [codeUsed],
  objects: (fields) => [fields.unit],
  verifiesChip: true,
  run(ctx, { unit, nonce, country, signature }) {
    const { key, firstUse } = ctx.require(scratchCodes, unit);
    check(firstUse === undefined, "CODE_USED");
    check(!isIdentifiedBySeal(ctx.require(units, unit), ctx.get(sealSlots, unit)), "UNIT_SEALED");

    const message = codeUseDigest(ctx.chain, { unit, nonce, country });
    check(
      ctx.chain.verifier.verify({ algorithm: "ed25519", publicKey: key, message, signature }),
      "CODE_INVALID",
    );
    ctx.put(scratchCodes, unit, { key, firstUse: { at: ctx.now, nonce } });
    emitUnitEvent(ctx, codeUsed, { unit, by: ctx.acting, country });
  },
});

/** RC-11: the market never restricts an operation. Only the index reads it. */
export const assignMarket = operation({
  name: "unit.assignMarket",
  number: 1312,
  fields: { unit: unitId, market: text(1, 32) },
  who: "The unit's maker, while it owns and holds the unit",
  rights: { staff: ["integration"], session: "scoped", essential: false },
  staffCost: { none: "The market only affects the index's reports" },
  description:
    "State the market for which a unit is intended, such as `EU` or `US,CA`, if its order did not. The index reports sales and scans elsewhere.",
  events: [marketAssigned],
  objects: (fields) => [fields.unit],
  run(ctx, { unit, market }) {
    check(requireUnitAtMaker(ctx, unit).market === "", "DUPLICATE");
    changeUnit(ctx, unit, { market });
    emitUnitEvent(ctx, marketAssigned, { unit, by: ctx.acting, market });
  },
});
