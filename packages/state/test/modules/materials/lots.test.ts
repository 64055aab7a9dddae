import { addNanos, DAY, Duration, HOUR, type Id, must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { lotProducers } from "../../../src/records/materials.ts";
import { marksOf } from "../../../src/shared/warnings/marks.ts";
import { codeOf } from "../../support/ledger.ts";
import { shipLot } from "../../support/shipments.ts";
import { CertificationWorld, idIn, nanos, plantRole, quantity } from "../certification/world.ts";
import { lotOf, mergeLots, mergeOp, SECOND, splitLot, splitOp } from "./helpers.ts";

describe("registering", () => {
  test("B-1 a supplier can register a lot with a positive quantity", () => {
    const world = new CertificationWorld();
    expect(world.code("Mia", world.registerOp(5))).toBe("ROLE_MISSING");
    expect(world.code("Sue", world.registerOp(0))).toBe("QUANTITY_ZERO");
    const lot = world.register(Number.MAX_SAFE_INTEGER);
    expect(lotOf(world, lot)).toMatchObject({ status: "OPEN", left: Number.MAX_SAFE_INTEGER, reserved: 0 });
    world.expectInvariants();
  });

  test("B-1 producedAt cannot be in the future and must precede bestBefore", () => {
    const world = new CertificationWorld();
    const op = world.registerOp(5);
    expect(world.code("Sue", { ...op, producedAt: world.after(2n * SECOND) })).toBe("DEADLINE_OUT_OF_BOUNDS");
    expect(world.code("Sue", { ...op, bestBefore: op.producedAt })).toBe("DEADLINE_OUT_OF_BOUNDS");
    expect(world.codeAt(world.after(SECOND), "Sue", { ...op, producedAt: world.after(SECOND) })).toBe("ok");
  });

  test("Q-3 of two lots competing for the remaining capacity only one is registered, even at the same timestamp", () => {
    const world = new CertificationWorld();
    const programme = world.programme({ capacity: 100 });
    const time = world.after(SECOND);
    const { receipts } = world.ledger.block([
      { by: "Sue", ops: [world.registerOp(60, { programme })], time },
      { by: "Sue", ops: [world.registerOp(60, { programme })], time, at: nanos(time + 1n) },
    ]);
    expect(receipts.map(codeOf)).toEqual(["ok", "CAPACITY_EXCEEDED"]);
    expect(world.code("Sue", world.registerOp(40, { programme }), world.registerOp(1, { programme }))).toBe(
      "CAPACITY_EXCEEDED",
    );
    // L-5: the first lot of the refused transaction was rolled back too.
    expect(world.programmeRecord(programme).used).toBe(60);
    expect(world.code("Sue", world.registerOp(40, { programme }))).toBe("ok");
    world.expectInvariants();
  });

  test("Q-3 the programme must be the producer's own, active, in its period and match the class and unit", () => {
    const world = new CertificationWorld();
    const from = world.after(DAY);
    const applied = world.apply();
    const programme = world.programme({ from });
    plantRole(world.ledger, "Moe", "supplier");
    expect(world.code("Moe", world.registerOp(1, { programme }))).toBe("NOT_YOURS");
    expect(world.code("Sue", world.registerOp(1, { programme, class: "PA11" }))).toBe("PROGRAMME_MISMATCH");
    expect(world.code("Sue", { ...world.registerOp(1, { programme }), unit: "g" })).toBe(
      "PROGRAMME_MISMATCH",
    );
    expect(world.code("Sue", world.registerOp(1, { programme: applied }))).toBe("WRONG_STATUS");
    expect(world.codeAt(nanos(from - 1n), "Sue", world.registerOp(1, { programme }))).toBe("NOT_IN_PERIOD");
    expect(world.codeAt(from, "Sue", world.registerOp(1, { programme }))).toBe("ok");
  });
});

describe("splitting and merging", () => {
  test("B-2 parts inherit the programme and certificates, and the parent keeps the remainder", () => {
    const world = new CertificationWorld();
    const programme = world.programme();
    const lot = world.register(100, { programme, bestBefore: world.after(DAY) });
    const passed = world.issue(lot);
    const [part] = splitLot(world, lot, 30, 20);
    const record = lotOf(world, must(part, "a part"));
    expect(record).toMatchObject({ registered: 30, left: 30, programme, parents: [lot] });
    expect(record.certificates).toEqual([passed]);
    expect(lotOf(world, lot)).toMatchObject({ left: 50, moved: 50, status: "OPEN" });
    splitLot(world, lot, 50);
    expect(lotOf(world, lot)).toMatchObject({ left: 0, moved: 100, status: "EXHAUSTED" });
    expect(world.code("Sue", splitOp(lot, 1))).toBe("WRONG_STATUS");
    expect(world.programmeRecord(programme).used).toBe(100);
    world.expectInvariants();
  });

  test("B-2 parts must be positive and sum to no more than is left, without overflow", () => {
    const world = new CertificationWorld();
    const lot = world.register(100);
    const max = Number.MAX_SAFE_INTEGER;
    expect(world.code("Mia", splitOp(lot, 5))).toBe("NOT_YOURS");
    expect(world.code("Sue", splitOp(lot, 5, 0))).toBe("QUANTITY_ZERO");
    expect(world.code("Sue", splitOp(lot, 50, 51))).toBe("QUANTITY_EXCEEDED");
    expect(world.code("Sue", splitOp(lot, max, max))).toBe("OVERFLOW");
    expect(world.code("Sue", splitOp(lot, ...Array.from({ length: 16 }, () => 6)))).toBe("ok");
    expect(lotOf(world, lot).left).toBe(4);
    world.expectInvariants();
  });

  test("B-2 a merged lot drops certificates that some sources lack and keeps every failure", () => {
    const world = new CertificationWorld();
    const [a, b] = [world.register(40, { bestBefore: world.after(DAY) }), world.register(60)];
    const parts = splitLot(world, a, 10, 10);
    const [first, second] = [must(parts[0], "a part"), must(parts[1], "a part")];
    const onlyFirst = world.issue(first);
    world.issue(second, "FAIL");
    const whole = mergeLots(world, [first, second, b]);
    const record = lotOf(world, whole);
    expect(record.certificates).toEqual([]);
    expect(marksOf(world.view, { kind: "lot", id: whole })).toHaveLength(1);
    expect(record).toMatchObject({ registered: 80, left: 80, bestBefore: lotOf(world, a).bestBefore });
    expect(record.producedAt).toBe(lotOf(world, a).producedAt);
    expect(lotOf(world, first)).toMatchObject({ status: "EXHAUSTED", certificates: [onlyFirst], moved: 10 });
    world.expectInvariants();
  });

  test("B-2 a merged lot keeps certificates that all sources have", () => {
    const world = new CertificationWorld();
    const lot = world.register(40);
    const both = world.issue(lot);
    const parts = splitLot(world, lot, 10, 20);
    world.issue(must(parts[0], "a part"));
    expect(lotOf(world, mergeLots(world, parts)).certificates).toEqual([both]);
  });

  test("B-2 only distinct, open lots with the same owner, class, unit and programme can be merged", () => {
    const world = new CertificationWorld();
    const programme = world.programme();
    const [lot, other] = [world.register(5), world.register(5, { class: "PA11" })];
    const certified = world.register(5, { programme });
    const elsewhere = world.register(5, { programme: world.programme() });
    expect(world.code("Sue", mergeOp(lot, lot))).toBe("DUPLICATE");
    expect(world.code("Sue", mergeOp(lot, other))).toBe("LOTS_MISMATCH");
    expect(world.code("Sue", mergeOp(lot, certified))).toBe("LOTS_MISMATCH");
    expect(world.code("Sue", mergeOp(certified, elsewhere))).toBe("LOTS_MISMATCH");
    const grams = { ...world.registerOp(5), unit: "g" } as const;
    const inGrams = idIn(world.ledger.send("Sue", grams), "lot.registered", "lot", "lot");
    expect(world.code("Sue", mergeOp(lot, inGrams))).toBe("LOTS_MISMATCH");
    const sold = shipLot(world.ledger, world.register(5), "Sue", "Mia");
    expect(world.code("Sue", mergeOp(lot, sold))).toBe("NOT_YOURS");
    expect(world.code("Sue", mergeOp(lot, world.register(5)))).toBe("ok");
    expect(world.code("Sue", mergeOp(lot, world.register(5)))).toBe("WRONG_STATUS");
    world.expectInvariants();
  });

  test("B-2 a merge that would overflow is refused and changes nothing", () => {
    const world = new CertificationWorld();
    const [a, b] = [world.register(Number.MAX_SAFE_INTEGER), world.register(1)];
    expect(world.code("Sue", mergeOp(a, b))).toBe("OVERFLOW");
    expect(lotOf(world, a).status).toBe("OPEN");
    world.expectInvariants();
  });

  test("L-9 a split into more lots uses more quota", () => {
    const world = new CertificationWorld();
    const lot = world.register(1_000);
    const costOf = (length: number) => {
      const quantities = Array.from({ length }, () => quantity(1));
      expect(world.code("Sue", { kind: "lot.split", lot, quantities })).toBe("ok");
      return world.ledger.lastCost;
    };
    expect(costOf(16)).toBeGreaterThan(2 * costOf(1));
  });

  test("B-2 the merging owner becomes a producer, and a lot can have at most 16 producers", () => {
    const world = new CertificationWorld();
    const names = [
      "Ada",
      "Ben",
      "Otto",
      "Max",
      "Moe",
      "Ivo",
      "Cy",
      "Arb",
      "Backup",
      "Std",
      "Iss",
      "Att",
      "SealIss",
      "Reg",
      "Reg2",
      "Aud",
    ];
    const sources = names.map((name) => {
      plantRole(world.ledger, name, "supplier");
      const lot = world.register(1, {}, name);
      return shipLot(world.ledger, lot, name, "Mia");
    });
    expect(world.code("Mia", mergeOp(...sources))).toBe("LIST_FULL");
    const whole = mergeLots(world, sources.slice(0, 15), "Mia");
    expect(world.ledger.view.get(lotProducers, whole)).toHaveLength(16);
    // Otto is one of the producers, so it cannot certify the merged lot even after a sale.
    const sold = shipLot(world.ledger, whole, "Mia", "Cy");
    expect(world.code("Otto", world.certificateOp(sold))).toBe("NOT_INDEPENDENT");
    world.expectInvariants();
  });
});

describe("losing and withdrawing", () => {
  const withdraw = (lot: Id<"lot">) => ({ kind: "lot.withdraw", lot }) as const;
  const lose = (lot: Id<"lot">, count: number) =>
    ({ kind: "lot.lose", lot, quantity: quantity(count) }) as const;

  test("B-1 a loss reduces the lot and does not restore capacity", () => {
    const world = new CertificationWorld();
    const programme = world.programme();
    const lot = world.register(100, { programme });
    expect(world.code("Mia", lose(lot, 1))).toBe("NOT_YOURS");
    expect(world.code("Sue", lose(lot, 0))).toBe("QUANTITY_ZERO");
    expect(world.code("Sue", lose(lot, 101))).toBe("QUANTITY_EXCEEDED");
    expect(world.code("Sue", lose(lot, 60))).toBe("ok");
    expect(world.code("Sue", withdraw(lot))).toBe("LOT_ALREADY_USED");
    expect(world.code("Sue", lose(lot, 40))).toBe("ok");
    expect(lotOf(world, lot)).toMatchObject({ status: "EXHAUSTED", lost: 100 });
    expect(world.code("Sue", lose(lot, 1))).toBe("WRONG_STATUS");
    expect(world.programmeRecord(programme).used).toBe(100);
    world.expectInvariants();
  });

  test("B-2 a lot can be withdrawn within a day, which restores its capacity", () => {
    const world = new CertificationWorld();
    const programme = world.programme({ capacity: 100 });
    const [early, late] = [world.register(60, { programme }), world.register(40, { programme })];
    const { registeredAt } = lotOf(world, early);
    expect(world.code("Mia", withdraw(early))).toBe("NOT_YOURS");
    expect(world.codeAt(addNanos(registeredAt, Duration.of(24n * HOUR)), "Sue", withdraw(early))).toBe("ok");
    const tooLate = nanos(lotOf(world, late).registeredAt + 24n * HOUR + 1n);
    expect(world.codeAt(tooLate, "Sue", withdraw(late))).toBe("DEADLINE_PASSED");
    expect(world.code("Sue", withdraw(early))).toBe("WRONG_STATUS");
    expect(world.programmeRecord(programme).used).toBe(40);
    expect(world.code("Sue", world.registerOp(60, { programme }))).toBe("ok");
    world.expectInvariants();
  });

  test("B-2 a lot that was ever transferred, split or merged cannot be withdrawn", () => {
    const world = new CertificationWorld();
    const programme = world.programme();
    const [sold, splitSource, a, b] = [10, 10, 10, 10].map((count) => world.register(count, { programme }));
    const lot = shipLot(world.ledger, must(sold, "a lot"), "Sue", "Mia");
    expect(world.code("Sue", withdraw(lot))).toBe("NOT_YOURS");
    expect(world.code("Mia", withdraw(lot))).toBe("LOT_ALREADY_USED");
    const returned = shipLot(world.ledger, lot, "Mia", "Sue");
    expect(world.code("Sue", withdraw(returned))).toBe("LOT_ALREADY_USED");
    const [part] = splitLot(world, must(splitSource, "a lot"), 4);
    expect(world.code("Sue", withdraw(must(splitSource, "a lot")))).toBe("LOT_ALREADY_USED");
    expect(world.code("Sue", withdraw(must(part, "a part")))).toBe("LOT_ALREADY_USED");
    const whole = mergeLots(world, [must(a, "a lot"), must(b, "a lot")]);
    expect(world.code("Sue", withdraw(whole))).toBe("LOT_ALREADY_USED");
    expect(world.code("Sue", withdraw(must(a, "a lot")))).toBe("WRONG_STATUS");
    expect(world.programmeRecord(programme).used).toBe(40);
    world.expectInvariants();
  });

  test("B-2 a lot with a failed certificate cannot be withdrawn", () => {
    const world = new CertificationWorld();
    const lot = world.register(10, { programme: world.programme() });
    world.issue(lot, "FAIL");
    expect(world.code("Sue", withdraw(lot))).toBe("LOT_ALREADY_USED");
  });

  test("B-2 withdrawal restores capacity even if the programme was reduced or has ended", () => {
    const world = new CertificationWorld();
    const to = world.after(HOUR);
    const programme = world.programme({ to });
    const lot = world.register(100, { programme });
    expect(
      world.code("Cert", { kind: "programme.amend", programme, capacity: quantity(100), audit: undefined }),
    ).toBe("ok");
    world.ledger.wait(HOUR);
    expect(world.programmeRecord(programme).status).toBe("ENDED");
    expect(world.code("Sue", withdraw(lot))).toBe("ok");
    expect(world.programmeRecord(programme).used).toBe(0);
    world.expectInvariants();
  });
});
