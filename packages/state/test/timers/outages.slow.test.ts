import {
  Amount,
  addNanos,
  DAY,
  Duration,
  HOUR,
  type IdKind,
  MINUTE,
  must,
  Nanos,
  SECOND,
  toId,
} from "@touchmark/core";
import { holds, LEDGER_VERSION, pauses, readAll, versionsOf } from "@touchmark/engine";
import { activation, declareReady, enact, open, outage, withOutages } from "@touchmark/engine/testing";
import { expect, test } from "vitest";
import type { Op } from "../../src/ledger/ledger.ts";
import { rfqs } from "../../src/modules/trade/rfq-records.ts";
import { orderOutcomes, orders } from "../../src/records/orders.ts";
import { load } from "../stories/files.ts";
import { playStory } from "../stories/run.ts";
import { codeOf, type Ledger } from "../support/ledger.ts";
import { digestOf } from "../support/parties.ts";
import { violations } from "./violations.ts";

const GAP = Duration.of(4n * DAY);

function play(story: string, stopAt?: string) {
  const { ledger, names } = playStory(load(`${story}.story`, stopAt), load);
  const id = <Kind extends IdKind>(kind: Kind, name: string) => toId(kind, must(names.ids.get(name), name));
  return { ledger, id };
}

/** The carrier's report of delivery starts a notice of 14 days. */
function shippedOrder() {
  const { ledger, id } = play("bracket-made");
  const order = id("ordr", "three");
  const deliver: Op = { kind: "order.deliver", order };
  const dispute: Op = { kind: "order.dispute", order, digest: digestOf("complaint") };
  return { ledger, order, deliver, dispute, read: () => must(ledger.view.get(orders, order), "the order") };
}

test("L-54 after four days down, the buyer still has the rest of its notice", () => {
  const { ledger, deliver, dispute, read } = shippedOrder();
  ledger.send("Moe", deliver);
  ledger.wait(DAY);
  outage(ledger, GAP);
  expect(read()).toMatchObject({ status: "DELIVERED", until: ledger.now + 13n * DAY });
  ledger.wait(13n * DAY - SECOND);
  expect(codeOf(ledger.send("Cy", dispute))).toBe("ok");
});

test("L-54 the first transaction after an outage sees the new deadline", () => {
  const { ledger, deliver, dispute } = shippedOrder();
  ledger.send("Moe", deliver);
  const time = addNanos(ledger.now, GAP);
  expect(withOutages(ledger, () => codeOf(ledger.sendAny({ by: "Cy", ops: [dispute], time })))).toBe("ok");
});

test("L-54 a period that starts in the block that spans the outage runs from its end", () => {
  const { ledger, deliver, read } = shippedOrder();
  const delivery = { by: "Moe", ops: [deliver], time: addNanos(ledger.now, SECOND) };
  withOutages(ledger, () => ledger.block([delivery], addNanos(ledger.now, GAP)));
  expect(read()).toMatchObject({ status: "DELIVERED", until: ledger.now + 14n * DAY });
});

test("L-54 transactions with timestamps throughout an outage do not hide it", () => {
  const { ledger, order, deliver, read } = shippedOrder();
  ledger.send("Moe", deliver);
  const notes = Array.from({ length: 30 }, (_, i) => ({
    by: "Mia",
    ops: [{ kind: "order.note", order, digest: digestOf("note") }],
    time: Nanos.of(ledger.now + BigInt(i + 1) * 2n * MINUTE),
  }));
  withOutages(ledger, () => ledger.block(notes));
  expect(read().until).toBe(ledger.now + 14n * DAY);
});

test("L-54 a gap of five minutes moves nothing, and longer gaps add up", () => {
  const { ledger, deliver, read } = shippedOrder();
  ledger.send("Moe", deliver);
  const until = must(read().until, "a deadline");
  outage(ledger, 5n * MINUTE);
  expect(read().until).toBe(until);
  outage(ledger, 5n * MINUTE + 1n);
  outage(ledger, HOUR);
  expect(read().until).toBe(until + 5n * MINUTE + 1n + HOUR);
});

test("L-54 an outage causes no late penalty, and does not remove one that is final", () => {
  const penaltyOf = (before: (ledger: Ledger) => unknown, after: (ledger: Ledger) => unknown) => {
    const { ledger, order, deliver } = shippedOrder();
    before(ledger);
    ledger.send("Moe", deliver);
    after(ledger);
    ledger.wait(14n * DAY);
    const outcome = ledger.view.get(orderOutcomes, order);
    return outcome?.kind === "settled" ? outcome.penalty : undefined;
  };
  const { ledger: first, read } = shippedOrder();
  const delay = read().terms.dueAt - first.now + DAY;
  const [wait, stop] = [(it: Ledger) => it.wait(delay), (it: Ledger) => outage(it, delay)];
  const penalty = penaltyOf(wait, () => undefined);
  expect(penalty).toBeGreaterThan(0);
  expect(penaltyOf(stop, () => undefined)).toBe(0);
  expect(penaltyOf(wait, stop)).toBe(penalty);
});

test("L-54 bidding closes during an outage, but the reveal period and the time to deliver start afterwards", () => {
  const { ledger, id } = play("sealed-bids", "rfq.commit rfq=two commitment=quote(Max");
  const rfq = () => must(ledger.view.get(rfqs, id("rfq", "two")), "the RFQ");
  const { until: closesAt, dueAt } = rfq();
  outage(ledger, 60n * DAY);
  const lost = ledger.now - must(closesAt, "the end of bidding");
  expect(rfq()).toMatchObject({ status: "REVEALING", until: ledger.now + DAY });
  for (const [by, bid] of [
    ["Mia", "mias"],
    ["Moe", "moes"],
  ] as const) {
    const quote = { unitPrice: Amount.of(500), dueAt, salt: digestOf(by) };
    expect(codeOf(ledger.send(by, { kind: "rfq.reveal", bid: id("bid", bid), ...quote }))).toBe("ok");
  }
  const placed = [...readAll(ledger.store, orders)].map(([, it]) => it.terms.dueAt);
  expect(placed).toEqual([dueAt + lost]);
  expect(violations(ledger)).toEqual([]);
});

test.each([false, true])(
  "L-54 nobody can act until every deadline has moved, which can take several blocks (restarts: %s)",
  (restarts) => {
    const { ledger } = play("hold-deadline");
    const payee = ledger.id("Cy");
    const terms = { currency: "EUR", amount: Amount.of(1), releaser: payee, payee };
    const hold: Op = { kind: "pay.hold", ...terms, until: addNanos(ledger.now, DAY) };
    ledger.send("Mia", hold, hold, hold, hold, hold);
    const ids = [...readAll(ledger.store, holds)].map(([it]) => it);
    ledger.limits = { blockTimersMax: 2 };
    expect(outage(ledger, GAP).nextTimerDue).toBe(ledger.now);
    const takeBack = (): string[] => {
      if (restarts) ledger.restart();
      const time = addNanos(ledger.now, SECOND);
      const sent = ids.map((it, i) => ({
        by: "Mia",
        ops: [{ kind: "pay.void", hold: it }],
        time: Nanos.of(time + BigInt(i)),
      }));
      return ledger
        .block(sent)
        .receipts.filter((it) => it.kind === "transaction")
        .map(codeOf);
    };
    expect(takeBack()).toEqual(ids.map(() => "RESUMING"));
    expect(takeBack()).toEqual(ids.map(() => "HOLD_NOT_DUE"));
    expect(ledger.blocks.at(-1)?.nextTimerDue).toBe(hold.until + GAP);
  },
);

function pause(ledger: Ledger, duration: bigint): bigint {
  expect(enact(ledger, { kind: "timer.pause", duration: Duration.of(duration) })).toBe("EXECUTED");
  return must(ledger.view.get(pauses, "business"), "a pause").to;
}

test("L-58 a voted pause keeps a review window open, and overlapping pauses and outages count once", () => {
  const { ledger, deliver, dispute, read } = shippedOrder();
  ledger.send("Moe", deliver);
  const until = must(read().until, "a deadline");
  const end = pause(ledger, 10n * DAY);
  pause(ledger, DAY);
  outage(ledger, GAP);
  expect(read().until).toBe(until + 10n * DAY);
  outage(ledger, end + DAY - ledger.now);
  expect(read().until).toBe(until + 11n * DAY);
  expect(codeOf(ledger.send("Cy", dispute))).toBe("ok");
  expect(violations(ledger)).toEqual([]);
});

test("L-58 a period that starts during a voted pause runs from its end", () => {
  const { ledger, deliver, read } = shippedOrder();
  const end = pause(ledger, 10n * DAY);
  ledger.wait(DAY);
  ledger.restart();
  ledger.send("Moe", deliver);
  expect(read().until).toBe(end + 14n * DAY);
  expect(violations(ledger)).toEqual([]);
});

test("L-58 a voted pause does not delay the activation of a fix, and lasts at most 30 days", () => {
  const { ledger } = shippedOrder();
  enact(ledger, activation(ledger, 8n * DAY));
  for (const by of ["Reg", "Reg2", "Cert", "Cert2"]) declareReady(ledger, by);
  pause(ledger, 30n * DAY);
  ledger.wait(8n * DAY);
  expect(versionsOf(ledger.view).active).toBe(LEDGER_VERSION + 1);
  const tooLong = { kind: "timer.pause", duration: Duration.of(31n * DAY) } as const;
  expect(codeOf(open(ledger, "Reg", tooLong))).toBe("DEADLINE_OUT_OF_BOUNDS");
});
