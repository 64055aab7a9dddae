import { DAY, Duration, HOUR, type Id, toId } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import { bills, installedLine } from "../../src/records/bills.ts";
import { files } from "../../src/records/files.ts";
import { ASSEMBLY_DEPTH_MAX, CHILDREN_MAX, type Unit, units } from "../../src/records/units.ts";
import { NO_UNIT } from "../modules/fabrication/fabrication-fixture.ts";
import { HOUR_METER, hours, installOp, MeterFixture, planned } from "../modules/meters/meter-fixture.ts";
import type { LedgerOptions } from "../support/ledger.ts";
import { digestOf } from "../support/parties.ts";
import { type Case, casesOf, mergeLegalEntities, unverify } from "./cases.ts";

const setUp = (options: LedgerOptions) => new MeterFixture(options);

function changed(it: MeterFixture, changes: Partial<Unit>): Id<"unit"> {
  const unit = it.make();
  it.ledger.plant(units, unit, { ...it.unit(unit), ...changes });
  return unit;
}

/** The refusals of an operation that needs a serviceable unit. */
function faultRefusals(send: (it: MeterFixture, unit: Id<"unit">) => unknown) {
  const removedAfter = (use: (it: MeterFixture, engine: Id<"unit">) => unknown) => (it: MeterFixture) => {
    const engine = it.engine();
    const unit = it.fanIn(engine);
    use(it, engine);
    it.mustSend("Mia", { kind: "unit.remove", unit });
    send(it, unit);
  };
  return {
    LIFE_EXPIRED: removedAfter((it, engine) => it.run(engine, 100)),
    LIFE_UNKNOWN: removedAfter((it) => it.ledger.wait(HOUR)),
    INSPECTION_REQUIRED: removedAfter((it, engine) => it.mustSend("Mia", it.damageOp(engine))),
  };
}

function installDuringService(it: MeterFixture, unit: Id<"unit">, into = it.make()): string {
  return it.trySend("Mia", it.serviceOp(into, { installed: [{ unit, slot: "fan" }] }));
}

function otherFile(it: MeterFixture): Id<"file"> {
  const file = toId("file", NO_UNIT);
  it.ledger.plant(files, file, {
    ...{
      registrant: it.ledger.id("Mia"),
      size: 1,
      digest: digestOf("another report"),
      mediaType: "text/plain",
    },
    ...{ plainDigest: undefined, attachedTo: undefined },
    ...{ registeredAt: it.ledger.now, status: "LIVE" },
  });
  return file;
}

function revokeOp(it: MeterFixture, unit: Id<"unit">): Named {
  return { kind: "service.revoke", unit, organisation: it.ledger.id("Cert") };
}

const DEVICES = casesOf(setUp, {
  "meter.bind": {
    ok: (it) => it.engine(),
    ROLE_MISSING: (it) => it.trySend("Max", it.bindOp(it.authorised(it.make(it.engines), "Max"))),
    NOT_INDEPENDENT: (it) => {
      const unit = it.authorised(it.make(it.engines));
      mergeLegalEntities(it.ledger, "Cert", "Mia");
      it.trySend("Cert", it.bindOp(unit));
    },
    SERVICE_NOT_AUTHORISED: (it) => it.trySend("Cert", it.bindOp(it.make(it.engines))),
    KEY_USED: (it) => it.trySend("Cert", it.bindOp(it.engine(), hours(0), "Mia")),
    KEY_INVALID: (it) =>
      it.trySend("Cert", { ...it.bindOp(it.engine()), key: new Uint8Array(32).with(0, 1) }),
    METER_MISMATCH: (it) => it.trySend("Cert", it.bindOp(it.authorised(it.make(it.fans)))),
  },
  "meter.submit": {
    ok: (it) => it.run(it.engine(), 1),
    WRONG_STATUS: (it) => it.trySend("Cy", it.readingOp(changed(it, { status: "RETIRED" }), hours(0))),
    SERVICE_NOT_AUTHORISED: (it) => {
      const unit = it.engine();
      it.sell(unit, "Mia", "Cy");
      it.trySend("Mia", it.readingOp(unit, hours(0)));
    },
    METER_NOT_BOUND: (it) => it.trySend("Cy", it.readingOp(it.make(), hours(0))),
    READING_UNSIGNED: (it) => it.trySend("Cy", it.readingOp(it.engine(), hours(0), undefined, "other")),
    METER_MISMATCH: (it) => it.trySend("Cy", it.readingOp(it.engine(), [...hours(0), ...hours(1)])),
    METER_ROLLBACK: (it) => it.trySend("Cy", it.readingOp(it.engine(), hours(0), it.ledger.now)),
    METER_TOO_FAST: (it) => it.trySend("Cy", it.readingOp(it.engine(), hours(2))),
  },
  "meter.certify": {
    ok: (it) => it.certify(it.make(), 5),
    DUPLICATE: (it) => it.trySend("Cert", it.certifyOp(it.engine(), [...hours(0), ...hours(1)])),
    SERVICE_NOT_AUTHORISED: (it) => it.trySend("Cert2", it.certifyOp(it.engine(), hours(0))),
  },
  "unit.install": faultRefusals((it, unit) => it.trySend("Mia", installOp(unit, it.make()))),
  "certificate.issue": faultRefusals((it, unit) => it.trySend("Cert", it.unitCertificateOp(unit))),
});

const SERVICING = casesOf(setUp, {
  "service.plan": {
    ok: (it) => it.design({}),
    DUPLICATE: (it) => it.trySend("Ada", it.planOp(it.design(), { meters: [HOUR_METER, HOUR_METER] })),
    INVALID_BOUNDS: (it) => {
      const meters = [planned("hours", { maxRate: { amount: 1, per: Duration.of(0n) } })];
      it.trySend("Ada", it.planOp(it.design(), { meters }));
    },
  },
  "service.authorise": {
    ok: (it) => it.authorised(it.make()),
    NOT_YOURS: (it) => it.trySend("Cy", it.authoriseOp(it.make(), "Max")),
    SAME_PARTY: (it) => it.trySend("Mia", it.authoriseOp(it.make(), "Mia")),
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Max"), it.trySend("Mia", it.authoriseOp(it.make(), "Max"))],
    DEADLINE_PASSED: (it) => it.trySend("Mia", it.authoriseOp(it.make(), "Max", it.ledger.now)),
    DEADLINE_OUT_OF_BOUNDS: (it) => it.trySend("Mia", it.authoriseOp(it.make(), "Max", it.after(731n * DAY))),
    LIST_FULL: (it) => {
      const unit = it.make();
      const names = ["Max", "Moe", "Otto", "Sue", "Ivo", "Cy", "Ada", "Ben", "Cert"];
      it.trySend("Mia", ...names.map((name) => it.authoriseOp(unit, name)));
    },
  },
  "service.revoke": {
    ok: (it) => it.trySend("Mia", revokeOp(it, it.engine())),
    NOT_YOURS: (it) => it.trySend("Cert", revokeOp(it, it.engine())),
    NOT_FOUND: (it) => it.trySend("Mia", revokeOp(it, it.make())),
  },
  "service.record": {
    ok: (it) => installDuringService(it, it.make()),
    SERVICE_NOT_AUTHORISED: (it) => it.trySend("Max", it.serviceOp(it.make())),
    SERVICE_NOT_CERTIFIED: (it) =>
      it.trySend("Mia", it.serviceOp(it.make(it.design({ standard: it.standard })))),
    CONTENT_MISMATCH: (it) => it.trySend("Mia", it.serviceOp(it.make(), { file: otherFile(it) })),
    NOT_YOURS: (it) => installDuringService(it, it.make(), soldToAuthorisingOwner(it)),
    UNIT_FLAGGED: (it) => installDuringService(it, changed(it, { flag: "stolen" })),
    UNIT_PLEDGED: (it) => installDuringService(it, changed(it, { lien: it.ledger.id("Max") })),
    CUSTODY_MISMATCH: (it) => installDuringService(it, changed(it, { custodian: it.ledger.id("Max") })),
    SLOT_TAKEN: (it) =>
      installDuringService(
        it,
        it.make(),
        changed(it, { children: [{ unit: NO_UNIT, slot: "fan", problems: [] }] }),
      ),
    LIST_FULL: (it) => {
      const children = Array.from({ length: CHILDREN_MAX }, (_, i) => ({
        unit: NO_UNIT,
        slot: `${i}`,
        problems: [],
      }));
      installDuringService(it, it.make(), changed(it, { children }));
    },
    WARNING_UNACKNOWLEDGED: (it) => {
      const part = it.make();
      const source = { kind: "units", ids: [part] };
      it.mustSend("Mia", {
        kind: "recall.open",
        source,
        reason: "Cracks",
        notice: undefined,
        certificates: [],
      });
      installDuringService(it, part);
    },
    ASSEMBLY_TOO_DEEP: (it) => installDuringService(it, changed(it, { height: ASSEMBLY_DEPTH_MAX })),
    SUBASSEMBLY_INCOMPLETE: (it) => {
      const version = it.design();
      const [part, into] = [it.make(version), it.make(version)];
      it.ledger.plant(bills, version, {
        lines: [installedLine({ version, quantity: 1 })],
      });
      installDuringService(it, part, into);
    },
    ...faultRefusals(installDuringService),
  },
  "service.reportDamage": {
    ok: (it) => it.trySend("Max", it.damageOp(changed(it, { custodian: it.ledger.id("Max") }))),
    SERVICE_NOT_AUTHORISED: (it) => it.trySend("Max", it.damageOp(it.make())),
  },
});

/** A unit of Cy that Mia may service. Mia's own parts cannot be installed in it. */
function soldToAuthorisingOwner(it: MeterFixture): Id<"unit"> {
  const unit = it.make();
  it.sell(unit, "Mia", "Cy");
  it.mustSend("Cy", it.authoriseOp(unit, "Mia"));
  return unit;
}

export const METERS: readonly Case[] = [...DEVICES, ...SERVICING];
