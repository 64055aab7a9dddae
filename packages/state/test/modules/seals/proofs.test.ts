import { DAY, Height, MINUTE, must, SECOND, ZERO_DIGEST } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { eventsOf } from "../../support/ledger.ts";
import { type Profile, TestChip } from "./chips.ts";
import { malleated, SealFixture } from "./seal-fixture.ts";

test("SE-1 only a seal issuer can provision a chip, and its UID and key must be unused", () => {
  const fixture = new SealFixture();
  const [chip, twin] = [new TestChip("one"), new TestChip("one")];
  const provisioning = fixture.provisionOp(chip);
  // Copying the device attestation does not let another participant provision the chip.
  expect(fixture.code("Mia", provisioning)).toBe("ROLE_MISSING");
  expect(fixture.code("SealIss", provisioning)).toBe("ok");
  expect(fixture.code("SealIss", fixture.provisionOp(twin))).toBe("UID_USED");
  expect(fixture.code("SealIss", { ...fixture.provisionOp(twin), uid: new Uint8Array(7) })).toBe("KEY_USED");
  fixture.expectInvariants();
});

describe("chip responses", () => {
  test.each([
    { algorithm: "p256", form: "der" },
    { algorithm: "p256", form: "raw" },
    { algorithm: "p256", form: "high" },
    { algorithm: "p256", form: "low" },
    { algorithm: "ed25519", form: "raw" },
  ] as const)("SE-2 an OpenSSL $algorithm signature in $form form is accepted", ({ algorithm, form }) => {
    for (const profile of ["challenge", "counter"] as const) {
      const fixture = new SealFixture();
      const chip = new TestChip("one", { profile, algorithm });
      chip.form = form;
      const { seal } = fixture.sealedOrder(chip);
      expect(fixture.seal(seal).status).toBe("ACTIVE");
      fixture.expectInvariants();
    }
  });

  test("SE-2 a response for another seal, purpose, participant, salt or block is refused", () => {
    const fixture = new SealFixture();
    const { chip, seal, order } = fixture.sealedOrder();
    const other = fixture.provision(new TestChip("other"));
    const good = fixture.proveOp(chip, seal);
    expect(fixture.code("Cy", fixture.proveOp(chip, seal, { seal: other }))).toBe("PROOF_INVALID");
    expect(fixture.code("Cy", { ...good, purpose: { kind: "receive", order } })).toBe("PURPOSE_MISMATCH");
    expect(fixture.code("Max", good)).toBe("PROOF_INVALID");
    expect(fixture.code("Cy", { ...good, salt: new Uint8Array(16) })).toBe("PROOF_INVALID");
    expect(fixture.code("Cy", { ...good, height: Height.of(good.height - 1) })).toBe("PROOF_INVALID");
    expect(fixture.code("Cy", good)).toBe("ok");
  });

  test("SE-2 a counter chip's signature over a plain digest is refused", () => {
    const fixture = new SealFixture();
    const { seal, chip } = fixture.sealedOrder();
    const plain = new TestChip("one", { profile: "challenge" });
    expect(fixture.code("Cy", fixture.proveOp(plain, seal))).toBe("PROFILE_MISMATCH");
    const { response, ...request } = fixture.proveOp(plain, seal);
    const counted = {
      kind: "counter",
      signature: response.signature,
      counter: chip.counter + 1,
      tampered: false,
    } as const;
    expect(fixture.code("Cy", { ...request, response: counted })).toBe("PROOF_INVALID");
  });
});

describe("freshness", () => {
  test("SE-4 a challenge is valid for exactly proofAge, and a future block is refused", () => {
    const fixture = new SealFixture();
    const { chip, seal } = fixture.sealedOrder();
    const now = fixture.ledger.now;
    const [inTime, late] = [fixture.proveOp(chip, seal), fixture.proveOp(chip, seal)];
    expect(fixture.codeAt(now + 5n * MINUTE, "Cy", inTime)).toBe("ok");
    expect(fixture.codeAt(now + 5n * MINUTE + 1n, "Cy", late)).toBe("CHALLENGE_EXPIRED");
    expect(fixture.code("Cy", { ...late, height: Height.of(fixture.height + 9) })).toBe("CHALLENGE_EXPIRED");
  });

  test.each<{ profile: Profile; code: string }>([
    { profile: "challenge", code: "CHALLENGE_USED" },
    { profile: "counter", code: "COUNTER_STALE" },
  ])("SE-4 a replayed or malleated response from a $profile chip is refused", ({ profile, code }) => {
    const fixture = new SealFixture();
    const { chip, seal } = fixture.sealedOrder(new TestChip("one", { profile }));
    chip.form = "low";
    const [earlier, proof] = [fixture.proveOp(chip, seal, { salt: "earlier" }), fixture.proveOp(chip, seal)];
    expect(fixture.code("Cy", proof)).toBe("ok");
    expect(fixture.code("Cy", proof)).toBe("RESPONSE_REPLAYED");
    expect(fixture.code("Cy", malleated(proof))).toBe("RESPONSE_MALLEATED");
    expect(fixture.code("Cy", earlier)).toBe(code);
    expect(fixture.prove(chip, seal)).toBe("ok");
    fixture.expectInvariants();
  });
});

describe("cloned chips", () => {
  test("SE-4 two responses with the same counter prove a clone, however late the second arrives", () => {
    const fixture = new SealFixture();
    const { chip, seal } = fixture.sealedOrder();
    const clone = new TestChip("one");
    clone.counter = chip.counter;
    const late = fixture.proveOp(clone, seal);
    expect(fixture.prove(chip, seal)).toBe("ok");
    expect(fixture.code("Cy", late)).toBe("ok");
    expect(fixture.seal(seal).status).toBe("SUSPECT");
    fixture.expectInvariants();
  });

  test("SE-4 an old response that arrives late is refused and does not flag a clone", () => {
    const fixture = new SealFixture();
    const { chip, seal } = fixture.sealedOrder();
    const [first, second] = [fixture.proveOp(chip, seal), fixture.proveOp(chip, seal)];
    expect(fixture.code("Cy", second)).toBe("ok");
    expect(fixture.code("Cy", first)).toBe("COUNTER_STALE");
    expect(fixture.seal(seal).status).toBe("ACTIVE");
  });

  test("SE-4 a lower counter in response to a newer block proves a clone", () => {
    const fixture = new SealFixture();
    const { chip, seal, unit } = fixture.sealedOrder();
    const clone = new TestChip("one");
    expect(fixture.prove(chip, seal)).toBe("ok");
    clone.counter = 1;
    // The challenge uses the block of the last proof, so this could be a late genuine response.
    expect(fixture.prove(clone, seal)).toBe("COUNTER_STALE");
    fixture.ledger.wait(SECOND);
    clone.counter = 1;
    expect(fixture.prove(clone, seal)).toBe("ok");
    expect(fixture.seal(seal).status).toBe("SUSPECT");
    expect(fixture.prove(chip, seal)).toBe("WRONG_STATUS");
    expect(fixture.unit(unit).seq).toBeGreaterThan(0);
    fixture.expectInvariants();
  });
});

describe("proof purposes", () => {
  test("SE-3 only the party named in the order's terms can activate a seal", () => {
    for (const [activation, who] of [
      ["inspector", "Ivo"],
      ["buyer", "Cy"],
      ["maker", "Mia"],
    ] as const) {
      const fixture = new SealFixture();
      const order = fixture.ready({ quantity: 1, activation });
      const unit = must(fixture.order(order).units[0], "a unit");
      const chip = new TestChip("one");
      const seal = fixture.provision(chip);
      fixture.mustSend("Mia", fixture.bindOp(chip, seal, unit));
      const purpose = { kind: "activate" } as const;
      for (const other of ["Ivo", "Cy", "Mia", "Max"].filter((it) => it !== who))
        expect(fixture.prove(chip, seal, { by: other, purpose })).toBe("NOT_YOURS");
      expect(fixture.prove(chip, seal, { by: who, purpose })).toBe("ok");
      expect(fixture.prove(chip, seal, { by: who, purpose })).toBe("WRONG_STATUS");
      fixture.expectInvariants();
    }
  });

  test("SE-4 A-11 only a buyer with custody can prove receipt, and the proof pays nobody", () => {
    const fixture = new SealFixture();
    const { order, unit, chip, seal } = fixture.shippedSealedOrder();
    const purpose = { kind: "receive", order } as const;
    expect(fixture.prove(chip, seal, { purpose })).toBe("NOT_RECEIVED");
    fixture.mustSend("Cy", { kind: "stub.take", order, unit });
    expect(fixture.order(order).status).toBe("DELIVERED");
    expect(fixture.prove(chip, seal, { by: "Max", purpose })).toBe("NOT_RECEIVED");
    const receipt = fixture.send("Cy", fixture.proveOp(chip, seal, { purpose }));
    expect(eventsOf(receipt)).toEqual(["seal.proven"]);
    expect(fixture.order(order).status).toBe("DELIVERED");
    fixture.expectInvariants();
  });

  test("SE-4 tampering before receipt is permanent, and changes no payment", () => {
    const fixture = new SealFixture();
    const { order, chip, seal } = fixture.shippedSealedOrder();
    chip.tampered = true;
    expect(fixture.prove(chip, seal, { by: "Max" })).toBe("ok");
    expect(fixture.seal(seal).status).toBe("TAMPERED");
    expect(fixture.order(order).status).toBe("SHIPPED");
    chip.tampered = false;
    expect(fixture.prove(chip, seal)).toBe("WRONG_STATUS");
    expect(fixture.held("Cy")).toEqual([6_799]);
    fixture.expectInvariants();
  });

  test("SE-4 tampering after the buyer received the unit does not open a dispute", () => {
    const fixture = new SealFixture();
    const { order, unit, chip, seal } = fixture.shippedSealedOrder();
    fixture.mustSend("Cy", { kind: "stub.take", order, unit });
    chip.tampered = true;
    expect(fixture.prove(chip, seal)).toBe("ok");
    expect(fixture.order(order).status).toBe("DELIVERED");
    fixture.ledger.wait(2n * DAY + SECOND);
    expect(fixture.order(order).status).toBe("SETTLED");
    fixture.expectInvariants();
  });

  test.each([
    ["before receipt", false, "SHIPPED"],
    ["after receipt", true, "DELIVERED"],
  ])(
    "SE-4, A-7 a clone detected %s leaves the dispute to the buyer, and moves no unit",
    (_, isTaken, status) => {
      const fixture = new SealFixture();
      const { order, unit, chip, seal } = fixture.shippedSealedOrder();
      if (isTaken) fixture.mustSend("Cy", { kind: "stub.take", order, unit });
      const { owner, custodian } = fixture.unit(unit);
      fixture.ledger.wait(SECOND);
      chip.counter = 0;
      expect(fixture.prove(chip, seal)).toBe("ok");
      expect(fixture.seal(seal).status).toBe("SUSPECT");
      expect(fixture.order(order).status).toBe(status);
      expect(fixture.held("Cy")).toEqual([6_799]);
      expect(fixture.unit(unit)).toMatchObject({ owner, custodian });
      const dispute = { kind: "order.dispute", order, digest: ZERO_DIGEST } as const;
      expect(fixture.code("Cy", dispute)).toBe("ok");
      fixture.expectInvariants();
    },
  );

  test("SE-4 a chip without a counter must respond to a newer block each time", () => {
    const fixture = new SealFixture();
    const { chip, seal } = fixture.sealedOrder(new TestChip("one", { profile: "challenge" }));
    const older = fixture.height;
    fixture.ledger.wait(SECOND);
    expect(fixture.prove(chip, seal)).toBe("ok");
    expect(fixture.prove(chip, seal, { height: older })).toBe("CHALLENGE_USED");
  });
});
