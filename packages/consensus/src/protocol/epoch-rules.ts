/** The rules and parameters that follow from the settings of an epoch. */

import { Duration } from "@touchmark/core";
import { defaultParams, type Params } from "./params.ts";
import type { Rules } from "./rules.ts";
import type { EpochSettings } from "./settings.ts";
import { minTime } from "./time.ts";

/** E-12: the rules with every upgrade up to this version applied. */
export function rulesAt(base: Rules, version: number): Rules {
  let rules = base;
  for (const upgrade of base.upgrades) {
    if (upgrade.version > version) break;
    rules = {
      ...rules,
      lanes: { ...rules.lanes, ...upgrade.lanes },
      order: { ...rules.order, ...upgrade.order },
      agreement: { ...rules.agreement, ...upgrade.agreement },
      election: upgrade.election ?? rules.election,
    };
  }
  return rules;
}

/** A host's parameters, which it chose for the validators of the genesis. */
export interface BaseParams {
  readonly params: Params;
  readonly genesis: { readonly validators: { readonly length: number } };
}

/** E-11: the parameters of an epoch with `n` validators. */
export function epochParams(
  base: BaseParams,
  { upgrades }: Rules,
  settings: EpochSettings,
  n: number,
): Params {
  const defaults = resized(base, n);
  for (const it of upgrades) if (it.version <= settings.version) Object.assign(defaults, it.params?.(n));
  return {
    ...defaults,
    ...(settings.viewTimeout !== undefined && delaysFor(settings.viewTimeout, defaults)),
    idleInterval: settings.idleInterval ?? defaults.idleInterval,
    blockTransactionsMax: settings.blockTransactionsMax ?? defaults.blockTransactionsMax,
    blockBytesMax: settings.blockBytesMax ?? defaults.blockBytesMax,
  };
}

/** The defaults for `n` validators, with the values that the host has overridden. */
function resized({ params, genesis }: BaseParams, n: number): Params {
  const initial = new Map(Object.entries(defaultParams(genesis.validators.length)));
  const overrides = Object.entries(params).filter(([name, value]) => value !== initial.get(name));
  return { ...defaultParams(n), ...Object.fromEntries(overrides) };
}

/** P-5, P-10: the shorter delays follow the view timeout, so that no sequence of votes can break their relations. */
function delaysFor(viewTimeout: Duration, { inclusionDelayMax, batchingDelay }: Params) {
  const inclusionDelay = Duration.of(minTime(viewTimeout / 4n, inclusionDelayMax));
  return {
    viewTimeout,
    inclusionDelay,
    batchingDelay: Duration.of(minTime(inclusionDelay / 2n, batchingDelay)),
  };
}
