import { DAY, SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { meterUsageOf, services, usageChainOf } from "../../../src/records/meters.ts";
import { idIn } from "../certification/world.ts";
import { EVIDENCE, installOp, MeterFixture } from "./meter-fixture.ts";

test("MT-9 an authorisation covers the unit's parts, and ends with its term, a revocation or a sale", () => {
  const it = new MeterFixture();
  const engine = it.engine();
  const fan = it.fanIn(engine);
  const work = () => it.trySend("Max", it.serviceOp(fan));
  expect(work()).toBe("SERVICE_NOT_AUTHORISED");
  it.mustSend("Mia", it.authoriseOp(engine, "Max", it.after(2n * SECOND)));
  expect([work(), work()]).toEqual(["ok", "SERVICE_NOT_AUTHORISED"]);
  it.authorised(engine, "Max");
  it.mustSend("Mia", { kind: "service.revoke", unit: engine, organisation: it.ledger.id("Max") });
  expect(work()).toBe("SERVICE_NOT_AUTHORISED");
  it.sell(it.authorised(engine, "Max"), "Mia", "Cy");
  expect(work()).toBe("SERVICE_NOT_AUTHORISED");
});

test("MT-10 a service record exchanges the parts for the owner and links to the previous record", () => {
  const it = new MeterFixture();
  const engine = it.authorised(it.engine(), "Max");
  const [worn, spare] = [it.fanIn(engine), it.make(it.fans)];
  const first = idIn(it.mustSend("Max", it.serviceOp(engine)), "service.recorded", "srvc", "service");
  it.run(engine, 80);
  const exchange = it.serviceOp(engine, {
    work: "repair",
    removed: [worn],
    installed: [{ unit: spare, slot: "fan" }],
  });
  expect(it.trySend("Max", exchange)).toBe("SERVICE_NOT_AUTHORISED");
  it.authorised(spare, "Max");
  const second = idIn(it.mustSend("Max", exchange), "service.recorded", "srvc", "service");
  expect(it.view.get(services, second)).toMatchObject({
    organisation: it.ledger.id("Max"),
    totals: [{ meter: "hours", value: 80 }],
    previous: first,
  });
  expect(it.unit(worn)).toMatchObject({ status: "LIVE", owner: it.ledger.id("Mia") });
  expect([it.unit(spare).parent, it.total(worn), it.total(spare)]).toEqual([engine, 80, 0]);
  it.expectUsageInvariants();
  it.expectInvariants();
});

test("MT-10 an organisation cannot remove a part from another assembly of the same owner", () => {
  const it = new MeterFixture();
  const [engine, fan] = [it.authorised(it.engine(), "Max"), it.fanIn(it.engine())];
  expect(it.trySend("Max", it.serviceOp(engine, { removed: [fan] }))).toBe("WRONG_STATUS");
});

test("MT-10 the required certificate must be the organisation's own, and still valid", () => {
  const it = new MeterFixture();
  const unit = it.authorised(it.make(it.design({ standard: it.standard })), "Max");
  const certificate = it.workshopCertificate();
  const work = it.serviceOp(unit, { certificates: [certificate] });
  expect([it.trySend("Mia", work), it.trySend("Max", work)]).toEqual(["SERVICE_NOT_CERTIFIED", "ok"]);
  it.mustSend("Cert", { kind: "certificate.revoke", certificate, reason: EVIDENCE });
  expect(it.trySend("Max", work)).toBe("SERVICE_NOT_CERTIFIED");
});

test("MT-12 only maintenance and an overhaul restart the service interval", () => {
  const it = new MeterFixture();
  const engine = it.engine();
  const servicedAt = ["maintenance", "repair", "inspection", "process", "overhaul"].map((work) => {
    it.run(engine, 10);
    it.mustSend("Mia", it.serviceOp(engine, { work }));
    return meterUsageOf(usageChainOf(it.view, engine)[0], "hours").servicedAt;
  });
  expect(servicedAt).toEqual([10, 10, 10, 10, 50]);
});

test("MT-11 a damaged part blocks its assemblies until the part itself is inspected", () => {
  const it = new MeterFixture();
  const [engine, aircraft] = [it.engine(), it.make()];
  const fan = it.fanIn(engine);
  it.mustSend("Mia", it.damageOp(fan, false));
  expect(it.faults(engine)).toEqual([]);
  it.mustSend(
    "Mia",
    it.damageOp(fan),
    it.serviceOp(engine, { work: "overhaul" }),
    it.serviceOp(fan, { work: "repair" }),
  );
  expect(it.trySend("Mia", installOp(engine, aircraft))).toBe("INSPECTION_REQUIRED");
  it.mustSend("Mia", it.serviceOp(fan, { work: "inspection" }), installOp(engine, aircraft));
  it.expectUsageInvariants();
});

test("MT-11 parts stripped from a damaged assembly need an inspection under the assembly's standard", () => {
  const it = new MeterFixture();
  const [aircraft, housing] = [it.make(it.design({ standard: it.standard })), it.make()];
  const fan = it.fanIn(housing);
  it.mustSend("Mia", installOp(housing, aircraft), it.damageOp(aircraft));
  it.mustSend(
    "Mia",
    { kind: "unit.scrap", unit: aircraft, how: "destroyed" },
    { kind: "unit.remove", unit: fan },
  );
  expect(it.trySend("Mia", installOp(fan, housing))).toBe("INSPECTION_REQUIRED");
  expect(it.trySend("Mia", it.serviceOp(fan, { work: "inspection" }))).toBe("SERVICE_NOT_CERTIFIED");
  const certificates = [it.workshopCertificate()];
  it.mustSend("Max", it.serviceOp(it.authorised(fan, "Max"), { work: "inspection", certificates }));
  expect([it.faults(fan), it.faults(housing)]).toEqual([[], ["inspectionRequired"]]);
  it.expectUsageInvariants();
});

test.each([
  [{}, []],
  [{ min: 1_999 }, ["inspectionRequired"]],
  [{ max: 8_001 }, ["inspectionRequired"]],
  [{ in: "C" }, ["inspectionRequired"]],
  [{ measured: "humidity", max: 9_000 }, []],
])("MT-11 a condition report that differs from the bounds by %j gives the faults %j", (change, faults) => {
  const it = new MeterFixture();
  const bounds = { measured: "temperature", in: "mC", min: 2_000, max: 8_000 };
  const unit = it.make(it.design({ conditions: [bounds] }));
  it.machine("Mia", "logger", "reader");
  const from = it.ledger.now;
  it.ledger.wait(DAY);
  it.mustSend("logger", {
    kind: "unit.condition",
    unit,
    ...bounds,
    from,
    to: it.ledger.now,
    digest: EVIDENCE,
    ...change,
  });
  expect(it.faults(unit)).toEqual(faults);
  it.expectUsageInvariants();
});
