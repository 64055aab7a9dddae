import { describe, expect, test } from "vitest";
import {
  type EndedOrder,
  inspected,
  orderEnded,
  reputationOf,
} from "../../../src/modules/reputation/counters.ts";
import type { Reputation, Side } from "../../../src/modules/reputation/records.ts";
import { Ledger } from "../../support/ledger.ts";
import { probe, probeRegistry } from "../../support/probe.ts";
import { plantParticipant, plantSameLegalPerson } from "../certification/certified.ts";

const NONE: Reputation = { completed: 0, late: 0, disputed: 0, ruledAgainst: 0, passed: 0, failed: 0 };
const GOOD = { value: 100, isSettled: true, onTime: true, disputed: false } as const;

class Market {
  readonly ledger = new Ledger({ registry: probeRegistry([]) });

  end(maker: string, buyer: string, how: Partial<EndedOrder> = {}): void {
    const parties = { maker: this.ledger.id(maker), buyer: this.ledger.id(buyer) };
    expect(probe(this.ledger, "Reg", (ctx) => orderEnded(ctx, { ...GOOD, ...parties, ...how }))).toBe("ok");
  }

  inspect(maker: string, inspector: string, verdict: "PASS" | "FAIL"): void {
    const [who, by] = [this.ledger.id(maker), this.ledger.id(inspector)];
    expect(probe(this.ledger, "Reg", (ctx) => inspected(ctx, who, by, verdict))).toBe("ok");
  }

  expectOf(name: string, side: Side, counted: Partial<Reputation>): void {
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
  test("RP-1 counts with whom, and not how often", () => {
    const market = new Market();
    for (let i = 0; i < 3; i++) market.end("Mia", "Cy");
    market.end("Mia", "Ada");
    market.expectOf("Mia", "maker", { completed: 2 });
    market.expectOf("Cy", "buyer", { completed: 1 });
    market.expectOf("Mia", "buyer", {});
  });

  test("RP-1 no later good order with the same party takes a bad one away", () => {
    const market = new Market();
    market.end("Mia", "Cy", { onTime: false, disputed: true, ruledAgainst: "maker" });
    for (let i = 0; i < 3; i++) market.end("Mia", "Cy");
    market.expectOf("Mia", "maker", { completed: 1, late: 1, disputed: 1, ruledAgainst: 1 });
    market.expectOf("Cy", "buyer", { completed: 1 });
  });

  test("RP-1 who never delivers has completed nothing, and nor has its buyer", () => {
    const market = new Market();
    market.end("Mia", "Cy", { isSettled: false, onTime: false });
    market.expectOf("Mia", "maker", { late: 1 });
    market.expectOf("Cy", "buyer", {});
  });

  test("RP-1 a dispute that was decided against the buyer is the buyer's", () => {
    const market = new Market();
    market.end("Mia", "Cy", { disputed: true, ruledAgainst: "buyer" });
    market.expectOf("Mia", "maker", { completed: 1 });
    market.expectOf("Cy", "buyer", { disputed: 1, ruledAgainst: 1 });
  });

  test("RP-1 isn't made with one's own companies, the unverified, or orders over nothing", () => {
    const market = new Market();
    market.end("Mia", "Cy", { value: 99 });
    market.end("Mia", "Mia");
    market.affiliate("Mia", "Max");
    market.end("Mia", "Max");
    plantSameLegalPerson(market.ledger, "Moe", "Mia");
    market.end("Mia", "Moe");
    plantParticipant(market.ledger, "Ada", () => ({ status: "UNVERIFIED" }));
    market.end("Mia", "Ada");
    market.expectOf("Mia", "maker", {});
    // Whoever isn't VERIFIED gives no reputation; what it gets is its own.
    market.expectOf("Ada", "buyer", { completed: 1 });
  });

  test("RP-1 a friend with ten companies is one friend", () => {
    const market = new Market();
    market.affiliate("Cy", "Ada");
    market.end("Mia", "Cy");
    market.end("Mia", "Ada");
    market.expectOf("Mia", "maker", { completed: 1 });
    plantSameLegalPerson(market.ledger, "Ben", "Sue");
    market.end("Mia", "Ben");
    market.end("Mia", "Sue");
    market.expectOf("Mia", "maker", { completed: 2 });
  });

  test("RP-1 of an inspector's verdicts the first of each kind counts", () => {
    const market = new Market();
    for (const verdict of ["PASS", "PASS", "FAIL"] as const) market.inspect("Mia", "Ivo", verdict);
    market.inspect("Mia", "Aud", "PASS");
    market.inspect("Mia", "Mia", "PASS");
    market.expectOf("Mia", "maker", { passed: 2, failed: 1 });
  });
});
