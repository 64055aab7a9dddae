/** The parts of a held unit's card that other domains fill. */
import type { Unit } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import type { Me } from "../../account/account.ts";
import { ComponentSlot, Slot } from "../../declarations/slot.ts";
import type { DetailItems } from "../../ui/details.tsx";

export interface UnitProps {
  readonly unit: Found<"unit", Unit>;
  readonly me: Me;
}

export const UNIT_FACTS = new Slot<(unit: Unit) => DetailItems>();
export const UNIT_ACTIONS = new ComponentSlot<UnitProps>();
