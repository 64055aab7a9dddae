import { DAY, type Id, must, Nanos } from "@touchmark/core";
import { balances, type Named } from "@touchmark/engine";
import { units } from "../../src/records/units.ts";
import { plantRole } from "../modules/certification/world.ts";
import { FabricationFixture, NO_UNIT } from "../modules/fabrication/fabrication-fixture.ts";
import type { LedgerOptions } from "../support/ledger.ts";
import { amount } from "../support/money.ts";
import { digestOf } from "../support/parties.ts";
import { type Case, casesOf, close, session } from "./cases.ts";
import { freeze, pause } from "./orders.ts";

const setUp = (options: LedgerOptions) => new FabricationFixture(options);
const MAX_AMOUNT = Number.MAX_SAFE_INTEGER;
const digest = digestOf("a remark");

function euro(value: number) {
  return { price: { currency: "EUR", amount: amount(value) } };
}

/** A unit that Mia offers to Cy. */
function offered(it: FabricationFixture, changes: Partial<Named> = {}): Id<"unit"> {
  const unit = it.liveUnit();
  it.mustSend("Mia", it.offerOp(unit, changes));
  return unit;
}

function flagged(it: FabricationFixture, unit = it.liveUnit()): Id<"unit"> {
  it.mustSend("Mia", { kind: "unit.flag", unit, flag: "lost" });
  return unit;
}

function pledgeOp(it: FabricationFixture, unit: Id<"unit">, to = "Max"): Named {
  return { kind: "unit.pledge", unit, to: it.ledger.id(to) };
}

function pledged(it: FabricationFixture, unit = it.liveUnit()): Id<"unit"> {
  plantRole(it.ledger, "Max", "financier");
  it.mustSend("Mia", pledgeOp(it, unit));
  return unit;
}

function plant(
  it: FabricationFixture,
  unit: Id<"unit">,
  changes: Partial<ReturnType<FabricationFixture["unit"]>>,
): Id<"unit"> {
  it.ledger.plant(units, unit, { ...it.unit(unit), ...changes });
  return unit;
}

function install(it: FabricationFixture, unit = it.liveUnit(), into = it.liveUnit(), slot = "left"): Named {
  return { kind: "unit.install", unit, into, slot };
}

function installed(it: FabricationFixture): readonly [part: Id<"unit">, assembly: Id<"unit">] {
  const [part, assembly] = [it.liveUnit(), it.liveUnit()];
  it.mustSend("Mia", install(it, part, assembly));
  return [part, assembly];
}

function failed(it: FabricationFixture): Id<"unit"> {
  const unit = it.liveUnit();
  it.mustSend("Mia", it.inspectOp(unit, 0));
  return unit;
}

/** A unit of a cancelled order, with royalties due. */
function due(it: FabricationFixture): Id<"unit"> {
  const order = it.plantOrder();
  const [unit] = it.orderUnits(order);
  it.changeOrder(order, { status: "CANCELLED" });
  return must(unit, "a unit");
}

function end(what: "scrap" | "retire", unit: Id<"unit">): Named {
  return { kind: `unit.${what}`, unit, how: "recycled" };
}

const SALES = casesOf(setUp, {
  "unit.offer": {
    ok: (it) => it.trySend("Mia", it.offerOp(it.liveUnit())),
    NOT_FOUND: (it) => it.trySend("Mia", it.offerOp(NO_UNIT)),
    NOT_YOURS: (it) => it.trySend("Max", it.offerOp(it.liveUnit())),
    WRONG_STATUS: (it) => it.trySend("Mia", it.offerOp(offered(it))),
    SAME_PARTY: (it) => it.trySend("Mia", it.offerOp(it.liveUnit(), { to: it.ledger.id("Mia") })),
    CLOSED: (it) => [close(it.ledger, "Cy"), it.trySend("Mia", it.offerOp(it.liveUnit()))],
    AMOUNT_ZERO: (it) => it.trySend("Mia", it.offerOp(it.liveUnit(), euro(0))),
    UNIT_FLAGGED: (it) => it.trySend("Mia", it.offerOp(flagged(it))),
    UNIT_PLEDGED: (it) => it.trySend("Mia", it.offerOp(pledged(it))),
    DEADLINE_PASSED: (it) => it.trySend("Mia", it.offerOp(it.liveUnit(), { until: it.ledger.now })),
    DEADLINE_OUT_OF_BOUNDS: (it) =>
      it.trySend("Mia", it.offerOp(it.liveUnit(), { until: it.after(731n * DAY) })),
  },
  "unit.accept": {
    ok: (it) => it.trySend("Cy", it.acceptOp(offered(it))),
    NOT_FOUND: (it) => it.trySend("Cy", it.acceptOp(NO_UNIT)),
    NOT_YOURS: (it) => it.trySend("Max", it.acceptOp(offered(it))),
    WRONG_STATUS: (it) => it.trySend("Mia", it.acceptOp(it.liveUnit())),
    TERMS_CHANGED: (it) => it.trySend("Cy", it.acceptOp(offered(it), { what: "custody" })),
    UNIT_FLAGGED: (it) => it.trySend("Cy", it.acceptOp(flagged(it, offered(it)))),
    UNIT_PLEDGED: (it) => it.trySend("Cy", it.acceptOp(pledged(it, offered(it)))),
    INSUFFICIENT_FUNDS: (it) => it.trySend("Cy", it.acceptOp(offered(it, euro(10_001)), euro(10_001))),
    FROZEN: (it) => [freeze(it, "Cy"), it.trySend("Cy", it.acceptOp(offered(it, euro(5)), euro(5)))],
    CURRENCY_PAUSED: (it) => {
      const unit = offered(it, euro(5));
      pause(it);
      it.trySend("Cy", it.acceptOp(unit, euro(5)));
    },
    OVERFLOW: (it) => {
      const unit = offered(it, euro(5));
      const balance = { free: amount(MAX_AMOUNT), held: amount(0), frozen: undefined };
      it.ledger.plant(balances, { account: it.ledger.id("Mia"), currency: "EUR" }, balance);
      it.trySend("Cy", it.acceptOp(unit, euro(5)));
    },
    SPENDING_LIMIT: (it) => {
      const unit = offered(it, euro(5));
      it.trySend(session(it.ledger, "Cy", 801), it.acceptOp(unit, euro(5)));
    },
  },
  "unit.rescind": {
    ok: (it) => it.trySend("Mia", { kind: "unit.rescind", unit: offered(it) }),
    NOT_FOUND: (it) => it.trySend("Mia", { kind: "unit.rescind", unit: NO_UNIT }),
    NOT_YOURS: (it) => it.trySend("Max", { kind: "unit.rescind", unit: offered(it) }),
    WRONG_STATUS: (it) => it.trySend("Mia", { kind: "unit.rescind", unit: it.liveUnit() }),
  },
  "unit.offerExpires": { ok: (it) => [offered(it), it.ledger.wait(2n * DAY)] },
});

const ASSEMBLIES = casesOf(setUp, {
  "unit.install": {
    ok: (it) => installed(it),
    NOT_FOUND: (it) => it.trySend("Mia", install(it, NO_UNIT)),
    NOT_YOURS: (it) => it.trySend("Max", install(it)),
    WRONG_STATUS: (it) => it.trySend("Mia", install(it, offered(it))),
    DUPLICATE: (it) => {
      const unit = it.liveUnit();
      it.trySend("Mia", install(it, unit, unit));
    },
    UNIT_FLAGGED: (it) => it.trySend("Mia", install(it, flagged(it))),
    UNIT_PLEDGED: (it) => it.trySend("Mia", install(it, pledged(it))),
    CUSTODY_MISMATCH: (it) => {
      const unit = offered(it, { what: "custody" });
      it.mustSend("Cy", it.acceptOp(unit, { what: "custody" }));
      it.trySend("Mia", install(it, unit));
    },
    SLOT_TAKEN: (it) => it.trySend("Mia", install(it, it.liveUnit(), installed(it)[1])),
    LIST_FULL: (it) => {
      const children = Array.from({ length: 64 }, (_, i) => ({
        unit: NO_UNIT,
        slot: `slot ${i}`,
        problems: [],
      }));
      it.trySend("Mia", install(it, it.liveUnit(), plant(it, it.liveUnit(), { children })));
    },
    ASSEMBLY_TOO_DEEP: (it) => it.trySend("Mia", install(it, plant(it, it.liveUnit(), { height: 8 }))),
  },
  "unit.remove": {
    ok: (it) => it.trySend("Mia", { kind: "unit.remove", unit: installed(it)[0] }),
    NOT_FOUND: (it) => it.trySend("Mia", { kind: "unit.remove", unit: NO_UNIT }),
    NOT_YOURS: (it) => it.trySend("Max", { kind: "unit.remove", unit: installed(it)[0] }),
    WRONG_STATUS: (it) => it.trySend("Mia", { kind: "unit.remove", unit: it.liveUnit() }),
    UNIT_PLEDGED: (it) => {
      const [part, assembly] = installed(it);
      pledged(it, assembly);
      it.trySend("Mia", { kind: "unit.remove", unit: part });
    },
  },
});

const DISPOSITION = casesOf(setUp, {
  "unit.rework": {
    ok: (it) => it.trySend("Mia", { kind: "unit.rework", unit: failed(it), digest }),
    NOT_FOUND: (it) => it.trySend("Mia", { kind: "unit.rework", unit: NO_UNIT, digest }),
    NOT_YOURS: (it) => it.trySend("Max", { kind: "unit.rework", unit: failed(it), digest }),
    WRONG_STATUS: (it) => it.trySend("Mia", { kind: "unit.rework", unit: it.liveUnit(), digest }),
  },
  "unit.concede": {
    ok: (it) => it.trySend("Ada", { kind: "unit.concede", unit: failed(it), digest }),
    NOT_FOUND: (it) => it.trySend("Ada", { kind: "unit.concede", unit: NO_UNIT, digest }),
    NOT_YOURS: (it) => it.trySend("Max", { kind: "unit.concede", unit: failed(it), digest }),
    WRONG_STATUS: (it) => it.trySend("Ada", { kind: "unit.concede", unit: it.liveUnit(), digest }),
    TERMS_CHANGED: (it) =>
      it.trySend("Ada", { kind: "unit.concede", unit: failed(it), digest, partChanges: 1 }),
  },
  "unit.regularise": {
    ok: (it) => it.trySend("Mia", { kind: "unit.regularise", unit: due(it) }),
    NOT_FOUND: (it) => it.trySend("Mia", { kind: "unit.regularise", unit: NO_UNIT }),
    NOT_YOURS: (it) => it.trySend("Max", { kind: "unit.regularise", unit: due(it) }),
    WRONG_STATUS: (it) => it.trySend("Mia", { kind: "unit.regularise", unit: it.liveUnit() }),
    INSUFFICIENT_FUNDS: (it) => {
      const unit = due(it);
      const balance = { free: amount(99), held: amount(0), frozen: undefined };
      it.ledger.plant(balances, { account: it.ledger.id("Mia"), currency: "EUR" }, balance);
      it.trySend("Mia", { kind: "unit.regularise", unit });
    },
    FROZEN: (it) => [freeze(it, "Mia"), it.trySend("Mia", { kind: "unit.regularise", unit: due(it) })],
    CURRENCY_PAUSED: (it) => [pause(it), it.trySend("Mia", { kind: "unit.regularise", unit: due(it) })],
  },
  "unit.scrap": {
    ok: (it) => it.trySend("Mia", end("scrap", it.liveUnit())),
    NOT_FOUND: (it) => it.trySend("Mia", end("scrap", NO_UNIT)),
    NOT_YOURS: (it) => it.trySend("Max", end("scrap", it.liveUnit())),
    WRONG_STATUS: (it) => it.trySend("Mia", end("scrap", installed(it)[0])),
    UNIT_PLEDGED: (it) => it.trySend("Mia", end("scrap", pledged(it))),
  },
  "unit.retire": {
    ok: (it) => it.trySend("Mia", end("retire", it.liveUnit())),
    NOT_FOUND: (it) => it.trySend("Mia", end("retire", NO_UNIT)),
    NOT_YOURS: (it) => it.trySend("Max", end("retire", it.liveUnit())),
    WRONG_STATUS: (it) => it.trySend("Mia", end("retire", due(it))),
    UNIT_FLAGGED: (it) => it.trySend("Mia", end("retire", flagged(it))),
    UNIT_PLEDGED: (it) => it.trySend("Mia", end("retire", pledged(it))),
  },
});

function conditionOp(it: FabricationFixture, changes: Partial<Named> = {}): Named {
  it.machine("Mia", "reader", "reader");
  const { now } = it.ledger;
  const range = { measured: "temperature", in: "mC", min: 2, max: 8, from: now, to: now };
  return { kind: "unit.condition", unit: it.liveUnit(), ...range, digest, ...changes };
}

function fingerprintOp(unit: Id<"unit">, text = "grain"): Named {
  return { kind: "unit.fingerprint", unit, fingerprint: digestOf(text) };
}

function noteOp(unit: Id<"unit">, corrects?: number): Named {
  return { kind: "unit.note", unit, digest, corrects };
}

const ANNOTATIONS = casesOf(setUp, {
  "unit.flag": {
    ok: (it) => flagged(it),
    NOT_FOUND: (it) => it.trySend("Mia", { kind: "unit.flag", unit: NO_UNIT, flag: "lost" }),
    NOT_YOURS: (it) => it.trySend("Max", { kind: "unit.flag", unit: it.liveUnit(), flag: "lost" }),
    WRONG_STATUS: (it) => it.trySend("Mia", { kind: "unit.flag", unit: flagged(it), flag: "lost" }),
  },
  "unit.unflag": {
    ok: (it) => it.trySend("Mia", { kind: "unit.unflag", unit: flagged(it) }),
    NOT_FOUND: (it) => it.trySend("Mia", { kind: "unit.unflag", unit: NO_UNIT }),
    NOT_YOURS: (it) => it.trySend("Max", { kind: "unit.unflag", unit: flagged(it) }),
    WRONG_STATUS: (it) => it.trySend("Mia", { kind: "unit.unflag", unit: it.liveUnit() }),
  },
  "unit.pledge": {
    ok: (it) => pledged(it),
    NOT_FOUND: (it) => it.trySend("Mia", pledgeOp(it, NO_UNIT)),
    NOT_YOURS: (it) => it.trySend("Max", pledgeOp(it, it.liveUnit())),
    WRONG_STATUS: (it) => it.trySend("Mia", pledgeOp(it, due(it))),
    SAME_PARTY: (it) => it.trySend("Mia", pledgeOp(it, it.liveUnit(), "Mia")),
    ROLE_MISSING: (it) => it.trySend("Mia", pledgeOp(it, it.liveUnit())),
    UNIT_FLAGGED: (it) => it.trySend("Mia", pledgeOp(it, flagged(it))),
    UNIT_PLEDGED: (it) => it.trySend("Mia", pledgeOp(it, pledged(it))),
  },
  "unit.release": {
    ok: (it) => it.trySend("Max", { kind: "unit.release", unit: pledged(it) }),
    NOT_FOUND: (it) => it.trySend("Max", { kind: "unit.release", unit: NO_UNIT }),
    NOT_YOURS: (it) => it.trySend("Mia", { kind: "unit.release", unit: pledged(it) }),
    WRONG_STATUS: (it) => it.trySend("Mia", { kind: "unit.release", unit: it.liveUnit() }),
  },
  "unit.condition": {
    ok: (it) => it.trySend("reader", conditionOp(it)),
    NOT_FOUND: (it) => it.trySend("reader", conditionOp(it, { unit: NO_UNIT })),
    NOT_YOURS: (it) => it.trySend("gauge", conditionOp(it)),
    WRONG_STATUS: (it) => {
      const unit = it.liveUnit();
      it.mustSend("Mia", end("scrap", unit));
      it.trySend("reader", conditionOp(it, { unit }));
    },
    MACHINE_UNSUITABLE: (it) => it.trySend("printer", conditionOp(it)),
    INVALID_BOUNDS: (it) => it.trySend("reader", conditionOp(it, { min: 9 })),
    DEADLINE_OUT_OF_BOUNDS: (it) => it.trySend("reader", conditionOp(it, { to: Nanos.of(0n) })),
  },
  "unit.fingerprint": {
    NOT_APPOINTED: (it) => [it.dismiss("Mia", "Cert"), it.trySend("Cert", fingerprintOp(it.liveUnit()))],
    ok: (it) => it.trySend("Mia", fingerprintOp(it.liveUnit())),
    NOT_FOUND: (it) => it.trySend("Mia", fingerprintOp(NO_UNIT)),
    NOT_YOURS: (it) => it.trySend("Max", fingerprintOp(it.liveUnit())),
    WRONG_STATUS: (it) => {
      const unit = it.liveUnit();
      it.trySend("Mia", end("scrap", unit), fingerprintOp(unit));
    },
    DUPLICATE: (it) => {
      const unit = it.liveUnit();
      it.trySend("Mia", fingerprintOp(unit), fingerprintOp(unit));
    },
    LIST_FULL: (it) => {
      const unit = it.liveUnit();
      it.trySend("Mia", ...["a", "b", "c", "d", "e"].map((text) => fingerprintOp(unit, text)));
    },
  },
  "passport.consent": { ok: (it) => it.trySend("Mia", { kind: "passport.consent", isGiven: true }) },
  "unit.note": {
    NOT_APPOINTED: (it) => [it.dismiss("Mia", "Cert"), it.trySend("Cert", noteOp(it.liveUnit()))],
    ok: (it) => it.trySend("Mia", noteOp(it.liveUnit(), 0)),
    NOT_FOUND: (it) => it.trySend("Mia", noteOp(it.liveUnit(), 9)),
    NOT_YOURS: (it) => it.trySend("Max", noteOp(it.liveUnit())),
  },
});

export const UNITS: readonly Case[] = [...SALES, ...ASSEMBLIES, ...DISPOSITION, ...ANNOTATIONS];
