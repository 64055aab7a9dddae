import type { Op } from "../../../src/ledger/ledger.ts";
import { type Order, orders } from "../../../src/records/orders.ts";
import { type Seal, seals } from "../../../src/records/seals.ts";
import type { WalkAction, World } from "../world.ts";
import { drawOneOf } from "./picker.ts";

/** Operations that advance an order from each status. Without this bias, few orders would settle. */
const NEXT_FOR_ORDER = {
  PLACED: [],
  ACCEPTED: ["order.useLicence", "job.open", "job.open"],
  MAKING: ["job.open", "job.start", "job.step", "job.produce", "job.produce"],
  READY: ["job.inspect", "order.ship", "order.ship"],
  SHIPPED: ["unit.accept", "unit.accept", "unit.offer", "order.deliver"],
  DELIVERED: ["order.confirm", "order.dispute"],
  OVERDUE: ["order.dispute", "unit.accept"],
  DISPUTED: ["order.rule"],
  RULED: ["order.approve"],
  SETTLED: [],
  CANCELLED: [],
} as const satisfies Readonly<Record<Order["status"], readonly Op["kind"][]>>;
const LATE: ReadonlySet<Order["status"]> = new Set([
  "READY",
  "SHIPPED",
  "DELIVERED",
  "OVERDUE",
  "DISPUTED",
  "RULED",
]);

export function advanceOrder(world: World): WalkAction | undefined {
  const late = world.chance(0.6) ? world.pickMatching(orders, ({ status }) => LATE.has(status)) : undefined;
  const found = late ?? world.pickMatching(orders, ({ status }) => NEXT_FOR_ORDER[status].length > 0);
  const kinds: readonly Op["kind"][] = found === undefined ? [] : NEXT_FOR_ORDER[found[1].status];
  return kinds.length === 0 ? undefined : drawOneOf(world, kinds);
}

/** Operations that advance a seal from each status. */
const NEXT_FOR_SEAL = {
  PROVISIONED: ["seal.bind"],
  BOUND: ["seal.prove", "seal.prove", "seal.attest"],
  ACTIVE: ["seal.prove", "seal.report", "seal.reportClone", "seal.suspend"],
  SUSPENDED: ["seal.resume"],
  SUSPECT: ["seal.clear"],
  TAMPERED: ["seal.retire"],
  RETIRED: [],
} as const satisfies Readonly<Record<Seal["status"], readonly Op["kind"][]>>;

export function advanceSeal(world: World): WalkAction | undefined {
  const wanted = world.pick([
    "PROVISIONED",
    "BOUND",
    "BOUND",
    "ACTIVE",
    "ACTIVE",
    "SUSPENDED",
    "SUSPECT",
  ] as const);
  const found = world.pickMatching(seals, ({ status }) => status === wanted);
  return found === undefined ? undefined : drawOneOf(world, NEXT_FOR_SEAL[wanted]);
}
