import { DAY, type Id, must, SECOND, toId } from "@touchmark/core";
import { balanceOf, type Named, type Receipt } from "@touchmark/engine";
import { expect } from "vitest";
import { codeUseDigest } from "../../../src/modules/recalls/codes.ts";
import { PARAMETERS } from "../../../src/records/all.ts";
import type { CertificateSubject } from "../../../src/records/certification.ts";
import { PARTS_MAX } from "../../../src/records/materials.ts";
import {
  ISSUER_MARKS_MAX,
  type RecallSource,
  type RecallSubject,
  type Remedy,
  recallBacklog,
} from "../../../src/records/recalls.ts";
import { isAffected } from "../../../src/shared/digital-thread/unit-warnings.ts";
import { countsOf, isMarked } from "../../../src/shared/warnings/marks.ts";
import { recallViolations } from "../../invariants/recalls.ts";
import type { LedgerOptions } from "../../support/ledger.ts";
import { amount } from "../../support/money.ts";
import { digestOf, keyOf, signerOf } from "../../support/parties.ts";
import { lotDespatchOp, lotReceiptOp, shipLot } from "../../support/shipments.ts";
import { idIn, plantRole, quantity } from "../certification/world.ts";
import { FabricationFixture } from "../fabrication/fabrication-fixture.ts";

export const REFUND: Remedy = { kind: "refund", currency: "EUR", amount: amount(50) };
export const REPAIR: Remedy = { kind: "repair", report: digestOf("repair report") };

export const LARGE_BUDGETS: LedgerOptions = {
  genesis: {
    parameters: [PARAMETERS.quotaOps, PARAMETERS.dailyBudgetMiB].map(({ number }) => ({
      number,
      value: { kind: "number", value: 1_000_000 },
    })),
  },
};

const OPS_PER_TRANSACTION = 64;

export interface Recalled {
  readonly recall: Id<"rcll">;
  readonly unit: Id<"unit">;
}

/** Sue supplies lots, Mia makes units of Ada's design, and Cy buys them. */
export class RecallFixture extends FabricationFixture {
  recallOp(source: RecallSource, certificates: readonly Id<"cert">[] = []): Named {
    return { kind: "recall.open", source, reason: "May crack", notice: undefined, certificates };
  }

  recall(by: string, source: RecallSource): Id<"rcll"> {
    return idIn(this.mustSend(by, this.recallOp(source)), "recall.opened", "rcll", "recall");
  }

  /** Mia recalls one unit. */
  recalled(unit = this.liveUnit()): Recalled {
    return { unit, recall: this.recall("Mia", { kind: "units", ids: [unit] }) };
  }

  /** Mia recalls a unit that she has sold to Cy. */
  recalledFromCy(): Recalled {
    const unit = this.liveUnit();
    this.sell(unit, "Mia", "Cy");
    return this.recalled(unit);
  }

  /** By default, opens as many recalls as an issuer may, which is as many as a new record inherits at once. */
  flood(by: string, source: RecallSource, count = ISSUER_MARKS_MAX): void {
    this.repeat(by, this.recallOp(source), count);
  }

  /** Mia's lot, with more marks than a new record inherits at once. The last 16 are Sue's. */
  floodedLot(): Id<"lot"> {
    const { lot: id } = this.certifiedLot();
    for (const by of ["Cert", "Sue"]) this.flood(by, { kind: "lot", id });
    return id;
  }

  /** Opens as many recalls of these four lots as can spread at once. */
  floodQueue(by: string, ids: readonly Id<"lot">[]): void {
    this.mustSend(
      by,
      ...ids.flatMap((id) =>
        Array.from({ length: ISSUER_MARKS_MAX }, () => this.recallOp({ kind: "lot", id })),
      ),
    );
  }

  /** Splits off at least `count` lots. */
  fanOut(by: string, lot: Id<"lot">, count: number): void {
    const quantities = Array.from({ length: PARTS_MAX }, () => quantity(1));
    this.repeat(by, { kind: "lot.split", lot, quantities }, Math.ceil(count / PARTS_MAX));
  }

  private repeat(by: string, op: Named, count: number): void {
    for (let left = count; left > 0; left -= OPS_PER_TRANSACTION)
      this.mustSend(by, ...Array.from({ length: Math.min(left, OPS_PER_TRANSACTION) }, () => op));
  }

  /** Sends a transaction before the spreading timer can run again. */
  sendAtOnce(by: string, ...ops: readonly Named[]): Receipt {
    return this.ledger.sendAny({ by, ops, time: this.after(1n) });
  }

  get hasBacklog(): boolean {
    return this.view.get(recallBacklog, 0) !== undefined;
  }

  spread(): void {
    while (this.hasBacklog) expect(this.ledger.wait(SECOND).receipts).not.toHaveLength(0);
  }

  isMarked(recall: Id<"rcll">, subject: RecallSubject): boolean {
    return isMarked(this.view, recall, subject);
  }

  marksAdded(id: Id<"lot">): number {
    return countsOf(this.view, { kind: "lot", id }).added;
  }

  acknowledgeOp(job: Id<"job">, marks: number): Named {
    return { kind: "job.acknowledgeRecalls", job, marks };
  }

  splitOp(lot: Id<"lot">, count: number): Named {
    return { kind: "lot.split", lot, quantities: [quantity(count)] };
  }

  split(lot: Id<"lot">, count: number, by = "Mia"): Id<"lot"> {
    return idIn(this.mustSend(by, this.splitOp(lot, count)), "lot.split", "lot", "part");
  }

  mergeOp(...ids: readonly Id<"lot">[]): Named {
    return { kind: "lot.merge", lots: ids, digest: digestOf("blend") };
  }

  merge(...ids: readonly Id<"lot">[]): Id<"lot"> {
    return idIn(this.mustSend("Mia", this.mergeOp(...ids)), "lot.merged", "lot", "lot");
  }

  /** BA-6: Mia ships a sample straight from the batch's first lot. */
  giveSample(batch: Id<"lot">, count: number, to: string): Id<"lot"> {
    const items = [{ kind: "lot", lot: batch, quantity: count }];
    const sent = this.send("Mia", {
      ...lotDespatchOp(this.ledger, batch, to),
      reference: this.serial(),
      items,
    });
    this.mustSend(to, lotReceiptOp(idIn(sent, "shipment.despatched", "ship", "shipment")));
    return idIn(sent, "lot.split", "lot", "part");
  }

  /** Returns the receiver's new lot. */
  pass(lot: Id<"lot">, from: string, to: string): Id<"lot"> {
    return shipLot(this.ledger, lot, from, to);
  }

  /** Mia's `lot` comes from Sue's `root`, which Cert can block. */
  certifiedLot(): { readonly root: Id<"lot">; readonly lot: Id<"lot"> } {
    const root = this.register(200, { programme: this.programme() });
    return { root, lot: this.pass(this.split(root, 100, "Sue"), "Sue", "Mia") };
  }

  recycleOp(unit: Id<"unit">): Named {
    const yields = [{ class: "PA12", in: "mg", quantity: quantity(5) }];
    return { kind: "unit.recycle", unit, yields, digest: digestOf("recycling") };
  }

  /** Recycles the unit, and returns a larger lot that contains its material. */
  recycle(unit: Id<"unit">): Id<"lot"> {
    plantRole(this.ledger, "Mia", "supplier");
    const lot = idIn(this.mustSend("Mia", this.recycleOp(unit)), "lot.registered", "lot", "lot");
    return this.merge(lot, this.giveLot("Mia", 100));
  }

  madeFrom(lot: Id<"lot">): { readonly job: Id<"job">; readonly unit: Id<"unit"> } {
    const job = this.running(this.stock(), { lot, quantity: 1 });
    const unit = must(this.produce(job, 1)[0], "a unit");
    this.mustSend("Mia", { kind: "job.close", job });
    return { job, unit };
  }

  certify(by: string, subject: CertificateSubject): Id<"cert"> {
    const op = { ...this.certificateOp(toId("lot", subject.id)), subject };
    return idIn(this.mustSend(by, op), "certificate.issued", "cert", "certificate");
  }

  installOp(unit: Id<"unit">, into: Id<"unit">, acknowledged?: number): Named {
    return { kind: "unit.install", unit, into, slot: this.serial(), acknowledged };
  }

  /** Escrows two refunds of 50 for 10 days. */
  requestRefundOp({ recall, unit }: Recalled): Named {
    return { kind: "recall.requestRefund", recall, unit };
  }

  offerRemedyOp({ recall, unit }: Recalled, remedy: Remedy, until = this.after(DAY)): Named {
    return { kind: "recall.offerRemedy", recall, unit, remedy, until };
  }

  acceptRemedyOp({ recall, unit }: Recalled, remedy: Remedy): Named {
    return { kind: "recall.acceptRemedy", recall, unit, remedy };
  }

  /** Registers the key "label" as the unit's code. */
  coded(unit = this.liveUnit()): Id<"unit"> {
    this.mustSend("Mia", { kind: "code.register", unit, key: keyOf("label") });
    return unit;
  }

  useCodeOp(unit: Id<"unit">, code = "label"): Named {
    const use = { unit, nonce: new Uint8Array(16).fill(7), country: "DE" };
    return {
      kind: "code.use",
      ...use,
      signature: signerOf(code).sign(codeUseDigest(this.ledger.chain, use)),
    };
  }

  isAffected(unit: Id<"unit">): boolean {
    return isAffected(this.view, unit);
  }

  free(name: string): number {
    return balanceOf(this.view, this.ledger.id(name), "EUR").free;
  }

  override expectInvariants(): void {
    super.expectInvariants();
    expect(recallViolations(this.ledger.store)).toEqual([]);
  }
}
