import { DAY, type Id, must, toId } from "@touchmark/core";
import { parameters } from "@touchmark/engine";
import type { Op } from "../../src/ledger/ledger.ts";
import { PARAMETERS } from "../../src/records/all.ts";
import { sealSlots } from "../../src/records/seals.ts";
import { plantRole, plantSameLegalEntity } from "../modules/certification/world.ts";
import { TestChip } from "../modules/seals/chips.ts";
import { clearOp, malleated, reportCloneOp, reportOp, SealFixture } from "../modules/seals/seal-fixture.ts";
import type { LedgerOptions } from "../support/ledger.ts";
import { plantNoticeDebt } from "../support/notice-debt.ts";
import { digestOf } from "../support/parties.ts";
import { type Case, casesOf, dropRoles, exhaustOpenObjects, unverify } from "./cases.ts";
import { freeze, pause } from "./orders.ts";

const setUp = (options: LedgerOptions) => new SealFixture(options);

const NO_SEAL = toId("seal", new Uint8Array(20));
const NO_UNIT = toId("unit", new Uint8Array(20));
const newChip = () => new TestChip("one");
const activate = { kind: "activate" } as const;

/** An order's unit and a provisioned seal that is not bound yet. */
function unboundSeal(it: SealFixture, chip = newChip()) {
  const order = it.ready({ quantity: 1 });
  const unit = must(it.order(order).units[0], "a unit");
  return { order, unit, chip, seal: it.provision(chip) };
}

function bind(it: SealFixture, { chip, seal, unit }: ReturnType<typeof unboundSeal>, by = "Mia") {
  return it.code(by, it.bindOp(chip, seal, unit));
}

const PROVISION = casesOf(setUp, {
  "seal.provision": {
    ok: (it) => it.code("SealIss", it.provisionOp(newChip())),
    ROLE_MISSING: (it) => it.code("Mia", it.provisionOp(newChip(), "Mia")),
    NOT_VERIFIED: (it) => [unverify(it.ledger, "SealIss"), it.code("SealIss", it.provisionOp(newChip()))],
    UID_USED: (it) => [it.provision(newChip()), it.code("SealIss", it.provisionOp(newChip()))],
    KEY_USED: (it) => {
      it.provision(newChip());
      it.code("SealIss", { ...it.provisionOp(newChip()), uid: digestOf("another").slice(0, 7) });
    },
    KEY_INVALID: (it) => {
      const key = new Uint8Array(32).with(0, 1);
      it.code("SealIss", {
        ...it.provisionOp(newChip()),
        chip: { kind: "counter", algorithm: "ed25519", key },
      });
    },
    PROOF_INVALID: (it) => it.code("SealIss", it.provisionOp(newChip(), "Cy")),
    PROFILE_MISMATCH: (it) => it.code("SealIss", { ...it.provisionOp(newChip()), response: undefined }),
    CHIP_TAMPERED: (it) => {
      const chip = newChip();
      chip.tampered = true;
      it.code("SealIss", it.provisionOp(chip));
    },
    THRESHOLD_TOO_HIGH: (it) => it.code("SealIss", it.provisionAttestedOp(["Aud"], 2)),
    NOT_INDEPENDENT: (it) => it.code("SealIss", it.provisionAttestedOp(["Aud", "Aud"], 1)),
  },
  "seal.bind": {
    ok: (it) => bind(it, unboundSeal(it)),
    NOT_FOUND: (it) => bind(it, { ...unboundSeal(it), unit: NO_UNIT }),
    NOT_YOURS: (it) => bind(it, unboundSeal(it), "Cy"),
    WRONG_STATUS: (it) => {
      const setup = unboundSeal(it);
      bind(it, setup);
      bind(it, setup);
    },
    SLOT_TAKEN: (it) => {
      const { unit } = it.sealedOrder();
      const chip = new TestChip("two");
      bind(it, { ...unboundSeal(it, chip), unit });
    },
    LIST_FULL: (it) => {
      const setup = unboundSeal(it);
      const seal = it.provision(new TestChip("two"));
      const slots = Array.from({ length: 8 }, (_, i) => ({ slot: `place ${i}`, seal }));
      it.ledger.plant(sealSlots, setup.unit, slots);
      bind(it, setup);
    },
    PROFILE_MISMATCH: (it) => {
      const { unit, seal } = unboundSeal(it);
      it.code("Mia", { kind: "seal.bind", seal, unit, slot: "lid", response: undefined });
    },
    PROOF_INVALID: (it) => {
      const { unit, seal, chip } = unboundSeal(it);
      it.code("Mia", { ...it.bindOp(chip, seal, unit), slot: "back" });
    },
    COUNTER_STALE: (it) => {
      const setup = unboundSeal(it);
      setup.chip.counter = 0;
      bind(it, setup);
    },
    CHIP_TAMPERED: (it) => {
      const setup = unboundSeal(it);
      setup.chip.tampered = true;
      bind(it, setup);
    },
    UNIT_IN_DELIVERY: (it) => {
      const setup = unboundSeal(it);
      it.mustSend("Mia", { kind: "order.ship", order: setup.order });
      bind(it, setup);
    },
  },
});

/** Binds a two-of-three attested seal and returns an attestation for it. */
function attested(it: SealFixture, change: Partial<Extract<Op, { kind: "seal.attest" }>> = {}) {
  const { unit } = unboundSeal(it);
  for (const name of ["Aud", "Sue", "Otto"]) plantRole(it.ledger, name, "sealVerifier");
  const seal = it.sealIn(it.mustSend("SealIss", it.provisionAttestedOp(["Aud", "Sue", "Otto"], 2)));
  it.mustSend("Mia", { kind: "seal.bind", seal, unit, slot: "lid", response: undefined });
  return { ...it.attestOp(seal, "Ivo", activate), ...change };
}

const PROOFS = casesOf(setUp, {
  "seal.prove": {
    ok: (it) => it.sealedOrder(),
    NOT_FOUND: (it) => {
      const { chip, seal } = it.sealedOrder();
      it.code("Cy", { ...it.proveOp(chip, seal), seal: NO_SEAL });
    },
    WRONG_STATUS: (it) => {
      const { chip, seal } = unboundSeal(it);
      it.prove(chip, seal);
    },
    NOT_YOURS: (it) => {
      const setup = unboundSeal(it);
      bind(it, setup);
      it.prove(setup.chip, setup.seal, { by: "Max", purpose: activate });
    },
    NOT_VERIFIED: (it) => it.activateLater((name) => unverify(it.ledger, name)),
    NOT_INDEPENDENT: (it) => it.activateLater((name) => plantSameLegalEntity(it.ledger, name, "Cy")),
    ROLE_MISSING: (it) => it.activateLater(() => undefined, "Max"),
    CHALLENGE_EXPIRED: (it) => {
      const { chip, seal } = it.sealedOrder();
      const proof = it.proveOp(chip, seal);
      it.ledger.wait(DAY);
      it.code("Cy", proof);
    },
    CHALLENGE_USED: (it) => {
      const { chip, seal } = it.sealedOrder(new TestChip("one", { profile: "challenge" }));
      for (const proof of [it.proveOp(chip, seal), it.proveOp(chip, seal, { salt: "two" })])
        it.code("Cy", proof);
    },
    COUNTER_STALE: (it) => {
      const { chip, seal } = it.sealedOrder();
      for (const proof of [it.proveOp(chip, seal), it.proveOp(chip, seal)].reverse()) it.code("Cy", proof);
    },
    RESPONSE_REPLAYED: (it) => {
      const { chip, seal } = it.sealedOrder();
      const proof = it.proveOp(chip, seal);
      it.code("Cy", proof);
      it.code("Cy", proof);
    },
    RESPONSE_MALLEATED: (it) => {
      const { chip, seal } = it.sealedOrder();
      chip.form = "low";
      const proof = it.proveOp(chip, seal);
      it.code("Cy", proof);
      it.code("Cy", malleated(proof));
    },
    PURPOSE_MISMATCH: (it) => {
      const { chip, seal } = it.sealedOrder();
      it.code("Cy", { ...it.proveOp(chip, seal), purpose: activate });
    },
    NOT_RECEIVED: (it) => {
      const { chip, seal, order } = it.shippedSealedOrder();
      it.prove(chip, seal, { purpose: { kind: "receive", order } });
    },
    PROFILE_MISMATCH: (it) => {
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
      const attestation = attested(it);
      it.code("Max", attestation);
    },
    ROLE_MISSING: (it) => {
      const attestation = attested(it);
      dropRoles(it.ledger, "Aud");
      it.code("Aud", attestation);
    },
    DUPLICATE: (it) => {
      const attestation = attested(it);
      it.code("Aud", attestation);
      it.code("Aud", attestation);
    },
    TOO_MANY_OPEN: (it) => {
      const attestation = attested(it);
      exhaustOpenObjects(it.ledger, "Aud");
      it.code("Aud", attestation);
    },
    PROFILE_MISMATCH: (it) => {
      const { seal } = it.sealedOrder();
      it.code("Aud", it.attestOp(seal, "Ivo", activate));
    },
    CHALLENGE_EXPIRED: (it) => {
      const attestation = attested(it);
      it.ledger.wait(DAY);
      it.code("Aud", attestation);
    },
    COUNTER_STALE: (it) => {
      const attestation = attested(it, { counter: 0 });
      it.code("Aud", attestation);
      it.code("Sue", attestation);
    },
    NOT_RECEIVED: (it) => {
      const attestation = attested(it);
      for (const name of ["Aud", "Sue"]) it.code(name, attestation);
      const order = must(it.unit(must(it.seal(attestation.seal).unit, "a unit")).order, "an order");
      const receive = { ...attestation, counter: 9, purpose: { kind: "receive", order } } as const;
      for (const name of ["Aud", "Sue"]) it.code(name, receive);
    },
  },
  "seal.attestationEnds": { ok: (it) => [it.code("Aud", attested(it)), it.ledger.wait(DAY)] },
});

const REPORTS = casesOf(setUp, {
  "seal.reportClone": {
    ok: (it) => {
      const { seal, chip } = it.sealedOrder();
      it.code("Max", reportCloneOp(it, seal, chip));
    },
    NOT_FOUND: (it) => it.code("Max", reportCloneOp(it, NO_SEAL, newChip())),
    WRONG_STATUS: (it) => {
      const { seal, chip } = unboundSeal(it);
      it.code("Max", reportCloneOp(it, seal, chip));
    },
    PROFILE_MISMATCH: (it) => {
      const { seal } = it.sealedOrder(new TestChip("one", { profile: "challenge" }));
      it.code("Max", reportCloneOp(it, seal, newChip()));
    },
    PROOF_INVALID: (it) => {
      const { seal } = it.sealedOrder();
      it.code("Max", reportCloneOp(it, seal, new TestChip("two")));
    },
    EVIDENCE_INVALID: (it) => {
      const { seal, chip } = it.sealedOrder();
      const cloneReport = reportCloneOp(it, seal, chip);
      it.code("Max", { ...cloneReport, second: cloneReport.first });
    },
  },
  "seal.report": {
    ok: (it) => it.code("Cy", reportOp(it.shippedSealedOrder().seal)),
    NOT_FOUND: (it) => it.code("Cy", reportOp(NO_SEAL)),
    NOT_YOURS: (it) => it.code("Cy", reportOp(it.sealedOrder().seal)),
    WRONG_STATUS: (it) => it.code("SealIss", reportOp(unboundSeal(it).seal)),
    TOO_MANY_OPEN: (it) => {
      const { seal } = it.shippedSealedOrder();
      exhaustOpenObjects(it.ledger, "Cy");
      it.code("Cy", reportOp(seal));
    },
    INSUFFICIENT_FUNDS: (it) => {
      const { seal } = it.sealedOrder();
      it.ledger.plant(parameters, PARAMETERS.reportBond.number, { kind: "number", value: 1_000_000 });
      it.code("Mia", reportOp(seal));
    },
    RECALL_LIMIT: (it) => {
      const report = reportOp(it.sealedOrder().seal);
      plantNoticeDebt(it.ledger, "SealIss");
      it.code("SealIss", report, report);
    },
    FROZEN: (it) => {
      const { seal } = it.shippedSealedOrder();
      freeze(it, "Cy");
      it.code("Cy", reportOp(seal));
    },
    CURRENCY_PAUSED: (it) => {
      const { seal } = it.shippedSealedOrder();
      pause(it);
      it.code("Cy", reportOp(seal));
    },
  },
  "seal.caseEnds": {
    ok: (it) => [it.code("Cy", reportOp(it.shippedSealedOrder().seal)), it.ledger.wait(15n * DAY)],
  },
  "seal.clear": {
    ok: (it) => it.code("Arb", clearOp(it.suspect(), true)),
    NOT_FOUND: (it) => it.code("Arb", clearOp(NO_SEAL, true)),
    WRONG_STATUS: (it) => it.code("Arb", clearOp(it.sealedOrder().seal, true)),
    ROLE_MISSING: (it) => it.code("Max", clearOp(it.suspect(), true)),
    NOT_INDEPENDENT: (it) => {
      const seal = it.suspect();
      plantSameLegalEntity(it.ledger, "Arb", "Cy");
      it.code("Arb", clearOp(seal, true));
    },
  },
});

/** Refusals shared by suspend, resume and retire. */
function maintenanceRefusals(kind: "seal.suspend" | "seal.resume" | "seal.retire") {
  return {
    NOT_FOUND: (it: SealFixture) => it.code("Mia", { kind, seal: NO_SEAL }),
    NOT_YOURS: (it: SealFixture) => it.code("Max", { kind, seal: it.sealedOrder().seal }),
    UNIT_IN_DELIVERY: (it: SealFixture) => it.code("Mia", { kind, seal: it.shippedSealedOrder().seal }),
  };
}

function suspended(it: SealFixture): Id<"seal"> {
  const { seal } = it.sealedOrder();
  it.mustSend("Mia", { kind: "seal.suspend", seal });
  return seal;
}

const MAINTENANCE = casesOf(setUp, {
  "seal.suspend": {
    ...maintenanceRefusals("seal.suspend"),
    ok: (it) => suspended(it),
    WRONG_STATUS: (it) => it.code("Mia", { kind: "seal.suspend", seal: suspended(it) }),
  },
  "seal.resume": {
    ...maintenanceRefusals("seal.resume"),
    ok: (it) => it.code("Mia", { kind: "seal.resume", seal: suspended(it) }),
    WRONG_STATUS: (it) => it.code("Mia", { kind: "seal.resume", seal: it.sealedOrder().seal }),
  },
  "seal.retire": {
    ...maintenanceRefusals("seal.retire"),
    ok: (it) => it.code("Mia", { kind: "seal.retire", seal: it.sealedOrder().seal }),
    WRONG_STATUS: (it) => {
      const { seal } = unboundSeal(it);
      const retire = { kind: "seal.retire", seal } as const;
      it.code("SealIss", retire, retire);
    },
  },
});

export const SEALS: readonly Case[] = [...PROVISION, ...PROOFS, ...REPORTS, ...MAINTENANCE];
