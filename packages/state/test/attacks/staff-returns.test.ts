/** Cy orders a free sample, and returns it with a request to deliver it again. Mia's clerk handles the return. */

import { DAY, type Id, must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { Company } from "../../../engine/test/modules/identity/staff-world.ts";
import { installedLine } from "../../src/records/bills.ts";
import { idIn, quantity } from "../modules/certification/world.ts";
import { difference } from "../modules/purchasing/purchasing-fixture.ts";
import { ReturnFixture } from "../modules/purchasing/return-fixture.ts";
import { digestOf } from "../support/parties.ts";

function grantDailyTransfers(mia: Company, pieces: number): void {
  const grants = [{ effect: "transfer", daily: { quantity: quantity(pieces), unit: "pcs" } }];
  expect(mia.code("Mia", { ...mia.updateOp("clerk", "warehouse"), grants })).toBe("ok");
}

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

test("RT-8 a clerk replaces a complete assembly only with a transfer grant", () => {
  const { it, mia, shipment, shipAnother } = deliveredSample();
  const accept = it.receiveOp(it.adjustment(shipment, 1, { reopens: true }));
  expect(mia.code("clerk", accept)).toBe("APPROVAL_NEEDED");

  grantDailyTransfers(mia, 1);
  expect([mia.code("clerk", accept), shipAnother()]).toEqual(["ok", "ok"]);
});

test("RT-8 a clerk accepts a stripped assembly alone if the order does not reopen", () => {
  const { it, mia, shipment, removeMotor } = deliveredSample();
  removeMotor();

  expect(mia.code("clerk", it.receiveOp(it.adjustment(shipment, 1)))).toBe("ok");
});

describe("a free sample of a lot", () => {
  const SAMPLE = 100;

  function orderedSample() {
    const it = new ReturnFixture();
    const order = it.confirmed({ lines: [it.line(SAMPLE, 0, 1)] });
    const mia = new Company(it.ledger, "Mia").appoint("Mia", "clerk", "warehouse");
    const tryShip = (pieces: number) => mia.code("clerk", it.despatchOp(pieces, { order }));

    function ship(): Id<"ship"> {
      const sent = mia.send("clerk", [it.despatchOp(SAMPLE, { order })]);
      return idIn(sent, "shipment.despatched", "ship", "shipment");
    }

    function deliver(): Id<"ship"> {
      const shipment = ship();
      it.mustSend("Cy", it.receiveOp(shipment));
      return shipment;
    }

    return { it, mia, ship, tryShip, deliver };
  }

  function failOp(lot: Id<"lot">) {
    return { kind: "lot.inspect", lot, verdict: "FAIL", reworked: [], digest: digestOf("report") };
  }

  test.each([
    ["return", true, "APPROVAL_NEEDED"],
    ["lower", true, "APPROVAL_NEEDED"],
    ["return", false, "ok"],
    ["lower", false, "ok"],
  ] as const)(
    "RT-8 a clerk without grants cannot replace a failed sample after a %s (reopens: %s)",
    (purpose, reopens, code) => {
      const { it, mia, tryShip, deliver } = orderedSample();
      const shipment = deliver();
      const failed = idIn(it.mustSend("Cy", failOp(it.lotsOf(shipment).id)), "lot.inspected", "lot", "lot");
      const back = it.adjustment(shipment, SAMPLE, { purpose, reopens }, failed);

      expect(mia.code("clerk", it.receiveOp(back, { ...difference({}), acknowledged: 1 }))).toBe(code);
      expect(tryShip(1)).not.toBe("ok");
    },
  );

  test("RT-8 a customer cannot fail a sample that it rejects, although the clerk can send another", () => {
    const { it, ship, tryShip } = orderedSample();
    const shipment = ship();
    const failure = failOp(it.lotsOf(shipment).id);
    expect(it.trySend("Cy", failure)).toBe("NOT_YOURS");

    it.mustSend("Cy", it.receiveOp(shipment, difference({ rejected: SAMPLE })));
    expect([it.trySend("Cy", failure), tryShip(SAMPLE)]).toEqual(["NOT_YOURS", "ok"]);
  });

  test("RT-8 a daily grant is charged for the accepted quantity of each reopening return", () => {
    const { it, mia, tryShip, deliver } = orderedSample();
    grantDailyTransfers(mia, 30);
    const shipment = deliver();
    const sendBack = (pieces: number) =>
      it.adjustment(shipment, pieces, { reopens: true, until: it.after(7n * DAY) });

    expect(mia.code("clerk", it.receiveOp(sendBack(40), difference({ rejected: 10 })))).toBe("ok");
    expect([tryShip(31), tryShip(30)]).toEqual(["LINE_EXCEEDED", "ok"]);

    const acceptMore = it.receiveOp(sendBack(1));
    expect(mia.code("clerk", acceptMore)).toBe("APPROVAL_NEEDED");
    it.ledger.wait(DAY);
    expect(mia.code("clerk", acceptMore)).toBe("ok");
  });

  test("RT-8 a clerk without grants can reject a reopening return", () => {
    const { it, mia, deliver } = orderedSample();
    const back = it.adjustment(deliver(), SAMPLE, { reopens: true });

    expect(mia.code("clerk", it.receiveOp(back, difference({ rejected: SAMPLE })))).toBe("ok");
  });
});
