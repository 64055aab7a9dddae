import { describe, expect, test } from "vitest";
import {
  type EndedOrder,
  recordOrderOutcome,
  recordVerdict,
  reputationOf,
} from "../../../src/shared/reputation/counters.ts";
import type { Reputation, Side } from "../../../src/shared/reputation/records.ts";
import { Ledger } from "../../support/ledger.ts";
import { probe, probeRegistry } from "../../support/probe.ts";
import { plantParticipant, plantSameLegalEntity } from "../certification/world.ts";

const NONE: Reputation = { completed: 0, late: 0, disputed: 0, ruledAgainst: 0, passed: 0, failed: 0 };
const GOOD = { value: 100, isSettled: true, onTime: true, disputed: false } as const;

class ReputationFixture {
  readonly ledger = new Ledger({ registry: probeRegistry([]) });

  end(maker: string, buyer: string, how: Partial<EndedOrder> = {}): void {
    const parties = { maker: this.ledger.id(maker), buyer: this.ledger.id(buyer) };
    expect(probe(this.ledger, "Reg", (ctx) => recordOrderOutcome(ctx, { ...GOOD, ...parties, ...how }))).toBe(
      "ok",
    );
  }

  inspect(maker: string, inspector: string, verdict: "PASS" | "FAIL"): void {
    const [who, by] = [this.ledger.id(maker), this.ledger.id(inspector)];
    expect(probe(this.ledger, "Reg", (ctx) => recordVerdict(ctx, who, by, verdict))).toBe("ok");
  }

  expectReputation(name: string, side: Side, counted: Partial<Reputation>): void {
    expect(reputationOf(this.ledger.view, this.ledger.id(name), side)).toEqual({ ...NONE, ...counted });
  }

  affiliate(a: string, b: string): void {
    for (const [name, other] of [
      [a, b],
      [b, a],
    ] as const)
      plantParticipant(this.ledger, name, ({ affiliates }) => ({
        affiliates: [...affiliates, this.ledger.id(other)],
      }));
  }
}

describe("reputation", () => {
  test("RP-1 each counterparty counts once, regardless of the number of orders", () => {
    const fixture = new ReputationFixture();
    for (let i = 0; i < 3; i++) fixture.end("Mia", "Cy");
    fixture.end("Mia", "Ada");
    fixture.expectReputation("Mia", "maker", { completed: 2 });
    fixture.expectReputation("Cy", "buyer", { completed: 1 });
    fixture.expectReputation("Mia", "buyer", {});
  });

  test("RP-1 later good orders with the same party do not erase a bad outcome", () => {
    const fixture = new ReputationFixture();
    fixture.end("Mia", "Cy", { onTime: false, disputed: true, ruledAgainst: "maker" });
    for (let i = 0; i < 3; i++) fixture.end("Mia", "Cy");
    fixture.expectReputation("Mia", "maker", { completed: 1, late: 1, disputed: 1, ruledAgainst: 1 });
    fixture.expectReputation("Cy", "buyer", { completed: 1 });
  });

  test("RP-1 an undelivered order counts as late and as completed for neither side", () => {
    const fixture = new ReputationFixture();
    fixture.end("Mia", "Cy", { isSettled: false, onTime: false });
    fixture.expectReputation("Mia", "maker", { late: 1 });
    fixture.expectReputation("Cy", "buyer", {});
  });

  test("RP-1 a dispute that the buyer loses counts only against the buyer", () => {
    const fixture = new ReputationFixture();
    fixture.end("Mia", "Cy", { disputed: true, ruledAgainst: "buyer" });
    fixture.expectReputation("Mia", "maker", { completed: 1 });
    fixture.expectReputation("Cy", "buyer", { disputed: 1, ruledAgainst: 1 });
  });

  test("RP-1 orders with affiliates, with unverified parties or below the minimum value do not count", () => {
    const fixture = new ReputationFixture();
    fixture.end("Mia", "Cy", { value: 99 });
    fixture.end("Mia", "Mia");
    fixture.affiliate("Mia", "Max");
    fixture.end("Mia", "Max");
    plantSameLegalEntity(fixture.ledger, "Moe", "Mia");
    fixture.end("Mia", "Moe");
    plantParticipant(fixture.ledger, "Ada", () => ({ status: "UNVERIFIED" }));
    fixture.end("Mia", "Ada");
    fixture.expectReputation("Mia", "maker", {});
    // An unverified participant gives no reputation but can still earn it.
    fixture.expectReputation("Ada", "buyer", { completed: 1 });
  });

  test("RP-1 affiliated counterparties count as one", () => {
    const fixture = new ReputationFixture();
    fixture.affiliate("Cy", "Ada");
    fixture.end("Mia", "Cy");
    fixture.end("Mia", "Ada");
    fixture.expectReputation("Mia", "maker", { completed: 1 });
    plantSameLegalEntity(fixture.ledger, "Ben", "Sue");
    fixture.end("Mia", "Ben");
    fixture.end("Mia", "Sue");
    fixture.expectReputation("Mia", "maker", { completed: 2 });
  });

  test("RP-1 each inspector counts once per verdict", () => {
    const fixture = new ReputationFixture();
    for (const verdict of ["PASS", "PASS", "FAIL"] as const) fixture.inspect("Mia", "Ivo", verdict);
    fixture.inspect("Mia", "Aud", "PASS");
    fixture.inspect("Mia", "Mia", "PASS");
    fixture.expectReputation("Mia", "maker", { passed: 2, failed: 1 });
  });
});
