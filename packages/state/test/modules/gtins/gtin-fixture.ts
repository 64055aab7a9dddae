import type { Id } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import { companyPrefixes, gtinUnits, isGtinValid, unitGtins } from "../../../src/records/gtins.ts";
import type { LedgerOptions } from "../../support/ledger.ts";
import { FabricationFixture } from "../fabrication/fabrication-fixture.ts";

export const PREFIX = "9521234";
export const GTIN = "09521234000013";
/** Under no confirmed prefix. */
export const OTHER_GTIN = "09525678000011";

/** The registrar Reg has confirmed `PREFIX` for the brand Cy. Mia makes the units, and Sue supplies the lots. */
export class GtinFixture extends FabricationFixture {
  constructor(options: LedgerOptions = {}) {
    super(options);
    this.mustSend("Reg", this.confirmOp("Cy"));
  }

  confirmOp(holder: string, prefix = PREFIX, predecessors: readonly string[] = []): Named {
    const ids = predecessors.map((it) => this.ledger.id(it));
    return { kind: "gtin.confirmPrefix", prefix, holder: this.ledger.id(holder), predecessors: ids };
  }

  revokeOp(prefix = PREFIX): Named {
    return { kind: "gtin.revokePrefix", prefix };
  }

  authorizeOp(name: string, gtin = GTIN): Named {
    return { kind: "gtin.authorize", gtin, manufacturer: this.ledger.id(name) };
  }

  deauthorizeOp(name: string): Named {
    return { ...this.authorizeOp(name), kind: "gtin.deauthorize" };
  }

  assignOp(unit: Id<"unit">, serial = "1", gtin = GTIN): Named {
    return { kind: "gtin.assignUnits", gtin, units: [{ unit, serial }] };
  }

  assignLotOp(lot: Id<"lot">, batch = "1", gtin = GTIN): Named {
    return { kind: "gtin.assignLot", lot, gtin, batch };
  }

  /** A unit that Mia has made for Cy and given the GTIN. */
  labelledUnit(serial = "1"): Id<"unit"> {
    const unit = this.liveUnit();
    this.mustSend("Cy", this.authorizeOp("Mia"));
    this.mustSend("Mia", this.assignOp(unit, serial));
    return unit;
  }

  /** A lot that Sue has produced for Cy and given the GTIN. */
  labelledLot(batch = "1"): Id<"lot"> {
    const lot = this.register(10);
    this.mustSend("Cy", this.authorizeOp("Sue"));
    this.mustSend("Sue", this.assignLotOp(lot, batch));
    return lot;
  }

  /** The unit that a label with this serial number shows. */
  scan(serial = "1"): Id<"unit"> | undefined {
    const unit = this.view.get(gtinUnits, { gtin: GTIN, serial });
    const assignment = unit && this.view.get(unitGtins, unit);
    const isValid = assignment && isGtinValid(assignment, this.view.get(companyPrefixes, assignment.prefix));
    return isValid ? unit : undefined;
  }
}
