/** Attempts to escape an assessor by a transfer, and to pass on a damaged unit unnoticed. */
import { DAY, Duration, ID_BYTES, type Id, must, Nanos, toId } from "@touchmark/core";
import { type Named, numberOfKey, previewOperations } from "@touchmark/engine";
import { beforeEach, describe, expect, test } from "vitest";
import { manufacturingLedger } from "../../src/ledger/ledger.ts";
import { type CertificateSubject, formerOwners, RAPID_OWNERS_MAX } from "../../src/records/certification.ts";
import { designs, designVersions } from "../../src/records/designs.ts";
import { recalls } from "../../src/records/recalls.ts";
import { publicUnits, units } from "../../src/records/units.ts";
import { acknowledgementOfUnit } from "../../src/shared/digital-thread/unit-warnings.ts";
import { idIn, plantParticipant } from "../modules/certification/world.ts";
import { MeterFixture } from "../modules/meters/meter-fixture.ts";
import { PurchasingFixture } from "../modules/purchasing/purchasing-fixture.ts";
import { RecallFixture } from "../modules/recalls/recall-fixture.ts";
import { digestOf, keyOf } from "../support/parties.ts";

let it: RecallFixture;
beforeEach(() => {
  it = new RecallFixture();
  it.accredit("Moe", "lab");
  // The fixture plants Ada's design without counting it.
  plantParticipant(it.ledger, "Ada", () => ({ openObjects: 5 }));
});

function transfer({ kind, id }: CertificateSubject, from: string, receiver: string): void {
  const to = it.ledger.id(receiver);
  if (kind === "unit") {
    it.mustSend(from, it.offerOp(id, { to }));
    it.mustSend(receiver, it.acceptOp(id));
  } else if (kind === "version") {
    const { design } = must(it.view.get(designVersions, id), "a version");
    it.mustSend(from, { kind: "design.offer", design, to, until: it.after(DAY) });
    it.mustSend(receiver, { ...it.view.get(designs, design), kind: "design.accept", design });
  } else {
    it.mustSend(from, { kind: "machine.offer", machine: id, to });
    it.mustSend(receiver, { kind: "machine.accept", machine: id });
  }
}

const verdictOp = (subject: CertificateSubject, verdict: "PASS" | "FAIL" = "FAIL") => ({
  ...it.certificateOp(it.register(1), verdict),
  subject,
});
const issue = (...args: Parameters<typeof verdictOp>) => it.trySend("Moe", verdictOp(...args));
const appoint = (by: string) => it.mustSend(by, it.assessorOp("appoint", "Moe"));

describe.each([
  ["design", "Ada", () => ({ kind: "version", id: it.version }) as const],
  ["machine", "Mia", () => ({ kind: "machine", id: it.printer }) as const],
  ["unit", "Mia", () => ({ kind: "unit", id: it.liveUnit() }) as const],
])("Q-5 after the transfer of a %s", (_, first, create) => {
  let subject: CertificateSubject;
  beforeEach(() => {
    subject = create();
    transfer(subject, first, "Max");
  });

  test("the former owner's laboratory can only fail it, for 90 days", () => {
    appoint("Max");
    transfer(subject, "Max", "Arb");
    transfer(subject, "Arb", "Sue");
    it.dismiss("Max", "Moe");
    appoint("Max");
    it.ledger.wait(89n * DAY);
    expect([issue(subject, "PASS"), issue(subject)]).toEqual(["NOT_APPOINTED", "ok"]);
    it.ledger.wait(DAY);
    expect(issue(subject)).toBe("NOT_APPOINTED");
  });

  test("a later appointment by the former owner does not count", () => {
    transfer(subject, "Max", "Arb");
    appoint("Max");
    expect(issue(subject)).toBe("NOT_APPOINTED");
  });
});

test("Q-5 a former owner's laboratory cannot fail a version that was published after the transfer", () => {
  appoint("Ada");
  transfer({ kind: "version", id: it.version }, "Ada", "Arb");
  const [first, id] = [must(it.view.get(designVersions, it.version), "a version"), toId("vers", it.standard)];
  it.ledger.plant(designVersions, id, { ...first, seq: first.seq + 1 });
  expect(issue({ kind: "version", id })).toBe("NOT_APPOINTED");
});

describe("Q-5 after a client has bought and sold an assembly", () => {
  const sell = (id: Id<"unit">, from: string, to: string) => transfer({ kind: "unit", id }, from, to);
  const fail = (id: Id<"unit">) => issue({ kind: "unit", id });
  const remove = (by: string, unit: Id<"unit">) => it.mustSend(by, { kind: "unit.remove", unit });
  let top: Id<"unit">;
  let middle: Id<"unit">;
  let part: Id<"unit">;
  beforeEach(() => {
    [top, middle, part] = [it.liveUnit(), it.liveUnit(), it.liveUnit()];
    it.mustSend("Mia", it.installOp(part, middle), it.installOp(middle, top));
    sell(top, "Mia", "Max");
    appoint("Max");
    sell(top, "Max", "Arb");
  });

  test("its laboratory can fail an installed part", () => {
    expect(fail(part)).toBe("ok");
  });

  test("its laboratory can fail a part for 90 days, wherever the part goes", () => {
    remove("Arb", middle);
    it.mustSend("Arb", { kind: "unit.retire", unit: middle, how: "recycled" });
    sell(part, "Arb", "Sue");
    it.ledger.wait(89n * DAY);
    expect(fail(part)).toBe("ok");
    it.ledger.wait(DAY);
    expect(fail(part)).toBe("NOT_APPOINTED");
  });

  test("its laboratory cannot fail a part that was installed later", () => {
    const later = it.liveUnit();
    sell(later, "Mia", "Arb");
    remove("Arb", middle);
    it.mustSend("Arb", it.installOp(later, middle), it.installOp(middle, top));
    expect(fail(later)).toBe("NOT_APPOINTED");
    for (const unit of [middle, later]) remove("Arb", unit);
    expect([fail(later), fail(part)]).toEqual(["NOT_APPOINTED", "ok"]);
  });
});

test("Q-5 an assembly's maker counts as the owner of another maker's part until it sells the assembly", () => {
  const [top, part] = [it.liveUnit(), it.liveUnit()];
  it.ledger.plant(units, part, { ...it.unit(part), maker: it.ledger.id("Max") });
  it.mustSend("Mia", it.installOp(part, top));
  it.ledger.wait(91n * DAY);
  appoint("Mia");
  transfer({ kind: "unit", id: top }, "Mia", "Arb");
  it.mustSend("Arb", { kind: "unit.remove", unit: part });
  expect(issue({ kind: "unit", id: part })).toBe("ok");
});

test("Q-5 a long chain of transfers neither removes an owner nor excludes one that stays for a day", () => {
  const subject = { kind: "unit", id: it.liveUnit() } as const;
  const owners = () => it.view.get(formerOwners, subject.id)?.map(({ owner }) => owner);
  const friends = Array.from({ length: RAPID_OWNERS_MAX }, (_, at) =>
    toId("acct", keyOf(`friend ${at}`).slice(0, ID_BYTES)),
  );
  transfer(subject, "Mia", "Max");
  const entries = friends.map((owner) => ({ owner, until: it.ledger.now }));
  it.ledger.plant(formerOwners, subject.id, entries);
  transfer(subject, "Max", "Sue");
  it.ledger.wait(DAY);
  transfer(subject, "Sue", "Arb");
  expect(owners()).toEqual([...friends, it.ledger.id("Sue")]);
});

test("Q-5 a preview that cannot read former owners predicts a transfer, and refuses no rightful failure", () => {
  const { store, registry, chain } = it.ledger;
  const get = (key: Uint8Array) => {
    if (numberOfKey(key) === formerOwners.number) throw new Error("access denied");
    return store.get(key);
  };
  const preview = (by: string, op: Named) => {
    const request = {
      ledger: { ...manufacturingLedger, registry },
      chain,
      sender: keyOf(by),
      for: undefined,
      ops: [op],
    };
    return previewOperations({ get }, { ...request, now: it.ledger.now, validFor: Duration.of(0n) }).kind;
  };
  const accept = { kind: "machine.accept", machine: it.printer };
  appoint("Mia");
  it.mustSend("Mia", { ...accept, kind: "machine.offer", to: it.ledger.id("Max") });
  expect(preview("Max", accept)).toBe("ok");
  it.mustSend("Max", accept);
  expect(preview("Moe", verdictOp({ kind: "machine", id: it.printer }))).toBe("unknown");
});

test("RC-17 a design's certifier can recall it for 90 days after its transfer", () => {
  const subject = { kind: "version", id: it.version } as const;
  const certificate = it.certify("Cert", subject);
  it.mustSend("Ada", { kind: "certificate.accept", certificate });
  transfer(subject, "Ada", "Arb");
  const recall = it.recallOp(subject, [certificate]);
  const opened = it.mustSend("Cert", recall);
  // RC-16: the product's page would otherwise omit the recall.
  expect(it.view.get(recalls, idIn(opened, "recall.opened", "rcll", "recall"))?.isByOtherMaker).toBe(false);
  it.ledger.wait(90n * DAY);
  expect(it.trySend("Cert", recall)).toBe("NOT_YOURS");
});

test("RC-17 a machine's certifier can recall its former owner's jobs for 90 days after its transfer", () => {
  const { unit } = it.madeFrom(it.giveLot("Mia", 100));
  const subject = { kind: "machine", id: it.printer } as const;
  const certificate = it.certify("Cert", subject);
  it.mustSend("Mia", { kind: "certificate.accept", certificate });
  transfer(subject, "Mia", "Max");
  const recall = it.recallOp({ ...subject, from: Nanos.of(0n), to: it.ledger.now }, [certificate]);
  it.mustSend("Cert", recall);
  it.spread();
  expect(it.isAffected(unit)).toBe(true);
  it.ledger.wait(90n * DAY);
  expect(it.trySend("Cert", recall)).toBe("NOT_YOURS");
});

describe("RC-6 MT-11 a buyer must acknowledge damage", () => {
  const damageOp = (unit: Id<"unit">) => ({
    kind: "service.reportDamage",
    unit,
    reason: "Dropped",
    evidence: digestOf("a photo"),
    needsInspection: true,
  });

  test("to a part of a unit on offer, until that part is removed", () => {
    const [unit, middle, part] = [it.liveUnit(), it.liveUnit(), it.liveUnit()];
    it.mustSend("Mia", it.installOp(part, middle), it.installOp(middle, unit));
    it.mustSend("Mia", it.offerOp(unit), damageOp(part));
    expect(it.trySend("Cy", it.acceptOp(unit))).toBe("WARNING_UNACKNOWLEDGED");
    const acknowledged = acknowledgementOfUnit(it.view, unit);
    it.mustSend("Cy", it.acceptOp(unit, { acknowledged }), { kind: "unit.remove", unit: middle });
    expect([unit, middle].map((id) => acknowledgementOfUnit(it.view, id))).toEqual([
      undefined,
      expect.any(Number),
    ]);
  });

  test.each([
    ["the unit", "the unit"],
    ["the unit", "a part"],
    ["a part", "the unit"],
    ["a part", "a part"],
  ] as const)("again if it saw damage to %s, and the seller then reports damage to %s", (seen, added) => {
    const [unit, middle, part] = [it.liveUnit(), it.liveUnit(), it.liveUnit()];
    const named = { "the unit": unit, "a part": part };
    it.mustSend("Mia", it.installOp(part, middle), it.installOp(middle, unit));
    it.mustSend("Mia", it.offerOp(unit), damageOp(named[seen]));
    const acceptOp = () => it.acceptOp(unit, { acknowledged: acknowledgementOfUnit(it.view, unit) });
    const signed = acceptOp();
    it.mustSend("Mia", damageOp(named[added]));
    expect([signed, acceptOp()].map((op) => it.trySend("Cy", op))).toEqual(["WARNING_UNACKNOWLEDGED", "ok"]);
  });

  test("again if the seller clears the damage that it saw, and reports other damage", () => {
    const world = new MeterFixture();
    const unit = world.make();
    world.mustSend("Mia", world.offerOp(unit), damageOp(unit));
    const signed = world.acceptOp(unit, { acknowledged: acknowledgementOfUnit(world.view, unit) });
    world.mustSend("Mia", world.serviceOp(unit, { work: "inspection" }), damageOp(unit));
    expect(world.trySend("Cy", signed)).toBe("WARNING_UNACKNOWLEDGED");
  });

  test("to a unit in transit, which its passport shows", () => {
    const world = new PurchasingFixture();
    const unit = world.liveUnit();
    const sent = world.mustSend("Mia", world.despatchOp(unit), damageOp(unit));
    const shipment = idIn(sent, "shipment.despatched", "ship", "shipment");
    const receive = (acknowledged: number | undefined) => {
      const differences = [{ item: 0, missing: 0, damaged: 0, rejected: 0, acknowledged }];
      return world.trySend("Cy", { kind: "shipment.receive", shipment, differences });
    };
    const shown = acknowledgementOfUnit(world.view, unit, world.view.get(publicUnits, unit));
    expect([undefined, 1, shown].map(receive)).toEqual([
      "WARNING_UNACKNOWLEDGED",
      "WARNING_UNACKNOWLEDGED",
      "ok",
    ]);
  });
});

test("RC-6 MT-8 a buyer must acknowledge that a reading has ended the life of a part on offer", () => {
  const world = new MeterFixture();
  const engine = world.engine();
  world.fanIn(engine);
  world.run(engine, 99);
  world.mustSend("Mia", world.offerOp(engine));
  world.report(engine, 1);
  expect(world.trySend("Cy", world.acceptOp(engine))).toBe("WARNING_UNACKNOWLEDGED");
});

describe.each(["on offer", "installed in a unit on offer"])(
  "RC-6 MT-8 an engine %s has an expired part",
  (place) => {
    test.each([
      ["ends the life of another part", 1, "WARNING_UNACKNOWLEDGED"],
      ["shows no use", 0, "ok"],
    ])("after a reading that %s, an earlier acceptance has the expected result", (_, rise, code) => {
      const world = new MeterFixture();
      const engine = world.engine();
      world.fanIn(engine);
      world.run(engine, 1);
      world.fanIn(engine, "second fan");
      const unit = place === "on offer" ? engine : world.make();
      if (unit !== engine)
        world.mustSend("Mia", { kind: "unit.install", unit: engine, into: unit, slot: "engine" });
      world.run(engine, 99);
      world.mustSend("Mia", world.offerOp(unit));
      const signed = world.acceptOp(unit, { acknowledged: acknowledgementOfUnit(world.view, unit) });
      world.report(engine, rise);
      expect(world.trySend("Cy", signed)).toBe(code);
    });
  },
);

test("U-4 a former owner's consent to a concession does not bind its buyer", () => {
  const unit = it.liveUnit();
  const concede = { kind: "unit.concede", unit, digest: digestOf("a scratch") };
  it.mustSend("Mia", it.inspectOp(unit, 0), concede, it.offerOp(unit));
  it.mustSend("Cy", it.acceptOp(unit, { acknowledged: 1 }));
  it.mustSend("Ada", concede);
  expect(it.unit(unit).quality).toBe("FAIL");
});

test("U-4 a former owner's consent to a part's concession does not bind the buyer of its assembly", () => {
  const [top, part] = [it.liveUnit(), it.liveUnit()];
  const concede = { kind: "unit.concede", unit: part, digest: digestOf("a scratch") };
  it.mustSend("Mia", it.inspectOp(part, 0), it.installOp(part, top, 1), concede, it.offerOp(top));
  it.mustSend("Cy", it.acceptOp(top, { acknowledged: acknowledgementOfUnit(it.view, top) }));
  it.mustSend("Ada", concede);
  expect(it.unit(part).quality).toBe("FAIL");
  it.mustSend("Cy", concede);
  expect(it.unit(part).quality).toBe("CONCESSION");
});
