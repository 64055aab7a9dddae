import { DAY, type Id, must, toId } from "@touchmark/core";
import { expect } from "vitest";
import type { Named } from "../../../src/engine/registry.ts";
import { balanceOf } from "../../../src/modules/payments/money.ts";
import { codeUseDigest } from "../../../src/modules/recalls/codes.ts";
import { isAffected } from "../../../src/modules/unit-lifecycle/recalls.ts";
import type { CertificateSubject } from "../../../src/records/certification.ts";
import type { RecallLink, RecallSource, Remedy } from "../../../src/records/recalls.ts";
import { recallViolations } from "../../invariants/recalls.ts";
import { amount } from "../../support/money.ts";
import { digestOf, keyOf, signerOf } from "../../support/parties.ts";
import { idIn, quantity } from "../certification/world.ts";
import { FabricationFixture } from "../fabrication/fabrication-fixture.ts";

export const NO_RECALL = toId("rcll", new Uint8Array(20));
export const REFUND: Remedy = { kind: "refund", currency: "EUR", amount: amount(50) };
export const REPAIR: Remedy = { kind: "repair", report: digestOf("repair report") };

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

  extendOp(recall: Id<"rcll">, link: RecallLink): Named {
    return { kind: "recall.extend", recall, link };
  }

  split(lot: Id<"lot">, count: number): Id<"lot"> {
    const receipt = this.mustSend("Mia", { kind: "lot.split", lot, quantities: [quantity(count)] });
    return idIn(receipt, "lot.split", "lot", "part");
  }

  merge(...lots: readonly Id<"lot">[]): Id<"lot"> {
    const receipt = this.mustSend("Mia", { kind: "lot.merge", lots, digest: digestOf("blend") });
    return idIn(receipt, "lot.merged", "lot", "lot");
  }

  madeFrom(lot: Id<"lot">): { readonly job: Id<"job">; readonly unit: Id<"unit"> } {
    const job = this.running(this.stock(), { lot, qty: 1 });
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
  fundOp(recall: Id<"rcll">, changes: Partial<Named> = {}): Named {
    const terms = { currency: "EUR", perUnit: amount(50), units: 2, until: this.after(10n * DAY) };
    return { kind: "recall.fund", recall, ...terms, ...changes };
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
