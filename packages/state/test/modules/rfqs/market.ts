import { DAY, type Digest, HOUR, type Id, must, Nanos, portableHasher } from "@touchmark/core";
import { expect } from "vitest";
import type { Receipt } from "../../../src/engine/receipt.ts";
import type { Op } from "../../../src/modules/all.ts";
import { rfqViolations } from "../../../src/modules/rfqs/invariants.ts";
import { type Bid, bids, type Rfq, rfqs } from "../../../src/modules/rfqs/records.ts";
import { commitmentOf } from "../../../src/modules/rfqs/sealed.ts";
import type { LedgerOptions } from "../../support/ledger.ts";
import { amount } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn } from "../certification/certified.ts";
import { Trade } from "../orders/trade.ts";

type Publish = Extract<Op, { kind: "rfq.publish" }>;
type Agreement = Publish["agreement"];
type Publishing = Partial<Agreement & Omit<Publish, "kind" | "agreement">>;
type Means = Pick<Extract<Op, { kind: "rfq.commit" }>, "kit" | "licence" | "machine" | "papers">;

type Shown = { readonly [Name in keyof Means]?: Means[Name] | undefined };

export interface Offered extends Shown {
  readonly price: number;
  readonly dueAt?: Nanos;
  readonly salt?: string;
}

const EVERYBODY: Publish["eligibility"] = {
  role: undefined,
  standards: [],
  tags: [],
  model: undefined,
  regions: [],
  minCompleted: 0,
  maxDisputedBps: 10_000,
  invited: [],
};

/** Cy asks; Mia, Max and Moe bid: 2b §13, but for what a test says otherwise. */
export class Market extends Trade {
  /** When everybody would deliver. */
  readonly delivery = this.after(15n * DAY);

  constructor(options: LedgerOptions & { readonly cash?: number } = {}) {
    super(options);
    const mint = {
      kind: "currency.mint",
      currency: "EUR",
      to: this.ledger.id("Moe"),
      amount: amount(2_000),
    } as const;
    this.must("Iss", mint);
  }

  asked(change: Partial<Publish["eligibility"]>): Publish["eligibility"] {
    return { ...EVERYBODY, ...change };
  }

  publishOf(change: Publishing = {}): Publish {
    const { maxUnitPrice, dueAt, eligibility, bidding, closesAt, chooseBy, ...agreement } = change;
    const close = closesAt ?? this.after(DAY);
    return {
      kind: "rfq.publish",
      agreement: this.agreement(agreement),
      maxUnitPrice: maxUnitPrice ?? amount(6_000),
      dueAt: dueAt ?? this.after(20n * DAY),
      eligibility: eligibility ?? EVERYBODY,
      bidding: bidding ?? { kind: "sealed", revealsBy: Nanos.of(close + HOUR) },
      closesAt: close,
      chooseBy,
    };
  }

  publish(change: Publishing = {}): Id<"rfq"> {
    return idIn(this.must("Cy", this.publishOf(change)), "rfq.published", "rfq", "rfq");
  }

  /** Open bids, each better by 10 at least. */
  auction(change: Publishing = {}): Id<"rfq"> {
    return this.publish({ bidding: { kind: "open", tick: amount(10), softClose: undefined }, ...change });
  }

  private price = 5_000;

  /** Better than all before. */
  nextPrice(): number {
    this.price -= 10;
    return this.price;
  }

  private means({ kit = this.kit, licence, machine, papers = [] }: Shown): Means {
    return { kit, licence, machine, papers };
  }

  quote({ price, dueAt }: Offered) {
    return { unitPrice: amount(price), dueAt: dueAt ?? this.delivery };
  }

  bidOf(rfq: Id<"rfq">, offered: Offered) {
    return { kind: "rfq.bid", rfq, ...this.quote(offered), ...this.means(offered) } as const;
  }

  bid(by: string, rfq: Id<"rfq">, offered: Offered): Id<"bid"> {
    return idIn(this.must(by, this.bidOf(rfq, offered)), "rfq.quoted", "bid", "bid");
  }

  commitmentOf(by: string, rfq: Id<"rfq">, offered: Offered): Digest {
    const chain = { hasher: portableHasher, chainId: this.ledger.chain.chainId };
    const salt = digestOf(offered.salt ?? by);
    return commitmentOf(chain, { rfq, bidder: this.ledger.id(by), ...this.quote(offered), salt });
  }

  commitOf(by: string, rfq: Id<"rfq">, offered: Offered) {
    const commitment = this.commitmentOf(by, rfq, offered);
    return { kind: "rfq.commit", rfq, commitment, ...this.means(offered) } as const;
  }

  commit(by: string, rfq: Id<"rfq">, offered: Offered): Id<"bid"> {
    return idIn(this.must(by, this.commitOf(by, rfq, offered)), "rfq.committed", "bid", "bid");
  }

  revealOf(by: string, bid: Id<"bid">, offered: Offered) {
    return { kind: "rfq.reveal", bid, ...this.quote(offered), salt: digestOf(offered.salt ?? by) } as const;
  }

  reveal(by: string, bid: Id<"bid">, offered: Offered): Receipt {
    return this.must(by, this.revealOf(by, bid, offered));
  }

  rfq(id: Id<"rfq">): Rfq {
    return must(this.ledger.view.get(rfqs, id), "a request");
  }

  bidRecord(id: Id<"bid">): Bid {
    return must(this.ledger.view.get(bids, id), "a bid");
  }

  /** To the end of the request's present status, and a nanosecond on. */
  pass(id: Id<"rfq">): void {
    const until = must(this.rfq(id).until, "an end");
    this.ledger.wait(until - this.ledger.now + 1n);
  }

  override expectSound(): void {
    super.expectSound();
    expect(rfqViolations(this.ledger.store)).toEqual([]);
  }
}
