import { decode, isRejection, type Result, reject } from "@touchmark/core";
import {
  type GenesisBody,
  type GenesisCode,
  type GenesisPorts,
  genesisSchema,
  genesisWrites,
  type InitialState,
  verifyGenesis,
} from "../execution/genesis.ts";
import { LEDGER_VERSION } from "../execution/ledger-version.ts";
import { genesisSettingsOf } from "../execution/limits/consensus-settings.ts";
import type { Ledger } from "../execution/registry.ts";
import { type Catalog, findParameterConflict, type ParameterValue } from "../records/catalog.ts";
import { CHAIN_PARAMETERS, isParameterValue } from "../records/parameters.ts";
import { findDomainDefect } from "./optional-domains.ts";

function hasValidParameters(catalog: Catalog, body: GenesisBody): boolean {
  const overrides = new Map(body.parameters.map((it) => [it.number, it.value.value]));
  const isFast = overrides.get(CHAIN_PARAMETERS.fastPeriods.number) === 1;
  const areValid = body.parameters.every(({ number, value }) => {
    const name = catalog.parameterNames.find((it) => catalog.parameter(it).number === number);
    return name !== undefined && isParameterValue(catalog.parameter(name), value, isFast);
  });
  const conflict = findParameterConflict(catalog, (name) => {
    const { number, defaultValue } = catalog.parameter(name);
    // biome-ignore lint/nursery/noUnsafeTypeAssertion: a good value has its parameter's unit
    return (overrides.get(number) ?? defaultValue) as ParameterValue<typeof name>;
  });
  return areValid && conflict === undefined;
}

/** L-20: validates an encoded genesis file and builds the initial state. */
export function initialStateOf(
  { catalog, registry }: Ledger,
  ports: GenesisPorts,
  bytes: Uint8Array,
): Result<InitialState, GenesisCode> {
  const genesis = decode(genesisSchema, bytes);
  if (isRejection(genesis)) return reject("GENESIS_MALFORMED", { code: genesis.code });
  const verified = verifyGenesis(ports, genesis);
  if (isRejection(verified)) return verified;

  const isEarlierVersion = genesis.body.ledgerVersion < LEDGER_VERSION;
  const start = { ...verified, isEarlierVersion, settings: genesisSettingsOf(genesis.body) };
  // Its parameters and domains were checked by the release that founded the chain, and may no longer exist.
  if (isEarlierVersion) return { ...start, writes: [] };

  if (!hasValidParameters(catalog, genesis.body)) return reject("GENESIS_PARAMETER");
  const detail = findDomainDefect(genesis.body.domains, registry.optionalDomains);
  if (detail !== undefined) return reject("GENESIS_DOMAIN", { detail });
  return { ...start, writes: genesisWrites(catalog, ports, genesis.body, verified.digest) };
}
