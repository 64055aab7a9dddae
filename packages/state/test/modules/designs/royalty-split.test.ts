import { bytesToHex, must, Prng, toId } from "@touchmark/core";
import { currencies, readAll } from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { DEPTH_MAX, designVersions } from "../../../src/records/designs.ts";
import { splitAmongAuthors } from "../../../src/shared/licensing/royalty-split.ts";
import { amount } from "../../support/money.ts";
import { idIn } from "../certification/world.ts";
import { DesignFixture } from "./design-fixture.ts";
import { type Ancestor, payoutsOf } from "./reference-payouts.ts";

describe("D-4 hand-computed payout tables", () => {
  test("D-4 a price of 349 with a one-third share pays 116 to the parent and 233 to the version", () => {
    const fixture = new DesignFixture();
    const d1 = fixture.register("Ada", { price: 199, remixBps: 3_333, remixFloor: 50 });
    const d2 = fixture.register("Ben", { price: 349, parents: [{ version: d1, bps: 3_333 }] });
    expect([fixture.payoutTo(d1, d1), fixture.payoutTo(d2, d1), fixture.payoutTo(d2, d2)]).toEqual([
      199, 116, 233,
    ]);
    fixture.expectInvariants();
  });

  test("D-4 an ancestor reached by two paths receives the sum of both", () => {
    const fixture = new DesignFixture();
    const d1 = fixture.register("Ada", { price: 199, remixBps: 3_333, remixFloor: 50 });
    const parents = [{ version: d1, bps: 3_333 }];
    const d2 = fixture.register("Ben", { price: 349, remixBps: 2_500, parents });
    const d3 = fixture.register("Ben", { price: 1_000, parents: [{ version: d2, bps: 2_500 }, ...parents] });
    expect([fixture.payoutTo(d3, d3), fixture.payoutTo(d3, d2), fixture.payoutTo(d3, d1)]).toEqual([
      417, 167, 416,
    ]);
    const tooCheap = fixture.registerOp("Ben", { price: 7, parents: [{ version: d2, bps: 2_500 }] });
    expect(fixture.code("Ben", tooCheap)).toBe("PARENT_TERMS_UNMET");
    fixture.expectInvariants();
  });

  test("L-21 116 split by 3,334, 3,333 and 3,333 basis points gives 39, 39 and 38, with ties broken by id", () => {
    const authors = [1, 2, 3].map((byte) => ({
      payee: toId("acct", new Uint8Array(20).fill(byte)),
      bps: byte === 1 ? 3_334 : 3_333,
    }));
    expect(splitAmongAuthors({ authors }, amount(116)).map((it) => it.amount)).toEqual([39, 39, 38]);
  });
});

describe("D-3 the shares of distant ancestors", () => {
  function behindEmptyVersion(fixture: DesignFixture) {
    const original = fixture.register("Ada", { remixBps: 3_000 });
    return { original, empty: fixture.register("Ben", { parents: [{ version: original, bps: 3_000 }] }) };
  }

  test("D-4 the priced version pays an ancestor's shortfall, and the version in between keeps its part", () => {
    const fixture = new DesignFixture();
    const { original, empty } = behindEmptyVersion(fixture);
    const remix = fixture.register("Ben", { price: 1_000, parents: [{ version: empty, bps: 2_000 }] });
    expect([remix, empty, original].map((it) => fixture.payoutTo(remix, it))).toEqual([560, 140, 300]);
    fixture.expectInvariants();
  });

  test("D-4 passing the whole price to a second empty version is refused", () => {
    const fixture = new DesignFixture();
    const second = fixture.register("Ben", {
      parents: [{ version: behindEmptyVersion(fixture).empty, bps: 0 }],
    });
    const remix = fixture.registerOp("Ben", { price: 1_000, parents: [{ version: second, bps: 10_000 }] });
    expect(fixture.code("Ben", remix)).toBe("PARENT_TERMS_UNMET");
  });

  test("D-3 changing the currency after an empty version is refused", () => {
    const fixture = new DesignFixture();
    const { ledger } = fixture;
    ledger.plant(currencies, "USD", must(ledger.view.get(currencies, "EUR"), "the currency"));
    const parents = [{ version: behindEmptyVersion(fixture).empty, bps: 0 }];
    expect(fixture.code("Ben", fixture.registerOp("Ben", { currency: "USD", parents }))).toBe(
      "CURRENCY_MISMATCH",
    );
  });
});

describe("lineage limits", () => {
  test("D-4 eight ancestor generations are allowed and nine are refused", () => {
    const fixture = new DesignFixture();
    let last = fixture.register("Ada", { price: 1 });
    for (let i = 0; i < 8; i++)
      last = fixture.register("Ada", { price: 1_000, parents: [{ version: last, bps: 5_000 }] });
    expect(fixture.version(last).depth).toBe(8);
    expect(fixture.version(last).table.map((it) => it.amount)).toEqual([500, 250, 125, 63, 31, 16, 8, 4, 3]);
    const ninth = fixture.registerOp("Ada", { parents: [{ version: last, bps: 5_000 }] });
    expect(fixture.code("Ada", ninth)).toBe("LINEAGE_TOO_LARGE");
    fixture.expectInvariants();
  });

  test("D-4 32 ancestors are allowed and 33 are refused", () => {
    const fixture = new DesignFixture();
    const roots = Array.from({ length: 25 }, () => fixture.register("Ada"));
    const group = (from: number, to: number) =>
      fixture.register("Ada", { parents: roots.slice(from, to).map((version) => ({ version, bps: 1_111 })) });
    // 25 roots and 7 versions derived from them, two of which share a parent.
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
    const last = fixture.register("Ada", { price: 99_991, parents });
    expect(fixture.version(last).table).toHaveLength(33);
    const one = { version: fixture.register("Ada"), bps: 1 };
    const over = fixture.registerOp("Ada", { price: 99_991, parents: [...parents, one] });
    expect(fixture.code("Ada", over)).toBe("LINEAGE_TOO_LARGE");
    fixture.expectInvariants();
  });
});

const NEW = "new";

describe("D-4 payout tables compared with the reference model", () => {
  test.each([1, 2, 3, 4])("D-4 tables match for random lineages, prices and floors, seed %i", (seed) => {
    const prng = new Prng(seed);
    const fixture = new DesignFixture();
    const family = new Map<string, readonly Ancestor[]>();
    let refused = 0;
    for (let i = 0; i < 40; i++) {
      const parents = drawParents(prng, fixture);
      const price = prng.pick([0, 1, 7, 100, 349, 1_000, 99_991, 2 ** 40 + 1]);
      const remixFloor = prng.pick([0, 0, 0, 1, 5, 50]);
      const remixBps = prng.pick([0, 0, 1, 500, 1_500]);
      const forebears = parents.map(({ version, bps }) => {
        const parent = fixture.version(version);
        return {
          name: bytesToHex(version),
          bps: BigInt(bps),
          minimum: BigInt(parent.minIn),
          remixBps: BigInt(parent.remixBps),
        };
      });
      const expected = payoutsOf((name) => family.get(name) ?? forebears, NEW, BigInt(price));
      const registration = fixture.registerOp("Ada", { price, remixFloor, remixBps, parents });
      const isShareTooLow = forebears.some((it) => it.bps < it.remixBps);
      if (expected === undefined || isShareTooLow) {
        expect(fixture.code("Ada", registration)).toBe("PARENT_TERMS_UNMET");
        refused++;
        continue;
      }
      const id = idIn(fixture.ledger.send("Ada", registration), "design.registered", "vers", "version");
      const own = bytesToHex(id);
      const table = fixture
        .version(id)
        .table.map((it) => [bytesToHex(it.version), BigInt(it.amount)] as const);
      expect(new Map(table)).toEqual(
        new Map([...expected].map(([name, it]) => [name === NEW ? own : name, it])),
      );
      family.set(own, forebears);
    }
    expect(refused).toBeGreaterThan(0);
    expect(family.size).toBeGreaterThan(15);
    fixture.expectInvariants();
  });
});

/** Picks up to three parents below the depth limit, with shares that rarely divide evenly. */
function drawParents(prng: Prng, fixture: DesignFixture) {
  const candidates = [...readAll(fixture.ledger.store, designVersions)].filter(
    ([, it]) => it.depth < DEPTH_MAX,
  );
  const drawn = Array.from(
    { length: candidates.length === 0 ? 0 : prng.below(4) },
    () => prng.pick(candidates)[0],
  );
  let left = 10_000;
  return [...new Map(drawn.map((it) => [bytesToHex(it), it])).values()].map((version) => {
    const bps = prng.below(Math.min(left, 6_000) + 1);
    left -= bps;
    return { version, bps };
  });
}
