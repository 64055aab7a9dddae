import { Duration } from "@touchmark/core";
import type { StoredParameter } from "../../records/parameter-definitions.ts";
import { CHAIN_PARAMETERS } from "../../records/parameters.ts";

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
export function genesisSettingsOf(body: {
  readonly ledgerVersion: number;
  readonly parameters: readonly { readonly number: number; readonly value: StoredParameter }[];
}): ConsensusSettings {
  return consensusSettingsOf(
    body.ledgerVersion,
    (name) => body.parameters.find((it) => it.number === CHAIN_PARAMETERS[name].number)?.value.value,
  );
}
