import { searchSerials } from "@touchmark/api";
import { withinRateLimit } from "@touchmark/client";
import { seals, type Unit, units } from "@touchmark/state";
import { unlessUnindexed } from "../../declarations/read-fields.ts";
import { type ShownState, stateRule, statusRule } from "../../declarations/state-rule.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { flagBadge } from "./flag-badge.ts";

/** A receipt that reports a unit missing does not change the unit's record, so only its owner's node can say. */
async function isUnaccounted({ api, signal }: TaskClient, { owner, serial }: Unit, id: string) {
  if (owner === undefined) return false;
  const search = () => api.call(searchSerials, { owner, serial, signal });
  const found = await withinRateLimit(search).catch(unlessUnindexed);
  return found?.items.some((it) => it.record === id && it.status === "UNACCOUNTED") === true;
}

export async function readUnitState(client: TaskClient, unit: Unit, id?: string): Promise<ShownState> {
  const state = unitState.of(unit);
  if (state.isException || id === undefined || !(await isUnaccounted(client, unit, id))) return state;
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
