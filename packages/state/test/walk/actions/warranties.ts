import type { Id } from "@touchmark/core";
import type { warrantiesModule } from "../../../src/modules/service/warranties/module.ts";
import { holdersOf, units } from "../../../src/records/units.ts";
import { unitWarranties, type WarrantyClaim, warrantyClaims } from "../../../src/records/warranties.ts";
import { type ActionTable, isSame, type WalkAction, type World } from "../world.ts";
import { handOver, stockCurrency } from "./stock.ts";

function claim(world: World): WalkAction | undefined {
  const found = world.pickLikely(unitWarranties, (it) =>
    it.warranties.some(({ until }) => world.now <= until),
  );
  const record = found && world.find(units, found[0]);
  if (found === undefined || record === undefined) return undefined;
  const [unit, { warranties }] = found;
  const { number, warrantor } = world.pick(warranties);
  const { owner } = holdersOf({ get: world.find.bind(world) }, record);
  if (isSame(owner, warrantor) && world.chance(0.9))
    return handOver(world, record.offer?.to ?? world.withRole("maker"), (_, id) => isSame(id, unit));
  const warranty = world.chance(0.9) ? number : number + 1;
  return world.by(owner, { kind: "warranty.claim", unit, warranty, digest: world.digest() });
}

function onClaim(
  statuses: readonly WarrantyClaim["status"][],
  sender: (it: WarrantyClaim) => Id<"acct"> | undefined,
  op: (world: World, id: Id<"wclm">) => WalkAction["op"],
): (world: World) => WalkAction | undefined {
  return (world) => {
    const found = world.pickMatching(
      warrantyClaims,
      (it) => (statuses.includes(it.status) && world.now <= (it.until ?? 0n)) || world.chance(0.01),
    );
    return found && world.by(sender(found[1]) ?? world.anyParticipant(), op(world, found[0]));
  };
}

function answer(world: World, id: Id<"wclm">): WalkAction["op"] {
  const remedy = world.pick(["none", "none", "repair", "replacement", "refund"] as const);
  const hasRefund = (remedy === "refund") === world.chance(0.85);
  const refund = hasRefund ? { currency: stockCurrency(world), amount: world.amountNear(6) } : undefined;
  return { kind: "warranty.answer", claim: id, remedy, refund, digest: world.digest() };
}

function rule(world: World, id: Id<"wclm">): WalkAction["op"] {
  return { kind: "warranty.rule", claim: id, upheld: world.chance(0.5), digest: world.digest() };
}

const claimant = (it: WarrantyClaim) => it.claimant;

export const warrantyActions: ActionTable<keyof (typeof warrantiesModule)["operations"]> = {
  "warranty.claim": [3, claim],
  "warranty.answer": [6, onClaim(["OPEN"], (it) => it.warrantor, answer)],
  "warranty.close": [
    1,
    onClaim(["OPEN", "ANSWERED"], claimant, (_, id) => ({ kind: "warranty.close", claim: id })),
  ],
  "warranty.dispute": [
    4,
    onClaim(["ANSWERED"], claimant, (_, id) => ({ kind: "warranty.dispute", claim: id })),
  ],
  "warranty.rule": [2, onClaim(["DISPUTED"], (it) => it.arbiter, rule)],
};
