import { addNanos, DAY, Duration, type Id, must, type Nanos, toId } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { licences } from "../../../src/records/licences.ts";
import { codeOf } from "../../support/ledger.ts";
import { idIn, participantOf } from "../certification/world.ts";
import type { Draft } from "./design-fixture.ts";
import { RoyaltyFixture } from "./royalty-fixture.ts";

interface Counts {
  readonly quota?: number;
  readonly scrap?: number;
  readonly tests?: number;
  readonly machine?: Id<"mach">;
}

/** A fixture with one version by Ada that requires a licence. */
class LicenceFixture extends RoyaltyFixture {
  readonly subject: Id<"vers">;

  constructor(draft: Draft = { policy: "private" }) {
    super();
    this.subject = this.register("Ada", draft);
  }

  grantOp({ quota = 10, scrap = 0, tests = 0, machine }: Counts = {}) {
    const subject = { kind: "version", id: this.subject } as const;
    const restrictions = { machine, order: undefined, until: this.after(DAY) };
    const grantee = this.ledger.id("Mia");
    return { kind: "licence.grant", subject, grantee, ...restrictions, quota, scrap, tests } as const;
  }

  grant(counts: Counts = {}): Id<"licn"> {
    return idIn(this.ledger.send("Ada", this.grantOp(counts)), "licence.granted", "licn", "licence");
  }

  reserve(
    licence: Id<"licn">,
    units: number,
    { by = "Mia", isTest = false, ...who }: ReserveOptions = {},
  ): string {
    const request = { version: this.subject, machine: undefined, order: undefined, ...who };
    return this.sendStub(by, { kind: "stub.reserve", licence, units, test: isTest, ...request });
  }

  use(licence: Id<"licn">, made: number, scrapped = 0, isTest = false): string {
    return this.sendStub("Mia", { kind: "stub.use", licence, made, scrapped, test: isTest });
  }

  licence(id: Id<"licn">) {
    return must(this.ledger.view.get(licences, id), "a licence");
  }
}

interface ReserveOptions {
  readonly by?: string;
  readonly isTest?: boolean;
  readonly version?: Id<"vers">;
  readonly machine?: Id<"mach">;
  readonly order?: Id<"ordr">;
}

describe("D-10 quotas", () => {
  test("D-10 two jobs never reserve the same licensed unit", () => {
    const fixture = new LicenceFixture();
    const licence = fixture.grant({ quota: 10 });
    expect([7, 4, 3, 1].map((units) => fixture.reserve(licence, units))).toEqual([
      "ok",
      "LICENCE_EXHAUSTED",
      "ok",
      "LICENCE_EXHAUSTED",
    ]);
    expect(fixture.use(licence, 7)).toBe("ok");
    expect(fixture.sendStub("Mia", { kind: "stub.release", licence, units: 3, test: false })).toBe("ok");
    expect(fixture.licence(licence)).toMatchObject({ quota: 10, used: 7, reserved: 0 });
    fixture.expectInvariants();
  });

  test("D-10 scrap is free up to the allowance and uses quota beyond it", () => {
    const fixture = new LicenceFixture();
    const licence = fixture.grant({ quota: 10, scrap: 2 });
    expect(fixture.reserve(licence, 8)).toBe("ok");
    expect(fixture.use(licence, 5, 3)).toBe("ok");
    expect(fixture.licence(licence)).toMatchObject({ used: 6, reserved: 3, scrapLeft: 0 });
    expect(fixture.use(licence, 0, 2)).toBe("LICENCE_EXHAUSTED");
    expect(fixture.use(licence, 3, 1)).toBe("ok");
    expect(fixture.licence(licence)).toMatchObject({ used: 10, reserved: 0 });
  });

  test("D-10 test units use a separate allowance", () => {
    const fixture = new LicenceFixture();
    const licence = fixture.grant({ quota: 0, tests: 2 });
    expect(fixture.reserve(licence, 1)).toBe("LICENCE_EXHAUSTED");
    expect(fixture.reserve(licence, 3, { isTest: true })).toBe("LICENCE_EXHAUSTED");
    expect(fixture.reserve(licence, 2, { isTest: true })).toBe("ok");
    expect(fixture.sendStub("Mia", { kind: "stub.release", licence, units: 1, test: true })).toBe("ok");
    expect(fixture.use(licence, 1, 1, true)).toBe("ok");
    expect(fixture.licence(licence)).toMatchObject({ used: 0, reserved: 0, testLeft: 0 });
  });

  test("D-10 reserved quota outlives the licence, and an ended licence accepts no new reservations", () => {
    const fixture = new LicenceFixture();
    const [ended, revoked] = [fixture.grant(), fixture.grant()];
    for (const licence of [ended, revoked]) expect(fixture.reserve(licence, 4)).toBe("ok");
    expect(fixture.code("Ada", { kind: "licence.revoke", licence: revoked })).toBe("ok");
    const { until } = fixture.licence(ended);
    const reserve = (at: Nanos) => {
      const who = { version: fixture.subject, machine: undefined, order: undefined, units: 1, test: false };
      const ops = [{ kind: "stub.reserve", licence: ended, ...who }];
      return codeOf(fixture.ledger.sendAny({ by: "Mia", ops, time: at }));
    };
    expect([reserve(until), reserve(addNanos(until, Duration.of(1n)))]).toEqual(["ok", "WRONG_STATUS"]);
    expect([ended, revoked].map((it) => fixture.licence(it).status)).toEqual(["EXPIRED", "REVOKED"]);
    expect([fixture.use(ended, 5), fixture.use(revoked, 4)]).toEqual(["ok", "ok"]);
    expect(participantOf(fixture.ledger, "Ada")).toMatchObject({ openObjects: 1 });
    fixture.expectInvariants();
  });

  test("D-10 a licence is restricted to its grantee, version, machine and order", () => {
    const fixture = new LicenceFixture();
    const machine = toId("mach", new Uint8Array(20).fill(1));
    const licence = fixture.grant();
    const other = fixture.register("Ada");
    expect(fixture.reserve(licence, 1, { by: "Max" })).toBe("NOT_YOURS");
    expect(fixture.reserve(licence, 1, { version: other })).toBe("LICENCE_MISMATCH");
    fixture.ledger.plant(licences, licence, { ...fixture.licence(licence), machine });
    const elsewhere = toId("mach", new Uint8Array(20).fill(2));
    expect(fixture.reserve(licence, 1, { machine: elsewhere })).toBe("LICENCE_MISMATCH");
    expect(fixture.reserve(licence, 1, { machine })).toBe("ok");
    const order = toId("ordr", new Uint8Array(20).fill(3));
    fixture.ledger.plant(licences, licence, { ...fixture.licence(licence), machine: undefined, order });
    expect([fixture.reserve(licence, 1), fixture.reserve(licence, 1, { order })]).toEqual([
      "LICENCE_MISMATCH",
      "ok",
    ]);
  });
});

describe("D-10 granting and taking licences", () => {
  test("D-10 a maker can take a licence for a licensed version, and only the owner delivers the key", () => {
    const fixture = new LicenceFixture({ policy: "licensed" });
    const take = { kind: "licence.take", version: fixture.subject, order: undefined, quota: 5 } as const;
    const receipt = fixture.ledger.send("Mia", { ...take, until: fixture.after(DAY) });
    const licence = idIn(receipt, "licence.granted", "licn", "licence");
    expect(fixture.licence(licence)).toMatchObject({ taken: true, quota: 5, scrapLeft: 0, testLeft: 0 });
    const open = ["Ada", "Mia"].map((name) => participantOf(fixture.ledger, name)?.openObjects);
    expect(open).toEqual([1, 1]);
    expect(fixture.code("Mia", { kind: "licence.revoke", licence })).toBe("ok");
    expect(participantOf(fixture.ledger, "Mia")).toMatchObject({ openObjects: 0 });
    fixture.expectInvariants();
  });

  test("D-10 a private version's licence cannot be taken, and a new owner controls existing licences", () => {
    const fixture = new LicenceFixture({ policy: "private" });
    const take = { kind: "licence.take", version: fixture.subject, order: undefined, quota: 5 } as const;
    expect(fixture.code("Mia", { ...take, until: fixture.after(DAY) })).toBe("LICENCE_GRANT_REQUIRED");
    const licence = fixture.grant();
    const design = fixture.designOf(fixture.subject);
    const terms = { to: fixture.ledger.id("Ben"), price: undefined, until: fixture.after(DAY) };
    expect(fixture.code("Ada", { kind: "design.offer", design, ...terms })).toBe("ok");
    const accept = { kind: "design.accept", design, head: fixture.subject, current: 1 } as const;
    expect(fixture.code("Ben", { ...accept, price: undefined })).toBe("ok");
    expect(fixture.code("Ada", { kind: "licence.revoke", licence })).toBe("NOT_YOURS");
    expect(fixture.code("Ben", { kind: "licence.revoke", licence })).toBe("ok");
    fixture.expectInvariants();
  });
});
