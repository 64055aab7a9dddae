import { DAY, type Id, Nanos } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { designVersions } from "../../../src/modules/designs/records.ts";
import { amount } from "../../support/money.ts";
import { plantParticipant, plantSameLegalPerson } from "../certification/certified.ts";
import { Trade } from "./trade.ts";

describe("placing an order", () => {
  test("A-2 holds E and the arbiter's part, and pins what a unit owes", () => {
    const trade = new Trade();
    const order = trade.place();
    expect(trade.held("Cy", "Mia")).toEqual([16_797, 0]);
    trade.plantKit({ fee: amount(900), feeSeq: 2 });
    expect(trade.order(order)).toMatchObject({
      status: "PLACED",
      terms: { fee: 80, feeSeq: 1, priceSeq: 1 },
    });
    trade.expectSound();
  });

  test("A-2 the price of a unit covers what it owes, to the last cent", () => {
    const trade = new Trade();
    // 349 of royalties, 80 for the kit, and 1.5 % rounded up to 7.
    expect(trade.code("Cy", trade.placeOf({ unitPrice: amount(435) }))).toBe("PRICE_TOO_LOW");
    expect(trade.code("Cy", trade.placeOf({ unitPrice: amount(436) }))).toBe("ok");
  });

  test("A-2 what the terms rely on stands in them", () => {
    const trade = new Trade({ cash: 200_000 });
    const none = { inspector: undefined, releaseInspection: false, inspectionFee: amount(0) } as const;
    const codeOf = (change: Parameters<Trade["placeOf"]>[0]) => trade.code("Cy", trade.placeOf(change));
    expect(codeOf({ inspector: undefined })).toBe("TERMS_INCOMPLETE");
    expect(codeOf({ ...none, activation: "inspector" })).toBe("TERMS_INCOMPLETE");
    expect(codeOf({ ...none, inspectionFee: amount(1), activation: "maker" })).toBe("TERMS_INCOMPLETE");
    expect(codeOf({ ...none, activation: "maker" })).toBe("ok");
    expect(codeOf({ releaseCertificates: true })).toBe("TERMS_INCOMPLETE");
    expect(codeOf({ bond: amount(599) })).toBe("BOND_TOO_LOW");
    expect(codeOf({ bond: amount(600) })).toBe("ok");
  });

  test("A-2 every time is within its bounds, to the nanosecond", () => {
    const trade = new Trade({ cash: 200_000 });
    const codeOf = (change: Parameters<Trade["placeOf"]>[0]) => trade.code("Cy", trade.placeOf(change));
    const days = (count: bigint, more = 0n) => Nanos.of(count * DAY + more);
    expect(codeOf({ window: days(2n, -1n) })).toBe("DEADLINE_OUT_OF_BOUNDS");
    expect(codeOf({ window: days(30n, 1n) })).toBe("DEADLINE_OUT_OF_BOUNDS");
    expect(codeOf({ window: days(30n) })).toBe("ok");
    const dueAt = trade.after(10n * DAY);
    expect(codeOf({ acceptBy: Nanos.of(dueAt + 1n), dueAt })).toBe("DEADLINE_OUT_OF_BOUNDS");
    expect(codeOf({ acceptBy: dueAt, dueAt })).toBe("ok");
    // A transaction runs a second after the last one.
    const second = 1_000_000_000n;
    expect(codeOf({ acceptBy: trade.after(second) })).toBe("DEADLINE_PASSED");
    expect(codeOf({ acceptBy: trade.after(second + 1n) })).toBe("ok");
    const last = 730n * DAY + second;
    const lateMax = Nanos.of(0n);
    expect(codeOf({ dueAt: trade.after(last + 1n), lateMax })).toBe("DEADLINE_OUT_OF_BOUNDS");
    expect(codeOf({ dueAt: trade.after(last), lateMax })).toBe("ok");
  });

  test("A-2 whoever judges or looks on is independent of both, and of one another", () => {
    const trade = new Trade();
    const id = (name: string): Id<"acct"> => trade.ledger.id(name);
    const codeOf = (change: Parameters<Trade["placeOf"]>[0]) => trade.code("Cy", trade.placeOf(change));
    expect(codeOf({ inspector: id("Mia") })).toBe("NOT_INDEPENDENT");
    expect(codeOf({ backupArbiter: id("Arb") })).toBe("NOT_INDEPENDENT");
    expect(trade.code("Mia", trade.placeOf())).toBe("NOT_INDEPENDENT");
    plantSameLegalPerson(trade.ledger, "Ivo", "Cy");
    expect(codeOf({})).toBe("NOT_INDEPENDENT");
    expect(codeOf({ inspector: id("Aud") })).toBe("ok");
  });

  test("A-2 each has the role that its part asks for", () => {
    const trade = new Trade();
    const id = (name: string): Id<"acct"> => trade.ledger.id(name);
    const codeOf = (change: Parameters<Trade["placeOf"]>[0]) => trade.code("Cy", trade.placeOf(change));
    expect(codeOf({ maker: id("Sue") })).toBe("ROLE_MISSING");
    expect(codeOf({ arbiter: id("Aud") })).toBe("ROLE_MISSING");
    expect(codeOf({ carrier: id("Sue") })).toBe("ROLE_MISSING");
    expect(codeOf({ carrier: id("Moe") })).toBe("ok");
    plantParticipant(trade.ledger, "Ivo", () => ({ status: "SUSPENDED" }));
    expect(codeOf({})).toBe("NOT_VERIFIED");
  });

  test("A-2 only of what can be made, for money of its kind", () => {
    const trade = new Trade({ cash: 200_000 });
    const codeOf = (change: Parameters<Trade["placeOf"]>[0]) => trade.code("Cy", trade.placeOf(change));
    expect(codeOf({ unitPrice: amount(100_000) })).toBe("INSUFFICIENT_FUNDS");
    trade.plantKit({ version: trade.order(trade.place()).terms.table[0]?.version ?? trade.version });
    expect(codeOf({})).toBe("KIT_DIFFERS");
    trade.plantKit({ status: "RETIRED" });
    expect(codeOf({})).toBe("WRONG_STATUS");
    expect(codeOf({ kit: undefined })).toBe("ok");
    const version = trade.ledger.view.get(designVersions, trade.version);
    if (version === undefined) throw new Error("no version");
    trade.ledger.plant(designVersions, trade.version, { ...version, currency: "USD" });
    expect(codeOf({ kit: undefined })).toBe("CURRENCY_DIFFERS");
    trade.ledger.plant(designVersions, trade.version, { ...version, status: "RETIRED" });
    expect(codeOf({ kit: undefined })).toBe("WRONG_STATUS");
  });
});

describe("before anybody is bound", () => {
  test("A-3 the maker accepts up to and with acceptBy, with its bond", () => {
    const trade = new Trade();
    const accept = (order: Id<"ordr">) => ({ kind: "order.accept", order, licence: undefined }) as const;
    const [one, two] = [trade.place(), trade.place({ qty: 1 })];
    const { acceptBy } = trade.terms(one);
    expect(trade.code("Max", accept(one))).toBe("NOT_YOURS");
    expect(trade.codeAt(acceptBy, "Mia", accept(one))).toBe("ok");
    expect(trade.order(one)).toMatchObject({ status: "ACCEPTED", until: trade.terms(one).dueAt + 10n * DAY });
    const late = trade.terms(two).acceptBy;
    expect(trade.codeAt(late + 1n, "Mia", accept(two))).toBe("WRONG_STATUS");
    expect(trade.order(two).status).toBe("CANCELLED");
    expect(trade.held("Mia")).toEqual([1_000]);
    trade.expectSound();
  });

  test("A-3 nothing depends on the timer having run", () => {
    const trade = new Trade({ blockTimersMax: 0 });
    const order = trade.place();
    const late = trade.terms(order).acceptBy + 1n;
    expect(trade.codeAt(late, "Mia", { kind: "order.accept", order, licence: undefined })).toBe(
      "DEADLINE_PASSED",
    );
    expect(trade.code("Cy", { kind: "order.withdraw", order })).toBe("DEADLINE_PASSED");
  });

  test("A-3 either side leaves it, and all goes back", () => {
    const trade = new Trade();
    const [one, two] = [trade.place(), trade.place({ qty: 1 })];
    expect(trade.code("Mia", { kind: "order.withdraw", order: one })).toBe("NOT_YOURS");
    expect(trade.code("Cy", { kind: "order.decline", order: one })).toBe("NOT_YOURS");
    trade.must("Cy", { kind: "order.withdraw", order: one });
    trade.must("Mia", { kind: "order.decline", order: two });
    expect(trade.code("Mia", { kind: "order.decline", order: two })).toBe("WRONG_STATUS");
    expect(trade.free("Cy")).toEqual([30_000]);
    expect(trade.held("Cy")).toEqual([0]);
    trade.expectSound();
  });

  test("A-3 while it is open, nobody whom it pays or relies on can leave", () => {
    const trade = new Trade();
    const order = trade.place({
      lines: [{ payee: trade.ledger.id("Sue"), amount: amount(5), when: "shipped" }],
    });
    for (const name of ["Mia", "Arb", "Backup", "Ivo", "Sue"])
      expect(trade.code(name, { kind: "participant.close" }), name).toBe("STILL_OPEN");
    trade.must("Cy", { kind: "order.withdraw", order });
    expect(trade.code("Ivo", { kind: "participant.close" })).toBe("ok");
    expect(trade.code("Sue", { kind: "participant.close" })).toBe("ok");
  });
});
