import { Amount, DAY, Duration, HOUR, type Id, must, Nanos } from "@touchmark/core";
import { balances, type Named } from "@touchmark/engine";
import { expect } from "vitest";
import { contractStatements, contracts, rightsOfUse } from "../../../src/modules/contracts/records.ts";
import { meterReadingDigest } from "../../../src/modules/service/meters/reading-digest.ts";
import { digestOf, keyOf, signerOf } from "../../support/parties.ts";
import { idIn } from "../certification/world.ts";
import { FabricationFixture } from "../fabrication/fabrication-fixture.ts";
import { contractViolations } from "./invariants.ts";

export type ContractId = Id<"ctrt">;

/** A period costs 20 plus 10 per hour. The minimum covers 3 hours, and the cap is reached at 18. */
const METERED = { meter: "hours", usagePrice: 10, periodPrice: 20, minimum: 50, cap: 200 };
export const RENTAL = { meter: undefined, usagePrice: 0, periodPrice: 50, minimum: 50, cap: 50 };

/** Mia offers the unit to Cy for five daily periods, with Arb as arbiter. */
export function contractOfferOp(
  it: FabricationFixture,
  unit: Id<"unit">,
  changes: Partial<Named> = {},
): Named {
  const parties = { customer: it.ledger.id("Cy"), arbiter: it.ledger.id("Arb") };
  const money = { currency: "EUR", availabilityCredit: 48, deposit: 500, arbiterFee: 30, ...RENTAL };
  const term = { period: DAY, periods: 5, termsDigest: digestOf("contract"), acceptBy: it.after(DAY) };
  return { kind: "contract.offer", unit, ...parties, ...money, ...term, ...changes };
}

/** Locks one of Mia's units, for the UNIT_UNDER_CONTRACT cases of any module. */
export function underContract(it: FabricationFixture, unit = it.liveUnit()): Id<"unit"> {
  it.mustSend("Mia", contractOfferOp(it, unit));
  return unit;
}

export function op(verb: string, contract: ContractId, fields: object = {}): Named {
  return { kind: `contract.${verb}`, contract, ...fields };
}

export function disputeOp(contract: ContractId): Named {
  return op("dispute", contract, { digest: digestOf("complaint") });
}

export function ruleOp(contract: ContractId, award: number | undefined, changes: object = {}): Named {
  return op("rule", contract, {
    waiver: 0,
    endsTerm: false,
    award,
    feeFrom: "customer",
    isReturned: true,
    digest: digestOf("why"),
    ...changes,
  });
}

/** Mia's `engine` has an hour meter that Cert bound. It starts at 100 hours. */
export class ContractFixture extends FabricationFixture {
  readonly engine = this.meteredUnit();
  private device = "device 1";
  /** What the device shows. */
  private shown = 100;

  private meteredUnit(): Id<"unit"> {
    const unit = this.liveUnit();
    const hours = {
      meter: "hours",
      maxRate: { amount: 1, per: HOUR },
      serviceInterval: undefined,
      lifeLimit: undefined,
    };
    const rest = {
      unmeteredMax: Duration.of(30n * DAY),
      conditions: [],
      standard: undefined,
      warranty: undefined,
    };
    this.mustSend("Ada", { kind: "service.plan", version: this.version, meters: [hours], ...rest });
    const until = this.after(365n * DAY);
    this.mustSend("Cy", this.assessorOp("appoint", "Cert"));
    this.mustSend("Mia", { kind: "service.authorise", unit, organisation: this.ledger.id("Cert"), until });
    this.mustSend("Cert", {
      kind: "meter.bind",
      unit,
      key: keyOf("device 1"),
      values: [{ meter: "hours", value: 100 }],
    });
    return unit;
  }

  /** Submits a reading that is `hours` above the last one. The default device time is now. */
  read(hours: number, at: Nanos = this.after(1n)): void {
    this.shown += hours;
    const reading = { unit: this.engine, at, values: [{ meter: "hours", value: this.shown }] } as const;
    const signature = signerOf(this.device).sign(meterReadingDigest(this.ledger.chain, reading));
    this.mustSend("Cy", { kind: "meter.submit", ...reading, signature });
  }

  /** The new device starts at zero. */
  replaceDevice(): void {
    this.device = `${this.device}, replaced`;
    this.shown = 0;
    const values = [{ meter: "hours", value: 0 }];
    this.mustSend("Cert", { kind: "meter.bind", unit: this.engine, key: keyOf(this.device), values });
  }

  certify(total: number): void {
    const totals = [{ meter: "hours", value: total }];
    this.mustSend("Cert", {
      kind: "meter.certify",
      unit: this.engine,
      totals,
      evidence: digestOf("logbook"),
    });
  }

  meteredOfferOp(changes: Partial<Named> = {}): Named {
    return contractOfferOp(this, this.engine, { ...METERED, ...changes });
  }

  offered(changes: Partial<Named> = {}): ContractId {
    return idIn(this.mustSend("Mia", this.meteredOfferOp(changes)), "contract.offered", "ctrt", "contract");
  }

  startOpOf(id: ContractId, funds = 1_000): Named {
    return op("accept", id, { funds, reading: this.contract(id).terms.meter && this.shown });
  }

  started(changes: Partial<Named> = {}, funds = 1_000): ContractId {
    const id = this.offered(changes);
    this.mustSend("Cy", this.startOpOf(id, funds));
    return id;
  }

  /** A contract of one period without readings, after that period. */
  ended(changes: Partial<Named> = {}): ContractId {
    const id = this.started({ periods: 1, ...changes });
    this.passDeadline(id);
    return id;
  }

  returned(): ContractId {
    const id = this.ended();
    this.read(0);
    this.mustSend("Cy", op("return", id));
    return id;
  }

  disputed(): ContractId {
    const id = this.returned();
    this.mustSend("Mia", disputeOp(id));
    return id;
  }

  contract(id: ContractId) {
    return must(this.view.get(contracts, id), "a contract");
  }

  account(id: ContractId) {
    return must(this.contract(id).account, "an account");
  }

  statement(contract: ContractId, number: number) {
    return must(this.view.get(contractStatements, { contract, number }), "a statement");
  }

  /** The time at which this many periods have passed. */
  endOf(id: ContractId, periods: number): Nanos {
    return Nanos.of(this.account(id).start + BigInt(periods) * DAY);
  }

  rightUntil(): Nanos | undefined {
    return this.view.get(rightsOfUse, this.engine)?.until;
  }

  waitUntil(time: bigint): void {
    this.ledger.wait(time - this.ledger.now);
  }

  /** Runs the contract's next timers. */
  passDeadline(id: ContractId, count = 1): void {
    for (let i = 0; i < count; i++) this.waitUntil(must(this.contract(id).until, "a deadline"));
  }

  /** Reports the hours used up to the very end of the current period, and settles it. */
  usePeriod(id: ContractId, hours: number): void {
    const end = must(this.contract(id).until, "a deadline");
    this.waitUntil(end - 5_000_000_000n);
    this.read(hours, end);
    this.passDeadline(id);
  }

  /** Free and held money together. */
  worth(name: string): number {
    const none = { free: Amount.of(0), held: Amount.of(0) };
    const { free, held } =
      this.view.get(balances, { account: this.ledger.id(name), currency: "EUR" }) ?? none;
    return free + held;
  }

  /** Returns a function that gives what Mia, Cy and Arb have gained since now. */
  gains(): () => readonly number[] {
    const worths = () => ["Mia", "Cy", "Arb"].map((it) => this.worth(it));
    const before = worths();
    return () => worths().map((it, at) => it - (before[at] ?? 0));
  }

  override expectInvariants(): void {
    super.expectInvariants();
    expect(contractViolations(this.ledger.store)).toEqual([]);
  }
}
