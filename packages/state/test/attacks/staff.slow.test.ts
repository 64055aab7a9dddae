/** Staff and capped API keys try to take or spoil their company's goods, with Cy as their accomplice. */
import { DAY, type Digest, type Id, must } from "@touchmark/core";
import type { GoodsEffectName, Named } from "@touchmark/engine";
import { beforeEach, describe, expect, test } from "vitest";
import { BOUNDS, Company } from "../../../engine/test/modules/identity/staff-world.ts";
import { type BillLine, installedLine, partLine } from "../../src/records/bills.ts";
import { lots } from "../../src/records/materials.ts";
import { units } from "../../src/records/units.ts";
import { idIn, plantRole } from "../modules/certification/world.ts";
import { BatchFixture } from "../modules/fabrication/batch-fixture.ts";
import { ADD_PARTNER } from "../modules/purchasing/outside-fixture.ts";
import { LOGGED, PurchasingFixture } from "../modules/purchasing/purchasing-fixture.ts";
import { digestOf } from "../support/parties.ts";

const CAP = { kind: "pay.cap", cost: { currency: "EUR", amount: 100 } };
const SIGNERS = [
  { role: "production", cap: [], refused: "APPROVAL_NEEDED" },
  { role: "integration", cap: [CAP], refused: "COST_UNKNOWN" },
] as const;

const billOp = (version: Id<"vers">, ...lines: readonly BillLine[]) => ({
  kind: "part.setBill",
  version,
  lines,
});
const installOp = (unit: Id<"unit">, into: Id<"unit">, slot = "a") => ({
  kind: "unit.install",
  unit,
  into,
  slot,
});
const loseOp = (lot: Id<"lot">, quantity: number) => ({ kind: "lot.lose", lot, quantity });
const grant = (effect: GoodsEffectName, quantity?: number, unit = "pcs") => ({
  effect,
  daily: quantity === undefined ? undefined : { quantity, unit },
});

let mia: Company;

describe.each(SIGNERS)("assemblies and orders: $role", ({ role, cap, refused }) => {
  let it: PurchasingFixture;
  beforeEach(() => {
    it = new PurchasingFixture();
    mia = new Company(it.ledger, "Mia").appoint("Mia", "insider", role);
  });
  const send = (...ops: readonly Named[]) => mia.code("insider", ...ops, ...cap);
  const allow = (...grants: readonly unknown[]) =>
    it.mustSend("Mia", { ...mia.updateOp("insider", role), grants });
  const orderFor = (version: Id<"vers">) => it.confirmed({ lines: [{ ...it.line(3, 1, 1), version }] });
  const oneValuable = () => installedLine({ version: it.version, quantity: 1 });

  function unitOf(version: Id<"vers">): Id<"unit"> {
    return must(it.produce(it.running({ ...it.stock(), version }), 1)[0], "a unit");
  }

  function partOfCy(): Id<"vers"> {
    plantRole(it.ledger, "Cy", "maker");
    const parts = [{ number: "W", revision: "", name: "", unit: "pcs" }];
    const receipt = it.send("Cy", { kind: "part.register", parts, currency: "EUR" });
    const version = idIn(receipt, "part.registered", "vers", "version");
    it.mustSend("Cy", { kind: "part.share", versions: [version], with: mia.id, mayMake: true });
    return version;
  }

  test("I-32 I-33 valuable units leave neither directly nor inside an ordered washer", () => {
    const [order, plain, washer, valuable] = [
      orderFor(it.part),
      unitOf(it.part),
      unitOf(it.part),
      it.liveUnit(),
    ];
    const [install, despatch] = [installOp(valuable, washer), it.despatchOp(washer, { order })];
    for (const ops of [[it.despatchOp(valuable)], [it.offerOp(valuable)], [install], [install, despatch]])
      expect(send(...ops)).toBe(refused);
    it.mustSend("Mia", install);
    expect(send(despatch)).toBe(refused);
    expect(send(it.despatchOp(plain, { order }))).toBe("ok");
    expect(mia.code("Mia", mia.request("insider", undefined, despatch), despatch)).toBe("ok");
  });

  test("I-32 an expired offer whose timer is late does not authorise a new one", () => {
    const id = it.liveUnit();
    it.mustSend("Mia", it.offerOp(id));
    const unit = must(it.ledger.view.get(units, id), "the unit");
    const offer = { ...must(unit.offer, "the offer"), until: it.ledger.now };
    it.ledger.plant(units, id, { ...unit, offer });
    expect(send(it.offerOp(id))).toBe(refused);
  });

  test("I-33 an order covers the parts of the approved bill, but none beside or inside them", () => {
    it.mustSend("Mia", billOp(it.part, oneValuable()));
    const [order, first, second, stuffed] = [
      orderFor(it.part),
      unitOf(it.part),
      unitOf(it.part),
      it.liveUnit(),
    ];
    it.mustSend("Mia", installOp(it.liveUnit(), stuffed));
    expect(send(installOp(it.liveUnit(), first))).toBe("ok");
    expect(send(installOp(it.liveUnit(), first, "b"))).toBe(refused);
    expect(send(installOp(stuffed, second))).toBe(refused);
    it.mustSend("Mia", installOp(stuffed, second));
    expect([first, second].map((unit) => send(it.despatchOp(unit, { order })))).toEqual(["ok", refused]);
  });

  test("I-33 a bill that staff wrote covers only the orders after its approval", () => {
    expect(send(billOp(it.part, oneValuable()))).toBe("ok");
    const [order, washer, valuable] = [orderFor(it.part), unitOf(it.part), it.liveUnit()];
    expect(send(installOp(valuable, washer))).toBe(refused);
    it.mustSend("Mia", billOp(it.part, oneValuable()));
    expect(send(installOp(valuable, washer))).toBe("ok");
    expect(send(it.despatchOp(washer, { order }))).toBe(refused);
    expect(send(it.despatchOp(washer, { order: orderFor(it.part) }))).toBe("ok");
  });

  test("I-33 the buyer cannot add to its own part's bill just before the confirmation", () => {
    const version = partOfCy();
    const order = it.placed({ lines: [{ ...it.line(1, 1, 1), version }] });
    it.mustSend("Cy", billOp(version, oneValuable()));
    it.mustSend("Mia", { kind: "purchase.confirm", purchase: order });
    const washer = unitOf(version);
    it.mustSend("Mia", installOp(it.liveUnit(), washer));
    expect(send(it.despatchOp(washer, { order }))).toBe(refused);
    expect(send(it.despatchOp(washer, { order: orderFor(version) }))).toBe("ok");
  });

  test("I-33 an escrow order does not carry parts that its bill omits", () => {
    const terms = { requiresInspection: false, requiresSeal: false };
    const [plain, stuffed] = [it.plantOrder({}, terms), it.plantOrder({}, terms)];
    it.orderUnits(plain);
    it.mustSend("Mia", installOp(it.liveUnit(), must(it.orderUnits(stuffed)[0], "a unit")));
    expect([plain, stuffed].map((order) => send({ kind: "order.ship", order }))).toEqual(["ok", refused]);
  });

  test("RT-8 a return does not carry parts that were installed after the delivery", () => {
    const [order, plain, washer, valuable] = [
      orderFor(it.part),
      unitOf(it.part),
      unitOf(it.part),
      it.liveUnit(),
    ];
    const deliveries = [plain, washer].map((unit) => it.despatched(unit, { order }));
    for (const shipment of deliveries) it.mustSend("Cy", it.receiveOp(shipment));
    it.sell(valuable, "Mia", "Cy");
    it.mustSend("Cy", installOp(valuable, washer));
    const cy = new Company(it.ledger, "Cy").appoint("Cy", "clerk", role);
    it.mustSend("Cy", { ...cy.updateOp("clerk", role), grants: [grant("transfer", 2)] });
    const terms = {
      purpose: "return",
      reason: "Bent",
      reopens: false,
      until: it.after(DAY),
      items: [{ item: 0, quantity: 1, credit: 1 }],
    };
    const codes = deliveries.map((shipment) =>
      cy.code("clerk", { kind: "shipment.adjust", shipment, reference: it.serial(), ...terms }, ...cap),
    );
    expect(codes).toEqual(["ok", refused]);
  });

  test("I-32 an ordered despatch does not cover another one in its transaction", () => {
    expect(send(it.despatchOp(1, { order: it.confirmed() }), it.despatchOp(900))).toBe(refused);
  });

  test("I-34 a daily quantity counts the parts of an assembly", () => {
    const washer = unitOf(it.part);
    it.mustSend("Mia", installOp(it.liveUnit(), washer));
    allow(grant("transfer", 1));
    expect(send(it.offerOp(washer))).toBe(refused);
    allow(grant("transfer", 2));
    expect(send(it.offerOp(washer))).toBe("ok");
  });

  test("I-34 a daily quantity covers one effect and unit, across operations, transactions and new terms", () => {
    const lose = (count: number) => loseOp(it.pieces, count);
    expect(send(lose(1))).toBe(refused);
    allow(grant("writeOff", 10));
    expect(send(loseOp(it.giveLot("Mia", 5), 1))).toBe(refused);
    expect(send(it.despatchOp(1))).toBe(refused);
    expect([send(lose(6), lose(5)), send(lose(6)), send(lose(5))]).toEqual([refused, "ok", refused]);
    it.mustSend("Mia", mia.updateOp("insider", role));
    expect([send(lose(5)), send(lose(4))]).toEqual([refused, "ok"]);
    it.ledger.wait(DAY);
    expect(send(lose(9))).toBe("ok");
    allow();
    expect(send(lose(1))).toBe(refused);
    expect(it.view.get(lots, it.pieces)?.lost).toBe(19);
  });

  test("OP-5 a return is a downgrade only if the goods lose a certificate", () => {
    it.mustSend("Mia", ADD_PARTNER);
    it.issue(it.pieces);
    const takeBackOp = (reference: string, token?: Digest) => {
      const items = [{ lot: it.pieces, quantity: 10 }];
      const deliver = { kind: "delivery.send", reference, partner: digestOf("Nord"), token, items };
      const lot = idIn(it.mustSend("Mia", deliver), "delivery.sent", "lot", "lot");
      return { kind: "delivery.takeBack", reason: "Bent", items: [{ lot, quantity: 10 }] };
    };
    const [fromSubcontractor, fromCustomer] = [takeBackOp("S"), takeBackOp("C", digestOf("C"))];
    allow(grant("outsideDelivery"));
    expect([send(fromSubcontractor), send(fromCustomer)]).toEqual(["ok", refused]);
    const codes = [9, 10].map((pieces) => {
      allow(grant("outsideDelivery"), grant("downgrade", pieces));
      return send(fromCustomer);
    });
    expect(codes).toEqual([refused, "ok"]);
  });

  test("I-34 a grant of outside deliveries covers their return, but no shipment", () => {
    it.mustSend("Mia", ADD_PARTNER);
    const items = [{ lot: it.pieces, quantity: 500 }];
    const deliver = {
      kind: "delivery.send",
      reference: "D",
      partner: digestOf("Nord"),
      token: digestOf("D"),
      items,
    };
    expect(send(deliver)).toBe(refused);
    allow(grant("outsideDelivery"));
    const lot = idIn(mia.send("insider", [deliver, ...cap]), "delivery.sent", "lot", "lot");
    expect(send({ kind: "delivery.takeBack", reason: "Bent", items: [{ lot, quantity: 1 }] })).toBe("ok");
    expect(send(it.despatchOp(1))).toBe(refused);
    allow(grant("outsideDelivery"), grant("transfer"));
    const mixed = { items: [it.portion(100), it.portion(1, lot)] };
    const codes = [LOGGED, {}].map((terms) => send(it.despatchOp(1, { ...mixed, ...terms })));
    expect(codes, "an outside delivery does not permit a logger").toEqual([refused, "ok"]);
  });
});

describe.each(SIGNERS)("material: $role", ({ role, cap, refused }) => {
  let it: BatchFixture;
  beforeEach(() => {
    it = new BatchFixture();
    mia = new Company(it.ledger, "Mia").appoint("Mia", "insider", role);
  });
  const send = (op: Named) => mia.code("insider", op, ...cap);
  const useOp = (version: Id<"vers">, lot: Id<"lot">, quantity: number, changes = {}) =>
    it.declareBatchOp({ version, quantity: 1, consumed: [{ lot, quantity }], ...changes });

  test("I-33 stock goes into a product only up to its approved bill", () => {
    const [blank, washer] = [it.part(), it.part()];
    const lot = it.imported({ version: blank });
    it.mustSend("Mia", billOp(washer, partLine(blank, 1)));
    expect(send(useOp(it.part(), lot, 900))).toBe(refused);
    expect(send(useOp(washer, lot, 900, { scrap: 899 }))).toBe(refused);
    it.mustSend("Mia", {
      ...mia.updateOp("insider", role),
      grants: [grant("downgrade"), grant("consumption", 2)],
    });
    const spills = [4, 3].map((count) => send(useOp(washer, lot, count, { deviation: "Spill" })));
    expect(spills).toEqual([refused, "ok"]);
    expect(send(useOp(washer, lot, 1))).toBe("ok");
  });

  test("I-33 another owner's bill counts only after the company has used it", () => {
    const op = it.declareBatchOp();
    it.mustSend("Mia", mia.updateOp("insider", role, 1_000));
    const sendPaid = (next: Named) =>
      mia.code("insider", next, ...cap.map((max) => ({ ...max, cost: { ...max.cost, amount: 1_000 } })));
    expect(sendPaid(op)).toBe(refused);
    it.mustSend("Mia", op);
    expect(sendPaid(it.declareBatchOp())).toBe("ok");
  });

  test("I-33 a machine cannot be given stock for a product without an approved bill", () => {
    const [blank, washer] = [it.part(), it.part()];
    const lot = it.imported({ version: blank });
    const open = it.openOp({ ...it.stock(), version: washer }, { lot, reserve: 900 });
    expect(send(open)).toBe(refused);
    it.mustSend("Mia", billOp(washer, partLine(blank, 1)));
    expect(send(open)).toBe("ok");
  });

  test("CO-5 no finished goods are reversed without a grant, even if all their inputs return", () => {
    const [fresh, expiring] = [it.imported(), it.imported({ bestBefore: it.after(DAY) })];
    it.programme();
    const reversals = ["plain", "certified", "passed", "expired"].map((kind) => {
      const lot = kind === "expired" ? expiring : fresh;
      const batch = it.make(useOp(it.part(), lot, 1));
      if (kind === "certified") it.certify("Cert", { kind: "lot", id: batch });
      if (kind === "passed") it.mustSend("Mia", it.sampleOp(batch));
      return it.reverseOp(batch, 1, [{ lot, quantity: 1 }]);
    });
    it.ledger.wait(300n * DAY);
    expect(reversals.map(send)).toEqual([refused, refused, refused, refused]);
    const grants = [grant("writeOff", 1), grant("consumption")];
    it.mustSend("Mia", { ...mia.updateOp("insider", role), grants });
    expect(reversals.map(send)).toEqual(["ok", refused, refused, refused]);
  });

  test("DV-4 a grant to return one input does not cover a deviation of the whole batch", () => {
    const [blank, washer] = [it.part(), it.part()];
    const lot = it.imported({ version: blank });
    it.mustSend("Mia", billOp(washer, partLine(blank, 1)));
    const batch = it.make(useOp(washer, lot, 100, { quantity: 100 }));
    const codes = [99, 100].map((pieces) => {
      const grants = [grant("consumption", 1), grant("downgrade", pieces)];
      it.mustSend("Mia", { ...mia.updateOp("insider", role), grants });
      return send(it.reverseOp(batch, 0, [{ lot, quantity: 1 }]));
    });
    expect(codes).toEqual([refused, "ok"]);
  });

  test("I-33 mapping valuable goods to a cheap part does not bring them within its bill", () => {
    const [blank, washer, valuable] = [it.part(), it.part(), it.make()];
    it.mustSend("Mia", billOp(washer, partLine(blank, 1)));
    const mappings = [{ version: blank, source: { kind: "version", version: it.version } }];
    expect(send({ kind: "part.map", mappings })).toBe("ok");
    expect(send(useOp(washer, valuable, 1))).toBe(refused);
    it.mustSend("Mia", useOp(washer, valuable, 1));
    expect(send(useOp(washer, valuable, 1))).toBe("ok");
  });

  test("I-33 a bill does not permit using good stock together with a recalled lot", () => {
    const [blank, washer] = [it.part(), it.part()];
    const [good, bad] = [it.imported({ version: blank }), it.imported({ version: blank })];
    it.mustSend("Mia", billOp(washer, partLine(blank, 100)));
    it.recall("Mia", { kind: "lot", id: bad });
    const consumed = [
      { lot: good, quantity: 99 },
      { lot: bad, quantity: 1 },
    ];
    expect(send(useOp(washer, bad, 100, { acknowledged: 1, consumed }))).toBe(refused);
    expect(send(useOp(washer, bad, 100, { acknowledged: 1 }))).toBe("ok");
  });

  test("I-32 a merge cannot let another supplier recall the stock later", () => {
    const stock = it.giveLot("Mia", 100);
    expect(send(it.mergeOp(stock, it.giveLot("Mia", 1)))).toBe(refused);
    expect(send(it.mergeOp(it.split(it.split(stock, 10), 5), stock))).toBe("ok");
  });

  test("I-32 a merge cannot let a reseller's laboratory fail the stock later", () => {
    const batch = it.make(it.importOp({ version: it.part("Max"), quantity: 1_000 }), "Max");
    const sold = (to: string) => it.pass(it.split(batch, 100, "Max"), "Max", to);
    const [stock, planted] = [it.merge(sold("Mia"), sold("Mia")), it.pass(sold("Cy"), "Cy", "Mia")];
    expect(send(it.mergeOp(stock, it.split(planted, 1)))).toBe(refused);
    expect(send(it.mergeOp(stock, sold("Mia")))).toBe("ok");
  });

  test("I-32 a company's own material is not merged with any that was sold, found or recycled", () => {
    plantRole(it.ledger, "Mia", "supplier");
    const own = () => idIn(it.mustSend("Mia", it.registerOp(100)), "lot.registered", "lot", "lot");
    const others = [
      it.pass(it.pass(own(), "Mia", "Cy"), "Cy", "Mia"),
      idIn(it.mustSend("Mia", it.countOp(it.giveLot("Mia", 1), 2)), "lot.found", "lot", "into"),
      idIn(it.mustSend("Mia", it.recycleOp(it.liveUnit())), "lot.registered", "lot", "lot"),
      own(),
    ];
    it.mustSend("Mia", { ...mia.updateOp("insider", role), grants: [grant("downgrade", 10, "mg")] });
    expect(others.map((lot) => send(it.mergeOp(own(), lot)))).toEqual([refused, refused, refused, "ok"]);
  });

  test("CO-12 an equal exchange of inputs cannot let another supplier recall the products later", () => {
    const [used, planted] = [it.giveLot("Mia", 100), it.giveLot("Mia", 1)];
    const batch = it.make(it.declareBatchOp({}, used));
    const amend = it.amendOp(batch, [{ lot: planted, quantity: 1 }], [{ lot: used, quantity: 1 }]);
    expect(send(amend)).toBe(refused);
    const lists = [["consumption"], ["downgrade"], ["consumption", "downgrade"]] as const;
    const results = lists.map((effects) => {
      it.mustSend("Mia", { ...mia.updateOp("insider", role), grants: effects.map((name) => grant(name)) });
      return send(amend);
    });
    expect(results).toEqual([refused, refused, "ok"]);
  });

  test("I-32 failing a batch needs the grant of warnings", () => {
    const fail = it.sampleOp(it.imported(), 2);
    expect(send(fail)).toBe(refused);
    it.mustSend("Mia", { ...mia.updateOp("insider", role), grants: [grant("warning")] });
    expect(send(fail)).toBe("ok");
  });
});

test("I-32 a capped key cannot recall, flag, scrap or retire goods, although its server can", () => {
  const it = new BatchFixture();
  mia = new Company(it.ledger, "Mia").appoint("Mia", "server", "integration");
  const ops = [
    it.recallOp({ kind: "version", id: must(it.lot(it.imported()).version, "a part") }),
    { kind: "unit.flag", unit: it.liveUnit(), flag: "stolen" },
    { kind: "unit.scrap", unit: it.liveUnit(), how: "recycled" },
    { kind: "unit.retire", unit: it.liveUnit(), how: "recycled" },
  ];
  for (const op of ops)
    expect([mia.code("server", op, CAP), mia.code("server", op)], op.kind).toEqual(["COST_UNKNOWN", "ok"]);
});

test("I-34 an administrator's appointees together stay within its own grants", () => {
  const it = new PurchasingFixture();
  mia = new Company(it.ledger, "Mia");
  const administers = { ...BOUNDS, roles: ["warehouse"] };
  it.mustSend("Mia", {
    ...mia.appointOp("desk", "administrator"),
    administers,
    grants: [grant("writeOff", 10)],
  });
  const codes = ["first", "second"].map((name) => {
    const grants = [grant("writeOff"), grant("transfer")];
    expect(mia.code("desk", { ...mia.appointOp(name, "warehouse"), grants })).toBe("ok");
    expect(mia.code(name, it.despatchOp(1))).toBe("APPROVAL_NEEDED");
    return mia.code(name, loseOp(it.pieces, 6));
  });
  expect(codes).toEqual(["ok", "APPROVAL_NEEDED"]);
});

test.each([
  ["its own", "COST_UNKNOWN"],
  ["a customer's", "ok"],
])("I-32 U-3 a workshop's capped key that ends the pass of %s assembly gets %s", (whose, code) => {
  const it = new BatchFixture();
  const [unit, part] = [it.liveUnit(), it.liveUnit()];
  it.mustSend("Mia", installOp(part, unit), it.inspectOp(unit));
  it.certify("Otto", { kind: "unit", id: unit });
  it.sell(unit, "Mia", whose === "its own" ? "Max" : "Cy");
  const organisation = it.ledger.id("Max");
  if (whose !== "its own")
    it.mustSend("Cy", { kind: "service.authorise", unit, organisation, until: it.after(DAY) });
  const workshop = new Company(it.ledger, "Max").appoint("Max", "server", "integration");
  const work = { work: "repair", summary: "", report: digestOf("report"), certificates: [] };
  const op = { kind: "service.record", unit, removed: [part], installed: [], ...work };
  expect(workshop.code("server", op, CAP)).toBe(code);
});

test("I-32 RC-9 a replacement does not carry parts that a capped key installed after its offer", () => {
  const it = new BatchFixture();
  const [recalled, version] = [it.recalledFromCy(), it.part()];
  it.mustSend("Mia", billOp(version, installedLine({ version: it.version, quantity: 1 })));
  const housing = must(it.produce(it.running({ ...it.stock(), version }), 1)[0], "a unit");
  const remedy = { kind: "replacement", unit: housing } as const;
  const accept = () => it.trySend("Cy", { ...it.acceptRemedyOp(recalled, remedy), partChanges: 1 });
  const maker = new Company(it.ledger, "Mia").appoint("Mia", "server", "integration");
  it.mustSend("Mia", it.offerRemedyOp(recalled, remedy));
  expect([maker.code("server", installOp(it.liveUnit(), housing), CAP), accept()]).toEqual([
    "ok",
    "TERMS_CHANGED",
  ]);
  it.mustSend("Mia", it.offerRemedyOp(recalled, remedy));
  expect(accept()).toBe("ok");
});
