import { DAY, type Id, must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { currencies } from "../../../src/records/payments.ts";
import { readAll } from "../../../src/store/store.ts";
import { codeOf, eventsOf } from "../../support/ledger.ts";
import { amount, free } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import {
  CertificationWorld,
  nanos,
  participantOf,
  plantParticipant,
  quantity,
  REASON,
} from "../certification/world.ts";

import { lotOf, mergeLots, mergeOp, SECOND, splitLot, splitOp, transferLot } from "./helpers.ts";

describe("offering", () => {
  function offerOp(world: CertificationWorld, lot: Id<"lot">, price = 0, until = world.after(DAY)) {
    const terms = price === 0 ? undefined : { currency: "EUR", amount: amount(price) };
    return { kind: "lot.offer", lot, to: world.ledger.id("Mia"), price: terms, until } as const;
  }

  function acceptOp(lot: Id<"lot">, count: number, price = 0) {
    const terms = price === 0 ? undefined : { currency: "EUR", amount: amount(price) };
    return { kind: "lot.accept", lot, quantity: quantity(count), price: terms } as const;
  }

  test("B-3 accepting an offer exchanges the lot and the price atomically", () => {
    const world = new CertificationWorld();
    const lot = world.register(50);
    expect(world.code("Sue", offerOp(world, lot, 400))).toBe("ok");
    expect(world.code("Cy", acceptOp(lot, 50, 400))).toBe("NOT_YOURS");
    const receipt = world.ledger.send("Mia", acceptOp(lot, 50, 400));
    expect(eventsOf(receipt)).toEqual(["pay.transferred", "lot.accepted"]);
    expect([free(world.ledger, "Mia"), free(world.ledger, "Sue")]).toEqual([9_600, 400]);
    expect(lotOf(world, lot)).toMatchObject({
      status: "OPEN",
      owner: world.ledger.id("Mia"),
      transferred: true,
    });
    expect([participantOf(world.ledger, "Sue"), participantOf(world.ledger, "Mia")]).toMatchObject([
      { openObjects: 0 },
      { openObjects: 1 },
    ]);
    expect(world.code("Mia", acceptOp(lot, 50, 400))).toBe("WRONG_STATUS");
    world.ledger.wait(2n * DAY);
    world.expectInvariants();
  });

  test("B-3 nothing changes hands if the recipient cannot pay", () => {
    const world = new CertificationWorld();
    const lot = world.register(50);
    expect(world.code("Sue", offerOp(world, lot, 10_001))).toBe("ok");
    expect(world.code("Mia", acceptOp(lot, 50, 10_001))).toBe("INSUFFICIENT_FUNDS");
    expect(lotOf(world, lot).status).toBe("OFFERED");
    expect(free(world.ledger, "Mia")).toBe(10_000);
    const order = digestOf("order");
    const account = world.ledger.id("Mia");
    expect(world.code("Iss", { kind: "pay.freeze", currency: "EUR", account, order })).toBe("ok");
    expect(world.code("Mia", acceptOp(lot, 50, 10_001))).toBe("FROZEN");
    const currency = must(world.view.get(currencies, "EUR"), "EUR");
    world.ledger.plant(currencies, "EUR", { ...currency, paused: true });
    expect(world.code("Mia", acceptOp(lot, 50, 10_001))).toBe("CURRENCY_PAUSED");
    expect(lotOf(world, lot).status).toBe("OFFERED");
  });

  test("B-3 an offer needs another open account, a valid price and a deadline within bounds", () => {
    const world = new CertificationWorld();
    const lot = world.register(50);
    const op = offerOp(world, lot);
    expect(world.code("Mia", op)).toBe("NOT_YOURS");
    expect(world.code("Sue", { ...op, to: world.ledger.id("Sue") })).toBe("SAME_PARTY");
    expect(world.code("Sue", { ...op, price: { currency: "EUR", amount: amount(0) } })).toBe("AMOUNT_ZERO");
    expect(world.code("Sue", { ...op, price: { currency: "USD", amount: amount(1) } })).toBe("NOT_FOUND");
    expect(world.code("Sue", { ...op, until: world.after(SECOND) })).toBe("DEADLINE_PASSED");
    expect(world.code("Sue", { ...op, until: world.after(731n * DAY) })).toBe("DEADLINE_OUT_OF_BOUNDS");
    plantParticipant(world.ledger, "Cy", () => ({ status: "CLOSED" }));
    expect(world.code("Sue", { ...op, to: world.ledger.id("Cy") })).toBe("CLOSED");
    expect(world.code("Sue", op)).toBe("ok");
    expect(world.code("Sue", op)).toBe("WRONG_STATUS");
  });

  test("B-3 an acceptance is refused if the offer's price or quantity has changed", () => {
    const world = new CertificationWorld();
    const lot = world.register(50);
    expect(world.code("Sue", offerOp(world, lot, 5))).toBe("ok");
    expect(world.code("Sue", { kind: "lot.rescind", lot }, offerOp(world, lot, 5_000))).toBe("ok");
    expect(world.code("Mia", acceptOp(lot, 50, 5))).toBe("TERMS_CHANGED");
    expect(world.code("Mia", acceptOp(lot, 50))).toBe("TERMS_CHANGED");
    const lose = { kind: "lot.lose", lot, quantity: quantity(49) } as const;
    expect(world.code("Sue", lose)).toBe("WRONG_STATUS");
    expect(world.code("Sue", { kind: "lot.rescind", lot }, lose, offerOp(world, lot, 5))).toBe("ok");
    expect(world.code("Mia", acceptOp(lot, 50, 5))).toBe("TERMS_CHANGED");
    expect(world.code("Mia", acceptOp(lot, 1, 5))).toBe("ok");
    world.expectInvariants();
  });

  test("B-3 only the owner or the recipient can rescind an offer", () => {
    const world = new CertificationWorld();
    const lot = world.register(50);
    const rescind = { kind: "lot.rescind", lot } as const;
    expect(world.code("Sue", rescind)).toBe("WRONG_STATUS");
    for (const by of ["Sue", "Mia"]) {
      expect(world.code("Sue", offerOp(world, lot))).toBe("ok");
      expect(world.code("Cy", rescind)).toBe("NOT_YOURS");
      expect(world.code(by, rescind)).toBe("ok");
      expect(lotOf(world, lot)).toMatchObject({ status: "OPEN", offer: undefined, transferred: false });
    }
    world.ledger.wait(2n * DAY);
    world.expectInvariants();
  });

  test("B-3 an offered lot cannot be split, merged, withdrawn or offered again", () => {
    const world = new CertificationWorld();
    const [lot, other] = [world.register(50), world.register(50)];
    expect(world.code("Sue", offerOp(world, lot))).toBe("ok");
    const ops = [
      splitOp(lot, 1),
      mergeOp(lot, other),
      { kind: "lot.withdraw", lot },
      offerOp(world, lot),
    ] as const;
    for (const op of ops) expect(world.code("Sue", op)).toBe("WRONG_STATUS");
  });

  test.each([undefined, 0])(
    "B-3 an offer can be accepted through its deadline (timers per block: %s)",
    (blockTimersMax) => {
      const world = new CertificationWorld(blockTimersMax === undefined ? {} : { blockTimersMax });
      const [early, late] = [world.register(1), world.register(2)];
      const until = world.after(DAY);
      expect(world.code("Sue", offerOp(world, early, 5, until), offerOp(world, late, 5, until))).toBe("ok");
      // Of two acceptances at the deadline, the first wins.
      const { receipts } = world.ledger.block([
        { by: "Mia", ops: [acceptOp(early, 1, 5)], time: until },
        { by: "Mia", ops: [acceptOp(early, 1, 5)], time: until, at: nanos(until + 9n) },
      ]);
      expect(receipts.filter((it) => it.kind === "transaction").map(codeOf)).toEqual(["ok", "WRONG_STATUS"]);
      expect(world.codeAt(nanos(until + 1n), "Mia", acceptOp(late, 2, 5))).toBe("NOT_YOURS");
      expect(free(world.ledger, "Mia")).toBe(9_995);
      // The owner can use the lot again even if the timer has not run.
      expect(world.code("Sue", splitOp(late, 1))).toBe("ok");
      world.expectInvariants();
    },
  );

  test("B-3 a new offer replaces an expired one and cancels its deferred timer", () => {
    const world = new CertificationWorld({ blockTimersMax: 0 });
    const lot = world.register(9);
    const until = world.after(DAY);
    expect(world.code("Sue", offerOp(world, lot, 5, until))).toBe("ok");
    const later = offerOp(world, lot, 7, nanos(until + DAY));
    const receipt = world.ledger.sendAny({ by: "Sue", ops: [later], time: nanos(until + 1n) });
    expect(eventsOf(receipt)).toEqual(["lot.offerLapsed", "lot.offered"]);
    expect(world.code("Mia", acceptOp(lot, 9, 7))).toBe("ok");
    expect(
      [...readAll(world.ledger.store, world.ledger.registry.timerSpace)].map(([, it]) => it.timer.kind),
    ).not.toContain("lot.offerExpires");
  });

  test("L-8, B-3 a delegate can accept only the lots in its scope, within its spending limit", () => {
    const world = new CertificationWorld();
    const [lot, overLimit, other] = [world.register(1), world.register(2), world.register(3)];
    expect(
      world.code("Sue", offerOp(world, lot, 400), offerOp(world, overLimit, 400), offerOp(world, other)),
    ).toBe("ok");
    world.delegate("Mia", "Cy", [304], [lot, overLimit], 500);
    const sentFor = (op: ReturnType<typeof acceptOp>) =>
      codeOf(world.ledger.sendAny({ by: "Cy", for: world.ledger.id("Mia"), ops: [op] }));
    expect(sentFor(acceptOp(other, 3))).toBe("OUT_OF_SCOPE");
    expect(sentFor(acceptOp(lot, 1, 400))).toBe("ok");
    expect(sentFor(acceptOp(overLimit, 2, 400))).toBe("SPENDING_LIMIT");
    expect(lotOf(world, lot).owner).toEqual(world.ledger.id("Mia"));
    expect(free(world.ledger, "Mia")).toBe(9_600);
  });

  test("B-3 a recipient at openObjectsMax cannot accept", () => {
    const world = new CertificationWorld();
    const lot = world.register(9);
    expect(world.code("Sue", offerOp(world, lot))).toBe("ok");
    plantParticipant(world.ledger, "Mia", () => ({ openObjects: 10_000 }));
    expect(world.code("Mia", acceptOp(lot, 9))).toBe("TOO_MANY_OPEN");
  });
});

describe("blocking", () => {
  const block = (lot: Id<"lot">) => ({ kind: "lot.block", lot, reason: REASON }) as const;
  const unblock = (lot: Id<"lot">) => ({ kind: "lot.unblock", lot }) as const;

  test("B-2 only the programme's certifier can block a lot, regardless of its owner", () => {
    const world = new CertificationWorld();
    const programme = world.programme();
    const [lot, plain] = [world.register(10, { programme }), world.register(10)];
    transferLot(world, lot, "Mia");
    expect(world.code("Cert2", block(lot))).toBe("NOT_YOURS");
    expect(world.code("Std", block(lot))).toBe("NOT_YOURS");
    expect(world.code("Cert", block(plain))).toBe("NOT_YOURS");
    expect(world.code("Cert", unblock(lot))).toBe("WRONG_STATUS");
    expect(world.code("Cert", block(lot))).toBe("ok");
    expect(world.code("Cert", block(lot))).toBe("WRONG_STATUS");
    expect(world.code("Mia", unblock(lot))).toBe("NOT_YOURS");
    expect(world.code("Cert", unblock(lot))).toBe("ok");
    expect(world.code("Cert", block(lot))).toBe("ok");
    // The body can unblock if the certifier has lost its role.
    plantParticipant(world.ledger, "Cert", () => ({ roles: [] }));
    expect(world.code("Cert", block(world.register(1, { programme })))).toBe("ROLE_MISSING");
    expect(world.code("Std", unblock(lot))).toBe("ok");
    world.expectInvariants();
  });

  test("B-2 a blocked lot cannot be split, merged, offered or withdrawn, but can be written off", () => {
    const world = new CertificationWorld();
    const programme = world.programme();
    const [lot, other] = [world.register(10, { programme }), world.register(10, { programme })];
    expect(world.code("Cert", block(lot))).toBe("ok");
    const terms = { to: world.ledger.id("Mia"), price: undefined, until: world.after(DAY) };
    const ops = [
      splitOp(lot, 1),
      mergeOp(lot, other),
      mergeOp(other, lot),
      { kind: "lot.withdraw", lot },
    ] as const;
    for (const op of ops) expect(world.code("Sue", op)).toBe("WRONG_STATUS");
    expect(world.code("Sue", { kind: "lot.offer", lot, ...terms })).toBe("WRONG_STATUS");
    expect(world.code("Sue", { kind: "lot.lose", lot, quantity: quantity(10) })).toBe("ok");
    world.expectInvariants();
  });

  test("B-2 a lot stays blocked when it is written off, and an exhausted lot can be blocked and unblocked", () => {
    const world = new CertificationWorld();
    const lot = world.register(10, { programme: world.programme() });
    expect(world.code("Cert", block(lot))).toBe("ok");
    expect(world.code("Sue", { kind: "lot.lose", lot, quantity: quantity(10) })).toBe("ok");
    expect(lotOf(world, lot)).toMatchObject({ status: "EXHAUSTED", isBlocked: true });
    expect(world.code("Cert", unblock(lot))).toBe("ok");
    expect(lotOf(world, lot)).toMatchObject({ status: "EXHAUSTED", isBlocked: false });
    expect(world.code("Cert", block(lot))).toBe("ok");
    expect(lotOf(world, lot)).toMatchObject({ status: "EXHAUSTED", isBlocked: true });
    world.expectInvariants();
  });

  test("B-2 blocking cancels an offer, and unblocking does not restore it", () => {
    const world = new CertificationWorld();
    const lot = world.register(10, { programme: world.programme() });
    const terms = { to: world.ledger.id("Mia"), price: undefined, until: world.after(DAY) };
    expect(world.code("Sue", { kind: "lot.offer", lot, ...terms })).toBe("ok");
    const receipt = world.ledger.send("Cert", block(lot));
    expect(eventsOf(receipt)).toEqual(["lot.rescinded", "lot.blocked", "recall.opened", "recall.marked"]);
    const accept = { kind: "lot.accept", lot, quantity: quantity(10), price: undefined } as const;
    expect(world.code("Mia", accept)).toBe("NOT_YOURS");
    // The lot stays blocked past the offer's deadline.
    world.ledger.wait(2n * DAY);
    expect(lotOf(world, lot).status).toBe("BLOCKED");
    expect(world.code("Cert", unblock(lot))).toBe("ok");
    expect(world.code("Mia", accept)).toBe("NOT_YOURS");
    world.ledger.wait(2n * DAY);
    expect(lotOf(world, lot).status).toBe("OPEN");
    world.expectInvariants();
  });

  test("B-2 the certifier can block a lot that was split, merged and sold", () => {
    const world = new CertificationWorld();
    const lot = world.register(100, { programme: world.programme() });
    const whole = mergeLots(world, splitLot(world, lot, 20, 30));
    transferLot(world, whole, "Mia");
    expect(world.code("Cert", block(whole), block(lot))).toBe("ok");
    world.expectInvariants();
  });
});
