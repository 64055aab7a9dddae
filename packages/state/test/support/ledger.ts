import type { AppliedBlock, GenesisBody, InitialState } from "@touchmark/engine";
import * as testing from "@touchmark/engine/testing";
import { manufacturingLedger, type Op } from "../../src/ledger/ledger.ts";
import { withTestParameters } from "./genesis.ts";
import { type Coverage, noteBlock } from "./transition-table.ts";

export { chainOf, codeOf, eventsOf, lastCostOf, PORTS, type Sent } from "@touchmark/engine/testing";

export interface LedgerOptions extends Omit<testing.TestChainOptions, "ledger"> {
  /** Counts successes and refusals per operation. */
  readonly coverage?: Coverage;
}

export function cachedInitialState(genesis: Partial<GenesisBody>): InitialState {
  return testing.cachedInitialState(withTestParameters(genesis), manufacturingLedger);
}

/** The engine's test chain with the manufacturing domains. */
export class Ledger extends testing.TestChain<Op> {
  private readonly options: LedgerOptions;

  constructor(options: LedgerOptions = {}, origin?: Ledger) {
    const { coverage: _, genesis = {}, ...settings } = options;
    super({ ...settings, ledger: manufacturingLedger, genesis: withTestParameters(genesis) }, origin);
    this.options = options;
  }

  /** An independent ledger with the same history. It counts its later results in `coverage`. */
  fork(coverage: Coverage): Ledger {
    return new Ledger({ ...this.options, coverage }, this);
  }

  override block(...input: Parameters<testing.TestChain["block"]>): AppliedBlock {
    const applied = super.block(...input);
    const { coverage } = this.options;
    const operations = input[0].map((it) => it.ops);
    if (coverage !== undefined) noteBlock(coverage, applied.receipts, operations);
    return applied;
  }
}
