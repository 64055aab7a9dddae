import { decode, isRejection, type Json, toJson } from "@touchmark/core";
import { genesisSchema } from "@touchmark/state";
import { genesisOf } from "../../packages/node/test/execution/test-chain.ts";

/** The genesis.json of a test chain. Each name gives a different chain id. */
export function genesisNamed(name: string): Json {
  const genesis = decode(genesisSchema, genesisOf({ name }));
  if (isRejection(genesis)) throw new Error(`invalid test genesis: ${genesis}`);
  return toJson(genesisSchema, genesis);
}
