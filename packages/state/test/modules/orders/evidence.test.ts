import { Amount, DAY, type Id, must, SECOND } from "@touchmark/core";
import { allows, type Keyspace, type Named, type Visibility } from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { registry } from "../../../src/ledger/ledger.ts";
import { partShares } from "../../../src/records/designs.ts";
import { hasFileGrant } from "../../../src/records/files.ts";
import { licences } from "../../../src/records/licences.ts";
import { lots } from "../../../src/records/materials.ts";
import { orderFacts, orders } from "../../../src/records/orders.ts";
import type { Ledger } from "../../support/ledger.ts";
import { digestOf } from "../../support/parties.ts";
import { BillFixture } from "../bills/bill-fixture.ts";
import { idIn, plantRole } from "../certification/world.ts";
import { FabricationFixture } from "../fabrication/fabrication-fixture.ts";
import { FileFixture } from "../files/file-fixture.ts";

/** The buyer, the maker, the inspector, the carrier, the arbiter, its backup and a rival. */
const EVERYONE = ["Cy", "Mia", "Ivo", "Moe", "Arb", "Backup", "Max"];

function readers<Subject>(
  ledger: Ledger,
  visibility: Visibility<Subject>,
  subject: Subject,
): readonly string[] {
  const { view: state, now } = ledger;
  return EVERYONE.filter((it) =>
    allows(visibility, { id: ledger.id(it), state, now, isBusiness: true }, subject),
  );
}

function entryReaders<K, V>(ledger: Ledger, space: Keyspace<K, V>, key: K): readonly string[] {
  return readers(ledger, space.visibility, { key, value: ledger.view.get(space, key) });
}

function eventReaders(ledger: Ledger, event: Named): readonly string[] {
  const { visibility } = must(
    registry.events.find((it) => it.name === event.kind),
    event.kind,
  );
  return readers(ledger, visibility, event);
}

function passDeadline(ledger: Ledger, order: Id<"ordr">): void {
  ledger.wait(must(ledger.view.get(orders, order)?.until, "a deadline") + SECOND - ledger.now);
}

/** Mia misses the final deadline and disputes. Returns the facts that the arbiter gets. */
function disputeLate(ledger: Ledger, order: Id<"ordr">) {
  passDeadline(ledger, order);
  ledger.send("Mia", { kind: "order.dispute", order, digest: digestOf("why") });
  return must(ledger.view.get(orderFacts, order), "the facts");
}

/** Mia accepts an order from Cy, which Arb would decide. `source` only builds the terms. */
function accept(ledger: Ledger, version: Id<"vers">, licence?: Id<"licn">, terms = {}): Id<"ordr"> {
  const source = new BillFixture();
  const parties = { arbiter: ledger.id("Arb"), inspector: ledger.id("Ivo"), carrier: ledger.id("Moe") };
  plantRole(ledger, "Moe", "carrier");
  for (const name of ["Cy", "Mia"])
    ledger.send("Iss", {
      kind: "currency.mint",
      currency: "EUR",
      to: ledger.id(name),
      amount: Amount.of(9_000),
    });
  const place = {
    ...source.placeOp("Mia", source.agreement(version, 1, { ...parties, ...terms })),
    ...{ maker: ledger.id("Mia"), unitPrice: Amount.of(5_000) },
  };
  const order = idIn(ledger.send("Cy", place), "order.placed", "ordr", "order");
  ledger.send("Mia", { kind: "order.accept", order, licence });
  return order;
}

function madeUnit() {
  const it = new FabricationFixture();
  const licence = it.plantLicence();
  const order = accept(it.ledger, it.version, licence);
  const job = it.running({ kind: "order", order }, { quantity: 1 });
  const unit = must(it.produce(job, 1)[0], "a unit");
  return { it, ledger: it.ledger, licence, order, unit, lot: must(it.job(job).lots[0], "a lot").lot };
}

describe("N-872 who reads the evidence", () => {
  test("a dispute gives nobody the maker's licence or stock, and only its own arbiters the facts", () => {
    const { ledger, licence, order, lot } = madeUnit();
    expect(entryReaders(ledger, orderFacts, order)).toEqual(["Mia"]);
    disputeLate(ledger, order);
    expect(entryReaders(ledger, orderFacts, order)).toEqual(["Mia", "Arb"]);
    passDeadline(ledger, order);
    expect(entryReaders(ledger, orderFacts, order)).toEqual(["Mia", "Arb", "Backup"]);
    expect(entryReaders(ledger, licences, licence)).toEqual(["Mia"]);
    expect(entryReaders(ledger, lots, lot)).toEqual(["Mia"]);
  });

  test("the backup gets the contract that the named arbiter could read, and no other file that the terms name", () => {
    const it = new FileFixture();
    const { ledger } = it;
    const terms = { termsDigest: digestOf("contract"), configDigest: digestOf("Mia's price list") };
    const [contract, prices] = [it.store("Cy", terms.termsDigest), it.store("Mia", terms.configDigest)];
    ledger.send("Cy", { kind: "file.grant", file: contract, grantee: ledger.id("Arb") });
    const order = accept(ledger, it.subject.id, it.licence, terms);
    disputeLate(ledger, order);
    passDeadline(ledger, order);
    const backup = must(ledger.view.get(orders, order)?.dispute?.backup, "a backup");
    expect([contract, prices].map((file) => hasFileGrant(ledger.view, file, backup))).toEqual([true, false]);
  });

  test("the arbiter reads hand-overs between the parties only during the dispute, and never a price or a subcontractor", () => {
    const { it, ledger, order, unit } = madeUnit();
    const [mia, ivo, max] = ["Mia", "Ivo", "Max"].map((name) => ledger.id(name));
    const offered = { kind: "unit.offered", unit, by: mia, to: ivo };
    const accepted = { kind: "unit.accepted", unit, from: mia, to: ivo };
    const activated = { kind: "seal.activated", unit, by: ivo };
    const arbiterReads = (...events: Named[]) =>
      events.map((event) => eventReaders(ledger, event).includes("Arb"));
    expect(arbiterReads(offered, accepted, activated)).toEqual([false, false, false]);

    disputeLate(ledger, order);
    expect(eventReaders(ledger, offered)).toEqual(["Mia", "Ivo", "Arb"]);
    expect(eventReaders(ledger, accepted)).toEqual(["Mia", "Ivo", "Arb"]);
    expect(eventReaders(ledger, activated)).toEqual(["Ivo", "Arb"]);
    const priced = { ...offered, price: { currency: "EUR", amount: 1 } };
    const others = [
      priced,
      { ...offered, to: max },
      { ...accepted, from: max },
      { ...offered, unit: it.liveUnit() },
    ];
    expect(arbiterReads(...others)).toEqual([false, false, false, false]);

    for (const _ of ["Arb", "Backup"]) passDeadline(ledger, order);
    expect(ledger.view.get(orders, order)?.status).toBe("SETTLED");
    expect(arbiterReads(offered, accepted, activated)).toEqual([false, false, false]);
  });
});

describe("N-872 the facts of a dispute", () => {
  test("they show who revoked the licence and when, but not when the maker first worked with the design", () => {
    const it = new FileFixture();
    it.request();
    it.ledger.wait(SECOND);
    const order = accept(it.ledger, it.subject.id, it.licence);
    it.ledger.wait(DAY);
    it.ledger.send("Mia", { kind: "licence.revoke", licence: it.licence });
    const revokedAt = it.ledger.now;
    expect(disputeLate(it.ledger, order)).toEqual([
      { kind: "licenceGranted", at: undefined, by: it.ledger.id("Ada") },
      { kind: "licenceRevoked", at: revokedAt, by: it.ledger.id("Mia") },
      { kind: "fileRequested", at: undefined },
    ]);
  });

  test.each<[string, (it: FileFixture) => unknown, readonly string[]]>([
    ["never requested", () => undefined, ["fileNotRequested"]],
    ["withheld by its owner", (it) => it.makeDirect().request(), ["fileRequested", "fileNotReleased"]],
    ["challenged", (it) => it.challenge(), ["fileRequested", "challengeOpen"]],
    ["ruled unusable", (it) => it.refund(), ["fileRequested", "challengeUpheld"]],
  ])("they show a design file that was %s", (_, prepare, kinds) => {
    const it = new FileFixture();
    const order = accept(it.ledger, it.subject.id, it.licence);
    prepare(it);
    expect(disputeLate(it.ledger, order).map(({ kind }) => kind)).toEqual(["licenceGranted", ...kinds]);
  });

  test("they show a withdrawn part share and a late sub-order, whose supplier and price stay private", () => {
    const it = new BillFixture();
    const { ledger } = it;
    const order = it.accepted();
    const placed = it.send("Mia", {
      ...it.placeOp("Max", it.agreement(it.hub, 1)),
      dueAt: it.after(5n * DAY),
      parent: order,
    });
    const orderedAt = ledger.now;
    const subOrder = idIn(placed, "order.placed", "ordr", "order");
    it.send("Max", { kind: "order.accept", order: subOrder, licence: undefined });
    ledger.plant(
      partShares,
      { version: it.wheel, with: ledger.id("Mia") },
      { mayMake: false, withdrawnAt: orderedAt },
    );
    expect(disputeLate(ledger, order)).toEqual([
      { kind: "shareWithdrawn", at: orderedAt },
      { kind: "fileMissing", at: ledger.now },
      { kind: "partsOrdered", at: orderedAt, part: it.hub },
      { kind: "partsOverdue", at: expect.any(BigInt), part: it.hub },
    ]);
  });
});
