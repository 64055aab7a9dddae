import { bytesToHex, DAY, type Id, must, Prng } from "@touchmark/core";
import { createRegistry, type Registry } from "@touchmark/engine";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../../test/support/sample-size.ts";
import { MODULES } from "../../../src/ledger/ledger.ts";
import { bids, rfqs } from "../../../src/modules/trade/rfq-records.ts";
import { revealingEnds } from "../../../src/modules/trade/rfqs/lifecycle.ts";
import { cancel, reveal } from "../../../src/modules/trade/rfqs/module.ts";
import { free, held } from "../../support/money.ts";
import { type PlantedFault, withOperation, withTimer } from "../../walk/planted-faults/planting.ts";
import { plantParticipant } from "../certification/world.ts";
import { type BuyerAction, type ModelBid, type Outcome, outcomeOf } from "./model.ts";
import { RfqFixture } from "./rfq-fixture.ts";

const MAKERS = ["Mia", "Max", "Moe"] as const;
const REQUEST = { quantity: 3n, maxUnitPrice: 6_000n, inspection: 1_200n, arbiter: 600n, deposit: 1_000n };

interface Placed extends ModelBid {
  readonly id: Id<"bid">;
}

/** A random RFQ: the bids, which bidders reveal or lose their role, and what the buyer does. */
class Scenario {
  readonly fixture: RfqFixture;
  private readonly prng: Prng;
  private readonly isSealed: boolean;
  private readonly buyerAction: BuyerAction;

  constructor(seed: number, registry: Registry) {
    this.prng = new Prng(seed).fork("quotes");
    const { prng } = this;
    this.fixture = new RfqFixture({ registry });
    this.isSealed = prng.chance(0.6);
    const chosen = prng.shuffle([...MAKERS]).slice(0, prng.between(0, 3));
    this.buyerAction = prng.chance(0.15) ? "cancel" : prng.chance(0.4) ? chosen : "best";
  }

  private place(rfq: Id<"rfq">): readonly Placed[] {
    const { prng, fixture, isSealed } = this;
    const bidders = prng.shuffle([...MAKERS]).slice(0, prng.between(0, 3));
    return bidders.map((by, position) => {
      const price = prng.pick([4_900, 4_900, 4_900, 4_901]);
      const id = isSealed ? fixture.commit(by, rfq, { price }) : fixture.bid(by, rfq, { price });
      const isRevealed = !isSealed || prng.chance(0.75);
      return { id, by, price: BigInt(price), position, isRevealed, lostRole: prng.chance(0.2) };
    });
  }

  /** Returns the ledger's outcome and the model's. */
  run(): { readonly actual: Outcome; readonly expected: Outcome } {
    const { fixture, isSealed, buyerAction, prng } = this;
    const names = ["Cy", "Fund", ...MAKERS];
    const before = new Map(names.map((it) => [it, BigInt(free(fixture.ledger, it))]));
    const isChoice = typeof buyerAction !== "string";
    const chooseBy = isChoice ? fixture.after(5n * DAY) : undefined;
    const rfq = isSealed ? fixture.publish({ chooseBy }) : fixture.auction({ chooseBy });
    const placed = this.place(rfq);
    if (buyerAction === "cancel") fixture.mustSend("Cy", { kind: "rfq.cancel", rfq });
    else {
      fixture.passDeadline(rfq);
      for (const it of placed)
        if (it.lostRole && (isSealed || isChoice))
          plantParticipant(fixture.ledger, it.by, () => ({ roles: [] }));
      if (isSealed) this.reveal(prng.shuffle([...placed]));
      if (isSealed && fixture.rfq(rfq).status === "REVEALING") fixture.passDeadline(rfq);
      for (const name of isChoice ? buyerAction : [])
        for (const it of placed) if (it.by === name) fixture.code("Cy", { kind: "rfq.choose", bid: it.id });
      if (fixture.rfq(rfq).status === "CHOOSING") fixture.passDeadline(rfq);
    }
    fixture.expectInvariants();
    const byId = [...placed].sort((a, b) => (bytesToHex(a.id) < bytesToHex(b.id) ? -1 : 1));
    // Automatic awards of open bids happen at the close, before any bidder loses its role here.
    const modelBids = byId.map((it) => ({ ...it, lostRole: it.lostRole && (isSealed || isChoice) }));
    const balances = names.map((it) => {
      const [left, onHold] = [free(fixture.ledger, it), held(fixture.ledger, it)];
      return [it, { free: BigInt(left), held: BigInt(onHold) }] as const;
    });
    const actual = { status: fixture.rfq(rfq).status, balances: new Map(balances) };
    return { actual, expected: outcomeOf(REQUEST, before, modelBids, buyerAction) };
  }

  private reveal(placed: readonly Placed[]): void {
    for (const { by, id, price, isRevealed } of placed)
      if (isRevealed) this.fixture.code(by, this.fixture.revealOp(by, id, { price: Number(price) }));
  }
}

const MORE_SEEDS = Array.from({ length: 300 }, (_, i) => i + 1);
const SEEDS = MORE_SEEDS.slice(0, sampleSize({ quick: 20, full: 300 }));

test.each(SEEDS)("R-1 R-5 final balances match the reference model, seed %i", (seed) => {
  const { actual, expected } = new Scenario(seed, createRegistry(MODULES)).run();
  expect(actual).toEqual(expected);
});

const PLANTED_FAULTS: Readonly<Record<string, PlantedFault>> = {
  "ranks bids by reveal time instead of commitment time": withOperation(reveal, (ctx, fields) => {
    ctx.put(bids, fields.bid, { ...ctx.require(bids, fields.bid), priorityAt: ctx.now });
    reveal.run(ctx, fields);
  }),
  "refunds the deposits of unrevealed bids": withTimer(revealingEnds, (ctx, { rfq }) => {
    const { bids: ids, maxUnitPrice: unitPrice } = ctx.require(rfqs, rfq);
    for (const id of ids) {
      const bid = ctx.require(bids, id);
      const quote = { unitPrice, dueAt: ctx.now };
      if (bid.status === "SEALED") ctx.put(bids, id, { ...bid, quote, status: "STANDING" });
    }
    revealingEnds.run(ctx, { rfq });
  }),
  "lets the buyer cancel without penalty": withOperation(cancel, (ctx, { rfq }) => {
    ctx.put(rfqs, rfq, { ...ctx.require(rfqs, rfq), bids: [] });
    cancel.run(ctx, { rfq });
  }),
};

test.each(Object.keys(PLANTED_FAULTS))("R-3 R-5 the random scenarios detect a ledger that %s", (name) => {
  const { registry } = must(PLANTED_FAULTS[name], name);
  const isDetected = MORE_SEEDS.some((seed) => {
    try {
      const { actual, expected } = new Scenario(seed, registry).run();
      expect(actual).toEqual(expected);
      return false;
    } catch {
      return true;
    }
  });
  expect(isDetected).toBe(true);
});
