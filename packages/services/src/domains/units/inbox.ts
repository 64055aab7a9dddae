/** Inbox rules for units and seals. */

import { PROCESS_EVENTS_MAX } from "@touchmark/client/light";
import { equalBytes, type Id } from "@touchmark/core";
import {
  accreditations,
  arbiterRoster,
  canTakeStep,
  decodeStored,
  holdersOf,
  isAppointed,
  isEvent,
  isImpartial,
  orders,
  type Seal,
  SINGLETON_KEY,
  sealCases,
  seals,
  stepsOf,
  threadEventSchema,
  type Unit,
  unitEvents,
  units,
} from "@touchmark/state";
import {
  entry,
  type InboxContext,
  type InboxEntry,
  isMe,
  isVerifiedAs,
  OFFER_EXPIRES,
} from "../../indexer/inbox-rule.ts";
import { EVERYONE, type InboxRead, type InboxSource, recordSource } from "../../indexer/inbox-source.ts";
import { findRecords } from "../../indexer/records.ts";

/** The newest accreditations among which the inbox looks for that of a laboratory. */
const ACCREDITATIONS_MAX = 1_000;

function* unitEntries(ctx: InboxContext, { offer, order: id }: Unit): Iterable<InboxEntry> {
  if (offer === undefined || !isMe(ctx, offer.to)) return;
  // One entry of the order covers all the units that are on their way to its buyer.
  const order = id && ctx.require(orders, id);
  const steps = order === undefined ? [] : stepsOf(ctx, order);
  if (!canTakeStep(steps, "receive", ctx.acting) && !canTakeStep(steps, "deliver", ctx.acting)) {
    yield entry("unit.accept", offer.until, OFFER_EXPIRES);
  }
}

/** N-217: the maker's own pass does not replace a laboratory's. */
function needsLaboratory(
  ctx: InboxContext,
  { maker, quality, seq: length }: Unit,
  unit: Id<"unit">,
): boolean {
  if (quality !== "PASS") return quality === "NONE";
  for (let seq = length - 1; seq >= Math.max(0, length - PROCESS_EVENTS_MAX); seq--) {
    const event = decodeStored(
      threadEventSchema,
      ctx.require(unitEvents, { unit, seq }).event,
      unitEvents.name,
    );
    if (isEvent(event, "job.inspected")) return equalBytes(event.inspector, maker);
  }
  return false;
}

/** a laboratory that has accepted a new unit from a maker that appointed it inspects the unit and returns it. */
function* laboratoryEntries(ctx: InboxContext, unit: Unit, id: Id<"unit">): Iterable<InboxEntry> {
  const { maker, custodian, offer } = unit;
  if (offer !== undefined || !isMe(ctx, custodian) || !isAppointed(ctx, maker, ctx.acting)) return;
  const action = needsLaboratory(ctx, unit, id) ? "unit.inspect" : "unit.handBack";
  yield entry(action, undefined, "The maker waits for the unit.");
}

/** For a participant on the list of arbiters. Any of them may rule if it is independent. */
function* sealEntries(ctx: InboxContext, { status, unit }: Seal, id: Id<"seal">): Iterable<InboxEntry> {
  if (status !== "SUSPECT" || unit === undefined) return;
  const report = ctx.get(sealCases, id);
  const { owner } = holdersOf(ctx, ctx.require(units, unit));
  if (![owner, report?.by ?? owner].every((it) => isImpartial(ctx, ctx.acting, it, ctx.now))) return;
  const otherwise =
    report === undefined
      ? "The seal stays suspect."
      : "The seal becomes active again, and the reporter gets its bond back.";
  yield entry("seal.rule", report?.until, otherwise);
}

/** Whether the unit is offered back to the company that owns it. */
function isReturning({ offer, owner, maker }: Unit): boolean {
  return offer !== undefined && equalBytes(offer.to, owner ?? maker);
}

/** The participant, if it is accredited as a laboratory. */
async function asLaboratory({ sql, ctx }: InboxRead): Promise<readonly Id<"acct">[]> {
  const query = { party: ctx.acting, roles: ["holder"], statuses: ["ACTIVE"], limit: ACCREDITATIONS_MAX };
  const held = await findRecords(sql, "accr", query);

  return held.some((id) => ctx.get(accreditations, id)?.office === "lab") ? [ctx.acting] : [];
}

function isListedArbiter({ ctx, me }: InboxRead): boolean {
  return isVerifiedAs(ctx, me, "arbiter") && isMe(ctx, ...(ctx.get(arbiterRoster, SINGLETON_KEY) ?? []));
}

export const UNIT_INBOX: readonly InboxSource[] = [
  recordSource("unit", units, {
    name: "unitOffer",
    parties: {
      ownSigned: (it) => (isReturning(it) ? [it.offer?.to] : []),
      addressed: (it) => [it.offer?.to],
    },
    deadline: (it) => it.offer?.until,
    entries: unitEntries,
  }),
  recordSource("unit", units, {
    name: "laboratory",
    parties: {
      otherSigned({ status, offer, maker, custodian = maker }) {
        const isAway = status === "MADE" && offer === undefined && !equalBytes(custodian, maker);
        return isAway ? [custodian] : [];
      },
    },
    readsFor: asLaboratory,
    entries: laboratoryEntries,
  }),
  recordSource("seal", seals, {
    name: "seal",
    parties: { disputes: ({ status }) => (status === "SUSPECT" ? [EVERYONE] : []) },
    deadline: (_, { state, id }) => state.get(sealCases, id)?.until,
    readsFor: (read) => (isListedArbiter(read) ? [EVERYONE] : []),
    entries: sealEntries,
  }),
];
