import { addNanos, DAY, Duration, must } from "@touchmark/core";
import { arbiterRoster, balances, canRead, holds, SINGLETON_KEY } from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { contests, withheldRoyalties } from "../../../src/records/designs.ts";
import { amount, expectMoneyConserved, free, held } from "../../support/money.ts";
import { participantOf, plantSameLegalEntity } from "../certification/world.ts";
import { DesignFixture } from "./design-fixture.ts";
import { RoyaltyFixture } from "./royalty-fixture.ts";

describe("D-8 contests", () => {
  test("D-8 a contest withholds the version's royalties but not its parent's, and a dismissal pays them out", () => {
    const fixture = new RoyaltyFixture();
    const parent = fixture.register("Ada", { price: 10 });
    const parents = [{ version: parent, bps: 3_333 }];
    const version = fixture.register("Ben", { price: 349, parents, authors: { Ben: 5_000, Otto: 5_000 } });
    const arbiter = fixture.contest(version);
    expect(fixture.sendStub("Mia", { kind: "stub.pay", version, units: 3 })).toBe("ok");
    expect([free(fixture.ledger, "Ada"), free(fixture.ledger, "Ben")]).toEqual([10_348, 0]);
    expect([held(fixture.ledger, "Cy"), held(fixture.ledger, "Ben")]).toEqual([1_000, 699]);
    expect(fixture.code("Ben", { kind: "design.reprice", version, price: amount(0) })).toBe("WRONG_STATUS");
    expect(fixture.code("Ada", fixture.resolveOp(version, false))).toBe("NOT_YOURS");
    fixture.decide(arbiter, version, false);
    const [ben, otto] = [free(fixture.ledger, "Ben"), free(fixture.ledger, "Otto")];
    expect([ben + otto, Math.abs(ben - otto)]).toEqual([699, 1]);
    expect([held(fixture.ledger, "Cy"), free(fixture.ledger, "Fund")]).toEqual([0, 1_000]);
    expect(fixture.version(version)).toMatchObject({ status: "LIVE", dismissals: 1 });
    fixture.expectInvariants();
  });

  test.each(["licensed", "private"] as const)(
    "D-8 sales of a contested %s design change nothing that the contester can read",
    (policy) => {
      const fixture = new RoyaltyFixture();
      const { ledger } = fixture;
      const version = fixture.register("Ben", { price: 100, policy });
      fixture.contest(version);
      const contester = { id: ledger.id("Cy"), state: ledger.view, now: ledger.now, isBusiness: true };
      const seen = () => ({
        balance: ledger.view.get(balances, { account: contester.id, currency: "EUR" }),
        contest: ledger.view.get(contests, version),
        version: fixture.version(version),
      });
      const before = seen();
      for (const units of [7, 23])
        expect(fixture.sendStub("Mia", { kind: "stub.pay", version, units })).toBe("ok");
      expect(seen()).toEqual(before);
      const hold = must(ledger.view.get(withheldRoyalties, version), "a hold");
      expect([canRead(contester, withheldRoyalties, version), canRead(contester, holds, hold)]).toEqual([
        false,
        false,
      ]);
    },
  );

  test("D-8 an upheld contest gives the contester the withheld and all future royalties", () => {
    const fixture = new RoyaltyFixture();
    const version = fixture.register("Ben", { price: 100 });
    const arbiter = fixture.contest(version);
    expect(fixture.sendStub("Mia", { kind: "stub.pay", version, units: 2 })).toBe("ok");
    fixture.decide(arbiter, version, true);
    expect([free(fixture.ledger, "Cy"), held(fixture.ledger, "Cy")]).toEqual([100_200, 0]);
    expect(fixture.sendStub("Mia", { kind: "stub.pay", version, units: 1 })).toBe("ok");
    expect([free(fixture.ledger, "Cy"), free(fixture.ledger, "Ben")]).toEqual([100_300, 0]);
    expect(fixture.version(version)).toMatchObject({ status: "RETIRED", wrongful: true });
    expect(participantOf(fixture.ledger, "Ben")).toMatchObject({ openObjects: 0, dependents: 0 });
    fixture.expectInvariants();
  });

  test("D-1 D-8 only the winner of a contest can register the content again", () => {
    const fixture = new DesignFixture();
    const version = fixture.register("Ben");
    const { contentDigest } = fixture.version(version);
    const arbiter = fixture.contest(version, "Ada");
    fixture.decide(arbiter, version, true);
    for (const name of ["Ben", "Ada"]) fixture.claim(name, contentDigest);
    expect(fixture.code("Ben", fixture.registerOp("Ben", { contentDigest }))).toBe("DUPLICATE");
    expect(fixture.code("Ada", fixture.registerOp("Ada", { contentDigest }))).toBe("ok");
    fixture.expectInvariants();
  });

  test("D-8 the arbiter can rule at the exact deadline, after which only a second arbiter can", () => {
    for (const late of [0n, 1n]) {
      const fixture = new DesignFixture();
      const version = fixture.register("Ben");
      const arbiter = fixture.contest(version);
      const { until } = must(fixture.ledger.view.get(contests, version), "a contest");
      const uphold = fixture.resolveOp(version, true);
      const at = addNanos(until, Duration.of(late));
      expect(fixture.codeAt(at, arbiter, uphold)).toBe(late === 0n ? "ok" : "NOT_YOURS");
      const second = arbiter === "Arb" ? "Backup" : "Arb";
      if (late > 0n) expect(fixture.awaitArbiter(version)).toBe(second);
      expect(fixture.code(second, uphold)).toBe(late === 0n ? "NOT_YOURS" : "ok");
      fixture.ledger.wait(14n * DAY);
      expect([fixture.version(version).status, free(fixture.ledger, "Fund")]).toEqual(["RETIRED", 0]);
      fixture.expectInvariants();
    }
  });

  test("D-8 an undecided contest pays the withheld royalties to the authors, not to the contester", () => {
    const fixture = new RoyaltyFixture();
    const version = fixture.register("Ben", { price: 100 });
    fixture.contest(version);
    expect(fixture.sendStub("Mia", { kind: "stub.pay", version, units: 2 })).toBe("ok");
    fixture.ledger.wait(70n * DAY);
    expect(["Ben", "Cy", "Fund"].map((it) => free(fixture.ledger, it))).toEqual([200, 100_000, 0]);
    fixture.expectInvariants();
  });

  describe("if the design's owner has closed its account", () => {
    /** Ben owns the design, and Otto is its only author. */
    function contestedVersion() {
      const fixture = new RoyaltyFixture();
      const version = fixture.register("Ben", { price: 100, authors: { Otto: 10_000 } });
      expect(fixture.code("Ben", { kind: "design.retire", version })).toBe("ok");
      expect(fixture.code("Ben", { kind: "participant.close" })).toBe("ok");
      fixture.contest(version);

      const sell = () => fixture.sendStub("Mia", { kind: "stub.pay", version, units: 2 });
      const to = fixture.ledger.id("Ben");
      const payOwner = () =>
        fixture.code("Mia", { kind: "pay.transfer", to, currency: "EUR", amount: amount(7) });
      return { fixture, ledger: fixture.ledger, version, sell, payOwner };
    }

    test("D-8 the fund holds the withheld royalties, and the authors get them when the contest ends", () => {
      const { fixture, ledger, sell, payOwner } = contestedVersion();

      expect(sell()).toBe("ok");
      expect([held(ledger, "Ben"), held(ledger, "Fund")]).toEqual([0, 200]);
      expect(payOwner()).toBe("CLOSED");

      ledger.wait(70n * DAY);
      expect([free(ledger, "Otto"), free(ledger, "Ben"), held(ledger, "Fund")]).toEqual([200, 0, 0]);
      fixture.expectInvariants();
    });

    test("I-12 a hold that ledger version 1 left in its name lets no payment in, and still reaches the authors", () => {
      const { ledger, version, sell, payOwner } = contestedVersion();
      expect(sell()).toBe("ok");

      const hold = must(ledger.view.get(withheldRoyalties, version), "a hold");
      const empty = { free: amount(0), held: amount(0), frozen: undefined, revision: 1 };
      ledger.plant(holds, hold, { ...must(ledger.view.get(holds, hold), "a hold"), payer: ledger.id("Ben") });
      ledger.plant(balances, { account: ledger.id("Fund"), currency: "EUR" }, empty);
      ledger.plant(balances, { account: ledger.id("Ben"), currency: "EUR" }, { ...empty, held: amount(200) });

      expect(payOwner()).toBe("CLOSED");
      expect(sell()).toBe("ok");

      ledger.wait(70n * DAY);
      expect([free(ledger, "Otto"), free(ledger, "Ben"), held(ledger, "Ben")]).toEqual([400, 0, 0]);
      expectMoneyConserved(ledger);
    });
  });

  test("D-8 contesting a retired version does not make it available again", () => {
    const fixture = new DesignFixture();
    const version = fixture.register("Ben", { policy: "licensed" });
    expect(fixture.code("Ben", { kind: "design.retire", version })).toBe("ok");
    const take = {
      kind: "licence.take",
      version,
      order: undefined,
      quota: 1,
      until: fixture.after(DAY),
    } as const;
    expect(fixture.code("Mia", take)).toBe("WRONG_STATUS");
    fixture.contest(version);
    expect(fixture.code("Mia", take)).toBe("WRONG_STATUS");
    fixture.ledger.wait(70n * DAY);
    expect(fixture.version(version).status).toBe("RETIRED");
    fixture.expectInvariants();
  });

  test("D-8 each dismissed contest doubles the bond of the next", () => {
    const fixture = new DesignFixture();
    const version = fixture.register("Ben");
    for (const bond of [1_000, 2_000, 4_000]) {
      expect(fixture.code("Cy", fixture.contestOp(version, bond - 1))).toBe("BOND_TOO_LOW");
      const arbiter = fixture.contest(version, "Cy", bond);
      expect(fixture.code("Mia", fixture.contestOp(version, bond))).toBe("WRONG_STATUS");
      fixture.decide(arbiter, version, false);
    }
    expect([free(fixture.ledger, "Ben"), free(fixture.ledger, "Fund")]).toEqual([0, 7_000]);
    fixture.expectInvariants();
  });

  test("D-8 naming every arbiter as an author does not prevent a contest", () => {
    const fixture = new DesignFixture();
    const version = fixture.register("Ben", { authors: { Ben: 9_998, Arb: 1, Backup: 1 } });
    const arbiter = fixture.contest(version);
    fixture.decide(arbiter, version, true);
    expect(fixture.version(version).authors).toMatchObject([{ payee: fixture.ledger.id("Cy") }]);
    fixture.expectInvariants();
  });

  test("D-8 a major author is not drawn as arbiter when another arbiter is available", () => {
    const fixture = new DesignFixture();
    const authors = { Ben: 5_001, Arb: 4_999 };
    expect([1, 2, 3].map(() => fixture.contest(fixture.register("Ben", { authors })))).toEqual([
      "Backup",
      "Backup",
      "Backup",
    ]);
  });

  test("D-8 the contester must be independent of the owner, and the arbiter of both", () => {
    const fixture = new DesignFixture();
    const version = fixture.register("Ben", { authors: { Otto: 10_000 } });
    plantSameLegalEntity(fixture.ledger, "Arb", "Otto");
    expect(
      [1, 2, 3].map(() => fixture.contest(fixture.register("Ben", { authors: { Otto: 10_000 } }))),
    ).toEqual(["Backup", "Backup", "Backup"]);
    plantSameLegalEntity(fixture.ledger, "Backup", "Cy");
    plantSameLegalEntity(fixture.ledger, "Arb", "Ben");
    expect(fixture.code("Cy", fixture.contestOp(version))).toBe("NOT_INDEPENDENT");
    const other = new DesignFixture();
    const otherVersion = other.register("Ben");
    plantSameLegalEntity(other.ledger, "Cy", "Ben");
    expect(other.code("Cy", other.contestOp(otherVersion))).toBe("NOT_INDEPENDENT");
  });
});

describe("D-8 appeals", () => {
  /** A contest of Ben's version, in which Otto has a share, after its first ruling. */
  function ruled(upheld: boolean) {
    const fixture = new RoyaltyFixture();
    const version = fixture.register("Ben", { price: 100, authors: { Ben: 9_000, Otto: 1_000 } });
    const first = fixture.contest(version);
    expect(fixture.sendStub("Mia", { kind: "stub.pay", version, units: 2 })).toBe("ok");
    expect(fixture.code(first, fixture.resolveOp(version, upheld))).toBe("ok");
    return { fixture, version, first };
  }

  test("D-8 attack: one friendly ruling moves no money, and a different arbiter reverses it on appeal", () => {
    const { fixture, version, first } = ruled(true);
    expect([fixture.version(version).status, free(fixture.ledger, "Cy")]).toEqual(["CONTESTED", 99_000]);
    expect(fixture.code("Otto", fixture.appealOp(version))).toBe("ok");
    expect(fixture.code("Ben", fixture.appealOp(version))).toBe("WRONG_STATUS");
    const second = fixture.awaitArbiter(version);
    expect(fixture.code(first, fixture.resolveOp(version, true))).toBe("NOT_YOURS");
    expect(fixture.code(second, fixture.resolveOp(version, false))).toBe("ok");
    expect(fixture.version(version)).toMatchObject({ status: "LIVE", wrongful: false });
    expect(["Ben", "Otto", "Fund"].map((it) => free(fixture.ledger, it))).toEqual([180, 20, 1_000]);
    fixture.expectInvariants();
  });

  test("D-8 only the losing side can appeal, until the exact end of the appeal period", () => {
    for (const late of [0n, 1n]) {
      const { fixture, version } = ruled(false);
      expect(fixture.code("Ben", fixture.appealOp(version))).toBe("NOT_YOURS");
      const { until } = must(fixture.ledger.view.get(contests, version), "a contest");
      const code = fixture.codeAt(addNanos(until, Duration.of(late)), "Cy", fixture.appealOp(version));
      expect(code).toBe(late === 0n ? "ok" : "NOT_FOUND");
    }
  });

  test.each([
    [true, "Ben", [100_200, 0]],
    [false, "Cy", [99_000, 1_000]],
  ])("D-8 the first ruling stands if nobody decides the appeal (upheld: %s)", (upheld, by, expected) => {
    const { fixture, version } = ruled(upheld);
    expect(fixture.code(by, fixture.appealOp(version))).toBe("ok");
    fixture.ledger.wait(70n * DAY);
    expect(fixture.version(version).status).toBe(upheld ? "RETIRED" : "LIVE");
    expect([free(fixture.ledger, "Cy"), free(fixture.ledger, "Fund")]).toEqual(expected);
    fixture.expectInvariants();
  });

  test("D-8 an appeal without a second arbiter waits, and goes to an arbiter that is added meanwhile", () => {
    const { fixture, version, first } = ruled(true);
    const { ledger } = fixture;
    const roster = must(ledger.view.get(arbiterRoster, SINGLETON_KEY), "the arbiters");
    ledger.plant(arbiterRoster, SINGLETON_KEY, [ledger.id(first)]);
    expect(fixture.code("Ben", fixture.appealOp(version))).toBe("ok");
    ledger.wait(30n * DAY);
    expect([fixture.version(version).status, free(ledger, "Ben")]).toEqual(["CONTESTED", 0]);
    ledger.plant(arbiterRoster, SINGLETON_KEY, roster);
    expect(fixture.awaitArbiter(version)).not.toBe(first);
  });
});

test("D-11 attack: naming a famous participant as a payee does not show it as an author", () => {
  const fixture = new DesignFixture();
  const version = fixture.register("Ben", { authors: { Ben: 9_999, Ada: 1 } });
  const [ben, ada] = [fixture.ledger.id("Ben"), fixture.ledger.id("Ada")];
  expect(fixture.version(version).confirmedAuthors).toEqual([ben]);
  expect(fixture.code("Ada", { kind: "design.confirm", version })).toBe("ok");
  expect(fixture.version(version).confirmedAuthors).toEqual([ben, ada]);
});

test("D-11 attack: a participant that is assigned a share cannot claim to be an author", () => {
  const fixture = new DesignFixture();
  const version = fixture.register("Ben", { authors: { Ben: 9_999, Ada: 1 } });
  expect(fixture.code("Ada", { kind: "design.assign", version, to: fixture.ledger.id("Mia") })).toBe("ok");
  expect(fixture.code("Mia", { kind: "design.confirm", version })).toBe("NOT_YOURS");
  expect(fixture.code("Ada", { kind: "design.confirm", version })).toBe("ok");
});

test("D-11 an author of a copy cannot confirm after a contest was upheld", () => {
  const fixture = new DesignFixture();
  const version = fixture.register("Ben", { authors: { Ada: 10_000 } });
  fixture.decide(fixture.contest(version), version, true);
  expect(fixture.code("Ada", { kind: "design.confirm", version })).toBe("NOT_YOURS");
});
