import { DAY, Duration, HOUR, type Id, must, toId } from "@touchmark/core";
import { allows } from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { bills, installedLine, materialLine, partLine, subOrders } from "../../../src/records/bills.ts";
import { jobs } from "../../../src/records/fabrication.ts";
import { orders } from "../../../src/records/orders.ts";
import { codeOf } from "../../support/ledger.ts";
import { amount, free } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn, quantity } from "../certification/world.ts";
import { BillFixture, BOND } from "./bill-fixture.ts";

function ship(it: BillFixture, order: Id<"ordr">): string {
  return it.code("Mia", { kind: "order.ship", order });
}

function one(version: Id<"vers">) {
  return { version, quantity: 1 };
}

describe("registration", () => {
  test("BM-1 a bill that no order could meet is refused", () => {
    const it = new BillFixture();
    const register = (...bill: { version: Id<"vers">; quantity: number }[]) =>
      it.code("Ada", it.registerOp("Ada", { bill: bill.map(installedLine) }));
    expect(register({ version: it.hub, quantity: 15 }, one(it.clip))).toBe("ok");
    expect(register({ version: it.hub, quantity: 16 }, one(it.clip))).toBe("BILL_TOO_LARGE");
    expect(register(one(it.hub), one(it.hub))).toBe("ok");
    expect(register(one(toId("vers", new Uint8Array(20))))).toBe("NOT_FOUND");
    it.send("Ben", { kind: "design.retire", version: it.hub });
    expect(register(one(it.hub))).toBe("WRONG_STATUS");
  });

  test("BM-1 only a listed version's record shows its material classes", () => {
    const it = new BillFixture();
    const pla = { class: "PLA", unit: "mg", min: quantity(2), max: quantity(3) };
    const bill = [materialLine(pla), partLine(it.hub, 1), materialLine(pla)];
    expect(it.version(it.part({ bill })).materials).toEqual([{ ...pla, min: 4, max: 6 }]);
    expect(it.version(it.part({ bill, policy: "private" })).materials).toEqual([]);
  });

  test("BM-1 a revision cannot change the parts of an existing order", () => {
    const it = new BillFixture();
    const order = it.accepted();
    it.revise("Ada", it.designOf(it.wheel), { policy: "open", bill: [installedLine(one(it.part()))] });
    it.fit(it.make(order), it.hub, it.clip, it.clip);
    expect(ship(it, order)).toBe("ok");
  });
});

describe("bills of parts", () => {
  test("BM-7 only the owner sets a bill, and only that of a part", () => {
    const it = new BillFixture();
    const [board, lines] = [it.numberedPart(), [installedLine(one(it.hub))]];
    expect([it.setBill(board, lines, "Max"), it.setBill(it.wheel, lines, "Ada")]).toEqual([
      "NOT_YOURS",
      "WRONG_STATUS",
    ]);
    expect([it.setBill(board, lines), it.setBill(board, [])]).toEqual(["ok", "ok"]);
    expect(it.ledger.view.get(bills, board)).toBeUndefined();
    it.expectLedgerInvariants();
  });

  test("BM-7 attack: the buyer cannot add lines once a maker may have priced the part", () => {
    const it = new BillFixture();
    const board = it.numberedPart();
    it.send("Mia", it.placeOp("Max", it.agreement(board, 1)));
    expect(it.setBill(board, [partLine(it.hub, 1)])).toBe("BILL_FIXED");
  });

  test("BM-1 a bill takes 256 lines, but not its own part or a substitute in another unit", () => {
    const it = new BillFixture();
    const board = it.numberedPart();
    const hubOr = (...substitutes: Id<"vers">[]) =>
      ({ ...partLine(it.hub, 1), item: { kind: "version", version: it.hub, substitutes } }) as const;
    expect(
      it.setBill(
        board,
        Array.from({ length: 256 }, () => hubOr(it.clip, it.wheel)),
      ),
    ).toBe("ok");
    expect(it.setBill(board, [hubOr(board)])).toBe("BILL_LINE_INVALID");
    expect(it.setBill(board, [hubOr(it.numberedPart("Mia", "mg"))])).toBe("BILL_LINE_INVALID");
  });

  test("BM-6 a supplier's lot meets a line only after the bill's owner has mapped it", () => {
    const it = new BillFixture();
    const [board, own, theirs] = [it.numberedPart(), it.numberedPart(), it.numberedPart("Max")];
    it.send("Max", { kind: "part.share", versions: [theirs], with: it.ledger.id("Mia"), mayMake: true });
    const batch = {
      kind: "batch",
      number: "B1",
      scrap: quantity(0),
      licence: undefined,
      maxPerUnit: undefined,
      bestBefore: undefined,
      pieces: undefined,
      programme: undefined,
    } as const;
    const lot = idIn(
      it.ledger.send("Mia", {
        kind: "job.declare",
        output: { ...batch, version: theirs, quantity: quantity(99) },
        consumed: [],
      }),
      "batch.made",
      "lot",
      "lot",
    );
    it.setBill(board, [partLine(own, 2), partLine(own, 1)]);
    const make = (used: number) =>
      codeOf(
        it.ledger.send("Mia", {
          kind: "job.declare",
          output: { ...batch, number: "B2", version: board, quantity: quantity(10) },
          consumed: [{ lot, quantity: quantity(used) }],
        }),
      );
    expect(make(30)).toBe("MATERIAL_MISMATCH");
    it.send("Mia", {
      kind: "part.map",
      mappings: [{ version: own, source: { kind: "version", version: theirs } }],
    });
    expect([29, 31, 30].map(make)).toEqual(["MASS_OUT_OF_BOUNDS", "MASS_OUT_OF_BOUNDS", "ok"]);
    expect(it.setBill(board, [])).toBe("BILL_FIXED");
  });
});

describe("readers", () => {
  function readersOfBill({ ledger }: BillFixture, key: Id<"vers">): readonly string[] {
    const { view: state, now } = ledger;
    return ["Ada", "Ben", "Cy", "Mia", "Max", "Arb"].filter((name) =>
      allows(
        bills.visibility,
        { id: ledger.id(name), state, now, isBusiness: true },
        { key, value: state.get(bills, key) },
      ),
    );
  }

  test("D-13 a listed version's bill is for its owner and makers, and then for the parties to an order", () => {
    const it = new BillFixture();
    expect(readersOfBill(it, it.wheel)).toEqual(["Ada", "Mia", "Max"]);
    it.accepted();
    expect(readersOfBill(it, it.wheel)).toEqual(["Ada", "Cy", "Mia", "Max", "Arb"]);
  });

  test("D-13 attack: ordering a private version opens its bill only if the buyer is a party", () => {
    const it = new BillFixture();
    const id = it.register("Ada", { policy: "private", bill: [installedLine(one(it.hub))] });
    it.send("Cy", it.placeOp("Max", it.agreement(id, 1)));
    expect(readersOfBill(it, id)).toEqual(["Ada"]);
    const limits = {
      machine: undefined,
      order: undefined,
      quota: 1,
      scrap: 0,
      tests: 0,
      until: it.after(DAY),
    };
    it.send("Ada", {
      kind: "licence.grant",
      subject: { kind: "version", id },
      grantee: it.ledger.id("Cy"),
      ...limits,
    });
    it.send("Cy", it.placeOp("Mia", it.agreement(id, 1)));
    expect(readersOfBill(it, id)).toEqual(["Ada", "Cy", "Mia", "Arb"]);
  });
});

describe("shipping", () => {
  test.each([
    ["no parts", []],
    ["a missing part", ["hub", "clip"]],
    ["the right number of the wrong parts", ["hub", "hub", "clip"]],
    ["an extra part", ["hub", "clip", "clip", "clip"]],
  ] as const)("BM-2 an assembly with %s cannot ship", (_, parts) => {
    const it = new BillFixture();
    const order = it.accepted();
    it.fit(it.make(order), ...parts.map((name) => it[name]));
    expect(ship(it, order)).toBe("NOT_READY_TO_SHIP");
  });

  test("BM-2 a part of another version of the same design, or a failed part, does not count", () => {
    const it = new BillFixture();
    const order = it.accepted();
    const wheel = it.make(order);
    const [newer] = it.fit(
      wheel,
      it.revise("Ben", it.designOf(it.hub), { policy: "open" }),
      it.clip,
      it.clip,
    );
    expect(ship(it, order)).toBe("NOT_READY_TO_SHIP");
    const failed = it.stock(it.hub);
    it.fail(failed);
    it.send(
      "Mia",
      { kind: "unit.remove", unit: must(newer, "a part") },
      { ...it.installOp(failed, wheel), acknowledged: 1 },
    );
    expect(ship(it, order)).toBe("NOT_READY_TO_SHIP");
    it.send("Mia", { kind: "unit.remove", unit: failed });
    it.fit(wheel, it.hub);
    expect(ship(it, order)).toBe("ok");
  });

  test("BM-2 a substitute meets only one line, and an optional part can be left out", () => {
    const it = new BillFixture();
    const clip = installedLine(one(it.clip));
    const item = { kind: "version", version: it.hub, substitutes: [it.clip] } as const;
    const order = it.accepted(it.part({ bill: [{ ...clip, isOptional: true }, { ...clip, item }, clip] }));
    const unit = it.make(order);
    it.fit(unit, it.clip);
    expect(ship(it, order)).toBe("NOT_READY_TO_SHIP");
    it.fit(unit, it.clip);
    expect(ship(it, order)).toBe("ok");
    it.expectLedgerInvariants();
  });

  test("BM-2 every unit of the order needs its parts, and they cannot be taken out during delivery", () => {
    const it = new BillFixture();
    const order = it.accepted(it.wheel, 2);
    const [hub] = it.fit(it.make(order), it.hub, it.clip, it.clip);
    expect(ship(it, order)).toBe("NOT_READY_TO_SHIP");
    it.fit(must(it.order(order).units[0], "a unit"), it.hub, it.clip, it.clip);
    expect(ship(it, order)).toBe("ok");
    expect(it.code("Mia", { kind: "unit.remove", unit: must(hub, "a part") })).toBe("WRONG_STATUS");
    it.expectLedgerInvariants();
  });

  test("BM-3 a maker cannot hide missing parts in a subassembly, before or after installing it", () => {
    const it = new BillFixture();
    const order = it.accepted(it.assembly([one(it.wheel)]));
    const [axle, wheel] = [it.make(order), it.stock(it.wheel)];
    const [hub] = it.fit(wheel, it.hub, it.clip);
    expect(it.code("Mia", it.installOp(wheel, axle))).toBe("SUBASSEMBLY_INCOMPLETE");
    it.fit(wheel, it.clip);
    it.send("Mia", it.installOp(wheel, axle));
    expect(it.code("Mia", { kind: "unit.remove", unit: must(hub, "a part") })).toBe("WRONG_STATUS");
    expect(ship(it, order)).toBe("ok");
    it.expectLedgerInvariants();
  });

  test("BM-3 a unit without a bill accepts an incomplete part", () => {
    const it = new BillFixture();
    expect(it.code("Mia", it.installOp(it.stock(it.wheel), it.stock(it.hub)))).toBe("ok");
  });

  test("BM-6 a job must consume exactly the bought-in parts that the version lists", () => {
    const it = new BillFixture();
    const bearings = { class: "bearing", unit: "pcs", min: quantity(2), max: quantity(2) };
    const order = it.accepted(
      it.register("Ada", { policy: "open", bill: [materialLine(bearings), installedLine(one(it.hub))] }),
    );
    expect(() => it.make(order)).toThrow(/MASS_OUT_OF_BOUNDS/);
  });
});

describe("sub-orders", () => {
  const KINDS = ["order.place", "offer.take", "rfq.publish"] as const;

  test.each(KINDS)("BM-4 %s can be linked only by the maker, and only while it makes the parent", (kind) => {
    const it = new BillFixture();
    const parent = it.accepted();
    expect(it.code("Cy", it.subOrderOp(kind, parent, it.hub, 1))).toBe("NOT_YOURS");
    it.fit(it.make(parent), it.hub, it.clip, it.clip);
    it.send("Mia", it.subOrderOp(kind, parent, it.hub, 1), { kind: "order.ship", order: parent });
    expect(it.code("Mia", it.subOrderOp(kind, parent, it.clip, 1))).toBe("WRONG_STATUS");
    it.expectLedgerInvariants();
  });

  test("BM-4 open orders and RFQs together cannot exceed the need, and an ended one frees its share", () => {
    const it = new BillFixture();
    const parent = it.accepted(it.wheel, 2);
    const placed = it.send("Mia", it.subOrderOp("order.place", parent, it.clip, 1));
    it.send(
      "Mia",
      it.subOrderOp("rfq.publish", parent, it.clip, 2),
      it.subOrderOp("order.place", parent, it.hub, 2),
    );
    const take = (count: number) => it.code("Mia", it.subOrderOp("offer.take", parent, it.clip, count));
    expect([take(2), take(1), take(1)]).toEqual(["PARTS_ALREADY_ORDERED", "ok", "PARTS_ALREADY_ORDERED"]);
    it.send("Mia", { kind: "order.withdraw", order: idIn(placed, "order.placed", "ordr", "order") });
    it.ledger.wait(HOUR);
    expect([take(4), take(3)]).toEqual(["PARTS_ALREADY_ORDERED", "ok"]);
    it.expectLedgerInvariants();
  });

  test("BM-4 a maker can replace a supplier that has not shipped by its final deadline, during the notice", () => {
    const it = new BillFixture();
    const parent = it.accepted(it.wheel, 1, { lateMax: Duration.of(5n * DAY) });
    const placed = it.send("Mia", it.subOrderOp("order.place", parent, it.hub, 1));
    const order = idIn(placed, "order.placed", "ordr", "order");
    it.send("Max", { kind: "order.accept", order, licence: undefined });
    const replace = () => it.code("Mia", it.subOrderOp("order.place", parent, it.hub, 1));
    it.ledger.wait(10n * DAY);
    expect(replace()).toBe("PARTS_ALREADY_ORDERED");
    it.ledger.wait(2n * DAY);
    expect([it.order(order).status, replace(), replace()]).toEqual([
      "OVERDUE",
      "ok",
      "PARTS_ALREADY_ORDERED",
    ]);
    it.expectLedgerInvariants();
  });

  test("BM-4 a bid wins even after the parent has been cancelled, and the sub-order stays linked", () => {
    const it = new BillFixture();
    const parent = it.accepted();
    const rfq = idIn(
      it.send("Mia", it.subOrderOp("rfq.publish", parent, it.hub, 1)),
      "rfq.published",
      "rfq",
      "rfq",
    );
    const resources = { kit: undefined, licence: undefined, machine: undefined, qualifications: [] };
    it.send("Max", { kind: "rfq.bid", rfq, unitPrice: amount(400), dueAt: it.after(DAY), ...resources });
    it.send("Mia", { kind: "order.propose", order: parent, proposal: { kind: "cancel" } });
    it.send("Cy", { kind: "order.approve", order: parent, proposal: { kind: "cancel" } });
    it.ledger.wait(HOUR);
    const order = must(it.ledger.view.get(subOrders, parent)?.[0]?.order, "the awarded order");
    expect(it.order(order)).toMatchObject({ parent, status: "ACCEPTED", terms: { unitPrice: 400 } });
    it.expectLedgerInvariants();
  });

  test("BM-4 the buyer cannot read a sub-order, and the supplier can read neither the parent nor its list", () => {
    const it = new BillFixture();
    const parent = it.accepted();
    const order = idIn(
      it.send("Mia", it.subOrderOp("order.place", parent, it.hub, 1)),
      "order.placed",
      "ordr",
      "order",
    );
    const { view: state, now } = it.ledger;
    const reads = (name: string) => {
      const member = { id: it.ledger.id(name), state, now };
      return [
        ...[parent, order].map((key) => allows(orders.visibility, member, { key, value: it.order(key) })),
        allows(subOrders.visibility, member, { key: parent, value: state.get(subOrders, parent) }),
      ];
    };
    expect(["Cy", "Max", "Mia"].map(reads)).toEqual([
      [true, false, true],
      [false, true, false],
      [true, true, true],
    ]);
  });
});

test("A-10 A-11 a maker whose part was retired keeps its bond only if it disputes the overdue order", () => {
  for (const isDisputed of [false, true]) {
    const it = new BillFixture();
    const before = free(it.ledger, "Cy");
    const order = it.accepted(it.wheel, 2);
    it.make(order, 1);
    const job = it.openJob({ kind: "order", order }, 1);
    it.send("Ben", { kind: "design.retire", version: it.hub });
    it.ledger.wait(11n * DAY);
    expect([it.order(order).status, it.ledger.view.get(jobs, job)?.status]).toEqual(["OVERDUE", "ABORTED"]);
    it.expectLedgerInvariants();
    if (isDisputed) it.send("Mia", { kind: "order.dispute", order, digest: digestOf("no hubs") });
    for (let period = 0; period < 2; period++) it.ledger.wait(15n * DAY);
    const { status, terms } = it.order(order);
    const gain = free(it.ledger, "Cy") - before;
    expect([status, gain]).toEqual(["SETTLED", isDisputed ? 0 : BOND - terms.arbiterFee]);
    it.expectLedgerInvariants();
  }
});
