import { DAY, type Id, must, toId } from "@touchmark/core";
import type { Op } from "../../src/modules/all.ts";
import { sealSlots } from "../../src/modules/seals/records.ts";
import { plantRole, plantSameLegalPerson } from "../modules/certification/certified.ts";
import { TestChip } from "../modules/seals/chips.ts";
import { accuseOf, clearOf, reportOf, twinOf, Workbench } from "../modules/seals/workbench.ts";
import type { LedgerOptions } from "../support/ledger.ts";
import { digestOf } from "../support/parties.ts";
import { type Case, casesOf, dropRoles, fill, unverify } from "./cases.ts";
import { freeze, pause } from "./orders.ts";

const begin = (options: LedgerOptions) => new Workbench(options);

const NO_SEAL = toId("seal", new Uint8Array(20));
const NO_UNIT = toId("unit", new Uint8Array(20));
const one = () => new TestChip("one");
const activate = { kind: "activate" } as const;

/** A unit of an order, and a new chip that isn't on anything. */
function loose(it: Workbench, chip = one()) {
  const order = it.ready({ qty: 1 });
  const unit = must(it.order(order).units[0], "a unit");
  return { order, unit, chip, seal: it.provision(chip) };
}

function bind(it: Workbench, { chip, seal, unit }: ReturnType<typeof loose>, by = "Mia") {
  return it.code(by, it.bindOf(chip, seal, unit));
}

const PROVISION = casesOf(begin, {
  "seal.provision": {
    ok: (it) => it.code("SealIss", it.provisionOf(one())),
    ROLE_MISSING: (it) => it.code("Mia", it.provisionOf(one(), "Mia")),
    NOT_VERIFIED: (it) => [unverify(it.ledger, "SealIss"), it.code("SealIss", it.provisionOf(one()))],
    UID_USED: (it) => [it.provision(one()), it.code("SealIss", it.provisionOf(one()))],
    KEY_USED: (it) => {
      it.provision(one());
      it.code("SealIss", { ...it.provisionOf(one()), uid: digestOf("another").slice(0, 7) });
    },
    KEY_UNFIT: (it) => {
      const key = new Uint8Array(32).with(0, 1);
      it.code("SealIss", { ...it.provisionOf(one()), chip: { kind: "counter", algorithm: "ed25519", key } });
    },
    PROOF_INVALID: (it) => it.code("SealIss", it.provisionOf(one(), "Cy")),
    PROFILE_DIFFERS: (it) => it.code("SealIss", { ...it.provisionOf(one()), answer: undefined }),
    CHIP_OPENED: (it) => {
      const chip = one();
      chip.tampered = true;
      it.code("SealIss", it.provisionOf(chip));
    },
    THRESHOLD_TOO_HIGH: (it) => it.code("SealIss", it.attestedOf(["Aud"], 2)),
    NOT_INDEPENDENT: (it) => it.code("SealIss", it.attestedOf(["Aud", "Aud"], 1)),
  },
  "seal.bind": {
    ok: (it) => bind(it, loose(it)),
    NOT_FOUND: (it) => bind(it, { ...loose(it), unit: NO_UNIT }),
    NOT_YOURS: (it) => bind(it, loose(it), "Cy"),
    WRONG_STATUS: (it) => {
      const found = loose(it);
      bind(it, found);
      bind(it, found);
    },
    SLOT_TAKEN: (it) => {
      const { unit } = it.sealedOrder();
      const chip = new TestChip("two");
      bind(it, { ...loose(it, chip), unit });
    },
    LIST_FULL: (it) => {
      const found = loose(it);
      const seal = it.provision(new TestChip("two"));
      const slots = Array.from({ length: 8 }, (_, i) => ({ slot: `place ${i}`, seal }));
      it.ledger.plant(sealSlots, found.unit, slots);
      bind(it, found);
    },
    PROFILE_DIFFERS: (it) => {
      const { unit, seal } = loose(it);
      it.code("Mia", { kind: "seal.bind", seal, unit, slot: "lid", answer: undefined });
    },
    PROOF_INVALID: (it) => {
      const { unit, seal, chip } = loose(it);
      it.code("Mia", { ...it.bindOf(chip, seal, unit), slot: "back" });
    },
    COUNTER_STALE: (it) => {
      const found = loose(it);
      found.chip.counter = 0;
      bind(it, found);
    },
    CHIP_OPENED: (it) => {
      const found = loose(it);
      found.chip.tampered = true;
      bind(it, found);
    },
    UNIT_ON_ITS_WAY: (it) => {
      const found = loose(it);
      it.must("Mia", { kind: "order.ship", order: found.order });
      bind(it, found);
    },
  },
});

/** Three verifiers, of whom two must agree, and what they have seen. */
function attested(it: Workbench, change: Partial<Extract<Op, { kind: "seal.attest" }>> = {}) {
  const { unit } = loose(it);
  for (const name of ["Aud", "Sue", "Otto"]) plantRole(it.ledger, name, "sealVerifier");
  const seal = it.sealIn(it.must("SealIss", it.attestedOf(["Aud", "Sue", "Otto"], 2)));
  it.must("Mia", { kind: "seal.bind", seal, unit, slot: "lid", answer: undefined });
  return { ...it.seenOf(seal, "Ivo", activate), ...change };
}

const PROOFS = casesOf(begin, {
  "seal.prove": {
    ok: (it) => it.sealedOrder(),
    NOT_FOUND: (it) => {
      const { chip, seal } = it.sealedOrder();
      it.code("Cy", { ...it.proveOf(chip, seal), seal: NO_SEAL });
    },
    WRONG_STATUS: (it) => {
      const { chip, seal } = loose(it);
      it.prove(chip, seal);
    },
    NOT_YOURS: (it) => {
      const found = loose(it);
      bind(it, found);
      it.prove(found.chip, found.seal, { by: "Max", purpose: activate });
    },
    NOT_VERIFIED: (it) => it.activateLater((name) => unverify(it.ledger, name)),
    NOT_INDEPENDENT: (it) => it.activateLater((name) => plantSameLegalPerson(it.ledger, name, "Cy")),
    ROLE_MISSING: (it) => it.activateLater(() => undefined, "Max"),
    CHALLENGE_EXPIRED: (it) => {
      const { chip, seal } = it.sealedOrder();
      const proof = it.proveOf(chip, seal);
      it.ledger.wait(DAY);
      it.code("Cy", proof);
    },
    CHALLENGE_USED: (it) => {
      const { chip, seal } = it.sealedOrder(new TestChip("one", { profile: "challenge" }));
      for (const proof of [it.proveOf(chip, seal), it.proveOf(chip, seal, { salt: "two" })])
        it.code("Cy", proof);
    },
    COUNTER_STALE: (it) => {
      const { chip, seal } = it.sealedOrder();
      for (const proof of [it.proveOf(chip, seal), it.proveOf(chip, seal)].reverse()) it.code("Cy", proof);
    },
    ANSWER_USED: (it) => {
      const { chip, seal } = it.sealedOrder();
      const proof = it.proveOf(chip, seal);
      it.code("Cy", proof);
      it.code("Cy", proof);
    },
    ANSWER_ALTERED: (it) => {
      const { chip, seal } = it.sealedOrder();
      chip.form = "low";
      const proof = it.proveOf(chip, seal);
      it.code("Cy", proof);
      it.code("Cy", twinOf(proof));
    },
    PURPOSE_DIFFERS: (it) => {
      const { chip, seal } = it.sealedOrder();
      it.code("Cy", { ...it.proveOf(chip, seal), purpose: activate });
    },
    NOT_RECEIVED: (it) => {
      const { chip, seal, order } = it.sentOrder();
      it.prove(chip, seal, { purpose: { kind: "receive", order } });
    },
    PROFILE_DIFFERS: (it) => {
      const { seal } = it.sealedOrder();
      it.prove(new TestChip("one", { profile: "challenge" }), seal);
    },
    PROOF_INVALID: (it) => {
      const { seal } = it.sealedOrder();
      it.prove(new TestChip("two"), seal);
    },
  },
  "seal.attest": {
    ok: (it) => it.code("Aud", attested(it)),
    NOT_FOUND: (it) => it.code("Aud", attested(it, { seal: NO_SEAL })),
    NOT_YOURS: (it) => {
      const seen = attested(it);
      it.code("Max", seen);
    },
    ROLE_MISSING: (it) => {
      const seen = attested(it);
      dropRoles(it.ledger, "Aud");
      it.code("Aud", seen);
    },
    DUPLICATE: (it) => {
      const seen = attested(it);
      it.code("Aud", seen);
      it.code("Aud", seen);
    },
    TOO_MANY_OPEN: (it) => {
      const seen = attested(it);
      fill(it.ledger, "Aud");
      it.code("Aud", seen);
    },
    PROFILE_DIFFERS: (it) => {
      const { seal } = it.sealedOrder();
      it.code("Aud", it.seenOf(seal, "Ivo", activate));
    },
    CHALLENGE_EXPIRED: (it) => {
      const seen = attested(it);
      it.ledger.wait(DAY);
      it.code("Aud", seen);
    },
    COUNTER_STALE: (it) => {
      const seen = attested(it, { counter: 0 });
      it.code("Aud", seen);
      it.code("Sue", seen);
    },
    NOT_RECEIVED: (it) => {
      const seen = attested(it);
      for (const name of ["Aud", "Sue"]) it.code(name, seen);
      const order = must(it.unit(must(it.seal(seen.seal).unit, "a unit")).order, "an order");
      const receive = { ...seen, counter: 9, purpose: { kind: "receive", order } } as const;
      for (const name of ["Aud", "Sue"]) it.code(name, receive);
    },
  },
  "seal.attestationEnds": { ok: (it) => [it.code("Aud", attested(it)), it.ledger.wait(DAY)] },
});

const DOUBTS = casesOf(begin, {
  "seal.accuse": {
    ok: (it) => {
      const { seal, chip } = it.sealedOrder();
      it.code("Max", accuseOf(it, seal, chip));
    },
    NOT_FOUND: (it) => it.code("Max", accuseOf(it, NO_SEAL, one())),
    WRONG_STATUS: (it) => {
      const { seal, chip } = loose(it);
      it.code("Max", accuseOf(it, seal, chip));
    },
    PROFILE_DIFFERS: (it) => {
      const { seal } = it.sealedOrder(new TestChip("one", { profile: "challenge" }));
      it.code("Max", accuseOf(it, seal, one()));
    },
    PROOF_INVALID: (it) => {
      const { seal } = it.sealedOrder();
      it.code("Max", accuseOf(it, seal, new TestChip("two")));
    },
    EVIDENCE_INVALID: (it) => {
      const { seal, chip } = it.sealedOrder();
      const accusation = accuseOf(it, seal, chip);
      it.code("Max", { ...accusation, second: accusation.first });
    },
  },
  "seal.report": {
    ok: (it) => it.code("Cy", reportOf(it.sentOrder().seal)),
    NOT_FOUND: (it) => it.code("Cy", reportOf(NO_SEAL)),
    NOT_YOURS: (it) => it.code("Cy", reportOf(it.sealedOrder().seal)),
    WRONG_STATUS: (it) => it.code("SealIss", reportOf(loose(it).seal)),
    TOO_MANY_OPEN: (it) => {
      const { seal } = it.sentOrder();
      fill(it.ledger, "Cy");
      it.code("Cy", reportOf(seal));
    },
    INSUFFICIENT_FUNDS: (it) => it.code("SealIss", reportOf(it.sealedOrder().seal)),
    FROZEN: (it) => {
      const { seal } = it.sentOrder();
      freeze(it, "Cy");
      it.code("Cy", reportOf(seal));
    },
    CURRENCY_PAUSED: (it) => {
      const { seal } = it.sentOrder();
      pause(it);
      it.code("Cy", reportOf(seal));
    },
  },
  "seal.caseEnds": {
    ok: (it) => [it.code("Cy", reportOf(it.sentOrder().seal)), it.ledger.wait(15n * DAY)],
  },
  "seal.clear": {
    ok: (it) => it.code("Arb", clearOf(it.suspect(), true)),
    NOT_FOUND: (it) => it.code("Arb", clearOf(NO_SEAL, true)),
    WRONG_STATUS: (it) => it.code("Arb", clearOf(it.sealedOrder().seal, true)),
    ROLE_MISSING: (it) => it.code("Max", clearOf(it.suspect(), true)),
    NOT_INDEPENDENT: (it) => {
      const seal = it.suspect();
      plantSameLegalPerson(it.ledger, "Arb", "Cy");
      it.code("Arb", clearOf(seal, true));
    },
  },
});

/** What owner and issuer are refused with, whatever they do. */
function keepingRefusals(kind: "seal.suspend" | "seal.resume" | "seal.retire") {
  return {
    NOT_FOUND: (it: Workbench) => it.code("Mia", { kind, seal: NO_SEAL }),
    NOT_YOURS: (it: Workbench) => it.code("Max", { kind, seal: it.sealedOrder().seal }),
    UNIT_ON_ITS_WAY: (it: Workbench) => it.code("Mia", { kind, seal: it.sentOrder().seal }),
  };
}

function suspended(it: Workbench): Id<"seal"> {
  const { seal } = it.sealedOrder();
  it.must("Mia", { kind: "seal.suspend", seal });
  return seal;
}

const KEEPING = casesOf(begin, {
  "seal.suspend": {
    ...keepingRefusals("seal.suspend"),
    ok: (it) => suspended(it),
    WRONG_STATUS: (it) => it.code("Mia", { kind: "seal.suspend", seal: suspended(it) }),
  },
  "seal.resume": {
    ...keepingRefusals("seal.resume"),
    ok: (it) => it.code("Mia", { kind: "seal.resume", seal: suspended(it) }),
    WRONG_STATUS: (it) => it.code("Mia", { kind: "seal.resume", seal: it.sealedOrder().seal }),
  },
  "seal.retire": {
    ...keepingRefusals("seal.retire"),
    ok: (it) => it.code("Mia", { kind: "seal.retire", seal: it.sealedOrder().seal }),
    WRONG_STATUS: (it) => {
      const { seal } = loose(it);
      const retire = { kind: "seal.retire", seal } as const;
      it.code("SealIss", retire, retire);
    },
  },
});

export const SEALS: readonly Case[] = [...PROVISION, ...PROOFS, ...DOUBTS, ...KEEPING];
