/** The test chain of `node`, on the manufacturing ledger. */
import { type GenesisBody, type LedgerSecret, OPTIONAL_DOMAIN_NAMES, type Op } from "@touchmark/state";
import * as chain from "../../node/test/execution/test-chain.ts";
import { nodeLedger } from "../src/ledger/node-ledger.ts";

export * from "../../node/test/execution/test-chain.ts";

export function genesisOf(changes: Partial<GenesisBody> = {}): Uint8Array {
  return chain.genesisOf({ domains: OPTIONAL_DOMAIN_NAMES, ...changes });
}

export class ChainBuilder extends chain.ChainBuilder<Op> {
  constructor(genesis: Uint8Array, secret?: LedgerSecret) {
    super(genesis, secret, nodeLedger);
  }
}

export function history(genesis: Uint8Array, heights: number, perBlock?: number): Iterable<chain.FullBlock> {
  return chain.history(genesis, heights, perBlock, nodeLedger);
}
