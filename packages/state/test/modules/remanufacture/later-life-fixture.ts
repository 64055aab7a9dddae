import { DAY, Duration, type Id, must, Nanos } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import { expect } from "vitest";
import { lots } from "../../../src/records/materials.ts";
import { coreDeposits } from "../../../src/records/remanufacture.ts";
import { unitWarranties, warrantyClaims } from "../../../src/records/warranties.ts";
import { warrantyViolations } from "../../invariants/warranties.ts";
import { arbiterName, endDraw } from "../../support/draws.ts";
import { codeOf, type LedgerOptions } from "../../support/ledger.ts";
import { amount, free } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn, plantRole, YEAR } from "../certification/world.ts";
import { FabricationFixture } from "../fabrication/fabrication-fixture.ts";
import { remanufactureViolations } from "./invariants.ts";

export const digest = digestOf("report");

export function euro(value: number) {
  return { currency: "EUR", amount: amount(value) };
}

export const CHARGE = { ...euro(300), term: Duration.of(20n * DAY) };

/** Mia makes, remanufactures and recycles Ada's brackets, and Cy buys them. Each starts with 10,000. */
export class LaterLifeFixture extends FabricationFixture {
  constructor(options: LedgerOptions = {}) {
    super(options);
    plantRole(this.ledger, "Mia", "supplier");
  }

  /** Gives the version a service plan with a two-year warranty. */
  plan(changes: Partial<Named> = {}): void {
    const plan = { meters: [], unmeteredMax: DAY, conditions: [], standard: undefined, warranty: 2n * YEAR };
    this.mustSend("Ada", { kind: "service.plan", version: this.version, ...plan, ...changes });
  }

  grantLicenceOp(changes: Partial<Named> = {}): Named {
    const terms = { quota: 2, period: 30n * DAY, royalty: amount(40), until: this.after(200n * DAY) };
    const { version } = this;
    return {
      kind: "licence.grantRemanufacture",
      version,
      grantee: this.ledger.id("Mia"),
      ...terms,
      ...changes,
    };
  }

  grantLicence(changes: Partial<Named> = {}): Id<"licn"> {
    return idIn(this.send("Ada", this.grantLicenceOp(changes)), "licence.granted", "licn", "licence");
  }

  warranty(term: bigint, changes: Partial<Named> = {}) {
    return { term, arbiter: this.ledger.id("Arb"), fee: euro(25), ...changes };
  }

  remanufactureOp(changes: Partial<Named> = {}): Named {
    const { unit = this.liveUnit(), licence = this.grantLicence() } = changes;
    const inspection = { instrument: this.calliper, values: [{ code: "D1", value: 100 }], digest };
    return {
      kind: "unit.remanufacture",
      unit,
      licence,
      ...inspection,
      warranty: this.warranty(2n * YEAR),
      ...changes,
    };
  }

  repairOp(unit = this.liveUnit(), warranty = this.warranty(90n * DAY)): Named {
    return { kind: "unit.refurbish", unit, work: "repaired", digest, warranty };
  }

  recycleOp(unit = this.liveUnit(), quantity = 5, changes: Partial<Named> = {}): Named {
    return {
      kind: "unit.recycle",
      unit,
      yields: [{ class: "PA12", in: "mg", quantity, ...changes }],
      digest,
    };
  }

  recycle(unit: Id<"unit">, quantity = 5): Id<"lot"> {
    return idIn(this.send("Mia", this.recycleOp(unit, quantity)), "lot.registered", "lot", "lot");
  }

  /** Mia sells a unit to Cy against CHARGE. */
  deposit(unit = this.liveUnit()): Id<"core"> {
    this.mustSend("Mia", this.offerOp(unit, { coreCharge: CHARGE }));
    return idIn(
      this.send("Cy", this.acceptOp(unit, { coreCharge: CHARGE })),
      "core.depositHeld",
      "core",
      "deposit",
    );
  }

  returnOp(deposit = this.deposit(), unit = this.coreDeposit(deposit).sold): Named {
    return { kind: "core.return", deposit, unit };
  }

  returned(): Id<"core"> {
    const deposit = this.deposit();
    this.mustSend("Cy", this.returnOp(deposit));
    return deposit;
  }

  /** A disputed deposit, and the name of its arbiter. */
  disputedCore(): readonly [deposit: Id<"core">, arbiter: string] {
    const deposit = this.returned();
    this.mustSend("Mia", { kind: "core.dispute", deposit, digest });
    endDraw(this.ledger, { kind: "core", id: deposit });
    const { arbiter } = must(this.coreDeposit(deposit).dispute, "a dispute");
    return [deposit, arbiterName(this.ledger, arbiter)];
  }

  /** A unit that Mia repaired, with a fee of 25, and then sold to Cy. */
  warranted(): Id<"unit"> {
    const unit = this.liveUnit();
    this.mustSend("Mia", this.repairOp(unit));
    this.sell(unit, "Mia", "Cy");
    return unit;
  }

  claimOp(unit = this.warranted(), warranty = 1): Named {
    return { kind: "warranty.claim", unit, warranty, digest };
  }

  claim(unit = this.warranted(), by = "Cy"): Id<"wclm"> {
    return idIn(this.send(by, this.claimOp(unit)), "warranty.claimed", "wclm", "claim");
  }

  answerOp(claim = this.claim(), remedy = "none", refund?: ReturnType<typeof euro>): Named {
    return { kind: "warranty.answer", claim, remedy, refund, digest };
  }

  answered(remedy = "none"): Id<"wclm"> {
    const claim = this.claim();
    this.mustSend("Mia", this.answerOp(claim, remedy));
    return claim;
  }

  disputedClaim(remedy = "none"): Id<"wclm"> {
    const claim = this.answered(remedy);
    this.mustSend("Cy", { kind: "warranty.dispute", claim });
    return claim;
  }

  sendAt(time: bigint | undefined, by: string, op: Named): string {
    return codeOf(this.ledger.sendAny({ by, ops: [op], time: Nanos.of(must(time, "a time")) }));
  }

  coreDeposit(id: Id<"core">) {
    return must(this.view.get(coreDeposits, id), "a core deposit");
  }

  warrantyClaim(id: Id<"wclm">) {
    return must(this.view.get(warrantyClaims, id), "a claim");
  }

  warrantiesOf(unit: Id<"unit">) {
    return this.view.get(unitWarranties, unit)?.warranties ?? [];
  }

  lotRecord(id: Id<"lot">) {
    return must(this.view.get(lots, id), "a lot");
  }

  free(...names: readonly string[]): readonly number[] {
    return names.map((name) => free(this.ledger, name));
  }

  override expectInvariants(): void {
    super.expectInvariants();
    expect(remanufactureViolations(this.ledger.store)).toEqual([]);
    expect(warrantyViolations(this.ledger.store)).toEqual([]);
  }
}
