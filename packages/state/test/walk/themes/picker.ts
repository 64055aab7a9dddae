import { must } from "@touchmark/core";
import type { Op } from "../../../src/ledger/ledger.ts";
import { ALL_ACTIONS } from "../actions/all.ts";
import type { WalkAction, World } from "../world.ts";

export type WeightedAction = (typeof ALL_ACTIONS)[Op["kind"]];

/** Picks actions at random, by weight. */
export class ActionPicker {
  private readonly actions: readonly WeightedAction[];
  private readonly weight: number;

  constructor(...candidates: readonly Partial<typeof ALL_ACTIONS>[]) {
    this.actions = candidates.flatMap((it) => Object.values(it));
    this.weight = this.actions.reduce((sum, [weight]) => sum + weight, 0);
  }

  draw(world: World): WeightedAction {
    let at = world.prng.fraction() * this.weight;
    for (const action of this.actions) {
      at -= action[0];
      if (at < 0) return action;
    }
    return must(this.actions[0], "an operation");
  }
}

export function actionsMatching(kinds: RegExp): Partial<typeof ALL_ACTIONS> {
  return Object.fromEntries(Object.entries(ALL_ACTIONS).filter(([kind]) => kinds.test(kind)));
}

export function drawOneOf(world: World, kinds: readonly Op["kind"][]): WalkAction | undefined {
  return ALL_ACTIONS[world.pick(kinds)][1](world);
}
