import { bytesToHex, DAY, type Id, must, Prng } from "@touchmark/core";
import { expect, test } from "vitest";
import { createRegistry, type Registry } from "../../../src/engine/registry.ts";
import { MACHINES } from "../../../src/modules/all.ts";
import { revealingEnds } from "../../../src/modules/rfqs/ends.ts";
import { cancel } from "../../../src/modules/rfqs/publish.ts";
import { bids, rfqs } from "../../../src/modules/rfqs/records.ts";
import { reveal } from "../../../src/modules/rfqs/sealed.ts";
import { free, held } from "../../support/money.ts";
import type { Flaw } from "../../walk/flaws/flaw.ts";
import { withOperation, withTimer } from "../../walk/flaws/flaws.ts";
import { plantParticipant } from "../certification/certified.ts";
import { type ModelBid, type Outcome, outcomeOf, type Will } from "./exits.ts";
import { Market } from "./market.ts";

const MAKERS = ["Mia", "Max", "Moe"] as const;
const REQUEST = { qty: 3n, most: 6_000n, inspection: 1_200n, arbiter: 600n, deposit: 1_000n };

interface Placed extends ModelBid {
  readonly id: Id<"bid">;
}

/** What a seed draws: who bids how much, who keeps silent, who drops out, and what the buyer does. */
class Story {
  readonly market: Market;
  private readonly prng: Prng;
  private readonly isSealed: boolean;
  private readonly will: Will;

  constructor(seed: number, registry: Registry) {
    this.prng = new Prng(seed).fork("quotes");
    const { prng } = this;
    this.market = new Market({ registry });
    this.isSealed = prng.chance(0.6);
    const chosen = prng.shuffle([...MAKERS]).slice(0, prng.between(0, 3));
    this.will = prng.chance(0.15) ? "cancel" : prng.chance(0.4) ? chosen : "best";
  }

  private place(rfq: Id<"rfq">): readonly Placed[] {
    const { prng, market, isSealed } = this;
    const bidders = prng.shuffle([...MAKERS]).slice(0, prng.between(0, 3));
    return bidders.map((by, place) => {
      const price = prng.pick([4_900, 4_900, 4_900, 4_901]);
      const id = isSealed ? market.commit(by, rfq, { price }) : market.bid(by, rfq, { price });
      const isRevealed = !isSealed || prng.chance(0.75);
      return { id, by, price: BigInt(price), place, isRevealed, isOut: prng.chance(0.2) };
    });
  }

  /** Gives what came of it, and what should have. */
  run(): { readonly actual: Outcome; readonly wanted: Outcome } {
    const { market, isSealed, will, prng } = this;
    const names = ["Cy", "Fund", ...MAKERS];
    const before = new Map(names.map((it) => [it, BigInt(free(market.ledger, it))]));
    const isChoice = typeof will !== "string";
    const chooseBy = isChoice ? market.after(5n * DAY) : undefined;
    const rfq = isSealed ? market.publish({ chooseBy }) : market.auction({ chooseBy });
    const placed = this.place(rfq);
    if (will === "cancel") market.must("Cy", { kind: "rfq.cancel", rfq });
    else {
      market.pass(rfq);
      for (const it of placed)
        if (it.isOut && (isSealed || isChoice)) plantParticipant(market.ledger, it.by, () => ({ roles: [] }));
      if (isSealed) this.reveal(prng.shuffle([...placed]));
      if (isSealed && market.rfq(rfq).status === "REVEALING") market.pass(rfq);
      for (const name of isChoice ? will : [])
        for (const it of placed) if (it.by === name) market.code("Cy", { kind: "rfq.choose", bid: it.id });
      if (market.rfq(rfq).status === "CHOOSING") market.pass(rfq);
    }
    market.expectSound();
    const byId = [...placed].sort((a, b) => (bytesToHex(a.id) < bytesToHex(b.id) ? -1 : 1));
    // Open bids are judged at the close, before anybody could drop out here.
    const judged = byId.map((it) => ({ ...it, isOut: it.isOut && (isSealed || isChoice) }));
    const purses = names.map((it) => {
      const [left, waits] = [free(market.ledger, it), held(market.ledger, it)];
      return [it, { free: BigInt(left), held: BigInt(waits) }] as const;
    });
    const actual = { status: market.rfq(rfq).status, purses: new Map(purses) };
    return { actual, wanted: outcomeOf(REQUEST, before, judged, will) };
  }

  private reveal(placed: readonly Placed[]): void {
    for (const { by, id, price, isRevealed } of placed)
      if (isRevealed) this.market.code(by, this.market.revealOf(by, id, { price: Number(price) }));
  }
}

const MORE_SEEDS = Array.from({ length: 300 }, (_, i) => i + 1);
const SEEDS = MORE_SEEDS.slice(0, 60);

test.each(SEEDS)("R-1 R-5 every exit gives back or hands on every unit of money, seed %i", (seed) => {
  const { actual, wanted } = new Story(seed, createRegistry(MACHINES)).run();
  expect(actual).toEqual(wanted);
});

const FLAWS: Readonly<Record<string, Flaw>> = {
  "ranks by the reveal, and not by the commitment": withOperation(reveal, (ctx, fields) => {
    ctx.put(bids, fields.bid, { ...ctx.need(bids, fields.bid), priorityAt: ctx.now });
    reveal.run(ctx, fields);
  }),
  "gives deposits back that were never opened": withTimer(revealingEnds, (ctx, { rfq }) => {
    const { bids: ids, maxUnitPrice: unitPrice } = ctx.need(rfqs, rfq);
    for (const id of ids) {
      const bid = ctx.need(bids, id);
      const quote = { unitPrice, dueAt: ctx.now };
      if (bid.status === "SEALED") ctx.put(bids, id, { ...bid, quote, status: "STANDING" });
    }
    revealingEnds.run(ctx, { rfq });
  }),
  "lets the buyer off for nothing": withOperation(cancel, (ctx, { rfq }) => {
    ctx.put(rfqs, rfq, { ...ctx.need(rfqs, rfq), bids: [] });
    cancel.run(ctx, { rfq });
  }),
};

test.each(Object.keys(FLAWS))("R-3 R-5 these stories find a ledger that %s", (name) => {
  const { registry } = must(FLAWS[name], name);
  const isFound = MORE_SEEDS.some((seed) => {
    try {
      const { actual, wanted } = new Story(seed, registry).run();
      expect(actual).toEqual(wanted);
      return false;
    } catch {
      return true;
    }
  });
  expect(isFound).toBe(true);
});
