import { DAY, encode, MINUTE, must, SECOND } from "@touchmark/core";
import {
  allowanceOfSender,
  budgetLevel,
  CLIENT_LEVEL_MAX,
  isIndependent,
  type Named,
  RENEWALS_MAX,
  STAFF_MAX,
  type StateView,
} from "@touchmark/engine";
import { expect } from "vitest";
import { codeOf, TestChain } from "../../support/chain.ts";
import { keyOf } from "../../support/parties.ts";
import { BOUNDS, Company } from "./staff-world.ts";
import { recoveryKey, rotation, sendOk } from "./world.ts";

const ENVELOPE_BYTES = 200;
const APPOINTMENTS_PER_TRANSACTION = 16;

/** A company with default limits whose server has appointed many people. */
export class LargeStaff {
  readonly ledger = new TestChain();
  readonly cy = new Company(this.ledger);
  private readonly names: readonly string[];

  constructor(people: number) {
    const { ledger, cy } = this;
    this.names = Array.from({ length: people }, (_, index) => `person ${index}`);
    const administers = { ...BOUNDS, peopleMax: STAFF_MAX };
    sendOk(ledger, "Cy", { ...cy.appointOp("server", "administrator"), administers });
    for (const batch of this.batches(APPOINTMENTS_PER_TRANSACTION)) {
      this.send(batch.map((it) => cy.appointOp(it, "buyer", 100)));
      ledger.wait(this.serverLevel);
    }
  }

  /** How long the server's budgets need to refill. */
  get serverLevel(): bigint {
    const { view, now } = this.ledger;
    const { regular, renewals = [] } = must(allowanceOfSender(view, keyOf("server")), "budgets");
    const levels = [...regular, ...renewals].map((it) => budgetLevel(view, it, now));
    return levels.reduce((a, b) => (a > b ? a : b));
  }

  /** Renews every device, and waits for the next round. */
  renewAll(): void {
    const next = this.ledger.now + 10n * MINUTE;
    for (const batch of this.batches(RENEWALS_MAX)) {
      this.send([this.cy.renewOp(...batch)]);
      this.ledger.wait(SECOND);
    }
    this.ledger.wait(next - this.ledger.now);
  }

  /** The reads of an independence check, and the work of each step that ends the staff. */
  measure(): Readonly<Record<string, number>> {
    const { ledger, cy } = this;
    let reads = 0;
    const counting: StateView = {
      get(space, key) {
        reads++;
        return ledger.view.get(space, key);
      },
    };
    expect(isIndependent(counting, cy.id, ledger.id("Max"), ledger.now)).toBe(true);
    sendOk(ledger, "Cy", recoveryKey(ledger, cy.id, "safe"));
    ledger.wait(4n * DAY);
    const costOf = (by: string, op: Named) => {
      expect(codeOf(ledger.sendAny({ by, ops: [op] }))).toBe("ok");
      return ledger.lastCost;
    };
    return {
      reads,
      dismissal: costOf("Cy", cy.dismissOp("server")),
      recovery: costOf("safe", rotation(ledger, cy.id, "new")),
      closing: costOf("safe", { kind: "participant.close" }),
    };
  }

  private batches(size: number): Iterable<readonly string[]> {
    return Map.groupBy(this.names, (_, index) => Math.floor(index / size)).values();
  }

  private send(ops: readonly Named[]): void {
    const { ledger, cy } = this;
    const bytes = ops.reduce(
      (sum, it) => sum + encode(ledger.registry.operationSchema, it).length,
      ENVELOPE_BYTES,
    );
    expect(this.serverLevel).toBeLessThanOrEqual(CLIENT_LEVEL_MAX);
    expect(codeOf(ledger.sendAny({ by: "server", for: cy.id, ops, bytes }))).toBe("ok");
  }
}
