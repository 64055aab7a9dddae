import { DAY, HOUR, type Id, must, toId } from "@touchmark/core";
import { balances, currencies } from "@touchmark/engine";
import { lotProducers, PRODUCERS_MAX } from "../../src/records/materials.ts";
import { CertificationWorld, plantRole, quantity, REASON } from "../modules/certification/world.ts";
import { mergeOp, splitOp } from "../modules/materials/helpers.ts";
import { workshopRegistry } from "../modules/materials/workshop.ts";
import type { LedgerOptions } from "../support/ledger.ts";
import { amount } from "../support/money.ts";
import { digestOf } from "../support/parties.ts";
import { despatchLot, lotReceiptOp } from "../support/shipments.ts";
import { type Case, casesOf, dropRoles, exhaustOpenObjects, session, unverify } from "./cases.ts";

const QUANTITY_MAX = Number.MAX_SAFE_INTEGER;
const NO_LOT = toId("lot", new Uint8Array(20));

function inTransit(world: CertificationWorld): Id<"lot"> {
  return despatchLot(world.ledger, world.register(10), "Sue", "Mia").lot;
}

/** Sue sends Mia a lot for this price. Returns the operation that receives it. */
function purchase(world: CertificationWorld, cents: number) {
  return lotReceiptOp(despatchLot(world.ledger, world.register(10), "Sue", "Mia", cents).shipment, { cents });
}

function lose(lot: Id<"lot">, count: number) {
  return { kind: "lot.lose", lot, quantity: quantity(count) } as const;
}

function withdraw(lot: Id<"lot">) {
  return { kind: "lot.withdraw", lot } as const;
}

function block(lot: Id<"lot">) {
  return { kind: "lot.block", lot, reason: REASON } as const;
}

function unblock(lot: Id<"lot">) {
  return { kind: "lot.unblock", lot } as const;
}

/** A lot registered against a programme certified by Cert. */
function certified(world: CertificationWorld): Id<"lot"> {
  return world.register(10, { programme: world.programme() });
}

function blocked(world: CertificationWorld): Id<"lot"> {
  const lot = certified(world);
  world.code("Cert", block(lot));
  return lot;
}

/** A lot with a reservation. */
function reserved(world: CertificationWorld): Id<"lot"> {
  const lot = world.register(10);
  world.ledger.sendAny({ by: "Sue", ops: [{ kind: "workshop.reserve", lot, quantity: quantity(1) }] });
  return lot;
}

function lotOfManyProducers(world: CertificationWorld): Id<"lot"> {
  const lot = world.register(1);
  const producers = Array.from({ length: PRODUCERS_MAX }, (_, at) =>
    toId("acct", new Uint8Array(20).fill(at)),
  );
  world.ledger.plant(lotProducers, lot, producers);
  return lot;
}

const setup = (options: LedgerOptions) => new CertificationWorld({ ...options, registry: workshopRegistry });

const LOTS = casesOf(setup, {
  "lot.register": {
    ok: (it) => it.code("Sue", it.registerOp(5, { programme: it.programme() })),
    ROLE_MISSING: (it) => it.code("Mia", it.registerOp(5)),
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Sue"), it.code("Sue", it.registerOp(5))],
    QUANTITY_ZERO: (it) => it.code("Sue", it.registerOp(0)),
    DEADLINE_OUT_OF_BOUNDS: (it) => it.code("Sue", { ...it.registerOp(5), producedAt: it.after(HOUR) }),
    NOT_FOUND: (it) => it.code("Sue", it.registerOp(5, { programme: toId("prog", new Uint8Array(20)) })),
    NOT_YOURS: (it) => [
      plantRole(it.ledger, "Moe", "supplier"),
      it.code("Moe", it.registerOp(5, { programme: it.programme() })),
    ],
    PROGRAMME_MISMATCH: (it) =>
      it.code("Sue", it.registerOp(5, { programme: it.programme(), class: "PA11" })),
    NOT_IN_PERIOD: (it) =>
      it.code("Sue", it.registerOp(5, { programme: it.programme({ from: it.after(DAY) }) })),
    WRONG_STATUS: (it) => it.code("Sue", it.registerOp(5, { programme: it.apply() })),
    CAPACITY_EXCEEDED: (it) => it.code("Sue", it.registerOp(1_001, { programme: it.programme() })),
    TOO_MANY_OPEN: (it) => [exhaustOpenObjects(it.ledger, "Sue"), it.code("Sue", it.registerOp(5))],
  },
  "lot.split": {
    ok: (it) => it.code("Sue", splitOp(it.register(10), 1)),
    NOT_FOUND: (it) => it.code("Sue", splitOp(NO_LOT, 1)),
    NOT_YOURS: (it) => it.code("Mia", splitOp(it.register(10), 1)),
    WRONG_STATUS: (it) => it.code("Sue", splitOp(inTransit(it), 1)),
    QUANTITY_ZERO: (it) => it.code("Sue", splitOp(it.register(10), 0)),
    QUANTITY_EXCEEDED: (it) => it.code("Sue", splitOp(reserved(it), 10)),
    OVERFLOW: (it) => it.code("Sue", splitOp(it.register(10), QUANTITY_MAX, 1)),
    TOO_MANY_OPEN: (it) => {
      const lot = it.register(10);
      exhaustOpenObjects(it.ledger, "Sue");
      it.code("Sue", splitOp(lot, 1));
    },
  },
  "lot.merge": {
    ok: (it) => it.code("Sue", mergeOp(it.register(1), it.register(1))),
    NOT_FOUND: (it) => it.code("Sue", mergeOp(it.register(1), NO_LOT)),
    NOT_YOURS: (it) => it.code("Mia", mergeOp(it.register(1), it.register(1))),
    DUPLICATE: (it) => {
      const lot = it.register(1);
      it.code("Sue", mergeOp(lot, lot));
    },
    WRONG_STATUS: (it) => it.code("Sue", mergeOp(it.register(1), inTransit(it))),
    LOT_RESERVED: (it) => it.code("Sue", mergeOp(it.register(1), reserved(it))),
    LOTS_MISMATCH: (it) => it.code("Sue", mergeOp(it.register(1), it.register(1, { class: "PA11" }))),
    LIST_FULL: (it) => it.code("Sue", mergeOp(lotOfManyProducers(it), it.register(1))),
    OVERFLOW: (it) => it.code("Sue", mergeOp(it.register(QUANTITY_MAX), it.register(1))),
  },
  "lot.lose": {
    ok: (it) => it.code("Sue", lose(it.register(10), 1)),
    NOT_FOUND: (it) => it.code("Sue", lose(NO_LOT, 1)),
    NOT_YOURS: (it) => it.code("Mia", lose(it.register(10), 1)),
    WRONG_STATUS: (it) => it.code("Sue", lose(inTransit(it), 1)),
    QUANTITY_ZERO: (it) => it.code("Sue", lose(it.register(10), 0)),
    QUANTITY_EXCEEDED: (it) => it.code("Sue", lose(reserved(it), 10)),
  },
  "lot.withdraw": {
    ok: (it) => it.code("Sue", withdraw(it.register(10))),
    NOT_FOUND: (it) => it.code("Sue", withdraw(NO_LOT)),
    NOT_YOURS: (it) => it.code("Mia", withdraw(it.register(10))),
    WRONG_STATUS: (it) => it.code("Sue", withdraw(inTransit(it))),
    LOT_RESERVED: (it) => it.code("Sue", withdraw(reserved(it))),
    LOT_ALREADY_USED: (it) => {
      const lot = it.register(10);
      it.code("Sue", splitOp(lot, 1), withdraw(lot));
    },
    DEADLINE_PASSED: (it) => {
      const lot = it.register(10);
      it.ledger.wait(25n * HOUR);
      it.code("Sue", withdraw(lot));
    },
  },
});

const SALES = casesOf(setup, {
  "shipment.receive": {
    TERMS_CHANGED: (it) => it.code("Mia", { ...purchase(it, 5), price: undefined }),
    INSUFFICIENT_FUNDS: (it) => it.code("Mia", purchase(it, 10_001)),
    FROZEN: (it) => {
      const order = { account: it.ledger.id("Mia"), order: digestOf("order") };
      it.code("Iss", { kind: "pay.freeze", currency: "EUR", ...order });
      it.code("Mia", purchase(it, 5));
    },
    CURRENCY_PAUSED: (it) => {
      const euro = must(it.view.get(currencies, "EUR"), "EUR");
      it.ledger.plant(currencies, "EUR", { ...euro, paused: true });
      it.code("Mia", purchase(it, 5));
    },
    OVERFLOW: (it) => {
      const balance = { free: amount(QUANTITY_MAX), held: amount(0), frozen: undefined };
      it.ledger.plant(balances, { account: it.ledger.id("Sue"), currency: "EUR" }, balance);
      it.code("Mia", purchase(it, 5));
    },
    SPENDING_LIMIT: (it) => it.code(session(it.ledger, "Mia", 3224), purchase(it, 5)),
    TOO_MANY_OPEN: (it) => [exhaustOpenObjects(it.ledger, "Mia"), it.code("Mia", purchase(it, 5))],
  },
});

const BLOCKS = casesOf(setup, {
  "lot.block": {
    NOT_ACCREDITED: (it) => {
      const lot = certified(it);
      it.revokeAccreditation("Cert");
      it.code("Cert", block(lot));
    },
    ok: (it) => it.code("Cert", block(certified(it))),
    NOT_FOUND: (it) => it.code("Cert", block(NO_LOT)),
    NOT_YOURS: (it) => it.code("Cert2", block(certified(it))),
    ROLE_MISSING: (it) => {
      const lot = certified(it);
      dropRoles(it.ledger, "Cert");
      it.code("Cert", block(lot));
    },
    NOT_VERIFIED: (it) => {
      const lot = certified(it);
      unverify(it.ledger, "Cert");
      it.code("Cert", block(lot));
    },
    WRONG_STATUS: (it) => it.code("Cert", block(blocked(it))),
  },
  "lot.unblock": {
    NOT_ACCREDITED: (it) => {
      const lot = blocked(it);
      it.revokeAccreditation("Cert");
      it.code("Cert", unblock(lot));
    },
    ok: (it) => it.code("Cert", unblock(blocked(it))),
    NOT_FOUND: (it) => it.code("Cert", unblock(NO_LOT)),
    NOT_YOURS: (it) => it.code("Cert2", unblock(blocked(it))),
    ROLE_MISSING: (it) => [dropRoles(it.ledger, "Std"), it.code("Std", unblock(blocked(it)))],
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Std"), it.code("Std", unblock(blocked(it)))],
    WRONG_STATUS: (it) => it.code("Cert", unblock(certified(it))),
  },
});

export const MATERIALS: readonly Case[] = [...LOTS, ...SALES, ...BLOCKS];
