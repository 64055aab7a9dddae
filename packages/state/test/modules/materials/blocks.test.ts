import type { Id } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { lotDespatchOp, shipLot } from "../../support/shipments.ts";
import { CertificationWorld, plantParticipant, quantity, REASON } from "../certification/world.ts";
import { lotOf, mergeLots, mergeOp, splitLot, splitOp } from "./helpers.ts";

describe("blocking", () => {
  const block = (lot: Id<"lot">) => ({ kind: "lot.block", lot, reason: REASON }) as const;
  const unblock = (lot: Id<"lot">) => ({ kind: "lot.unblock", lot }) as const;

  test("B-2 only the programme's certifier can block a lot, regardless of its owner", () => {
    const world = new CertificationWorld();
    const programme = world.programme();
    const lot = shipLot(world.ledger, world.register(10, { programme }), "Sue", "Mia");
    const plain = world.register(10);
    expect(world.code("Cert2", block(lot))).toBe("NOT_YOURS");
    expect(world.code("Std", block(lot))).toBe("NOT_YOURS");
    expect(world.code("Cert", block(plain))).toBe("NOT_YOURS");
    expect(world.code("Cert", unblock(lot))).toBe("WRONG_STATUS");
    expect(world.code("Cert", block(lot))).toBe("ok");
    expect(world.code("Cert", block(lot))).toBe("WRONG_STATUS");
    expect(world.code("Mia", unblock(lot))).toBe("NOT_YOURS");
    expect(world.code("Cert", unblock(lot))).toBe("ok");
    expect(world.code("Cert", block(lot))).toBe("ok");
    // The body can unblock if the certifier has lost its role.
    plantParticipant(world.ledger, "Cert", () => ({ roles: [] }));
    expect(world.code("Cert", block(world.register(1, { programme })))).toBe("ROLE_MISSING");
    expect(world.code("Std", unblock(lot))).toBe("ok");
    world.expectInvariants();
  });

  test("B-2 a blocked lot cannot be split, merged, shipped or withdrawn, but can be written off", () => {
    const world = new CertificationWorld();
    const programme = world.programme();
    const [lot, other] = [world.register(10, { programme }), world.register(10, { programme })];
    expect(world.code("Cert", block(lot))).toBe("ok");
    const ops = [
      splitOp(lot, 1),
      mergeOp(lot, other),
      mergeOp(other, lot),
      { kind: "lot.withdraw", lot },
    ] as const;
    for (const op of ops) expect(world.code("Sue", op)).toBe("WRONG_STATUS");
    expect(world.code("Sue", lotDespatchOp(world.ledger, lot, "Mia"))).toBe("WRONG_STATUS");
    expect(world.code("Sue", { kind: "lot.lose", lot, quantity: quantity(10) })).toBe("ok");
    world.expectInvariants();
  });

  test("B-2 a lot stays blocked when it is written off, and an exhausted lot can be blocked and unblocked", () => {
    const world = new CertificationWorld();
    const lot = world.register(10, { programme: world.programme() });
    expect(world.code("Cert", block(lot))).toBe("ok");
    expect(world.code("Sue", { kind: "lot.lose", lot, quantity: quantity(10) })).toBe("ok");
    expect(lotOf(world, lot)).toMatchObject({ status: "EXHAUSTED", isBlocked: true });
    expect(world.code("Cert", unblock(lot))).toBe("ok");
    expect(lotOf(world, lot)).toMatchObject({ status: "EXHAUSTED", isBlocked: false });
    expect(world.code("Cert", block(lot))).toBe("ok");
    expect(lotOf(world, lot)).toMatchObject({ status: "EXHAUSTED", isBlocked: true });
    world.expectInvariants();
  });

  test("B-2 the certifier can block a lot that was split, merged and sold", () => {
    const world = new CertificationWorld();
    const lot = world.register(100, { programme: world.programme() });
    const whole = mergeLots(world, splitLot(world, lot, 20, 30));
    const sold = shipLot(world.ledger, whole, "Sue", "Mia");
    expect(world.code("Cert", block(sold), block(lot))).toBe("ok");
    world.expectInvariants();
  });
});
