import { DAY, must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { attestations, sealSlots } from "../../../src/modules/seals/records.ts";
import { readAll } from "../../../src/store/reader.ts";
import { amount } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { plantSameLegalPerson } from "../certification/certified.ts";
import { TestChip } from "./chips.ts";
import { accuseOf, clearOf, reportOf, Workbench } from "./workbench.ts";

describe("a seal in doubt", () => {
  test("SE-6 on its way to the buyer it holds the money, and takes the unit from nobody", () => {
    const bench = new Workbench();
    const { order, unit, seal } = bench.sentOrder();
    expect(bench.code("Max", reportOf(seal))).toBe("NOT_YOURS");
    bench.must("Cy", reportOf(seal));
    expect(bench.seal(seal).status).toBe("SUSPECT");
    expect(bench.order(order).status).toBe("DISPUTED");
    expect(bench.unit(unit).owner).toEqual(bench.ledger.id("Mia"));
    expect(bench.held("Cy")).toEqual([6_599]);
    bench.expectSound();
  });

  test("SE-6 nobody looks at it in time: it is good again, and the owner has the bond", () => {
    const bench = new Workbench();
    const { seal } = bench.sentOrder();
    const before = bench.free("Mia")[0] ?? 0;
    bench.must("Cy", reportOf(seal));
    bench.ledger.wait(14n * DAY);
    expect(bench.seal(seal).status).toBe("ACTIVE");
    expect(bench.free("Mia")).toEqual([before + 1_000]);
    bench.expectSound();
  });

  test("SE-6 an arbiter says that it is good, or that it isn't", () => {
    const bench = new Workbench();
    const { seal, unit } = bench.sentOrder();
    const before = bench.free("Mia", "Cy");
    bench.must("Cy", reportOf(seal));
    expect(bench.code("Max", clearOf(seal, true))).toBe("ROLE_MISSING");
    bench.must("Arb", clearOf(seal, true));
    expect(bench.seal(seal).status).toBe("ACTIVE");
    expect(bench.free("Mia", "Cy")).toEqual([(before[0] ?? 0) + 1_000, (before[1] ?? 0) - 1_000]);
    const mias = bench.free("Mia");
    bench.must("Mia", reportOf(seal));
    bench.must("Arb", clearOf(seal, false));
    expect(bench.seal(seal).status).toBe("RETIRED");
    expect(bench.ledger.view.get(sealSlots, unit)).toBeUndefined();
    expect(bench.free("Mia")).toEqual(mias);
    bench.expectSound();
  });

  test("SE-6 who reports what is its own, to hold up a buyer, pays the fund", () => {
    const bench = new Workbench();
    const { seal } = bench.sentOrder();
    const before = bench.free("Mia")[0] ?? 0;
    bench.must("Mia", reportOf(seal));
    bench.ledger.wait(14n * DAY);
    expect(bench.free("Mia", "Fund")).toEqual([before - 1_000, 1_000]);
    bench.expectSound();
  });

  test("SE-6 an arbiter judges nothing of its own", () => {
    const bench = new Workbench();
    const { seal } = bench.sentOrder();
    bench.must("Cy", reportOf(seal));
    plantSameLegalPerson(bench.ledger, "Arb", "Cy");
    expect(bench.code("Arb", clearOf(seal, false))).toBe("NOT_INDEPENDENT");
  });

  test("SE-6 one number on two things proves two chips, whoever brings it; what was paid for the word comes back", () => {
    const bench = new Workbench();
    const { order, seal, chip } = bench.sentOrder();
    const before = bench.free("Cy");
    bench.must("Cy", reportOf(seal));
    const accusation = accuseOf(bench, seal, chip);
    const same = { ...accusation, second: accusation.first };
    expect(bench.code("Max", same)).toBe("EVIDENCE_INVALID");
    bench.must("Max", accusation);
    expect(bench.free("Cy")).toEqual(before);
    expect(bench.code("Max", accusation)).toBe("WRONG_STATUS");
    bench.ledger.wait(15n * DAY);
    expect(bench.seal(seal).status).toBe("SUSPECT");
    expect(bench.order(order).status).toBe("DISPUTED");
    bench.must("Arb", clearOf(seal, false));
    bench.expectSound();
  });
});

describe("an order whose seals are in doubt", () => {
  const lateBps = { lateBpsPerDay: 100, lateCapBps: 1_000 } as const;

  test("A-5 hears of the delivery all the same: who was in time isn't late, and who brought the units is paid", () => {
    const bench = new Workbench();
    const moe = bench.ledger.id("Moe");
    const lines = [{ payee: moe, amount: amount(30), when: "delivered" as const }];
    for (const isRefused of [false, true]) {
      const { order, unit, seal } = bench.sentOrder(new TestChip(`${isRefused}`), {
        carrier: moe,
        lines,
        ...lateBps,
      });
      bench.must("Moe", { kind: "workshop.take", order, unit });
      const before = bench.free("Moe")[0] ?? 0;
      bench.must("Cy", reportOf(seal));
      const to = bench.ledger.id("Cy");
      bench.must("Moe", { kind: "workshop.tender", order, to });
      const { tendered } = bench.order(order);
      expect(tendered).toEqual([{ unit, at: bench.ledger.now }]);
      bench.expectSound();
      // The buyer may take it, or leave it to the carrier to say that it is there.
      if (isRefused) bench.must("Moe", { kind: "order.deliver", order });
      else bench.must("Cy", { kind: "workshop.take", order, unit });
      expect(bench.order(order)).toMatchObject({ status: "DISPUTED", tendered });
      expect(bench.free("Moe")).toEqual([before + 30]);
      expect(bench.code("Moe", { kind: "order.deliver", order })).toBe("WRONG_STATUS");
      bench.expectSound();
    }
  });

  test("SE-6 the same two answers hold it up once, whatever an arbiter has made of them", () => {
    const bench = new Workbench();
    const { seal, chip } = bench.sealedOrder();
    const accusation = accuseOf(bench, seal, chip);
    bench.must("Max", accusation);
    bench.must("Arb", clearOf(seal, true));
    expect(bench.code("Max", accusation)).toBe("DUPLICATE");
    expect(bench.seal(seal).status).toBe("ACTIVE");
    expect(bench.code("Max", accuseOf(bench, seal, chip))).toBe("ok");
    bench.expectSound();
  });

  test("A-10 an issuer that calls its seals back takes no maker's bond", () => {
    const bench = new Workbench();
    const { order, seal } = bench.sealedOrder(undefined, lateBps);
    expect(bench.code("SealIss", { kind: "seal.retire", seal })).toBe("UNIT_ON_ITS_WAY");
    bench.must("SealIss", { kind: "seal.suspend", seal });
    expect(bench.code("Mia", { kind: "order.ship", order })).toBe("RELEASE_UNMET");
    bench.ledger.wait(must(bench.order(order).until, "an end") - bench.ledger.now + 1n);
    expect(bench.order(order).status).toBe("DISPUTED");
    // Whatever an arbiter makes of it, whoever was kept from shipping isn't late.
    const ruling = { voidUnits: [], buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 };
    bench.must("Arb", { kind: "order.rule", order, ruling, digest: digestOf("why") });
    bench.ledger.wait(4n * DAY);
    const events = bench.ledger.blocks.flatMap(({ receipts }) => receipts).flatMap((it) => it.events);
    expect(events.find((it) => it.kind === "order.settled")).toMatchObject({ penalty: 0 });
    bench.expectSound();
  });

  test("A-6 what the buyer proved of a unit that it gave back counts no more", () => {
    const bench = new Workbench();
    const { order, unit, chip, seal } = bench.sentOrder(undefined, { releaseInspection: true });
    const take = { kind: "workshop.take", order, unit } as const;
    bench.must("Cy", take);
    bench.must("Cy", reportOf(seal));
    bench.must("Arb", clearOf(seal, true));
    expect(bench.prove(chip, seal, { purpose: { kind: "receive", order } })).toBe("ok");
    expect(bench.seal(seal).receivedFor).toEqual(order);
    bench.must("Mia", take);
    expect(bench.seal(seal).receivedFor).toBeUndefined();
    bench.expectSound();
  });
});

describe("keeping a seal", () => {
  test("SE-7 owner and issuer may stop and replace it, until the unit is on its way", () => {
    const bench = new Workbench();
    const { order, unit, seal } = bench.sealedOrder();
    bench.must("SealIss", { kind: "seal.suspend", seal });
    expect(bench.code("Mia", { kind: "order.ship", order })).toBe("RELEASE_UNMET");
    expect(bench.code("Mia", { kind: "seal.resume", seal })).toBe("NOT_YOURS");
    bench.must("SealIss", { kind: "seal.resume", seal });
    const chip = new TestChip("new");
    const next = bench.provision(chip);
    expect(bench.code("Mia", bench.bindOf(chip, next, unit))).toBe("SLOT_TAKEN");
    bench.must("Mia", { kind: "seal.retire", seal }, bench.bindOf(chip, next, unit));
    expect(bench.prove(chip, next, { by: "Ivo", purpose: { kind: "activate" } })).toBe("ok");
    bench.must("Mia", { kind: "order.ship", order });
    for (const kind of ["seal.suspend", "seal.retire"] as const)
      expect(bench.code("Mia", { kind, seal: next })).toBe("UNIT_ON_ITS_WAY");
    bench.expectSound();
  });

  test("SE-7 with its unit a seal is retired, and a case about it gives the bond back", () => {
    for (const kind of ["unit.retire", "unit.scrap"] as const) {
      const bench = new Workbench();
      const { order, unit, chip, seal } = bench.sentOrder();
      bench.must("Cy", { kind: "workshop.take", order, unit });
      expect(bench.prove(chip, seal, { purpose: { kind: "receive", order } })).toBe("ok");
      const before = bench.free("Cy");
      bench.must("Cy", reportOf(seal));
      bench.must("Cy", { kind, unit, how: "recycled" });
      expect(bench.seal(seal).status).toBe("RETIRED");
      bench.ledger.wait(15n * DAY);
      expect(bench.free("Cy")).toEqual(before);
      bench.expectSound();
    }
  });

  test("SE-3 once a unit has left its maker, a new seal counts by a certifier's word only", () => {
    const bench = new Workbench();
    const { order, unit, chip, seal } = bench.sentOrder();
    bench.must("Cy", { kind: "workshop.take", order, unit });
    expect(bench.prove(chip, seal, { purpose: { kind: "receive", order } })).toBe("ok");
    const another = new TestChip("new");
    const next = bench.provision(another);
    bench.must("Cy", { kind: "seal.retire", seal }, bench.bindOf(another, next, unit));
    const purpose = { kind: "activate" } as const;
    expect(bench.prove(another, next, { by: "Max", purpose })).toBe("ROLE_MISSING");
    expect(bench.prove(another, next, { by: "Cert", purpose })).toBe("ok");
    bench.expectSound();
  });
});

test("SE-1 who may bind a chip without a key is said beforehand, and none of its verifiers is his", () => {
  const bench = new Workbench();
  const unit = must(bench.order(bench.ready({ qty: 1 })).units[0], "a unit");
  const provision = bench.attestedOf(["Aud"], 1);
  const seal = bench.sealIn(
    bench.must("SealIss", {
      ...provision,
      uid: digestOf("another").slice(0, 7),
      chip: {
        kind: "attested",
        verifiers: [bench.ledger.id("Aud")],
        threshold: 1,
        binder: bench.ledger.id("Cy"),
      },
    }),
  );
  const bind = { kind: "seal.bind", seal, unit, slot: "lid", answer: undefined } as const;
  expect(bench.code("Mia", bind)).toBe("NOT_YOURS");
  plantSameLegalPerson(bench.ledger, "Aud", "Mia");
  expect(bench.code("SealIss", provision)).toBe("NOT_INDEPENDENT");
});

test("SE-5 of a chip that shares its secret, enough verifiers must have seen the same", () => {
  const bench = new Workbench();
  const order = bench.ready({ qty: 1 });
  const unit = must(bench.order(order).units[0], "a unit");
  const seal = bench.sealIn(bench.must("SealIss", bench.attestedOf(["Aud", "Sue", "Otto"], 2)));
  bench.must("Mia", { kind: "seal.bind", seal, unit, slot: "lid", answer: undefined });
  const seen = bench.seenOf(seal, "Ivo", { kind: "activate" });
  expect(bench.code("Max", seen)).toBe("NOT_YOURS");
  expect(bench.code("Aud", seen)).toBe("ok");
  expect(bench.code("Aud", seen)).toBe("DUPLICATE");
  expect(bench.code("Sue", { ...seen, counter: 8 })).toBe("ok");
  expect(bench.seal(seal).status).toBe("BOUND");
  bench.expectSound();
  expect(bench.code("Otto", seen)).toBe("ok");
  expect(bench.seal(seal)).toMatchObject({ status: "ACTIVE", counter: 7 });
  // What only one has seen is forgotten.
  bench.ledger.wait(DAY);
  bench.expectSound();
  expect([...readAll(bench.ledger.store, attestations)]).toEqual([]);
  expect(bench.code("Aud", seen)).toBe("CHALLENGE_EXPIRED");
});
