import { seals, type Unit, units } from "@touchmark/state";
import { type ShownState, stateRule, statusRule } from "../../declarations/state-rule.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { isUnitUnaccounted } from "../../shared/purchasing/unaccounted-units.ts";
import { flagBadge } from "./flag-badge.ts";

export async function readUnitState(client: TaskClient, unit: Unit, id?: string): Promise<ShownState> {
  const state = unitState.of(unit);
  if (state.isException || id === undefined) return state;
  if (!(await isUnitUnaccounted(client, { id, record: unit }))) return state;
  return { ...state, badge: ["Unaccounted for", "danger"], isException: true };
}

export const unitState = stateRule(units, {
  badges: {
    MADE: ["Made", "neutral"],
    LIVE: ["Live", "success"],
    INSTALLED: ["Installed", "neutral"],
    RETIRED: ["Retired", "neutral"],
    SCRAPPED: ["Scrapped", "neutral"],
  },
  status: (it) => it.status,
  exception: flagBadge,
  read: readUnitState,
});

export const sealState = statusRule(seals, {
  PROVISIONED: ["Blank", "info"],
  BOUND: ["Not activated", "warning"],
  ACTIVE: ["Active", "success"],
  SUSPENDED: ["Suspended", "warning"],
  SUSPECT: ["Suspected clone", "danger"],
  TAMPERED: ["Tampered", "danger"],
  RETIRED: ["Retired", "neutral"],
});

export const STATE_RULES = { sealState, unitState };
