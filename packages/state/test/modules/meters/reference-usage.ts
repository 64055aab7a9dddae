/**
 * MT-2 to MT-11: a brute-force model of usage. Every unit holds its absolute totals, and a reading is added to
 * each part below the device one by one. The ledger stores offsets and summaries instead.
 */
import { bytesToHex } from "@touchmark/core";
import { type Named, type Reader, type Receipt, readAll } from "@touchmark/engine";
import type { Op } from "../../../src/ledger/ledger.ts";
import { unitUsage } from "../../../src/records/meters.ts";
import { units } from "../../../src/records/units.ts";

const METER_NAMES = ["hours", "cycles", "kilometres", "days"] as const;
const SECOND = 1_000_000_000n;
const FAULT_CODES = ["LIFE_EXPIRED", "LIFE_UNKNOWN", "INSPECTION_REQUIRED"];
const START_EVENTS: Readonly<Record<string, string>> = {
  "order.placed": "order",
  "job.started": "job",
  "batch.made": "job",
};

type OpOf<Kind extends Op["kind"]> = Extract<Op, { kind: Kind }>;
type Values = readonly { readonly meter: string; readonly value: number }[];
type Plan = OpOf<"service.plan">;

interface Reading {
  readonly at: bigint;
  readonly values: Values;
}

interface ModelUnit {
  readonly id: string;
  readonly version: string;
  readonly total: Record<string, number>;
  readonly unmetered: Record<string, number>;
  readonly parts: Set<ModelUnit>;
  parent: ModelUnit | undefined;
  /** Set if the parent had a device at the installation. */
  installedAt: bigint | undefined;
  /** MT-1: set if the plan is no later than the unit's order or, without one, its job. */
  readonly limits: Plan | undefined;
  /** The binding and every reading since. */
  readings: Reading[];
  needsInspection: boolean;
}

/** An id as a map key. An event field that holds no id matches nothing. */
function keyOf(id: unknown): string {
  return id instanceof Uint8Array ? bytesToHex(id) : "";
}

function shown({ values }: Reading, meter: string): number | undefined {
  return values.find((it) => it.meter === meter)?.value;
}

function hasDevice(unit: ModelUnit, meter: string): boolean {
  return unit.readings.some((it) => shown(it, meter) !== undefined);
}

/** Adds to the unit and to every part that has no nearer device. */
function accrue(unit: ModelUnit, counter: "total" | "unmetered", meter: string, amount: number): void {
  unit[counter][meter] = (unit[counter][meter] ?? 0) + amount;
  for (const part of unit.parts) if (!hasDevice(part, meter)) accrue(part, counter, meter, amount);
}

/** MT-6: charges the time that the unit's present source of readings has not covered. */
function closeGap(unit: ModelUnit, meter: string, now: bigint): void {
  let source: ModelUnit | undefined = unit;
  while (source !== undefined && !hasDevice(source, meter)) source = source.parent;
  const last = source?.readings.at(-1);
  if (last === undefined) return;
  const gaps = [now - last.at, now - (source === unit ? 0n : (unit.installedAt ?? 0n))];
  const gap = gaps.reduce((a, b) => (a < b ? a : b));
  if (gap > 0n) accrue(unit, "unmetered", meter, Number((gap - 1n) / SECOND) + 1);
}

export class MeterModel {
  private readonly units = new Map<string, ModelUnit>();
  private readonly plans = new Map<string, Plan & { readonly at: bigint }>();
  /** When each order was placed and each job started. */
  private readonly starts = new Map<string, bigint>();
  private violations: string[] = [];

  /** Returns the violations in one receipt. */
  observe(receipt: Receipt, named: readonly Named[]): readonly string[] {
    this.violations = [];
    const ops = (receipt.kind === "timer" ? [] : [...named]) as Op[];
    const now = receipt.kind === "timer" ? receipt.due : receipt.time;
    if (receipt.refusal?.opIndex === 0 && ops[0] !== undefined)
      this.checkRefusal(ops[0], receipt.refusal.code);
    const next = <Kind extends Op["kind"]>(kind: Kind) =>
      ops.splice(
        ops.findIndex((it) => it.kind === kind),
        1,
      )[0] as OpOf<Kind>;
    for (const event of receipt.events) {
      if (event.kind === "service.planned")
        this.plans.set(keyOf(event["version"]), { ...next("service.plan"), at: now });
      this.recordStart(event, now);
      if (event.kind === "unit.made") this.addUnit(event, now);
      const unit = this.units.get(keyOf(event["unit"]));
      if (unit === undefined) continue;
      if (event.kind === "meter.bound") this.bind(unit, next("meter.bind"), now);
      if (event.kind === "meter.read") this.read(unit, next("meter.submit"));
      if (event.kind === "meter.certified") this.certify(unit, next("meter.certify"));
      if (event.kind === "service.damageReported" && next("service.reportDamage").needsInspection)
        unit.needsInspection = true;
      this.follow(unit, event, now);
    }
    return this.violations;
  }

  private recordStart(event: Named, now: bigint): void {
    const field = START_EVENTS[event.kind];
    const id = field && event[field] ? keyOf(event[field]) : undefined;
    if (id !== undefined && !this.starts.has(id)) this.starts.set(id, now);
  }

  private addUnit(event: Named, now: bigint): void {
    const [id, version] = [keyOf(event["unit"]), keyOf(event["version"])];
    const [plan, since = now] = [
      this.plans.get(version),
      this.starts.get(keyOf(event["order"] ?? event["job"])),
    ];
    const limits = plan !== undefined && plan.at <= since ? plan : undefined;
    const loose = { parent: undefined, installedAt: undefined, limits, needsInspection: false };
    this.units.set(id, { id, version, total: {}, unmetered: {}, parts: new Set(), readings: [], ...loose });
  }

  private follow(unit: ModelUnit, event: Named, now: bigint): void {
    if (event.kind === "unit.installed") this.install(unit, this.units.get(keyOf(event["into"])), now);
    if (event.kind === "unit.removed") this.remove(unit, now);
    if (event.kind === "unit.certified" && event["verdict"] === "PASS")
      this.requireNoFault(unit, "certified");
    if (event.kind === "service.recorded" && ["inspection", "overhaul"].includes(String(event["work"])))
      unit.needsInspection = false;
    if (event.kind === "unit.conditionReported") {
      const bounds = unit.limits?.conditions.find((it) => it.measured === event["measured"]);
      if (bounds === undefined) return;
      if (bounds.in !== event["in"] || Number(event["min"]) < bounds.min || Number(event["max"]) > bounds.max)
        unit.needsInspection = true;
    }
    for (const { meter, value } of (event["totals"] as Values | undefined) ?? [])
      if (value !== (unit.total[meter] ?? 0))
        this.violations.push(
          `MT-5 ${event.kind} of ${unit.id}: ${value} ${meter}, expected ${unit.total[meter]}`,
        );
  }

  private install(unit: ModelUnit, parent: ModelUnit | undefined, now: bigint): void {
    this.requireNoFault(unit, "installed");
    unit.parent = parent;
    unit.installedAt = parent !== undefined && parent.readings.length > 0 ? now : undefined;
    parent?.parts.add(unit);
  }

  private remove(unit: ModelUnit, now: bigint): void {
    for (const meter of METER_NAMES) if (!hasDevice(unit, meter)) closeGap(unit, meter, now);
    unit.needsInspection ||= unit.parent?.needsInspection === true;
    unit.parent?.parts.delete(unit);
    unit.parent = undefined;
    unit.installedAt = undefined;
  }

  private bind(unit: ModelUnit, { values }: OpOf<"meter.bind">, now: bigint): void {
    const last = unit.readings.at(-1);
    for (const { meter, value } of values) {
      closeGap(unit, meter, now);
      if (last === undefined) accrue(unit, "total", meter, Math.max(0, value - (unit.total[meter] ?? 0)));
    }
    unit.readings = [{ at: last !== undefined && last.at > now ? last.at : now, values }];
  }

  /** MT-3: compares the reading with every earlier one. Rounding excuses one unit over any period. */
  private readingRefusals({ readings, version }: ModelUnit, reading: Reading): readonly string[] {
    return readings.flatMap((earlier) =>
      (this.plans.get(version)?.meters ?? []).flatMap(({ meter, maxRate }) => {
        if (maxRate === undefined) return [];
        const rise = BigInt((shown(reading, meter) ?? 0) - (shown(earlier, meter) ?? 0));
        if (rise < 0n || reading.at <= earlier.at) return ["METER_ROLLBACK"];
        return (rise - 1n) * maxRate.per > BigInt(maxRate.amount) * (reading.at - earlier.at)
          ? ["METER_TOO_FAST"]
          : [];
      }),
    );
  }

  private read(unit: ModelUnit, reading: Reading): void {
    const last = unit.readings.at(-1);
    const [refusal] = last === undefined ? ["METER_NOT_BOUND"] : this.readingRefusals(unit, reading);
    if (refusal !== undefined)
      this.violations.push(`MT-3 reading of ${unit.id} succeeded, expected ${refusal}`);
    for (const { meter, value } of reading.values)
      accrue(unit, "total", meter, value - (last ? (shown(last, meter) ?? 0) : 0));
    unit.readings.push(reading);
  }

  private certify(unit: ModelUnit, { totals }: OpOf<"meter.certify">): void {
    for (const { meter, value } of totals) {
      accrue(unit, "total", meter, Math.max(0, value - (unit.total[meter] ?? 0)));
      unit.total[meter] = value;
      unit.unmetered[meter] = 0;
    }
  }

  private faults(unit: ModelUnit): readonly string[] {
    const plan = unit.limits;
    const own = (plan?.meters ?? []).flatMap(({ meter, lifeLimit = Number.POSITIVE_INFINITY }) => [
      ...((unit.total[meter] ?? 0) >= lifeLimit ? ["LIFE_EXPIRED"] : []),
      ...(BigInt(unit.unmetered[meter] ?? 0) * SECOND > (plan?.unmeteredMax ?? 0n) ? ["LIFE_UNKNOWN"] : []),
    ]);
    const inside = [...unit.parts].flatMap((it) => this.faults(it));
    return [...own, ...(unit.needsInspection ? ["INSPECTION_REQUIRED"] : []), ...inside];
  }

  private requireNoFault(unit: ModelUnit, action: string): void {
    const [fault] = this.faults(unit);
    if (fault !== undefined) this.violations.push(`MT-8 ${unit.id} was ${action}, expected ${fault}`);
  }

  private checkRefusal(op: Op, code: string): void {
    const id = op.kind === "certificate.issue" ? op.subject.id : "unit" in op ? op.unit : undefined;
    const unit = this.units.get(keyOf(id));
    if (unit === undefined) return;
    const isFault =
      (op.kind === "unit.install" || op.kind === "certificate.issue") && FAULT_CODES.includes(code);
    const isReading = op.kind === "meter.submit" && (code === "METER_ROLLBACK" || code === "METER_TOO_FAST");
    if (!isFault && !isReading) return;
    const expected = op.kind === "meter.submit" ? this.readingRefusals(unit, op) : this.faults(unit);
    if (!expected.includes(code)) this.violations.push(`${op.kind} of ${unit.id}: unexpected ${code}`);
  }

  /** MT-5, MT-6: sums the stored offsets and compares them with the model's absolute counters. */
  compare(store: Reader): readonly string[] {
    const records = new Map([...readAll(store, unitUsage)].map(([id, it]) => [keyOf(id), it]));
    const parents = new Map(
      [...readAll(store, units)].map(([id, it]) => [keyOf(id), it.parent && keyOf(it.parent)]),
    );
    const stored = (id: string | undefined, meter: string, counter: "total" | "unmetered"): number => {
      if (id === undefined) return 0;
      const record = records.get(id);
      const offset = record?.meters.find((it) => it.meter === meter)?.[counter].offset ?? 0;
      const isSource = record?.device?.meters.some((it) => it.meter === meter) === true;
      return offset + (isSource ? 0 : stored(parents.get(id), meter, counter));
    };
    const differences: string[] = [];
    for (const unit of this.units.values()) {
      if (unit.needsInspection !== (records.get(unit.id)?.inspection !== undefined))
        differences.push(`MT-11 ${unit.id}: expected inspection required to be ${unit.needsInspection}`);
      for (const meter of METER_NAMES)
        for (const counter of ["total", "unmetered"] as const) {
          const [actual, expected] = [stored(unit.id, meter, counter), unit[counter][meter] ?? 0];
          if (actual !== expected)
            differences.push(`MT-5 ${unit.id}: ${counter} ${meter} is ${actual}, expected ${expected}`);
        }
    }
    return differences;
  }
}
