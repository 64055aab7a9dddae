import { equalBytes, Height, HOUR, must, Nanos } from "@touchmark/core";
import { type OrderedPair, orderHostilePairs, RUN_EPOCH } from "@touchmark/simulator";
import { registry } from "@touchmark/state";
import { expect } from "vitest";
import { idIn } from "../../packages/state/test/modules/certification/certified.ts";
import { Market } from "../../packages/state/test/modules/rfqs/market.ts";
import { codeOf } from "../../packages/state/test/support/ledger.ts";
import { digestOf } from "../../packages/state/test/support/parties.ts";

const PRICE = 5_000;
const PAIRS_PER_SEED = 4;

/** A request for quotes that is open while the simulator's runs last. Each pair of bids finds it without any. */
class Auction {
  private readonly market = new Market({ registry, genesis: { time: Nanos.of(RUN_EPOCH - HOUR) } });
  private readonly closesAt = Nanos.of(RUN_EPOCH + HOUR);
  private readonly rfq = this.market.auction({ closesAt: this.closesAt });

  /** Executes two bids of one price, in the order and at the times of the pair: whether the second one wins. */
  isWonBySecond({ first, second }: OrderedPair): boolean {
    const { market, rfq, closesAt } = this;
    const { ledger } = market;
    const bids = [
      { by: "Mia", ...first },
      { by: "Max", ...second },
    ].sort((a, b) => a.place - b.place);
    // Each pair has an engine of its own, whose writes nobody stores: the state stays as it was made.
    const engine = ledger.open();
    const { receipts } = engine.applyBlock({
      height: Height.of(engine.height + 1),
      epoch: ledger.epoch,
      blockHash: digestOf("two bids"),
      timersUntil: closesAt,
      transactions: bids.map(({ by, time }) => {
        const content = ledger.transaction({ by, time, ops: [market.bidOf(rfq, { price: PRICE })] });
        return { txid: content.txid, time, content };
      }),
    });
    // Both bids and the close: a bid that was refused would lose as well, and say nothing about rank.
    expect(receipts.map(codeOf)).toEqual(["ok", "ok", "ok"]);
    const close = must(receipts.at(-1), "the close");
    return equalBytes(idIn(close, "order.placed", "acct", "maker"), ledger.id("Max"));
  }
}

/** Pairs of bids, and in how many of them the later one won. */
interface Tally {
  pairs: number;
  overtaken: number;
}

export interface BidCounts {
  /** Every correct validator held the first bid before any of them held the second. */
  readonly seenFirst: Tally;
  /** The others: nothing is promised of them. */
  readonly concurrent: Tally;
}

/** Bids in pairs from seed 1 on, under a hostile leader that wants the later one of each pair to win. */
export function countBids(protocol: string, validators: number, seeds: number): BidCounts {
  const auction = new Auction();
  const counts = { seenFirst: { pairs: 0, overtaken: 0 }, concurrent: { pairs: 0, overtaken: 0 } };
  for (let seed = 1; seed <= seeds; seed++) {
    const pairs = orderHostilePairs(protocol, { seed, validators, pairs: PAIRS_PER_SEED });
    expect(pairs.length, `pairs that seed ${seed} orders`).toBe(PAIRS_PER_SEED);
    for (const pair of pairs) {
      const tally = pair.isFirstForAll ? counts.seenFirst : counts.concurrent;
      tally.pairs += 1;
      if (auction.isWonBySecond(pair)) tally.overtaken += 1;
    }
  }
  return counts;
}
