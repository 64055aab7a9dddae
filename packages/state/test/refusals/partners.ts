import { POSITION_RANGES_MAX } from "../../src/records/materials.ts";
import { PARTNERS_MAX, partnerLists } from "../../src/records/partners.ts";
import { ADD_PARTNER, OutsideFixture } from "../modules/purchasing/outside-fixture.ts";
import { digestOf } from "../support/parties.ts";
import { type Case, casesOf } from "./cases.ts";

const ODD = Array.from({ length: POSITION_RANGES_MAX }, (_, at) => ({ first: 2 * at + 1, last: 2 * at + 1 }));

export const PARTNERS: readonly Case[] = casesOf((options) => new OutsideFixture(options), {
  "partner.record": {
    ok: (it) => it.send("Max", ADD_PARTNER),
    TERMS_CHANGED: (it) => it.send("Mia", { ...ADD_PARTNER, fingerprint: digestOf("other") }),
    LIST_FULL: (it) => {
      const full = { count: PARTNERS_MAX, fingerprint: ADD_PARTNER.fingerprint, companyKey: undefined };
      it.ledger.plant(partnerLists, { company: it.ledger.id("Max") }, full);
      it.send("Max", ADD_PARTNER);
    },
  },
  "delivery.send": {
    ok: (it) => it.delivered(1),
    REFERENCE_USED: (it) => [it.delivered(1), it.send("Mia", it.sendOp(1))],
    LOT_BLOCKED: (it) => it.deliverBlocked(),
    QUANTITY_ZERO: (it) => it.send("Mia", it.sendOp(0)),
    QUANTITY_EXCEEDED: (it) => it.send("Mia", it.sendOp(1_001)),
    PIECES_MISMATCH: (it) => it.send("Mia", it.sendOp(1, {}, ODD)),
    LIST_FULL: (it) => it.send("Mia", it.sendOp(ODD.length, {}, ODD)),
  },
  "delivery.takeBack": {
    ok: (it) => it.send("Mia", it.backOp(it.delivered(1), 1)),
    QUANTITY_ZERO: (it) => it.send("Mia", it.backOp(it.delivered(1), 0)),
    QUANTITY_EXCEEDED: (it) => it.send("Mia", it.backOp(it.delivered(1), 2)),
    PIECES_MISMATCH: (it) => it.send("Mia", it.backOp(it.delivered(1), 1, ODD)),
    LIST_FULL: (it) => it.send("Mia", it.backOp(it.delivered(1_000), ODD.length, ODD)),
  },
  "delivery.replaceLink": {
    ok: (it) => [
      it.delivered(1),
      it.send("Mia", { kind: "delivery.replaceLink", reference: "D1", token: digestOf("new") }),
    ],
  },
});
