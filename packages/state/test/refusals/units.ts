import { DAY, type Id, must, Nanos } from "@touchmark/core";
import type { Named } from "../../src/engine/registry.ts";
import { balances, currencies } from "../../src/modules/payments/records.ts";
import { units } from "../../src/modules/units/records.ts";
import { plantRole } from "../modules/certification/certified.ts";
import { Factory, NO_UNIT } from "../modules/fabrication/factory.ts";
import type { LedgerOptions } from "../support/ledger.ts";
import { amount } from "../support/money.ts";
import { digestOf } from "../support/parties.ts";
import { type Case, casesOf, close, session } from "./cases.ts";

const begin = (options: LedgerOptions) => new Factory(options);
const MOST = Number.MAX_SAFE_INTEGER;
const digest = digestOf("a remark");

function euro(value: number) {
  return { price: { currency: "EUR", amount: amount(value) } };
}

/** A unit that Mia offers to Cy. */
function offered(it: Factory, changes: Partial<Named> = {}): Id<"unit"> {
  const unit = it.one();
  it.done("Mia", it.offerOf(unit, changes));
  return unit;
}

function flagged(it: Factory, unit = it.one()): Id<"unit"> {
  it.done("Mia", { kind: "unit.flag", unit, flag: "lost" });
  return unit;
}

function pledgeOf(it: Factory, unit: Id<"unit">, to = "Max"): Named {
  return { kind: "unit.pledge", unit, to: it.ledger.id(to) };
}

function pledged(it: Factory, unit = it.one()): Id<"unit"> {
  plantRole(it.ledger, "Max", "financier");
  it.done("Mia", pledgeOf(it, unit));
  return unit;
}

function plant(it: Factory, unit: Id<"unit">, changes: Partial<ReturnType<Factory["unit"]>>): Id<"unit"> {
  it.ledger.plant(units, unit, { ...it.unit(unit), ...changes });
  return unit;
}

function install(it: Factory, unit = it.one(), into = it.one(), slot = "left"): Named {
  return { kind: "unit.install", unit, into, slot };
}

function installed(it: Factory): readonly [part: Id<"unit">, whole: Id<"unit">] {
  const [part, whole] = [it.one(), it.one()];
  it.done("Mia", install(it, part, whole));
  return [part, whole];
}

function failed(it: Factory): Id<"unit"> {
  const unit = it.one();
  it.done("Mia", it.inspectOf(unit, 0));
  return unit;
}

/** A unit of an order that came to nothing. */
function due(it: Factory): Id<"unit"> {
  const order = it.plantOrder();
  const [unit] = it.ordered(order);
  it.changeOrder(order, { status: "CANCELLED" });
  return must(unit, "a unit");
}

function end(what: "scrap" | "retire", unit: Id<"unit">): Named {
  return { kind: `unit.${what}`, unit, how: "recycled" };
}

function freeze(it: Factory, name: string): void {
  const account = it.ledger.id(name);
  it.done("Iss", { kind: "pay.freeze", currency: "EUR", account, order: digestOf("order") });
}

function pause(it: Factory): void {
  const record = must(it.view.get(currencies, "EUR"), "EUR");
  it.ledger.plant(currencies, "EUR", { ...record, paused: true });
}

const SALES = casesOf(begin, {
  "unit.offer": {
    ok: (it) => it.say("Mia", it.offerOf(it.one())),
    NOT_FOUND: (it) => it.say("Mia", it.offerOf(NO_UNIT)),
    NOT_YOURS: (it) => it.say("Max", it.offerOf(it.one())),
    WRONG_STATUS: (it) => it.say("Mia", it.offerOf(offered(it))),
    SAME_PARTY: (it) => it.say("Mia", it.offerOf(it.one(), { to: it.ledger.id("Mia") })),
    CLOSED: (it) => [close(it.ledger, "Cy"), it.say("Mia", it.offerOf(it.one()))],
    AMOUNT_ZERO: (it) => it.say("Mia", it.offerOf(it.one(), euro(0))),
    UNIT_FLAGGED: (it) => it.say("Mia", it.offerOf(flagged(it))),
    UNIT_PLEDGED: (it) => it.say("Mia", it.offerOf(pledged(it))),
    DEADLINE_PASSED: (it) => it.say("Mia", it.offerOf(it.one(), { until: it.ledger.now })),
    DEADLINE_OUT_OF_BOUNDS: (it) => it.say("Mia", it.offerOf(it.one(), { until: it.after(731n * DAY) })),
  },
  "unit.accept": {
    ok: (it) => it.say("Cy", it.acceptOf(offered(it))),
    NOT_FOUND: (it) => it.say("Cy", it.acceptOf(NO_UNIT)),
    NOT_YOURS: (it) => it.say("Max", it.acceptOf(offered(it))),
    WRONG_STATUS: (it) => it.say("Cy", it.acceptOf(it.one())),
    TERMS_CHANGED: (it) => it.say("Cy", it.acceptOf(offered(it), { what: "custody" })),
    UNIT_FLAGGED: (it) => it.say("Cy", it.acceptOf(flagged(it, offered(it)))),
    UNIT_PLEDGED: (it) => it.say("Cy", it.acceptOf(pledged(it, offered(it)))),
    INSUFFICIENT_FUNDS: (it) => it.say("Cy", it.acceptOf(offered(it, euro(10_001)), euro(10_001))),
    FROZEN: (it) => [freeze(it, "Cy"), it.say("Cy", it.acceptOf(offered(it, euro(5)), euro(5)))],
    CURRENCY_PAUSED: (it) => {
      const unit = offered(it, euro(5));
      pause(it);
      it.say("Cy", it.acceptOf(unit, euro(5)));
    },
    OVERFLOW: (it) => {
      const unit = offered(it, euro(5));
      const balance = { free: amount(MOST), held: amount(0), frozen: undefined };
      it.ledger.plant(balances, { account: it.ledger.id("Mia"), currency: "EUR" }, balance);
      it.say("Cy", it.acceptOf(unit, euro(5)));
    },
    SPENDING_LIMIT: (it) => {
      const unit = offered(it, euro(5));
      it.say(session(it.ledger, "Cy", 801), it.acceptOf(unit, euro(5)));
    },
  },
  "unit.rescind": {
    ok: (it) => it.say("Mia", { kind: "unit.rescind", unit: offered(it) }),
    NOT_FOUND: (it) => it.say("Mia", { kind: "unit.rescind", unit: NO_UNIT }),
    NOT_YOURS: (it) => it.say("Max", { kind: "unit.rescind", unit: offered(it) }),
    WRONG_STATUS: (it) => it.say("Mia", { kind: "unit.rescind", unit: it.one() }),
  },
  "unit.offerExpires": { ok: (it) => [offered(it), it.ledger.wait(2n * DAY)] },
});

const ASSEMBLIES = casesOf(begin, {
  "unit.install": {
    ok: (it) => installed(it),
    NOT_FOUND: (it) => it.say("Mia", install(it, NO_UNIT)),
    NOT_YOURS: (it) => it.say("Max", install(it)),
    WRONG_STATUS: (it) => it.say("Mia", install(it, offered(it))),
    DUPLICATE: (it) => {
      const unit = it.one();
      it.say("Mia", install(it, unit, unit));
    },
    UNIT_FLAGGED: (it) => it.say("Mia", install(it, flagged(it))),
    UNIT_PLEDGED: (it) => it.say("Mia", install(it, pledged(it))),
    CUSTODY_DIFFERS: (it) => {
      const unit = offered(it, { what: "custody" });
      it.done("Cy", it.acceptOf(unit, { what: "custody" }));
      it.say("Mia", install(it, unit));
    },
    SLOT_TAKEN: (it) => it.say("Mia", install(it, it.one(), installed(it)[1])),
    LIST_FULL: (it) => {
      const children = Array.from({ length: 64 }, (_, i) => ({ unit: NO_UNIT, slot: `slot ${i}` }));
      it.say("Mia", install(it, it.one(), plant(it, it.one(), { children })));
    },
    ASSEMBLY_TOO_DEEP: (it) => it.say("Mia", install(it, plant(it, it.one(), { height: 8 }))),
  },
  "unit.remove": {
    ok: (it) => it.say("Mia", { kind: "unit.remove", unit: installed(it)[0] }),
    NOT_FOUND: (it) => it.say("Mia", { kind: "unit.remove", unit: NO_UNIT }),
    NOT_YOURS: (it) => it.say("Max", { kind: "unit.remove", unit: installed(it)[0] }),
    WRONG_STATUS: (it) => it.say("Mia", { kind: "unit.remove", unit: it.one() }),
    UNIT_PLEDGED: (it) => {
      const [part, whole] = installed(it);
      pledged(it, whole);
      it.say("Mia", { kind: "unit.remove", unit: part });
    },
  },
});

const ENDS = casesOf(begin, {
  "unit.rework": {
    ok: (it) => it.say("Mia", { kind: "unit.rework", unit: failed(it), digest }),
    NOT_FOUND: (it) => it.say("Mia", { kind: "unit.rework", unit: NO_UNIT, digest }),
    NOT_YOURS: (it) => it.say("Max", { kind: "unit.rework", unit: failed(it), digest }),
    WRONG_STATUS: (it) => it.say("Mia", { kind: "unit.rework", unit: it.one(), digest }),
  },
  "unit.concede": {
    ok: (it) => it.say("Ada", { kind: "unit.concede", unit: failed(it), digest }),
    NOT_FOUND: (it) => it.say("Ada", { kind: "unit.concede", unit: NO_UNIT, digest }),
    NOT_YOURS: (it) => it.say("Max", { kind: "unit.concede", unit: failed(it), digest }),
    WRONG_STATUS: (it) => it.say("Ada", { kind: "unit.concede", unit: it.one(), digest }),
  },
  "unit.regularise": {
    ok: (it) => it.say("Mia", { kind: "unit.regularise", unit: due(it) }),
    NOT_FOUND: (it) => it.say("Mia", { kind: "unit.regularise", unit: NO_UNIT }),
    NOT_YOURS: (it) => it.say("Max", { kind: "unit.regularise", unit: due(it) }),
    WRONG_STATUS: (it) => it.say("Mia", { kind: "unit.regularise", unit: it.one() }),
    INSUFFICIENT_FUNDS: (it) => {
      const unit = due(it);
      const balance = { free: amount(99), held: amount(0), frozen: undefined };
      it.ledger.plant(balances, { account: it.ledger.id("Mia"), currency: "EUR" }, balance);
      it.say("Mia", { kind: "unit.regularise", unit });
    },
    FROZEN: (it) => [freeze(it, "Mia"), it.say("Mia", { kind: "unit.regularise", unit: due(it) })],
    CURRENCY_PAUSED: (it) => [pause(it), it.say("Mia", { kind: "unit.regularise", unit: due(it) })],
  },
  "unit.scrap": {
    ok: (it) => it.say("Mia", end("scrap", it.one())),
    NOT_FOUND: (it) => it.say("Mia", end("scrap", NO_UNIT)),
    NOT_YOURS: (it) => it.say("Max", end("scrap", it.one())),
    WRONG_STATUS: (it) => it.say("Mia", end("scrap", installed(it)[0])),
    UNIT_PLEDGED: (it) => it.say("Mia", end("scrap", pledged(it))),
  },
  "unit.retire": {
    ok: (it) => it.say("Mia", end("retire", it.one())),
    NOT_FOUND: (it) => it.say("Mia", end("retire", NO_UNIT)),
    NOT_YOURS: (it) => it.say("Max", end("retire", it.one())),
    WRONG_STATUS: (it) => it.say("Mia", end("retire", due(it))),
    UNIT_FLAGGED: (it) => it.say("Mia", end("retire", flagged(it))),
    UNIT_PLEDGED: (it) => it.say("Mia", end("retire", pledged(it))),
  },
});

function conditionOf(it: Factory, changes: Partial<Named> = {}): Named {
  it.machine("Mia", "reader", "reader");
  const { now } = it.ledger;
  const range = { measured: "temperature", in: "mC", min: 2, max: 8, from: now, to: now };
  return { kind: "unit.condition", unit: it.one(), ...range, digest, ...changes };
}

function fingerprintOf(unit: Id<"unit">, text = "grain"): Named {
  return { kind: "unit.fingerprint", unit, fingerprint: digestOf(text) };
}

function noteOf(unit: Id<"unit">, corrects?: number): Named {
  return { kind: "unit.note", unit, digest, corrects };
}

const REMARKS = casesOf(begin, {
  "unit.flag": {
    ok: (it) => flagged(it),
    NOT_FOUND: (it) => it.say("Mia", { kind: "unit.flag", unit: NO_UNIT, flag: "lost" }),
    NOT_YOURS: (it) => it.say("Max", { kind: "unit.flag", unit: it.one(), flag: "lost" }),
    WRONG_STATUS: (it) => it.say("Mia", { kind: "unit.flag", unit: flagged(it), flag: "lost" }),
  },
  "unit.unflag": {
    ok: (it) => it.say("Mia", { kind: "unit.unflag", unit: flagged(it) }),
    NOT_FOUND: (it) => it.say("Mia", { kind: "unit.unflag", unit: NO_UNIT }),
    NOT_YOURS: (it) => it.say("Max", { kind: "unit.unflag", unit: flagged(it) }),
    WRONG_STATUS: (it) => it.say("Mia", { kind: "unit.unflag", unit: it.one() }),
  },
  "unit.pledge": {
    ok: (it) => pledged(it),
    NOT_FOUND: (it) => it.say("Mia", pledgeOf(it, NO_UNIT)),
    NOT_YOURS: (it) => it.say("Max", pledgeOf(it, it.one())),
    WRONG_STATUS: (it) => it.say("Mia", pledgeOf(it, due(it))),
    SAME_PARTY: (it) => it.say("Mia", pledgeOf(it, it.one(), "Mia")),
    ROLE_MISSING: (it) => it.say("Mia", pledgeOf(it, it.one())),
    UNIT_FLAGGED: (it) => it.say("Mia", pledgeOf(it, flagged(it))),
    UNIT_PLEDGED: (it) => it.say("Mia", pledgeOf(it, pledged(it))),
  },
  "unit.release": {
    ok: (it) => it.say("Max", { kind: "unit.release", unit: pledged(it) }),
    NOT_FOUND: (it) => it.say("Max", { kind: "unit.release", unit: NO_UNIT }),
    NOT_YOURS: (it) => it.say("Mia", { kind: "unit.release", unit: pledged(it) }),
    WRONG_STATUS: (it) => it.say("Mia", { kind: "unit.release", unit: it.one() }),
  },
  "unit.condition": {
    ok: (it) => it.say("reader", conditionOf(it)),
    NOT_FOUND: (it) => it.say("reader", conditionOf(it, { unit: NO_UNIT })),
    NOT_YOURS: (it) => it.say("gauge", conditionOf(it)),
    WRONG_STATUS: (it) => {
      const unit = it.one();
      it.done("Mia", end("scrap", unit));
      it.say("reader", conditionOf(it, { unit }));
    },
    MACHINE_UNFIT: (it) => it.say("printer", conditionOf(it)),
    BOUNDS_CROSSED: (it) => it.say("reader", conditionOf(it, { min: 9 })),
    DEADLINE_OUT_OF_BOUNDS: (it) => it.say("reader", conditionOf(it, { to: Nanos.of(0n) })),
  },
  "unit.fingerprint": {
    ok: (it) => it.say("Mia", fingerprintOf(it.one())),
    NOT_FOUND: (it) => it.say("Mia", fingerprintOf(NO_UNIT)),
    NOT_YOURS: (it) => it.say("Max", fingerprintOf(it.one())),
    WRONG_STATUS: (it) => {
      const unit = it.one();
      it.say("Mia", end("scrap", unit), fingerprintOf(unit));
    },
    DUPLICATE: (it) => {
      const unit = it.one();
      it.say("Mia", fingerprintOf(unit), fingerprintOf(unit));
    },
    LIST_FULL: (it) => {
      const unit = it.one();
      it.say("Mia", ...["a", "b", "c", "d", "e"].map((text) => fingerprintOf(unit, text)));
    },
  },
  "unit.note": {
    ok: (it) => it.say("Mia", noteOf(it.one(), 0)),
    NOT_FOUND: (it) => it.say("Mia", noteOf(it.one(), 9)),
    NOT_YOURS: (it) => it.say("Max", noteOf(it.one())),
  },
});

export const UNITS: readonly Case[] = [...SALES, ...ASSEMBLIES, ...ENDS, ...REMARKS];
