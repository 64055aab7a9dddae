/** Helpers for splitting, merging and transferring lots in tests. */
import { type Id, must } from "@touchmark/core";
import { expect } from "vitest";
import { lots } from "../../../src/records/materials.ts";
import { codeOf } from "../../support/ledger.ts";
import { digestOf } from "../../support/parties.ts";
import { type CertificationWorld, idIn, quantity } from "../certification/world.ts";

export const SECOND = 1_000_000_000n;
const DIGEST = digestOf("mixture");

export function lotOf(world: CertificationWorld, id: Id<"lot">) {
  return must(world.view.get(lots, id), "a lot");
}

export function splitOp(lot: Id<"lot">, ...quantities: readonly number[]) {
  return { kind: "lot.split", lot, quantities: quantities.map(quantity) } as const;
}

export function mergeOp(...ids: readonly Id<"lot">[]) {
  return { kind: "lot.merge", lots: ids, digest: DIGEST } as const;
}

export function splitLot(
  world: CertificationWorld,
  lot: Id<"lot">,
  ...quantities: readonly number[]
): readonly Id<"lot">[] {
  const receipt = world.ledger.send("Sue", splitOp(lot, ...quantities));
  expect(codeOf(receipt)).toBe("ok");
  const events = receipt.events.filter((it) => it.kind === "lot.split");
  return events.map((event) => idIn({ ...receipt, events: [event] }, "lot.split", "lot", "part"));
}

export function mergeLots(world: CertificationWorld, ids: readonly Id<"lot">[], by = "Sue"): Id<"lot"> {
  return idIn(world.ledger.send(by, mergeOp(...ids)), "lot.merged", "lot", "lot");
}
