/** How a unit's debts and its life end (U-5): each unit pays once, or never, and then it is no more. */
import { equalBytes } from "@touchmark/core";
import { operation } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { royaltiesPaid, royaltiesWithheld } from "../designs/events.ts";
import { tableCost } from "../designs/royalties.ts";
import { payDues } from "../fabrication/dues.ts";
import { jobs } from "../fabrication/records.ts";
import { feePaid } from "../kits/events.ts";
import { PROGRESS_EVENTS } from "../orders/events.ts";
import { isInTheMaking, isOrderOpen, unitScrapped } from "../orders/progress.ts";
import { addAmounts, DEBIT_CODES, takeHold } from "../payments/money.ts";
import { retired as sealRetired } from "../seals/events.ts";
import { retireSeals } from "../seals/standing.ts";
import { disposal, offerLapsed, paid, removed, retired, stripped, VOID_UNIT_EVENTS } from "./events.ts";
import { payUnits, voidUnit } from "./ownership.ts";
import { freeParts } from "./parts.ts";
import { unitId, units } from "./records.ts";
import { changeUnit, extendThread } from "./thread.ts";
import { endOffer, needOwnUnit, needSellable, SELLABLE_CODES } from "./unit.ts";

export const regularise = operation({
  name: "unit.regularise",
  number: 807,
  fields: { unit: unitId },
  who: "its maker",
  guard: "MADE, DUE, its order over → price and kit fee as they were pinned are paid; LIVE",
  codes: DEBIT_CODES.filter((it) => it !== "AMOUNT_ZERO"),
  events: [paid, royaltiesPaid, royaltiesWithheld, feePaid],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id }) {
    const unit = ctx.need(units, id);
    const payer = ctx.acting;
    check(equalBytes(unit.maker, payer), "NOT_YOURS");
    check(unit.status === "MADE" && unit.royalty === "DUE", "WRONG_STATUS");
    check(!isOrderOpen(ctx, unit.order), "WRONG_STATUS");
    const job = ctx.need(jobs, unit.job);
    const amount = addAmounts(tableCost(job.table), job.fee);
    const owner = { kind: "object", id } as const;
    const hold = amount === 0 ? undefined : takeHold(ctx, { payer, currency: job.currency, amount, owner });
    payDues(ctx, job, hold, 1);
    payUnits(ctx, [id], payer);
  },
});

export const scrap = operation({
  name: "unit.scrap",
  number: 808,
  fields: { unit: unitId, how: disposal },
  who: "owner",
  guard:
    "MADE or LIVE, not pledged, of an open order only in MAKING or READY → SCRAPPED; DUE → VOID; its parts are its owner's; seals retired; the order has one unit less",
  codes: ["UNIT_PLEDGED"],
  events: [...VOID_UNIT_EVENTS, offerLapsed, ...PROGRESS_EVENTS],
  exitSet: true,
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, how }) {
    const { lien, order } = needOwnUnit(ctx, id);
    check(lien === undefined, "UNIT_PLEDGED");
    check(!isOrderOpen(ctx, order) || isInTheMaking(ctx, order), "WRONG_STATUS");
    voidUnit(ctx, id, how);
    unitScrapped(ctx, order, id);
  },
});

export const retire = operation({
  name: "unit.retire",
  number: 809,
  fields: { unit: unitId, how: disposal },
  who: "owner",
  guard: "LIVE, not flagged, not pledged → RETIRED; its parts are its owner's; seals retired",
  codes: SELLABLE_CODES,
  events: [retired, removed, stripped, sealRetired, offerLapsed],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, how }) {
    needSellable(needOwnUnit(ctx, id));
    endOffer(ctx, id);
    freeParts(ctx, id);
    retireSeals(ctx, id);
    changeUnit(ctx, id, { status: "RETIRED" });
    extendThread(ctx, retired, { unit: id, how });
  },
});
