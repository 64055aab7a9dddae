import type { gtinsModule } from "../../../src/modules/units/gtins/module.ts";
import {
  companyPrefixes,
  gtinAuthorizations,
  gtinCheckDigit,
  lotGtins,
  unitGtins,
} from "../../../src/records/gtins.ts";
import { lots } from "../../../src/records/materials.ts";
import { units } from "../../../src/records/units.ts";
import { type ActionTable, isSame, type WalkAction, type World } from "../world.ts";

/** Few values, so that prefixes overlap and numbers collide. */
const PREFIXES = ["9521", "9521234", "9521235", "952567", "9529999"];
const NUMBERS = ["1", "2", "3", "A/4"];

function gtinUnder(prefix: string): string {
  const digits = `0${prefix}`.padEnd(13, "0");
  return `${digits}${gtinCheckDigit(digits)}`;
}

function confirm(world: World, holder = world.withRole("maker")): WalkAction {
  const prefix = world.pick(PREFIXES);
  const current = world.find(companyPrefixes, prefix);
  const predecessors = current !== undefined && world.chance(0.5) ? [current.holder] : [];
  const registrar =
    current !== undefined && world.chance(0.9) ? current.registrar : world.withRole("registrar");
  return world.by(registrar, { kind: "gtin.confirmPrefix", prefix, holder, predecessors });
}

/** Usually a GTIN that the participant may assign. Undefined if there is none. */
function usableGtin(world: World, by: Uint8Array): string | undefined {
  const own = world.pickLikely(companyPrefixes, (it) => isSame(it.holder, by));
  if (own !== undefined) return gtinUnder(own[0]);
  return world.pickMatching(gtinAuthorizations, (_, key) => isSame(key.manufacturer, by))?.[0].gtin;
}

export const gtinActions: ActionTable<keyof (typeof gtinsModule)["operations"]> = {
  "gtin.confirmPrefix": [0.5, (world) => confirm(world)],
  "gtin.revokePrefix": [
    0.3,
    (world) => {
      const found = world.pickLikely(companyPrefixes, () => true);
      return found && world.by(found[1].registrar, { kind: "gtin.revokePrefix", prefix: found[0] });
    },
  ],
  "gtin.authorize": [
    0.5,
    (world) => {
      const found = world.pickLikely(companyPrefixes, () => true);
      const manufacturer = world.withRole(world.pick(["maker", "supplier"] as const));
      return (
        found &&
        world.by(found[1].holder, { kind: "gtin.authorize", gtin: gtinUnder(found[0]), manufacturer })
      );
    },
  ],
  "gtin.deauthorize": [
    0.3,
    (world) => {
      const key = world.pickLikely(gtinAuthorizations, () => true)?.[0];
      return (
        key &&
        world.by(key.brand, { kind: "gtin.deauthorize", gtin: key.gtin, manufacturer: key.manufacturer })
      );
    },
  ],
  "gtin.assignUnits": [
    2,
    (world) => {
      const found = world.pickLikely(units, (it) => it.status !== "SCRAPPED" && it.status !== "RETIRED");
      if (found === undefined) return undefined;
      const [unit, { maker }] = found;
      const gtin = usableGtin(world, maker);
      if (gtin === undefined) return confirm(world, maker);
      return world.by(maker, {
        kind: "gtin.assignUnits",
        gtin,
        units: [{ unit, serial: world.pick(NUMBERS) }],
      });
    },
  ],
  "gtin.unassignUnit": [
    0.5,
    (world) => {
      const found = world.pickLikely(unitGtins, () => true);
      return found && world.by(found[1].brand, { kind: "gtin.unassignUnit", unit: found[0] });
    },
  ],
  "gtin.assignLot": [
    1,
    (world) => {
      const found = world.pickLikely(lots, (it) => it.status !== "WITHDRAWN");
      if (found === undefined) return undefined;
      const [lot, { owner }] = found;
      const gtin = usableGtin(world, owner);
      if (gtin === undefined) return confirm(world, owner);
      return world.by(owner, { kind: "gtin.assignLot", lot, gtin, batch: world.pick(NUMBERS) });
    },
  ],
  "gtin.unassignLot": [
    0.3,
    (world) => {
      const found = world.pickLikely(lotGtins, () => true);
      return found && world.by(found[1].brand, { kind: "gtin.unassignLot", lot: found[0] });
    },
  ],
};
