import { readPassport } from "@touchmark/client/light";
import { DAY, must } from "@touchmark/core";
import { recycledContent, unhonouredWarranties, unitConditions, unitWarranties } from "@touchmark/state";
import { expect, test } from "vitest";
import { idIn, plantRole, REASON } from "../../../packages/state/test/modules/certification/world.ts";
import { PassportFixture } from "../../support/passport-fixture.ts";
import { passportSources } from "../passport-sources.ts";

const fixture = new PassportFixture();
const { productOf, failingOn } = passportSources(fixture);

test("a passport proves the label, the warranty and the recycled content, or shows no product", async () => {
  plantRole(fixture.ledger, "Mia", "supplier");
  const [mia, arbiter] = ["Mia", "Arb"].map((it) => fixture.ledger.id(it));
  const recycle = {
    kind: "unit.recycle",
    unit: fixture.liveUnit(),
    yields: [{ class: "PA12", in: "mg", quantity: 5 }],
    digest: REASON,
  };
  const lot = idIn(fixture.send("Mia", recycle), "lot.registered", "lot", "lot");
  const unit = must(
    fixture.produce(fixture.running(fixture.stock(), { lot, quantity: 1, reserve: 5 }), 1)[0],
    "a unit",
  );
  const terms = {
    version: fixture.version,
    grantee: mia,
    quota: 1,
    period: DAY,
    royalty: 0,
    until: fixture.after(DAY),
  };
  const licence = idIn(
    fixture.send("Ada", { kind: "licence.grantRemanufacture", ...terms }),
    "licence.granted",
    "licn",
    "licence",
  );
  const warranty = { term: 365n * DAY, arbiter, fee: undefined };
  const work = {
    instrument: fixture.calliper,
    values: [{ code: "D1", value: 99 }],
    digest: REASON,
    warranty,
  };
  fixture.mustSend("Mia", fixture.inspectOp(unit, 0), { kind: "unit.remanufacture", unit, licence, ...work });
  expect(await productOf(unit)).toMatchObject({
    laterLife: {
      label: "remanufactured",
      work: [{ by: { name: "Mia" } }],
      warranties: [
        {
          warrantor: { name: "Mia" },
          arbiter: { name: "Arb" },
          warrantorUnhonoured: 0,
        },
      ],
      recycledContent: [{ class: "PA12", bps: 10_000 }],
    },
    inspections: [{ verdict: "PASS", results: [{ value: 99 }] }, { verdict: "FAIL" }],
  });
  for (const space of [unitConditions, unitWarranties, unhonouredWarranties, recycledContent])
    expect((await readPassport(failingOn(space), { unit })).product).toBeUndefined();
});
