/** SE-3: a seal comes onto a unit, by whoever has it in hand; and it is the second one's word that makes it count. */
import {
  type Digest,
  domainDigest,
  Epoch,
  encode,
  equalBytes,
  type Id,
  optional,
  tuple,
} from "@touchmark/core";
import { type Chain, type Context, operation } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { isInTheMaking, isOrderOpen } from "../orders/progress.ts";
import { slotName, type Unit, unitId, units } from "../units/records.ts";
import { extendThread } from "../units/thread.ts";
import { holdersOf } from "../units/unit.ts";
import { answerSchema, hear } from "./chip.ts";
import { attached } from "./events.ts";
import { sealId, sealSlots, seals, UNIT_SEALS_MAX } from "./records.ts";

const place = tuple({ seal: sealId, unit: unitId, slot: slotName });

/** What a chip signs when it comes onto a unit: which, and where. */
export function bindingDigest(
  { hasher, chainId }: Pick<Chain, "hasher" | "chainId">,
  fields: { readonly seal: Id<"seal">; readonly unit: Id<"unit">; readonly slot: string },
): Digest {
  const domain = { type: "seal-binding", chainId, epoch: Epoch.of(0) };
  return domainDigest(hasher, domain, encode(place, fields));
}

/** From when it leaves its maker until its order is over, nobody changes what a unit's buyer will look for. */
export function needUnsent(ctx: Context, { order }: Unit): void {
  check(!isOrderOpen(ctx, order) || isInTheMaking(ctx, order), "UNIT_ON_ITS_WAY");
}

export const bind = operation({
  name: "seal.bind",
  number: 901,
  fields: { seal: sealId, unit: unitId, slot: slotName, answer: optional(answerSchema) },
  who: "owner of the unit, with the unit in hand",
  guard:
    "PROVISIONED; the unit MADE or LIVE, and not on its way to a buyer; no seal in the slot; the chip signs which unit and where, and wasn't opened; an attested one is put there by its binder → BOUND",
  codes: [
    "SLOT_TAKEN",
    "LIST_FULL",
    "PROFILE_DIFFERS",
    "PROOF_INVALID",
    "COUNTER_STALE",
    "CHIP_OPENED",
    "UNIT_ON_ITS_WAY",
  ],
  events: [attached],
  objects: (fields) => [fields.seal, fields.unit],
  since: 1,
  hearsChip: true,
  run(ctx, { seal: id, unit: unitOf, slot, answer }) {
    const seal = ctx.need(seals, id);
    check(seal.status === "PROVISIONED", "WRONG_STATUS");
    const unit = ctx.need(units, unitOf);
    const { owner, custodian } = holdersOf(ctx, unit);
    const by = ctx.acting;
    check(equalBytes(owner, by) && equalBytes(custodian, by), "NOT_YOURS");
    check(seal.chip.kind !== "attested" || equalBytes(seal.chip.binder, by), "NOT_YOURS");
    check(unit.status === "MADE" || unit.status === "LIVE", "WRONG_STATUS");
    needUnsent(ctx, unit);
    const slots = ctx.get(sealSlots, unitOf) ?? [];
    check(!slots.some((it) => it.slot === slot), "SLOT_TAKEN");
    check(slots.length < UNIT_SEALS_MAX, "LIST_FULL");
    const digest = bindingDigest(ctx.chain, { seal: id, unit: unitOf, slot });
    const heard =
      seal.chip.kind === "attested" && answer === undefined
        ? undefined
        : hear(ctx, seal.chip, digest, answer);
    const reading = heard?.reading;
    if (reading !== undefined && reading.counter <= seal.counter)
      refuse("COUNTER_STALE", { counter: seal.counter });
    if (reading?.tampered === true) refuse("CHIP_OPENED");
    ctx.put(sealSlots, unitOf, [...slots, { slot, seal: id }]);
    const { counter } = reading ?? seal;
    const shown = { counter, shownAt: ctx.height, signature: heard?.signature };
    ctx.put(seals, id, { ...seal, ...shown, unit: unitOf, slot, boundBy: by, status: "BOUND" });
    extendThread(ctx, attached, { seal: id, unit: unitOf, slot, by });
  },
});
