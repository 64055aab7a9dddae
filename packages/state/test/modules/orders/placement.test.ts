import { DAY, Duration, type Id, Nanos } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { designVersions } from "../../../src/records/designs.ts";
import { amount } from "../../support/money.ts";
import { plantParticipant, plantSameLegalEntity } from "../certification/world.ts";
import { OrderFixture } from "./order-fixture.ts";

describe("placing an order", () => {
  test("A-2 placement holds the escrow and the arbiter's fee, and pins the prices", () => {
    const fixture = new OrderFixture();
    const order = fixture.place();
    expect(fixture.held("Cy", "Mia")).toEqual([16_797, 0]);
    fixture.plantKit({ fee: amount(900), feeSeq: 2 });
    expect(fixture.order(order)).toMatchObject({
      status: "PLACED",
      terms: { fee: 80, feeSeq: 1, priceSeq: 1 },
    });
    fixture.expectInvariants();
  });

  test("A-2 the unit price must cover royalties and fees to the cent", () => {
    const fixture = new OrderFixture();
    // 349 of royalties, 80 for the kit, and 1.5 % rounded up to 7.
    expect(fixture.code("Cy", fixture.placeOp({ unitPrice: amount(435) }))).toBe("PRICE_TOO_LOW");
    expect(fixture.code("Cy", fixture.placeOp({ unitPrice: amount(436) }))).toBe("ok");
  });

  test("A-2 the terms must name every party and bond they depend on", () => {
    const fixture = new OrderFixture({ buyerCash: 200_000 });
    const none = { inspector: undefined, requiresInspection: false, inspectionFee: amount(0) } as const;
    const codeOf = (change: Parameters<OrderFixture["placeOp"]>[0]) =>
      fixture.code("Cy", fixture.placeOp(change));
    expect(codeOf({ inspector: undefined })).toBe("TERMS_INCOMPLETE");
    expect(codeOf({ ...none, activation: "inspector" })).toBe("TERMS_INCOMPLETE");
    expect(codeOf({ ...none, inspectionFee: amount(1), activation: "maker" })).toBe("TERMS_INCOMPLETE");
    expect(codeOf({ ...none, activation: "maker" })).toBe("ok");
    expect(codeOf({ bond: amount(599) })).toBe("BOND_TOO_LOW");
    expect(codeOf({ bond: amount(600) })).toBe("ok");
  });

  test("A-2 deadlines must be within their bounds, to the nanosecond", () => {
    const fixture = new OrderFixture({ buyerCash: 200_000 });
    const codeOf = (change: Parameters<OrderFixture["placeOp"]>[0]) =>
      fixture.code("Cy", fixture.placeOp(change));
    const days = (count: bigint, more = 0n) => Duration.of(count * DAY + more);
    expect(codeOf({ window: days(2n, -1n) })).toBe("DEADLINE_OUT_OF_BOUNDS");
    expect(codeOf({ window: days(30n, 1n) })).toBe("DEADLINE_OUT_OF_BOUNDS");
    expect(codeOf({ window: days(30n) })).toBe("ok");
    const dueAt = fixture.after(10n * DAY);
    expect(codeOf({ acceptBy: Nanos.of(dueAt + 1n), dueAt })).toBe("DEADLINE_OUT_OF_BOUNDS");
    expect(codeOf({ acceptBy: dueAt, dueAt })).toBe("ok");
    // Each transaction runs one second after the previous one.
    const second = 1_000_000_000n;
    expect(codeOf({ acceptBy: fixture.after(second) })).toBe("DEADLINE_PASSED");
    expect(codeOf({ acceptBy: fixture.after(second + 1n) })).toBe("ok");
    const last = 730n * DAY + second;
    const lateMax = Duration.of(0n);
    expect(codeOf({ dueAt: fixture.after(last + 1n), lateMax })).toBe("DEADLINE_OUT_OF_BOUNDS");
    expect(codeOf({ dueAt: fixture.after(last), lateMax })).toBe("ok");
  });

  test("A-2 all parties must be pairwise independent", () => {
    const fixture = new OrderFixture();
    const id = (name: string): Id<"acct"> => fixture.ledger.id(name);
    const codeOf = (change: Parameters<OrderFixture["placeOp"]>[0]) =>
      fixture.code("Cy", fixture.placeOp(change));
    expect(codeOf({ inspector: id("Mia") })).toBe("NOT_INDEPENDENT");
    expect(codeOf({ inspector: id("Arb") })).toBe("NOT_INDEPENDENT");
    expect(fixture.code("Mia", fixture.placeOp())).toBe("NOT_INDEPENDENT");
    plantSameLegalEntity(fixture.ledger, "Ivo", "Cy");
    expect(codeOf({})).toBe("NOT_INDEPENDENT");
    expect(codeOf({ inspector: id("Aud") })).toBe("ok");
  });

  test("A-2 each party must have the required role", () => {
    const fixture = new OrderFixture();
    const id = (name: string): Id<"acct"> => fixture.ledger.id(name);
    const codeOf = (change: Parameters<OrderFixture["placeOp"]>[0]) =>
      fixture.code("Cy", fixture.placeOp(change));
    expect(codeOf({ maker: id("Sue") })).toBe("ROLE_MISSING");
    expect(codeOf({ arbiter: id("Aud") })).toBe("ROLE_MISSING");
    expect(codeOf({ carrier: id("Sue") })).toBe("ROLE_MISSING");
    expect(codeOf({ carrier: id("Moe") })).toBe("ok");
    plantParticipant(fixture.ledger, "Ivo", () => ({ status: "SUSPENDED" }));
    expect(codeOf({})).toBe("NOT_VERIFIED");
  });

  test("A-2 the version and kit must be available and in the order's currency", () => {
    const fixture = new OrderFixture({ buyerCash: 200_000 });
    const codeOf = (change: Parameters<OrderFixture["placeOp"]>[0]) =>
      fixture.code("Cy", fixture.placeOp(change));
    expect(codeOf({ unitPrice: amount(100_000) })).toBe("INSUFFICIENT_FUNDS");
    fixture.plantKit({ version: fixture.order(fixture.place()).terms.table[0]?.version ?? fixture.version });
    expect(codeOf({})).toBe("KIT_MISMATCH");
    fixture.plantKit({ status: "RETIRED" });
    expect(codeOf({})).toBe("WRONG_STATUS");
    expect(codeOf({ kit: undefined })).toBe("ok");
    const version = fixture.ledger.view.get(designVersions, fixture.version);
    if (version === undefined) throw new Error("the version was not found");
    fixture.ledger.plant(designVersions, fixture.version, { ...version, currency: "USD" });
    expect(codeOf({ kit: undefined })).toBe("CURRENCY_MISMATCH");
    fixture.ledger.plant(designVersions, fixture.version, { ...version, status: "RETIRED" });
    expect(codeOf({ kit: undefined })).toBe("WRONG_STATUS");
  });
});

describe("before acceptance", () => {
  test("A-3 the maker can accept at exactly acceptBy, and its bond is then held", () => {
    const fixture = new OrderFixture();
    const accept = (order: Id<"ordr">) => ({ kind: "order.accept", order, licence: undefined }) as const;
    const [one, two] = [fixture.place(), fixture.place({ quantity: 1 })];
    const { acceptBy } = fixture.terms(one);
    expect(fixture.code("Max", accept(one))).toBe("NOT_YOURS");
    expect(fixture.codeAt(acceptBy, "Mia", accept(one))).toBe("ok");
    expect(fixture.order(one)).toMatchObject({
      status: "ACCEPTED",
      until: fixture.terms(one).dueAt + 10n * DAY,
    });
    const late = fixture.terms(two).acceptBy;
    expect(fixture.codeAt(late + 1n, "Mia", accept(two))).toBe("WRONG_STATUS");
    expect(fixture.order(two).status).toBe("CANCELLED");
    expect(fixture.held("Mia")).toEqual([1_000]);
    fixture.expectInvariants();
  });

  test("A-3 the deadline applies even if the timer has not run", () => {
    const fixture = new OrderFixture({ blockTimersMax: 0 });
    const order = fixture.place();
    const late = fixture.terms(order).acceptBy + 1n;
    expect(fixture.codeAt(late, "Mia", { kind: "order.accept", order, licence: undefined })).toBe(
      "DEADLINE_PASSED",
    );
    expect(fixture.code("Cy", { kind: "order.withdraw", order })).toBe("DEADLINE_PASSED");
  });

  test("A-3 either side can cancel, and the buyer is fully refunded", () => {
    const fixture = new OrderFixture();
    const [one, two] = [fixture.place(), fixture.place({ quantity: 1 })];
    expect(fixture.code("Mia", { kind: "order.withdraw", order: one })).toBe("NOT_YOURS");
    expect(fixture.code("Cy", { kind: "order.decline", order: one })).toBe("NOT_YOURS");
    fixture.mustSend("Cy", { kind: "order.withdraw", order: one });
    fixture.mustSend("Mia", { kind: "order.decline", order: two });
    expect(fixture.code("Mia", { kind: "order.decline", order: two })).toBe("WRONG_STATUS");
    expect(fixture.free("Cy")).toEqual([30_000]);
    expect(fixture.held("Cy")).toEqual([0]);
    fixture.expectInvariants();
  });

  test("A-3 parties cannot close their accounts while the order is open", () => {
    const fixture = new OrderFixture();
    const order = fixture.place({ carrier: fixture.ledger.id("Moe") });
    for (const name of ["Mia", "Arb", "Ivo", "Moe"])
      expect(fixture.code(name, { kind: "participant.close" }), name).toBe("STILL_OPEN");
    fixture.mustSend("Cy", { kind: "order.withdraw", order });
    expect(fixture.code("Ivo", { kind: "participant.close" })).toBe("ok");
    expect(fixture.code("Moe", { kind: "participant.close" })).toBe("ok");
  });
});
