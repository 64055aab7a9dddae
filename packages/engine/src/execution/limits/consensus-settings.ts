import { Duration } from "@touchmark/core";
import { CHAIN_PARAMETERS, parameters } from "../../records/parameters.ts";
import type { StateView } from "../../store/keyspace.ts";
import { versionsOf } from "../versions.ts";

/**
 * L-1040: what consensus uses from its next epoch. A parameter at its default value is undefined. Validators sign
 * these settings, so the four defaults are the same in every release.
 */
export interface ConsensusSettings {
  readonly version: number;
  readonly viewTimeout: Duration | undefined;
  readonly idleInterval: Duration | undefined;
  readonly blockTransactionsMax: number | undefined;
  readonly blockBytesMax: number | undefined;
}

type SettingName = Exclude<keyof ConsensusSettings, "version">;

export function consensusSettingsOf(
  version: number,
  lookUp: (name: SettingName) => number | bigint | undefined,
): ConsensusSettings {
  const voted = <T>(name: SettingName, convert: (value: number | bigint) => T) => {
    const value = lookUp(name);
    return value === undefined || value === CHAIN_PARAMETERS[name].defaultValue ? undefined : convert(value);
  };
  const toDuration = (value: number | bigint) => Duration.of(BigInt(value));
  return {
    version,
    viewTimeout: voted("viewTimeout", toDuration),
    idleInterval: voted("idleInterval", toDuration),
    blockTransactionsMax: voted("blockTransactionsMax", Number),
    blockBytesMax: voted("blockBytesMax", Number),
  };
}

/** The settings of epoch 0. */
export function genesisSettingsOf(state: StateView): ConsensusSettings {
  return consensusSettingsOf(
    versionsOf(state).active,
    (name) => state.get(parameters, CHAIN_PARAMETERS[name].number)?.value,
  );
}
