/** Meter devices: binding (MT-2), signed readings (MT-3) and certified totals (MT-4). */

import { Duration, digestSchema, durationBetween, type Id, must } from "@touchmark/core";
import {
  type Context,
  check,
  isSameId,
  keys,
  operation,
  publicKey,
  refuse,
  requireDistinct,
  requireIndependent,
  requireRole,
  requireWithin,
} from "@touchmark/engine";
import {
  deviceOwners,
  faultsOf,
  hasOwnMeter,
  type Meter,
  type MeterDevice,
  type MeterValues,
  meterStateOf,
  meterValues,
  type PlannedMeter,
  servicePlanOf,
  totalsOf,
  usageChainOf,
} from "../../../records/meters.ts";
import { holdersOf, installedParts, type Unit, unitId, units } from "../../../records/units.ts";
import { isFrozen } from "../../../shared/digital-thread/delivery.ts";
import { leaseOf } from "../../../shared/digital-thread/lease.ts";
import { meterBound, meterCertified, meterRead } from "../../../shared/digital-thread/meter-events.ts";
import { emitUnitEvent } from "../../../shared/digital-thread/unit-writer.ts";
import {
  mapMeters,
  putUsage,
  requireBoundedTotal,
  secondsUnmetered,
  shiftMeter,
  summariseParts,
  updateAncestors,
} from "../../../shared/digital-thread/usage.ts";
import { requireAppointed } from "../../certification/assessors.ts";
import { requireAuthorised, requireInService } from "./access.ts";
import { meterReadingDigest, signedReadingFields } from "./reading-digest.ts";

const CERTIFIER =
  "A certifier that the owner has authorised, and that is independent of the owner and custodian. During a metered contract, the customer must have appointed it";

function requireMeterCertifier(ctx: Context, id: Id<"unit">): void {
  const unit = requireInService(ctx, id);
  const { owner, custodian } = holdersOf(ctx, unit);
  requireRole(ctx, ctx.acting, "certifier");
  requireAuthorised(ctx, id);
  for (const party of [owner, custodian]) requireIndependent(ctx, ctx.acting, party);
  // SC-5: a new total or device sets the customer's bill.
  const lease = leaseOf(ctx, unit);
  if (lease?.isMetered === true) requireAppointed(ctx, [lease.customer]);
}

function valueFor(values: MeterValues, meter: Meter): number | undefined {
  return values.find((it) => it.meter === meter)?.value;
}

type Rate = NonNullable<PlannedMeter["maxRate"]>;

/** Pairs each meter that the unit's own device counts with its value. There must be no other values. */
function matchPlan(
  ctx: Context,
  unit: Id<"unit">,
  values: MeterValues,
): readonly { readonly meter: Meter; readonly value: number; readonly maxRate: Rate }[] {
  const matched = (servicePlanOf(ctx, unit)?.meters ?? []).flatMap(({ meter, maxRate }) =>
    maxRate
      ? [{ meter, maxRate, value: valueFor(values, meter) ?? refuse("METER_MISMATCH", { meter }) }]
      : [],
  );
  check(matched.length === values.length, "METER_MISMATCH");
  return matched;
}

export const bind = operation({
  name: "meter.bind",
  number: 1201,
  fields: { unit: unitId, key: publicKey, values: meterValues },
  who: CERTIFIER,
  rights: { staff: [], session: "scoped", essential: false },
  description:
    "Bind a device's Ed25519 key to a unit, or replace its device. `values` are what the device shows now. Totals carry forward, and a first device raises them to its values. The time since the previous reading counts as unmetered.",
  codes: ["METER_MISMATCH", "SERVICE_NOT_AUTHORISED", "NOT_APPOINTED"],
  events: [meterBound],
  objects: (fields) => [fields.unit],
  run(ctx, { unit, key, values }) {
    requireMeterCertifier(ctx, unit);
    // A participant, session or machine key would let a person sign readings.
    check(ctx.get(keys, key) === undefined, "KEY_USED");
    check(ctx.chain.isRegistrableKey("ed25519", key), "KEY_INVALID");

    const chain = usageChainOf(ctx, unit);
    const [before] = chain;
    const meters = matchPlan(ctx, unit, values).map(({ meter, value, maxRate }) => {
      const signed = before.device?.meters.find((it) => it.meter === meter)?.signed ?? 0;
      return { meter, value, signed, allowance: maxRate.per };
    });

    const record = mapMeters(before, (entry) => {
      const shown = valueFor(values, entry.meter);
      if (shown === undefined) return entry;

      const state = meterStateOf(chain, entry.meter);
      const total = before.device === undefined ? Math.max(state.total, shown) : state.total;
      requireBoundedTotal(total);
      const installedAt = hasOwnMeter(before, entry.meter) ? undefined : before.installedAt;
      const unmetered = state.unmetered + secondsUnmetered(ctx.now, state.readAt, installedAt);
      return shiftMeter(entry, total - entry.total.offset, unmetered - entry.unmetered.offset);
    });

    // A replacement must not move the device time back, or old readings of the same key would be valid again.
    const at = before.device !== undefined && before.device.at > ctx.now ? before.device.at : ctx.now;
    const certifier = ctx.acting;
    ctx.put(deviceOwners, unit, holdersOf(ctx, ctx.require(units, unit)).owner);
    putUsage(ctx, unit, { ...record, device: { key, certifier, at, meters } });
    updateAncestors(ctx, unit);
    emitUnitEvent(ctx, meterBound, { unit, certifier, key, totals: totalsOf(usageChainOf(ctx, unit)) });
  },
});

type DeviceMeter = MeterDevice["meters"][number];

/**
 * MT-3: a token bucket that holds at most one unit. A device shows whole units, so one reading may exceed the
 * rate by the fraction that the previous readings rounded away.
 */
function advance(last: DeviceMeter, value: number, elapsed: Duration, { amount, per }: Rate): DeviceMeter {
  const { meter } = last;
  const rise = value - last.value;
  check(rise >= 0, "METER_ROLLBACK", { meter, value, previous: last.value });
  const available = last.allowance + BigInt(amount) * elapsed;
  const left = available - BigInt(rise) * per;
  if (left < 0n) refuse("METER_TOO_FAST", { meter, value, max: last.value + Number(available / per) });
  requireBoundedTotal(last.signed + rise);
  return { meter, value, signed: last.signed + rise, allowance: Duration.of(left < per ? left : per) };
}

/** MT-3: a former owner, or an order's party that does not hold the unit, may have the device's key, and could use up the unit's life with it. */
function requireSubmitter(ctx: Context, id: Id<"unit">, unit: Unit): void {
  const { owner, custodian } = holdersOf(ctx, unit);
  if (isSameId(ctx.get(deviceOwners, id), owner) && !isFrozen(ctx, id)) return;
  ctx.reportGoods({ kind: "effect", effect: "downgrade" });
  if (!isSameId(custodian, ctx.acting) && !isSameId(leaseOf(ctx, unit)?.customer, ctx.acting)) {
    requireAuthorised(ctx, id);
  }
}

export const submit = operation({
  name: "meter.submit",
  number: 1202,
  fields: signedReadingFields,
  who: "Anyone who has the device's signature, including a machine. After a sale, only the unit's holders, its contract's customer and authorised organisations. While an order's unit is frozen, only its custodian and, if that is the maker, its authorised organisations",
  rights: { staff: ["integration"], session: "daily", essential: false },
  staffCost: { counted: "A reading from a former owner's meter, as a downgrade" },
  description:
    "Submit a reading that the unit's device signed. The device time must be later than the previous one and not in the future, allowing for clock skew. No value may fall, or rise faster than its maximum rate.",
  codes: [
    "METER_NOT_BOUND",
    "READING_UNSIGNED",
    "METER_MISMATCH",
    "METER_ROLLBACK",
    "METER_TOO_FAST",
    "SERVICE_NOT_AUTHORISED",
  ],
  events: [meterRead],
  by: ["key", "session", "delegation", "machine"],
  // The device's signature is the authority, and a suspended customer must still be able to report its usage.
  alwaysAllowed: true,
  verifiesChip: true,
  objects: (fields) => [fields.unit],
  run(ctx, { unit, at, values, signature }) {
    const metered = requireInService(ctx, unit);
    const [before] = usageChainOf(ctx, unit);
    const device = before.device ?? refuse("METER_NOT_BOUND");

    const message = meterReadingDigest(ctx.chain, { unit, at, values });
    const item = { algorithm: "ed25519", publicKey: device.key, message, signature } as const;
    check(ctx.chain.verifier.verify(item), "READING_UNSIGNED");
    requireSubmitter(ctx, unit, metered);
    check(at > device.at, "METER_ROLLBACK", { at, previous: device.at });
    requireWithin(ctx, at, "skew");

    const meters = matchPlan(ctx, unit, values).map(({ meter, value, maxRate }) => {
      const last = must(
        device.meters.find((it) => it.meter === meter),
        "a planned meter of a device",
      );
      return advance(last, value, durationBetween(device.at, at), maxRate);
    });
    const record = mapMeters({ ...before, device: { ...device, at, meters } }, (entry) => {
      const rise = (valueFor(meters, entry.meter) ?? 0) - (valueFor(device.meters, entry.meter) ?? 0);
      if (rise > 0) requireBoundedTotal(entry.total.offset + rise);
      return shiftMeter(entry, rise, 0);
    });

    const hasRisen = meters.some((it) => it.value !== valueFor(device.meters, it.meter));
    putUsage(ctx, unit, record, hasRisen);
    // A reading can only add faults, and the ancestors depend on the unit's own meters only through those.
    const own = meters.map((it) => it.meter);
    if (hasRisen && faultsOf([record], servicePlanOf(ctx, unit), own).length > 0) updateAncestors(ctx, unit);
    emitUnitEvent(ctx, meterRead, { unit, at, totals: totalsOf(usageChainOf(ctx, unit)) });
  },
});

/**
 * MT-4: a certifier vouches for one unit. Its parts inherit an increase, but keep their totals and their
 * unmetered time after a decrease, because they may have been installed after the error.
 */
function shieldParts(ctx: Context, id: Id<"unit">, totals: MeterValues): void {
  const chain = usageChainOf(ctx, id);
  for (const { unit } of installedParts(ctx, id)) {
    const partChain = usageChainOf(ctx, unit);
    const [part] = partChain;
    const shielded = mapMeters(part, (entry) => {
      const value = valueFor(totals, entry.meter);
      if (value === undefined || hasOwnMeter(part, entry.meter)) return entry;
      const { total, unmetered } = meterStateOf(chain, entry.meter);
      if (value < total) requireBoundedTotal(meterStateOf(partChain, entry.meter).total);
      return shiftMeter(entry, Math.max(0, total - value), unmetered);
    });
    putUsage(ctx, unit, shielded);
  }
}

export const certify = operation({
  name: "meter.certify",
  number: 1203,
  fields: { unit: unitId, totals: meterValues, evidence: digestSchema },
  who: CERTIFIER,
  rights: { staff: [], session: "scoped", essential: false },
  description:
    "Certify a unit's totals, to correct a wrong reading or to establish a life that is unknown. Its parts inherit an increase, but not a decrease. A part whose own life is unknown needs its own certification.",
  codes: ["SERVICE_NOT_AUTHORISED", "NOT_APPOINTED"],
  events: [meterCertified],
  objects: (fields) => [fields.unit],
  run(ctx, { unit, totals, evidence }) {
    requireMeterCertifier(ctx, unit);
    requireDistinct(totals.map((it) => it.meter));

    const chain = usageChainOf(ctx, unit);
    shieldParts(ctx, unit, totals);
    const record = mapMeters(chain[0], (entry) => {
      const value = valueFor(totals, entry.meter);
      if (value === undefined) return entry;
      const { total, unmetered } = meterStateOf(chain, entry.meter);
      return {
        ...shiftMeter(entry, value - total, -unmetered),
        servicedAt: Math.min(entry.servicedAt, value),
      };
    });

    putUsage(ctx, unit, record);
    summariseParts(ctx, unit);
    updateAncestors(ctx, unit);

    const change = { before: totalsOf(chain), totals: totalsOf(usageChainOf(ctx, unit)) };
    emitUnitEvent(ctx, meterCertified, { unit, certifier: ctx.acting, ...change, evidence });
  },
});
