import { DAY, HOUR, type Id, must, toId } from "@touchmark/core";
import type { Op } from "../../src/modules/all.ts";
import { BIDS_MAX, rfqs } from "../../src/modules/rfqs/records.ts";
import { readAll } from "../../src/store/reader.ts";
import { plantSameLegalPerson } from "../modules/certification/certified.ts";
import { Market, type Offered } from "../modules/rfqs/market.ts";
import type { LedgerOptions } from "../support/ledger.ts";
import { amount } from "../support/money.ts";
import { type Case, casesOf, dropRoles, fill, unverify } from "./cases.ts";
import { freeze, pause, vote } from "./orders.ts";

const begin = (options: LedgerOptions) => new Market(options);
const late = (options: LedgerOptions) => new Market({ ...options, blockTimersMax: 0 });

const NO_RFQ = toId("rfq", new Uint8Array(20));
const NO_BID = toId("bid", new Uint8Array(20));
const NO_ORDER = toId("ordr", new Uint8Array(20));
const FAIR: Offered = { price: 5_000 };

function publish(it: Market, change: Parameters<Market["publishOf"]>[0] = {}) {
  return it.code("Cy", it.publishOf(change));
}

/** A bid as it comes in, open or sealed. */
type Bidding = (it: Market, shown?: Partial<Offered>, rfq?: Id<"rfq">) => Op;

/** After this has happened to a request that is open already. */
function after(bid: Bidding, happens: (it: Market) => unknown) {
  return (it: Market) => {
    const op = bid(it);
    happens(it);
    it.code("Mia", op);
  };
}

/** What both kinds of bids are refused with. */
function bidRefusals(bid: Bidding) {
  return {
    ok: (it: Market) => it.code("Mia", bid(it)),
    NOT_FOUND: (it: Market) => it.code("Mia", bid(it, {}, NO_RFQ)),
    ROLE_MISSING: after(bid, (it) => dropRoles(it.ledger, "Mia")),
    NOT_VERIFIED: after(bid, (it) => unverify(it.ledger, "Mia")),
    NOT_ELIGIBLE: (it: Market) => it.code("Mia", bid(it, { papers: undefined }, asking(it, bid))),
    NOT_INDEPENDENT: after(bid, (it) => plantSameLegalPerson(it.ledger, "Mia", "Cy")),
    WRONG_STATUS: (it: Market) =>
      it.code("Mia", bid(it, { licence: it.plantLicence(3, { status: "REVOKED" }) })),
    KIT_DIFFERS: after(bid, (it) => it.plantKit({ version: toId("vers", NO_RFQ) })),
    CURRENCY_DIFFERS: after(bid, (it) => it.plantKit({ currency: "USD" })),
    PRICE_TOO_LOW: after(bid, (it) => it.plantKit({ fee: amount(6_000) })),
    PENALTY_TOO_HIGH: after(bid, (it) => vote(it, "lateBpsMost", 999)),
    LICENCE_USED_UP: (it: Market) => it.code("Mia", bid(it, { licence: it.plantLicence(2) })),
    LICENCE_DIFFERS: (it: Market) =>
      it.code("Mia", bid(it, { licence: it.plantLicence(3, { order: NO_ORDER }) })),
    DEADLINE_OUT_OF_BOUNDS: (it: Market) =>
      it.code("Mia", bid(it, { licence: it.plantLicence(3, { until: it.after(HOUR) }) })),
    LIST_FULL: (it: Market) => {
      const op = bid(it);
      it.code("Max", op);
      const [found] = [...readAll(it.ledger.store, rfqs)];
      const [id, rfq] = must(found, "a request");
      const first = must(rfq.bids[0], "a bid");
      it.ledger.plant(rfqs, id, {
        ...rfq,
        bids: rfq.bids.concat(Array.from({ length: BIDS_MAX - 1 }, () => first)),
      });
      it.code("Mia", op);
    },
    INSUFFICIENT_FUNDS: (it: Market) => it.code("Otto", bid(it)),
    FROZEN: after(bid, (it) => freeze(it, "Mia")),
    CURRENCY_PAUSED: after(bid, pause),
    TOO_MANY_OPEN: after(bid, (it) => fill(it.ledger, "Mia")),
  };
}

function asking(it: Market, bid: Bidding): Id<"rfq"> {
  const eligibility = it.asked({ minCompleted: 1 });
  return bid === open ? it.auction({ eligibility }) : it.publish({ eligibility });
}

const open: Bidding = (it, shown = {}, rfq = it.auction()) => it.bidOf(rfq, { ...FAIR, ...shown });
const sealed: Bidding = (it, shown = {}, rfq = it.publish()) =>
  it.commitOf("Mia", rfq, { ...FAIR, ...shown });

/** Mia's sealed bid, and the time for prices. */
function committed(it: Market, offered: Offered = FAIR): Id<"bid"> {
  const rfq = it.publish();
  const bid = it.commit("Mia", rfq, offered);
  it.pass(rfq);
  return bid;
}

function choosing(it: Market): Id<"bid"> {
  const rfq = it.auction({ chooseBy: it.after(3n * DAY) });
  const bid = it.bid("Mia", rfq, FAIR);
  it.pass(rfq);
  return bid;
}

const choose = (bid: Id<"bid">) => ({ kind: "rfq.choose", bid }) as const;
const cancel = (rfq: Id<"rfq">) => ({ kind: "rfq.cancel", rfq }) as const;

const BIDDING = casesOf(begin, {
  "rfq.publish": {
    ok: (it) => publish(it),
    PRICE_TOO_LOW: (it) => publish(it, { maxUnitPrice: amount(354) }),
    BOND_TOO_LOW: (it) => publish(it, { bond: amount(599) }),
    PENALTY_TOO_HIGH: (it) => [vote(it, "lateBpsMost", 999), publish(it)],
    TERMS_INCOMPLETE: (it) => publish(it, { inspector: undefined }),
    CURRENCY_DIFFERS: (it) => publish(it, { currency: "USD" }),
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
    TOO_MANY_OPEN: (it) => [fill(it.ledger, "Cy"), publish(it)],
    AMOUNT_ZERO: (it) => publish(it, { arbiterFee: amount(0), bond: amount(0) }),
    INSUFFICIENT_FUNDS: (it) => publish(it, { maxUnitPrice: amount(10_000) }),
    FROZEN: (it) => [freeze(it, "Cy"), publish(it)],
    CURRENCY_PAUSED: (it) => [pause(it), publish(it)],
  },
  "rfq.bid": {
    ...bidRefusals(open),
    BIDDING_DIFFERS: (it) => it.code("Mia", open(it, {}, it.publish())),
    QUOTE_OUT_OF_BOUNDS: (it) => it.code("Mia", open(it, { price: 6_001 })),
    NOT_BETTER: (it) => {
      const rfq = it.auction();
      it.bid("Mia", rfq, FAIR);
      it.code("Mia", open(it, {}, rfq));
    },
  },
  "rfq.commit": {
    ...bidRefusals(sealed),
    BIDDING_DIFFERS: (it) => it.code("Mia", sealed(it, {}, it.auction())),
    DUPLICATE: (it) => {
      const rfq = it.publish();
      it.commit("Mia", rfq, FAIR);
      it.code("Mia", sealed(it, {}, rfq));
    },
  },
  "rfq.reveal": {
    ok: (it) => it.code("Mia", it.revealOf("Mia", committed(it), FAIR)),
    NOT_FOUND: (it) => it.code("Mia", it.revealOf("Mia", NO_BID, FAIR)),
    NOT_YOURS: (it) => it.code("Max", it.revealOf("Mia", committed(it), FAIR)),
    REVEAL_DIFFERS: (it) => it.code("Mia", it.revealOf("Mia", committed(it), { price: 1 })),
    TOO_EARLY: (it) => it.code("Mia", it.revealOf("Mia", it.commit("Mia", it.publish(), FAIR), FAIR)),
    WRONG_STATUS: (it) => {
      const bid = committed(it);
      it.reveal("Mia", bid, FAIR);
      it.code("Mia", it.revealOf("Mia", bid, FAIR));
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
    WRONG_STATUS: (it) => {
      const rfq = it.publish();
      it.pass(rfq);
      it.code("Cy", cancel(rfq));
    },
  },
  "rfq.biddingEnds": { ok: (it) => it.pass(it.publish()) },
  "rfq.revealingEnds": { ok: (it) => it.pass(it.bidRecord(committed(it)).rfq) },
  "rfq.choosingEnds": { ok: (it) => it.pass(it.bidRecord(choosing(it)).rfq) },
});

/** Where the timer still waits for the next block. */
const WAITING = casesOf(late, {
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
      it.codeAt(must(it.rfq(rfq).until, "an end") + 1n, "Mia", it.bidOf(rfq, FAIR));
    },
  },
  "rfq.commit": {
    DEADLINE_PASSED: (it) => {
      const rfq = it.publish();
      it.codeAt(must(it.rfq(rfq).until, "an end") + 1n, "Mia", it.commitOf("Mia", rfq, FAIR));
    },
  },
  "rfq.reveal": {
    DEADLINE_PASSED: (it) => {
      const rfq = it.publish();
      const bid = it.commit("Mia", rfq, FAIR);
      it.codeAt(must(it.rfq(rfq).until, "an end") + HOUR + 1n, "Mia", it.revealOf("Mia", bid, FAIR));
    },
  },
  "rfq.cancel": {
    DEADLINE_PASSED: (it) => {
      const rfq = it.publish();
      it.codeAt(must(it.rfq(rfq).until, "an end") + 1n, "Cy", cancel(rfq));
    },
  },
});

export const RFQS: readonly Case[] = [...BIDDING, ...WAITING];
