/** U-23: the readers of the events in a unit's digital thread. */
import type { Fields, Id, TupleOf } from "@touchmark/core";
import { type EventDefinition, either, event, type Parties } from "@touchmark/engine";
import { isUnitParty, type unitId, units } from "../../records/units.ts";

const UNIT_PARTIES: Parties<{ readonly unit: Id<"unit"> }> = {
  who: "parties to the `unit`",
  includes: (member, { unit }) => isUnitParty(member, unit),
};

/**
 * Feeds and receipts show this event only to the unit's parties and to `others`. The digital thread of an open
 * passport shows it to anyone, so it must not hold the id of an assembly or of a hidden part.
 */
export function passportEvent<const F extends Fields & { readonly unit: typeof unitId }, Name extends string>(
  name: Name,
  number: number,
  fields: F,
  others?: NoInfer<Parties<TupleOf<F>>>,
): EventDefinition<F, Name> {
  const parties: Parties<unknown> = UNIT_PARTIES;
  return { ...event(name, number, fields, others ? either(parties, others) : parties), onPassports: "all" };
}

const OPEN_UNIT_PARTIES: typeof UNIT_PARTIES = {
  who: `${UNIT_PARTIES.who} if its passport is open`,
  includes: (member, { unit }) =>
    member.state.get(units, unit)?.passport === "open" && isUnitParty(member, unit),
};

/** Like `passportEvent`, but if the passport is restricted, only `readers` see the event's fields. */
export function openPassportEvent<
  const F extends Fields & { readonly unit: typeof unitId },
  Name extends string,
>(name: Name, number: number, fields: F, readers: NoInfer<Parties<TupleOf<F>>>): EventDefinition<F, Name> {
  const parties: Parties<unknown> = OPEN_UNIT_PARTIES;
  return { ...event(name, number, fields, either(readers, parties)), onPassports: "open" };
}
