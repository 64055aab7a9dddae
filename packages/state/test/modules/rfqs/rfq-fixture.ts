import { DAY, type Digest, HOUR, type Id, must, Nanos, portableHasher } from "@touchmark/core";
import type { Receipt } from "@touchmark/engine";
import { expect } from "vitest";
import type { Op } from "../../../src/ledger/ledger.ts";
import { type Bid, bids, type Rfq, rfqs } from "../../../src/modules/trade/rfq-records.ts";
import { bidCommitment } from "../../../src/modules/trade/rfqs/module.ts";
import { rfqViolations } from "../../invariants/rfqs.ts";
import type { LedgerOptions } from "../../support/ledger.ts";
import { amount } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn } from "../certification/world.ts";
import { OrderFixture } from "../orders/order-fixture.ts";

type Publish = Extract<Op, { kind: "rfq.publish" }>;
type Agreement = Publish["agreement"];
type PublishOptions = Partial<Agreement & Omit<Publish, "kind" | "agreement">>;
type Resources = Pick<Extract<Op, { kind: "rfq.commit" }>, "kit" | "licence" | "machine" | "qualifications">;

type ResourceOptions = { readonly [Name in keyof Resources]?: Resources[Name] | undefined };

export interface BidOptions extends ResourceOptions {
  readonly price: number;
  readonly dueAt?: Nanos;
  readonly salt?: string;
}

const NO_CRITERIA: Publish["eligibility"] = {
  role: undefined,
  standards: [],
  tags: [],
  model: undefined,
  regions: [],
  minCompleted: 0,
  maxDisputedBps: 10_000,
  invited: [],
};

/** A test ledger on which Cy publishes RFQs and Mia, Max and Moe bid. */
export class RfqFixture extends OrderFixture {
  /** The default delivery date of a bid. */
  readonly delivery = this.after(15n * DAY);

  constructor(options: LedgerOptions & { readonly buyerCash?: number } = {}) {
    super(options);
    const mint = {
      kind: "currency.mint",
      currency: "EUR",
      to: this.ledger.id("Moe"),
      amount: amount(2_000),
    } as const;
    this.mustSend("Iss", mint);
  }

  criteria(change: Partial<Publish["eligibility"]>): Publish["eligibility"] {
    return { ...NO_CRITERIA, ...change };
  }

  publishOp(change: PublishOptions = {}): Publish {
    const { maxUnitPrice, dueAt, eligibility, bidding, closesAt, chooseBy, ...agreement } = change;
    const close = closesAt ?? this.after(DAY);
    return {
      kind: "rfq.publish",
      agreement: this.agreement(agreement),
      maxUnitPrice: maxUnitPrice ?? amount(6_000),
      dueAt: dueAt ?? this.after(20n * DAY),
      eligibility: eligibility ?? NO_CRITERIA,
      bidding: bidding ?? { kind: "sealed", revealsBy: Nanos.of(close + HOUR) },
      closesAt: close,
      chooseBy,
    };
  }

  publish(change: PublishOptions = {}): Id<"rfq"> {
    return idIn(this.mustSend("Cy", this.publishOp(change)), "rfq.published", "rfq", "rfq");
  }

  /** Publishes an RFQ with open bidding and a tick of 10. */
  auction(change: PublishOptions = {}): Id<"rfq"> {
    return this.publish({ bidding: { kind: "open", tick: amount(10), softClose: undefined }, ...change });
  }

  private price = 5_000;

  /** A price that improves on all earlier ones. */
  nextPrice(): number {
    this.price -= 10;
    return this.price;
  }

  private resources({ kit = this.kit, licence, machine, qualifications = [] }: ResourceOptions): Resources {
    return { kit, licence, machine, qualifications };
  }

  quote({ price, dueAt }: BidOptions) {
    return { unitPrice: amount(price), dueAt: dueAt ?? this.delivery };
  }

  bidOp(rfq: Id<"rfq">, options: BidOptions) {
    return { kind: "rfq.bid", rfq, ...this.quote(options), ...this.resources(options) } as const;
  }

  bid(by: string, rfq: Id<"rfq">, options: BidOptions): Id<"bid"> {
    return idIn(this.mustSend(by, this.bidOp(rfq, options)), "rfq.quoted", "bid", "bid");
  }

  commitmentOf(by: string, rfq: Id<"rfq">, options: BidOptions): Digest {
    const chain = { hasher: portableHasher, chainId: this.ledger.chain.chainId };
    const salt = digestOf(options.salt ?? by);
    return bidCommitment(chain, { rfq, bidder: this.ledger.id(by), ...this.quote(options), salt });
  }

  commitOp(by: string, rfq: Id<"rfq">, options: BidOptions) {
    const commitment = this.commitmentOf(by, rfq, options);
    return { kind: "rfq.commit", rfq, commitment, ...this.resources(options) } as const;
  }

  commit(by: string, rfq: Id<"rfq">, options: BidOptions): Id<"bid"> {
    return idIn(this.mustSend(by, this.commitOp(by, rfq, options)), "rfq.committed", "bid", "bid");
  }

  revealOp(by: string, bid: Id<"bid">, options: BidOptions) {
    return { kind: "rfq.reveal", bid, ...this.quote(options), salt: digestOf(options.salt ?? by) } as const;
  }

  reveal(by: string, bid: Id<"bid">, options: BidOptions): Receipt {
    return this.mustSend(by, this.revealOp(by, bid, options));
  }

  rfq(id: Id<"rfq">): Rfq {
    return must(this.ledger.view.get(rfqs, id), "an RFQ");
  }

  bidRecord(id: Id<"bid">): Bid {
    return must(this.ledger.view.get(bids, id), "a bid");
  }

  /** Advances to one nanosecond after the RFQ's current deadline. */
  passDeadline(id: Id<"rfq">): void {
    const until = must(this.rfq(id).until, "a deadline");
    this.ledger.wait(until - this.ledger.now + 1n);
  }

  override expectInvariants(): void {
    super.expectInvariants();
    expect(rfqViolations(this.ledger.store)).toEqual([]);
  }
}
