import { addNanos, DAY, must, Nanos } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { contests } from "../../../src/modules/designs/records.ts";
import { amount, free, held } from "../../support/money.ts";
import { participantOf, plantSameLegalPerson } from "../certification/certified.ts";
import { PressStudio } from "./press-studio.ts";
import { Studio } from "./studio.ts";

describe("D-8 contests", () => {
  test("D-8 what the version earns waits, what its parent earns doesn't, and a dismissal pays it out", () => {
    const studio = new PressStudio();
    const parent = studio.register("Ada", { price: 10 });
    const parents = [{ version: parent, bps: 3_333 }];
    const version = studio.register("Ben", { price: 349, parents, authors: { Ben: 5_000, Otto: 5_000 } });
    const arbiter = studio.contest(version);
    expect(studio.press("Mia", { kind: "press.pay", version, units: 3 })).toBe("ok");
    expect([free(studio.ledger, "Ada"), free(studio.ledger, "Ben")]).toEqual([10_348, 0]);
    expect([held(studio.ledger, "Cy"), free(studio.ledger, "Cy")]).toEqual([1_699, 99_000]);
    expect(studio.code("Ben", { kind: "design.reprice", version, price: amount(0) })).toBe("WRONG_STATUS");
    expect(studio.code("Ada", studio.resolutionOf(version, false))).toBe("NOT_YOURS");
    expect(studio.code(arbiter, studio.resolutionOf(version, false))).toBe("ok");
    const [ben, otto] = [free(studio.ledger, "Ben"), free(studio.ledger, "Otto")];
    expect([ben + otto, Math.abs(ben - otto)]).toEqual([699, 1]);
    expect([held(studio.ledger, "Cy"), free(studio.ledger, "Fund")]).toEqual([0, 1_000]);
    expect(studio.version(version)).toMatchObject({ status: "LIVE", dismissals: 1 });
    studio.expectSound();
  });

  test("D-8 upheld, the version is the contester's, with all that waited and all that still comes", () => {
    const studio = new PressStudio();
    const version = studio.register("Ben", { price: 100 });
    const arbiter = studio.contest(version);
    expect(studio.press("Mia", { kind: "press.pay", version, units: 2 })).toBe("ok");
    expect(studio.code(arbiter, studio.resolutionOf(version, true))).toBe("ok");
    expect([free(studio.ledger, "Cy"), held(studio.ledger, "Cy")]).toEqual([100_200, 0]);
    expect(studio.press("Mia", { kind: "press.pay", version, units: 1 })).toBe("ok");
    expect([free(studio.ledger, "Cy"), free(studio.ledger, "Ben")]).toEqual([100_300, 0]);
    expect(studio.version(version)).toMatchObject({ status: "RETIRED", wrongful: true });
    expect(participantOf(studio.ledger, "Ben")).toMatchObject({ openObjects: 0, ties: 0 });
    studio.expectSound();
  });

  test("D-1 D-8 who got its content back registers it anew, and nobody else does", () => {
    const studio = new Studio();
    const version = studio.register("Ben");
    const { contentDigest } = studio.version(version);
    const arbiter = studio.contest(version, "Ada");
    expect(studio.code(arbiter, studio.resolutionOf(version, true))).toBe("ok");
    for (const name of ["Ben", "Ada"]) studio.claimed(name, contentDigest);
    expect(studio.code("Ben", studio.registrationOf("Ben", { contentDigest }))).toBe("DUPLICATE");
    expect(studio.code("Ada", studio.registrationOf("Ada", { contentDigest }))).toBe("ok");
    studio.expectSound();
  });

  test("D-8 the arbiter decides up to and with the last nanosecond; then the contest is dismissed by itself", () => {
    for (const late of [0n, 1n]) {
      const studio = new Studio();
      const version = studio.register("Ben");
      const arbiter = studio.contest(version);
      const { until } = must(studio.ledger.view.get(contests, version), "a contest");
      const at = addNanos(until, Nanos.of(late));
      expect(studio.codeAt(at, arbiter, studio.resolutionOf(version, true))).toBe(
        late === 0n ? "ok" : "NOT_FOUND",
      );
      expect(studio.version(version).status).toBe(late === 0n ? "RETIRED" : "LIVE");
      expect(free(studio.ledger, "Fund")).toBe(late === 0n ? 0 : 1_000);
      studio.expectSound();
    }
  });

  test("D-8 a retired version can be contested, and is not made or ordered again by that", () => {
    const studio = new Studio();
    const version = studio.register("Ben", { policy: "licensed" });
    expect(studio.code("Ben", { kind: "design.retire", version })).toBe("ok");
    const take = {
      kind: "licence.take",
      version,
      order: undefined,
      quota: 1,
      until: studio.after(DAY),
    } as const;
    expect(studio.code("Mia", take)).toBe("WRONG_STATUS");
    studio.contest(version);
    expect(studio.code("Mia", take)).toBe("WRONG_STATUS");
    studio.ledger.wait(31n * DAY);
    expect(studio.version(version).status).toBe("RETIRED");
    studio.expectSound();
  });

  test("D-8 each dismissed contest doubles the bond of the next", () => {
    const studio = new Studio();
    const version = studio.register("Ben");
    for (const bond of [1_000, 2_000, 4_000]) {
      expect(studio.code("Cy", studio.contestOf(version, bond - 1))).toBe("BOND_TOO_LOW");
      const arbiter = studio.contest(version, "Cy", bond);
      expect(studio.code("Mia", studio.contestOf(version, bond))).toBe("WRONG_STATUS");
      expect(studio.code(arbiter, studio.resolutionOf(version, false))).toBe("ok");
    }
    expect([free(studio.ledger, "Ben"), free(studio.ledger, "Fund")]).toEqual([0, 7_000]);
    studio.expectSound();
  });

  test("D-8 who names all arbiters as authors is judged all the same", () => {
    const studio = new Studio();
    const version = studio.register("Ben", { authors: { Ben: 9_998, Arb: 1, Backup: 1 } });
    const arbiter = studio.contest(version);
    expect(studio.code(arbiter, studio.resolutionOf(version, true))).toBe("ok");
    expect(studio.version(version).authors).toMatchObject([{ payee: studio.ledger.id("Cy") }]);
    studio.expectSound();
  });

  test("D-8 no author judges its own version where there is somebody else", () => {
    const studio = new Studio();
    const authors = { Ben: 5_001, Arb: 4_999 };
    expect([1, 2, 3].map(() => studio.contest(studio.register("Ben", { authors })))).toEqual([
      "Backup",
      "Backup",
      "Backup",
    ]);
  });

  test("D-8 neither the owner's friend contests, nor one of either side judges", () => {
    const studio = new Studio();
    const version = studio.register("Ben", { authors: { Otto: 10_000 } });
    plantSameLegalPerson(studio.ledger, "Arb", "Otto");
    expect(
      [1, 2, 3].map(() => studio.contest(studio.register("Ben", { authors: { Otto: 10_000 } }))),
    ).toEqual(["Backup", "Backup", "Backup"]);
    plantSameLegalPerson(studio.ledger, "Backup", "Cy");
    plantSameLegalPerson(studio.ledger, "Arb", "Ben");
    expect(studio.code("Cy", studio.contestOf(version))).toBe("NOT_INDEPENDENT");
    const other = new Studio();
    const theirs = other.register("Ben");
    plantSameLegalPerson(other.ledger, "Cy", "Ben");
    expect(other.code("Cy", other.contestOf(theirs))).toBe("NOT_INDEPENDENT");
  });
});
