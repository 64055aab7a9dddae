import { DAY, HOUR, type Id, must, toId } from "@touchmark/core";
import { readAll } from "@touchmark/engine";
import type { Op } from "../../src/ledger/ledger.ts";
import { BIDS_MAX, rfqs } from "../../src/modules/trade/rfq-records.ts";
import { plantSameLegalEntity } from "../modules/certification/world.ts";
import { type BidOptions, RfqFixture } from "../modules/rfqs/rfq-fixture.ts";
import type { LedgerOptions } from "../support/ledger.ts";
import { amount } from "../support/money.ts";
import { type Case, casesOf, dropRoles, exhaustOpenObjects, unverify } from "./cases.ts";
import { freeze, pause, setParameter } from "./orders.ts";

const setUp = (options: LedgerOptions) => new RfqFixture(options);
const setUpWithoutTimers = (options: LedgerOptions) => new RfqFixture({ ...options, blockTimersMax: 0 });

const NO_RFQ = toId("rfq", new Uint8Array(20));
const NO_BID = toId("bid", new Uint8Array(20));
const NO_ORDER = toId("ordr", new Uint8Array(20));
const FAIR: BidOptions = { price: 5_000 };

function publish(it: RfqFixture, change: Parameters<RfqFixture["publishOp"]>[0] = {}) {
  return it.code("Cy", it.publishOp(change));
}

/** Builds an open or a sealed bid. */
type BidBuilder = (it: RfqFixture, options?: Partial<BidOptions>, rfq?: Id<"rfq">) => Op;

/** Builds a bid, applies `change` to the ledger, and then sends the bid. */
function after(bid: BidBuilder, change: (it: RfqFixture) => unknown) {
  return (it: RfqFixture) => {
    const op = bid(it);
    change(it);
    it.code("Mia", op);
  };
}

/** Refusals shared by open and sealed bids. */
function bidRefusals(bid: BidBuilder) {
  return {
    ok: (it: RfqFixture) => it.code("Mia", bid(it)),
    NOT_FOUND: (it: RfqFixture) => it.code("Mia", bid(it, {}, NO_RFQ)),
    ROLE_MISSING: after(bid, (it) => dropRoles(it.ledger, "Mia")),
    NOT_VERIFIED: after(bid, (it) => unverify(it.ledger, "Mia")),
    NOT_ELIGIBLE: (it: RfqFixture) =>
      it.code("Mia", bid(it, { qualifications: undefined }, restrictedRfq(it, bid))),
    NOT_INDEPENDENT: after(bid, (it) => plantSameLegalEntity(it.ledger, "Mia", "Cy")),
    WRONG_STATUS: (it: RfqFixture) =>
      it.code("Mia", bid(it, { licence: it.plantLicence(3, { status: "REVOKED" }) })),
    KIT_MISMATCH: after(bid, (it) => it.plantKit({ version: toId("vers", NO_RFQ) })),
    CURRENCY_MISMATCH: after(bid, (it) => it.plantKit({ currency: "USD" })),
    TERMS_CHANGED: (it: RfqFixture) => it.code("Mia", { ...bid(it), maxDuesPerUnit: amount(0) }),
    KIT_FEE_TOO_HIGH: after(bid, (it) => it.plantKit({ fee: amount(601) })),
    PRICE_TOO_LOW: (it: RfqFixture) => {
      const terms = { maxUnitPrice: amount(360) };
      const rfq = bid(it).kind === "rfq.bid" ? it.auction(terms) : it.publish(terms);
      it.plantKit({ fee: amount(36) });
      it.code("Mia", bid(it, { price: 360 }, rfq));
    },
    PENALTY_TOO_HIGH: after(bid, (it) => setParameter(it, "lateBpsMax", 999)),
    LICENCE_EXHAUSTED: (it: RfqFixture) => it.code("Mia", bid(it, { licence: it.plantLicence(2) })),
    LICENCE_MISMATCH: (it: RfqFixture) =>
      it.code("Mia", bid(it, { licence: it.plantLicence(3, { order: NO_ORDER }) })),
    DEADLINE_OUT_OF_BOUNDS: (it: RfqFixture) =>
      it.code("Mia", bid(it, { licence: it.plantLicence(3, { until: it.after(HOUR) }) })),
    LIST_FULL: (it: RfqFixture) => {
      const op = bid(it);
      it.code("Max", op);
      const [found] = [...readAll(it.ledger.store, rfqs)];
      const [id, rfq] = must(found, "an RFQ");
      const first = must(rfq.bids[0], "a bid");
      it.ledger.plant(rfqs, id, {
        ...rfq,
        bids: rfq.bids.concat(Array.from({ length: BIDS_MAX - 1 }, () => first)),
      });
      it.code("Mia", op);
    },
    INSUFFICIENT_FUNDS: (it: RfqFixture) => it.code("Otto", bid(it)),
    FROZEN: after(bid, (it) => freeze(it, "Mia")),
    CURRENCY_PAUSED: after(bid, pause),
    TOO_MANY_OPEN: after(bid, (it) => exhaustOpenObjects(it.ledger, "Mia")),
  };
}

function restrictedRfq(it: RfqFixture, bid: BidBuilder): Id<"rfq"> {
  const eligibility = it.criteria({ minCompleted: 1 });
  return bid === open ? it.auction({ eligibility }) : it.publish({ eligibility });
}

const open: BidBuilder = (it, options = {}, rfq = it.auction()) => it.bidOp(rfq, { ...FAIR, ...options });
const sealed: BidBuilder = (it, options = {}, rfq = it.publish()) =>
  it.commitOp("Mia", rfq, { ...FAIR, ...options });

/** Commits a bid by Mia and advances to the reveal period. */
function committed(it: RfqFixture, offered: BidOptions = FAIR): Id<"bid"> {
  const rfq = it.publish();
  const bid = it.commit("Mia", rfq, offered);
  it.passDeadline(rfq);
  return bid;
}

function choosing(it: RfqFixture): Id<"bid"> {
  const rfq = it.auction({ chooseBy: it.after(3n * DAY) });
  const bid = it.bid("Mia", rfq, FAIR);
  it.passDeadline(rfq);
  return bid;
}

const choose = (bid: Id<"bid">) => ({ kind: "rfq.choose", bid }) as const;
const cancel = (rfq: Id<"rfq">) => ({ kind: "rfq.cancel", rfq }) as const;

const BIDDING = casesOf(setUp, {
  "rfq.publish": {
    ok: (it) => publish(it),
    TERMS_CHANGED: (it) => it.code("Cy", { ...it.publishOp(), maxDuesPerUnit: amount(0) }),
    PRICE_TOO_LOW: (it) => publish(it, { maxUnitPrice: amount(354) }),
    ARBITER_FEE_TOO_LOW: (it) => [setParameter(it, "arbiterFeeMin", 601), publish(it)],
    BOND_TOO_LOW: (it) => publish(it, { bond: amount(599) }),
    PENALTY_TOO_HIGH: (it) => [setParameter(it, "lateBpsMax", 999), publish(it)],
    TERMS_INCOMPLETE: (it) => publish(it, { inspector: undefined }),
    CURRENCY_MISMATCH: (it) => publish(it, { currency: "USD" }),
    NOT_FOUND: (it) => publish(it, { version: toId("vers", NO_RFQ) }),
    WRONG_STATUS: (it) => [
      it.plantVersion(it.version, "Ben", [{ version: it.version, amount: 1 }], { status: "RETIRED" }),
      publish(it),
    ],
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Cy"), publish(it)],
    ROLE_MISSING: (it) => publish(it, { arbiter: it.ledger.id("Sue") }),
    NOT_INDEPENDENT: (it) => publish(it, { inspector: it.ledger.id("Arb") }),
    DEADLINE_PASSED: (it) => publish(it, { closesAt: it.ledger.now }),
    DEADLINE_OUT_OF_BOUNDS: (it) => publish(it, { dueAt: it.after(DAY) }),
    OVERFLOW: (it) => publish(it, { maxUnitPrice: amount(Number.MAX_SAFE_INTEGER) }),
    TOO_MANY_OPEN: (it) => [exhaustOpenObjects(it.ledger, "Cy"), publish(it)],
    AMOUNT_ZERO: (it) => publish(it, { arbiterFee: amount(0), bond: amount(0) }),
    INSUFFICIENT_FUNDS: (it) => publish(it, { maxUnitPrice: amount(10_000) }),
    FROZEN: (it) => [freeze(it, "Cy"), publish(it)],
    CURRENCY_PAUSED: (it) => [pause(it), publish(it)],
  },
  "rfq.bid": {
    ...bidRefusals(open),
    BIDDING_MISMATCH: (it) => it.code("Mia", open(it, {}, it.publish())),
    QUOTE_OUT_OF_BOUNDS: (it) => it.code("Mia", open(it, { price: 6_001 })),
    BID_NOT_IMPROVED: (it) => {
      const rfq = it.auction();
      it.bid("Mia", rfq, FAIR);
      it.code("Mia", open(it, {}, rfq));
    },
  },
  "rfq.commit": {
    ...bidRefusals(sealed),
    BIDDING_MISMATCH: (it) => it.code("Mia", sealed(it, {}, it.auction())),
    DUPLICATE: (it) => {
      const rfq = it.publish();
      it.commit("Mia", rfq, FAIR);
      it.code("Mia", sealed(it, {}, rfq));
    },
  },
  "rfq.reveal": {
    ok: (it) => it.code("Mia", it.revealOp("Mia", committed(it), FAIR)),
    NOT_FOUND: (it) => it.code("Mia", it.revealOp("Mia", NO_BID, FAIR)),
    NOT_YOURS: (it) => it.code("Max", it.revealOp("Mia", committed(it), FAIR)),
    REVEAL_MISMATCH: (it) => it.code("Mia", it.revealOp("Mia", committed(it), { price: 1 })),
    TOO_EARLY: (it) => it.code("Mia", it.revealOp("Mia", it.commit("Mia", it.publish(), FAIR), FAIR)),
    WRONG_STATUS: (it) => {
      const bid = committed(it);
      it.reveal("Mia", bid, FAIR);
      it.code("Mia", it.revealOp("Mia", bid, FAIR));
    },
  },
  "rfq.choose": {
    ok: (it) => it.code("Cy", choose(choosing(it))),
    NOT_FOUND: (it) => it.code("Cy", choose(NO_BID)),
    NOT_YOURS: (it) => it.code("Mia", choose(choosing(it))),
    WRONG_STATUS: (it) => it.code("Cy", choose(committed(it))),
  },
  "rfq.cancel": {
    ok: (it) => it.code("Cy", cancel(it.publish())),
    NOT_FOUND: (it) => it.code("Cy", cancel(NO_RFQ)),
    NOT_YOURS: (it) => it.code("Mia", cancel(it.publish())),
    TERMS_CHANGED: (it) => {
      const rfq = it.publish();
      it.commit("Mia", rfq, FAIR);
      it.code("Cy", { ...cancel(rfq), isFree: true });
    },
    WRONG_STATUS: (it) => {
      const rfq = it.publish();
      it.passDeadline(rfq);
      it.code("Cy", cancel(rfq));
    },
  },
  "rfq.biddingEnds": { ok: (it) => it.passDeadline(it.publish()) },
  "rfq.revealingEnds": { ok: (it) => it.passDeadline(it.bidRecord(committed(it)).rfq) },
  "rfq.choosingEnds": { ok: (it) => it.passDeadline(it.bidRecord(choosing(it)).rfq) },
});

/** The deadline has passed but the timer is still queued. */
const OVERDUE = casesOf(setUpWithoutTimers, {
  "rfq.choose": {
    DEADLINE_PASSED: (it) => {
      const chooseBy = it.after(3n * DAY);
      const bid = it.bid("Mia", it.auction({ chooseBy }), FAIR);
      it.codeAt(chooseBy + 1n, "Cy", choose(bid));
    },
  },
  "rfq.bid": {
    DEADLINE_PASSED: (it) => {
      const rfq = it.auction();
      it.codeAt(must(it.rfq(rfq).until, "a deadline") + 1n, "Mia", it.bidOp(rfq, FAIR));
    },
  },
  "rfq.commit": {
    DEADLINE_PASSED: (it) => {
      const rfq = it.publish();
      it.codeAt(must(it.rfq(rfq).until, "a deadline") + 1n, "Mia", it.commitOp("Mia", rfq, FAIR));
    },
  },
  "rfq.reveal": {
    DEADLINE_PASSED: (it) => {
      const rfq = it.publish();
      const bid = it.commit("Mia", rfq, FAIR);
      it.codeAt(must(it.rfq(rfq).until, "a deadline") + HOUR + 1n, "Mia", it.revealOp("Mia", bid, FAIR));
    },
  },
  "rfq.cancel": {
    DEADLINE_PASSED: (it) => {
      const rfq = it.publish();
      it.codeAt(must(it.rfq(rfq).until, "a deadline") + 1n, "Cy", cancel(rfq));
    },
  },
});

export const RFQS: readonly Case[] = [...BIDDING, ...OVERDUE];
