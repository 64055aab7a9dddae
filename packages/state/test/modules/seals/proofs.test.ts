import { DAY, Height, MINUTE, must, SECOND, ZERO_DIGEST } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { eventsOf } from "../../support/ledger.ts";
import { type Profile, TestChip } from "./chips.ts";
import { twinOf, Workbench } from "./workbench.ts";

test("SE-1 a chip comes into the state once, by whoever issues it, and with its own word", () => {
  const bench = new Workbench();
  const [chip, twin] = [new TestChip("one"), new TestChip("one")];
  const birth = bench.provisionOf(chip);
  // Who overhears the birth can't issue the chip itself.
  expect(bench.code("Mia", birth)).toBe("ROLE_MISSING");
  expect(bench.code("SealIss", birth)).toBe("ok");
  expect(bench.code("SealIss", bench.provisionOf(twin))).toBe("UID_USED");
  expect(bench.code("SealIss", { ...bench.provisionOf(twin), uid: new Uint8Array(7) })).toBe("KEY_USED");
  bench.expectSound();
});

describe("what a chip says", () => {
  test.each([
    { algorithm: "p256", form: "der" },
    { algorithm: "p256", form: "raw" },
    { algorithm: "p256", form: "high" },
    { algorithm: "p256", form: "low" },
    { algorithm: "ed25519", form: "raw" },
  ] as const)("SE-2 OpenSSL's signature of $algorithm, $form", ({ algorithm, form }) => {
    for (const profile of ["challenge", "counter"] as const) {
      const bench = new Workbench();
      const chip = new TestChip("one", { profile, algorithm });
      chip.form = form;
      const { seal } = bench.sealedOrder(chip);
      expect(bench.seal(seal).status).toBe("ACTIVE");
      bench.expectSound();
    }
  });

  test("SE-2 of another seal, another purpose, another participant, another salt: none is this one's", () => {
    const bench = new Workbench();
    const { chip, seal, order } = bench.sealedOrder();
    const other = bench.provision(new TestChip("other"));
    const good = bench.proveOf(chip, seal);
    expect(bench.code("Cy", bench.proveOf(chip, seal, { seal: other }))).toBe("PROOF_INVALID");
    expect(bench.code("Cy", { ...good, purpose: { kind: "receive", order } })).toBe("PURPOSE_DIFFERS");
    expect(bench.code("Max", good)).toBe("PROOF_INVALID");
    expect(bench.code("Cy", { ...good, salt: new Uint8Array(16) })).toBe("PROOF_INVALID");
    expect(bench.code("Cy", { ...good, height: Height.of(good.height - 1) })).toBe("PROOF_INVALID");
    expect(bench.code("Cy", good)).toBe("ok");
  });

  test("SE-2 a chip with a counter proves nothing by a plain digest", () => {
    const bench = new Workbench();
    const { seal, chip } = bench.sealedOrder();
    const plain = new TestChip("one", { profile: "challenge" });
    expect(bench.code("Cy", bench.proveOf(plain, seal))).toBe("PROFILE_DIFFERS");
    const { answer, ...question } = bench.proveOf(plain, seal);
    const counted = {
      kind: "counter",
      signature: answer.signature,
      counter: chip.counter + 1,
      tampered: false,
    } as const;
    expect(bench.code("Cy", { ...question, answer: counted })).toBe("PROOF_INVALID");
  });
});

describe("freshness", () => {
  test("SE-4 a block counts for proofAge, to the nanosecond, and one that isn't there yet never", () => {
    const bench = new Workbench();
    const { chip, seal } = bench.sealedOrder();
    const now = bench.ledger.now;
    const [inTime, late] = [bench.proveOf(chip, seal), bench.proveOf(chip, seal)];
    expect(bench.codeAt(now + 5n * MINUTE, "Cy", inTime)).toBe("ok");
    expect(bench.codeAt(now + 5n * MINUTE + 1n, "Cy", late)).toBe("CHALLENGE_EXPIRED");
    expect(bench.code("Cy", { ...late, height: Height.of(bench.height + 9) })).toBe("CHALLENGE_EXPIRED");
  });

  test.each<{ profile: Profile; code: string }>([
    { profile: "challenge", code: "CHALLENGE_USED" },
    { profile: "counter", code: "COUNTER_STALE" },
  ])("SE-4 no answer of a $profile chip counts twice, nor its twin with the other s", ({ profile, code }) => {
    const bench = new Workbench();
    const { chip, seal } = bench.sealedOrder(new TestChip("one", { profile }));
    chip.form = "low";
    const [earlier, proof] = [bench.proveOf(chip, seal, { salt: "earlier" }), bench.proveOf(chip, seal)];
    expect(bench.code("Cy", proof)).toBe("ok");
    expect(bench.code("Cy", proof)).toBe("ANSWER_USED");
    expect(bench.code("Cy", twinOf(proof))).toBe("ANSWER_ALTERED");
    expect(bench.code("Cy", earlier)).toBe(code);
    expect(bench.prove(chip, seal)).toBe("ok");
    bench.expectSound();
  });
});

describe("two chips with one key", () => {
  test("SE-4 two answers with one number show the clone, however late the second one comes", () => {
    const bench = new Workbench();
    const { chip, seal } = bench.sealedOrder();
    const clone = new TestChip("one");
    clone.counter = chip.counter;
    const late = bench.proveOf(clone, seal);
    expect(bench.prove(chip, seal)).toBe("ok");
    expect(bench.code("Cy", late)).toBe("ok");
    expect(bench.seal(seal).status).toBe("SUSPECT");
    bench.expectSound();
  });

  test("SE-4 an old answer that comes late is late, and no clone", () => {
    const bench = new Workbench();
    const { chip, seal } = bench.sealedOrder();
    const [first, second] = [bench.proveOf(chip, seal), bench.proveOf(chip, seal)];
    expect(bench.code("Cy", second)).toBe("ok");
    expect(bench.code("Cy", first)).toBe("COUNTER_STALE");
    expect(bench.seal(seal).status).toBe("ACTIVE");
  });

  test("SE-4 a number that goes back in answer to a later block shows the clone", () => {
    const bench = new Workbench();
    const { chip, seal, unit } = bench.sealedOrder();
    const clone = new TestChip("one");
    expect(bench.prove(chip, seal)).toBe("ok");
    clone.counter = 1;
    // To the block that has the last proof both could have answered.
    expect(bench.prove(clone, seal)).toBe("COUNTER_STALE");
    bench.ledger.wait(SECOND);
    clone.counter = 1;
    expect(bench.prove(clone, seal)).toBe("ok");
    expect(bench.seal(seal).status).toBe("SUSPECT");
    expect(bench.prove(chip, seal)).toBe("WRONG_STATUS");
    expect(bench.unit(unit).seq).toBeGreaterThan(0);
    bench.expectSound();
  });
});

describe("what the proof is for", () => {
  test("SE-3 the terms say who activates, and nobody else does", () => {
    for (const [activation, who] of [
      ["inspector", "Ivo"],
      ["buyer", "Cy"],
      ["maker", "Mia"],
    ] as const) {
      const bench = new Workbench();
      const order = bench.ready({ qty: 1, activation });
      const unit = must(bench.order(order).units[0], "a unit");
      const chip = new TestChip("one");
      const seal = bench.provision(chip);
      bench.must("Mia", bench.bindOf(chip, seal, unit));
      const purpose = { kind: "activate" } as const;
      for (const other of ["Ivo", "Cy", "Mia", "Max"].filter((it) => it !== who))
        expect(bench.prove(chip, seal, { by: other, purpose })).toBe("NOT_YOURS");
      expect(bench.prove(chip, seal, { by: who, purpose })).toBe("ok");
      expect(bench.prove(chip, seal, { by: who, purpose })).toBe("WRONG_STATUS");
      bench.expectSound();
    }
  });

  test("SE-4 the buyer's proof on receiving it is what the money waits for", () => {
    const bench = new Workbench();
    const { order, unit, chip, seal } = bench.sentOrder();
    const purpose = { kind: "receive", order } as const;
    expect(bench.prove(chip, seal, { purpose })).toBe("NOT_RECEIVED");
    bench.must("Cy", { kind: "workshop.take", order, unit });
    expect(bench.order(order).status).toBe("DELIVERED");
    expect(bench.prove(chip, seal, { by: "Max", purpose })).toBe("NOT_RECEIVED");
    const receipt = bench.send("Cy", bench.proveOf(chip, seal, { purpose }));
    expect(eventsOf(receipt)).toContain("order.settled");
    expect(bench.order(order).status).toBe("SETTLED");
    bench.expectSound();
  });

  test("SE-4 a chip that was opened says so once and for all: before the buyer has it, the money waits", () => {
    const bench = new Workbench();
    const { order, chip, seal } = bench.sentOrder();
    chip.tampered = true;
    expect(bench.prove(chip, seal, { by: "Max" })).toBe("ok");
    expect(bench.seal(seal).status).toBe("TAMPERED");
    expect(bench.order(order).status).toBe("DISPUTED");
    chip.tampered = false;
    expect(bench.prove(chip, seal)).toBe("WRONG_STATUS");
    expect(bench.held("Cy")).toEqual([5_599]);
    bench.expectSound();
  });

  test("SE-4 who opens it in its own hands has no dispute by that", () => {
    const bench = new Workbench();
    const { order, unit, chip, seal } = bench.sentOrder();
    bench.must("Cy", { kind: "workshop.take", order, unit });
    chip.tampered = true;
    expect(bench.prove(chip, seal)).toBe("ok");
    expect(bench.order(order).status).toBe("DELIVERED");
    bench.ledger.wait(2n * DAY + SECOND);
    expect(bench.order(order).status).toBe("SETTLED");
    bench.expectSound();
  });

  test.each([
    ["before the buyer has the unit holds the money", false, "DISPUTED"],
    ["in the buyer's hands gives no dispute, which the buyer may still open", true, "DELIVERED"],
  ])("SE-4, A-7 a clone %s, and takes the unit from nobody", (_, isTaken, status) => {
    const bench = new Workbench();
    const { order, unit, chip, seal } = bench.sentOrder();
    if (isTaken) bench.must("Cy", { kind: "workshop.take", order, unit });
    const { owner, custodian } = bench.unit(unit);
    bench.ledger.wait(SECOND);
    chip.counter = 0;
    expect(bench.prove(chip, seal)).toBe("ok");
    expect(bench.seal(seal).status).toBe("SUSPECT");
    expect(bench.order(order).status).toBe(status);
    expect(bench.held("Cy")).toEqual([5_599]);
    expect(bench.unit(unit)).toMatchObject({ owner, custodian });
    const dispute = { kind: "order.dispute", order, digest: ZERO_DIGEST } as const;
    expect(bench.code("Cy", dispute)).toBe(isTaken ? "ok" : "WRONG_STATUS");
    bench.expectSound();
  });

  test("SE-4 an answer may be to any block of the last minutes, and a chip without counter answers to newer ones only", () => {
    const bench = new Workbench();
    const { chip, seal } = bench.sealedOrder(new TestChip("one", { profile: "challenge" }));
    const older = bench.height;
    bench.ledger.wait(SECOND);
    expect(bench.prove(chip, seal)).toBe("ok");
    expect(bench.prove(chip, seal, { height: older })).toBe("CHALLENGE_USED");
  });
});
