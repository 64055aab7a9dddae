/**
 * Service plans, usage and service records. See docs/spec/manufacturing/modules/meters.md. A part stores only
 * the difference between its totals and its assembly's, so a reading is one write for an assembly of any
 * size.
 */
import {
  Duration,
  digestSchema,
  type Id,
  idSchema,
  integer,
  list,
  must,
  Nanos,
  optional,
  SECOND,
  type TupleOf,
  text,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import {
  acct,
  choice,
  countSchema,
  entity,
  isAmong,
  keyspace,
  type Manifest,
  measureSchema,
  publicKey,
  recordParties,
  type StateView,
} from "@touchmark/engine";
import { certificateId, standardId } from "./certification.ts";
import { versionId } from "./designs.ts";
import {
  isUnitParty,
  passportReaders,
  serviceAuthorisations,
  slotName,
  UNIT_MAINTAINERS,
  type Unit,
  unitId,
  units,
} from "./units.ts";

/** A fixed set, so that an assembly cannot count a part's hours under another name. */
export const METERS = ["hours", "cycles", "kilometres", "days"] as const;
export type Meter = (typeof METERS)[number];
export const meterSchema = choice(METERS);

/** MT-13: far enough below the largest safe integer that the sums of nested assemblies cannot overflow. */
export const METER_TOTAL_MAX = 1_000_000_000_000;
const CONDITION_LIMITS_MAX = 8;
const SERVICE_PARTS_MAX = 16;
/** One for the unit's own plan, and one for the assembly that it was damaged in. */
const SERVICE_CERTIFICATES_MAX = 2;

const positiveUsage = integer(1, METER_TOTAL_MAX);

/** One value per meter, in whole hours, cycles, kilometres or days. */
export const meterValues = list(
  tuple({ meter: meterSchema, value: integer(0, METER_TOTAL_MAX) }),
  1,
  METERS.length,
);
export const meterTotals = list(tuple({ meter: meterSchema, value: countSchema }), 0, METERS.length);
export type MeterValues = ValueOf<typeof meterTotals>;

const plannedMeter = tuple({
  meter: meterSchema,
  /** Set if the unit counts this meter with a device of its own. Otherwise its assembly counts for it. */
  maxRate: optional(tuple({ amount: positiveUsage, per: Duration.schema })),
  serviceInterval: optional(positiveUsage),
  lifeLimit: optional(positiveUsage),
});
export type PlannedMeter = ValueOf<typeof plannedMeter>;

export const servicePlanFields = {
  meters: list(plannedMeter, 0, METERS.length),
  /** MT-6: how long a unit may have been in an assembly without a reading before its life is unknown. */
  unmeteredMax: Duration.schema,
  /** MT-11: a `unit.condition` report outside these bounds requires an inspection. */
  conditions: list(
    tuple({ measured: text(1, 32), in: text(0, 16), min: measureSchema, max: measureSchema }),
    0,
    CONDITION_LIMITS_MAX,
  ),
  /** MT-10: the standard under which a service organisation must be certified. */
  standard: optional(standardId),
  /** The length of a new unit's warranty. */
  warranty: optional(Duration.schema),
} as const;

export type ServicePlan = TupleOf<typeof servicePlanFields>;
const declaredPlan = tuple({
  ...servicePlanFields,
  /** MT-1, RM-10: the limits and the warranty period do not apply to earlier orders and jobs. */
  declaredAt: Nanos.schema,
});
/** MT-1: a design version's meters and limits. A plan never changes. */
export const servicePlans = keyspace("servicePlans", 200, versionId, declaredPlan, "public");

/** The terms of a service plan that apply to one unit. */
export type UnitPlan = Omit<ServicePlan, "unmeteredMax"> & { readonly unmeteredMax: Duration | undefined };

/** MT-1: a later plan gives a unit meters and service intervals, but nothing that can prevent its use. */
export function planOfUnit(
  plan: ServicePlan | undefined,
  { hasPlanLimits }: Pick<Unit, "hasPlanLimits">,
): UnitPlan | undefined {
  if (plan === undefined || hasPlanLimits) return plan;
  const meters = plan.meters.map((it) => ({ ...it, lifeLimit: undefined }));
  return { meters, unmeteredMax: undefined, conditions: [], standard: undefined, warranty: plan.warranty };
}

export function servicePlanOf(state: Pick<StateView, "get">, id: Id<"unit">): UnitPlan | undefined {
  const unit = must(state.get(units, id), "the unit of a service plan");
  return planOfUnit(state.get(servicePlans, unit.version), unit);
}

const counter = tuple({
  /** The counter's value, minus the parent's value if the unit inherits this meter. */
  offset: measureSchema,
  /** MT-7: the counter's value at which the first part that inherits it, at any depth, reaches its limit. */
  partsLimit: optional(measureSchema),
});
export type Counter = ValueOf<typeof counter>;

const meterUsage = tuple({
  meter: meterSchema,
  total: counter,
  /** MT-6: the seconds of possible use that no reading covers. */
  unmetered: counter,
  /** The total at the last maintenance or overhaul. */
  servicedAt: countSchema,
});
export type MeterUsage = ValueOf<typeof meterUsage>;

const device = tuple({
  key: publicKey,
  certifier: acct,
  /** The device time of the last reading, or the time of the binding. */
  at: Nanos.schema,
  meters: list(
    tuple({
      meter: meterSchema,
      /** The value that the device shows. */
      value: countSchema,
      /** The sum of all signed increases, over all of the unit's devices. Corrections do not change it. */
      signed: countSchema,
      /** MT-3: the unused rate allowance, where `maxRate.per` stands for one whole unit. */
      allowance: Duration.schema,
    }),
    1,
    METERS.length,
  ),
});
export type MeterDevice = ValueOf<typeof device>;

/** The reasons why a unit cannot be installed or certified. */
export const UNIT_FAULTS = ["expired", "unknownLife", "inspectionRequired"] as const;
export type UnitFault = (typeof UNIT_FAULTS)[number];

export const serviceId = idSchema("srvc");
export const inspectionReason = text(1, 64);

const usage = tuple({
  /** In the order of METERS. A meter without an entry has the values of `emptyMeterUsage`. */
  meters: list(meterUsage, 0, METERS.length),
  device: optional(device),
  /** Set while the unit is installed in an assembly that had a device at the time. */
  installedAt: optional(Nanos.schema),
  /** MT-11: set while an inspection is required. The inspector must be certified under `standard`. */
  inspection: optional(tuple({ reason: inspectionReason, standard: optional(standardId) })),
  /** MT-7: the faults of parts, at any depth, that do not follow from this unit's counters. */
  partFaults: list(choice(UNIT_FAULTS), 0, UNIT_FAULTS.length),
  lastService: optional(serviceId),
});
export type UnitUsage = ValueOf<typeof usage>;
/** A unit without an entry has NO_UNIT_USAGE, so it has the same totals as its parent. */
export const unitUsage = keyspace("unitUsage", 201, unitId, usage, {
  ...passportReaders,
  who: `${passportReaders.who}, and the certifier of its device`,
  includes: (member, { key, value }) =>
    isAmong(member, [value?.device?.certifier]) || isUnitParty(member, key),
});

const publishedCounters = tuple({
  meters: list(meterUsage, 0, METERS.length),
  device: optional(
    tuple({ at: Nanos.schema, meters: list(tuple({ meter: meterSchema }), 1, METERS.length) }),
  ),
  installedAt: optional(Nanos.schema),
  counterHandle: optional(digestSchema),
});
type Counters = Pick<ValueOf<typeof publishedCounters>, "meters" | "device">;
/** U-24: what the parts of an assembly need to compute their totals, under their `counterHandle`. */
export const assemblyCounters = keyspace("assemblyCounters", 732, digestSchema, publishedCounters, "label");

export const NO_UNIT_USAGE: UnitUsage = {
  meters: [],
  device: undefined,
  installedAt: undefined,
  inspection: undefined,
  partFaults: [],
  lastService: undefined,
};

/** `process` is a step of making the unit, such as annealing. */
export const SERVICE_WORK = ["inspection", "maintenance", "repair", "overhaul", "process"] as const;
export type ServiceWork = (typeof SERVICE_WORK)[number];

export const serviceFields = {
  unit: unitId,
  work: choice(SERVICE_WORK),
  summary: text(0, 128),
  removed: list(unitId, 0, SERVICE_PARTS_MAX),
  installed: list(tuple({ unit: unitId, slot: slotName }), 0, SERVICE_PARTS_MAX),
  /** The digest of the report, and the stored file that has this digest. */
  report: digestSchema,
  file: optional(idSchema("file")),
  certificates: list(certificateId, 0, SERVICE_CERTIFICATES_MAX),
} as const;

const service = tuple({
  ...serviceFields,
  organisation: acct,
  totals: meterTotals,
  at: Nanos.schema,
  previous: optional(serviceId),
});
export type Service = ValueOf<typeof service>;
const serviceSpace = keyspace(
  "services",
  203,
  serviceId,
  service,
  recordParties(
    `The organisation, and ${UNIT_MAINTAINERS.who}`,
    (member, it) => isAmong(member, [it.organisation]) || UNIT_MAINTAINERS.includes(member, it),
  ),
);
export const services = entity(serviceSpace, {
  noun: "service",
  columns: ["work", "unit", "organisation", "at"],
  linkIndex: 22,
});

/** A unit's usage record, followed by those of its ancestors from the nearest to the top-level assembly. */
export type UsageChain = readonly [UnitUsage, ...Counters[]];

export function usageChainOf(
  state: Pick<StateView, "get">,
  id: Id<"unit">,
): readonly [UnitUsage, ...UnitUsage[]] {
  const { parent } = must(state.get(units, id), "the unit of a usage record");
  const own = state.get(unitUsage, id) ?? NO_UNIT_USAGE;
  return parent === undefined ? [own] : [own, ...usageChainOf(state, parent)];
}

export function meterUsageOf({ meters }: Counters, meter: Meter): MeterUsage {
  return meters.find((it) => it.meter === meter) ?? emptyMeterUsage(meter);
}

function emptyMeterUsage(meter: Meter): MeterUsage {
  const zero = { offset: 0, partsLimit: undefined };
  return { meter, total: zero, unmetered: zero, servicedAt: 0 };
}

export function hasOwnMeter({ device: own }: Counters, meter: Meter): boolean {
  return own?.meters.some((it) => it.meter === meter) ?? false;
}

export interface MeterState {
  readonly total: number;
  readonly unmetered: number;
  /** The device time of the last reading that counts for the unit. Undefined if no device counts for it. */
  readonly readAt: Nanos | undefined;
}

/** MT-5: sums the offsets up to the nearest unit that has its own device for the meter. */
export function meterStateOf(chain: readonly Counters[], meter: Meter): MeterState {
  let total = 0;
  let unmetered = 0;
  for (const record of chain) {
    const entry = meterUsageOf(record, meter);
    total += entry.total.offset;
    unmetered += entry.unmetered.offset;
    if (hasOwnMeter(record, meter)) return { total, unmetered, readAt: record.device?.at };
  }
  return { total, unmetered, readAt: undefined };
}

/** The totals of the meters that a device counts or has counted for the unit. */
export function totalsOf(chain: UsageChain): MeterValues {
  return METERS.flatMap((meter) => {
    const { total, readAt } = meterStateOf(chain, meter);
    return total === 0 && readAt === undefined ? [] : [{ meter, value: total }];
  });
}

/** The lowest counter values at which the unit or one of its inheriting parts has a fault. */
export function limitsOf(
  record: UnitUsage,
  plan: UnitPlan | undefined,
  meter: Meter,
): { readonly total: number | undefined; readonly unmetered: number | undefined } {
  const { total, unmetered } = meterUsageOf(record, meter);
  const planned = plan?.meters.find((it) => it.meter === meter);
  const unknownAt =
    plan?.unmeteredMax === undefined ? undefined : planned && Number(plan.unmeteredMax / SECOND) + 1;
  return {
    total: lowerLimit(planned?.lifeLimit, total.partsLimit),
    unmetered: lowerLimit(unknownAt, unmetered.partsLimit),
  };
}

export function lowerLimit(a: number | undefined, b: number | undefined): number | undefined {
  return a === undefined || b === undefined ? (a ?? b) : Math.min(a, b);
}

/** MT-8: the faults of the unit and of every part inside it. `meters` restricts the counters considered. */
export function faultsOf(
  chain: UsageChain,
  plan: UnitPlan | undefined,
  meters: readonly Meter[] = METERS,
): readonly UnitFault[] {
  const [record] = chain;
  const faults = new Set(record.partFaults);
  if (record.inspection !== undefined) faults.add("inspectionRequired");
  for (const meter of meters) {
    const state = meterStateOf(chain, meter);
    const limits = limitsOf(record, plan, meter);
    if (limits.total !== undefined && state.total >= limits.total) faults.add("expired");
    if (limits.unmetered !== undefined && state.unmetered >= limits.unmetered) faults.add("unknownLife");
  }
  return UNIT_FAULTS.filter((it) => faults.has(it));
}

/** MT-3: the unit's owner when its device was bound. */
export const deviceOwners = keyspace("deviceOwners", 3840, unitId, acct, "operator", "blinded");

export const metersManifest = {
  name: "meters",
  keyspaces: [servicePlans, unitUsage, serviceAuthorisations, services, assemblyCounters, deviceOwners],
  commands: {
    meter: "Bind meter devices to units and submit their signed readings",
    service: "Plan, authorise and record the servicing of units",
  },
  refusals: {
    METER_MISMATCH: [
      1200,
      "Meters differ from the unit's service plan",
      "Give one value for each meter that the plan gives a maximum rate.",
    ],
    METER_NOT_BOUND: [1201, "Unit has no meter device", "Have a certifier bind a device first."],
    READING_UNSIGNED: [
      1202,
      "Reading is not signed by the expected device",
      "Sign the reading with the key that is bound to the unit or shipment.",
    ],
    METER_ROLLBACK: [
      1203,
      "Reading is lower or older than the previous one",
      "Submit a newer reading. If the device was reset or replaced, have a certifier bind it again.",
    ],
    METER_TOO_FAST: [
      1204,
      "Reading rose faster than the meter's maximum rate",
      "Check the device's value and clock. A certifier can correct the total.",
    ],
    LIFE_EXPIRED: [
      1205,
      "Unit or one of its parts has reached its life limit",
      "Replace the part that has reached its limit.",
    ],
    LIFE_UNKNOWN: [
      1206,
      "Usage of the unit or one of its parts is unknown",
      "Have an independent certifier certify the part's totals.",
    ],
    INSPECTION_REQUIRED: [
      1207,
      "Unit or one of its parts requires an inspection",
      "Record an inspection or overhaul of the affected unit.",
    ],
    SERVICE_NOT_AUTHORISED: [
      1208,
      "Owner has not authorised the sender to work on the unit",
      "Ask the unit's owner for an authorisation. If the unit has been handed over for an order, wait until the order ends.",
    ],
    SERVICE_NOT_CERTIFIED: [
      1209,
      "Service organisation lacks a required certificate",
      "Include a valid certificate under the required standard for one of your machines.",
    ],
  },
  staffAreas: {
    goods: { reads: ["unitUsage", "services"] },
    workshop: { events: ["service", "meter"] },
    company: { reads: ["serviceAuthorisations"] },
  },
} as const satisfies Manifest;
