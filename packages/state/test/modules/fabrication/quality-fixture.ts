import type { Id } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import { marksOf } from "../../../src/shared/warnings/marks.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn } from "../certification/world.ts";
import { BatchFixture } from "./batch-fixture.ts";

const digest = digestOf("report");

export class QualityFixture extends BatchFixture {
  failuresOn(id: Id<"lot">): readonly Id<"rcll">[] {
    return marksOf(this.view, { kind: "lot", id }).map((it) => it.recall);
  }

  /** One word for each of the lot's marks. */
  decisionsOn(id: Id<"lot">): string {
    return marksOf(this.view, { kind: "lot", id })
      .map((it) => it.decision ?? "undecided")
      .join(" ");
  }

  failOp(lot: Id<"lot">): Named {
    return { kind: "lot.inspect", lot, verdict: "FAIL", reworked: [], digest };
  }

  passOp(lot: Id<"lot">, reworked = this.failuresOn(lot)): Named {
    return { kind: "lot.inspect", lot, verdict: "PASS", reworked, digest };
  }

  decideOp(lot: Id<"lot">, decision = "useAsIs"): Named {
    return { kind: "lot.decide", lot, failures: this.failuresOn(lot), decision, reason: "Burrs" };
  }

  resolveOp(lot: Id<"lot">, decision = "useAsIs"): Named {
    return { kind: "lot.resolve", lot, failure: this.failuresOn(lot).at(-1), decision, digest };
  }

  /** Returns the lot that holds the failed goods. */
  failed(lot = this.giveLot("Mia", 100), by = "Mia"): Id<"lot"> {
    const receipt = this.mustSend(by, this.failOp(lot));
    this.spread();
    return idIn(receipt, "lot.inspected", "lot", "lot");
  }

  /** Otto has failed the lot, and Mia has decided about it. */
  awaitingLaboratory(decision = "useAsIs"): Id<"lot"> {
    const lot = this.giveLot("Mia", 100);
    this.mustSend("Otto", this.certificateOp(lot, "FAIL"));
    this.mustSend("Mia", this.decideOp(lot, decision));
    return lot;
  }
}
