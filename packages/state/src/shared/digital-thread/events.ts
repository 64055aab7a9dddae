/**
 * The events of seals and units. An event with a `unit` field must be emitted through `emitUnitEvent`, which
 * also adds the event to that unit's digital thread (U-1).
 */

import {
  Amount,
  boolean,
  digestSchema,
  Height,
  idSchema,
  Nanos,
  optional,
  text,
  trailing,
} from "@touchmark/core";
import {
  acct,
  choice,
  countSchema,
  currencyCode,
  either,
  event,
  measureSchema,
  named,
  readersOf,
  schemaOf,
} from "@touchmark/engine";
import { verdict } from "../../records/certification.ts";
import { perCharacteristic, versionId } from "../../records/designs.ts";
import { jobs } from "../../records/fabrication.ts";
import { serialFields } from "../../records/gtins.ts";
import { priceSchema } from "../../records/materials.ts";
import { orders } from "../../records/orders.ts";
import { sealId, uidSchema } from "../../records/seals.ts";
import {
  CASE_ARBITERS,
  coreChargeField,
  defectText,
  offeredRight,
  type PublicUnit,
  serialText,
  slotName,
  unitHolders,
  unitId,
  units,
} from "../../records/units.ts";
import { LATER_LIFE_EVENTS } from "./later-life-events.ts";
import { METER_THREAD_EVENTS } from "./meter-events.ts";
import { openPassportEvent, passportEvent } from "./passport-event.ts";
import { RECALL_THREAD_EVENTS } from "./recall-events.ts";

const seal = { seal: sealId } as const;
const sealOnUnit = { ...seal, unit: unitId } as const;

export const provisioned = event(
  "seal.provisioned",
  900,
  { ...seal, issuer: acct, uid: uidSchema },
  named("issuer"),
);
export const attached = event(
  "seal.bound",
  901,
  { ...sealOnUnit, slot: slotName, by: acct },
  either(named("by"), readersOf(units, "unit")),
);
export const activated = event(
  "seal.activated",
  902,
  { ...sealOnUnit, by: acct },
  either(named("by"), CASE_ARBITERS),
);
/**
 * The seal's chip answered a challenge. `height` is the block whose hash the chip signed. `order` is set if
 * the buyer submitted the proof to show that it received the unit for that order.
 */
export const proven = event(
  "seal.proven",
  903,
  { ...sealOnUnit, by: acct, height: Height.schema, order: optional(idSchema("ordr")) },
  either(named("by"), readersOf(orders, "order")),
);
export const tampered = event(
  "seal.tampered",
  904,
  { ...sealOnUnit, by: acct },
  either(named("by"), readersOf(units, "unit")),
);
/** `isCloned` is true if the chip's responses prove a clone, and false for a `seal.report`. */
export const suspected = event(
  "seal.suspected",
  905,
  { ...sealOnUnit, by: acct, isCloned: boolean },
  either(named("by"), readersOf(units, "unit")),
);
/** `by` is the arbiter. It is absent if no arbiter decided in time. */
export const cleared = event(
  "seal.cleared",
  906,
  { ...sealOnUnit, by: optional(acct) },
  either(named("by"), readersOf(units, "unit")),
);
export const suspended = event(
  "seal.suspended",
  907,
  { ...sealOnUnit, by: acct },
  either(named("by"), readersOf(units, "unit")),
);
export const resumed = event(
  "seal.resumed",
  908,
  { ...sealOnUnit, by: acct },
  either(named("by"), readersOf(units, "unit")),
);
export const sealRetired = passportEvent("seal.retired", 909, sealOnUnit);
/** The seal was retired without ever being bound. */
export const discarded = event("seal.discarded", 910, { ...seal, by: acct }, named("by"));
/** A report against the seal was closed, and the bond of the reporter `by` was paid to `payee`. */
export const caseEnded = event(
  "seal.caseEnded",
  911,
  { ...seal, by: acct, payee: acct, currency: currencyCode, amount: Amount.schema },
  named("by", "payee"),
);

export const made = passportEvent("unit.made", 800, {
  unit: unitId,
  job: idSchema("job"),
  order: optional(idSchema("ordr")),
  version: versionId,
  maker: acct,
  serial: serialText,
});
/**
 * `values` are in the order of the version's characteristics, and the ledger computed `verdict` from them and `defect`.
 * `digest` identifies the full inspection report. The event also extends the job's digital thread (J-2).
 */
export const inspected = openPassportEvent(
  "job.inspected",
  704,
  {
    job: idSchema("job"),
    unit: unitId,
    inspector: acct,
    instrument: idSchema("mach"),
    verdict,
    digest: digestSchema,
    values: perCharacteristic(measureSchema),
    defect: trailing(defectText),
    /** F-15: the digest of the document with the values and the defect. `verdict` is then the inspector's statement. */
    confidential: trailing(digestSchema),
  },
  either(named("inspector"), readersOf(jobs, "job")),
);
export const offered = event(
  "unit.offered",
  801,
  {
    unit: unitId,
    what: offeredRight,
    by: acct,
    to: acct,
    price: priceSchema,
    until: Nanos.schema,
    ...coreChargeField,
  },
  either(named("by", "to"), CASE_ARBITERS),
);
export const accepted = event(
  "unit.accepted",
  802,
  { unit: unitId, what: offeredRight, from: acct, to: acct, price: priceSchema },
  either(named("from", "to"), CASE_ARBITERS),
);
export const rescinded = event(
  "unit.rescinded",
  803,
  { unit: unitId, by: acct },
  either(named("by"), readersOf(units, "unit")),
);
export const offerLapsed = event("unit.offerLapsed", 804, { unit: unitId }, readersOf(units, "unit"));
/** The unit's royalties were paid and it is now LIVE. */
export const paid = event(
  "unit.paid",
  805,
  {
    unit: unitId,
    owner: acct,
    /** the earlier custodian, if the settlement of an order gave custody to the owner. */
    custodyFrom: trailing(acct),
  },
  named("owner"),
);
/** Emitted for the part. The assembly gets `unit.partInstalled`. */
export const installed = event(
  "unit.installed",
  806,
  { unit: unitId, into: unitId, slot: slotName, owner: acct },
  either(named("owner"), unitHolders("into")),
);
export const partInstalled = event(
  "unit.partInstalled",
  807,
  { unit: unitId, part: unitId, slot: slotName, owner: acct },
  either(named("owner"), unitHolders("unit")),
);
/** Emitted for the part. The assembly gets `unit.partRemoved`. */
export const removed = event(
  "unit.removed",
  808,
  { unit: unitId, from: unitId, slot: slotName, owner: acct, custodian: acct },
  named("owner", "custodian"),
);
export const partRemoved = event(
  "unit.partRemoved",
  809,
  { unit: unitId, part: unitId, slot: slotName, owner: acct },
  either(named("owner"), unitHolders("unit")),
);
/** How a unit was disposed of. "core" is the trade term for a used part returned for remanufacturing. */
const DISPOSALS = ["destroyed", "recycled", "core"] as const;
export type Disposal = (typeof DISPOSALS)[number];
export const disposal = choice(DISPOSALS);
/**
 * `how` is the disposal method. It is absent if the ledger scrapped the unit automatically. That happens to
 * test units when their job ends, and to void units that the buyer received when their order is settled.
 */
export const scrapped = passportEvent("unit.scrapped", 810, { unit: unitId, how: optional(disposal) });
export const retired = passportEvent("unit.retired", 811, { unit: unitId, how: disposal });
export const reworked = event(
  "unit.reworked",
  812,
  { unit: unitId, by: acct, digest: digestSchema },
  either(named("by"), readersOf(units, "unit")),
);
/**
 * A unit failed inspection, and the design's owner or the buyer agreed to accept it anyway. `digest`
 * identifies the defect. The unit counts as accepted once both have agreed to the same digest.
 */
export const conceded = event(
  "unit.conceded",
  813,
  { unit: unitId, by: acct, as: choice(["designer", "buyer", "both"]), digest: digestSchema },
  either(named("by"), readersOf(units, "unit")),
);
export const flagged = passportEvent("unit.flagged", 814, {
  unit: unitId,
  flag: choice(["none", "stolen", "lost"]),
});
/** The owner pledged the unit to the financier `to` as collateral. */
export const pledged = event("unit.pledged", 815, { unit: unitId, to: acct }, named("to"));
/** The pledge on the unit was released. */
export const released = event("unit.released", 816, { unit: unitId, by: acct }, named("by"));
/** A service contract started, and its customer has custody. The parties and terms are not public. */
export const contractStarted = passportEvent("unit.contractStarted", 1520, {
  unit: unitId,
  contract: idSchema("ctrt"),
});
export const contractEnded = passportEvent("unit.contractEnded", 1521, {
  unit: unitId,
  contract: idSchema("ctrt"),
});
/** The range of a condition, such as temperature, over the period `from` to `to`. Values are integers. */
export const conditionFields = {
  measured: text(1, 32),
  /** The unit of measurement of `min` and `max`, such as `mC` for thousandths of a degree Celsius. */
  in: text(0, 16),
  min: measureSchema,
  max: measureSchema,
  from: Nanos.schema,
  to: Nanos.schema,
  /** Digest of the individual readings. */
  digest: digestSchema,
} as const;
export const conditionReported = event(
  "unit.conditionReported",
  817,
  { unit: unitId, machine: idSchema("mach"), ...conditionFields },
  readersOf(units, "unit"),
);
export const fingerprinted = event(
  "unit.fingerprinted",
  818,
  { unit: unitId, by: acct, fingerprint: digestSchema },
  named("by"),
);
export const noted = event(
  "unit.noted",
  819,
  { unit: unitId, by: acct, digest: digestSchema, corrects: optional(countSchema) },
  named("by"),
);
export const certified = passportEvent("unit.certified", 820, {
  unit: unitId,
  certificate: idSchema("cert"),
  verdict,
});
/** `brand` held the GTIN's company prefix when the GTIN was assigned. */
const gtinFields = { unit: unitId, ...serialFields, brand: acct } as const;
export const gtinAssigned = passportEvent("unit.gtinAssigned", 2110, gtinFields, named("brand"));
export const gtinRemoved = passportEvent("unit.gtinRemoved", 2111, gtinFields, named("brand"));

/** U-1: every event with a `unit` field. A light client needs only these, and not the whole registry. */
export const THREAD_EVENTS = [
  ...[made, inspected, reworked, conceded, certified, paid, scrapped, retired],
  ...LATER_LIFE_EVENTS,
  ...[offered, accepted, rescinded, offerLapsed, pledged, released, flagged],
  ...[contractStarted, contractEnded],
  ...[installed, partInstalled, removed, partRemoved, conditionReported, fingerprinted, noted],
  ...RECALL_THREAD_EVENTS,
  ...[attached, activated, proven, tampered, suspected, cleared, suspended, resumed, sealRetired],
  ...METER_THREAD_EVENTS,
  ...[gtinAssigned, gtinRemoved],
] as const;
export type ThreadEventName = (typeof THREAD_EVENTS)[number]["name"];

const PASSPORT_EVENTS = new Map<string, "all" | "open" | undefined>(
  THREAD_EVENTS.map((it) => [it.name, it.onPassports]),
);

/** N-160: whether a node must disclose the fields of such events to every reader of the digital thread. */
export function isPassportEvent(kind: string, passport: PublicUnit["passport"] = "open"): boolean {
  const shownOn = PASSPORT_EVENTS.get(kind);
  return shownOn === "all" || shownOn === passport;
}

/** Encodes these events exactly as the registry does. */
export const threadEventSchema = schemaOf(THREAD_EVENTS);

/**
 * An operation must declare every event that it can emit. These lists hold the events of `offerCustody`,
 * `markUnitPaid` and `voidUnit`, in that order.
 */
export const CUSTODY_EVENTS = [offered, offerLapsed] as const;
export const PAY_UNITS_EVENTS = [paid] as const;
export const VOID_UNIT_EVENTS = [scrapped, removed, partRemoved, sealRetired] as const;
