import { decode, isRejection, type Result, reject } from "@touchmark/core";
import {
  type GenesisCode,
  type GenesisPorts,
  genesisSchema,
  genesisWrites,
  type InitialState,
  verifyGenesis,
} from "../engine/genesis.ts";
import { findDomainDefect, optionalDomainsAt } from "./optional-domains.ts";

/** L-20: validates an encoded genesis file and builds the initial state. */
export function initialStateOf(ports: GenesisPorts, bytes: Uint8Array): Result<InitialState, GenesisCode> {
  const genesis = decode(genesisSchema, bytes);
  if (isRejection(genesis)) return reject("GENESIS_MALFORMED", { code: genesis.code });
  const verified = verifyGenesis(ports, genesis);
  if (isRejection(verified)) return verified;
  const detail = findDomainDefect(genesis.body.domains, optionalDomainsAt(genesis.body.ledgerVersion));
  if (detail !== undefined) return reject("GENESIS_DOMAIN", { detail });
  return { ...verified, writes: genesisWrites(ports, genesis.body, verified.digest) };
}
