import {
  Amount,
  DAY,
  Duration,
  HOUR,
  type Id,
  MINUTE,
  must,
  type Nanos,
  SECOND,
  toId,
} from "@touchmark/core";
import type { Named, Receipt } from "@touchmark/engine";
import { expect } from "vitest";
import { meterReadingDigest } from "../../../src/modules/service/meters/reading-digest.ts";
import { designVersions } from "../../../src/records/designs.ts";
import {
  faultsOf,
  type Meter,
  type MeterValues,
  meterStateOf,
  type PlannedMeter,
  type ServicePlan,
  servicePlanOf,
  type UnitFault,
  usageChainOf,
} from "../../../src/records/meters.ts";
import { meterViolations } from "../../invariants/meters.ts";
import type { LedgerOptions } from "../../support/ledger.ts";
import { digestOf } from "../../support/parties.ts";
import { signerOf } from "../../walk/keys.ts";
import { idIn } from "../certification/world.ts";
import { FabricationFixture } from "../fabrication/fabrication-fixture.ts";
import { MeterModel } from "./reference-usage.ts";

export const EVIDENCE = digestOf("logbook");
type Unit = Id<"unit">;

export function planned(meter: Meter, changes: Partial<PlannedMeter> = {}): PlannedMeter {
  return { meter, maxRate: undefined, serviceInterval: undefined, lifeLimit: undefined, ...changes };
}

export const HOUR_METER = planned("hours", { maxRate: { amount: 1, per: HOUR } });

export function hours(value: number): MeterValues {
  return [{ meter: "hours", value }];
}

export function installOp(unit: Unit, into: Unit, slot = "fan"): Named {
  return { kind: "unit.install", unit, into, slot };
}

/**
 * Mia owns every unit, Cert binds the devices and Max is a workshop. Engines have an hour meter and fans a life
 * of 100 hours. Every receipt is also checked by the brute-force model.
 */
export class MeterFixture extends FabricationFixture {
  readonly engines: Id<"vers">;
  readonly fans: Id<"vers">;
  private readonly model = new MeterModel();
  private observed: number;

  constructor(options: LedgerOptions = {}) {
    super(options);
    this.observed = this.ledger.blocks.length;
    this.engines = this.design({ meters: [HOUR_METER] });
    this.fans = this.design({ meters: [planned("hours", { lifeLimit: 100 })] });
  }

  override send(by: string, ...ops: readonly Named[]): Receipt {
    const receipt = super.send(by, ...ops);
    // The base class sends its setup before this class has a model.
    if (this.model === undefined) return receipt;
    for (const it of this.ledger.blocks.slice(this.observed).flatMap((block) => block.receipts))
      expect(this.model.observe(it, ops)).toEqual([]);
    this.observed = this.ledger.blocks.length;
    return receipt;
  }

  /** A free version of Ada's design, with a service plan unless `plan` is omitted. */
  design(plan?: Partial<ServicePlan>): Id<"vers"> {
    const version = toId("vers", digestOf(this.serial()).subarray(0, 20));
    const price = Amount.of(0);
    const base = must(this.view.get(designVersions, this.version), "a version");
    this.ledger.plant(designVersions, version, { ...base, price, table: [{ version, amount: price }] });
    if (plan !== undefined) this.mustSend("Ada", this.planOp(version, plan));
    return version;
  }

  planOp(version: Id<"vers">, plan: Partial<ServicePlan> = {}): Named {
    const defaults = { meters: [], unmeteredMax: Duration.of(5n * MINUTE), conditions: [] };
    return { kind: "service.plan", version, ...defaults, standard: undefined, warranty: undefined, ...plan };
  }

  makeMany(version: Id<"vers">, quantity: number): readonly Unit[] {
    return this.produce(this.running({ ...this.stock(), version }, { quantity }), quantity);
  }

  /** Without a version, makes a unit that has no service plan. */
  make(version = this.design()): Unit {
    return must(this.makeMany(version, 1)[0], "a unit");
  }

  /** An engine with a device that shows 0. */
  engine(version = this.engines): Unit {
    const unit = this.make(version);
    this.bind(unit);
    return unit;
  }

  /** A new fan, installed in `into`. */
  fanIn(into: Unit, slot = "fan"): Unit {
    const fan = this.make(this.fans);
    this.mustSend("Mia", installOp(fan, into, slot));
    return fan;
  }

  authoriseOp(unit: Unit, organisation: string, until = this.after(700n * DAY)): Named {
    return { kind: "service.authorise", unit, organisation: this.ledger.id(organisation), until };
  }

  /** Has Mia authorise the organisation, and returns the unit. */
  authorised(unit: Unit, organisation = "Cert"): Unit {
    this.mustSend("Mia", this.authoriseOp(unit, organisation));
    return unit;
  }

  bindOp(unit: Unit, values = hours(0), device = "device"): Named {
    return { kind: "meter.bind", unit, key: signerOf(device).publicKey, values };
  }

  bind(unit: Unit, values = hours(0), device = "device"): void {
    this.mustSend("Cert", this.bindOp(this.authorised(unit), values, device));
  }

  /** By default the device time is the time of the next transaction. */
  readingOp(unit: Unit, values: MeterValues, at: Nanos = this.after(SECOND), device = "device"): Named {
    const signature = signerOf(device).sign(meterReadingDigest(this.ledger.chain, { unit, at, values }));
    return { kind: "meter.submit", unit, at, values, signature };
  }

  /** Runs the engine for a number of hours and submits its reading. */
  run(unit: Unit, duration: number): void {
    this.ledger.wait(BigInt(duration) * HOUR);
    this.report(unit, duration);
  }

  /** Submits a reading that is `rise` hours above the previous one. */
  report(unit: Unit, rise = 0): void {
    const shown = usageChainOf(this.view, unit)[0].device?.meters[0]?.value ?? 0;
    this.mustSend("Cy", this.readingOp(unit, hours(shown + rise)));
  }

  certifyOp(unit: Unit, totals: MeterValues): Named {
    return { kind: "meter.certify", unit, totals, evidence: EVIDENCE };
  }

  certify(unit: Unit, total: number): void {
    this.mustSend("Cert", this.certifyOp(this.authorised(unit), hours(total)));
  }

  serviceOp(unit: Unit, changes: Partial<Named> = {}): Named {
    const lists = { removed: [], installed: [], certificates: [] };
    const report = { summary: "", report: EVIDENCE, file: undefined };
    return { kind: "service.record", unit, work: "maintenance", ...lists, ...report, ...changes };
  }

  damageOp(unit: Unit, needsInspection = true): Named {
    return {
      kind: "service.reportDamage",
      unit,
      reason: "hard landing",
      evidence: EVIDENCE,
      needsInspection,
    };
  }

  unitCertificateOp(unit: Unit, verdict: "PASS" | "FAIL" = "PASS"): Named {
    const statement = { standard: this.standard, verdict, values: [], digest: EVIDENCE };
    const subject = { kind: "unit", id: unit };
    return { kind: "certificate.issue", subject, ...statement, until: undefined, encryptionKey: undefined };
  }

  /** A certificate under the fixture's standard for a new machine of the workshop. */
  workshopCertificate(workshop = "Max"): Id<"cert"> {
    const subject = { kind: "machine", id: this.machine(workshop, this.serial(), "instrument") };
    const op = { ...this.unitCertificateOp(toId("unit", subject.id)), subject };
    return idIn(this.mustSend("Cert", op), "certificate.issued", "cert", "certificate");
  }

  total(unit: Unit, meter: Meter = "hours"): number {
    return meterStateOf(usageChainOf(this.view, unit), meter).total;
  }

  faults(unit: Unit): readonly UnitFault[] {
    return faultsOf(usageChainOf(this.view, unit), servicePlanOf(this.view, unit));
  }

  expectUsageInvariants(): void {
    const { store } = this.ledger;
    expect(meterViolations(store)).toEqual([]);
    expect(this.model.compare(store)).toEqual([]);
  }
}
