import { addNanos, DAY, type Id, must, Nanos, toId } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { licences } from "../../../src/modules/licences/records.ts";
import { codeOf } from "../../support/ledger.ts";
import { idIn, participantOf } from "../certification/certified.ts";
import { PressStudio } from "./press-studio.ts";
import type { Draft } from "./studio.ts";

interface Counts {
  readonly quota?: number;
  readonly scrap?: number;
  readonly tests?: number;
  readonly machine?: Id<"mach">;
}

/** A version of Ada that is made by who has a licence. */
class Licensed extends PressStudio {
  readonly subject: Id<"vers">;

  constructor(draft: Draft = { policy: "private" }) {
    super();
    this.subject = this.register("Ada", draft);
  }

  grantOf({ quota = 10, scrap = 0, tests = 0, machine }: Counts = {}) {
    const subject = { kind: "version", id: this.subject } as const;
    const bound = { machine, order: undefined, wrappedKey: undefined, until: this.after(DAY) };
    const grantee = this.ledger.id("Mia");
    return { kind: "licence.grant", subject, grantee, ...bound, quota, scrap, tests } as const;
  }

  grant(counts: Counts = {}): Id<"licn"> {
    return idIn(this.ledger.send("Ada", this.grantOf(counts)), "licence.granted", "licn", "licence");
  }

  reserve(
    licence: Id<"licn">,
    units: number,
    { by = "Mia", isTest = false, ...who }: Reserving = {},
  ): string {
    const said = { version: this.subject, machine: undefined, order: undefined, ...who };
    return this.press(by, { kind: "press.reserve", licence, units, test: isTest, ...said });
  }

  use(licence: Id<"licn">, made: number, scrapped = 0, isTest = false): string {
    return this.press("Mia", { kind: "press.use", licence, made, scrapped, test: isTest });
  }

  licence(id: Id<"licn">) {
    return must(this.ledger.view.get(licences, id), "a licence");
  }
}

interface Reserving {
  readonly by?: string;
  readonly isTest?: boolean;
  readonly version?: Id<"vers">;
  readonly machine?: Id<"mach">;
  readonly order?: Id<"ordr">;
}

describe("D-10 quotas", () => {
  test("D-10 two jobs never reserve the same licensed unit", () => {
    const world = new Licensed();
    const licence = world.grant({ quota: 10 });
    expect([7, 4, 3, 1].map((units) => world.reserve(licence, units))).toEqual([
      "ok",
      "LICENCE_USED_UP",
      "ok",
      "LICENCE_USED_UP",
    ]);
    expect(world.use(licence, 7)).toBe("ok");
    expect(world.press("Mia", { kind: "press.release", licence, units: 3, test: false })).toBe("ok");
    expect(world.licence(licence)).toMatchObject({ quota: 10, used: 7, reserved: 0 });
    world.expectSound();
  });

  test("D-10 scrap is free up to what was agreed; beyond that each piece is a copy like any other", () => {
    const world = new Licensed();
    const licence = world.grant({ quota: 10, scrap: 2 });
    expect(world.reserve(licence, 8)).toBe("ok");
    expect(world.use(licence, 5, 3)).toBe("ok");
    expect(world.licence(licence)).toMatchObject({ used: 6, reserved: 3, scrapLeft: 0 });
    expect(world.use(licence, 0, 2)).toBe("LICENCE_USED_UP");
    expect(world.use(licence, 3, 1)).toBe("ok");
    expect(world.licence(licence)).toMatchObject({ used: 10, reserved: 0 });
  });

  test("D-10 units of test jobs are counted apart", () => {
    const world = new Licensed();
    const licence = world.grant({ quota: 0, tests: 2 });
    expect(world.reserve(licence, 1)).toBe("LICENCE_USED_UP");
    expect(world.reserve(licence, 3, { isTest: true })).toBe("LICENCE_USED_UP");
    expect(world.reserve(licence, 2, { isTest: true })).toBe("ok");
    expect(world.press("Mia", { kind: "press.release", licence, units: 1, test: true })).toBe("ok");
    expect(world.use(licence, 1, 1, true)).toBe("ok");
    expect(world.licence(licence)).toMatchObject({ used: 0, reserved: 0, testLeft: 0 });
  });

  test("D-10 what is reserved outlives the licence; nothing new is reserved, also before its timer runs", () => {
    const world = new Licensed();
    const [ended, revoked] = [world.grant(), world.grant()];
    for (const licence of [ended, revoked]) expect(world.reserve(licence, 4)).toBe("ok");
    expect(world.code("Ada", { kind: "licence.revoke", licence: revoked })).toBe("ok");
    const { until } = world.licence(ended);
    const reserve = (at: Nanos) => {
      const who = { version: world.subject, machine: undefined, order: undefined, units: 1, test: false };
      const ops = [{ kind: "press.reserve", licence: ended, ...who }];
      return codeOf(world.ledger.sendAny({ by: "Mia", ops, time: at }));
    };
    expect([reserve(until), reserve(addNanos(until, Nanos.of(1n)))]).toEqual(["ok", "WRONG_STATUS"]);
    expect([ended, revoked].map((it) => world.licence(it).status)).toEqual(["EXPIRED", "REVOKED"]);
    expect([world.use(ended, 5), world.use(revoked, 4)]).toEqual(["ok", "ok"]);
    expect(participantOf(world.ledger, "Ada")).toMatchObject({ openObjects: 1 });
    world.expectSound();
  });

  test("D-10 a licence is for its grantee, its version, its machine and its order", () => {
    const world = new Licensed();
    const machine = toId("mach", new Uint8Array(20).fill(1));
    const licence = world.grant();
    const other = world.register("Ada");
    expect(world.reserve(licence, 1, { by: "Max" })).toBe("NOT_YOURS");
    expect(world.reserve(licence, 1, { version: other })).toBe("LICENCE_DIFFERS");
    world.ledger.plant(licences, licence, { ...world.licence(licence), machine });
    const elsewhere = toId("mach", new Uint8Array(20).fill(2));
    expect(world.reserve(licence, 1, { machine: elsewhere })).toBe("LICENCE_DIFFERS");
    expect(world.reserve(licence, 1, { machine })).toBe("ok");
    const order = toId("ordr", new Uint8Array(20).fill(3));
    world.ledger.plant(licences, licence, { ...world.licence(licence), machine: undefined, order });
    expect([world.reserve(licence, 1), world.reserve(licence, 1, { order })]).toEqual([
      "LICENCE_DIFFERS",
      "ok",
    ]);
  });
});

describe("D-10 who gives and who takes", () => {
  test("D-10 a maker takes a licence where the terms stand, and gets the key from the owner", () => {
    const world = new Licensed({ policy: "licensed" });
    const take = { kind: "licence.take", version: world.subject, order: undefined, quota: 5 } as const;
    const receipt = world.ledger.send("Mia", { ...take, until: world.after(DAY) });
    const licence = idIn(receipt, "licence.granted", "licn", "licence");
    expect(world.licence(licence)).toMatchObject({ taken: true, quota: 5, scrapLeft: 0, testLeft: 0 });
    const open = ["Ada", "Mia"].map((name) => participantOf(world.ledger, name)?.openObjects);
    expect(open).toEqual([1, 1]);
    const wrappedKey = Uint8Array.of(1, 2, 3);
    expect(world.code("Mia", { kind: "licence.deliver", licence, wrappedKey })).toBe("NOT_YOURS");
    expect(world.code("Ada", { kind: "licence.deliver", licence, wrappedKey })).toBe("ok");
    expect(world.licence(licence).wrappedKey).toEqual(wrappedKey);
    expect(world.code("Mia", { kind: "licence.revoke", licence })).toBe("ok");
    expect(participantOf(world.ledger, "Mia")).toMatchObject({ openObjects: 0 });
    world.expectSound();
  });

  test("D-10 of a private version nobody takes a licence, and a new owner decides about the old ones", () => {
    const world = new Licensed({ policy: "private" });
    const take = { kind: "licence.take", version: world.subject, order: undefined, quota: 5 } as const;
    expect(world.code("Mia", { ...take, until: world.after(DAY) })).toBe("GRANTED_ONLY");
    const licence = world.grant();
    const design = world.designOf(world.subject);
    const terms = { to: world.ledger.id("Ben"), price: undefined, until: world.after(DAY) };
    expect(world.code("Ada", { kind: "design.offer", design, ...terms })).toBe("ok");
    const accept = { kind: "design.accept", design, head: world.subject, current: 1 } as const;
    expect(world.code("Ben", { ...accept, price: undefined })).toBe("ok");
    expect(world.code("Ada", { kind: "licence.revoke", licence })).toBe("NOT_YOURS");
    expect(world.code("Ben", { kind: "licence.revoke", licence })).toBe("ok");
    world.expectSound();
  });
});
