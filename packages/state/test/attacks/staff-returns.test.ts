/** Cy orders one free pump, and returns it with a request to deliver it again. Mia's clerk handles the return. */

import { must } from "@touchmark/core";
import { expect, test } from "vitest";
import { Company } from "../../../engine/test/modules/identity/staff-world.ts";
import { installedLine } from "../../src/records/bills.ts";
import { idIn } from "../modules/certification/world.ts";
import { ReturnFixture } from "../modules/purchasing/return-fixture.ts";

/** Mia has two pumps with a motor each, and Cy has received the first. */
function deliveredSample() {
  const it = new ReturnFixture();
  const motors = it.made(2);

  const parts = [{ number: "PUMP", revision: "", name: "", unit: "pcs" }];
  const registered = it.send("Mia", { kind: "part.register", parts, currency: "EUR" });
  const version = idIn(registered, "part.registered", "vers", "version");
  const lines = [installedLine({ version: it.version, quantity: 1 })];
  it.mustSend("Mia", { kind: "part.setBill", version, lines });

  const opened = it.send("Mia", { ...it.openOp({ ...it.stock(), version }, { quantity: 2 }), lots: [] });
  const job = idIn(opened, "job.opened", "job", "job");
  it.mustSend("printer", it.startOp(job));
  const pumps = motors.map((motor) => {
    const units = [{ serial: it.serial(), fingerprints: [] }];
    const made = it.send("printer", { kind: "job.produce", job, units, scrap: 0, consumed: [] });
    const pump = idIn(made, "unit.made", "unit", "unit");
    it.mustSend("Mia", { kind: "unit.install", unit: motor, into: pump, slot: "motor" });
    return pump;
  });

  const order = it.confirmed({ lines: [{ ...it.line(1, 0, 1), version }] });
  const shipment = it.despatched(must(pumps[0], "the first pump"), { order });
  it.mustSend("Cy", it.receiveOp(shipment));

  const mia = new Company(it.ledger, "Mia").appoint("Mia", "clerk", "warehouse");
  return {
    it,
    mia,
    shipment,
    removeMotor: () => it.mustSend("Cy", { kind: "unit.remove", unit: motors[0] }),
    shipAnother: () => mia.code("clerk", it.despatchOp(must(pumps[1], "the second pump"), { order })),
  };
}

test.each(["return", "lower"] as const)(
  "RT-8 a clerk needs a transfer grant to replace a stripped assembly after a %s",
  (purpose) => {
    const { it, mia, shipment, removeMotor, shipAnother } = deliveredSample();
    removeMotor();
    const accept = it.receiveOp(it.adjustment(shipment, 1, { purpose, reopens: true }));

    expect(mia.code("clerk", accept)).toBe("APPROVAL_NEEDED");
    expect(shipAnother()).not.toBe("ok");

    mia.hire("Ben", "approver");
    expect(mia.code("Ben", mia.request("clerk", undefined, accept), accept)).toBe("APPROVER_GRANT");

    mia.allow("clerk", "warehouse", ["transfer"]);
    expect([mia.code("clerk", accept), shipAnother()]).toEqual(["ok", "ok"]);
  },
);

test("RT-8 a clerk replaces a complete assembly alone", () => {
  const { it, mia, shipment, shipAnother } = deliveredSample();
  const accept = it.receiveOp(it.adjustment(shipment, 1, { reopens: true }));

  expect([mia.code("clerk", accept), shipAnother()]).toEqual(["ok", "ok"]);
});

test("RT-8 a clerk accepts a stripped assembly alone if the order does not reopen", () => {
  const { it, mia, shipment, removeMotor } = deliveredSample();
  removeMotor();

  expect(mia.code("clerk", it.receiveOp(it.adjustment(shipment, 1)))).toBe("ok");
});
