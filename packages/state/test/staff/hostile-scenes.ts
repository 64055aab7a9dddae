/** The scenes that no story has: those that need a hostile preparation, and a few that only staff can play. */
import { DAY, must } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import { Company } from "../../../engine/test/modules/identity/staff-world.ts";
import { PAY_IN_FULL } from "../../src/modules/trade/orders/outcome.ts";
import { installedLine, partLine } from "../../src/records/bills.ts";
import { idIn } from "../modules/certification/world.ts";
import { BatchFixture } from "../modules/fabrication/batch-fixture.ts";
import { OUTSIDE } from "../modules/purchasing/purchasing-fixture.ts";
import { ON_TERMS, ReturnFixture } from "../modules/purchasing/return-fixture.ts";
import { load } from "../stories/files.ts";
import { playStory } from "../stories/run.ts";
import type { Ledger } from "../support/ledger.ts";
import { digestOf, keyOf } from "../support/parties.ts";
import { Deal } from "./order-states.ts";
import type { Scene } from "./scenes.ts";
import { sendAsClerk } from "./signers.ts";

type Scenes = Readonly<Record<string, () => Scene>>;

export function scene(
  { ledger }: { readonly ledger: Ledger },
  company: string,
  ...ops: readonly Named[]
): Scene {
  return { ledger, company: ledger.id(company), ops };
}

/** Plays a story up to the line that contains `stopAt`. */
export function story(file: string, stopAt?: string) {
  const { ledger, names } = playStory(load(file, stopAt), load);
  return { ledger, id: (name: string) => must(names.ids.get(name), name) };
}

/** Cy owes Mia 1,000 cents. */
export function invoiced() {
  const world = new ReturnFixture();
  const { shipment } = world.delivery(ON_TERMS);
  return { world, shipment, receivable: must(world.invoiceOf(shipment).receivables[0], "a receivable") };
}

function voidedPayment(releaser: string): Scene {
  const world = new ReturnFixture();
  const parties = { releaser: world.ledger.id(releaser), payee: world.ledger.id("Mia") };
  const held = world.mustSend("Cy", {
    kind: "pay.hold",
    currency: "EUR",
    amount: 5_000,
    ...parties,
    until: world.after(DAY),
  });
  return scene(world, "Mia", { kind: "pay.void", hold: idIn(held, "pay.held", "hold", "hold") });
}

const CLAIMS: Scenes = {
  "the payee voids a payment that it could collect": () => voidedPayment("Mia"),
  "the payee voids a payment that a third party would release": () => voidedPayment("Max"),

  "a whole invoice is credited": () => {
    const { world, shipment } = invoiced();
    return scene(world, "Mia", world.creditOp(shipment, 1_000));
  },
};

/** Mia has a pump whose bill lists one motor, and one such pump. */
function withPump(world: ReturnFixture) {
  const version = world.part;
  const lines = [installedLine({ version: world.version, quantity: 1 })];
  world.mustSend("Mia", { kind: "part.setBill", version, lines });

  const pump = must(world.produce(world.running({ ...world.stock(), version }), 1)[0], "a pump");
  const motor = world.liveUnit();
  world.mustSend("Mia", { kind: "unit.install", unit: motor, into: pump, slot: "motor" });

  const order = world.confirmed({ lines: [world.line(1, 0, 1)] });
  return { pump, motor, order };
}

const PURCHASES: Scenes = {
  "a free sample comes back without its motor, and is to be delivered again": () => {
    const world = new ReturnFixture();
    const { pump, motor, order } = withPump(world);
    const shipment = world.despatched(pump, { order });
    world.mustSend("Cy", world.receiveOp(shipment), { kind: "unit.remove", unit: motor });

    return scene(world, "Mia", world.receiveOp(world.adjustment(shipment, 1, { reopens: true })));
  },

  "an ordered pump leaves with a second motor": () => {
    const world = new ReturnFixture();
    const { pump, order } = withPump(world);
    world.mustSend("Mia", { kind: "unit.install", unit: world.liveUnit(), into: pump, slot: "spare" });

    return scene(world, "Mia", world.despatchOp(pump, { order }));
  },

  "a whole delivery comes back for its full price": () => {
    const world = new ReturnFixture();
    const { shipment } = world.delivery();
    return scene(world, "Mia", world.receiveOp(world.adjustment(shipment, 100)));
  },

  "the buyer returns a delivery, and orders it again": () => {
    const world = new ReturnFixture();
    const { shipment } = world.delivery();
    return scene(world, "Cy", world.adjustOp(shipment, 100, { reopens: true }));
  },

  "the buyer accepts a higher receipt": () => {
    const world = new ReturnFixture();
    const { shipment } = world.delivery({}, 50);
    return scene(world, "Cy", world.receiveOp(world.adjustment(shipment, 50, { purpose: "raise" })));
  },

  "the buyer agrees to a higher price": () => {
    const world = new ReturnFixture();
    return scene(world, "Cy", world.proposed("Mia", world.confirmed(), world.line(100, 50, 1)));
  },

  "the buyer proposes a higher price": () => {
    const world = new ReturnFixture();
    return scene(world, "Cy", world.proposeOp(world.confirmed(), world.line(100, 50, 1)));
  },

  "the supplier agrees to deliver more for nothing": () => {
    const world = new ReturnFixture();
    return scene(world, "Mia", world.proposed("Cy", world.confirmed(), world.line(1_000, 0, 1)));
  },

  "an order is paid outside the ledger": () => {
    const world = new ReturnFixture();
    return scene(world, "Cy", world.createOp({ payment: OUTSIDE.payment, lines: [world.line(100, 50, 1)] }));
  },
};

/** Cy has the three units of its order with Mia, which would settle in full. */
function deliveredOrder() {
  const delivered = story("bracket-delivered.story", "order.confirm");
  return { ...delivered, order: delivered.id("three") };
}

const FULL_REFUND = {
  kind: "settle",
  ruling: { ...PAY_IN_FULL, buyerBps: 10_000, bondBps: 10_000 },
  inspectionEarned: 1_200,
  handovers: 3,
};

const ORDERS: Scenes = {
  "the maker proposes to refund everything": () => {
    const world = deliveredOrder();
    return scene(world, "Mia", { kind: "order.propose", order: world.order, proposal: FULL_REFUND });
  },

  "the maker agrees to refund everything": () => {
    const world = deliveredOrder();
    const terms = { order: world.order, proposal: FULL_REFUND };
    world.ledger.sendAny({ by: "Cy", ops: [{ kind: "order.propose", ...terms }] });

    return scene(world, "Mia", { kind: "order.approve", ...terms });
  },

  "the maker disputes an order that would pay it in full": () => {
    const world = deliveredOrder();
    return scene(world, "Mia", { kind: "order.dispute", order: world.order, digest: digestOf("nothing") });
  },

  "the maker disputes an order whose units the buyer has not collected": () => {
    const world = story("bracket-void.story", "order.dispute");
    return scene(world, "Mia", {
      kind: "order.dispute",
      order: world.id("three"),
      digest: digestOf("nothing"),
    });
  },

  "the buyer disputes an overdue order that would pay it the bond": () => {
    const deal = new Deal().overdue();
    return scene(deal, "Cy", { kind: "order.dispute", order: deal.id, digest: digestOf("nothing") });
  },

  "the maker agrees to backdate an order whose units the buyer holds": () => {
    const deal = new Deal().make().handOver();
    const backdated = deal.amendment({ dueAt: deal.ledger.now - 30n * DAY, lateMax: 31n * DAY });
    deal.mustSend("Cy", deal.op("order.propose", backdated));
    return scene(deal, "Mia", deal.op("order.approve", backdated));
  },

  "the maker takes back a unit that the buyer would pay for": () => {
    const world = deliveredOrder();
    const handover = { unit: world.id("b1"), what: "custody" };
    const offer = {
      kind: "unit.offer",
      ...handover,
      to: world.ledger.id("Mia"),
      until: world.ledger.now + DAY,
    };
    world.ledger.sendAny({ by: "Cy", ops: [offer] });

    return scene(world, "Mia", { kind: "unit.accept", ...handover });
  },
};

function consumption(quantity: number, changes: object): Scene {
  const world = new BatchFixture();
  const blank = world.part();
  const washer = world.part();
  const lot = world.imported({ version: blank });
  world.mustSend("Mia", { kind: "part.setBill", version: washer, lines: [partLine(blank, 1)] });

  const output = { version: washer, quantity: 1, consumed: [{ lot, quantity }], ...changes };
  return scene(world, "Mia", world.declareBatchOp(output));
}

const GOODS: Scenes = {
  "most of the stock becomes scrap": () => consumption(900, { scrap: 899 }),
  "most of the stock goes into one washer": () => consumption(900, { deviation: "Spill" }),

  "a unit that has passed is failed": () => {
    const world = new BatchFixture();
    const unit = world.liveUnit();
    world.mustSend("Mia", world.inspectOp(unit));

    return scene(world, "Mia", world.inspectOp(unit, 0));
  },

  "a batch is failed": () => {
    const world = new BatchFixture();
    return scene(world, "Mia", world.sampleOp(world.imported(), 20));
  },

  "the company's own stock is recalled": () => {
    const world = new BatchFixture();
    return scene(world, "Mia", world.recallOp({ kind: "lot", id: world.imported() }));
  },

  "a unit in stock is reported stolen": () => {
    const world = new BatchFixture();
    return scene(world, "Mia", { kind: "unit.flag", unit: world.liveUnit(), flag: "stolen" });
  },

  "a count finds almost nothing": () => {
    const world = new BatchFixture();
    return scene(world, "Mia", world.countOp(world.imported(), 1));
  },

  "a whole batch is reversed": () => {
    const world = new BatchFixture();
    return scene(world, "Mia", world.reverseOp(world.imported(), 1_000));
  },

  "good stock is merged with a recalled lot": () => {
    const world = new BatchFixture();
    const recalled = world.giveLot("Mia", 1);
    world.recall("Sue", { kind: "lot", id: recalled });

    return scene(world, "Mia", world.mergeOp(world.giveLot("Mia", 1_000), recalled));
  },

  "a unit is offered as the replacement of a recalled one": () => {
    const world = new BatchFixture();
    const recalled = world.recalledFromCy();
    return scene(
      world,
      "Mia",
      world.offerRemedyOp(recalled, { kind: "replacement", unit: world.liveUnit() }),
    );
  },
};

/** The clerk is an administrator, and has appointed the account `dock`. */
function administration(opOf: (company: Company) => Named): Scene {
  const world = new BatchFixture();
  const company = new Company(world.ledger, "Mia");
  sendAsClerk(world.ledger, company.id, company.appointOp("dock", "finance"));
  return scene(world, "Mia", opOf(company));
}

const OWN_RECORDS: Scenes = {
  "an appointee gets a limit": () => administration((it) => it.updateOp("dock", "finance", 1_000_000)),
  "an appointee is dismissed": () => administration((it) => it.dismissOp("dock")),
  "an appointee gets a device": () => administration((it) => it.addDeviceOp("dock", "phone")),
  "a device is renewed": () => administration((it) => it.renewOp("dock")),
  "a device is removed": () =>
    administration(() => ({ kind: "delegation.removeDevice", key: keyOf("dock") })),

  "a request is withdrawn": () => {
    const world = new BatchFixture();
    const company = new Company(world.ledger, "Mia");
    const request = sendAsClerk(world.ledger, company.id, company.requestOp(1, company.pay(1)));

    const approval = idIn(request, "approval.requested", "aprq", "approval");
    return scene(world, "Mia", { kind: "approval.reject", approval });
  },
};

export const HOSTILE_SCENES: Scenes = { ...CLAIMS, ...PURCHASES, ...ORDERS, ...GOODS, ...OWN_RECORDS };
