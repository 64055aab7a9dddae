import { DAY, type Id, must } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import type { Version } from "../../../src/records/designs.ts";
import {
  type Batch,
  batchDetails,
  batches,
  type Lot,
  lots,
  stockSurpluses,
  surplusKeyOf,
} from "../../../src/records/materials.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn } from "../certification/world.ts";
import { RecallFixture } from "../recalls/recall-fixture.ts";

type Changes = Readonly<Record<string, unknown>>;

/** Ada's design needs no process step here, so Mia can declare it. Its royalty is 100. */
export class BatchFixture extends RecallFixture {
  override plantVersion(changes: Partial<Version>): void {
    super.plantVersion({ requiredSteps: [], ...changes });
  }

  part(owner = "Mia", unit = "pcs"): Id<"vers"> {
    const parts = [{ number: this.serial(), revision: "", name: "", unit }];
    return idIn(
      this.mustSend(owner, { kind: "part.register", parts, currency: "EUR" }),
      "part.registered",
      "vers",
      "version",
    );
  }

  /** Two pieces of the design, from 10 mg of PA12. */
  declareBatchOp(changes: Changes = {}, lot = this.giveLot("Mia", 100)): Named {
    const { consumed = [{ lot, quantity: 10 }], passport, acknowledged } = changes;
    const batch = { kind: "batch", version: this.version, quantity: 2, scrap: 0, number: this.serial() };
    return { kind: "job.declare", output: { ...batch, ...changes }, consumed, passport, acknowledged };
  }

  produceBatchOp(job = this.running(), changes: Changes = {}): Named {
    const { lot } = must(this.job(job).lots[0], "a lot");
    const { consumed = [{ lot, quantity: 10 }], scrap = 0, deviation } = changes;
    const batch = { quantity: 2, number: this.serial(), ...changes };
    return { kind: "job.produce", job, units: [], scrap, consumed, deviation, batch };
  }

  importOp(changes: Changes = {}): Named {
    return {
      kind: "lot.import",
      rows: [{ version: this.version, quantity: 2, number: "", isQuarantined: false, ...changes }],
    };
  }

  make(op = this.declareBatchOp(), by = "Mia"): Id<"lot"> {
    return idIn(this.mustSend(by, op), "batch.made", "lot", "lot");
  }

  /** 1,000 pieces of a new part of Mia's. */
  imported(changes: Changes = {}): Id<"lot"> {
    return this.make(this.importOp({ version: this.part(), quantity: 1_000, ...changes }));
  }

  reverseOp(lot: Id<"lot">, quantity: number, returned: readonly Changes[] = []): Named {
    return { kind: "batch.reverse", lot, reason: "Mistake", quantity, returned };
  }

  restoreOp(lot: Id<"lot">, quantity: number): Named {
    return { kind: "lot.restore", lot, reason: "Mistake", quantity };
  }

  countOp(lot: Id<"lot">, quantity: number): Named {
    const surpluses = this.view.get(stockSurpluses, surplusKeyOf(lot, this.lot(lot)))?.count;
    return { kind: "lot.count", lot, reason: "Count", recorded: this.lot(lot).left, quantity, surpluses };
  }

  lose(lot: Id<"lot">, quantity: number, by = "Mia"): Id<"lot"> {
    this.mustSend(by, { kind: "lot.lose", lot, quantity });
    return lot;
  }

  amendOp(batch: Id<"lot">, added: readonly Changes[], returned: readonly Changes[] = []): Named {
    const job = this.view.get(batchDetails, batch)?.job;
    return { kind: "job.amend", job, batch, reason: "Mistake", added, returned };
  }

  /** Shares Max's part with Mia, and returns his approval for two pieces. */
  approveDeviationOp(version = this.part("Max")): Named {
    const maker = this.ledger.id("Mia");
    this.mustSend("Max", { kind: "part.share", versions: [version], with: maker, mayMake: true });
    return {
      kind: "part.approveDeviation",
      version,
      maker,
      quantity: 2,
      until: this.after(DAY),
      reason: "Shortage",
    };
  }

  sampleOp(batch: Id<"lot">, defective = 0, changes: Changes = {}): Named {
    const result = { kind: "counted", sample: { size: 20, defective, acceptanceNumber: 1 } };
    return { kind: "batch.inspect", batch, result, digest: digestOf("report"), ...changes };
  }

  lot(id: Id<"lot">): Lot {
    return must(this.view.get(lots, id), "a lot");
  }

  batch(id: Id<"lot">): Batch {
    return must(this.view.get(batches, id), "a batch");
  }
}
