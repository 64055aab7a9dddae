import { Amount, DAY, Duration, HOUR, type Id, must, type Nanos, toId } from "@touchmark/core";
import { createRegistry, type Module, type Named, type Receipt } from "@touchmark/engine";
import { expect } from "vitest";
import { MODULES } from "../../../src/ledger/ledger.ts";
import { fabricationModule } from "../../../src/modules/production/fabrication/module.ts";
import { ordersModule } from "../../../src/modules/trade/orders/module.ts";
import { unitsModule } from "../../../src/modules/units/module.ts";
import { bills, materialLine } from "../../../src/records/bills.ts";
import { designs, designVersions, type Version } from "../../../src/records/designs.ts";
import { type Job, jobs } from "../../../src/records/fabrication.ts";
import { type Licence, licences } from "../../../src/records/licences.ts";
import { type Order, orders, type Terms } from "../../../src/records/orders.ts";
import { type Unit, units } from "../../../src/records/units.ts";
import { fabricationViolations } from "../../invariants/fabrication.ts";
import { materialViolations } from "../../invariants/materials.ts";
import { unitViolations } from "../../invariants/units.ts";
import { codeOf, type LedgerOptions } from "../../support/ledger.ts";
import { expectMoneyConserved } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { shipLot } from "../../support/shipments.ts";
import { CertificationWorld, idIn, quantity } from "../certification/world.ts";
import { machineRegistration } from "../identity/world.ts";

function idOf<Kind extends Parameters<typeof toId>[0]>(kind: Kind, name: string): Id<Kind> {
  return toId(kind, digestOf(`${kind} ${name}`).subarray(0, 20));
}

const CONTENT = digestOf("content");
export const SETTINGS = digestOf("settings");
export const NO_JOB = idOf("job", "none");
export const NO_UNIT = idOf("unit", "none");

const making: readonly Module[] = [ordersModule, fabricationModule, unitsModule];
const registry = createRegistry([
  ...MODULES,
  ...making.filter((it) => !MODULES.some(({ name }) => name === it.name)),
]);

interface OpenOptions {
  readonly by?: string;
  readonly quantity?: number;
  readonly lot?: Id<"lot">;
  readonly passport?: Job["passport"];
  readonly acknowledged?: number;
  readonly reserve?: number;
  readonly dueBy?: Nanos;
  readonly machine?: Id<"mach">;
}

/**
 * A test ledger with a design by Ada, Mia's `printer`, and two calibrated instruments: Ivo's `gauge` and
 * Mia's `calliper`.
 */
export class FabricationFixture extends CertificationWorld {
  readonly version = idOf("vers", "bracket");
  readonly printer: Id<"mach">;
  readonly gauge: Id<"mach">;
  readonly calliper: Id<"mach">;
  private serials = 0;

  constructor(options: LedgerOptions = {}) {
    super({ registry, ...options });
    this.plantVersion({});
    this.printer = this.machine("Mia", "printer", "fabricator");
    this.gauge = this.calibrated("Ivo", "gauge");
    this.calliper = this.calibrated("Mia", "calliper");
  }

  plantVersion(changes: Partial<Version>): void {
    const design = idOf("dsgn", "bracket");
    const ada = this.ledger.id("Ada");
    const price = Amount.of(100);
    const { materials = [{ class: "PA12", unit: "mg", min: quantity(4), max: quantity(6) }] } = changes;
    this.ledger.plant(bills, this.version, { lines: materials.map(materialLine) });
    this.ledger.plant(designVersions, this.version, {
      design,
      seq: 1,
      previous: undefined,
      contentDigest: CONTENT,
      claimedAt: this.ledger.now,
      mediaType: "model/3mf",
      representations: [],
      metaDigest: digestOf("meta"),
      processDigest: undefined,
      requiredSteps: ["print"],
      policy: "open",
      termsCode: "std",
      termsDigest: digestOf("terms"),
      authors: [{ payee: ada, bps: 10_000 }],
      parents: [],
      remix: "none",
      remixBps: 0,
      remixFloor: Amount.of(0),
      minIn: Amount.of(0),
      currency: "EUR",
      price,
      priceSeq: 1,
      table: [{ version: this.version, amount: price }],
      depth: 0,
      materials,
      characteristics: [{ code: "D1", nominal: 100, lower: 95, upper: 105, unit: "um" }],
      dismissals: 0,
      wrongful: false,
      unconfirmedAuthors: [],
      confirmedAuthors: [ada],
      status: "LIVE",
      ...changes,
    });
    this.ledger.plant(designs, design, {
      owner: ada,
      head: this.version,
      seq: 1,
      current: 1,
    });
  }

  machine(owner: string, key: string, type: "fabricator" | "instrument" | "reader"): Id<"mach"> {
    const registration = { ...machineRegistration(this.ledger, owner, key), type } as const;
    return idIn(this.ledger.send(owner, registration), "machine.registered", "mach", "machine");
  }

  calibrated(owner: string, key: string): Id<"mach"> {
    const machine = this.machine(owner, key, "instrument");
    const { standard } = this;
    const report = { standard, until: this.after(300n * DAY), digest: digestOf("calibration") };
    this.mustSend(owner === "Ivo" ? "Aud" : "Ivo", { kind: "machine.calibrate", machine, ...report });
    return machine;
  }

  /** Sue registers a lot of PA12 and ships it to `to`. */
  giveLot(to: string, count: number, changes: { class?: string } = {}): Id<"lot"> {
    return shipLot(this.ledger, this.register(count, changes), "Sue", to);
  }

  send(by: string, ...ops: readonly Named[]): Receipt {
    return this.ledger.sendAny({ by, ops });
  }

  /** Sends the operations and returns the refusal code, or "ok". */
  trySend(by: string, ...ops: readonly Named[]): string {
    return codeOf(this.send(by, ...ops));
  }

  mustSend(by: string, ...ops: readonly Named[]): Receipt {
    const receipt = this.send(by, ...ops);
    if (receipt.refusal === undefined) return receipt;
    const { code, opIndex } = receipt.refusal;
    throw new Error(`${ops[opIndex ?? 0]?.kind} by ${by} was refused with ${code}`);
  }

  openOp(purpose: Named, opening: OpenOptions = {}): Named {
    const { by = "Mia", quantity: count = 2, reserve = count * 6, dueBy = this.after(30n * DAY) } = opening;
    const { machine = this.printer } = opening;
    const lot = opening.lot ?? this.giveLot(by, 1_000);
    const lots = [{ lot, quantity: quantity(reserve) }];
    return {
      kind: "job.open",
      purpose,
      machine,
      lots,
      quantity: count,
      settingsDigest: SETTINGS,
      dueBy,
      passport: opening.passport,
      acknowledged: opening.acknowledged,
    };
  }

  stock(licence?: Id<"licn">): Named {
    return { kind: "stock", version: this.version, kit: undefined, licence, maxPerUnit: undefined };
  }

  test(licence?: Id<"licn">): Named {
    return { kind: "test", version: this.version, licence };
  }

  open(purpose: Named = this.stock(), opening: OpenOptions = {}): Id<"job"> {
    const receipt = this.mustSend(opening.by ?? "Mia", this.openOp(purpose, opening));
    return idIn(receipt, "job.opened", "job", "job");
  }

  startOp(job: Id<"job">, content = CONTENT): Named {
    return { kind: "job.start", job, content };
  }

  stepOp(job: Id<"job">, step = "print"): Named {
    const at = this.ledger.now;
    const digests = { paramsDigest: digestOf("params"), telemetryRoot: digestOf("telemetry") };
    return { kind: "job.step", job, step, ...digests, from: at, to: at };
  }

  /** Opens and starts a job and records its required step. */
  running(purpose: Named = this.stock(), opening: OpenOptions = {}): Id<"job"> {
    const job = this.open(purpose, opening);
    this.mustSend("printer", this.startOp(job), this.stepOp(job));
    return job;
  }

  job(id: Id<"job">): Job {
    return must(this.view.get(jobs, id), "a job");
  }

  unit(id: Id<"unit">): Unit {
    return must(this.view.get(units, id), "a unit");
  }

  serial(): string {
    this.serials++;
    return `S-${this.serials}`;
  }

  /** Produces `count` units, each from 5 mg of the job's first lot. */
  produceOp(job: Id<"job">, count: number, scrap = 0, serials: readonly string[] = []): Named {
    const lot = must(this.job(job).lots[0], "a lot").lot;
    const made = Array.from({ length: count }, (_, i) => {
      return { serial: serials[i] ?? this.serial(), fingerprints: [], bestBefore: undefined };
    });
    const consumed = [{ lot, quantity: quantity((count + scrap) * 5) }];
    return { kind: "job.produce", job, units: made, scrap, consumed };
  }

  produce(job: Id<"job">, count: number): readonly Id<"unit">[] {
    return unitsIn(this.mustSend("printer", this.produceOp(job, count)));
  }

  /** Makes LIVE stock units for Mia. */
  made(count = 1): readonly Id<"unit">[] {
    const job = this.running(this.stock(), { quantity: count });
    const made = this.produce(job, count);
    this.mustSend("Mia", { kind: "job.close", job });
    return made;
  }

  liveUnit(): Id<"unit"> {
    return must(this.made()[0], "a unit");
  }

  inspectOp(unit: Id<"unit">, value = 100, instrument = this.calliper): Named {
    const values = [{ code: "D1", value }];
    return { kind: "job.inspect", unit, instrument, values, digest: digestOf("sheet"), standard: undefined };
  }

  offerOp(unit: Id<"unit">, changes: Partial<Named> = {}): Named {
    const terms = { what: "both", to: this.ledger.id("Cy"), price: undefined, until: this.after(DAY) };
    return { kind: "unit.offer", unit, ...terms, ...changes };
  }

  acceptOp(unit: Id<"unit">, changes: Partial<Named> = {}): Named {
    return { kind: "unit.accept", unit, what: "both", price: undefined, ...changes };
  }

  sell(unit: Id<"unit">, from: string, to: string): void {
    this.mustSend(from, this.offerOp(unit, { to: this.ledger.id(to) }));
    this.mustSend(to, this.acceptOp(unit));
  }

  /** Plants a licence for Mia on the version. */
  plantLicence(changes: Partial<Licence> = {}): Id<"licn"> {
    const licence = idOf("licn", this.serial());
    const ids = { grantor: this.ledger.id("Ada"), grantee: this.ledger.id("Mia") };
    this.ledger.plant(licences, licence, {
      subject: { kind: "version", id: this.version },
      version: this.version,
      ...ids,
      taken: false,
      machine: undefined,
      order: undefined,
      quota: 5,
      used: 0,
      reserved: 0,
      grantedAt: this.ledger.now,
      scrapLeft: 1,
      testLeft: 2,
      until: this.after(100n * DAY),
      status: "ACTIVE",
      ...changes,
    });
    return licence;
  }

  /** Plants an accepted order of two units, with buyer Cy, maker Mia and inspector Ivo. */
  plantOrder(changes: Partial<Order> = {}, terms: Partial<Terms> = {}): Id<"ordr"> {
    const order = idOf("ordr", this.serial());
    this.ledger.plant(orders, order, {
      terms: { ...this.terms(), ...terms },
      escrow: undefined,
      reserve: undefined,
      bond: undefined,
      licence: undefined,
      quota: 0,
      placedAt: this.ledger.now,
      committedAt: this.ledger.now,
      jobs: [],
      units: [],
      received: [],
      inspectionEarned: Amount.of(0),
      shippedAt: undefined,
      tendered: [],
      deliveredAt: undefined,
      dispute: undefined,
      ruling: undefined,
      proposal: undefined,
      until: undefined,
      status: "ACCEPTED",
      ...changes,
    });
    return order;
  }

  /** Plants an accepted rate-card order of two units in PA12, for a version that requires no steps. */
  plantPurchase(changes: Partial<Order> = {}, terms: Partial<Terms> = {}): Id<"ordr"> {
    this.plantVersion({
      ...must(this.view.get(designVersions, this.version), "the version"),
      requiredSteps: [],
    });
    const choice = { card: idOf("card", "prices"), revision: 1, material: "pa12", colour: "white" };
    const delivery = { country: "DE", addressDigest: digestOf("address"), transitTime: Duration.of(DAY) };
    const purchase = { ...choice, ...delivery, checkUntil: undefined };
    return this.plantOrder(
      { purchase, ...changes },
      { inspector: undefined, requiresInspection: false, ...terms },
    );
  }

  /** Declares the two units of a new rate-card order. */
  declareFromOp(lot: Id<"lot">, used: number): Named {
    return { ...this.declareOp(this.plantPurchase()), consumed: [{ lot, quantity: quantity(used) }] };
  }

  declareOp(order: Id<"ordr">, count = 2): Named {
    const serials = Array.from({ length: count }, () => this.serial());
    return { kind: "job.declare", output: { kind: "units", order, serials }, consumed: [] };
  }

  terms(): Terms {
    const { ledger, version } = this;
    const zero = Amount.of(0);
    return {
      version,
      currency: "EUR",
      quantity: 2,
      inspectionFee: zero,
      inspector: ledger.id("Ivo"),
      carrier: undefined,
      lateMax: Duration.of(10n * DAY),
      lateBpsPerDay: 0,
      lateCapBps: 0,
      window: Duration.of(48n * HOUR),
      requiresSeal: false,
      requiresInspection: true,
      lotStandards: [],
      unitStandards: [],
      activation: "buyer",
      bond: zero,
      arbiter: ledger.id("Arb"),
      arbiterFee: zero,
      configDigest: undefined,
      termsDigest: digestOf("terms"),
      jurisdiction: "",
      market: "EU",
      buyer: ledger.id("Cy"),
      maker: ledger.id("Mia"),
      priceSeq: 1,
      table: [{ version, amount: Amount.of(100) }],
      kit: undefined,
      feeSeq: undefined,
      fee: zero,
      unitPrice: Amount.of(500),
      acceptBy: this.after(DAY),
      dueAt: this.after(20n * DAY),
      fundBps: 0,
    };
  }

  order(id: Id<"ordr">): Order {
    return must(this.view.get(orders, id), "an order");
  }

  changeOrder(id: Id<"ordr">, changes: Partial<Order>): void {
    this.ledger.plant(orders, id, { ...this.order(id), ...changes });
  }

  /** Checks L-22, B-1, J-1 and U-3, and that no timer was refused (L-10). */
  override expectInvariants(): void {
    const { store, blocks } = this.ledger;
    expect(materialViolations(store)).toEqual([]);
    expect(fabricationViolations(store)).toEqual([]);
    expect(unitViolations(store)).toEqual([]);
    expectMoneyConserved(this.ledger);
    const timers = blocks.flatMap((it) => it.receipts).filter((it) => it.kind === "timer");
    expect(timers.filter((it) => it.refusal !== undefined)).toEqual([]);
  }

  /** Makes the two units of an order. */
  orderUnits(order = this.plantOrder()): readonly Id<"unit">[] {
    return this.produce(this.running({ kind: "order", order }), 2);
  }
}

function unitsIn({ events }: Receipt): readonly Id<"unit">[] {
  return events
    .filter((it) => it.kind === "unit.made")
    .flatMap(({ unit }) => (unit instanceof Uint8Array ? [toId("unit", unit)] : []));
}
