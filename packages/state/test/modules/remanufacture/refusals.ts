import { DAY, type Id, must, toId } from "@touchmark/core";
import { arbiterRoster, type Named, SINGLETON_KEY } from "@touchmark/engine";
import { NO_UNIT_USAGE, unitUsage } from "../../../src/records/meters.ts";
import { coreDeposits } from "../../../src/records/remanufacture.ts";
import { type Unit, units } from "../../../src/records/units.ts";
import { type Case, casesOf, dropRoles, mergeLegalEntities } from "../../refusals/cases.ts";
import { freeze, pause, setParameter } from "../../refusals/orders.ts";
import type { LedgerOptions } from "../../support/ledger.ts";
import { NO_UNIT } from "../fabrication/fabrication-fixture.ts";
import { digest, euro, LaterLifeFixture } from "./later-life-fixture.ts";

const setUp = (options: LedgerOptions) => new LaterLifeFixture(options);

function plant(it: LaterLifeFixture, unit: Id<"unit">, changes: Partial<Unit>): Id<"unit"> {
  it.ledger.plant(units, unit, { ...it.unit(unit), ...changes });
  return unit;
}

/** The refusals of an operation that needs a sellable unit in the sender's hands. */
function inHandRefusals(by: string, build: (it: LaterLifeFixture) => Named) {
  const withUnit = (changes: (it: LaterLifeFixture) => Partial<Unit>) => (it: LaterLifeFixture) => {
    const op = build(it);
    plant(it, op["unit"] as Id<"unit">, changes(it));
    it.trySend(by, op);
  };
  return {
    ok: (it: LaterLifeFixture) => it.trySend(by, build(it)),
    NOT_FOUND: (it: LaterLifeFixture) => it.trySend(by, { ...build(it), unit: NO_UNIT }),
    NOT_YOURS: (it: LaterLifeFixture) => it.trySend("Max", build(it)),
    UNIT_FLAGGED: withUnit(() => ({ flag: "stolen" })),
    UNIT_PLEDGED: withUnit((it) => ({ lien: it.ledger.id("Max") })),
    UNIT_UNDER_CONTRACT: withUnit(() => ({ contract: toId("ctrt", new Uint8Array(20)) })),
    CUSTODY_MISMATCH: withUnit((it) => ({ custodian: it.ledger.id("Max") })),
  };
}

/** The refusals of an operation that debits `by`. */
export function debitRefusals(by: string, build: (it: LaterLifeFixture) => Named) {
  const after = (obstruct: (it: LaterLifeFixture) => unknown) => (it: LaterLifeFixture) => {
    const op = build(it);
    obstruct(it);
    it.trySend(by, op);
  };
  return {
    FROZEN: after((it) => freeze(it, by)),
    CURRENCY_PAUSED: after(pause),
    INSUFFICIENT_FUNDS: after((it) =>
      it.mustSend(by, {
        kind: "pay.transfer",
        to: it.ledger.id("Max"),
        ...euro(must(it.free(by)[0], "a balance")),
      }),
    ),
  };
}

function remanufacture(changes: (it: LaterLifeFixture) => Partial<Named>) {
  return (it: LaterLifeFixture) => it.trySend("Mia", it.remanufactureOp(changes(it)));
}

function repair(changes: (it: LaterLifeFixture) => Partial<Named>) {
  return (it: LaterLifeFixture) => it.trySend("Mia", it.repairOp(undefined, it.warranty(DAY, changes(it))));
}

function expired(it: LaterLifeFixture): Id<"unit"> {
  const unit = it.liveUnit();
  it.ledger.plant(unitUsage, unit, { ...NO_UNIT_USAGE, partFaults: ["expired"] });
  return unit;
}

const WORK = casesOf(setUp, {
  "licence.grantRemanufacture": {
    ok: (it) => it.grantLicence(),
    NOT_YOURS: (it) => it.trySend("Mia", it.grantLicenceOp()),
    WRONG_STATUS: (it) => [it.plantVersion({ wrongful: true }), it.trySend("Ada", it.grantLicenceOp())],
    DEADLINE_OUT_OF_BOUNDS: (it) => it.trySend("Ada", it.grantLicenceOp({ period: 0n })),
  },
  "unit.remanufacture": {
    ...inHandRefusals("Mia", (it) => it.remanufactureOp()),
    ...debitRefusals("Mia", (it) => it.remanufactureOp()),
    AMOUNT_ZERO: remanufacture((it) => ({ warranty: it.warranty(365n * DAY, { fee: euro(0) }) })),
    WARRANTY_TERM: remanufacture((it) => ({ warranty: it.warranty(364n * DAY) })),
    ARBITER_FEE_TOO_LOW: (it) => [
      setParameter(it, "arbiterFeeMin", 26),
      it.trySend("Mia", it.remanufactureOp()),
    ],
    LICENCE_MISMATCH: remanufacture((it) => ({ licence: it.plantLicence() })),
    LIFE_EXPIRED: remanufacture((it) => ({ unit: expired(it) })),
    NOT_CALIBRATED: remanufacture((it) => ({ instrument: it.printer })),
    MEASUREMENTS_MISMATCH: remanufacture(() => ({ values: [] })),
    OUT_OF_SPECIFICATION: remanufacture(() => ({ values: [{ code: "D1", value: 0 }] })),
    REMANUFACTURE_QUOTA: (it) => it.trySend("Mia", ...Array(3).fill(it.remanufactureOp())),
  },
  "unit.refurbish": {
    ok: repair(() => ({})),
    SERVICE_NOT_AUTHORISED: (it) => it.trySend("Max", it.repairOp()),
    UNIT_FLAGGED: (it) => it.trySend("Mia", it.repairOp(plant(it, it.liveUnit(), { flag: "stolen" }))),
    AMOUNT_ZERO: repair(() => ({ fee: euro(0) })),
    WARRANTY_TERM: repair(() => ({ term: 0n })),
    ROLE_MISSING: repair((it) => ({ arbiter: it.ledger.id("Max") })),
    NOT_INDEPENDENT: (it) => [mergeLegalEntities(it.ledger, "Arb", "Mia"), it.trySend("Mia", it.repairOp())],
    ARBITER_FEE_TOO_LOW: (it) => [
      setParameter(it, "arbiterFeeMin", 1),
      repair(() => ({ fee: undefined }))(it),
    ],
  },
  "unit.recycle": {
    ...inHandRefusals("Mia", (it) => it.recycleOp()),
    ROLE_MISSING: (it) => {
      const op = it.recycleOp();
      dropRoles(it.ledger, "Mia");
      it.trySend("Mia", op);
    },
    QUANTITY_ZERO: (it) => it.trySend("Mia", it.recycleOp(undefined, 0)),
    YIELD_EXCEEDS_SHARE: (it) => it.trySend("Mia", it.recycleOp(undefined, 6)),
    UNIT_HAS_PARTS: (it) => {
      const [unit, into] = it.made(2);
      it.trySend("Mia", { kind: "unit.install", unit, into, slot: "left" }, it.recycleOp(into));
    },
  },
});

function ruleOnCore(it: LaterLifeFixture, by?: string) {
  const [deposit, arbiter] = it.disputedCore();
  it.trySend(by ?? arbiter, { kind: "core.rule", deposit, upheld: false, digest });
}

const CORES = casesOf(setUp, {
  "core.return": {
    ...inHandRefusals("Cy", (it) => it.returnOp()),
    WRONG_STATUS: (it) => it.trySend("Cy", it.returnOp(it.returned())),
    CORE_MISMATCH: (it) => {
      const deposit = it.deposit();
      it.ledger.plant(coreDeposits, deposit, { ...it.coreDeposit(deposit), design: toId("dsgn", NO_UNIT) });
      it.trySend("Cy", it.returnOp(deposit));
    },
  },
  "core.refund": {
    ok: (it) => it.trySend("Mia", { kind: "core.refund", deposit: it.deposit() }),
    NOT_YOURS: (it) => it.trySend("Cy", { kind: "core.refund", deposit: it.deposit() }),
    WRONG_STATUS: (it) => it.trySend("Mia", ...Array(2).fill({ kind: "core.refund", deposit: it.deposit() })),
  },
  "core.dispute": {
    ok: (it) => it.disputedCore(),
    NOT_YOURS: (it) => it.trySend("Cy", { kind: "core.dispute", deposit: it.returned(), digest }),
    WRONG_STATUS: (it) => it.trySend("Mia", { kind: "core.dispute", deposit: it.deposit(), digest }),
    NOT_INDEPENDENT: (it) => {
      it.ledger.plant(arbiterRoster, SINGLETON_KEY, [it.ledger.id("Cy")]);
      it.trySend("Mia", { kind: "core.dispute", deposit: it.returned(), digest });
    },
  },
  "core.rule": { ok: (it) => ruleOnCore(it), NOT_YOURS: (it) => ruleOnCore(it, "Mia") },
  "core.depositEnds": { ok: (it) => [it.deposit(), it.ledger.wait(20n * DAY)] },
});

export const REMANUFACTURE: readonly Case[] = [...WORK, ...CORES];
