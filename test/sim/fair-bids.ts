import { equalBytes, Height, HOUR, must, Nanos } from "@touchmark/core";
import { type OrderedPair, orderPairsUnderAttack, PROTOCOLS, RUN_EPOCH } from "@touchmark/simulator";
import { registry } from "@touchmark/state";
import { expect } from "vitest";
import { idIn } from "../../packages/state/test/modules/certification/world.ts";
import { RfqFixture } from "../../packages/state/test/modules/rfqs/rfq-fixture.ts";
import { codeOf } from "../../packages/state/test/support/ledger.ts";
import { digestOf } from "../../packages/state/test/support/parties.ts";

const PRICE = 5_000;
const PAIRS_PER_SEED = 4;

/**
 * A request for quotes that stays open for the whole simulated run. It has no bids when each pair is applied.
 */
class Auction {
  private readonly market = new RfqFixture({ registry, genesis: { time: Nanos.of(RUN_EPOCH - HOUR) } });
  private readonly closesAt = Nanos.of(RUN_EPOCH + HOUR);
  private readonly rfq = this.market.auction({ closesAt: this.closesAt });

  /** Executes two equal bids with the pair's order and times, and returns whether the second wins. */
  isWonBySecond({ first, second }: OrderedPair): boolean {
    const { market, rfq, closesAt } = this;
    const { ledger } = market;
    const bids = [
      { by: "Mia", ...first },
      { by: "Max", ...second },
    ].sort((a, b) => a.position - b.position);
    // Each pair uses a new engine whose writes are discarded, so pairs do not affect each other.
    const engine = ledger.open();
    const { receipts } = engine.applyBlock({
      height: Height.of(engine.height + 1),
      epoch: ledger.epoch,
      blockHash: digestOf("two bids"),
      timersUntil: closesAt,
      transactions: bids.map(({ by, time }) => {
        const body = ledger.transaction({ by, time, ops: [market.bidOp(rfq, { price: PRICE })] });
        return { txid: body.txid, time, body };
      }),
    });
    // Both bids and the close must succeed. A refused bid would lose regardless of order.
    expect(receipts.map(codeOf)).toEqual(["ok", "ok", "ok"]);
    const close = must(receipts.at(-1), "the close");
    return equalBytes(idIn(close, "order.placed", "acct", "maker"), ledger.id("Max"));
  }
}

/** The number of pairs, and how many of them the later bid won. */
interface Tally {
  pairs: number;
  overtaken: number;
}

export interface BidCounts {
  /** All correct validators received the first bid before any received the second. */
  readonly seenFirst: Tally;
  /** All other pairs, for which no order is guaranteed. */
  readonly concurrent: Tally;
}

/**
 * Counts the outcomes of bid pairs under a Byzantine leader that favours the later bid, starting at seed 1.
 */
export function countBids(protocol: string, validators: number, seeds: number): BidCounts {
  const auction = new Auction();
  const counts = { seenFirst: { pairs: 0, overtaken: 0 }, concurrent: { pairs: 0, overtaken: 0 } };
  for (let seed = 1; seed <= seeds; seed++) {
    const pairs = orderPairsUnderAttack(must(PROTOCOLS.get(protocol), protocol), {
      seed,
      validators,
      pairs: PAIRS_PER_SEED,
    });
    expect(pairs.length, `pairs ordered with seed ${seed}`).toBe(PAIRS_PER_SEED);
    for (const pair of pairs) {
      const tally = pair.isFirstForAll ? counts.seenFirst : counts.concurrent;
      tally.pairs += 1;
      if (auction.isWonBySecond(pair)) tally.overtaken += 1;
    }
  }
  return counts;
}
