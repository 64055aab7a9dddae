import { bytesToHex, Prng, toId } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { DEPTH_MAX, designVersions } from "../../../src/modules/designs/records.ts";
import { sharesOf } from "../../../src/modules/designs/royalties.ts";
import { readAll } from "../../../src/store/reader.ts";
import { amount } from "../../support/money.ts";
import { type Forebear, payoutsOf } from "../../walk/oracle/payouts.ts";
import { idIn } from "../certification/certified.ts";
import { Studio } from "./studio.ts";

describe("D-4 the payout tables that were worked out by hand", () => {
  test("D-4 a third of 349, which doesn't divide, is 116 for the parent and 233 for the version", () => {
    const studio = new Studio();
    const d1 = studio.register("Ada", { price: 199, remixBps: 3_333, remixFloor: 50 });
    const d2 = studio.register("Ben", { price: 349, parents: [{ version: d1, bps: 3_333 }] });
    expect([studio.paid(d1, d1), studio.paid(d2, d1), studio.paid(d2, d2)]).toEqual([199, 116, 233]);
    studio.expectSound();
  });

  test("D-4 an ancestor that is reached by two ways gets the sum of both", () => {
    const studio = new Studio();
    const d1 = studio.register("Ada", { price: 199, remixBps: 3_333, remixFloor: 50 });
    const parents = [{ version: d1, bps: 3_333 }];
    const d2 = studio.register("Ben", { price: 349, remixBps: 2_500, parents });
    const d3 = studio.register("Ben", { price: 1_000, parents: [{ version: d2, bps: 2_500 }, ...parents] });
    expect([studio.paid(d3, d3), studio.paid(d3, d2), studio.paid(d3, d1)]).toEqual([417, 167, 416]);
    const tooCheap = studio.registrationOf("Ben", { price: 7, parents: [{ version: d2, bps: 2_500 }] });
    expect(studio.code("Ben", tooCheap)).toBe("PARENT_TERMS_UNMET");
    studio.expectSound();
  });

  test("L-21 116 among authors of 3,334, 3,333 and 3,333 is 39, 39 and 38, ties by the bytes of their ids", () => {
    const authors = [1, 2, 3].map((byte) => ({
      payee: toId("acct", new Uint8Array(20).fill(byte)),
      bps: byte === 1 ? 3_334 : 3_333,
    }));
    expect(sharesOf({ authors }, amount(116)).map((it) => it.amount)).toEqual([39, 39, 38]);
  });
});

describe("how far a version may be derived", () => {
  test("D-4 eight generations above it, and no ninth", () => {
    const studio = new Studio();
    let last = studio.register("Ada", { price: 1 });
    for (let i = 0; i < 8; i++)
      last = studio.register("Ada", { price: 1_000, parents: [{ version: last, bps: 5_000 }] });
    expect(studio.version(last).depth).toBe(8);
    expect(studio.version(last).table.map((it) => it.amount)).toEqual([500, 250, 125, 63, 31, 16, 8, 4, 3]);
    const ninth = studio.registrationOf("Ada", { parents: [{ version: last, bps: 5_000 }] });
    expect(studio.code("Ada", ninth)).toBe("LINEAGE_TOO_LARGE");
    studio.expectSound();
  });

  test("D-4 thirty-two ancestors, and no thirty-third", () => {
    const studio = new Studio();
    const eldest = Array.from({ length: 25 }, () => studio.register("Ada"));
    const group = (from: number, to: number) =>
      studio.register("Ada", { parents: eldest.slice(from, to).map((version) => ({ version, bps: 1_111 })) });
    // 25 eldest and 7 that are derived from them: some of these share a parent.
    const middle = [
      group(0, 4),
      group(4, 8),
      group(8, 12),
      group(12, 16),
      group(16, 20),
      group(20, 24),
      group(23, 25),
    ];
    const parents = middle.map((version) => ({ version, bps: 1_357 }));
    const last = studio.register("Ada", { price: 99_991, parents });
    expect(studio.version(last).table).toHaveLength(33);
    const one = { version: studio.register("Ada"), bps: 1 };
    const over = studio.registrationOf("Ada", { price: 99_991, parents: [...parents, one] });
    expect(studio.code("Ada", over)).toBe("LINEAGE_TOO_LARGE");
    studio.expectSound();
  });
});

const NEW = "new";

describe("D-4 tables against the rule written once more", () => {
  test.each([1, 2, 3, 4])("D-4 random families, prices and floors, seed %i", (seed) => {
    const prng = new Prng(seed);
    const studio = new Studio();
    const family = new Map<string, readonly Forebear[]>();
    let refused = 0;
    for (let i = 0; i < 40; i++) {
      const parents = drawParents(prng, studio);
      const price = prng.pick([0, 1, 7, 100, 349, 1_000, 99_991, 2 ** 40 + 1]);
      const remixFloor = prng.pick([0, 0, 0, 1, 5, 50]);
      const forebears = parents.map(({ version, bps }) => {
        const { minIn } = studio.version(version);
        return { name: bytesToHex(version), bps: BigInt(bps), least: BigInt(minIn) };
      });
      const expected = payoutsOf((name) => family.get(name) ?? forebears, NEW, BigInt(price));
      const registration = studio.registrationOf("Ada", { price, remixFloor, parents });
      if (expected === undefined) {
        expect(studio.code("Ada", registration)).toBe("PARENT_TERMS_UNMET");
        refused++;
        continue;
      }
      const id = idIn(studio.ledger.send("Ada", registration), "design.registered", "vers", "version");
      const own = bytesToHex(id);
      const table = studio
        .version(id)
        .table.map((it) => [bytesToHex(it.version), BigInt(it.amount)] as const);
      expect(new Map(table)).toEqual(
        new Map([...expected].map(([name, it]) => [name === NEW ? own : name, it])),
      );
      family.set(own, forebears);
    }
    expect(refused).toBeGreaterThan(0);
    expect(family.size).toBeGreaterThan(15);
    studio.expectSound();
  });
});

/** Up to three versions that may still be derived from, with shares that mostly don't divide. */
function drawParents(prng: Prng, studio: Studio) {
  const elders = [...readAll(studio.ledger.store, designVersions)].filter(([, it]) => it.depth < DEPTH_MAX);
  const drawn = Array.from({ length: elders.length === 0 ? 0 : prng.below(4) }, () => prng.pick(elders)[0]);
  let left = 10_000;
  return [...new Map(drawn.map((it) => [bytesToHex(it), it])).values()].map((version) => {
    const bps = prng.below(Math.min(left, 6_000) + 1);
    left -= bps;
    return { version, bps };
  });
}
