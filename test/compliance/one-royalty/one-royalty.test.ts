/** SE-8: a maker cannot make two items genuine with one unit, and an honest maker is not blocked. */
import { type Id, must } from "@touchmark/core";
import { scratchCodes, seals } from "@touchmark/state";
import { describe, expect, test } from "vitest";
import { inboxesOf } from "../../../packages/services/test/indexer/inboxes.ts";
import { ItemWorld } from "./world.ts";

function ship(world: ItemWorld, order: Id<"ordr">): string {
  return world.trySend("Mia", { kind: "order.ship", order });
}

function takeCustody(world: ItemWorld, unit: Id<"unit">): void {
  world.mustSend("Cy", world.acceptOp(unit, { what: "custody" }));
}

function pay(world: ItemWorld, order: Id<"ordr">): string {
  world.mustSend("Cy", { kind: "order.confirm", order });
  return world.order(order).status;
}

async function inboxOf(world: ItemWorld, name: string) {
  const { ledger } = world;
  const inboxes = await inboxesOf(ledger, new Map([[name, ledger.id(name)]]), ledger.now);
  return must(inboxes.get(name), "an inbox").items;
}

/** Mia retires the unit's first seal, and her friend Max tries to activate another one in its slot. */
function reseal(world: ItemWorld, first: ReturnType<ItemWorld["sealed"]>): string {
  world.retire(first);
  return world.respond(world.bound(first.unit), "activate", "Max");
}

describe("a unit with a code and a seal", () => {
  test.each(["bound", "tagged"] as const)("RC-10 the code is refused once the unit is %s", async (attach) => {
    const world = new ItemWorld();
    const unit = world.coded();
    const mark = world[attach](unit);
    expect(world.useCode(unit)).toBe("UNIT_SEALED");

    expect(world.respond(mark, "activate", "Ivo")).toBe("ok");
    expect(world.useCode(unit)).toBe("UNIT_SEALED");
    expect(await world.isPresent(mark)).toBe(true);

    world.retire(mark);
    expect(world.useCode(unit)).toBe("UNIT_SEALED");
  });

  test("RC-10 the code works again if the seal is retired before its activation", () => {
    const world = new ItemWorld();
    const unit = world.coded();
    world.retire(world.bound(unit));
    expect(world.useCode(unit)).toBe("ok");
  });

  test("SE-3 after the code's use, the first seal needs a certifier and a further seal does not", async () => {
    const world = new ItemWorld();
    const unit = world.coded();
    expect(world.useCode(unit)).toBe("ok");

    const first = world.bound(unit);
    expect(world.respond(first, "activate", "Max")).toBe("ROLE_MISSING");
    expect(world.respond(first, "activate", "Cert")).toBe("ok");
    expect(world.respond(world.bound(unit, "base"), "activate", "Max")).toBe("ok");
    expect(await world.isPresent(first)).toBe(true);
  });

  test("SE-3 a certifier's activation of a further seal does not cover the seal that identifies the unit", () => {
    const world = new ItemWorld();
    const unit = world.coded();
    world.useCode(unit);

    const identifying = world.bound(unit);
    world.sealed(unit, "base", "Cert");
    expect(world.respond(identifying, "activate", "Max")).toBe("ROLE_MISSING");
  });

  test("SE-3 a maker needs no certifier to seal a unit of its own design after the code's use", () => {
    const world = new ItemWorld();
    world.registerOwnDesign();
    const unit = world.coded();
    world.useCode(unit);
    expect(world.respond(world.bound(unit), "activate", "Max")).toBe("ok");
  });

  test.each(["maker", "buyer"] as const)(
    "A-5 a seal that follows the code's use cannot ship before a certifier activates it for the %s",
    (activation) => {
      const world = new ItemWorld();
      const { order, unit } = world.ordered({ requiresSeal: true, activation });
      world.useCode(world.coded(unit));

      const seal = world.bound(unit);
      expect(world.respond(seal, "activate", "Mia")).toBe("ROLE_MISSING");
      expect(ship(world, order)).toBe("NOT_READY_TO_SHIP");

      world.prove(seal, "activate", "Cert");
      expect(ship(world, order)).toBe("ok");
    },
  );
});

describe("a unit from before ledger version 3", () => {
  /** Version 2 accepted the code of a sealed unit, and recorded nothing about the code in a seal. */
  function plantCodeUse(world: ItemWorld, unit: Id<"unit">): void {
    const code = must(world.view.get(scratchCodes, unit), "a code");
    const firstUse = { at: world.ledger.now, nonce: new Uint8Array(16) };
    world.ledger.plant(scratchCodes, unit, { ...code, firstUse });
  }

  test("SE-3 the buyer activates a seal that is in transit with a used code, and pays", async () => {
    const world = new ItemWorld();
    const { order, unit } = world.ordered({ requiresSeal: true, activation: "buyer" });
    const seal = world.bound(world.coded(unit));
    expect(world.view.get(seals, seal.seal)).not.toHaveProperty("followsCode", true);
    expect(ship(world, order)).toBe("ok");
    plantCodeUse(world, unit);

    expect(world.respond(seal, "activate", "Cy")).toBe("ok");
    takeCustody(world, unit);
    expect(pay(world, order)).toBe("SETTLED");
    expect(await world.isPresent(seal)).toBe(true);
  });

  test("SE-3 a unit with an active seal and a used code ships, settles and stays genuine", async () => {
    const world = new ItemWorld();
    const { order, unit } = world.ordered({ requiresSeal: true, activation: "maker" });
    const seal = world.sealed(world.coded(unit), "lid", "Mia");
    plantCodeUse(world, unit);

    expect(ship(world, order)).toBe("ok");
    takeCustody(world, unit);
    expect(pay(world, order)).toBe("SETTLED");
    expect(await world.isPresent(seal)).toBe(true);
  });

  test("SE-3 a code that was used before the upgrade counts for a seal that is bound after it", () => {
    const world = new ItemWorld();
    const unit = world.coded();
    plantCodeUse(world, unit);
    expect(world.respond(world.bound(unit), "activate", "Max")).toBe("ROLE_MISSING");
  });

  test("A-5 an order that shipped with an unsealed slot can settle", () => {
    const world = new ItemWorld();
    const { order, unit } = world.ordered({ requiresSeal: true, activation: "maker" });
    world.sealed(unit, "base", "Mia");
    ship(world, order);
    world.plantUnit(unit, { unsealedSlots: ["lid"] });

    takeCustody(world, unit);
    expect(pay(world, order)).toBe("SETTLED");
  });
});

describe("a maker's own design", () => {
  test.each([
    [0, true, "ROLE_MISSING"],
    [100, true, "ROLE_MISSING"],
    [100, false, "ok"],
  ])("SE-3 at the price %i, if a contest is upheld (%s), a friend's reseal is %s", (price, upheld, code) => {
    const world = new ItemWorld();
    const version = world.registerOwnDesign({ price });
    const first = world.sealed();
    world.contest(version, upheld);
    expect(reseal(world, first)).toBe(code);
  });

  test.each([
    [1_000, "ROLE_MISSING"],
    [0, "ok"],
  ])("SE-3 after a contest of a parent that earns %i bps is upheld, a friend's reseal is %s", (bps, code) => {
    const world = new ItemWorld();
    const { parent } = world.registerOwnDerivedDesign(bps);
    const first = world.sealed();
    world.contest(parent, true);
    expect(reseal(world, first)).toBe(code);
  });

  test("SE-3 a certifier can still replace a seal after a contest is upheld", async () => {
    const world = new ItemWorld();
    const version = world.registerOwnDesign({ price: 100 });
    const first = world.sealed();
    world.contest(version, true);

    world.retire(first);
    expect(await world.isPresent(world.sealed(first.unit, "lid", "Cert"))).toBe(true);
  });
});

describe("an ordered unit", () => {
  /** Mia retires the activated seal, and activates the next one in another slot. */
  function sealInOtherSlot(world: ItemWorld, unit: Id<"unit">): void {
    world.retire(world.sealed(unit, "lid", "Mia"));
    world.sealed(unit, "base", "Mia");
  }

  test("A-5 an unsealed slot stops an order that requires seals, until a certifier seals it", async () => {
    const world = new ItemWorld();
    const { order, unit } = world.ordered({ requiresSeal: true, activation: "maker" });
    sealInOtherSlot(world, unit);
    expect(ship(world, order)).toBe("NOT_READY_TO_SHIP");
    expect((await inboxOf(world, "Mia")).map((it) => it.action)).toContain("order.unblock");

    world.sealed(unit, "lid", "Cert");
    expect(ship(world, order)).toBe("ok");
  });

  function suspendPart(world: ItemWorld, unit: Id<"unit">): void {
    const part = world.sealed();
    world.mustSend("Mia", { kind: "seal.suspend", seal: part.seal });
    world.install(part.unit, unit);
  }

  function flagStolen(world: ItemWorld, unit: Id<"unit">): void {
    world.mustSend("Mia", { kind: "unit.flag", unit, flag: "stolen" });
  }

  function replaceOpenedSeal(world: ItemWorld, unit: Id<"unit">): void {
    const opened = world.sealed(unit, "lid", "Mia");
    world.tamper(opened);
    world.retire(opened);
    world.sealed(unit, "lid", "Cert");
  }

  /** Ships an order that requires no seal, and returns the buyer's notice. */
  async function noticeAfter(activation: "maker" | "buyer", change: typeof flagStolen) {
    const world = new ItemWorld();
    const { order, unit } = world.ordered({ requiresSeal: false, activation });
    change(world, unit);
    expect(ship(world, order)).toBe("ok");
    takeCustody(world, unit);

    const item = (await inboxOf(world, "Cy")).find((it) => it.notice !== undefined);
    const { otherwise, notice } = must(item, "a notice");
    return { unit, otherwise, listed: notice?.unitsWithWarnings, reasons: await world.reasonsForBuyer(unit) };
  }

  test("A-6 the notice names a seal that the buyer cannot activate, because it follows a used code", async () => {
    const { unit, listed } = await noticeAfter("buyer", (world, ordered) => {
      world.coded(ordered);
      world.useCode(ordered);
      world.bound(ordered);
    });
    expect(listed).toEqual([unit]);
  });

  test.each([
    ["an unsealed slot", sealInOtherSlot],
    ["a part with a suspended seal", suspendPart],
    ["a flag", flagStolen],
    ["an opened seal that was replaced", replaceOpenedSeal],
  ])("A-6 the notice gives the reason of a seal check for %s", async (_, change) => {
    const { unit, otherwise, listed, reasons } = await noticeAfter("maker", change);
    const expected = reasons.filter((it) => it.code !== "NO_SEAL");

    expect(expected).not.toEqual([]);
    for (const { message } of expected) expect(otherwise).toContain(message.replace(/ \(Slot: .*/, ""));
    expect(listed).toEqual([unit]);
  });

  test.each([
    ["no seal", () => {}],
    ["a seal that the buyer will activate", (world: ItemWorld, unit: Id<"unit">) => void world.bound(unit)],
    ["a part without a seal", (world: ItemWorld, unit: Id<"unit">) => world.install(world.liveUnit(), unit)],
  ])("A-6 the notice has no warning for an unpaid unit with %s", async (_, change) => {
    const { otherwise, listed } = await noticeAfter("buyer", change);
    expect(otherwise).not.toContain("Warning");
    expect(listed).toEqual([]);
  });
});
